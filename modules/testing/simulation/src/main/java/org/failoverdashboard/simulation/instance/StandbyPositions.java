package org.failoverdashboard.simulation.instance;

import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.core.api.StandbyPosition;
import org.failoverdashboard.core.supervise.ObservedNodeState;
import org.failoverdashboard.monitoring.api.observations.ReplayProgress;
import org.failoverdashboard.monitoring.api.observations.ServerState;
import org.failoverdashboard.monitoring.api.observations.TimelineProof;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.simulation.postgres.RecoveryReading;

/** Evaluates the reading of a detached standby, as {@code WalReceiverControl} does. */
final class StandbyPositions {
  private StandbyPositions() {}

  static StandbyPosition of(Node standby, RecoveryReading reading, ObservedNodeState observed) {
    int timeline = reading.fileTimeline();
    ReplayProgress progress = reading.progress(timeline, null);
    ServerState before = observed.lastState(standby).orElse(null);
    TimelineProof proof =
        before == null
            ? progress.timelineProof()
            : TimelineProof.merge(
                before, before.startedAt().equals(reading.startedAt()), timeline, progress);
    Lsn knownPosition = observed.minimumPosition(standby);
    return new StandbyPosition(
            standby,
            reading.walEnd(),
            Math.max(timeline, before == null ? 0 : before.provenTimeline()),
            reading.paused(),
            progress.complete() ? StandbyPosition.Extent.WHOLE : StandbyPosition.Extent.REPLAYING,
            progress.heldUpBy(),
            reading.receiver() == null ? null : reading.receiver().from(),
            TimelineProof.statusOf(proof),
            backlog(reading, knownPosition))
        .checkedAgainst(knownPosition);
  }

  private static StandbyPosition.Replay backlog(RecoveryReading reading, Lsn knownRecordEnd) {
    Lsn walEnd = reading.walEnd();
    Lsn replayed = reading.replayed();
    boolean idle = ReplayProgress.isRetryWait(reading.startupWait());
    boolean hasRecord =
        ReplayProgress.lastRecord(walEnd, replayed).max(knownRecordEnd).compareTo(replayed) > 0
            || (!idle && ReplayProgress.hasUnreplayedRecord(walEnd, replayed));
    return new StandbyPosition.Replay(
        replayed, hasRecord ? walEnd.bytesAheadOf(replayed) : 0, idle);
  }
}
