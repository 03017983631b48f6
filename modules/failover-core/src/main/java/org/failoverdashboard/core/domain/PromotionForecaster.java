package org.failoverdashboard.core.domain;

import java.time.Duration;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.failoverdashboard.core.api.Condition.Trait;
import org.failoverdashboard.core.api.Decision;
import org.failoverdashboard.core.api.DecisionOutcome;
import org.failoverdashboard.core.api.DecisionSnapshot;
import org.failoverdashboard.core.api.Finding;
import org.failoverdashboard.core.api.Finding.Severity;
import org.failoverdashboard.core.api.PromotionForecast;
import org.failoverdashboard.core.api.PromotionForecast.PromotionMode;
import org.failoverdashboard.core.api.Readiness;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.monitoring.api.observations.WitnessSelector;
import org.failoverdashboard.regions.api.inventory.Node;

/**
 * Predicts the supervisor's response to a failure.
 *
 * <p>Invariant: only {@link ReadinessRules#decide} says whether a failover starts, and with which
 * candidate. A finding can only add a caveat.
 */
public final class PromotionForecaster {
  private PromotionForecaster() {}

  /**
   * @param failure the snapshot right after the assumed failure
   */
  public static PromotionForecast forecast(DecisionSnapshot failure, Readiness latest) {
    // The supervisor runs the first check itself before it acts.
    Readiness readiness = latest.equals(Readiness.UNCHECKED) ? Readiness.NO_FINDINGS : latest;
    DecisionSnapshot snapshot = Drawbacks.rank(failure, readiness);
    Decision first = ReadinessRules.decide(snapshot, () -> readiness);
    Duration delay = RuleTable.failsOverIn(snapshot, first).orElse(null);
    DecisionSnapshot due = delay == null ? snapshot : snapshot.after(delay);
    Decision last =
        delay == null
            ? RuleTable.afterTimedGuards(snapshot, first)
            : ReadinessRules.decide(due, () -> readiness);
    Optional<Duration> confirmation =
        snapshot.diagnosis().kind() == Diagnosis.Kind.PRIMARY_DEAD
            ? WitnessSelector.confirmationDelay(snapshot.observations(), snapshot.nowNanos())
            : Optional.of(Duration.ZERO);
    if (last.outcome() == DecisionOutcome.FAIL_OVER && confirmation.isEmpty()) {
      last = ReadinessRules.decide(unconfirmed(due), () -> readiness);
    }
    if (last.outcome() != DecisionOutcome.FAIL_OVER) {
      Decision refusal = last;
      return confirmation
          .flatMap(_ -> afterApproval(snapshot, refusal, readiness))
          .map(it -> new PromotionForecast(it, PromotionMode.ON_APPROVAL, null, null))
          .orElseGet(() -> new PromotionForecast(refusal, PromotionMode.MANUAL, null, null));
    }
    Node candidate = last.bestCandidate().orElseThrow().node();
    Optional<Finding> risk = findPromotionRisk(due, candidate, readiness);
    return new PromotionForecast(
        ReadinessRules.withAftermath(first, readiness),
        risk.isPresent() ? PromotionMode.ATTEMPTED : PromotionMode.AUTOMATIC,
        Stream.concat(Stream.ofNullable(delay), confirmation.stream())
            .filter(Duration::isPositive)
            .max(Duration::compareTo)
            .orElse(null),
        risk.or(() -> findClientProblem(candidate, readiness)).orElse(null));
  }

  /**
   * Returns the refusal with the candidate and loss of its approval. Without the control database,
   * any remaining instance can execute that.
   */
  private static Optional<Decision> afterApproval(
      DecisionSnapshot snapshot, Decision refusal, Readiness readiness) {
    return FailoverProposals.of(
            snapshot.withContext(snapshot.circumstances().ifControlDatabaseUp()), readiness)
        .filter(_ -> !snapshot.votes().isEmpty())
        .map(FailoverProposals.Proposal::decision)
        .map(approved ->
            new Decision(
                refusal.rule(),
                refusal.outcome(),
                refusal.reason(),
                null,
                Stream.concat(
                        approved.bestCandidate().stream(),
                        refusal.candidates().stream()
                            .filter(it ->
                                !it.node()
                                    .id()
                                    .equals(approved.bestCandidate().orElseThrow().node().id())))
                    .toList(),
                approved.loss(),
                refusal.vetoes(),
                refusal.overridden(),
                refusal.votes()));
  }

  private static DecisionSnapshot unconfirmed(DecisionSnapshot snapshot) {
    return snapshot.withDiagnosis(
        new Diagnosis(
            Diagnosis.Kind.PRIMARY_SUSPECTED,
            snapshot.cluster().primary(),
            "the failure could not be confirmed, because no remaining standby streams from the"
                + " primary"));
  }

  /**
   * Ignores cluster-wide findings that block only automatic failover. They repeat an earlier
   * decision of the rules.
   */
  private static Optional<Finding> findPromotionRisk(
      DecisionSnapshot snapshot, Node candidate, Readiness readiness) {
    return readiness
        .standbyBlocker(candidate, Severity::forbidsFailover)
        .or(() -> readiness.clusterBlockers(Severity.FORBIDS_BOTH::equals).stream().findFirst())
        .or(() -> findNeededUndetachable(snapshot, readiness))
        .or(() ->
            readiness.findings().stream()
                .filter(it -> it.has(Trait.MAY_PREVENT_FAILOVER))
                .findFirst())
        .or(() ->
            readiness.unverified().stream()
                .filter(it -> it.severity().preventsReadiness())
                .findFirst());
  }

  /** A running failover is abandoned if it cannot detach enough standbys to rule out a loss. */
  private static Optional<Finding> findNeededUndetachable(
      DecisionSnapshot snapshot, Readiness readiness) {
    Predicate<NodeObservations> undetachable =
        it ->
            !it.node().id().equals(snapshot.cluster().primary())
                && it.current().isPresent()
                && !readiness.canBeDetached(it.node());
    return snapshot.observations().others().stream()
        .filter(undetachable)
        .findFirst()
        .filter(_ ->
            RuleTable.decide(snapshot.withoutNodes(undetachable)).outcome()
                != DecisionOutcome.FAIL_OVER)
        .flatMap(it -> readiness.standbyBlocker(it.node(), _ -> false));
  }

  private static Optional<Finding> findClientProblem(Node candidate, Readiness readiness) {
    Predicate<Severity> blocksWrites = Severity.HOLDS_WRITES_UP::equals;
    return readiness.clusterBlockers(blocksWrites).stream()
        .filter(it -> it.candidates().isEmpty() || it.candidates().contains(candidate.name()))
        .findFirst()
        .or(() -> readiness.standbyBlocker(candidate, blocksWrites));
  }
}
