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
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.core.plan.NodeOperationException;
import org.failoverdashboard.core.plan.ParallelExecutor;
import org.failoverdashboard.core.supervise.PreflightChecks;
import org.failoverdashboard.core.supervise.fleet.Leadership;
import org.failoverdashboard.core.supervise.incidents.EventEmitter;
import org.failoverdashboard.failover.domain.ServerSlotState;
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
 * primary accepts writes and the cluster is not paused, including while commits wait for a standby
 * that may lack its slot.
 *
 * <p>It also stores each standby's upstream, which a detach erases.
 */
public final class ReplicationSlotReconciler {
  private static final Logger LOG = System.getLogger(ReplicationSlotReconciler.class.getName());

  /** Stores the last known value of one setting per node. */
  public interface NodeSettingStore {
    Map<NodeId, String> read() throws SQLException;

    void save(NodeId node, String said) throws SQLException;
  }

  /** A slot for which a warning was emitted. */
  private record Warned(NodeId on, String slot) {}

  private final SlotAccess slots;
  private final NodeSettingStore names;
  private final NodeSettingStore upstreams;
  private final MonitoringService monitors;
  private final Leadership leadership;
  private final ParallelExecutor parallelExecutor;
  private final PreflightChecks preflightChecks;
  private final EventEmitter emitter;
  private final Set<ClusterId> reconciled = ConcurrentHashMap.newKeySet();
  private final Set<Warned> warned = ConcurrentHashMap.newKeySet();

  /** The slots that exceeded the policy's limit in each cluster's previous round. */
  private final Map<ClusterId, Set<Warned>> overLimit = new HashMap<>();

  private volatile Map<NodeId, String> slotNames = Map.of();

  /**
   * @param names each node's slot name
   * @param upstreams each node's {@code primary_conninfo}
   */
  public ReplicationSlotReconciler(
      SlotAccess slots,
      NodeSettingStore names,
      NodeSettingStore upstreams,
      MonitoringService monitors,
      Leadership leadership,
      ParallelExecutor parallelExecutor,
      PreflightChecks preflightChecks,
      EventEmitter emitter) {
    this.slots = slots;
    this.names = names;
    this.upstreams = upstreams;
    this.monitors = monitors;
    this.leadership = leadership;
    this.parallelExecutor = parallelExecutor;
    this.preflightChecks = preflightChecks;
    this.emitter = emitter;
  }

  /** Reconciles the slots of all reachable servers. Runs about every 30 seconds. */
  public void reconcile() throws SQLException {
    reconcile(monitors.all());
  }

  /**
   * Reconciles new clusters once their ownership is known, because a node may fail before the next
   * round.
   */
  public void reconcileNew() throws SQLException {
    if (!leadership.leading()) {
      return;
    }
    List<ClusterObserved> added =
        monitors.all().stream()
            .filter(it -> isNew(it.observations().cluster()) && takesWrites(it))
            .toList();
    if (!added.isEmpty()) {
      reconcile(added);
    }
  }

  private boolean isNew(Cluster cluster) {
    return cluster.nodes().size() > 1
        && !reconciled.contains(cluster.id())
        && preflightChecks.isOwnedHere(cluster.id())
        && mayBeTouched(cluster);
  }

  private synchronized void reconcile(List<ClusterObserved> clusters) throws SQLException {
    // Every instance caches these, in case the control database fails together with the
    // leader.
    Map<NodeId, String> feeding = upstreams.read();
    Map<NodeId, String> known = names.read();
    slotNames = known;
    if (!leadership.leading()) {
      return;
    }
    try {
      for (ClusterObserved seen : clusters) {
        if (takesWrites(seen) && mayBeTouched(seen.observations().cluster())) {
          reconcile(seen, known, feeding);
          reconciled.add(seen.observations().cluster().id());
        }
      }
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
    }
  }

  private boolean mayBeTouched(Cluster cluster) {
    return !cluster.paused() && !preflightChecks.cached(cluster.id()).watchedOnly();
  }

