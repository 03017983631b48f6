package org.failoverdashboard.group.domain;

import java.time.Duration;
import org.failoverdashboard.common.time.Time;
import org.jspecify.annotations.Nullable;

/**
 * Judges a repeated operation, which may also hang. Neither one late attempt nor one quick attempt
 * changes the result.
 */
public final class TimedCheck {
  public enum Result {
    UNKNOWN,
    PASSING,
    FAILING
  }

  private final Duration deadline;
  private final Duration tolerance;
  private final Time time;
  private Result result = Result.UNKNOWN;
  private @Nullable Long startNanos;
  private @Nullable Long lastMillis;
  private boolean lastFailed;
  private long failedNanos;
  private long updatedNanos;

  /**
   * @param deadline an attempt that takes longer has failed
   * @param tolerance the check fails once the failing time exceeds the passing time by this much
   */
  public TimedCheck(Duration deadline, Duration tolerance, Time time) {
    this.deadline = deadline;
    this.tolerance = tolerance;
    this.time = time;
    this.updatedNanos = time.nanoTime();
  }

  public synchronized void begin() {
    update();
    startNanos = time.nanoTime();
  }

  public synchronized void end(boolean succeeded) {
    update();
    lastFailed = !succeeded || isOverdue();
    lastMillis = succeeded ? elapsed().toMillis() : null;
    startNanos = null;
    if (result == Result.UNKNOWN && !lastFailed) {
      result = Result.PASSING;
    }
  }

  /** Call this several times a second, because it samples the running attempt. */
  public synchronized Result result() {
    update();
    return result;
  }

  /** Returns the duration of the last attempt; null after an error, or while an attempt hangs. */
  public synchronized @Nullable Long millis() {
    return isOverdue() ? null : lastMillis;
  }

  private void update() {
    long now = time.nanoTime();
    // A suspension of this process says nothing about the operation.
    long step = Math.min(now - updatedNanos, deadline.toNanos());
    updatedNanos = now;
    failedNanos =
        Math.clamp(
            failedNanos + (lastFailed || isOverdue() ? step : -step), 0, tolerance.toNanos());
    if (failedNanos == tolerance.toNanos()) {
      result = Result.FAILING;
    } else if (result == Result.FAILING && failedNanos <= tolerance.toNanos() * 2 / 3) {
      result = Result.PASSING;
    }
  }

  private boolean isOverdue() {
    return elapsed().compareTo(deadline) > 0;
  }

  private Duration elapsed() {
    return Duration.ofNanos(startNanos == null ? 0 : time.nanoTime() - startNanos);
  }
}
