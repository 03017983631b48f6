package org.failoverdashboard.core.plan;

import java.time.Duration;
import java.time.Instant;
import org.failoverdashboard.common.time.Time;

/** A clock that advances by one step on every reading, and by the duration of every sleep. */
final class FakeTime implements Time {
  Duration step = Duration.ZERO;
  long nanos;

  @Override
  public Instant now() {
    return Instant.EPOCH;
  }

  @Override
  public long nanoTime() {
    nanos += step.toNanos();
    return nanos;
  }

  @Override
  public void sleep(Duration duration) {
    nanos += duration.toNanos();
  }
}
