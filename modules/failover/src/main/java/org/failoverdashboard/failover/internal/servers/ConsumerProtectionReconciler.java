package org.failoverdashboard.failover.internal.servers;

import jakarta.inject.Inject;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadFactory;
import javax.sql.DataSource;
import org.failoverdashboard.common.SingletonBean;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.postgres.GatedList;
import org.failoverdashboard.common.postgres.SynchronizedStandbySlots;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.core.plan.NodeOperationException;
import org.failoverdashboard.core.slots.LogicalSlot;
import org.failoverdashboard.core.slots.LogicalSlotState.Condition;
import org.failoverdashboard.core.supervise.fleet.Leadership;
import org.failoverdashboard.core.supervise.fleet.SnapshotFactory;
import org.failoverdashboard.core.supervise.incidents.EventEmitter;
import org.failoverdashboard.failover.domain.ServerSlotState;
import org.failoverdashboard.failover.domain.SlotProgress;
import org.failoverdashboard.failover.internal.FailoverErrorLog;
import org.failoverdashboard.failover.internal.readiness.ReadinessMonitor;
import org.failoverdashboard.failover.internal.servers.ConsumerProtectionStore.Protection;
import org.failoverdashboard.monitoring.api.observations.ClusterObserved;
import org.failoverdashboard.monitoring.api.observations.MonitoringService;
import org.failoverdashboard.monitoring.api.sql.NodeConnections;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.failoverdashboard.regions.api.inventory.Promotion;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the consumers of failover slots from skipping commits after a promotion. A consumer that is
 * ahead of the promoted standby would resume at a position beyond the new primary's first commits.
 *
 * <p>The primary's {@code synchronized_standby_slots} keeps consumers behind the standbys. A
 * standby is stored as protected only while its slot is listed. If any other node is promoted, its
 * synchronized slots are dropped. Each standby's own list blocks consumers until that is decided.
 */
@SingletonBean
public final class ConsumerProtectionReconciler {
  private static final Duration PRIMARY_INTERVAL = Duration.ofSeconds(2);
  private static final Duration STANDBY_INTERVAL = Duration.ofSeconds(5);

  /**
   * Whether commits wait for a standby, and only the listed ones could confirm them. The lease gate
   * stops soon after those standbys do.
   */
  static final String COMMITS_WAIT_SQL =
      """
      select where current_setting('synchronous_standby_names') <> ''
        and current_setting('synchronous_commit') not in ('off', 'local')
        and not exists (
          select from pg_stat_replication left join pg_replication_slots on active_pid = pid
          where sync_state in ('sync', 'quorum') and coalesce(slot_name, '') <> all (string_to_array(?, ','))
            and not starts_with(application_name, '%s'))
      """
          .formatted(GatedList.GATE_PREFIX);

  /** The background work for one node. */
  private static final class Worker {
    volatile @Nullable Thread thread;
    volatile long dueNanos;
    volatile boolean primary;
    volatile SlotProgress progress = SlotProgress.NONE;

    Worker(long now) {
      dueNanos = now;
    }
  }

  private final MonitoringService monitoring;
  private final ReadinessMonitor readiness;
  private final SnapshotFactory snapshots;
  private final SlotNameStore slotNames;
  private final ConsumerProtectionStore store;
  private final NodeSql sql;
  private final LogicalSlotWriter writer;
  private final FailoverErrorLog errors;
  private final ThreadFactory threads;
  private final Time time;
  private final Map<NodeId, Worker> workers = new ConcurrentHashMap<>();

  @Inject
  public ConsumerProtectionReconciler(
      NodeConnections connections,
      MonitoringService monitoring,
      ReadinessMonitor readiness,
      SnapshotFactory snapshots,
      SlotNameStore slotNames,
      DataSource database,
      Leadership leadership,
      EventEmitter emitter,
      FailoverErrorLog errors,
      ThreadFactory threads,
      Time time) {
    this.monitoring = monitoring;
    this.readiness = readiness;
    this.snapshots = snapshots;
    this.slotNames = slotNames;
    this.store = new ConsumerProtectionStore(database);
    this.sql = new NodeSql(connections, _ -> false);
    this.writer =
        new LogicalSlotWriter(sql, leadership, emitter, Actor.instance(monitoring.instanceName()));
    this.errors = errors;
    this.threads = threads;
    this.time = time;
  }

