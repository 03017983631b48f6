package org.failoverdashboard.core.supervise;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.failoverdashboard.core.api.DataLoss;
import org.failoverdashboard.core.api.DecisionSnapshot;
import org.failoverdashboard.core.api.GuardVeto;
import org.failoverdashboard.core.api.InstanceVote;
import org.failoverdashboard.core.api.PreFailoverTopology;
import org.failoverdashboard.core.domain.DecisionFacts;
import org.failoverdashboard.core.domain.FailoverGuard;
import org.failoverdashboard.core.plan.FailoverAdvisor;
import org.failoverdashboard.core.plan.HookRunner;
import org.failoverdashboard.core.supervise.fleet.SnapshotFactory;
import org.failoverdashboard.monitoring.api.observations.ClusterObserved;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;

/** Gives a running failover the current vetoes, leadership and node health of its cluster. */
final class ClusterFailoverAdvisor implements FailoverAdvisor {
  /** Allows for other instances, which need about a second to learn which node to vote on. */
  private static final Duration CONFIRMATION_TIMEOUT = Duration.ofSeconds(5);

  /** How long to wait for the witnesses' answers before asking again. */
  private static final Duration PROBE_TIMEOUT = Duration.ofMillis(400);

  private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

  private enum Verdict {
    DEAD,
    ALIVE,
    OPEN
  }

  private final ClusterId cluster;
  private final SupervisorContext supervisorContext;
  private final SnapshotFactory snapshotFactory;

  /** The term whose failover may pass the circuit breaker; -1 for none. */
  private long exemptTerm = -1;

  ClusterFailoverAdvisor(
      ClusterId cluster, SupervisorContext supervisorContext, SnapshotFactory snapshotFactory) {
    this.cluster = cluster;
    this.supervisorContext = supervisorContext;
    this.snapshotFactory = snapshotFactory;
  }

  /** Remembers the confirmation, because detached standbys can no longer give it. */
  void onConfirmed(DecisionSnapshot snapshot) {
    exemptTerm = DecisionFacts.isConfirmedLossless(snapshot) ? snapshot.cluster().term() : -1;
  }

  @Override
  public Optional<GuardVeto> currentVeto(PreFailoverTopology preFailoverTopology, DataLoss loss) {
    return loss.isExcluded() && preFailoverTopology.cluster().term() == exemptTerm
        ? findVeto(
            preFailoverTopology, it -> snapshotFactory.forPrediction(it).withMassFailure(null))
        : currentVeto(preFailoverTopology);
  }

  @Override
  public Optional<GuardVeto> currentVeto(PreFailoverTopology preFailoverTopology) {
    return findVeto(preFailoverTopology, snapshotFactory::localSnapshot);
  }

  private Optional<GuardVeto> findVeto(
      PreFailoverTopology preFailoverTopology,
      Function<ClusterObserved, DecisionSnapshot> snapshots) {
    return supervisorContext.monitors().cluster(cluster).stream()
        .flatMap(observed -> FailoverGuard.vetoesDuringFailover(snapshots.apply(observed)).stream())
        .filter(veto -> !preFailoverTopology.isOverridden(veto.guard()))
        .findFirst();
  }

  @Override
  public boolean isResponding(NodeId node) {
    return supervisorContext
        .monitors()
        .cluster(cluster)
        .flatMap(observed -> observed.observations().node(node))
        .flatMap(NodeObservations::current)
        .isPresent();
  }

  @Override
  public Duration committingFor(NodeId node) {
    return supervisorContext
        .monitors()
        .cluster(cluster)
        .flatMap(observed -> observed.observations().node(node))
        .flatMap(observations -> observations.writes().committingFor(supervisorContext.nanoTime()))
        .orElse(Duration.ZERO);
  }

  @Override
  public HookRunner hooks() {
    return supervisorContext.hooks();
  }

  @Override
  public boolean isLeader() {
    return supervisorContext.leadership().leading();
  }

  @Override
  public boolean isProvenDead(Node promotedNode) throws InterruptedException {
    long deadlineNanos = supervisorContext.nanoTime() + CONFIRMATION_TIMEOUT.toNanos();
    Verdict verdict = checkPromotedNode(promotedNode);
    while (verdict == Verdict.OPEN && supervisorContext.nanoTime() - deadlineNanos < 0) {
      supervisorContext.time().sleep(POLL_INTERVAL);
      verdict = checkPromotedNode(promotedNode);
    }
    return verdict == Verdict.DEAD;
  }

  @Override
  public void onWritable(Node promotedNode) {
    snapshotFactory.releaseQueueSlot(cluster);
    supervisorContext.together().begin(List.of(promotedNode), this::probe);
  }

  private Node probe(Node node) throws InterruptedException {
    supervisorContext.monitors().probeNow(cluster, List.of(node), PROBE_TIMEOUT);
    return node;
  }

  @Override
  public void onStreaming(Node standby, Node promotedNode) {
    supervisorContext
        .monitors()
        .recordStreaming(cluster, standby.id(), promotedNode.replicationAddress());
  }

  private Verdict checkPromotedNode(Node promotedNode) throws InterruptedException {
    ClusterObserved now = supervisorContext.monitors().cluster(cluster).orElse(null);
    if (now == null) {
      return Verdict.OPEN;
    }
    List<Node> witnesses =
        now.observations().nodes().stream()
            .filter(node -> node.current().isPresent())
            .map(NodeObservations::node)
            .filter(node -> !node.equals(promotedNode))
            .toList();
    supervisorContext.monitors().probeNow(cluster, witnesses, PROBE_TIMEOUT);
    ClusterObserved observed =
        PromotedNodeDiagnoser.diagnose(
            supervisorContext.monitors(),
            supervisorContext.monitors().cluster(cluster).orElse(now),
            promotedNode.id());
    return switch (observed.diagnosis().kind()) {
      case HEALTHY,
          DEGRADED,
          COMMITS_STALLED,
          WRITES_STALLED,
          NO_PRIMARY,
          FOLLOWING,
          PRIMARY_REJECTING,
          TWO_PRIMARIES ->
          Verdict.ALIVE;
      case PRIMARY_SUSPECTED, PRIMARY_UNREACHABLE, UNKNOWN -> Verdict.OPEN;
      case PRIMARY_DEAD -> hasRequiredVotes(observed) ? Verdict.DEAD : Verdict.OPEN;
    };
  }

  /** Returns whether as many instances confirm the failure as the policy requires. */
  boolean hasRequiredVotes(ClusterObserved observed) {
    long confirmingVotes =
        snapshotFactory.votes(observed).stream().filter(InstanceVote::confirmsFailure).count();
    return confirmingVotes >= snapshotFactory.requiredVotes(observed);
  }
}
