package org.failoverdashboard.simulation.postgres;

import java.time.Instant;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.monitoring.api.observations.ReplayProgress;
import org.failoverdashboard.monitoring.api.observations.ServerState;
import org.failoverdashboard.monitoring.api.observations.TimelineProof;
import org.jspecify.annotations.Nullable;

/**
 * What SQL shows of a server's recovery, which can differ from the WAL that it has.
 *
 * @param received null until it has requested a stream
 * @param recordedTimeline the timeline in the control file
 * @param fileTimeline the highest timeline among the WAL file names
 */
public record RecoveryReading(
    boolean inRecovery,
    @Nullable Lsn received,
    Lsn replayed,
    int recordedTimeline,
    int fileTimeline,
    ServerState.@Nullable Receiver receiver,
    boolean paused,
    String startupWait,
    Instant startedAt) {

  public static RecoveryReading of(SimulatedServer server) {
    StartupProcess startup = server.startup();
    boolean standby = server.standby();
    return new RecoveryReading(
        standby,
        standby ? server.receiver().received() : null,
        standby ? startup.replayed() : server.position(),
        startup.recordedTimeline(),
        server.wal().fileTimeline(),
        server.receiver().view(),
        startup.isPaused(),
        startup.waitEvent(),
        // No two real servers start at the same instant, and monitoring identifies them by it.
        SimulatedProbeRow.START_TIME.plusNanos(
            server.startedAt() - (server.name().hashCode() & 0xFFFF)));
  }

  public Lsn walEnd() {
    return received == null ? replayed : received.max(replayed);
  }

  /** Returns the timeline that its receiver has requested; 0 if that is not connected. */
  public int streamTimeline() {
    return receiver != null && receiver.streaming() ? receiver.timeline() : 0;
  }

  public ReplayProgress progress(int timeline, @Nullable Lsn streamStart) {
    return ReplayProgress.of(received, replayed, startupWait, null)
        .withTimelineProof(
            TimelineProof.of(
                timeline, recordedTimeline, received, streamStart, replayed, startupWait));
  }
}
