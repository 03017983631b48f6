package org.failoverdashboard.core.domain;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.failoverdashboard.core.api.Decision;
import org.failoverdashboard.core.api.DecisionOutcome;
import org.failoverdashboard.core.api.DecisionSnapshot;
import org.failoverdashboard.core.api.Finding;
import org.failoverdashboard.core.api.Finding.Severity;
import org.failoverdashboard.core.api.GuardVeto;
import org.failoverdashboard.core.api.PromotionCandidate;
import org.failoverdashboard.core.api.Readiness;
import org.failoverdashboard.core.readiness.DataChecks;
import org.failoverdashboard.core.readiness.OwnershipChecks;
import org.failoverdashboard.core.readiness.ServerAccessChecks;
import org.failoverdashboard.core.readiness.SwitchoverChecks;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.monitoring.api.observations.SuccessorDetector;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.failoverdashboard.regions.api.inventory.Promotion;

/** Adjusts a failover decision for the readiness findings. */
public final class ReadinessRules {
  private ReadinessRules() {}

  /** Leaves out the primary's unavailability, which is no obstacle to replacing it. */
  public static Readiness afterPrimaryFailure(Readiness readiness) {
    return readiness.without(it ->
        it.is(ServerAccessChecks.LOGIN_FAILS) && Objects.equals(it.node(), readiness.primary()));
  }

  /** Provides the readiness of a cluster, which may mean querying its servers. */
  @FunctionalInterface
  public interface ReadinessSource<E extends Exception> {
    Readiness get() throws E;
  }

  /**
   * Makes the decision that the supervisor executes, and that every prediction reports.
   *
   * @param snapshot ranked by {@link Drawbacks#rank}
   * @param readiness called only if the decision would change a server
   */
  public static <E extends Exception> Decision decide(
      DecisionSnapshot snapshot, ReadinessSource<E> readiness) throws E {
    Decision decision = RuleTable.decide(snapshot);
    return decision.outcome().changesServers() ? permitted(decision, readiness.get()) : decision;
  }

  /**
   * Plans a manual failover that can be completed. It avoids blocked standbys, so that the operator
   * is offered the target and the overrides that the request needs.
   */
  public static Decision planRequest(DecisionSnapshot snapshot, Readiness readiness) {
    Decision decision =
        RuleTable.decide(factsWithReadiness(Drawbacks.rank(snapshot, readiness), readiness));
    List<GuardVeto> vetoes = vetoes(readiness);
    return decision.outcome() == DecisionOutcome.FAIL_OVER && !vetoes.isEmpty()
        ? refuse(decision, "not-ready", joinReasons(vetoes), vetoes)
        : withAftermath(decision, readiness);
  }

  /**
   * Treats a standby that cannot be detached as unavailable, also for the quorum. Other blocked
   * standbys are still read, and WAL that only they hold counts as lost.
   */
  private static DecisionFacts factsWithReadiness(DecisionSnapshot snapshot, Readiness readiness) {
    Set<NodeId> blockedNodes =
        standbyIds(
            snapshot,
            node -> readiness.standbyBlocker(node, Severity::forbidsFailover).isPresent());
    DecisionSnapshot detachableSnapshot =
        snapshot.without(standbyIds(snapshot, node -> !readiness.canBeDetached(node)));
    Cluster cluster = detachableSnapshot.cluster();
    DecisionFacts facts =
        DecisionFacts.of(
            detachableSnapshot.with(
                detachableSnapshot
                    .observations()
                    .with(withPromotionDisabled(cluster, blockedNodes))));
    List<PromotionCandidate> candidates =
        facts.candidates().stream()
            .map(it ->
                blockedNodes.contains(it.node().id())
                    ? applyBlockers(
                        withInventoryNode(it, cluster), readiness, Severity::forbidsFailover)
                    : it)
            .toList();
    return new DecisionFacts(
        detachableSnapshot,
        facts.topology(),
        candidates,
        facts.loss(),
        facts.guards(),
        facts.writable());
  }

