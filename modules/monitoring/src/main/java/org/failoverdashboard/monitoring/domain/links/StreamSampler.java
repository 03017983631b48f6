package org.failoverdashboard.monitoring.domain.links;

import java.time.Duration;
import java.util.Objects;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.monitoring.api.observations.ServerState;
import org.jspecify.annotations.Nullable;

/**
 * Measures the round trip of a replication stream from {@code write_lag}. That value also grows
 * with the write load, so a sample is left out if a healthy link could need that long for the WAL.
 */
final class StreamSampler {
  /** TCP's initial window (RFC 6928), which doubles with each round trip. */
  private static final double INITIAL_WINDOW_BYTES = 14_600;

  /** A link that transfers this much, 1 MB/s, is busy and not degraded. */
  static final double MIN_BYTES_PER_MS = 1_000;

  private static final Duration STALL_LIMIT = Duration.ofSeconds(3);

  private final LatencyWindow window;
  private @Nullable Lsn written;
  private @Nullable Long waitingSinceNanos;
  private long backlogBytes;
  private boolean stalled;

  StreamSampler(LatencyWindow window) {
    this.window = window;
  }

  /**
   * @param sender null if the primary lists no streaming sender for the standby
   * @param position the primary's WAL position
   */
  void observe(ServerState.@Nullable Sender sender, Lsn position, long nowNanos) {
    if (sender == null) {
      // A stalled stream stays failed after its timeout. Any other stream was stopped.
      written = null;
      waitingSinceNanos = null;
    } else {
      if (written != null && !written.equals(sender.written()) && sender.writeLag() != null) {
        addSample(LatencyWindow.millis(sender.writeLag()), position.bytesAheadOf(written));
      }
      boolean waiting =
          sender.written().equals(written) && sender.sent().compareTo(sender.written()) > 0;
      waitingSinceNanos = waiting ? Objects.requireNonNullElse(waitingSinceNanos, nowNanos) : null;
      stalled = waitingSinceNanos != null && nowNanos - waitingSinceNanos >= STALL_LIMIT.toNanos();
      written = sender.written();
    }
    if (stalled) {
      window.addFailure(null);
    }
  }

  private void addSample(double lagMs, long bytes) {
    Baseline normal = window.baseline();
    if (normal == null || lagMs <= normal.slowAboveMs()) {
      backlogBytes = bytes;
      window.add(lagMs, null);
      return;
    }
    // The last records of a backlog have waited for all of it.
    backlogBytes = Math.max(backlogBytes, bytes);
    double roundTrips = Math.log1p(backlogBytes / INITIAL_WINDOW_BYTES) / Math.log(2);
    if (lagMs
        > normal.slowAboveMs() + roundTrips * normal.medianMs() + backlogBytes / MIN_BYTES_PER_MS) {
      window.add(lagMs, null);
    }
  }
}
