package org.failoverdashboard.monitoring.api.observations;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Collectors;
import org.failoverdashboard.common.network.HostPort;
import org.failoverdashboard.monitoring.api.observations.FailureKind.Meaning;
import org.failoverdashboard.regions.api.inventory.Node;
import org.jspecify.annotations.Nullable;

/**
 * Selects the standbys that can confirm the failure of a primary, as pure functions.
 *
 * <p>A cascading standby is not a witness, because its messages do not come from the primary.
 */
public final class WitnessSelector {
  /**
   * A standby that disconnected this shortly before the failure may have done so for the same
   * reason. The window exceeds the default reconnect interval of 5 s.
   */
  private static final Duration RECENT_STREAMING_WINDOW = Duration.ofSeconds(10);

  /** A working WAL receiver notices within milliseconds that its sender has exited. */
  private static final Duration STUCK_AFTER_EXIT = Duration.ofSeconds(5);

  /** The default {@code wal_receiver_timeout}, after which a working receiver disconnects. */
  private static final Duration STUCK_AFTER_TIMEOUT = Duration.ofSeconds(60);

  private WitnessSelector() {}

  /**
   * Returns how long the standbys would delay the confirmation, if the primary failed now; empty if
   * none could confirm it. A standby in maintenance is not asked for a keepalive, so it notices a
   * lost host only at its own timeout.
   */
  public static Optional<Duration> confirmationDelay(
      ClusterObservations observations, long nowNanos) {
    NodeObservations primary = observations.primary().orElse(null);
    if (primary == null
        || primary.failure().filter(it -> it.kind() == FailureKind.DATA_MISSING).isPresent()) {
      return Optional.of(Duration.ZERO);
    }
    List<NodeObservations> nodes =
        observations.nodes().stream()
            .map(it ->
                it.node().equals(primary.node()) && it.unusableSince().isEmpty()
                    ? it.lost(nowNanos)
                    : it)
            .toList();
    boolean hostLost = primary.latest() == null;
    return respondingWitnesses(new ClusterObservations(observations.cluster(), nodes)).stream()
        .map(it ->
            hostLost && it.node().maintenance() && isStreaming(it)
                ? STUCK_AFTER_TIMEOUT
                : Duration.ZERO)
        .max(Duration::compareTo);
  }

  /**
   * Returns the responding standbys that were streaming from the primary when it was last
   * available. One that was detached or disconnected long before provides no evidence.
   */
  public static List<NodeObservations> respondingWitnesses(ClusterObservations observations) {
    OptionalLong lostNanos =
        observations.primary().map(WitnessSelector::lastUsableNanos).orElse(OptionalLong.empty());
    List<NodeObservations> directStandbys =
        observations.others().stream()
            .filter(node -> node.current().filter(ServerState::hasUpstream).isPresent())
            .filter(node -> lostNanos.isEmpty() || streamedUntil(node, lostNanos.getAsLong()))
            .filter(node -> !isCascading(observations, node))
            .toList();
    return directStandbys.stream().allMatch(WitnessSelector::isStreaming)
        ? directStandbys
        : directStandbys.stream().filter(node -> !hasStuckReceiver(observations, node)).toList();
  }

  /**
   * Whether a standby reports streaming but has long received nothing from the lost primary, as
   * with a frozen disk. Such a standby must not overrule others that have lost their stream.
   */
  private static boolean hasStuckReceiver(
      ClusterObservations observations, NodeObservations standby) {
    NodeObservations primary =
        observations.primary().filter(WitnessSelector::mayBeDead).orElse(null);
    Observation probe = standby.lastAnswer();
    if (primary == null || probe == null || !isStreaming(standby)) {
      return false;
    }
    boolean keepalivesRequested = !observations.cluster().paused() && !standby.node().maintenance();
    Duration limit =
        keepalivesRequested && failedAs(primary, Meaning.DEAD_AT_ONCE)
            ? STUCK_AFTER_EXIT
            : STUCK_AFTER_TIMEOUT;
    long thresholdNanos =
        probe.atNanos() - limit.plus(observations.cluster().policy().silenceLimit()).toNanos();
    return thresholdNanos - primary.unusableSince().orElseThrow() >= 0
        && !standby.receivedMessageSince(thresholdNanos);
  }

  /**
   * Uses the last response, because a stalled instance detects the failure late. A brief return of
   * the primary is ignored, because the standbys had no time to reconnect.
   */
  private static OptionalLong lastUsableNanos(NodeObservations primary) {
    Observation last = primary.lastAnswer();
    if (last == null || primary.unusableSince().isEmpty()) {
      return primary.unusableSince();
    }
    NodeObservations.OutageEnd outageEnd = primary.comeback();
    return OptionalLong.of(
        outageEnd != null && outageEnd.isRecent(last.atNanos())
            ? outageEnd.beforeNanos()
            : last.atNanos());
  }

  private static boolean streamedUntil(NodeObservations node, long lostNanos) {
    return node.streamedSince(lostNanos - RECENT_STREAMING_WINDOW.toNanos());
  }

  public static boolean isConnecting(NodeObservations node) {
    return node.current()
        .map(ServerState::receiver)
        .filter(ServerState.Receiver::isConnecting)
        .isPresent();
  }

