package org.failoverdashboard.monitoring.domain;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.monitoring.api.observations.Observation;
import org.failoverdashboard.monitoring.api.observations.ServerState;
import org.jspecify.annotations.Nullable;

/**
 * Records the primary's WAL positions over time, to compute replication lag in seconds. An idle
 * primary causes no false lag, and the lag of a disconnected standby keeps growing.
 *
 * <p>Invariant: positions and times both increase. Memory is bounded: older samples are thinned to
 * one per two minutes, which understates a long lag by at most that much. A lag of days is capped
 * at the age of the oldest sample.
 */
public final class ReplicationLagTracker {
  private static final int MAX_MARKS = 2_048;
  private static final long MAX_MARK_GAP_NANOS = Duration.ofMinutes(2).toNanos();

  /** Probes that are further apart leave the age of the WAL between them unknown. */
  private static final long MAX_PROBE_GAP_NANOS = Duration.ofSeconds(5).toNanos();

  /**
   * @param followsGap whether the primary was not observed just before
   */
  private record Mark(Lsn position, long atNanos, boolean followsGap) {}

  private final Deque<Mark> olderMarks = new ArrayDeque<>();
  private final Deque<Mark> recentMarks = new ArrayDeque<>();
  private long lastProbeNanos;

  /** Records the primary's position, unless it has not advanced. */
  public void record(Lsn position, long atNanos) {
    boolean followsGap = recentMarks.isEmpty() || atNanos - lastProbeNanos > MAX_PROBE_GAP_NANOS;
    lastProbeNanos = atNanos;
    add(new Mark(position, atNanos, followsGap));
  }

  /**
   * Records a standby's position while the primary does not respond. The primary may have written
   * more after its last probe, and sent it to only some standbys.
   */
  void recordStandby(ClusterObservations cluster, Observation probe) {
    NodeObservations primary = cluster.primary().filter(it -> it.current().isEmpty()).orElse(null);
    if (primary == null || recentMarks.isEmpty()) {
      return;
    }
    cluster
        .node(probe.node())
        .flatMap(NodeObservations::current)
        .filter(state -> state.inRecovery() && state.hasProvenHistory())
        .filter(state -> primary.lastKnown().filter(it -> hasSameTimeline(it, state)).isPresent())
        // The received position can end inside a record, which no standby can replay.
        .ifPresent(state -> add(new Mark(state.replayed(), probe.atNanos(), false)));
  }

  private static boolean hasSameTimeline(ServerState primary, ServerState standby) {
    return primary.systemIdentifier().equals(standby.systemIdentifier())
        && primary.timeline() == standby.timeline();
  }

  private void add(Mark mark) {
    Mark last = recentMarks.peekLast();
    if (last != null && mark.position().compareTo(last.position()) <= 0) {
      return;
    }
    if (recentMarks.size() == MAX_MARKS) {
      moveToOlderMarks(recentMarks.removeFirst());
    }
    recentMarks.addLast(mark);
  }

  private void moveToOlderMarks(Mark mark) {
    Mark last = olderMarks.peekLast();
    Mark next = recentMarks.peekFirst();
    if (last != null && next != null && next.atNanos() - last.atNanos() <= MAX_MARK_GAP_NANOS) {
      return;
    }
    if (olderMarks.size() == MAX_MARKS) {
      olderMarks.removeFirst();
    }
    olderMarks.addLast(mark);
  }

  /** Discards all samples, after the primary has changed. */
  public void clear() {
    olderMarks.clear();
    recentMarks.clear();
  }

  /** The last position seen; empty before the first. */
  public Optional<Lsn> last() {
    return Optional.ofNullable(recentMarks.peekLast()).map(Mark::position);
  }

  /**
   * How long ago the primary first went beyond {@code replayed}; zero when it has not.
   *
   * @return empty before the primary was seen
   */
  public Optional<Duration> lagOf(Lsn replayed, long nowNanos) {
    return lagOf(replayed, Duration.ZERO, nowNanos);
  }

  /**
   * Also counts the time in which the primary was not observed: during a partition, and before a
   * promotion or this instance's start.
   *
   * @param lastCommitAge the age of the last commit that the standby has replayed
   */
  public Optional<Duration> lagOf(Lsn replayed, Duration lastCommitAge, long nowNanos) {
    if (recentMarks.isEmpty()) {
      return Optional.empty();
    }
    Mark mark = firstBeyond(replayed);
    if (mark == null) {
      return Optional.of(Duration.ZERO);
    }
    Duration observed = Duration.ofNanos(Math.max(0, nowNanos - mark.atNanos()));
    return Optional.of(
        mark.followsGap() && lastCommitAge.compareTo(observed) > 0 ? lastCommitAge : observed);
  }

  /** Searches newest first: this runs after every probe, and standbys are rarely far behind. */
  private @Nullable Mark firstBeyond(Lsn replayed) {
    Mark first = null;
    for (Deque<Mark> marks : List.of(recentMarks, olderMarks)) {
      for (Mark mark : marks.reversed()) {
        if (mark.position().compareTo(replayed) <= 0) {
          return first;
        }
        first = mark;
      }
    }
    return first;
  }
}
