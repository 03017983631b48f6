package org.failoverdashboard.monitoring.domain;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.common.text.UnitFormat;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations;
import org.failoverdashboard.monitoring.api.observations.FailureKind;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.monitoring.api.observations.ProbeResult;
import org.failoverdashboard.monitoring.api.observations.ReplayProgress;
import org.failoverdashboard.monitoring.api.observations.ServerState;
import org.failoverdashboard.monitoring.api.observations.SuccessorDetector;
import org.failoverdashboard.monitoring.api.observations.WalLineage;
import org.failoverdashboard.monitoring.api.observations.WitnessSelector;
import org.failoverdashboard.monitoring.api.observations.WriteCheck;
import org.failoverdashboard.monitoring.api.views.NodeState;
import org.failoverdashboard.monitoring.api.views.NodeView;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.Suspension;
import org.jspecify.annotations.Nullable;

/** Builds the displayed state of a node from its observations, as a pure function. */
public final class NodeViewFactory {
  private record Judged(NodeState state, String detail) {}

  private NodeViewFactory() {}

  /**
   * @param before the previous view; null for the first
   * @param now the wall clock, for {@link NodeView#since}
   */
  public static NodeView view(
      ClusterObservations cluster,
      NodeObservations observed,
      ReplicationLagTracker lagTracker,
      @Nullable NodeView before,
      long nowNanos,
      Instant now) {
    Optional<ServerState> state = observed.current();
    Optional<Lsn> replayedLsn = state.filter(ServerState::inRecovery).map(ServerState::replayed);
    Optional<Duration> lagTime =
        replayedLsn.flatMap(
            lsn -> lagTracker.lagOf(lsn, lastCommitAge(state.orElseThrow()), nowNanos));
    Optional<Long> lagBytes =
        replayedLsn.flatMap(lsn -> lagTracker.last().map(end -> end.bytesAheadOf(lsn)));
    Judged judged = classify(cluster, observed, lagTime, nowNanos);
    Node node = observed.node();
    return new NodeView(
        node.id(),
        node.name(),
        node.region(),
        role(observed),
        judged.state(),
        cluster
            .rejoinFailure(node)
            .map(cause -> judged.detail() + "; the rejoin failed: " + cause)
            .orElse(judged.detail()),
        state.map(it -> it.hasDiverged() ? it.provenTimeline() : it.timeline()).orElse(null),
        state.map(ServerState::position).orElse(null),
        state.map(ServerState::replayed).orElse(null),
        sender(cluster, observed),
        lagBytes.orElse(null),
        lagTime.orElse(null),
        state.map(ServerState::roundTrip).orElse(null),
        observed.lastAnswer() == null ? null : observed.lastAnswer().at(),
        before != null && before.state() == judged.state() ? before.since() : now,
        null);
  }

  private static Duration lastCommitAge(ServerState standby) {
    return Optional.ofNullable(standby.recovery())
        .map(ReplayProgress::lastCommitAt)
        .map(committedAt -> Duration.between(committedAt, standby.serverClock()))
        .orElse(Duration.ZERO);
  }

  private static Judged classify(
      ClusterObservations cluster,
      NodeObservations observed,
      Optional<Duration> lagTime,
      long nowNanos) {
    if (observed.node().maintenance()) {
      return new Judged(
          NodeState.MAINTENANCE,
          "in maintenance" + Suspension.describe(observed.node().maintainedBy()));
    }
    if (observed.latest() == null) {
      return new Judged(NodeState.UNKNOWN, "not probed yet");
    }
    if (observed.stale(cluster.staleAfter(), nowNanos)) {
      return new Judged(NodeState.STALE, "the last probe is too old");
    }
    return switch (observed.latest().result()) {
      case ProbeResult.Failed failed -> classifyFailure(cluster, observed, failed, nowNanos);
      case ProbeResult.Answered answered ->
          answered.state().inRecovery()
              ? classifyStandby(cluster, observed, answered.state(), lagTime)
              : classifyPrimary(cluster, observed, answered.state(), nowNanos);
    };
  }

