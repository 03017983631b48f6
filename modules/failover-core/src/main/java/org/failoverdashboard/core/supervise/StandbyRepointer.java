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

  private static final Backoff RETRY = new Backoff(Duration.ofSeconds(5), Duration.ofMinutes(5));

  /** How long a standby may take to replay its WAL and connect. */
  private static final Duration STREAMS = Duration.ofSeconds(10);

  private record Attempts(long count, long nextNanos) {}

  private final SupervisorContext supervisorContext;
  private final SnapshotFactory snapshotFactory;
  private final Map<NodeId, Attempts> attempts = new HashMap<>();

  /** The last message per node, to suppress duplicates. */
  private final Map<NodeId, String> lastMessages = new ConcurrentHashMap<>();

  private final Set<NodeId> pointing = ConcurrentHashMap.newKeySet();

  /** Standbys whose upstream is intentional, with the term in which that was checked. */
  private final Map<NodeId, Long> meant = new ConcurrentHashMap<>();

  /** Standbys with a valid upstream that were already given time to connect. */
  private final Set<NodeId> connecting = ConcurrentHashMap.newKeySet();

  private ParallelExecutor.@Nullable Pending<Node> work;

  StandbyRepointer(SupervisorContext supervisorContext, SnapshotFactory snapshotFactory) {
    this.supervisorContext = supervisorContext;
    this.snapshotFactory = snapshotFactory;
  }

  /**
   * Starts the repoint tasks that are due, without blocking.
   *
   * @return whether any standby still needs attention
   */
  boolean reconcile(ClusterObservations seen, long token) {
    List<RepointCandidate> lost =
        Stream.concat(
                RepointCandidate.disconnected(seen).stream(),
                RepointCandidate.cascades(seen).stream().filter(cascade -> !isIntentional(cascade)))
            .toList();
    Set<NodeId> ids = Set.copyOf(lost.stream().map(each -> each.node().id()).toList());
    attempts.keySet().retainAll(ids);
    lastMessages.keySet().retainAll(ids);
    connecting.retainAll(ids);

    if (!supervisorContext.leadership().leading()) {
      return false;
    }
    Map<Node, ParallelExecutor.Task<Node>> due = new HashMap<>();
    for (RepointCandidate each : lost) {
      if (isFree(each) && due(each.node().id())) {
        due.put(each.node(), _ -> repoint(each, token));
      }
    }
    if (seen.others().stream().anyMatch(node -> !isIntentional(node.node(), seen.cluster()))) {
      for (RepointCandidate direct : RepointCandidate.direct(seen)) {
        if (isFree(direct) && !isIntentional(direct)) {
          due.put(direct.node(), _ -> remember(direct, token));
        }
      }
    }
    if (!due.isEmpty()) {
      due.keySet().forEach(node -> pointing.add(node.id()));
      work =
          supervisorContext
              .together()
              .begin(due.keySet(), node -> Objects.requireNonNull(due.get(node)).with(node));
    }
    return !lost.isEmpty();
  }

  /**
   * Restores the upstream of detached standbys while the primary is down. A standby with an
   * upstream is never promoted ({@link NodeOperations#promote}), and one that is leaving recovery
   * ignores it.
   *
   * @return whether all were reattached
   */
  boolean reattach(ClusterObservations seen, long token) {
    NodeObservations primary = seen.primary().orElseThrow();
    int attached = 0;
    for (NodeObservations standby : seen.others()) {
      RepointCandidate left = new RepointCandidate(seen, standby, primary);
      try {
        String upstream = intend(seen.cluster(), standby.node(), token);
        if (upstream.isEmpty()) {
          throw new NodeOperationException(false, "its previous upstream is unknown");
        }
        HostPort address = primary.node().replicationAddress();
        supervisorContext
            .servers()
            .reattach(standby.node(), ConnectionString.pointingTo(upstream, address));
        attached++;
      } catch (NodeOperationException failed) {
        emitOnce(
            left,
            "node.follow_failed",
            "%s has no upstream and cannot act as a witness for %s: %s; set primary_conninfo on the standby"
                .formatted(standby.node().name(), primary.node().name(), failed.reason()));
      } catch (FailoverLogException error) {
        supervisorContext.errors().failed("reattach a standby", error);
        return false;
      }
    }
    return attached == seen.others().size();
  }

  private boolean isFree(RepointCandidate standby) {
    return pointing.isEmpty() && !snapshotFactory.rejoining().contains(standby.node().id());
  }

  private boolean isIntentional(RepointCandidate standby) {
    return isIntentional(standby.node(), standby.cluster().cluster());
  }

  private boolean isIntentional(Node standby, Cluster cluster) {
    return Objects.equals(meant.get(standby.id()), cluster.term());
  }

  /** Cancels all repoint tasks and waits for them to stop. */
  void cancel() throws InterruptedException {
    if (work != null) {
      work.cancel();
      work = null;
    }
    pointing.clear();
  }

  private boolean due(NodeId node) {
    long now = supervisorContext.time().nanoTime();
    Attempts before = attempts.get(node);
    if (before == null) {
      attempts.put(node, new Attempts(0, now + INITIAL_DELAY.toNanos()));
      return false;
    }
    if (now - before.nextNanos() < 0) {
      return false;
    }
    long count = before.count() + 1;
    attempts.put(node, new Attempts(count, now + RETRY.delay(count).toNanos()));
    return true;
  }

  private Node repoint(RepointCandidate lost, long token) throws InterruptedException {
    Node node = lost.node();
    Node primary = lost.primary().node();
    Node feeder = lost.upstreamStandby().orElse(null);
    try {
      if (feeder != null && !missedReplacement(lost, feeder)) {
        return node;
      }
      NodeOperations.Upstream found = supervisorContext.servers().upstream(node);
      if (!found.database().equals(lost.database())) {
        return node; // The address has belonged to another cluster since the last probe.
      }
      String upstream = found.connection();
      // A standby that already points to the primary retries on its own. It may be about to
      // connect, and repointing it a second time would not help.
      boolean turned =
          leadsTo(upstream, primary)
              && (connecting.add(node.id()) || lastMessages.containsKey(node.id()));
      if (!turned && isMisled(lost, upstream)) {
        follow(lost, upstream, token);
      }
    } catch (NodeOperationException failed) {
      emitOnce(
          lost,
          "node.follow_failed",
          "%s does not follow %s: %s; %s"
              .formatted(node.name(), primary.name(), failed.reason(), why(lost)));
    } catch (FailoverLogException error) {
      supervisorContext.errors().failed("repoint a standby", error);
      // The leader instance retries.
    } finally {
      pointing.remove(node.id());
    }
    return node;
  }

  /** Gives a cascading standby one more round to connect before it counts as misdirected. */
  private boolean isMisled(RepointCandidate lost, String upstream) {
    if (lost.upstreamStandby().isPresent() || upstream.isEmpty() || lost.hasDiverged(Set.of())) {
      return true;
    }
    ConnectionString way = ConnectionString.parse(upstream);
    return lost.hasWrongUpstream(way, supervisorContext.time().nanoTime())
        && !(lost.isCascade(way) && connecting.add(lost.node().id()));
  }

  /** A standby connects only after replaying its local WAL, and logs no error until then. */
  private static String why(RepointCandidate lost) {
    return lost.standby()
        .current()
        .map(ServerState::recovery)
        .map(ReplayProgress::heldUpBy)
        .map(holding -> "it must replay its local WAL first: " + holding)
        .orElseGet(() ->
            "check the readiness findings and the PostgreSQL log on "
                + lost.node().address().host()
                + " for the cause");
  }

  /**
   * Returns whether a standby cascades from a former primary only because it missed the failover.
   */
  private boolean missedReplacement(RepointCandidate cascade, Node feeder)
      throws FailoverLogException {
    Cluster cluster = cascade.cluster().cluster();
    NodeId node = cascade.node().id();

    if (supervisorContext.records().missedReplacement(cluster.id(), feeder.id(), node)) {
      return true;
    }
    meant.put(node, cluster.term());
    return false;
  }

  /**
   * Records that a standby follows the primary directly, possibly after a manual change. A cascade
   * that a user sets up later is then left alone.
   */
  private Node remember(RepointCandidate direct, long token) {
    Cluster cluster = direct.cluster().cluster();
    Node node = direct.node();
    try {
      for (NodeObservations other : direct.cluster().others()) {
        if (!other.node().equals(node)
            && supervisorContext
                .records()
                .missedReplacement(cluster.id(), other.node().id(), node.id())) {
          supervisorContext.records().confirmFollow(cluster, node, token);
          break;
        }
      }
      meant.put(node.id(), cluster.term());
    } catch (FailoverLogException error) {
      supervisorContext.errors().failed("record a standby's upstream", error);
      // The next decision retries.
    } finally {
      pointing.remove(node.id());
    }
    return node;
  }

  private static boolean leadsTo(String upstream, Node primary) {
    return !upstream.isEmpty()
        && ConnectionString.parse(upstream).addresses().contains(primary.replicationAddress());
  }

  private void follow(RepointCandidate lost, String upstream, long token)
      throws FailoverLogException, NodeOperationException, InterruptedException {
    Cluster cluster = lost.cluster().cluster();
    Node node = lost.node();
    Node primary = lost.primary().node();
    Set<Integer> ambiguous = supervisorContext.records().ambiguousTimelines(cluster.id());
    boolean spare =
        lost.isSafeToRebuild(supervisorContext.records().losslessTimelines(cluster.id()));
    if (lost.hasDiverged(ambiguous) && spare) {
      return; // The standby must be rebuilt on its host: see Rejoiner.
    }
    Optional<String> obstacle = lost.obstacle(ambiguous);
    Optional<Node> feeder = lost.upstreamStandby();
    if (obstacle.isPresent() && feeder.isPresent()) {
      return; // It receives all WAL from its current upstream.
    }
    if (obstacle.isPresent()) {
      emitOnce(
          lost,
          "node.rejoin_needed",
          "%s cannot follow %s: %s. It may hold acknowledged rows that %s lacks. Copy its data directory or dump those rows first. Then rebuild it as a standby on host %s with pg_rewind or a new base backup"
              .formatted(
                  node.name(),
                  primary.name(),
                  obstacle.get(),
                  primary.name(),
                  node.address().host()));
      return;
    }
    String before = intend(cluster, node, token);
    int timeline = lost.primary().current().orElseThrow().timeline();
    supervisorContext
        .servers()
        .repoint(node, upstream.isEmpty() ? before : upstream, primary, timeline - 1, STREAMS);
    emitOnce(
        lost,
        "node.follows_again",
        feeder
            .map(old ->
                "%s was unavailable when %s was replaced, and was repointed to %s"
                    .formatted(node.name(), old.name(), primary.name()))
            .orElse(
                "%s had lost its connection to the primary, and now streams from %s"
                    .formatted(node.name(), primary.name())));
  }

  /** Records the intent, and throws if it is already too old to act on. */
  private String intend(Cluster cluster, Node node, long token) throws FailoverLogException {
    long before = supervisorContext.time().nanoTime();
    String upstream = supervisorContext.records().intendFollow(cluster, node, token);
    if (supervisorContext.time().nanoTime() - before
        >= supervisorContext.timeouts().intent().toNanos()) {
      throw new FailoverLogException(
          UNAVAILABLE, "the control database responded too slowly to act safely");
    }
    return upstream;
  }

  private void emitOnce(RepointCandidate lost, String type, String reason) {
    if (!reason.equals(lastMessages.put(lost.node().id(), reason))) {
      supervisorContext
          .emitter()
          .write(
              lost.cluster().cluster().name(),
              type,
              supervisorContext.observer(),
              null,
              reason,
              Map.of("node", lost.node().name(), "primary", lost.primary().node().name()));
    }
  }
}
