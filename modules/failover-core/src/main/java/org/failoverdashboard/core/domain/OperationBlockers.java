package org.failoverdashboard.core.domain;

import static org.failoverdashboard.core.api.OperationBlocker.SuggestedAction.COMMIT_ALONE;
import static org.failoverdashboard.core.api.OperationBlocker.SuggestedAction.END_MAINTENANCE;
import static org.failoverdashboard.core.api.OperationBlocker.SuggestedAction.FAIL_OVER;
import static org.failoverdashboard.core.api.OperationBlocker.SuggestedAction.NAME_PRIMARY;
import static org.failoverdashboard.core.api.OperationBlocker.SuggestedAction.RESUME;
import static org.failoverdashboard.core.api.OperationBlocker.SuggestedAction.START_STANDBY;
import static org.failoverdashboard.core.api.OperationBlocker.SuggestedAction.SWITCH_OVER;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.failoverdashboard.core.api.Condition;
import org.failoverdashboard.core.api.Decision;
import org.failoverdashboard.core.api.Drawback;
import org.failoverdashboard.core.api.GuardVeto;
import org.failoverdashboard.core.api.ManualFailoverRequest;
import org.failoverdashboard.core.api.OperationBlocker;
import org.failoverdashboard.core.api.OperationBlocker.SuggestedAction;
import org.failoverdashboard.core.api.ProposedFailover;
import org.failoverdashboard.core.readiness.ReadinessTable;
import org.jspecify.annotations.Nullable;

/** Lists what blocks a requested operation, with the remedy, override and risk of each obstacle. */
public final class OperationBlockers {
  static final String NO_SPACE_RULE = "no-room";

  /** The risk of each override that is no readiness check, by its id. */
  static final Map<String, String> RISKS =
      Map.ofEntries(
          Map.entry(
              ManualFailoverRequest.AUTOMATIC_FAILOVER_OFF,
              "There is no additional risk: the policy only requires that the failover"
                  + " is manual."),
          Map.entry(
              "cool-down",
              "The cause of the last failure may also bring down the next primary. Fix"
                  + " the cause first, if you know it."),
          Map.entry(
              "warm-up",
              "Monitoring has only just started and may not have detected yet that the"
                  + " primary is running."),
          Map.entry(
              ManualFailoverRequest.CIRCUIT_BREAKER,
              "Many clusters are failing at once, which may be a network problem of"
                  + " Failover Dashboard itself. The primary may still be accepting writes."),
          Map.entry(
              "not-enough-observers",
              "Clients may still reach the primary. It may keep accepting writes"
                  + " alongside the new primary (split brain)."),
          Map.entry(
              "primary-never-seen",
              "It is unknown which commits the primary acknowledged. Any amount of data"
                  + " may be lost."),
          Map.entry(
              "not-proved",
              "The failure of the primary is not confirmed. It may keep accepting"
                  + " writes alongside the new primary (split brain), and those writes will"
                  + " be lost."),
          Map.entry(
              "seen-by-others",
              "Other instances can still reach the primary. It may keep accepting"
                  + " writes alongside the new primary (split brain), and those writes will"
                  + " be lost."),
          Map.entry(
              NO_SPACE_RULE,
              "The standby's disk may also be full, and it has no more transaction IDs"
                  + " than the primary. The new primary may then reject writes too, and you"
                  + " cannot switch back until the former primary has rejoined."),
          Map.entry(
              TimelineDivergence.COMPETING_HISTORIES_RULE,
              "Each timeline may have commits that the other lacks. Commits that exist"
                  + " only on the timeline you do not choose will be lost."),
          Map.entry(
              SwitchoverRules.NOT_READY_RULE,
              "Clients may be unable to write after the switchover, until you fix the cause."),
          Map.entry(
              SwitchoverRules.LONG_PAUSE_RULE,
              "Clients cannot write until the standbys have caught up. No commit is lost."),
          Map.entry(
              DataLossEstimator.LOSS_RULE,
              "Commits that were acknowledged to clients may be lost. The clients are"
                  + " not notified."),
          Map.entry(
              DataLossEstimator.SPLIT_BRAIN_RULE,
              "The former primary may keep accepting writes from clients that still"
                  + " reach it (split brain). Those writes will be lost."));

