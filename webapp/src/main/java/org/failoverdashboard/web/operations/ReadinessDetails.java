package org.failoverdashboard.web.operations;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import java.util.List;
import java.util.Optional;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.core.api.FailoverVerdict;
import org.failoverdashboard.core.api.WalRemovalForecast;
import org.failoverdashboard.failover.api.ClusterAssessment;
import org.failoverdashboard.failover.api.EmergencyApprovals;
import org.failoverdashboard.failover.api.FailoverPrediction;
import org.failoverdashboard.failover.api.InstanceRegistry;
import org.failoverdashboard.failover.api.PredictionService;
import org.failoverdashboard.failover.api.PredictionService.ScopedAssessment;
import org.failoverdashboard.failover.api.ReadinessService;
import org.failoverdashboard.failover.api.RegionComponents;
import org.failoverdashboard.failover.api.RunningInstance;
import org.failoverdashboard.history.api.incidents.Incident;
import org.failoverdashboard.history.api.incidents.IncidentService;
import org.failoverdashboard.monitoring.api.observations.MonitoringService;
import org.failoverdashboard.monitoring.api.views.LiveClusterViews;
import org.failoverdashboard.monitoring.api.views.NodeView;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.web.operations.ReadinessResource.ReadinessItem;
import org.jspecify.annotations.Nullable;

/** Assembles the readiness of one cluster, with its prediction for each kind of failure. */
@ApplicationScoped
public class ReadinessDetails {
  @Inject private ReadinessService readinessService;
  @Inject private PredictionService predictionService;
  @Inject private IncidentService incidentService;
  @Inject private InstanceRegistry instances;
  @Inject private EmergencyApprovals emergencyApprovals;
  @Inject private MonitoringService monitoring;
  @Inject private LiveClusterViews live;
  @Inject private Time time;

  /** Returns the incidents of all clusters from which outages are estimated. */
  public List<Incident> recentIncidents() {
    return incidentService.recent(ExplainResource.MAX_INCIDENTS);
  }

  public ReadinessItem of(Cluster cluster, List<Incident> recentIncidents) {
    ScopedAssessment scoped = predictionService.assessByScope(cluster.id());
    ClusterAssessment assessment =
        withEmergencyApproval(
            cluster, withReplayProgress(cluster, scoped.assessment(), incidentService.running()));
    FailoverPrediction prediction = assessment.explanation();
    List<Incident> incidents =
        recentIncidents.stream().filter(it -> it.cluster().equals(cluster.name())).toList();
    List<WalRemovalForecast> walRemoval =
        live.cluster(cluster.name())
            .map(view -> WalRemovalForecast.of(view, assessment.readiness(), time.now()))
            .orElse(List.of());
    return ReadinessItem.from(
        cluster,
        assessment,
        prediction == null ? null : ExplainResource.toItem(prediction, incidents),
        prediction == null ? List.of() : coverage(scoped, incidents),
        incidents,
        walRemoval,
        readinessService.walCoverage(cluster.id(), walRate(cluster)),
        readinessService.settings(cluster.id()).orElse(null));
  }

  private @Nullable Long walRate(Cluster cluster) {
    return live.cluster(cluster.name()).stream()
        .flatMap(view -> view.nodes().stream())
        .filter(node -> node.id().equals(cluster.primary()))
        .findFirst()
        .map(NodeView::walBytesPerSecond)
        .orElse(null);
  }

  /** Without the control database the page cannot start a failover, so it shows the command. */
  private ClusterAssessment withEmergencyApproval(Cluster cluster, ClusterAssessment assessment) {
    return emergencyApprovals
        .pending(cluster.id())
        .map(it ->
            new FailoverVerdict(
                FailoverVerdict.FailoverState.ACTION_REQUIRED,
                it.describe(monitoring.instanceName())))
        .map(verdict -> new ClusterAssessment(verdict, assessment.readiness(), null))
        .orElse(assessment);
  }

  /**
   * Only the leader instance knows that its failover runs. The others would judge the detached
   * standbys as if none did.
   */
  ClusterAssessment withReplayProgress(
      Cluster cluster, ClusterAssessment assessment, List<Incident> openIncidents) {
    return openIncidents.stream()
        .filter(it -> it.cluster().equals(cluster.name()))
        .flatMap(it -> it.replayProgress(time.now()).stream())
        .findFirst()
        .map(progress ->
            new FailoverVerdict(
                FailoverVerdict.FailoverState.IN_PROGRESS,
                "The promotion waits for replay: " + progress + "."))
        .map(verdict -> new ClusterAssessment(verdict, assessment.readiness(), null))
        .orElse(assessment);
  }

  private List<FailureCoverage> coverage(ScopedAssessment scoped, List<Incident> incidents) {
    List<RunningInstance> running = instances.all();
    return scoped.predictions().stream()
        .map(it ->
            FailureCoverage.assess(
                it,
                RegionComponents.of(
                    it.site(),
                    running,
                    predictionService.losesControlDatabase(it.site()),
                    Optional.empty()),
                incidents))
        .toList();
  }
}
