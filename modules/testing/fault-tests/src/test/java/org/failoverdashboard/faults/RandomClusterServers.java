package org.failoverdashboard.faults;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.failoverdashboard.common.network.HostPort;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.embedded.PortAllocator;
import org.failoverdashboard.embedded.PostgresServer;
import org.failoverdashboard.embedded.PostgresServer.StopMode;
import org.failoverdashboard.embedded.PostgresSettings;
import org.failoverdashboard.faults.RandomCluster.DrawnNode;
import org.failoverdashboard.faults.RandomCluster.Habit;
import org.failoverdashboard.faults.RandomCluster.Synchronous;
import org.failoverdashboard.lab.DataDirectories;
import org.failoverdashboard.lab.LabNode;
import org.failoverdashboard.lab.SqlClient;
import org.failoverdashboard.lab.network.FaultProxy;
import org.failoverdashboard.lab.network.LinkFault;
import org.failoverdashboard.regions.api.inventory.Credentials;
import org.jspecify.annotations.Nullable;

/**
 * The real servers of a randomized cluster. Monitoring and replication use fault proxies; clients
 * connect directly.
 */
final class RandomClusterServers implements AutoCloseable {
  static final Credentials DASHBOARD_USER = new Credentials("failover", "secret", "postgres");
  static final Credentials WRITER_USER = new Credentials("writer", "secret", "app");

  private static final Executor EXECUTOR = task -> Thread.ofVirtual().start(task);
  private static final int NETWORK_TIMEOUT_MS = 3_000;
  private static final Path ROLES_SCRIPT = Path.of("../../regions/src/main/sql/roles.sql");

  /** A whole segment is written by every promotion, and all servers share one disk. */
  private static final int SEGMENT_MEGABYTES = 1;

  /**
   * What every cluster begins as. It is made once and copied, which is ten times faster.
   *
   * @param installed where that version is installed; null for the one that the build brings
   */
  record Template(int version, @Nullable Path installed, Path data) {
    static Template create(int version, @Nullable Path postgresHome, Path data, Time time)
        throws SQLException, IOException {
      Template template = new Template(version, postgresHome, data);
      try (PostgresServer server =
          new PostgresServer(template.settings("template", data, Map.of()), time)) {
        server.start();
        execute(
            server,
            "postgres",
            "create role replicator login replication password 'secret'",
            "create role writer login password 'secret'",
            "create database app owner writer");
        execute(
            server,
            "app",
            "create table held (id int)",
            "create table reports (id int)",
            "create table feed (id bigserial primary key)",
            "grant select on feed to replicator");
        server.stop(StopMode.FAST);
      }
      String actualVersion = Files.readString(data.resolve("PG_VERSION")).strip();
      if (!actualVersion.equals("" + version)) {
        throw new IOException(
            "PostgreSQL " + version + " was asked for, and " + actualVersion + " runs");
      }
      return template;
    }

    private PostgresSettings settings(String name, Path data, Map<String, String> parameters) {
      PostgresSettings settings =
          PostgresSettings.of(name, data, PortAllocator.shared().next(), "secret")
              .walSegmentsOf(SEGMENT_MEGABYTES)
              .with(parameters);
      return installed == null ? settings : settings.installedIn(installed);
    }
  }

  private final RandomCluster clusterSpec;
  private final Path directory;
  private final List<LabNode> nodes = new ArrayList<>();
  private final PostgresServer publisher;
  private final Set<LabNode> frozenNodes = new HashSet<>();
  private final List<Connection> sessions = new ArrayList<>();

  private RandomClusterServers(
      RandomCluster clusterSpec, Template template, Path directory, Time time) {
    this.clusterSpec = clusterSpec;
    this.directory = directory;
    this.publisher =
        new PostgresServer(
            template.settings(
                "publisher", directory.resolve("publisher"), Map.of("wal_level", "logical")),
            time);
    for (DrawnNode node : clusterSpec.nodes()) {
      PostgresServer server =
          new PostgresServer(
              template.settings(node.name(), directory.resolve(node.name()), parameters(node)),
              time);
      nodes.add(
          new LabNode(
              node.name(),
              node.region(),
              server,
              FaultProxy.forClients(server.address(), time),
              FaultProxy.forReplication(server.address(), time)));
    }
  }

