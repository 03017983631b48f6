package org.failoverdashboard.failover.internal.servers;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.core.plan.NodeOperationException;
import org.failoverdashboard.core.plan.ParallelExecutor;
import org.failoverdashboard.core.supervise.PreflightChecks;
import org.failoverdashboard.core.supervise.fleet.Leadership;
import org.failoverdashboard.core.supervise.incidents.EventEmitter;
import org.failoverdashboard.failover.domain.OrphanSlot;
import org.failoverdashboard.failover.domain.ServerSlotState;
import org.failoverdashboard.failover.domain.SlotLimitState;
import org.failoverdashboard.failover.domain.SlotRules;
import org.failoverdashboard.failover.domain.SlotTask;
import org.failoverdashboard.monitoring.api.observations.ClusterObserved;
import org.failoverdashboard.monitoring.api.observations.MonitoringService;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;

/**
 * Maintains the replication slots of each cluster according to {@link SlotRules}. It runs while the
 * primary accepts writes, including while commits wait for a standby that may lack its slot.
 *
 * <p>It also stores each standby's upstream, which a detach erases.
 */
public final class ReplicationSlotReconciler {
  private static final Logger LOG = System.getLogger(ReplicationSlotReconciler.class.getName());

  /** Stores the last known value of one setting per node. */
  public interface NodeSettingStore {
    Map<NodeId, String> read() throws SQLException;

    void save(NodeId node, String value) throws SQLException;
  }

  /** Stores each node's slot name, and the names that a cluster's nodes no longer use. */
  public interface SlotNames extends NodeSettingStore {
    Map<ClusterId, Set<String>> readOrphans() throws SQLException;

    void forgetOrphan(ClusterId cluster, String slot) throws SQLException;

    /** Whether the stored cluster still has these nodes. */
    boolean isCurrent(Cluster cluster) throws SQLException;
  }

  /** A slot for which a warning was emitted. */
  private record Warned(NodeId on, String slot) {}

  private final SlotAccess slots;
  private final SlotNames slotNameStore;
  private final NodeSettingStore upstreamStore;
  private final MonitoringService monitoring;
  private final Leadership leadership;
  private final ParallelExecutor parallelExecutor;
  private final PreflightChecks preflightChecks;
  private final EventEmitter emitter;
  private final Set<ClusterId> reconciledClusters = ConcurrentHashMap.newKeySet();
  private final Set<Warned> warned = ConcurrentHashMap.newKeySet();

  /** The slots that exceeded the policy's limit in each cluster's previous round. */
  private final Map<ClusterId, Set<Warned>> overLimitSlots = new HashMap<>();

  private final Map<ClusterId, Map<String, OrphanSlot>> orphans = new HashMap<>();

  private volatile Map<NodeId, String> slotNames = Map.of();

  /**
   * @param slotNameStore each node's slot name
   * @param upstreamStore each node's {@code primary_conninfo}
   */
  public ReplicationSlotReconciler(
      SlotAccess slots,
      SlotNames slotNameStore,
      NodeSettingStore upstreamStore,
      MonitoringService monitoring,
      Leadership leadership,
      ParallelExecutor parallelExecutor,
      PreflightChecks preflightChecks,
      EventEmitter emitter) {
    this.slots = slots;
    this.slotNameStore = slotNameStore;
    this.upstreamStore = upstreamStore;
    this.monitoring = monitoring;
    this.leadership = leadership;
    this.parallelExecutor = parallelExecutor;
    this.preflightChecks = preflightChecks;
    this.emitter = emitter;
  }

  /** Reconciles the slots of all reachable servers. Runs about every 30 seconds. */
  public void reconcile() throws SQLException {
    reconcile(monitoring.all());
  }

  /**
   * Reconciles new clusters once their ownership is known, because a node may fail before the next
   * round.
   */
  public void reconcileNew() throws SQLException {
    if (!leadership.leading()) {
      return;
    }
    List<ClusterObserved> newClusters =
        monitoring.all().stream()
            .filter(it -> isNewCluster(it.observations().cluster()) && acceptsWrites(it))
            .toList();
    if (!newClusters.isEmpty()) {
      reconcile(newClusters);
    }
  }

  private boolean isNewCluster(Cluster cluster) {
    return cluster.nodes().size() > 1
        && !cluster.paused()
        && !reconciledClusters.contains(cluster.id())
        && preflightChecks.isOwnedHere(cluster.id())
        && mayModifySlots(cluster);
  }