  private static Cluster withPromotionDisabled(Cluster cluster, Set<NodeId> blockedNodes) {
    return cluster.with(
        cluster.nodes().stream()
            .map(node -> blockedNodes.contains(node.id()) ? node.with(Promotion.NEVER) : node)
            .toList());
  }

  /** That candidate with its node as the inventory has it. */
  private static PromotionCandidate withInventoryNode(
      PromotionCandidate candidate, Cluster cluster) {
    return new PromotionCandidate(
        cluster.node(candidate.node().id()).orElseThrow(),
        candidate.position(),
        candidate.timeline(),
        candidate.synchronous(),
        candidate.blockedBy(),
        candidate.heldUpBy(),
        candidate.drawback(),
        candidate.inPrimaryRegion());
  }

  private static Set<NodeId> standbyIds(DecisionSnapshot snapshot, Predicate<Node> filter) {
    return snapshot.observations().others().stream()
        .map(NodeObservations::node)
        .filter(filter)
        .map(Node::id)
        .collect(Collectors.toSet());
  }

  /** Refuses any decision that would change the servers, unless the cluster is known to be ours. */
  public static Decision permitted(Decision decision, Readiness readiness) {
    if (!decision.outcome().changesServers() || readiness.isOurs()) {
      return decision;
    }
    if (!readiness.monitorOnly()) {
      return refuse(
          decision,
          "ownership-unchecked",
          "no node has responded to a readiness check yet, so another installation or tool may"
              + " manage the cluster; check that the nodes accept new connections",
          decision.vetoes());
    }
    List<GuardVeto> vetoes = vetoes(readiness);
    String reason = vetoes.isEmpty() ? "another system manages the cluster" : joinReasons(vetoes);
    return refuse(decision, OwnershipChecks.MONITOR_ONLY.id(), reason, vetoes);
  }

  /**
   * Adopts the node that an external manager promoted, even if it lacks data: that manager has
   * accepted the loss.
   */
  public static Optional<Decision> adoptExternalPromotion(
      DecisionSnapshot snapshot, Decision decision) {
    ClusterObservations observations = snapshot.observations();
    if (!isUndecided(decision.outcome())
        || observations.cluster().paused()
        || !isPrimaryLost(snapshot)) {
      return Optional.empty();
    }
    List<NodeObservations> promotedNodes =
        SuccessorDetector.allExternallyPromoted(observations)
            .filter(node ->
                node.acceptsWrites()
                    && SuccessorDetector.promotedAfterPrimaryLoss(observations, node))
            .toList();
    return promotedNodes.size() == 1
            && SuccessorDetector.otherWritableNodes(observations).size() == 1
        ? Optional.of(adoptionDecision(decision, promotedNodes.getFirst().node()))
        : Optional.empty();
  }

  private static boolean isUndecided(DecisionOutcome outcome) {
    return switch (outcome) {
      case REFUSE, ASK_WITNESSES, WATCH -> true;
      case NOTHING, ADOPT, RELEASE, FENCE, FAIL_OVER, SWITCH_OVER -> false;
    };
  }

  /** After the only standby is promoted, no witness remains to confirm the failure. */
  private static boolean isPrimaryLost(DecisionSnapshot snapshot) {
    return switch (snapshot.diagnosis().kind()) {
      case PRIMARY_DEAD, NO_PRIMARY -> true;
      case PRIMARY_SUSPECTED ->
          snapshot
              .primary()
              .filter(primary ->
                  snapshot.nowNanos() - primary.unusableSince().orElse(snapshot.nowNanos())
                      >= snapshot.cluster().policy().silenceLimit().toNanos())
              .isPresent();
      case HEALTHY,
          DEGRADED,
          COMMITS_STALLED,
          WRITES_STALLED,
          PRIMARY_REJECTING,
          PRIMARY_UNREACHABLE,
          FOLLOWING,
          TWO_PRIMARIES,
          UNKNOWN ->
          false;
    };
  }

  private static Decision adoptionDecision(Decision decision, Node newPrimary) {
    return new Decision(
        "promoted-elsewhere",
        DecisionOutcome.ADOPT,
        newPrimary.name()
            + " was promoted by the cluster's external manager and is adopted as the primary",
        newPrimary.id(),
        decision.candidates(),
        decision.loss(),
        decision.vetoes(),
        decision.overridden(),
        decision.votes());
  }

