package org.failoverdashboard.failover.internal;

import java.time.Duration;
import java.time.Instant;
import org.failoverdashboard.common.time.SystemTime;
import org.failoverdashboard.common.time.Time;

/** The wall clock of the control database, and a monotonic one that moves when a test says so. */
public final class PassingTime implements Time {
  public Duration elapsed = Duration.ZERO;

  @Override
  public Instant now() {
    return new SystemTime().now();
  }

  @Override
  public long nanoTime() {
    return elapsed.toNanos();
  }

  @Override
  public void sleep(Duration duration) {
    elapsed = elapsed.plus(duration);
  }
}
