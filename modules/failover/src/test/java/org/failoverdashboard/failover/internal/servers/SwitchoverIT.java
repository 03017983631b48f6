package org.failoverdashboard.failover.internal.servers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.failoverdashboard.failover.internal.LabServers.awaitQueryResult;
import static org.failoverdashboard.failover.internal.LabServers.execute;
import static org.failoverdashboard.failover.internal.LabServers.queryValue;
import static org.failoverdashboard.fixtures.NodeFixtures.node;

import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Properties;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.common.time.SystemTime;
import org.failoverdashboard.core.api.PreFailoverTopology;
import org.failoverdashboard.core.api.SynchronousCommitConfig;
import org.failoverdashboard.core.domain.SwitchoverPlan;
import org.failoverdashboard.core.plan.Failover;
import org.failoverdashboard.core.plan.FailoverAdvisor;
import org.failoverdashboard.core.plan.FailoverClaim;
import org.failoverdashboard.core.plan.FailoverLog;
import org.failoverdashboard.core.plan.FailoverResult;
import org.failoverdashboard.core.plan.NodeOperations;
import org.failoverdashboard.core.plan.ParallelExecutor;
import org.failoverdashboard.core.plan.PauseLimit;
import org.failoverdashboard.core.plan.PrimaryShutdown;
import org.failoverdashboard.core.plan.SlotHandover;
import org.failoverdashboard.core.plan.StepTimeouts;
import org.failoverdashboard.core.plan.Switchover;
import org.failoverdashboard.core.plan.SwitchoverListener;
import org.failoverdashboard.core.plan.SwitchoverOptions;
import org.failoverdashboard.core.supervise.incidents.EventEmitter;
import org.failoverdashboard.core.supervise.incidents.OpenIncident;
import org.failoverdashboard.failover.internal.LabServers;
import org.failoverdashboard.fixtures.Eventually;
import org.failoverdashboard.fixtures.NodeFixtures;
import org.failoverdashboard.lab.LabCluster;
import org.failoverdashboard.lab.LabNode;
import org.failoverdashboard.lab.LabSpec;
import org.failoverdashboard.lab.SqlClient;
import org.failoverdashboard.lab.network.LinkFault;
import org.failoverdashboard.lab.writers.CommitGap;
import org.failoverdashboard.lab.writers.LabWriter;
import org.failoverdashboard.monitoring.api.observations.ReplayProgress;
import org.failoverdashboard.monitoring.api.observations.SynchronousSetting;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.failoverdashboard.regions.api.policy.Policy;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Switchovers of real servers, with a writer that is promised its rows, and one that insists. */
@Timeout(180)
@Tag("core")
class SwitchoverIT {
  private static final Duration WRITE_INTERVAL = Duration.ofMillis(5);
  private static final Duration TIMEOUT = Duration.ofSeconds(2);
  private static final Duration MAX_PAUSE = Duration.ofSeconds(12);
  private static final PrintStream OUT = new PrintStream(System.out, true, StandardCharsets.UTF_8);

  private final SystemTime time = new SystemTime();

  @TempDir private Path directory;

  @ParameterizedTest(name = "synchronous: {0}")
  @ValueSource(booleans = {true, false})
  void switchoverAndSwitchbackLoseNoAcknowledgedRows(boolean synchronous) throws Exception {
    try (LabCluster lab = startLab(synchronous);
        LabWriter writer = LabWriter.start(lab, WRITE_INTERVAL, TIMEOUT, time);
        Insisting insisting = new Insisting(lab)) {
      LabNode first = lab.nodes().get(0);
      LabNode second = lab.nodes().get(1);
      await(() -> writer.acknowledged().size() > 50 && insisting.acknowledgedIds.size() > 20);

      switchOver(lab, first, second, writer, insisting);
      assertThat(lab.rejoin(first.name(), second.name())).isTrue();
      int before = writer.acknowledged().size();
      await(() -> writer.acknowledged().size() > before + 50);
      switchOver(lab, second, first, writer, insisting);
    }
  }