  private static Judged classifyPrimary(
      ClusterObservations cluster, NodeObservations observed, ServerState state, long nowNanos) {
    boolean published = observed.node().id().equals(cluster.cluster().primary());
    if (state.readOnly()) {
      return classifyReadOnly(published ? List.of() : state.exempt(), observed.writes().check());
    }
    NodeObservations successor =
        Optional.ofNullable(cluster.successor()).flatMap(cluster::node).orElse(null);
    if (published && successor != null) {
      return new Judged(
          NodeState.STRAY,
          "accepts writes, but " + successor.node().name() + " has replaced it as the primary");
    }
    if (successor == observed) {
      return new Judged(NodeState.PRIMARY, "accepts writes and has replaced the published primary");
    }
    if (!published && cluster.cluster().primary() != null) {
      return new Judged(NodeState.STRAY, SuccessorDetector.whyNotAdopted(cluster, observed));
    }
    return new Judged(
        NodeState.PRIMARY,
        WriteStallDetector.of(cluster, observed, nowNanos)
            .map(WriteStallDetector.Stall::evidence)
            .orElse("accepts writes"));
  }

  /**
   * Classifies a read-only primary, using the latest test write if there is one.
   *
   * @param exemptOwners the roles, databases and subscriptions that can bypass the fence; ignored
   *     for the published primary, which a switchover fences only briefly
   */
  private static Judged classifyReadOnly(
      @Nullable List<String> exemptOwners, @Nullable WriteCheck check) {
    if (exemptOwners != null && !exemptOwners.isEmpty()) {
      return new Judged(
          NodeState.STRAY,
          "read-only by default, but not fully fenced; exempt from synchronous commit: "
              + String.join(", ", exemptOwners));
    }
    if (check == null || !(check.result() instanceof WriteCheck.Fenced fencedWrite)) {
      return new Judged(NodeState.FENCED, "fenced: its transactions are read-only");
    }
    String writersNote =
        fencedWrite.writers().isEmpty()
            ? ""
            : "; clients are still trying to write: " + fencedWrite.writers();
    return fencedWrite.held()
        ? new Judged(
            NodeState.FENCED, "fenced: even forced writes are not acknowledged" + writersNote)
        : new Judged(
            NodeState.STRAY,
            "read-only by default, but forced writes are acknowledged; stop PostgreSQL"
                + " on its host"
                + writersNote);
  }

  private static Judged classifyStandby(
      ClusterObservations cluster,
      NodeObservations observed,
      ServerState state,
      Optional<Duration> lagTime) {
    ServerState.Receiver receiver = state.receiver();
    if (receiver == null || !state.replicates()) {
      return new Judged(NodeState.DISCONNECTED, describeDisconnection(cluster, observed, state));
    }
    String outdatedUpstreamNote = describeOutdatedUpstream(cluster, receiver).orElse(null);
    if (outdatedUpstreamNote != null) {
      return new Judged(NodeState.DISCONNECTED, outdatedUpstreamNote);
    }
    Duration lagWarning = cluster.cluster().policy().lagWarning();
    if (lagTime.filter(lag -> lag.compareTo(lagWarning) > 0).isPresent()) {
      return new Judged(
          NodeState.LAGGING,
          "replay lag exceeds " + UnitFormat.time(lagWarning) + describeReplayDelay(state));
    }
    return new Judged(
        NodeState.STREAMING, "streams from " + receiver.host() + describeReplayDelay(state));
  }

  /** Describes what would delay the standby's promotion; empty if nothing is known. */
  private static String describeReplayDelay(ServerState state) {
    if (state.replayPaused()) {
      return "; WAL replay is paused (resume it with SELECT pg_wal_replay_resume())";
    }
    ReplayProgress replayProgress = state.recovery();
    if (replayProgress == null) {
      return "";
    }
    String replayNote = replayProgress.complete() ? "" : "; it is still replaying local WAL";
    return replayProgress.heldUpBy() == null
        ? replayNote
        : replayNote + "; " + replayProgress.heldUpBy();
  }

