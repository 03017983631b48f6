package org.failoverdashboard.failover.internal;

import jakarta.inject.Inject;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.failoverdashboard.common.SingletonBean;
import org.failoverdashboard.common.settings.Setting;
import org.failoverdashboard.core.api.Decision;
import org.failoverdashboard.core.api.DecisionSnapshot;
import org.failoverdashboard.core.api.FailoverVerdict;
import org.failoverdashboard.core.api.FailoverVerdict.FailoverState;
import org.failoverdashboard.core.api.MassFailure;
import org.failoverdashboard.core.api.Readiness;
import org.failoverdashboard.core.api.ResumePreview;
import org.failoverdashboard.core.domain.ReadinessRules;
import org.failoverdashboard.core.domain.RuleTable;
import org.failoverdashboard.core.domain.SynchronousQuorumCheck;
import org.failoverdashboard.core.readiness.VerdictRules;
import org.failoverdashboard.core.supervise.fleet.SnapshotFactory;
import org.failoverdashboard.failover.api.ClusterAssessment;
import org.failoverdashboard.failover.api.FailoverPrediction;
import org.failoverdashboard.failover.api.FailureScope;
import org.failoverdashboard.failover.api.PredictionService;
import org.failoverdashboard.failover.internal.readiness.ReadinessMonitor;
import org.failoverdashboard.monitoring.api.observations.ClusterObserved;
import org.failoverdashboard.monitoring.api.observations.MonitoringService;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.jspecify.annotations.Nullable;

/** Predicts the decision for the failure of a primary or a region. */
@SingletonBean
final class FailoverPredictor implements PredictionService {
  private final MonitoringService monitors;
  private final SnapshotFactory snapshotFactory;
  private final ReadinessMonitor preflight;
  private final Optional<String> controlRegion;

  /**
   * @param controlRegion the region of the control database, if configured
   */
  @Inject
  FailoverPredictor(
      MonitoringService monitors,
      SnapshotFactory snapshotFactory,
      ReadinessMonitor preflight,
      @Setting.Value(Setting.DB_REGION) Optional<String> controlRegion) {
    this.controlRegion = controlRegion;
    this.monitors = monitors;
    this.snapshotFactory = snapshotFactory;
    this.preflight = preflight;
  }

  @Override
  public Optional<FailoverPrediction> primaryLost(ClusterId cluster) {
    return monitors
        .cluster(cluster)
        .map(seen ->
            explanation(
                seen.observations().cluster(),
                true,
                snapshotFactory.ifPrimaryLost(seen).ifLeading().ifPrimaryDied()));
  }

  @Override
  public ResumePreview resume(ClusterId cluster) {
    return monitors
        .cluster(cluster)
        .map(observed ->
            ResumePreview.of(snapshotFactory.forPrediction(observed), preflight.cached(cluster)))
        .orElseGet(() -> new ResumePreview(false, "The cluster is not monitored yet."));
  }

  @Override
  public ClusterAssessment assess(ClusterId cluster) {
    return monitors
        .cluster(cluster)
        .map(seen ->
            assess(
                seen.diagnosis().kind().acceptsWrites()
                    ? snapshotFactory.ifPrimaryLost(seen)
                    : snapshotFactory.snapshot(seen)))
        .orElse(ClusterAssessment.PENDING);
  }

  private ClusterAssessment assess(DecisionSnapshot snapshot) {
    DecisionSnapshot now = snapshot.ifLeading();
    Cluster cluster = now.observations().cluster();
    Readiness readiness = preflight.latest(cluster.id()).orElse(null);
    FailoverPrediction predicted = explanation(cluster, true, now.ifPrimaryDied());
    FailoverVerdict verdict = VerdictRules.of(now, readiness, predicted.decision());
    boolean hypothetical =
        verdict.state() == FailoverState.READY || verdict.state() == FailoverState.NOT_READY;
    return new ClusterAssessment(verdict, readiness, hypothetical ? predicted : null);
  }

  @Override
  public Map<ClusterId, ClusterAssessment> assessAll() {
    return monitors.all().stream()
        .collect(
            Collectors.toMap(
                seen -> seen.observations().cluster().id(),
                seen ->
                    assess(
                        seen.diagnosis().kind().acceptsWrites()
                            ? snapshotFactory.forPrediction(seen)
                            : snapshotFactory.cachedSnapshot(seen))));
  }

  @Override
  public boolean isReady(ClusterId cluster) {
    // A blocking finding or an outage already rules out READY, so the prediction is skipped.
    return preflight
        .latest(cluster)
        .filter(Readiness::ready)
        .flatMap(_ -> monitors.cluster(cluster))
        .filter(seen -> seen.diagnosis().kind().acceptsWrites())
        .map(seen -> assess(snapshotFactory.forPrediction(seen)).ready())
        .orElse(false);
  }

  private FailoverPrediction explanation(
      Cluster cluster, boolean losesPrimary, DecisionSnapshot supposed) {
    Readiness readiness = preflight.cached(cluster.id());
    Decision decision = ReadinessRules.predict(supposed, readiness);
    // An external failover manager also manages the synchronous standbys.
    Optional<String> waits =
        readiness.watchedOnly()
            ? Optional.empty()
            : SynchronousQuorumCheck.whyWritesWait(supposed, decision);
    return new FailoverPrediction(
        cluster,
        losesPrimary,
        decision,
        RuleTable.failsOverIn(supposed, decision).orElse(null),
        waits.orElse(null));
  }

  @Override
  public List<FailoverPrediction> regionLost(String region) {
    MassFailure massFailure =
        snapshotFactory.predictMassFailure(node -> node.region().equals(region));
    return monitors.all().stream()
        .filter(seen -> touches(seen.observations().cluster(), region))
        .map(observed -> withoutRegion(observed, region, massFailure))
        .toList();
  }

  private FailoverPrediction withoutRegion(
      ClusterObserved observed, String region, @Nullable MassFailure massFailure) {
    Cluster cluster = observed.observations().cluster();
    DecisionSnapshot without =
        snapshotFactory
            .forPredictionWithout(region, observed)
            .ifLeading()
            .withMassFailure(massFailure)
            .ifRegionLost(region);
    return explanation(
        cluster,
        losesPrimary(cluster, region),
        controlRegion.filter(region::equals).isPresent()
            ? without.ifControlDatabaseLost()
            : without);
  }

  @Override
  public Map<FailureScope, FailoverPrediction> byScope(ClusterId id) {
    ClusterObserved observed = monitors.cluster(id).orElse(null);
    if (observed == null || observed.observations().primary().isEmpty()) {
      return Map.of();
    }
    Cluster cluster = observed.observations().cluster();
    String region = observed.observations().primary().orElseThrow().node().region();
    DecisionSnapshot now = snapshotFactory.ifPrimaryLost(observed).ifLeading();
    return new EnumMap<>(
        Map.of(
            FailureScope.PROCESS,
            explanation(cluster, true, now.ifPrimaryDied()),
            FailureScope.HOST,
            explanation(cluster, true, now.ifHostLost()),
            FailureScope.REGION,
            withoutRegion(
                observed,
                region,
                snapshotFactory.predictMassFailure(node -> node.region().equals(region)))));
  }

  private static boolean touches(Cluster cluster, String region) {
    return cluster.nodes().stream().anyMatch(node -> node.region().equals(region));
  }

  private static boolean losesPrimary(Cluster cluster, String region) {
    return cluster.nodes().stream()
        .anyMatch(node -> node.id().equals(cluster.primary()) && node.region().equals(region));
  }
}
