package org.failoverdashboard.web.live.status;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import java.util.List;
import org.failoverdashboard.access.api.VisibleClusters;
import org.failoverdashboard.history.api.events.EventLog;
import org.failoverdashboard.history.api.events.RecordedEvent;
import org.failoverdashboard.history.api.incidents.Incident;
import org.failoverdashboard.history.api.incidents.IncidentService;
import org.failoverdashboard.monitoring.api.observations.MonitoringService;
import org.failoverdashboard.monitoring.api.simulation.FaultSimulationService;
import org.failoverdashboard.monitoring.api.views.ClusterView;
import org.failoverdashboard.monitoring.api.views.LiveClusterViews;
import org.failoverdashboard.regions.api.inventory.Inventory;
import org.failoverdashboard.web.live.status.DashboardState.SuspendedItem;

/** Builds the current dashboard state from memory. */
@ApplicationScoped
public class DashboardStateService {
  /** And all that have not ended. */
  private static final int MAX_INCIDENTS = 20;

  public static final int MAX_EVENTS = 60;
  private static final int EVENT_SCAN_FACTOR = 10;

  @Inject private LiveClusterViews live;
  @Inject private Inventory inventory;
  @Inject private IncidentService incidentService;
  @Inject private EventLog events;
  @Inject private MonitoringService monitoring;
  @Inject private DegradedComponents degradedComponents;
  @Inject private InstanceStatusService instanceStatus;
  @Inject private FaultSimulationService simulationService;
  @Inject private ReadinessSummaries readiness;

  /** Returns the visible state. For restricted users, more events are scanned to fill the list. */
  public DashboardState now(VisibleClusters visibleClusters) {
    int maxEvents = MAX_EVENTS * (visibleClusters.everything() ? 1 : EVENT_SCAN_FACTOR);
    return fullState(maxEvents).restrictTo(visibleClusters).limitHistory(MAX_INCIDENTS, MAX_EVENTS);
  }

  private DashboardState fullState(int maxEvents) {
    // First, so that they are of the moment that a snapshot names.
    List<ClusterView> views = live.clusters();
    return new DashboardState(
        monitoring.instanceName(),
        instanceStatus.now(),
        views.stream().map(simulationService::applyTo).map(this::status).toList(),
        inventory.regions(),
        incidentService.recent(Integer.MAX_VALUE).stream().filter(this::canEnd).toList(),
        events.recent(maxEvents).stream().map(RecordedEvent::event).toList(),
        degradedComponents.degraded(),
        simulationService.running().stream().map(SimulationItem::of).toList(),
        SuspendedItem.from(inventory.clusters()));
  }

  ClusterStatus status(ClusterView view) {
    return ClusterStatus.of(view, readiness.of(view.id()));
  }

  /** Hides open incidents of deleted clusters, which are closed only minutes later. */
  private boolean canEnd(Incident incident) {
    return incident.endedAt() != null
        || incident.degradation() != null
        || inventory.cluster(incident.cluster()).isPresent();
  }
}
