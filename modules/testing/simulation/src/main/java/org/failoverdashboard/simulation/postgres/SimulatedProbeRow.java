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
  private static final Instant START_TIME = Instant.parse("2026-01-01T00:00:00Z");

  private SimulatedProbeRow() {}

  /** As it is now; whoever asked adds how long the answer took. */
  static Function<Duration, ServerState> capture(SimulatedServer server, long now) {
    boolean standby = server.standby();
    int timeline = server.timeline();
    Lsn position = server.position();
    ServerState.Receiver receiver = standby ? server.receiver().view() : null;
    List<ServerState.Sender> senders = standby ? List.of() : server.senders().view();
    boolean readOnly = server.settings().readOnly();
    String standbyNames = server.settings().synchronous().setting();
    boolean replayPaused = server.replayPaused();
    boolean hasUpstream = !server.settings().upstream().isEmpty();
    Instant startedAt = START_TIME.plusNanos(server.startedAt());
    Lsn startPosition = standby ? null : server.startPosition();
    ReplayProgress progress = standby ? server.receiver().progress() : null;
    return roundTrip ->
        new ServerState(
            standby,
            timeline,
            position,
            position,
            receiver,
            senders,
            readOnly,
            standbyNames,
            "on",
            replayPaused,
            hasUpstream,
            server.systemIdentifier(),
            180_006,
            START_TIME.plusNanos(now),
            startedAt,
            roundTrip,
            null,
            progress,
            null,
            null,
            startPosition);
  }
}
