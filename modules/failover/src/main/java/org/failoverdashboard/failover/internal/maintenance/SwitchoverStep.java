package org.failoverdashboard.failover.internal.maintenance;

import java.sql.SQLException;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import org.failoverdashboard.common.errors.InvalidInputException;
import org.failoverdashboard.core.api.DecisionOutcome;
import org.failoverdashboard.failover.api.MaintenanceJob;
import org.failoverdashboard.failover.api.MaintenanceJob.StepState;
import org.failoverdashboard.failover.api.MaintenanceJobService.JobRequest;
import org.failoverdashboard.failover.api.Operation;
import org.failoverdashboard.failover.api.OperationService;
import org.failoverdashboard.failover.internal.maintenance.JobRun.StepException;
import org.failoverdashboard.regions.api.errors.InventoryConflictException;
import org.failoverdashboard.regions.api.hooks.Hook;
import org.jspecify.annotations.Nullable;

/** Submits an ordinary switchover for a job, and waits for the former primary to rejoin. */
record SwitchoverStep(JobContext context, JobRun run) {
  static OperationService.Request request(String cluster, @Nullable String target, JobRequest job) {
    return new OperationService.Request(
        cluster, Operation.Kind.SWITCHOVER, target, job.overrides(), job.reason());
  }

  void execute() throws SQLException, InterruptedException {
    MaintenanceJob job = run.stored().job();
    if (!run.progress().primary().equals(run.step().node())) {
      switchOver(job, request(job.cluster(), run.step().node(), run.stored().request()));
    }
    run.enter(StepState.VERIFYING, run.progress().withPrimary(run.step().node()));
    run.awaitCatchUp(
        context.commands().timeout(Hook.RESTART, job.cluster()), node -> !node.maintenance());
  }

  private void switchOver(MaintenanceJob job, OperationService.Request request)
      throws SQLException, InterruptedException {
    UUID id;
    try {
      if (run.step().state() == StepState.PENDING) {
        run.await(JobRun.READY_TIMEOUT, seen -> run.blocker(seen).or(() -> refusal(request)));
        run.checkSettings();
        run.enter(StepState.RUNNING, run.progress());
      }
      // With this key, the next leader instance finds the same switchover.
      id =
          context
              .operations()
              .submit(request, job.requestedBy(), job.id() + "/" + run.step().startedAt());
    } catch (InventoryConflictException | InvalidInputException refused) {
      throw new StepException("The switchover was refused: " + refused.getMessage());
    }
    Operation operation;
    do {
      run.sleep();
      operation = context.operations().operation(id).orElseThrow();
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

  private Optional<String> refusal(OperationService.Request request) {
    return Optional.of(context.operations().dryRun(request, MaintenanceJob.ACTOR))
        .filter(it -> it.outcome() != DecisionOutcome.SWITCH_OVER)
        .map(it -> "The switchover is blocked: " + it.reason() + ".");
  }
}
