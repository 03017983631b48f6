package org.failoverdashboard.monitoring.domain.lag;

import static org.failoverdashboard.common.text.UnitFormat.bytes;
import static org.failoverdashboard.monitoring.api.views.LagCause.BLOCKING_SESSION;
import static org.failoverdashboard.monitoring.api.views.LagCause.NETWORK;
import static org.failoverdashboard.monitoring.api.views.LagCause.REPLAY_DELAYED;
import static org.failoverdashboard.monitoring.api.views.LagCause.REPLAY_PAUSED;
import static org.failoverdashboard.monitoring.api.views.LagCause.SLOW_REPLAY;
import static org.failoverdashboard.monitoring.api.views.LagCause.STANDBY_DISK;
import static org.failoverdashboard.monitoring.api.views.LagCause.UNKNOWN;
import static org.failoverdashboard.monitoring.api.views.LagCause.WAL_BURST;

import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.failoverdashboard.monitoring.api.observations.ReplayProgress;
import org.failoverdashboard.monitoring.api.views.LagAnalysis.BlockingSession;
import org.failoverdashboard.monitoring.api.views.LagCause;
import org.failoverdashboard.monitoring.api.views.LagStages;

/** Names the cause of a standby's lag, as a pure function. */
final class LagClassifier {
  /** A sender that is limited by the network has at least this much WAL in its buffers. */
  private static final long FULL_BUFFER_BYTES = 64L << 10;

  record Explanation(LagCause cause, String summary, List<BlockingSession> blockers) {
    Explanation(LagCause cause, String summary) {
      this(cause, summary, List.of());
    }
  }

  private LagClassifier() {}

  static Explanation classify(LagEvidence evidence) {
    LagSample latestSample = evidence.latest();
    if (latestSample.hold() == LagSample.Hold.PAUSE) {
      return new Explanation(REPLAY_PAUSED, "Replay was paused on the standby.");
    }
    if (latestSample.hold() == LagSample.Hold.DELAY
        || evidence.supports(
            REPLAY_DELAYED,
            evidence.waitFraction(it -> it.startup().endsWith("/RecoveryApplyDelay")))) {
      return new Explanation(REPLAY_DELAYED, "Replay waits for recovery_min_apply_delay.");
    }
    if (evidence.hasWaits()
        ? evidence.supports(
            BLOCKING_SESSION, evidence.waitFraction(it -> ReplayProgress.isConflict(it.startup())))
        : latestSample.hold() == LagSample.Hold.CONFLICT) {
      return explainConflict(evidence.waits());
    }
    double replayShare =
        evidence.mean(LagStages::replayBytes) / Math.max(1, evidence.mean(LagStages::total));
    return attributeToBurst(
        evidence,
        evidence.supports(SLOW_REPLAY, replayShare)
            ? explainReplayLag(evidence)
            : explainTransferLag(evidence));
  }

  private static Explanation explainConflict(List<WaitSample> waits) {
    WaitSample sample =
        waits.reversed().stream()
            .filter(it -> ReplayProgress.isConflict(it.startup()))
            .findFirst()
            .orElse(null);
    if (sample == null || sample.blockers().isEmpty()) {
      return new Explanation(
          BLOCKING_SESSION, "Replay waits for a session that could not be identified.");
    }
    String blockingSessions =
        sample.blockers().stream()
            .map(it -> "PID " + it.pid() + " (user " + it.user() + ")")
            .collect(Collectors.joining(", "));
    // PostgreSQL reports who holds a lock, but not whose snapshot conflicts.
    String reason =
        sample.startup().startsWith("Lock/")
            ? "Replay waits for a lock held by "
            : "Replay waits for an old snapshot, probably that of ";
    return new Explanation(BLOCKING_SESSION, reason + blockingSessions + ".", sample.blockers());
  }

