package org.failoverdashboard.core.domain;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.core.api.Decision;
import org.failoverdashboard.core.api.DecisionOutcome;
import org.failoverdashboard.core.api.DecisionSnapshot;
import org.failoverdashboard.core.api.ManualFailoverRequest;
import org.failoverdashboard.core.api.OperationBlocker;
import org.failoverdashboard.core.api.PromotionCandidate;
import org.failoverdashboard.core.api.ProposedFailover;
import org.failoverdashboard.core.api.Readiness;
import org.failoverdashboard.regions.api.inventory.Node;

/**
 * Works out the request that approves a failover, so that the operator needs one step.
 *
 * <p>Invariant: the rules of an ordinary manual failover accept the proposal on this snapshot. A
 * readiness finding can change its target, but never hides it: the finding may be outdated, and the
 * request checks again.
 */
public final class FailoverProposals {
  private static final Actor OPERATOR = Actor.user("operator");

  /**
   * @param decision the result of the proposed request
   */
  public record Proposal(ProposedFailover failover, Decision decision) {}

  private FailoverProposals() {}

  /** Returns nothing unless the primary has failed and only an approval can replace it. */
  public static Optional<Proposal> of(DecisionSnapshot snapshot, Readiness readiness) {
    if (readiness.monitorOnly()
        || snapshot.cluster().nodes().stream().noneMatch(snapshot.cluster()::needsApproval)) {
      return Optional.empty();
    }
    DecisionFacts facts = DecisionFacts.of(snapshot);
    if (!facts.failoverRequired() || facts.approvalRefusal().isEmpty()) {
      return Optional.empty();
    }
    List<Node> targets =
        facts.candidates().stream()
            .filter(PromotionCandidate::awaitsApproval)
            .map(PromotionCandidate::node)
            .toList();
    return Stream.of(ReadinessRules.afterPrimaryFailure(readiness), Readiness.NO_FINDINGS)
        .flatMap(findings ->
            targets.stream().flatMap(it -> propose(snapshot.ifLeading(), findings, it).stream()))
        .findFirst();
  }

  /** The rules report one obstacle at a time, so they are applied until none is left. */
  private static Optional<Proposal> propose(
      DecisionSnapshot snapshot, Readiness readiness, Node target) {
    List<OperationBlocker> risks = new ArrayList<>();
    while (true) {
      Set<String> overrides =
          risks.stream()
              .flatMap(it -> Stream.ofNullable(it.override()))
              .collect(Collectors.toSet());
      Decision decision =
          ReadinessRules.planRequest(
              snapshot.withRequest(
                  new ManualFailoverRequest(OPERATOR, "approval", target.id(), overrides)),
              readiness);
      List<OperationBlocker> blockers = OperationBlockers.of(decision);
      if (blockers.isEmpty() && decision.outcome() == DecisionOutcome.FAIL_OVER) {
        return Optional.of(
            new Proposal(
                new ProposedFailover(
                    target.name(),
                    target.region(),
                    Objects.requireNonNull(decision.loss()).describe(),
                    risks,
                    SynchronousQuorumCheck.whyWritesWait(snapshot, decision).orElse(null)),
                decision));
      }
      OperationBlocker next = blockers.stream().findFirst().orElse(null);
      String override = next == null ? null : next.override();
      if (next == null
          || override == null
          || overrides.contains(override)
          || !ManualFailoverRequest.OVERRIDABLE_GUARDS.contains(override)) {
        return Optional.empty();
      }
      risks.add(next);
    }
  }
}
