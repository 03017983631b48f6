package org.failoverdashboard.failover.internal.servers;

import static org.assertj.core.api.Assertions.assertThat;

import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.common.postgres.SlotSizeLimit;
import org.failoverdashboard.common.time.SystemTime;
import org.failoverdashboard.core.api.Readiness;
import org.failoverdashboard.core.plan.NodeOperationException;
import org.failoverdashboard.core.supervise.PreflightChecks;
import org.failoverdashboard.core.supervise.incidents.EventEmitter;
import org.failoverdashboard.failover.domain.ReplicationSlot;
import org.failoverdashboard.failover.domain.ServerSlotState;
import org.failoverdashboard.failover.domain.SlotLimitState;
import org.failoverdashboard.failover.domain.SlotTask;
import org.failoverdashboard.failover.internal.Clusters;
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
    implements ReplicationSlotReconciler.SlotNames,
        ReplicationSlotReconciler.SlotAccess,
        FakeLeaderInstance {
  private static final long OVER_HALF_LIMIT_BYTES = Policy.FASTEST.slotLimitBytes() / 2 + 1;

  private final Node alpha = OneCluster.node("alpha", 1);
  private final Node beta = OneCluster.node("beta", 2);
  private final Map<NodeId, String> storedValues = new HashMap<>();
  private final Set<String> orphans = new HashSet<>();
  private final Upstreams upstreams = new Upstreams();
  private String upstream = "host=alpha";
  private final Map<Node, List<ReplicationSlot>> slots = new HashMap<>();
  private final List<String> executedTasks = new ArrayList<>();
  private final List<String> queriedNodes = new ArrayList<>();
  private final List<DomainEvent> events = new ArrayList<>();
  private final List<String> failingTasks = new ArrayList<>();
  private final List<String> downNodes = new ArrayList<>();
  private Kind diagnosisKind = Kind.HEALTHY;
  private boolean paused;
  private boolean editedElsewhere;
  private boolean monitorOnly;
  private boolean unchecked;
  private final Map<Node, SlotLimitState> limits = new HashMap<>();
  private boolean leading = true;
  private boolean taskAlreadyDone;
  private @Nullable WriteCheck writeCheck;
  private int saveCount;
  private Runnable afterEachTask = () -> {};
  private final ReplicationSlotReconciler reconciler =
      new ReplicationSlotReconciler(
          this,
          this,
          upstreams,
          this,
          this,
          new VirtualThreadExecutor(FakeLeaderInstance::sameThreadRunner),
          new PreflightChecks() {
            @Override
            public Readiness cached(ClusterId cluster) {
              return unchecked
                  ? Readiness.UNCHECKED
                  : new Readiness(Instant.EPOCH, 0, "alpha", monitorOnly, List.of());
            }

            @Override
            public Readiness checkNow(ClusterObserved observed) {
              executedTasks.add("Check readiness");
              return Readiness.NO_FINDINGS;
            }
          },
          new EventEmitter(events::add, () -> new UUID(0, 7), new SystemTime()));

  @Test
  void createsNoSlotAfterAnotherInstanceChangedTheNodes() throws SQLException {
    editedElsewhere = true;

    reconciler.reconcile();

    assertThat(executedTasks).isEmpty();
  }

  @Test
  void createsAndReportsMissingSlot() throws SQLException {
    reconciler.reconcile();

    assertThat(executedTasks).containsExactly("Create beta on alpha");
    assertThat(events)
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
  void dropsTheSlotsOfADeletedNodeAlsoOnAServerThatReturnsLater() throws SQLException {
    orphans.add("gamma");
    slots.put(beta, List.of(slotOfDeletedNode(false)));
    downNodes.add("beta");
    reconciler.reconcile();
    downNodes.clear();
    reconciler.reconcile();
    assertThat(executedTasks).doesNotContain("Drop gamma on beta");

    reconciler.reconcile();
    assertThat(executedTasks).contains("Drop gamma on beta");

    slots.clear();
    reconciler.reconcile();
    assertThat(orphans).isEmpty();
  }

  @Test
  void deletedNodeThatKeepsStreamingKeepsItsSlot() throws SQLException {
    orphans.add("gamma");
    for (int round = 0; round < 25; round++) {
      boolean restarting = round == 3;
      slots.put(alpha, List.of(slotOfDeletedNode(!restarting)));
      reconciler.reconcile();
    }
    assertThat(executedTasks).noneMatch(task -> task.startsWith("Drop"));
    assertThat(orphans).isEmpty();
  }

  private static ReplicationSlot slotOfDeletedNode(boolean active) {
    return new ReplicationSlot("gamma", active, new Lsn(1), 0, false, false);
  }

  @Override
  public Map<ClusterId, Set<String>> readOrphans() {
    return Map.of(all().getFirst().observations().cluster().id(), Set.copyOf(orphans));
  }

  @Override
  public boolean isCurrent(Cluster cluster) {
    return !editedElsewhere;
  }

  @Override
  public void forgetOrphan(ClusterId cluster, String slot) {
    orphans.remove(slot);
  }

  @Test
  void storesSlotNameOnce() throws SQLException {
    reconciler.reconcile();
    reconciler.reconcile();

    assertThat(storedValues).containsExactly(Map.entry(beta.id(), "beta"));
    assertThat(saveCount).isEqualTo(1);
  }

  /** One that is cut says nothing, and the control database may have gone back. */
  @Test
  void storesNodesUpstreamWheneverItIsMissing() throws SQLException {
    reconciler.reconcile();
    upstream = "";
    reconciler.reconcile();
    assertThat(upstreams.storedValues).containsExactly(Map.entry(beta.id(), "host=alpha"));

    upstream = "host=alpha password=another";
    reconciler.reconcile();
    reconciler.reconcile();
    assertThat(upstreams.storedValues).containsEntry(beta.id(), "host=alpha password=another");
    assertThat(upstreams.saveCount).isEqualTo(2);

    upstreams.storedValues.clear();
    reconciler.reconcile();
    assertThat(upstreams.storedValues).containsKey(beta.id());
  }

  @Test
  void changesNothingWithoutLeadership() throws SQLException {
    leading = false;

    reconciler.reconcile();

    assertThat(queriedNodes).isEmpty();
    assertThat(executedTasks).isEmpty();
  }

  @Test
  void stopsSlotTasksAfterLosingLeadership() throws SQLException {
    slots.put(beta, List.of(new ReplicationSlot("beta", false, new Lsn(1), 1, false, false)));
    afterEachTask = () -> leading = false;

    reconciler.reconcile();

    assertThat(executedTasks).hasSize(1);
    leading = true;
    reconciler.reconcile();
    assertThat(executedTasks).hasSize(2);
  }

  @Test
  void createsAndLimitsNothingInPausedCluster() throws SQLException {
    paused = true;
    limits.put(beta, new SlotLimitState(true, Set.of("beta"), new SlotSizeLimit(0, false)));

    reconciler.reconcile();

    assertThat(executedTasks).isEmpty();
    assertThat(upstreams.storedValues).isEmpty();
  }

  @Test
  void skipsClusterOfUnknownOwnership() throws SQLException {
    unchecked = true;

    reconciler.reconcile();

    assertThat(queriedNodes).isEmpty();
  }

  @Test
  void limitsStandbyThatHoldsOnlyCopies() throws SQLException {
    Set<String> copies = Set.of("beta", "failover_copy_" + "0".repeat(32));
    limits.put(beta, new SlotLimitState(true, copies, new SlotSizeLimit(0, false)));

    reconciler.reconcile();

    assertThat(executedTasks).contains("Limit beta to " + Policy.FASTEST.slotLimitBytes());
    assertThat(events).extracting(DomainEvent::type).contains("node.wal_retention_changed");
  }

  @Test
  void removesLimitFromPromotedNodeAlsoDuringAPause() throws SQLException {
    paused = true;
    limits.put(alpha, new SlotLimitState(false, Set.of("beta"), new SlotSizeLimit(1 << 20, false)));

    reconciler.reconcile();

    assertThat(executedTasks).containsExactly("Limit alpha to 0");
  }

  @Test
  void removesLimitFromStandbyWithSlotOfAUser() throws SQLException {
    SlotSizeLimit limit = new SlotSizeLimit(Policy.FASTEST.slotLimitBytes(), false);
    limits.put(beta, new SlotLimitState(true, Set.of("beta", "barman"), limit));

    reconciler.reconcile();

    assertThat(executedTasks).contains("Limit beta to 0");
  }

  @Test
  void keepsLimitOfAUser() throws SQLException {
    limits.put(beta, new SlotLimitState(true, Set.of("beta"), new SlotSizeLimit(0, true)));

    reconciler.reconcile();

    assertThat(executedTasks).noneMatch(task -> task.startsWith("Limit"));
  }

  @Test
  void skipsMonitorOnlyCluster() throws SQLException {
    monitorOnly = true;

    reconciler.reconcile();

    assertThat(queriedNodes).isEmpty();
  }

  @ParameterizedTest
  @EnumSource(
      mode = Mode.EXCLUDE,
      names = {"HEALTHY", "DEGRADED", "COMMITS_STALLED"})
  void skipsClusterWithoutWritablePrimary(Kind kind) throws SQLException {
    diagnosisKind = kind;

    reconciler.reconcile();

    assertThat(queriedNodes).isEmpty();
  }

  @Test
  void dropsOversizedSlotWhenPrimaryDiskIsFull() throws SQLException {
    diagnosisKind = Kind.WRITES_STALLED;
    writeCheck = new WriteCheck(0, new WriteCheck.NoRoom("No space left on device"));
    slots.put(
        alpha,
        List.of(
            new ReplicationSlot(
                "beta", false, new Lsn(1), 2 * OVER_HALF_LIMIT_BYTES, false, false)));

    reconciler.reconcile();

    assertThat(executedTasks).containsExactly("Drop beta on alpha");
  }

  /** A missing slot may be the only reason that the synchronous standby cannot connect. */
  @Test
  void createsSlotWhileCommitsAreStalled() throws SQLException {
    diagnosisKind = Kind.COMMITS_STALLED;

    reconciler.reconcile();

    assertThat(executedTasks).containsExactly("Create beta on alpha");
  }

  @Test
  void keepsSlotOfUnresponsiveNode() throws SQLException {
    reconciler.reconcile();
    slots.put(alpha, List.of(new ReplicationSlot("beta", false, new Lsn(1), 1, false, false)));
    executedTasks.clear();
    queriedNodes.clear();
    downNodes.add("beta");
    diagnosisKind = Kind.DEGRADED;

    reconciler.reconcile();

    assertThat(queriedNodes).containsExactly("alpha");
    assertThat(executedTasks).isEmpty();
  }

  @Test
  void warnsOncePerPeriodOfHighWalRetention() throws SQLException {
    storedValues.put(beta.id(), "beta");
    downNodes.add("beta");
    slots.put(
        alpha,
        List.of(
            new ReplicationSlot("beta", false, new Lsn(1), OVER_HALF_LIMIT_BYTES, false, false)));
    reconciler.reconcile();
    reconciler.reconcile();
    assertThat(events).extracting(DomainEvent::type).containsExactly("node.slot_keeps_much");

    slots.put(alpha, List.of(new ReplicationSlot("beta", true, new Lsn(1), 0, false, false)));
    reconciler.reconcile();
    slots.put(
        alpha,
        List.of(
            new ReplicationSlot("beta", false, new Lsn(1), OVER_HALF_LIMIT_BYTES, false, false)));
    reconciler.reconcile();

    assertThat(events).hasSize(2);
  }

  @Test
  void dropsAndReportsOversizedSlotOfUnavailableNode() throws SQLException {
    storedValues.put(beta.id(), "beta");
    downNodes.add("beta");
    slots.put(
        alpha,
        List.of(
            new ReplicationSlot(
                "beta", false, new Lsn(1), Policy.FASTEST.slotLimitBytes() + 1, false, false)));

    reconciler.reconcile();

    assertThat(executedTasks).containsExactly("Check readiness");

    reconciler.reconcile();

    assertThat(executedTasks).containsExactly("Check readiness", "Drop beta on alpha");
    assertThat(events)
        .singleElement()
        .satisfies(event -> {
          assertThat(event.type()).isEqualTo("node.slot_dropped");
          assertThat(event.reason()).endsWith("beta needs a new base backup");
        });
  }

  @Test
  void failedSlotTaskEmitsNoEventAndLaterTasksRun() throws SQLException {
    slots.put(beta, List.of(new ReplicationSlot("beta", false, new Lsn(1), 1, false, false)));
    failingTasks.add("Create beta on alpha");

    reconciler.reconcile();

    assertThat(executedTasks).containsExactly("Drop beta on beta");
    assertThat(events).extracting(DomainEvent::type).containsExactly("node.slot_dropped");
  }

  @Test
  void emitsNoEventForTaskAlreadyDone() throws SQLException {
    taskAlreadyDone = true;

    reconciler.reconcile();

    assertThat(executedTasks).hasSize(1);
    assertThat(events).isEmpty();
  }

  // ---- the servers

  @Override
  public ServerSlotState read(Node node) {
    queriedNodes.add(node.name());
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
  public Optional<SlotLimitState> readLimit(Node node) {
    return Optional.ofNullable(limits.get(node));
  }

  @Override
  public void writeLimit(Node node, long bytes) {
    executedTasks.add("Limit " + node.name() + " to " + bytes);
  }

  @Override
  public boolean execute(SlotTask task) throws NodeOperationException {
    String description =
        task.getClass().getSimpleName() + " " + task.slot() + " on " + task.on().name();
    if (failingTasks.contains(description)) {
      throw new NodeOperationException(false, task.on().name() + " does not do it");
    }
    executedTasks.add(description);
    afterEachTask.run();
    return !taskAlreadyDone;
  }

  @Override
  public Map<NodeId, String> read() {
    return Map.copyOf(storedValues);
  }

  @Override
  public void save(NodeId node, String slot) {
    saveCount++;
    storedValues.put(node, slot);
  }

  private static final class Upstreams implements ReplicationSlotReconciler.NodeSettingStore {
    private final Map<NodeId, String> storedValues = new HashMap<>();
    private int saveCount;

    @Override
    public Map<NodeId, String> read() {
      return Map.copyOf(storedValues);
    }

    @Override
    public void save(NodeId node, String upstream) {
      saveCount++;
      storedValues.put(node, upstream);
    }
  }

  // ---- what is seen of them

  @Override
  public List<ClusterObserved> all() {
    Cluster cluster = Clusters.orders(new UUID(0, 9), List.of(alpha, beta), paused);
    ClusterObserved observed =
        FakeLeaderInstance.observedCluster(cluster, diagnosisKind, this::observeNode);
    return List.of(
        new ClusterObserved(
            observed.observations().withWriteCheck(alpha.id(), writeCheck), observed.diagnosis()));
  }

  private NodeObservations observeNode(Node node) {
    return downNodes.contains(node.name())
        ? FakeLeaderInstance.withRefusedProbe(NodeObservations.none(node))
        : FakeLeaderInstance.respondingNode(node, FakeLeaderInstance.state(node.equals(beta)));
  }

  @Override
  public boolean leading() {
    return leading;
  }
}
