package org.failoverdashboard.alerting.domain;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.failoverdashboard.alerting.api.Alert;
import org.failoverdashboard.alerting.api.Route;

/** Who is told of what. Where no route fits all are told: silence is nobody's default. */
public record RouteTable(List<Route> routes) {
  private static final Duration REMINDED = Duration.ofHours(4);

  public RouteTable {
    routes = List.copyOf(routes);
  }

  /**
   * @param channels the names of all there are: a route that names only others leads nowhere, and
   *     does not count
   */
  public static RouteTable among(Set<String> channels, List<Route> routes) {
    return new RouteTable(
        routes.stream()
            .filter(route ->
                route.channels().isEmpty()
                    || Stream.concat(route.channels().stream(), route.escalateTo().stream())
                        .anyMatch(channels::contains))
            .toList());
  }

  public boolean leads(Alert alert, String channel, Instant now) {
    return patience(alert, channel)
        .filter(patience -> !alert.openedAt().plus(patience).isAfter(now))
        .isPresent();
  }

  /**
   * So long the others that hear of it have to say that they look after it, before this one hears
   * of it, too; nothing for those that hear of it at once, empty for those that never do.
   */
  public Optional<Duration> patience(Alert alert, String channel) {
    List<Route> fitting = fitting(alert);
    if (fitting.isEmpty() || fitting.stream().anyMatch(it -> it.channels().contains(channel))) {
      return Optional.of(Duration.ZERO);
    }
    return fitting.stream()
        .filter(route -> route.escalateTo().contains(channel))
        .flatMap(route -> Stream.ofNullable(route.escalateMinutes()))
        .min(Comparator.naturalOrder())
        .map(Duration::ofMinutes);
  }

  /** How often a channel is reminded of it while nobody looks after it. */
  Duration reminder(Alert alert, String channel) {
    return fitting(alert).stream()
        .filter(route -> route.channels().contains(channel) || route.escalateTo().contains(channel))
        .flatMap(route -> Stream.ofNullable(route.repeatMinutes()))
        .findFirst()
        .map(Duration::ofMinutes)
        .orElse(REMINDED);
  }

  private List<Route> fitting(Alert alert) {
    List<Route> fitting = new ArrayList<>();
    for (Route route : routes) {
      if (route.covers(alert)) {
        fitting.add(route);
        if (!route.goOn()) {
          break;
        }
      }
    }
    return fitting;
  }
}