  /** Detects a standby that still streams from a former primary on an old timeline. */
  private static Optional<String> describeOutdatedUpstream(
      ClusterObservations cluster, ServerState.Receiver receiver) {
    return cluster
        .primary()
        .flatMap(primary ->
            primary
                .current()
                .filter(state -> !state.inRecovery() && state.timeline() > receiver.timeline())
                .map(state ->
                    "receives no WAL from %s: it streams from %s on old timeline %d"
                        .formatted(primary.node().name(), receiver.host(), receiver.timeline())));
  }

  /**
   * Returns a clause that says why a standby is not streaming. It includes replay delays, because a
   * standby requests WAL only after replaying its local WAL (PostgreSQL's xlogrecovery.c, {@code
   * WaitForWALToBecomeAvailable}).
   */
  static String describeDisconnection(
      ClusterObservations cluster, NodeObservations observed, ServerState state) {
    WalLineage.Fork fork = cluster.fork(observed).orElse(null);
    if (fork != null) {
      return "receives no WAL: it diverged from the primary on timeline %d at %s"
          .formatted(fork.timeline(), fork.at());
    }
    if (state.hasDiverged()) {
      return "replays no WAL: it diverged from the primary at or before " + state.replayed();
    }
    if (!state.hasUpstream()) {
      return "receives no WAL: its primary_conninfo is empty" + describeReplayDelay(state);
    }
    ServerState.Receiver receiver = state.receiver();
    if (receiver != null && receiver.streaming()) {
      return "does not replay timeline %d yet".formatted(state.timeline());
    }
    return receiver != null && receiver.isConnecting()
        ? "receives no WAL yet: it is connecting"
        : "receives no WAL" + describeReplayDelay(state);
  }

  private static Judged classifyFailure(
      ClusterObservations cluster,
      NodeObservations observed,
      ProbeResult.Failed failed,
      long nowNanos) {
    FailureKind kind = failed.kind();
    return switch (kind.meaning()) {
      case ALIVE ->
          new Judged(
              kind == FailureKind.STARTING_UP ? NodeState.STARTING : NodeState.REJECTING,
              SuccessorDetector.mayAcceptWrites(cluster, observed)
                  ? failed.detail() + "; it is a former primary and may still be accepting writes"
                  : failed.detail());
      case UNKNOWN -> new Judged(NodeState.STALE, failed.detail());
      case DEAD_AT_ONCE ->
          kind == FailureKind.DATA_MISSING
              ? new Judged(NodeState.REJECTING, failed.detail())
              : classifyDown(cluster, observed, failed);
      case DEAD_AFTER_SILENCE -> {
        long unresponsiveNanos = nowNanos - observed.unusableSince().orElse(nowNanos);
        boolean timedOut = unresponsiveNanos >= cluster.cluster().policy().silenceLimit().toNanos();
        yield timedOut
            ? classifyDown(cluster, observed, failed)
            : new Judged(NodeState.STALE, failed.detail());
      }
    };
  }

  private static Judged classifyDown(
      ClusterObservations cluster, NodeObservations observed, ProbeResult.Failed failed) {
    boolean stillReplicating =
        observed.node().id().equals(cluster.cluster().primary())
            && WitnessSelector.respondingWitnesses(cluster).stream()
                .anyMatch(WitnessSelector::isStreaming);
    return stillReplicating
        ? new Judged(NodeState.UNREACHABLE, failed.detail() + "; standbys still stream from it")
        : new Judged(NodeState.DOWN, failed.detail());
  }

  private static String role(NodeObservations observed) {
    return observed
        .lastKnown()
        .map(state -> state.inRecovery() ? "standby" : "primary")
        .orElse("unknown");
  }

  private static ServerState.@Nullable Sender sender(
      ClusterObservations cluster, NodeObservations observed) {
    boolean primaryResponds = cluster.primary().flatMap(NodeObservations::current).isPresent();
    return primaryResponds ? cluster.sendersTo(observed).stream().findFirst().orElse(null) : null;
  }
}
