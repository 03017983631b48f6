package org.failoverdashboard.failover.internal;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.failoverdashboard.core.api.Decision;
import org.failoverdashboard.core.api.FailoverVerdict;
import org.failoverdashboard.core.api.FailoverVerdict.FailoverState;
import org.failoverdashboard.core.api.Readiness;
import org.failoverdashboard.core.api.Snapshot;
import org.failoverdashboard.core.api.Storm;
import org.failoverdashboard.core.domain.Quorum;
import org.failoverdashboard.core.domain.ReadinessRules;
import org.failoverdashboard.core.domain.RuleTable;
import org.failoverdashboard.core.readiness.VerdictRules;
import org.failoverdashboard.core.supervise.fleet.Situation;
import org.failoverdashboard.failover.api.ClusterAssessment;
import org.failoverdashboard.failover.api.Explanation;
import org.failoverdashboard.failover.api.Explanations;
import org.failoverdashboard.failover.internal.readiness.ReadinessWatch;
import org.failoverdashboard.monitoring.api.observations.ClusterWatches;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;

/** Predicts the decision for the failure of a primary or a region. */
final class Explainer implements Explanations {
  private final ClusterWatches watches;
  private final Situation situation;
  private final ReadinessWatch preflight;
  private final Optional<String> controlRegion;

  /**
   * @param controlRegion the region of the control database, if configured
   */
  Explainer(
      ClusterWatches watches,
      Situation situation,
      ReadinessWatch preflight,
      Optional<String> controlRegion) {
    this.controlRegion = controlRegion;
    this.watches = watches;
    this.situation = situation;
    this.preflight = preflight;
  }

  @Override
  public Optional<Explanation> primaryLost(ClusterId cluster) {
    return watches
        .cluster(cluster)
        .map(seen ->
            explanation(
                seen.observations().cluster(),
                true,
                situation.ifPrimaryLost(seen).ifLeading().ifPrimaryDied()));
  }

  @Override
  public ClusterAssessment assess(ClusterId cluster) {
    return watches
        .cluster(cluster)
        .map(seen ->
            assess(
                seen.diagnosis().kind().takesWrites()
                    ? situation.ifPrimaryLost(seen)
                    : situation.snapshot(seen)))
        .orElse(ClusterAssessment.PENDING);
  }

  private ClusterAssessment assess(Snapshot snapshot) {
    Snapshot now = snapshot.ifLeading();
    Cluster cluster = now.observations().cluster();
    Readiness readiness = preflight.of(cluster.id()).orElse(null);
    Explanation predicted = explanation(cluster, true, now.ifPrimaryDied());
    FailoverVerdict verdict = VerdictRules.of(now, readiness, predicted.decision());
    boolean hypothetical =
        verdict.state() == FailoverState.READY || verdict.state() == FailoverState.NOT_READY;
    return new ClusterAssessment(verdict, readiness, hypothetical ? predicted : null);
  }

  @Override
  public Map<ClusterId, ClusterAssessment> assessAll() {
    return watches.all().stream()
        .collect(
            Collectors.toMap(
                seen -> seen.observations().cluster().id(),
                seen -> assess(situation.routine(seen))));
  }

  private Explanation explanation(Cluster cluster, boolean losesPrimary, Snapshot supposed) {
    Readiness readiness = preflight.lately(cluster.id());
    Decision decision = ReadinessRules.promise(supposed, readiness);
    // An external failover manager also manages the synchronous standbys.
    Optional<String> waits =
        readiness.watchedOnly() ? Optional.empty() : Quorum.whyWritesWait(supposed, decision);
    return new Explanation(
        cluster,
        losesPrimary,
        decision,
        RuleTable.failsOverIn(supposed, decision).orElse(null),
        waits.orElse(null));
  }

  @Override
  public List<Explanation> regionLost(String region) {
    Storm storm = situation.foresee(node -> node.region().equals(region));
    return watches.all().stream()
        .filter(seen -> touches(seen.observations().cluster(), region))
        .map(seen -> {
          Cluster cluster = seen.observations().cluster();
          Snapshot without =
              situation.snapshot(seen).ifLeading().inStorm(storm).ifRegionLost(region);
          return explanation(
              cluster,
              losesPrimary(cluster, region),
              controlRegion.filter(region::equals).isPresent()
                  ? without.ifControlDatabaseLost()
                  : without);
        })
        .toList();
  }

  private static boolean touches(Cluster cluster, String region) {
    return cluster.nodes().stream().anyMatch(node -> node.region().equals(region));
  }

  private static boolean losesPrimary(Cluster cluster, String region) {
    return cluster.nodes().stream()
        .anyMatch(node -> node.id().equals(cluster.primary()) && node.region().equals(region));
  }
}
