package org.failoverdashboard.core.domain;

import com.fasterxml.jackson.annotation.JsonProperty;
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
import org.failoverdashboard.common.StoredNames;
import org.failoverdashboard.common.text.UnitFormat;
import org.failoverdashboard.core.api.Decision;
import org.failoverdashboard.core.api.DecisionContext;
import org.failoverdashboard.core.api.DecisionSnapshot;
import org.failoverdashboard.core.api.GuardVeto;
import org.failoverdashboard.core.api.InstanceVote;
import org.failoverdashboard.core.api.ManualFailoverRequest;
import org.failoverdashboard.core.api.MassFailure;
import org.failoverdashboard.monitoring.api.observations.Diagnosis.Kind;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.Suspension;
import org.failoverdashboard.regions.api.policy.Policy;
import org.jspecify.annotations.Nullable;

/** The safety checks that can block a failover even though the primary is down. */
public enum FailoverGuard {
  PAUSED("resume the cluster", snapshot -> pauseReason(cluster(snapshot))),

  AUTOMATIC_FAILOVER_OFF(
      "enable automatic failover in the policy, or fail over manually",
      snapshot ->
          policy(snapshot).automaticFailover()
              ? null
              : "automatic failover is disabled in the policy"),

  PRIMARY_IN_MAINTENANCE(
      "take the primary out of maintenance",
      snapshot ->
          primaryInMaintenance(snapshot)
              .map(node ->
                  "the primary is in maintenance" + Suspension.describe(node.maintainedBy()))
              .orElse(null)),

  PRIMARY_NEVER_SEEN(
      "fail over manually and accept possible data loss",
      snapshot ->
          snapshot.primary().flatMap(NodeObservations::lastKnown).isEmpty()
              ? unknownPrimaryReason(snapshot)
              : null),

  NOT_LEADING(
      "no action is needed: the leader instance performs the failover",
      snapshot ->
          context(snapshot).controlDatabaseUp() && !context(snapshot).leading()
              ? "another instance is the leader"
              : null),

  CONTROL_DATABASE_DOWN(
      "make the control database available again",
      snapshot ->
          context(snapshot).controlDatabaseUp()
              ? null
              : "the control database is unavailable, and a failover cannot start without"
                  + " it; to promote a standby now, run failover emergency-failover on an instance's host"),

  WARM_UP(
      "wait, or fail over manually",
      snapshot -> policy(snapshot).warmUp().minus(context(snapshot).sinceStart()),
      snapshot ->
          "monitoring started less than %s ago (the policy's warm-up period)"
              .formatted(UnitFormat.time(policy(snapshot).warmUp()))),

  COOL_DOWN(
      "wait, or fail over manually",
      snapshot -> {
        Duration sinceLastFailover = context(snapshot).sinceLastFailover();
        return sinceLastFailover == null
            ? Duration.ZERO
            : policy(snapshot).coolDown().minus(sinceLastFailover);
      },
      snapshot ->
          "the last failover ended less than %s ago (the policy's cool-down period)"
              .formatted(UnitFormat.time(policy(snapshot).coolDown()))),

  SHUTDOWN_GRACE(
      "start the primary, wait, or fail over now",
      FailoverDelays::remainingShutdownGrace,
      snapshot ->
          "%s, and the policy waits %s for it to restart"
              .formatted(
                  Decision.ORDERLY_SHUTDOWN, UnitFormat.time(policy(snapshot).shutdownGrace()))),
  DATA_LOSS_DELAY(
      "start the primary, wait, or fail over now",
      FailoverDelays::remainingDataLossDelay,
      snapshot ->
          "a failover may lose data, so the policy waits %s for the primary to return"
              .formatted(UnitFormat.time(policy(snapshot).dataLossDelay()))),
  @JsonProperty("NOT_ENOUGH_OBSERVERS")
  NOT_ENOUGH_INSTANCES(
      "start more instances, lower observers_required in the policy, or fail over manually",
      snapshot -> {
        long agreeingVotes =
            snapshot.votes().stream().filter(vote -> voteAgrees(snapshot, vote)).count();
        int requiredVotes = context(snapshot).requiredVotes(policy(snapshot).observersRequired());
        boolean votesRequired =
            !ManualFailoverRequest.isOverridden(
                context(snapshot).request(), DecisionFacts.NOT_PROVED_RULE);
        return votesRequired && agreeingVotes < requiredVotes
            ? "%d of %d required instances confirm that the primary has failed"
                .formatted(agreeingVotes, requiredVotes)
            : null;
      }),

