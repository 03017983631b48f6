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
      NodeObservations seen,
      ReplicationLagTracker positions,
      @Nullable NodeView before,
      long nowNanos,
      Instant now) {
    Optional<ServerState> state = seen.current();
    Optional<Lsn> replayed = state.filter(ServerState::inRecovery).map(ServerState::replayed);
    Optional<Duration> lagTime = replayed.flatMap(lsn -> positions.lagOf(lsn, nowNanos));
    Optional<Long> lagBytes =
        replayed.flatMap(lsn -> positions.last().map(end -> end.bytesAheadOf(lsn)));
    Judged judged = judge(cluster, seen, lagTime, nowNanos);
    Node node = seen.node();
    return new NodeView(
        node.id(),
        node.name(),
        node.region(),
        role(seen),
        judged.state(),
        cluster
            .rejoinFailure(node)
            .map(cause -> judged.detail() + "; the rejoin failed: " + cause)
            .orElse(judged.detail()),
        state.map(ServerState::timeline).orElse(null),
        state.map(ServerState::position).orElse(null),
        state.map(ServerState::replayed).orElse(null),
        sender(cluster, seen),
        lagBytes.orElse(null),
        lagTime.orElse(null),
        state.map(ServerState::roundTrip).orElse(null),
        seen.lastAnswer() == null ? null : seen.lastAnswer().at(),
        before != null && before.state() == judged.state() ? before.since() : now,
        null);
  }

  private static Judged judge(
      ClusterObservations cluster,
      NodeObservations seen,
      Optional<Duration> lagTime,
      long nowNanos) {
    if (seen.node().maintenance()) {
      return new Judged(
          NodeState.MAINTENANCE,
          "in maintenance" + Suspension.describe(seen.node().maintainedBy()));
    }
    if (seen.latest() == null) {
      return new Judged(NodeState.UNKNOWN, "not probed yet");
    }
    if (seen.stale(cluster.staleAfter(), nowNanos)) {
      return new Judged(NodeState.STALE, "the last probe is too old");
    }
    return switch (seen.latest().result()) {
      case ProbeResult.Failed failed -> failing(cluster, seen, failed, nowNanos);
      case ProbeResult.Answered answered ->
          answered.state().inRecovery()
              ? standby(cluster, seen, answered.state(), lagTime)
              : primary(cluster, seen, answered.state(), nowNanos);
    };
  }

  private static Judged primary(
      ClusterObservations cluster, NodeObservations seen, ServerState state, long nowNanos) {
    boolean published = seen.node().id().equals(cluster.cluster().primary());
    if (state.readOnly()) {
      return fenced(published ? List.of() : state.exempt(), seen.writes().check());
    }
    NodeObservations successor =
        Optional.ofNullable(cluster.successor()).flatMap(cluster::node).orElse(null);
    if (published && successor != null) {
      return new Judged(
          NodeState.STRAY,
          "accepts writes, but " + successor.node().name() + " has replaced it as the primary");
    }
    if (successor == seen) {
      return new Judged(NodeState.PRIMARY, "accepts writes and has replaced the published primary");
    }
    if (!published && cluster.cluster().primary() != null) {
      return new Judged(NodeState.STRAY, SuccessorDetector.whyNotAdopted(cluster, seen));
    }
    return new Judged(
        NodeState.PRIMARY,
        WriteStallDetector.of(cluster, seen, nowNanos)
            .map(WriteStallDetector.Stall::evidence)
            .orElse("accepts writes"));
  }

  /**
   * Classifies a read-only primary, using the latest test write if there is one.
   *
   * @param exempt the roles, databases and subscriptions that can bypass the fence; ignored for the
   *     published primary, which a switchover fences only briefly
   */
  private static Judged fenced(@Nullable List<String> exempt, @Nullable WriteCheck check) {
    if (exempt != null && !exempt.isEmpty()) {
      return new Judged(
          NodeState.STRAY,
          "read-only by default, but not fully fenced; exempt from synchronous commit: "
              + String.join(", ", exempt));
    }
    if (check == null || !(check.result() instanceof WriteCheck.Fenced tried)) {
      return new Judged(NodeState.FENCED, "fenced: its transactions are read-only");
    }
    String writers =
        tried.writers().isEmpty() ? "" : "; clients are still trying to write: " + tried.writers();
    return tried.held()
        ? new Judged(NodeState.FENCED, "fenced: even forced writes are not acknowledged" + writers)
        : new Judged(
            NodeState.STRAY,
            "read-only by default, but forced writes are acknowledged; stop PostgreSQL"
                + " on its host"
                + writers);
  }

  private static Judged standby(
      ClusterObservations cluster,
      NodeObservations seen,
      ServerState state,
      Optional<Duration> lagTime) {
    ServerState.Receiver receiver = state.receiver();
    if (receiver == null || !receiver.streaming()) {
      return new Judged(NodeState.DISCONNECTED, disconnected(cluster, seen, state));
    }
    String left = leftBehind(cluster, receiver).orElse(null);
    if (left != null) {
      return new Judged(NodeState.DISCONNECTED, left);
    }
    Duration warning = cluster.cluster().policy().lagWarning();
    if (lagTime.filter(lag -> lag.compareTo(warning) > 0).isPresent()) {
      return new Judged(
          NodeState.LAGGING, "replay lag exceeds " + UnitFormat.time(warning) + heldUp(state));
    }
    return new Judged(NodeState.STREAMING, "streams from " + receiver.host() + heldUp(state));
  }

  /** Describes what would delay the standby's promotion; empty if nothing is known. */
  private static String heldUp(ServerState state) {
    if (state.replayPaused()) {
      return "; WAL replay is paused (resume it with SELECT pg_wal_replay_resume())";
    }
    ReplayProgress replayProgress = state.recovery();
    if (replayProgress == null) {
      return "";
    }
    String replays = replayProgress.complete() ? "" : "; it is still replaying local WAL";
    return replayProgress.heldUpBy() == null ? replays : replays + "; " + replayProgress.heldUpBy();
  }

  /** Detects a standby that still streams from a former primary on an old timeline. */
  private static Optional<String> leftBehind(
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
  static String disconnected(
      ClusterObservations cluster, NodeObservations seen, ServerState state) {
    WalLineage.Fork fork = cluster.fork(seen).orElse(null);
    if (fork != null) {
      return "receives no WAL: it diverged from the primary on timeline %d at %s"
          .formatted(fork.timeline(), fork.at());
    }
    if (!state.hasUpstream()) {
      return "receives no WAL: its primary_conninfo is empty" + heldUp(state);
    }
    ServerState.Receiver receiver = state.receiver();
    return receiver != null && receiver.isConnecting()
        ? "receives no WAL yet: it is connecting"
        : "receives no WAL" + heldUp(state);
  }

  private static Judged failing(
      ClusterObservations cluster,
      NodeObservations seen,
      ProbeResult.Failed failed,
      long nowNanos) {
    FailureKind kind = failed.kind();
    return switch (kind.meaning()) {
      case ALIVE ->
          new Judged(
              kind == FailureKind.STARTING_UP ? NodeState.STARTING : NodeState.REJECTING,
              SuccessorDetector.mayAcceptWrites(cluster, seen)
                  ? failed.detail() + "; it is a former primary and may still be accepting writes"
                  : failed.detail());
      case UNKNOWN -> new Judged(NodeState.STALE, failed.detail());
      case DEAD_AT_ONCE ->
          kind == FailureKind.DATA_MISSING
              ? new Judged(NodeState.REJECTING, failed.detail())
              : down(cluster, seen, failed);
      case DEAD_AFTER_SILENCE -> {
        long silentNanos = nowNanos - seen.unusableSince().orElse(nowNanos);
        boolean beyond = silentNanos >= cluster.cluster().policy().silenceLimit().toNanos();
        yield beyond ? down(cluster, seen, failed) : new Judged(NodeState.STALE, failed.detail());
      }
    };
  }

  private static Judged down(
      ClusterObservations cluster, NodeObservations seen, ProbeResult.Failed failed) {
    boolean stillHeard =
        seen.node().id().equals(cluster.cluster().primary())
            && WitnessSelector.responding(cluster).stream().anyMatch(WitnessSelector::streams);
    return stillHeard
        ? new Judged(NodeState.UNREACHABLE, failed.detail() + "; standbys still stream from it")
        : new Judged(NodeState.DOWN, failed.detail());
  }

  private static String role(NodeObservations seen) {
    return seen.lastKnown()
        .map(state -> state.inRecovery() ? "standby" : "primary")
        .orElse("unknown");
  }

  private static ServerState.@Nullable Sender sender(
      ClusterObservations cluster, NodeObservations seen) {
    boolean told = cluster.primary().flatMap(NodeObservations::current).isPresent();
    return told ? cluster.sendersTo(seen).stream().findFirst().orElse(null) : null;
  }
}