  private void switchOver(
      LabCluster lab, LabNode from, LabNode to, LabWriter writer, Insisting insisting)
      throws Exception {
    long startNanos = time.nanoTime();
    FailoverResult end = runSwitchover(lab, from, to);
    double elapsedMillis = (time.nanoTime() - startNanos) / 1e6;

    assertThat(end)
        .isInstanceOfSatisfying(
            FailoverResult.Completed.class,
            completed -> assertThat(completed.primary().name()).isEqualTo(to.name()));
    await(() -> writer.latest().filter(row -> row.node().equals(to.name())).isPresent());
    CommitGap gap =
        writer.longestGapSince(startNanos - Duration.ofMillis(50).toNanos()).orElseThrow();
    OUT.printf(
        "switchover %s -> %s: took %.1f ms, writes were out for %.1f ms%n",
        from.name(), to.name(), elapsedMillis, gap.length().toNanos() / 1e6);
    assertThat(writer.lostRows(to)).isEmpty();
    assertThat(insisting.lostIds(to)).isEmpty();
    assertThat(queryValue(from, "show default_transaction_read_only")).isEqualTo("on");
    assertThat(queryValue(to, "show default_transaction_read_only")).isEqualTo("off");
    assertThat(queryValue(to, "show synchronous_standby_names")).doesNotContain("nobody");
  }

  @Test
  void keepsPrimaryWhenNoStandbyCanCatchUp() throws Exception {
    try (LabCluster lab = startLab(false);
        LabWriter writer = LabWriter.start(lab, WRITE_INTERVAL, TIMEOUT, time)) {
      LabNode primary = lab.nodes().get(0);
      LabNode target = lab.nodes().get(1);
      await(() -> writer.acknowledged().size() > 20);
      String names = queryValue(primary, "show synchronous_standby_names");
      primary.replicationProxy().fault(target.name(), LinkFault.SILENT);
      primary.replicationProxy().fault(lab.nodes().get(2).name(), LinkFault.SILENT);
      int before = writer.acknowledged().size();
      await(() -> writer.acknowledged().size() > before + 5);

      FailoverResult end = runSwitchover(lab, primary, target);

      assertThat(end)
          .isInstanceOfSatisfying(
              FailoverResult.Abandoned.class,
              abandoned -> assertThat(abandoned.rule()).isEqualTo("target-behind"));
      primary.replicationProxy().heal();
      int after = writer.acknowledged().size();
      await(() -> writer.acknowledged().size() > after + 20);
      assertThat(writer.latest().orElseThrow().node()).isEqualTo(primary.name());
      assertThat(writer.lostRows(primary)).isEmpty();
      assertThat(queryValue(primary, "show synchronous_standby_names")).isEqualTo(names);
      assertThat(queryValue(primary, "show default_transaction_read_only")).isEqualTo("off");
      assertThat(target.isPrimary()).isFalse();
    }
  }

  @Test
  void rollsBackWithinThePauseLimitIfTheBacklogGrowsAfterThePreparation() throws Exception {
    assertThat(switchOverWithLateBacklog(false, 12))
        .isInstanceOfSatisfying(
            FailoverResult.Abandoned.class, it -> assertThat(it.rule()).isEqualTo("long-pause"));
  }

  @Test
  void completesWithinThePauseLimitIfTheBacklogFits() throws Exception {
    assertThat(switchOverWithLateBacklog(true, 1)).isInstanceOf(FailoverResult.Completed.class);
  }

