package org.failoverdashboard.core.domain;

import static java.util.stream.Collectors.joining;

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
import org.failoverdashboard.regions.api.inventory.Promotion;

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

    private Optional<Node> leadingNode() {
      return says.leader(seen.cluster());
    }

    private Optional<ServerState> leader() {
      return leadingNode().flatMap(node -> seen.node(node.id())).flatMap(NodeObservations::current);
    }

    /** Returns why the manager cannot change this cluster's role now. */
    private Optional<String> blocker() {
      String obstacle = says.silence() != null ? says.silence() : says.denial();
      if (obstacle != null && says.manager() == FailoverManager.CLOUDNATIVEPG) {
        return Optional.of(name() + " cannot change its role: " + obstacle);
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
  public static Decision decide(DecisionSnapshot snapshot, ManagerStatus says, Side standby) {
    Side main = new Side(snapshot.observations(), says);
    List<GuardVeto> vetoes = PatroniRules.vetoes(snapshot);
    String why =
        vetoes.isEmpty()
            ? Stream.of(main, standby)
                .flatMap(side -> side.blocker().stream())
                .findFirst()
                .or(() -> failedPrecondition(main, standby))
                .or(() ->
                    says.manager() == FailoverManager.CLOUDNATIVEPG
                        ? CloudNativePgRules.handoverBlocker(
                            says.topology(), standby.says().topology())
                        : Optional.empty())
                .orElse(null)
            : vetoes.stream().map(GuardVeto::reason).collect(joining("; "));
    String reason =
        "%s becomes the main cluster, and %s its standby cluster; no acknowledged commit is lost"
            .formatted(standby.name(), main.name());
    return new Decision(
        RULE,
        why == null ? DecisionOutcome.SWITCH_OVER : DecisionOutcome.REFUSE,
        why == null ? reason : why,
        null,
        List.of(),
        null,
        vetoes,
        List.of(),
        snapshot.votes());
  }

  /** Returns a decision that records the result of the switchover. */
  public static Decision result(DecisionOutcome outcome, String words) {
    return new Decision(
        RULE, outcome, words, null, List.of(), null, List.of(), List.of(), List.of());
  }

  private static Optional<String> failedPrecondition(Side main, Side standby) {
    FailoverManager manager = main.says().manager();
    if (manager != standby.says().manager()) {
      return Optional.of(
          "%s is not managed by %s".formatted(standby.name(), manager.displayName()));
    }
    if (main.says().standbyCluster() || !standby.says().standbyCluster()) {
      return Optional.of(
          "in %s, %s must be a main cluster and %s a standby cluster"
              .formatted(manager.displayName(), main.name(), standby.name()));
    }
    ServerState primary = main.leader().filter(state -> !state.inRecovery()).orElse(null);
    ServerState follower = standby.leader().filter(ClusterSwitchoverRules::streams).orElse(null);
    if (primary == null) {
      return Optional.of("the leader of " + main.name() + " does not accept writes");
    }
    if (follower == null
        || follower.timeline() != primary.timeline()
        || !follower.systemIdentifier().equals(primary.systemIdentifier())) {
      return Optional.of(
          "the leader of %s is not streaming from %s".formatted(standby.name(), main.name()));
    }
    if (standby.leadingNode().filter(it -> it.promotion() == Promotion.ALLOWED).isEmpty()) {
      return Optional.of(
          "the leader of %s is in a closed region or is excluded from promotion"
              .formatted(standby.name()));
    }
    long behind = primary.position().bytesAheadOf(follower.replayed());
    return behind <= SwitchoverTargets.MAX_LAG_BYTES
        ? Optional.empty()
        : Optional.of(
            "%s is %s behind, and the limit for a switchover is %s"
                .formatted(
                    standby.name(),
                    UnitFormat.bytes(behind),
                    UnitFormat.bytes(SwitchoverTargets.MAX_LAG_BYTES)));
  }

  private static boolean streams(ServerState state) {
    ServerState.Receiver receiver = state.receiver();
    return state.inRecovery() && receiver != null && receiver.streaming();
  }

  /** Returns the state of a node that streams directly from the given server. */
  public static Optional<ServerState> follower(ClusterObservations standby, HostPort server) {
    return standby.nodes().stream()
        .flatMap(node -> node.current().stream())
        .filter(ClusterSwitchoverRules::streams)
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
      ClusterObservations main, NodeId leader, ClusterObservations standby) {
    Optional<NodeObservations> old = main.node(leader);
    ServerState end =
        old.flatMap(NodeObservations::current).filter(ServerState::inRecovery).orElse(null);
    return end != null
        && writer(main).isEmpty()
        && follower(standby, old.orElseThrow().node().replicationAddress())
            .filter(state -> state.timeline() == end.timeline())
            .filter(state -> state.position().compareTo(end.position()) >= 0)
            .isPresent();
  }

  /**
   * Whether no other node of the demoted cluster has commits that its former primary lacks. Patroni
   * 4.1 can release the leader key during the shutdown ({@code demote} in {@code patroni/ha.py}).
   * Another member then becomes the standby leader without leaving recovery.
   */
  public static boolean wasLastWriter(Side main, NodeId formerPrimary) {
    if (main.leadingNode().filter(node -> node.id().equals(formerPrimary)).isPresent()) {
      return true;
    }
    ServerState end =
        main.seen().node(formerPrimary).flatMap(NodeObservations::current).orElse(null);
    return end != null
        && main.says().standbyCluster()
        && main.leader().isPresent()
        && main.seen().nodes().stream()
            .flatMap(node -> node.current().stream())
            .allMatch(state ->
                state.inRecovery()
                    && state.timeline() <= end.timeline()
                    && state.position().compareTo(end.position()) <= 0);
  }

  /** Whether Patroni chose another primary before the cluster was demoted. */
  public static boolean hasOtherPrimary(Side main, NodeId primary) {
    return !main.says().standbyCluster()
        && main.leadingNode().filter(node -> !node.id().equals(primary)).isPresent();
  }

  /** Returns a node that is out of recovery, even if it is read-only. */
  public static Optional<Node> writer(ClusterObservations cluster) {
    return cluster.nodes().stream()
        .filter(node -> node.current().filter(state -> !state.inRecovery()).isPresent())
        .map(NodeObservations::node)
        .findFirst();
  }
}
