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
 * <p>A hung failover loses its slot, so at least {@link #MAX_CONCURRENT} start in every {@link
 * #SLOT_TIMEOUT}. Times are monotonic. This class is thread-safe.
 */
public final class FailoverQueue {
  public static final int MAX_CONCURRENT = 8;

  /** Twice what an undisturbed failover takes (docs/reference/performance.md). */
  public static final Duration SLOT_TIMEOUT = Duration.ofMillis(250);

  /** How long a slot is reserved for a more important cluster that has just failed. */
  static final Duration RESERVATION_WINDOW = Duration.ofMillis(100);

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
        .removeIf(admittedNanos -> nowNanos - admittedNanos > SLOT_TIMEOUT.toNanos());
    waiting.values().removeIf(other -> nowNanos - other.untilNanos() > SLOT_TIMEOUT.toNanos());
    if (startNanosByCluster.containsKey(cluster.id())) {
      return Duration.ZERO;
    }
    long aheadCount = startNanosByCluster.size() + countClustersAhead(cluster, clusters, nowNanos);
    if (aheadCount >= MAX_CONCURRENT) {
      Duration queueDelay = MIN_BATCH_DURATION.multipliedBy(aheadCount / MAX_CONCURRENT);
      waiting.put(cluster.id(), new Waiting(cluster, nowNanos + queueDelay.toNanos()));
      return queueDelay;
    }
    waiting.remove(cluster.id());
    startNanosByCluster.put(cluster.id(), nowNanos);
    return Duration.ZERO;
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
            .filter(observed -> wasLostRecently(observed, nowNanos))
            .map(observed -> observed.observations().cluster());
    return Stream.concat(waiting.values().stream().map(Waiting::cluster), expectedClusters)
        .filter(other -> Cluster.BY_IMPORTANCE.compare(other, cluster) < 0)
        .map(Cluster::id)
        .filter(other -> !startNanosByCluster.containsKey(other))
        .distinct()
        .count();
  }

  private static boolean wasLostRecently(ClusterObserved observed, long nowNanos) {
    return observed.observations().primary().stream()
        .map(NodeObservations::unusableSince)
        .filter(sinceNanos -> sinceNanos.isPresent())
        .anyMatch(sinceNanos -> nowNanos - sinceNanos.getAsLong() < RESERVATION_WINDOW.toNanos());
  }
}
