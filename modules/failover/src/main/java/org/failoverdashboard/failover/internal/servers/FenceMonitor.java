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
  private static final Duration RECENT_WINDOW = Duration.ofMinutes(1);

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
  private final MonitoringService monitoring;
  private final Leadership leadership;
  private final ParallelExecutor parallelExecutor;
  private final PreflightChecks preflightChecks;
  private final EventEmitter emitter;
  private final Time time;
  private final Map<NodeId, Writers> writersByNode = new ConcurrentHashMap<>();

  private final Map<NodeId, Try> lastTestCommits = new ConcurrentHashMap<>();
  private final Map<NodeId, Long> testRetryNanos = new ConcurrentHashMap<>();
  private final Map<NodeId, FencedWriteDetector.CommitBaseline> baselines =
      new ConcurrentHashMap<>();
  private final Map<NodeId, Long> acknowledgedNanos = new ConcurrentHashMap<>();
  private final Map<NodeId, WriteCheck.Fenced> publishedChecks = new ConcurrentHashMap<>();

  private final Map<NodeId, Long> writersReportedNanos = new ConcurrentHashMap<>();
  private final Map<NodeId, Long> lossReportedNanos = new ConcurrentHashMap<>();
  private final Map<NodeId, Long> suspicionReportedNanos = new ConcurrentHashMap<>();
  private final Map<NodeId, Long> fenceCompletedNanos = new ConcurrentHashMap<>();
  private final Map<NodeId, Long> unblockedNanos = new ConcurrentHashMap<>();

  @Inject
  public FenceMonitor(
      NodeSql sql,
      WalSenderBlocker walSenderBlocker,
      MonitoringService monitoring,
      Leadership leadership,
      ParallelExecutor parallelExecutor,
      PreflightChecks preflightChecks,
      EventEmitter emitter,
      Time time) {
    this.fence = new CatalogFence(sql);
    this.fencedWriteDetector = new FencedWriteDetector(sql);
    this.walSenderBlocker = walSenderBlocker;
    this.monitoring = monitoring;
    this.leadership = leadership;
    this.parallelExecutor = parallelExecutor;
    this.preflightChecks = preflightChecks;
    this.emitter = emitter;
    this.time = time;
  }

  /** Runs about once per second. */
  public void reconcile() {
    if (!leadership.leading()) {
      baselines.clear();
      walSenderBlocker.releaseAllExcept(Set.of());
      clearPublishedChecks();
      return;
    }
    try {
      Set<NodeId> blockedNodes = new HashSet<>();
      Map<Node, Replaced> fencedNodes = new HashMap<>();
      for (ClusterObserved observed : monitoring.all()) {
        blockedNodes.addAll(nodesToBlock(observed.observations()));
        fencedNodes.putAll(findFencedNodes(observed.observations()));
      }
      walSenderBlocker.releaseAllExcept(blockedNodes);
      parallelExecutor
          .begin(
              fencedNodes.keySet(),
              node -> reconcileFence(node, Objects.requireNonNull(fencedNodes.get(node))))
          .await();
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  private boolean isSuspended(Cluster cluster) {
    return cluster.paused() || !preflightChecks.cached(cluster.id()).isOurs();
  }

  /**
   * Returns the nodes whose WAL senders stay blocked. Nothing is released while the primary is
   * unavailable.
   */
  private List<NodeId> nodesToBlock(ClusterObservations observations) {
    ServerState primary = writablePrimary(observations);
    return observations.others().stream()
        .filter(other -> !isSuspended(observations.cluster()) && !other.node().maintenance())
        .filter(other -> primary == null || isFormerPrimary(other, primary))
        .filter(other -> primary == null || isStandbyMissing(observations, primary))
        .map(other -> other.node().id())
        .toList();
  }

  private static boolean isFormerPrimary(NodeObservations node, ServerState primary) {
    return node.current().filter(state -> isReplacedBy(state, primary)).isPresent();
  }

  private static boolean isStandbyMissing(ClusterObservations observations, ServerState primary) {
    return observations.others().stream()
        .filter(other -> !isFormerPrimary(other, primary))
        .anyMatch(
            other -> other.current().filter(state -> isStreamingFrom(state, primary)).isEmpty());
  }

  private static boolean isStreamingFrom(ServerState standby, ServerState primary) {
    ServerState.Receiver receiver = standby.receiver();
    return receiver != null && receiver.streaming() && receiver.timeline() >= primary.timeline();
  }

  private static @Nullable ServerState writablePrimary(ClusterObservations observations) {
    return observations
        .primary()
        .flatMap(NodeObservations::current)
        .filter(FenceMonitor::isWritable)
        .orElse(null);
  }

  /** Returns the fenced nodes to check, and blocks their WAL senders while a standby is missing. */
  private Map<Node, Replaced> findFencedNodes(ClusterObservations observations) {
    ServerState primary = writablePrimary(observations);
    if (primary == null || isSuspended(observations.cluster())) {
      return Map.of();
    }
    Node primaryNode = observations.primary().orElseThrow().node();
    if (isStandbyMissing(observations, primary) && claimIfDue(unblockedNanos, primaryNode)) {
      walSenderBlocker.unblock(primaryNode);
    }
    Map<Node, Replaced> fencedNodes = new HashMap<>();
    for (NodeObservations other : observations.others()) {
      other
          .current()
          .filter(state -> !other.node().maintenance() && isFencedAndReplaced(state, primary))
          .ifPresent(state ->
              fencedNodes.put(
                  other.node(),
                  new Replaced(observations.cluster(), state.startedAt(), primaryNode)));
    }
    if (isStandbyMissing(observations, primary)) {
      fencedNodes.keySet().forEach(walSenderBlocker::block);
    }
    return fencedNodes;
  }

  private static boolean isWritable(ServerState state) {
    return !state.inRecovery() && !state.readOnly();
  }

  private static boolean isFencedAndReplaced(ServerState formerPrimary, ServerState primary) {
    return formerPrimary.readOnly() && isReplacedBy(formerPrimary, primary);
  }

  /**
   * Whether the primary has replaced this server. If both have the same timeline ID, the fenced one
   * is the replaced one.
   */
  private static boolean isReplacedBy(ServerState formerPrimary, ServerState primary) {
    return !formerPrimary.inRecovery()
        && (formerPrimary.timeline() < primary.timeline()
            || formerPrimary.timeline() == primary.timeline()
                && FencingStandbyNames.isFenced(formerPrimary))
        && formerPrimary.systemIdentifier().equals(primary.systemIdentifier());
  }

  private Node reconcileFence(Node node, Replaced formerPrimary) throws NodeOperationException {
    Cluster cluster = formerPrimary.cluster();
    Instant startedAt = formerPrimary.startedAt();
    Try lastTest = lastTestCommits.get(node.id());
    if (lastTest != null && !startedAt.equals(lastTest.startedAt())) {
      lastTest = null;
    }
    boolean runTestCommit = lastTest == null || shouldRetryTestCommit(lastTest, node);
    FencedWriteDetector.CommitBaseline last = lastTest == null ? null : baselines.get(node.id());
    if (runTestCommit) {
      // If the response is lost, the next check would mistake the test commit for a client's.
      baselines.remove(node.id());
    }
    FencedWriteDetector.WriteActivity activity =
        fencedWriteDetector.checkWriters(node, runTestCommit, last);
    if (activity.look() == null) {
      baselines.remove(node.id());
      return node;
    }
    baselines.put(node.id(), activity.look());
    if (activity.tried() != CommitProbe.CommitOutcome.UNKNOWN) {
      lastTestCommits.put(
          node.id(), new Try(startedAt, activity.tried() == CommitProbe.CommitOutcome.HELD));
    }
    if (activity.writers() != null) {
      writersByNode.put(node.id(), new Writers(activity.writers(), time.nanoTime()));
    }
    if (activity.acknowledged()) {
      acknowledgedNanos.put(node.id(), time.nanoTime());
    }
    publishCheck(cluster, node, activity.tried() != CommitProbe.CommitOutcome.UNKNOWN);
    reportWriters(cluster, node, activity, formerPrimary.by());
    if (activity.unheld() && claimIfDue(fenceCompletedNanos, node)) {
      completeFence(cluster, node);
    }
    return node;
  }

  /**
   * A test commit can pass while a busy checkpointer has not yet enabled synchronous waits
   * (PostgreSQL's syncrep.c, {@code SyncRepUpdateSyncStandbysDefined}).
   */
  private boolean shouldRetryTestCommit(Try lastTest, Node node) {
    return !lastTest.held() && claimIfDue(testRetryNanos, node);
  }

  /**
   * @param force publishes an unchanged result too, because the node may have been the primary in
   *     between
   */
  private void publishCheck(Cluster cluster, Node node, boolean force) {
    Try lastTest = lastTestCommits.get(node.id());
    if (lastTest != null) {
      Long acknowledgedAt = acknowledgedNanos.get(node.id());
      boolean fenceHolds = lastTest.held() && (acknowledgedAt == null || !isRecent(acknowledgedAt));
      WriteCheck.Fenced check = new WriteCheck.Fenced(fenceHolds, recentWriters(node));
      if (!check.equals(publishedChecks.put(node.id(), check)) || force) {
        monitoring.recordWriteCheck(
            cluster.id(), node.id(), new WriteCheck(time.nanoTime(), check));
      }
    }
  }

  /** Clears results that would become stale after this instance loses leadership. */
  private void clearPublishedChecks() {
    if (publishedChecks.isEmpty()) {
      return;
    }
    for (ClusterObserved observed : monitoring.all()) {
      Cluster cluster = observed.observations().cluster();
      cluster.nodes().stream()
          .filter(node -> publishedChecks.containsKey(node.id()))
          .forEach(node -> monitoring.recordWriteCheck(cluster.id(), node.id(), null));
    }
    publishedChecks.clear();
  }

  private void reportWriters(
      Cluster cluster, Node node, FencedWriteDetector.WriteActivity activity, Node primary) {
    String writerNames = activity.writers() == null ? "a disconnected client" : activity.writers();
    if (activity.acknowledged() && claimIfDue(lossReportedNanos, node)) {
      emitEvent(
          cluster,
          node,
          "node.fenced_writers_ended",
          "%s is fenced, but acknowledged a commit while %s is the primary. The client turned off both default_transaction_read_only and synchronous_commit, wrote to an unlogged table or sent a NOTIFY. Possible clients: %s. These writes will be lost. Route the client to %s, or stop %s on its host"
              .formatted(node.name(), primary.name(), writerNames, primary.name(), node.name()));
    } else if (activity.isSuspected() && claimIfDue(suspicionReportedNanos, node)) {
      emitEvent(
          cluster,
          node,
          "node.fenced_writers_ended",
          "%s is fenced, but may have acknowledged a commit while %s is the primary. Before PostgreSQL 16, this can also be autovacuum. Client writes on this node will be lost. If a client still uses %s, route it to %s"
              .formatted(node.name(), primary.name(), node.name(), primary.name()));
    } else if (activity.writers() != null && claimIfDue(writersReportedNanos, node)) {
      emitEvent(
          cluster,
          node,
          "node.fenced_writers_ended",
          "%s is fenced, but clients tried to write there while %s is the primary: %s. Route them to %s"
              .formatted(node.name(), primary.name(), writerNames, primary.name()));
    }
  }

  /** Resets the baseline and the test result, because the catalog changes affect both. */
  private void completeFence(Cluster cluster, Node node) throws NodeOperationException {
    PermanentFenceResult permanentFenceResult = fence.complete(node, 0);
    baselines.remove(node.id());
    if (!permanentFenceResult.closed().isEmpty()) {
      lastTestCommits.remove(node.id());
    }
    emitEvent(
        cluster,
        node,
        "node.fence_completed",
        node.name()
            + " is fenced, and settings that bypass the fence were found: "
            + permanentFenceResult.describe());
  }

  private String recentWriters(Node node) {
    Writers lastWriters = writersByNode.get(node.id());
    return lastWriters != null && isRecent(lastWriters.seenNanos()) ? lastWriters.who() : "";
  }

  private boolean isRecent(long nanos) {
    return time.nanoTime() - nanos < RECENT_WINDOW.toNanos();
  }

  private boolean claimIfDue(Map<NodeId, Long> last, Node node) {
    Long lastRunNanos = last.get(node.id());
    if (lastRunNanos != null && time.nanoTime() - lastRunNanos < RECENT_WINDOW.toNanos()) {
      return false;
    }
    last.put(node.id(), time.nanoTime());
    return true;
  }

  private void emitEvent(Cluster cluster, Node node, String type, String reason) {
    emitter.write(
        cluster.name(),
        type,
        Actor.instance(monitoring.instanceName()),
        null,
        reason,
        Map.of("node", node.name()));
  }
}
