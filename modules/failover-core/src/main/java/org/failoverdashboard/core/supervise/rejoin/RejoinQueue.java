package org.failoverdashboard.core.supervise.rejoin;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.failoverdashboard.core.plan.FailoverLogException;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.NodeId;

/**
 * Orders the rejoins of one round, and limits how many run at once, because they share the link to
 * a returning region.
 *
 * <p>Invariant: a rejoin never waits for a less urgent one, which may be a copy that takes hours.
 * One that should be short also passes those that have proved long, up to twice the limit. That
 * bound is needed because only the host can determine whether a rewind turns into a copy.
 */
final class RejoinQueue {
  private static final Duration LONG_REJOIN = Duration.ofMinutes(1);

  /** What a rejoin is expected to transfer. */
  enum Transfer {
    /** Little or nothing, because a switchover has stopped or quiesced the node. */
    MINIMAL,
    REWIND,
    COPY
  }

  private enum Urgency {
    COMMITS_BLOCKED,
    SWITCHED_OVER,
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
  private final Map<NodeId, Long> running;
  private final long nowNanos;
  private final Map<NodeId, Transfer> transfers = new HashMap<>();
  private final Map<NodeId, Urgency> urgencies = new HashMap<>();
  private final List<Entry> entries = new ArrayList<>();

  /**
   * @param running a live view of the start time of each running command
   */
  RejoinQueue(int limit, Map<NodeId, Long> running, long nowNanos) {
    this.limit = limit;
    this.running = running;
    this.nowNanos = nowNanos;
  }

  /**
   * @param earlierAttempts lets unreachable hosts take turns, because each attempt ends in a
   *     timeout
   */
  void add(
      ClusterObservations cluster,
      NodeId node,
      Transfer transfer,
      long earlierAttempts,
      Attempt attempt) {
    boolean reachable = cluster.node(node).filter(RejoinSchedule::isReachable).isPresent();
    Urgency urgency = Urgency.HOST_UNREACHABLE;
    if (reachable && areCommitsBlocked(cluster)) {
      urgency = Urgency.COMMITS_BLOCKED;
    } else if (reachable) {
      urgency = transfer == Transfer.MINIMAL ? Urgency.SWITCHED_OVER : Urgency.HOST_RESPONDS;
    }
    transfers.put(node, transfer);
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
    List<Long> startTimes =
        running.entrySet().stream()
            .filter(other -> urgency(other.getKey()).compareTo(urgency(node)) <= 0)
            .map(Map.Entry::getValue)
            .toList();
    if (transfers.get(node) == Transfer.COPY || urgency(node) == Urgency.HOST_UNREACHABLE) {
      return startTimes.size() < limit;
    }
    long longCount =
        startTimes.stream().filter(it -> nowNanos - it >= LONG_REJOIN.toNanos()).count();
    return startTimes.size() - Math.min(longCount, limit) < limit;
  }

  private Urgency urgency(NodeId node) {
    return urgencies.getOrDefault(node, Urgency.HOST_RESPONDS);
  }

  private static boolean areCommitsBlocked(ClusterObservations cluster) {
    return cluster.primary().map(primary -> primary.writes().waitingSinceNanos()).isPresent();
  }
}
