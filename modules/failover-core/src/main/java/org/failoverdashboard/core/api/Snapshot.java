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
 * Everything one decision is made from.
 *
 * @param votes of all observers heard lately, this one's included
 * @param nowNanos this observer's monotonic clock, against which the observations' ages count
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

  /** What to do about it: the first row of the {@link RuleTable} that matches. */
  public Decision decide() {
    return RuleTable.decide(Facts.of(this));
  }

  /** This snapshot with an operator's order. */
  public Snapshot ordered(Order order) {
    return new Snapshot(observations, diagnosis, votes, circumstances.ordered(order), nowNanos);
  }

  /** This snapshot while exactly these regions are closed: nothing there may be promoted. */
  public Snapshot closing(Set<String> regions) {
    Cluster cluster = observations.cluster();
    Cluster closing = cluster.closing(regions);
    return closing == cluster
        ? this
        : new Snapshot(observations.with(closing), diagnosis, votes, circumstances, nowNanos);
  }

  /** This snapshot, were so many clusters failing together; null for no storm. */
  public Snapshot inStorm(@Nullable Storm storm) {
    return new Snapshot(observations, diagnosis, votes, circumstances.inStorm(storm), nowNanos);
  }

  /** This snapshot, were this observer the one that leads. */
  public Snapshot ifLeading() {
    return new Snapshot(observations, diagnosis, votes, circumstances.ifLeading(), nowNanos);
  }

  /** This snapshot, were automatic failover switched on. */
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

  /** This snapshot, were the control database gone. */
  public Snapshot ifControlDatabaseLost() {
    Circumstances without = circumstances.ifControlDatabaseLost();
    return new Snapshot(observations, diagnosis, votes, without, nowNanos);
  }

  /** This snapshot after so long, if nothing else happens. */
  public Snapshot after(Duration time) {
    return new Snapshot(observations, diagnosis, votes, circumstances.after(time), nowNanos);
  }

  /** This cluster, had its primary died this instant and everybody agreed on it. */
  public Snapshot ifPrimaryDied() {
    return dead("if the primary died now");
  }

  /** This cluster, had every node of a region gone this instant and everybody agreed on it. */
  public Snapshot ifRegionLost(String region) {
    Predicate<NodeObservations> there = seen -> seen.node().region().equals(region);
    Snapshot without = left(there);
    if (observations.primary().filter(there).isPresent()) {
      return without.dead("if region " + region + " were lost now");
    }
    return observations.nodes().stream().anyMatch(there) ? without.degraded(region) : without;
  }

  /** This snapshot, were these nodes gone, whatever that means for the cluster. */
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
   * A primary that does well would go on without those standbys, unless its commits wait for more
   * than are left; one that does not stays so.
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
                        "no write would be confirmed without region %s: commits %s"
                            .formatted(region, lacking)))
                .orElseGet(() ->
                    new Diagnosis(
                        Diagnosis.Kind.DEGRADED,
                        primary,
                        "the primary would go on without its standbys in " + region));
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
