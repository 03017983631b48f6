package org.failoverdashboard.core.domain;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.failoverdashboard.core.api.Condition;
import org.failoverdashboard.core.api.DataLoss;
import org.failoverdashboard.core.api.Decision;
import org.failoverdashboard.core.api.DecisionOutcome;
import org.failoverdashboard.core.api.DecisionSnapshot;
import org.failoverdashboard.core.api.Finding.Severity;
import org.failoverdashboard.core.api.GuardVeto;
import org.failoverdashboard.core.api.PromotionCandidate;
import org.failoverdashboard.core.api.Readiness;
import org.failoverdashboard.core.readiness.DataChecks;
import org.failoverdashboard.core.readiness.MaintenanceChecks;
import org.failoverdashboard.core.readiness.ReadinessTable;
import org.failoverdashboard.core.readiness.RejoinChecks;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.jspecify.annotations.Nullable;

/** Decides whether a requested switchover can start, and chooses its target. */
public final class SwitchoverRules {
  /** The target would be unable to commit, or its clients or standbys could not reach it. */
  public static final String NOT_READY_RULE = "target-not-ready";

  /** Writes would have to wait long for a standby to catch up. */
  public static final String LONG_PAUSE_RULE = "long-pause";

  public static final String POOLER_RULE = "pooler-not-paused";

  /** The vetoes that a switchover or drill can override. */
  public static final Set<String> OVERRIDABLE_GUARDS =
      Stream.concat(
              ReadinessTable.overridable().stream().map(Condition::id),
              Stream.of(NOT_READY_RULE, LONG_PAUSE_RULE))
          .collect(Collectors.toUnmodifiableSet());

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
    Readiness binding = readiness.without(it -> it.condition().risk() != null);
    List<PromotionCandidate> targets =
        SwitchoverTargets.rankTargets(snapshot, requestedTarget, binding, Set.of());
    Decision strict = choose(snapshot, requestedTarget, readiness, vetoes, List.of(), targets);
    if (!vetoes.isEmpty()) {
      return strict;
    }
    Map<Node, List<GuardVeto>> harms = new LinkedHashMap<>();
    List<PromotionCandidate> possible =
        SwitchoverTargets.rankTargets(snapshot, requestedTarget, binding, OVERRIDABLE_GUARDS);
    possible.stream()
        .filter(PromotionCandidate::eligible)
        .forEach(it -> harms.put(it.node(), TargetVetoes.of(snapshot, it.node(), readiness)));
    // A standby that needs an override is the last resort.
    Map.Entry<Node, List<GuardVeto>> best =
        harms.entrySet().stream()
            .min(
                Map.Entry.comparingByValue(
                    Comparator.comparingInt((List<GuardVeto> it) -> remaining(it, overrides).size())
                        .thenComparingInt(List::size)))
            .orElse(null);
    if (best == null) {
      return strict;
    }
    Node target = best.getKey();
    List<PromotionCandidate> ranked =
        possible.stream()
            .map(it ->
                it.node().equals(target)
                    ? it
                    : withHarm(it, harms.getOrDefault(it.node(), List.of())))
            .sorted(Comparator.comparing(it -> !it.eligible()))
            .toList();
    List<GuardVeto> blocking = remaining(best.getValue(), overrides);
    Decision decision;
    if (blocking.isEmpty()) {
      decision = choose(snapshot, requestedTarget, readiness, vetoes, best.getValue(), ranked);
    } else if (strict.outcome() == DecisionOutcome.REFUSE && overrides.isEmpty()) {
      decision = refuse(strict.rule(), GuardVeto.reasons(blocking), targets, blocking, snapshot);
    } else {
      decision =
          refuse(
              blocking.getFirst().guard(), GuardVeto.reasons(blocking), ranked, blocking, snapshot);
    }
    boolean endsInOutage =
        best.getValue().stream().anyMatch(it -> it.guard().equals(NOT_READY_RULE));
    return endsInOutage
        ? decision
        : decision.withExpectedOutage(
            SwitchoverForecast.of(snapshot.observations(), target)
                .outage(!readiness.has(RejoinChecks.NO_REJOIN_COMMAND)));
  }

  private static List<GuardVeto> remaining(List<GuardVeto> vetoes, Collection<String> overrides) {
    return vetoes.stream().filter(it -> !overrides.contains(it.guard())).toList();
  }

  private static PromotionCandidate withHarm(PromotionCandidate candidate, List<GuardVeto> harms) {
    if (harms.isEmpty()) {
      return candidate;
    }
    String reason = harms.getFirst().reason();
    String subject = candidate.node().name() + " ";
    return candidate.withBlocker(
        reason.startsWith(subject)
            ? reason.substring(subject.length())
            : "is not ready: " + reason);
  }

  /** Chooses from targets that are already ranked. */
  static Decision choose(
      DecisionSnapshot snapshot,
      @Nullable NodeId requestedTarget,
      Readiness readiness,
      List<GuardVeto> vetoes,
      List<GuardVeto> overridden,
      List<PromotionCandidate> targets) {
    PromotionCandidate target = selectTarget(targets, requestedTarget);
    if (!vetoes.isEmpty()) {
      return refuse("switchover-vetoed", GuardVeto.reasons(vetoes), targets, vetoes, snapshot);
    }
    if (target == null) {
      return refuse("no-target", CandidateSelector.whyNone(targets), targets, vetoes, snapshot);
    }
    if (!target.eligible()) {
      String reason = target.node().name() + " " + target.blockedBy();
      return refuse("target-barred", reason, targets, vetoes, snapshot);
    }
    Readiness relevantReadiness =
        snapshot.cluster().policy().preserveLogicalSlots()
            ? readiness.without(it -> it.is(MaintenanceChecks.LOGICAL_SLOT_STAYS))
            : readiness;
    boolean emptiesTables =
        overridden.stream()
            .map(GuardVeto::guard)
            .anyMatch(
                Set.of(DataChecks.UNLOGGED_TABLES.id(), DataChecks.DATABASES_UNSCANNED.id())
                    ::contains);
    return new Decision(
        "switchover-ordered",
        DecisionOutcome.SWITCH_OVER,
        target.node().name()
            + " becomes the primary; no acknowledged commit is lost"
            + (emptiesTables ? ", except in unlogged tables" : "")
            + ReadinessRules.describeAftermath(target.node(), relevantReadiness),
        target.node().id(),
        targets,
        new DataLoss.None(),
        vetoes,
        overridden,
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
