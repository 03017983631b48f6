package org.failoverdashboard.failover.domain;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.failoverdashboard.failover.api.SwitchoverScheduler;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.policy.DailyWindow;
import org.jspecify.annotations.Nullable;

/**
 * Plans the switchover that fails a primary back to a preferred region, within the policy's hours.
 *
 * @param key unique per cluster and day, so that a canceled failback is not rescheduled until the
 *     next day
 */
public record ScheduledFailback(SwitchoverScheduler.Request request, Node target, String key) {
  /** A region that has only just come back may go again. */
  private static final Duration MIN_STABLE_TIME = Duration.ofMinutes(10);

  /** Spreads the clusters' start times over the first half of the hours. */
  private static final int SPREAD_DIVISOR = 2;

  /** A scheduled switchover must be in the future. */
  private static final Duration MIN_LEAD_TIME = Duration.ofSeconds(10);

  /**
   * Returns the failback, if the policy asks for one and a preferred standby has been stable.
   *
   * @param closedRegions the codes of closed regions
   */
  public static Optional<ScheduledFailback> of(
      ClusterObservations observations, Set<String> closedRegions, Instant now, long nowNanos) {
    Cluster cluster = observations.cluster().withClosedRegions(closedRegions);
    return DailyWindow.of(cluster.policy().home())
        .flatMap(hours ->
            targets(cluster)
                .filter(node -> isStable(observations, node, nowNanos))
                .findFirst()
                .map(node -> scheduleWithin(hours, cluster, node, now)))
        .filter(it -> it.request().window().compareTo(SwitchoverScheduler.MIN_WINDOW) >= 0);
  }

  /** Whether the policy still brings the primary there; it, or the primary, may have changed. */
  public static boolean wants(Cluster cluster, @Nullable String target) {
    return DailyWindow.of(cluster.policy().home()).isPresent()
        && targets(cluster).anyMatch(node -> node.name().equals(target));
  }

  private static Stream<Node> targets(Cluster cluster) {
    return cluster.failbackCandidates().stream().filter(node -> !cluster.needsApproval(node));
  }

  private static ScheduledFailback scheduleWithin(
      DailyWindow hours, Cluster cluster, Node node, Instant now) {
    Instant windowStart = hours.beginning(now);
    long spreadSeconds = hours.length().toSeconds() / SPREAD_DIVISOR;
    Instant slotTime =
        windowStart.plusSeconds(Math.floorMod(cluster.id().hashCode(), spreadSeconds));
    Instant earliest = now.plus(MIN_LEAD_TIME);
    Instant scheduledAt = slotTime.isBefore(earliest) ? earliest : slotTime;
    return new ScheduledFailback(
        new SwitchoverScheduler.Request(
            cluster.name(),
            node.name(),
            scheduledAt,
            Duration.between(scheduledAt, windowStart.plus(hours.length())),
            "the policy prefers region " + node.region()),
        node,
        "home %s %s".formatted(cluster.id(), windowStart));
  }

  private static boolean isStable(ClusterObservations observations, Node node, long nowNanos) {
    return observations
        .node(node.id())
        .map(NodeObservations::streamingSinceNanos)
        .filter(sinceNanos -> nowNanos - sinceNanos >= MIN_STABLE_TIME.toNanos())
        .isPresent();
  }
}
