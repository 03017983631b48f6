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
import org.failoverdashboard.monitoring.api.observations.ReturnedPrimaries;
import org.failoverdashboard.monitoring.api.observations.ServerState;
import org.failoverdashboard.monitoring.api.observations.SuccessorDetector;
import org.failoverdashboard.monitoring.api.observations.WitnessSelector;
import org.jspecify.annotations.Nullable;

/**
 * Derives a cluster's diagnosis from its observations, as a pure function.
 *
 * <p>Invariant: the result is never {@link Kind#PRIMARY_DEAD} while a responding standby still
 * streams from the primary, or if no standby has responded since the failure, because this instance
 * may be isolated. An unresponsive primary is dead only after no standby has heard from it for the
 * unresponsive timeout. The exception is a primary that responds and lacks data: the response shows
 * that this instance is not isolated.
 */
public final class ClusterDiagnoser {
  /**
   * A server that has just returned an error is running. On a busy host, its next response can take
   * seconds during startup, crash recovery or connection exhaustion.
   */
  private static final Duration GRACE_AFTER_ERROR = Duration.ofSeconds(5);

  private ClusterDiagnoser() {}

  /** An unresponsive successor keeps its role, because the former primary lacks its commits. */
  private static final String SILENT_SUCCESSOR_SUFFIX =
      " but is not responding, so clients are not routed to any node; start it, or"
          + " discard its newer commits by adopting %s as the primary (resume a paused"
          + " cluster first)";

  /**
   * @param nowNanos the monotonic clock of the instance that made the observations
   */
  public static Diagnosis diagnose(ClusterObservations observations, long nowNanos) {
    NodeObservations primary = observations.primary().orElse(null);
    if (primary == null) {
      return diagnoseWithoutPrimary(observations);
    }
    List<NodeObservations> otherWriters = SuccessorDetector.otherWritableNodes(observations);
    String primaryName = primary.node().name();
    if (!otherWriters.isEmpty() && ReturnedPrimaries.onlyAwaitFencing(observations)) {
      return createDiagnosis(
          Kind.TWO_PRIMARIES,
          null,
          "%s returned as a primary and is not fenced yet; it has no synchronous standby, so it cannot acknowledge commits; keep %s as the primary"
              .formatted(joinNames(otherWriters), primaryName));
    }
    Diagnosis diagnosis =
        primary.acceptsWrites() && !otherWriters.isEmpty()
            ? createDiagnosis(
                Kind.TWO_PRIMARIES,
                null,
                multipleWritersEvidence(observations, primary, otherWriters, nowNanos))
            : diagnosePublishedPrimary(observations, primary, nowNanos);
    NodeObservations successor =
        SuccessorDetector.of(observations, diagnosis.kind(), nowNanos).orElse(null);
    if (otherWriters.isEmpty() && (successor == null || !primary.acceptsWrites())) {
      return diagnosis;
    }
    String successorNote =
        successor == null
            ? SuccessorDetector.whyNoSuccessor(observations)
            : "; %s has replaced %s as the primary".formatted(successor.node().name(), primaryName)
                + (otherWriters.isEmpty() ? SILENT_SUCCESSOR_SUFFIX.formatted(primaryName) : "");
    return new Diagnosis(
        diagnosis.kind(), diagnosis.primary(), diagnosis.evidence() + successorNote);
  }

  /** Also reports a stall, because the promoted standby may be the one that commits wait for. */
  private static String multipleWritersEvidence(
      ClusterObservations observations,
      NodeObservations primary,
      List<NodeObservations> otherWriters,
      long nowNanos) {
    return "multiple nodes accept writes: %s, %s%s"
        .formatted(
            primary.node().name(),
            joinNames(otherWriters),
            WriteStallDetector.of(observations, primary, nowNanos)
                .map(stall -> "; " + stall.evidence())
                .orElse(""));
  }