  /** Starts the rounds that are due, without waiting for them. */
  public void reconcile() {
    if (!writer.leadership().leading()) {
      return;
    }
    for (ClusterObserved observed : monitoring.all()) {
      Cluster cluster = observed.observations().cluster();
      if (needsReconciling(cluster)) {
        observed.observations().nodes().stream()
            .filter(it -> it.current().isPresent())
            .forEach(it -> startRoundIfDue(cluster, it.node()));
      }
    }
  }

  private boolean needsReconciling(Cluster cluster) {
    return readiness.logicalSlots(cluster.id()).stream()
            .anyMatch(server ->
                server.has(Condition.SYNCHRONIZES_SLOTS)
                    || server.slots().stream().anyMatch(it -> it.is(LogicalSlot.Flag.FAILOVER)))
        && readiness.cached(cluster.id()).isOurs();
  }

  private void startRoundIfDue(Cluster cluster, Node node) {
    long now = time.nanoTime();
    Worker worker = workers.computeIfAbsent(node.id(), _ -> new Worker(now));
    boolean primary = node.id().equals(cluster.primary());
    Thread last = worker.thread;
    if ((last != null && last.isAlive())
        || (now - worker.dueNanos < 0 && primary == worker.primary)) {
      return;
    }
    worker.primary = primary;
    worker.dueNanos = now + (primary ? PRIMARY_INTERVAL : STANDBY_INTERVAL).toNanos();
    Thread thread = threads.newThread(() -> runRound(cluster, node, worker));
    thread.setName("consumer-protection");
    worker.thread = thread;
    thread.start();
  }

  private void runRound(Cluster cluster, Node node, Worker worker) {
    try {
      if (worker.primary) {
        reconcilePrimary(cluster, node, worker);
      } else if (isSettled(cluster) && !node.maintenance()) {
        SynchronizedStandbySlots setting = readSetting(node);
        if (setting != null) {
          write(cluster, node, setting, Set.of(SynchronizedStandbySlots.PROMOTION_CHECK));
        }
      }
    } catch (NodeOperationException | SQLException | RuntimeException error) {
      errors.forCluster(cluster.id()).failed("protect logical consumers", error);
    }
  }

  private void reconcilePrimary(Cluster cluster, Node primary, Worker worker)
      throws NodeOperationException, SQLException {
    ServerSlotState server = new JdbcReplicationSlots(sql).read(primary);
    if (server.inRecovery()) {
      return;
    }
    Protection stored = store.read(cluster.id()).orElse(null);
    if (stored != null && !isWanted(cluster)) {
      store.delete(cluster.id());
    } else if (stored != null && !stored.primary().equals(primary.id())) {
      if (!isCurrent(cluster)) {
        return;
      }
      checkPromotion(cluster, primary, stored);
      stored = new Protection(primary.id(), Set.of());
      store.save(cluster.id(), stored);
    }
    if (!isSettled(cluster)) {
      worker.progress = SlotProgress.NONE;
      return;
    }
    worker.progress = worker.progress.with(time.nanoTime(), server);
    Map<String, NodeId> standbys = store.standbySlots(cluster.id(), primary.id());
    SynchronizedStandbySlots setting = readSetting(primary);
    Set<String> listed =
        setting == null || (setting.setByUser() && setting.managedValue() == null)
            ? server.awaited()
            : chooseSlots(cluster, server, standbys, worker.progress);
    Set<NodeId> protectedStandbys = new HashSet<>();
    for (Map.Entry<String, NodeId> standby : standbys.entrySet()) {
      boolean protectedBefore = stored != null && stored.standbys().contains(standby.getValue());
      if (listed.contains(standby.getKey())
          && worker.progress.protects(standby.getKey(), protectedBefore)) {
        protectedStandbys.add(standby.getValue());
      }
    }
    // A standby must lose its protection before consumers can get ahead of it.
    Protection protection = new Protection(primary.id(), protectedStandbys);
    if (isWanted(cluster) && !protection.equals(stored)) {
      if (!isSettled(cluster)) {
        return;
      }
      store.save(cluster.id(), protection);
    }
    if (setting != null) {
      write(cluster, primary, setting, listed);
    }
  }

