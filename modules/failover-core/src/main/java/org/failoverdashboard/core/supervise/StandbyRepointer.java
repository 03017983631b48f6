package org.failoverdashboard.core.supervise;

import static org.failoverdashboard.core.plan.FailoverLogException.Kind.UNAVAILABLE;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.failoverdashboard.common.network.HostPort;
import org.failoverdashboard.common.postgres.ConnectionString;
import org.failoverdashboard.common.time.Backoff;
import org.failoverdashboard.core.domain.RepointCandidate;
import org.failoverdashboard.core.plan.FailoverLogException;
import org.failoverdashboard.core.plan.NodeOperationException;
import org.failoverdashboard.core.plan.NodeOperations;
import org.failoverdashboard.core.plan.ParallelExecutor;
import org.failoverdashboard.core.plan.ReplayPendingException;
import org.failoverdashboard.core.supervise.fleet.SnapshotFactory;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.monitoring.api.observations.ReplayProgress;
import org.failoverdashboard.monitoring.api.observations.ServerState;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.jspecify.annotations.Nullable;

/**
 * Repoints standbys that have lost the published primary, in the background. If that is unsafe, it
 * records what an operator must do.
 *
 * <p>Invariants: only the supervisor thread calls it. {@link #cancel} precedes any change of
 * primary, so no standby is repointed while a failover detaches them.
 */
final class StandbyRepointer {
  /**
   * Enough for a restarted standby to connect. With a longer wait, it could stream from a returning
   * former primary.
   */
  private static final Duration INITIAL_DELAY = Duration.ofMillis(300);

  private static final Backoff RETRY_BACKOFF =
      new Backoff(Duration.ofSeconds(5), Duration.ofMinutes(5));

  /** How long a standby may take to replay its WAL and connect. */
  private static final Duration STREAMING_TIMEOUT = Duration.ofSeconds(10);

  private record Attempts(long count, long nextNanos) {}

  private final SupervisorContext supervisorContext;
  private final SnapshotFactory snapshotFactory;
  private final Map<NodeId, Attempts> attemptsByNode = new HashMap<>();

  /** The last message per node, to suppress duplicates. */
  private final Map<NodeId, String> lastMessages = new ConcurrentHashMap<>();

  private final Set<NodeId> repointingNodes = ConcurrentHashMap.newKeySet();

  /** Standbys whose cascade is intentional, with the term in which that was checked. */
  private final Map<NodeId, Long> intendedCascadeTerms = new ConcurrentHashMap<>();

  /** Standbys whose upstream needs no record, with the term in which that was checked. */
  private final Map<NodeId, Long> verifiedUpstreamTerms = new ConcurrentHashMap<>();

  /** Standbys with a valid upstream that were already given time to connect. */
  private final Set<NodeId> connectingNodes = ConcurrentHashMap.newKeySet();

  private ParallelExecutor.@Nullable Pending<Node> pendingTasks;

  StandbyRepointer(SupervisorContext supervisorContext, SnapshotFactory snapshotFactory) {
    this.supervisorContext = supervisorContext;
    this.snapshotFactory = snapshotFactory;
  }