  /** When many clusters fail at once, a network problem on the monitoring side is more likely. */
  @JsonProperty("STORM_BRAKE")
  CIRCUIT_BREAKER(
      "release the mass-failover circuit breaker, or fail over manually",
      snapshot -> {
        MassFailure massFailure = context(snapshot).massFailure();
        return massFailure == null || DecisionFacts.isConfirmedLossless(snapshot)
            ? null
            : massFailure.describe();
      });

  /** The active vetoes, and those that an operator overrode. */
  record Vetoes(List<GuardVeto> standing, List<GuardVeto> overridden) {}

  /**
   * The guards that can become active during a failover. The others are checked only at its start,
   * except leadership, which every write to the failover log checks.
   */
  private static final Set<FailoverGuard> PERSISTENT_GUARDS =
      EnumSet.of(PAUSED, PRIMARY_IN_MAINTENANCE, CIRCUIT_BREAKER);

  private final String overrideHint;
  private final Function<DecisionSnapshot, @Nullable String> reasonFunction;

  /** The time until the guard expires; null if it does not expire. */
  private final @Nullable Function<DecisionSnapshot, Duration> remaining;

  FailoverGuard(String overrideHint, Function<DecisionSnapshot, @Nullable String> reasonFunction) {
    this.overrideHint = overrideHint;
    this.reasonFunction = reasonFunction;
    this.remaining = null;
  }

  /** Creates a guard that expires. Its reason is recorded once, so it must stay true until then. */
  FailoverGuard(
      String overrideHint,
      Function<DecisionSnapshot, Duration> remaining,
      Function<DecisionSnapshot, String> reasonFunction) {
    this.overrideHint = overrideHint;
    this.remaining = remaining;
    this.reasonFunction =
        snapshot -> remaining.apply(snapshot).isPositive() ? reasonFunction.apply(snapshot) : null;
  }

  public String id() {
    return StoredNames.of(this).toLowerCase(Locale.ROOT).replace('_', '-');
  }

  String override() {
    return overrideHint;
  }

  /** Evaluates all guards, whether or not the primary is down. */
  static Vetoes vetoes(DecisionSnapshot snapshot) {
    ManualFailoverRequest failoverRequest = context(snapshot).request();
    Map<Boolean, List<GuardVeto>> byOverridden =
        Arrays.stream(values())
            .flatMap(guard -> guard.veto(snapshot))
            .collect(
                Collectors.partitioningBy(
                    veto -> ManualFailoverRequest.isOverridden(failoverRequest, veto.guard())));
    return new Vetoes(
        byOverridden.getOrDefault(false, List.of()), byOverridden.getOrDefault(true, List.of()));
  }

  /** Describes the cluster's pause; null if it is not paused. */
  static @Nullable String pauseReason(Cluster cluster) {
    return cluster.paused()
        ? "the cluster is paused by an operator" + Suspension.describe(cluster.pausedBy())
        : null;
  }

  /** The primary, while it is in maintenance. */
  static Optional<Node> primaryInMaintenance(DecisionSnapshot snapshot) {
    return snapshot.primary().map(NodeObservations::node).filter(Node::maintenance);
  }

  private static String unknownPrimaryReason(DecisionSnapshot snapshot) {
    return snapshot.observations().primaryDataReplaced()
        ? "the primary was upgraded or restored, and no standby has what it has written since"
        : "this instance has never reached the primary, so its replication settings are unknown";
  }

  private static boolean voteAgrees(DecisionSnapshot snapshot, InstanceVote vote) {
    return vote.confirmsFailure()
        || (snapshot.diagnosis().kind() == Kind.WRITES_STALLED
            && vote.diagnosis() == Kind.WRITES_STALLED);
  }

  /** The vetoes that still forbid a promotion once a failover has begun. */
  public static List<GuardVeto> vetoesDuringFailover(DecisionSnapshot snapshot) {
    return PERSISTENT_GUARDS.stream().flatMap(guard -> guard.veto(snapshot)).toList();
  }

  private Stream<GuardVeto> veto(DecisionSnapshot snapshot) {
    String vetoReason = reasonFunction.apply(snapshot);
    Long remainingMillis =
        remaining == null ? null : Long.valueOf(remaining.apply(snapshot).toMillis());
    return vetoReason == null
        ? Stream.empty()
        : Stream.of(new GuardVeto(id(), vetoReason, overrideHint, remainingMillis));
  }

  private static Cluster cluster(DecisionSnapshot snapshot) {
    return snapshot.cluster();
  }

  private static Policy policy(DecisionSnapshot snapshot) {
    return cluster(snapshot).policy();
  }

  private static DecisionContext context(DecisionSnapshot snapshot) {
    return snapshot.circumstances();
  }
}
