package org.failoverdashboard.faults;

import static java.util.function.Predicate.not;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.common.network.HostPort;
import org.failoverdashboard.common.time.SystemTime;
import org.failoverdashboard.core.api.DecisionOutcome;
import org.failoverdashboard.core.api.Finding;
import org.failoverdashboard.failover.api.Operation;
import org.failoverdashboard.failover.api.OperationService.Request;
import org.failoverdashboard.fixtures.Eventually;
import org.failoverdashboard.fixtures.NodeFixtures;
import org.failoverdashboard.lab.network.LinkFault;
import org.failoverdashboard.monitoring.api.observations.Diagnosis.Kind;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.Credentials;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests monitoring and operations on a cluster managed by a real Patroni. */
@Tag("long")
@Timeout(480)
@Tag("fault")
class PatroniIT {
  private static final String LAB = "lab";
  private static final Duration LIMIT = Duration.ofMinutes(2);
  private static final String PUBLISHED =
      "select name from cluster where primary_node is not null and name = ?";
  private static final String DEMOTED =
      "select id::text from operation where ended_at is null and step = 'DEMOTED'";

  @TempDir private Path directory;
  private final SystemTime time = new SystemTime();
  private final List<DomainEvent> told = new CopyOnWriteArrayList<>();

  @BeforeEach
  void patroniIsThere() {
    assertTrue(
        PatroniHosts.installed(), "apt-get install patroni etcd-server python3-etcd postgresql");
  }

  @Test
  void patroniDecidesAndTakesWhatIsOrderedHere()
      throws IOException, InterruptedException, SQLException {
    try (PatroniHosts hosts = new PatroniHosts(directory, "n1", "n2", "n3");
        LabControlDatabase room = new LabControlDatabase(directory.resolve("room"))) {
      await("three members", () -> hosts.well().size() == 3);
      declare(room, LAB, hosts);
      try (LabInstance labInstance = observer(room, hosts).start();
          Writer writer = new Writer(PatroniHosts.url(hosts))) {
        await("it is found", () -> finds(labInstance, "patroni-undeclared"));
        room.execute("update cluster set patroni = ?, version = version + 1", hosts.api());
        await("it takes orders", () -> finds(labInstance, "patroni"));

        switchesOver(labInstance, room, hosts);
        restarts(room, hosts);
        assertThat(writer.missing()).isEmpty();

        hosts.ask("n1", "PATCH", "/config", "{\"synchronous_mode\": true}");
        await("a synchronous standby", () -> hosts.synchronous().isPresent());
        losesItsHost(room, hosts);
        assertThat(writer.missing()).as("after its host was lost").isEmpty();
        isParted(room, hosts);
        assertThat(writer.missing()).as("after the network was parted").isEmpty();
        failsOver(labInstance, room, hosts);
        assertThat(writer.missing()).as("after an ordered failover").isEmpty();
        pauses(labInstance, hosts);

        assertThat(room.text("select count(*)::text from failover")).isEqualTo("0");
        assertThat(told)
            .extracting(DomainEvent::type)
            .doesNotContain("cluster.stray_primary_fenced", "failover.step_intended");
      }
    }
  }

  /** Its host is lost for good, and nobody is left to say what it wrote last. */
  @Test
  void whoeverPatroniPromotesOfTwoIsFollowedThoughItLacksSomething()
      throws IOException, InterruptedException, SQLException {
    try (PatroniHosts hosts = new PatroniHosts(directory, "n1", "n2");
        LabControlDatabase room = new LabControlDatabase(directory.resolve("room"))) {
      await("two members", () -> hosts.well().size() == 2);
      declare(room, LAB, hosts);
      room.execute("update cluster set patroni = ?", hosts.api());
      try (LabInstance labInstance = observer(room, hosts).start();
          Writer writer = new Writer(PatroniHosts.url(hosts))) {
        String lost = hosts.well().getFirst();
        String heir = hosts.well().getLast();
        await("it is found", () -> finds(labInstance, "patroni"));
        await("it is published", () -> room.published(LAB).equals(lost));

        writer.cutReplication();
        hosts.kill(lost);

        await("the other one is published", () -> room.published(LAB).equals(heir));
        assertThat(writer.missing()).as("what it lacks").isNotEmpty();
        assertThat(room.text("select count(*)::text from failover")).isEqualTo("0");
      }
    }
  }

