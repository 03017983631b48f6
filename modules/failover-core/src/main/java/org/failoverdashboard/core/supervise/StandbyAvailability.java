package org.failoverdashboard.core.supervise;

import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.monitoring.api.observations.ServerState;
import org.failoverdashboard.monitoring.api.observations.SynchronousSetting;
import org.failoverdashboard.regions.api.policy.Policy;
import org.jspecify.annotations.Nullable;

/**
 * Tracks which standbys confirm WAL to the primary. A connection alone proves nothing, because the
 * sender of an unreachable standby stays in the state streaming until {@code wal_sender_timeout}.
 */
final class StandbyAvailability {
  /** The largest lag with which a standby is added. Commits may have to wait for that much WAL. */
  private static final long MAX_LAG_BYTES = 16L << 20;

  private record Progress(@Nullable Lsn confirmed, long atNanos, boolean caughtUp) {}

  private final Map<String, Progress> progressByStandby = new HashMap<>();
  private final Predicate<ServerState> requiresReplay;

  /**
   * @param requiresReplay whether only replayed WAL counts as confirmed for that primary
   */
  StandbyAvailability(Predicate<ServerState> requiresReplay) {
    this.requiresReplay = requiresReplay;
  }

  /** Starts over, so that the standbys get time to reconnect after an outage of the primary. */
  void reset() {
    progressByStandby.clear();
  }

  /**
   * Returns the listed standbys that made progress recently, and the others that have caught up.
   *
   * @param probedNanos when the primary was in that state
   */
  Set<String> update(ClusterObservations observations, ServerState primary, long probedNanos) {
    Policy policy = observations.cluster().policy();
    long timeout = Math.max(policy.writeStallLimit().toNanos(), policy.silenceLimit().toNanos());
    SynchronousSetting setting = SynchronousSetting.of(primary.synchronousStandbyNames());
    progressByStandby.keySet().removeIf(name -> observations.cluster().node(name).isEmpty());
    Set<String> availableStandbys = new HashSet<>();
    for (NodeObservations standby : observations.others()) {
      String name = standby.node().name();
      Progress now = updateProgress(standby, primary, probedNanos);
      progressByStandby.put(name, now);
      if (probedNanos - now.atNanos() < timeout && (setting.counts(name) || now.caughtUp())) {
        availableStandbys.add(name);
      }
    }
    return availableStandbys;
  }

  private Progress updateProgress(NodeObservations standby, ServerState primary, long probedNanos) {
    String standbyName = standby.node().name();
    Progress previous = progressByStandby.get(standbyName);
    Lsn confirmedLsn =
        primary.senders().stream()
            .filter(it -> it.name().equals(standbyName) && it.state().equals("streaming"))
            .filter(_ -> standby.lastKnown().filter(ServerState::hasDiverged).isEmpty())
            .map(sender -> confirmedPosition(primary, sender, standby))
            .max(Comparator.naturalOrder())
            .orElse(null);
    if (confirmedLsn == null) {
      return new Progress(
          null,
          previous == null ? standby.unusableSince().orElse(probedNanos) : previous.atNanos(),
          false);
    }
    long lagBytes = primary.position().bytesAheadOf(confirmedLsn);
    if (lagBytes <= 0 || (previous != null && !confirmedLsn.equals(previous.confirmed()))) {
      return new Progress(confirmedLsn, probedNanos, lagBytes <= MAX_LAG_BYTES);
    }
    return previous == null ? new Progress(confirmedLsn, probedNanos, false) : previous;
  }

  /**
   * With {@code remote_apply}, commits wait for replay. A standby reports the replay of records
   * other than commits late, so its own probe counts too.
   */
  private Lsn confirmedPosition(
      ServerState primary, ServerState.Sender sender, NodeObservations standby) {
    if (!requiresReplay.test(primary)) {
      return sender.flushed();
    }
    Lsn replayLsn =
        standby.current().map(ServerState::replayed).orElse(Lsn.ZERO).max(sender.replayed());
    return replayLsn.compareTo(sender.flushed()) < 0 ? replayLsn : sender.flushed();
  }
}
