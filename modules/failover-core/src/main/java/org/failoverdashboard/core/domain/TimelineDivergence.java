package org.failoverdashboard.core.domain;

import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.failoverdashboard.core.api.ManualFailoverRequest;
import org.failoverdashboard.core.api.PreFailoverTopology;
import org.failoverdashboard.core.api.StandbyPosition;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations;
import org.failoverdashboard.monitoring.api.observations.WalLineage;

/**
 * Detects standbys whose timeline has diverged from the published primary's. Such a timeline comes
 * from another promotion and may hold acknowledged rows that exist nowhere else.
 *
 * <p>A standby on an earlier timeline cannot be promoted, but does not block other candidates.
 */
public final class TimelineDivergence {
  static final String COMPETING = "competing-histories";

  private TimelineDivergence() {}

  /** Returns a refusal if timeline IDs conflict and no operator has chosen a history. */
  public static Optional<FailoverRefusal> competing(
      PreFailoverTopology preFailoverTopology, Collection<StandbyPosition> readings) {
    return chosen(preFailoverTopology)
            || readings.stream()
                .noneMatch(standbyPosition -> ahead(preFailoverTopology, standbyPosition))
        ? Optional.empty()
        : Optional.of(new FailoverRefusal(COMPETING, timelines(preFailoverTopology, readings)));
  }

  /** Also uses the timeline history files to detect divergence. */
  static Optional<FailoverRefusal> competing(
      PreFailoverTopology preFailoverTopology,
      Collection<StandbyPosition> readings,
      ClusterObservations seen) {
    List<StandbyPosition> competing =
        readings.stream()
            .filter(standbyPosition ->
                ahead(preFailoverTopology, standbyPosition)
                    || (standbyPosition.timeline() == preFailoverTopology.timeline()
                        && fork(seen, standbyPosition).isPresent()))
            .toList();
    if (competing.isEmpty() || chosen(preFailoverTopology)) {
      return Optional.empty();
    }
    return Optional.of(
        new FailoverRefusal(
            COMPETING,
            timelines(preFailoverTopology, readings)
                + forks(preFailoverTopology, competing, seen)));
  }

  /** An operator who names the node to promote has chosen its history. */
  static boolean chosen(PreFailoverTopology preFailoverTopology) {
    ManualFailoverRequest failoverRequest = preFailoverTopology.order();
    return failoverRequest != null
        && failoverRequest.target() != null
        && failoverRequest.lifts(COMPETING);
  }

  private static boolean ahead(
      PreFailoverTopology preFailoverTopology, StandbyPosition standbyPosition) {
    return standbyPosition.timeline() > preFailoverTopology.timeline();
  }

  private static Optional<WalLineage.Fork> fork(
      ClusterObservations seen, StandbyPosition standbyPosition) {
    return seen.node(standbyPosition.node().id()).flatMap(seen::fork);
  }

  private static String timelines(
      PreFailoverTopology preFailoverTopology, Collection<StandbyPosition> readings) {
    return readings.stream()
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

  private static String forks(
      PreFailoverTopology preFailoverTopology,
      List<StandbyPosition> competing,
      ClusterObservations seen) {
    return competing.stream()
        .map(standbyPosition ->
            "; "
                + standbyPosition.node().name()
                + fork(seen, standbyPosition)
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
