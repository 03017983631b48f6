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
  static final Credentials PROGRAM = new Credentials("failover", "secret", "postgres");
  static final Credentials WRITER = new Credentials("writer", "secret", "app");

  private static final Executor THREADS = work -> Thread.ofVirtual().start(work);
  private static final int ANSWER_MS = 3_000;
  private static final Path ROLES = Path.of("../../regions/src/main/sql/roles.sql");

  /** A whole segment is written by every promotion, and all servers share one disk. */
  private static final int SEGMENT_MEGABYTES = 1;

  /**
   * What every cluster begins as. It is made once and copied, which is ten times faster.
   *
   * @param installed where that version is installed; null for the one that the build brings
   */
  record Template(int version, @Nullable Path installed, Path data) {
    static Template make(int version, @Nullable Path installed, Path data, Time time)
        throws SQLException, IOException {
      Template template = new Template(version, installed, data);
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
      String made = Files.readString(data.resolve("PG_VERSION")).strip();
      if (!made.equals("" + version)) {
        throw new IOException("PostgreSQL " + version + " was asked for, and " + made + " runs");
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

  private final RandomCluster drawn;
  private final Path directory;
  private final List<LabNode> nodes = new ArrayList<>();
  private final PostgresServer publisher;
  private final Set<LabNode> frozen = new HashSet<>();
  private final List<Connection> sessions = new ArrayList<>();

  private RandomClusterServers(RandomCluster drawn, Template template, Path directory, Time time) {
    this.drawn = drawn;
    this.directory = directory;
    this.publisher =
        new PostgresServer(
            template.settings(
                "publisher", directory.resolve("publisher"), Map.of("wal_level", "logical")),
            time);
    for (DrawnNode node : drawn.nodes()) {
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
      RandomCluster drawn, Template template, Path directory, Time time)
      throws SQLException, IOException {
    RandomClusterServers servers = new RandomClusterServers(drawn, template, directory, time);
    try {
      servers.make(template);
      servers.begin();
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
    Map<String, String> all = new TreeMap<>(drawn.settings());
    all.put("wal_init_zero", "off");
    boolean first = node.equals(drawn.nodes().getFirst());
    if (drawn.synchronous() == Synchronous.EVERYWHERE
        || (drawn.synchronous() == Synchronous.ON_THE_PRIMARY && first)) {
      all.put("synchronous_standby_names", drawn.synchronousNames());
    }
    Path archive = directory.resolve("archive");
    for (Habit habit : drawn.habits()) {
      switch (habit) {
        case ARCHIVED -> archive(all, "", archive);
        case SLOWLY_ARCHIVED -> archive(all, "sleep 2; ", archive);
        case ARCHIVE_BROKEN -> {
          all.put("archive_mode", "on");
          all.put("archive_command", "false");
        }
        case PREPARED_TRANSACTION -> all.putIfAbsent("max_prepared_transactions", "10");
        case DELAYED -> {
          if (node.equals(drawn.nodes().getLast())) {
            all.put("recovery_min_apply_delay", "1h");
          }
        }
        case REPORT, PAUSED, ADMIN_SESSION, SUBSCRIBED -> {}
      }
    }
    return all;
  }

  private static void archive(Map<String, String> all, String first, Path archive) {
    all.put("archive_mode", "on");
    all.put("archive_command", first + "cp %p " + archive + "/%f");
    all.put("restore_command", first + "cp " + archive + "/%f %p");
  }

  private void make(Template template) throws SQLException, IOException {
    Files.createDirectories(directory.resolve("archive"));
    Files.writeString(passfile(), drawn.seed() % 2 == 0 ? "*:*:*:replicator:secret\n" : oneByOne());
    Files.setPosixFilePermissions(
        passfile(), java.nio.file.attribute.PosixFilePermissions.fromString("rw-------"));
    if (drawn.habits().contains(Habit.SUBSCRIBED)) {
      DataDirectories.copyStopped(template.data(), publisher.dataDirectory());
      publisher.start();
    }
    PostgresServer primary = nodes.getFirst().server();
    DataDirectories.copyStopped(template.data(), primary.dataDirectory());
    primary.start();
    execute(primary, "postgres", programsUser());
    execute(primary, "postgres", drawn.statements().toArray(String[]::new));
    primary.stop(StopMode.FAST);
    DataDirectories.copyStopped(primary.dataDirectory(), backup());
    for (LabNode standby : nodes.subList(1, nodes.size())) {
      DataDirectories.copyStopped(backup(), standby.server().dataDirectory());
    }
    primary.start();
    startStandbysOf(0);
  }

  /** All at once, and then theirs: restoring from an archive takes its time, not the machine's. */
  private void startStandbysOf(int upstream) {
    IntStream.range(1, nodes.size())
        .filter(number -> drawn.nodes().get(number).upstream() == upstream)
        .mapToObj(number ->
            CompletableFuture.runAsync(
                () -> {
                  startStandby(number);
                  startStandbysOf(number);
                },
                THREADS))
        .toList()
        .forEach(CompletableFuture::join);
  }

  private String[] programsUser() throws IOException {
    if (drawn.superuser()) {
      return new String[] {"create role failover superuser replication login password 'secret'"};
    }
    return new String[] {
      Files.readString(ROLES),
      "create role failover login password 'secret' connection limit 20",
      "grant failover_act to failover",
      drawn.slots() ? "alter role failover replication" : "select 1"
    };
  }

  private void startStandby(int number) {
    DrawnNode node = drawn.nodes().get(number);
    LabNode upstream = nodes.get(node.upstream());
    PostgresServer server = nodes.get(number).server();
    List<HostPort> all = nodes.stream().map(LabNode::replicationAddress).toList();
    server.markStandby(
        drawn
            .conninfo()
            .text(upstream.replicationAddress(), all, node.applicationName(), passfile()));
    try {
      if (drawn.slots()) {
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
  private void begin() throws SQLException {
    PostgresServer primary = nodes.getFirst().server();
    PostgresServer standby = nodes.get(1).server();
    for (Habit habit : drawn.habits()) {
      switch (habit) {
        case PREPARED_TRANSACTION ->
            execute(
                primary,
                "app",
                "begin",
                "insert into held values (1)",
                "prepare transaction 'left open'");
        case REPORT -> {
          Connection session = session(standby, "app");
          execute(
              session,
              "set idle_in_transaction_session_timeout = 0",
              "begin isolation level repeatable read",
              "select count(*) from reports");
          execute(primary, "app", "alter table reports add more int");
        }
        case PAUSED -> execute(standby, "postgres", "select pg_wal_replay_pause()");
        case ADMIN_SESSION -> session(primary, "postgres");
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
    Connection session = session(publisher, "app");
    Thread.ofVirtual().start(() -> feed(session));
  }

  private static void feed(Connection session) {
    try {
      while (true) {
        execute(session, "insert into feed default values", "select pg_sleep(0.02)");
      }
    } catch (SQLException over) {
      // closed with all the others
    }
  }

  /** Rows of the other cluster that will never come: later ones are there. */
  long skippedRows(LabNode subscriber) throws SQLException {
    if (!drawn.habits().contains(Habit.SUBSCRIBED)) {
      return 0;
    }
    List<Long> arrived = feedOn(subscriber.server());
    long latest = arrived.isEmpty() ? 0 : arrived.getLast();
    return feedOn(publisher).stream().filter(row -> row <= latest).count() - arrived.size();
  }

  private static List<Long> feedOn(PostgresServer server) {
    return SqlClient.on(server, "app").numbers("select id from feed order by id");
  }

  /**
   * Whether that node acknowledges the end of the transaction that was left open: no read-only
   * setting forbids {@code COMMIT PREPARED}.
   */
  boolean commitsPrepared(LabNode node) {
    if (!drawn.habits().contains(Habit.PREPARED_TRANSACTION) || !node.server().isRunning()) {
      return false;
    }
    try (Connection connection = node.server().connect("app")) {
      connection.setNetworkTimeout(Runnable::run, ANSWER_MS);
      try (Statement statement = connection.createStatement()) {
        statement.execute("commit prepared 'left open'");
        return statement.getWarnings() == null;
      }
    } catch (SQLException refused) {
      return false;
    }
  }

  private Connection session(PostgresServer server, String database) throws SQLException {
    Connection session = server.connect(database);
    sessions.add(session);
    return session;
  }

  /** As the superuser; no standby has to confirm it. */
  private static void execute(PostgresServer server, String database, String... statements)
      throws SQLException {
    try (Connection connection = server.connect(database)) {
      execute(connection, "set synchronous_commit = local");
      execute(connection, statements);
    }
  }

  private static void execute(Connection connection, String... statements) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      for (String each : statements) {
        statement.execute(each);
      }
    }
  }

  /** A line for each node, as people write them who copy no password to where it is not needed. */
  private String oneByOne() {
    return nodes.stream()
        .map(node -> node.replicationAddress() + ":replication:replicator:secret\n")
        .collect(Collectors.joining());
  }

  private Path passfile() {
    return directory.resolve("pgpass");
  }

  private Path backup() {
    return directory.resolve("backup");
  }

  /** The host stands still until {@link #bringBack}. */
  void freeze(LabNode node) {
    if (node.server().isRunning()) {
      node.server().pause();
      frozen.add(node);
    }
  }

  /** Nothing goes between two nodes, whichever of them streams from the other. */
  void separate(int one, int other) {
    silence(one, other);
    silence(other, one);
  }

  private void silence(int upstream, int standby) {
    DrawnNode peer = drawn.nodes().get(standby);
    String name = peer.applicationName().isEmpty() ? peer.name() : peer.applicationName();
    nodes.get(upstream).replicationProxy().fault(name, LinkFault.SILENT);
  }

  /**
   * The node's data is replaced by that of the backup, and it opens a timeline of its own: the
   * manual's "Recovering Using a Continuous Archive Backup" without a word of its primary.
   */
  void restore(LabNode node) throws IOException {
    node.server().killHost();
    frozen.remove(node);
    Path data = node.server().dataDirectory();
    DataDirectories.clear(data);
    DataDirectories.copyStopped(backup(), data);
    Files.writeString(data.resolve("recovery.signal"), "");
    Files.writeString(
        data.resolve("postgresql.auto.conf"),
        "restore_command = 'false'\n",
        StandardOpenOption.APPEND);
    node.server().start();
  }

  /** Nothing is wrong with its links any more, and it runs, as whatever it was. */
  void bringBack(LabNode node) {
    node.clientProxy().heal();
    node.replicationProxy().heal();
    if (frozen.remove(node)) {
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
      } catch (SQLException gone) {
        // as it has to
      }
    }
    nodes.forEach(LabNode::close);
    publisher.close();
  }
}
