package org.failoverdashboard.history.internal.events;

import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.HexFormat;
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
  private static final String UNRECORDED =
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

  private final DataSource control;

  ChainAnchorReader(DataSource control) {
    this.control = control;
  }

  /** Whether this store's version knows of retention at all. */
  boolean exist() throws SQLException {
    return Sql.one(
        control, "select to_regclass('event_anchor') is not null", row -> row.getBoolean(1));
  }

  List<Anchor> all() throws SQLException {
    return Sql.list(
        control, "select * from event_anchor order by stream", ChainAnchorReader::anchor);
  }

  Optional<Anchor> of(String stream) throws SQLException {
    String sql = "select * from event_anchor where stream = ?";
    return Sql.list(control, sql, ChainAnchorReader::anchor, stream).stream().findFirst();
  }

  /** Returns anchors that are missing or do not match the retention log. */
  List<InvalidEvent> unrecorded() throws SQLException {
    return Sql.list(control, UNRECORDED, ChainAnchorReader::broken);
  }

  private static InvalidEvent broken(ResultSet row) throws SQLException {
    long told = row.getLong("told_version");
    return new InvalidEvent(
        row.getLong("position"),
        row.getString("stream"),
        row.getLong("version"),
        null,
        "The earlier events of stream %s are missing, but the retention log records %s."
            .formatted(
                row.getString("stream"),
                told == 0 ? "no deletion" : "a deletion up to version " + told));
  }

  private static Anchor anchor(ResultSet row) throws SQLException {
    String hash = HexFormat.of().formatHex(row.getBytes("hash"));
    return new Anchor(
        row.getString("stream"), new Link(row.getLong("version"), hash), row.getLong("position"));
  }
}
