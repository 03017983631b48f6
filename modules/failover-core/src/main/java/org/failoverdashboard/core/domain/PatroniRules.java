package org.failoverdashboard.core.domain;

import static java.util.stream.Collectors.joining;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.failoverdashboard.core.api.Decision;
import org.failoverdashboard.core.api.DecisionOutcome;
import org.failoverdashboard.core.api.DecisionSnapshot;
import org.failoverdashboard.core.api.FailoverManager;
import org.failoverdashboard.core.api.GuardVeto;
import org.failoverdashboard.core.api.ManagerStatus;
import org.failoverdashboard.core.api.ManagerStatus.Member;
import org.failoverdashboard.core.api.PromotionCandidate;
import org.failoverdashboard.core.api.Readiness;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.failoverdashboard.regions.api.inventory.Promotion;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a switchover or failover request is forwarded to Patroni. Patroni makes the final
 * decision; predictable refusals are reported in advance ({@code is_failover_possible} in {@code
 * patroni/api.py}).
 */
public final class PatroniRules {
  /** The rule id of requests that Patroni handles. */
  public static final String RULE = "patroni";

  /** The switchover guards that also apply when Patroni executes the operation. */
  private static final Set<String> APPLICABLE_GUARDS =
      Set.of("paused", "failover-running", "not-leading", "control-database-down");

  /**
   * @param rule the id of the refusing rule
   */
  private record Refusal(String rule, String reason) {
    Refusal(String reason) {
      this(RULE, reason);
    }
  }

  private PatroniRules() {}

  /**
   * Decides on a request for a Patroni cluster.
   *
   * @param requestedOutcome SWITCH_OVER or FAIL_OVER
   * @param target the requested standby; null for the best candidate
   * @return the wanted outcome, with a null subject if Patroni is to choose; or REFUSE
   */
  public static Decision decide(
      DecisionSnapshot snapshot,
      DecisionOutcome requestedOutcome,
      @Nullable NodeId target,
      ManagerStatus status) {
    if (status.manager() == FailoverManager.CLOUDNATIVEPG) {
      return CloudNativePgRules.decide(snapshot, requestedOutcome, target, status);
    }
    List<GuardVeto> vetoes = vetoes(snapshot);
    if (!vetoes.isEmpty()) {
      return Decision.refusal("vetoed", GuardVeto.reasons(vetoes), vetoes, snapshot.votes());
    }
    Cluster cluster = snapshot.cluster();
    Node targetNode = Optional.ofNullable(target).flatMap(cluster::node).orElse(null);
    if (targetNode == null
        && requestedOutcome == DecisionOutcome.SWITCH_OVER
        && !allNodesPromotable(cluster)) {
      List<PromotionCandidate> targets =
          SwitchoverTargets.rankStandbys(snapshot, null, Readiness.NO_FINDINGS);
      targetNode = bestTarget(targets, status).orElse(null);
      if (targetNode == null) {
        String reason = CandidateSelector.whyNone(targets);
        return Decision.refusal("no-target", reason, List.of(), snapshot.votes());
      }
    }
    return decide(snapshot, requestedOutcome, targetNode, status);
  }

  static List<GuardVeto> vetoes(DecisionSnapshot snapshot) {
    return SwitchoverGuard.vetoes(snapshot, APPLICABLE_GUARDS);
  }

  private static Decision decide(
      DecisionSnapshot snapshot,
      DecisionOutcome requestedOutcome,
      @Nullable Node targetNode,
      ManagerStatus status) {
    Optional<Refusal> refusal =
        requestedOutcome == DecisionOutcome.FAIL_OVER
            ? checkFailover(snapshot, targetNode, status)
            : checkSwitchover(targetNode, status);
    NodeId targetId = targetNode == null ? null : targetNode.id();
    return refusal
        .or(() -> checkLeader(snapshot.cluster(), status))
        .or(() -> checkTarget(targetNode, status))
        .map(it -> Decision.refusal(it.rule(), it.reason(), List.of(), snapshot.votes()))
        .orElseGet(() ->
            new Decision(
                RULE,
                requestedOutcome,
                describeRequest(requestedOutcome, targetNode, status),
                targetId,
                List.of(),
                null,
                List.of(),
                List.of(),
                snapshot.votes()));
  }

  /**
   * Whether Patroni may choose any node. It does not know about closed regions or nodes that the
   * inventory excludes from promotion.
   */
  private static boolean allNodesPromotable(Cluster cluster) {
    return cluster.nodes().stream()
        .allMatch(node -> node.promotion() == Promotion.ALLOWED && !cluster.needsApproval(node));
  }

  /**
   * Prefers a target that Patroni accepts; otherwise returns the best, whose refusal is reported.
   */
  private static Optional<Node> bestTarget(List<PromotionCandidate> targets, ManagerStatus status) {
    List<Node> eligibleNodes =
        targets.stream()
            .filter(PromotionCandidate::eligible)
            .map(PromotionCandidate::node)
            .toList();
    return eligibleNodes.stream()
        .filter(
            node -> checkSynchronous(node, status).or(() -> checkTarget(node, status)).isEmpty())
        .findFirst()
        .or(() -> eligibleNodes.stream().findFirst());
  }

