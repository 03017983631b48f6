package org.failoverdashboard.failover.internal.servers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.failoverdashboard.failover.internal.LabServers.execute;
import static org.failoverdashboard.failover.internal.LabServers.queryValue;
import static org.failoverdashboard.fixtures.NodeFixtures.node;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.UUID;
import java.util.concurrent.BrokenBarrierException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.core.api.Readiness;
import org.failoverdashboard.core.supervise.PreflightChecks;
import org.failoverdashboard.core.supervise.incidents.EventEmitter;
import org.failoverdashboard.embedded.Signal;
import org.failoverdashboard.failover.internal.Clusters;
import org.failoverdashboard.failover.internal.FakeLeaderInstance;
import org.failoverdashboard.failover.internal.LabServers;
import org.failoverdashboard.failover.internal.PassingTime;
import org.failoverdashboard.fixtures.NodeFixtures;
import org.failoverdashboard.fixtures.PostgresInstallations;
import org.failoverdashboard.monitoring.api.observations.ClusterObserved;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.monitoring.api.observations.WriteCheck;
import org.failoverdashboard.monitoring.api.sql.NodeConnections;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests what is reported about a former primary that keeps running beside the new one. */
@Tag("operations")
final class FenceMonitorIT extends OldPrimary {
  private final AtomicBoolean leading = new AtomicBoolean(true);
  private final PassingTime clock = new PassingTime();

  /** It waits within the statement, whose timeout ends that with a warning and success. */
  @Test
  void timeoutDoesNotAcknowledgePreparedTransaction() throws Exception {
    isAcknowledged("plain", "begin", "insert into t values (1)", "prepare transaction 'x'");
    servers.fencePermanently(node(oldPrimary));
    List<DomainEvent> events = new ArrayList<>();
    FenceMonitor monitor = fenceMonitor(new ArrayList<>(), events);
    monitor.reconcile();
    Properties properties = new Properties();
    properties.setProperty("socketTimeout", "10");
    try (Connection client = connect("plain", properties);
        Statement statement = client.createStatement();
        ExecutorService executor = Executors.newVirtualThreadPerTaskExecutor()) {
      statement.execute("set statement_timeout = '3s'");
      AtomicBoolean stopRequested = new AtomicBoolean();
      Future<?> monitorTask =
          executor.submit(() -> {
            while (!stopRequested.get()) {
              time.sleep(Duration.ofMillis(500));
              monitor.reconcile();
            }
            return null;
          });
      try {
        assertThatThrownBy(() -> statement.execute("commit prepared 'x'"))
            .isInstanceOf(SQLException.class);
      } finally {
        stopRequested.set(true);
      }
      monitorTask.get();
    }
    monitor.reconcile();
    assertThat(events)
        .singleElement()
        .satisfies(event ->
            assertThat(event.reason()).contains("tried to write there while next", "plain ("));
  }

  /** A role's timeout can expire between two checks, so the fence removes it from the catalog. */
  @Test
  void roleTimeoutDoesNotAcknowledgePreparedTransaction() throws Exception {
    isAcknowledged("plain", "begin", "insert into t values (1)", "prepare transaction 'y'");
    execute(oldPrimary, "alter role plain set statement_timeout = '100ms'");
    servers.fencePermanently(node(oldPrimary));
    Properties properties = new Properties();
    properties.setProperty("socketTimeout", "2");
    try (Connection client = connect("plain", properties);
        Statement statement = client.createStatement()) {
      assertThatThrownBy(() -> statement.execute("commit prepared 'y'"))
          .isInstanceOf(SQLException.class);
    }
  }

  /** The page would say that a write that insists is not acknowledged. */
  @Test
  void reportsCommitThatBypassedFence() throws Exception {
    servers.fencePermanently(node(oldPrimary));
    List<WriteCheck.@Nullable Result> publishedResults = new ArrayList<>();
    List<DomainEvent> events = new ArrayList<>();
    FenceMonitor monitor = fenceMonitor(publishedResults, events);
    while (publishedResults.isEmpty()) {
      monitor.reconcile();
    }
    assertThat(publishedResults).containsExactly(new WriteCheck.Fenced(true, ""));

    assertThat(commitsWithOverrides("insert into t values (1)")).isTrue();
    monitor.reconcile();

    assertThat(publishedResults.getLast())
        .isInstanceOfSatisfying(
            WriteCheck.Fenced.class, fenced -> assertThat(fenced.held()).isFalse());
    assertThat(events)
        .singleElement()
        .satisfies(event ->
            assertThat(event.reason())
                .contains("but acknowledged a commit while next", "These writes will be lost"));

    leading.set(false);
    monitor.reconcile();

    assertThat(publishedResults.getLast()).as("the next leader monitors it").isNull();
  }

