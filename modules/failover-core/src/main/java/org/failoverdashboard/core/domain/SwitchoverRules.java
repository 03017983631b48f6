package org.failoverdashboard.core.domain;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.failoverdashboard.core.api.DataLoss;
import org.failoverdashboard.core.api.Decision;
import org.failoverdashboard.core.api.DecisionOutcome;
import org.failoverdashboard.core.api.DecisionSnapshot;
import org.failoverdashboard.core.api.Finding.Severity;
import org.failoverdashboard.core.api.GuardVeto;
import org.failoverdashboard.core.api.PromotionCandidate;
import org.failoverdashboard.core.api.Readiness;
import org.failoverdashboard.core.slots.LogicalSlotRules;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.jspecify.annotations.Nullable;

/** Decides whether a requested switchover can start, and chooses its target. */
public final class SwitchoverRules {
  /** The vetoes that a switchover or drill can override. */
  public static final Set<String> OVERRIDABLE_GUARDS = Set.of(LogicalSlotRules.SLOT_LOSS_RULE);

  private SwitchoverRules() {}

  /**
   * Decides on a switchover request.
   *
   * @param requestedTarget the requested standby; null for the best candidate
   * @param readiness the result of the readiness checks
   * @return SWITCH_OVER with the target as its subject, or REFUSE
   */
  public static Decision decide(
      DecisionSnapshot snapshot, @Nullable NodeId requestedTarget, Readiness readiness) {
    return decide(snapshot, requestedTarget, readiness, Set.of());
  }

  /** Decides on a switchover request with overrides from {@link #OVERRIDABLE_GUARDS}. */
  public static Decision decide(
      DecisionSnapshot snapshot,
      @Nullable NodeId requestedTarget,
      Readiness readiness,
      Collection<String> overrides) {
    return evaluate(snapshot, requestedTarget, readiness, vetoes(snapshot, readiness), overrides);
  }

  /** Decides about a drill: a switchover that the policy must allow as well. */
  public static Decision drill(
      DecisionSnapshot snapshot, @Nullable NodeId requestedTarget, Readiness readiness) {
    return drill(snapshot, requestedTarget, readiness, Set.of());
  }

  /** Decides on a drill with overrides from {@link #OVERRIDABLE_GUARDS}. */
  public static Decision drill(
      DecisionSnapshot snapshot,
      @Nullable NodeId requestedTarget,
      Readiness readiness,
      Collection<String> overrides) {
    List<GuardVeto> vetoes = vetoes(snapshot, readiness);
    if (!snapshot.cluster().policy().drillsAllowed()) {
      vetoes.add(
          new GuardVeto(
              "drills-not-allowed",
              "the policy does not allow drills",
              "allow drills in the policy"));
    }
    return evaluate(snapshot, requestedTarget, readiness, vetoes, overrides);
  }

  private static List<GuardVeto> vetoes(DecisionSnapshot snapshot, Readiness readiness) {
    List<GuardVeto> vetoes = new ArrayList<>(SwitchoverGuard.vetoes(snapshot));
    vetoes.addAll(ReadinessRules.vetoes(readiness, Severity::forbidsSwitchover));
    return vetoes;
  }

  private static Decision evaluate(
      DecisionSnapshot snapshot,
      @Nullable NodeId requestedTarget,
      Readiness readiness,
      List<GuardVeto> vetoes,
      Collection<String> overrides) {
    List<PromotionCandidate> targets =
        SwitchoverTargets.rankStandbys(snapshot, requestedTarget, readiness);
    if (targets.stream().noneMatch(PromotionCandidate::eligible)) {
      // A standby that would lose a logical slot is the last resort.
      targets =
          SwitchoverTargets.rankStandbys(
              snapshot, requestedTarget, readiness.without(LogicalSlotRules.SLOT_LOSS_RULE));
    }

    return choose(snapshot, requestedTarget, readiness, vetoes, overrides, targets);
  }

  /** Chooses from targets that are already ranked. */
  static Decision choose(
      DecisionSnapshot snapshot,
      @Nullable NodeId requestedTarget,
      Readiness readiness,
      List<GuardVeto> vetoes,
      Collection<String> overrides,
      List<PromotionCandidate> targets) {
    PromotionCandidate target = selectTarget(targets, requestedTarget);
    if (!vetoes.isEmpty()) {
      String reasons = vetoes.stream().map(GuardVeto::reason).collect(Collectors.joining("; "));
      return refuse("switchover-vetoed", reasons, targets, vetoes, snapshot);
    }
    if (target == null) {
      return refuse("no-target", CandidateSelector.whyNone(targets), targets, vetoes, snapshot);
    }
    if (!target.eligible()) {
      String reason = target.node().name() + " " + target.blockedBy();
      return refuse("target-barred", reason, targets, vetoes, snapshot);
    }
    List<GuardVeto> slotLossVetoes =
        readiness.findings().stream()
            .filter(finding ->
                finding.check().equals(LogicalSlotRules.SLOT_LOSS_RULE)
                    && target.node().name().equals(finding.node()))
            .map(ReadinessRules::toVeto)
            .toList();
    if (!slotLossVetoes.isEmpty() && !overrides.contains(LogicalSlotRules.SLOT_LOSS_RULE)) {
      return refuse(
          LogicalSlotRules.SLOT_LOSS_RULE,
          slotLossVetoes.getFirst().reason(),
          targets,
          slotLossVetoes,
          snapshot);
    }
    Readiness relevantReadiness =
        snapshot.cluster().policy().preserveLogicalSlots()
            ? readiness.without("logical-slot-stays")
            : readiness;
    return new Decision(
        "switchover-ordered",
        DecisionOutcome.SWITCH_OVER,
        target.node().name()
            + " becomes the primary; no acknowledged commit is lost"
            + ReadinessRules.describeAftermath(target.node(), relevantReadiness),
        target.node().id(),
        targets,
        new DataLoss.None(),
        vetoes,
        slotLossVetoes,
        snapshot.votes());
  }

  private static @Nullable PromotionCandidate selectTarget(
      List<PromotionCandidate> targets, @Nullable NodeId requestedTarget) {
    return targets.stream()
        .filter(
            it -> requestedTarget == null ? it.eligible() : it.node().id().equals(requestedTarget))
        .findFirst()
        .orElse(null);
  }

  private static Decision refuse(
      String rule,
      String reason,
      List<PromotionCandidate> targets,
      List<GuardVeto> vetoes,
      DecisionSnapshot snapshot) {
    return new Decision(
        rule,
        DecisionOutcome.REFUSE,
        reason,
        null,
        targets,
        null,
        vetoes,
        List.of(),
        snapshot.votes());
  }
}
