package org.failoverdashboard.core.domain;

import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.failoverdashboard.common.text.UnitFormat;
import org.failoverdashboard.core.api.DecisionSnapshot;
import org.failoverdashboard.core.api.Finding.Severity;
import org.failoverdashboard.core.api.PromotionCandidate;
import org.failoverdashboard.core.api.Readiness;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.monitoring.api.observations.ReplayProgress;
import org.failoverdashboard.monitoring.api.observations.ServerState;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.failoverdashboard.regions.api.policy.Policy;
import org.jspecify.annotations.Nullable;

/**
 * Ranks the standbys as switchover targets. A target must be a failover candidate that is
 * streaming, has little lag, and would have enough synchronous standbys of its own.
 */
public final class SwitchoverTargets {
  /** The maximum lag in bytes: one default WAL segment. Writes are blocked while it is sent. */
  static final long MAX_LAG_BYTES = 16L << 20;

  private static final List<BiFunction<DecisionSnapshot, NodeObservations, @Nullable String>>
      BLOCKER_CHECKS =
          List.of(SwitchoverTargets::streamingBlocker, SwitchoverTargets::replayBlocker);

  private SwitchoverTargets() {}

  /**
   * Returns the standbys in order of preference, ineligible ones last; none without a primary.
   *
   * @param requestedTarget the requested standby; null if any may be chosen
   */
  static List<PromotionCandidate> rankStandbys(
      DecisionSnapshot snapshot, @Nullable NodeId requestedTarget, Readiness readiness) {
    return rankTargets(snapshot, requestedTarget, readiness, Set.of());
  }

  /** Ranks the standbys for a manager that restarts the former primary as a standby at once. */
  static List<PromotionCandidate> withRejoiningPrimary(
      DecisionSnapshot snapshot, @Nullable NodeId requestedTarget) {
    return rankTargets(
        snapshot, requestedTarget, Readiness.NO_FINDINGS, Set.of(SwitchoverRules.NOT_READY_RULE));
  }

  /** Ranks the standbys without the checks that these overrides waive. */
  static List<PromotionCandidate> rankTargets(
      DecisionSnapshot snapshot,
      @Nullable NodeId requestedTarget,
      Readiness readiness,
      Set<String> overrides) {
    Policy policy = snapshot.cluster().policy();
    return DecisionFacts.of(Drawbacks.rank(snapshot, readiness)).candidates().stream()
        .map(candidate ->
            candidate.awaitsApproval() && candidate.node().id().equals(requestedTarget)
                ? candidate.withBlocker(null)
                : candidate)
        .map(candidate -> applyClosedRegionRule(candidate, requestedTarget))
        .map(candidate -> applyBlockerChecks(snapshot, candidate, overrides))
        .map(candidate ->
            candidate.eligible()
                ? ReadinessRules.applyBlockers(candidate, readiness, Severity::forbidsSwitchover)
                : candidate)
        .map(candidate ->
            candidate.eligible()
                    && requestedTarget != null
                    && !requestedTarget.equals(candidate.node().id())
                ? candidate.withBlocker("is not the requested target")
                : candidate)
        .sorted(preferenceOrder(policy))
        .toList();
  }

  /**
   * Whether the standby streams from the primary within the lag limit, and either would have enough
   * synchronous standbys or all standbys are already streaming. These are the conditions that
   * resolve on their own after a start.
   */
  public static boolean isCaughtUp(DecisionSnapshot snapshot, NodeId standby) {
    return snapshot
        .observations()
        .node(standby)
        .filter(observations -> streamingBlocker(snapshot, observations) == null)
        .filter(observations -> lagBlocker(snapshot, observations) == null)
        .filter(observations ->
            quorumBlocker(snapshot, observations) == null
                || snapshot.observations().others().stream()
                    .allMatch(SwitchoverTargets::isStreaming))
        .isPresent();
  }

