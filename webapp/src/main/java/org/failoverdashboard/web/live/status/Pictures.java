package org.failoverdashboard.web.live.status;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import java.util.List;
import org.failoverdashboard.access.api.Visible;
import org.failoverdashboard.failover.api.ReadinessService;
import org.failoverdashboard.history.api.events.EventLog;
import org.failoverdashboard.history.api.events.RecordedEvent;
import org.failoverdashboard.history.api.incidents.Incident;
import org.failoverdashboard.history.api.incidents.Incidents;
import org.failoverdashboard.monitoring.api.observations.ClusterWatches;
import org.failoverdashboard.monitoring.api.simulation.Simulations;
import org.failoverdashboard.monitoring.api.views.ClusterView;
import org.failoverdashboard.monitoring.api.views.LiveState;
import org.failoverdashboard.regions.api.inventory.Inventory;
import org.failoverdashboard.web.live.status.Picture.HandsOffItem;

/** Builds the current dashboard state from memory. */
@ApplicationScoped
public class Pictures {
  /** And all that have not ended. */
  private static final int INCIDENTS = 20;

  public static final int EVENTS = 60;
  private static final int LOOK_THROUGH = 10;

  @Inject private LiveState live;
  @Inject private Inventory inventory;
  @Inject private Incidents incidents;
  @Inject private EventLog events;
  @Inject private ClusterWatches watches;
  @Inject private DegradedParts parts;
  @Inject private ObserverRoster observers;
  @Inject private Simulations simulations;
  @Inject private ReadinessService readying;

  /** Returns the visible state. For restricted users, more events are scanned to fill the list. */
  public Picture now(Visible visible) {
    int events = EVENTS * (visible.everything() ? 1 : LOOK_THROUGH);
    return all(events).seenBy(visible).newest(INCIDENTS, EVENTS);
  }

  private Picture all(int mostEvents) {
    // First, so that they are of the moment that a snapshot names.
    List<ClusterView> views = live.clusters();
    return new Picture(
        watches.observer(),
        observers.now(),
        views.stream().map(simulations::shown).map(this::status).toList(),
        inventory.regions(),
        incidents.recent(Integer.MAX_VALUE).stream().filter(this::canEnd).toList(),
        events.recent(mostEvents).stream().map(RecordedEvent::event).toList(),
        parts.degraded(),
        simulations.running().stream().map(SimulationItem::of).toList(),
        HandsOffItem.of(inventory.clusters()));
  }

  ClusterStatus status(ClusterView view) {
    return ClusterStatus.of(view, readying.of(view.id()).map(ClusterStatus.Ready::of).orElse(null));
  }

  /** Hides open incidents of deleted clusters, which are closed only minutes later. */
  private boolean canEnd(Incident incident) {
    return incident.endedAt() != null || inventory.cluster(incident.cluster()).isPresent();
  }
}
