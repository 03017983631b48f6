package org.failoverdashboard.core.plan;

import java.time.Duration;
import org.failoverdashboard.common.time.Time;

/** Times a wait that consists of polls of {@link #INTERVAL}, including the work between them. */
final class WaitTimer {
  /**
   * The control database is checked after each poll. Its outage must be detected while this
   * instance can still release the primary ({@link FailoverLog#WRITE_TIMEOUT}).
   */
  static final Duration INTERVAL = Duration.ofMillis(500);

  /** Runs between two polls, and throws if the switchover cannot continue. */
  @FunctionalInterface
  interface Check {
    void run() throws SwitchoverException, FailoverLogException, InterruptedException;
  }

  private final Time time;
  private final long startNanos;
  private int polls;

  WaitTimer(Time time) {
    this.time = time;
    this.startNanos = time.nanoTime();
  }

  /** Counts a poll that timed out, which bounds the wait even if polls return early. */
  void countPoll() {
    polls++;
  }

  Duration elapsed() {
    return Duration.ofNanos(Math.max(time.nanoTime() - startNanos, polls * INTERVAL.toNanos()));
  }

  boolean hasReached(Duration limit) {
    return elapsed().compareTo(limit) >= 0;
  }
}