  /**
   * Unlike a failover, a switchover never moves the primary into a closed region, and keeps it in
   * one only for an explicit target.
   */
  private static PromotionCandidate applyClosedRegionRule(
      PromotionCandidate candidate, @Nullable NodeId requestedTarget) {
    Node node = candidate.node();
    boolean staysInClosedRegion =
        candidate.eligible() && requestedTarget == null && node.promotion().isClosed();
    boolean entersClosedRegion =
        CandidateSelector.closedRegionReason(node).equals(candidate.blockedBy());
    return staysInClosedRegion || entersClosedRegion
        ? candidate.withBlocker(
            "is in region " + node.region() + ", which is closed; fail back the region first")
        : candidate;
  }

  private static PromotionCandidate applyBlockerChecks(
      DecisionSnapshot snapshot, PromotionCandidate candidate, Set<String> overrides) {
    if (!candidate.eligible()) {
      return candidate;
    }
    String blocker =
        snapshot.observations().node(candidate.node().id()).stream()
            .flatMap(standby ->
                Stream.concat(
                    BLOCKER_CHECKS.stream().map(it -> it.apply(snapshot, standby)),
                    Stream.of(
                        overrides.contains(SwitchoverRules.LONG_PAUSE_RULE)
                            ? null
                            : lagBlocker(snapshot, standby),
                        overrides.contains(SwitchoverRules.NOT_READY_RULE)
                            ? null
                            : quorumBlocker(snapshot, standby))))
            .filter(Objects::nonNull)
            .findFirst()
            .orElse(null);
    return candidate.withBlocker(blocker);
  }

  private static @Nullable String streamingBlocker(
      DecisionSnapshot snapshot, NodeObservations target) {
    if (!isStreaming(target)) {
      return "is not streaming from the primary";
    }
    return RepointCandidate.upstreamStandby(snapshot.observations(), target)
        .map(upstream -> "streams from " + upstream.name() + ", not from the primary")
        .orElse(null);
  }

  static @Nullable String lagBlocker(DecisionSnapshot snapshot, NodeObservations target) {
    long lagBytes =
        currentState(snapshot.primary())
            .flatMap(primary ->
                currentState(Optional.of(target))
                    .map(targetState -> primary.position().bytesAheadOf(targetState.position())))
            .orElse(-1L);
    if (lagBytes < 0) {
      return "has an unknown lag, because it or the primary has not responded yet";
    }
    return lagBytes <= MAX_LAG_BYTES
        ? null
        : "is %s behind the primary, and the limit for a switchover is %s"
            .formatted(UnitFormat.bytes(lagBytes), UnitFormat.bytes(MAX_LAG_BYTES));
  }

  /** A standby must replay all received WAL before it accepts writes. */
  private static @Nullable String replayBlocker(
      DecisionSnapshot snapshot, NodeObservations target) {
    String waitReason =
        target.current().map(ServerState::recovery).map(ReplayProgress::heldUpBy).orElse(null);
    return waitReason == null || waitReason.equals(ReplayProgress.BLOCKED_BY_SESSIONS)
        ? null
        : "would be slow to promote: " + waitReason;
  }

  /** The former primary does not count, because it rejoins later. */
  static @Nullable String quorumBlocker(DecisionSnapshot snapshot, NodeObservations target) {
    List<Node> followers =
        snapshot.observations().others().stream()
            .filter(SwitchoverTargets::isStreaming)
            .map(NodeObservations::node)
            .toList();
    return SynchronousQuorumCheck.whyPromotedWaits(snapshot, target.node().id(), followers)
        .map(shortfall -> shortfall + ", until the former primary has rejoined")
        .orElse(null);
  }

  static boolean isStreaming(NodeObservations standby) {
    return standby.replicates();
  }

  private static Optional<ServerState> currentState(Optional<NodeObservations> node) {
    return node.flatMap(NodeObservations::current);
  }

  private static Comparator<PromotionCandidate> preferenceOrder(Policy policy) {
    return Comparator.comparing(PromotionCandidate::eligible)
        .reversed()
        .thenComparing(CandidateSelector.rankingWithEqualWal(policy));
  }
}
