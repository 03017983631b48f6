package org.failoverdashboard.history.internal.incidents;

import jakarta.enterprise.context.Dependent;
import jakarta.inject.Inject;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.common.postgres.SqlErrors;
import org.failoverdashboard.history.api.HistoryUnavailableException;
import org.failoverdashboard.history.api.incidents.Incident;
import org.failoverdashboard.history.api.incidents.IncidentService;
import org.failoverdashboard.history.domain.events.StoredEvent;
import org.failoverdashboard.history.domain.incidents.IncidentEventCache;
import org.failoverdashboard.history.domain.incidents.IncidentProjection;
import org.failoverdashboard.history.internal.events.EventReader;
import org.failoverdashboard.history.internal.events.EventStorePoller;
import org.failoverdashboard.history.internal.events.RecentHistory;
import org.jspecify.annotations.Nullable;

/** Serves recent incidents from memory and older ones from the store. */
@Dependent
public final class JdbcIncidentService implements IncidentService {
  private final EventReader reader;
  private final RecentHistory recent;

  @Inject
  public JdbcIncidentService(EventReader reader, RecentHistory recent) {
    this.reader = reader;
    this.recent = recent;
  }

  @Override
  public List<Incident> running() {
    return recent.newestIncidents().stream()
        .filter(incident -> incident.endedAt() == null)
        .toList();
  }

  @Override
  public List<Incident> recent(int limit) {
    return recent.newestIncidents().stream().limit(limit).toList();
  }

  @Override
  public List<Incident> page(@Nullable UUID before, int limit) {
    UUID end = upperBound(before);
    return mergePage(loadEvents(() -> reader.ofIncidentsBefore(end, limit)), _ -> true, end, limit);
  }

  @Override
  public List<Incident> pageOf(Set<String> clusters, @Nullable UUID before, int limit) {
    UUID end = upperBound(before);
    Set<String> streamNames =
        clusters.stream().map(DomainEvent::clusterStream).collect(Collectors.toUnmodifiableSet());
    return mergePage(
        loadEvents(() -> reader.ofIncidentsBefore(streamNames, end, limit)),
        incident -> clusters.contains(incident.cluster()),
        end,
        limit);
  }

  private static UUID upperBound(@Nullable UUID before) {
    return before == null ? EventStorePoller.MAX_UUID : before;
  }

  private List<Incident> mergePage(
      List<DomainEvent> storedEvents, Predicate<Incident> filter, UUID end, int limit) {
    TreeMap<UUID, Incident> incidentsById = new TreeMap<>(IncidentEventCache.NEWEST_FIRST);
    IncidentEventCache.incidentsOf(storedEvents, limit)
        .forEach(incident -> incidentsById.put(incident.id(), incident));
    recent.newestIncidents().stream()
        .filter(filter)
        .forEach(incident -> incidentsById.put(incident.id(), incident));
    return incidentsById.tailMap(end, false).values().stream().limit(limit).toList();
  }

  @Override
  public Optional<Incident> incident(UUID id) {
    return recent
        .incident(id)
        .or(() -> IncidentProjection.project(loadEvents(() -> reader.ofIncident(id))));
  }

  private static List<DomainEvent> loadEvents(SqlErrors.Query<List<StoredEvent>> query) {
    return StoredEvent.toDomainEvents(HistoryUnavailableException.translate(query));
  }
}
