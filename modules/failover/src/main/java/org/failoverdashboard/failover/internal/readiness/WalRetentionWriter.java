package org.failoverdashboard.failover.internal.readiness;

import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.postgres.AlterSystem;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.core.readiness.ServerInspection;
import org.failoverdashboard.core.readiness.WalRetentionRules;
import org.failoverdashboard.core.supervise.incidents.EventEmitter;
import org.failoverdashboard.failover.internal.servers.NodeSql;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations;
import org.failoverdashboard.monitoring.api.sql.NodeConnections;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;

/** Applies {@link WalRetentionRules} to the servers of a cluster. */
final class WalRetentionWriter {
  private static final System.Logger LOG = System.getLogger(WalRetentionWriter.class.getName());
  private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(3);

  private final NodeConnections connections;
  private final EventEmitter emitter;
  private final Actor actor;

  /**
   * Changes that no inspection has shown yet. Concurrent checks may repeat them, which is recorded
   * once.
   */
  private final Map<NodeId, String> unconfirmedStatements = new ConcurrentHashMap<>();

  WalRetentionWriter(NodeConnections connections, EventEmitter emitter, Actor actor) {
    this.connections = connections;
    this.emitter = emitter;
    this.actor = actor;
  }

  /**
   * Returns whether a server was changed. The next readiness check retries a failure.
   *
   * @param position the primary's WAL position
   * @param unarchivedSegments the first segment of each range that the archive may lack
   */
  boolean apply(
      ClusterObservations observations,
      List<ServerInspection> servers,
      Lsn position,
      List<Long> unarchivedSegments) {
    Cluster cluster = observations.cluster();
    boolean settingsChanged = false;
    for (ServerInspection server : servers) {
      long currentBytes = WalRetentionRules.currentBytes(cluster.policy(), server);
      List<Long> neededSegments = new ArrayList<>(unarchivedSegments);
      neededSegments.addAll(WalRetentionRules.segmentsForReturn(observations, server));
      long bytes =
          WalRetentionRules.desiredBytes(cluster.policy(), server, position, neededSegments);
      if (bytes > currentBytes && !hasRoom(server.node(), bytes)) {
        bytes = currentBytes;
      }
      Optional<String> statement = WalRetentionRules.change(bytes, server);
      if (statement.isPresent()) {
        settingsChanged |= executeOnNode(cluster, server.node(), statement.get(), bytes);
      } else {
        unconfirmedStatements.remove(server.node().id());
      }
    }
    return settingsChanged;
  }

  private boolean hasRoom(Node node, long bytes) {
    try {
      return connections.withNewConnection(
          node, QUERY_TIMEOUT, session -> WalSpaceCheck.hasRoom(session, bytes));
    } catch (SQLException error) {
      LOG.log(
          System.Logger.Level.WARNING,
          "Cannot check the free space for WAL on {0}: {1}",
          node.name(),
          Sql.errorSummary(error));
      return false;
    }
  }

  private boolean executeOnNode(Cluster cluster, Node node, String statement, long bytes) {
    try {
      connections.withNewConnection(
          node,
          QUERY_TIMEOUT,
          session -> {
            Sql.execute(session, statement);
            return NodeSql.text(session, AlterSystem.RELOAD_SQL);
          });
    } catch (SQLException error) {
      LOG.log(
          System.Logger.Level.WARNING,
          "Cannot set wal_keep_size on {0}: {1}",
          node.name(),
          Sql.errorSummary(error));
      return false;
    }
    if (statement.equals(unconfirmedStatements.put(node.id(), statement))) {
      return true;
    }
    emitter.write(
        cluster.name(),
        "node.wal_retention_changed",
        actor,
        null,
        bytes > cluster.policy().walRetentionBytes()
            ? node.name()
                + " retains more WAL, because the archive or an absent node may need it: "
                + statement
            : "the policy's WAL retention was applied to " + node.name() + ": " + statement,
        Map.of("node", node.name()));
    return true;
  }
}
