package org.failoverdashboard.web.operations;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import org.failoverdashboard.core.api.DataLoss;
import org.failoverdashboard.core.api.Decision;
import org.failoverdashboard.core.api.DecisionOutcome;
import org.failoverdashboard.core.api.GuardVeto;
import org.failoverdashboard.core.api.OperationBlocker;
import org.failoverdashboard.core.api.PromotionCandidate;
import org.failoverdashboard.core.domain.OperationBlockers;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.jspecify.annotations.Nullable;

/**
 * The REST representation of a decision.
 *
 * @param rule the id of the matching rule
 * @param wouldPromote the first candidate's name; null if there is none
 * @param bytesAtRisk bytes of WAL that it is known to lack; null without a candidate
 * @param loss a sentence on the possible data loss; null without a candidate
 * @param lossExcluded whether acknowledged commits are proven safe; null without a candidate
 * @param lossLimitBytes the most that can be lost; null unless the lease gate bounds the loss
 * @param candidates in promotion order, blocked ones last
 * @param vetoes the blocking guards, each with how to override it
 * @param overridden the vetoes that the request overrides
 * @param votes each instance's diagnosis
 * @param obstacles the blockers, each with its override and risk or its remedy
 * @param expectedOutageMs the predicted write outage of a switchover; otherwise null
 */
public record DecisionItem(
    String rule,
    DecisionOutcome outcome,
    String reason,
    @Nullable String wouldPromote,
    @Nullable Long bytesAtRisk,
    @Nullable String loss,
    @Nullable Boolean lossExcluded,
    @Nullable Long lossLimitBytes,
    List<CandidateItem> candidates,
    List<GuardVeto> vetoes,
    @JsonProperty("lifted") List<GuardVeto> overridden,
    List<VoteItem> votes,
    List<OperationBlocker> obstacles,
    @Nullable Long expectedOutageMs) {

  /**
   * @param position the end of the WAL it holds, as PostgreSQL writes it: {@code 16/B374D848}
   * @param blockedBy why it may not be promoted; null when it may
   */
  public record CandidateItem(
      String node,
      String region,
      String position,
      int timeline,
      boolean synchronous,
      @Nullable String blockedBy) {
    static CandidateItem from(PromotionCandidate candidate) {
      return new CandidateItem(
          candidate.node().name(),
          candidate.node().region(),
          candidate.position().toString(),
          candidate.timeline(),
          candidate.synchronous(),
          candidate.blockedBy());
    }
  }

  /** One instance's diagnosis. */
  public record VoteItem(@JsonProperty("observer") String instance, Diagnosis.Kind diagnosis) {}

  public static DecisionItem of(Decision decision) {
    DataLoss loss = decision.loss();
    return new DecisionItem(
        decision.rule(),
        decision.outcome(),
        decision.reason(),
        decision.bestCandidate().map(candidate -> candidate.node().name()).orElse(null),
        loss == null ? null : loss.bytes(),
        loss == null ? null : loss.describe(),
        loss == null ? null : Boolean.valueOf(!loss.isAtRisk()),
        loss instanceof DataLoss.Bounded bounded ? Long.valueOf(bounded.limitBytes()) : null,
        decision.candidates().stream().map(CandidateItem::from).toList(),
        decision.vetoes(),
        decision.overridden(),
        decision.votes().stream()
            .map(vote -> new VoteItem(vote.instance(), vote.diagnosis()))
            .toList(),
        OperationBlockers.of(decision),
        decision.expectedOutageMs());
  }
}
