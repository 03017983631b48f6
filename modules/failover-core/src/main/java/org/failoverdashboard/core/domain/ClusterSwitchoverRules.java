package org.failoverdashboard.core.domain;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.failoverdashboard.common.network.HostPort;
import org.failoverdashboard.common.text.UnitFormat;
import org.failoverdashboard.core.api.Decision;
import org.failoverdashboard.core.api.DecisionOutcome;
import org.failoverdashboard.core.api.DecisionSnapshot;
import org.failoverdashboard.core.api.FailoverManager;
import org.failoverdashboard.core.api.GuardVeto;
import org.failoverdashboard.core.api.ManagerStatus;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.monitoring.api.observations.ServerState;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;

/**
 * Decides whether a main cluster can switch over to its standby cluster, and checks the progress.
 * The failover manager performs the demotion and the promotion.
 */
public final class ClusterSwitchoverRules {
  /** The rule id of these decisions. */
  public static final String RULE = "cluster-switchover";

  /**
   * One of the two clusters.
   *
   * @param says the state that its manager reports
   */
  public record Side(ClusterObservations seen, ManagerStatus says) {
    private String name() {
      return seen.cluster().name();
    }

    private Optional<Node> leaderNode() {
      return says.leader(seen.cluster());
    }

    private Optional<ServerState> leaderState() {
      return leaderNode().flatMap(node -> seen.node(node.id())).flatMap(NodeObservations::current);
    }

    /** Returns why the manager cannot change this cluster's role now. */
    private Optional<String> roleChangeBlocker() {
      String managerError = says.silence() != null ? says.silence() : says.denial();
      if (managerError != null && says.manager() == FailoverManager.CLOUDNATIVEPG) {
        return Optional.of(name() + " cannot change its role: " + managerError);
      }
      if (says.silence() != null) {
        return Optional.of(
            "the Patroni API of " + name() + " is not responding: " + says.silence());
      }
      if (says.denial() != null) {
        return Optional.of("the Patroni API of " + name() + " denies changes: " + says.denial());
      }
      return says.paused() || seen.cluster().paused()
          ? Optional.of(name() + " is paused; resume it first")
          : Optional.empty();
    }
  }

  private ClusterSwitchoverRules() {}

  /**
   * @param snapshot of the main cluster
   * @return SWITCH_OVER without a subject, or REFUSE
   */
  public static Decision decide(
      DecisionSnapshot snapshot, ManagerStatus managerStatus, Side standby) {
    Side mainSide = new Side(snapshot.observations(), managerStatus);
    List<GuardVeto> vetoes = PatroniRules.vetoes(snapshot);
    String blockReason =
        vetoes.isEmpty()
            ? Stream.of(mainSide, standby)
                .flatMap(side -> side.roleChangeBlocker().stream())
                .findFirst()
                .or(() -> failedPrecondition(mainSide, standby))
                .or(() ->
                    managerStatus.manager() == FailoverManager.CLOUDNATIVEPG
                        ? CloudNativePgRules.handoverBlocker(
                            managerStatus.topology(), standby.says().topology())
                        : Optional.empty())
                .orElse(null)
            : GuardVeto.reasons(vetoes);
    String reason =
        "%s becomes the main cluster, and %s its standby cluster; no acknowledged commit is lost"
            .formatted(standby.name(), mainSide.name());
    return new Decision(
        RULE,
        blockReason == null ? DecisionOutcome.SWITCH_OVER : DecisionOutcome.REFUSE,
        blockReason == null ? reason : blockReason,
        null,
        List.of(),
        null,
        vetoes,
        List.of(),
        snapshot.votes());
  }

  /** Returns a decision that records the result of the switchover. */
  public static Decision result(DecisionOutcome outcome, String message) {
    return new Decision(
        RULE, outcome, message, null, List.of(), null, List.of(), List.of(), List.of());
  }

