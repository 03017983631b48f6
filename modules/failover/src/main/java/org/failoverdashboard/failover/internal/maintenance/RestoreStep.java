package org.failoverdashboard.failover.internal.maintenance;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.core.domain.MaintenanceRules;
import org.failoverdashboard.failover.api.MaintenanceJob.StepState;
import org.failoverdashboard.failover.internal.commands.CommandRunner;
import org.failoverdashboard.failover.internal.maintenance.JobRun.StepException;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.Suspension;

/**
 * Restores a standby to a point in time, while the primary keeps serving.
 *
 * <p>Invariant: a node that may hold restored data stays in maintenance until it is accepted or
 * rebuilt, so that no failover promotes it.
 */
final class RestoreStep {
  private static final Logger LOG = System.getLogger(RestoreStep.class.getName());
  private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(10);

  /** How long a standby whose data was not replaced may take to stream again. */
  private static final Duration RECONNECT_TIMEOUT = Duration.ofSeconds(10);

  private final JobContext context;
  private final JobRun run;
  private String activity = "the host script is running";

  RestoreStep(JobContext context, JobRun run) {
    this.context = context;
    this.run = run;
  }

  void execute() throws InterruptedException {
    if (run.currentStep().state() != StepState.PENDING) {
      throw new StepException(
          "The leader instance changed. Resume the job; a replay that has begun continues.");
    }
    StepMaintenance maintenance = new StepMaintenance(context, run);
    maintenance.awaitReady();
    try {
      maintenance.start(Suspension.RESTORE_ACTOR);
      restore(Objects.requireNonNull(run.storedJob().request().restoreTo()));
    } catch (StepException failure) {
      releaseIfUnchanged();
      throw failure;
    }
  }

  private void restore(Instant target) throws InterruptedException {
    ClusterObservations observations = run.observe().observations();
    Node primary = observations.primary().orElseThrow().node();
    archiveCommitAfter(primary, target);
    run.enterState(StepState.RUNNING, run.progress());
    CommandRunner.Result result =
        new RestoreScript(context, run.stepNode(observations).node())
            .restore(primary, target, this::reportProgress, message -> activity = message);
    run.recordOutput(result.output());
    if (!result.succeeded()) {
      throw new StepException(run.currentStep().node() + ": " + RestoreScript.message(result));
    }
  }

  /** Recovery stops only at a commit after the target, and reads only archived segments. */
  private void archiveCommitAfter(Node primary, Instant target) {
    try {
      context
          .inspector()
          .connections()
          .withNewConnection(
              primary,
              QUERY_TIMEOUT,
              connection -> {
                Sql.call(connection, "set synchronous_commit = local");
                if (!Sql.one(
                    connection,
                    "select ?::timestamptz < now(), txid_current()",
                    row -> row.getBoolean(1),
                    target.toString())) {
                  throw new StepException(
                      "The target is in the future by the clock of " + primary.name() + ".");
                }
                Sql.call(connection, "select pg_switch_wal()");
                return true;
              });
    } catch (SQLException error) {
      throw new StepException(
          "%s could not complete its WAL segment: %s. Run failover setup."
              .formatted(primary.name(), Sql.errorSummary(error)));
    }
  }

  private boolean reportProgress() {
    try {
      run.reportProgress(activity.replaceFirst("\\.?$", "."), null);
    } catch (RuntimeException error) {
      LOG.log(Level.DEBUG, "Cannot update the job of a restore; its command continues", error);
    }
    return !run.isCanceled();
  }

  /** A restored node has no upstream, so one that streams still has its previous data. */
  private void releaseIfUnchanged() throws InterruptedException {
    long failedNanos = context.time().nanoTime();
    boolean commandEnded = run.currentStep().state() == StepState.PENDING || !run.isCanceled();
    if (commandEnded
        && run.poll(
            RECONNECT_TIMEOUT,
            observations ->
                run.stepNode(observations).respondedSince(failedNanos)
                    && MaintenanceRules.notStreaming(observations, run.stepNode(observations))
                        .isEmpty())) {
      context.releaseHeldNode(
          run.storedJob().job().cluster(),
          run.stepNode(run.observe().observations()).node(),
          "the restore did not change it");
    }
  }
}
