package org.failoverdashboard.core.supervise.orders;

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
import org.failoverdashboard.core.plan.FailoverLogException;
import org.failoverdashboard.core.plan.NodeOperationException;
import org.failoverdashboard.core.plan.NodeOperations;
import org.failoverdashboard.core.plan.SwitchoverListener;
import org.failoverdashboard.core.supervise.PrimaryReconciler;
import org.failoverdashboard.core.supervise.SupervisedCluster;
import org.failoverdashboard.core.supervise.SupervisorContext;
import org.failoverdashboard.core.supervise.fleet.SnapshotFactory;
import org.failoverdashboard.core.supervise.incidents.OpenIncident;
import org.failoverdashboard.core.supervise.orders.ManagerClient.ManagerResponse;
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
  private static final Duration SETTLING = Duration.ofMinutes(1);

  /** After this time the stored operation counts as abandoned. */
  private static final Duration LONGEST = Duration.ofMinutes(3);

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
  public boolean handles(PendingOperation ordered) {
    return switch (ordered.kind()) {
      case SWITCHOVER, DRILL, FAILOVER ->
          ordered.across() != null || supervisorContext.managers().manages(ordered.cluster());
      case ADOPT, COMMIT_ALONE -> false;
    };
  }

  /**
   * Clears the published primary if it streams from another cluster's primary, as after a manual
   * promotion of the standby cluster.
   */
  public void withdraw(ClusterObservations seen, long token) {
    HostPort from =
        seen.primary()
            .flatMap(NodeObservations::current)
            .filter(ServerState::inRecovery)
            .map(ServerState::receiver)
            .filter(ServerState.Receiver::streaming)
            .map(ServerState.Receiver::from)
            .orElse(null);
    if (from == null
        || !supervisorContext.leadership().leading()
        || !supervisorContext.managers().manages(seen.cluster().id())) {
      return;
    }
    boolean follows =
        supervisorContext.monitors().all().stream()
            .map(ClusterObserved::observations)
            .filter(other -> !other.cluster().id().equals(seen.cluster().id()))
            .flatMap(other -> other.nodes().stream())
            .anyMatch(node ->
                node.acceptsWrites()
                    && (node.node().replicationAddress().equals(from)
                        || followsThroughService(seen, node)));
    if (follows) {
      try {
        supervisorContext.records().withdrawPrimary(seen.cluster().id(), token);
      } catch (FailoverLogException error) {
        supervisorContext.errors().failed("withdraw the primary", error);
        // The next decision retries.
      }
    }
  }

  /** A CloudNativePG replica cluster streams from a Service, whose address is not a node's. */
  private boolean followsThroughService(ClusterObservations seen, NodeObservations writer) {
    ManagerClient client = supervisorContext.managers();
    try {
      return client.manager(seen.cluster().id()) == FailoverManager.CLOUDNATIVEPG
          && writer
              .current()
              .map(ServerState::systemIdentifier)
              .equals(
                  seen.primary()
                      .flatMap(NodeObservations::current)
                      .map(ServerState::systemIdentifier))
          && client.status(seen.cluster()).standbyCluster();
    } catch (InterruptedException stopping) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  public void execute(PendingOperation ordered, ClusterObserved seen) throws InterruptedException {
    ClusterSwitchover across = ordered.across();
    if (across != null) {
      clusters.execute(ordered, across, seen);
      return;
    }
    long token = supervisorContext.leadership().token();
    Cluster cluster = seen.observations().cluster();
    ManagerStatus patroni = supervisorContext.managers().status(cluster);
    DecisionSnapshot snapshot = snapshotFactory.snapshot(seen);
    Decision decision = decide(ordered, snapshot, patroni);
    if (decision.outcome() == DecisionOutcome.REFUSE) {
      operationRunner.refuse(ordered, decision, token);
      return;
    }
    try {
      if (decision.outcome() == DecisionOutcome.SWITCH_OVER) {
        supervisorContext.poolers().pause(cluster, decision.subject());
      }
      Begun begun = begin(ordered, decision, snapshot, token);
      OpenIncident open = begun.open();
      // Lets a later leader instance close the incident.
      state.store(open);
      boolean planned = decision.outcome() == DecisionOutcome.SWITCH_OVER;
      ProgressTracker progressTracker =
          new ProgressTracker(snapshot.observations(), planned, open, token);
      AtomicReference<@Nullable ManagerResponse> answer = new AtomicReference<>();
      supervisorContext
          .together()
          .begin(
              cluster.nodes().subList(0, 1),
              any -> {
                answer.set(send(cluster, decision, patroni, begun));
                return any;
              });
      end(ordered, decision, progressTracker, progressTracker.follow(answer), token);
    } catch (FailoverLogException error) {
      supervisorContext.errors().failed("hand an operation to Patroni", error);
      // The operation stays pending, and is retried until it expires.
    } catch (NodeOperationException notPaused) {
      operationRunner.refuse(ordered, OperationRunner.refusal(decision, notPaused.reason()), token);
    } finally {
      supervisorContext.poolers().resume(cluster.id());
    }
  }

  private static Decision decide(
      PendingOperation ordered, DecisionSnapshot snapshot, ManagerStatus patroni) {
    if (ordered.kind() == PendingOperation.Kind.DRILL) {
      return PatroniRules.drill(snapshot, patroni.manager());
    }
    DecisionOutcome wanted =
        ordered.kind() == PendingOperation.Kind.FAILOVER
            ? DecisionOutcome.FAIL_OVER
            : DecisionOutcome.SWITCH_OVER;
    Decision decision = PatroniRules.decide(snapshot, wanted, ordered.target(), patroni);
    boolean alone =
        !ordered.approved()
            && ApprovalRule.needed(snapshot.observations().cluster().policy(), decision);
    return alone ? ApprovalRule.refused(decision) : decision;
  }

  /**
   * An operation that is recorded as handed over.
   *
   * @param nanos the time just before it was recorded
   */
  private record Begun(OpenIncident open, long nanos) {}

  /** Records the handover first, because a duplicate request would switch the primary back. */
  private Begun begin(
      PendingOperation ordered, Decision decision, DecisionSnapshot snapshot, long token)
      throws FailoverLogException {
    if (decision.outcome() == DecisionOutcome.FAIL_OVER) {
      OpenIncident open = state.confirmed(snapshot, decision);
      long before = supervisorContext.time().nanoTime();
      supervisorContext.records().handToPatroni(ordered, open.id(), token);
      return new Begun(open, before);
    }
    var incident = supervisorContext.emitter().newId();
    long before = supervisorContext.time().nanoTime();
    supervisorContext.records().handToPatroni(ordered, incident, token);
    Cluster cluster = snapshot.observations().cluster();
    return new Begun(state.openRequestedIncident(ordered, decision, incident, cluster), before);
  }

  /**
   * Sends the request unless its intent is stale: the operation may have expired, or the cluster
   * may be paused. Always returns a result.
   */
  private ManagerResponse send(
      Cluster cluster, Decision decision, ManagerStatus patroni, Begun begun)
      throws InterruptedException {
    if (supervisorContext.time().nanoTime() - begun.nanos()
        >= supervisorContext.timeouts().intent().toNanos()) {
      return new ManagerResponse(
          false,
          false,
          "the request was not sent, because recording it took too long; submit it again");
    }
    Node target = Optional.ofNullable(decision.subject()).flatMap(cluster::node).orElse(null);
    try {
      return supervisorContext
          .managers()
          .changeLeader(cluster, decision.outcome(), patroni, target);
    } catch (RuntimeException unforeseen) {
      return new ManagerResponse(false, true, "the request failed: " + unforeseen);
    }
  }

  /**
   * Records the result. The servers' state overrides a late or missing response, but a refusal
   * stands even if Patroni promoted a node on its own.
   */
  private void end(
      PendingOperation ordered,
      Decision decision,
      ProgressTracker progressTracker,
      ManagerResponse response,
      long token) {
    String words =
        supervisorContext.managers().manager(ordered.cluster()).displayName()
            + ": "
            + response.words()
            + (response.pending() ? "; " + progressTracker.observedResult() : "");
    DecisionOutcome outcome =
        progressTracker.succeeded(response, decision.subject())
            ? decision.outcome()
            : response.begun() ? DecisionOutcome.NOTHING : DecisionOutcome.REFUSE;
    progressTracker.end(decision.rule(), words);
    try {
      supervisorContext
          .records()
          .recordResult(ordered, PatroniRules.withResult(decision, outcome, words), token);
    } catch (FailoverLogException error) {
      supervisorContext.errors().failed("record Patroni's result", error);
      // The operation stays recorded as handed over, without a result.
    }
  }

  /** Tracks the change of primary and records its phases. */
  private final class ProgressTracker {
    private final @Nullable NodeId old;

    /** Nodes that already accepted writes before the request. */
    private final Set<NodeId> writers;

    private final boolean planned;
    private final OpenIncident open;
    private final SwitchoverListener report;
    private final long token;
    private boolean adopted;
    private @Nullable Node newPrimary;
    private boolean settled;

    /** The standbys last seen streaming from the new primary. */
    private List<Node> following = List.of();

    ProgressTracker(ClusterObservations before, boolean planned, OpenIncident open, long token) {
      Cluster cluster = before.cluster();
      this.old = cluster.primary();
      this.writers =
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
      Node next = newPrimary;
      return next == null
          ? response.done()
          : response.begun() && (to == null || to.equals(next.id()));
    }

    String observedResult() {
      Node next = newPrimary;
      return next != null
          ? next.name() + " now accepts writes"
          : "no new primary was seen within %d s; the request may still take effect, so check the cluster before you repeat it"
              .formatted(LONGEST.toSeconds());
    }

    ManagerResponse follow(AtomicReference<@Nullable ManagerResponse> awaited)
        throws InterruptedException {
      long begunNanos = supervisorContext.time().nanoTime();
      long answeredNanos = 0;
      while (true) {
        state.observed().ifPresent(this::update);
        ManagerResponse response = awaited.get();
        long now = supervisorContext.time().nanoTime();
        if (now - begunNanos > LONGEST.toNanos()) {
          return response != null
              ? response
              : ManagerResponse.inProgress("no response to the request");
        }
        if (response != null && (!response.pending() || newPrimary != null)) {
          answeredNanos = answeredNanos == 0 ? now : answeredNanos;
          boolean over = settled || (!response.done() && newPrimary == null);
          if (over || now - answeredNanos > SETTLING.toNanos()) {
            return response;
          }
        }
        supervisorContext.time().sleep(POLL_INTERVAL);
      }
    }

    private void update(ClusterObserved now) {
      ClusterObservations seen = now.observations();
      NodeObservations before = old == null ? null : seen.node(old).orElse(null);
      if (before != null && !before.acceptsWrites()) {
        open.outageBegan(before.unusableSince());
        open.phase(
            IncidentPhase.QUIESCED,
            supervisorContext.observer(),
            before.node().name() + " no longer accepts writes",
            Map.of("node", before.node().name()));
      }
      seen.nodes().stream()
          .filter(node -> !node.node().id().equals(old) && node.acceptsWrites())
          .filter(node -> !writers.contains(node.node().id()))
          .findFirst()
          .ifPresent(leading -> leads(now, leading));
    }

    private void leads(ClusterObserved now, NodeObservations leading) {
      ServerState state = leading.current().orElseThrow();
      Node node = leading.node();
      newPrimary = node;
      report.promoted(node, new NodeOperations.Promoted(state.timeline(), state.position()), null);
      open.phase(
          IncidentPhase.WRITABLE,
          supervisorContext.observer(),
          node.name() + " accepts writes",
          open.withOutage("rto_ms", Map.of("node", node.name())));
      if (!adopted) {
        DecisionSnapshot snapshot = snapshotFactory.snapshot(now);
        Decision decision = snapshot.decide();
        adopted =
            decision.outcome() == DecisionOutcome.ADOPT
                && primaryReconciler.adopt(snapshot, decision, token);
      }
      if (adopted) {
        report.published(node);
        settled = follow(now.observations(), node, state.timeline()).isEmpty();
      }
    }

    /** Returns the nodes that are not streaming yet, except a failed former primary. */
    private List<Node> follow(ClusterObservations seen, Node primary, int timeline) {
      Map<Boolean, List<Node>> streaming =
          seen.nodes().stream()
              .filter(node -> !node.node().id().equals(primary.id()))
              .filter(node -> planned || !node.node().id().equals(old))
              .collect(
                  Collectors.partitioningBy(
                      node -> streams(node, timeline),
                      Collectors.mapping(NodeObservations::node, Collectors.toList())));
      following = streaming.getOrDefault(true, List.of());
      List<Node> missing = streaming.getOrDefault(false, List.of());
      if (missing.isEmpty()) {
        report.streamingAgain(following, missing);
      }
      return missing;
    }

    private static boolean streams(NodeObservations standby, int timeline) {
      return standby
          .current()
          .map(ServerState::receiver)
          .filter(receiver -> receiver.streaming() && receiver.timeline() == timeline)
          .isPresent();
    }

    void end(String rule, String words) {
      Collection<NodeObservations> nodes =
          state.observed().map(seen -> seen.observations().nodes()).orElse(List.of());
      Node next = newPrimary;
      Optional<Node> before =
          nodes.stream()
              .filter(node -> node.node().id().equals(old) && node.acceptsWrites())
              .map(NodeObservations::node)
              .findFirst();
      if (next != null) {
        report.streamingAgain(
            following,
            nodes.stream()
                .map(NodeObservations::node)
                .filter(node -> !node.id().equals(next.id()) && !following.contains(node))
                .toList());
        state.completed();
      } else if (before.isPresent()) {
        report.released(before.get(), words);
        state.completed();
      } else {
        state.blocked(open, rule, words);
        state.store(open);
      }
    }
  }
}
