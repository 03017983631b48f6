package org.failoverdashboard.core.domain;

import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.monitoring.api.observations.ServerState;
import org.failoverdashboard.regions.api.inventory.Node;

/**
 * Predicts the write outage of a switchover from the measured round trips and lag. The numbers of
 * round trips are those that the switchover scenarios of {@code ./failover bench three-regions}
 * show.
 */
public record SwitchoverForecast(ClusterObservations cluster, SwitchoverPlan plan) {
  /** A longer wait for the target's WAL needs the operator's consent. */
  public static final Duration MAX_CATCH_UP = Duration.ofSeconds(10);

  /** A target that would need longer receives its WAL through another standby, if possible. */
  public static final Duration RELAY_THRESHOLD = Duration.ofSeconds(4);

  /** A target that needs longer would delay the primary's commits as its only standby. */
  public static final Duration CAUGHT_UP = Duration.ofMillis(1_500);

  private static final Duration PROMOTION_TIME = Duration.ofMillis(150);
  private static final Duration SHUTDOWN_TIME = Duration.ofMillis(250);
  private static final int PRIMARY_ROUND_TRIPS = 5;
  private static final int TARGET_ROUND_TRIPS = 3;
  private static final int TIMELINE_SWITCH_ROUND_TRIPS = 6;

  /** A login with TLS, and TCP slow start for the current segment. */
  private static final int NEW_STREAM_ROUND_TRIPS = 20;

  /** With less lag, {@code write_lag} may be left over from an earlier backlog. */
  private static final long MIN_BACKLOG_BYTES = 64 << 10;

  static SwitchoverForecast of(ClusterObservations cluster, Node target) {
    return new SwitchoverForecast(cluster, SwitchoverPlan.of(cluster, target));
  }

  Duration outage(boolean stopsPrimary) {
    Duration toTarget = roundTrip(plan.target());
    boolean keepsUp = backlog(plan.target()).compareTo(CAUGHT_UP) <= 0;
    boolean attachesEarly =
        plan.targetQuorum().isMetBy(plan.spareStandbys(plan.followers(), keepsUp));
    return PROMOTION_TIME
        .plus(primary().roundTrip().multipliedBy(PRIMARY_ROUND_TRIPS))
        .plus(toTarget.multipliedBy(TARGET_ROUND_TRIPS))
        .plus(
            followerRoundTrip()
                .multipliedBy(
                    TIMELINE_SWITCH_ROUND_TRIPS + (attachesEarly ? 0L : NEW_STREAM_ROUND_TRIPS)))
        .plus(stopsPrimary ? SHUTDOWN_TIME.plus(toTarget) : Duration.ZERO)
        .plus(catchUp());
  }

  /** Returns how long the target would need for the WAL that it lacks, on the fastest route. */
  Duration catchUp() {
    Duration direct = backlog(plan.target());
    return direct.compareTo(RELAY_THRESHOLD) <= 0
        ? direct
        : plan.possibleRelays().stream()
            .map(this::backlog)
            .reduce(direct, SwitchoverForecast::shorter);
  }

  /**
   * Returns the round trip that the target's commits will wait for; zero if they are asynchronous.
   */
  public Duration followerRoundTrip() {
    return plan.targetQuorum().members().stream()
        .map(this::roundTripFromTarget)
        .sorted()
        .limit(plan.targetQuorum().needed())
        .max(Comparator.naturalOrder())
        .orElse(Duration.ZERO);
  }

  /** No stream uses this link yet, so the neighboring links give an estimate and its bounds. */
  private Duration roundTripFromTarget(Node follower) {
    Node target = plan.target();
    Duration lowerBound = roundTrip(target).minus(roundTrip(follower)).abs();
    return follower.region().equals(target.region())
        ? lowerBound
        : shorter(
            roundTrip(target).plus(roundTrip(follower)),
            Collections.max(
                List.of(
                    lowerBound,
                    writeLag(target).orElse(roundTrip(target)),
                    writeLag(follower).orElse(roundTrip(follower)))));
  }

  private Duration backlog(Node standby) {
    return primary().position().bytesAheadOf(state(standby).position()) < MIN_BACKLOG_BYTES
        ? Duration.ZERO
        : writeLag(standby).orElse(Duration.ZERO);
  }

  private Optional<Duration> writeLag(Node standby) {
    String name = cluster.node(standby.id()).orElseThrow().receiverName();
    return primary().senders().stream()
        .filter(it -> it.name().equals(name))
        .flatMap(it -> Stream.ofNullable(it.writeLag()))
        .min(Comparator.naturalOrder());
  }

  private Duration roundTrip(Node node) {
    return state(node).roundTrip();
  }

  private ServerState primary() {
    return cluster.primary().flatMap(NodeObservations::lastKnown).orElseThrow();
  }

  private ServerState state(Node node) {
    return cluster.node(node.id()).flatMap(NodeObservations::lastKnown).orElseThrow();
  }

  private static Duration shorter(Duration first, Duration second) {
    return first.compareTo(second) <= 0 ? first : second;
  }
}
