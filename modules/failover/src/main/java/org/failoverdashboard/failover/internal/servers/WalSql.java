package org.failoverdashboard.failover.internal.servers;

import java.sql.Connection;
import java.sql.SQLException;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.core.plan.NodeOperations;

/** Reads and advances a server's WAL position. */
final class WalSql {
  private static final String STATUS_SQL =
      """
      select flushed::text,
             case when pg_is_in_recovery() then pg_last_wal_replay_lsn() else flushed end::text,
             pg_size_bytes(current_setting('wal_segment_size')),
             current_setting('archive_mode') <> 'off'
      from (select case when pg_is_in_recovery()
                        then greatest(pg_last_wal_receive_lsn(), pg_last_wal_replay_lsn())
                        else pg_current_wal_flush_lsn() end as flushed) wal
      """;

  private static final int MESSAGE_BYTES = 8_000;

  private WalSql() {}

  static NodeOperations.WalStatus status(Connection connection) throws SQLException {
    return NodeSql.roundTrip(
        connection,
        row ->
            new NodeOperations.WalStatus(
                NodeSql.parseLsn(row.getString(1)),
                NodeSql.parseLsn(row.getString(2)),
                row.getLong(3),
                row.getBoolean(4)),
        STATUS_SQL);
  }

  /** The messages are rolled back, so that logical consumers skip them. The commit flushes them. */
  static Lsn pad(Connection connection, long bytes) throws SQLException {
    return NodeSql.roundTrip(
        connection,
        row -> NodeSql.parseLsn(row.getString(1)),
        "begin read write",
        "set local synchronous_commit = local",
        "savepoint padding",
        "select count(pg_logical_emit_message(true, 'failover-dashboard', repeat(' ', %d))) from generate_series(1, %d)"
            .formatted(MESSAGE_BYTES, Math.ceilDiv(bytes, MESSAGE_BYTES)),
        "rollback to padding",
        "commit",
        "select pg_current_wal_flush_lsn()::text");
  }

  static boolean awaitStreamEnd(Connection connection) throws SQLException {
    String ended = "not exists (select from pg_stat_wal_receiver where status = 'streaming')";
    return NodeSql.awaitCondition(connection, ended);
  }
}
