package org.failoverdashboard.history.internal.past;

import java.sql.SQLException;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.sql.DataSource;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.history.domain.events.StoredEvent;
import org.failoverdashboard.history.internal.events.EventReader;
import org.jspecify.annotations.Nullable;

/** Reads recorded cluster views from the event store. */
public final class ClusterViewReader {
  private static final String TYPE = "type = 'cluster.view_changed'";

  /** Every stream and observer, without a look at the events between. */
  private static final String SERIES =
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

  private static final String LAST =
      """
      select last.* from series cross join lateral (
        {select} where {type} and event.stream = series.stream
           and event.actor_name = series.actor_name and at <= ?
         order by at desc, position desc limit 1) last\
      """;

  private static final String BETWEEN =
      """
      {select} where {type} and stream = ? and actor_name = ? and at > ? and at <= ?
      order by at, position limit ?\
      """;

  private static final String CHANGES =
      """
      select series.actor_name,
             (select count(*) from event where {type} and event.stream = series.stream
                 and event.actor_name = series.actor_name and at > ? and at <= ?) as changes
        from series\
      """;

  private static final String FIRST =
      EventReader.SELECT + "where type = 'cluster.view_changed' order by position limit 1";

  private final DataSource control;

  public ClusterViewReader(DataSource control) {
    this.control = control;
  }

  /**
   * Of each cluster and observer the last view at or before the moment.
   *
   * @param stream only of this one; null for all
   */
  List<StoredEvent> last(@Nullable String stream, Instant at) throws SQLException {
    return stream == null
        ? read(sql(SERIES + LAST, "true"), at)
        : read(sql(SERIES + LAST, "stream = ?"), stream, stream, at);
  }

  /** The views of one observer between two moments, oldest first. */
  List<StoredEvent> between(String stream, String observer, Instant from, Instant to, int limit)
      throws SQLException {
    return read(sql(BETWEEN, "true"), stream, observer, from, to, limit);
  }

  /** How many changes each observer saw between two moments, of all that ever had a view. */
  Map<String, Long> changes(String stream, Instant from, Instant to) throws SQLException {
    Map<String, Long> changes = new HashMap<>();
    Sql.each(
        control,
        sql(SERIES + CHANGES, "stream = ?"),
        row -> changes.put(row.getString("actor_name"), row.getLong("changes")),
        stream,
        stream,
        from,
        to);
    return changes;
  }

  /** What the leader decided about a cluster in trouble between two moments, oldest first. */
  List<StoredEvent> considered(String stream, Instant from, Instant to, int limit)
      throws SQLException {
    return read(
        EventReader.SELECT
            + "where type = 'cluster.considered' and stream = ? and at >= ? and at <= ?"
            + " order by at, position limit ?",
        stream,
        from,
        to,
        limit);
  }

  /** Returns the recorded decisions since that time, newest first. */
  List<StoredEvent> latestConsidered(String stream, Instant since, int limit) throws SQLException {
    return read(
        EventReader.SELECT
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
  Optional<Instant> begin() throws SQLException {
    Optional<Instant> recorded =
        read(FIRST).stream().map(event -> event.content().at()).findFirst();
    Instant cut = cut();
    return recorded.map(first -> first.isBefore(cut) ? cut : first);
  }

  private Instant cut() throws SQLException {
    String sql = "select coalesce(max(cut), 'epoch') from event_keeping";
    return Sql.one(control, sql, row -> Sql.instant(row, "coalesce"));
  }

  /** Of events of a type the last at or before the moment, of each stream. */
  List<StoredEvent> lastOf(String type, Instant at) throws SQLException {
    return read(
        EventReader.SELECT
            + "where type = ? and at <= ? and position in"
            + " (select max(position) from event where type = ? and at <= ? group by stream)",
        type,
        at,
        type,
        at);
  }

  /** Events of these types after a moment, newest first. */
  List<StoredEvent> since(List<String> types, Instant at) throws SQLException {
    return read(
        EventReader.SELECT + "where type = any (?::text[]) and at > ? order by position desc",
        types.toArray(String[]::new),
        at);
  }

  private static String sql(String template, String ours) {
    return template
        .replace("{select}", EventReader.SELECT)
        .replace("{type}", TYPE)
        .replace("{ours}", ours);
  }

  private List<StoredEvent> read(String sql, Object... parameters) throws SQLException {
    return Sql.list(control, sql, EventReader::event, parameters);
  }
}