  /** The override id of each rule for which it differs from the rule id. */
  private static final Map<String, String> OVERRIDE_IDS =
      Map.of(
          "no-primary",
          "not-proved",
          "primary-rejecting",
          "not-proved",
          "primary-unreachable",
          "not-proved",
          "primary-suspected",
          "not-proved",
          RuleTable.LEFT_DETACHED_RULE,
          "not-proved",
          "left-cut-in-part",
          "not-proved",
          "promoted-by-hand",
          TimelineDivergence.COMPETING_HISTORIES_RULE);

  /** The actions to suggest when an override is unavailable or riskier. */
  private static final Map<String, List<SuggestedAction>> SUGGESTED_ACTIONS =
      Map.of(
          "paused",
          List.of(RESUME),
          "primary-in-maintenance",
          List.of(END_MAINTENANCE),
          "takes-writes",
          List.of(SWITCH_OVER),
          "primary-not-well",
          List.of(FAIL_OVER),
          SwitchoverGuard.COMMITS_STALLED.id(),
          List.of(START_STANDBY, COMMIT_ALONE),
          "no-candidate",
          List.of(START_STANDBY),
          "no-target",
          List.of(START_STANDBY),
          "competing-primaries",
          List.of(NAME_PRIMARY),
          "successor-silent",
          List.of(NAME_PRIMARY),
          "promoted-by-hand",
          List.of(NAME_PRIMARY));

  private OperationBlockers() {}

  /**
   * Returns the obstacles, most important first. An operation that would be executed has none,
   * unless it would not solve the problem.
   */
  public static List<OperationBlocker> of(Decision decision) {
    if (decision.rule().equals(RuleTable.REQUESTED_WITHOUT_SPACE_RULE)) {
      return List.of(
          toBlocker(
              NO_SPACE_RULE,
              "the primary is running but is out of disk space or transaction IDs, and"
                  + " its standbys hold the same data; to resume writes, free disk space or"
                  + " end whatever is blocking VACUUM",
              null));
    }
    return switch (decision.outcome()) {
      case FAIL_OVER, SWITCH_OVER, ADOPT, RELEASE, FENCE -> List.of();
      case NOTHING, WATCH, ASK_WITNESSES, REFUSE -> {
        boolean onlyVetoes = repeatsVetoes(decision);
        Optional<OperationBlocker> collation = collationBlocker(decision);
        OperationBlocker ruleBlocker =
            collation
                .filter(_ -> decision.bestCandidate().isEmpty())
                .orElseGet(() -> toBlocker(decision.rule(), decision.reason(), null));
        Stream<OperationBlocker> vetoBlockers =
            decision.vetoes().stream()
                .map(veto -> toBlocker(veto.guard(), veto.reason(), veto.override()));
        // The guards are irrelevant if the rule cannot be overridden.
        yield Stream.concat(
                onlyVetoes
                    ? Stream.empty()
                    : Stream.concat(collation.stream(), Stream.of(ruleBlocker)).distinct(),
                onlyVetoes || ruleBlocker.override() != null ? vetoBlockers : Stream.empty())
            .toList();
      }
    };
  }

  /** Offers the excluded standby if no other is left, or if the others may lack data. */
  private static Optional<OperationBlocker> collationBlocker(Decision decision) {
    return decision.candidates().stream()
        .filter(_ ->
            Set.of("no-candidate", ProposedFailover.RULE, DataLossEstimator.LOSS_RULE)
                .contains(decision.rule()))
        .filter(it -> CandidateSelector.COLLATION_BLOCKER.equals(it.blockedBy()))
        .findFirst()
        .map(it ->
            toBlocker(Drawback.COLLATION_CHECK, it.node().name() + " " + it.blockedBy(), null));
  }

  /** Whether the rule's reason only repeats its vetoes. */
  private static boolean repeatsVetoes(Decision decision) {
    return !decision.vetoes().isEmpty()
        && decision.vetoes().stream().map(GuardVeto::reason).allMatch(decision.reason()::contains);
  }

  private static OperationBlocker toBlocker(String id, String reason, @Nullable String remedy) {
    String overrideId = OVERRIDE_IDS.getOrDefault(id, id);
    String risk =
        ReadinessTable.find(overrideId)
            .map(Condition::risk)
            .map(Condition.Risk::description)
            .orElse(RISKS.get(overrideId));
    return new OperationBlocker(
        id,
        reason,
        remedy,
        risk == null ? null : overrideId,
        risk,
        SUGGESTED_ACTIONS.getOrDefault(id, List.of()));
  }
}
