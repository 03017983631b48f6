package org.failoverdashboard.failover.internal;

import jakarta.inject.Inject;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.failoverdashboard.common.SingletonBean;
import org.failoverdashboard.core.api.DecisionSnapshot;
import org.failoverdashboard.core.api.FailoverVerdict;
import org.failoverdashboard.core.api.FailoverVerdict.FailoverState;
import org.failoverdashboard.core.api.InstallationLayout;
import org.failoverdashboard.core.api.MassFailure;
import org.failoverdashboard.core.api.PromotionForecast;
import org.failoverdashboard.core.api.ProposedFailover;
import org.failoverdashboard.core.api.Readiness;
import org.failoverdashboard.core.api.ResumePreview;
import org.failoverdashboard.core.api.Site;
import org.failoverdashboard.core.domain.PromotionForecaster;
import org.failoverdashboard.core.domain.RegionFailure;
import org.failoverdashboard.core.domain.SynchronousQuorumCheck;
import org.failoverdashboard.core.readiness.SuspensionPreviews;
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
import org.failoverdashboard.regions.api.inventory.Inventory;
import org.failoverdashboard.regions.api.inventory.Node;
import org.jspecify.annotations.Nullable;

/** Predicts the decision for the failure of a primary or a region. */
@SingletonBean
final class FailoverPredictor implements PredictionService {
  private final MonitoringService monitoring;
  private final SnapshotFactory snapshotFactory;
  private final ReadinessMonitor readinessMonitor;
  private final Inventory inventory;

  @Inject
  FailoverPredictor(
      MonitoringService monitoring,
      SnapshotFactory snapshotFactory,
      ReadinessMonitor readinessMonitor,
      Inventory inventory) {
    this.inventory = inventory;
    this.monitoring = monitoring;
    this.snapshotFactory = snapshotFactory;
    this.readinessMonitor = readinessMonitor;
  }

  @Override
  public Optional<FailoverPrediction> primaryLost(ClusterId cluster) {
    return monitoring
        .cluster(cluster)
        .map(observed ->
            predict(
                observed.observations().cluster(),
                true,
                snapshotFactory.ifPrimaryLost(observed).ifLeading().ifPrimaryDied()));
  }

  @Override
  public ResumePreview resume(Cluster cluster) {
    return SuspensionPreviews.resume(
        cluster, snapshot(cluster), readinessMonitor.cached(cluster.id()));
  }

  @Override
  public ResumePreview pause(Cluster cluster) {
    return SuspensionPreviews.pause(cluster);
  }

  @Override
  public ResumePreview maintenance(Cluster cluster, Node node, boolean start) {
    return start
        ? SuspensionPreviews.startMaintenance(cluster, node)
        : SuspensionPreviews.endMaintenance(
            cluster, node, snapshot(cluster), readinessMonitor.cached(cluster.id()));
  }

  private @Nullable DecisionSnapshot snapshot(Cluster cluster) {
    return monitoring.cluster(cluster.id()).map(snapshotFactory::forPrediction).orElse(null);
  }

  private ClusterAssessment assess(DecisionSnapshot snapshot) {
    DecisionSnapshot now = snapshot.ifLeading();
    Cluster cluster = now.observations().cluster();
    Readiness readiness = readinessMonitor.latest(cluster.id()).orElse(null);
    FailoverPrediction prediction = predict(cluster, true, now.ifPrimaryDied());
    FailoverVerdict verdict = VerdictRules.of(now, readiness, prediction.forecast());
    boolean hypothetical =
        verdict.state() == FailoverState.READY || verdict.state() == FailoverState.NOT_READY;
    return new ClusterAssessment(verdict, readiness, hypothetical ? prediction : null);
  }

  @Override
  public Map<ClusterId, ClusterAssessment> assessAll() {
    return monitoring.all().stream()
        .collect(
            Collectors.toMap(
                observed -> observed.observations().cluster().id(),
                observed ->
                    assess(
                        observed.diagnosis().kind().acceptsWrites()
                            ? snapshotFactory.forPrediction(observed)
                            : snapshotFactory.cachedSnapshot(observed))));
  }

  @Override
  public Optional<ProposedFailover> proposal(ClusterId cluster) {
    return monitoring
        .cluster(cluster)
        .filter(observed -> !observed.diagnosis().kind().acceptsWrites())
        .map(observed -> assess(snapshotFactory.cachedSnapshot(observed)).verdict().proposal());
  }

  @Override
  public boolean isReady(ClusterId cluster) {
    // A blocking finding or an outage already rules out READY, so the prediction is skipped.
    return readinessMonitor
        .latest(cluster)
        .filter(Readiness::ready)
        .flatMap(_ -> monitoring.cluster(cluster))
        .filter(observed -> observed.diagnosis().kind().acceptsWrites())
        .map(observed -> assess(snapshotFactory.forPrediction(observed)).ready())
        .orElse(false);
  }

