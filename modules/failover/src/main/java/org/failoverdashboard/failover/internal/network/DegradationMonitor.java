package org.failoverdashboard.failover.internal.network;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.core.supervise.fleet.Leadership;
import org.failoverdashboard.failover.api.DegradationService;
import org.failoverdashboard.failover.api.RecordedDegradation;
import org.failoverdashboard.failover.domain.DegradationTimer;
import org.failoverdashboard.failover.internal.moves.AutomaticEvacuation;
import org.failoverdashboard.monitoring.api.links.Degradation;
import org.failoverdashboard.monitoring.api.links.FaultLocation;
import org.failoverdashboard.monitoring.api.links.LinkHealth;
import org.failoverdashboard.monitoring.api.links.NetworkFault;
import org.failoverdashboard.monitoring.api.observations.MonitoringService;

/**
 * Records network faults on the leader instance. Every instance reads the records, so that all show
 * the same state, and a new leader continues the same incident.
 */
public final class DegradationMonitor implements DegradationService {
  /** Each new text is stored, and pushed for every affected cluster. */
  private static final Duration TEXT_INTERVAL = Duration.ofSeconds(10);

  private final LinkHealth links;
  private final DegradationStore store;
  private final AutomaticEvacuation evacuation;
  private final MonitoringService monitoring;
  private final Leadership leadership;
  private final Time time;
  private DegradationTimer timer;
  private long textNanos;
  private volatile List<RecordedDegradation> current = List.of();

  public DegradationMonitor(
      LinkHealth links,
      DegradationStore store,
      AutomaticEvacuation evacuation,
      MonitoringService monitoring,
      Leadership leadership,
      Time time) {
    this.links = links;
    this.store = store;
    this.evacuation = evacuation;
    this.monitoring = monitoring;
    this.leadership = leadership;
    this.time = time;
    this.timer = new DegradationTimer(time.nanoTime());
    this.textNanos = time.nanoTime();
  }

  @Override
  public List<RecordedDegradation> current() {
    return current;
  }

  public void reconcile() {
    refresh();
    long now = time.nanoTime();
    if (!leadership.leading()) {
      timer = new DegradationTimer(now);
      return;
    }
    Set<FaultLocation> locations =
        current.stream().map(RecordedDegradation::location).collect(Collectors.toSet());
    List<NetworkFault> faults = links.faults(locations);
    DegradationTimer.Changes changes = timer.update(faults, locations, now);
    changes.begun().forEach(store::begin);
    boolean textDue = now - textNanos >= TEXT_INTERVAL.toNanos();
    textNanos = textDue ? now : textNanos;
    for (RecordedDegradation recorded : current) {
      NetworkFault fault =
          faults.stream()
              .filter(it -> it.location().equals(recorded.location()))
              .findFirst()
              .orElse(null);
      if (changes.ended().contains(recorded.location())) {
        store.end(recorded);
      } else if (fault != null && fault.ongoing()) {
        String progress =
            evacuation.advance(
                recorded,
                node -> links.isHealthyDestination(node, recorded.location().regions().getFirst()));
        if (textDue) {
          updateText(
              recorded,
              fault.degradation(),
              fault.degradation().action() + progress,
              fault.clusters());
        }
      } else if (textDue) {
        updateText(
            recorded,
            fault == null ? recorded.degradation() : fault.degradation(),
            "The latest probes no longer show it. Wait a minute before you act.",
            recorded.clusters());
      }
    }
    if (!changes.begun().isEmpty() || !changes.ended().isEmpty()) {
      refresh();
    }
  }

  private void updateText(
      RecordedDegradation recorded, Degradation latest, String action, List<String> clusters) {
    store.update(
        recorded.id(),
        new Degradation(latest.location(), latest.cause(), latest.effect(), action),
        clusters);
  }

  private void refresh() {
    current = store.read();
    Map<String, Degradation> byCluster = new HashMap<>();
    current.forEach(
        it -> it.clusters().forEach(cluster -> byCluster.putIfAbsent(cluster, it.degradation())));
    monitoring.setDegradations(byCluster);
  }
}
