package org.failoverdashboard.failover.internal.servers;

import jakarta.inject.Inject;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.failoverdashboard.common.SingletonBean;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.core.api.Readiness;
import org.failoverdashboard.core.plan.NodeOperationException;
import org.failoverdashboard.core.plan.SlotHandover;
import org.failoverdashboard.core.readiness.SwitchoverChecks;
import org.failoverdashboard.core.slots.LogicalSlot;
import org.failoverdashboard.core.slots.LogicalSlotRules;
import org.failoverdashboard.core.slots.LogicalSlotState;
import org.failoverdashboard.core.slots.LogicalSlotState.Condition;
import org.failoverdashboard.core.supervise.fleet.Leadership;
import org.failoverdashboard.core.supervise.fleet.SnapshotFactory;
import org.failoverdashboard.core.supervise.incidents.EventEmitter;
import org.failoverdashboard.failover.internal.FailoverErrorLog;
import org.failoverdashboard.failover.internal.moves.RegionMoveExecutor;
import org.failoverdashboard.failover.internal.readiness.ReadinessMonitor;
import org.failoverdashboard.monitoring.api.observations.ClusterObserved;
import org.failoverdashboard.monitoring.api.observations.MonitoringService;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.monitoring.api.observations.ServerState;
import org.failoverdashboard.monitoring.api.sql.NodeConnections;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.failoverdashboard.regions.api.inventory.Promotion;
import org.jspecify.annotations.Nullable;

/**
 * Applies {@link LogicalSlotRules} to each node in the background. It queries only clusters in
 * which the readiness checks have found a logical slot.
 */
