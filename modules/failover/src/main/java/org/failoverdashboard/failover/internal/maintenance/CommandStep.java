package org.failoverdashboard.failover.internal.maintenance;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.failoverdashboard.common.text.UnitFormat;
import org.failoverdashboard.core.domain.MaintenanceRules;
import org.failoverdashboard.core.domain.StandbyNameResolver;
import org.failoverdashboard.core.plan.NodeOperationException;
import org.failoverdashboard.core.supervise.rejoin.RejoinAction;
import org.failoverdashboard.failover.api.MaintenanceJob;
import org.failoverdashboard.failover.api.MaintenanceJob.CopyProgress;
import org.failoverdashboard.failover.api.MaintenanceJob.JobKind;
import org.failoverdashboard.failover.api.MaintenanceJob.StepAction;
import org.failoverdashboard.failover.api.MaintenanceJob.StepState;
import org.failoverdashboard.failover.internal.commands.CommandRunner;
import org.failoverdashboard.failover.internal.maintenance.JobRun.StepException;
import org.failoverdashboard.failover.internal.maintenance.NodeInspector.Inspection;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations;
import org.failoverdashboard.monitoring.api.observations.ClusterObserved;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.monitoring.api.observations.FailureKind;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.monitoring.api.observations.ProbeResult;
import org.failoverdashboard.monitoring.api.observations.ServerState;
import org.failoverdashboard.regions.api.hooks.Hook;
import org.failoverdashboard.regions.api.inventory.Node;

/**
 * Runs the restart or rejoin command for one node, which is in maintenance until it has caught up.
 *
 * <p>Invariant: a command is not repeated while it may still be running. A new leader instance
 * waits for the effect of its predecessor's command, unless the host says that a rebuild has ended.
 */
final class CommandStep {
  private static final Logger LOG = System.getLogger(CommandStep.class.getName());

  /**
   * How long a restart in place may keep the primary down before failover and alerts apply again.
   */
  private static final Duration MAX_DOWNTIME = Duration.ofMinutes(1);

  /** How long a node may refuse connections after its command has succeeded. */
  private static final Duration START_TIMEOUT = Duration.ofSeconds(30);

  private static final Duration STATUS_INTERVAL = Duration.ofSeconds(5);
  private static final Duration FAILOVER_HEAD_START = Duration.ofSeconds(5);

  private final JobContext context;
  private final JobRun run;
  private final StepAction action;
  private final String nodeName;
  private final String cluster;
  private long lastPollNanos;
  private long primaryAliveNanos;

  CommandStep(JobContext context, JobRun run) {
    this.context = context;
    this.run = run;
    this.action = run.currentStep().action();
    this.nodeName = run.currentStep().node();
    this.cluster = run.storedJob().job().cluster();
    this.lastPollNanos = context.time().nanoTime();
    this.primaryAliveNanos = lastPollNanos;
  }

  void execute() throws InterruptedException {
    if (run.currentStep().state() == StepState.PENDING) {
      StepMaintenance maintenance = new StepMaintenance(context, run);
      maintenance.awaitReady();
      if (!action.rebuilds() && !prepareRestart()) {
        run.recordOutput("Skipped, because no restart is pending.");
        return;
      }
      maintenance.start(MaintenanceJob.ACTOR);
      runCommand();
    } else if (run.currentStep().state() == StepState.RUNNING && action == StepAction.PATCH) {
      patchNode(run.stepNode(run.observe().observations()).node());
    } else if (run.currentStep().state() == StepState.RUNNING) {
      if (wasRebuildAbandoned()) {
        runCommand();
      } else {
        awaitEarlierCommand();
      }
    }
    run.enterState(StepState.VERIFYING, run.progress());
    verifyResult();
  }

  /** Returns false if the node no longer needs a restart, as after a rejoin. */
  private boolean prepareRestart() throws InterruptedException {
    run.awaitCatchUp(
        commandTimeout(),
        node -> !node.maintenance() && !(run.progress().retry() && node.name().equals(nodeName)));
    Inspection node = run.checkSettings().get(nodeName);
    return !run.storedJob().request().pendingOnly()
        || run.progress().retry()
        || node == null
        || !node.version().pendingRestart().isEmpty();
  }

  private void runCommand() throws InterruptedException {
    ClusterObservations observations = run.observe().observations();
    NodeObservations node = run.stepNode(observations);
    try {
      if (action == StepAction.RESTART_PRIMARY) {
        context.poolers().pause(observations.cluster(), null);
      }
      run.enterState(
          StepState.RUNNING,
          run.progress()
              .withServerStart(node.lastKnown().map(ServerState::startedAt).orElse(null)));
      if (action.rebuilds()) {
        rebuildNode(observations, node);
      } else if (action == StepAction.PATCH) {
        patchNode(node.node());
      } else {
        restartNode(node.node(), "");
      }
    } catch (NodeOperationException pauseFailure) {
      throw new StepException("The poolers could not be paused: " + pauseFailure.reason() + ".");
    } finally {
      if (action == StepAction.RESTART_PRIMARY) {
        context.poolers().resume(observations.cluster().id());
      }
    }
  }

