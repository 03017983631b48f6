package org.failoverdashboard.alerting.domain;

import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * Schedules alert evaluation: once per second, and more often just after a primary failure. The
 * extra evaluations use at most a fifth of the time.
 */
public final class AlertEvaluationSchedule {
  private static final long USUAL = Duration.ofSeconds(1).toNanos();
  private static final int REST = 4;

  /**
   * Most failovers finish within this time. Extra evaluations would slow them down by competing for
   * the control database.
   */
  private static final Duration UNDISTURBED = Duration.ofMillis(400);

  private static final Duration YOUNG = Duration.ofSeconds(10);

  private @Nullable Long begunAt;
  private long endedAt;

  /**
   * Whether alerts should be evaluated at the faster rate.
   *
   * @param lostAt the latest confirmed primary failure, or null
   */
  public static boolean isUrgent(@Nullable Instant lostAt, Instant now) {
    return lostAt != null
        && !lostAt.plus(UNDISTURBED).isAfter(now)
        && lostAt.plus(YOUNG).isAfter(now);
  }

  /**
   * @param pressing the result of {@link #isUrgent}
   * @param nowNanos monotonic time
   */
  public boolean isDue(boolean pressing, long nowNanos) {
    return begunAt == null
        || nowNanos - begunAt >= USUAL
        || (pressing && nowNanos - endedAt >= REST * (endedAt - begunAt));
  }

  public void recordEvaluation(long begunNanos, long endedNanos) {
    begunAt = begunNanos;
    endedAt = endedNanos;
  }
}
