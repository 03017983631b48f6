package org.failoverdashboard.core.api;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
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

  /** Returns a copy in which the node is not in maintenance. */
  public DecisionSnapshot ifMaintenanceEnded(NodeId id) {
    Cluster cluster = observations.cluster();
    return with(
        observations.with(
            cluster.with(
                cluster.nodes().stream()
                    .map(node -> node.id().equals(id) ? node.withMaintenance(false) : node)
                    .toList())));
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

  /** Returns a copy in which the given nodes are lost. The diagnosis is not updated. */
  public DecisionSnapshot without(Set<NodeId> lostNodes) {
    return withoutNodes(node -> lostNodes.contains(node.node().id()));
  }

  /** Returns a copy with other observations. The diagnosis is not updated. */
  public DecisionSnapshot with(ClusterObservations newObservations) {
    return new DecisionSnapshot(
        newObservations, diagnosis, votes, circumstances, nowNanos, drawbacks, caughtUp);
  }

  public DecisionSnapshot withDiagnosis(Diagnosis other) {
    return new DecisionSnapshot(
        observations, other, votes, circumstances, nowNanos, drawbacks, caughtUp);
  }

  public DecisionSnapshot withContext(DecisionContext context) {
    return new DecisionSnapshot(
        observations, diagnosis, votes, context, nowNanos, drawbacks, caughtUp);
  }

  /** Returns a copy in which the matching nodes are lost. The diagnosis is not updated. */
  public DecisionSnapshot withoutNodes(Predicate<NodeObservations> isLost) {
    ClusterObservations remainingObservations =
        new ClusterObservations(
            observations.cluster(),
            observations.nodes().stream()
                .map(node -> isLost.test(node) ? node.lost(nowNanos) : node)
                .toList());
    return with(remainingObservations);
  }

  /** Returns a copy in which all instances diagnose a dead primary. */
  public DecisionSnapshot withDeadPrimary(ClusterObservations beforeFailure, String evidence) {
    Diagnosis deadDiagnosis =
        new Diagnosis(
            Diagnosis.Kind.PRIMARY_DEAD,
            observations.cluster().primary(),
            evidence + SuccessorDetector.whyNoSuccessor(observations));
    List<InstanceVote> agreeingVotes =
        votes.stream()
            .map(vote -> new InstanceVote(vote.instance(), Diagnosis.Kind.PRIMARY_DEAD))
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
}
