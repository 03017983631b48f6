package org.failoverdashboard.faults;

import java.time.Duration;
import java.time.Instant;
import org.failoverdashboard.common.time.SystemTime;
import org.failoverdashboard.common.time.Time;

/** An instance clock whose wall time can be shifted. */
final class ShiftedTime implements Time {
  private final Time systemTime = new SystemTime();
  private volatile Duration shift = Duration.ZERO;

  /** From now on the wall clock is off by that. */
  void shiftWallClock(Duration offset) {
    shift = offset;
  }

  @Override
  public Instant now() {
    return systemTime.now().plus(shift);
  }

  @Override
  public long nanoTime() {
    return systemTime.nanoTime();
  }

  @Override
  public void sleep(Duration duration) throws InterruptedException {
    systemTime.sleep(duration);
  }
}