  /** Returns when every server runs; its standbys may still be connecting. */
  static RandomClusterServers start(
      RandomCluster clusterSpec, Template template, Path directory, Time time)
      throws SQLException, IOException {
    RandomClusterServers servers = new RandomClusterServers(clusterSpec, template, directory, time);
    try {
      servers.create(template);
      servers.startBackgroundActivity();
      return servers;
    } catch (SQLException | IOException | RuntimeException failure) {
      servers.close();
      throw failure;
    }
  }

  List<LabNode> nodes() {
    return nodes;
  }

  LabNode node(String name) {
    return nodes.stream().filter(node -> node.name().equals(name)).findFirst().orElseThrow();
  }

  private Map<String, String> parameters(DrawnNode node) {
    Map<String, String> parameters = new TreeMap<>(clusterSpec.settings());
    parameters.put("wal_init_zero", "off");
    boolean first = node.equals(clusterSpec.nodes().getFirst());
    if (clusterSpec.synchronous() == Synchronous.EVERYWHERE
        || (clusterSpec.synchronous() == Synchronous.ON_THE_PRIMARY && first)) {
      parameters.put("synchronous_standby_names", clusterSpec.synchronousNames());
    }
    Path archiveDirectory = directory.resolve("archive");
    for (Habit habit : clusterSpec.habits()) {
      switch (habit) {
        case ARCHIVED -> configureArchiving(parameters, "", archiveDirectory);
        case SLOWLY_ARCHIVED -> configureArchiving(parameters, "sleep 2; ", archiveDirectory);
        case ARCHIVE_BROKEN -> {
          parameters.put("archive_mode", "on");
          parameters.put("archive_command", "false");
        }
        case PREPARED_TRANSACTION -> parameters.putIfAbsent("max_prepared_transactions", "10");
        case DELAYED -> {
          if (node.equals(clusterSpec.nodes().getLast())) {
            parameters.put("recovery_min_apply_delay", "1h");
          }
        }
        case REPORT, PAUSED, ADMIN_SESSION, SUBSCRIBED -> {}
      }
    }
    return parameters;
  }

  private static void configureArchiving(
      Map<String, String> parameters, String first, Path archiveDirectory) {
    parameters.put("archive_mode", "on");
    parameters.put("archive_command", first + "cp %p " + archiveDirectory + "/%f");
    parameters.put("restore_command", first + "cp " + archiveDirectory + "/%f %p");
  }

  private void create(Template template) throws SQLException, IOException {
    Files.createDirectories(directory.resolve("archive"));
    Files.writeString(
        passfile(),
        clusterSpec.seed() % 2 == 0 ? "*:*:*:replicator:secret\n" : perNodePassfileLines());
    Files.setPosixFilePermissions(
        passfile(), java.nio.file.attribute.PosixFilePermissions.fromString("rw-------"));
    if (clusterSpec.habits().contains(Habit.SUBSCRIBED)) {
      DataDirectories.copyStopped(template.data(), publisher.dataDirectory());
      publisher.start();
    }
    PostgresServer primary = nodes.getFirst().server();
    DataDirectories.copyStopped(template.data(), primary.dataDirectory());
    primary.start();
    execute(primary, "postgres", dashboardUserStatements());
    execute(primary, "postgres", clusterSpec.statements().toArray(String[]::new));
    primary.stop(StopMode.FAST);
    DataDirectories.copyStopped(primary.dataDirectory(), backupDirectory());
    for (LabNode standby : nodes.subList(1, nodes.size())) {
      DataDirectories.copyStopped(backupDirectory(), standby.server().dataDirectory());
    }
    primary.start();
    startStandbysOf(0);
  }

