package org.failoverdashboard.history.internal.playback;

import jakarta.inject.Inject;
import java.sql.SQLException;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.sql.DataSource;
import org.failoverdashboard.common.SingletonBean;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.history.domain.events.StoredEvent;
import org.failoverdashboard.history.internal.events.EventReader;
import org.jspecify.annotations.Nullable;

/** Reads recorded cluster views from the event store. */
@SingletonBean
public final class ClusterViewReader {
  private static final String VIEW_TYPE_CONDITION = "type = 'cluster.view_changed'";

  /** Lists each pair of stream and instance without scanning the events in between. */
  private static final String SERIES_CTE =
      """
      with recursive series as (
        (select stream, actor_name from event where {type} and {ours}
          order by stream, actor_name limit 1)
        union all
        select next.stream, next.actor_name
          from series cross join lateral (
            select stream, actor_name from event
             where {type} and {ours} and (stream, actor_name) > (series.stream, series.actor_name)
             order by stream, actor_name limit 1) next)
      """;

  private static final String LAST_VIEWS_SQL =
      """
      select last.* from series cross join lateral (
        {select} where {type} and event.stream = series.stream
           and event.actor_name = series.actor_name and at <= ?
         order by at desc, position desc limit 1) last\
      """;

  private static final String VIEWS_BETWEEN_SQL =
      """
      {select} where {type} and stream = ? and actor_name = ? and at > ? and at <= ?
      order by at, position limit ?\
      """;

  private static final String CHANGE_COUNTS_SQL =
      """
      select series.actor_name,
             (select count(*) from event where {type} and event.stream = series.stream
                 and event.actor_name = series.actor_name and at > ? and at <= ?) as changes
        from series\
      """;

  private static final String FIRST_VIEW_SQL =
      EventReader.SELECT_SQL + "where type = 'cluster.view_changed' order by position limit 1";

  private final DataSource controlDatabase;

  @Inject
  public ClusterViewReader(DataSource controlDatabase) {
    this.controlDatabase = controlDatabase;
  }

  /**
   * Returns the last view of each cluster and instance at or before the given time.
   *
   * @param stream the stream to include; null for all
   */
  List<StoredEvent> lastViews(@Nullable String stream, Instant instant) throws SQLException {
    return stream == null
        ? readEvents(expandSql(SERIES_CTE + LAST_VIEWS_SQL, "true"), instant)
        : readEvents(expandSql(SERIES_CTE + LAST_VIEWS_SQL, "stream = ?"), stream, stream, instant);
  }

  /** Returns the views of one instance between two times, oldest first. */
  List<StoredEvent> viewsBetween(
      String stream, String instanceName, Instant from, Instant to, int limit) throws SQLException {
    return readEvents(expandSql(VIEWS_BETWEEN_SQL, "true"), stream, instanceName, from, to, limit);
  }

  /**
   * Counts the changes that each instance saw between two times. Every instance that ever recorded
   * a view is included.
   */
  Map<String, Long> countChangesByInstance(String stream, Instant from, Instant to)
      throws SQLException {
    Map<String, Long> changeCounts = new HashMap<>();
    Sql.each(
        controlDatabase,
        expandSql(SERIES_CTE + CHANGE_COUNTS_SQL, "stream = ?"),
        row -> changeCounts.put(row.getString("actor_name"), row.getLong("changes")),
        stream,
        stream,
        from,
        to);
    return changeCounts;
  }

  /** What the leader decided about a cluster in trouble between two moments, oldest first. */
  List<StoredEvent> decisionsBetween(String stream, Instant from, Instant to, int limit)
      throws SQLException {
    return readEvents(
        EventReader.SELECT_SQL
            + "where type = 'cluster.considered' and stream = ? and at >= ? and at <= ?"
            + " order by at, position limit ?",
        stream,
        from,
        to,
        limit);
  }

  /** Returns the recorded decisions since that time, newest first. */
  List<StoredEvent> latestDecisions(String stream, Instant since, int limit) throws SQLException {
    return readEvents(
        EventReader.SELECT_SQL
            + "where type = 'cluster.considered' and stream = ? and at >= ?"
            + " order by at desc, position desc limit ?",
        stream,
        since,
        limit);
  }

  /**
   * From when on views are complete: when the first was recorded, or until when retention has let
   * them go; empty before there is one.
   */
  Optional<Instant> historyStart() throws SQLException {
    Optional<Instant> firstRecordedAt =
        readEvents(FIRST_VIEW_SQL).stream().map(event -> event.content().at()).findFirst();
    Instant retentionCutoff = retentionCutoff();
    return firstRecordedAt.map(first -> first.isBefore(retentionCutoff) ? retentionCutoff : first);
  }

  private Instant retentionCutoff() throws SQLException {
    String sql = "select coalesce(max(cut), 'epoch') from event_keeping";
    return Sql.one(controlDatabase, sql, row -> Sql.instant(row, "coalesce"));
  }

  /** Of events of a type the last at or before the moment, of each stream. */
  List<StoredEvent> lastEventsOfType(String type, Instant instant) throws SQLException {
    return readEvents(
        EventReader.SELECT_SQL
            + "where type = ? and at <= ? and position in"
            + " (select max(position) from event where type = ? and at <= ? group by stream)",
        type,
        instant,
        type,
        instant);
  }

  /** Events of these types after a moment, newest first. */
  List<StoredEvent> eventsSince(List<String> types, Instant instant) throws SQLException {
    return readEvents(
        EventReader.SELECT_SQL + "where type = any (?::text[]) and at > ? order by position desc",
        types.toArray(String[]::new),
        instant);
  }

  private static String expandSql(String template, String streamCondition) {
    return template
        .replace("{select}", EventReader.SELECT_SQL)
        .replace("{type}", VIEW_TYPE_CONDITION)
        .replace("{ours}", streamCondition);
  }

  private List<StoredEvent> readEvents(String sql, Object... parameters) throws SQLException {
    return Sql.list(controlDatabase, sql, EventReader::event, parameters);
  }
}
