package org.failoverdashboard.failover.internal.servers;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import org.failoverdashboard.common.network.HostPort;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.core.plan.NodeOperationException;
import org.failoverdashboard.regions.api.inventory.Node;

/** Lets one standby stream from another during a switchover or failover. */
record CascadeConnector(NodeSql sql, Time time) {

  private static final String CAPACITY_SQL =
      """
      select (select count(*) from pg_stat_replication) < current_setting('max_wal_senders')::int,
             exists (select from pg_replication_slots where slot_name = %s and active)
      """;

  /**
   * Unlike the receive position, {@code written_lsn} moves back while a segment is streamed again.
   */
  private static final String STREAMED_CONDITION =
      """
      exists (select from pg_stat_wal_receiver
              where sender_host = %s and sender_port = %d
                and greatest(written_lsn, receive_start_lsn) >= '%s') and %s\
      """;

  private static final String STREAM_POSITION_SQL =
      "select coalesce(max(written_lsn), '0/0') from pg_stat_wal_receiver where status = 'streaming'";

  /**
   * Examines the source first, so that a foreseeable failure does not interrupt the current stream.
   */
  boolean attach(Node standby, String upstream, Node source) throws NodeOperationException {
    String conninfo =
        PrimaryConninfoEditor.parseConninfo(standby, upstream)
            .withStandby(source.replicationAddress())
            .format();
    String slot =
        sql.run(standby, connection -> NodeSql.text(connection, "show primary_slot_name"));
    try {
      if (!sql.run(source, connection -> prepareSource(connection, slot))) {
        return false;
      }
    } catch (NodeOperationException failure) {
      if (PrimaryConninfoEditor.isSlotUnavailable(failure)) {
        return false;
      }
      throw failure;
    }
    sql.run(standby, connection -> PrimaryConninfoEditor.setUpstream(connection, conninfo));
    return true;
  }

  /** Returns false if another standby uses the slot. */
  private static boolean prepareSource(Connection connection, String slot) throws SQLException {
    boolean slotInUse =
        NodeSql.roundTrip(
            connection,
            row -> {
              if (!row.getBoolean(1)) {
                throw new SQLException("all of its max_wal_senders are in use");
              }
              return row.getBoolean(2);
            },
            CAPACITY_SQL.formatted(Sql.literal(slot)));
    if (!slot.isEmpty() && !slotInUse) {
      JdbcReplicationSlots.ensureSlot(connection, slot);
    }
    return !slotInUse;
  }

  Lsn streamPosition(Node standby) throws NodeOperationException {
    return NodeSql.parseLsn(
        sql.run(standby, connection -> NodeSql.text(connection, STREAM_POSITION_SQL)));
  }

  boolean awaitStream(
      Node standby, Node source, Lsn position, boolean endConflicts, Duration timeout)
      throws NodeOperationException, InterruptedException {
    HostPort address = source.replicationAddress();

    String condition =
        STREAMED_CONDITION.formatted(
            Sql.literal(address.host()),
            address.port(),
            position,
            PrimaryConninfoEditor.CONNECTED_CONDITION);
    Poller poller = new Poller(time, timeout);
    do {
      boolean assist = poller.isAssistDue();
      StreamStatus status =
          sql.run(standby, connection -> StreamStatus.read(connection, condition, assist));
      if (status.reached()) {
        return true;
      }
      if (assist && endConflicts) {
        sql.run(standby, connection -> ReplaySql.unblock(connection, status.replay()));
      }
    } while (poller.next());
    return false;
  }
}
