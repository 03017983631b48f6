package org.failoverdashboard.web.fleet;

import java.util.List;
import java.util.Optional;
import org.failoverdashboard.embedded.PostgresServer;
import org.failoverdashboard.embedded.PostgresServer.StopMode;
import org.failoverdashboard.fixtures.PollingConnection;
import org.failoverdashboard.fixtures.deployment.Deployment;
import org.failoverdashboard.lab.SqlClient;

/** Gives tests direct access to the fleet's control database, bypassing the proxies. */
final class FleetControlDatabase implements AutoCloseable {
  static final String NAME = Deployment.DATABASE;

  private final PostgresServer server;
  private final PollingConnection polling;

  FleetControlDatabase(PostgresServer server) {
    this.server = server;
    this.polling = new PollingConnection(() -> server.connect(NAME));
  }

  PostgresServer server() {
    return server;
  }

  /** Returns the name of the instance with an unexpired lease, or empty if there is no leader. */
  Optional<String> leader() {
    return queryColumn(
            "select split_part(holder, '/', 1) from lease where expires_at > clock_timestamp()")
        .stream()
        .findFirst();
  }

  /** The state of every failover of the cluster, by term. */
  List<String> failoverStates(String cluster) {
    return queryColumn(
        """
        select failover.state from failover join cluster on cluster.id = failover.cluster_id
        where cluster.name = '%s' order by failover.term
        """
            .formatted(cluster));
  }

  long term(String cluster) {
    return Long.parseLong(
        queryColumn("select term from cluster where name = '" + cluster + "'").getFirst());
  }

  /** The name of the published primary. */
  String primary(String cluster) {
    return queryColumn(
            """
            select node.name from cluster join node on node.id = cluster.primary_node
            where cluster.name = '%s'
            """
                .formatted(cluster))
        .getFirst();
  }

  /** Returns the nodes that any instance intended to promote in the latest failover. */
  List<String> latestPromotionTargets(String cluster) {
    return queryColumn(
        """
        select node.name from failover_step join node on node.id = failover_step.node_id
        where step = 'PROMOTE' and failover_id =
          (select failover.id from failover join cluster on cluster.id = failover.cluster_id
            where cluster.name = '%s' order by failover.term desc limit 1)
        """
            .formatted(cluster));
  }

  void setReadOnly(boolean enabled) {
    execute(NAME, "alter system set default_transaction_read_only = " + enabled);
    execute(NAME, "select pg_reload_conf()");
  }

  /** The first column of every row. */
  List<String> queryColumn(String sql) {
    return polling.texts(sql);
  }

  void execute(String database, String sql) {
    // It stays possible to end what makes everything read-only.
    SqlClient.on(server, database).execute("set default_transaction_read_only = off", sql);
  }

  void stop() {
    server.stop(StopMode.IMMEDIATE);
  }

  void startAgain() {
    server.start();
  }

  @Override
  public void close() {
    polling.close();
  }
}