  private static Explanation explainReplayLag(LagEvidence evidence) {
    String backlogText = bytes(evidence.latest().stages().replayBytes()) + " of WAL awaits replay";
    if (!evidence.hasWaits()) {
      return explainWithoutWaits(backlogText);
    }
    return new Explanation(
        SLOW_REPLAY,
        "%s, which runs at %s/s and waits for I/O %s of the time.%s"
            .formatted(
                backlogText,
                bytes(LagSample.replayRate(evidence.samples())),
                formatPercent(evidence.waitFraction(it -> it.startup().startsWith("IO/"))),
                evidence.heldEarlier() ? " Replay was paused, delayed or blocked earlier." : ""));
  }

  /**
   * One process receives, writes and flushes WAL. A slow disk therefore leaves the WAL on the
   * primary just as a slow network does, and only the receiver's wait events distinguish them.
   */
  private static Explanation explainTransferLag(LagEvidence evidence) {
    LagSample latestSample = evidence.latest();
    LagSample.Upstream upstream = latestSample.laggingUpstream();
    if (upstream != null) {
      // A standby forwards WAL before it replays it, so its replay cannot be the cause.
      boolean inheritsCause = Set.of(NETWORK, STANDBY_DISK, WAL_BURST).contains(upstream.cause());
      return new Explanation(
          inheritsCause ? upstream.cause() : UNKNOWN,
          "Its upstream standby " + upstream.name() + " lacks the WAL too; check that first.");
    }
    String backlogText =
        bytes(latestSample.stages().total() - latestSample.stages().replayBytes())
            + " of WAL has not reached the standby's disk";
    if (!evidence.hasWaits()) {
      return explainWithoutWaits(backlogText);
    }
    double diskWaitShare = evidence.waitFraction(it -> it.receiver().startsWith("IO/"));
    if (evidence.supports(STANDBY_DISK, diskWaitShare)) {
      return new Explanation(
          STANDBY_DISK,
          backlogText
              + ". Its WAL receiver waits for I/O "
              + formatPercent(diskWaitShare)
              + " of the time.");
    }
    double idleShare =
        evidence.waitFraction(it -> it.receiver().equals("Activity/WalReceiverMain"));
    if (!evidence.supports(NETWORK, idleShare)) {
      return new Explanation(
          UNKNOWN, backlogText + ". Its WAL receiver mainly waits for neither I/O nor data.");
    }
    if (!latestSample.hasSender()) {
      return new Explanation(UNKNOWN, backlogText + ". Its WAL sender could not be identified.");
    }
    if (evidence.mean(LagStages::writeBytes)
        <= Math.min(FULL_BUFFER_BYTES, evidence.mean(LagStages::sendBytes))) {
      return new Explanation(
          UNKNOWN, backlogText + ". Little is in transit, so the WAL sender may be slow.");
    }
    return new Explanation(
        NETWORK,
        backlogText
            + ". Its WAL receiver waits for data "
            + formatPercent(idleShare)
            + " of the time.");
  }

  /** A burst is the cause only if the standby is fast, and would keep up with the usual load. */
  private static Explanation attributeToBurst(LagEvidence evidence, Explanation bottleneck) {
    WalRateTracker.Burst burst = evidence.burst();
    if (burst == null
        || evidence.heldEarlier()
        || !evidence.supports(
            WAL_BURST, burst.bytes() / Math.max(1, evidence.mean(LagStages::total)))) {
      return bottleneck;
    }
    String burstSummary =
        "The primary wrote %s of WAL at %s/s; its usual rate is %s/s."
            .formatted(bytes(burst.bytes()), bytes(burst.rate()), bytes(burst.usualRate()));
    long replayRate = LagSample.replayRate(evidence.samples());
    long fastRateThreshold = Math.max(WalRateTracker.MIN_BURST_RATE, 2 * burst.usualRate());
    return replayRate
            >= (evidence.previous() == WAL_BURST ? fastRateThreshold / 2 : fastRateThreshold)
        ? new Explanation(
            WAL_BURST, burstSummary + " The standby follows at " + bytes(replayRate) + "/s.")
        : new Explanation(bottleneck.cause(), bottleneck.summary() + " " + burstSummary);
  }

  private static Explanation explainWithoutWaits(String backlog) {
    return new Explanation(UNKNOWN, backlog + ". Wait events are not available yet.");
  }

  private static String formatPercent(double fraction) {
    return Math.round(fraction * 10) * 10 + "%";
  }
}
