package org.failoverdashboard.failover.internal.servers;

import java.util.Optional;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.monitoring.api.sql.NodeConnections;

/** Creates node operations without monitoring: no node is down, and no WAL position is known. */
final class NodeOperationsFixture {
  private NodeOperationsFixture() {}

  static JdbcNodeOperations create(NodeConnections connections, Time time) {
    WalSenderBlocker blocker = new WalSenderBlocker(connections, Thread.ofVirtual().factory());
    return new JdbcNodeOperations(
        connections, _ -> false, _ -> Optional.empty(), _ -> Lsn.ZERO, blocker, time);
  }
}
