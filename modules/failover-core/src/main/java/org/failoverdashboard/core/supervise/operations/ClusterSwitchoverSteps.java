package org.failoverdashboard.core.supervise.operations;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import org.failoverdashboard.core.api.DecisionOutcome;
import org.failoverdashboard.core.api.IncidentPhase;
import org.failoverdashboard.core.api.ManagerStatus;
import org.failoverdashboard.core.domain.ClusterSwitchoverRules;
import org.failoverdashboard.core.domain.ClusterSwitchoverRules.Side;
import org.failoverdashboard.core.plan.FailoverLogException;
import org.failoverdashboard.core.plan.SwitchoverListener;
import org.failoverdashboard.core.supervise.SupervisedCluster;
import org.failoverdashboard.core.supervise.SupervisorContext;
import org.failoverdashboard.core.supervise.incidents.OpenIncident;
import org.failoverdashboard.core.supervise.operations.ClusterSwitchover.Begun;
import org.failoverdashboard.core.supervise.operations.ClusterSwitchover.Step;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.monitoring.api.observations.ServerState;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.Node;
import org.jspecify.annotations.Nullable;

/**
 * Executes a cluster switchover from its recorded step. Subclasses supply the manager's changes.
 */
abstract class ClusterSwitchoverSteps {
  private static final Duration REQUEST_INTERVAL = Duration.ofSeconds(5);

  static final Duration SETTLE_TIMEOUT = Duration.ofMinutes(1);

  /** After this time an operator must intervene. */
  private static final Duration MAX_DURATION = Duration.ofHours(1);

  /** Where the execution starts, and the leader token that it runs under. */
  record Start(
      PendingOperation operation, ClusterId standby, Begun at, OpenIncident open, long token) {}

  @FunctionalInterface
  interface Reached {
    boolean now() throws InterruptedException;
  }

  @FunctionalInterface
  interface Change {
    /** Returns the patch: empty if none is needed, null if it cannot be sent yet. */
    @Nullable Map<String, @Nullable Object> patch() throws InterruptedException;
  }

  final SupervisorContext supervisorContext;
  final ClusterId mainClusterId;
  final ClusterId standby;

  /** The step that is being executed. */
  Begun progress;

  private final SupervisedCluster supervised;
  private final OpenIncident open;
  private final SwitchoverListener listener;
  private final long leaseToken;
  private final Duration pollInterval;

  /** The operation with its recorded step. */
  private PendingOperation operation;

  /** A remark with the manager's error if it did not accept the last change. */
  private String rejectionReason = "";

  private String abandonReason = "the switchover was abandoned";

  ClusterSwitchoverSteps(
      SupervisorContext context, SupervisedCluster supervised, Start start, Duration pollInterval) {
    this.supervisorContext = context;
    this.supervised = supervised;
    this.pollInterval = pollInterval;
    this.progress = start.at();
    this.operation = start.operation().atStep(progress);
    this.mainClusterId = operation.cluster();
    this.standby = start.standby();
    this.open = start.open();
    this.leaseToken = start.token();
    Cluster cluster =
        context.monitors().cluster(mainClusterId).orElseThrow().observations().cluster();
    this.listener = open.report(cluster.name(), cluster.term());
  }

  /** Executes AIMED and chooses the next step. */
  abstract void aim() throws FailoverLogException, InterruptedException;

  /** Executes DEMOTED and chooses the next step. */
  abstract void demote() throws FailoverLogException, InterruptedException;

  /** The {@link Change} that makes the standby cluster writable. */
  abstract @Nullable Map<String, @Nullable Object> promotion() throws InterruptedException;

  /** The {@link Change} that makes the main cluster writable again. */
  abstract @Nullable Map<String, @Nullable Object> restoration() throws InterruptedException;

  /** Names the setting that a user must check after a failure. */
  abstract String roleSetting();

  /** Returns a remark for the result if the user has to finish the cleanup. */
  String cleanUpAfterPromotion() throws FailoverLogException, InterruptedException {
    return "";
  }

  /** Returns a remark for the result if the user has to finish the cleanup. */
  String cleanUpAfterRollback() throws FailoverLogException, InterruptedException {
    return "";
  }

