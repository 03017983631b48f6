package org.failoverdashboard.monitoring.api.observations;

import java.time.Duration;
import java.util.Optional;
import org.failoverdashboard.common.network.HostPort;
import org.jspecify.annotations.Nullable;

/**
 * The last replication message that a standby received.
 *
 * @param atNanos when it arrived, on this instance's monotonic clock. Never earlier than the true
 *     time, so that an outage is not overstated: the standby's clock may jump, so a new message's
 *     age is capped at the time since the previous probe
 * @param from the standby's upstream address; null if it is not reported
 */
public record LastWalMessage(long atNanos, @Nullable HostPort from) {

  /** Extracts the last message from a probe; empty without a WAL receiver or a new message. */
  static Optional<LastWalMessage> extractFrom(
      Observation observation, @Nullable Observation before) {
    return observation.answer().flatMap(state -> extractFrom(observation, state, before));
  }

  private static Optional<LastWalMessage> extractFrom(
      Observation observation, ServerState state, @Nullable Observation before) {
    ServerState.Receiver receiver = state.receiver();
    if (receiver == null || receiver.lastMessageAge() == null) {
      return Optional.empty();
    }
    long responseNanos = observation.atNanos() + state.roundTrip().toNanos();
    ServerState.Receiver previousReceiver = before == null ? null : receiver(before);
    if (before == null || previousReceiver == null) {
      return Optional.of(new LastWalMessage(responseNanos - ageNanos(receiver), receiver.from()));
    }
    if (previousReceiver.lastMessageAt() != null
        && previousReceiver.lastMessageAt().equals(receiver.lastMessageAt())) {
      return Optional.empty();
    }
    long elapsedNanos = Math.max(0, responseNanos - before.atNanos());
    return Optional.of(
        new LastWalMessage(
            responseNanos - Math.min(elapsedNanos, ageNanos(receiver)), receiver.from()));
  }

  private static long ageNanos(ServerState.Receiver receiver) {
    Duration messageAge = receiver.lastMessageAge();
    return messageAge == null || messageAge.isNegative() ? 0 : messageAge.toNanos();
  }

  private static ServerState.@Nullable Receiver receiver(Observation observation) {
    return observation.answer().map(ServerState::receiver).orElse(null);
  }
}
