package org.failoverdashboard.failover.internal.servers;

import jakarta.inject.Inject;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.failoverdashboard.common.SingletonBean;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.core.domain.FencingStandbyNames;
import org.failoverdashboard.core.plan.NodeOperationException;
import org.failoverdashboard.core.plan.NodeOperations.PermanentFenceResult;
import org.failoverdashboard.core.plan.ParallelExecutor;
import org.failoverdashboard.core.supervise.PreflightChecks;
import org.failoverdashboard.core.supervise.fleet.Leadership;
import org.failoverdashboard.core.supervise.incidents.EventEmitter;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations;
import org.failoverdashboard.monitoring.api.observations.ClusterObserved;
import org.failoverdashboard.monitoring.api.observations.MonitoringService;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.monitoring.api.observations.ServerState;
import org.failoverdashboard.monitoring.api.observations.WriteCheck;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.jspecify.annotations.Nullable;

/**
 * Keeps former primaries fenced until they rejoin. It terminates and reports writers, removes
 * settings that bypass the fence, and tests the fence with a commit.
 *
 * <p>It acts only on servers that Failover Dashboard has fenced and replaced. Their WAL senders
 * stay blocked until all standbys follow the new primary, or until the server is published again.
 */
@SingletonBean
public final class FenceMonitor {
  /** The minimum interval between repeated reports or retries. */
  private static final Duration CALM = Duration.ofMinutes(1);

  /** A fenced former primary and its successor. */
  private record Replaced(Cluster cluster, Instant startedAt, Node by) {}

  private record Writers(String who, long seenNanos) {}

  /**
   * The result of a test commit.
   *
   * @param startedAt the server's start time; a passed test is repeated only after a restart
   */
  private record Try(Instant startedAt, boolean held) {}

  private final CatalogFence fence;
  private final FencedWriteDetector fencedWriteDetector;
  private final WalSenderBlocker walSenderBlocker;
  private final MonitoringService monitors;
  private final Leadership leadership;
  private final ParallelExecutor parallelExecutor;
  private final PreflightChecks preflightChecks;
  private final EventEmitter emitter;
  private final Time time;
  private final Map<NodeId, Writers> writers = new ConcurrentHashMap<>();

  private final Map<NodeId, Try> tried = new ConcurrentHashMap<>();
  private final Map<NodeId, Long> triedAgainNanos = new ConcurrentHashMap<>();
  private final Map<NodeId, FencedWriteDetector.CommitBaseline> looks = new ConcurrentHashMap<>();
  private final Map<NodeId, Long> acknowledgedNanos = new ConcurrentHashMap<>();
  private final Map<NodeId, WriteCheck.Fenced> shown = new ConcurrentHashMap<>();

  private final Map<NodeId, Long> toldNanos = new ConcurrentHashMap<>();
  private final Map<NodeId, Long> lossToldNanos = new ConcurrentHashMap<>();
  private final Map<NodeId, Long> suspicionToldNanos = new ConcurrentHashMap<>();
  private final Map<NodeId, Long> retiredNanos = new ConcurrentHashMap<>();
  private final Map<NodeId, Long> freedNanos = new ConcurrentHashMap<>();

  @Inject
  public FenceMonitor(
      NodeSql sql,
      WalSenderBlocker walSenderBlocker,
      MonitoringService monitors,
      Leadership leadership,
      ParallelExecutor parallelExecutor,
      PreflightChecks preflightChecks,
      EventEmitter emitter,
      Time time) {
    this.fence = new CatalogFence(sql);
    this.fencedWriteDetector = new FencedWriteDetector(sql);
    this.walSenderBlocker = walSenderBlocker;
    this.monitors = monitors;
    this.leadership = leadership;
    this.parallelExecutor = parallelExecutor;
    this.preflightChecks = preflightChecks;
    this.emitter = emitter;
    this.time = time;
  }

  /** Runs about once per second. */
  public void reconcile() {
    if (!leadership.leading()) {
      looks.clear();
      walSenderBlocker.releaseAllExcept(Set.of());
      forgetShown();
      return;
    }
    try {
      Set<NodeId> feedNobody = new HashSet<>();
      Map<Node, Replaced> fenced = new HashMap<>();
      for (ClusterObserved seen : monitors.all()) {
        feedNobody.addAll(nodesToBlock(seen.observations()));
        fenced.putAll(fenced(seen.observations()));
      }
      walSenderBlocker.releaseAllExcept(feedNobody);
      parallelExecutor
          .begin(fenced.keySet(), node -> reconcile(node, Objects.requireNonNull(fenced.get(node))))
          .await();
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
    }
  }

