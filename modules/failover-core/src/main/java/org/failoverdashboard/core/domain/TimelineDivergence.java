package org.failoverdashboard.core.domain;

import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.failoverdashboard.core.api.ManualFailoverRequest;
import org.failoverdashboard.core.api.PreFailoverTopology;
import org.failoverdashboard.core.api.StandbyPosition;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.monitoring.api.observations.WalLineage;

/**
 * Detects standbys whose timeline has diverged from the published primary's. Such a timeline comes
 * from another promotion and may hold acknowledged rows that exist nowhere else.
 *
 * <p>A standby on an earlier timeline cannot be promoted, but does not block other candidates.
 */
public final class TimelineDivergence {
  static final String COMPETING_HISTORIES_RULE = "competing-histories";

  private TimelineDivergence() {}

  /** Returns a refusal if timeline IDs conflict and no operator has chosen a history. */
  public static Optional<FailoverRefusal> competing(
      PreFailoverTopology preFailoverTopology, Collection<StandbyPosition> positions) {
    return hasRequestedTarget(preFailoverTopology)
            || positions.stream()
                .noneMatch(
                    standbyPosition -> isOnLaterTimeline(preFailoverTopology, standbyPosition))
        ? Optional.empty()
        : Optional.of(
            new FailoverRefusal(
                COMPETING_HISTORIES_RULE, describeTimelines(preFailoverTopology, positions)));
  }

  /** Also uses the timeline history files to detect divergence. */
  static Optional<FailoverRefusal> findDivergence(
      PreFailoverTopology preFailoverTopology,
      Collection<StandbyPosition> positions,
      ClusterObservations observations) {
    List<StandbyPosition> divergedPositions =
        positions.stream()
            .filter(standbyPosition ->
                isOnLaterTimeline(preFailoverTopology, standbyPosition)
                    || (standbyPosition.timeline() == preFailoverTopology.timeline()
                        && !isPastEarlierFork(observations, standbyPosition)
                        && findFork(observations, standbyPosition).isPresent()))
            .toList();
    if (divergedPositions.isEmpty() || hasRequestedTarget(preFailoverTopology)) {
      return Optional.empty();
    }
    return Optional.of(
        new FailoverRefusal(
            COMPETING_HISTORIES_RULE,
            describeTimelines(preFailoverTopology, positions)
                + describeForks(preFailoverTopology, divergedPositions, observations)));
  }

  /** An operator who names the node to promote has chosen its history. */
  static boolean hasRequestedTarget(PreFailoverTopology preFailoverTopology) {
    ManualFailoverRequest failoverRequest = preFailoverTopology.request();
    return failoverRequest != null
        && failoverRequest.target() != null
        && failoverRequest.overrides(COMPETING_HISTORIES_RULE);
  }

  /** Such a standby has only requested the primary's timeline, and is still on an earlier one. */
  private static boolean isPastEarlierFork(
      ClusterObservations observations, StandbyPosition standby) {
    return observations
        .node(standby.node().id())
        .flatMap(NodeObservations::lastKnown)
        .filter(state -> state.hasDiverged() && state.provenTimeline() < state.timeline())
        .isPresent();
  }

  private static boolean isOnLaterTimeline(
      PreFailoverTopology preFailoverTopology, StandbyPosition standbyPosition) {
    return standbyPosition.timeline() > preFailoverTopology.timeline();
  }

  private static Optional<WalLineage.Fork> findFork(
      ClusterObservations observations, StandbyPosition standbyPosition) {
    return observations.node(standbyPosition.node().id()).flatMap(observations::fork);
  }

  private static String describeTimelines(
      PreFailoverTopology preFailoverTopology, Collection<StandbyPosition> positions) {
    return positions.stream()
        .map(standbyPosition ->
            standbyPosition.node().name() + " is on timeline " + standbyPosition.timeline())
        .sorted()
        .collect(
            Collectors.joining(
                ", ",
                preFailoverTopology.oldPrimaryName()
                    + " was on timeline "
                    + preFailoverTopology.timeline()
                    + ", ",
                ": an operator must choose which history to keep"));
  }

  private static String describeForks(
      PreFailoverTopology preFailoverTopology,
      List<StandbyPosition> divergedPositions,
      ClusterObservations observations) {
    return divergedPositions.stream()
        .map(standbyPosition ->
            "; "
                + standbyPosition.node().name()
                + findFork(observations, standbyPosition)
                    .map(fork ->
                        " diverges from %s on timeline %d at %s"
                            .formatted(
                                preFailoverTopology.oldPrimaryName(), fork.timeline(), fork.at()))
                    .orElse(
                        ": the point of divergence from %s is unknown"
                            .formatted(preFailoverTopology.oldPrimaryName())))
        .collect(Collectors.joining());
  }
}