  /** There, and back, where the observer that began it is killed in the middle. */
  @Test
  void aMainClusterAndItsStandbyClusterChangePlaces()
      throws IOException, InterruptedException, SQLException {
    Path east = Files.createDirectory(directory.resolve("east"));
    Path west = Files.createDirectory(directory.resolve("west"));
    try (PatroniHosts main = new PatroniHosts(east, "n1", "n2");
        LabControlDatabase room = new LabControlDatabase(directory.resolve("room"))) {
      await("the main cluster", () -> main.well().size() == 2);
      String leader = main.well().getFirst();
      main.ask(leader, "PATCH", "/config", "{\"slots\": {\"away\": {\"type\": \"physical\"}}}");
      Map<String, Object> follows =
          Map.of(
              "host", PatroniHosts.host(leader), "port", main.port(), "primary_slot_name", "away");
      try (PatroniHosts standby = new PatroniHosts(west, follows, "w4", "w5")) {
        await("the standby cluster", () -> standby.well().size() == 2);
        declare(room, LAB, main);
        declare(room, "west", standby);
        room.execute("update cluster set patroni = ? where name = ?", main.api(), LAB);
        room.execute("update cluster set patroni = ? where name = 'west'", standby.api());
        LabInstanceSettings first = settings("first", room, main, standby);
        try (ChildInstance child = ChildInstance.start(first, () -> {}, directory);
            LabInstance labInstance = observer(room, main, standby)) {
          await("it leads", () -> !room.texts("select holder from lease").isEmpty());
          labInstance.start();
          await("it is published", () -> !room.texts(PUBLISHED, LAB).isEmpty());
          try (Writer writer = new Writer(PatroniHosts.url(main, standby));
              Writers writers = new Writers(main, standby)) {
            changePlaces(labInstance, LAB, "west", () -> {});
            assertThat(main.standsBy()).isTrue();
            assertThat(room.texts(PUBLISHED, LAB)).as("who is led there").isEmpty();
            await(
                "it misses no primary",
                () -> labInstance.view(LAB).diagnosis().kind() == Kind.FOLLOWING);
            assertThat(room.published("west")).isEqualTo(standby.well().getFirst());
            assertThat(writer.missing()).as("after it was moved").isEmpty();

            changePlaces(
                labInstance,
                "west",
                LAB,
                () -> {
                  await("the middle", () -> !room.texts(DEMOTED).isEmpty());
                  child.kill();
                });
            assertThat(standby.standsBy()).isTrue();
            assertThat(room.published(LAB)).isEqualTo(main.well().getFirst());
            assertThat(writer.missing()).as("after it came back").isEmpty();
            assertThat(writers.together()).as("whoever took writes together").isEmpty();
          }
        }
      }
    }
  }

  /** Patroni 4.1 passes the leader key to a replica if a WAL sender delays the shutdown. */
  @Test
  void clusterSwitchoverSurvivesASlowShutdown() throws Exception {
    try (PatroniHosts main =
            new PatroniHosts(Files.createDirectory(directory.resolve("east")), "n1", "n2");
        LabControlDatabase control = new LabControlDatabase(directory.resolve("control"))) {
      await("the main cluster", () -> main.well().size() == 2);
      String leader = main.well().getFirst();
      Map<String, Object> upstream = Map.of("host", PatroniHosts.host(leader), "port", main.port());
      try (PatroniHosts standby =
              new PatroniHosts(Files.createDirectory(directory.resolve("west")), upstream, "w4");
          LabInstance instance = observer(control, main, standby)) {
        await(
            "replication",
            () ->
                standby.query("w4", "select status from pg_stat_wal_receiver").equals("streaming"));
        declare(control, LAB, main);
        declare(control, "west", standby);
        control.execute("update cluster set patroni = ? where name = ?", main.api(), LAB);
        control.execute("update cluster set patroni = ? where name = 'west'", standby.api());
        instance.start();
        await("a published primary", () -> !control.texts(PUBLISHED, LAB).isEmpty());
        try (Writer writer = new Writer(PatroniHosts.url(main, standby))) {
          Runnable resume = standby.suspend("w4", "walreceiver");
          changePlaces(
              instance,
              LAB,
              "west",
              () -> {
                await(
                    "a standby leader",
                    () ->
                        main.well().stream()
                            .limit(1)
                            .anyMatch(
                                it -> main.query(it, "select pg_is_in_recovery()").equals("t")));
                resume.run();
              });

          assertThat(control.published("west")).isEqualTo("w4");
          assertThat(writer.missing()).isEmpty();
        }
      }
    }
  }