  public static boolean isStreaming(NodeObservations node) {
    return node.current()
        .map(ServerState::receiver)
        .filter(ServerState.Receiver::streaming)
        .isPresent();
  }

  /**
   * Returns the standbys that should request a keepalive from the unreachable primary: those that
   * report streaming but have had no message for half the unresponsive timeout. To them, a network
   * failure looks like an idle primary.
   *
   * <p>If the primary closed its connections, a standby is probed first, because it has probably
   * noticed already.
   */
  public static List<Node> needingKeepalive(ClusterObservations observations, long nowNanos) {
    NodeObservations primary = observations.primary().orElse(null);
    if (observations.cluster().paused() || primary == null || !mayBeDead(primary)) {
      return List.of();
    }
    Duration quietPeriod = observations.cluster().policy().silenceLimit().dividedBy(2);
    return respondingWitnesses(observations).stream()
        .filter(node -> isStreaming(node) && !node.node().maintenance())
        .filter(node -> !failedAs(primary, Meaning.DEAD_AT_ONCE) || probedSince(primary, node))
        .filter(node -> !node.receivedMessageSince(nowNanos - quietPeriod.toNanos()))
        .map(NodeObservations::node)
        .toList();
  }

  private static boolean mayBeDead(NodeObservations primary) {
    return failedAs(primary, Meaning.DEAD_AT_ONCE) || failedAs(primary, Meaning.DEAD_AFTER_SILENCE);
  }

  private static boolean probedSince(NodeObservations primary, NodeObservations standby) {
    OptionalLong primaryLostNanos = primary.unusableSince();
    return primaryLostNanos.isPresent() && standby.respondedSince(primaryLostNanos.getAsLong());
  }

  private static boolean failedAs(NodeObservations primary, Meaning meaning) {
    return primary
        .failure()
        .map(ProbeResult.Failed::kind)
        .filter(kind -> kind.meaning() == meaning)
        .isPresent();
  }

  /**
   * Identifies the upstream from the senders' lists where possible. A standby's {@code sender_host}
   * comes from its {@code primary_conninfo} (PostgreSQL manual, 27.2.6) and may differ from the
   * inventory address.
   */
  private static boolean isCascading(ClusterObservations observations, NodeObservations node) {
    HostPort upstreamAddress = upstreamAddress(node);
    if (upstreamAddress != null
        && observations
            .primary()
            .filter(primary -> hasReplicationAddress(primary, upstreamAddress))
            .isPresent()) {
      return false;
    }
    boolean sameUpstream = streamedAtLastResponse(observations, node);
    Set<NodeObservations> nodesWithName = nodesUsingName(observations, node.receiverName());
    if (sameUpstream && nodesWithName.size() > 1) {
      return observations
          .nameOf(node, nodesWithName)
          .cascades(node)
          .orElseGet(() ->
              upstreamAddress != null
                  && observations.others().stream()
                      .anyMatch(it -> hasReplicationAddress(it, upstreamAddress)));
    }
    boolean listedAsReceiver = !observations.sendersTo(node).isEmpty();
    if (listedAsReceiver && sameUpstream) {
      return false;
    }
    return observations.others().stream()
            .anyMatch(
                other -> observations.sends(other, node) || observations.sentLast(other, node))
        || (sameUpstream && everyReceiverIsKnown(observations))
        || (upstreamAddress != null
            && observations.others().stream()
                .anyMatch(other -> hasReplicationAddress(other, upstreamAddress)));
  }

  private static boolean hasReplicationAddress(NodeObservations node, HostPort address) {
    return node.node().replicationAddress().equals(address);
  }

  /** Whether the standby has kept the same upstream since the primary's last response. */
  private static boolean streamedAtLastResponse(
      ClusterObservations observations, NodeObservations node) {
    return observations
        .primary()
        .filter(primary -> primary.lastKnown().filter(state -> !state.inRecovery()).isPresent())
        .map(NodeObservations::lastAnswer)
        .filter(response -> node.streamedAt(response.atNanos()))
        .isPresent();
  }

  /** Returns the standbys that used the name around the primary's last response. */
  private static Set<NodeObservations> nodesUsingName(
      ClusterObservations observations, String name) {
    Observation last = observations.primary().map(NodeObservations::lastAnswer).orElse(null);
    return last == null
        ? Set.of()
        : observations.nodesWithApplicationName(name).stream()
            .filter(node -> streamedUntil(node, last.atNanos()))
            .collect(Collectors.toSet());
  }

  /**
   * Whether the primary last had receivers and each matches exactly one node. Any other streaming
   * standby must then be cascading.
   */
  private static boolean everyReceiverIsKnown(ClusterObservations observations) {
    List<ServerState.Sender> senders =
        observations
            .primary()
            .flatMap(NodeObservations::lastKnown)
            .map(ServerState::sendersWithoutGate)
            .orElseThrow();
    return !senders.isEmpty()
        && senders.stream()
            .allMatch(to -> observations.nodesWithApplicationName(to.name()).size() == 1);
  }

  private static @Nullable HostPort upstreamAddress(NodeObservations node) {
    Optional<HostPort> now =
        node.current().map(ServerState::receiver).map(ServerState.Receiver::from);
    return now.orElse(node.lastHeard() == null ? null : node.lastHeard().from());
  }
}