  void runSteps() throws FailoverLogException, InterruptedException {
    if (progress.step() == Step.AIMED) {
      aim();
    }
    if (progress.step() == Step.DEMOTED) {
      demote();
    }
    if (progress.step() == Step.PROMOTED) {
      promoteStandbyCluster();
    } else {
      rollBack();
    }
  }

  void advanceOrRollBack(boolean succeeded, Step next, String failureMessage, Duration limit)
      throws InterruptedException {
    progress = progress.atStep(succeeded ? next : Step.BACK);
    abandonReason =
        !succeeded && ClusterSwitchoverRules.hasOtherPrimary(mainSide(), progress.leader())
            ? supervisorContext.managers().manager(mainClusterId).displayName()
                + " changed the primary of "
                + observations(mainClusterId).cluster().name()
                + " during the switchover"
            : "%s %s within %d s%s"
                .formatted(
                    observations(standby).cluster().name(),
                    failureMessage,
                    limit.toSeconds(),
                    rejectionReason);
  }

  ClusterObservations observations(ClusterId cluster) {
    return supervisorContext.monitors().cluster(cluster).orElseThrow().observations();
  }

  Side mainSide() throws InterruptedException {
    ManagerStatus status = managerStatus(mainClusterId);
    return new Side(observations(mainClusterId), status);
  }

  private void promoteStandbyCluster() throws FailoverLogException, InterruptedException {
    Node writer = makeWritable(standby, this::promotion, mainClusterId);
    if (writer == null) {
      return;
    }
    supervisorContext.records().withdrawPrimary(mainClusterId, leaseToken);
    open.phase(
        IncidentPhase.WRITABLE,
        supervisorContext.instance(),
        writer.name() + " accepts writes",
        open.withOutage("rto_ms", Map.of("node", writer.name())));
    Cluster formerMain = observations(mainClusterId).cluster();
    String cleanupNote = cleanUpAfterPromotion();
    Node formerLeader = formerMain.node(progress.leader()).orElseThrow();
    boolean streaming =
        applyAndAwait(SETTLE_TIMEOUT, mainClusterId, Map.of(), () -> followsNewPrimary(writer));
    listener.streamingAgain(
        streaming ? List.of(formerLeader) : List.of(),
        streaming ? List.of() : List.of(formerLeader));
    supervised.completed();
    recordResult(
        DecisionOutcome.SWITCH_OVER,
        "%s is the main cluster, and %s accepts writes%s%s"
            .formatted(
                observations(standby).cluster().name(),
                writer.name(),
                streaming ? "" : "; " + formerLeader.name() + " is not streaming from it yet",
                cleanupNote));
  }

  private boolean followsNewPrimary(Node writer) {
    int timeline =
        observations(standby)
            .node(writer.id())
            .flatMap(NodeObservations::current)
            .map(ServerState::timeline)
            .orElse(0);
    return writer.id().equals(observations(standby).cluster().primary())
        && observations(mainClusterId).cluster().primary() == null
        && observations(mainClusterId)
            .node(progress.leader())
            .flatMap(NodeObservations::current)
            .map(ServerState::receiver)
            .filter(receiver -> receiver.streaming() && receiver.timeline() == timeline)
            .isPresent();
  }

  private void rollBack() throws FailoverLogException, InterruptedException {
    Node writer = makeWritable(mainClusterId, this::restoration, standby);
    if (writer != null) {
      String cleanupNote = cleanUpAfterRollback();
      open.outageBegan(OptionalLong.empty());
      listener.released(writer, abandonReason);
      supervised.completed();
      recordResult(
          DecisionOutcome.NOTHING,
          "%s; %s accepts writes as before%s".formatted(abandonReason, writer.name(), cleanupNote));
    }
  }

  /**
   * Returns whether the other cluster was made writable during an interruption, or the primary to
   * demote was replaced. Its successor may still be in recovery, and would then look like a standby
   * leader.
   */
  private boolean isOverruled() throws InterruptedException {
    return writableNode(progress.step() == Step.PROMOTED ? mainClusterId : standby) != null
        || (progress.step() == Step.DEMOTED
            && ClusterSwitchoverRules.hasOtherPrimary(mainSide(), progress.leader()));
  }

  @Nullable Node writableNode(ClusterId cluster) {
    return ClusterSwitchoverRules.writer(observations(cluster)).orElse(null);
  }