  /** The restart also starts a server whose unit is not enabled at boot. */
  private void patchNode(Node node) throws InterruptedException {
    new ClientStep(context, run).awaitResult(this::stopForFailover);
    run.requireSamePrimary(run.observe());
    restartNode(node, Objects.requireNonNullElse(run.currentStep().output(), ""));
  }

  /**
   * Keeps the node in maintenance for a moment, so that a failover prefers a standby whose host is
   * not being patched. After that, the new primary may need this node to commit.
   */
  private void stopForFailover() {
    ClusterObserved observed = run.observe();
    if (observed.diagnosis().kind() != Diagnosis.Kind.PRIMARY_DEAD) {
      primaryAliveNanos = context.time().nanoTime();
    } else if (!run.hasElapsed(primaryAliveNanos, FAILOVER_HEAD_START)
        && observed.observations().others().stream().anyMatch(it -> !it.node().maintenance())) {
      return;
    }
    run.requireSamePrimary(observed);
  }

  /** A configured command comes first, because it may also install packages. */
  private void restartNode(Node node, String earlierOutput) throws InterruptedException {
    Map<String, String> hookVariables = new HashMap<>(Hook.values("node", node));
    hookVariables.put("cluster", cluster);
    CommandRunner.Result result =
        context.commands().has(Hook.RESTART, cluster)
            ? CommandRunner.run(
                context.commands().arguments(Hook.RESTART, cluster, hookVariables),
                commandTimeout(),
                this::pollWhileRunning,
                context.time())
            : context
                .hostScript()
                .run(node, List.of("restart"), commandTimeout(), this::pollWhileRunning, _ -> {});
    run.recordOutput((earlierOutput + "\n" + result.output()).strip());
    if (!result.succeeded()) {
      throw new StepException("The restart command " + result.summary());
    }
  }

  private void rebuildNode(ClusterObservations observations, NodeObservations node)
      throws InterruptedException {
    RejoinAction.Request request =
        new RejoinAction.Request(
            observations.cluster(),
            node.node(),
            observations.primary().orElseThrow().node(),
            StandbyNameResolver.of(node, observations),
            null,
            true);
    RejoinAction.Result result =
        action == StepAction.REWIND
            ? context.rejoin().rewind(request, this::pollWhileRunning)
            : context
                .rejoin()
                .rebuild(
                    request,
                    run.storedJob().job().kind() == JobKind.ACCEPT_RESTORE,
                    this::pollWhileRunning);
    run.recordOutput(result.output());
    if (result.outdated()) {
      throw new StepException(
          "rejoin.sh on "
              + node.node().address().host()
              + " is too old for a rebuild. Nothing was changed. Install the current version.");
    }
    if (!result.succeeded()) {
      throw new StepException("The rejoin command did not complete: " + result.cause() + ".");
    }
  }

  /**
   * Returns whether the command may continue. A restart always may: stopping it could leave
   * packages half installed.
   */
  private boolean pollWhileRunning() {
    if (run.hasElapsed(lastPollNanos, Duration.ofSeconds(1)) && context.leadership().leading()) {
      try {
        releaseForFailover();
        reportCopyProgress();
      } catch (RuntimeException error) {
        LOG.log(
            Level.DEBUG, "Cannot update the job of " + cluster + "; its command continues", error);
      }
      lastPollNanos = context.time().nanoTime();
    }
    return !action.rebuilds() || !run.isCanceled();
  }

  /** Maintenance can block a failover, which must not wait for a slow restart command. */
  private void releaseForFailover() {
    if (run.observe().diagnosis().kind() != Diagnosis.Kind.PRIMARY_DEAD) {
      primaryAliveNanos = context.time().nanoTime();
    } else if (action == StepAction.RESTART
        || action == StepAction.PATCH
        || (action == StepAction.RESTART_PRIMARY
            && run.hasElapsed(primaryAliveNanos, MAX_DOWNTIME))) {
      run.releaseNodes();
    }
  }

  private void reportCopyProgress() {
    if (action.rebuilds()) {
      Optional<CopyProgress> copy =
          run.observe()
              .observations()
              .primary()
              .flatMap(it -> context.inspector().copyProgress(it.node(), stepElapsed()));
      run.reportProgress(
          copy.map(CommandStep::describeProgress).orElse("the rejoin command is running."),
          copy.orElse(null));
    }
  }

