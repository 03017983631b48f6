package org.failoverdashboard.faults;

import static java.util.function.Predicate.not;
import static org.assertj.core.api.Assertions.assertThat;
import static org.failoverdashboard.faults.LabInstance.ADMIN;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.common.network.HostPort;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.common.time.SystemTime;
import org.failoverdashboard.core.api.DecisionOutcome;
import org.failoverdashboard.core.api.Finding;
import org.failoverdashboard.failover.api.Operation;
import org.failoverdashboard.failover.api.OperationService.Request;
import org.failoverdashboard.fixtures.Eventually;
import org.failoverdashboard.fixtures.NodeFixtures;
import org.failoverdashboard.lab.SqlClient;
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
@Timeout(480)
@Tag("managers")
@Tag("fault")
class PatroniIT {
  private static final String CLUSTER = "lab";
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final String PUBLISHED_CLUSTERS_SQL =
      "select name from cluster where primary_node is not null and name = ?";
  private static final String DEMOTED_OPERATION_SQL =
      "select id::text from operation where ended_at is null and step = 'DEMOTED'";

  @TempDir private Path directory;
  private final SystemTime time = new SystemTime();
  private final List<DomainEvent> events = new CopyOnWriteArrayList<>();

  @BeforeEach
  void requirePatroniInstalled() {
    assertTrue(
        PatroniHosts.isInstalled(), "apt-get install patroni etcd-server python3-etcd postgresql");
  }

  @Test
  @Tag("smoke")
  void followsPatroniDecisionsAndDelegatesOperations()
      throws IOException, InterruptedException, SQLException {
    try (PatroniHosts hosts = new PatroniHosts(directory, "n1", "n2", "n3");
        LabControlDatabase controlDatabase = new LabControlDatabase(directory.resolve("room"))) {
      hosts.awaitReplication();
      declareCluster(controlDatabase, CLUSTER, hosts);
      try (LabInstance labInstance = startInstance(controlDatabase, hosts).start();
          Writer writer = new Writer(PatroniHosts.jdbcUrl(hosts))) {
        await("it is found", () -> hasFinding(labInstance, "patroni-undeclared"));
        controlDatabase.execute(
            "update cluster set patroni = ?, version = version + 1", hosts.apiUrlTemplate());
        await("it takes orders", () -> hasFinding(labInstance, "patroni"));

        verifySwitchover(labInstance, controlDatabase, hosts);
        verifyRestart(controlDatabase, hosts);
        assertThat(writer.missingIds()).isEmpty();

        hosts.sendRequest("n1", "PATCH", "/config", "{\"synchronous_mode\": true}");
        await("a synchronous standby", () -> hosts.synchronousStandby().isPresent());
        verifyHostLoss(controlDatabase, hosts);
        assertThat(writer.missingIds()).as("after its host was lost").isEmpty();
        verifyLeaderPartition(controlDatabase, hosts);
        assertThat(writer.missingIds()).as("after the network was parted").isEmpty();
        verifyManualFailover(labInstance, controlDatabase, hosts);
        assertThat(writer.missingIds()).as("after an ordered failover").isEmpty();
        verifyPause(labInstance, hosts);

        assertThat(controlDatabase.queryText("select count(*)::text from failover")).isEqualTo("0");
        assertThat(events)
            .extracting(DomainEvent::type)
            .doesNotContain("cluster.stray_primary_fenced", "failover.step_intended");
      }
    }
  }

  /** The primary's host is permanently lost, so its final WAL position is unknown. */
  @Test
  void followsPatroniPromotionOfLaggingStandby()
      throws IOException, InterruptedException, SQLException {
    try (PatroniHosts hosts = new PatroniHosts(directory, "n1", "n2");
        LabControlDatabase controlDatabase = new LabControlDatabase(directory.resolve("room"))) {
      hosts.awaitReplication();
      declareWithApi(controlDatabase, CLUSTER, hosts);
      try (LabInstance labInstance = startInstance(controlDatabase, hosts).start();
          Writer writer = new Writer(PatroniHosts.jdbcUrl(hosts))) {
        String failedLeader = hosts.runningMembers().getFirst();
        String candidate = hosts.runningMembers().getLast();
        await("it is found", () -> hasFinding(labInstance, "patroni"));
        await(
            "it is published",
            () -> controlDatabase.publishedPrimary(CLUSTER).equals(failedLeader));

        writer.cutReplication();
        hosts.kill(failedLeader);

        await(
            "the other one is published",
            () -> controlDatabase.publishedPrimary(CLUSTER).equals(candidate));
        assertThat(writer.missingIds()).as("what it lacks").isNotEmpty();
        assertThat(controlDatabase.queryText("select count(*)::text from failover")).isEqualTo("0");
      }
    }
  }

