package org.failoverdashboard.core.domain;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.common.text.UnitFormat;
import org.failoverdashboard.core.api.DataLoss;
import org.failoverdashboard.core.api.Drawback;
import org.failoverdashboard.core.api.ManualFailoverRequest;
import org.failoverdashboard.core.api.PreFailoverTopology;
import org.failoverdashboard.core.api.PromotionCandidate;
import org.failoverdashboard.core.api.ProposedFailover;
import org.failoverdashboard.core.api.StandbyPosition;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.failoverdashboard.regions.api.inventory.Promotion;
import org.failoverdashboard.regions.api.inventory.Suspension;
import org.failoverdashboard.regions.api.policy.DailyWindow;
import org.failoverdashboard.regions.api.policy.Policy;
import org.jspecify.annotations.Nullable;

/** Ranks the standbys for promotion and selects the best eligible one. */
public final class CandidateSelector {
  static final String COLLATION_BLOCKER =
      "has other collation versions than the primary, which can corrupt indexes";

  private CandidateSelector() {}

  /**
   * Returns all standbys, eligible ones first. They are ranked by WAL position, then by {@link
   * #rankingWithEqualWal}.
   *
   * @param positions the known positions; a standby without one is ineligible
   */
  public static List<PromotionCandidate> of(
      PreFailoverTopology preFailoverTopology, Collection<StandbyPosition> positions) {
    Map<NodeId, StandbyPosition> byNode =
        positions.stream()
            .collect(Collectors.toMap(position -> position.node().id(), Function.identity()));
    SynchronousStandbys synchronous = SynchronousStandbys.of(preFailoverTopology);
    return preFailoverTopology.standbys().stream()
        .map(node -> toCandidate(preFailoverTopology, synchronous, node, byNode.get(node.id())))
        .sorted(candidateRanking(preFailoverTopology.cluster().policy()))
        .toList();
  }

  /**
   * Selects the standby to promote from the final positions.
   *
   * @param preFailoverTopology the cluster when the primary was last seen
   * @param positions the positions of the detached standbys
   * @param excludedNodes nodes that were read but can no longer be promoted
   */
  public static Choice choose(
      PreFailoverTopology preFailoverTopology,
      Collection<StandbyPosition> positions,
      Set<NodeId> excludedNodes) {
    List<PromotionCandidate> candidates =
        of(preFailoverTopology, positions).stream()
            .filter(candidate -> !excludedNodes.contains(candidate.node().id()))
            .toList();
    PromotionCandidate bestCandidate =
        candidates.stream().filter(PromotionCandidate::eligible).findFirst().orElse(null);
    if (bestCandidate == null) {
      return new Choice.Refuse(
          candidates.stream().anyMatch(PromotionCandidate::awaitsApproval)
              ? ProposedFailover.RULE
              : "no-candidate",
          whyNone(candidates),
          candidates);
    }
    DataLoss loss = DataLossEstimator.of(preFailoverTopology, positions, bestCandidate);
    return TimelineDivergence.competing(preFailoverTopology, positions)
        .or(() ->
            DataLossEstimator.refused(
                    loss, preFailoverTopology, preFailoverTopology.cluster().policy())
                .map(it -> CatchUpRules.explain(it, preFailoverTopology, positions, bestCandidate)))
        .<Choice>map(refusal -> new Choice.Refuse(refusal.rule(), refusal.reason(), candidates))
        .orElseGet(() -> new Choice.Promote(bestCandidate.node(), loss));
  }

  /** Explains why no standby is eligible. */
  public static String whyNone(List<PromotionCandidate> candidates) {
    if (candidates.isEmpty()) {
      return "the cluster has no standby";
    }
    return candidates.stream()
        .map(candidate -> candidate.node().name() + " " + candidate.blockedBy())
        .collect(Collectors.joining("; "));
  }

  private static PromotionCandidate toCandidate(
      PreFailoverTopology preFailoverTopology,
      SynchronousStandbys synchronous,
      Node node,
      @Nullable StandbyPosition standbyPosition) {
    return new PromotionCandidate(
        node,
        standbyPosition == null ? Lsn.ZERO : standbyPosition.position(),
        standbyPosition == null ? 0 : standbyPosition.timeline(),
        synchronous.isSynchronous(node),
        ineligibilityReason(preFailoverTopology, node, standbyPosition),
        standbyPosition == null ? null : standbyPosition.heldUpBy(),
        preFailoverTopology.drawbacks().stream()
            .filter(it -> it.node().equals(node.name()))
            .findFirst()
            .orElse(null),
        isInPrimaryRegion(preFailoverTopology, node));
  }