  private static Optional<String> failedPrecondition(Side mainSide, Side standby) {
    FailoverManager manager = mainSide.says().manager();
    if (manager != standby.says().manager()) {
      return Optional.of(
          "%s is not managed by %s".formatted(standby.name(), manager.displayName()));
    }
    if (mainSide.says().standbyCluster() || !standby.says().standbyCluster()) {
      return Optional.of(
          "in %s, %s must be a main cluster and %s a standby cluster"
              .formatted(manager.displayName(), mainSide.name(), standby.name()));
    }
    ServerState primary = mainSide.leaderState().filter(state -> !state.inRecovery()).orElse(null);
    ServerState standbyLeader =
        standby.leaderState().filter(ClusterSwitchoverRules::isStreaming).orElse(null);
    if (primary == null) {
      return Optional.of("the leader of " + mainSide.name() + " does not accept writes");
    }
    if (standbyLeader == null
        || standbyLeader.timeline() != primary.timeline()
        || !standbyLeader.systemIdentifier().equals(primary.systemIdentifier())) {
      return Optional.of(
          "the leader of %s is not streaming from %s".formatted(standby.name(), mainSide.name()));
    }
    if (standby.leaderNode().filter(it -> it.promotion().mayBecomePrimary()).isEmpty()) {
      return Optional.of(
          "the leader of %s is in a closed region or is excluded from promotion"
              .formatted(standby.name()));
    }
    long lagBytes = primary.position().bytesAheadOf(standbyLeader.replayed());
    return lagBytes <= SwitchoverTargets.MAX_LAG_BYTES
        ? Optional.empty()
        : Optional.of(
            "%s is %s behind, and the limit for a switchover is %s"
                .formatted(
                    standby.name(),
                    UnitFormat.bytes(lagBytes),
                    UnitFormat.bytes(SwitchoverTargets.MAX_LAG_BYTES)));
  }

  private static boolean isStreaming(ServerState state) {
    ServerState.Receiver receiver = state.receiver();
    return state.inRecovery() && receiver != null && receiver.streaming();
  }

  /** Returns the state of a node that streams directly from the given server. */
  public static Optional<ServerState> follower(ClusterObservations standby, HostPort server) {
    return standby.nodes().stream()
        .flatMap(node -> node.current().stream())
        .filter(ClusterSwitchoverRules::isStreaming)
        .filter(state -> state.receiver() != null && server.equals(state.receiver().from()))
        .findFirst();
  }

  /**
   * Whether the standby cluster has all WAL of the main cluster. Patroni 4.1 stops the former
   * primary with a shutdown checkpoint, which is its last record. Earlier versions stop it without
   * one, so it accepts connections only after replaying all its WAL (xlogrecovery.c, {@code
   * CheckRecoveryConsistency}). Either way, the position that it then reports is final.
   */
  public static boolean hasAllWal(
      ClusterObservations mainObservations, NodeId leader, ClusterObservations standby) {
    Optional<NodeObservations> oldLeader = mainObservations.node(leader);
    ServerState oldLeaderState =
        oldLeader.flatMap(NodeObservations::current).filter(ServerState::inRecovery).orElse(null);
    return oldLeaderState != null
        && writer(mainObservations).isEmpty()
        && follower(standby, oldLeader.orElseThrow().node().replicationAddress())
            .filter(state -> state.timeline() == oldLeaderState.timeline())
            .filter(state -> state.position().compareTo(oldLeaderState.position()) >= 0)
            .isPresent();
  }

  /**
   * Whether no other node of the demoted cluster has commits that its former primary lacks. Patroni
   * 4.1 can release the leader key during the shutdown ({@code demote} in {@code patroni/ha.py}).
   * Another member then becomes the standby leader without leaving recovery.
   */
  public static boolean wasLastWriter(Side mainSide, NodeId formerPrimary) {
    if (mainSide.leaderNode().filter(node -> node.id().equals(formerPrimary)).isPresent()) {
      return true;
    }
    ServerState oldLeaderState =
        mainSide.seen().node(formerPrimary).flatMap(NodeObservations::current).orElse(null);
    return oldLeaderState != null
        && mainSide.says().standbyCluster()
        && mainSide.leaderState().isPresent()
        && mainSide.seen().nodes().stream()
            .flatMap(node -> node.current().stream())
            .allMatch(state ->
                state.inRecovery()
                    && state.timeline() <= oldLeaderState.timeline()
                    && state.position().compareTo(oldLeaderState.position()) <= 0);
  }

  /** Whether Patroni chose another primary before the cluster was demoted. */
  public static boolean hasOtherPrimary(Side mainSide, NodeId primary) {
    return !mainSide.says().standbyCluster()
        && mainSide.leaderNode().filter(node -> !node.id().equals(primary)).isPresent();
  }

  /** Returns a node that is out of recovery, even if it is read-only. */
  public static Optional<Node> writer(ClusterObservations cluster) {
    return cluster.nodes().stream()
        .filter(node -> node.current().filter(state -> !state.inRecovery()).isPresent())
        .map(NodeObservations::node)
        .findFirst();
  }
}
