package org.failoverdashboard.history.internal.events;

import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import javax.sql.DataSource;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.history.api.events.HashChainReport.InvalidEvent;
import org.failoverdashboard.history.domain.events.HashChain.Link;

/**
 * Reads the anchors at which hash chains start after retention, and checks them against the
 * retention log.
 */
final class ChainAnchorReader {
  /**
   * @param position of the last event that is gone
   */
  record Anchor(String stream, Link end, long position) {}

  /** A single statement, so that concurrent retention cannot cause a false mismatch. */
  private static final String UNRECORDED_ANCHORS_SQL =
      """
      with told as (
        select distinct on (item->>'stream') item->>'stream' as stream,
               (item->>'version')::bigint as version, item->>'hash' as hash, position
          from event cross join lateral jsonb_array_elements(payload->'streams') item
         where stream = 'retention' and type = 'history.retired'
         order by item->>'stream', event.version desc)
      select coalesce(anchor.stream, told.stream) as stream,
             coalesce(anchor.version, told.version) as version,
             coalesce(anchor.position, told.position) as position,
             told.version as told_version
        from event_anchor anchor full join told on told.stream = anchor.stream
       where anchor.version is distinct from told.version
          or encode(anchor.hash, 'hex') is distinct from told.hash
       order by 1\
      """;

  private final DataSource controlDatabase;

  ChainAnchorReader(DataSource controlDatabase) {
    this.controlDatabase = controlDatabase;
  }

  /** Whether this store's version knows of retention at all. */
  boolean tableExists() throws SQLException {
    return Sql.one(
        controlDatabase,
        "select to_regclass('event_anchor') is not null",
        row -> row.getBoolean(1));
  }

  List<Anchor> findAll() throws SQLException {
    return Sql.list(
        controlDatabase, "select * from event_anchor order by stream", ChainAnchorReader::toAnchor);
  }

  Optional<Anchor> findByStream(String stream) throws SQLException {
    String sql = "select * from event_anchor where stream = ?";
    return Sql.list(controlDatabase, sql, ChainAnchorReader::toAnchor, stream).stream().findFirst();
  }

  /** Returns anchors that are missing or do not match the retention log. */
  List<InvalidEvent> findUnrecorded() throws SQLException {
    return Sql.list(controlDatabase, UNRECORDED_ANCHORS_SQL, ChainAnchorReader::toInvalidEvent);
  }

  private static InvalidEvent toInvalidEvent(ResultSet row) throws SQLException {
    long loggedVersion = row.getLong("told_version");
    return new InvalidEvent(
        row.getLong("position"),
        row.getString("stream"),
        row.getLong("version"),
        null,
        "The earlier events of stream %s are missing, but the retention log records %s."
            .formatted(
                row.getString("stream"),
                loggedVersion == 0 ? "no deletion" : "a deletion up to version " + loggedVersion));
  }

  private static Anchor toAnchor(ResultSet row) throws SQLException {
    return new Anchor(row.getString("stream"), EventReader.link(row), row.getLong("position"));
  }
}
