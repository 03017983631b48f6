package org.failoverdashboard.core.api;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import org.failoverdashboard.core.domain.Facts;
import org.failoverdashboard.core.domain.Quorum;
import org.failoverdashboard.core.domain.RuleTable;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.monitoring.api.observations.Succession;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.failoverdashboard.regions.api.policy.PolicyField;
import org.jspecify.annotations.Nullable;

/**
 * All inputs of one failover decision.
 *
 * @param votes the recent votes of all instances, including this one
 * @param nowNanos this instance's monotonic clock, from which the observations' ages are computed
 */
public record Snapshot(
    ClusterObservations observations,
    Diagnosis diagnosis,
    List<Vote> votes,
    Circumstances circumstances,
    long nowNanos) {
  public Snapshot {
    votes = List.copyOf(votes);
  }

  /** Returns the decision of the first matching rule in the {@link RuleTable}. */
  public Decision decide() {
    return RuleTable.decide(Facts.of(this));
  }

  /** Returns a copy with a manual failover request. */
  public Snapshot ordered(Order order) {
    return new Snapshot(observations, diagnosis, votes, circumstances.ordered(order), nowNanos);
  }

  /** Returns a copy in which exactly the given regions are closed to promotion. */
  public Snapshot closing(Set<String> regions) {
    Cluster cluster = observations.cluster();
    Cluster closing = cluster.closing(regions);
    return closing == cluster
        ? this
        : new Snapshot(observations.with(closing), diagnosis, votes, circumstances, nowNanos);
  }

  /** Returns a copy with the given mass failure; null for none. */
  public Snapshot inStorm(@Nullable Storm storm) {
    return new Snapshot(observations, diagnosis, votes, circumstances.inStorm(storm), nowNanos);
  }

  /** Returns a copy in which this instance is the leader. */
  public Snapshot ifLeading() {
    return new Snapshot(observations, diagnosis, votes, circumstances.ifLeading(), nowNanos);
  }

  /** Returns a copy with automatic failover enabled. */
  public Snapshot ifAutomatic() {
    Cluster cluster = observations.cluster();
    return new Snapshot(
        observations.with(
            cluster.with(cluster.policy().with(PolicyField.AUTOMATIC_FAILOVER, true))),
        diagnosis,
        votes,
        circumstances,
        nowNanos);
  }

  /** Returns a copy in which the control database is unavailable. */
  public Snapshot ifControlDatabaseLost() {
    Circumstances without = circumstances.ifControlDatabaseLost();
    return new Snapshot(observations, diagnosis, votes, without, nowNanos);
  }

  /** Returns a copy in which the given time has passed. */
  public Snapshot after(Duration time) {
    return new Snapshot(
        observations, diagnosis, votes, circumstances.after(time), nowNanos + time.toNanos());
  }

  /** Returns a copy in which the primary has just failed and all instances agree. */
  public Snapshot ifPrimaryDied() {
    return dead("assuming that the primary fails now");
  }

  /** Returns a copy in which every node of a region has just failed and all instances agree. */
  public Snapshot ifRegionLost(String region) {
    Predicate<NodeObservations> there = seen -> seen.node().region().equals(region);
    Snapshot without = left(there);
    if (observations.primary().filter(there).isPresent()) {
      return without.dead("assuming that region " + region + " fails now");
    }
    return observations.nodes().stream().anyMatch(there) ? without.degraded(region) : without;
  }

  /** Returns a copy in which the given nodes are lost. The diagnosis is not updated. */
  public Snapshot without(Set<NodeId> gone) {
    return left(seen -> gone.contains(seen.node().id()));
  }

  private Snapshot left(Predicate<NodeObservations> gone) {
    ClusterObservations left =
        new ClusterObservations(
            observations.cluster(),
            observations.nodes().stream()
                .map(seen -> gone.test(seen) ? seen.lost(nowNanos) : seen)
                .toList());
    return new Snapshot(left, diagnosis, votes, circumstances, nowNanos);
  }

  private Snapshot dead(String evidence) {
    Diagnosis dead =
        new Diagnosis(
            Diagnosis.Kind.PRIMARY_DEAD,
            observations.cluster().primary(),
            evidence + Succession.whyNobody(observations));
    List<Vote> agreed =
        votes.stream().map(vote -> new Vote(vote.observer(), Diagnosis.Kind.PRIMARY_DEAD)).toList();
    return new Snapshot(observations, dead, agreed, circumstances, nowNanos);
  }

  /**
   * Diagnoses the loss of a region's standbys. A healthy primary continues unless too few
   * synchronous standbys remain; any other diagnosis is kept.
   */
  private Snapshot degraded(String region) {
    return switch (diagnosis.kind()) {
      case HEALTHY, DEGRADED -> {
        NodeId primary = Objects.requireNonNull(observations.cluster().primary());
        Diagnosis missing =
            Quorum.whyPrimaryWaits(this, primary)
                .map(lacking ->
                    new Diagnosis(
                        Diagnosis.Kind.COMMITS_STALLED,
                        primary,
                        "no write would be acknowledged without region %s: commits %s"
                            .formatted(region, lacking)))
                .orElseGet(() ->
                    new Diagnosis(
                        Diagnosis.Kind.DEGRADED,
                        primary,
                        "the primary would keep running without its standbys in " + region));
        yield new Snapshot(observations, missing, votes, circumstances, nowNanos);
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
