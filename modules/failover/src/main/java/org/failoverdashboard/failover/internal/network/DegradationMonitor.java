package org.failoverdashboard.failover.internal.network;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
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
import org.failoverdashboard.monitoring.api.links.RecoveryStatus;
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
    Map<FaultLocation, RecoveryStatus> statuses =
        locations.stream().collect(Collectors.toMap(Function.identity(), links::recoveryStatus));
    DegradationTimer.Changes changes = timer.update(faults, statuses, now);
    changes.begun().forEach(store::begin);
    boolean textDue = now - textNanos >= TEXT_INTERVAL.toNanos();
    textNanos = textDue ? now : textNanos;
    for (RecordedDegradation recorded : current) {
      NetworkFault fault =
          faults.stream()
              .filter(it -> it.location().equals(recorded.location()))
              .findFirst()
              .orElse(null);
      RecoveryStatus status = Objects.requireNonNull(statuses.get(recorded.location()));
      if (changes.ended().containsKey(recorded.location())) {
        store.end(recorded, status);
      } else if (fault != null && fault.ongoing()) {
        String progress =
            !fault.degradation().evacuate()
                ? ""
                : evacuation.advance(
                    recorded,
                    node ->
                        links.isHealthyDestination(node, recorded.location().regions().getFirst()));
        if (textDue) {
          updateText(
              recorded,
              fault.degradation(),
              fault.degradation().action() + progress,
              fault.clusters());
        }
      } else if (textDue) {
        store.update(
            recorded.id(), describeAbsence(recorded.location(), status), recorded.clusters());
      }
    }
    if (!changes.begun().isEmpty() || !changes.ended().isEmpty()) {
      refresh();
    }
  }

  /** Replaces the earlier figures, which are no longer current. */
  private static Degradation describeAbsence(FaultLocation location, RecoveryStatus status) {
    String cause = "The " + location.label() + " was degraded.";
    return switch (status) {
      case RECOVERED ->
          new Degradation(
              location,
              cause,
              "The latest measurements are normal.",
              "Wait a minute before you act.");
      case STILL_SLOW ->
          new Degradation(
              location,
              cause,
              "Some of its paths are still slow.",
              "Check the links on the overview.");
      case NOT_RESPONDING ->
          new Degradation(
              location,
              cause,
              "It has stopped responding.",
              "Treat it as an outage, and check that each cluster has a primary.");
      case NOT_MEASURED ->
          new Degradation(
              location,
              cause,
              "It can no longer be measured, so it may still be degraded.",
              "Check its network before you rely on it.");
    };
  }

  private void updateText(
      RecordedDegradation recorded, Degradation latest, String action, List<String> clusters) {
    store.update(
        recorded.id(),
        new Degradation(
            latest.location(), latest.cause(), latest.effect(), action, latest.evacuate()),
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
