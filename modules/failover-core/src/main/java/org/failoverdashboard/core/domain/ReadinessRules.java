package org.failoverdashboard.core.domain;

import java.util.List;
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
import org.failoverdashboard.core.slots.LogicalSlotRules;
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

  /** Predicts the decision, taking the findings into account. */
  public static Decision predict(DecisionSnapshot supposed, Readiness readiness) {
    Decision decision = RuleTable.decide(checked(supposed, readiness));
    List<GuardVeto> vetoes = vetoes(readiness);
    return decision.outcome() == DecisionOutcome.FAIL_OVER && !vetoes.isEmpty()
        ? refused(decision, "not-ready", reasons(vetoes), decision.candidates(), vetoes)
        : new Decision(
            decision.rule(),
            decision.outcome(),
            decision.reason() + afterwards(decision, readiness),
            decision.subject(),
            decision.candidates(),
            decision.loss(),
            decision.vetoes(),
            decision.lifted(),
            decision.votes());
  }

  /**
   * Treats a standby that cannot be detached as unavailable, also for the quorum. Other blocked
   * standbys are still read, and WAL that only they hold counts as lost.
   */
  private static DecisionFacts checked(DecisionSnapshot supposed, Readiness readiness) {
    Set<NodeId> barred =
        standbys(
            supposed,
            node -> readiness.standbyBlocker(node, Severity::forbidsFailover).isPresent());
    DecisionSnapshot cut =
        supposed.without(standbys(supposed, node -> !readiness.canBeDetached(node)));
    Cluster cluster = cut.observations().cluster();
    DecisionFacts facts =
        DecisionFacts.of(
            new DecisionSnapshot(
                cut.observations().with(neverPromoting(cluster, barred)),
                cut.diagnosis(),
                cut.votes(),
                cut.circumstances(),
                cut.nowNanos()));
    List<PromotionCandidate> candidates =
        facts.candidates().stream()
            .map(it ->
                barred.contains(it.node().id())
                    ? barred(declared(it, cluster), readiness, Severity::forbidsFailover)
                    : it)
            .toList();
    return new DecisionFacts(
        cut, facts.electorate(), candidates, facts.loss(), facts.guards(), facts.writable());
  }

  private static Cluster neverPromoting(Cluster cluster, Set<NodeId> barred) {
    return cluster.with(
        cluster.nodes().stream()
            .map(node -> barred.contains(node.id()) ? node.with(Promotion.NEVER) : node)
            .toList());
  }

  /** That candidate with its node as the inventory has it. */
  private static PromotionCandidate declared(PromotionCandidate candidate, Cluster cluster) {
    return new PromotionCandidate(
        cluster.node(candidate.node().id()).orElseThrow(),
        candidate.position(),
        candidate.timeline(),
        candidate.synchronous(),
        candidate.blockedBy(),
        candidate.heldUpBy());
  }

  private static Set<NodeId> standbys(DecisionSnapshot supposed, Predicate<Node> which) {
    return supposed.observations().others().stream()
        .map(NodeObservations::node)
        .filter(which)
        .map(Node::id)
        .collect(Collectors.toSet());
  }

  /** Refuses any decision that would change the servers of a monitored-only cluster. */
  public static Decision permitted(Decision decision, Readiness readiness) {
    if (!decision.outcome().changesServers() || !readiness.watchedOnly()) {
      return decision;
    }
    List<GuardVeto> vetoes = vetoes(readiness);
    return refused(decision, "watched-only", reasons(vetoes), decision.candidates(), vetoes);
  }

  /**
   * Adopts the node that an external manager promoted, even if it lacks data: that manager has
   * accepted the loss.
   */
  public static Optional<Decision> adoptExternalPromotion(
      DecisionSnapshot snapshot, Decision decision) {
    ClusterObservations seen = snapshot.observations();
    if (!isUndecided(decision.outcome()) || seen.cluster().paused() || !isLost(snapshot)) {
      return Optional.empty();
    }
    List<NodeObservations> heirs =
        SuccessorDetector.allExternallyPromoted(seen)
            .filter(node ->
                node.acceptsWrites() && SuccessorDetector.promotedAfterPrimaryLoss(seen, node))
            .toList();
    return heirs.size() == 1 && SuccessorDetector.otherWritableNodes(seen).size() == 1
        ? Optional.of(adopted(decision, heirs.getFirst().node()))
        : Optional.empty();
  }

  private static boolean isUndecided(DecisionOutcome outcome) {
    return switch (outcome) {
      case REFUSE, ASK_WITNESSES, WATCH -> true;
      case NOTHING, ADOPT, RELEASE, FENCE, FAIL_OVER, SWITCH_OVER -> false;
    };
  }

  /** After the only standby is promoted, no witness remains to confirm the failure. */
  private static boolean isLost(DecisionSnapshot snapshot) {
    return switch (snapshot.diagnosis().kind()) {
      case PRIMARY_DEAD, NO_PRIMARY -> true;
      case PRIMARY_SUSPECTED ->
          snapshot
              .observations()
              .primary()
              .filter(primary ->
                  snapshot.nowNanos() - primary.unusableSince().orElse(snapshot.nowNanos())
                      >= snapshot.observations().cluster().policy().silenceLimit().toNanos())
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

  private static Decision adopted(Decision decision, Node heir) {
    return new Decision(
        "promoted-elsewhere",
        DecisionOutcome.ADOPT,
        heir.name()
            + " was promoted by the cluster's external manager and is adopted as the primary",
        heir.id(),
        decision.candidates(),
        decision.loss(),
        decision.vetoes(),
        decision.lifted(),
        decision.votes());
  }

  /**
   * Refuses to release a primary that another installation may have quiesced, because a standby may
   * be promoted at any moment.
   */
  public static Decision quiescedElsewhere(Decision release) {
    return refused(
        release,
        "quiesced-elsewhere",
        "writes on the primary are blocked, possibly by another installation's"
            + " switchover; if none is running, adopt the primary to allow writes again",
        release.candidates(),
        release.vetoes());
  }

  private static String afterwards(Decision decision, Readiness readiness) {
    return decision.outcome() == DecisionOutcome.FAIL_OVER
        ? decision
            .bestCandidate()
            .map(first -> afterwards(first.node(), readiness.without(LogicalSlotRules.LOSS)))
            .orElse("")
        : "";
  }

  /** Lists the findings that would apply after this promotion, as a suffix for a reason. */
  static String afterwards(Node promoted, Readiness readiness) {
    return readiness.findings().stream()
        .filter(found ->
            promoted.name().equals(found.node())
                || found.severity() == Severity.LONG_WAY_BACK
                || found.severity() == Severity.HOLDS_WRITES_UP)
        .map(found -> "; " + clause(found.consequence()))
        .collect(Collectors.joining());
  }

  /** With an external manager, findings that block only automatic failover are vetoes too. */
  private static List<GuardVeto> vetoes(Readiness readiness) {
    return vetoes(
        readiness,
        severity ->
            severity == Severity.FORBIDS_BOTH
                || (readiness.watchedOnly() && severity.forbidsFailover()));
  }

  /** Converts the cluster-wide findings of that severity to vetoes. */
  static List<GuardVeto> vetoes(Readiness readiness, Predicate<Severity> forbids) {
    return readiness.clusterBlockers(forbids).stream().map(ReadinessRules::veto).toList();
  }

  static GuardVeto veto(Finding found) {
    return new GuardVeto(found.check(), clause(found.consequence()), found.remedy());
  }

  /** That candidate, unless a check bars it. */
  static PromotionCandidate barred(
      PromotionCandidate candidate, Readiness readiness, Predicate<Severity> forbids) {
    Node node = candidate.node();
    return readiness
        .standbyBlocker(node, forbids)
        .map(found ->
            candidate.withBlocker(clause(found.consequence()).substring(node.name().length() + 1)))
        .orElse(candidate);
  }

  /** Removes the final period, so that the sentence can be joined with others. */
  private static String clause(String sentence) {
    return sentence.substring(0, sentence.length() - 1);
  }

  private static String reasons(List<GuardVeto> vetoes) {
    return vetoes.stream().map(GuardVeto::reason).collect(Collectors.joining("; "));
  }

  private static Decision refused(
      Decision decision,
      String rule,
      String reason,
      List<PromotionCandidate> candidates,
      List<GuardVeto> vetoes) {
    return new Decision(
        rule,
        DecisionOutcome.REFUSE,
        reason,
        null,
        candidates,
        decision.loss(),
        vetoes,
        decision.lifted(),
        decision.votes());
  }
}
