package org.failoverdashboard.core.domain;

import java.time.Duration;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.failoverdashboard.core.api.Circumstances;
import org.failoverdashboard.core.api.Order;
import org.failoverdashboard.core.api.Snapshot;
import org.failoverdashboard.core.api.Storm;
import org.failoverdashboard.core.api.Veto;
import org.failoverdashboard.core.api.Vote;
import org.failoverdashboard.monitoring.api.observations.Diagnosis.Kind;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.HandsOff;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.policy.Policy;
import org.failoverdashboard.regions.api.text.Amounts;
import org.jspecify.annotations.Nullable;

/** The safety checks that can block a failover even though the primary is down. */
public enum Guard {
  PAUSED("resume the cluster", snapshot -> paused(cluster(snapshot))),

  AUTOMATIC_FAILOVER_OFF(
      "enable automatic failover in the policy, or fail over manually",
      snapshot ->
          policy(snapshot).automaticFailover()
              ? null
              : "automatic failover is disabled in the policy"),

  PRIMARY_IN_MAINTENANCE(
      "take the primary out of maintenance",
      snapshot ->
          maintained(snapshot)
              .map(node -> "the primary is in maintenance" + HandsOff.told(node.maintainedBy()))
              .orElse(null)),

  PRIMARY_NEVER_SEEN(
      "fail over manually and accept possible data loss",
      snapshot ->
          snapshot.observations().primary().flatMap(NodeObservations::lastKnown).isEmpty()
              ? "this instance has never reached the primary, so its replication settings"
                  + " are unknown"
              : null),

  NOT_LEADING(
      "no action is needed: the leader instance performs the failover",
      snapshot ->
          circumstances(snapshot).controlDatabaseUp() && !circumstances(snapshot).leading()
              ? "another instance is the leader"
              : null),

  CONTROL_DATABASE_DOWN(
      "make the control database available again",
      snapshot ->
          circumstances(snapshot).controlDatabaseUp()
              ? null
              : "the control database is unavailable, and a failover cannot start without"
                  + " it; if you promote a standby yourself, clients are routed to it"),

  WARM_UP(
      "wait, or fail over manually",
      snapshot -> policy(snapshot).warmUp().minus(circumstances(snapshot).sinceStart()),
      snapshot ->
          "monitoring started less than %s ago (the policy's warm-up period)"
              .formatted(Amounts.time(policy(snapshot).warmUp()))),

  COOL_DOWN(
      "wait, or fail over manually",
      snapshot -> {
        Duration since = circumstances(snapshot).sinceLastFailover();
        return since == null ? Duration.ZERO : policy(snapshot).coolDown().minus(since);
      },
      snapshot ->
          "the last failover ended less than %s ago (the policy's cool-down period)"
              .formatted(Amounts.time(policy(snapshot).coolDown()))),

  SHUTDOWN_GRACE(
      "start the primary, wait, or fail over now",
      FailoverDelays::afterShutdown,
      snapshot ->
          "the primary was shut down normally, and the policy waits %s for it to restart"
              .formatted(Amounts.time(policy(snapshot).shutdownGrace()))),
  DATA_LOSS_DELAY(
      "start the primary, wait, or fail over now",
      FailoverDelays::beforeDataLoss,
      snapshot ->
          "a failover may lose data, so the policy waits %s for the primary to return"
              .formatted(Amounts.time(policy(snapshot).dataLossDelay()))),
  NOT_ENOUGH_OBSERVERS(
      "start more instances, lower observers_required in the policy, or fail over manually",
      snapshot -> {
        long agreeing = snapshot.votes().stream().filter(vote -> agrees(snapshot, vote)).count();
        int required = circumstances(snapshot).required(policy(snapshot).observersRequired());
        boolean asked = !Order.lifted(circumstances(snapshot).order(), Facts.NOT_PROVED);
        return asked && agreeing < required
            ? "%d of %d required instances confirm that the primary has failed"
                .formatted(agreeing, required)
            : null;
      }),

  /** When many clusters fail at once, a network problem on the monitoring side is more likely. */
  STORM_BRAKE(
      "release the mass-failover circuit breaker, or fail over manually",
      snapshot -> {
        Storm storm = circumstances(snapshot).storm();
        return storm == null ? null : storm.sentence();
      });

  /** The active vetoes, and those that an operator overrode. */
  record Vetoes(List<Veto> standing, List<Veto> lifted) {}

  /**
   * The guards that can become active during a failover. The others are checked only at its start,
   * except leadership, which every write to the failover log checks.
   */
  private static final Set<Guard> STANDING =
      EnumSet.of(PAUSED, PRIMARY_IN_MAINTENANCE, STORM_BRAKE);

  private final String override;
  private final Function<Snapshot, @Nullable String> reason;

  /** The time until the guard expires; null if it does not expire. */
  private final @Nullable Function<Snapshot, Duration> remaining;

  Guard(String override, Function<Snapshot, @Nullable String> reason) {
    this.override = override;
    this.reason = reason;
    this.remaining = null;
  }

  /** Creates a guard that expires. Its reason is recorded once, so it must stay true until then. */
  Guard(
      String override, Function<Snapshot, Duration> remaining, Function<Snapshot, String> reason) {
    this.override = override;
    this.remaining = remaining;
    this.reason =
        snapshot -> remaining.apply(snapshot).isPositive() ? reason.apply(snapshot) : null;
  }

  String id() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  String override() {
    return override;
  }

  /** Evaluates all guards, whether or not the primary is down. */
  static Vetoes vetoes(Snapshot snapshot) {
    Order order = circumstances(snapshot).order();
    Map<Boolean, List<Veto>> byLifted =
        Arrays.stream(values())
            .flatMap(guard -> guard.veto(snapshot))
            .collect(Collectors.partitioningBy(veto -> Order.lifted(order, veto.guard())));
    return new Vetoes(
        byLifted.getOrDefault(false, List.of()), byLifted.getOrDefault(true, List.of()));
  }

  /** Describes the cluster's pause; null if it is not paused. */
  static @Nullable String paused(Cluster cluster) {
    return cluster.paused()
        ? "the cluster is paused by an operator" + HandsOff.told(cluster.pausedBy())
        : null;
  }

  /** The primary, while it is in maintenance. */
  static Optional<Node> maintained(Snapshot snapshot) {
    return snapshot.observations().primary().map(NodeObservations::node).filter(Node::maintenance);
  }

  private static boolean agrees(Snapshot snapshot, Vote vote) {
    return vote.saysDead()
        || (snapshot.diagnosis().kind() == Kind.WRITES_STALLED
            && vote.diagnosis() == Kind.WRITES_STALLED);
  }

  /** The vetoes that still forbid a promotion once a failover has begun. */
  public static List<Veto> objections(Snapshot snapshot) {
    return STANDING.stream().flatMap(guard -> guard.veto(snapshot)).toList();
  }

  private Stream<Veto> veto(Snapshot snapshot) {
    String because = reason.apply(snapshot);
    Long passesInMs = remaining == null ? null : Long.valueOf(remaining.apply(snapshot).toMillis());
    return because == null
        ? Stream.empty()
        : Stream.of(new Veto(id(), because, override, passesInMs));
  }

  private static Cluster cluster(Snapshot snapshot) {
    return snapshot.observations().cluster();
  }

  private static Policy policy(Snapshot snapshot) {
    return cluster(snapshot).policy();
  }

  private static Circumstances circumstances(Snapshot snapshot) {
    return snapshot.circumstances();
  }
}
