package org.failoverdashboard.alerting.internal;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Inject;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Collectors;
import org.failoverdashboard.alerting.api.ChannelService;
import org.failoverdashboard.alerting.domain.AlertEvaluationSchedule;
import org.failoverdashboard.alerting.domain.AlertEvaluator;
import org.failoverdashboard.alerting.domain.AlertFacts;
import org.failoverdashboard.alerting.domain.AlertRules;
import org.failoverdashboard.alerting.domain.ClusterAlertFacts;
import org.failoverdashboard.alerting.domain.IncidentAlerts;
import org.failoverdashboard.alerting.domain.NetworkFacts;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.failover.api.ApprovalService;
import org.failoverdashboard.failover.api.CircuitBreakerService;
import org.failoverdashboard.failover.api.DegradationService;
import org.failoverdashboard.failover.api.DependentService;
import org.failoverdashboard.failover.api.InstanceRegistry;
import org.failoverdashboard.failover.api.LoadBalancerPolls;
import org.failoverdashboard.failover.api.MaintenanceJob;
import org.failoverdashboard.failover.api.PredictionService;
import org.failoverdashboard.failover.api.ReadinessService;
import org.failoverdashboard.failover.api.RegionMoveService;
import org.failoverdashboard.failover.api.RunningInstance;
import org.failoverdashboard.failover.api.SwitchoverScheduler;
import org.failoverdashboard.history.api.HistoryUnavailableException;
import org.failoverdashboard.history.api.charts.ChartService;
import org.failoverdashboard.history.api.charts.ChartService.LatencyBaseline;
import org.failoverdashboard.history.api.events.EventBacklog;
import org.failoverdashboard.history.api.incidents.Incident;
import org.failoverdashboard.history.api.incidents.IncidentChanged;
import org.failoverdashboard.history.api.incidents.IncidentService;
import org.failoverdashboard.monitoring.api.links.LinkHealth;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.monitoring.api.observations.MonitoringService;
import org.failoverdashboard.monitoring.api.observations.ReturnedPrimaries;
import org.failoverdashboard.monitoring.api.sharing.GroupMonitor;
import org.failoverdashboard.monitoring.api.sharing.PeerViews;
import org.failoverdashboard.monitoring.api.sharing.RedisHealth;
import org.failoverdashboard.monitoring.api.views.ClusterView;
import org.failoverdashboard.monitoring.api.views.LiveClusterViews;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.failoverdashboard.regions.api.inventory.Suspension;
import org.jspecify.annotations.Nullable;

/**
 * Collects the system state and opens or resolves alerts. Only the leader instance does this,
 * because instances can have different views.
 */
@ApplicationScoped
public class AlertMonitor {
  private static final Logger LOG = System.getLogger(AlertMonitor.class.getName());

  /** A failover can start and finish between two evaluations. */
  private static final Duration RECENT_WINDOW = Duration.ofSeconds(20);

  @Inject LiveClusterViews live;
  @Inject MonitoringService monitoring;
  @Inject ReadinessService readiness;
  @Inject PredictionService predictions;
  @Inject IncidentService incidentService;
  @Inject ChartService chartService;
  @Inject InstanceRegistry instanceRegistry;
  @Inject CircuitBreakerService circuitBreaker;
  @Inject ApprovalService approvalService;
  @Inject SwitchoverScheduler switchoverScheduler;
  @Inject RegionMoveService regionMoves;
  @Inject RedisHealth redisHealth;
  @Inject LoadBalancerPolls polls;
  @Inject EventBacklog eventBacklog;
  @Inject StoredAlerts alerts;
  @Inject ChannelService channelService;
  @Inject ScheduledSteps steps;
  @Inject LinkHealth links;
  @Inject DegradationService degradations;
  @Inject PeerViews peerViews;
  @Inject GroupMonitor group;
  @Inject DependentService dependents;
  @Inject Time time;
  private Map<NodeId, LatencyBaseline> baselines = Map.of();
  private @Nullable Instant baselineHour;

  /** The time of the latest confirmed primary failure. */
  private volatile @Nullable Instant primaryLostAt;

  private final AlertEvaluator evaluator = new AlertEvaluator(AlertRules.RULES);

  /** Called on the thread that records events. */
  void onIncidentChanged(@Observes IncidentChanged changed) {
    Incident incident = changed.incident();
    Instant lastLossAt = primaryLostAt;
    if (incident.kind() == Incident.Kind.FAILOVER) {
      IncidentAlerts.lostAt(incident)
          .filter(timestamp -> lastLossAt == null || timestamp.isAfter(lastLossAt))
          .ifPresent(timestamp -> primaryLostAt = timestamp);
    }
  }

