package org.failoverdashboard.alerting.domain;

import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * Schedules alert evaluation: once per second, and more often just after a primary failure. The
 * extra evaluations use at most a fifth of the time.
 */
public final class AlertEvaluationSchedule {
  private static final long DEFAULT_INTERVAL_NANOS = Duration.ofSeconds(1).toNanos();
  private static final int PAUSE_FACTOR = 4;

  /**
   * Most failovers finish within this time. Extra evaluations would slow them down by competing for
   * the control database.
   */
  private static final Duration QUIET_PERIOD = Duration.ofMillis(400);

  private static final Duration URGENT_WINDOW = Duration.ofSeconds(10);

  private @Nullable Long startedNanos;
  private long endedNanos;

  /**
   * Whether alerts should be evaluated at the faster rate.
   *
   * @param primaryLostAt the latest confirmed primary failure, or null
   */
  public static boolean isUrgent(@Nullable Instant primaryLostAt, Instant now) {
    return primaryLostAt != null
        && !primaryLostAt.plus(QUIET_PERIOD).isAfter(now)
        && primaryLostAt.plus(URGENT_WINDOW).isAfter(now);
  }

  /**
   * @param urgent the result of {@link #isUrgent}
   * @param nowNanos monotonic time
   */
  public boolean isDue(boolean urgent, long nowNanos) {
    return startedNanos == null
        || nowNanos - startedNanos >= DEFAULT_INTERVAL_NANOS
        || (urgent && nowNanos - endedNanos >= PAUSE_FACTOR * (endedNanos - startedNanos));
  }

  public void recordEvaluation(long startNanos, long endNanos) {
    startedNanos = startNanos;
    endedNanos = endNanos;
  }
}
