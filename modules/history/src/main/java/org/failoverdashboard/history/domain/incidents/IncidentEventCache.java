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
   * The order of incidents: by their ids, which is that of their making (UUIDv7). Compared as text,
   * as PostgreSQL does it in effect: {@link UUID#compareTo} takes the halves as signed numbers.
   */
  public static final Comparator<UUID> NEWEST_FIRST =
      Comparator.comparing(UUID::toString).reversed();

  /** Large enough to track every incident when a region with a thousand clusters fails. */
  public static final int MOST_OPEN = 2_000;

  private final int capacity;
  private final int mostOpen;

  /** See {@link Incident#open}. */
  private final Set<UUID> open = new HashSet<>();

  private final TreeMap<UUID, Map<UUID, DomainEvent>> newestFirst = new TreeMap<>(NEWEST_FIRST);

  /**
   * @param capacity how many incidents are kept; the oldest go first, and of the open ones {@link
   *     #MOST_OPEN} are kept beyond
   */
  public IncidentEventCache(int capacity) {
    this(capacity, MOST_OPEN);
  }

  IncidentEventCache(int capacity, int mostOpen) {
    this.capacity = capacity;
    this.mostOpen = mostOpen;
  }

  /** Adds what happened last; the incident as it stands now, empty when nothing is new. */
  public Optional<Incident> add(DomainEvent event) {
    UUID id = event.incident();
    if (id == null || !IncidentProjection.affectsIncident(event)) {
      return Optional.empty();
    }
    boolean known = newestFirst.containsKey(id);
    Map<UUID, DomainEvent> trail = newestFirst.computeIfAbsent(id, _ -> new LinkedHashMap<>());
    if (trail.putIfAbsent(event.id(), event) != null) {
      return Optional.empty();
    }
    Optional<Incident> now = project(trail);
    if (now.filter(Incident::open).isPresent()) {
      open.add(id);
    } else {
      open.remove(id);
    }
    if (!known) {
      forgetOldest();
    }
    return now.filter(_ -> newestFirst.containsKey(id));
  }

  private void forgetOldest() {
    int beyond = 0;
    for (UUID older : newestFirst.keySet().stream().skip(capacity).toList()) {
      if (!open.contains(older) || ++beyond > mostOpen) {
        newestFirst.remove(older);
        open.remove(older);
      }
    }
  }

  /** Puts events that happened before all that is here in front, in their order. */
  public void addEarlier(List<DomainEvent> events) {
    List<DomainEvent> later =
        newestFirst.values().stream().flatMap(trail -> trail.values().stream()).toList();
    newestFirst.clear();
    open.clear();
    events.forEach(this::add);
    later.forEach(this::add);
  }

  /** Forgets the incidents of which all that was kept happened before a moment, but for some. */
  public void forget(Instant before, Set<UUID> butFor) {
    newestFirst
        .entrySet()
        .removeIf(trail ->
            !butFor.contains(trail.getKey())
                && trail.getValue().values().stream()
                    .allMatch(event -> event.at().isBefore(before)));
    open.retainAll(newestFirst.keySet());
  }

  public Optional<Incident> incident(UUID id) {
    return Optional.ofNullable(newestFirst.get(id)).flatMap(IncidentEventCache::project);
  }

  public List<Incident> newestFirst() {
    return newestFirst.values().stream().flatMap(trail -> project(trail).stream()).toList();
  }

  /** Returns the open incidents, newest first. */
  public List<Incident> open() {
    return open.stream().sorted(NEWEST_FIRST).flatMap(id -> incident(id).stream()).toList();
  }

  private static Optional<Incident> project(Map<UUID, DomainEvent> trail) {
    return IncidentProjection.project(new ArrayList<>(trail.values()));
  }
}
