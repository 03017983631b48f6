package org.failoverdashboard.core.domain;

import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.failoverdashboard.core.api.Electorate;
import org.failoverdashboard.core.api.Order;
import org.failoverdashboard.core.api.Reading;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations;
import org.failoverdashboard.monitoring.api.observations.Lineage;

/**
 * Detects standbys whose timeline has diverged from the published primary's. Such a timeline comes
 * from another promotion and may hold acknowledged rows that exist nowhere else.
 *
 * <p>A standby on an earlier timeline cannot be promoted, but does not block other candidates.
 */
public final class CompetingHistories {
  static final String COMPETING = "competing-histories";

  private CompetingHistories() {}

  /** Returns a refusal if timeline IDs conflict and no operator has chosen a history. */
  public static Optional<Refusal> competing(Electorate electorate, Collection<Reading> readings) {
    return chosen(electorate) || readings.stream().noneMatch(reading -> ahead(electorate, reading))
        ? Optional.empty()
        : Optional.of(new Refusal(COMPETING, timelines(electorate, readings)));
  }

  /** Also uses the timeline history files to detect divergence. */
  static Optional<Refusal> competing(
      Electorate electorate, Collection<Reading> readings, ClusterObservations seen) {
    List<Reading> competing =
        readings.stream()
            .filter(reading ->
                ahead(electorate, reading)
                    || (reading.timeline() == electorate.timeline()
                        && fork(seen, reading).isPresent()))
            .toList();
    if (competing.isEmpty() || chosen(electorate)) {
      return Optional.empty();
    }
    return Optional.of(
        new Refusal(
            COMPETING, timelines(electorate, readings) + forks(electorate, competing, seen)));
  }

  /** An operator who names the node to promote has chosen its history. */
  static boolean chosen(Electorate electorate) {
    Order order = electorate.order();
    return order != null && order.target() != null && order.lifts(COMPETING);
  }

  private static boolean ahead(Electorate electorate, Reading reading) {
    return reading.timeline() > electorate.timeline();
  }

  private static Optional<Lineage.Fork> fork(ClusterObservations seen, Reading reading) {
    return seen.node(reading.node().id()).flatMap(seen::fork);
  }

  private static String timelines(Electorate electorate, Collection<Reading> readings) {
    return readings.stream()
        .map(reading -> reading.node().name() + " is on timeline " + reading.timeline())
        .sorted()
        .collect(
            Collectors.joining(
                ", ",
                electorate.oldPrimaryName() + " was on timeline " + electorate.timeline() + ", ",
                ": an operator must choose which history to keep"));
  }

  private static String forks(
      Electorate electorate, List<Reading> competing, ClusterObservations seen) {
    return competing.stream()
        .map(reading ->
            "; "
                + reading.node().name()
                + fork(seen, reading)
                    .map(fork ->
                        " diverges from %s on timeline %d at %s"
                            .formatted(electorate.oldPrimaryName(), fork.timeline(), fork.at()))
                    .orElse(
                        ": the point of divergence from %s is unknown"
                            .formatted(electorate.oldPrimaryName())))
        .collect(Collectors.joining());
  }
}
