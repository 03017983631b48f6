package org.failoverdashboard.web.fleet;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.embedded.InstallationSecrets;
import org.failoverdashboard.embedded.PortAllocator;
import org.failoverdashboard.embedded.PostgresServer;
import org.failoverdashboard.embedded.PostgresServer.StopMode;
import org.failoverdashboard.embedded.PostgresSettings;
import org.failoverdashboard.fixtures.PollingConnection;
import org.failoverdashboard.lab.SqlClient;

/** Gives tests direct access to the fleet's control database, bypassing the proxies. */
final class FleetControlDatabase implements AutoCloseable {
  static final String NAME = "failover";

  private final PostgresServer server;
  private final InstallationSecrets secrets;
  private final PollingConnection polling;

  private FleetControlDatabase(PostgresServer server, InstallationSecrets secrets) {
    this.server = server;
    this.secrets = secrets;
    this.polling = new PollingConnection(() -> server.connect(NAME));
  }

  /** Starts it, empty: the observers make its tables. */
  static FleetControlDatabase start(Path directory, InstallationSecrets secrets, Time time) {
    PostgresServer server =
        new PostgresServer(
            PostgresSettings.of(
                    "control",
                    directory.resolve("control"),
                    PortAllocator.shared().next(),
                    secrets.controlPassword())
                .with(Map.of("shared_buffers", "64MB")),
            time);
    server.start();
    FleetControlDatabase database = new FleetControlDatabase(server, secrets);
    database.execute(
        "postgres", "create role failover login password '" + secrets.controlPassword() + "'");
    database.execute("postgres", "create database failover owner failover");
    return database;
  }

  /** Starts a copy that streams from this one, which is stopped for a moment. */
  FleetControlDatabase startStandby(Path data, Time time) throws IOException {
    server.stop(StopMode.FAST);
    Path from = server.dataDirectory();
    try (Stream<Path> files = Files.walk(from)) {
      for (Path file : files.toList()) {
        Files.copy(file, data.resolve(from.relativize(file)), StandardCopyOption.COPY_ATTRIBUTES);
      }
    }
    server.start();
    PostgresServer copy =
        new PostgresServer(
            PostgresSettings.of(
                "standby", data, PortAllocator.shared().next(), secrets.controlPassword()),
            time);
    copy.markStandby(
        "host=127.0.0.1 port=%d user=postgres password=%s"
            .formatted(server.port(), secrets.controlPassword()));
    copy.start();
    return new FleetControlDatabase(copy, secrets);
  }

  PostgresServer server() {
    return server;
  }

  Map<String, String> environment() {
    return Map.of(
        "FAILOVER_DB_NAME",
        NAME,
        "FAILOVER_DB_USER",
        "failover",
        "FAILOVER_DB_PASSWORD",
        secrets.controlPassword());
  }

  /** The name of the observer whose lease has not run out; empty when nobody leads. */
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

  /** The nodes that any observer ever intended to promote in the newest failover. */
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
    server.close();
  }
}