  /**
   * Makes a cluster writable, unless the other one already is.
   *
   * @return the writable node; null after recording a failure
   */
  private @Nullable Node makeWritable(ClusterId cluster, Change change, ClusterId other)
      throws FailoverLogException, InterruptedException {
    if (writableNode(other) == null) {
      applyAndAwait(
          MAX_DURATION,
          cluster,
          change,
          () -> writableNode(cluster) != null || writableNode(other) != null);
    }
    Node otherWriter = writableNode(other);
    Node writer = writableNode(cluster);
    if (otherWriter == null && writer != null) {
      return writer;
    }
    String reason =
        otherWriter == null
            ? observations(cluster).cluster().name() + " does not accept writes" + rejectionReason
            : otherWriter.name() + " unexpectedly accepts writes";
    supervised.blocked(open, ClusterSwitchoverRules.RULE, reason);
    supervised.store(open);
    recordResult(
        DecisionOutcome.NOTHING,
        reason + "; check which node is the primary, and " + roleSetting());
    return null;
  }

  /**
   * Sends the change until the manager accepts it, then waits for the condition.
   *
   * @param configPatch empty to wait only
   */
  boolean applyAndAwait(
      Duration limit, ClusterId cluster, Map<String, @Nullable Object> configPatch, Reached reached)
      throws FailoverLogException, InterruptedException {
    return applyAndAwait(limit, cluster, configPatch.isEmpty() ? null : () -> configPatch, reached);
  }

  boolean applyAndAwait(Duration limit, ClusterId cluster, @Nullable Change change, Reached reached)
      throws FailoverLogException, InterruptedException {
    long startNanos = supervisorContext.nanoTime();
    long nextRequestNanos = startNanos;
    boolean changeAccepted = change == null;
    for (long now = startNanos;
        now - startNanos < limit.toNanos();
        now = supervisorContext.nanoTime()) {
      if (!supervisorContext.leadership().leading()
          || supervisorContext.leadership().token() != leaseToken) {
        throw new FailoverLogException(
            FailoverLogException.Kind.NOT_LEADING, "this instance is no longer the leader");
      }
      if (!changeAccepted && isOverruled()) {
        return false;
      }
      if (!changeAccepted && change != null && now - nextRequestNanos >= 0) {
        changeAccepted = sendChange(cluster, change);
        nextRequestNanos = now + REQUEST_INTERVAL.toNanos();
      }
      if (changeAccepted && reached.now()) {
        return true;
      }
      supervisorContext.time().sleep(pollInterval);
    }
    return false;
  }

  /** Records the intent and sends the change, unless the intent has become stale. */
  private boolean sendChange(ClusterId cluster, Change change)
      throws FailoverLogException, InterruptedException {
    Cluster targetCluster = observations(cluster).cluster();
    Node leader =
        supervisorContext.managers().status(targetCluster).leader(targetCluster).orElse(null);
    Map<String, @Nullable Object> configPatch = change.patch();
    if (configPatch == null || configPatch.isEmpty()) {
      return configPatch != null;
    }
    long before = supervisorContext.nanoTime();
    supervisorContext.records().intend(operation, progress, leaseToken);
    operation = operation.atStep(progress);
    if (supervisorContext.nanoTime() - before >= supervisorContext.timeouts().intent().toNanos()) {
      return false;
    }
    var response = supervisorContext.managers().patchConfig(targetCluster, leader, configPatch);
    rejectionReason =
        response.done()
            ? ""
            : " (a request for %s failed: %s)".formatted(targetCluster.name(), response.words());
    return response.done();
  }

  private void recordResult(DecisionOutcome outcome, String message) throws FailoverLogException {
    supervisorContext
        .records()
        .recordResult(operation, ClusterSwitchoverRules.result(outcome, message), leaseToken);
  }

  ManagerStatus managerStatus(ClusterId cluster) throws InterruptedException {
    return supervisorContext.managers().status(observations(cluster).cluster());
  }

  void reportOutage() {
    NodeObservations formerLeader =
        observations(mainClusterId).node(progress.leader()).orElseThrow();
    if (!formerLeader.acceptsWrites()) {
      open.outageBegan(formerLeader.unusableSince());
      open.phase(
          IncidentPhase.QUIESCED,
          supervisorContext.instance(),
          formerLeader.node().name() + " no longer accepts writes",
          Map.of("node", formerLeader.node().name()));
    }
  }
}
