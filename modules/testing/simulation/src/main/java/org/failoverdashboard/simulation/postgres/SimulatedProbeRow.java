package org.failoverdashboard.simulation.postgres;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.Function;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.monitoring.api.observations.ReplayProgress;
import org.failoverdashboard.monitoring.api.observations.ServerState;

/** The result of a probe query on a simulated server. */
final class SimulatedProbeRow {
  static final Instant START_TIME = Instant.parse("2026-01-01T00:00:00Z");

  private SimulatedProbeRow() {}

  /** Captures the server's current state. The caller supplies the response time. */
  static Function<Duration, ServerState> capture(SimulatedServer server, long now) {
    boolean standby = server.standby();
    RecoveryReading reading = RecoveryReading.of(server);
    int timeline = reading.streamTimeline() > 0 ? reading.streamTimeline() : reading.fileTimeline();
    List<ServerState.Sender> senders = server.senders().view();
    boolean readOnly = server.settings().readOnly();
    String standbyNames = server.settings().synchronous().setting();
    boolean hasUpstream = !server.settings().upstream().isEmpty();
    Lsn startPosition = standby ? null : server.startPosition();
    ReplayProgress progress =
        standby
            ? reading
                .progress(timeline, server.receiver().streamStart())
                .withLastCommitAt(server.receiver().lastCommitAt())
            : null;
    return roundTrip ->
        new ServerState(
            standby,
            timeline,
            reading.walEnd(),
            reading.replayed(),
            reading.receiver(),
            senders,
            readOnly,
            standbyNames,
            "on",
            reading.paused(),
            hasUpstream,
            server.systemIdentifier(),
            180_006,
            START_TIME.plusNanos(now),
            reading.startedAt(),
            roundTrip,
            null,
            progress,
            null,
            null,
            startPosition);
  }
}
