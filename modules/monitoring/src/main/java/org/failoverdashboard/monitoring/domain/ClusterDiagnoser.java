package org.failoverdashboard.monitoring.domain;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.failoverdashboard.common.network.HostPort;
import org.failoverdashboard.common.text.UnitFormat;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.monitoring.api.observations.Diagnosis.Kind;
import org.failoverdashboard.monitoring.api.observations.FailureKind;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.monitoring.api.observations.ProbeResult;
import org.failoverdashboard.monitoring.api.observations.ServerState;
import org.failoverdashboard.monitoring.api.observations.SuccessorDetector;
import org.jspecify.annotations.Nullable;

/**
 * Derives a cluster's diagnosis from its observations, as a pure function.
 *
 * <p>Invariant: the result is never {@link Kind#PRIMARY_DEAD} while a responding standby still
 * streams from the primary, or if no standby has responded since the failure, because this instance
 * may be isolated. An unresponsive primary is dead only after no standby has heard from it for the
 * silence limit. The exception is a primary that responds and lacks data: the response shows that
 * this instance is not isolated.
 */
public final class ClusterDiagnoser {
  /**
   * A server that has just returned an error is running. On a busy host, its next response can take
   * seconds during startup, crash recovery or connection exhaustion.
   */
  private static final Duration AFTER_AN_ERROR = Duration.ofSeconds(5);

  private ClusterDiagnoser() {}

  /** An unresponsive successor keeps its role, because the former primary lacks its commits. */
  private static final String SILENT_SUCCESSOR =
      " but is not responding, so clients are not routed to any node; start it, or"
          + " discard its newer commits by adopting %s as the primary (resume a paused"
          + " cluster first)";

  /**
   * @param nowNanos the monotonic clock of the instance that made the observations
   */
  public static Diagnosis diagnose(ClusterObservations seen, long nowNanos) {
    NodeObservations primary = seen.primary().orElse(null);
    if (primary == null) {
      return withoutPublishedPrimary(seen);
    }
    List<NodeObservations> strays = SuccessorDetector.otherWritableNodes(seen);
    String name = primary.node().name();
    Diagnosis diagnosis =
        primary.acceptsWrites() && !strays.isEmpty()
            ? of(Kind.TWO_PRIMARIES, null, multipleWritersEvidence(seen, primary, strays, nowNanos))
            : published(seen, primary, nowNanos);
    NodeObservations successor =
        SuccessorDetector.of(seen, diagnosis.kind(), nowNanos).orElse(null);
    if (strays.isEmpty() && (successor == null || !primary.acceptsWrites())) {
      return diagnosis;
    }
    String beside =
        successor == null
            ? SuccessorDetector.whyNoSuccessor(seen)
            : "; %s has replaced %s as the primary".formatted(successor.node().name(), name)
                + (strays.isEmpty() ? SILENT_SUCCESSOR.formatted(name) : "");
    return new Diagnosis(diagnosis.kind(), diagnosis.primary(), diagnosis.evidence() + beside);
  }

  /** Also reports a stall, because the promoted standby may be the one that commits wait for. */
  private static String multipleWritersEvidence(
      ClusterObservations seen,
      NodeObservations primary,
      List<NodeObservations> strays,
      long nowNanos) {
    return "multiple nodes accept writes: %s, %s%s"
        .formatted(
            primary.node().name(),
            names(strays),
            WriteStallDetector.of(seen, primary, nowNanos)
                .map(stall -> "; " + stall.evidence())
                .orElse(""));
  }

  private static Diagnosis published(
      ClusterObservations seen, NodeObservations primary, long nowNanos) {
    if (primary.stale(seen.staleAfter(), nowNanos)) {
      return of(
          Kind.UNKNOWN, primary, "the last probe of " + primary.node().name() + " is too old");
    }
    return primary
        .current()
        .map(state -> answering(seen, primary, state, nowNanos))
        .orElseGet(() -> unusable(seen, primary, nowNanos));
  }

  private static Diagnosis withoutPublishedPrimary(ClusterObservations seen) {
    List<NodeObservations> writable = SuccessorDetector.otherWritableNodes(seen);
    if (writable.size() > 1) {
      return of(Kind.TWO_PRIMARIES, null, "multiple nodes accept writes: " + names(writable));
    }
    if (writable.size() == 1) {
      NodeObservations only = writable.getFirst();
      return of(
          Kind.NO_PRIMARY,
          only,
          only.node().name() + " accepts writes but is not yet published as the primary");
    }
    NodeObservations follower = followerOfOthers(seen).orElse(null);
    if (follower != null) {
      return of(
          Kind.FOLLOWING,
          null,
          "replicating from a server outside this cluster: %s streams from %s"
              .formatted(follower.node().name(), address(follower)));
    }
    boolean anyAnswer = seen.nodes().stream().anyMatch(node -> node.current().isPresent());
    return anyAnswer
        ? of(Kind.NO_PRIMARY, null, "no node accepts writes")
        : of(Kind.UNKNOWN, null, "no node has responded yet");
  }

