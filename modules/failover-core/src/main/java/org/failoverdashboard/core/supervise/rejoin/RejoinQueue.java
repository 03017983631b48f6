package org.failoverdashboard.core.supervise.rejoin;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.failoverdashboard.core.plan.FailoverLogException;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.NodeId;

/**
 * Orders the rejoins of one round, and limits how many run at once, because they share the link to
 * a returning region.
 *
 * <p>Invariant: a rejoin never waits for a less urgent one, which may be a copy that takes hours.
 */
final class RejoinQueue {
  private enum Urgency {
    COMMITS_BLOCKED,
    HOST_RESPONDS,
    HOST_UNREACHABLE
  }

  @FunctionalInterface
  interface Attempt {
    void run() throws FailoverLogException;
  }

  private record Entry(ClusterObservations cluster, Urgency urgency, long turn, Attempt attempt) {}

  private static final Comparator<Entry> ORDER =
      Comparator.comparing(Entry::urgency)
          .thenComparing(entry -> !areCommitsBlocked(entry.cluster()))
          .thenComparingLong(Entry::turn)
          .thenComparing(entry -> entry.cluster().cluster(), Cluster.BY_IMPORTANCE);

  private final int limit;
  private final Set<NodeId> running;
  private final Map<NodeId, Urgency> urgencies = new HashMap<>();
  private final List<Entry> entries = new ArrayList<>();

  /**
   * @param running a live view of the nodes whose command is running
   */
  RejoinQueue(int limit, Set<NodeId> running) {
    this.limit = limit;
    this.running = running;
  }

  /**
   * @param earlierAttempts lets unreachable hosts take turns, because each attempt ends in a
   *     timeout
   */
  void add(ClusterObservations cluster, NodeId node, long earlierAttempts, Attempt attempt) {
    boolean reachable = cluster.node(node).filter(RejoinSchedule::isReachable).isPresent();
    Urgency urgency = Urgency.HOST_UNREACHABLE;
    if (reachable) {
      urgency = areCommitsBlocked(cluster) ? Urgency.COMMITS_BLOCKED : Urgency.HOST_RESPONDS;
    }
    urgencies.put(node, urgency);
    entries.add(new Entry(cluster, urgency, reachable ? 0 : earlierAttempts, attempt));
  }

  void runInOrder() throws FailoverLogException {
    entries.sort(ORDER);
    for (Entry entry : entries) {
      entry.attempt().run();
    }
  }

  boolean hasSlotFor(NodeId node) {
    return running.stream().filter(other -> urgency(other).compareTo(urgency(node)) <= 0).count()
        < limit;
  }

  private Urgency urgency(NodeId node) {
    return urgencies.getOrDefault(node, Urgency.HOST_RESPONDS);
  }

  private static boolean areCommitsBlocked(ClusterObservations cluster) {
    return cluster.primary().map(primary -> primary.writes().waitingSinceNanos()).isPresent();
  }
}
