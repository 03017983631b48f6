package org.failoverdashboard.monitoring.api.views;

import java.time.Duration;
import org.failoverdashboard.common.text.UnitFormat;
import org.jspecify.annotations.Nullable;

/**
 * What happens to a standby's lag if the recent rates continue.
 *
 * @param catchUp the time until the lag is gone; null unless the standby is catching up
 * @param failoverDelay the time to replay the WAL that it has received, which a promotion waits
 *     for; null if its replay speed is unknown
 */
public record LagForecast(
    Trend trend, @Nullable Duration catchUp, @Nullable Duration failoverDelay) {

  public static final LagForecast UNKNOWN = new LagForecast(Trend.UNKNOWN, null, null);

  /** The names are part of the REST API. */
  public enum Trend {
    CATCHING_UP,
    NOT_CATCHING_UP,
    UNKNOWN
  }

  /** Returns the forecast in one or two sentences. */
  public String summary() {
    String outlook =
        catchUp != null
            ? "Catches up in about " + formatRounded(catchUp) + "."
            : trend == Trend.NOT_CATCHING_UP ? "Not catching up." : "No catch-up forecast yet.";
    return failoverDelay == null || failoverDelay.toSeconds() == 0
        ? outlook
        : outlook + " Replay would add about " + formatRounded(failoverDelay) + " to a failover.";
  }

  static String formatRounded(Duration estimate) {
    long stepSeconds = estimate.toMinutes() >= 5 ? 60 : estimate.toMinutes() >= 1 ? 10 : 1;
    long steps = Math.max(1, Math.round(estimate.toMillis() / 1e3 / stepSeconds));
    return UnitFormat.time(Duration.ofSeconds(steps * stepSeconds));
  }
}
