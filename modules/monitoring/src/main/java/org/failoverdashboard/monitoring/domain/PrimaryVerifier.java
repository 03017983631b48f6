package org.failoverdashboard.monitoring.domain;

import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations;
import org.failoverdashboard.monitoring.api.observations.FailureKind;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.monitoring.api.observations.Observation;
import org.failoverdashboard.monitoring.api.observations.ProbeResult;
import org.failoverdashboard.monitoring.api.observations.ServerState;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.jspecify.annotations.Nullable;

/**
 * Verifies that a restarted primary still has the data that its standbys hold: the same system
 * identifier, no earlier timeline and no earlier WAL position.
 *
 * <p>The response of a primary that fails is recorded as {@link FailureKind#DATA_MISSING}. Clients
 * are then not routed to it, and a failover is judged by its last state before the restart. A
 * change that looks deliberate is recorded as {@link FailureKind#DATA_REPLACED}, and that last
 * state is dropped, so that no failover is automatic or counts as lossless. Standbys in maintenance
 * are ignored, which is how an operator accepts an intentional restore.
 *
 * <p>Not thread-safe; {@link ClusterMonitor} calls it under its lock.
 */
final class PrimaryVerifier {
  /** A standby and the WAL position that the primary must have reached to feed it. */
  private record Required(NodeId standby, Lsn position, String reason) {}

  /** Remembered, because new writes soon move an outdated primary past the missing position. */
  private List<Required> unmetRequirements = List.of();

  private @Nullable Instant rejectedStartTime;
  private boolean passedRequiredPosition;
  private boolean deliberateReplacement;

  /** A pause in response to lost data must not make that loss look deliberate. */
  private @Nullable Instant classifiedStartTime;

  /** The last state before a deliberate change, which the observations no longer have. */
  private @Nullable ServerState stateBeforeChange;

  /** Forgets the findings, because another node is now the primary. */
  void reset() {
    unmetRequirements = List.of();
    rejectedStartTime = null;
    passedRequiredPosition = false;
    deliberateReplacement = false;
    classifiedStartTime = null;
    stateBeforeChange = null;
  }

  /** Returns the observations after a probe of the published primary. */
  ClusterObservations afterProbe(ClusterObservations observations, Observation probe) {
    ServerState state = probe.answer().filter(it -> !it.inRecovery()).orElse(null);
    if (state == null || observations.ledElsewhere() || observations.successor() != null) {
      return observations.after(probe);
    }
    ServerState before =
        observations.primary().flatMap(NodeObservations::lastKnown).orElse(stateBeforeChange);
    boolean restarted = before != null && !before.startedAt().equals(state.startedAt());
    String rejectionReason =
        previousRejection(observations, state)
            .or(() ->
                restarted
                    ? verifyRestart(observations, Objects.requireNonNull(before), state)
                    : verifyFirstContact(observations, state))
            .orElse(null);
    if (rejectionReason == null) {
      reset();
      return observations.after(probe);
    }
    deliberateReplacement |=
        isUpgradedOrRestored(observations, state)
            || (!state.startedAt().equals(classifiedStartTime)
                && isUnderManualControl(observations));
    classifiedStartTime = state.startedAt();
    if (deliberateReplacement && restarted) {
      stateBeforeChange = before;
    }
    FailureKind kind = deliberateReplacement ? FailureKind.DATA_REPLACED : FailureKind.DATA_MISSING;
    var failed = new ProbeResult.Failed(kind, kind.description() + ": " + rejectionReason);
    boolean forgetFindings =
        (deliberateReplacement || !restarted)
            && observations.primary().flatMap(NodeObservations::lastKnown).isPresent();
    return (forgetFindings ? observations.forgetting(probe.node()) : observations)
        .after(
            new Observation(probe.node(), probe.observer(), probe.at(), probe.atNanos(), failed));
  }

  private static boolean isUnderManualControl(ClusterObservations observations) {
    return observations.cluster().paused()
        || observations.primary().orElseThrow().node().maintenance();
  }

  /** A lost or outdated volume has neither a later major version nor a later timeline. */
  private static boolean isUpgradedOrRestored(
      ClusterObservations observations, ServerState primary) {
    return standbys(observations)
        .map(PrimaryVerifier::lastState)
        .allMatch(standby ->
            primary.versionNumber() / 10_000 > standby.versionNumber() / 10_000
                || primary.timeline() > standby.timeline());
  }

