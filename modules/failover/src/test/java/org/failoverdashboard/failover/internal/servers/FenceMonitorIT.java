package org.failoverdashboard.failover.internal.servers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.failoverdashboard.failover.internal.LabServers.ask;
import static org.failoverdashboard.failover.internal.LabServers.execute;
import static org.failoverdashboard.fixtures.NodeFixtures.node;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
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
import org.failoverdashboard.failover.internal.FakeLeaderInstance;
import org.failoverdashboard.failover.internal.LabServers;
import org.failoverdashboard.failover.internal.PassingTime;
import org.failoverdashboard.fixtures.NodeFixtures;
import org.failoverdashboard.monitoring.api.observations.ClusterObserved;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.monitoring.api.observations.WriteCheck;
import org.failoverdashboard.monitoring.api.sql.NodeConnections;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.failoverdashboard.regions.api.policy.Policy;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What is told of an old primary that stays up beside the new one. */
@Tag("slow")
final class FenceMonitorIT extends OldPrimary {
  private static final Path BEFORE_16 = Path.of("/usr/lib/postgresql/15");

  private final AtomicBoolean leads = new AtomicBoolean(true);
  private final PassingTime clock = new PassingTime();

  /** It waits within the statement, whose timeout ends that with a warning and success. */
  @Test
  void timeoutDoesNotAcknowledgePreparedTransaction() throws Exception {
    acknowledged("plain", "begin", "insert into t values (1)", "prepare transaction 'x'");
    servers.fencePermanently(node(old));
    List<DomainEvent> told = new ArrayList<>();
    FenceMonitor keeper = keeper(new ArrayList<>(), told);
    keeper.reconcile();
    Properties patient = new Properties();
    patient.setProperty("socketTimeout", "10");
    try (Connection client = connect("plain", patient);
        Statement statement = client.createStatement();
        ExecutorService keeping = Executors.newVirtualThreadPerTaskExecutor()) {
      statement.execute("set statement_timeout = '3s'");
      AtomicBoolean over = new AtomicBoolean();
      Future<?> tended =
          keeping.submit(() -> {
            while (!over.get()) {
              time.sleep(Duration.ofMillis(500));
              keeper.reconcile();
            }
            return null;
          });
      try {
        assertThatThrownBy(() -> statement.execute("commit prepared 'x'"))
            .isInstanceOf(SQLException.class);
      } finally {
        over.set(true);
      }
      tended.get();
    }
    keeper.reconcile();
    assertThat(told)
        .singleElement()
        .satisfies(event ->
            assertThat(event.reason())
                .contains("clients tried to write there while next", "plain ("));
  }

  /** One that stands in the catalog is too short for any look, and is taken away by the fence. */
  @Test
  void roleTimeoutDoesNotAcknowledgePreparedTransaction() throws Exception {
    acknowledged("plain", "begin", "insert into t values (1)", "prepare transaction 'y'");
    execute(old, "alter role plain set statement_timeout = '100ms'");
    servers.fencePermanently(node(old));
    Properties patient = new Properties();
    patient.setProperty("socketTimeout", "2");
    try (Connection client = connect("plain", patient);
        Statement statement = client.createStatement()) {
      assertThatThrownBy(() -> statement.execute("commit prepared 'y'"))
          .isInstanceOf(SQLException.class);
    }
  }

  /** The page would say that a write that insists is not acknowledged. */
  @Test
  void reportsCommitThatBypassedFence() throws Exception {
    servers.fencePermanently(node(old));
    List<WriteCheck.@Nullable Result> shown = new ArrayList<>();
    List<DomainEvent> told = new ArrayList<>();
    FenceMonitor keeper = keeper(shown, told);
    while (shown.isEmpty()) {
      keeper.reconcile();
    }
    assertThat(shown).containsExactly(new WriteCheck.Fenced(true, ""));

    assertThat(insists("insert into t values (1)")).isTrue();
    keeper.reconcile();

    assertThat(shown.getLast())
        .isInstanceOfSatisfying(
            WriteCheck.Fenced.class, fenced -> assertThat(fenced.held()).isFalse());
    assertThat(told)
        .singleElement()
        .satisfies(event ->
            assertThat(event.reason())
                .contains("but acknowledged a commit while next", "These writes will be lost"));

    leads.set(false);
    keeper.reconcile();

    assertThat(shown.getLast()).as("the next leader looks after it").isNull();
  }

  /** It takes up no setting during a hurried checkpoint, and commits wait only once it has. */
  @Test
  void reportsFenceAsEffectiveAfterCheckpointerReloads() throws Exception {
    List<WriteCheck.@Nullable Result> shown = new ArrayList<>();
    List<DomainEvent> told = new ArrayList<>();
    FenceMonitor keeper = keeper(shown, told);
    ProcessHandle checkpointer =
        ProcessHandle.of(
                Long.parseLong(
                    ask(
                        old,
                        "select pid from pg_stat_activity where backend_type = 'checkpointer'")))
            .orElseThrow();
    Signal.STOP.sendTo(checkpointer);
    try {
      servers.fence(node(old));
      while (shown.isEmpty()) {
        keeper.reconcile();
      }
      assertThat(shown).containsExactly(new WriteCheck.Fenced(false, ""));
    } finally {
      Signal.CONT.sendTo(checkpointer);
    }

    while (!new WriteCheck.Fenced(true, "").equals(shown.getLast())) {
      clock.sleep(Duration.ofMinutes(1));
      keeper.reconcile();
    }

    assertThat(told).noneMatch(event -> event.reason().contains("acknowledged"));
  }

