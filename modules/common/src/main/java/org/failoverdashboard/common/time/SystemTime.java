package org.failoverdashboard.common.time;

import java.time.Duration;
import java.time.Instant;

/** Implements {@link Time} with the system clocks. No other class reads them or sleeps directly. */
public final class SystemTime implements Time {
  @Override
  public Instant now() {
    return Instant.now();
  }

  @Override
  public long nanoTime() {
    return System.nanoTime();
  }

  @Override
  public void sleep(Duration duration) throws InterruptedException {
    Thread.sleep(duration);
  }
}
