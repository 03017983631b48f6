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
import org.failoverdashboard.alerting.api.AlertRoute;

/** Selects the channels for an alert. If no route matches, all channels are notified. */
public record AlertRouter(List<AlertRoute> routes) {
  private static final Duration DEFAULT_REMINDER_INTERVAL = Duration.ofHours(4);

  public AlertRouter {
    routes = List.copyOf(routes);
  }

  /**
   * @param channels all existing channel names; routes that name only deleted channels are ignored
   */
  public static AlertRouter among(Set<String> channels, List<AlertRoute> routes) {
    return new AlertRouter(
        routes.stream()
            .filter(route ->
                route.channels().isEmpty()
                    || Stream.concat(route.channels().stream(), route.escalateTo().stream())
                        .anyMatch(channels::contains))
            .toList());
  }

  public boolean routesTo(Alert alert, String channel, Instant now) {
    return escalationDelay(alert, channel)
        .filter(timeout -> !alert.openedAt().plus(timeout).isAfter(now))
        .isPresent();
  }

  /**
   * Returns the escalation delay for a channel: zero if it is notified immediately, empty if it is
   * never notified.
   */
  public Optional<Duration> escalationDelay(Alert alert, String channel) {
    List<AlertRoute> matchingRoutes = findMatchingRoutes(alert);
    if (matchingRoutes.isEmpty()
        || matchingRoutes.stream().anyMatch(it -> it.channels().contains(channel))) {
      return Optional.of(Duration.ZERO);
    }
    return matchingRoutes.stream()
        .filter(route -> route.escalateTo().contains(channel))
        .flatMap(route -> Stream.ofNullable(route.escalateMinutes()))
        .min(Comparator.naturalOrder())
        .map(Duration::ofMinutes);
  }

  /** Returns the reminder interval for an unacknowledged alert. */
  Duration reminderInterval(Alert alert, String channel) {
    return findMatchingRoutes(alert).stream()
        .filter(route -> route.channels().contains(channel) || route.escalateTo().contains(channel))
        .flatMap(route -> Stream.ofNullable(route.repeatMinutes()))
        .findFirst()
        .map(Duration::ofMinutes)
        .orElse(DEFAULT_REMINDER_INTERVAL);
  }

  private List<AlertRoute> findMatchingRoutes(Alert alert) {
    List<AlertRoute> matchingRoutes = new ArrayList<>();
    for (AlertRoute route : routes) {
      if (route.covers(alert)) {
        matchingRoutes.add(route);
        if (!route.continueMatching()) {
          break;
        }
      }
    }
    return matchingRoutes;
  }
}
