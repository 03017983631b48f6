package org.failoverdashboard.launcher;

import java.time.Duration;
import java.util.Optional;
import org.failoverdashboard.common.time.Time;

/** Decides from the health checks of one Liberty process whether it could run a failover. */
final class InstanceHealth {
  /** Longer than one check that times out on a loaded host, plus a slow one after it. */
  private static final Duration SILENCE_LIMIT = Duration.ofSeconds(15);

  /** Every election of a control primary makes all instances unready for some seconds. */
  private static final Duration UNREADY_LIMIT = Duration.ofSeconds(30);

  private final Time time;
  private boolean started;
  private long respondedNanos;
  private long readyNanos;

  InstanceHealth(Time time) {
    this.time = time;
  }

  /** A stalled instance still serves HTTP, but has stopped monitoring. */
  synchronized void responded(boolean ready, boolean stalled) {
    if (!stalled) {
      respondedNanos = time.nanoTime();
    }
    if (ready) {
      started = true;
      readyNanos = time.nanoTime();
    }
  }

  synchronized Optional<String> problem() {
    if (!started) {
      return Optional.of("is starting");
    }
    if (time.nanoTime() - respondedNanos > SILENCE_LIMIT.toNanos()) {
      return Optional.of("does not respond");
    }
    return time.nanoTime() - readyNanos > UNREADY_LIMIT.toNanos()
        ? Optional.of("cannot use the control database or Redis")
        : Optional.empty();
  }
}
