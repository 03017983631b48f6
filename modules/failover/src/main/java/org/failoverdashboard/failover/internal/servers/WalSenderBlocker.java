package org.failoverdashboard.failover.internal.servers;

import jakarta.inject.Inject;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadFactory;
import org.failoverdashboard.common.SingletonBean;
import org.failoverdashboard.core.plan.NodeOperationException;
import org.failoverdashboard.monitoring.api.sql.NodeConnections;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;

/**
 * Prevents standbys from streaming from a former primary. A restarted server writes WAL at once
 * (PostgreSQL's xlog.c, {@code PerformRecoveryXLogAction}), and a standby that receives it can no
 * longer follow the new primary.
 *
 * <p>No reloadable setting disables sending, so idle connections occupy all {@code max_wal_senders}
 * slots until the server or this instance stops. This requires the REPLICATION attribute and a
 * sufficient connection limit.
 */
@SingletonBean
public final class WalSenderBlocker {
  /**
   * Terminates physical WAL senders and counts the slots to occupy. Logical senders may still
   * deliver earlier changes, and are kept. Half of the role's connection limit stays free for
   * monitoring.
   */
  private static final String TERMINATE_RECEIVERS_SQL =
      """
      with me as (
        select rolsuper or rolreplication and (rolconnlimit < 0
            or rolconnlimit >= 2 * current_setting('max_wal_senders')::int) as may
        from pg_roles where rolname = current_user),
      senders as materialized (
        select pid, usesysid,
               usename = session_user and application_name = 'failover-dashboard'
                 or exists (select from pg_replication_slots slot
                            where slot.active_pid = pid and slot_type = 'logical') as stays
        from pg_stat_activity where backend_type = 'walsender')
      select case when may then current_setting('max_wal_senders')::int
               - (select count(*) from senders where stays) else 0 end,
             (select count(pg_terminate_backend(pid)) from senders where may and not stays and %s)
      from me
      """
          .formatted(ConfigurationFence.TERMINABLE_CONDITION);

  /** Terminates the blocking connections of all instances, including failed ones. */
  private static final String TERMINATE_BLOCKERS_SQL =
      """
      select count(pg_terminate_backend(pid)) from pg_stat_activity
      where backend_type = 'walsender' and usename = session_user
        and application_name = 'failover-dashboard'
      """;

  /** The blocking connections to one server. */
  private static final class BlockingConnections {
    private final List<Connection> openConnections = new ArrayList<>();
    private boolean closed;

    synchronized void add(Connection connection) throws SQLException {
      if (closed) {
        connection.close();
      } else {
        openConnections.add(connection);
      }
    }

    synchronized void closeAll() {
      closed = true;
      for (Connection connection : openConnections) {
        try {
          connection.close();
        } catch (SQLException ignored) {
          // The connection ended with the server.
        }
      }
    }
  }

  private final NodeSql sql;
  private final NodeConnections connections;
  private final ThreadFactory threads;
  private final Map<NodeId, BlockingConnections> blockersByNode = new ConcurrentHashMap<>();

  @Inject
  public WalSenderBlocker(NodeConnections connections, ThreadFactory threads) {
    this.sql = new NodeSql(connections, node -> false);
    this.connections = connections;
    this.threads = threads;
  }

  /**
   * Starts blocking the node's WAL senders in the background. Callers repeat this, because a
   * standby may reconnect first.
   */
  void block(Node node) {
    BlockingConnections blockers =
        blockersByNode.computeIfAbsent(node.id(), id -> new BlockingConnections());
    threads.newThread(() -> occupyAllSenders(node, blockers)).start();
  }

  private void occupyAllSenders(Node node, BlockingConnections blockers) {
    try {
      int freeSenders = sql.run(node, WalSenderBlocker::terminateReceivers);
      for (int i = 0; i < freeSenders; i++) {
        threads.newThread(() -> occupySender(node, blockers)).start();
      }
    } catch (NodeOperationException failure) {
      // Retried while the node is fenced.
    }
  }

  /** Starts unblocking the node's WAL senders in the background. */
  void unblock(Node node) {
    threads.newThread(() -> releaseAllSenders(node)).start();
  }

  private void releaseAllSenders(Node node) {
    try {
      sql.run(node, connection -> NodeSql.text(connection, TERMINATE_BLOCKERS_SQL));
    } catch (NodeOperationException failure) {
      // The server soon drops the connections of a failed instance by itself.
    }
  }

  private static int terminateReceivers(Connection connection) throws SQLException {
    return NodeSql.roundTrip(connection, row -> row.getInt(1), TERMINATE_RECEIVERS_SQL);
  }

  private void occupySender(Node node, BlockingConnections blockers) {
    try {
      blockers.add(connections.openReplicationConnection(node));
    } catch (SQLException failure) {
      // A standby connected first, and is disconnected in the next round.
    }
  }

  /** Closes the blocking connections to all other nodes. */
  void releaseAllExcept(Set<NodeId> nodes) {
    for (NodeId node : blockersByNode.keySet()) {
      if (!nodes.contains(node)) {
        blockersByNode.remove(node).closeAll();
      }
    }
  }
}
