package org.failoverdashboard.history.domain.charts;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;

/**
 * Estimates a replica's lag in time by comparing its replay position with earlier WAL positions of
 * the primary.
 *
 * <p>Unlike with {@code pg_last_xact_replay_timestamp()}, an idle primary causes no apparent lag.
 * The estimate grows while the primary is unreachable, because the replica may be missing changes.
 */
public final class ReplicaLagEstimator {
  private record Seen(long nanos, long position) {}

  private final int capacity;
  private final Deque<Seen> positionsNewestFirst = new ArrayDeque<>();

  /**
   * @param capacity how many positions of the primary are known; the oldest go first
   */
  public ReplicaLagEstimator(int capacity) {
    this.capacity = capacity;
  }

  /**
   * The primary stood there, asked before the replica is.
   *
   * @param nanos of the monotonic clock
   * @param position in bytes from the beginning of the WAL
   */
  public void primaryAt(long nanos, long position) {
    positionsNewestFirst.addFirst(new Seen(nanos, position));
    if (positionsNewestFirst.size() > capacity) {
      positionsNewestFirst.removeLast();
    }
  }

  /**
   * How old at most is what a replica shows that has replayed up to a position; empty when it is
   * older than all that is known.
   */
  public Optional<Duration> behind(long replayPosition, long nowNanos) {
    return positionsNewestFirst.stream()
        .filter(seen -> seen.position() <= replayPosition)
        .findFirst()
        .map(seen -> Duration.ofNanos(nowNanos - seen.nanos()));
  }
}
