package org.failoverdashboard.lab;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.common.text.Resources;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.embedded.BinaryCache;
import org.failoverdashboard.embedded.DiskSpace;
import org.failoverdashboard.embedded.EmbeddedServerException;
import org.failoverdashboard.embedded.PortAllocator;
import org.failoverdashboard.embedded.PostgresServer;
import org.failoverdashboard.embedded.PostgresServer.StopMode;
import org.failoverdashboard.embedded.PostgresSettings;
import org.failoverdashboard.lab.LabSpec.NodeSpec;
import org.failoverdashboard.lab.network.FaultProxy;
import org.failoverdashboard.regions.api.inventory.Credentials;
import org.failoverdashboard.regions.api.postgres.NodeSetupScript;

/**
 * A cluster of real PostgreSQL servers that stream to each other, through fault proxies unless its
 * specification says otherwise. Every node is configured alike, so that any may become the primary.
 */
public final class LabCluster implements AutoCloseable {
  private static final Duration STREAMING_TIMEOUT = Duration.ofSeconds(30);
  private static final int START_ATTEMPTS = 3;

  /** A new data directory and its first WAL; it may grow by {@code wal_keep_size} later. */
  private static final long MEGABYTES_PER_NODE = 100;

  private static final Duration POLL_INTERVAL = Duration.ofMillis(25);

  private final LabSpec spec;
  private final LabSecrets secrets;
  private final Time time;
  private final List<LabNode> nodes;

  private final ReentrantLock rejoinLock = new ReentrantLock();

  private LabCluster(LabSpec spec, LabSecrets secrets, Time time) {
    this.spec = spec;
    this.secrets = secrets;
    this.time = time;
    this.nodes = spec.nodes().stream().map(this::createNode).toList();
  }

  /**
   * Makes the cluster, in place of what an earlier one left there, and returns when every standby
   * streams.
   *
   * @throws LabException with the reason when it does not come up; nothing is left running
   */
  public static LabCluster start(LabSpec spec, Time time) {
    DiskSpace.require(
        spec.directory(), spec.nodes().size() * MEGABYTES_PER_NODE, "Cluster " + spec.name());
    for (int attempt = 1; ; attempt++) {
      LabCluster cluster = new LabCluster(spec, LabSecrets.random(), time);
      try {
        cluster.bootstrap();
        return cluster;
      } catch (SQLException | IOException e) {
        cluster.close();
        throw new LabException(
            "Lab cluster " + spec.name() + " failed to start: " + e.getMessage(), e);
      } catch (RuntimeException e) {
        cluster.close();
        if (!isPortConflict(e) || attempt == START_ATTEMPTS) {
          throw e;
        }
      }
    }
  }

  /** Another program took a port between its choice and its use. */
  private static boolean isPortConflict(RuntimeException e) {
    return e instanceof EmbeddedServerException server && server.isPortTaken();
  }

  public String name() {
    return spec.name();
  }

  public LabSpec spec() {
    return spec;
  }

  /** In the order of the specification. */
  public List<LabNode> nodes() {
    return nodes;
  }

  /**
   * The node of that name.
   *
   * @throws LabException when there is none
   */
  public LabNode node(String name) {
    return nodes.stream()
        .filter(node -> node.name().equals(name))
        .findFirst()
        .orElseThrow(
            () -> new LabException("Cluster " + this.name() + " has no node " + name + "."));
  }

  /** The first node that says it is a primary. */
  public Optional<LabNode> primary() {
    return nodes.stream().filter(LabNode::isPrimary).findFirst();
  }

  /**
   * Runs a statement on the primary that gives the dashboard's user more than roles.sql does, and
   * waits for the standbys.
   */
  private void executeGrant(String statement) {
    LabNode primary = primary().orElseThrow();
    SqlClient.on(primary).execute("SET synchronous_commit = local", statement);
    String replayedSql =
        "SELECT coalesce(pg_last_wal_replay_lsn() >= '%s', true)"
            .formatted(SqlClient.on(primary).text("SELECT pg_current_wal_flush_lsn()"));
    if (!await(
        () ->
            nodes.stream()
                .filter(node -> node != primary)
                .allMatch(node -> SqlClient.on(node).holds(replayedSql)))) {
      throw new LabException("The standbys of " + name() + " did not replay: " + statement);
    }
  }

  /** Creates the user with which {@code failover setup} lets pg_rewind log in. */
  Credentials createRewindRole() {
    Credentials role = new Credentials("failover_rewind", LabSecrets.password(), "postgres");
    executeGrant(
        """
        CREATE ROLE %1$s LOGIN PASSWORD '%2$s' IN ROLE pg_checkpoint;
        GRANT EXECUTE ON FUNCTION pg_ls_dir(text, boolean, boolean), pg_stat_file(text, boolean),
          pg_read_binary_file(text), pg_read_binary_file(text, bigint, bigint, boolean) TO %1$s
        """
            .formatted(role.user(), role.password()));
    return role;
  }