  private static Diagnosis diagnosePublishedPrimary(
      ClusterObservations observations, NodeObservations primary, long nowNanos) {
    if (primary.stale(observations.staleAfter(), nowNanos)) {
      return createDiagnosis(
          Kind.UNKNOWN, primary, "the last probe of " + primary.node().name() + " is too old");
    }
    return primary
        .current()
        .map(state -> diagnoseResponding(observations, primary, state, nowNanos))
        .orElseGet(() -> diagnoseUnusable(observations, primary, nowNanos));
  }

  private static Diagnosis diagnoseWithoutPrimary(ClusterObservations observations) {
    List<NodeObservations> writableNodes = SuccessorDetector.otherWritableNodes(observations);
    if (writableNodes.size() > 1) {
      return createDiagnosis(
          Kind.TWO_PRIMARIES, null, "multiple nodes accept writes: " + joinNames(writableNodes));
    }
    if (writableNodes.size() == 1) {
      NodeObservations soleWriter = writableNodes.getFirst();
      return createDiagnosis(
          Kind.NO_PRIMARY,
          soleWriter,
          soleWriter.node().name() + " accepts writes but is not yet published as the primary");
    }
    NodeObservations follower = findExternalFollower(observations).orElse(null);
    if (follower != null) {
      return createDiagnosis(
          Kind.FOLLOWING,
          null,
          "replicating from a server outside this cluster: %s streams from %s"
              .formatted(follower.node().name(), upstreamAddress(follower)));
    }
    boolean anyResponding =
        observations.nodes().stream().anyMatch(node -> node.current().isPresent());
    return anyResponding
        ? createDiagnosis(Kind.NO_PRIMARY, null, "no node accepts writes")
        : createDiagnosis(Kind.UNKNOWN, null, "no node has responded yet");
  }

  /**
   * Finds the node with an external upstream if all nodes are standbys, as in a Patroni standby
   * cluster.
   */
  private static Optional<NodeObservations> findExternalFollower(ClusterObservations observations) {
    boolean allStandbys =
        observations.nodes().stream()
            .allMatch(node -> node.lastKnown().filter(ServerState::inRecovery).isPresent());
    return observations.nodes().stream()
        .filter(node -> allStandbys && WitnessSelector.isStreaming(node))
        .filter(node -> upstreamAddress(node) != null)
        .filter(node ->
            observations.nodes().stream().noneMatch(it -> hasAddress(it, upstreamAddress(node))))
        .filter(node -> observations.nodes().stream().noneMatch(it -> observations.sends(it, node)))
        .findFirst();
  }

  private static @Nullable HostPort upstreamAddress(NodeObservations standby) {
    return standby
        .current()
        .map(ServerState::receiver)
        .map(ServerState.Receiver::from)
        .orElse(null);
  }

  private static boolean hasAddress(NodeObservations node, @Nullable HostPort address) {
    return node.node().replicationAddress().equals(address)
        || node.node().address().equals(address);
  }

  private static Diagnosis diagnoseResponding(
      ClusterObservations observations,
      NodeObservations primary,
      ServerState state,
      long nowNanos) {
    String primaryName = primary.node().name();
    if (state.inRecovery()) {
      return createDiagnosis(
          Kind.NO_PRIMARY, primary, primaryName + " is the published primary but is in recovery");
    }
    if (state.readOnly()) {
      return createDiagnosis(
          Kind.NO_PRIMARY, primary, primaryName + " is the published primary but is read-only");
    }
    String suspicion = observations.primarySuspicion().map("; "::concat).orElse("");
    WriteStallDetector.Stall stall =
        WriteStallDetector.of(observations, primary, nowNanos).orElse(null);
    if (stall != null) {
      return createDiagnosis(stall.kind(), primary, stall.evidence() + suspicion);
    }
    List<NodeObservations> unfencedPrimaries =
        observations.others().stream()
            .filter(node -> SuccessorDetector.mayAcceptWrites(observations, node))
            .toList();
    if (!unfencedPrimaries.isEmpty()) {
      return createDiagnosis(
          Kind.TWO_PRIMARIES, primary, unfencedPrimaryEvidence(primaryName, unfencedPrimaries));
    }
    List<NodeObservations> missingStandbys =
        observations.others().stream().filter(node -> !node.replicates()).toList();
    if (!missingStandbys.isEmpty()) {
      return createDiagnosis(
          Kind.DEGRADED, primary, "not streaming: " + joinNames(missingStandbys) + suspicion);
    }
    String standbysNote =
        observations.others().isEmpty()
            ? " and has no standby"
            : ", and all standbys are streaming";
    return createDiagnosis(Kind.HEALTHY, primary, primaryName + " accepts writes" + standbysNote);
  }

