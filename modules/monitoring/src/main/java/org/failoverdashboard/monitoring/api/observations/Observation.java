package org.failoverdashboard.monitoring.api.observations;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.failoverdashboard.regions.api.inventory.NodeId;

/**
 * What one observer saw of one node at one instant.
 *
 * @param observer the name of the running instance that looked
 * @param at when, by the observer's wall clock; for display only
 * @param atNanos when the look began, or the connection ended, by the observer's monotonic clock:
 *     whatever the answer says was true at this moment or later
 * @param result what it saw
 */
public record Observation(
    NodeId node, String observer, Instant at, long atNanos, ProbeResult result) {

  /** The server's state; empty when it did not answer. */
  public Optional<ServerState> answer() {
    return result instanceof ProbeResult.Answered answered
        ? Optional.of(answered.state())
        : Optional.empty();
  }

  /** When it was over, by the same clock: whatever the answer says was true before. */
  long endNanos() {
    return atNanos + answer().map(state -> state.roundTrip().toNanos()).orElse(0L);
  }

  /** A moment of the server's clock by this observer's, set right by what it showed then. */
  Instant here(Instant moment) {
    return answer()
        .map(state -> moment.plus(Duration.between(state.serverClock(), at)))
        .orElse(moment);
  }

  /** A copy with another answer. */
  Observation answering(ServerState state) {
    return new Observation(node, observer, at, atNanos, new ProbeResult.Answered(state));
  }
}
