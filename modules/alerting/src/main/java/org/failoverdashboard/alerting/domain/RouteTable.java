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

/** Selects the channels for an alert. If no route matches, all channels are notified. */
public record RouteTable(List<Route> routes) {
  private static final Duration REMINDED = Duration.ofHours(4);

  public RouteTable {
    routes = List.copyOf(routes);
  }

  /**
   * @param channels all existing channel names; routes that name only deleted channels are ignored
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
   * Returns the escalation delay for a channel: zero if it is notified immediately, empty if it is
   * never notified.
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

  /** Returns the reminder interval for an unacknowledged alert. */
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
