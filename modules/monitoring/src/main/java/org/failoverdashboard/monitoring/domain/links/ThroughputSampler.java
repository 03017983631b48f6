package org.failoverdashboard.monitoring.domain.links;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.monitoring.api.links.FaultLocation;
import org.failoverdashboard.monitoring.api.links.LinkState;
import org.failoverdashboard.monitoring.api.observations.ServerState;
import org.failoverdashboard.monitoring.api.views.LagCause;
import org.jspecify.annotations.Nullable;

/**
 * Detects WAL that queues for the network in one replication stream. Probes are too small to notice
 * a lack of bandwidth. The primary measures the lag, so a busy instance does not distort it.
 */
final class ThroughputSampler {
  private static final double MIN_LAG_MS = 1_000;

  /** Less WAL in transit fits into a few round trips, so bandwidth does not explain its lag. */
  private static final long MIN_QUEUE_BYTES = 32L << 10;

  private static final int RATE_INTERVALS = 4;

  /** A stream that has ended is remembered until its degradation has been closed. */
  private static final long RETAINED_INTERVALS =
      Duration.ofMinutes(5).dividedBy(LinkSampler.INTERVAL);

  private enum Condition {
    KEEPS_UP,
    QUEUED,
    UNKNOWN
  }

  private record Reading(long nanos, Lsn position, Lsn written) {}

  /**
   * @param end null if the stream was not seen
   */
  private record Interval(Condition condition, @Nullable Reading end) {}

  private final FaultLocation primary;
  private final FaultLocation standby;
  private final List<Interval> newestFirst =
      new ArrayList<>(
          Collections.nCopies(LatencyWindow.INTERVALS, new Interval(Condition.UNKNOWN, null)));
  private @Nullable Reading latest;
  private int probes;
  private int behindProbes;
  private int flushingProbes;
  private int unseenIntervals;
  private double lagMs;
  private double earlierRate;
  private boolean awaitsRecovery;

  ThroughputSampler(FaultLocation primary, FaultLocation standby) {
    this.primary = primary;
    this.standby = standby;
  }

  void observe(ServerState.Sender sender, Lsn position, long nowNanos) {
    latest = new Reading(nowNanos, position, sender.written());
    lagMs = sender.writeLag() == null ? 0 : LatencyWindow.millis(sender.writeLag());
    probes++;
    behindProbes +=
        lagMs >= MIN_LAG_MS && sender.sent().bytesAheadOf(sender.written()) >= MIN_QUEUE_BYTES
            ? 1
            : 0;
    flushingProbes += sender.written().compareTo(sender.flushed()) > 0 ? 1 : 0;
  }

  /**
   * @param cause from the standby's wait events, which are sampled only once it lags by several
   *     seconds
   */
  StreamThroughput closeInterval(LagCause cause) {
    newestFirst.addFirst(new Interval(condition(cause), latest));
    newestFirst.removeLast();
    unseenIntervals = latest == null ? unseenIntervals + 1 : 0;
    LinkState state = state();
    awaitsRecovery =
        (awaitsRecovery || state == LinkState.DEGRADED) && count(Condition.KEEPS_UP, 2) < 2;
    if (count(Condition.KEEPS_UP, LatencyWindow.INTERVALS) > RATE_INTERVALS
        && count(Condition.QUEUED, LatencyWindow.INTERVALS) == 0) {
      earlierRate = rate(Reading::written, LatencyWindow.INTERVALS);
    }
    var result =
        new StreamThroughput(
            primary,
            standby,
            state,
            count(Condition.QUEUED, 2) > 0,
            awaitsRecovery,
            rate(Reading::position, RATE_INTERVALS),
            rate(Reading::written, RATE_INTERVALS),
            earlierRate,
            lagMs);
    latest = null;
    probes = 0;
    behindProbes = 0;
    flushingProbes = 0;
    return result;
  }

  boolean hasExpired() {
    return unseenIntervals > RETAINED_INTERVALS;
  }

  private Condition condition(LagCause cause) {
    if (probes == 0) {
      return Condition.UNKNOWN;
    }
    if (behindProbes * 2 <= probes) {
      return Condition.KEEPS_UP;
    }
    double delivered = rate(Reading::written, 2);
    boolean waitsForNetwork =
        switch (cause) {
          case NETWORK -> true;
          case STANDBY_DISK, WAL_BURST -> false;
          // A WAL receiver reads nothing while it flushes, so a slow disk also leaves WAL in
          // transit.
          default ->
              flushingProbes * 2 < probes && delivered < StreamSampler.MIN_BYTES_PER_MS * 1_000;
        };
    return waitsForNetwork && delivered > 0 ? Condition.QUEUED : Condition.UNKNOWN;
  }

  private LinkState state() {
    long queued = count(Condition.QUEUED, LatencyWindow.INTERVALS);
    if (count(Condition.UNKNOWN, 2) == 2) {
      return LinkState.UNKNOWN;
    }
    if (queued >= SampleCounts.DEGRADED_INTERVALS) {
      return LinkState.DEGRADED;
    }
    return queued >= SampleCounts.UNSTABLE_INTERVALS ? LinkState.UNSTABLE : LinkState.HEALTHY;
  }

  private long count(Condition condition, int intervals) {
    return newestFirst.stream().limit(intervals).filter(it -> it.condition() == condition).count();
  }

  /** Returns the bytes per second since the end of the oldest of these intervals. */
  private double rate(Function<Reading, Lsn> position, int intervals) {
    List<Reading> readings =
        Stream.concat(
                Stream.ofNullable(latest),
                newestFirst.stream().limit(intervals).flatMap(it -> Stream.ofNullable(it.end())))
            .toList();
    if (readings.isEmpty()) {
      return 0;
    }
    long bytes =
        position.apply(readings.getFirst()).bytesAheadOf(position.apply(readings.getLast()));
    return bytes * 1e9 / Math.max(1, readings.getFirst().nanos() - readings.getLast().nanos());
  }
}