  private boolean isSuspended(Cluster cluster) {
    return cluster.paused() || preflightChecks.cached(cluster.id()).watchedOnly();
  }

  /**
   * Returns the nodes whose WAL senders stay blocked. Nothing is released while the primary is
   * unavailable.
   */
  private List<NodeId> nodesToBlock(ClusterObservations seen) {
    ServerState primary = writing(seen);
    return seen.others().stream()
        .filter(other -> !isSuspended(seen.cluster()) && !other.node().maintenance())
        .filter(other -> primary == null || isOld(other, primary))
        .filter(other -> primary == null || isStandbyMissing(seen, primary))
        .map(other -> other.node().id())
        .toList();
  }

  private static boolean isOld(NodeObservations node, ServerState primary) {
    return node.current().filter(state -> left(state, primary)).isPresent();
  }

  private static boolean isStandbyMissing(ClusterObservations seen, ServerState primary) {
    return seen.others().stream()
        .filter(other -> !isOld(other, primary))
        .anyMatch(other -> other.current().filter(state -> follows(state, primary)).isEmpty());
  }

  private static boolean follows(ServerState standby, ServerState primary) {
    ServerState.Receiver receiver = standby.receiver();
    return receiver != null && receiver.streaming() && receiver.timeline() >= primary.timeline();
  }

  private static @Nullable ServerState writing(ClusterObservations seen) {
    return seen.primary()
        .flatMap(NodeObservations::current)
        .filter(FenceMonitor::writes)
        .orElse(null);
  }

  /** Returns the fenced nodes to check, and blocks their WAL senders while a standby is missing. */
  private Map<Node, Replaced> fenced(ClusterObservations seen) {
    ServerState primary = writing(seen);
    if (primary == null || isSuspended(seen.cluster())) {
      return Map.of();
    }
    Node published = seen.primary().orElseThrow().node();
    if (isStandbyMissing(seen, primary) && due(freedNanos, published)) {
      walSenderBlocker.unblock(published);
    }
    Map<Node, Replaced> fenced = new HashMap<>();
    for (NodeObservations other : seen.others()) {
      other
          .current()
          .filter(state -> !other.node().maintenance() && replaced(state, primary))
          .ifPresent(state ->
              fenced.put(other.node(), new Replaced(seen.cluster(), state.startedAt(), published)));
    }
    if (isStandbyMissing(seen, primary)) {
      fenced.keySet().forEach(walSenderBlocker::block);
    }
    return fenced;
  }

  private static boolean writes(ServerState state) {
    return !state.inRecovery() && !state.readOnly();
  }

  private static boolean replaced(ServerState old, ServerState primary) {
    return old.readOnly() && left(old, primary);
  }

  /**
   * Whether the primary has replaced this server. If both have the same timeline ID, the fenced one
   * is the replaced one.
   */
  private static boolean left(ServerState old, ServerState primary) {
    return !old.inRecovery()
        && (old.timeline() < primary.timeline()
            || old.timeline() == primary.timeline() && FencingStandbyNames.isFenced(old))
        && old.systemIdentifier().equals(primary.systemIdentifier());
  }

  private Node reconcile(Node node, Replaced old) throws NodeOperationException {
    Cluster cluster = old.cluster();
    Instant startedAt = old.startedAt();
    Try before = tried.get(node.id());
    if (before != null && !startedAt.equals(before.startedAt())) {
      before = null;
    }
    boolean tries = before == null || isTriedAgain(before, node);
    FencedWriteDetector.CommitBaseline last = before == null ? null : looks.get(node.id());
    if (tries) {
      // If the response is lost, the next check would mistake the test commit for a client's.
      looks.remove(node.id());
    }
    FencedWriteDetector.WriteActivity found = fencedWriteDetector.check(node, tries, last);
    if (found.look() == null) {
      looks.remove(node.id());
      return node;
    }
    looks.put(node.id(), found.look());
    if (found.tried() != CommitProbe.CommitOutcome.UNKNOWN) {
      tried.put(node.id(), new Try(startedAt, found.tried() == CommitProbe.CommitOutcome.HELD));
    }
    if (found.writers() != null) {
      writers.put(node.id(), new Writers(found.writers(), time.nanoTime()));
    }
    if (found.acknowledged()) {
      acknowledgedNanos.put(node.id(), time.nanoTime());
    }
    show(cluster, node, found.tried() != CommitProbe.CommitOutcome.UNKNOWN);
    reportWriters(cluster, node, found, old.by());
    if (found.unheld() && due(retiredNanos, node)) {
      complete(cluster, node);
    }
    return node;
  }