  boolean isUrgent() {
    return AlertEvaluationSchedule.isUrgent(primaryLostAt, time.now());
  }

  /**
   * @return whether this instance is the leader
   * @throws org.failoverdashboard.common.ControlDatabaseException if the control database is
   *     unavailable
   */
  boolean evaluate() {
    List<RunningInstance> instances = instanceRegistry.all();
    List<RunningInstance> localLeaders =
        instances.stream().filter(instance -> instance.here() && instance.leads()).toList();
    if (localLeaders.isEmpty() && instances.stream().anyMatch(RunningInstance::leads)) {
      evaluator.resetDelays();
    }
    localLeaders.forEach(leader ->
        alerts.applyChanges(
            evaluator.evaluate(collectFacts(instances), alerts.open(), time.nanoTime()),
            Actor.instance(leader.name())));
    return !localLeaders.isEmpty();
  }

  /** Loads the latency baselines once per hour, and keeps the previous ones on failure. */
  private Map<NodeId, LatencyBaseline> loadBaselines() {
    Instant currentHour = time.now().truncatedTo(ChronoUnit.HOURS);
    if (!currentHour.equals(baselineHour)) {
      baselineHour = currentHour;
      try {
        baselines = chartService.latencyBaselines(currentHour);
      } catch (HistoryUnavailableException e) {
        LOG.log(Level.DEBUG, "Could not load the latency baselines for this hour", e);
      }
    }
    return baselines;
  }

  AlertFacts collectFacts(List<RunningInstance> instances) {
    Map<NodeId, LatencyBaseline> baselines = loadBaselines();
    Instant since = time.now().minus(RECENT_WINDOW);
    List<Incident> incidents = incidentService.recent(Integer.MAX_VALUE);
    Map<String, List<Incident>> unfinished =
        incidents.stream()
            .filter(it -> it.lossUnreviewed() || it.awaitingProtection())
            .collect(Collectors.groupingBy(Incident::cluster));
    Map<String, List<Incident>> incidentsByCluster =
        incidents.stream()
            .filter(incident -> incident.endedAt() == null || incident.endedAt().isAfter(since))
            .collect(Collectors.groupingBy(Incident::cluster));
    Map<UUID, Incident> incidentsById =
        incidents.stream().collect(Collectors.toMap(Incident::id, it -> it));
    return new AlertFacts(
        time.now(),
        live.clusters().stream()
            .map(view ->
                new ClusterAlertFacts(
                    view,
                    readiness.latest(view.id()).orElse(null),
                    isRestartingPrimary(view.id())
                        ? List.of()
                        : incidentsByCluster.getOrDefault(view.name(), List.of()),
                    view.primary() == null ? null : baselines.get(view.primary()),
                    links.commitLatency(view.id()).orElse(null),
                    unfinished.getOrDefault(view.name(), List.of()),
                    isFencingOnTime(view),
                    dependents.of(view.id()).entries(),
                    incidentsById,
                    isPromotable(view),
                    predictions.proposal(view.id()).orElse(null)))
            .toList(),
        instances,
        circuitBreaker.state().massFailure(),
        redisHealth.available(),
        eventBacklog.status().storing(),
        channelService.all(),
        approvalService.waiting(),
        AlertFacts.calledOff(switchoverScheduler.all(), time.now()),
        regionMoves.closed(),
        polls.polledClustersExcept(
            live.clusters().stream().map(ClusterView::name).collect(Collectors.toSet())),
        steps.stalls(time.nanoTime()),
        new NetworkFacts(
            degradations.current(),
            peerViews.all(),
            incidents.stream().filter(it -> it.degradation() != null).toList(),
            group.status()));
  }

  private boolean isPromotable(ClusterView view) {
    return view.diagnosis().kind().acceptsWrites()
        || predictions
            .primaryLost(view.id())
            .flatMap(it -> it.decision().bestCandidate())
            .isPresent();
  }

  private boolean isFencingOnTime(ClusterView view) {
    return view.diagnosis().kind() == Diagnosis.Kind.TWO_PRIMARIES
        && view.since().plus(ReturnedPrimaries.FENCING_TIME).isAfter(time.now())
        && monitoring
            .cluster(view.id())
            .filter(it -> ReturnedPrimaries.onlyAwaitFencing(it.observations()))
            .isPresent();
  }

  /**
   * A restart in place is no failure, and neither is the fence of an accepted restore. The job
   * releases a primary that stays down.
   */
  private boolean isRestartingPrimary(ClusterId cluster) {
    return monitoring
        .cluster(cluster)
        .flatMap(it -> it.observations().primary())
        .filter(it ->
            MaintenanceJob.holds(it.node())
                || it.node().isHeldBy(Suspension.AWAITING_REBUILD_ACTOR))
        .isPresent();
  }
}
