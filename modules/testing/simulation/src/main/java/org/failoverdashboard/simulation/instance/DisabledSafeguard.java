package org.failoverdashboard.simulation.instance;

import java.time.Duration;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.core.api.StandbyPosition;
import org.failoverdashboard.core.domain.MassFailureDetector;
import org.failoverdashboard.core.plan.StepTimeouts;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.monitoring.api.observations.Diagnosis.Kind;
import org.failoverdashboard.monitoring.api.observations.TimelineProof;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.Promotion;
import org.failoverdashboard.regions.api.policy.PolicyField;

/** Disables one safety mechanism, to verify that the simulation detects the resulting violation. */
public enum DisabledSafeguard {
  NONE,
  /** A primary that is unreachable only from the instances is declared dead. */
  WITNESSES_IGNORED(Kind.PRIMARY_UNREACHABLE),
  /** One that is full, starting, or refuses our password is called dead. */
  REJECTION_IS_DEATH(Kind.PRIMARY_REJECTING),
  /** One whose disk is stuck is called dead. */
  STALLED_WRITES_ARE_DEATH(Kind.WRITES_STALLED),
  /** One whose commits wait for its standbys is called dead. */
  STALLED_COMMITS_ARE_DEATH(Kind.COMMITS_STALLED),
  /** A suspected primary is declared dead. */
  SUSPICION_IS_PROOF(Kind.PRIMARY_UNREACHABLE, Kind.PRIMARY_SUSPECTED),
  /** The lease token is not checked. */
  TOKEN_IGNORED,
  /** A failover may begin although one has begun. */
  TERM_NOT_COMPARED,
  /** Steps are taken without a word. */
  INTENT_SKIPPED,
  /** Receivers are left connected. */
  DETACH_SKIPPED,
  /** Every standby is said to hold as much as any. */
  POSITIONS_INVENTED,
  /** Any loss is allowed. */
  LOSS_IGNORED(cluster -> cluster.with(Policies.withAnyLoss(cluster.policy()))),
  /** A failover may follow another at once. */
  COOL_DOWN_IGNORED(cluster -> cluster.with(Policies.withoutCoolDown(cluster.policy()))),
  NEVER_PROMOTE_IGNORED(cluster -> withNodes(cluster, node -> node.with(Promotion.ALLOWED))),
  OTHER_DOMAINS_IGNORED(
      cluster -> cluster.with(cluster.policy().with(PolicyField.OTHER_DOMAINS, "automatic"))),
  MAINTENANCE_IGNORED(cluster -> withNodes(cluster, node -> node.withMaintenance(false))),
  /** However much of the fleet goes dark at once. */
  CIRCUIT_BREAKER_IGNORED,
  /** An old primary that comes back is left alone. */
  FENCE_SKIPPED,
  /** In a switchover the primary keeps its writers. */
  QUIESCE_SKIPPED,
  /** The fence only sets a read-only default, which a client can override. */
  FENCE_FOR_THE_OBEDIENT,
  /** Every later timeline is assumed to contain all earlier WAL. */
  HISTORIES_INVENTED,
  /** A standby is assumed to replay the timeline that it has requested. */
  TIMELINE_PROOF_SKIPPED,
  /** A failover does not wait for the end of the gate's lease. */
  GATE_LEASE_NOT_AWAITED,
  /** Several gates can stream at once. */
  GATE_MUTEX_SKIPPED,
  /** A gate confirms any amount of WAL while its lease lasts. */
  GATE_CEILING_IGNORED;

  private final Set<Kind> kindsTreatedAsDead;
  private final UnaryOperator<Cluster> clusterTransform;

  DisabledSafeguard(Kind... kindsTreatedAsDead) {
    this.kindsTreatedAsDead = Set.of(kindsTreatedAsDead);
    this.clusterTransform = UnaryOperator.identity();
  }

  DisabledSafeguard(UnaryOperator<Cluster> clusterTransform) {
    this.kindsTreatedAsDead = Set.of();
    this.clusterTransform = clusterTransform;
  }

  /** Returns the diagnosis as the instance sees it. */
  Diagnosis applyTo(Diagnosis diagnosis) {
    return kindsTreatedAsDead.contains(diagnosis.kind())
        ? new Diagnosis(Kind.PRIMARY_DEAD, diagnosis.primary(), diagnosis.evidence())
        : diagnosis;
  }

  /** Returns the timeline history as the instance reads it. */
  String applyTo(String history) {
    return this == HISTORIES_INVENTED ? history.replaceAll("\\t\\S+\\t", "\tFFFF/0\t") : history;
  }

  StandbyPosition applyTo(StandbyPosition position) {
    return switch (this) {
      case POSITIONS_INVENTED -> position.at(new Lsn(Long.MAX_VALUE));
      case TIMELINE_PROOF_SKIPPED -> position.withHistory(TimelineProof.Status.REPLAYED);
      default -> position;
    };
  }

  ClusterObservations applyTo(ClusterObservations observations) {
    ClusterObservations result = observations;
    if (this == TIMELINE_PROOF_SKIPPED) {
      for (Node node : observations.cluster().nodes()) {
        result =
            result.withTimelineProof(
                node.id(), new TimelineProof(TimelineProof.Status.REPLAYED, 1, Lsn.ZERO));
      }
    }
    return result;
  }

  /** Returns the cluster's inventory entry as the instance reads it. */
  Cluster applyTo(Cluster cluster) {
    return clusterTransform.apply(cluster);
  }

  StepTimeouts stepTimeouts() {
    StepTimeouts usual = StepTimeouts.DEFAULT;
    return this == GATE_LEASE_NOT_AWAITED
        ? new StepTimeouts(
            usual.intent(),
            usual.detach(),
            usual.promote(),
            usual.prove(),
            usual.follow(),
            Duration.ZERO)
        : usual;
  }

  MassFailureDetector.Limits massFailureLimits() {
    return this == CIRCUIT_BREAKER_IGNORED
        ? new MassFailureDetector.Limits(
            1, Integer.MAX_VALUE, Duration.ofSeconds(10), Duration.ofMinutes(1))
        : MassFailureDetector.Limits.DEFAULT;
  }

  private static Cluster withNodes(Cluster cluster, UnaryOperator<Node> change) {
    return cluster.with(cluster.nodes().stream().map(change).toList());
  }
}