  private static @Nullable String ineligibilityReason(
      PreFailoverTopology preFailoverTopology,
      Node node,
      @Nullable StandbyPosition standbyPosition) {
    if (node.maintenance()) {
      return "is in maintenance" + Suspension.describe(node.maintainedBy());
    }
    if (node.promotion() == Promotion.NEVER) {
      return "is marked never to be promoted";
    }
    if (node.promotion().isClosed() && !isRegionAllowed(preFailoverTopology, node)) {
      return closedRegionReason(node);
    }
    if (standbyPosition == null) {
      return "is not available as a standby of this cluster";
    }
    String walProblem = walProblem(preFailoverTopology, standbyPosition);
    if (walProblem != null) {
      return walProblem;
    }
    NodeId target = requestedTarget(preFailoverTopology);
    if (target != null && !target.equals(node.id())) {
      return "is not the requested target";
    }
    if (hasUnacceptedCollations(preFailoverTopology, node)) {
      return COLLATION_BLOCKER;
    }
    return target == null && preFailoverTopology.needsApproval(node)
        ? PromotionCandidate.NEEDS_APPROVAL
        : null;
  }

  /** Returns why the standby's WAL cannot be built upon; null if it can. */
  static @Nullable String walProblem(
      PreFailoverTopology preFailoverTopology, StandbyPosition standbyPosition) {
    if (!standbyPosition.history().counts()
        && !TimelineDivergence.hasRequestedTarget(preFailoverTopology)) {
      return unprovenHistoryReason(standbyPosition);
    }
    if (standbyPosition.replayPaused()) {
      return "has its replay paused";
    }
    if (standbyPosition.extent() == StandbyPosition.Extent.REPLAYING
        || standbyPosition.receivesFrom() != null) {
      return incompletePositionReason(standbyPosition);
    }
    if (standbyPosition.timeline() != preFailoverTopology.timeline()
        && !TimelineDivergence.hasRequestedTarget(preFailoverTopology)) {
      return "is on timeline %d, the primary was on %d"
          .formatted(standbyPosition.timeline(), preFailoverTopology.timeline());
    }
    return null;
  }

  private static boolean hasUnacceptedCollations(PreFailoverTopology topology, Node node) {
    return !ManualFailoverRequest.isOverridden(topology.request(), Drawback.COLLATION_CHECK)
        && topology.drawbacks().stream()
            .anyMatch(
                it -> it.node().equals(node.name()) && it.check().equals(Drawback.COLLATION_CHECK));
  }

  /**
   * A node in a closed region is eligible if the primary is still in that region, or if it is the
   * requested target.
   */
  private static boolean isRegionAllowed(PreFailoverTopology preFailoverTopology, Node node) {
    return node.id().equals(requestedTarget(preFailoverTopology))
        || isInPrimaryRegion(preFailoverTopology, node);
  }

  private static boolean isInPrimaryRegion(PreFailoverTopology preFailoverTopology, Node node) {
    return preFailoverTopology
        .cluster()
        .node(preFailoverTopology.oldPrimary())
        .filter(oldPrimary -> oldPrimary.region().equals(node.region()))
        .isPresent();
  }

  /** Applies to failovers only. A switchover never targets a closed region. */
  static String closedRegionReason(Node node) {
    return "is in "
        + node.region()
        + ", which is closed: select it as the target, or fail back to the region";
  }

  static String unprovenHistoryReason(StandbyPosition standby) {
    return standby.hasDiverged()
        ? "has diverged from the primary's history"
        : "has an unproven timeline, so a promotion or restart could lose WAL that it has confirmed"
            + " (start the primary again, or see docs/operations/troubleshooting.md)";
  }

  /** Explains why a standby's position is not final or complete. */
  static String incompletePositionReason(StandbyPosition standbyPosition) {
    String replayBlockerText =
        standbyPosition.heldUpBy() == null ? "" : ", and " + standbyPosition.heldUpBy();
    if (standbyPosition.receivesFrom() != null) {
      return "still receives WAL from " + standbyPosition.receivesFrom() + replayBlockerText;
    }
    return switch (standbyPosition.extent()) {
      case WHOLE -> "was read";
      case REPLAYING ->
          "is still replaying its local WAL, at %s%s"
              .formatted(standbyPosition.position(), replayBlockerText);
      case LESS_THAN_BEFORE ->
          "holds WAL up to %s, but previously held more".formatted(standbyPosition.position());
    };
  }

  private static @Nullable NodeId requestedTarget(PreFailoverTopology preFailoverTopology) {
    ManualFailoverRequest failoverRequest = preFailoverTopology.request();
    return failoverRequest == null ? null : failoverRequest.target();
  }

  private static Comparator<PromotionCandidate> candidateRanking(Policy policy) {
    return Comparator.comparing(PromotionCandidate::eligible)
        .thenComparing(PromotionCandidate::position)
        .reversed()
        .thenComparing(rankingWithEqualWal(policy));
  }

