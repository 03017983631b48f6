package org.failoverdashboard.monitoring.domain;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import org.failoverdashboard.regions.api.postgres.Lsn;

/**
 * When the primary stood where, as this observer saw it: the source of lag in time. An idle primary
 * shows no false lag, since a standby that has replayed its last position lags by nothing; a
 * standby whose receiver is gone is not hidden, since the primary's positions go on.
 *
 * <p>Invariant: positions and times both grow from first to last. Bounded: of the older ones as few
 * are kept as leave no more than two minutes between two, so that a lag of hours is given as two
 * minutes less at most; the oldest are forgotten, and a lag of days beyond them is given as their
 * age.
 */
public final class PrimaryPositions {
  private static final int LIMIT = 2_048;
  private static final long APART_NANOS = Duration.ofMinutes(2).toNanos();

  private record Mark(Lsn position, long atNanos) {}

  private final Deque<Mark> older = new ArrayDeque<>();
  private final Deque<Mark> recent = new ArrayDeque<>();

  /** The primary stood at this position at that moment. Ignored unless it moved. */
  public void record(Lsn position, long atNanos) {
    Mark last = recent.peekLast();
    if (last != null && position.compareTo(last.position()) <= 0) {
      return;
    }
    if (recent.size() == LIMIT) {
      age(recent.removeFirst());
    }
    recent.addLast(new Mark(position, atNanos));
  }

  private void age(Mark mark) {
    Mark last = older.peekLast();
    Mark next = recent.peekFirst();
    if (last != null && next != null && next.atNanos() - last.atNanos() <= APART_NANOS) {
      return;
    }
    if (older.size() == LIMIT) {
      older.removeFirst();
    }
    older.addLast(mark);
  }

  /** Forgets everything: another server is the primary now. */
  public void clear() {
    older.clear();
    recent.clear();
  }

  /** The last position seen; empty before the first. */
  public Optional<Lsn> last() {
    return Optional.ofNullable(recent.peekLast()).map(Mark::position);
  }

  /**
   * How long ago the primary first went beyond {@code replayed}; zero when it has not.
   *
   * @return empty before the primary was seen
   */
  public Optional<Duration> lagOf(Lsn replayed, long nowNanos) {
    if (recent.isEmpty()) {
      return Optional.empty();
    }
    // From the newest on: this is asked after every probe, and a standby is seldom far behind.
    long sinceNanos = nowNanos;
    for (Deque<Mark> marks : List.of(recent, older)) {
      for (Mark mark : marks.reversed()) {
        if (mark.position().compareTo(replayed) <= 0) {
          return lag(sinceNanos, nowNanos);
        }
        sinceNanos = mark.atNanos();
      }
    }
    return lag(sinceNanos, nowNanos);
  }

  private static Optional<Duration> lag(long sinceNanos, long nowNanos) {
    return Optional.of(Duration.ofNanos(Math.max(0, nowNanos - sinceNanos)));
  }
}