  /** An instance that was isolated with the server still regards it as the primary. */
  @Test
  void testWriteOfAnotherInstanceIsNoClientCommit() throws Exception {
    servers.fencePermanently(node(oldPrimary));
    List<DomainEvent> events = new ArrayList<>();
    FenceMonitor monitor = fenceMonitor(new ArrayList<>(), events);
    try (Connection instance =
            oldPrimary
                .server()
                .connect(
                    "postgres",
                    cluster.dashboardRole().user(),
                    cluster.dashboardRole().password());
        ExecutorService executor = Executors.newVirtualThreadPerTaskExecutor()) {
      instance.setClientInfo("ApplicationName", "failover-dashboard");
      Future<CommitProbe.CommitOutcome> write =
          executor.submit(() -> CommitProbe.tryCommit(instance, "on", Duration.ofSeconds(2)));
      while (!write.isDone()) {
        time.sleep(Duration.ofMillis(200));
        monitor.reconcile();
      }
      assertThat(write.get()).isEqualTo(CommitProbe.CommitOutcome.HELD);
    }
    monitor.reconcile();

    assertThat(events).isEmpty();
  }

  /** It takes up no setting during a hurried checkpoint, and commits wait only once it has. */
  @Test
  void reportsFenceAsEffectiveAfterCheckpointerReloads() throws Exception {
    List<WriteCheck.@Nullable Result> publishedResults = new ArrayList<>();
    List<DomainEvent> events = new ArrayList<>();
    FenceMonitor monitor = fenceMonitor(publishedResults, events);
    ProcessHandle checkpointer =
        ProcessHandle.of(
                Long.parseLong(
                    queryValue(
                        oldPrimary,
                        "select pid from pg_stat_activity where backend_type = 'checkpointer'")))
            .orElseThrow();
    Signal.STOP.sendTo(checkpointer);
    try {
      servers.fence(node(oldPrimary));
      while (publishedResults.isEmpty()) {
        monitor.reconcile();
      }
      assertThat(publishedResults).containsExactly(new WriteCheck.Fenced(false, ""));
    } finally {
      Signal.CONT.sendTo(checkpointer);
    }

    while (!new WriteCheck.Fenced(true, "").equals(publishedResults.getLast())) {
      clock.sleep(Duration.ofMinutes(1));
      monitor.reconcile();
    }

    assertThat(events).noneMatch(event -> event.reason().contains("acknowledged"));
  }

  /**
   * Before PostgreSQL 16, the commit may come from autovacuum, which does not justify terminating
   * sessions.
   */
  @Test
  void reportsPossibleAutovacuumCommitAsUncertain() throws Exception {
    restartWithInstallation(PostgresInstallations.ofVersion(15));
    servers.fencePermanently(node(oldPrimary));
    List<WriteCheck.@Nullable Result> publishedResults = new ArrayList<>();
    List<DomainEvent> events = new ArrayList<>();
    FenceMonitor monitor = fenceMonitor(publishedResults, events);
    while (publishedResults.isEmpty()) {
      monitor.reconcile();
    }
    try (Connection idleConnection = connect("plain")) {
      assertThat(commitsWithOverrides("insert into t values (1)")).isTrue();
      monitor.reconcile();
      assertThat(events)
          .singleElement()
          .satisfies(
              event -> assertThat(event.reason()).contains("may have acknowledged a commit"));
      assertThat(idleConnection.isValid(5)).isTrue();

      assertThat(commitsWithOverrides("insert into t values (2)")).isTrue();
      monitor.reconcile();
      assertThat(events).hasSize(2);
      assertThat(events.getLast().reason()).contains("but acknowledged a commit");
      assertThat(idleConnection.isValid(5)).isFalse();
    }
  }

