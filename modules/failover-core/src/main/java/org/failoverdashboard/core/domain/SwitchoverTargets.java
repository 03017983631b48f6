package org.failoverdashboard.core.domain;

import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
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
import org.failoverdashboard.regions.api.inventory.Promotion;
import org.failoverdashboard.regions.api.policy.Policy;
import org.jspecify.annotations.Nullable;

/**
 * Ranks the standbys as switchover targets. A target must be a failover candidate that is
 * streaming, has little lag, and would have enough synchronous standbys of its own.
 */
public final class SwitchoverTargets {
  /** The maximum lag in bytes: one default WAL segment. Writes are blocked while it is sent. */
  static final long MAX_LAG_BYTES = 16L << 20;

  private static final List<BiFunction<DecisionSnapshot, NodeObservations, @Nullable String>> BARS =
      List.of(
          SwitchoverTargets::doesNotStream,
          SwitchoverTargets::isTooFarBehind,
          SwitchoverTargets::isHeldUp);

  private SwitchoverTargets() {}

  /**
   * Returns the standbys in order of preference, ineligible ones last; none without a primary.
   *
   * @param wanted the requested standby; null if any may be chosen
   */
  static List<PromotionCandidate> of(
      DecisionSnapshot snapshot, @Nullable NodeId wanted, Readiness readiness) {
    return rank(snapshot, wanted, readiness, false);
  }

  /** Ranks the standbys for a manager that restarts the former primary as a standby at once. */
  static List<PromotionCandidate> withRejoiningPrimary(
      DecisionSnapshot snapshot, @Nullable NodeId wanted) {
    return rank(snapshot, wanted, Readiness.CLEAR, true);
  }

  private static List<PromotionCandidate> rank(
      DecisionSnapshot snapshot,
      @Nullable NodeId wanted,
      Readiness readiness,
      boolean primaryRejoins) {
    Policy policy = snapshot.observations().cluster().policy();
    return DecisionFacts.of(snapshot).candidates().stream()
        .map(candidate -> leaving(candidate, wanted))
        .map(candidate -> judged(snapshot, candidate, primaryRejoins))
        .map(candidate ->
            candidate.eligible()
                ? ReadinessRules.barred(candidate, readiness, Severity::forbidsSwitchover)
                : candidate)
        .map(candidate ->
            candidate.eligible() && wanted != null && !wanted.equals(candidate.node().id())
                ? candidate.withBlocker("is not the requested target")
                : candidate)
        .sorted(preference(policy))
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
        .filter(seen -> doesNotStream(snapshot, seen) == null)
        .filter(seen -> isTooFarBehind(snapshot, seen) == null)
        .filter(seen ->
            wouldWaitForStandbys(snapshot, seen) == null
                || snapshot.observations().others().stream().allMatch(SwitchoverTargets::streams))
        .isPresent();
  }

  /**
   * Unlike a failover, a switchover never moves the primary into a closed region, and keeps it in
   * one only for an explicit target.
   */
  private static PromotionCandidate leaving(PromotionCandidate candidate, @Nullable NodeId wanted) {
    Node node = candidate.node();
    boolean stays = candidate.eligible() && wanted == null && node.promotion() == Promotion.CLOSED;
    boolean enters = CandidateSelector.closed(node).equals(candidate.blockedBy());
    return stays || enters
        ? candidate.withBlocker(
            "is in region " + node.region() + ", which is closed; fail back the region first")
        : candidate;
  }

  private static PromotionCandidate judged(
      DecisionSnapshot snapshot, PromotionCandidate candidate, boolean primaryRejoins) {
    if (!candidate.eligible()) {
      return candidate;
    }
    String bar =
        snapshot.observations().node(candidate.node().id()).stream()
            .flatMap(seen ->
                Stream.concat(
                    BARS.stream().map(it -> it.apply(snapshot, seen)),
                    Stream.ofNullable(
                        primaryRejoins ? null : wouldWaitForStandbys(snapshot, seen))))
            .filter(Objects::nonNull)
            .findFirst()
            .orElse(null);
    return candidate.withBlocker(bar);
  }

  private static @Nullable String doesNotStream(
      DecisionSnapshot snapshot, NodeObservations target) {
    if (!streams(target)) {
      return "is not streaming from the primary";
    }
    return RepointCandidate.upstreamStandby(snapshot.observations(), target)
        .map(feeder -> "streams from " + feeder.name() + ", not from the primary")
        .orElse(null);
  }

  private static @Nullable String isTooFarBehind(
      DecisionSnapshot snapshot, NodeObservations target) {
    long behind =
        position(snapshot.observations().primary())
            .flatMap(primary ->
                position(Optional.of(target))
                    .map(own -> primary.position().bytesAheadOf(own.position())))
            .orElse(-1L);
    if (behind < 0) {
      return "has an unknown lag, because it or the primary has not responded yet";
    }
    return behind <= MAX_LAG_BYTES
        ? null
        : "is %s behind the primary, and the limit for a switchover is %s"
            .formatted(UnitFormat.bytes(behind), UnitFormat.bytes(MAX_LAG_BYTES));
  }

  /** A standby must replay all received WAL before it accepts writes. */
  private static @Nullable String isHeldUp(DecisionSnapshot snapshot, NodeObservations target) {
    String heldUpBy =
        target.current().map(ServerState::recovery).map(ReplayProgress::heldUpBy).orElse(null);
    return heldUpBy == null || heldUpBy.equals(ReplayProgress.BY_SESSIONS)
        ? null
        : "would be slow to promote: " + heldUpBy;
  }

  /** The former primary does not count, because it rejoins later. */
  private static @Nullable String wouldWaitForStandbys(
      DecisionSnapshot snapshot, NodeObservations target) {
    List<Node> followers =
        snapshot.observations().others().stream()
            .filter(SwitchoverTargets::streams)
            .map(NodeObservations::node)
            .toList();
    return SynchronousQuorumCheck.whyPromotedWaits(snapshot, target.node().id(), followers)
        .map(lacking -> lacking + ", until the former primary has rejoined")
        .orElse(null);
  }

  static boolean streams(NodeObservations standby) {
    return standby.current().map(ServerState::receiver).filter(it -> it.streaming()).isPresent();
  }

  private static Optional<ServerState> position(Optional<NodeObservations> node) {
    return node.flatMap(NodeObservations::current);
  }

  private static Comparator<PromotionCandidate> preference(Policy policy) {
    return Comparator.comparing(PromotionCandidate::eligible)
        .thenComparing(candidate -> candidate.heldUpBy() == null)
        .thenComparing(PromotionCandidate::synchronous)
        .reversed()
        .thenComparing(candidate -> regionRank(policy, candidate.node()))
        .thenComparing(candidate -> -candidate.node().priority())
        .thenComparing(candidate -> candidate.node().name());
  }

  private static int regionRank(Policy policy, Node node) {
    int rank = policy.regionOrder().indexOf(node.region());
    return rank < 0 ? Integer.MAX_VALUE : rank;
  }
}