  /** Before PostgreSQL 16 it may have been autovacuum, for which nobody is to be ended. */
  @Test
  void reportsPossibleAutovacuumCommitAsUncertain() throws Exception {
    assertTrue(Files.exists(BEFORE_16), "apt-get install postgresql-15");
    replaceBy(BEFORE_16);
    servers.fencePermanently(node(old));
    List<WriteCheck.@Nullable Result> shown = new ArrayList<>();
    List<DomainEvent> told = new ArrayList<>();
    FenceMonitor keeper = keeper(shown, told);
    while (shown.isEmpty()) {
      keeper.reconcile();
    }
    try (Connection bystander = connect("plain")) {
      assertThat(insists("insert into t values (1)")).isTrue();
      keeper.reconcile();
      assertThat(told)
          .singleElement()
          .satisfies(
              event -> assertThat(event.reason()).contains("may have acknowledged a commit"));
      assertThat(bystander.isValid(5)).isTrue();

      assertThat(insists("insert into t values (2)")).isTrue();
      keeper.reconcile();
      assertThat(told).hasSize(2);
      assertThat(told.getLast().reason()).contains("but acknowledged a commit");
      assertThat(bystander.isValid(5)).isFalse();
    }
  }

  /** One that is far away, or hangs, would leave the writers on all others alone meanwhile. */
  @Test
  void checksFormerPrimariesInParallel() throws Exception {
    CyclicBarrier together = new CyclicBarrier(2);
    List<String> met = new CopyOnWriteArrayList<>();
    try (LabServers.Connections meeting =
        new LabServers.Connections(cluster.observer().user(), cluster.observer().password()) {
          @Override
          public <T> T with(Node node, Duration timeout, Work<T> work) throws SQLException {
            try {
              together.await(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            } catch (InterruptedException | BrokenBarrierException | TimeoutException alone) {
              throw new SQLException(alone);
            }
            met.add(node.name());
            return super.with(node, timeout, work);
          }
        }) {
      keeper(
              meeting,
              List.of(beside(named("slow"), 1), beside(named("quick"), 1)),
              new ArrayList<>(),
              new ArrayList<>())
          .reconcile();
    }

    assertThat(met).containsExactlyInAnyOrder("slow", "quick");
  }

  /** Two that were promoted one after the other from the first timeline both began the second. */
  @Test
  void checksFormerPrimaryWithSameTimelineId() throws Exception {
    servers.fencePermanently(node(old));
    List<DomainEvent> told = new ArrayList<>();
    FenceMonitor keeper =
        keeper(connections, List.of(beside(node(old), 2)), new ArrayList<>(), told);
    keeper.reconcile();

    assertThat(insists("insert into t values (1)")).isTrue();
    keeper.reconcile();

    assertThat(told)
        .singleElement()
        .satisfies(event -> assertThat(event.reason()).contains("These writes will be lost"));
  }

  private FenceMonitor keeper(List<WriteCheck.@Nullable Result> shown, List<DomainEvent> told) {
    return keeper(connections, List.of(beside(node(old), 1)), shown, told);
  }

  private Node named(String name) {
    return NodeFixtures.node(NodeFixtures.id(name), name, "there", old.address());
  }

  /** A cluster whose primary is on the second timeline, and an old one that stands fenced. */
  private ClusterObserved beside(Node fenced, int timeline) {
    Node next = named("next");
    Cluster cluster =
        new Cluster(
            new ClusterId(fenced.id().value()),
            "orders",
            Policy.FASTEST,
            List.of(fenced, next),
            2,
            next.id(),
            false,
            1);
    return FakeLeaderInstance.seen(
        cluster,
        Diagnosis.Kind.HEALTHY,
        node ->
            FakeLeaderInstance.answered(
                node,
                node.equals(next)
                    ? FakeLeaderInstance.state(false, 2, new Lsn(100), null, false)
                    : FakeLeaderInstance.state(false, timeline, new Lsn(100), null, true)));
  }

  private FenceMonitor keeper(
      NodeConnections connections,
      List<ClusterObserved> seen,
      List<WriteCheck.@Nullable Result> shown,
      List<DomainEvent> told) {
    FakeLeaderInstance here =
        new FakeLeaderInstance() {
          @Override
          public List<ClusterObserved> all() {
            return seen;
          }

          @Override
          public boolean leading() {
            return leads.get();
          }

          @Override
          public void recordWriteCheck(ClusterId id, NodeId node, @Nullable WriteCheck check) {
            shown.add(check == null ? null : check.result());
          }
        };
    return new FenceMonitor(
        new NodeSql(connections, node -> false),
        new WalSenderBlocker(connections, Thread.ofVirtual().factory()),
        here,
        here,
        new VirtualThreadExecutor(Thread.ofVirtual().factory()),
        new PreflightChecks() {
          @Override
          public Readiness cached(ClusterId id) {
            return new Readiness(Instant.EPOCH, 0, "next", false, List.of());
          }

          @Override
          public Readiness checkNow(ClusterObserved observed) {
            throw new AssertionError("nobody ordered anything");
          }
        },
        new EventEmitter(told::add, () -> new UUID(0, 7), time),
        clock);
  }
}
