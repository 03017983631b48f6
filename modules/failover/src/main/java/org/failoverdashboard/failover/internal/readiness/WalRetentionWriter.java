package org.failoverdashboard.failover.internal.readiness;

import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.core.readiness.ServerInspection;
import org.failoverdashboard.core.readiness.WalRetentionRules;
import org.failoverdashboard.core.supervise.incidents.EventEmitter;
import org.failoverdashboard.failover.internal.servers.NodeSql;
import org.failoverdashboard.monitoring.api.sql.NodeConnections;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.Node;

/** Applies {@link WalRetentionRules} to the servers of a cluster. */
record WalRetentionWriter(NodeConnections connections, EventEmitter emitter, Actor actor) {
  private static final System.Logger LOG = System.getLogger(WalRetentionWriter.class.getName());
  private static final Duration TIMEOUT = Duration.ofSeconds(3);

  /** Returns whether a server was changed. The next readiness check retries a failure. */
  boolean apply(Cluster cluster, List<ServerInspection> servers) {
    boolean changed = false;
    for (ServerInspection server : servers) {
      Optional<String> statement = WalRetentionRules.change(cluster.policy(), server);
      changed |= statement.isPresent() && execute(cluster, server.node(), statement.get());
    }
    return changed;
  }

  private boolean execute(Cluster cluster, Node node, String statement) {
    try {
      connections.withNewConnection(
          node,
          TIMEOUT,
          session -> {
            NodeSql.execute(session, statement);
            return NodeSql.text(session, "select pg_reload_conf()");
          });
    } catch (SQLException error) {
      LOG.log(
          System.Logger.Level.WARNING,
          "Cannot set wal_keep_size on {0}: {1}",
          node.name(),
          Sql.errorSummary(error));
      return false;
    }
    emitter.write(
        cluster.name(),
        "node.wal_retention_changed",
        actor,
        null,
        "the policy's WAL retention was applied to " + node.name() + ": " + statement,
        Map.of("node", node.name()));
    return true;
  }
}
