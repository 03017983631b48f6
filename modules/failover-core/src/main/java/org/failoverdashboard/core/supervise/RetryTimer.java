package org.failoverdashboard.core.supervise;

import java.time.Duration;
import org.failoverdashboard.common.time.Backoff;
import org.failoverdashboard.common.time.Time;

/** Tracks when a failed action may be retried, with exponential backoff. It never blocks. */
final class RetryTimer {
  private static final Backoff BACKOFF = new Backoff(Duration.ofSeconds(1), Duration.ofSeconds(5));

  private final Time time;
  private long failureCount;
  private long notBeforeNanos;

  RetryTimer(Time time) {
    this.time = time;
  }

  boolean isBackingOff() {
    return failureCount > 0 && time.nanoTime() - notBeforeNanos < 0;
  }

  void backOff() {
    failureCount++;
    notBeforeNanos = time.nanoTime() + BACKOFF.delay(failureCount).toNanos();
  }

  /**
   * Uses the maximum delay after a rollback. Reattached standbys reconnect within this time ({@code
   * wal_retrieve_retry_interval}, PostgreSQL manual, 19.6.3).
   */
  void backOffToMax() {
    failureCount = Integer.MAX_VALUE;
    backOff();
  }

  void reset() {
    failureCount = 0;
  }
}
