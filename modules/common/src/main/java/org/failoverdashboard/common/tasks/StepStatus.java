package org.failoverdashboard.common.tasks;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/** The live status of one step of a task. It is fired as a CDI event when the task is scheduled. */
public final class StepStatus {
  final PeriodicTask.Step step;
  volatile @Nullable Instant lastSuccess;
  volatile boolean failureLogged;

  StepStatus(PeriodicTask.Step step) {
    this.step = step;
  }

  public String name() {
    return step.name();
  }

  /** Returns when the step last ended without an error; null if it never has. */
  public @Nullable Instant lastSuccess() {
    return lastSuccess;
  }
}
