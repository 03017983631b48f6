package org.failoverdashboard.history.internal.incidents;

import jakarta.inject.Inject;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.failoverdashboard.common.SingletonBean;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.history.api.HistoryUnavailableException;
import org.failoverdashboard.history.api.incidents.Incident;
import org.failoverdashboard.history.api.incidents.ReliabilityReport;
import org.failoverdashboard.history.api.incidents.ReliabilityService;
import org.failoverdashboard.history.domain.events.StoredEvent;
import org.failoverdashboard.history.domain.incidents.IncidentEventCache;
import org.failoverdashboard.history.domain.incidents.ReliabilityProjection;
import org.failoverdashboard.history.internal.charts.ReplicaRoutingDataSource;
import org.failoverdashboard.history.internal.events.EventReader;
import org.failoverdashboard.history.internal.events.RecentHistory;
import org.failoverdashboard.history.internal.samples.MonitoredPeriods;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.Inventory;
import org.failoverdashboard.regions.api.policy.Policy;
import org.jspecify.annotations.Nullable;

/** Computes reliability statistics from stored and in-memory incidents. */
@SingletonBean
public final class JdbcReliabilityService implements ReliabilityService {
  /** Whatever began before that and has not ended is in memory. */
  private static final Duration MAX_INCIDENT_DURATION = Duration.ofDays(7);

  /** Some 40 events each, which all are in memory at once. */
  private static final int MAX_INCIDENTS = 1_000;

  private final ReplicaRoutingDataSource replica;
  private final EventReader reader;
  private final RecentHistory recent;
  private final Inventory inventory;
  private final Time time;

  @Inject
  public JdbcReliabilityService(
      ReplicaRoutingDataSource replica, RecentHistory recent, Inventory inventory, Time time) {
    this.replica = replica;
    this.reader = new EventReader(replica);
    this.recent = recent;
    this.inventory = inventory;
    this.time = time;
  }

  @Override
  public ReliabilityReport between(Instant from, Instant to, @Nullable Double objective) {
    List<Incident> storedIncidents = loadIncidents(from.minus(MAX_INCIDENT_DURATION), to);
    Map<UUID, Incident> incidentsById = new HashMap<>();
    storedIncidents.forEach(incident -> incidentsById.put(incident.id(), incident));
    recent.newestIncidents().forEach(incident -> incidentsById.put(incident.id(), incident));
    List<Cluster> clusters = inventory.clusters();
    ReliabilityProjection projection =
        new ReliabilityProjection(
            from,
            to,
            name -> objective == null ? availabilityObjective(clusters, name) : objective,
            HistoryUnavailableException.translate(() -> MonitoredPeriods.read(replica, time.now())),
            time.now());
    return new ReliabilityReport(
        from,
        to,
        storedIncidents.size() < MAX_INCIDENTS,
        projection.of(
            clusters.stream().map(Cluster::name).toList(), List.copyOf(incidentsById.values())));
  }

  /** The default's for one that was deleted. */
  private static double availabilityObjective(List<Cluster> clusters, String name) {
    Policy policy =
        clusters.stream()
            .filter(cluster -> cluster.name().equals(name))
            .findFirst()
            .map(Cluster::policy)
            .orElse(Policy.DEFAULT);
    return policy.objectivePercent() / 100;
  }

  /** One at a time, since each holds that many. */
  private synchronized List<Incident> loadIncidents(Instant from, Instant to) {
    List<StoredEvent> events =
        HistoryUnavailableException.translate(
            () -> reader.ofIncidentsBegun(from, to, MAX_INCIDENTS));
    return IncidentEventCache.incidentsOf(StoredEvent.toDomainEvents(events), MAX_INCIDENTS);
  }
}