  /** Switches over and back. The instance that starts the switch back is killed midway. */
  @Test
  void primaryAndStandbyClustersSwapRoles() throws IOException, InterruptedException, SQLException {
    Path eastDirectory = Files.createDirectory(directory.resolve("east"));
    Path westDirectory = Files.createDirectory(directory.resolve("west"));
    try (PatroniHosts mainCluster = new PatroniHosts(eastDirectory, "n1", "n2");
        LabControlDatabase controlDatabase = new LabControlDatabase(directory.resolve("room"))) {
      mainCluster.awaitReplication();
      String leader = mainCluster.runningMembers().getFirst();
      mainCluster.sendRequest(
          leader, "PATCH", "/config", "{\"slots\": {\"away\": {\"type\": \"physical\"}}}");
      Map<String, Object> standbyClusterConfig =
          Map.of(
              "host",
              PatroniHosts.host(leader),
              "port",
              mainCluster.port(),
              "primary_slot_name",
              "away");
      try (PatroniHosts standby =
          new PatroniHosts(westDirectory, standbyClusterConfig, "w4", "w5")) {
        standby.awaitReplication();
        declareWithApi(controlDatabase, CLUSTER, mainCluster);
        declareWithApi(controlDatabase, "west", standby);
        LabInstanceSettings first = settings("first", controlDatabase, mainCluster, standby);
        try (ChildInstance child = new ChildInstance(first, () -> {}, directory);
            LabInstance labInstance = startInstance(controlDatabase, mainCluster, standby)) {
          await(
              "it leads", () -> !controlDatabase.queryTexts("select holder from lease").isEmpty());
          labInstance.start();
          awaitPublished(controlDatabase, CLUSTER);
          try (Writer writer = new Writer(PatroniHosts.jdbcUrl(mainCluster, standby));
              Writers writers = new Writers(mainCluster, standby)) {
            swapClusterRoles(labInstance, CLUSTER, "west", () -> {});
            assertThat(mainCluster.isStandbyCluster()).isTrue();
            assertThat(controlDatabase.queryTexts(PUBLISHED_CLUSTERS_SQL, CLUSTER))
                .as("who is led there")
                .isEmpty();
            await(
                "it misses no primary",
                () -> labInstance.view(CLUSTER).diagnosis().kind() == Kind.FOLLOWING);
            assertThat(controlDatabase.publishedPrimary("west"))
                .isEqualTo(standby.runningMembers().getFirst());
            assertThat(writer.missingIds()).as("after it was moved").isEmpty();

            swapClusterRoles(
                labInstance,
                "west",
                CLUSTER,
                () -> {
                  await(
                      "the middle",
                      () -> !controlDatabase.queryTexts(DEMOTED_OPERATION_SQL).isEmpty());
                  child.kill();
                });
            assertThat(standby.isStandbyCluster()).isTrue();
            assertThat(controlDatabase.publishedPrimary(CLUSTER))
                .isEqualTo(mainCluster.runningMembers().getFirst());
            assertThat(writer.missingIds()).as("after it returned").isEmpty();
            assertThat(writers.concurrentPrimaries())
                .as("nodes that accepted writes at the same time")
                .isEmpty();
          }
        }
      }
    }
  }

  /** Patroni 4.1 passes the leader key to a replica if a WAL sender delays the shutdown. */
  @Test
  void clusterSwitchoverSurvivesASlowShutdown() throws Exception {
    try (PatroniHosts mainCluster =
            new PatroniHosts(Files.createDirectory(directory.resolve("east")), "n1", "n2");
        LabControlDatabase control = new LabControlDatabase(directory.resolve("control"))) {
      mainCluster.awaitReplication();
      String leader = mainCluster.runningMembers().getFirst();
      Map<String, Object> upstream =
          Map.of("host", PatroniHosts.host(leader), "port", mainCluster.port());
      try (PatroniHosts standby =
              new PatroniHosts(Files.createDirectory(directory.resolve("west")), upstream, "w4");
          LabInstance instance = startInstance(control, mainCluster, standby)) {
        await(
            "replication",
            () ->
                standby.query("w4", "select status from pg_stat_wal_receiver").equals("streaming"));
        declareWithApi(control, CLUSTER, mainCluster);
        declareWithApi(control, "west", standby);
        instance.start();
        awaitPublished(control, CLUSTER);
        try (Writer writer = new Writer(PatroniHosts.jdbcUrl(mainCluster, standby))) {
          Runnable resume = standby.suspend("w4", "walreceiver");
          swapClusterRoles(
              instance,
              CLUSTER,
              "west",
              () -> {
                await(
                    "a standby leader",
                    () ->
                        mainCluster.runningMembers().stream()
                            .limit(1)
                            .anyMatch(it ->
                                mainCluster.query(it, "select pg_is_in_recovery()").equals("t")));
                resume.run();
              });

          assertThat(control.publishedPrimary("west")).isEqualTo("w4");
          assertThat(writer.missingIds()).isEmpty();
        }
      }
    }
  }