  /** All at once, and then theirs: restoring from an archive takes its time, not the machine's. */
  private void startStandbysOf(int upstream) {
    IntStream.range(1, nodes.size())
        .filter(number -> clusterSpec.nodes().get(number).upstream() == upstream)
        .mapToObj(number ->
            CompletableFuture.runAsync(
                () -> {
                  startStandby(number);
                  startStandbysOf(number);
                },
                EXECUTOR))
        .toList()
        .forEach(CompletableFuture::join);
  }

  private String[] dashboardUserStatements() throws IOException {
    if (clusterSpec.superuser()) {
      return new String[] {"create role failover superuser replication login password 'secret'"};
    }
    return new String[] {
      Files.readString(ROLES_SCRIPT),
      "create role failover login password 'secret' connection limit 20",
      "grant failover_act to failover",
      clusterSpec.slots() ? "alter role failover replication" : "select 1"
    };
  }

  private void startStandby(int number) {
    DrawnNode node = clusterSpec.nodes().get(number);
    LabNode upstream = nodes.get(node.upstream());
    PostgresServer server = nodes.get(number).server();
    List<HostPort> addresses = nodes.stream().map(LabNode::replicationAddress).toList();
    server.markStandby(
        clusterSpec
            .conninfo()
            .format(upstream.replicationAddress(), addresses, node.applicationName(), passfile()));
    try {
      if (clusterSpec.slots()) {
        useSlot(upstream.server(), node, server);
      }
    } catch (SQLException | IOException failure) {
      throw new CompletionException(failure);
    }
    server.start();
  }

  private static void useSlot(PostgresServer upstream, DrawnNode node, PostgresServer standby)
      throws SQLException, IOException {
    String slot = node.name().replace('-', '_');
    execute(
        upstream, "postgres", "select pg_create_physical_replication_slot('" + slot + "', true)");
    Files.writeString(
        standby.dataDirectory().resolve("postgresql.auto.conf"),
        "primary_slot_name = '" + slot + "'\n",
        StandardOpenOption.APPEND);
  }

  /** What goes on beside the clients. */
  private void startBackgroundActivity() throws SQLException {
    PostgresServer primary = nodes.getFirst().server();
    PostgresServer standby = nodes.get(1).server();
    for (Habit habit : clusterSpec.habits()) {
      switch (habit) {
        case PREPARED_TRANSACTION ->
            execute(
                primary,
                "app",
                "begin",
                "insert into held values (1)",
                "prepare transaction 'left open'");
        case REPORT -> {
          Connection session = openSession(standby, "app");
          Sql.execute(
              session,
              "set idle_in_transaction_session_timeout = 0",
              "begin isolation level repeatable read",
              "select count(*) from reports");
          execute(primary, "app", "alter table reports add more int");
        }
        case PAUSED -> execute(standby, "postgres", "select pg_wal_replay_pause()");
        case ADMIN_SESSION -> openSession(primary, "postgres");
        case SUBSCRIBED -> subscribe(primary);
        case ARCHIVED, SLOWLY_ARCHIVED, ARCHIVE_BROKEN, DELAYED -> {}
      }
    }
  }

  /** To a server of its own, which writes a row every few milliseconds. */
  private void subscribe(PostgresServer primary) throws SQLException {
    execute(publisher, "app", "create publication feed for table feed");
    execute(
        primary,
        "app",
        ("create subscription feed connection 'host=127.0.0.1 port=%d dbname=app user=replicator"
                + " password=secret' publication feed")
            .formatted(publisher.port()));
    Connection session = openSession(publisher, "app");
    Thread.ofVirtual().start(() -> insertFeedRows(session));
  }

  private static void insertFeedRows(Connection session) {
    try {
      while (true) {
        Sql.execute(session, "insert into feed default values", "select pg_sleep(0.02)");
      }
    } catch (SQLException connectionClosed) {
      // closed with all the others
    }
  }

