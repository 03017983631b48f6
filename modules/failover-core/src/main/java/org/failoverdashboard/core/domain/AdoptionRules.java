package org.failoverdashboard.core.domain;

import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.failoverdashboard.core.api.DataLoss;
import org.failoverdashboard.core.api.Decision;
import org.failoverdashboard.core.api.DecisionOutcome;
import org.failoverdashboard.core.api.DecisionSnapshot;
import org.failoverdashboard.core.api.GuardVeto;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.monitoring.api.observations.ServerState;
import org.failoverdashboard.monitoring.api.observations.SuccessorDetector;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.jspecify.annotations.Nullable;

/**
 * Decides on a user's request to adopt a writable node as the primary, and reports which data would
 * be lost.
 */
public final class AdoptionRules {
  /**
   * The switchover guards that apply. A running failover is awaited instead, and yields if its
   * candidate is gone.
   */
  private static final Set<String> APPLICABLE_GUARDS =
      Set.of("paused", "not-leading", "control-database-down");

  private AdoptionRules() {}

  /**
   * @return ADOPT of the node that was named, or REFUSE
   */
  public static Decision decide(DecisionSnapshot snapshot, NodeId requestedNode) {
    ClusterObservations observations = snapshot.observations();
    List<GuardVeto> vetoes = SwitchoverGuard.vetoes(snapshot, APPLICABLE_GUARDS);
    NodeObservations target = observations.node(requestedNode).orElse(null);
    if (!vetoes.isEmpty()) {
      return Decision.refusal(
          "adoption-vetoed", GuardVeto.reasons(vetoes), vetoes, snapshot.votes());
    }
    if (target == null || !(target.acceptsWrites() || isFenced(observations, target))) {
      return Decision.refusal(
          "target-takes-no-writes", refusalReason(target), vetoes, snapshot.votes());
    }
    return new Decision(
        "adoption-ordered",
        DecisionOutcome.ADOPT,
        target.node().name() + " is the primary" + describeDivergence(observations, target),
        requestedNode,
        List.of(),
        estimateLoss(observations, target),
        vetoes,
        List.of(),
        snapshot.votes());
  }

  /**
   * Whether the target is a fenced node that adoption may unfence: the published primary, or any
   * node if there is no primary.
   */
  private static boolean isFenced(ClusterObservations observations, NodeObservations target) {
    NodeId primaryId = observations.cluster().primary();
    boolean adoptable =
        target.node().id().equals(primaryId)
            || (primaryId == null
                && observations.nodes().stream().noneMatch(NodeObservations::acceptsWrites));
    return adoptable && target.current().filter(FencingStandbyNames::isFenced).isPresent();
  }

  private static String refusalReason(@Nullable NodeObservations target) {
    if (target == null) {
      return "this instance does not monitor that node";
    }
    String nodeName = target.node().name();
    return target
        .current()
        .map(state -> nodeName + " " + notWritableReason(state))
        .orElseGet(() ->
            target
                .failure()
                .map(failed -> nodeName + " " + failed.kind().description())
                .orElse(nodeName + " has not been probed yet"));
  }

  private static String notWritableReason(ServerState state) {
    if (state.inRecovery()) {
      return "is a standby: request a switchover or a failover to it";
    }
    return FencingStandbyNames.isFencingValue(state.synchronousStandbyNames())
        ? "is fenced: unfence it on its host and try again"
        : "is configured as read-only: turn default_transaction_read_only off and try again";
  }

  /** Describes the data that exists only on the published primary or on other writable nodes. */
  private static String describeDivergence(
      ClusterObservations observations, NodeObservations target) {
    return observations.nodes().stream()
        .filter(other -> !other.node().id().equals(target.node().id()))
        .filter(other ->
            other.acceptsWrites()
                || other.node().id().equals(observations.cluster().primary())
                || SuccessorDetector.externallyPromoted(observations)
                    .filter(other::equals)
                    .isPresent())
        .map(other -> "; " + describeDivergedNode(other, target))
        .collect(Collectors.joining());
  }

  private static String describeDivergedNode(NodeObservations other, NodeObservations target) {
    String nodeName = other.node().name();
    String fenceNotice =
        other.acceptsWrites()
            ? nodeName + " also accepts writes and will be fenced: "
            : other.current().isEmpty() ? nodeName + " has to stay stopped: " : "";
    return fenceNotice
        + other
            .lineage()
            .flatMap(otherLineage -> target.lineage().flatMap(otherLineage::divergenceFrom))
            .map(fork ->
                "rows that %s wrote after %s on timeline %d exist only on that node"
                    .formatted(nodeName, fork.at(), fork.timeline()))
            .orElseGet(() ->
                other.lineage().isPresent() && target.lineage().isPresent()
                    ? "no known data of %s is missing".formatted(nodeName)
                    : "it is unknown which rows exist only on %s".formatted(nodeName));
  }

  /** Estimates the loss relative to the published primary. */
  private static @Nullable DataLoss estimateLoss(
      ClusterObservations observations, NodeObservations target) {
    return observations
        .primary()
        .filter(primary -> !primary.node().id().equals(target.node().id()))
        .flatMap(NodeObservations::lastKnown)
        .map(ServerState::position)
        .flatMap(last -> observations.fork(target).map(fork -> last.bytesAheadOf(fork.at())))
        .<DataLoss>map(
            bytes -> new DataLoss.AtRisk(bytes, "some rows exist only on the published primary"))
        .orElse(null);
  }
}
