package org.failoverdashboard.core.supervise;

import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.common.postgres.ManagedStandbyNames;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.monitoring.api.observations.ServerState;
import org.failoverdashboard.monitoring.api.observations.SynchronousSetting;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a slow link from changing the synchronous list back and forth. Each change can suspend
 * automatic failover until a standby has confirmed it, which takes long on such a link.
 */
final class StandbyListHysteresis {
  /**
   * The default of {@code wal_sender_timeout}, after which PostgreSQL gives up on a standby too.
   */
  private static final long MAX_STALL_NANOS = Duration.ofMinutes(1).toNanos();

  /** How long a standby that was removed repeatedly must keep up before it is listed again. */
  private static final long STABLE_NANOS = Duration.ofSeconds(30).toNanos();

  private static final long REPEAT_WINDOW_NANOS = Duration.ofMinutes(5).toNanos();

  /**
   * @param available the standbys that commits can wait for
   * @param lagging the listed standbys that confirm WAL late, but respond to probes
   */
  record Standbys(Set<String> available, Set<String> lagging) {}

  /** A restart or a new primary starts a new history, because lag explains neither. */
  private record Replica(String name, Instant startedAt, int primaryTimeline) {}

  private static final class History {
    private Lsn flushed = Lsn.ZERO;
    private @Nullable Long progressNanos;
    private @Nullable Long unavailableNanos;
    private @Nullable Long removedNanos;
    private boolean listed;
    private boolean removedRepeatedly;

    void update(Lsn nowFlushed, boolean available, boolean nowListed, long nanos) {
      if (nowFlushed.compareTo(flushed) > 0 || (available && !nowFlushed.equals(Lsn.ZERO))) {
        flushed = nowFlushed;
        progressNanos = nanos;
      }
      if (!available) {
        unavailableNanos = nanos;
      }
      if (listed && !nowListed) {
        removedRepeatedly = isWithin(removedNanos, REPEAT_WINDOW_NANOS, nanos);
        removedNanos = nanos;
      }
      listed = nowListed;
    }

    boolean isUnstable(long nanos) {
      return !listed && removedRepeatedly && isWithin(unavailableNanos, STABLE_NANOS, nanos);
    }
  }

  private Map<Replica, History> histories = Map.of();

  /**
   * @param confirming the result of {@link StandbyAvailability}
   * @param nanos when the primary was in that state
   */
  Standbys update(
      ClusterObservations observations, ServerState primary, Set<String> confirming, long nanos) {
    SynchronousSetting setting = SynchronousSetting.of(primary.synchronousStandbyNames());
    boolean commitsBlocked =
        setting.needed() > 0
            && Collections.disjoint(
                confirming,
                ManagedStandbyNames.requiredStandbys(primary.synchronousStandbyNames()));
    long silenceNanos = observations.cluster().policy().silenceLimit().toNanos();
    Set<String> available = new HashSet<>(confirming);
    Set<String> lagging = new HashSet<>();
    Map<Replica, History> updated = new HashMap<>();
    for (NodeObservations standby : observations.others()) {
      ServerState state = standby.lastKnown().orElse(null);
      if (state == null || !state.inRecovery() || !state.hasUpstream() || state.hasDiverged()) {
        continue;
      }
      String name = standby.node().name();
      Replica replica = new Replica(name, state.startedAt(), primary.timeline());
      History history = histories.getOrDefault(replica, new History());
      updated.put(replica, history);
      history.update(
          flushedBy(name, primary), confirming.contains(name), setting.counts(name), nanos);
      if (history.isUnstable(nanos) && !commitsBlocked) {
        available.remove(name);
      }
      boolean responds = nanos - standby.unusableSince().orElse(nanos) < silenceNanos;
      if (history.listed
          && !confirming.contains(name)
          && responds
          && isWithin(history.progressNanos, MAX_STALL_NANOS, nanos)) {
        lagging.add(name);
      }
    }
    histories = updated;
    return new Standbys(available, lagging);
  }

  /** Includes a sender in the state catchup, because a slow link makes standbys reconnect. */
  private static Lsn flushedBy(String name, ServerState primary) {
    return primary.senders().stream()
        .filter(it -> it.name().equals(name))
        .map(ServerState.Sender::flushed)
        .reduce(Lsn.ZERO, Lsn::max);
  }

  private static boolean isWithin(@Nullable Long sinceNanos, long limitNanos, long nanos) {
    return sinceNanos != null && nanos - sinceNanos < limitNanos;
  }
}
