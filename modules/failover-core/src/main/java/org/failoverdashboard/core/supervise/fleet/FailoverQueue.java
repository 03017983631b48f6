package org.failoverdashboard.core.supervise.fleet;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.failoverdashboard.monitoring.api.observations.ClusterObserved;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;

/**
 * Queues simultaneous failovers by cluster importance and admits a few at a time. Running all at
 * once would make the first cluster recover as late as the last.
 *
 * <p>A failover that outlasts {@link #SLOT_TIMEOUT} mostly waits for distant servers. It gives up
 * its slot and adds another, so that each such period admits twice as many as the one before. Times
 * are monotonic. This class is thread-safe.
 */
public final class FailoverQueue {
  public static final int MAX_CONCURRENT = 8;

  /** Twice what an undisturbed failover takes (docs/reference/performance.md). */
  public static final Duration SLOT_TIMEOUT = Duration.ofMillis(250);

  /** How long a slot is reserved for a more important cluster that has just failed. */
  static final Duration RESERVATION_WINDOW = Duration.ofMillis(100);

  /** A failover that has not released its slot by then has failed. */
  private static final Duration ADMISSION_EXPIRY = Duration.ofSeconds(10);

  /** Failovers that have not ended by then are blocked, and must not hold up other work. */
  private static final Duration BUSY_PERIOD = Duration.ofSeconds(20);

  /** The minimum duration of one batch of failovers. */
  private static final Duration MIN_BATCH_DURATION = Duration.ofMillis(20);

  /**
   * @param untilNanos when it asks again, if it still wants to begin
   */
  private record Waiting(Cluster cluster, long untilNanos) {}

  private final Map<ClusterId, Long> startNanosByCluster = new HashMap<>();
  private final Map<ClusterId, Waiting> waiting = new HashMap<>();

  /** Takes a slot and returns zero, or returns how long to wait before the next attempt. */
  public synchronized Duration tryAdmit(
      Cluster cluster, List<ClusterObserved> clusters, long nowNanos) {
    startNanosByCluster
        .values()
        .removeIf(admittedNanos -> nowNanos - admittedNanos > ADMISSION_EXPIRY.toNanos());
    waiting.values().removeIf(other -> nowNanos - other.untilNanos() > SLOT_TIMEOUT.toNanos());
    if (startNanosByCluster.containsKey(cluster.id())) {
      return Duration.ZERO;
    }
    long overdue =
        startNanosByCluster.values().stream()
            .filter(admittedNanos -> nowNanos - admittedNanos > SLOT_TIMEOUT.toNanos())
            .count();
    long slots = MAX_CONCURRENT + overdue;
    long aheadCount =
        startNanosByCluster.size() - overdue + countClustersAhead(cluster, clusters, nowNanos);
    if (aheadCount >= slots) {
      Duration queueDelay = MIN_BATCH_DURATION.multipliedBy(aheadCount / MAX_CONCURRENT);
      waiting.put(cluster.id(), new Waiting(cluster, nowNanos + queueDelay.toNanos()));
      return queueDelay;
    }
    waiting.remove(cluster.id());
    startNanosByCluster.put(cluster.id(), nowNanos);
    return Duration.ZERO;
  }

  /** Whether so many primaries have just been lost that background work should wait. */
  public static boolean isBusy(List<ClusterObserved> clusters, long nowNanos) {
    return clusters.stream()
            .filter(observed ->
                observed.diagnosis().kind().primaryLost()
                    && wasLostWithin(BUSY_PERIOD, observed, nowNanos))
            .count()
        >= MAX_CONCURRENT;
  }

  /** Frees the cluster's slot. */
  synchronized void releaseSlot(ClusterId cluster) {
    startNanosByCluster.remove(cluster);
  }

  /** Counts the clusters that are ahead in the queue. */
  private long countClustersAhead(Cluster cluster, List<ClusterObserved> clusters, long nowNanos) {
    Stream<Cluster> expectedClusters =
        clusters.stream()
            .filter(observed -> observed.diagnosis().kind().primaryLost())
            .filter(observed -> wasLostWithin(RESERVATION_WINDOW, observed, nowNanos))
            .map(observed -> observed.observations().cluster());
    return Stream.concat(waiting.values().stream().map(Waiting::cluster), expectedClusters)
        .filter(other -> Cluster.BY_IMPORTANCE.compare(other, cluster) < 0)
        .map(Cluster::id)
        .filter(other -> !startNanosByCluster.containsKey(other))
        .distinct()
        .count();
  }

  private static boolean wasLostWithin(Duration window, ClusterObserved observed, long nowNanos) {
    return observed.observations().primary().stream()
        .map(NodeObservations::unusableSince)
        .filter(sinceNanos -> sinceNanos.isPresent())
        .anyMatch(sinceNanos -> nowNanos - sinceNanos.getAsLong() < window.toNanos());
  }
}