  private synchronized void reconcile(List<ClusterObserved> clusters) throws SQLException {
    // Every instance caches these, in case the control database fails together with the
    // leader.
    Map<NodeId, String> storedUpstreams = upstreamStore.read();
    Map<NodeId, String> storedValues = slotNameStore.read();
    slotNames = storedValues;
    if (!leadership.leading()) {
      return;
    }
    Map<ClusterId, Set<String>> orphanNames = slotNameStore.readOrphans();
    orphans.keySet().retainAll(orphanNames.keySet());
    try {
      for (ClusterObserved observed : clusters) {
        if (acceptsWrites(observed) && mayModifySlots(observed.observations().cluster())) {
          reconcile(observed, storedValues, storedUpstreams, orphanNames);
          if (!observed.observations().cluster().paused()) {
            reconciledClusters.add(observed.observations().cluster().id());
          }
        }
      }
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  private boolean mayModifySlots(Cluster cluster) {
    return preflightChecks.cached(cluster.id()).isOurs();
  }

  static boolean acceptsWrites(ClusterObserved observed) {
    return switch (observed.diagnosis().kind()) {
      case HEALTHY, DEGRADED, COMMITS_STALLED -> true;
      // WAL that a slot keeps too long may be what fills the disk, or fills the next one.
      case WRITES_STALLED -> observed.observations().primaryOutOfSpace();
      case PRIMARY_SUSPECTED,
          PRIMARY_UNREACHABLE,
          PRIMARY_REJECTING,
          PRIMARY_DEAD,
          NO_PRIMARY,
          FOLLOWING,
          TWO_PRIMARIES,
          UNKNOWN ->
          false;
    };
  }

  private void reconcile(
      ClusterObserved observed,
      Map<NodeId, String> storedValues,
      Map<NodeId, String> storedUpstreams,
      Map<ClusterId, Set<String>> orphanNames)
      throws SQLException, InterruptedException {
    Cluster cluster = observed.observations().cluster();
    List<Node> respondingNodes =
        monitoring.cluster(cluster.id()).stream()
            .flatMap(observation -> observation.observations().nodes().stream())
            .filter(node -> node.current().isPresent())
            .map(node -> node.node())
            .toList();
    Collection<ServerSlotState> servers =
        parallelExecutor.begin(respondingNodes, slots::read).await().values();
    if (!cluster.paused()) {
      saveChangedValues(servers, ServerSlotState::upstream, storedUpstreams, upstreamStore);
    }
    Map<NodeId, String> allSlotNames =
        saveChangedValues(servers, ServerSlotState::ownSlot, storedValues, slotNameStore);
    List<SlotTask> tasks = SlotRules.tasks(cluster, List.copyOf(servers), allSlotNames);
    // Another instance may just have deleted a node and dropped its copies.
    if (tasks.stream()
            .anyMatch(it -> it instanceof SlotTask.Create || it instanceof SlotTask.CreateCopy)
        && !slotNameStore.isCurrent(cluster)) {
      return;
    }
    forgetResolvedWarnings(servers, tasks);
    executeTasks(observed, tasks);
    Set<String> formerNames = orphanNames.getOrDefault(cluster.id(), Set.of());
    if (!cluster.paused()) {
      dropOrphans(cluster, servers, formerNames);
    }
    Set<String> nodeSlots = new HashSet<>(formerNames);
    cluster.nodes().forEach(node -> nodeSlots.add(allSlotNames.getOrDefault(node.id(), "")));
    parallelExecutor
        .begin(respondingNodes, node -> applySizeLimit(cluster, node, nodeSlots))
        .await();
  }

  /** The next round retries a failure. */
  private Node applySizeLimit(Cluster cluster, Node node, Set<String> nodeSlots) {
    try {
      Long bytes =
          slots.readLimit(node).flatMap(it -> it.change(cluster, node, nodeSlots)).orElse(null);
      if (bytes != null && leadership.leading()) {
        slots.writeLimit(node, bytes);
        emitter.write(
            cluster.name(),
            "node.wal_retention_changed",
            Actor.instance(monitoring.instanceName()),
            null,
            bytes == 0
                ? "the managed max_slot_wal_keep_size was removed from " + node.name()
                : "max_slot_wal_keep_size now limits the slot copies on %s to %d bytes"
                    .formatted(node.name(), bytes),
            Map.of("node", node.name()));
      }
    } catch (NodeOperationException failure) {
      LOG.log(Level.WARNING, "max_slot_wal_keep_size of {0}: {1}", node.name(), failure.reason());
    }
    return node;
  }

  private void dropOrphans(Cluster cluster, Collection<ServerSlotState> servers, Set<String> names)
      throws SQLException {
    Map<String, OrphanSlot> before =
        Objects.requireNonNullElse(orphans.remove(cluster.id()), Map.of());
    for (String name : names) {
      // A new node may have taken the name in this round.
      if (servers.stream().anyMatch(server -> server.ownSlot().equals(name))) {
        continue;
      }
      OrphanSlot orphan = before.getOrDefault(name, OrphanSlot.named(name));
      if (orphan.isSettled(cluster, servers)) {
        slotNameStore.forgetOrphan(cluster.id(), name);
      } else {
        orphan.tasks(servers).forEach(task -> executeTask(cluster, task));
        orphans.computeIfAbsent(cluster.id(), _ -> new HashMap<>()).put(name, orphan.next(servers));
      }
    }
  }

  /**
   * Postpones the drop of a needed slot by one round and refreshes the forecast, so that the alert
   * comes first even after a WAL burst. A full disk cannot wait.
   */
  private void executeTasks(ClusterObserved observed, List<SlotTask> tasks)
      throws InterruptedException {
    Cluster cluster = observed.observations().cluster();
    Set<Warned> before = Objects.requireNonNullElse(overLimitSlots.remove(cluster.id()), Set.of());
    boolean dropPostponed = false;
    for (SlotTask task : tasks) {
      if (task instanceof SlotTask.Drop drop && drop.overLimit()) {
        Warned slot = new Warned(drop.on().id(), drop.slot());
        overLimitSlots.computeIfAbsent(cluster.id(), _ -> new HashSet<>()).add(slot);
        if (!before.contains(slot) && !observed.observations().primaryOutOfSpace()) {
          dropPostponed = true;
          continue;
        }
      }
      executeTask(cluster, task);
    }
    if (dropPostponed) {
      preflightChecks.checkNow(observed);
    }
  }

  /** Returns each node's stored slot name as of the last round. */
  public Map<NodeId, String> slotNames() {
    return slotNames;
  }

  /** Always compares with the stored value, because the control database may have been restored. */
  private static Map<NodeId, String> saveChangedValues(
      Collection<ServerSlotState> servers,
      Function<ServerSlotState, String> valueOf,
      Map<NodeId, String> storedValues,
      NodeSettingStore nodeSettingStore)
      throws SQLException {
    Map<NodeId, String> allSlotNames = new HashMap<>(storedValues);
    for (ServerSlotState server : servers) {
      NodeId node = server.node().id();
      String now = valueOf.apply(server);
      if (!now.isEmpty() && !now.equals(storedValues.get(node))) {
        nodeSettingStore.save(node, now);
        allSlotNames.put(node, now);
      }
    }
    return allSlotNames;
  }

  /** Forgets resolved warnings, so that a recurrence is reported. */
  private void forgetResolvedWarnings(Collection<ServerSlotState> servers, List<SlotTask> tasks) {
    List<NodeId> queriedNodes = servers.stream().map(server -> server.node().id()).toList();
    List<Warned> activeWarnings = new ArrayList<>();
    for (SlotTask task : tasks) {
      if (task instanceof SlotTask.Warn) {
        activeWarnings.add(new Warned(task.on().id(), task.slot()));
      }
    }
    warned.removeIf(
        before -> queriedNodes.contains(before.on()) && !activeWarnings.contains(before));
  }

  /** Skips the task if this instance has lost leadership. */
  private void executeTask(Cluster cluster, SlotTask task) {
    if (!leadership.leading()) {
      return;
    }
    try {
      if (slots.execute(task)) {
        emitTaskEvent(cluster, task);
      }
    } catch (NodeOperationException failure) {
      LOG.log(
          Level.WARNING, "slot {0} of {1}: {2}", task.slot(), task.on().name(), failure.reason());
    }
  }

  private void emitTaskEvent(Cluster cluster, SlotTask task) {
    switch (task) {
      case SlotTask.Create create -> {
        String reason =
            "%s now retains WAL in case %s has to stream from it"
                .formatted(create.on().name(), create.reader().name());
        writeEvent(cluster, "node.slot_created", task, reason);
      }
      case SlotTask.CreateCopy _ ->
          writeEvent(cluster, "node.slot_created", task, "a copy of a WAL consumer's slot");
      case SlotTask.Activate _ ->
          writeEvent(cluster, "node.slot_created", task, "created from its copy after a promotion");
      case SlotTask.Renew renew ->
          writeEvent(cluster, "node.slot_created", task, "recreated because " + renew.reason());
      case SlotTask.Drop drop -> writeEvent(cluster, "node.slot_dropped", task, drop.reason());
      case SlotTask.Warn warn -> {
        if (warned.add(new Warned(warn.on().id(), warn.slot()))) {
          writeEvent(cluster, "node.slot_keeps_much", task, warn.reason());
        }
      }
      case SlotTask.Advance _ -> {}
    }
  }

  private void writeEvent(Cluster cluster, String type, SlotTask task, String reason) {
    emitter.write(
        cluster.name(),
        type,
        Actor.instance(monitoring.instanceName()),
        null,
        "slot " + task.slot() + " of " + task.on().name() + ": " + reason,
        Map.of("node", task.on().name(), "slot", task.slot()));
  }

  /** The replication slots of servers. */
  interface SlotAccess {
    ServerSlotState read(Node node) throws NodeOperationException;

    /** Returns whether there was something to do. */
    boolean execute(SlotTask task) throws NodeOperationException;

    /**
     * Returns empty if the server has neither slots nor a limit, or the limit cannot be changed.
     */
    Optional<SlotLimitState> readLimit(Node node) throws NodeOperationException;

    /** Sets the managed {@code max_slot_wal_keep_size}, or removes it for 0. */
    void writeLimit(Node node, long bytes) throws NodeOperationException;
  }
}