  static boolean takesWrites(ClusterObserved seen) {
    return switch (seen.diagnosis().kind()) {
      case HEALTHY, DEGRADED, COMMITS_STALLED -> true;
      // WAL that a slot keeps too long may be what fills the disk, or fills the next one.
      case WRITES_STALLED -> seen.observations().primaryOutOfSpace();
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
      ClusterObserved observed, Map<NodeId, String> known, Map<NodeId, String> feeding)
      throws SQLException, InterruptedException {
    Cluster cluster = observed.observations().cluster();
    List<Node> answering =
        monitors.cluster(cluster.id()).stream()
            .flatMap(seen -> seen.observations().nodes().stream())
            .filter(node -> node.current().isPresent())
            .map(node -> node.node())
            .toList();
    Collection<ServerSlotState> servers =
        parallelExecutor.begin(answering, slots::read).await().values();
    noted(servers, ServerSlotState::upstream, feeding, upstreams);
    Map<NodeId, String> all = noted(servers, ServerSlotState::ownSlot, known, names);
    List<SlotTask> tasks = SlotRules.tasks(cluster, List.copyOf(servers), all);
    forgetSettled(servers, tasks);
    executeAll(observed, tasks);
  }

  /**
   * Postpones the drop of a needed slot by one round and refreshes the forecast, so that the alert
   * comes first even after a WAL burst. A full disk cannot wait.
   */
  private void executeAll(ClusterObserved observed, List<SlotTask> tasks)
      throws InterruptedException {
    Cluster cluster = observed.observations().cluster();
    Set<Warned> before = Objects.requireNonNullElse(overLimit.remove(cluster.id()), Set.of());
    boolean postponed = false;
    for (SlotTask task : tasks) {
      if (task instanceof SlotTask.Drop drop && drop.overLimit()) {
        Warned slot = new Warned(drop.on().id(), drop.slot());
        overLimit.computeIfAbsent(cluster.id(), _ -> new HashSet<>()).add(slot);
        if (!before.contains(slot) && !observed.observations().primaryOutOfSpace()) {
          postponed = true;
          continue;
        }
      }
      execute(cluster, task);
    }
    if (postponed) {
      preflightChecks.checkNow(observed);
    }
  }

  /** Returns each node's stored slot name as of the last round. */
  public Map<NodeId, String> slotNames() {
    return slotNames;
  }

  /** Always compares with the stored value, because the control database may have been restored. */
  private static Map<NodeId, String> noted(
      Collection<ServerSlotState> servers,
      Function<ServerSlotState, String> said,
      Map<NodeId, String> known,
      NodeSettingStore nodeSettingStore)
      throws SQLException {
    Map<NodeId, String> all = new HashMap<>(known);
    for (ServerSlotState server : servers) {
      NodeId node = server.node().id();
      String now = said.apply(server);
      if (!now.isEmpty() && !now.equals(known.get(node))) {
        nodeSettingStore.save(node, now);
        all.put(node, now);
      }
    }
    return all;
  }

  /** Forgets resolved warnings, so that a recurrence is reported. */
  private void forgetSettled(Collection<ServerSlotState> servers, List<SlotTask> tasks) {
    List<NodeId> asked = servers.stream().map(server -> server.node().id()).toList();
    List<Warned> still = new ArrayList<>();
    for (SlotTask task : tasks) {
      if (task instanceof SlotTask.Warn) {
        still.add(new Warned(task.on().id(), task.slot()));
      }
    }
    warned.removeIf(before -> asked.contains(before.on()) && !still.contains(before));
  }

  /** Skips the task if this instance has lost leadership. */
  private void execute(Cluster cluster, SlotTask task) {
    if (!leadership.leading()) {
      return;
    }
    try {
      if (slots.execute(task)) {
        emit(cluster, task);
      }
    } catch (NodeOperationException later) {
      LOG.log(Level.WARNING, "slot {0} of {1}: {2}", task.slot(), task.on().name(), later.reason());
    }
  }

  private void emit(Cluster cluster, SlotTask task) {
    switch (task) {
      case SlotTask.Create create -> {
        String reason =
            "%s now retains WAL in case %s has to stream from it"
                .formatted(create.on().name(), create.reader().name());
        write(cluster, "node.slot_created", task, reason);
      }
      case SlotTask.Renew renew ->
          write(cluster, "node.slot_created", task, "recreated because " + renew.reason());
      case SlotTask.Drop drop -> write(cluster, "node.slot_dropped", task, drop.reason());
      case SlotTask.Warn warn -> {
        if (warned.add(new Warned(warn.on().id(), warn.slot()))) {
          write(cluster, "node.slot_keeps_much", task, warn.reason());
        }
      }
      case SlotTask.Advance _ -> {}
    }
  }

  private void write(Cluster cluster, String type, SlotTask task, String reason) {
    emitter.write(
        cluster.name(),
        type,
        Actor.observer(monitors.instanceName()),
        null,
        "slot " + task.slot() + " of " + task.on().name() + ": " + reason,
        Map.of("node", task.on().name(), "slot", task.slot()));
  }

  /** The replication slots of servers. */
  interface SlotAccess {
    ServerSlotState read(Node node) throws NodeOperationException;

    /** Returns whether there was something to do. */
    boolean execute(SlotTask task) throws NodeOperationException;
  }
}