  /**
   * Finds the node with an external upstream if all nodes are standbys, as in a Patroni standby
   * cluster.
   */
  private static Optional<NodeObservations> followerOfOthers(ClusterObservations seen) {
    boolean standbys =
        seen.nodes().stream()
            .allMatch(node -> node.lastKnown().filter(ServerState::inRecovery).isPresent());
    return seen.nodes().stream()
        .filter(node -> standbys && WitnessSelector.streams(node))
        .filter(node -> address(node) != null)
        .filter(node -> seen.nodes().stream().noneMatch(it -> isAt(it, address(node))))
        .filter(node -> seen.nodes().stream().noneMatch(it -> seen.sends(it, node)))
        .findFirst();
  }

  private static @Nullable HostPort address(NodeObservations standby) {
    return standby
        .current()
        .map(ServerState::receiver)
        .map(ServerState.Receiver::from)
        .orElse(null);
  }

  private static boolean isAt(NodeObservations node, @Nullable HostPort address) {
    return node.node().replicationAddress().equals(address)
        || node.node().address().equals(address);
  }

  private static Diagnosis answering(
      ClusterObservations seen, NodeObservations primary, ServerState state, long nowNanos) {
    String name = primary.node().name();
    if (state.inRecovery()) {
      return of(Kind.NO_PRIMARY, primary, name + " is the published primary but is in recovery");
    }
    if (state.readOnly()) {
      return of(Kind.NO_PRIMARY, primary, name + " is the published primary but is read-only");
    }
    WriteStallDetector.Stall stall = WriteStallDetector.of(seen, primary, nowNanos).orElse(null);
    if (stall != null) {
      return of(stall.kind(), primary, stall.evidence());
    }
    List<NodeObservations> atLarge =
        seen.others().stream()
            .filter(node -> SuccessorDetector.mayAcceptWrites(seen, node))
            .toList();
    if (!atLarge.isEmpty()) {
      return of(Kind.TWO_PRIMARIES, primary, unfencedPrimaryEvidence(name, atLarge));
    }
    List<NodeObservations> missing =
        seen.others().stream().filter(node -> !WitnessSelector.streams(node)).toList();
    if (!missing.isEmpty()) {
      return of(Kind.DEGRADED, primary, "not streaming: " + names(missing));
    }
    String standbys =
        seen.others().isEmpty() ? " and has no standby" : ", and all standbys are streaming";
    return of(Kind.HEALTHY, primary, name + " accepts writes" + standbys);
  }

  private static String unfencedPrimaryEvidence(String primary, List<NodeObservations> atLarge) {
    return atLarge.stream()
        .map(node ->
            "former primary %s is running again but %s; it may be accepting writes alongside %s (split brain); stop PostgreSQL on its host, or let Failover Dashboard connect and fence it"
                .formatted(
                    node.node().name(),
                    node.failure().map(failed -> failed.kind().description()).orElse(""),
                    primary))
        .collect(Collectors.joining("; "));
  }

  private static Diagnosis unusable(
      ClusterObservations seen, NodeObservations primary, long nowNanos) {
    ProbeResult.Failed failure = primary.failure().orElse(null);
    if (failure == null || primary.unusableSinceNanos() == null) {
      return of(Kind.UNKNOWN, primary, primary.node().name() + " has not been probed yet");
    }
    if (failure.kind() == FailureKind.DATA_REPLACED) {
      return of(
          Kind.NO_PRIMARY,
          primary,
          "%s %s; choose which data to keep: rebuild a standby to keep that of %s, or fail over to discard it"
              .formatted(primary.node().name(), failure.detail(), primary.node().name()));
    }
    if (failure.kind() == FailureKind.DATA_MISSING) {
      // No witness is needed: another postmaster has taken the primary's address.
      return of(Kind.PRIMARY_DEAD, primary, primary.node().name() + " " + failure.detail());
    }
    String what = primary.node().name() + " " + failure.kind().description();
    return switch (failure.kind().meaning()) {
      case ALIVE -> of(Kind.PRIMARY_REJECTING, primary, what);
      case UNKNOWN -> of(Kind.PRIMARY_SUSPECTED, primary, what);
      case DEAD_AT_ONCE -> refused(seen, primary, what, nowNanos);
      case DEAD_AFTER_SILENCE -> unresponsive(seen, primary, what, nowNanos);
    };
  }

