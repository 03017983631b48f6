package org.failoverdashboard.core.api;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.jspecify.annotations.Nullable;

/**
 * The action that the rules chose for a cluster, with its reasons.
 *
 * @param rule the id of the rule that matched
 * @param reason the explanation for users
 * @param subject the node to adopt, fence or switch over to; otherwise null
 * @param candidates in promotion order, with the ineligible ones last
 * @param loss the possible data loss of promoting the first candidate; null without a candidate
 * @param vetoes the vetoes of all guards, even if an earlier rule matched
 * @param overridden the vetoes that an operator overrode
 * @param expectedOutage how long a switchover would stop writes; null if there is no prediction
 */
public record Decision(
    String rule,
    DecisionOutcome outcome,
    String reason,
    @Nullable NodeId subject,
    List<PromotionCandidate> candidates,
    @Nullable DataLoss loss,
    List<GuardVeto> vetoes,
    List<GuardVeto> overridden,
    List<InstanceVote> votes,
    @Nullable Duration expectedOutage) {
  /** Part of the reason if the primary did not crash. */
  public static final String ORDERLY_SHUTDOWN = "the primary was shut down normally";

  /** Creates a decision without a predicted outage. */
  public Decision(
      String rule,
      DecisionOutcome outcome,
      String reason,
      @Nullable NodeId subject,
      List<PromotionCandidate> candidates,
      @Nullable DataLoss loss,
      List<GuardVeto> vetoes,
      List<GuardVeto> overridden,
      List<InstanceVote> votes) {
    this(rule, outcome, reason, subject, candidates, loss, vetoes, overridden, votes, null);
  }

  public Decision {
    candidates = List.copyOf(candidates);
    vetoes = List.copyOf(vetoes);
    overridden = List.copyOf(overridden);
    votes = List.copyOf(votes);
  }

  /** Returns the best eligible candidate, regardless of guards. */
  public Optional<PromotionCandidate> bestCandidate() {
    return candidates.stream().filter(PromotionCandidate::eligible).findFirst();
  }

  /** Creates a refusal that names no node and no candidates. */
  public static Decision refusal(
      String rule, String reason, List<GuardVeto> vetoes, List<InstanceVote> votes) {
    return new Decision(
        rule, DecisionOutcome.REFUSE, reason, null, List.of(), null, vetoes, List.of(), votes);
  }

  /** Returns a copy with another outcome and reason. */
  public Decision with(DecisionOutcome newOutcome, String newReason) {
    return new Decision(
        rule, newOutcome, newReason, subject, candidates, loss, vetoes, overridden, votes);
  }

  public Decision withExpectedOutage(Duration outage) {
    return new Decision(
        rule, outcome, reason, subject, candidates, loss, vetoes, overridden, votes, outage);
  }

  public @Nullable Long expectedOutageMs() {
    return expectedOutage == null ? null : expectedOutage.toMillis();
  }
}