  /**
   * Starts the repoint tasks that are due, without blocking.
   *
   * @return whether any standby still needs attention
   */
  boolean reconcile(ClusterObservations observations, long token) {
    List<RepointCandidate> candidates =
        Stream.concat(
                RepointCandidate.disconnected(observations).stream(),
                RepointCandidate.cascades(observations).stream()
                    .filter(cascade ->
                        !Objects.equals(
                            intendedCascadeTerms.get(cascade.node().id()),
                            observations.cluster().term())))
            .toList();
    Set<NodeId> ids =
        Set.copyOf(candidates.stream().map(candidate -> candidate.node().id()).toList());
    attemptsByNode.keySet().retainAll(ids);
    lastMessages.keySet().retainAll(ids);
    connectingNodes.retainAll(ids);

    if (!supervisorContext.leadership().leading()) {
      return false;
    }
    Map<Node, ParallelExecutor.Task<Node>> dueTasks = new HashMap<>();
    for (RepointCandidate candidate : candidates) {
      if (canRepoint(candidate) && isRepointDue(candidate.node().id())) {
        dueTasks.put(candidate.node(), _ -> repoint(candidate, token));
      }
    }
    if (observations.others().stream()
        .anyMatch(node -> !isIntentionalUpstream(node.node(), observations.cluster()))) {
      for (RepointCandidate directStandby : RepointCandidate.direct(observations)) {
        if (canRepoint(directStandby) && !isIntentionalUpstream(directStandby)) {
          dueTasks.put(directStandby.node(), _ -> recordDirectUpstream(directStandby, token));
        }
      }
    }
    if (!dueTasks.isEmpty()) {
      dueTasks.keySet().forEach(node -> repointingNodes.add(node.id()));
      pendingTasks =
          supervisorContext
              .together()
              .begin(
                  dueTasks.keySet(), node -> Objects.requireNonNull(dueTasks.get(node)).with(node));
    }
    return !candidates.isEmpty();
  }

  /**
   * Restores the upstream of detached standbys while the primary is down. A standby with an
   * upstream is never promoted ({@link NodeOperations#promote}), and one that is leaving recovery
   * ignores it.
   *
   * @return whether all were reattached
   */
  boolean reattach(ClusterObservations observations, long token) {
    NodeObservations primary = observations.primary().orElseThrow();
    int reattachedCount = 0;
    for (NodeObservations standby : observations.others()) {
      RepointCandidate repointCandidate = new RepointCandidate(observations, standby, primary);
      try {
        String upstream = recordIntent(observations.cluster(), standby.node(), token);
        if (upstream.isEmpty()) {
          throw new NodeOperationException(false, "its previous upstream is unknown");
        }
        HostPort primaryAddress = primary.node().replicationAddress();
        supervisorContext
            .servers()
            .reattach(standby.node(), ConnectionString.pointingTo(upstream, primaryAddress));
        reattachedCount++;
      } catch (NodeOperationException failure) {
        emitOnce(
            repointCandidate,
            "node.follow_failed",
            "%s has no upstream and cannot act as a witness for %s: %s; set primary_conninfo on the standby"
                .formatted(standby.node().name(), primary.node().name(), failure.reason()));
      } catch (FailoverLogException error) {
        supervisorContext.errors().failed("reattach a standby", error);
        return false;
      }
    }
    return reattachedCount == observations.others().size();
  }

  private boolean canRepoint(RepointCandidate standby) {
    return repointingNodes.isEmpty() && !snapshotFactory.rejoining().contains(standby.node().id());
  }

  private boolean isIntentionalUpstream(RepointCandidate standby) {
    return isIntentionalUpstream(standby.node(), standby.cluster().cluster());
  }

  private boolean isIntentionalUpstream(Node standby, Cluster cluster) {
    return Objects.equals(verifiedUpstreamTerms.get(standby.id()), cluster.term());
  }

  /** Cancels all repoint tasks and waits for them to stop. */
  void cancel() throws InterruptedException {
    if (pendingTasks != null) {
      pendingTasks.cancel();
      pendingTasks = null;
    }
    repointingNodes.clear();
  }

  private boolean isRepointDue(NodeId node) {
    long now = supervisorContext.nanoTime();
    Attempts previousAttempts = attemptsByNode.get(node);
    if (previousAttempts == null) {
      attemptsByNode.put(node, new Attempts(0, now + INITIAL_DELAY.toNanos()));
      return false;
    }
    if (now - previousAttempts.nextNanos() < 0) {
      return false;
    }
    long count = previousAttempts.count() + 1;
    attemptsByNode.put(node, new Attempts(count, now + RETRY_BACKOFF.delay(count).toNanos()));
    return true;
  }

