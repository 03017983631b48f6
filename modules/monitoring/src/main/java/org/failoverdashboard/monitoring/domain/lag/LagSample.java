package org.failoverdashboard.monitoring.domain.lag;

import java.util.List;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.monitoring.api.views.LagCause;
import org.failoverdashboard.monitoring.api.views.LagStages;
import org.jspecify.annotations.Nullable;

/**
 * What one probe shows of a standby's lag.
 *
 * @param hold what is holding replay back, as far as the probe can determine
 * @param hasSender whether the stages include the report of a WAL sender
 * @param laggingUpstream the standby that it streams from, if that lacks most of the missing WAL
 *     too
 */
record LagSample(
    long atNanos,
    Lsn replayed,
    LagStages stages,
    Hold hold,
    boolean hasSender,
    @Nullable Upstream laggingUpstream) {

  enum Hold {
    NONE,
    PAUSE,
    DELAY,
    CONFLICT
  }

  record Upstream(String name, LagCause cause) {}

  /** Whether an operator has paused or delayed replay, which needs no further evidence. */
  boolean isIntentional() {
    return hold == Hold.PAUSE || hold == Hold.DELAY;
  }

  double secondsSince(LagSample earlier) {
    return (atNanos - earlier.atNanos) / 1e9;
  }

  /** Returns the bytes replayed per second; 0 for a single sample. */
  static long replayRate(List<LagSample> samples) {
    LagSample first = samples.getFirst();
    LagSample last = samples.getLast();
    return samples.size() < 2
        ? 0
        : Math.round(last.replayed.bytesAheadOf(first.replayed) / last.secondsSince(first));
  }
}