  /** Patroni responds with "status unknown" after 20 s, while it still waits for the checkpoint. */
  @Test
  void switchoverSurvivesASlowCheckpoint() throws Exception {
    try (PatroniHosts hosts = new PatroniHosts(directory, "n1", "n2");
        LabControlDatabase control = new LabControlDatabase(directory.resolve("control"));
        LabInstance instance = observer(control, hosts)) {
      await("two members", () -> hosts.well().size() == 2);
      declare(control, LAB, hosts);
      control.execute("update cluster set patroni = ?", hosts.api());
      instance.start();
      await("a published primary", () -> !control.texts(PUBLISHED, LAB).isEmpty());
      String target = hosts.well().getLast();
      Runnable resume = hosts.suspend(hosts.well().getFirst(), "checkpointer");

      changePlaces(
          instance,
          LAB,
          target,
          () -> CompletableFuture.delayedExecutor(30, TimeUnit.SECONDS).execute(resume));

      assertThat(control.published(LAB)).isEqualTo(target);
      assertThat(control.text("select outcome from operation")).contains("status unknown");
    }
  }

  /** By hand, as docs/operations/clusters.md has it. */
  @Test
  void aStandbyClusterIsPublishedOnceItTakesThePlaceOfALostOne()
      throws IOException, InterruptedException, SQLException {
    Path east = Files.createDirectory(directory.resolve("east"));
    Path west = Files.createDirectory(directory.resolve("west"));
    try (PatroniHosts main = new PatroniHosts(east, "n1");
        LabControlDatabase room = new LabControlDatabase(directory.resolve("room"))) {
      await("the main cluster", () -> main.well().size() == 1);
      Map<String, Object> follows = Map.of("host", PatroniHosts.host("n1"), "port", main.port());
      try (PatroniHosts standby = new PatroniHosts(west, follows, "w4");
          LabInstance labInstance = observer(room, main, standby)) {
        await("the standby cluster", () -> standby.well().size() == 1);
        declare(room, LAB, main);
        declare(room, "west", standby);
        room.execute("update cluster set patroni = ? where name = ?", main.api(), LAB);
        room.execute("update cluster set patroni = ? where name = 'west'", standby.api());
        labInstance.start();
        await("it is published", () -> !room.texts(PUBLISHED, LAB).isEmpty());
        main.kill("n1");
        main.kill("etcd");

        standby.editConfig("standby_cluster=null");
        await("its primary is published", () -> !room.texts(PUBLISHED, "west").isEmpty());

        main.startEtcd();
        main.editConfig(
            "standby_cluster.host=" + PatroniHosts.host("w4"),
            "standby_cluster.port=" + standby.port());
        main.start("n1");
        await("the old one follows", main::standsBy);
        await(
            "it misses no primary",
            () -> labInstance.view(LAB).diagnosis().kind() == Kind.FOLLOWING);
        await("nobody is led there", () -> room.texts(PUBLISHED, LAB).isEmpty());
        assertThat(room.published("west")).isEqualTo("w4");
      }
    }
  }

  private void changePlaces(LabInstance labInstance, String from, String to, Runnable meanwhile) {
    Request request = new Request(from, Operation.Kind.SWITCHOVER, to, List.of(), "a new region");
    Actor admin = Actor.person("admin");
    await(
        "it is possible",
        () ->
            labInstance.ordering().dryRun(request, admin).outcome() == DecisionOutcome.SWITCH_OVER);
    UUID id = labInstance.ordering().submit(request, admin, null);
    meanwhile.run();
    await("its end", () -> operation(labInstance, id).endedAt() != null);
    assertThat(operation(labInstance, id).state())
        .as(operation(labInstance, id).outcome())
        .isEqualTo(Operation.State.COMPLETED);
  }

  private void switchesOver(LabInstance labInstance, LabControlDatabase room, PatroniHosts hosts) {
    String from = hosts.well().getFirst();
    String to = hosts.well().getLast();
    await("it is published", () -> room.published(LAB).equals(from));
    Request request = new Request(LAB, Operation.Kind.SWITCHOVER, to, List.of(), "a new kernel");
    Actor admin = Actor.person("admin");

    assertThat(labInstance.ordering().dryRun(request, admin).outcome())
        .isEqualTo(DecisionOutcome.SWITCH_OVER);
    assertThat(hosts.well().getFirst()).as("a dry run has no effect").isEqualTo(from);

    UUID id = labInstance.ordering().submit(request, admin, null);
    await("its end", () -> operation(labInstance, id).endedAt() != null);

    assertThat(operation(labInstance, id).state())
        .as(operation(labInstance, id).outcome())
        .isEqualTo(Operation.State.COMPLETED);
    assertThat(operation(labInstance, id).outcome()).contains("Successfully switched over to");
    assertThat(hosts.well().getFirst()).isEqualTo(to);
    assertThat(room.published(LAB)).isEqualTo(to);
    assertThat(told.stream().filter(it -> it.incident() != null).map(DomainEvent::type))
        .containsSubsequence(
            "incident.ordered",
            "incident.quiesced",
            "incident.promoted",
            "incident.writable",
            "incident.published",
            "incident.streaming_again");
  }