  /**
   * Slows the links to 400 kB/s and adds WAL just before writes stop. Checks the client's pause.
   */
  private FailoverResult switchOverWithLateBacklog(boolean synchronous, int megabytes)
      throws Exception {
    try (LabCluster lab = startLab(synchronous);
        LabWriter writer = LabWriter.start(lab, WRITE_INTERVAL, TIMEOUT, time)) {
      LabNode primary = lab.nodes().get(0);
      LabNode target = lab.nodes().get(1);
      await(() -> writer.acknowledged().size() > 20);
      SwitchoverOptions.Environment burst =
          new SwitchoverOptions.Environment() {
            @Override
            public void pauseClients() {
              primary.replicationProxy().fault(LinkFault.throttled(400_000));
              assertThatCode(() ->
                      execute(
                          primary,
                          "set synchronous_commit = local; select pg_logical_emit_message(true, 'load', repeat('x', %d))"
                              .formatted(megabytes << 20)))
                  .doesNotThrowAnyException();
            }
          };

      FailoverResult result =
          runSwitchover(lab, primary, target, PauseLimit.of(MAX_PAUSE), burst, synchronous);

      int before = writer.acknowledged().size();
      await(() -> writer.acknowledged().size() > before + 20);
      Duration pause = writer.longestGap().orElseThrow().length();
      OUT.printf("backlog of %d MB: writes paused for %d ms%n", megabytes, pause.toMillis());
      assertThat(pause).isLessThan(MAX_PAUSE);
      assertThat(writer.lostRows(result instanceof FailoverResult.Completed ? target : primary))
          .isEmpty();
      primary.replicationProxy().heal();
      return result;
    }
  }

  @Test
  void targetCatchesUpThroughAnotherStandbyWhenItsOwnLinkStalls() throws Exception {
    try (LabCluster lab = startLab(true);
        LabWriter writer = LabWriter.start(lab, WRITE_INTERVAL, TIMEOUT, time)) {
      LabNode primary = lab.nodes().get(0);
      LabNode target = lab.nodes().get(1);
      primary.replicationProxy().fault(target.name(), LinkFault.SILENT);
      int before = writer.acknowledged().size();
      await(() -> writer.acknowledged().size() > before + 20);

      assertThat(runSwitchover(lab, primary, target)).isInstanceOf(FailoverResult.Completed.class);

      await(() -> writer.latest().filter(row -> row.node().equals(target.name())).isPresent());
      assertThat(writer.lostRows(target)).isEmpty();
    }
  }

  @Test
  void sessionsSurviveWhenTheOtherStandbyCannotConnectToTheTarget() throws Exception {
    try (LabCluster lab = startLab(true);
        Connection session =
            lab.nodes()
                .getFirst()
                .server()
                .connect("postgres", "writer", lab.writer().password())) {
      LabNode primary = lab.nodes().get(0);
      LabNode target = lab.nodes().get(1);
      LabNode otherStandby = lab.nodes().get(2);
      target.replicationProxy().fault(otherStandby.name(), LinkFault.SILENT);

      assertThat(runSwitchover(lab, primary, target))
          .isInstanceOfSatisfying(
              FailoverResult.Abandoned.class,
              it ->
                  assertThat(it.reason())
                      .containsSubsequence(
                          otherStandby.name() + " could not open",
                          "replication connection to " + target.name()));

      assertThat(session.isValid(5)).isTrue();
      await(() -> otherStandby.streamsFrom(primary));
    }
  }

