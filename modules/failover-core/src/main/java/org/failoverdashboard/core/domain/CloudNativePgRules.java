package org.failoverdashboard.core.domain;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.failoverdashboard.core.api.Decision;
import org.failoverdashboard.core.api.DecisionOutcome;
import org.failoverdashboard.core.api.DecisionSnapshot;
import org.failoverdashboard.core.api.FailoverManager;
import org.failoverdashboard.core.api.ManagerStatus;
import org.failoverdashboard.core.api.ManagerStatus.Member;
import org.failoverdashboard.core.api.PromotionCandidate;
import org.failoverdashboard.core.api.Readiness;
import org.failoverdashboard.core.api.ReplicaTopology;
import org.failoverdashboard.core.api.ReplicaTopology.DemotionToken;
import org.failoverdashboard.monitoring.api.observations.ServerState;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a request is forwarded to CloudNativePG. The operator promotes any pod that it is
 * given, so the checks of a native switchover apply.
 */
public final class CloudNativePgRules {
  private static final String RULE_ID = FailoverManager.CLOUDNATIVEPG.id();

  private CloudNativePgRules() {}

  static Decision decide(
      DecisionSnapshot snapshot,
      DecisionOutcome requestedOutcome,
      @Nullable NodeId target,
      ManagerStatus status) {
    if (requestedOutcome == DecisionOutcome.FAIL_OVER) {
      return refuse(
          snapshot,
          "CloudNativePG replaces a failed primary itself; to force a promotion, use kubectl cnpg promote");
    }
    String blocker = findBlocker(snapshot.cluster(), status);
    if (blocker != null) {
      return refuse(snapshot, blocker);
    }
    List<PromotionCandidate> targets =
        SwitchoverTargets.withRejoiningPrimary(snapshot, target).stream()
            .map(it -> it.eligible() ? it.withBlocker(findBlocker(it.node(), status)) : it)
            .sorted(Comparator.comparing(it -> !it.eligible()))
            .toList();
    Decision decision =
        SwitchoverRules.choose(
            snapshot,
            target,
            Readiness.NO_FINDINGS,
            SwitchoverGuard.vetoes(snapshot),
            List.of(),
            targets);
    if (decision.outcome() == DecisionOutcome.REFUSE) {
      return decision;
    }
    String reason =
        "CloudNativePG is asked to switch over from %s to %s"
            .formatted(status.leader().orElseThrow().name(), targets.getFirst().node().name());
    // No loss is predicted, because the operator stops the primary abruptly after switchoverDelay.
    return new Decision(
        RULE_ID,
        requestedOutcome,
        reason,
        decision.subject(),
        targets,
        null,
        List.of(),
        List.of(),
        snapshot.votes());
  }

  private static @Nullable String findBlocker(Cluster cluster, ManagerStatus status) {
    if (status.silence() != null) {
      return "the CloudNativePG resource is unavailable: " + status.silence();
    }
    if (status.denial() != null) {
      return status.denial();
    }
    if (status.standbyCluster()) {
      return "this is a replica cluster, which accepts no writes; change its designated primary with kubectl cnpg promote";
    }
    return status.leader(cluster).filter(node -> node.id().equals(cluster.primary())).isPresent()
        ? null
        : "CloudNativePG reports %s as the primary, which is not the published primary; check that the nodes are named after their pods, and try again"
            .formatted(status.leader().map(Member::name).orElse("no pod"));
  }

  private static @Nullable String findBlocker(Node node, ManagerStatus status) {
    Member pod = status.member(node).orElse(null);
    if (pod == null) {
      return "matches no pod of the CloudNativePG cluster";
    }
    return pod.healthy() ? null : "is " + pod.state() + " in CloudNativePG";
  }

  private static Decision refuse(DecisionSnapshot snapshot, String reason) {
    return Decision.refusal(RULE_ID, reason, List.of(), snapshot.votes());
  }

  /** Returns why the operators could not complete a token handover between two clusters. */
  static Optional<String> handoverBlocker(
      @Nullable ReplicaTopology mainTopology, @Nullable ReplicaTopology standby) {
    if (mainTopology == null
        || standby == null
        || mainTopology.self().equals(standby.self())
        || !standby.primary().equals(mainTopology.self())) {
      return Optional.of(
          "the clusters are not in one distributed topology; spec.replica.primary of both must name the main cluster");
    }
    for (ReplicaTopology topology : List.of(mainTopology, standby)) {
      if (topology.blocker() != null) {
        return Optional.of(topology.self() + " cannot change its role: " + topology.blocker());
      }
      if (!topology.externalClusters().contains(standby.self())) {
        return Optional.of(
            "add %s to spec.externalClusters of %s".formatted(standby.self(), topology.self()));
      }
    }
    return mainTopology.token() == null
        ? Optional.empty()
        : Optional.of(
            mainTopology.self()
                + " still has the token of an earlier demotion; wait until the operator has removed it");
  }

  /**
   * Whether a standby has replayed the shutdown checkpoint, the demoted primary's last WAL record.
   */
  public static boolean hasReplayed(ServerState standby, DemotionToken token) {
    return standby.inRecovery()
        && standby.systemIdentifier().equals(token.systemIdentifier())
        && standby.timeline() == token.timeline()
        && standby.replayed().compareTo(token.checkpoint()) > 0;
  }
}
