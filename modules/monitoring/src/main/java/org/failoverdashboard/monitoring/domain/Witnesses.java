package org.failoverdashboard.monitoring.domain;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Collectors;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations;
import org.failoverdashboard.monitoring.api.observations.FailureKind.Meaning;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.monitoring.api.observations.Observation;
import org.failoverdashboard.monitoring.api.observations.ProbeResult;
import org.failoverdashboard.monitoring.api.observations.ServerState;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.network.HostPort;
import org.jspecify.annotations.Nullable;

/**
 * The standbys as witnesses for a primary that this observer cannot use; pure functions.
 *
 * <p>A standby that streams from another standby bears no witness: what it hears does not come from
 * the primary.
 */
public final class Witnesses {
  /**
   * A standby that streamed so shortly before the primary was lost may have lost it for the same
   * reason: longer than a receiver waits before it connects again, which is 5 s by default.
   */
  private static final Duration LATELY = Duration.ofSeconds(10);

  private Witnesses() {}

  /**
   * The standbys that answer, and streamed from the primary when it was last usable. One that was
   * disconnected long before, or was cut, says nothing about the primary by not streaming.
   */
  static List<NodeObservations> answering(ClusterObservations seen) {
    OptionalLong lostNanos = seen.primary().map(Witnesses::lastUsable).orElse(OptionalLong.empty());
    return seen.others().stream()
        .filter(node -> node.current().filter(ServerState::hasUpstream).isPresent())
        .filter(node -> lostNanos.isEmpty() || streamedUntil(node, lostNanos.getAsLong()))
        .filter(node -> !hearsAnotherStandby(seen, node))
        .toList();
  }

  /**
   * An observer that stood still finds the loss late, and has not looked at the standbys either. To
   * a primary that was back for a moment only they had no time to connect again.
   */
  private static OptionalLong lastUsable(NodeObservations primary) {
    Observation last = primary.lastAnswer();
    if (last == null || primary.unusableSince().isEmpty()) {
      return primary.unusableSince();
    }
    NodeObservations.Comeback comeback = primary.comeback();
    return OptionalLong.of(
        comeback != null && comeback.isRecent(last.atNanos())
            ? comeback.beforeNanos()
            : last.atNanos());
  }

  private static boolean streamedUntil(NodeObservations node, long lostNanos) {
    return node.streamedSince(lostNanos - LATELY.toNanos());
  }

  static boolean connects(NodeObservations node) {
    return node.current()
        .map(ServerState::receiver)
        .filter(ServerState.Receiver::isConnecting)
        .isPresent();
  }

  static boolean streams(NodeObservations node) {
    return node.current()
        .map(ServerState::receiver)
        .filter(ServerState.Receiver::streaming)
        .isPresent();
  }

  /**
   * The standbys that claim to stream from a primary which this observer cannot use, while for half
   * the silence limit no message has reached them: a silent network looks the same to them as an
   * idle primary, until they ask it for a sign of life.
   *
   * <p>A primary that closes its connections closes theirs, too: whoever has not been looked at
   * since then most likely has the answer already, and is needed for other things.
   */
  public static List<Node> worthAsking(ClusterObservations seen, long nowNanos) {
    NodeObservations primary = seen.primary().orElse(null);
    if (seen.cluster().paused() || primary == null || !mayBeDead(primary)) {
      return List.of();
    }
    Duration quiet = seen.cluster().policy().silenceLimit().dividedBy(2);
    return answering(seen).stream()
        .filter(node -> streams(node) && !node.node().maintenance())
        .filter(node -> !failedAs(primary, Meaning.DEAD_AT_ONCE) || lookedAtSince(primary, node))
        .filter(node -> !node.heardSince(nowNanos - quiet.toNanos()))
        .map(NodeObservations::node)
        .toList();
  }

  private static boolean mayBeDead(NodeObservations primary) {
    return failedAs(primary, Meaning.DEAD_AT_ONCE) || failedAs(primary, Meaning.DEAD_AFTER_SILENCE);
  }

  private static boolean lookedAtSince(NodeObservations primary, NodeObservations standby) {
    OptionalLong lost = primary.unusableSince();
    return lost.isPresent() && standby.answeredSince(lost.getAsLong());
  }

  private static boolean failedAs(NodeObservations primary, Meaning meaning) {
    return primary
        .failure()
        .map(ProbeResult.Failed::kind)
        .filter(kind -> kind.meaning() == meaning)
        .isPresent();
  }

  /**
   * Whom it streams from is known from those that send to it: the address is whatever its own
   * {@code primary_conninfo} says (PostgreSQL manual, 27.2.6, {@code sender_host}), and may name a
   * host otherwise than the inventory. Others' addresses are compared only where no sender tells.
   */
  private static boolean hearsAnotherStandby(ClusterObservations seen, NodeObservations node) {
    HostPort from = upstream(node);
    if (from != null && seen.primary().filter(primary -> isAt(primary, from)).isPresent()) {
      return false;
    }
    boolean stayed = streamedAtLastAnswer(seen, node);
    Set<NodeObservations> bearers = bearersThen(seen, node.receiverName());
    if (stayed && bearers.size() > 1) {
      return seen.nameOf(node, bearers)
          .cascades(node)
          .orElseGet(() -> from != null && seen.others().stream().anyMatch(it -> isAt(it, from)));
    }
    boolean listed = !seen.sendersTo(node).isEmpty();
    if (listed && stayed) {
      return false;
    }
    return seen.others().stream()
            .anyMatch(other -> seen.sends(other, node) || seen.sentLast(other, node))
        || (stayed && everyReceiverIsKnown(seen))
        || (from != null && seen.others().stream().anyMatch(other -> isAt(other, from)));
  }

  private static boolean isAt(NodeObservations node, HostPort address) {
    return node.node().replicationAddress().equals(address);
  }

  /** Whether its stream of then, whoever sent it, is the one of now. */
  private static boolean streamedAtLastAnswer(ClusterObservations seen, NodeObservations node) {
    return seen.primary()
        .filter(primary -> primary.lastKnown().filter(state -> !state.inRecovery()).isPresent())
        .map(NodeObservations::lastAnswer)
        .filter(answer -> node.streamedAt(answer.atNanos()))
        .isPresent();
  }

  /** The standbys that streamed under that name about when the primary answered last. */
  private static Set<NodeObservations> bearersThen(ClusterObservations seen, String name) {
    Observation last = seen.primary().map(NodeObservations::lastAnswer).orElse(null);
    return last == null
        ? Set.of()
        : seen.reportingAs(name).stream()
            .filter(node -> streamedUntil(node, last.atNanos()))
            .collect(Collectors.toSet());
  }

  /**
   * Whether the primary, when it answered last, had receivers, and all of them are nodes known by
   * their names: then whoever is not among them has another sender.
   */
  private static boolean everyReceiverIsKnown(ClusterObservations seen) {
    List<ServerState.Sender> senders =
        seen.primary().flatMap(NodeObservations::lastKnown).map(ServerState::senders).orElseThrow();
    return !senders.isEmpty()
        && senders.stream().allMatch(to -> seen.reportingAs(to.name()).size() == 1);
  }

  private static @Nullable HostPort upstream(NodeObservations node) {
    Optional<HostPort> now =
        node.current().map(ServerState::receiver).map(ServerState.Receiver::from);
    return now.orElse(node.lastHeard() == null ? null : node.lastHeard().from());
  }
}
