package org.failoverdashboard.core.api;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.failoverdashboard.core.domain.CaughtUpStandbys;
import org.failoverdashboard.core.domain.DecisionFacts;
import org.failoverdashboard.core.domain.RuleTable;
import org.failoverdashboard.core.domain.SynchronousQuorumCheck;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.monitoring.api.observations.SuccessorDetector;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.failoverdashboard.regions.api.policy.PolicyField;
import org.jspecify.annotations.Nullable;

/**
 * All inputs of one failover decision.
 *
 * @param votes the recent votes of all instances, including this one
 * @param nowNanos this instance's monotonic clock, from which the observations' ages are computed
 * @param drawbacks from the latest readiness checks, most harmful first
 * @param caughtUp in a prediction, the standbys that would hold the same data; otherwise empty
 */
public record DecisionSnapshot(
    ClusterObservations observations,
    Diagnosis diagnosis,
    List<InstanceVote> votes,
    DecisionContext circumstances,
    long nowNanos,
    List<Drawback> drawbacks,
    List<NodeId> caughtUp) {
  public DecisionSnapshot {
    votes = List.copyOf(votes);
    drawbacks = List.copyOf(drawbacks);
    caughtUp = List.copyOf(caughtUp);
  }

  /** Creates a snapshot of the actual state, without readiness findings. */
  public DecisionSnapshot(
      ClusterObservations observations,
      Diagnosis diagnosis,
      List<InstanceVote> votes,
      DecisionContext circumstances,
      long nowNanos) {
    this(observations, diagnosis, votes, circumstances, nowNanos, List.of(), List.of());
  }

  /** Returns a copy in which these findings rank the standbys with the same data. */
  public DecisionSnapshot rankedBy(Readiness readiness) {
    return withDrawbacks(Drawback.of(readiness, this));
  }

  public DecisionSnapshot withDrawbacks(List<Drawback> current) {
    return new DecisionSnapshot(
        observations, diagnosis, votes, circumstances, nowNanos, current, caughtUp);
  }

  public Cluster cluster() {
    return observations.cluster();
  }

  /** Returns the observations of the published primary. */
  public Optional<NodeObservations> primary() {
    return observations.primary();
  }

  /** Returns the decision of the first matching rule in the {@link RuleTable}. */
  public Decision decide() {
    return RuleTable.decide(DecisionFacts.of(this));
  }

  /** Returns a copy with a manual failover request. */
  public DecisionSnapshot withRequest(ManualFailoverRequest failoverRequest) {
    return withContext(circumstances.withRequest(failoverRequest));
  }

  /** Returns a copy in which exactly the given regions are closed to promotion. */
  public DecisionSnapshot withClosedRegions(Set<String> regions) {
    Cluster cluster = observations.cluster();
    Cluster updatedCluster = cluster.withClosedRegions(regions);
    return updatedCluster == cluster ? this : with(observations.with(updatedCluster));
  }

  /** Returns a copy with the given mass failure; null for none. */
  public DecisionSnapshot withMassFailure(@Nullable MassFailure massFailure) {
    return withContext(circumstances.withMassFailure(massFailure));
  }

  /** Returns a copy in which this instance is the leader. */
  public DecisionSnapshot ifLeading() {
    return withContext(circumstances.ifLeading());
  }

  /** Returns a copy in which the cluster is not paused. */
  public DecisionSnapshot ifResumed() {
    return with(observations.with(observations.cluster().resumed()));
  }

  /** Returns a copy with automatic failover enabled. */
  public DecisionSnapshot ifAutomatic() {
    Cluster cluster = observations.cluster();
    return with(
        observations.with(
            cluster.with(cluster.policy().with(PolicyField.AUTOMATIC_FAILOVER, true))));
  }

  /** Returns a copy in which the control database is unavailable. */
  public DecisionSnapshot ifControlDatabaseLost() {
    return withContext(circumstances.ifControlDatabaseLost());
  }

  /** Returns a copy in which the given time has passed. */
  public DecisionSnapshot after(Duration time) {
    return new DecisionSnapshot(
        observations,
        diagnosis,
        votes,
        circumstances.after(time),
        nowNanos + time.toNanos(),
        drawbacks,
        caughtUp);
  }

  /** Returns a copy in which the primary has just failed and all instances agree. */
  public DecisionSnapshot ifPrimaryDied() {
    return withDeadPrimary(observations, "assuming that the primary fails now");
  }

  /**
   * Like {@link #ifPrimaryDied}, but the host is unresponsive, so the primary may still be running.
   */
  public DecisionSnapshot ifHostLost() {
    return withoutNodes(node -> node.node().id().equals(observations.cluster().primary()))
        .withDeadPrimary(observations, "assuming that the primary's host fails now");
  }

  /** Returns a copy in which every node of a region has just failed and all instances agree. */
  public DecisionSnapshot ifRegionLost(String region) {
    Predicate<NodeObservations> inRegion = node -> node.node().region().equals(region);
    DecisionSnapshot remainingSnapshot = withoutNodes(inRegion);
    if (observations.primary().filter(inRegion).isPresent()) {
      return remainingSnapshot.withDeadPrimary(
          observations, "assuming that region " + region + " fails now");
    }
    return observations.nodes().stream().anyMatch(inRegion)
        ? remainingSnapshot.withStandbysLost(region)
        : remainingSnapshot;
  }

  /** Returns a copy in which the given nodes are lost. The diagnosis is not updated. */
  public DecisionSnapshot without(Set<NodeId> lostNodes) {
    return withoutNodes(node -> lostNodes.contains(node.node().id()));
  }

  /** Returns a copy with other observations. The diagnosis is not updated. */
  public DecisionSnapshot with(ClusterObservations newObservations) {
    return new DecisionSnapshot(
        newObservations, diagnosis, votes, circumstances, nowNanos, drawbacks, caughtUp);
  }

  public DecisionSnapshot withContext(DecisionContext context) {
    return new DecisionSnapshot(
        observations, diagnosis, votes, context, nowNanos, drawbacks, caughtUp);
  }

  private DecisionSnapshot withoutNodes(Predicate<NodeObservations> isLost) {
    ClusterObservations remainingObservations =
        new ClusterObservations(
            observations.cluster(),
            observations.nodes().stream()
                .map(node -> isLost.test(node) ? node.lost(nowNanos) : node)
                .toList());
    return with(remainingObservations);
  }

  private DecisionSnapshot withDeadPrimary(ClusterObservations beforeFailure, String evidence) {
    Diagnosis deadDiagnosis =
        new Diagnosis(
            Diagnosis.Kind.PRIMARY_DEAD,
            observations.cluster().primary(),
            evidence + SuccessorDetector.whyNoSuccessor(observations));
    List<InstanceVote> agreeingVotes =
        votes.stream()
            .map(vote -> new InstanceVote(vote.observer(), Diagnosis.Kind.PRIMARY_DEAD))
            .toList();
    return new DecisionSnapshot(
        observations,
        deadDiagnosis,
        agreeingVotes,
        circumstances,
        nowNanos,
        drawbacks,
        CaughtUpStandbys.of(beforeFailure));
  }

  /**
   * Diagnoses the loss of a region's standbys. A healthy primary continues unless too few
   * synchronous standbys remain; any other diagnosis is kept.
   */
  private DecisionSnapshot withStandbysLost(String region) {
    return switch (diagnosis.kind()) {
      case HEALTHY, DEGRADED -> {
        NodeId primary = Objects.requireNonNull(observations.cluster().primary());
        Diagnosis newDiagnosis =
            SynchronousQuorumCheck.whyPrimaryWaits(this, primary)
                .map(shortfall ->
                    new Diagnosis(
                        Diagnosis.Kind.COMMITS_STALLED,
                        primary,
                        "no write would be acknowledged without region %s: commits %s"
                            .formatted(region, shortfall)))
                .orElseGet(() ->
                    new Diagnosis(
                        Diagnosis.Kind.DEGRADED,
                        primary,
                        "the primary would keep running without its standbys in " + region));
        yield new DecisionSnapshot(
            observations, newDiagnosis, votes, circumstances, nowNanos, drawbacks, caughtUp);
      }
      case COMMITS_STALLED,
          WRITES_STALLED,
          PRIMARY_SUSPECTED,
          PRIMARY_UNREACHABLE,
          PRIMARY_REJECTING,
          PRIMARY_DEAD,
          NO_PRIMARY,
          FOLLOWING,
          TWO_PRIMARIES,
          UNKNOWN ->
          this;
    };
  }
}
