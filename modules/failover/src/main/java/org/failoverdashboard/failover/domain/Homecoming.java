package org.failoverdashboard.failover.domain;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;
import org.failoverdashboard.failover.api.Appointments;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.policy.DailyHours;
import org.jspecify.annotations.Nullable;

/**
 * The switchover that brings a primary to a region that its policy prefers, within the hours that
 * the policy names.
 *
 * @param key one for each cluster and night: whoever calls it off is not asked again before the
 *     next one
 */
public record Homecoming(Appointments.Request request, Node target, String key) {
  /** A region that has only just come back may go again. */
  private static final Duration WELL_FOR = Duration.ofMinutes(10);

  /** Of the hours: by so much of them the first ones go before the last, not all at once. */
  private static final int SPREAD = 2;

  /** An appointment lies ahead. */
  private static final Duration SOON = Duration.ofSeconds(10);

  /**
   * Empty where the policy wants none, or nobody nearer home has been well for long.
   *
   * @param closed the codes of regions into which nothing is promoted
   */
  public static Optional<Homecoming> of(
      ClusterObservations seen, Set<String> closed, Instant now, long nowNanos) {
    Cluster cluster = seen.cluster().closing(closed);
    return DailyHours.of(cluster.policy().home())
        .flatMap(hours ->
            cluster.nearerHome().stream()
                .filter(node -> isWell(seen, node, nowNanos))
                .findFirst()
                .map(node -> within(hours, cluster, node, now)))
        .filter(it -> it.request().window().compareTo(Appointments.SHORTEST_WINDOW) >= 0);
  }

  /** Whether the policy still brings the primary there; it, or the primary, may have changed. */
  public static boolean wants(Cluster cluster, @Nullable String target) {
    return DailyHours.of(cluster.policy().home()).isPresent()
        && cluster.nearerHome().stream().anyMatch(node -> node.name().equals(target));
  }

  private static Homecoming within(DailyHours hours, Cluster cluster, Node node, Instant now) {
    Instant begins = hours.beginning(now);
    long among = hours.length().toSeconds() / SPREAD;
    Instant turn = begins.plusSeconds(Math.floorMod(cluster.id().hashCode(), among));
    Instant soon = now.plus(SOON);
    Instant at = turn.isBefore(soon) ? soon : turn;
    return new Homecoming(
        new Appointments.Request(
            cluster.name(),
            node.name(),
            at,
            Duration.between(at, begins.plus(hours.length())),
            "the policy prefers region " + node.region()),
        node,
        "home %s %s".formatted(cluster.id(), begins));
  }

  private static boolean isWell(ClusterObservations seen, Node node, long nowNanos) {
    return seen.node(node.id())
        .map(NodeObservations::streamingSinceNanos)
        .filter(since -> nowNanos - since >= WELL_FOR.toNanos())
        .isPresent();
  }
}
