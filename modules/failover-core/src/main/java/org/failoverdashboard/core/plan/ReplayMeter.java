package org.failoverdashboard.core.plan;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.core.domain.ReplayRules;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;

/** Measures the replay speed of detached standbys, and reports the remaining WAL and time. */
final class ReplayMeter {
  /** A shorter measurement is too noisy, and a shorter wait is not worth an event. */
  private static final long MIN_MEASUREMENT_NANOS = Duration.ofSeconds(1).toNanos();

  private static final long MIN_REPORT_INTERVAL_NANOS = Duration.ofSeconds(5).toNanos();
  private static final long MAX_REPORT_INTERVAL_NANOS = Duration.ofSeconds(30).toNanos();

  /**
   * The speed is measured over one to two such periods, because it changes with the WAL's content.
   */
  private static final long WINDOW_NANOS = Duration.ofSeconds(5).toNanos();

  private record Sample(long remainingBytes, long atNanos) {}

  private record Measurement(Sample first, Sample nextFirst, Sample lastChange) {}

  private final FailoverListener listener;
  private final Time time;
  private final Map<NodeId, Measurement> measurements = new HashMap<>();
  private final long startNanos;
  private long nextReportNanos;

  ReplayMeter(FailoverListener listener, Time time) {
    this.listener = listener;
    this.time = time;
    this.startNanos = time.nanoTime();
    this.nextReportNanos = startNanos + MIN_MEASUREMENT_NANOS;
  }

  /** Adds a reading, and returns the standby's pace. */
  ReplayRules.Pace measure(Node standby, long remainingBytes) {
    Sample now = new Sample(remainingBytes, time.nanoTime());
    Measurement measurement = measurements.get(standby.id());
    if (measurement == null || remainingBytes > measurement.lastChange().remainingBytes()) {
      measurement = new Measurement(now, now, now);
    } else if (remainingBytes < measurement.lastChange().remainingBytes()) {
      measurement =
          now.atNanos() - measurement.nextFirst().atNanos() < WINDOW_NANOS
              ? new Measurement(measurement.first(), measurement.nextFirst(), now)
              : new Measurement(measurement.nextFirst(), now, now);
    }
    measurements.put(standby.id(), measurement);
    Duration unchanged = Duration.ofNanos(now.atNanos() - measurement.lastChange().atNanos());
    long replayedBytes = measurement.first().remainingBytes() - remainingBytes;
    long elapsedNanos = now.atNanos() - measurement.first().atNanos();
    boolean measured =
        replayedBytes > 0
            && elapsedNanos >= MIN_MEASUREMENT_NANOS
            && unchanged.compareTo(ReplayRules.STALL_TIMEOUT) < 0;
    return new ReplayRules.Pace(
        unchanged,
        measured
            ? Duration.ofNanos((long) ((double) elapsedNanos * remainingBytes / replayedBytes))
            : null);
  }

  /** Reports the standby's backlog if a report is due. */
  void report(Node standby, long remainingBytes) {
    Duration remainingTime = measure(standby, remainingBytes).remainingTime();
    long now = time.nanoTime();
    if (remainingBytes > 0 && now - nextReportNanos >= 0) {
      nextReportNanos =
          now
              + Math.clamp(
                  (now - startNanos) / 10, MIN_REPORT_INTERVAL_NANOS, MAX_REPORT_INTERVAL_NANOS);
      listener.replaying(standby, remainingBytes, remainingTime);
    }
  }
}