  /** Adds the optional privilege of roles.sql that detects diverged timelines. */
  public void grantHistoryFiles() {
    executeGrant(
        "GRANT EXECUTE ON FUNCTION pg_read_file(text, bigint, bigint, boolean) TO failover_watch");
  }

  /** For tests of what only a superuser can do. */
  public void grantSuperuser() {
    executeGrant("ALTER ROLE failover SUPERUSER");
  }

  /** The user of the dashboard and the standbys, with the privileges of roles.sql. */
  public Credentials dashboardRole() {
    return new Credentials("failover", secrets.monitor(), "postgres");
  }

  /** For clients: owns the table {@code ticks} of database {@code app}. */
  public Credentials writer() {
    return new Credentials("writer", secrets.writer(), "app");
  }

  /** How the node streams from the primary; contains the password. */
  String conninfo(LabNode node, LabNode primary) {
    return node.conninfo(primary, "failover", secrets.monitor());
  }

  /** Waits until all the others stream from the node; false when they do not in time. */
  public boolean awaitStreaming(LabNode primary) {
    return await(
        () -> nodes.stream().filter(node -> node != primary).allMatch(n -> n.streamsFrom(primary)));
  }

  /**
   * Makes the node, dead or alive, a standby of the primary by a fresh copy, unless it streams from
   * it already; returns when it streams. Can be repeated without harm.
   *
   * @return true when there was something to do
   * @throws LabException with a sentence when it cannot
   */
  public boolean rejoin(String node, String primary) {
    rejoinLock.lock();
    try {
      return new LabRejoin(this, node(node), node(primary)).run();
    } finally {
      rejoinLock.unlock();
    }
  }

  public boolean await(BooleanSupplier condition) {
    long deadlineNanos = time.nanoTime() + STREAMING_TIMEOUT.toNanos();
    while (!condition.getAsBoolean()) {
      if (time.nanoTime() - deadlineNanos > 0) {
        return false;
      }
      try {
        time.sleep(POLL_INTERVAL);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        return false;
      }
    }
    return true;
  }

  /** Ends every server at once. */
  @Override
  public void close() {
    nodes.forEach(LabNode::close);
  }

  private LabNode createNode(NodeSpec node) {
    Path data = spec.directory().resolve(node.name());
    PostgresSettings settings =
        PostgresSettings.of(node.name(), data, PortAllocator.shared().next(), secrets.superuser())
            .with(spec.allParameters())
            .walSegmentsOf(spec.walSegmentMegabytes())
            .as(spec.user());
    PostgresServer server =
        new PostgresServer(
            spec.installed() == null ? settings : settings.installedIn(spec.installed()), time);
    return new LabNode(
        node.name(),
        node.region(),
        server,
        spec.proxied() ? FaultProxy.forClients(server.address(), time) : null,
        spec.proxied() ? FaultProxy.forReplication(server.address(), time) : null);
  }

  private void bootstrap() throws SQLException, IOException {
    for (LabNode node : nodes) {
      BinaryCache.deleteTree(node.server().dataDirectory());
    }
    Files.createDirectories(spec.directory());
    LabNode primary = nodes.getFirst();
    DataDirectoryTemplates.initialize(primary.server(), "empty", primary.server()::initialise);
    primary.server().start();
    createRolesAndTable(primary);
    primary.server().stop(StopMode.FAST);
    for (LabNode standby : nodes.subList(1, nodes.size())) {
      DataDirectories.copyStopped(
          primary.server().dataDirectory(), standby.server().dataDirectory());
      standby.server().markStandby(conninfo(standby, primary));
    }
    // In order: a standby that finds no primary waits 5 s (wal_retrieve_retry_interval).
    nodes.forEach(node -> node.server().start());
    if (!awaitStreaming(primary)) {
      throw new IOException("its standbys do not stream; see the logs in " + spec.directory());
    }
  }

  private void createRolesAndTable(LabNode primary) throws SQLException {
    executeSql(
        primary,
        "postgres",
        "ALTER ROLE CURRENT_USER PASSWORD '%s'"
            .formatted(LabSecrets.fastScramSecret(secrets.superuser())),
        Resources.text(NodeSetupScript.class, "roles.sql"),
        "CREATE ROLE failover LOGIN REPLICATION PASSWORD '%s' IN ROLE failover_act"
            .formatted(secrets.monitor()),
        "CREATE ROLE writer LOGIN PASSWORD '%s'".formatted(secrets.writer()),
        "CREATE DATABASE app OWNER writer STRATEGY file_copy");
    executeSql(
        primary,
        "app",
        "SET ROLE writer",
        "CREATE TABLE ticks (id bigint PRIMARY KEY, at timestamptz NOT NULL)");
  }

  private static void executeSql(LabNode node, String database, String... commands)
      throws SQLException {
    try (Connection connection = node.server().connect(database)) {
      // There is no standby yet to wait for.
      Sql.execute(connection, "SET synchronous_commit = local");
      Sql.execute(connection, commands);
    }
  }
}