  private Node repoint(RepointCandidate candidate, long token) throws InterruptedException {
    Node node = candidate.node();
    Node primary = candidate.primary().node();
    Node upstreamStandby = candidate.upstreamStandby().orElse(null);
    try {
      if (upstreamStandby != null && !missedReplacement(candidate, upstreamStandby)) {
        return node;
      }
      NodeOperations.Upstream currentUpstream = supervisorContext.servers().upstream(node);
      if (!currentUpstream.database().equals(candidate.database())) {
        return node; // The address has belonged to another cluster since the last probe.
      }
      String upstream = currentUpstream.connection();
      // A standby that already points to the primary retries on its own. It may be about to
      // connect, and repointing it a second time would not help.
      boolean alreadyRepointed =
          pointsTo(upstream, primary)
              && (connectingNodes.add(node.id()) || lastMessages.containsKey(node.id()));
      if (!alreadyRepointed && isMisdirected(candidate, upstream)) {
        followPrimary(candidate, upstream, token);
      }
    } catch (ReplayPendingException progress) {
      // It connects when its replay ends. The next attempt checks that.
    } catch (NodeOperationException failure) {
      emitOnce(
          candidate,
          "node.follow_failed",
          "%s does not follow %s: %s; %s"
              .formatted(
                  node.name(), primary.name(), failure.reason(), describeDisconnection(candidate)));
    } catch (FailoverLogException error) {
      supervisorContext.errors().failed("repoint a standby", error);
      // The leader instance retries.
    } finally {
      repointingNodes.remove(node.id());
    }
    return node;
  }

  /** Gives a cascading standby one more round to connect before it counts as misdirected. */
  private boolean isMisdirected(RepointCandidate candidate, String upstream) {
    if (candidate.upstreamStandby().isPresent()
        || upstream.isEmpty()
        || candidate.hasDiverged(Set.of())) {
      return true;
    }
    ConnectionString conninfo = ConnectionString.parse(upstream);
    return candidate.hasWrongUpstream(conninfo, supervisorContext.nanoTime())
        && !(candidate.isCascade(conninfo) && connectingNodes.add(candidate.node().id()));
  }

  /** A standby connects only after replaying its local WAL, and logs no error until then. */
  private static String describeDisconnection(RepointCandidate candidate) {
    return candidate
        .standby()
        .current()
        .map(ServerState::recovery)
        .map(ReplayProgress::heldUpBy)
        .map(blocker -> "it must replay its local WAL first: " + blocker)
        .orElseGet(() ->
            "check the readiness findings and the PostgreSQL log on "
                + candidate.node().address().host()
                + " for the cause");
  }

  /**
   * Returns whether a standby cascades from a former primary only because it missed the failover.
   */
  private boolean missedReplacement(RepointCandidate cascade, Node upstreamStandby)
      throws FailoverLogException {
    Cluster cluster = cascade.cluster().cluster();
    NodeId node = cascade.node().id();

    if (supervisorContext.records().missedReplacement(cluster.id(), upstreamStandby.id(), node)) {
      return true;
    }
    verifiedUpstreamTerms.put(node, cluster.term());
    intendedCascadeTerms.put(node, cluster.term());
    return false;
  }

  /**
   * Records that a standby follows the primary directly, possibly after a manual change. A cascade
   * that a user sets up later is then left alone.
   */
  private Node recordDirectUpstream(RepointCandidate directStandby, long token) {
    Cluster cluster = directStandby.cluster().cluster();
    Node node = directStandby.node();
    try {
      for (NodeObservations otherNode : directStandby.cluster().others()) {
        if (!otherNode.node().equals(node)
            && supervisorContext
                .records()
                .missedReplacement(cluster.id(), otherNode.node().id(), node.id())) {
          supervisorContext.records().confirmFollow(cluster, node, token);
          break;
        }
      }
      verifiedUpstreamTerms.put(node.id(), cluster.term());
    } catch (FailoverLogException error) {
      supervisorContext.errors().failed("record a standby's upstream", error);
      // The next decision retries.
    } finally {
      repointingNodes.remove(node.id());
    }
    return node;
  }

