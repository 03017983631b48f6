package org.failoverdashboard.core.domain;

import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.failoverdashboard.core.api.DecisionSnapshot;
import org.failoverdashboard.core.api.GuardVeto;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.monitoring.api.observations.ServerState;
import org.failoverdashboard.regions.api.inventory.Suspension;
import org.jspecify.annotations.Nullable;

/** The safety checks that can block a switchover, whatever its target. */
enum SwitchoverGuard {
  PAUSED("resume the cluster", snapshot -> FailoverGuard.pauseReason(snapshot.cluster())),

  FAILOVER_RUNNING(
      "wait until it has finished",
      snapshot ->
          snapshot.circumstances().failoverRunning()
              ? "a failover or switchover of this cluster is in progress"
              : null),

  NOT_LEADING(
      "no action is needed: the leader instance performs the switchover",
      snapshot ->
          snapshot.circumstances().controlDatabaseUp() && !snapshot.circumstances().leading()
              ? "another instance is the leader"
              : null),

  CONTROL_DATABASE_DOWN(
      "make the control database available again",
      snapshot ->
          snapshot.circumstances().controlDatabaseUp()
              ? null
              : "the control database is unavailable, and a switchover cannot start"
                  + " without it"),

  /** A new primary would wait for the same standbys. */
  COMMITS_STALLED(
      "start a synchronous standby, or allow commits without one",
      snapshot ->
          snapshot.diagnosis().kind() == Diagnosis.Kind.COMMITS_STALLED
                  && !isOnlySlow(snapshot.observations())
              ? snapshot.diagnosis().evidence()
              : null),

  PRIMARY_NOT_WELL(
      "if the primary is down, use a failover instead",
      snapshot ->
          switch (snapshot.diagnosis().kind()) {
            case HEALTHY, DEGRADED, COMMITS_STALLED -> null;
            case WRITES_STALLED,
                PRIMARY_SUSPECTED,
                PRIMARY_UNREACHABLE,
                PRIMARY_REJECTING,
                PRIMARY_DEAD,
                NO_PRIMARY,
                FOLLOWING,
                TWO_PRIMARIES,
                UNKNOWN ->
                "the primary is not healthy: " + snapshot.diagnosis().evidence();
          }),

  PRIMARY_IN_MAINTENANCE(
      "take the primary out of maintenance",
      snapshot ->
          FailoverGuard.primaryInMaintenance(snapshot)
              .map(node ->
                  "the primary is in maintenance"
                      + Suspension.describe(node.maintainedBy())
                      + " and must not be changed")
              .orElse(null));

  private static final Duration MAX_MESSAGE_AGE = Duration.ofSeconds(5);

  private final String overrideHint;
  private final Function<DecisionSnapshot, @Nullable String> reasonOf;

  SwitchoverGuard(String overrideHint, Function<DecisionSnapshot, @Nullable String> reasonOf) {
    this.overrideHint = overrideHint;
    this.reasonOf = reasonOf;
  }

  /**
   * Whether enough standbys are connected, and one is still receiving a backlog. Leaving that link
   * is the remedy.
   */
  private static boolean isOnlySlow(ClusterObservations cluster) {
    ServerState primary = cluster.primary().flatMap(NodeObservations::current).orElse(null);
    return primary != null
        && !primary.commitsLackStandbys()
        && primary.synchronousSenders().stream()
            .anyMatch(it -> it.flushed().compareTo(primary.position()) < 0)
        && cluster.others().stream()
            .flatMap(it ->
                it
                    .current()
                    .map(ServerState::receiver)
                    .map(ServerState.Receiver::lastMessageAge)
                    .stream())
            .anyMatch(age -> age.compareTo(MAX_MESSAGE_AGE) < 0);
  }

  String id() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  static List<GuardVeto> vetoes(DecisionSnapshot snapshot) {
    return Arrays.stream(values()).flatMap(guard -> guard.veto(snapshot)).toList();
  }

  static List<GuardVeto> vetoes(DecisionSnapshot snapshot, Set<String> guards) {
    return vetoes(snapshot).stream().filter(veto -> guards.contains(veto.guard())).toList();
  }

  private Stream<GuardVeto> veto(DecisionSnapshot snapshot) {
    String vetoReason = reasonOf.apply(snapshot);
    return vetoReason == null
        ? Stream.empty()
        : Stream.of(new GuardVeto(id(), vetoReason, overrideHint));
  }
}