  /** Also ranks switchover targets, which receive all WAL before their promotion. */
  static Comparator<PromotionCandidate> rankingWithEqualWal(Policy policy) {
    return Comparator.comparing((PromotionCandidate candidate) -> candidate.heldUpBy() != null)
        .thenComparingInt(PromotionCandidate::harmRank)
        .thenComparing(preferenceOrder(policy))
        .thenComparing(candidate -> !candidate.inPrimaryRegion())
        .thenComparing(candidate -> !candidate.synchronous())
        .thenComparing(candidate -> candidate.node().name());
  }

  /** Outside of closed regions first, then by the policy's regions, then by priority. */
  private static Comparator<PromotionCandidate> preferenceOrder(Policy policy) {
    return Comparator.comparing(CandidateSelector::isInClosedRegion)
        .thenComparingInt(candidate -> regionRank(policy, candidate.node()))
        .thenComparingInt(candidate -> -candidate.node().priority());
  }

  private static boolean isInClosedRegion(PromotionCandidate candidate) {
    return candidate.node().promotion().isClosed();
  }

  /**
   * Explains why the first candidate ranks above the second; null if fewer than two are eligible.
   *
   * @param candidates as sorted by {@link #of}
   */
  public static @Nullable String whyFirst(List<PromotionCandidate> candidates, Policy policy) {
    List<PromotionCandidate> eligibleCandidates =
        candidates.stream().filter(PromotionCandidate::eligible).limit(2).toList();
    if (eligibleCandidates.size() < 2) {
      return null;
    }
    PromotionCandidate bestCandidate = eligibleCandidates.getFirst();
    PromotionCandidate runnerUp = eligibleCandidates.getLast();
    String runnerUpName = runnerUp.node().name();
    long bytesAhead = bestCandidate.position().bytesAheadOf(runnerUp.position());
    if (bytesAhead > 0) {
      return "It holds %s more than %s%s."
          .formatted(
              UnitFormat.bytes(bytesAhead),
              runnerUpName,
              preferenceOrder(policy).compare(runnerUp, bestCandidate) < 0
                  ? ", which is preferred" + failbackHint(bestCandidate, runnerUp, policy)
                  : "");
    }
    if (runnerUp.heldUpBy() != null && bestCandidate.heldUpBy() == null) {
      return "%s would be kept in recovery: %s.".formatted(runnerUpName, runnerUp.heldUpBy());
    }
    Drawback drawback = runnerUp.drawback();
    if (drawback != null && runnerUp.harmRank() > bestCandidate.harmRank()) {
      return "%s has the readiness finding %s.".formatted(runnerUpName, drawback.check());
    }
    String tieMessage = "It holds as much as " + runnerUpName;
    if (isInClosedRegion(runnerUp) && !isInClosedRegion(bestCandidate)) {
      return tieMessage + ", and " + runnerUp.node().region() + " is closed.";
    }
    if (regionRank(policy, bestCandidate.node()) != regionRank(policy, runnerUp.node())) {
      return tieMessage + ", and the policy prefers " + bestCandidate.node().region() + ".";
    }
    if (bestCandidate.node().priority() != runnerUp.node().priority()) {
      return tieMessage + ", and has the higher priority.";
    }
    if (bestCandidate.inPrimaryRegion() != runnerUp.inPrimaryRegion()) {
      return tieMessage + ", and is in the primary's region.";
    }
    return bestCandidate.synchronous() == runnerUp.synchronous()
        ? tieMessage + ", and no preference is configured: set region_order or node priorities."
        : "It is synchronous, and %s is not.".formatted(runnerUpName);
  }

  /**
   * Describes the later failback. Letting the preferred standby catch up first would extend the
   * outage.
   */
  private static String failbackHint(
      PromotionCandidate bestCandidate, PromotionCandidate preferred, Policy policy) {
    if (regionRank(policy, preferred.node()) >= regionRank(policy, bestCandidate.node())) {
      return "";
    }
    return DailyWindow.of(policy.home())
        .map(hours ->
            "; failback is scheduled between %s and %s UTC".formatted(hours.from(), hours.to()))
        .orElse("; set the policy field home to a daily time window to fail back automatically");
  }

  private static int regionRank(Policy policy, Node node) {
    int rank = policy.regionOrder().indexOf(node.region());
    return rank < 0 ? Integer.MAX_VALUE : rank;
  }

  /** The result of the selection, based on final WAL positions. */
  public sealed interface Choice {
    /** Promote this standby. */
    record Promote(Node node, DataLoss loss) implements Choice {}

    /**
     * No standby may be promoted.
     *
     * @param rule the ID of the rule that forbids it
     */
    record Refuse(String rule, String reason, List<PromotionCandidate> candidates)
        implements Choice {
      public Refuse {
        candidates = List.copyOf(candidates);
      }
    }
  }
}
