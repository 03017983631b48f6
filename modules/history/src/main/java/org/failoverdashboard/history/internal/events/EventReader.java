package org.failoverdashboard.history.internal.events;

import jakarta.inject.Inject;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import javax.sql.DataSource;
import org.failoverdashboard.common.SingletonBean;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.history.domain.events.EventContent;
import org.failoverdashboard.history.domain.events.HashChain.Link;
import org.failoverdashboard.history.domain.events.StoredEvent;
import org.jspecify.annotations.Nullable;

/** Reads the table {@code event}. */
@SingletonBean
public final class EventReader {
  public static final String SELECT_SQL =
      """
      select position, id, stream, version, type, schema_version, at, actor_kind, actor_name,
             incident, cause, correlation, reason, payload::text as payload, hash
        from event
      """;

  /** Excludes the view streams, which serve only point-in-time queries. */
  private static final String NON_VIEW_CONDITION = "stream not like 'view:%'";

  /** Goes from stream to stream in the index instead of over all events. */
  private static final String STREAM_NAMES_SQL =
      """
      with recursive found as (
        (select stream from event order by stream limit 1)
        union all
        select (select stream from event where stream > found.stream order by stream limit 1)
          from found where found.stream is not null)
      select stream from found where stream is not null\
      """;

  private final DataSource controlDatabase;

  @Inject
  public EventReader(DataSource controlDatabase) {
    this.controlDatabase = controlDatabase;
  }

  /** What was appended after a position, oldest first. */
  public List<StoredEvent> after(long position, int limit) throws SQLException {
    return read(SELECT_SQL + "where position > ? order by position limit ?", position, limit);
  }

  /**
   * Newest first.
   *
   * @param stream only of this stream; null for all that are news
   */
  public List<StoredEvent> before(@Nullable String stream, long position, int limit)
      throws SQLException {
    return stream == null
        ? read(
            SELECT_SQL
                + "where position < ? and "
                + NON_VIEW_CONDITION
                + " order by position desc limit ?",
            position,
            limit)
        : read(
            SELECT_SQL + "where stream = ? and position < ? order by position desc limit ?",
            stream,
            position,
            limit);
  }

  /** Newest first, of all these streams: the newest of each are looked at, by the index. */
  List<StoredEvent> ofStreamsBefore(Set<String> streams, long position, int limit)
      throws SQLException {
    return read(
        SELECT_SQL
            + """
            where position in (select newest.position
                                 from unnest(?::text[]) as wanted(stream),
                                      lateral (select position from event
                                                where event.stream = wanted.stream and position < ?
                                                order by position desc limit ?) as newest)
            order by position desc limit ?\
            """,
        streams.toArray(String[]::new),
        position,
        limit,
        limit);
  }

  /**
   * Returns the events caused by a request, an operation or an incident, newest first. They include
   * all events of the incidents that an operation caused.
   *
   * @param streams the streams to include; null for all
   */
  List<StoredEvent> correlatedWith(
      UUID correlationId, @Nullable Set<String> streams, long position, int limit)
      throws SQLException {
    return read(
        """
        with direct as (select position, incident from event
                         where correlation = ? and correlation is distinct from incident)
        """
            + SELECT_SQL
            + """
            where position in (select position from direct
                               union select position from event
                                      where incident = ? or incident in (select incident from direct))
              and position < ? and (?::text[] is null or stream = any (?::text[]))
            order by position desc limit ?\
            """,
        correlationId,
        correlationId,
        position,
        toArrayOrNull(streams),
        toArrayOrNull(streams),
        limit);
  }

  private static String @Nullable [] toArrayOrNull(@Nullable Set<String> values) {
    return values == null ? null : values.toArray(String[]::new);
  }

  /**
   * Of one stream, oldest first.
   *
   * @param version only events after this one
   * @param end only events up to this position
   */
  public List<StoredEvent> ofStream(String stream, long version, long end, int limit)
      throws SQLException {
    return read(
        SELECT_SQL + "where stream = ? and version > ? and position <= ? order by version limit ?",
        stream,
        version,
        end,
        limit);
  }

  /** Returns the names of all streams, sorted independently of the server's collation. */
  List<String> streamNames() throws SQLException {
    return Sql.list(controlDatabase, STREAM_NAMES_SQL, row -> row.getString(1)).stream()
        .sorted()
        .toList();
  }

  /** The place of the newest event; 0 in an empty store. */
  long newestPosition() throws SQLException {
    return Sql.one(
        controlDatabase, "select coalesce(max(position), 0) from event", row -> row.getLong(1));
  }

  /** All of an incident, oldest first. */
  public List<StoredEvent> ofIncident(UUID incident) throws SQLException {
    return read(SELECT_SQL + "where incident = ? order by position", incident);
  }

  /**
   * Returns the events of incidents whose UUIDv7 is in the range, oldest first.
   *
   * @param limit the maximum number of incidents, newest first
   */
  public List<StoredEvent> ofIncidentsBegun(Instant from, Instant to, int limit)
      throws SQLException {
    return read(
        SELECT_SQL
            + """
            where incident in (select incident from event
                                where type in ('incident.suspected', 'incident.ordered')
                                  and incident >= ? and incident < ?
                                order by incident desc limit ?)
            order by position\
            """,
        firstId(from),
        firstId(to),
        limit);
  }