  /**
   * Refuses to release a primary that another installation may have quiesced, because a standby may
   * be promoted at any moment.
   */
  public static Decision quiescedElsewhere(Decision release) {
    return refuse(
        release,
        "quiesced-elsewhere",
        "writes on the primary are blocked, possibly by another installation's"
            + " switchover; if none is running, adopt the primary to allow writes again",
        release.vetoes());
  }

  /** Adds the findings that would apply after this failover to its reason. */
  static Decision withAftermath(Decision decision, Readiness readiness) {
    return decision
        .bestCandidate()
        .filter(_ -> decision.outcome() == DecisionOutcome.FAIL_OVER)
        .map(it ->
            describeAftermath(
                it.node(),
                readiness.without(finding -> finding.is(SwitchoverChecks.LOGICAL_SLOT_LOSS))))
        .map(aftermath -> decision.with(decision.outcome(), decision.reason() + aftermath))
        .orElse(decision);
  }

  /** Adds the unlogged tables that this failover empties to its reason. */
  public static Decision withEmptiedTables(Decision failover, Readiness readiness) {
    String candidate = failover.bestCandidate().map(it -> it.node().name()).orElse("");
    return readiness
        .findingsOf(DataChecks.UNLOGGED_TABLES)
        .filter(it -> candidate.equals(it.node()))
        .findFirst()
        .map(it ->
            failover.with(
                failover.outcome(), failover.reason() + "; " + stripFinalPeriod(it.consequence())))
        .orElse(failover);
  }

  /** Lists the findings that would apply after this promotion, as a suffix for a reason. */
  static String describeAftermath(Node promotedNode, Readiness readiness) {
    return readiness.findings().stream()
        .filter(finding ->
            promotedNode.name().equals(finding.node())
                || finding.severity() == Severity.LONG_WAY_BACK
                || finding.severity() == Severity.HOLDS_WRITES_UP)
        .map(finding -> "; " + stripFinalPeriod(finding.consequence()))
        .collect(Collectors.joining());
  }

  /** With an external manager, findings that block only automatic failover are vetoes too. */
  private static List<GuardVeto> vetoes(Readiness readiness) {
    return vetoes(
        readiness,
        severity ->
            severity == Severity.FORBIDS_BOTH
                || (readiness.monitorOnly() && severity.forbidsFailover()));
  }

  /** Converts the cluster-wide findings of that severity to vetoes. */
  static List<GuardVeto> vetoes(Readiness readiness, Predicate<Severity> isBlocking) {
    return readiness.clusterBlockers(isBlocking).stream().map(ReadinessRules::toVeto).toList();
  }

  static GuardVeto toVeto(Finding finding) {
    return new GuardVeto(
        finding.check(), stripFinalPeriod(finding.consequence()), finding.remedy());
  }

  /** That candidate, unless a check bars it. */
  static PromotionCandidate applyBlockers(
      PromotionCandidate candidate, Readiness readiness, Predicate<Severity> isBlocking) {
    Node node = candidate.node();
    return readiness
        .standbyBlocker(node, isBlocking)
        .map(finding ->
            candidate.withBlocker(
                stripFinalPeriod(finding.consequence()).substring(node.name().length() + 1)))
        .orElse(candidate);
  }

  /** Removes the final period, so that the sentence can be joined with others. */
  private static String stripFinalPeriod(String sentence) {
    return sentence.substring(0, sentence.length() - 1);
  }

  private static String joinReasons(List<GuardVeto> vetoes) {
    return vetoes.stream().map(GuardVeto::reason).collect(Collectors.joining("; "));
  }

  private static Decision refuse(
      Decision decision, String rule, String reason, List<GuardVeto> vetoes) {
    return new Decision(
        rule,
        DecisionOutcome.REFUSE,
        reason,
        null,
        decision.candidates(),
        decision.loss(),
        vetoes,
        decision.overridden(),
        decision.votes());
  }
}
