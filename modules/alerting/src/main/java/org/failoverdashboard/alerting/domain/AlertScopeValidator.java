package org.failoverdashboard.alerting.domain;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.failoverdashboard.alerting.api.AlertRoute;
import org.failoverdashboard.alerting.api.AlertScope;
import org.failoverdashboard.alerting.api.Severity;
import org.failoverdashboard.common.errors.InvalidInputException;
import org.failoverdashboard.common.errors.InvalidInputException.Violation;
import org.jspecify.annotations.Nullable;

/** Validates routes and silences. An unknown kind or channel would otherwise never match. */
public final class AlertScopeValidator {
  private static final int LONGEST = 7 * 24 * 60;

  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9_:.-]{1,100}");

  /** Such as {@code observer two}. */
  private static final Pattern SUBJECT = Pattern.compile("[^\\p{Cntrl}]{1,200}");

  private AlertScopeValidator() {}

  /**
   * @param channels all existing channel names
   * @throws InvalidInputException with all violations
   */
  public static List<AlertRoute> routes(
      @Nullable List<@Nullable AlertRoute> routes, Set<String> channels) {
    if (routes == null) {
      throw new InvalidInputException(
          "", "The request has no body. Send a list of routes, which may be empty.");
    }
    List<Violation> wrong = new ArrayList<>();
    List<AlertRoute> read = new ArrayList<>();
    for (int i = 0; i < routes.size(); i++) {
      AlertRoute route = routes.get(i);
      String at = "[" + i + "]";
      if (route == null) {
        wrong.add(new Violation(at, "must be a route, not null"));
        continue;
      }
      wrong.addAll(scope(at + ".matching.", route.matching()));
      route.channels().stream()
          .filter(channel -> !channels.contains(channel))
          .map(channel ->
              new Violation(at + ".channels", channel + " is not a channel; create it first"))
          .forEach(wrong::add);
      wrong.addAll(escalation(at, route, channels));
      Integer repeat = route.repeatMinutes();
      if (repeat != null && (repeat < 1 || repeat > LONGEST)) {
        wrong.add(new Violation(at + ".repeat_minutes", "must be 1 to " + LONGEST));
      }
      read.add(route);
    }
    InvalidInputException.throwIfAny(wrong);
    return read;
  }

  /** Returns the channel names used in routes, which may include deleted channels. */
  public static Set<String> named(List<AlertRoute> routes) {
    return routes.stream()
        .flatMap(route -> Stream.concat(route.channels().stream(), route.escalateTo().stream()))
        .collect(Collectors.toSet());
  }

  private static List<Violation> escalation(String at, AlertRoute route, Set<String> channels) {
    List<Violation> wrong = new ArrayList<>();
    Integer minutes = route.escalateMinutes();
    if (minutes != null && (minutes < 1 || minutes > LONGEST)) {
      wrong.add(new Violation(at + ".escalate_minutes", "must be 1 to " + LONGEST));
    }
    if ((minutes == null) != route.escalateTo().isEmpty()) {
      wrong.add(new Violation(at + ".escalate_to", "must be set together with escalate_minutes"));
    }
    route.escalateTo().stream()
        .filter(channel -> !channels.contains(channel))
        .map(channel ->
            new Violation(at + ".escalate_to", channel + " is not a channel; create it first"))
        .forEach(wrong::add);
    return wrong;
  }

  /** Returns the alert rule with a user-supplied id. */
  public static AlertRule kind(@Nullable String id) {
    return AlertRules.ROWS.stream()
        .filter(row -> row.id().equals(id))
        .findFirst()
        .orElseThrow(() ->
            new InvalidInputException(
                "kind",
                "must be an alert kind from docs/operations/monitoring.md, such as primary-lost"));
  }

  /**
   * @throws InvalidInputException with all violations
   */
  public static AlertScope silenced(@Nullable AlertScope scope) {
    InvalidInputException.throwIfAny(scope("matching.", scope));
    return scope == null ? AlertScope.ALL : scope;
  }

  private static List<Violation> scope(String at, @Nullable AlertScope scope) {
    if (scope == null) {
      return List.of();
    }
    Set<String> kinds = AlertRules.ROWS.stream().map(AlertRule::id).collect(Collectors.toSet());
    Set<String> severities =
        Stream.of(Severity.values()).map(Severity::name).collect(Collectors.toSet());
    return Stream.of(
            names(at + "clusters", scope.clusters()),
            names(at + "regions", scope.regions()),
            names(at + "tags", scope.tags()),
            unknown(
                at + "kinds",
                scope.kinds(),
                kinds,
                "is not an alert kind; see docs/operations/monitoring.md"),
            unknown(
                at + "severities",
                scope.severities(),
                severities,
                "is not a severity; use CRITICAL or WARNING"),
            scope.subjects().stream().allMatch(subject -> SUBJECT.matcher(subject).matches())
                ? Stream.<Violation>empty()
                : Stream.of(
                    new Violation(
                        at + "subjects", "must be alert subjects, such as \"region eu-west-1\"")))
        .flatMap(found -> found)
        .toList();
  }

  /** Checks only the syntax, because the named object may be created later. */
  private static Stream<Violation> names(String field, List<String> given) {
    return given.stream().anyMatch(name -> !NAME.matcher(name).matches())
        ? Stream.of(
            new Violation(field, "must be names that contain only letters, digits and - _ : ."))
        : Stream.empty();
  }

  private static Stream<Violation> unknown(
      String field, List<String> given, Set<String> known, String reason) {
    return given.stream()
        .filter(value -> !known.contains(value))
        .map(value -> new Violation(field, value + " " + reason));
  }
}