  /** As {@code patronictl restart} asks for it. */
  private void restarts(LabControlDatabase room, PatroniHosts hosts)
      throws IOException, InterruptedException {
    String leader = hosts.well().getFirst();
    hosts.ask(leader, "POST", "/restart", "{}");
    await("three members", () -> hosts.well().size() == 3);
    assertThat(hosts.well().getFirst()).isEqualTo(leader);
    assertThat(room.published(LAB)).isEqualTo(leader);
  }

  private void losesItsHost(LabControlDatabase room, PatroniHosts hosts) throws IOException {
    String lost = hosts.well().getFirst();
    hosts.kill(lost);
    await(
        "the next one is published",
        () -> !room.published(LAB).equals(lost) && hosts.well().contains(room.published(LAB)));
    assertThat(room.published(LAB)).isEqualTo(hosts.well().getFirst());
    hosts.start(lost);
    await("three members", () -> hosts.well().size() == 3);
  }

  /** Its leader cannot tell anybody any more that it lives, and its clients still reach it. */
  private void isParted(LabControlDatabase room, PatroniHosts hosts) {
    // In its synchronous mode Patroni promotes no other.
    await("a synchronous standby", () -> hosts.synchronous().isPresent());
    String parted = hosts.well().getFirst();
    hosts.fault(parted, LinkFault.SILENT);
    await(
        "Patroni promotes another",
        () -> hosts.well().stream().limit(1).anyMatch(not(parted::equals)));
    await("another one is published", () -> !room.published(LAB).equals(parted));
    hosts.fault(parted, LinkFault.NONE);
    await("three members", () -> hosts.well().size() == 3);
    assertThat(room.published(LAB)).isEqualTo(hosts.well().getFirst());
    await("a synchronous standby", () -> hosts.synchronous().isPresent());
  }

  /** Before it would do so by itself, which takes it 20 s here. */
  private void failsOver(LabInstance labInstance, LabControlDatabase room, PatroniHosts hosts)
      throws IOException {
    String lost = hosts.well().getFirst();
    String heir = hosts.synchronous().orElseThrow();
    hosts.kill(lost);
    await("it is seen", () -> labInstance.view(LAB).diagnosis().kind().primaryLost());
    Request request = new Request(LAB, Operation.Kind.FAILOVER, heir, List.of(), "no power");

    UUID id = labInstance.ordering().submit(request, Actor.person("admin"), null);
    await("its end", () -> operation(labInstance, id).endedAt() != null);

    assertThat(operation(labInstance, id).state())
        .as(operation(labInstance, id).outcome())
        .isEqualTo(Operation.State.COMPLETED);
    assertThat(room.published(LAB)).isEqualTo(heir);
    hosts.start(lost);
    await("three members", () -> hosts.well().size() == 3);
  }

  private void pauses(LabInstance labInstance, PatroniHosts hosts) throws InterruptedException {
    labInstance.pause(LAB, true);
    assertThat(hosts.paused()).isTrue();
    labInstance.pause(LAB, false);
    assertThat(hosts.paused()).isFalse();
  }

  private static Operation operation(LabInstance labInstance, UUID id) {
    return labInstance.ordering().operation(id).orElseThrow();
  }

  private static boolean finds(LabInstance labInstance, String check) {
    return labInstance.readying().latest(new ClusterId(NodeFixtures.id(LAB))).stream()
        .flatMap(it -> it.findings().stream())
        .map(Finding::check)
        .anyMatch(check::equals);
  }

  private static void declare(LabControlDatabase room, String cluster, PatroniHosts hosts) {
    room.execute("insert into region values ('eu', 'eu', 0, 0, 'eu') on conflict do nothing");
    room.execute(
        "insert into cluster (id, name, policy, term) values (?, ?, '{}', 1)",
        NodeFixtures.id(cluster),
        cluster);
    for (String name : hosts.names()) {
      room.execute(
          """
          insert into node (id, cluster_id, name, region_code, host, port, promotion, db_user,
                            db_name, password_reference, replication_host, replication_port)
          values (?, ?, ?, 'eu', ?, ?, 'ALLOWED', 'postgres', 'postgres', 'env:UNUSED', ?, ?)
          """,
          NodeFixtures.id(name),
          NodeFixtures.id(cluster),
          name,
          PatroniHosts.host(name),
          hosts.port(),
          PatroniHosts.host(name),
          hosts.port());
    }
  }

