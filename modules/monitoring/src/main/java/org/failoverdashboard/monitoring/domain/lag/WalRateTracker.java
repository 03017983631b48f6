package org.failoverdashboard.monitoring.domain.lag;

import java.util.ArrayDeque;
import java.util.Deque;
import org.failoverdashboard.common.postgres.Lsn;
import org.jspecify.annotations.Nullable;

/** Measures how fast a primary writes WAL, and detects bursts. Not thread-safe. */
final class WalRateTracker {
  /** In bytes per second. A standby that cannot sustain this rate is itself the problem. */
  static final long MIN_BURST_RATE = 8L << 20;

  private static final int BURST_FACTOR = 3;
  private static final int BURST_GAP_SECONDS = 30;
  private static final int MIN_RATE_WINDOW_SECONDS = 5;
  private static final int RATE_WINDOW_SECONDS = 60;
  private static final int MIN_BASELINE_SECONDS = 15;

  /** A burst that lasts longer than this has become the usual load. */
  private static final int BASELINE_SECONDS = 1_800;

  /** WAL that was written much faster than the usual rate before it, in bytes per second. */
  record Burst(
      long usualRate, long bytes, double seconds, Lsn end, long startNanos, long endNanos) {
    long rate() {
      return Math.round(bytes / seconds);
    }
  }

  private record Position(Lsn lsn, long atNanos) {}

  private final Deque<Position> positions = new ArrayDeque<>();
  private double usualRate;
  private double baselineSeconds;
  private @Nullable Burst burst;
  private @Nullable Long bytesPerSecond;

  void record(Lsn lsn, long atNanos) {
    Position lastPosition = positions.peekLast();
    if (lastPosition != null) {
      double elapsedSeconds = (atNanos - lastPosition.atNanos()) / 1e9;
      if (elapsedSeconds < 1) {
        return;
      }
      long writtenBytes = lsn.bytesAheadOf(lastPosition.lsn());
      detectBurst(writtenBytes, elapsedSeconds, lsn, atNanos);
      baselineSeconds = Math.min(baselineSeconds, BASELINE_SECONDS) + elapsedSeconds;
      usualRate += (writtenBytes - usualRate * elapsedSeconds) / baselineSeconds;
    }
    positions.addLast(new Position(lsn, atNanos));
    while (positions.size() > 2
        && (atNanos - positions.getFirst().atNanos()) / 1e9 > RATE_WINDOW_SECONDS) {
      positions.removeFirst();
    }
    Position firstPosition = positions.getFirst();
    double spanSeconds = (atNanos - firstPosition.atNanos()) / 1e9;
    if (spanSeconds >= MIN_RATE_WINDOW_SECONDS) {
      bytesPerSecond = Math.round(lsn.bytesAheadOf(firstPosition.lsn()) / spanSeconds);
    }
  }

  private void detectBurst(long bytes, double seconds, Lsn end, long atNanos) {
    if (baselineSeconds < MIN_BASELINE_SECONDS || bytes / seconds < MIN_BURST_RATE) {
      return;
    }
    Burst currentBurst = burst;
    if (currentBurst == null
        || (atNanos - currentBurst.endNanos()) / 1e9 - seconds > BURST_GAP_SECONDS
        || (atNanos - currentBurst.startNanos()) / 1e9 > BASELINE_SECONDS) {
      currentBurst = new Burst(Math.round(usualRate), 0, 0, end, atNanos, atNanos);
    }
    if (bytes / seconds >= (double) BURST_FACTOR * currentBurst.usualRate()) {
      burst =
          new Burst(
              currentBurst.usualRate(),
              currentBurst.bytes() + bytes,
              currentBurst.seconds() + seconds,
              end,
              currentBurst.startNanos(),
              atNanos);
    }
  }

  /** Returns the mean of the last minute, in bytes per second; null for the first seconds. */
  @Nullable Long rate() {
    return bytesPerSecond;
  }

  /** Returns the latest burst, if it ended beyond the position. */
  @Nullable Burst burstAfter(Lsn position) {
    return burst != null && burst.end().compareTo(position) > 0 ? burst : null;
  }
}
