package org.failoverdashboard.common.time;

import java.time.Duration;

/**
 * Exponential backoff: the delay starts at {@code initial} and doubles up to {@code max}. If {@code
 * initial} exceeds {@code max}, every delay is {@code max}.
 */
public record Backoff(Duration initial, Duration max) {
  public Backoff {
    if (!initial.isPositive() || !max.isPositive()) {
      throw new IllegalArgumentException("Backoff delays must be positive.");
    }
  }

  /** Returns the delay after this many consecutive failures, counted from 1. */
  public Duration delay(long failures) {
    Duration delay = initial;
    for (long i = 1; i < failures && delay.compareTo(max) < 0; i++) {
      delay = delay.multipliedBy(2);
    }
    return delay.compareTo(max) < 0 ? delay : max;
  }
}
