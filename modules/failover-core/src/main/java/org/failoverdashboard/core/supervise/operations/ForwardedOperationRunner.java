package org.failoverdashboard.core.supervise.operations;

import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import org.failoverdashboard.common.network.HostPort;
import org.failoverdashboard.core.api.Decision;
import org.failoverdashboard.core.api.DecisionOutcome;
import org.failoverdashboard.core.api.DecisionSnapshot;
import org.failoverdashboard.core.api.FailoverManager;
import org.failoverdashboard.core.api.IncidentPhase;
import org.failoverdashboard.core.api.ManagerStatus;
import org.failoverdashboard.core.domain.ApprovalRule;
import org.failoverdashboard.core.domain.PatroniRules;
import org.failoverdashboard.core.domain.RuleTable;
import org.failoverdashboard.core.plan.FailoverLogException;
import org.failoverdashboard.core.plan.NodeOperationException;
import org.failoverdashboard.core.plan.NodeOperations;
import org.failoverdashboard.core.plan.SwitchoverListener;
import org.failoverdashboard.core.supervise.PrimaryReconciler;
import org.failoverdashboard.core.supervise.SupervisedCluster;
import org.failoverdashboard.core.supervise.SupervisorContext;
import org.failoverdashboard.core.supervise.fleet.SnapshotFactory;
import org.failoverdashboard.core.supervise.incidents.OpenIncident;
import org.failoverdashboard.core.supervise.operations.ManagerClient.ManagerResponse;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations;
import org.failoverdashboard.monitoring.api.observations.ClusterObserved;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.monitoring.api.observations.ServerState;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.jspecify.annotations.Nullable;

/**
 * Delegates a switchover or failover to Patroni or CloudNativePG and records its progress from the
 * probes. It changes no server, and publishes the node that accepts writes at the end.
 */
public final class ForwardedOperationRunner {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

  /** Patroni starts the old primary as a standby afterwards, and may have to rewind it first. */
  private static final Duration SETTLE_TIMEOUT = Duration.ofMinutes(1);

  /** After this time the stored operation counts as abandoned. */
  private static final Duration MAX_DURATION = Duration.ofMinutes(3);

  private final SupervisorContext supervisorContext;
  private final SnapshotFactory snapshotFactory;
  private final SupervisedCluster state;
  private final PrimaryReconciler primaryReconciler;
  private final OperationRunner operationRunner;
  private final ClusterSwitchoverRunner clusters;

  public ForwardedOperationRunner(
      SupervisorContext supervisorContext,
      SnapshotFactory snapshotFactory,
      SupervisedCluster state,
      PrimaryReconciler primaryReconciler,
      OperationRunner operationRunner) {
    this.supervisorContext = supervisorContext;
    this.snapshotFactory = snapshotFactory;
    this.state = state;
    this.primaryReconciler = primaryReconciler;
    this.operationRunner = operationRunner;
    this.clusters =
        new ClusterSwitchoverRunner(supervisorContext, snapshotFactory, state, operationRunner);
  }

  /** Returns whether Patroni executes this operation. */
  public boolean handles(PendingOperation operation) {
    return switch (operation.kind()) {
      case SWITCHOVER, DRILL, FAILOVER ->
          operation.across() != null || supervisorContext.managers().manages(operation.cluster());
      case ADOPT, COMMIT_ALONE -> false;
    };
  }

  /**
   * Clears the published primary if it streams from another cluster's primary, as after a manual
   * promotion of the standby cluster.
   */
  public void withdraw(ClusterObservations observations, long token) {
    HostPort senderAddress =
        observations
            .primary()
            .flatMap(NodeObservations::current)
            .filter(ServerState::inRecovery)
            .map(ServerState::receiver)
            .filter(ServerState.Receiver::streaming)
            .map(ServerState.Receiver::from)
            .orElse(null);
    if (senderAddress == null
        || !supervisorContext.leadership().leading()
        || !supervisorContext.managers().manages(observations.cluster().id())) {
      return;
    }
    boolean hasFollower =
        supervisorContext.monitors().all().stream()
            .map(ClusterObserved::observations)
            .filter(other -> !other.cluster().id().equals(observations.cluster().id()))
            .flatMap(other -> other.nodes().stream())
            .anyMatch(node ->
                node.acceptsWrites()
                    && (node.node().replicationAddress().equals(senderAddress)
                        || followsThroughService(observations, node)));
    if (hasFollower) {
      try {
        supervisorContext.records().withdrawPrimary(observations.cluster().id(), token);
      } catch (FailoverLogException error) {
        supervisorContext.errors().failed("withdraw the primary", error);
        // The next decision retries.
      }
    }
  }

