package org.failoverdashboard.history.domain.incidents;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.history.api.incidents.Incident;

/** Caches the events of recent and open incidents, without duplicates. Not thread-safe. */
public final class IncidentEventCache {
  /**
   * The order of incidents: by their ids, which is that of their making (UUIDv7). Compared without
   * a sign, as PostgreSQL does it: {@link UUID#compareTo} takes the halves as signed numbers.
   */
  public static final Comparator<UUID> NEWEST_FIRST =
      Comparator.comparing(UUID::getMostSignificantBits, Long::compareUnsigned)
          .thenComparing(UUID::getLeastSignificantBits, Long::compareUnsigned)
          .reversed();

  /** Large enough to track every incident when a region with a thousand clusters fails. */
  public static final int MAX_OPEN_INCIDENTS = 2_000;

  private final int capacity;
  private final int maxOpenIncidents;

  /** See {@link Incident#open}. */
  private final Set<UUID> openIncidents = new HashSet<>();

  /** The projection is kept, because several tasks read all incidents every second. */
  private record Entry(Map<UUID, DomainEvent> events, Optional<Incident> incident) {}

  private final TreeMap<UUID, Entry> newestFirst = new TreeMap<>(NEWEST_FIRST);

  /**
   * @param capacity how many incidents are kept; the oldest go first, and of the open ones {@link
   *     #MAX_OPEN_INCIDENTS} are kept beyond
   */
  public IncidentEventCache(int capacity) {
    this(capacity, MAX_OPEN_INCIDENTS);
  }

  IncidentEventCache(int capacity, int maxOpenIncidents) {
    this.capacity = capacity;
    this.maxOpenIncidents = maxOpenIncidents;
  }

  /** Returns the incidents of these events that a cache of this capacity keeps, newest first. */
  public static List<Incident> incidentsOf(List<DomainEvent> events, int capacity) {
    IncidentEventCache cache = new IncidentEventCache(capacity);
    events.forEach(cache::add);
    return cache.newestFirst();
  }

  /** Adds what happened last; the incident as it stands now, empty when nothing is new. */
  public Optional<Incident> add(DomainEvent event) {
    UUID incidentId = event.incident();
    if (incidentId == null || !IncidentProjection.affectsIncident(event)) {
      return Optional.empty();
    }
    Entry cached = newestFirst.get(incidentId);
    Map<UUID, DomainEvent> incidentEvents =
        cached == null ? new LinkedHashMap<>() : cached.events();
    if (incidentEvents.putIfAbsent(event.id(), event) != null) {
      return Optional.empty();
    }
    Optional<Incident> now = IncidentProjection.project(new ArrayList<>(incidentEvents.values()));
    newestFirst.put(incidentId, new Entry(incidentEvents, now));
    if (now.filter(Incident::open).isPresent()) {
      openIncidents.add(incidentId);
    } else {
      openIncidents.remove(incidentId);
    }
    if (cached == null) {
      evictOldestIncidents();
    }
    return now.filter(_ -> newestFirst.containsKey(incidentId));
  }

  private void evictOldestIncidents() {
    int overflowCount = 0;
    for (UUID olderIncidentId : newestFirst.keySet().stream().skip(capacity).toList()) {
      if (!openIncidents.contains(olderIncidentId) || ++overflowCount > maxOpenIncidents) {
        newestFirst.remove(olderIncidentId);
        openIncidents.remove(olderIncidentId);
      }
    }
  }

  /** Puts events that happened before all that is here in front, in their order. */
  public void addEarlier(List<DomainEvent> events) {
    List<DomainEvent> laterEvents =
        newestFirst.values().stream().flatMap(entry -> entry.events().values().stream()).toList();
    newestFirst.clear();
    openIncidents.clear();
    events.forEach(this::add);
    laterEvents.forEach(this::add);
  }

  /** Forgets the incidents of which all that was kept happened before a moment, but for some. */
  public void forget(Instant before, Set<UUID> keptIds) {
    newestFirst
        .entrySet()
        .removeIf(entry ->
            !keptIds.contains(entry.getKey())
                && entry.getValue().events().values().stream()
                    .allMatch(event -> event.at().isBefore(before)));
    openIncidents.retainAll(newestFirst.keySet());
  }

  public Optional<Incident> incident(UUID incidentId) {
    return Optional.ofNullable(newestFirst.get(incidentId)).flatMap(Entry::incident);
  }

  /** Omits merged incidents. */
  public List<Incident> newestFirst() {
    return newestFirst.values().stream()
        .flatMap(entry -> entry.incident().stream())
        .filter(incident -> incident.merged() == null)
        .toList();
  }

  /** Returns the open incidents, newest first. */
  public List<Incident> open() {
    return openIncidents.stream()
        .sorted(NEWEST_FIRST)
        .flatMap(incidentId -> incident(incidentId).stream())
        .toList();
  }
}
