package org.failoverdashboard.web.live.status;

import java.time.Duration;
import java.util.List;
import org.failoverdashboard.monitoring.api.views.LagAnalysis;
import org.failoverdashboard.monitoring.api.views.LagCause;
import org.failoverdashboard.monitoring.api.views.LagForecast;
import org.jspecify.annotations.Nullable;

/**
 * The REST and WebSocket representation of a {@link LagAnalysis}.
 *
 * @param label the cause as a heading
 * @param summary the cause and its evidence
 * @param forecast the trend and both estimates as text
 * @param catchUpMs null unless the standby is catching up
 * @param failoverDelayMs the time that replay would add to a failover; null if unknown
 */
public record LagStatus(
    LagCause cause,
    String label,
    String summary,
    String remedy,
    List<LagAnalysis.BlockingSession> blockers,
    LagForecast.Trend trend,
    String forecast,
    @Nullable Long catchUpMs,
    @Nullable Long failoverDelayMs) {

  public LagStatus {
    blockers = List.copyOf(blockers);
  }

  static LagStatus from(LagAnalysis analysis) {
    LagForecast forecast = analysis.forecast();
    return new LagStatus(
        analysis.cause(),
        analysis.cause().label(),
        analysis.summary(),
        analysis.cause().remedy(),
        analysis.blockers(),
        forecast.trend(),
        forecast.summary(),
        toMillis(forecast.catchUp()),
        toMillis(forecast.failoverDelay()));
  }

  private static @Nullable Long toMillis(@Nullable Duration duration) {
    return duration == null ? null : duration.toMillis();
  }
}
