package org.failoverdashboard.monitoring.api.observations;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.failoverdashboard.regions.api.inventory.NodeId;

/**
 * The timestamped result of one probe of one node.
 *
 * @param instance the name of the instance that probed
 * @param at the time on that instance's wall clock
 * @param atNanos when the probe started or the connection was lost, on the monotonic clock; the
 *     result was true at this time or later
 * @param result the server's state or the failure
 */
public record Observation(
    NodeId node,
    @JsonProperty("observer") String instance,
    Instant at,
    long atNanos,
    ProbeResult result) {

  /** Returns the server's state; empty if the probe failed. */
  public Optional<ServerState> answer() {
    return result instanceof ProbeResult.Answered answered
        ? Optional.of(answered.state())
        : Optional.empty();
  }

  /** Returns when the probe finished, on the monotonic clock. */
  long endNanos() {
    return atNanos + answer().map(state -> state.roundTrip().toNanos()).orElse(0L);
  }

  /** Converts a server time to this instance's clock, using the offset at this probe. */
  Instant toLocalClock(Instant serverTime) {
    return answer()
        .map(state -> serverTime.plus(Duration.between(state.serverClock(), at)))
        .orElse(serverTime);
  }

  /** Returns a copy with the given state. */
  Observation withState(ServerState state) {
    return new Observation(node, instance, at, atNanos, new ProbeResult.Answered(state));
  }
}