  /**
   * Another restart may bring the right volume back, but only a position never passed can show
   * that.
   */
  private Optional<String> previousRejection(ClusterObservations observations, ServerState state) {
    if (!passedRequiredPosition && !state.startedAt().equals(rejectedStartTime)) {
      return Optional.empty();
    }
    passedRequiredPosition |=
        unmetRequirements.stream().anyMatch(it -> state.position().compareTo(it.position()) >= 0);
    return unmetRequirements.stream()
        .filter(it ->
            observations.node(it.standby()).filter(node -> !node.node().maintenance()).isPresent())
        .map(Required::reason)
        .findFirst();
  }

  private Optional<String> verifyRestart(
      ClusterObservations observations, ServerState before, ServerState state) {
    List<NodeObservations> matchingStandbys =
        standbys(observations)
            .filter(node -> lastState(node).systemIdentifier().equals(before.systemIdentifier()))
            .filter(node -> lastState(node).timeline() <= before.timeline())
            .toList();
    return matchingStandbys.stream()
        .flatMap(node -> findHistoryMismatch(node, state).stream())
        .findFirst()
        .or(() ->
            verifyPosition(
                matchingStandbys.stream()
                    .filter(node -> lastState(node).timeline() == before.timeline())
                    .toList(),
                before.replayed(),
                state));
  }

  /**
   * An instance that never saw the cluster replicate cannot tell a wrong primary from one wrong
   * standby. It rejects the primary only if no standby matches it.
   */
  private Optional<String> verifyFirstContact(ClusterObservations observations, ServerState state) {
    if (!state.senders().isEmpty()
        || observations.others().stream()
            .anyMatch(node ->
                node.lastStreamingNanos() != null
                    || node.rise() != null
                    || node.latest() == null)) {
      return Optional.empty();
    }
    List<NodeObservations> matchingStandbys =
        standbys(observations).filter(node -> findHistoryMismatch(node, state).isEmpty()).toList();
    return matchingStandbys.isEmpty()
        ? standbys(observations)
            .flatMap(node -> findHistoryMismatch(node, state).stream())
            .findFirst()
        : verifyPosition(
            matchingStandbys.stream()
                .filter(node -> lastState(node).timeline() == state.timeline())
                .toList(),
            null,
            state);
  }

  /**
   * @param limit the primary's position before the restart, if known. A standby may have received
   *     later WAL from the new postmaster.
   */
  private Optional<String> verifyPosition(
      List<NodeObservations> standbys, @Nullable Lsn limit, ServerState state) {
    rejectedStartTime = state.startedAt();
    unmetRequirements =
        standbys.stream()
            .map(node -> {
              Lsn standbyLsn = node.highestPosition().max(lastState(node).replayed());
              return new Required(
                  node.node().id(),
                  limit != null && limit.compareTo(standbyLsn) < 0 ? limit : standbyLsn,
                  "its WAL ended at %s, but %s has WAL up to %s"
                      .formatted(state.position(), node.node().name(), standbyLsn));
            })
            .filter(required -> state.position().compareTo(required.position()) < 0)
            .toList();
    return unmetRequirements.stream().map(Required::reason).findFirst();
  }

  private static Optional<String> findHistoryMismatch(NodeObservations standby, ServerState state) {
    ServerState standbyState = lastState(standby);
    String standbyName = standby.node().name();
    if (!standbyState.systemIdentifier().equals(state.systemIdentifier())) {
      return Optional.of(
          "its system identifier is %s, but that of %s is %s"
              .formatted(state.systemIdentifier(), standbyName, standbyState.systemIdentifier()));
    }
    return standbyState.timeline() > state.timeline()
        ? Optional.of(
            "it is on timeline %d, but %s is on timeline %d"
                .formatted(state.timeline(), standbyName, standbyState.timeline()))
        : Optional.empty();
  }

  private static Stream<NodeObservations> standbys(ClusterObservations observations) {
    return observations.others().stream()
        .filter(node -> !node.node().maintenance())
        .filter(node -> node.lastKnown().filter(ServerState::inRecovery).isPresent());
  }

  private static ServerState lastState(NodeObservations node) {
    return node.lastKnown().orElseThrow();
  }
}