  private void checkPromotion(Cluster cluster, Node primary, Protection before)
      throws NodeOperationException, SQLException {
    if (before.standbys().contains(primary.id())
        || store.switchedOverTo(cluster.id(), primary.id())) {
      return;
    }
    // A slot whose consumer cannot be disconnected fails, so it must not precede the others.
    List<LogicalSlot> slots =
        sql.run(primary, LogicalSlotSql::read).slots().stream()
            .filter(it -> it.is(LogicalSlot.Flag.SYNCED))
            .sorted(Comparator.comparing(it -> it.is(LogicalSlot.Flag.PROTECTED_CONSUMER)))
            .toList();
    for (LogicalSlot slot : slots) {
      writer.dropWithConsumer(
          cluster,
          primary,
          slot,
          "its consumer could skip commits, because the former primary's synchronized_standby_slots"
              + " did not cover this node. Create the slot again, and resynchronize the consumer");
    }
  }

  private Set<String> chooseSlots(
      Cluster cluster, ServerSlotState primary, Map<String, NodeId> standbys, SlotProgress progress)
      throws NodeOperationException {
    Set<String> slots = new HashSet<>();
    standbys.forEach((slot, standby) -> {
      if (cluster.node(standby).filter(it -> it.promotion() != Promotion.NEVER).isPresent()
          && progress.shouldList(slot)) {
        slots.add(slot);
      }
    });
    // While commits wait too, consumers would gain only changes that no client has seen commit.
    String awaited = String.join(",", primary.awaited());
    return slots.isEmpty()
            && !awaited.isEmpty()
            && sql.run(primary.node(), it -> NodeSql.returnsRow(it, COMMITS_WAIT_SQL, awaited))
        ? primary.awaited()
        : slots;
  }

  private @Nullable SynchronizedStandbySlots readSetting(Node node) throws NodeOperationException {
    return sql.run(node, SynchronizedStandbySlots::readIfChangeable).orElse(null);
  }

  /** A pause adds no setting, but an existing list must keep following the standbys. */
  private void write(
      Cluster cluster, Node node, SynchronizedStandbySlots setting, Set<String> slots)
      throws NodeOperationException, SQLException {
    String value =
        isWanted(cluster) && !setting.setByUser() ? SynchronizedStandbySlots.format(slots) : null;
    if (!Objects.equals(value, setting.managedValue())
        && (!cluster.paused() || setting.managedValue() != null)
        && slotNames.isCurrent(cluster)
        && isSettled(cluster)) {
      writer.setSynchronizedSlots(cluster, node, value);
    }
  }

  private static boolean isWanted(Cluster cluster) {
    return cluster.policy().preserveLogicalSlots() && cluster.nodes().size() > 1;
  }

  private boolean isCurrent(Cluster cluster) {
    return currentView(cluster).isPresent();
  }

  /** Whether the primary accepts writes, and no operation is moving its standbys. */
  private boolean isSettled(Cluster cluster) {
    return currentView(cluster)
        .filter(ReplicationSlotReconciler::acceptsWrites)
        .filter(it -> !snapshots.snapshot(it).circumstances().failoverRunning())
        .isPresent();
  }

  /** Returns empty if the primary or the leader has changed since the round began. */
  private Optional<ClusterObserved> currentView(Cluster cluster) {
    return monitoring
        .cluster(cluster.id())
        .filter(it -> Objects.equals(it.observations().cluster().primary(), cluster.primary()))
        .filter(_ -> writer.leadership().leading());
  }
}