  private static String unfencedPrimaryEvidence(
      String primary, List<NodeObservations> unfencedPrimaries) {
    return unfencedPrimaries.stream()
        .map(node ->
            "former primary %s is running again but %s; it may be accepting writes alongside %s (split brain); stop PostgreSQL on its host, or let Failover Dashboard connect and fence it"
                .formatted(
                    node.node().name(),
                    node.failure().map(failed -> failed.kind().description()).orElse(""),
                    primary))
        .collect(Collectors.joining("; "));
  }

  private static Diagnosis diagnoseUnusable(
      ClusterObservations observations, NodeObservations primary, long nowNanos) {
    ProbeResult.Failed failure = primary.failure().orElse(null);
    if (failure == null || primary.unusableSinceNanos() == null) {
      return createDiagnosis(
          Kind.UNKNOWN, primary, primary.node().name() + " has not been probed yet");
    }
    if (failure.kind() == FailureKind.DATA_REPLACED) {
      return createDiagnosis(
          Kind.NO_PRIMARY,
          primary,
          "%s %s; choose which data to keep: rebuild a standby to keep that of %s, or fail over to discard it"
              .formatted(primary.node().name(), failure.detail(), primary.node().name()));
    }
    if (failure.kind() == FailureKind.DATA_MISSING) {
      // No witness is needed: another postmaster has taken the primary's address.
      return createDiagnosis(
          Kind.PRIMARY_DEAD, primary, primary.node().name() + " " + failure.detail());
    }
    String failureText = primary.node().name() + " " + failure.kind().description();
    return switch (failure.kind().meaning()) {
      case ALIVE -> createDiagnosis(Kind.PRIMARY_REJECTING, primary, failureText);
      case UNKNOWN -> createDiagnosis(Kind.PRIMARY_SUSPECTED, primary, failureText);
      case DEAD_AT_ONCE -> diagnoseRefused(observations, primary, failureText, nowNanos);
      case DEAD_AFTER_SILENCE -> diagnoseUnresponsive(observations, primary, failureText, nowNanos);
    };
  }

  /**
   * Standbys may notice a failure slightly later than this instance, so one that is still streaming
   * is probed again until the unresponsive timeout.
   */
  private static Diagnosis diagnoseRefused(
      ClusterObservations observations,
      NodeObservations primary,
      String description,
      long nowNanos) {
    Diagnosis witnessDiagnosis = evaluateWitnesses(observations, primary, description, List.of());
    long timeoutNanos = observations.cluster().policy().silenceLimit().toNanos();
    if (witnessDiagnosis.kind() == Kind.PRIMARY_DEAD
        && resetsAfterRecentError(primary, nowNanos - timeoutNanos)) {
      return createDiagnosis(
          Kind.PRIMARY_SUSPECTED,
          primary,
          description + "; it responded a moment ago, checking again");
    }
    if (nowNanos - primary.unusableSince().orElse(nowNanos) >= timeoutNanos) {
      return witnessDiagnosis;
    }
    if (witnessDiagnosis.kind() == Kind.PRIMARY_UNREACHABLE) {
      return createDiagnosis(
          Kind.PRIMARY_SUSPECTED, primary, witnessDiagnosis.evidence() + "; checking again");
    }
    List<NodeObservations> connectingStandbys =
        WitnessSelector.respondingWitnesses(observations).stream()
            .filter(WitnessSelector::isConnecting)
            .toList();
    return connectingStandbys.isEmpty()
        ? witnessDiagnosis
        : createDiagnosis(
            Kind.PRIMARY_SUSPECTED,
            primary,
            description + "; standbys trying to reconnect: " + joinNames(connectingStandbys));
  }