@SingletonBean
public final class LogicalSlotReconciler
    implements SlotHandover.Factory, RegionMoveExecutor.SlotCopies {
  private static final Duration RECONCILE_INTERVAL = Duration.ofSeconds(5);
  private static final Duration TASK_TIMEOUT = Duration.ofMinutes(1);
  private static final Duration SNAPSHOT_INTERVAL = Duration.ofMillis(500);

  /** How long an automatic switch back waits for the slots of a rejoined node. */
  private static final Duration REJOIN_GRACE = Duration.ofMinutes(2);

  /** A readiness check that starts this soon after a rejoin may not have reached the node. */
  private static final Duration READINESS_CHECK_DURATION = Duration.ofSeconds(3);

  /** The background work for one node. */
  private static final class Worker {
    /** A switchover holds this, so that the slots that it has activated are not dropped. */
    final ReentrantLock lock = new ReentrantLock();

    volatile @Nullable Thread roundThread;
    volatile @Nullable Thread creationThread;
    volatile long dueNanos;
    volatile long notStandbyNanos;

    Worker(long now) {
      dueNanos = now;
      notStandbyNanos = now;
    }
  }

  private final NodeConnections connections;
  private final MonitoringService monitoring;
  private final ReadinessMonitor readiness;
  private final SnapshotFactory snapshots;
  private final NodeSql sql;
  private final LogicalSlotWriter writer;
  private final FailoverErrorLog errors;
  private final ThreadFactory threads;
  private final Time time;
  private final Map<NodeId, Worker> workers = new ConcurrentHashMap<>();
  private volatile Set<NodeId> preparingNodes = Set.of();

  @Inject
  public LogicalSlotReconciler(
      NodeConnections connections,
      MonitoringService monitoring,
      ReadinessMonitor readiness,
      SnapshotFactory snapshots,
      Leadership leadership,
      EventEmitter emitter,
      FailoverErrorLog errors,
      ThreadFactory threads,
      Time time) {
    this.connections = connections;
    this.monitoring = monitoring;
    this.readiness = readiness;

    this.snapshots = snapshots;
    this.sql = new NodeSql(connections, _ -> false);
    this.writer =
        new LogicalSlotWriter(sql, leadership, emitter, Actor.instance(monitoring.instanceName()));
    this.errors = errors;
    this.threads = threads;
    this.time = time;
  }

  /** Starts the rounds that are due, without waiting for them. */
  public void reconcile() {
    Set<NodeId> waitingNodes = new HashSet<>();
    for (ClusterObserved observed : monitoring.all()) {
      Cluster cluster = observed.observations().cluster();
      if (!needsReconciling(cluster)) {
        continue;
      }
      for (NodeObservations nodeObservations : observed.observations().nodes()) {
        Node node = nodeObservations.node();
        Worker worker = workerFor(node);
        long now = time.nanoTime();
        if (nodeObservations.current().filter(ServerState::inRecovery).isEmpty()) {
          worker.notStandbyNanos = now;
        }
        if (isPreparing(cluster, node, worker)) {
          waitingNodes.add(node.id());
        }
        if (nodeObservations.current().isPresent()
            && now - worker.dueNanos >= 0
            && !isAlive(worker.roundThread)
            && mayChangeSlots(observed)) {
          worker.dueNanos = now + RECONCILE_INTERVAL.toNanos();
          worker.roundThread = startThread(() -> reconcileNode(cluster.id(), node, worker));
        }
      }
    }
    preparingNodes = Set.copyOf(waitingNodes);
  }

  /** Returns the recently rejoined nodes that may still lack a logical slot. */
  @Override
  public Set<NodeId> preparing() {
    return preparingNodes;
  }

  private boolean needsReconciling(Cluster cluster) {
    boolean preservesSlots = cluster.policy().preserveLogicalSlots() && cluster.nodes().size() > 1;
    return readiness.logicalSlots(cluster.id()).stream()
            .flatMap(server -> server.slots().stream())
            .anyMatch(slot -> preservesSlots || LogicalSlot.isCopy(slot.name()))
        && readiness.cached(cluster.id()).isOurs();
  }

  private boolean isPreparing(Cluster cluster, Node node, Worker worker) {
    Readiness lastReadiness = readiness.cached(cluster.id());
    return time.nanoTime() - worker.notStandbyNanos < REJOIN_GRACE.toNanos()
        && (lastReadiness.askedNanos() - worker.notStandbyNanos < READINESS_CHECK_DURATION.toNanos()
            || lastReadiness.findings().stream()
                .anyMatch(finding ->
                    finding.is(SwitchoverChecks.LOGICAL_SLOT_LOSS)
                        && node.name().equals(finding.node())));
  }

  private boolean mayChangeSlots(ClusterObserved observed) {
    return writer.leadership().leading()
        && ReplicationSlotReconciler.acceptsWrites(observed)
        && !snapshots.snapshot(observed).circumstances().failoverRunning();
  }

  private void reconcileNode(ClusterId id, Node node, Worker worker) {
    if (node.maintenance() || !worker.lock.tryLock()) {
      return;
    }
    try {
      ClusterObserved observed = monitoring.cluster(id).filter(this::mayChangeSlots).orElse(null);
      if (observed != null) {
        reconcileSlots(
            observed.observations().cluster(),
            observed.observations().primary().orElseThrow().node(),
            node,
            worker);
      }
    } catch (NodeOperationException | RuntimeException error) {
      errors.forCluster(id).failed("maintain logical slots", error);
    } finally {
      worker.lock.unlock();
    }
  }

  private void reconcileSlots(Cluster cluster, Node primary, Node node, Worker worker)
      throws NodeOperationException {
    LogicalSlotState primaryState = sql.run(primary, LogicalSlotSql::read);
    LogicalSlotState nodeState =
        node.id().equals(primary.id()) ? primaryState : sql.run(node, LogicalSlotSql::read);
    // A switchover in the meantime may have dropped the slots that were read as the originals.
    if (primaryState.has(Condition.IN_RECOVERY)
        || monitoring
            .cluster(cluster.id())
            .filter(this::mayChangeSlots)
            .filter(it -> it.observations().cluster().equals(cluster))
            .isEmpty()) {
      return;
    }
    boolean needsSlotCopies =
        cluster.policy().preserveLogicalSlots()
            && nodeState.has(Condition.IN_RECOVERY)
            && node.promotion() != Promotion.NEVER;
    LogicalSlotRules rules =
        new LogicalSlotRules(needsSlotCopies ? primaryState.originals() : List.of(), nodeState);
    List<LogicalSlotRules.Task> creationTasks = new ArrayList<>();
    for (LogicalSlotRules.Task task : rules.tasks(cluster.policy().slotLimitBytes())) {
      if (cluster.paused() && !task.releasesWal()) {
        continue;
      }
      switch (task) {
        case LogicalSlotRules.Create _ -> creationTasks.add(task);
        case LogicalSlotRules.Drop _ -> writer.execute(cluster, node, task, TASK_TIMEOUT);
        case LogicalSlotRules.Advance _, LogicalSlotRules.Enable _ ->
            tryExecuteTask(cluster, node, task);
      }
    }
    if (!creationTasks.isEmpty() && !isAlive(worker.creationThread)) {
      // Creation waits for open transactions, so it must not delay other copies or a switchover.
      Thread creationThread =
          startThread(() -> creationTasks.forEach(task -> tryExecuteTask(cluster, node, task)));
      worker.creationThread = creationThread;
      startThread(() -> assistCreation(cluster, primary, node, creationThread));
    }
  }

  /** One inaccessible database must not affect the slots of the others. */
  private void tryExecuteTask(Cluster cluster, Node node, LogicalSlotRules.Task task) {
    try {
      writer.execute(cluster, node, task, TASK_TIMEOUT);
    } catch (NodeOperationException error) {
      errors.forCluster(cluster.id()).failed("copy a logical slot", error);
    }
  }

  /** Logs the snapshots that a creation waits for, and keeps it from blocking replay. */
  private void assistCreation(Cluster cluster, Node primary, Node standby, Thread creationThread) {
    try {
      while (!creationThread.join(SNAPSHOT_INTERVAL)) {
        try {
          sql.run(standby, LogicalSlotSql::cancelCreationOnConflict);
          if (monitoring.cluster(cluster.id()).filter(this::mayChangeSlots).isPresent()) {
            sql.run(primary, LogicalSlotSql::logSnapshot);
          }
        } catch (NodeOperationException error) {
          errors.forCluster(cluster.id()).failed("copy a logical slot", error);
        }
      }
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public SlotHandover prepare(Cluster cluster, Node target, boolean lossAllowed)
      throws NodeOperationException, InterruptedException {
    if (!cluster.policy().preserveLogicalSlots()
        || readiness.logicalSlots(cluster.id()).stream()
            .noneMatch(it -> it.has(Condition.WAL_LEVEL_LOGICAL))) {
      return SlotHandover.NONE;
    }
    ReentrantLock lock = workerFor(target).lock;
    if (!lock.tryLock(JdbcSlotHandover.TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) {
      throw new NodeOperationException(
          false, target.name() + " is still advancing its logical slots; try again");
    }
    try {
      JdbcSlotHandover handover =
          new JdbcSlotHandover(
              cluster,
              target,
              lossAllowed,
              connections,
              writer,
              errors.forCluster(cluster.id()),
              lock::unlock);
      handover.prepare();
      return handover;
    } catch (NodeOperationException | RuntimeException error) {
      lock.unlock();
      throw error;
    }
  }

  private Worker workerFor(Node node) {
    return workers.computeIfAbsent(node.id(), _ -> new Worker(time.nanoTime()));
  }

  private Thread startThread(Runnable task) {
    Thread thread = threads.newThread(task);
    thread.setName("logical-slots");
    thread.start();
    return thread;
  }

  private static boolean isAlive(@Nullable Thread thread) {
    return thread != null && thread.isAlive();
  }
}