  /** Patroni responds with "status unknown" after 20 s, while it still waits for the checkpoint. */
  @Test
  void switchoverSurvivesASlowCheckpoint() throws Exception {
    try (PatroniHosts hosts = new PatroniHosts(directory, "n1", "n2");
        LabControlDatabase control = new LabControlDatabase(directory.resolve("control"));
        LabInstance instance = startInstance(control, hosts)) {
      hosts.awaitReplication();
      declareWithApi(control, CLUSTER, hosts);
      instance.start();
      awaitPublished(control, CLUSTER);
      String target = hosts.runningMembers().getLast();
      Runnable resume = hosts.suspend(hosts.runningMembers().getFirst(), "checkpointer");

      swapClusterRoles(
          instance,
          CLUSTER,
          target,
          () -> CompletableFuture.delayedExecutor(30, TimeUnit.SECONDS).execute(resume));

      assertThat(control.publishedPrimary(CLUSTER)).isEqualTo(target);
      assertThat(control.queryText("select outcome from operation")).contains("status unknown");
    }
  }

  /** By hand, as docs/operations/clusters.md has it. */
  @Test
  void publishesStandbyClusterAfterItReplacesFailedCluster()
      throws IOException, InterruptedException, SQLException {
    Path eastDirectory = Files.createDirectory(directory.resolve("east"));
    Path westDirectory = Files.createDirectory(directory.resolve("west"));
    try (PatroniHosts mainCluster = new PatroniHosts(eastDirectory, "n1");
        LabControlDatabase controlDatabase = new LabControlDatabase(directory.resolve("room"))) {
      mainCluster.awaitReplication();
      Map<String, Object> standbyClusterConfig =
          Map.of("host", PatroniHosts.host("n1"), "port", mainCluster.port());
      try (PatroniHosts standby = new PatroniHosts(westDirectory, standbyClusterConfig, "w4");
          LabInstance labInstance = startInstance(controlDatabase, mainCluster, standby)) {
        standby.awaitReplication();
        declareWithApi(controlDatabase, CLUSTER, mainCluster);
        declareWithApi(controlDatabase, "west", standby);
        labInstance.start();
        awaitPublished(controlDatabase, CLUSTER);
        mainCluster.kill("n1");
        mainCluster.kill("etcd");

        standby.editConfig("standby_cluster=null");
        awaitPublished(controlDatabase, "west");

        mainCluster.startEtcd();
        mainCluster.editConfig(
            "standby_cluster.host=" + PatroniHosts.host("w4"),
            "standby_cluster.port=" + standby.port());
        mainCluster.start("n1");
        await("the old one follows", mainCluster::isStandbyCluster);
        await(
            "it misses no primary",
            () -> labInstance.view(CLUSTER).diagnosis().kind() == Kind.FOLLOWING);
        await(
            "no clients are routed there",
            () -> controlDatabase.queryTexts(PUBLISHED_CLUSTERS_SQL, CLUSTER).isEmpty());
        assertThat(controlDatabase.publishedPrimary("west")).isEqualTo("w4");
      }
    }
  }

  private void swapClusterRoles(
      LabInstance labInstance, String from, String to, Runnable concurrentAction) {
    Request request = new Request(from, Operation.Kind.SWITCHOVER, to, List.of(), "a new region");
    await(
        "it is possible",
        () ->
            labInstance.operationService().dryRun(request, ADMIN).outcome()
                == DecisionOutcome.SWITCH_OVER);
    UUID id = labInstance.operationService().submit(request, ADMIN, null);
    concurrentAction.run();
    awaitCompleted(labInstance, id);
  }

