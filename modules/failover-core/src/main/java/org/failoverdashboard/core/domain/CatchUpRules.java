package org.failoverdashboard.core.domain;

import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.failoverdashboard.core.api.DecisionContext;
import org.failoverdashboard.core.api.PreFailoverTopology;
import org.failoverdashboard.core.api.PromotionCandidate;
import org.failoverdashboard.core.api.ProposedFailover;
import org.failoverdashboard.core.api.StandbyPosition;
import org.failoverdashboard.regions.api.inventory.NodeId;

/**
 * Lets a candidate fetch the WAL that only a standby that needs approval has. Otherwise that WAL
 * would block the automatic failover, or be lost.
 */
public final class CatchUpRules {
  /** A running attempt refuses a user's request, so attempts must be rare. */
  private static final Duration RETRY_DELAY = Duration.ofMinutes(1);

  private CatchUpRules() {}

  /** Returns the most advanced standby from which the candidate could fetch more WAL. */
  static Optional<StandbyPosition> source(
      PreFailoverTopology topology,
      Collection<StandbyPosition> positions,
      PromotionCandidate candidate,
      Set<NodeId> unavailable) {
    return positions.stream()
        .filter(it -> it.position().compareTo(candidate.position()) > 0)
        .filter(it -> topology.needsApproval(it.node()) && !it.node().maintenance())
        .filter(it -> !unavailable.contains(it.node().id()))
        .filter(it -> it.timeline() == candidate.timeline() && it.history().counts())
        .filter(it -> CandidateSelector.walProblem(topology, it) == null)
        .max(Comparator.comparing(StandbyPosition::position));
  }

  /** Returns the positions as they would be once the best candidate has caught up. */
  public static List<StandbyPosition> assumeCaughtUp(
      PreFailoverTopology topology,
      Collection<StandbyPosition> positions,
      Set<NodeId> unavailable) {
    if (topology.standbys().stream().noneMatch(topology::needsApproval)) {
      return List.copyOf(positions);
    }
    return CandidateSelector.of(topology, positions).stream()
        .filter(it -> it.eligible() && !unavailable.contains(it.node().id()))
        .findFirst()
        .flatMap(best ->
            source(topology, positions, best, unavailable)
                .map(source ->
                    positions.stream()
                        .map(it ->
                            it.node().id().equals(best.node().id()) ? it.at(source.position()) : it)
                        .toList()))
        .orElseGet(() -> List.copyOf(positions));
  }

  /** A user's request is always attempted. */
  static boolean isDue(DecisionContext context) {
    Duration age = context.sinceFailedCatchUp();
    return age == null || age.compareTo(RETRY_DELAY) >= 0 || context.request() != null;
  }

  /** Asks for approval instead, if the candidate is refused because it could not catch up. */
  static FailoverRefusal explain(
      FailoverRefusal refusal,
      PreFailoverTopology topology,
      Collection<StandbyPosition> positions,
      PromotionCandidate candidate) {
    return source(topology, positions, candidate, Set.of())
        .filter(
            _ -> refusal.rule().equals(DataLossEstimator.LOSS_RULE) && topology.request() == null)
        .map(source ->
            new FailoverRefusal(
                ProposedFailover.RULE,
                "%s could not fetch the last WAL from %s, which is promoted only on approval"
                    .formatted(candidate.node().name(), source.node().name())))
        .orElse(refusal);
  }
}
