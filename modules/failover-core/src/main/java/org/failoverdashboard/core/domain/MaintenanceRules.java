package org.failoverdashboard.core.domain;

import java.util.List;
import java.util.Optional;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.common.postgres.ManagedStandbyNames;
import org.failoverdashboard.common.text.UnitFormat;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.monitoring.api.observations.ReplayProgress;
import org.failoverdashboard.monitoring.api.observations.ServerState;
import org.failoverdashboard.monitoring.api.observations.SynchronousSetting;

/**
 * Decides when a standby can be stopped for a restart or rebuild. Each blocker is returned as text
 * for users.
 */
public final class MaintenanceRules {
  /**
   * Settings that must be at least as high on a standby as on its primary (PostgreSQL manual,
   * 26.4.3 "Administrator's Overview").
   */
  public static final List<String> LIMITS =
      List.of(
          "max_connections",
          "max_worker_processes",
          "max_wal_senders",
          "max_prepared_transactions",
          "max_locks_per_transaction");

  private MaintenanceRules() {}

  /** Returns why a standby is not streaming from the primary's timeline. */
  public static Optional<String> notStreaming(ClusterObservations seen, NodeObservations standby) {
    String name = standby.node().name();
    Optional<String> rejoinFailure = seen.rejoinFailure(standby.node());
    if (rejoinFailure.isPresent()) {
      return Optional.of("The rejoin of " + name + " failed: " + rejoinFailure.get() + ".");
    }
    ServerState state = standby.current().orElse(null);
    if (state == null) {
      return Optional.of(
          name
              + " "
              + standby.failure().map(it -> it.kind().description()).orElse("has not been probed")
              + ".");
    }
    if (!state.inRecovery() || seen.replaced().contains(standby.node().id())) {
      return Optional.of(name + " has not rejoined as a standby.");
    }
    ServerState.Receiver receiver = state.receiver();
    boolean streams =
        receiver != null
            && receiver.streaming()
            && primary(seen)
                .filter(it ->
                    it.timeline() == receiver.timeline()
                        && it.systemIdentifier().equals(state.systemIdentifier()))
                .isPresent();
    return streams ? Optional.empty() : Optional.of(name + " is not streaming.");
  }

  /**
   * Returns why a standby has not caught up. It must have replayed the position, and be close to
   * the primary.
   */
  public static Optional<String> notCaughtUp(
      ClusterObservations seen, NodeObservations standby, Lsn position) {
    return notStreaming(seen, standby)
        .or(() -> {
          Lsn replayed = standby.current().orElseThrow().replayed();
          long lag = primary(seen).orElseThrow().position().bytesAheadOf(replayed);
          return replayed.compareTo(position) >= 0 && lag <= SwitchoverTargets.MAX_LAG_BYTES
              ? Optional.empty()
              : Optional.of(standby.node().name() + " is " + UnitFormat.bytes(lag) + " behind.");
        });
  }

  /** Whether the standby's replay is paused or delayed, so that it does not catch up. */
  public static boolean isDelayed(NodeObservations standby) {
    return standby
        .current()
        .filter(it ->
            it.replayPaused()
                || (it.recovery() != null && ReplayProgress.isDelay(it.recovery().heldUpBy())))
        .isPresent();
  }

  /** Whether the primary would have too few synchronous standbys without this one. */
  public static boolean isNeededForQuorum(ClusterObservations seen, NodeObservations standby) {
    SynchronousSetting setting = setting(seen);
    List<ServerState.Sender> confirming =
        primary(seen).stream()
            .flatMap(it -> it.senders().stream())
            .filter(it -> it.state().equals("streaming") && !it.syncState().equals("async"))
            .toList();
    // Standbys can share a name, so a matching sender need not be this node's.
    boolean mayStream = standby.current().isEmpty() || SwitchoverTargets.streams(standby);
    return mayStream
        && confirming.size() <= setting.needed()
        && confirming.stream().anyMatch(it -> it.name().equalsIgnoreCase(standby.receiverName()));
  }

  /** Returns a blocker if stopping the standby would block commits until it is back. */
  public static Optional<String> quorumBlocker(ClusterObservations seen, NodeObservations standby) {
    return isNeededForQuorum(seen, standby)
            && !(isManaged(seen) && seen.cluster().policy().continuesWithoutStandby())
        ? Optional.of(
            "Stopping %s would block commits, because too few synchronous standbys would remain. Add a synchronous standby, or allow commits without one."
                .formatted(standby.node().name()))
        : Optional.empty();
  }

  /**
   * Whether a lossless failover needs the standby's WAL position even while it is in maintenance.
   */
  public static boolean delaysFailover(ClusterObservations seen, NodeObservations standby) {
    return !isManaged(seen)
        && setting(seen).needed() == 1
        && setting(seen).counts(standby.receiverName());
  }

  /**
   * Whether managed synchronous replication has yet to replace this standby, which is in
   * maintenance.
   */
  public static boolean awaitsRemovalFromQuorum(
      ClusterObservations seen, NodeObservations standby) {
    if (!isManaged(seen)) {
      return false;
    }
    return setting(seen).counts(standby.node().name())
        ? seen.others().stream()
            .anyMatch(it ->
                !it.node().maintenance()
                    && SwitchoverTargets.streams(it)
                    && setting(seen).counts(it.node().name()))
        : primary(seen)
            .filter(it ->
                !it.commitsLackStandbys() && !ManagedQuorumRules.isSettled(seen.cluster(), it))
            .isPresent();
  }

  private static boolean isManaged(ClusterObservations seen) {
    return !seen.cluster().paused()
        && seen.cluster().policy().managesSynchronousStandbys()
        && primary(seen)
            .filter(it -> ManagedStandbyNames.isManaged(it.synchronousStandbyNames()))
            .isPresent();
  }

  private static SynchronousSetting setting(ClusterObservations seen) {
    return SynchronousSetting.of(
        primary(seen).map(ServerState::synchronousStandbyNames).orElse(""));
  }

  private static Optional<ServerState> primary(ClusterObservations seen) {
    return seen.primary().flatMap(NodeObservations::lastKnown);
  }
}