  private FailoverPrediction predict(
      Cluster cluster, boolean losesPrimary, DecisionSnapshot hypotheticalSnapshot) {
    Readiness readiness = readinessMonitor.cached(cluster.id());
    PromotionForecast forecast = PromotionForecaster.forecast(hypotheticalSnapshot, readiness);
    // An external failover manager also manages the synchronous standbys.
    Optional<String> waitReason =
        readiness.monitorOnly()
            ? Optional.empty()
            : SynchronousQuorumCheck.whyWritesWait(hypotheticalSnapshot, forecast.decision());
    return new FailoverPrediction(
        cluster,
        losesPrimary,
        forecast,
        waitReason.orElse(null),
        readinessMonitor.reportedBacklogs(cluster));
  }

  @Override
  public List<FailoverPrediction> regionLost(String region) {
    return predictAll(region, snapshotFactory.layout());
  }

  @Override
  public List<FailoverPrediction> nodesLost(String region) {
    return predictAll(region, InstallationLayout.UNKNOWN);
  }

  private List<FailoverPrediction> predictAll(String region, InstallationLayout layout) {
    MassFailure massFailure =
        snapshotFactory.predictMassFailure(node -> node.region().equals(region));
    return monitoring.all().stream()
        .filter(observed -> hasNodeIn(observed.observations().cluster(), region))
        .map(observed -> predictWithout(observed, Site.ofRegion(region), layout, massFailure))
        .toList();
  }

  private FailoverPrediction predictWithout(
      ClusterObserved observed,
      Site site,
      InstallationLayout layout,
      @Nullable MassFailure massFailure) {
    Cluster cluster = observed.observations().cluster();
    DecisionSnapshot snapshot =
        RegionFailure.of(layout, snapshotFactory.forPrediction(observed), site)
            .ifLeading()
            .withMassFailure(massFailure);
    return predict(cluster, site.holdsPrimaryOf(cluster), snapshot);
  }

  @Override
  public boolean losesControlDatabase(Site site) {
    return snapshotFactory.layout().losesControlDatabase(site);
  }

  @Override
  public ScopedAssessment assessByScope(ClusterId id) {
    ClusterObserved observed = monitoring.cluster(id).orElse(null);
    if (observed == null) {
      return new ScopedAssessment(ClusterAssessment.PENDING, List.of());
    }
    DecisionSnapshot now = freshSnapshot(observed).ifLeading();
    ClusterAssessment assessment = assess(now);
    FailoverPrediction crash = assessment.explanation();
    if (crash == null || observed.observations().primary().isEmpty()) {
      return new ScopedAssessment(assessment, List.of());
    }
    Site region = Site.ofRegion(observed.observations().primary().orElseThrow().node().region());
    List<ScopedPrediction> predictions = new ArrayList<>();
    predictions.add(new ScopedPrediction(FailureScope.PROCESS, region, crash));
    predictions.add(
        new ScopedPrediction(
            FailureScope.HOST, region, predict(crash.cluster(), true, now.ifHostLost())));
    List<Site> domains = failureDomains(crash.cluster());
    if (domains.stream().noneMatch(it -> it.regions().equals(region.regions()))) {
      predictions.add(predictLoss(observed, FailureScope.REGION, region));
    }
    domains.forEach(it -> predictions.add(predictLoss(observed, FailureScope.DOMAIN, it)));
    return new ScopedAssessment(assessment, predictions);
  }

  private ScopedPrediction predictLoss(ClusterObserved observed, FailureScope scope, Site site) {
    return new ScopedPrediction(
        scope,
        site,
        predictWithout(
            observed,
            site,
            snapshotFactory.layout(),
            snapshotFactory.predictMassFailure(site::holds)));
  }

  /** Returns the domains of a cluster whose settings depend on them, the primary's first. */
  private List<Site> failureDomains(Cluster cluster) {
    return cluster.nodes().stream()
        .filter(_ -> cluster.distinguishesSites())
        .map(Node::failureDomain)
        .distinct()
        .sorted()
        .map(domain -> Site.ofDomain(domain, inventory.regions(), inventory.clusters()))
        .sorted(Comparator.comparing(site -> !site.holdsPrimaryOf(cluster)))
        .toList();
  }

  private DecisionSnapshot freshSnapshot(ClusterObserved observed) {
    return observed.diagnosis().kind().acceptsWrites()
        ? snapshotFactory.ifPrimaryLost(observed)
        : snapshotFactory.snapshot(observed);
  }

  private static boolean hasNodeIn(Cluster cluster, String region) {
    return cluster.nodes().stream().anyMatch(node -> node.region().equals(region));
  }
}