  private void verifySwitchover(
      LabInstance labInstance, LabControlDatabase controlDatabase, PatroniHosts hosts) {
    String from = hosts.runningMembers().getFirst();
    String to = hosts.runningMembers().getLast();
    await("it is published", () -> controlDatabase.publishedPrimary(CLUSTER).equals(from));
    Request request =
        new Request(CLUSTER, Operation.Kind.SWITCHOVER, to, List.of(), "a new kernel");

    assertThat(labInstance.operationService().dryRun(request, ADMIN).outcome())
        .isEqualTo(DecisionOutcome.SWITCH_OVER);
    assertThat(hosts.runningMembers().getFirst()).as("a dry run has no effect").isEqualTo(from);

    UUID id = labInstance.operationService().submit(request, ADMIN, null);
    awaitCompleted(labInstance, id);
    assertThat(labInstance.operation(id).outcome()).contains("Successfully switched over to");
    assertThat(hosts.runningMembers().getFirst()).isEqualTo(to);
    assertThat(controlDatabase.publishedPrimary(CLUSTER)).isEqualTo(to);
    assertThat(events.stream().filter(it -> it.incident() != null).map(DomainEvent::type))
        .containsSubsequence(
            "incident.ordered",
            "incident.quiesced",
            "incident.promoted",
            "incident.writable",
            "incident.published",
            "incident.streaming_again");
  }

  /** As {@code patronictl restart} asks for it. */
  private void verifyRestart(LabControlDatabase controlDatabase, PatroniHosts hosts)
      throws IOException, InterruptedException {
    String leader = hosts.runningMembers().getFirst();
    hosts.sendRequest(leader, "POST", "/restart", "{}");
    hosts.awaitReplication();
    assertThat(hosts.runningMembers().getFirst()).isEqualTo(leader);
    assertThat(controlDatabase.publishedPrimary(CLUSTER)).isEqualTo(leader);
  }

  private void verifyHostLoss(LabControlDatabase controlDatabase, PatroniHosts hosts)
      throws IOException {
    String failedLeader = hosts.runningMembers().getFirst();
    hosts.kill(failedLeader);
    await(
        "the next one is published",
        () ->
            !controlDatabase.publishedPrimary(CLUSTER).equals(failedLeader)
                && hosts.runningMembers().contains(controlDatabase.publishedPrimary(CLUSTER)));
    assertThat(controlDatabase.publishedPrimary(CLUSTER))
        .isEqualTo(hosts.runningMembers().getFirst());
    hosts.start(failedLeader);
    hosts.awaitReplication();
  }

  /** The Patroni leader cannot renew its lock in etcd, but clients still reach it. */
  private void verifyLeaderPartition(LabControlDatabase controlDatabase, PatroniHosts hosts) {
    // In its synchronous mode Patroni promotes no other.
    await("a synchronous standby", () -> hosts.synchronousStandby().isPresent());
    String isolatedLeader = hosts.runningMembers().getFirst();
    hosts.setEtcdLinkFault(isolatedLeader, LinkFault.SILENT);
    await(
        "Patroni promotes another",
        () -> hosts.runningMembers().stream().limit(1).anyMatch(not(isolatedLeader::equals)));
    await(
        "another one is published",
        () -> !controlDatabase.publishedPrimary(CLUSTER).equals(isolatedLeader));
    hosts.setEtcdLinkFault(isolatedLeader, LinkFault.NONE);
    hosts.awaitReplication();
    assertThat(controlDatabase.publishedPrimary(CLUSTER))
        .isEqualTo(hosts.runningMembers().getFirst());
    await("a synchronous standby", () -> hosts.synchronousStandby().isPresent());
  }

  /** Before it would do so by itself, which takes it 20 s here. */
  private void verifyManualFailover(
      LabInstance labInstance, LabControlDatabase controlDatabase, PatroniHosts hosts)
      throws IOException {
    String failedLeader = hosts.runningMembers().getFirst();
    String candidate = hosts.synchronousStandby().orElseThrow();
    hosts.kill(failedLeader);
    await("it is seen", () -> labInstance.view(CLUSTER).diagnosis().kind().primaryLost());
    Request request =
        new Request(CLUSTER, Operation.Kind.FAILOVER, candidate, List.of(), "no power");

    UUID id = labInstance.operationService().submit(request, ADMIN, null);
    awaitCompleted(labInstance, id);
    assertThat(controlDatabase.publishedPrimary(CLUSTER)).isEqualTo(candidate);
    hosts.start(failedLeader);
    hosts.awaitReplication();
  }

  private void verifyPause(LabInstance labInstance, PatroniHosts hosts)
      throws InterruptedException {
    labInstance.pause(CLUSTER, true);
    assertThat(hosts.isPaused()).isTrue();
    labInstance.pause(CLUSTER, false);
    assertThat(hosts.isPaused()).isFalse();
  }

