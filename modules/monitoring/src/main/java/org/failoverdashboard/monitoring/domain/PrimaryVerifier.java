package org.failoverdashboard.monitoring.domain;

import java.time.Instant;
import java.util.Collections;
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
 * <p>An old copy may have written past its standbys before its first probe. Its start position or
 * {@link ReplayVerifier} reveals that. It also counts as replaced, because both sides may then hold
 * acknowledged commits.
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

  /**
   * The last state before a deliberate change, which the observations no longer have. A restore
   * replaces it there, because the server first responds in recovery.
   */
  private @Nullable ServerState stateBeforeChange;

  /** The highest position that a standby was seen to replay from the accepted postmaster. */
  private Lsn replicatedPosition = Lsn.ZERO;

  private ReplayVerifier replayVerifier = new ReplayVerifier();

  /** Forgets the findings, because another node is now the primary. */
  void reset() {
    replicatedPosition = Lsn.ZERO;
    replayVerifier = new ReplayVerifier();
    clearRejection();
  }

  private void clearRejection() {
    unmetRequirements = List.of();
    rejectedStartTime = null;
    passedRequiredPosition = false;
    deliberateReplacement = false;
    classifiedStartTime = null;
    stateBeforeChange = null;
  }

  /** Returns the observations after a probe of the published primary. */
  ClusterObservations afterProbe(
      ClusterObservations observations, Observation probe, long nowNanos) {
    ServerState state = probe.answer().filter(it -> !it.inRecovery()).orElse(null);
    ServerState last = observations.primary().flatMap(NodeObservations::lastKnown).orElse(null);
    boolean wasInRecovery = last != null && last.inRecovery() && stateBeforeChange != null;
    ServerState before = last == null || wasInRecovery ? stateBeforeChange : last;
    if (observations.managedExternally() || observations.successor() != null) {
      return observations.withVerification(null).after(probe);
    }
    if (state == null) {
      if (probe.answer().isPresent() && last != null && !last.inRecovery()) {
        stateBeforeChange = last;
      }
      return observations.withVerification(null).after(probe);
    }
    boolean restarted = before != null && !before.startedAt().equals(state.startedAt());
    String rejectionReason =
        previousRejection(observations, state)
            .or(() ->
                restarted
                    ? verifyRestart(observations, Objects.requireNonNull(before), state)
                    : verifyFirstContact(observations, state))
            .orElse(null);
    if (rejectionReason == null) {
      clearRejection();
      trackReplication(state, restarted);
      if (restarted || before == null) {
        replayVerifier.start(observations, state, nowNanos);
      }
      return replayVerifier
          .verify(observations, state, probe.atNanos(), nowNanos)
          .map(reason -> reject(observations, probe, FailureKind.DATA_REPLACED, reason, true))
          .orElseGet(
              () -> observations.withVerification(replayVerifier.state(nowNanos)).after(probe));
    }
    deliberateReplacement |=
        wasInRecovery
            || isUpgradedOrRestored(observations, state)
            || replayVerifier.hasRejected()
            || (!state.startedAt().equals(classifiedStartTime)
                && isUnderManualControl(observations));
    classifiedStartTime = state.startedAt();
    if (deliberateReplacement && restarted) {
      stateBeforeChange = before;
    }
    FailureKind kind = deliberateReplacement ? FailureKind.DATA_REPLACED : FailureKind.DATA_MISSING;
    return reject(observations, probe, kind, rejectionReason, deliberateReplacement || !restarted);
  }

  boolean awaitsReplayOf(NodeId standby) {
    return replayVerifier.isPending(standby);
  }

  private void trackReplication(ServerState state, boolean restarted) {
    if (restarted) {
      replicatedPosition = Lsn.ZERO;
    }
    for (ServerState.Sender sender : state.senders()) {
      if (sender.replayed().compareTo(state.position()) <= 0) {
        replicatedPosition = replicatedPosition.max(sender.replayed());
      }
    }
  }

  private static ClusterObservations reject(
      ClusterObservations observations,
      Observation probe,
      FailureKind kind,
      String reason,
      boolean dropLastState) {
    var failed = new ProbeResult.Failed(kind, kind.description() + ": " + reason);
    boolean forgetFindings =
        dropLastState && observations.primary().flatMap(NodeObservations::lastKnown).isPresent();
    return (forgetFindings ? observations.forgetting(probe.node()) : observations)
        .after(
            new Observation(probe.node(), probe.instance(), probe.at(), probe.atNanos(), failed));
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
                state))
        .or(() -> verifyStartPosition(observations, matchingStandbys, before, state));
  }

  /**
   * Requires only WAL that the previous postmaster replicated. A crash may discard the rest, and a
   * standby may already have newer WAL.
   */
  private Optional<String> verifyStartPosition(
      ClusterObservations observations,
      List<NodeObservations> standbys,
      ServerState before,
      ServerState state) {
    Lsn start = state.startPosition();
    // A delayed response of the previous postmaster looks like a restart too.
    if (start == null || state.startedAt().isBefore(before.startedAt())) {
      return Optional.empty();
    }
    unmetRequirements =
        standbys.stream()
            .filter(node -> lastState(node).hasProvenHistory())
            .map(node -> {
              Lsn held = node.highestPosition().max(lastState(node).replayed());
              Lsn replicated =
                  Collections.min(List.of(held, replicatedPosition))
                      .max(observations.confirmedBy(node));
              return new Required(
                  node.node().id(),
                  replicated,
                  "it started with WAL up to %s, but %s had WAL up to %s"
                      .formatted(start, node.node().name(), replicated));
            })
            .filter(required -> start.compareTo(required.position()) < 0)
            .toList();
    if (!unmetRequirements.isEmpty()) {
      passedRequiredPosition = true;
      deliberateReplacement = true;
    }
    return unmetRequirements.stream().map(Required::reason).findFirst();
  }

  /**
   * An instance that never saw the cluster replicate cannot distinguish a wrong primary from one
   * wrong standby. It rejects the primary only if no standby matches it.
   */
  private Optional<String> verifyFirstContact(ClusterObservations observations, ServerState state) {
    if (!state.sendersWithoutGate().isEmpty()
        || observations.others().stream()
            .anyMatch(node ->
                node.lastStreamingNanos() != null
                    || node.rise() != null
                    || node.latest() == null)) {
      return Optional.empty();
    }
    List<NodeObservations> matchingStandbys =
        standbys(observations)
            .filter(node -> findMismatch(observations, node, state).isEmpty())
            .toList();
    return matchingStandbys.isEmpty()
        ? standbys(observations)
            .flatMap(node -> findMismatch(observations, node, state).stream())
            .findFirst()
        : verifyPosition(
            matchingStandbys.stream()
                .filter(node -> lastState(node).timeline() == state.timeline())
                .toList(),
            null,
            state);
  }

  /**
   * A lossy failover can leave standbys beyond the fork too. A restore differs in that the server
   * started after their last commit, and that the cluster is paused for it.
   */
  private static Optional<String> findMismatch(
      ClusterObservations observations, NodeObservations node, ServerState primary) {
    ServerState standby = lastState(node);
    boolean restored =
        isUnderManualControl(observations)
            && standby.timeline() < primary.timeline()
            && ReplayVerifier.holdsOlderWal(standby, primary);
    return restored
        ? Optional.of(
            "it started with WAL up to %s, but %s has WAL up to %s"
                .formatted(primary.startPosition(), node.node().name(), standby.replayed()))
        : findHistoryMismatch(node, primary);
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
            .filter(node -> lastState(node).hasProvenHistory())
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
