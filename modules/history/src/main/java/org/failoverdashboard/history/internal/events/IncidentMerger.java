package org.failoverdashboard.history.internal.events;

import java.security.SecureRandom;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.common.time.IdGenerator;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.common.time.UuidV7;
import org.failoverdashboard.core.api.IncidentPhase;
import org.failoverdashboard.history.domain.events.EventContent;
import org.failoverdashboard.history.domain.incidents.DegradationEvents;
import org.failoverdashboard.history.domain.incidents.IncidentProjection;
import org.failoverdashboard.history.domain.incidents.IncidentRecord;
import org.failoverdashboard.history.domain.incidents.MergeEvents;
import org.failoverdashboard.monitoring.api.links.Degradation;
import org.jspecify.annotations.Nullable;

/**
 * Merges the incidents that several instances recorded for one outage. It runs under the append
 * lock and in the transaction of their events, so no reader finds a duplicate. It only appends.
 */
final class IncidentMerger {
  /** The events after which the rules can have a different result. */
  private static final Set<String> TRIGGER_TYPES =
      Set.of("incident.suspected", "incident.blocked", "incident.promoted", "incident.recovered");

  private static final Duration MAX_INCIDENT_AGE = Duration.ofDays(30);

  /** Reads the latest incidents of each cluster. */
  private static final String RECORDS_SQL =
      """
      with begun as materialized (
        select incident, stream, at, actor_name, type = 'incident.ordered' as requested,
               coalesce(payload ->> 'primary', '') as primary_name,
               row_number() over (partition by stream order by incident desc) as age
          from event
         where type in ('incident.suspected', 'incident.ordered') and incident >= ?
           and stream = any (?::text[]))
      select begun.*, incident_leader_steps(incident) as leader_steps,
             case when phases.last_type = 'incident.recovered'
                    or incident not in (select incident_id from open_incident
                                        union all select incident_id from failover where state = 'RUNNING')
                  then phases.last_at end as until,
             phases.replaced or incident in (select incident_id from failover) as acted,
             phases.isolated, phases.blocked, lease.held_since, regexp_replace(lease.holder, '/[^/]*$', '') as leader
        from begun
       cross join lateral (
         select max(at) as last_at, (array_agg(type order by position desc))[1] as last_type,
                bool_or(type in ('incident.promoted', 'cluster.primary_adopted')) as replaced,
                bool_or(type = 'incident.blocked') as blocked,
                coalesce(bool_and(payload @> '{"isolated": true}') filter (where type <> 'incident.suspected'),
                         bool_and(payload @> '{"isolated": true}')) as isolated
           from event where event.incident = begun.incident and type = any (?::text[])) phases
        left join lease on lease.name = 'leader' and lease.expires_at > clock_timestamp()
       where age <= 20 and not incident_is_merged(incident)
      """;

  /** A rejoin can follow days after the outage. */
  private static final List<String> PHASE_TYPES =
      Stream.concat(
              Arrays.stream(IncidentPhase.values())
                  .filter(phase -> phase != IncidentPhase.REJOINED)
                  .map(IncidentProjection::type),
              Stream.of(IncidentPhase.RELAPSE_TYPE, "cluster.primary_adopted"))
          .toList();

  private record Row(
      IncidentRecord incident,
      boolean blocked,
      @Nullable String leader,
      @Nullable Instant leaderSince) {}

  private final IdGenerator ids;
  private final Time time;

  IncidentMerger(Time time) {
    this.ids = new UuidV7(time, new SecureRandom());
    this.time = time;
  }

  /** Returns the merges that these stored events call for. Other incidents stay as they are. */
  List<EventContent> mergesAfter(Connection connection, List<EventContent> events)
      throws SQLException {
    List<EventContent> merges = new ArrayList<>();
    List<EventContent> triggers = new ArrayList<>();
    for (EventContent event : events) {
      if (TRIGGER_TYPES.contains(event.type())) {
        if (DomainEvent.clusterOf(event.stream()).isPresent()) {
          triggers.add(event);
        } else {
          merges.addAll(mergeSymptoms(connection, event.toDomainEvent()));
        }
      }
    }
    merges.addAll(mergeDuplicates(connection, triggers));
    return merges;
  }