  private static String describeProgress(CopyProgress copy) {
    Long totalBytes = copy.bytesTotal();
    return "%s, copied %s%s."
        .formatted(
            copy.phase(),
            UnitFormat.bytes(copy.bytesDone()),
            totalBytes == null ? "" : " of " + UnitFormat.bytes(totalBytes));
  }

  /**
   * A rebuild ends with its SSH connection. Commits may be waiting for this node, so the job must
   * not wait for the timeout.
   */
  private boolean wasRebuildAbandoned() throws InterruptedException {
    Node node = run.stepNode(run.observe().observations()).node();
    if (!action.rebuilds() || context.hostScript().access(node).isEmpty()) {
      return false;
    }
    String status;
    do {
      run.stopIfCanceling();
      run.requireSamePrimary(run.observe());
      run.reportProgress("a previous leader instance started the command.", null);
      status =
          context
              .hostScript()
              .run(node, List.of("status"), START_TIMEOUT, () -> true, _ -> {})
              .output()
              .replaceFirst("(?s).*\n", "");
      run.poll(STATUS_INTERVAL, _ -> false); // Also lets the probes see the command's result.
    } while (status.equals("busy"));
    return status.equals("idle") && lacksNewData(run.observe().observations());
  }

  /** A new copy can take long to start. An interrupted script starts the previous data again. */
  private boolean lacksNewData(ClusterObservations observations) {
    NodeObservations node = run.stepNode(observations);
    return node.failure()
        .map(it -> it.kind().meaning() != FailureKind.Meaning.ALIVE)
        .orElseGet(() -> !hasRestarted(node) || observations.fork(node).isPresent());
  }

  private void awaitEarlierCommand() throws InterruptedException {
    run.await(
        Collections.max(List.of(START_TIMEOUT, commandTimeout().minus(stepElapsed()))),
        observations -> {
          releaseForFailover();
          return hasRestarted(run.stepNode(observations))
              ? Optional.empty()
              : Optional.of(
                  "A previous leader instance started the command, and "
                      + nodeName
                      + " has not restarted yet.");
        });
    run.recordOutput("The output and exit code are unknown, because the leader instance changed.");
  }

  private void verifyResult() throws InterruptedException {
    long endedNanos = context.time().nanoTime();
    run.await(
        commandTimeout(),
        observations -> {
          NodeObservations node = run.stepNode(observations);
          if (node.respondedSince(endedNanos)) {
            if (!hasRestarted(node)) {
              throw new StepException(
                  "The command succeeded, but PostgreSQL on "
                      + nodeName
                      + " was not restarted. Check the command.");
            }
            return Optional.empty();
          }
          FailureKind failure =
              node.failure().map(ProbeResult.Failed::kind).orElse(FailureKind.TIMED_OUT);
          if (failure.meaning() != FailureKind.Meaning.ALIVE
              && run.hasElapsed(endedNanos, START_TIMEOUT)) {
            throw new StepException(
                "The command succeeded, but "
                    + nodeName
                    + " "
                    + failure.description()
                    + ". Check its log.");
          }
          return Optional.of(nodeName + " " + failure.description() + ".");
        });
    if (action == StepAction.RESTART_PRIMARY) {
      run.releaseNodes();
      run.awaitCatchUp(commandTimeout(), node -> !node.maintenance());
      return;
    }
    NodeObservations node = run.stepNode(run.observe().observations());
    if (node.current().filter(it -> !it.inRecovery()).isPresent()) {
      // Ending the maintenance lets the supervisor fence it.
      throw new StepException(
          nodeName + " started as a primary. Check that the command keeps standby.signal.");
    }
    if (action.rebuilds()) {
      context
          .slots()
          .restore(node.node(), run.observe().observations().primary().orElseThrow().node());
    }
    if (!MaintenanceRules.isDelayed(node)) {
      run.awaitCatchUp(commandTimeout(), it -> it.name().equals(nodeName));
    }
    if (action.rebuilds()) {
      context.releaseHeldNode(cluster, node.node(), nodeName + " was rebuilt");
    }
  }

  private boolean hasRestarted(NodeObservations node) {
    return node.current()
        .filter(it -> !it.startedAt().equals(run.progress().serverStart()))
        .isPresent();
  }

  private Duration stepElapsed() {
    return Duration.between(
        Objects.requireNonNull(run.currentStep().startedAt()), context.time().now());
  }

  private Duration commandTimeout() {
    return action.rebuilds()
        ? context.rejoin().limit()
        : context.commands().timeout(Hook.RESTART, cluster);
  }
}
