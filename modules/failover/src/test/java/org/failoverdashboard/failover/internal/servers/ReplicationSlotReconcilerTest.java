package org.failoverdashboard.failover.internal.servers;

import static org.assertj.core.api.Assertions.assertThat;

import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.common.time.SystemTime;
import org.failoverdashboard.core.api.Readiness;
import org.failoverdashboard.core.plan.NodeOperationException;
import org.failoverdashboard.core.plan.ParallelExecutor;
import org.failoverdashboard.core.supervise.PreflightChecks;
import org.failoverdashboard.core.supervise.incidents.EventEmitter;
import org.failoverdashboard.failover.domain.ReplicationSlot;
import org.failoverdashboard.failover.domain.ServerSlotState;
import org.failoverdashboard.failover.domain.SlotTask;
import org.failoverdashboard.failover.internal.FakeLeaderInstance;
import org.failoverdashboard.failover.internal.OneCluster;
import org.failoverdashboard.monitoring.api.observations.ClusterObserved;
import org.failoverdashboard.monitoring.api.observations.Diagnosis.Kind;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.monitoring.api.observations.WriteCheck;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.failoverdashboard.regions.api.policy.Policy;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.EnumSource.Mode;

/** Alpha is the primary; beta streams from it by the slot of its name. */
class ReplicationSlotReconcilerTest
    implements ReplicationSlotReconciler.NodeSettingStore,
        ReplicationSlotReconciler.SlotAccess,
        FakeLeaderInstance,
        ParallelExecutor {
  private static final long MORE_THAN_HALF = Policy.FASTEST.slotLimitBytes() / 2 + 1;

  private final Node alpha = OneCluster.node("alpha", 1);
  private final Node beta = OneCluster.node("beta", 2);
  private final Map<NodeId, String> noted = new HashMap<>();
  private final Upstreams upstreams = new Upstreams();
  private String upstream = "host=alpha";
  private final Map<Node, List<ReplicationSlot>> slots = new HashMap<>();
  private final List<String> done = new ArrayList<>();
  private final List<String> read = new ArrayList<>();
  private final List<DomainEvent> told = new ArrayList<>();
  private final List<String> failing = new ArrayList<>();
  private final List<String> down = new ArrayList<>();
  private Kind diagnosed = Kind.HEALTHY;
  private boolean paused;
  private boolean watchedOnly;
  private boolean leads = true;
  private boolean nothingToDo;
  private @Nullable WriteCheck checked;
  private int notes;
  private Runnable afterEach = () -> {};
  private final ReplicationSlotReconciler keeper =
      new ReplicationSlotReconciler(
          this,
          this,
          upstreams,
          this,
          this,
          this,
          new PreflightChecks() {
            @Override
            public Readiness cached(ClusterId cluster) {
              return new Readiness(Instant.EPOCH, 0, "alpha", watchedOnly, List.of());
            }

            @Override
            public Readiness checkNow(ClusterObserved seen) {
              done.add("Check readiness");
              return Readiness.CLEAR;
            }
          },
          new EventEmitter(told::add, () -> new UUID(0, 7), new SystemTime()));

  @Test
  void createsAndReportsMissingSlot() throws SQLException {
    keeper.reconcile();

    assertThat(done).containsExactly("Create beta on alpha");
    assertThat(told)
        .singleElement()
        .satisfies(event -> {
          assertThat(event.type()).isEqualTo("node.slot_created");
          assertThat(event.stream()).isEqualTo("cluster:orders");
          assertThat(event.reason())
              .isEqualTo(
                  "slot beta of alpha: alpha now retains WAL in case beta has to stream"
                      + " from it");
          assertThat(event.payload()).containsEntry("node", "alpha").containsEntry("slot", "beta");
        });
  }

  @Test
  void storesSlotNameOnce() throws SQLException {
    keeper.reconcile();
    keeper.reconcile();

    assertThat(noted).containsExactly(Map.entry(beta.id(), "beta"));
    assertThat(notes).isEqualTo(1);
  }

  /** One that is cut says nothing, and the control database may have gone back. */
  @Test
  void storesUpstreamWheneverItIsMissing() throws SQLException {
    keeper.reconcile();
    upstream = "";
    keeper.reconcile();
    assertThat(upstreams.noted).containsExactly(Map.entry(beta.id(), "host=alpha"));

    upstream = "host=alpha password=another";
    keeper.reconcile();
    keeper.reconcile();
    assertThat(upstreams.noted).containsEntry(beta.id(), "host=alpha password=another");
    assertThat(upstreams.notes).isEqualTo(2);

    upstreams.noted.clear();
    keeper.reconcile();
    assertThat(upstreams.noted).containsKey(beta.id());
  }

  @Test
  void changesNothingWithoutLeadership() throws SQLException {
    leads = false;

    keeper.reconcile();

    assertThat(read).isEmpty();
    assertThat(done).isEmpty();
  }

  @Test
  void stopsAfterLosingLeadership() throws SQLException {
    slots.put(beta, List.of(new ReplicationSlot("beta", false, new Lsn(1), 1, false, false)));
    afterEach = () -> leads = false;

    keeper.reconcile();

    assertThat(done).hasSize(1);
    leads = true;
    keeper.reconcile();
    assertThat(done).hasSize(2);
  }

  @Test
  void skipsPausedCluster() throws SQLException {
    paused = true;

    keeper.reconcile();

    assertThat(read).isEmpty();
  }

  @Test
  void skipsMonitorOnlyCluster() throws SQLException {
    watchedOnly = true;

    keeper.reconcile();

    assertThat(read).isEmpty();
  }

  @ParameterizedTest
  @EnumSource(
      mode = Mode.EXCLUDE,
      names = {"HEALTHY", "DEGRADED", "COMMITS_STALLED"})
  void skipsClusterWithoutWritablePrimary(Kind kind) throws SQLException {
    diagnosed = kind;

    keeper.reconcile();

    assertThat(read).isEmpty();
  }

  @Test
  void limitsSlotsWhenDiskIsFull() throws SQLException {
    diagnosed = Kind.WRITES_STALLED;
    checked = new WriteCheck(0, new WriteCheck.NoRoom("No space left on device"));
    slots.put(
        alpha,
        List.of(new ReplicationSlot("beta", false, new Lsn(1), 2 * MORE_THAN_HALF, false, false)));

    keeper.reconcile();

    assertThat(done).containsExactly("Drop beta on alpha");
  }

  /** A missing slot may be all that keeps the standby away for which commits wait. */
  @Test
  void createsSlotWhileCommitsAreStalled() throws SQLException {
    diagnosed = Kind.COMMITS_STALLED;

    keeper.reconcile();

    assertThat(done).containsExactly("Create beta on alpha");
  }

  @Test
  void keepsSlotOfUnresponsiveNode() throws SQLException {
    keeper.reconcile();
    slots.put(alpha, List.of(new ReplicationSlot("beta", false, new Lsn(1), 1, false, false)));
    done.clear();
    read.clear();
    down.add("beta");
    diagnosed = Kind.DEGRADED;

    keeper.reconcile();

    assertThat(read).containsExactly("alpha");
    assertThat(done).isEmpty();
  }

  @Test
  void warnsOncePerPeriodOfHighRetention() throws SQLException {
    noted.put(beta.id(), "beta");
    down.add("beta");
    slots.put(
        alpha,
        List.of(new ReplicationSlot("beta", false, new Lsn(1), MORE_THAN_HALF, false, false)));
    keeper.reconcile();
    keeper.reconcile();
    assertThat(told).extracting(DomainEvent::type).containsExactly("node.slot_keeps_much");

    slots.put(alpha, List.of(new ReplicationSlot("beta", true, new Lsn(1), 0, false, false)));
    keeper.reconcile();
    slots.put(
        alpha,
        List.of(new ReplicationSlot("beta", false, new Lsn(1), MORE_THAN_HALF, false, false)));
    keeper.reconcile();

    assertThat(told).hasSize(2);
  }

  @Test
  void dropsAndReportsOversizedSlotOfUnavailableNode() throws SQLException {
    noted.put(beta.id(), "beta");
    down.add("beta");
    slots.put(
        alpha,
        List.of(
            new ReplicationSlot(
                "beta", false, new Lsn(1), Policy.FASTEST.slotLimitBytes() + 1, false, false)));

    keeper.reconcile();

    assertThat(done).containsExactly("Check readiness");

    keeper.reconcile();

    assertThat(done).containsExactly("Check readiness", "Drop beta on alpha");
    assertThat(told)
        .singleElement()
        .satisfies(event -> {
          assertThat(event.type()).isEqualTo("node.slot_dropped");
          assertThat(event.reason()).endsWith("beta needs a new base backup");
        });
  }

  @Test
  void continuesWithoutEventAfterFailedTask() throws SQLException {
    slots.put(beta, List.of(new ReplicationSlot("beta", false, new Lsn(1), 1, false, false)));
    failing.add("Create beta on alpha");

    keeper.reconcile();

    assertThat(done).containsExactly("Drop beta on beta");
    assertThat(told).extracting(DomainEvent::type).containsExactly("node.slot_dropped");
  }

  @Test
  void emitsNoEventForTaskAlreadyDone() throws SQLException {
    nothingToDo = true;

    keeper.reconcile();

    assertThat(done).hasSize(1);
    assertThat(told).isEmpty();
  }

  // ---- the servers

  @Override
  public ServerSlotState read(Node node) {
    read.add(node.name());
    boolean standby = node.equals(beta);
    return new ServerSlotState(
        node,
        standby,
        standby ? "beta" : "",
        standby ? upstream : "",
        Set.of(),
        new Lsn(100),
        new Lsn(100),
        slots.getOrDefault(node, List.of()));
  }

  @Override
  public boolean execute(SlotTask task) throws NodeOperationException {
    String what = task.getClass().getSimpleName() + " " + task.slot() + " on " + task.on().name();
    if (failing.contains(what)) {
      throw new NodeOperationException(false, task.on().name() + " does not do it");
    }
    done.add(what);
    afterEach.run();
    return !nothingToDo;
  }

  @Override
  public Map<NodeId, String> read() {
    return Map.copyOf(noted);
  }

  @Override
  public void save(NodeId node, String slot) {
    notes++;
    noted.put(node, slot);
  }

  private static final class Upstreams implements ReplicationSlotReconciler.NodeSettingStore {
    private final Map<NodeId, String> noted = new HashMap<>();
    private int notes;

    @Override
    public Map<NodeId, String> read() {
      return Map.copyOf(noted);
    }

    @Override
    public void save(NodeId node, String upstream) {
      notes++;
      noted.put(node, upstream);
    }
  }

  // ---- what is seen of them

  @Override
  public List<ClusterObserved> all() {
    Cluster cluster =
        new Cluster(
            new ClusterId(new UUID(0, 9)),
            "orders",
            Policy.FASTEST,
            List.of(alpha, beta),
            1,
            alpha.id(),
            paused,
            1);
    ClusterObserved seen = FakeLeaderInstance.seen(cluster, diagnosed, this::observed);
    return List.of(
        new ClusterObserved(
            seen.observations().withWriteCheck(alpha.id(), checked), seen.diagnosis()));
  }

  private NodeObservations observed(Node node) {
    return down.contains(node.name())
        ? FakeLeaderInstance.refused(NodeObservations.none(node))
        : FakeLeaderInstance.answered(node, FakeLeaderInstance.state(node.equals(beta)));
  }

  @Override
  public boolean leading() {
    return leads;
  }

  @Override
  public <T> Pending<T> begin(Collection<Node> nodes, Task<T> task) {
    Map<Node, T> all = new LinkedHashMap<>();
    for (Node node : nodes) {
      try {
        all.put(node, task.with(node));
      } catch (NodeOperationException | InterruptedException impossible) {
        throw new AssertionError(impossible);
      }
    }
    return new Pending<>() {
      @Override
      public Map<Node, T> await() {
        return all;
      }

      @Override
      public void cancel() {}
    };
  }
}