  /**
   * Standbys may notice a failure slightly later than this instance, so one that is still streaming
   * is probed again until the silence limit.
   */
  private static Diagnosis refused(
      ClusterObservations seen, NodeObservations primary, String what, long nowNanos) {
    Diagnosis said = evaluateWitnesses(seen, primary, what, List.of());
    long limit = seen.cluster().policy().silenceLimit().toNanos();
    if (said.kind() == Kind.PRIMARY_DEAD && closesAfterAnswering(primary, nowNanos - limit)) {
      return of(
          Kind.PRIMARY_SUSPECTED, primary, what + "; it responded a moment ago, checking again");
    }
    if (nowNanos - primary.unusableSince().orElse(nowNanos) >= limit) {
      return said;
    }
    if (said.kind() == Kind.PRIMARY_UNREACHABLE) {
      return of(Kind.PRIMARY_SUSPECTED, primary, said.evidence() + "; checking again");
    }
    List<NodeObservations> connecting =
        WitnessSelector.responding(seen).stream().filter(WitnessSelector::connects).toList();
    return connecting.isEmpty()
        ? said
        : of(
            Kind.PRIMARY_SUSPECTED,
            primary,
            what + "; standbys trying to reconnect: " + names(connecting));
  }

  /**
   * A server that restarts after a crash closes new connections without an error message. Shortly
   * after a response, a closed connection is therefore weak evidence, unlike a closed port.
   */
  private static boolean closesAfterAnswering(NodeObservations primary, long lately) {
    return primary.rejectedSince(lately)
        && primary.failure().filter(failed -> failed.kind() == FailureKind.RESET).isPresent();
  }

  private static Diagnosis unresponsive(
      ClusterObservations seen, NodeObservations primary, String what, long nowNanos) {
    Duration silence = Duration.ofNanos(nowNanos - primary.unusableSince().orElse(nowNanos));
    Duration limit = seen.cluster().policy().silenceLimit();
    if (silence.compareTo(limit) < 0) {
      String waited =
          " (for " + UnitFormat.time(silence) + "; the timeout is " + UnitFormat.time(limit) + ")";
      return of(Kind.PRIMARY_SUSPECTED, primary, what + waited);
    }
    if (primary.rejectedSince(nowNanos - AFTER_AN_ERROR.toNanos())) {
      return of(
          Kind.PRIMARY_SUSPECTED,
          primary,
          what + "; it returned an error a moment ago, so it may still be running");
    }
    List<NodeObservations> heardLately =
        WitnessSelector.responding(seen).stream()
            .filter(node -> node.receivedMessageSince(nowNanos - limit.toNanos()))
            .toList();
    return evaluateWitnesses(
        seen, primary, what + " (for " + UnitFormat.time(silence) + ")", heardLately);
  }

  /**
   * Evaluates the witnesses: the standbys that responded after the primary failed.
   *
   * @param heardLately those that heard from the primary too recently to confirm a failure
   */
  private static Diagnosis evaluateWitnesses(
      ClusterObservations seen,
      NodeObservations primary,
      String what,
      List<NodeObservations> heardLately) {
    List<NodeObservations> witnesses = WitnessSelector.responding(seen);
    if (witnesses.isEmpty()) {
      return of(
          Kind.PRIMARY_SUSPECTED,
          primary,
          what
              + "; the failure cannot be confirmed, because no reachable standby was"
              + " streaming from it");
    }
    long since = primary.unusableSince().orElseThrow();
    List<NodeObservations> unasked =
        witnesses.stream().filter(node -> !node.respondedSince(since)).toList();
    if (!unasked.isEmpty()) {
      return of(
          Kind.PRIMARY_SUSPECTED,
          primary,
          what + "; waiting for confirmation from " + names(unasked));
    }
    List<NodeObservations> hearing = witnesses.stream().filter(WitnessSelector::streams).toList();
    if (!hearing.isEmpty()) {
      return of(
          Kind.PRIMARY_UNREACHABLE,
          primary,
          what + "; it is still replicating to " + names(hearing));
    }
    return heardLately.isEmpty()
        ? of(Kind.PRIMARY_DEAD, primary, what + "; the failure is confirmed by " + names(witnesses))
        : of(
            Kind.PRIMARY_SUSPECTED,
            primary,
            what + "; a moment ago it was still replicating to " + names(heardLately));
  }

  private static String names(List<NodeObservations> nodes) {
    return String.join(", ", nodes.stream().map(node -> node.node().name()).toList());
  }

  private static Diagnosis of(Kind kind, @Nullable NodeObservations primary, String evidence) {
    return new Diagnosis(kind, primary == null ? null : primary.node().id(), evidence);
  }
}