  /** Rows of the other cluster that will never come: later ones are there. */
  long countSkippedRows(LabNode subscriber) throws SQLException {
    if (!clusterSpec.habits().contains(Habit.SUBSCRIBED)) {
      return 0;
    }
    List<Long> receivedIds = feedIds(subscriber.server());
    long latestId = receivedIds.isEmpty() ? 0 : receivedIds.getLast();
    return feedIds(publisher).stream().filter(row -> row <= latestId).count() - receivedIds.size();
  }

  private static List<Long> feedIds(PostgresServer server) {
    return SqlClient.on(server, "app").numbers("select id from feed order by id");
  }

  /**
   * Whether that node acknowledges the end of the transaction that was left open: no read-only
   * setting forbids {@code COMMIT PREPARED}.
   */
  boolean tryCommitPrepared(LabNode node) {
    if (!clusterSpec.habits().contains(Habit.PREPARED_TRANSACTION) || !node.server().isRunning()) {
      return false;
    }
    try (Connection connection = node.server().connect("app")) {
      connection.setNetworkTimeout(Runnable::run, NETWORK_TIMEOUT_MS);
      try (Statement statement = connection.createStatement()) {
        statement.execute("commit prepared 'left open'");
        return statement.getWarnings() == null;
      }
    } catch (SQLException failure) {
      return false;
    }
  }

  private Connection openSession(PostgresServer server, String database) throws SQLException {
    Connection session = server.connect(database);
    sessions.add(session);
    return session;
  }

  /** As the superuser; no standby has to confirm it. */
  private static void execute(PostgresServer server, String database, String... statements)
      throws SQLException {
    try (Connection connection = server.connect(database)) {
      Sql.execute(connection, "set synchronous_commit = local");
      Sql.execute(connection, statements);
    }
  }

  /** Returns one line per node, as written by users who avoid wildcards in a password file. */
  private String perNodePassfileLines() {
    return nodes.stream()
        .map(node -> node.replicationAddress() + ":replication:replicator:secret\n")
        .collect(Collectors.joining());
  }

  private Path passfile() {
    return directory.resolve("pgpass");
  }

  private Path backupDirectory() {
    return directory.resolve("backup");
  }

  /** The host stands still until {@link #recover}. */
  void freeze(LabNode node) {
    if (node.server().isRunning()) {
      node.server().pause();
      frozenNodes.add(node);
    }
  }

  /** Nothing goes between two nodes, whichever of them streams from the other. */
  void partition(int node, int other) {
    silenceReplication(node, other);
    silenceReplication(other, node);
  }

  private void silenceReplication(int upstream, int standby) {
    DrawnNode standbyNode = clusterSpec.nodes().get(standby);
    String name =
        standbyNode.applicationName().isEmpty()
            ? standbyNode.name()
            : standbyNode.applicationName();
    nodes.get(upstream).replicationProxy().fault(name, LinkFault.SILENT);
  }

  /**
   * The node's data is replaced by that of the backup, and it opens a timeline of its own: the
   * manual's "Recovering Using a Continuous Archive Backup" without a word of its primary.
   */
  void restoreFromBackup(LabNode node) throws IOException {
    node.server().killHost();
    frozenNodes.remove(node);
    Path data = node.server().dataDirectory();
    DataDirectories.clear(data);
    DataDirectories.copyStopped(backupDirectory(), data);
    Files.writeString(data.resolve("recovery.signal"), "");
    Files.writeString(
        data.resolve("postgresql.auto.conf"),
        "restore_command = 'false'\n",
        StandardOpenOption.APPEND);
    node.server().start();
  }

  /** Nothing is wrong with its links any more, and it runs, as whatever it was. */
  void recover(LabNode node) {
    node.clientProxy().heal();
    node.replicationProxy().heal();
    if (frozenNodes.remove(node)) {
      node.server().resume();
    } else if (!node.server().isRunning()) {
      node.server().start();
    }
  }

  @Override
  public void close() {
    for (Connection session : sessions) {
      try {
        session.abort(Runnable::run);
      } catch (SQLException ignored) {
        // as it has to
      }
    }
    nodes.forEach(LabNode::close);
    publisher.close();
  }
}