  /** A CloudNativePG replica cluster streams from a Service, whose address is not a node's. */
  private boolean followsThroughService(ClusterObservations observations, NodeObservations writer) {
    ManagerClient client = supervisorContext.managers();
    try {
      return client.manager(observations.cluster().id()) == FailoverManager.CLOUDNATIVEPG
          && writer
              .current()
              .map(ServerState::systemIdentifier)
              .equals(
                  observations
                      .primary()
                      .flatMap(NodeObservations::current)
                      .map(ServerState::systemIdentifier))
          && client.status(observations.cluster()).standbyCluster();
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  public void execute(PendingOperation operation, ClusterObserved observed)
      throws InterruptedException {
    ClusterSwitchover switchover = operation.across();
    if (switchover != null) {
      clusters.execute(operation, switchover, observed);
      return;
    }
    long token = supervisorContext.leadership().token();
    Cluster cluster = observed.observations().cluster();
    ManagerStatus status = supervisorContext.managers().status(cluster);
    DecisionSnapshot snapshot = snapshotFactory.snapshot(observed);
    Decision decision = decide(operation, snapshot, status);
    if (decision.outcome() == DecisionOutcome.REFUSE) {
      operationRunner.refuse(operation, decision, token);
      return;
    }
    try {
      if (decision.outcome() == DecisionOutcome.SWITCH_OVER) {
        supervisorContext.poolers().pause(cluster, decision.subject());
      }
      Begun begun = recordHandover(operation, decision, snapshot, token);
      OpenIncident open = begun.open();
      // Lets a later leader instance close the incident.
      state.store(open);
      boolean planned = decision.outcome() == DecisionOutcome.SWITCH_OVER;
      ProgressTracker progressTracker =
          new ProgressTracker(snapshot.observations(), planned, open, token);
      AtomicReference<@Nullable ManagerResponse> pendingResponse = new AtomicReference<>();
      supervisorContext
          .together()
          .begin(
              cluster.nodes().subList(0, 1),
              node -> {
                pendingResponse.set(sendRequest(cluster, decision, status, begun));
                return node;
              });
      recordResult(
          operation,
          decision,
          progressTracker,
          progressTracker.trackProgress(pendingResponse),
          token);
    } catch (FailoverLogException error) {
      supervisorContext.errors().failed("hand an operation to Patroni", error);
      // The operation stays pending, and is retried until it expires.
    } catch (NodeOperationException pauseFailure) {
      operationRunner.refuse(
          operation, OperationRunner.toRefusal(decision, pauseFailure.reason()), token);
    } finally {
      supervisorContext.poolers().resume(cluster.id());
    }
  }

  private static Decision decide(
      PendingOperation operation, DecisionSnapshot snapshot, ManagerStatus status) {
    if (operation.kind() == PendingOperation.Kind.DRILL) {
      return PatroniRules.drill(snapshot, status.manager());
    }
    DecisionOutcome requestedOutcome =
        operation.kind() == PendingOperation.Kind.FAILOVER
            ? DecisionOutcome.FAIL_OVER
            : DecisionOutcome.SWITCH_OVER;
    Decision decision = PatroniRules.decide(snapshot, requestedOutcome, operation.target(), status);
    boolean lacksApproval =
        !operation.approved() && ApprovalRule.needed(snapshot.cluster().policy(), decision);
    return lacksApproval ? ApprovalRule.refused(decision) : decision;
  }

  /**
   * An operation that is recorded as handed over.
   *
   * @param nanos the time just before it was recorded
   */
  private record Begun(OpenIncident open, long nanos) {}

  /** Records the handover first, because a duplicate request would switch the primary back. */
  private Begun recordHandover(
      PendingOperation operation, Decision decision, DecisionSnapshot snapshot, long token)
      throws FailoverLogException {
    if (decision.outcome() == DecisionOutcome.FAIL_OVER) {
      OpenIncident open = state.confirmed(snapshot, decision);
      long before = supervisorContext.nanoTime();
      supervisorContext.records().handToPatroni(operation, open.id(), token);
      return new Begun(open, before);
    }
    var incidentId = supervisorContext.emitter().newId();
    long before = supervisorContext.nanoTime();
    supervisorContext.records().handToPatroni(operation, incidentId, token);
    Cluster cluster = snapshot.cluster();
    return new Begun(state.openRequestedIncident(operation, decision, incidentId, cluster), before);
  }

  /**
   * Sends the request unless its intent is stale: the operation may have expired, or the cluster
   * may be paused. Always returns a result.
   */
  private ManagerResponse sendRequest(
      Cluster cluster, Decision decision, ManagerStatus status, Begun begun)
      throws InterruptedException {
    if (supervisorContext.nanoTime() - begun.nanos()
        >= supervisorContext.timeouts().intent().toNanos()) {
      return new ManagerResponse(
          false,
          false,
          "the request was not sent, because recording it took too long; submit it again");
    }
    Node target = Optional.ofNullable(decision.subject()).flatMap(cluster::node).orElse(null);
    try {
      return supervisorContext.managers().changeLeader(cluster, decision.outcome(), status, target);
    } catch (RuntimeException exception) {
      return new ManagerResponse(false, true, "the request failed: " + exception);
    }
  }

  /**
   * Records the result. The servers' state overrides a late or missing response, but a refusal
   * stands even if Patroni promoted a node on its own.
   */
  private void recordResult(
      PendingOperation operation,
      Decision decision,
      ProgressTracker progressTracker,
      ManagerResponse response,
      long token) {
    String message =
        supervisorContext.managers().manager(operation.cluster()).displayName()
            + ": "
            + response.words()
            + (response.pending() ? "; " + progressTracker.observedResult() : "");
    DecisionOutcome outcome =
        progressTracker.succeeded(response, decision.subject())
            ? decision.outcome()
            : response.begun() ? DecisionOutcome.NOTHING : DecisionOutcome.REFUSE;
    progressTracker.recordResult(decision.rule(), message);
    try {
      supervisorContext
          .records()
          .recordResult(operation, PatroniRules.withResult(decision, outcome, message), token);
    } catch (FailoverLogException error) {
      supervisorContext.errors().failed("record Patroni's result", error);
      // The operation stays recorded as handed over, without a result.
    }
  }

  /** Tracks the change of primary and records its phases. */
  private final class ProgressTracker {
    private final @Nullable NodeId formerPrimary;

    /** Nodes that already accepted writes before the request. */
    private final Set<NodeId> initialWriters;

    private final boolean planned;
    private final OpenIncident open;
    private final SwitchoverListener report;
    private final long token;
    private boolean primaryAdopted;
    private @Nullable Node newPrimary;
    private boolean allStandbysStreaming;

    /** The standbys last seen streaming from the new primary. */
    private List<Node> followers = List.of();

    ProgressTracker(ClusterObservations before, boolean planned, OpenIncident open, long token) {
      Cluster cluster = before.cluster();
      this.formerPrimary = cluster.primary();
      this.initialWriters =
          before.nodes().stream()
              .filter(NodeObservations::acceptsWrites)
              .map(node -> node.node().id())
              .collect(Collectors.toSet());
      this.planned = planned;
      this.open = open;
      this.report = open.report(cluster.name(), cluster.term() + 1);
      this.token = token;
    }

    /**
     * Returns whether the requested node became the primary.
     *
     * @param to null for any node
     */
    boolean succeeded(ManagerResponse response, @Nullable NodeId to) {
      Node promotedNode = newPrimary;
      return promotedNode == null
          ? response.done()
          : response.begun() && (to == null || to.equals(promotedNode.id()));
    }

    String observedResult() {
      Node promotedNode = newPrimary;
      return promotedNode != null
          ? promotedNode.name() + " now accepts writes"
          : "no new primary was seen within %d s; the request may still take effect, so check the cluster before you repeat it"
              .formatted(MAX_DURATION.toSeconds());
    }

    ManagerResponse trackProgress(AtomicReference<@Nullable ManagerResponse> pendingResponse)
        throws InterruptedException {
      long startNanos = supervisorContext.nanoTime();
      long respondedNanos = 0;
      while (true) {
        state.observed().ifPresent(this::updateProgress);
        ManagerResponse response = pendingResponse.get();
        long now = supervisorContext.nanoTime();
        if (now - startNanos > MAX_DURATION.toNanos()) {
          return response != null
              ? response
              : ManagerResponse.inProgress("no response to the request");
        }
        if (response != null && (!response.pending() || newPrimary != null)) {
          respondedNanos = respondedNanos == 0 ? now : respondedNanos;
          boolean finished = allStandbysStreaming || (!response.done() && newPrimary == null);
          if (finished || now - respondedNanos > SETTLE_TIMEOUT.toNanos()) {
            return response;
          }
        }
        supervisorContext.time().sleep(POLL_INTERVAL);
      }
    }

    private void updateProgress(ClusterObserved now) {
      ClusterObservations observations = now.observations();
      NodeObservations formerPrimaryObservations =
          formerPrimary == null ? null : observations.node(formerPrimary).orElse(null);
      if (formerPrimaryObservations != null && !formerPrimaryObservations.acceptsWrites()) {
        open.outageBegan(formerPrimaryObservations.unusableSince());
        open.phase(
            IncidentPhase.QUIESCED,
            supervisorContext.instance(),
            formerPrimaryObservations.node().name() + " no longer accepts writes",
            Map.of("node", formerPrimaryObservations.node().name()));
      }
      observations.nodes().stream()
          .filter(node -> !node.node().id().equals(formerPrimary) && node.acceptsWrites())
          .filter(node -> !initialWriters.contains(node.node().id()))
          .findFirst()
          .ifPresent(leader -> recordNewPrimary(now, leader));
    }

    private void recordNewPrimary(ClusterObserved now, NodeObservations leader) {
      ServerState state = leader.current().orElseThrow();
      Node node = leader.node();
      newPrimary = node;
      report.promoted(
          node, new NodeOperations.Promoted(state.timeline(), state.position()), null, false);
      open.phase(
          IncidentPhase.WRITABLE,
          supervisorContext.instance(),
          node.name() + " accepts writes",
          open.withOutage("rto_ms", Map.of("node", node.name())));
      if (!primaryAdopted) {
        DecisionSnapshot snapshot = snapshotFactory.snapshot(now);
        Decision decision = RuleTable.decide(snapshot);
        primaryAdopted =
            decision.outcome() == DecisionOutcome.ADOPT
                && primaryReconciler.adopt(snapshot, decision, token);
      }
      if (primaryAdopted) {
        report.published(node);
        allStandbysStreaming = trackProgress(now.observations(), node, state.timeline()).isEmpty();
      }
    }

    /** Returns the nodes that are not streaming yet, except a failed former primary. */
    private List<Node> trackProgress(ClusterObservations observations, Node primary, int timeline) {
      Map<Boolean, List<Node>> nodesByStreaming =
          observations.nodes().stream()
              .filter(node -> !node.node().id().equals(primary.id()))
              .filter(node -> planned || !node.node().id().equals(formerPrimary))
              .collect(
                  Collectors.partitioningBy(
                      node -> isStreaming(node, timeline),
                      Collectors.mapping(NodeObservations::node, Collectors.toList())));
      followers = nodesByStreaming.getOrDefault(true, List.of());
      List<Node> missingNodes = nodesByStreaming.getOrDefault(false, List.of());
      if (missingNodes.isEmpty()) {
        report.streamingAgain(followers, missingNodes);
      }
      return missingNodes;
    }

    private static boolean isStreaming(NodeObservations standby, int timeline) {
      return standby
          .current()
          .map(ServerState::receiver)
          .filter(receiver -> receiver.streaming() && receiver.timeline() == timeline)
          .isPresent();
    }

    void recordResult(String rule, String message) {
      Collection<NodeObservations> nodes =
          state.observed().map(observed -> observed.observations().nodes()).orElse(List.of());
      Node promotedNode = newPrimary;
      Optional<Node> formerPrimaryNode =
          nodes.stream()
              .filter(node -> node.node().id().equals(formerPrimary) && node.acceptsWrites())
              .map(NodeObservations::node)
              .findFirst();
      if (promotedNode != null) {
        report.streamingAgain(
            followers,
            nodes.stream()
                .map(NodeObservations::node)
                .filter(node -> !node.id().equals(promotedNode.id()) && !followers.contains(node))
                .toList());
        state.completed();
      } else if (formerPrimaryNode.isPresent()) {
        report.released(formerPrimaryNode.get(), message);
        state.completed();
      } else {
        state.blocked(open, rule, message);
        state.store(open);
      }
    }
  }
}
