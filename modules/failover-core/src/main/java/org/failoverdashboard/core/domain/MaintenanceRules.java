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
  public static final List<String> LIMIT_SETTINGS =
      List.of(
          "max_connections",
          "max_worker_processes",
          "max_wal_senders",
          "max_prepared_transactions",
          "max_locks_per_transaction");

  private MaintenanceRules() {}

  /** Returns why a standby is not streaming from the primary's timeline. */
  public static Optional<String> notStreaming(
      ClusterObservations observations, NodeObservations standby) {
    String standbyName = standby.node().name();
    Optional<String> rejoinFailure = observations.rejoinFailure(standby.node());
    if (rejoinFailure.isPresent()) {
      return Optional.of("The rejoin of " + standbyName + " failed: " + rejoinFailure.get() + ".");
    }
    ServerState state = standby.current().orElse(null);
    if (state == null) {
      return Optional.of(
          standbyName
              + " "
              + standby.failure().map(it -> it.kind().description()).orElse("has not been probed")
              + ".");
    }
    if (!state.inRecovery() || observations.replaced().contains(standby.node().id())) {
      return Optional.of(standbyName + " has not rejoined as a standby.");
    }
    ServerState.Receiver receiver = state.receiver();
    boolean streaming =
        receiver != null
            && state.replicates()
            && primaryState(observations)
                .filter(it ->
                    it.timeline() == receiver.timeline()
                        && it.systemIdentifier().equals(state.systemIdentifier()))
                .isPresent();
    return streaming ? Optional.empty() : Optional.of(standbyName + " is not streaming.");
  }

  /**
   * Returns why a standby has not caught up. It must have replayed the position, and be close to
   * the primary.
   */
  public static Optional<String> notCaughtUp(
      ClusterObservations observations, NodeObservations standby, Lsn position) {
    return notStreaming(observations, standby)
        .or(() -> {
          Lsn replayedLsn = standby.current().orElseThrow().replayed();
          long lag = primaryState(observations).orElseThrow().position().bytesAheadOf(replayedLsn);
          return replayedLsn.compareTo(position) >= 0 && lag <= SwitchoverTargets.MAX_LAG_BYTES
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

  /**
   * Whether the primary would have too few synchronous standbys without this one. The local standby
   * of a gated list does not count while the list is managed, because its maintenance removes it.
   */
  public static boolean isNeededForQuorum(
      ClusterObservations observations, NodeObservations standby) {
    return isNeededBy(requiredStandbys(observations), observations, standby)
        || (!managesStandbyList(observations)
            && isNeededBy(synchronousSetting(observations), observations, standby));
  }

  private static boolean isNeededBy(
      SynchronousSetting setting, ClusterObservations observations, NodeObservations standby) {
    List<ServerState.Sender> confirmingSenders =
        primaryState(observations).stream()
            .flatMap(it -> it.senders().stream())
            .filter(it -> it.state().equals("streaming") && !it.syncState().equals("async"))
            .filter(it -> setting.counts(it.name()))
            .toList();
    // Standbys can share a name, so a matching sender need not be this node's.
    boolean mayStream = standby.current().isEmpty() || SwitchoverTargets.isStreaming(standby);
    return mayStream
        && confirmingSenders.size() <= setting.needed()
        && confirmingSenders.stream()
            .anyMatch(it -> it.name().equalsIgnoreCase(standby.receiverName()));
  }

  /** Returns a blocker if stopping the standby would block commits until it is back. */
  public static Optional<String> quorumBlocker(
      ClusterObservations observations, NodeObservations standby) {
    return isNeededForQuorum(observations, standby)
            && !(managesStandbyList(observations)
                && observations.cluster().policy().continuesWithoutStandby())
        ? Optional.of(
            "Stopping %s would block commits, because too few synchronous standbys would remain. Add a synchronous standby, or allow commits without one."
                .formatted(standby.node().name()))
        : Optional.empty();
  }

  /**
   * Whether a lossless failover needs the standby's WAL position even while it is in maintenance.
   */
  public static boolean delaysFailover(ClusterObservations observations, NodeObservations standby) {
    return !managesStandbyList(observations)
        && synchronousSetting(observations).needed() == 1
        && synchronousSetting(observations).counts(standby.receiverName());
  }

  /**
   * Whether managed synchronous replication has yet to replace this standby, which is in
   * maintenance.
   */
  public static boolean awaitsRemovalFromQuorum(
      ClusterObservations observations, NodeObservations standby) {
    if (!managesStandbyList(observations)) {
      return false;
    }
    SynchronousSetting required = requiredStandbys(observations);
    return synchronousSetting(observations).counts(standby.node().name())
        ? observations.others().stream()
            .anyMatch(it ->
                (!it.node().maintenance() || !required.counts(standby.node().name()))
                    && SwitchoverTargets.isStreaming(it)
                    && required.counts(it.node().name()))
        : primaryState(observations)
            .filter(it ->
                !it.commitsLackStandbys()
                    && !ManagedQuorumRules.isSettled(observations.cluster(), it))
            .isPresent();
  }

  private static boolean managesStandbyList(ClusterObservations observations) {
    return !observations.cluster().paused()
        && observations.cluster().policy().managesSynchronousStandbys()
        && primaryState(observations)
            .filter(it -> ManagedStandbyNames.isManaged(it.synchronousStandbyNames()))
            .isPresent();
  }

  private static SynchronousSetting synchronousSetting(ClusterObservations observations) {
    return SynchronousSetting.of(standbyNames(observations));
  }

  private static SynchronousSetting requiredStandbys(ClusterObservations observations) {
    return SynchronousSetting.ofRequired(standbyNames(observations));
  }

  private static String standbyNames(ClusterObservations observations) {
    return primaryState(observations).map(ServerState::synchronousStandbyNames).orElse("");
  }

  private static Optional<ServerState> primaryState(ClusterObservations observations) {
    return observations.primary().flatMap(NodeObservations::lastKnown);
  }
}