  private static boolean pointsTo(String upstream, Node primary) {
    return !upstream.isEmpty()
        && ConnectionString.parse(upstream).addresses().contains(primary.replicationAddress());
  }

  private void followPrimary(RepointCandidate candidate, String upstream, long token)
      throws FailoverLogException, NodeOperationException, InterruptedException {
    Cluster cluster = candidate.cluster().cluster();
    Node node = candidate.node();
    Node primary = candidate.primary().node();
    Set<Integer> ambiguousTimelines = supervisorContext.records().ambiguousTimelines(cluster.id());
    boolean safeToRebuild =
        candidate.isSafeToRebuild(supervisorContext.records().losslessTimelines(cluster.id()));
    boolean mayHoldForeignWal = supervisorContext.records().mayHoldForeignWal(candidate);
    boolean savesWal =
        supervisorContext.rejoin().filter(it -> it.savesDivergedWal(node)).isPresent();
    if (((mayHoldForeignWal || candidate.hasDiverged(ambiguousTimelines)) && safeToRebuild)
        || (savesWal && supervisorContext.records().explainsDivergence(candidate))) {
      return; // The standby must be rebuilt on its host: see RejoinCoordinator.
    }
    Optional<String> obstacle =
        mayHoldForeignWal
            ? Optional.of(candidate.describeForeignWal())
            : candidate.obstacle(ambiguousTimelines);
    Optional<Node> upstreamStandby = candidate.upstreamStandby();
    if (obstacle.isPresent() && upstreamStandby.isPresent()) {
      return; // It receives all WAL from its current upstream.
    }
    if (obstacle.isPresent()) {
      emitOnce(
          candidate,
          "node.rejoin_needed",
          "%s cannot follow %s: %s. It may hold acknowledged rows that %s lacks. %s"
              .formatted(
                  node.name(),
                  primary.name(),
                  obstacle.get(),
                  primary.name(),
                  savesWal
                      ? "To save its diverged WAL and rewind it, run: failover rebuild %s %s --rewind"
                          .formatted(cluster.name(), node.name())
                      : "Copy its data directory or dump those rows first. Then rebuild it as a standby on host %s with pg_rewind or a new base backup"
                          .formatted(node.address().host())));
      return;
    }
    String before = recordIntent(cluster, node, token);
    int timeline = candidate.primary().current().orElseThrow().timeline();
    supervisorContext
        .servers()
        .repoint(
            node, upstream.isEmpty() ? before : upstream, primary, timeline - 1, STREAMING_TIMEOUT);
    emitOnce(
        candidate,
        "node.follows_again",
        upstreamStandby
            .map(formerPrimary ->
                "%s still streamed from %s after a failover or switchover, and was repointed to %s"
                    .formatted(node.name(), formerPrimary.name(), primary.name()))
            .orElse(
                "%s had lost its connection to the primary, and now streams from %s"
                    .formatted(node.name(), primary.name())));
  }

  /** Records the intent, and throws if it is already too old to act on. */
  private String recordIntent(Cluster cluster, Node node, long token) throws FailoverLogException {
    long before = supervisorContext.nanoTime();
    String upstream = supervisorContext.records().intendFollow(cluster, node, token);
    if (supervisorContext.nanoTime() - before >= supervisorContext.timeouts().intent().toNanos()) {
      throw new FailoverLogException(
          UNAVAILABLE, "the control database responded too slowly to act safely");
    }
    return upstream;
  }

  private void emitOnce(RepointCandidate candidate, String type, String reason) {
    if (!reason.equals(lastMessages.put(candidate.node().id(), reason))) {
      supervisorContext
          .emitter()
          .write(
              candidate.cluster().cluster().name(),
              type,
              supervisorContext.instance(),
              null,
              reason,
              Map.of(
                  "node", candidate.node().name(), "primary", candidate.primary().node().name()));
    }
  }
}