  /**
   * A test commit can pass while a busy checkpointer has not yet enabled synchronous waits
   * (PostgreSQL's syncrep.c, {@code SyncRepUpdateSyncStandbysDefined}).
   */
  private boolean isTriedAgain(Try last, Node node) {
    return !last.held() && due(triedAgainNanos, node);
  }

  /**
   * @param anew publishes an unchanged result too, because the node may have been the primary in
   *     between
   */
  private void show(Cluster cluster, Node node, boolean anew) {
    Try last = tried.get(node.id());
    if (last != null) {
      Long acknowledged = acknowledgedNanos.get(node.id());
      boolean held = last.held() && (acknowledged == null || !isLately(acknowledged));
      WriteCheck.Fenced check = new WriteCheck.Fenced(held, lately(node));
      if (!check.equals(shown.put(node.id(), check)) || anew) {
        monitors.recordWriteCheck(cluster.id(), node.id(), new WriteCheck(time.nanoTime(), check));
      }
    }
  }

  /** Clears results that would become stale after this instance loses leadership. */
  private void forgetShown() {
    if (shown.isEmpty()) {
      return;
    }
    for (ClusterObserved seen : monitors.all()) {
      Cluster cluster = seen.observations().cluster();
      cluster.nodes().stream()
          .filter(node -> shown.containsKey(node.id()))
          .forEach(node -> monitors.recordWriteCheck(cluster.id(), node.id(), null));
    }
    shown.clear();
  }

  private void reportWriters(
      Cluster cluster, Node node, FencedWriteDetector.WriteActivity found, Node primary) {
    String who = found.writers() == null ? "a disconnected client" : found.writers();
    if (found.acknowledged() && due(lossToldNanos, node)) {
      emit(
          cluster,
          node,
          "node.fenced_writers_ended",
          "%s is fenced, but acknowledged a commit while %s is the primary. The client turned off both default_transaction_read_only and synchronous_commit, wrote to an unlogged table or sent a NOTIFY. Possible clients: %s. These writes will be lost. Route the client to %s, or stop %s on its host"
              .formatted(node.name(), primary.name(), who, primary.name(), node.name()));
    } else if (found.suspected() && due(suspicionToldNanos, node)) {
      emit(
          cluster,
          node,
          "node.fenced_writers_ended",
          "%s is fenced, but may have acknowledged a commit while %s is the primary. Before PostgreSQL 16, this can also be autovacuum. Client writes on this node will be lost. If a client still uses %s, route it to %s"
              .formatted(node.name(), primary.name(), node.name(), primary.name()));
    } else if (found.writers() != null && due(toldNanos, node)) {
      emit(
          cluster,
          node,
          "node.fenced_writers_ended",
          "%s is fenced, but clients tried to write there while %s is the primary: %s. Route them to %s"
              .formatted(node.name(), primary.name(), who, primary.name()));
    }
  }

  /** Resets the baseline and the test result, because the catalog changes affect both. */
  private void complete(Cluster cluster, Node node) throws NodeOperationException {
    PermanentFenceResult permanentFenceResult = fence.complete(node, 0);
    looks.remove(node.id());
    if (!permanentFenceResult.closed().isEmpty()) {
      tried.remove(node.id());
    }
    emit(
        cluster,
        node,
        "node.fence_completed",
        node.name()
            + " is fenced, and settings that bypass the fence were found: "
            + permanentFenceResult.describe());
  }

  private String lately(Node node) {
    Writers last = writers.get(node.id());
    return last != null && isLately(last.seenNanos()) ? last.who() : "";
  }

  private boolean isLately(long nanos) {
    return time.nanoTime() - nanos < CALM.toNanos();
  }

  private boolean due(Map<NodeId, Long> last, Node node) {
    Long before = last.get(node.id());
    if (before != null && time.nanoTime() - before < CALM.toNanos()) {
      return false;
    }
    last.put(node.id(), time.nanoTime());
    return true;
  }

  private void emit(Cluster cluster, Node node, String type, String reason) {
    emitter.write(
        cluster.name(),
        type,
        Actor.observer(monitors.instanceName()),
        null,
        reason,
        Map.of("node", node.name()));
  }
}