  /** Otherwise one distant or hung node would delay the checks for writers on all others. */
  @Test
  void checksFormerPrimariesInParallel() throws Exception {
    CyclicBarrier barrier = new CyclicBarrier(2);
    List<String> checkedNodes = new CopyOnWriteArrayList<>();
    try (LabServers.Connections barrierConnections =
        new LabServers.Connections(
            cluster.dashboardRole().user(), cluster.dashboardRole().password()) {
          @Override
          public <T> T with(Node node, Duration timeout, Work<T> work) throws SQLException {
            try {
              barrier.await(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            } catch (InterruptedException
                | BrokenBarrierException
                | TimeoutException barrierFailure) {
              throw new SQLException(barrierFailure);
            }
            checkedNodes.add(node.name());
            return super.with(node, timeout, work);
          }
        }) {
      fenceMonitor(
              barrierConnections,
              List.of(
                  clusterWithFencedNode(nodeNamed("slow"), 1),
                  clusterWithFencedNode(nodeNamed("quick"), 1)),
              new ArrayList<>(),
              new ArrayList<>())
          .reconcile();
    }

    assertThat(checkedNodes).containsExactlyInAnyOrder("slow", "quick");
  }

  /** Two that were promoted one after the other from the first timeline both began the second. */
  @Test
  void checksFenceOfFormerPrimaryWithSameTimelineId() throws Exception {
    servers.fencePermanently(node(oldPrimary));
    List<DomainEvent> events = new ArrayList<>();
    FenceMonitor monitor =
        fenceMonitor(
            connections,
            List.of(clusterWithFencedNode(node(oldPrimary), 2)),
            new ArrayList<>(),
            events);
    monitor.reconcile();

    assertThat(commitsWithOverrides("insert into t values (1)")).isTrue();
    monitor.reconcile();

    assertThat(events)
        .singleElement()
        .satisfies(event -> assertThat(event.reason()).contains("These writes will be lost"));
  }

  private FenceMonitor fenceMonitor(
      List<WriteCheck.@Nullable Result> publishedResults, List<DomainEvent> events) {
    return fenceMonitor(
        connections, List.of(clusterWithFencedNode(node(oldPrimary), 1)), publishedResults, events);
  }

  private Node nodeNamed(String name) {
    return NodeFixtures.node(NodeFixtures.id(name), name, "there", oldPrimary.address());
  }

  /** A cluster whose primary is on the second timeline, and an old one that stands fenced. */
  private ClusterObserved clusterWithFencedNode(Node fencedNode, int timeline) {
    Node next = nodeNamed("next");
    Cluster cluster =
        Clusters.orders(fencedNode.id().value(), List.of(fencedNode, next)).withTerm(2, next.id());
    return FakeLeaderInstance.observedCluster(
        cluster,
        Diagnosis.Kind.HEALTHY,
        node ->
            FakeLeaderInstance.respondingNode(
                node,
                node.equals(next)
                    ? FakeLeaderInstance.state(false, 2, new Lsn(100), null, false)
                    : FakeLeaderInstance.state(false, timeline, new Lsn(100), null, true)));
  }

  private FenceMonitor fenceMonitor(
      NodeConnections connections,
      List<ClusterObserved> observedClusters,
      List<WriteCheck.@Nullable Result> publishedResults,
      List<DomainEvent> events) {
    FakeLeaderInstance leaderInstance =
        new FakeLeaderInstance() {
          @Override
          public List<ClusterObserved> all() {
            return observedClusters;
          }

          @Override
          public boolean leading() {
            return leading.get();
          }

          @Override
          public void recordWriteCheck(ClusterId id, NodeId node, @Nullable WriteCheck check) {
            publishedResults.add(check == null ? null : check.result());
          }
        };
    return new FenceMonitor(
        new NodeSql(connections, node -> false),
        new WalSenderBlocker(connections, Thread.ofVirtual().factory()),
        leaderInstance,
        leaderInstance,
        new VirtualThreadExecutor(Thread.ofVirtual().factory()),
        new PreflightChecks() {
          @Override
          public Readiness cached(ClusterId id) {
            return new Readiness(Instant.EPOCH, 0, "next", false, List.of());
          }

          @Override
          public Readiness checkNow(ClusterObserved observed) {
            throw new AssertionError("no operation was requested");
          }
        },
        new EventEmitter(events::add, () -> new UUID(0, 7), time),
        clock);
  }
}
