package org.failoverdashboard.common.time;

import java.time.Duration;
import java.time.Instant;

/**
 * Provides the clocks and sleeping. The wall clock is for display; decisions and measurements use
 * {@link #nanoTime}, which clock adjustments do not affect.
 */
public interface Time {
  /** The wall clock, for display and records. */
  Instant now();

  /** A monotonic clock in nanoseconds; only differences between two readings mean anything. */
  long nanoTime();

  /**
   * Waits.
   *
   * @throws InterruptedException when the thread is interrupted meanwhile
   */
  void sleep(Duration duration) throws InterruptedException;
}
