package org.failoverdashboard.failover.internal.maintenance;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.failoverdashboard.core.plan.FailoverLogException;
import org.failoverdashboard.core.plan.NodeOperationException;
import org.failoverdashboard.failover.api.MaintenanceJob.StepState;
import org.failoverdashboard.failover.internal.commands.CommandRunner;
import org.failoverdashboard.failover.internal.maintenance.JobRun.StepException;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.Node;

/**
 * Makes a restored node the primary. Every action can be repeated by the next leader instance.
 *
 * <p>Invariant: publishing the node is the point of no return. Before it, the node is read-only and
 * archives nothing, and a failure returns the cluster to its primary. After it, the former primary
 * stays fenced, and all other nodes stay in maintenance until they are rebuilt.
 */
record AcceptRestoreStep(JobContext context, JobRun run) {
  private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(30);

  void execute() throws InterruptedException {
    Node restored = run.stepNode(run.observe().observations()).node();
    if (!restored.id().equals(storedCluster().primary())) {
      try {
        replacePrimary(restored);
      } catch (StepException failure) {
        throw new StepException(failure.getMessage() + rollBack());
      }
    }
    run.enterState(StepState.VERIFYING, run.progress().withPrimary(restored.name()));
    activate(restored);
  }

  private void replacePrimary(Node restored) throws InterruptedException {
    if (run.currentStep().state() == StepState.PENDING) {
      run.await(JobRun.READY_TIMEOUT, run::blocker);
      run.enterState(StepState.RUNNING, run.progress());
    }
    // A failover would give its primary the same timeline ID as the restored node.
    Node primary = storedCluster().node(run.progress().primary()).orElseThrow();
    context.holdUntilRebuilt(storedCluster().name(), primary, holdReason());
    run.await(JobRun.READY_TIMEOUT, this::findRunningFailover);
    promote(restored);
    run.enterState(StepState.RUNNING, run.progress());
    try {
      context.servers().forCluster(run.storedJob().cluster()).fence(primary);
    } catch (NodeOperationException error) {
      throw new StepException(primary.name() + " could not be fenced: " + error.reason() + ".");
    }
    Cluster cluster = storedCluster();
    cluster.nodes().forEach(node -> context.holdUntilRebuilt(cluster.name(), node, holdReason()));
    publish(restored, primary);
  }

  private Optional<String> findRunningFailover(ClusterObservations observations) {
    return observations.primary().filter(it -> it.node().maintenance()).isEmpty()
            || context.snapshots().isActing(observations.cluster().id())
        ? Optional.of("A failover may be starting.")
        : Optional.empty();
  }

  private void promote(Node restored) throws InterruptedException {
    // A new leader instance can get here before its first probe.
    run.await(
        PROBE_TIMEOUT,
        observations ->
            observations.primary().flatMap(NodeObservations::lastKnown).isPresent()
                ? Optional.empty()
                : Optional.of("The primary has not responded yet."));
    int timeline =
        run.observe()
            .observations()
            .primary()
            .flatMap(NodeObservations::lastKnown)
            .orElseThrow()
            .timeline();
    CommandRunner.Result result =
        new RestoreScript(context, restored).promote(timeline, this::isPrimaryAlive);
    run.recordOutput(result.output());
    long promotedNanos = context.time().nanoTime();
    run.requireSamePrimary(run.observe());
    if (!result.succeeded()) {
      throw new StepException(restored.name() + ": " + RestoreScript.message(result));
    }
    run.await(
        PROBE_TIMEOUT,
        observations ->
            run.stepNode(observations).respondedSince(promotedNanos)
                ? Optional.empty()
                : Optional.of(restored.name() + " has not accepted a login yet."));
  }

  /** The maintenance of the primary holds back its failover, which must not wait for the script. */
  private boolean isPrimaryAlive() {
    return run.observe().diagnosis().kind() != Diagnosis.Kind.PRIMARY_DEAD;
  }

  private void publish(Node restored, Node primary) {
    Cluster cluster = storedCluster();
    if (!primary.id().equals(cluster.primary()) || cluster.paused()) {
      throw new StepException("The cluster was paused, or its primary has changed.");
    }
    try {
      context.records().adopt(cluster, restored.id(), context.leadership().token());
    } catch (FailoverLogException error) {
      // The outcome is unknown. The next run of the job reads it.
      throw new IllegalStateException("Cannot publish " + restored.name(), error);
    }
    context
        .emitter()
        .write(
            cluster.name(),
            "cluster.primary_adopted",
            run.storedJob().job().requestedBy(),
            null,
            restored.name() + " is the primary, with data that was restored to a point in time",
            Map.of(
                "rule",
                "restore-accepted",
                "term",
                cluster.term() + 1,
                "node",
                restored.name(),
                "awaits_protection",
                true));
  }

  /** Returns a sentence about the state of the cluster. */
  private String rollBack() {
    Cluster cluster = storedCluster();
    Node primary = cluster.node(run.progress().primary()).orElseThrow();
    String outcome = " The restore was not accepted, and no data was replaced.";
    try {
      // A manual failover can override the maintenance.
      if (run.currentStep().state() != StepState.PENDING
          && primary.id().equals(cluster.primary())
          && !context.snapshots().isActing(cluster.id())
          && isPrimaryAlive()) {
        context.servers().forCluster(cluster.id()).unfence(primary);
      }
    } catch (NodeOperationException error) {
      outcome +=
          " If %s is fenced, select it as the primary on the cluster page."
              .formatted(primary.name());
    }
    cluster.nodes().stream()
        .filter(JobContext::awaitsRebuild)
        .forEach(
            node -> context.releaseHeldNode(cluster.name(), node, "the restore was not accepted"));
    return outcome;
  }

  private void activate(Node restored) throws InterruptedException {
    CommandRunner.Result result = new RestoreScript(context, restored).activate();
    if (!result.succeeded()) {
      throw new StepException(
          "No node accepts writes. %s: %s Resume the job."
              .formatted(restored.name(), RestoreScript.message(result)));
    }
    if (!run.poll(
        PROBE_TIMEOUT,
        observations ->
            restored.id().equals(observations.cluster().primary())
                && run.stepNode(observations).acceptsWrites())) {
      throw new StepException(restored.name() + " does not accept writes. Check its log.");
    }
    Cluster cluster = storedCluster();
    context.releaseHeldNode(
        cluster.name(), cluster.node(restored.id()).orElseThrow(), "the restore was accepted");
  }

  private String holdReason() {
    return run.storedJob().job().requestedBy().name() + " accepted a restore";
  }

  /** The observations can lag behind the control database. */
  private Cluster storedCluster() {
    context.inventory().refresh();
    return context.inventory().cluster(run.storedJob().cluster()).orElseThrow();
  }
}
