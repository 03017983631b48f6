package org.failoverdashboard.monitoring.domain;

import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations.Verification;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.monitoring.api.observations.ReplayProgress;
import org.failoverdashboard.monitoring.api.observations.ServerState;
import org.failoverdashboard.monitoring.api.observations.WitnessSelector;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.jspecify.annotations.Nullable;

/**
 * Verifies a restarted primary until a standby has replayed beyond its earlier position.
 *
 * <p>Only replay shows that the primary continues the standbys' WAL: a standby streams, flushes and
 * confirms the WAL of an old copy too. A standby that is absent, paused or delayed is no evidence,
 * and one that cannot connect only raises a suspicion.
 */
final class ReplayVerifier {
  /** Two retries at the default {@code wal_retrieve_retry_interval}. */
  private static final long INVALID_WAL_NANOS = Duration.ofSeconds(10).toNanos();

  private static final long STALL_NANOS = Duration.ofSeconds(30).toNanos();

  /** The standbys that have not replayed the primary's new WAL yet. */
  private final Map<NodeId, Standby> pending = new LinkedHashMap<>();

  private @Nullable Instant startedAt;
  private long startNanos;
  private int timeline;
  private Lsn firstPosition = Lsn.ZERO;
  private boolean anyReplayed;
  private boolean rejected;

  /**
   * Starts the verification, unless it has started for this postmaster. Another restart keeps the
   * evidence against the primary.
   *
   * @param observations those from before the probe that returned the state
   */
  void start(ClusterObservations observations, ServerState primary, long nowNanos) {
    if (primary.startedAt().equals(startedAt)) {
      return;
    }
    startedAt = primary.startedAt();
    startNanos = nowNanos;
    timeline = primary.timeline();
    firstPosition = primary.position();
    anyReplayed = false;
    for (NodeObservations node : observations.others()) {
      pending.merge(
          node.node().id(),
          new Standby(observations.confirmedBy(node)),
          (earlier, fresh) ->
              earlier.conflict != null
                  ? earlier
                  : new Standby(earlier.confirmed.max(fresh.confirmed)));
    }
  }

  /** Returns why the primary must be rejected, if it must. */
  Optional<String> verify(
      ClusterObservations observations, ServerState primary, long probeNanos, long nowNanos) {
    if (pending.isEmpty()) {
      return Optional.empty();
    }
    List<NodeObservations> nodes =
        observations.others().stream()
            .filter(it -> !it.node().maintenance())
            .filter(it -> it.lastKnown().filter(ServerState::hasDiverged).isEmpty())
            .toList();
    pending.keySet().retainAll(nodes.stream().map(it -> it.node().id()).toList());
    for (NodeObservations node : nodes) {
      Standby standby = pending.get(node.node().id());
      if (standby == null) {
        continue;
      }
      ServerState state =
          node.current()
              .filter(it ->
                  node.respondedSince(startNanos) && it.inRecovery() && it.timeline() == timeline)
              .filter(it -> it.systemIdentifier().equals(primary.systemIdentifier()))
              .filter(ServerState::hasProvenHistory)
              .orElse(null);
      standby.trackStall(node, state, nowNanos);
      if (state != null
          && WitnessSelector.isStreaming(node)
          && standby.hasReplayedNewWal(state, primary)) {
        anyReplayed = true;
        // A standby that lagged can follow an old copy, so it does not speak for those ahead of it.
        pending.values().removeIf(other -> other.confirmed.compareTo(standby.confirmed) <= 0);
      } else if (state != null && standby.conflict == null) {
        standby.findConflict(node, state, primary, probeNanos, nowNanos);
      }
    }
    // A single standby that was not seen streaming before the restart may itself be the broken
    // node.
    boolean unanimous =
        nodes.size() > 1
            && pending.values().stream().filter(it -> it.conflict != null).count() == nodes.size();
    Optional<String> rejection =
        pending.values().stream()
            .filter(it -> unanimous || it.streamedBefore() || it.predatesPrimary)
            .flatMap(it -> Optional.ofNullable(it.conflict).stream())
            .findFirst();
    rejected = rejection.isPresent();
    return rejection;
  }

  boolean isPending(NodeId standby) {
    return pending.containsKey(standby);
  }

  boolean hasRejected() {
    return rejected;
  }

  /** Returns null if the primary is verified, or no standby is able to verify it now. */
  @Nullable Verification state(long nowNanos) {
    if (anyReplayed || pending.isEmpty()) {
      return null;
    }
    if (pending.values().stream().anyMatch(it -> it.stalled || it.conflict != null)) {
      return Verification.STALLED;
    }
    return pending.values().stream()
            .anyMatch(it ->
                isRecent(it.ableSinceNanos, nowNanos) || isRecent(it.invalidSinceNanos, nowNanos))
        ? Verification.PENDING
        : null;
  }