  /**
   * Returns the events recorded up to a time, newest first, using the UUIDv7 index. Events
   * backdated later are not included.
   */
  public List<StoredEvent> until(Instant instant, int limit) throws SQLException {
    return read(
        SELECT_SQL
            + "where position <= coalesce((select position from event where id < ?"
            + " order by id desc limit 1), 0) and at <= ? and "
            + NON_VIEW_CONDITION
            + " order by position desc limit ?",
        firstId(instant.plusMillis(1)),
        instant,
        limit);
  }

  /** No UUIDv7 of this millisecond is smaller (RFC 9562, section 5.7). */
  public static UUID firstId(Instant instant) {
    return new UUID(instant.toEpochMilli() << 16 | 0x7000, Long.MIN_VALUE);
  }

  /**
   * What happened to one stream outside an incident while that happened, oldest first. Positions
   * follow the time closely, so that few rows before and after are looked at.
   *
   * @param first the position of what happened first
   * @param last the position of what happened last
   * @param from only from this moment on, at or before {@code first}
   * @param to only up to this moment
   */
  public List<StoredEvent> between(
      UUID incident, String stream, long first, long last, Instant from, Instant to, int limit)
      throws SQLException {
    return read(
        SELECT_SQL
            + """
            where stream = ? and incident is distinct from ? and at between ? and ?
              and position > coalesce((select position from event
                                        where stream = ? and position < ? and at < ?
                                        order by position desc limit 1), 0)
              and position < coalesce((select position from event
                                        where stream = ? and position > ? and at > ?
                                        order by position limit 1), 9223372036854775807)
            order by position limit ?\
            """,
        stream,
        incident,
        from,
        to,
        stream,
        first,
        from,
        stream,
        last,
        to,
        limit);
  }

  /** Of these types, in one stream and in that time, newest first. */
  public List<StoredEvent> ofTypesBetween(
      String stream, Set<String> types, Instant from, Instant to, int limit) throws SQLException {
    return read(
        SELECT_SQL
            + """
            where stream = ? and type = any(?::text[]) and at >= ? and at < ?
              and position > coalesce((select position from event
                                        where stream = ? and at < ?
                                        order by position desc limit 1), 0)
            order by position desc limit ?\
            """,
        stream,
        toArrayOrNull(types),
        from,
        to,
        stream,
        from,
        limit);
  }

  /**
   * All events of the newest incidents of some streams.
   *
   * @param before only of incidents older than this one
   * @param limit at most of so many incidents
   */
  public List<StoredEvent> ofIncidentsBefore(Set<String> streams, UUID before, int limit)
      throws SQLException {
    return read(
        SELECT_SQL
            + """
            where incident in (select incident from (
                               select incident from event
                                where type in ('incident.suspected', 'incident.ordered') and incident < ?
                                  and stream = any(?::text[])
                                order by incident desc offset 0) begun
                                where not incident_is_merged(incident) order by incident desc limit ?)
            order by position\
            """,
        before,
        streams.toArray(String[]::new),
        limit);
  }

  /**
   * All of the newest incidents, oldest event first.
   *
   * @param before only of incidents older than this one; ids are in the order of their making
   * @param limit at most of so many incidents
   */
  public List<StoredEvent> ofIncidentsBefore(UUID before, int limit) throws SQLException {
    return read(
        SELECT_SQL
            + """
            where incident in (select incident from (
                               select incident from event
                                where type in ('incident.suspected', 'incident.ordered') and incident < ?
                                order by incident desc offset 0) begun
                                where not incident_is_merged(incident) order by incident desc limit ?)
            order by position\
            """,
        before,
        limit);
  }

  /**
   * Returns the events of incidents that are running or await protection or a loss review, oldest
   * first.
   *
   * @param limit at most of so many incidents, the newest
   */
  public List<StoredEvent> ofOpenIncidents(int limit) throws SQLException {
    return read(
        SELECT_SQL
            + """
            where incident in (select incident
                                 from (select distinct incident from event
                                        where type in ('incident.suspected', 'incident.ordered')) begun
                                where incident_is_open(incident) or incident_awaits_closure(incident)
                                order by incident desc limit ?)
            order by position\
            """,
        limit);
  }

  public List<StoredEvent> read(String sql, @Nullable Object... parameters) throws SQLException {
    return Sql.list(controlDatabase, sql, EventReader::event, parameters);
  }

  /** Reads the columns {@code version} and {@code hash}. */
  public static Link link(ResultSet row) throws SQLException {
    return new Link(row.getLong("version"), HexFormat.of().formatHex(row.getBytes("hash")));
  }

  public static StoredEvent event(ResultSet row) throws SQLException {
    EventContent content =
        new EventContent(
            row.getObject("id", UUID.class),
            row.getString("stream"),
            row.getString("type"),
            row.getInt("schema_version"),
            Sql.instant(row, "at"),
            new Actor(row.getString("actor_kind"), row.getString("actor_name")),
            row.getObject("incident", UUID.class),
            row.getObject("cause", UUID.class),
            row.getObject("correlation", UUID.class),
            row.getString("reason"),
            row.getString("payload"));
    Link link = link(row);
    return new StoredEvent(row.getLong("position"), link.version(), content, link.hash());
  }
}
