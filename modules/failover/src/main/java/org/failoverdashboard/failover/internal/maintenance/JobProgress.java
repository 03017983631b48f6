package org.failoverdashboard.failover.internal.maintenance;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.failoverdashboard.failover.api.MaintenanceJob.CopyProgress;
import org.failoverdashboard.failover.api.MaintenanceJob.JobStep;
import org.failoverdashboard.failover.api.MaintenanceJob.StepState;
import org.jspecify.annotations.Nullable;

/**
 * The stored state from which any leader instance can continue a job. Its component names are
 * stored.
 *
 * @param originalPrimary the primary at the request
 * @param primary the primary that the remaining steps assume
 * @param serverStart the postmaster start time of the current step's node before its command; null
 *     if it was unavailable
 * @param retry whether the current step has failed before, and may have left its node stopped
 */
public record JobProgress(
    String originalPrimary,
    String primary,
    List<JobStep> steps,
    @Nullable Instant serverStart,
    boolean retry,
    String detail,
    @Nullable CopyProgress copy) {
  static JobProgress initial(
      String originalPrimary, String primary, List<JobStep> steps, boolean retry) {
    return new JobProgress(
        originalPrimary, primary, steps, null, retry, "Waiting for the leader instance.", null);
  }

  List<JobStep> completedSteps() {
    return steps.stream().takeWhile(it -> it.state() == StepState.COMPLETED).toList();
  }

  List<JobStep> remainingSteps() {
    return steps.subList(completedSteps().size(), steps.size());
  }

  JobStep currentStep() {
    return remainingSteps().getFirst();
  }

  JobProgress withCurrent(JobStep step) {
    List<JobStep> updatedSteps = new ArrayList<>(steps);
    updatedSteps.set(completedSteps().size(), step);
    return new JobProgress(
        originalPrimary,
        primary,
        updatedSteps,
        serverStart,
        retry && step.state() != StepState.COMPLETED,
        step.description() + ".",
        null);
  }

  JobProgress withPrimary(String node) {
    return new JobProgress(originalPrimary, node, steps, serverStart, retry, detail, copy);
  }

  JobProgress withServerStart(@Nullable Instant start) {
    return new JobProgress(originalPrimary, primary, steps, start, retry, detail, copy);
  }

  JobProgress withDetail(String text, @Nullable CopyProgress copyProgress) {
    return new JobProgress(originalPrimary, primary, steps, serverStart, retry, text, copyProgress);
  }
}