  private static boolean isRecent(@Nullable Long sinceNanos, long nowNanos) {
    return sinceNanos != null && nowNanos - sinceNanos < STALL_NANOS;
  }

  private static boolean canReplay(ServerState state) {
    String blocker = state.recovery() == null ? null : state.recovery().heldUpBy();
    return state.inRecovery()
        && state.hasUpstream()
        && !state.replayPaused()
        && !ReplayProgress.isDelay(blocker)
        && !ReplayProgress.BLOCKED_BY_SESSIONS.equals(blocker);
  }

  /**
   * Whether a standby is beyond the primary's start position, although its last commit is older
   * than that start. This needs no probe from before the restart. It is no proof by itself, because
   * an idle primary writes WAL without commits.
   */
  static boolean holdsOlderWal(ServerState standby, ServerState primary) {
    Instant lastCommitAt = standby.recovery() == null ? null : standby.recovery().lastCommitAt();
    Lsn start = primary.startPosition();
    return lastCommitAt != null
        && start != null
        && lastCommitAt.isBefore(primary.startedAt())
        && standby.replayed().compareTo(start) > 0
        && canReplay(standby)
        && primary.sendersWithoutGate().isEmpty();
  }

  /** The evidence from one standby. */
  private final class Standby {
    /** What it had confirmed to the previous postmaster; 0/0 if it was not seen streaming. */
    final Lsn confirmed;

    /** The end of its WAL when it was first probed after the restart. Anything later is new. */
    @Nullable Lsn walEnd;

    Lsn lastRecord = Lsn.ZERO;
    long walEndNanos;
    Lsn replayed = Lsn.ZERO;
    long progressNanos;
    @Nullable Long ableSinceNanos;
    @Nullable Long invalidSinceNanos;
    boolean stalled;
    boolean predatesPrimary;

    /** Why its WAL contradicts the primary's; null if it does not. */
    @Nullable String conflict;

    Standby(Lsn confirmed) {
      this.confirmed = confirmed;
    }

    boolean streamedBefore() {
      return !confirmed.equals(Lsn.ZERO);
    }

    /** An idle primary writes nothing new, so reaching its exact position counts as well. */
    boolean hasReplayedNewWal(ServerState state, ServerState primary) {
      return (conflict == null && state.replayed().equals(primary.position()))
          || (walEnd != null
              && state.replayed().compareTo(walEnd) > 0
              && state.replayed().compareTo(firstPosition) >= 0);
    }

    void trackStall(NodeObservations node, @Nullable ServerState state, long nowNanos) {
      if (state != null && !state.replayed().equals(replayed)) {
        if (!replayed.equals(Lsn.ZERO)) {
          progressNanos = nowNanos;
        }
        replayed = state.replayed();
        invalidSinceNanos = null;
        predatesPrimary = false;
        stalled = false;
      }
      if (!streamedBefore() || node.current().filter(ReplayVerifier::canReplay).isEmpty()) {
        ableSinceNanos = null;
        stalled = false;
      } else if (ableSinceNanos == null) {
        ableSinceNanos = nowNanos;
        progressNanos = nowNanos;
      } else if (nowNanos - progressNanos >= STALL_NANOS && !WitnessSelector.isStreaming(node)) {
        stalled = true;
      }
    }

    void findConflict(
        NodeObservations node,
        ServerState state,
        ServerState primary,
        long probeNanos,
        long nowNanos) {
      ReplayProgress recovery = state.recovery();
      if (walEnd == null && (recovery == null || recovery.complete())) {
        walEnd = state.position();
        lastRecord = node.highestPosition().max(state.replayed());
        walEndNanos = nowNanos;
      }
      boolean olderWal =
          !streamedBefore() && !WitnessSelector.isStreaming(node) && holdsOlderWal(state, primary);
      // Only a probe that began after the standby's had ended cannot have been overtaken by it.
      if (probeNanos - walEndNanos > 0 && primary.position().compareTo(lastRecord) < 0) {
        conflict =
            "its WAL ended at %s, but %s has WAL up to %s"
                .formatted(primary.position(), node.node().name(), lastRecord);
      } else if (olderWal || (recovery != null && recovery.invalidWal())) {
        predatesPrimary |= olderWal;
        if (invalidSinceNanos == null) {
          invalidSinceNanos = nowNanos;
        } else if (node.respondedSince(invalidSinceNanos + INVALID_WAL_NANOS)) {
          conflict = "%s cannot replay its WAL after %s".formatted(node.node().name(), replayed);
          walEnd = replayed;
        }
      }
    }
  }
}
