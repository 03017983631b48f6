package org.failoverdashboard.history.internal.events;

import jakarta.inject.Inject;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import javax.sql.DataSource;
import org.failoverdashboard.common.SingletonBean;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.common.events.EventStore;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.common.postgres.Transactions;
import org.failoverdashboard.common.settings.Setting;
import org.failoverdashboard.common.time.IdGenerator;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.core.api.IncidentPhase;
import org.failoverdashboard.history.domain.incidents.IncidentProjection;

/**
 * Appends events in the caller's transaction and closes abandoned incidents.
 *
 * <p>Deleting a cluster closes its incidents. Incidents that were not yet stored then, or that an
 * earlier release left open, are closed later.
 *
 * <p>If the end of an incident was lost in a crash or a restore, the incident ends at the time when
 * its cluster was next seen to accept writes.
 */
@SingletonBean
public final class JdbcEventStore implements EventStore {
  private static final String CLUSTER_DELETED_TYPE = "inventory.cluster_deleted";

  /** Of a name that was given again, only what began before. Few clusters are ever deleted. */
  private static final String DELETED_CLUSTER_INCIDENTS_SQL =
      """
      with gone as materialized (
        select stream, max(at) as at from event where type = 'inventory.cluster_deleted' group by stream),
      begun as materialized (
        select distinct event.incident, event.stream from event join gone using (stream)
         where event.type in ('incident.suspected', 'incident.ordered')
           and (event.at <= gone.at
                or not exists (select from cluster where 'cluster:' || cluster.name = event.stream)))
      select incident, stream, null::timestamptz from begun where incident_is_open(incident)
       order by incident\
      """;

  /**
   * Excludes incidents that the leader instance will end: those in {@code open_incident}, running
   * failovers, and failovers whose commits wait for a former primary that still exists.
   */
  private static final String RECOVERED_INCIDENTS_SQL =
      """
      with begun as materialized (
        select distinct incident, stream from event
         where type in ('incident.suspected', 'incident.ordered')
           and not exists (select from event ended
                            where ended.incident = event.incident
                              and ended.type in ('incident.streaming_again', 'incident.recovered',
                                                 'incident.restored', 'incident.closed'))
           and not exists (select from open_incident where incident_id = event.incident)
           and not exists (select from failover
                            where incident_id = event.incident
                              and (state = 'RUNNING'
                                   or state = 'COMPLETED' and awaits_standby and rejoined_at is null
                                      and exists (select from node where id = old_primary))))
      select begun.incident, begun.stream, well.at
        from begun
       cross join lateral (
         select min(at) as at from event
          where stream = 'view:' || substr(begun.stream, 9) and type = 'cluster.view_changed'
            and payload ->> 'diagnosis' in ('HEALTHY', 'DEGRADED')
            and at > (select max(told.at) from event told
                       where told.incident = begun.incident and told.type like 'incident.%'
                         and told.type not in ('incident.note_added', 'incident.follow_up_added',
                                               'incident.follow_up_done', 'incident.taken'))) well
       where well.at is not null and begun.stream like 'cluster:%'
       order by begun.incident\
      """;

  private final DataSource controlDatabase;
  private final Actor actor;
  private final IdGenerator idGenerator;
  private final Time time;

  /**
   * @param instanceName who says so
   */
  @Inject
  public JdbcEventStore(
      DataSource controlDatabase,
      @Setting.Value(Setting.INSTANCE) String instanceName,
      IdGenerator idGenerator,
      Time time) {
    this.controlDatabase = controlDatabase;
    this.actor = Actor.instance(instanceName);
    this.idGenerator = idGenerator;
    this.time = time;
  }

  @Override
  public void append(Connection connection, List<DomainEvent> events) throws SQLException {
    EventAppender.appendTo(connection, events);
    if (events.stream().anyMatch(event -> event.type().equals(CLUSTER_DELETED_TYPE))) {
      appendClosingEvents(connection, closingEventsForDeleted(connection));
    }
  }

  /** Closes abandoned incidents. It takes the append lock only if there are any. */
  public void closeAbandonedIncidents() throws SQLException {
    try (Connection connection = controlDatabase.getConnection()) {
      if (closingEventsForRecovered(connection).isEmpty()
          && closingEventsForDeleted(connection).isEmpty()) {
        return;
      }
    }
    Transactions.run(
        controlDatabase,
        connection -> {
          // Hold the lock so that each incident is closed once.
          EventAppender.lock(connection);
          appendClosingEvents(connection, closingEventsForRecovered(connection));
          appendClosingEvents(connection, closingEventsForDeleted(connection));
        });
  }

  private static void appendClosingEvents(Connection connection, List<DomainEvent> closingEvents)
      throws SQLException {
    if (!closingEvents.isEmpty()) {
      EventAppender.appendTo(connection, closingEvents);
    }
  }

  private List<DomainEvent> closingEventsForRecovered(Connection connection) throws SQLException {
    String reason =
        "the cluster recovered, but no instance recorded the end of the incident at the time";
    return buildClosingEvents(connection, RECOVERED_INCIDENTS_SQL, IncidentPhase.RECOVERED, reason);
  }

  private List<DomainEvent> closingEventsForDeleted(Connection connection) throws SQLException {
    return buildClosingEvents(
        connection, DELETED_CLUSTER_INCIDENTS_SQL, IncidentPhase.CLOSED, "its cluster was deleted");
  }

  /**
   * @param sql of each incident its id, its stream and when it ended; null for now
   */
  private List<DomainEvent> buildClosingEvents(
      Connection connection, String sql, IncidentPhase phase, String reason) throws SQLException {
    return Sql.list(
        connection,
        sql,
        row -> {
          UUID incidentId = row.getObject(1, UUID.class);
          OffsetDateTime endTimestamp = row.getObject(3, OffsetDateTime.class);
          Instant endedAt = endTimestamp == null ? time.now() : endTimestamp.toInstant();
          String eventType = IncidentProjection.type(phase);
          return new DomainEvent(
              idGenerator.next(),
              row.getString(2),
              eventType,
              endedAt,
              actor,
              incidentId,
              reason,
              Map.of());
        });
  }
}