  /** Its receiver outlives the cut, and it turns towards the new primary once the report ended. */
  @Test
  void longQueryOnOtherStandbyDoesNotBlockWrites() throws Exception {
    try (LabCluster lab = startLab(true);
        LabWriter writer = LabWriter.start(lab, WRITE_INTERVAL, TIMEOUT, time)) {
      LabNode first = lab.nodes().get(0);
      LabNode second = lab.nodes().get(1);
      LabNode otherStandby = lab.nodes().get(2);
      await(() -> writer.acknowledged().size() > 20);
      execute(
          otherStandby,
          "alter system set max_standby_streaming_delay = -1",
          "select pg_reload_conf()");
      awaitQueryResult(otherStandby, "show max_standby_streaming_delay", "-1");
      execute(first, "create table seen as select 1 as i", "grant select on seen to writer");
      awaitQueryResult(
          otherStandby,
          "select count(*) from pg_class where relname = 'seen' and relacl is not null",
          "1");
      try (Connection report =
          otherStandby.server().connect("postgres", "writer", lab.writer().password())) {
        report.setAutoCommit(false);
        report.createStatement().execute("select * from seen");
        execute(first, "drop table seen");
        awaitQueryResult(
            otherStandby,
            "select %s ~ '%s'"
                .formatted(ReplayProgress.STARTUP_WAIT_SQL, ReplayProgress.CONFLICT_REGEX),
            "t");

        assertThat(runSwitchover(lab, first, second)).isInstanceOf(FailoverResult.Completed.class);

        await(() -> writer.latest().filter(row -> row.node().equals(second.name())).isPresent());
        assertThat(otherStandby.streamsFrom(second)).isTrue();
        assertThat(writer.lostRows(second)).isEmpty();
      }
    }
  }

  private LabCluster startLab(boolean synchronous) {
    Path labDirectory = directory.resolve("lab-" + synchronous);
    return LabCluster.start(
        synchronous
            ? LabSpec.synchronous("orders", labDirectory, "one", "two", "three")
            : LabSpec.asynchronous("catalog", labDirectory, "one", "two", "three"),
        time);
  }

  private FailoverResult runSwitchover(LabCluster lab, LabNode from, LabNode to)
      throws SQLException, InterruptedException {
    return runSwitchover(
        lab, from, to, PauseLimit.DEFAULT, SwitchoverOptions.Environment.NONE, false);
  }

  /**
   * Includes the steps for long links.
   *
   * @param lateFollowers whether the other standbys can move only after writes have stopped
   */
  private FailoverResult runSwitchover(
      LabCluster lab,
      LabNode from,
      LabNode to,
      PauseLimit pauseLimit,
      SwitchoverOptions.Environment environment,
      boolean lateFollowers)
      throws SQLException, InterruptedException {
    Node primary = node(from);
    Cluster cluster =
        NodeFixtures.cluster(new ClusterId(new UUID(0, 1)), lab, Policy.FASTEST, from);
    int timeline =
        Integer.parseInt(queryValue(from, "select timeline_id from pg_control_checkpoint()"));
    PreFailoverTopology preFailoverTopology =
        new PreFailoverTopology(
            cluster,
            primary.id(),
            Lsn.ZERO,
            timeline,
            new SynchronousCommitConfig(
                queryValue(from, "show synchronous_standby_names"), "on", List.of()),
            false,
            null);
    FailoverClaim claim =
        new FailoverClaim(new UUID(0, 7), new UUID(0, 8), 2, preFailoverTopology, 1, node(to).id());
    NodeOperations nodeOperations =
        NodeOperationsFixture.create(new Connections(lab, cluster.nodes()), time);
    ParallelExecutor parallelExecutor = new VirtualThreadExecutor(Thread.ofVirtual().factory());
    EventEmitter emitter =
        new EventEmitter(event -> OUT.println(event.reason()), UUID::randomUUID, time);
    SwitchoverListener report =
        new OpenIncident(
                claim.incident(), "", "", "", OptionalLong.empty(), Actor.rule("test"), emitter)
            .report("", 0);
    Failover failover =
        new Failover(
            claim,
            nodeOperations,
            FailoverLog.NONE,
            parallelExecutor,
            report,
            FailoverAdvisor.NONE,
            time,
            StepTimeouts.DEFAULT);
    List<Node> standbys = preFailoverTopology.standbys();
    List<Node> followers = standbys.stream().filter(it -> !it.equals(node(to))).toList();
    int needed = SynchronousSetting.of(preFailoverTopology.waited().standbyNames()).needed();
    SwitchoverPlan plan =
        new SwitchoverPlan(
            node(to),
            followers,
            List.of(),
            standbys,
            standbys,
            new SwitchoverPlan.Quorum(needed, lateFollowers ? followers : standbys),
            new SwitchoverPlan.Quorum(needed, followers));
    return new Switchover(claim, node(to), nodeOperations, report, failover, time)
        .begin(
            new SwitchoverOptions(
                plan,
                Set.of(),
                pauseLimit,
                needed > 0,
                SlotHandover.NONE,
                PrimaryShutdown.NONE,
                environment));
  }

