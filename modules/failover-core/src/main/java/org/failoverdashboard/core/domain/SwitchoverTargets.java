package org.failoverdashboard.core.domain;

import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiFunction;
import org.failoverdashboard.core.api.Candidate;
import org.failoverdashboard.core.api.Finding.Severity;
import org.failoverdashboard.core.api.Readiness;
import org.failoverdashboard.core.api.Snapshot;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.monitoring.api.observations.Recovery;
import org.failoverdashboard.monitoring.api.observations.ServerState;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.failoverdashboard.regions.api.inventory.Promotion;
import org.failoverdashboard.regions.api.policy.Policy;
import org.failoverdashboard.regions.api.text.Amounts;
import org.jspecify.annotations.Nullable;

/**
 * To which standbys a primary may be switched over: a failover's candidates that also stream, lag
 * little, and would find enough standbys for their own synchronous commits.
 */
public final class SwitchoverTargets {
  /** In bytes: one WAL segment of the usual size. The primary takes no writes while it is sent. */
  static final long MOST_LAG = 16L << 20;

  private static final List<BiFunction<Snapshot, NodeObservations, @Nullable String>> BARS =
      List.of(
          SwitchoverTargets::doesNotStream,
          SwitchoverTargets::isTooFarBehind,
          SwitchoverTargets::isHeldUp,
          SwitchoverTargets::wouldWaitForStandbys);

  private SwitchoverTargets() {}

  /**
   * Every standby, the preferred first, the barred ones last; nobody when the primary is unknown.
   *
   * @param wanted the one that was named, so that no other is meant; null when any may be
   */
  static List<Candidate> of(Snapshot snapshot, @Nullable NodeId wanted, Readiness readiness) {
    Policy policy = snapshot.observations().cluster().policy();
    return Facts.of(snapshot).candidates().stream()
        .map(candidate -> leaving(candidate, wanted))
        .map(candidate -> judged(snapshot, candidate))
        .map(candidate ->
            candidate.eligible()
                ? ReadinessRules.barred(candidate, readiness, Severity::forbidsSwitchover)
                : candidate)
        .map(candidate ->
            candidate.eligible() && wanted != null && !wanted.equals(candidate.node().id())
                ? candidate.barred("is not the one that was ordered")
                : candidate)
        .sorted(preference(policy))
        .toList();
  }

  /**
   * Whether it streams from the primary, lags no more than is waited for, and would find its
   * standbys, or more than there are: whatever else is missing comes by itself after a start.
   */
  public static boolean keepsUp(Snapshot snapshot, NodeId standby) {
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
   * A lost primary may be replaced within a closed region, and by a standby there that somebody
   * names; one that does well is to leave it, and enters none.
   */
  private static Candidate leaving(Candidate candidate, @Nullable NodeId wanted) {
    Node node = candidate.node();
    boolean stays = candidate.eligible() && wanted == null && node.promotion() == Promotion.CLOSED;
    boolean enters = Candidates.closed(node).equals(candidate.blockedBy());
    return stays || enters
        ? candidate.barred(
            "stands in " + node.region() + ", which is closed: bring the region home")
        : candidate;
  }

  private static Candidate judged(Snapshot snapshot, Candidate candidate) {
    if (!candidate.eligible()) {
      return candidate;
    }
    String bar =
        snapshot.observations().node(candidate.node().id()).stream()
            .flatMap(seen -> BARS.stream().map(it -> it.apply(snapshot, seen)))
            .filter(Objects::nonNull)
            .findFirst()
            .orElse(null);
    return candidate.barred(bar);
  }

  private static @Nullable String doesNotStream(Snapshot snapshot, NodeObservations target) {
    if (!streams(target)) {
      return "does not stream from the primary";
    }
    return LostStandby.feeder(snapshot.observations(), target)
        .map(feeder -> "streams from " + feeder.name() + ", not from the primary")
        .orElse(null);
  }

  private static @Nullable String isTooFarBehind(Snapshot snapshot, NodeObservations target) {
    long behind =
        position(snapshot.observations().primary())
            .flatMap(primary ->
                position(Optional.of(target))
                    .map(own -> primary.position().bytesAheadOf(own.position())))
            .orElse(Long.MAX_VALUE);
    return behind <= MOST_LAG
        ? null
        : "lags %s behind the primary, at most %s are waited for"
            .formatted(Amounts.bytes(behind), Amounts.bytes(MOST_LAG));
  }

  /** What it has received it has to replay before it takes writes. */
  private static @Nullable String isHeldUp(Snapshot snapshot, NodeObservations target) {
    String heldUpBy =
        target.current().map(ServerState::recovery).map(Recovery::heldUpBy).orElse(null);
    return heldUpBy == null || heldUpBy.equals(Recovery.BY_SESSIONS)
        ? null
        : "would not take writes soon: " + heldUpBy;
  }

  /** The old primary comes back later, and does not count. */
  private static @Nullable String wouldWaitForStandbys(Snapshot snapshot, NodeObservations target) {
    List<Node> followers =
        snapshot.observations().others().stream()
            .filter(SwitchoverTargets::streams)
            .map(NodeObservations::node)
            .toList();
    return Quorum.whyPromotedWaits(snapshot, target.node().id(), followers)
        .map(lacking -> lacking + ", until the old primary is back")
        .orElse(null);
  }

  static boolean streams(NodeObservations standby) {
    return standby.current().map(ServerState::receiver).filter(it -> it.streaming()).isPresent();
  }

  private static Optional<ServerState> position(Optional<NodeObservations> node) {
    return node.flatMap(NodeObservations::current);
  }

  private static Comparator<Candidate> preference(Policy policy) {
    return Comparator.comparing(Candidate::eligible)
        .thenComparing(candidate -> candidate.heldUpBy() == null)
        .thenComparing(Candidate::synchronous)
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