  /**
   * A server that restarts after a crash closes new connections without an error message. Shortly
   * after a response, a closed connection is therefore weak evidence, unlike a closed port.
   */
  private static boolean resetsAfterRecentError(NodeObservations primary, long sinceNanos) {
    return primary.rejectedSince(sinceNanos)
        && primary.failure().filter(failed -> failed.kind() == FailureKind.RESET).isPresent();
  }

  private static Diagnosis diagnoseUnresponsive(
      ClusterObservations observations,
      NodeObservations primary,
      String description,
      long nowNanos) {
    Duration silence = Duration.ofNanos(nowNanos - primary.unusableSince().orElse(nowNanos));
    Duration limit = observations.cluster().policy().silenceLimit();
    if (silence.compareTo(limit) < 0) {
      String timeoutNote =
          " (for " + UnitFormat.time(silence) + "; the timeout is " + UnitFormat.time(limit) + ")";
      return createDiagnosis(Kind.PRIMARY_SUSPECTED, primary, description + timeoutNote);
    }
    if (primary.rejectedSince(nowNanos - GRACE_AFTER_ERROR.toNanos())) {
      return createDiagnosis(
          Kind.PRIMARY_SUSPECTED,
          primary,
          description + "; it returned an error a moment ago, so it may still be running");
    }
    List<NodeObservations> recentReceivers =
        WitnessSelector.respondingWitnesses(observations).stream()
            .filter(node -> node.receivedMessageSince(nowNanos - limit.toNanos()))
            .toList();
    return evaluateWitnesses(
        observations,
        primary,
        description + " (for " + UnitFormat.time(silence) + ")",
        recentReceivers);
  }

  /**
   * Evaluates the witnesses: the standbys that responded after the primary failed.
   *
   * @param recentReceivers those that heard from the primary too recently to confirm a failure
   */
  private static Diagnosis evaluateWitnesses(
      ClusterObservations observations,
      NodeObservations primary,
      String description,
      List<NodeObservations> recentReceivers) {
    List<NodeObservations> witnesses = WitnessSelector.respondingWitnesses(observations);
    if (witnesses.isEmpty()) {
      return createDiagnosis(
          Kind.PRIMARY_SUSPECTED,
          primary,
          description
              + "; the failure cannot be confirmed, because no reachable standby was"
              + " streaming from it");
    }
    long failedSinceNanos = primary.unusableSince().orElseThrow();
    List<NodeObservations> unprobedWitnesses =
        witnesses.stream().filter(node -> !node.respondedSince(failedSinceNanos)).toList();
    if (!unprobedWitnesses.isEmpty()) {
      return createDiagnosis(
          Kind.PRIMARY_SUSPECTED,
          primary,
          description + "; waiting for confirmation from " + joinNames(unprobedWitnesses));
    }
    List<NodeObservations> streamingWitnesses =
        witnesses.stream().filter(WitnessSelector::isStreaming).toList();
    if (!streamingWitnesses.isEmpty()) {
      return createDiagnosis(
          Kind.PRIMARY_UNREACHABLE,
          primary,
          description + "; it is still replicating to " + joinNames(streamingWitnesses));
    }
    return recentReceivers.isEmpty()
        ? createDiagnosis(
            Kind.PRIMARY_DEAD,
            primary,
            description + "; the failure is confirmed by " + joinNames(witnesses))
        : createDiagnosis(
            Kind.PRIMARY_SUSPECTED,
            primary,
            description
                + "; a moment ago it was still replicating to "
                + joinNames(recentReceivers));
  }

  private static String joinNames(List<NodeObservations> nodes) {
    return String.join(", ", nodes.stream().map(node -> node.node().name()).toList());
  }

  private static Diagnosis createDiagnosis(
      Kind kind, @Nullable NodeObservations primary, String evidence) {
    return new Diagnosis(kind, primary == null ? null : primary.node().id(), evidence);
  }
}