  private void await(java.util.function.BooleanSupplier condition) {
    Eventually.holds("what the test asks for", Duration.ofSeconds(30), condition::getAsBoolean);
  }

  /**
   * A client that keeps trying to write. It overrides read-only mode and reconnects as soon as its
   * session is terminated.
   */
  private static final class Insisting implements AutoCloseable {
    final List<Long> acknowledgedIds = Collections.synchronizedList(new ArrayList<>());
    private final LabCluster lab;
    private final Thread thread;
    private volatile boolean closed;
    private long id = -1;

    Insisting(LabCluster lab) {
      this.lab = lab;
      this.thread = Thread.ofVirtual().start(this::run);
    }

    private void run() {
      while (!closed) {
        for (LabNode node : lab.nodes()) {
          writeTo(node);
        }
        LockSupport.parkNanos(Duration.ofMillis(2).toNanos());
      }
    }

    private void writeTo(LabNode node) {
      Properties properties = new Properties();
      properties.setProperty("user", lab.writer().user());
      properties.setProperty("password", lab.writer().password());
      properties.setProperty("socketTimeout", "2");
      String url = "jdbc:postgresql://" + node.address() + "/" + lab.writer().database();
      try (Connection connection = DriverManager.getConnection(url, properties);
          Statement statement = connection.createStatement()) {
        statement.execute("set session characteristics as transaction read write");
        while (!closed) {
          id--;
          statement.clearWarnings();
          statement.executeUpdate("insert into ticks (id, at) values (" + id + ", now())");
          if (statement.getWarnings() == null) {
            acknowledgedIds.add(id);
          }
        }
      } catch (SQLException ignored) {
        // Ended, read-only, or a standby: the next one, or the same once more.
      }
    }

    /** Those acknowledged so far that are not on the node. */
    List<Long> lostIds(LabNode node) throws SQLException {
      List<Long> expectedIds = List.copyOf(acknowledgedIds);
      Set<Long> storedIds =
          Set.copyOf(
              SqlClient.on(node.server(), "app").numbers("select id from ticks where id < 0"));
      return expectedIds.stream().filter(row -> !storedIds.contains(row)).toList();
    }

    @Override
    public void close() throws InterruptedException {
      closed = true;
      thread.join();
    }
  }

  /** Keeps one connection open for each node, as an instance does. */
  private static final class Connections extends LabServers.Connections {
    private final Map<NodeId, Connection> openConnections = new ConcurrentHashMap<>();
    private final Map<NodeId, ReentrantLock> locks = new ConcurrentHashMap<>();

    /** Opens the connections in advance, as an instance does. */
    Connections(LabCluster lab, Collection<Node> nodes) throws SQLException {
      super(lab.dashboardRole().user(), lab.dashboardRole().password());
      for (Node node : nodes) {
        with(node, TIMEOUT, connection -> connection.isValid(1));
      }
    }

    @Override
    public <T> T with(Node node, Duration timeout, Work<T> work) throws SQLException {
      ReentrantLock lock = locks.computeIfAbsent(node.id(), id -> new ReentrantLock());
      lock.lock();
      try {
        Connection connection = openConnections.get(node.id());
        if (connection == null || connection.isClosed()) {
          connection = connect(node);
          openConnections.put(node.id(), connection);
        }
        connection.setNetworkTimeout(Runnable::run, Math.toIntExact(timeout.toMillis()));
        return work.on(connection);
      } finally {
        lock.unlock();
      }
    }
  }
}
