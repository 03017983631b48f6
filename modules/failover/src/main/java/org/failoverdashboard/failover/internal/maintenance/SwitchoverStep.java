package org.failoverdashboard.failover.internal.maintenance;

import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.failoverdashboard.core.api.DecisionOutcome;
import org.failoverdashboard.failover.api.MaintenanceJob;
import org.failoverdashboard.failover.api.MaintenanceJob.StepState;
import org.failoverdashboard.failover.api.MaintenanceJobService.JobRequest;
import org.failoverdashboard.failover.api.Operation;
import org.failoverdashboard.failover.api.OperationService;
import org.failoverdashboard.failover.internal.maintenance.JobRun.StepException;
import org.failoverdashboard.failover.internal.operations.OperationParent;
import org.failoverdashboard.failover.internal.operations.Submission;
import org.failoverdashboard.regions.api.hooks.Hook;
import org.jspecify.annotations.Nullable;

/** Submits an ordinary switchover for a job, and waits for the former primary to rejoin. */
record SwitchoverStep(JobContext context, JobRun run) {
  static OperationService.Request switchoverRequest(
      String cluster, @Nullable String target, JobRequest job) {
    return new OperationService.Request(
        cluster, Operation.Kind.SWITCHOVER, target, job.overrides(), job.reason());
  }

  void execute() throws InterruptedException {
    MaintenanceJob job = run.storedJob().job();
    if (!run.progress().primary().equals(run.currentStep().node())) {
      switchOver(
          job,
          switchoverRequest(job.cluster(), run.currentStep().node(), run.storedJob().request()));
    }
    run.enterState(StepState.VERIFYING, run.progress().withPrimary(run.currentStep().node()));
    run.awaitCatchUp(
        context.commands().timeout(Hook.RESTART, job.cluster()), node -> !node.maintenance());
  }

  private void switchOver(MaintenanceJob job, OperationService.Request request)
      throws InterruptedException {
    if (run.currentStep().state() == StepState.PENDING) {
      run.await(
          JobRun.READY_TIMEOUT,
          observations -> run.blocker(observations).or(() -> refusalReason(request)));
      run.checkSettings();
      run.enterState(StepState.RUNNING, run.progress());
    }
    // A step's start time is stored, and changes only when a user resumes the job.
    long attemptStartMillis = Objects.requireNonNull(run.currentStep().startedAt()).toEpochMilli();
    Submission submission =
        context
            .operations()
            .submitFor(
                new OperationParent(OperationParent.Type.JOB, job.id(), attemptStartMillis),
                request,
                job.requestedBy(),
                Set.of(job.requestedBy().name()));
    UUID operationId = submission.id();
    if (operationId == null) {
      run.stopIfCanceling();
      throw new StepException("The switchover was refused: " + submission.rejection());
    }
    Operation operation;
    do {
      run.sleep();
      operation = context.operations().operation(operationId).orElseThrow();
    } while (operation.state() == Operation.State.WAITING
        || operation.state() == Operation.State.RUNNING);
    if (operation.state() != Operation.State.COMPLETED) {
      throw new StepException(
          "The switchover did not complete: "
              + Objects.requireNonNullElse(operation.outcome(), "it expired")
              + ".");
    }
    context.inventory().refresh();
  }

  private Optional<String> refusalReason(OperationService.Request request) {
    return Optional.of(context.operations().dryRun(request, MaintenanceJob.ACTOR))
        .filter(it -> it.outcome() != DecisionOutcome.SWITCH_OVER)
        .map(it -> "The switchover is blocked: " + it.reason() + ".");
  }
}
