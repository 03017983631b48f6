package org.failoverdashboard.common.tasks;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** The live status of one step of a task. It is fired as a CDI event when the task is scheduled. */
public final class StepStatus {
  private static final Duration MIN_STALL_TIME = Duration.ofMinutes(1);

  final PeriodicTask.Step step;
  volatile @Nullable Instant lastSuccess;
  volatile boolean failureLogged;

  /** When the call in progress began; null if there is none. */
  final AtomicReference<@Nullable Long> runningSinceNanos = new AtomicReference<>();

  /** When the current series of failures began; null if there is none. Outages do not count. */
  volatile @Nullable Long failingSinceNanos;

  private final long stallNanos;

  StepStatus(PeriodicTask.Step step, Duration interval) {
    // Tasks with a long interval, such as cleanups, also have long runs.
    this.stallNanos = Math.max(MIN_STALL_TIME.toNanos(), 10 * interval.toNanos());
    this.step = step;
  }

  public String name() {
    return step.name();
  }

  /** Returns when the step last ended without an error; null if it never has. */
  public @Nullable Instant lastSuccess() {
    return lastSuccess;
  }

  /** Describes a step that has been running or failing for a minute and ten intervals. */
  public Optional<String> stall(long nowNanos) {
    if (hasLasted(runningSinceNanos.get(), nowNanos)) {
      return Optional.of(name() + " is stuck");
    }
    return hasLasted(failingSinceNanos, nowNanos)
        ? Optional.of(name() + " keeps failing")
        : Optional.empty();
  }

  private boolean hasLasted(@Nullable Long sinceNanos, long nowNanos) {
    return sinceNanos != null && nowNanos - sinceNanos >= stallNanos;
  }
}
