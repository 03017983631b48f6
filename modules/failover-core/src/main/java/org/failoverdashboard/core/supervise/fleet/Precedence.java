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
 * Which of many clusters that are lost together are failed over first: the most important ones, a
 * few at a time. All at once would share this observer's cores and connections, and the first
 * client would be served as late as the last.
 *
 * <p>Nobody waits for long: whoever hangs gives its place up, and at least {@link #AT_ONCE} begin
 * in every {@link #HELD}. Times are the observer's monotonic clock. Safe for use by several
 * threads.
 */
public final class Precedence {
  public static final int AT_ONCE = 8;

  /** Twice what an undisturbed failover takes (docs/benchmarks.md, Results). */
  public static final Duration HELD = Duration.ofMillis(250);

  /**
   * So long after its primary was lost a more important cluster is expected to be ready as well,
   * and a place is kept for it.
   */
  static final Duration EXPECTED = Duration.ofMillis(100);

  /** So fast no round of failovers is over: nobody asks sooner. */
  private static final Duration ROUND = Duration.ofMillis(20);

  /**
   * @param untilNanos when it asks again, if it still wants to begin
   */
  private record Waiting(Cluster cluster, long untilNanos) {}

  private final Map<ClusterId, Long> begunNanos = new HashMap<>();
  private final Map<ClusterId, Waiting> waiting = new HashMap<>();

  /**
   * How long the failover of that cluster has to wait before it asks again; zero when it may begin
   * now, and has its place.
   */
  public synchronized Duration wait(Cluster cluster, List<ClusterObserved> fleet, long nowNanos) {
    begunNanos.values().removeIf(begun -> nowNanos - begun > HELD.toNanos());
    waiting.values().removeIf(other -> nowNanos - other.untilNanos() > HELD.toNanos());
    if (begunNanos.containsKey(cluster.id())) {
      return Duration.ZERO;
    }
    long before = begunNanos.size() + before(cluster, fleet, nowNanos);
    if (before >= AT_ONCE) {
      Duration wait = ROUND.multipliedBy(before / AT_ONCE);
      waiting.put(cluster.id(), new Waiting(cluster, nowNanos + wait.toNanos()));
      return wait;
    }
    waiting.remove(cluster.id());
    begunNanos.put(cluster.id(), nowNanos);
    return Duration.ZERO;
  }

  /** Its clients are served again, or nothing came of it. */
  synchronized void ended(ClusterId cluster) {
    begunNanos.remove(cluster);
  }

  /** How many go before it that have no place yet. */
  private long before(Cluster cluster, List<ClusterObserved> fleet, long nowNanos) {
    Stream<Cluster> expected =
        fleet.stream()
            .filter(seen -> seen.diagnosis().kind().lost())
            .filter(seen -> lostJustNow(seen, nowNanos))
            .map(seen -> seen.observations().cluster());
    return Stream.concat(waiting.values().stream().map(Waiting::cluster), expected)
        .filter(other -> Cluster.BY_IMPORTANCE.compare(other, cluster) < 0)
        .map(Cluster::id)
        .filter(other -> !begunNanos.containsKey(other))
        .distinct()
        .count();
  }

  private static boolean lostJustNow(ClusterObserved seen, long nowNanos) {
    return seen.observations().primary().stream()
        .map(NodeObservations::unusableSince)
        .filter(since -> since.isPresent())
        .anyMatch(since -> nowNanos - since.getAsLong() < EXPECTED.toNanos());
  }
}