  private LabInstance observer(LabControlDatabase room, PatroniHosts... hosts) {
    return new LabInstance(settings("one", room, hosts), time, told::add);
  }

  private static LabInstanceSettings settings(
      String observer, LabControlDatabase room, PatroniHosts... clusters) {
    Map<String, HostPort> nodes = new HashMap<>();
    for (PatroniHosts hosts : clusters) {
      hosts
          .names()
          .forEach(name -> nodes.put(name, new HostPort(PatroniHosts.host(name), hosts.port())));
    }
    HostPort control = new HostPort("127.0.0.1", room.server().port());
    Credentials signIn = new Credentials("postgres", "x", "postgres");
    return new LabInstanceSettings(
        observer, control, nodes, signIn, Optional.empty(), Optional.empty());
  }

  private void await(String what, BooleanSupplier holds) {
    Eventually.holds(what, LIMIT, holds::getAsBoolean);
  }

  /** A client that goes to whoever takes writes. */
  private static final class Writer implements AutoCloseable {
    private final String url;
    private final Set<Long> acknowledged = ConcurrentHashMap.newKeySet();
    private final Thread thread;

    Writer(String url) throws SQLException {
      this.url = url;
      try (Connection connection = DriverManager.getConnection(url);
          Statement statement = connection.createStatement()) {
        statement.execute("create table written (id bigint)");
      }
      thread = Thread.ofVirtual().start(this::write);
    }

    private void write() {
      long id = 0;
      while (!Thread.currentThread().isInterrupted()) {
        try (Connection connection = DriverManager.getConnection(url);
            Statement statement = connection.createStatement()) {
          while (!Thread.currentThread().isInterrupted()) {
            id++;
            statement.execute("insert into written values (" + id + ")");
            acknowledged.add(id);
            Thread.sleep(10);
          }
        } catch (SQLException next) {
          // The next connection goes to the new primary.
          LockSupport.parkNanos(Duration.ofMillis(100).toNanos());
        } catch (InterruptedException stopped) {
          return;
        }
      }
    }

    /**
     * For a second only the primary has what is written: its standby connects at once after the
     * first time, and waits five seconds after the next (PostgreSQL manual, {@code
     * wal_retrieve_retry_interval}).
     */
    void cutReplication() throws SQLException, InterruptedException {
      try (Connection connection = DriverManager.getConnection(url);
          Statement statement = connection.createStatement()) {
        for (int time = 0; time < 10; time++) {
          statement.execute("select pg_terminate_backend(pid) from pg_stat_replication");
          Thread.sleep(200);
        }
      }
    }

    /** What was acknowledged and is not with whoever takes writes. */
    Set<Long> missing() throws SQLException {
      Set<Long> missing = new HashSet<>(acknowledged);
      assertThat(missing).isNotEmpty();
      try (Connection connection = DriverManager.getConnection(url);
          Statement statement = connection.createStatement();
          ResultSet row = statement.executeQuery("select id from written")) {
        while (row.next()) {
          missing.remove(row.getLong(1));
        }
      }
      return missing;
    }

    @Override
    public void close() throws InterruptedException {
      thread.interrupt();
      thread.join();
    }
  }

  /** Looks who takes writes. */
  private static final class Writers implements AutoCloseable {
    private final List<String> servers;
    private final List<List<String>> together = new CopyOnWriteArrayList<>();
    private final Thread thread;

    Writers(PatroniHosts... clusters) {
      this.servers =
          Stream.of(clusters)
              .flatMap(cluster -> cluster.names().stream().map(cluster::server))
              .toList();
      this.thread = Thread.ofVirtual().start(this::look);
    }

    List<List<String>> together() {
      return together;
    }

    private void look() {
      while (!Thread.currentThread().isInterrupted()) {
        List<String> writing = servers.stream().filter(Writers::writes).toList();
        // The first may have stopped before the next began.
        if (writing.size() > 1 && writes(writing.getFirst())) {
          together.add(writing);
        }
      }
    }

    private static boolean writes(String server) {
      String url =
          "jdbc:postgresql://%s/postgres?user=postgres&password=x&connectTimeout=1&socketTimeout=1&loginTimeout=1";
      try (Connection connection = DriverManager.getConnection(url.formatted(server));
          Statement statement = connection.createStatement();
          ResultSet row = statement.executeQuery("select not pg_is_in_recovery()")) {
        return row.next() && row.getBoolean(1);
      } catch (SQLException away) {
        return false;
      }
    }

    @Override
    public void close() throws InterruptedException {
      thread.interrupt();
      thread.join();
    }
  }
}