  /**
   * Refuses if Patroni's leader is not the published primary. {@code POST /failover} demotes the
   * current leader, even one that Patroni has just promoted.
   */
  private static Optional<Refusal> checkLeader(Cluster cluster, ManagerStatus status) {
    if (status.standbyCluster()) {
      return Optional.of(
          new Refusal(
              "this is a standby cluster, which accepts no writes; change its leader"
                  + " with patronictl switchover"));
    }
    Optional<Node> publishedPrimary = Optional.ofNullable(cluster.primary()).flatMap(cluster::node);
    return status
        .leader()
        .filter(leader -> publishedPrimary.flatMap(status::member).filter(leader::equals).isEmpty())
        .map(leader ->
            new Refusal(
                "Patroni reports %s as the leader, but %s is published as the primary; try again once %s is published"
                    .formatted(
                        leader.name(),
                        publishedPrimary.map(Node::name).orElse("no node"),
                        leader.name())));
  }

  /** Refuses a drill, because the manager has no operation that switches over and back. */
  public static Decision drill(DecisionSnapshot snapshot, FailoverManager manager) {
    return Decision.refusal(
        manager.id(),
        "drills are not supported for clusters managed by "
            + manager.displayName()
            + "; switch over, then switch back",
        List.of(),
        snapshot.votes());
  }

  /** Returns a copy of the decision with Patroni's result. */
  public static Decision withResult(Decision decision, DecisionOutcome outcome, String message) {
    return decision.with(outcome, message);
  }

  private static Optional<Refusal> checkFailover(
      DecisionSnapshot snapshot, @Nullable Node targetNode, ManagerStatus status) {
    if (snapshot.primary().filter(NodeObservations::acceptsWrites).isPresent()) {
      return Optional.of(
          new Refusal(
              "takes-writes", "the primary accepts writes; use a switchover, which loses no data"));
    }
    return checkPatroniAvailable(status)
        .or(() ->
            targetNode == null
                ? Optional.of(new Refusal("Patroni requires a target node for a manual failover"))
                : Optional.empty());
  }

  private static Optional<Refusal> checkSwitchover(
      @Nullable Node targetNode, ManagerStatus status) {
    if (status.silence() == null && status.leader().isEmpty()) {
      return Optional.of(
          new Refusal("primary-not-well", "Patroni reports no leader; use a failover instead"));
    }
    return checkPatroniAvailable(status)
        .or(() ->
            targetNode == null && status.paused()
                ? Optional.of(
                    new Refusal("Patroni is paused, so a switchover requires a target node"))
                : Optional.empty())
        .or(() -> checkSynchronous(targetNode, status));
  }

  private static Optional<Refusal> checkPatroniAvailable(ManagerStatus status) {
    return Optional.ofNullable(status.silence())
        .map(reason ->
            new Refusal("Patroni manages this cluster, but its API is not responding: " + reason))
        .or(() ->
            Optional.ofNullable(status.denial())
                .map(reason -> new Refusal("the Patroni API denies changes: " + reason)));
  }

  /** In synchronous mode, Patroni switches over only to a synchronous standby. */
  private static Optional<Refusal> checkSynchronous(
      @Nullable Node targetNode, ManagerStatus status) {
    String synchronousNames =
        status.members().stream()
            .filter(Member::synchronous)
            .map(Member::name)
            .collect(joining(", "));
    boolean targetIsAsynchronous =
        targetNode != null
            && !synchronousNames.isEmpty()
            && status.member(targetNode).filter(it -> !it.synchronous()).isPresent();
    return targetIsAsynchronous
        ? Optional.of(
            new Refusal("Patroni switches over only to a synchronous standby: " + synchronousNames))
        : Optional.empty();
  }

  private static Optional<Refusal> checkTarget(@Nullable Node targetNode, ManagerStatus status) {
    if (targetNode == null) {
      return Optional.empty();
    }
    Member member = status.member(targetNode).orElse(null);
    if (member == null) {
      String memberNames = status.members().stream().map(Member::name).collect(joining(", "));
      return Optional.of(
          new Refusal(
              "Patroni has no member " + targetNode.name() + "; its members are: " + memberNames));
    }
    if (status.leader().filter(member::equals).isPresent()) {
      return Optional.of(new Refusal(targetNode.name() + " is already the Patroni leader"));
    }
    if (member.barred()) {
      return Optional.of(
          new Refusal(targetNode.name() + " cannot be promoted: its Patroni tags exclude it"));
    }
    return member.healthy()
        ? Optional.empty()
        : Optional.of(
            new Refusal(
                targetNode.name()
                    + " cannot be promoted: its Patroni state is "
                    + stateLabel(member)));
  }

  private static String stateLabel(Member member) {
    return member.state().isEmpty() ? "unknown" : member.state();
  }

  private static String describeRequest(
      DecisionOutcome requestedOutcome, @Nullable Node targetNode, ManagerStatus status) {
    String fromClause = status.leader().map(leader -> " from " + leader.name()).orElse("");
    String toClause = targetNode == null ? "" : " to " + targetNode.name();
    return "Patroni is asked to "
        + (requestedOutcome == DecisionOutcome.FAIL_OVER ? "fail over" : "switch over" + fromClause)
        + toClause
        + " and makes the final decision";
  }
}