  private void awaitCompleted(LabInstance instance, UUID id) {
    await("its end", () -> instance.operation(id).endedAt() != null);
    Operation operation = instance.operation(id);
    assertThat(operation.state()).as(operation.outcome()).isEqualTo(Operation.State.COMPLETED);
  }

  private static boolean hasFinding(LabInstance labInstance, String checkName) {
    return labInstance.readinessService().latest(new ClusterId(NodeFixtures.id(CLUSTER))).stream()
        .flatMap(it -> it.findings().stream())
        .map(Finding::check)
        .anyMatch(checkName::equals);
  }

  private static void declareWithApi(LabControlDatabase control, String name, PatroniHosts hosts) {
    declareCluster(control, name, hosts);
    control.execute("update cluster set patroni = ? where name = ?", hosts.apiUrlTemplate(), name);
  }

  private static void declareCluster(
      LabControlDatabase controlDatabase, String cluster, PatroniHosts hosts) {
    controlDatabase.execute(
        "insert into region values ('eu', 'eu', 0, 0, 'eu') on conflict do nothing");
    controlDatabase.execute(
        "insert into cluster (id, name, policy, term) values (?, ?, '{}', 1)",
        NodeFixtures.id(cluster),
        cluster);
    for (String name : hosts.names()) {
      controlDatabase.execute(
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

  private LabInstance startInstance(LabControlDatabase controlDatabase, PatroniHosts... hosts) {
    return new LabInstance(settings("one", controlDatabase, hosts), time, events::add);
  }

  private static LabInstanceSettings settings(
      String instanceName, LabControlDatabase controlDatabase, PatroniHosts... clusters) {
    Map<String, HostPort> nodeAddresses = new HashMap<>();
    for (PatroniHosts hosts : clusters) {
      hosts
          .names()
          .forEach(
              name -> nodeAddresses.put(name, new HostPort(PatroniHosts.host(name), hosts.port())));
    }
    Credentials credentials = new Credentials("postgres", "x", "postgres");
    return new LabInstanceSettings(
        instanceName, controlDatabase.server().address(), nodeAddresses, credentials);
  }

  private void awaitPublished(LabControlDatabase control, String name) {
    await(
        name + " is published", () -> !control.queryTexts(PUBLISHED_CLUSTERS_SQL, name).isEmpty());
  }

  private void await(String description, BooleanSupplier condition) {
    Eventually.holds(description, TIMEOUT, condition::getAsBoolean);
  }

  /** A client that connects to the node that accepts writes. */
  private static final class Writer implements AutoCloseable {
    private final String url;
    private final SqlClient sql;
    private final Set<Long> acknowledgedIds = ConcurrentHashMap.newKeySet();
    private final Thread thread;

    Writer(String url) {
      this.url = url;
      sql = new SqlClient(() -> DriverManager.getConnection(url));
      sql.execute("create table written (id bigint)");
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
            acknowledgedIds.add(id);
            Thread.sleep(10);
          }
        } catch (SQLException next) {
          // The next connection goes to the new primary.
          LockSupport.parkNanos(Duration.ofMillis(100).toNanos());
        } catch (InterruptedException interrupted) {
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

    /** Returns the acknowledged IDs that are missing on the writable node. */
    Set<Long> missingIds() {
      Set<Long> missingIds = new HashSet<>(acknowledgedIds);
      assertThat(missingIds).isNotEmpty();
      sql.numbers("select id from written").forEach(missingIds::remove);
      return missingIds;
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
    private final List<List<String>> concurrentPrimaries = new CopyOnWriteArrayList<>();
    private final Thread thread;

    Writers(PatroniHosts... clusters) {
      this.servers =
          Stream.of(clusters)
              .flatMap(cluster -> cluster.names().stream().map(cluster::serverAddress))
              .toList();
      this.thread = Thread.ofVirtual().start(this::pollServers);
    }

    List<List<String>> concurrentPrimaries() {
      return concurrentPrimaries;
    }

    private void pollServers() {
      while (!Thread.currentThread().isInterrupted()) {
        List<String> writableServers = servers.stream().filter(Writers::isWritable).toList();
        // The first may have stopped before the next began.
        if (writableServers.size() > 1 && isWritable(writableServers.getFirst())) {
          concurrentPrimaries.add(writableServers);
        }
      }
    }

    private static boolean isWritable(String server) {
      String url =
          "jdbc:postgresql://%s/postgres?user=postgres&password=x&connectTimeout=1&socketTimeout=1&loginTimeout=1";
      try (Connection connection = DriverManager.getConnection(url.formatted(server))) {
        return Sql.one(connection, "select not pg_is_in_recovery()", row -> row.getBoolean(1));
      } catch (SQLException unavailable) {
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
