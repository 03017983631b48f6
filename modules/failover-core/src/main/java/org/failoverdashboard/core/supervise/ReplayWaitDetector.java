package org.failoverdashboard.core.supervise;

import java.time.Duration;
import java.util.Collections;
import java.util.Set;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.core.plan.NodeOperations.WaitingCommits;
import org.failoverdashboard.monitoring.api.observations.SynchronousSetting;
import org.jspecify.annotations.Nullable;

/**
 * Detects commits that wait for stalled replay because a role, database or session has set {@code
 * remote_apply}. Another session's setting cannot be read, so the evidence is a commit that keeps
 * waiting after a synchronous standby has flushed it. Without that evidence, a standby with stalled
 * replay still protects commits and must stay listed.
 */
final class ReplayWaitDetector {
  private static final long SAMPLE_INTERVAL_NANOS = Duration.ofSeconds(1).toNanos();

  private WaitingCommits sampledCommits = WaitingCommits.NONE;
  private @Nullable Long sampledNanos;
  private boolean sampleFlushed;
  private boolean replayWaitSuspected;
  private boolean replayWaitConfirmed;

  synchronized void reset() {
    sampledCommits = WaitingCommits.NONE;
    sampleFlushed = false;
    replayWaitSuspected = false;
    replayWaitConfirmed = false;
  }

  /**
   * Returns the standbys that can confirm the primary's commits. The evidence holds until replay
   * resumes, because listing the standby again would block the next such commit.
   */
  synchronized Set<String> availableStandbys(
      Set<String> flushingStandbys, Set<String> replayingStandbys, SynchronousSetting setting) {
    if (replayingStandbys.containsAll(flushingStandbys)) {
      reset();
    }
    // A lease gate confirms no replay, so only standbys count.
    replayWaitSuspected =
        flushingStandbys.stream().filter(setting::counts).count() >= setting.needed()
            && replayingStandbys.stream().filter(setting::counts).count() < setting.needed();
    return replayWaitConfirmed ? replayingStandbys : flushingStandbys;
  }

  synchronized boolean needsSample(long nowNanos) {
    return replayWaitSuspected
        && !replayWaitConfirmed
        && (sampledNanos == null || nowNanos - sampledNanos >= SAMPLE_INTERVAL_NANOS);
  }

  /**
   * Records the commits that wait now. A flushed commit gets one more interval to finish, because
   * its backend may be slow to wake up.
   *
   * @param standbyFlushLsn the position that enough synchronous standbys have flushed
   */
  synchronized void recordSample(WaitingCommits waiting, Lsn standbyFlushLsn, long nowNanos) {
    sampledNanos = nowNanos;
    if (Collections.disjoint(sampledCommits.transactionIds(), waiting.transactionIds())) {
      sampledCommits = waiting;
    } else if (sampleFlushed) {
      replayWaitConfirmed = true;
    }
    sampleFlushed = standbyFlushLsn.compareTo(sampledCommits.position()) >= 0;
  }
}