  private List<EventContent> mergeSymptoms(Connection connection, DomainEvent event)
      throws SQLException {
    Degradation degradation = DegradationEvents.degradation(event).orElse(null);
    if (degradation == null) {
      return List.of();
    }
    return readRecords(connection, event.at(), DegradationEvents.clusterStreams(event).stream())
        .stream()
        .filter(row -> row.incident().isSymptomOfDegradation(event.at(), row.blocked()))
        .map(row ->
            merge(
                row.incident(),
                "it was a brief symptom of the degradation of " + degradation.location().label(),
                Map.of(MergeEvents.INTO_FIELD, event.id().toString())))
        .toList();
  }

  private static List<Row> readRecords(Connection connection, Instant now, Stream<String> streams)
      throws SQLException {
    return Sql.list(
        connection,
        RECORDS_SQL,
        IncidentMerger::read,
        EventReader.firstId(now.minus(MAX_INCIDENT_AGE)),
        streams.distinct().toArray(String[]::new),
        PHASE_TYPES.toArray(String[]::new));
  }

  private List<EventContent> mergeDuplicates(Connection connection, List<EventContent> triggers)
      throws SQLException {
    if (triggers.isEmpty()) {
      return List.of();
    }
    Set<UUID> changed =
        triggers.stream()
            .flatMap(event -> Stream.ofNullable(event.incident()))
            .collect(Collectors.toSet());
    List<Row> rows =
        readRecords(
            connection, triggers.getFirst().at(), triggers.stream().map(EventContent::stream));
    Map<String, List<IncidentRecord>> byStream =
        rows.stream().map(Row::incident).collect(Collectors.groupingBy(IncidentRecord::stream));
    List<EventContent> merges = new ArrayList<>();
    for (Row row : rows) {
      IncidentRecord incident = row.incident();
      IncidentRecord into =
          incident
              .replacementAmong(byStream.getOrDefault(incident.stream(), List.of()))
              .orElse(null);
      if (into != null && (changed.contains(incident.id()) || changed.contains(into.id()))) {
        merges.add(
            merge(
                incident,
                "instance %s recorded an outage that another incident covers"
                    .formatted(incident.instance()),
                Map.of(MergeEvents.INTO_FIELD, into.id().toString())));
      } else if (changed.contains(incident.id())
          && row.leader() != null
          && row.leaderSince() != null
          && incident.isOverruledBy(row.leader(), row.leaderSince())) {
        merges.add(
            merge(
                incident,
                "instance %s was isolated, and the leader instance %s recorded no outage at that time"
                    .formatted(incident.instance(), row.leader()),
                Map.of()));
      }
    }
    return merges;
  }

  private EventContent merge(IncidentRecord incident, String reason, Map<String, Object> details) {
    Map<String, Object> payload = new HashMap<>(details);
    payload.put(MergeEvents.LEADER_STEPS_FIELD, incident.leaderSteps());
    return EventContent.of(
        new DomainEvent(
            ids.next(),
            incident.stream(),
            MergeEvents.TYPE,
            time.now(),
            Actor.instance(incident.instance()),
            incident.id(),
            reason,
            payload));
  }

  private static Row read(ResultSet row) throws SQLException {
    return new Row(
        new IncidentRecord(
            row.getObject("incident", UUID.class),
            row.getString("stream"),
            row.getString("actor_name"),
            row.getString("primary_name"),
            Sql.instant(row, "at"),
            Sql.instantOrNull(row, "until"),
            row.getBoolean("requested"),
            row.getBoolean("acted"),
            row.getBoolean("isolated"),
            row.getLong("leader_steps")),
        row.getBoolean("blocked"),
        row.getString("leader"),
        Sql.instantOrNull(row, "held_since"));
  }
}
