package org.failoverdashboard.embedded;

import java.time.Duration;
import org.failoverdashboard.common.time.Backoff;

/** Decides when to start a server again. The delay grows until the server stays up. */
final class RestartDelay {
  private static final Duration STABLE_UPTIME = Duration.ofMinutes(5);

  private final Backoff backoff;
  private Duration uptime = Duration.ZERO;
  private Duration downtime = Duration.ZERO;
  private long restarts;

  RestartDelay(Backoff backoff) {
    this.backoff = backoff;
  }

  /**
   * @param elapsed since the previous call
   */
  boolean isDue(boolean running, Duration elapsed) {
    uptime = running ? uptime.plus(elapsed) : Duration.ZERO;
    downtime = running ? Duration.ZERO : downtime.plus(elapsed);
    if (uptime.compareTo(STABLE_UPTIME) >= 0) {
      restarts = 0;
    }
    if (downtime.compareTo(backoff.delay(restarts + 1)) < 0) {
      return false;
    }
    restarts++;
    downtime = Duration.ZERO;
    return true;
  }
}
