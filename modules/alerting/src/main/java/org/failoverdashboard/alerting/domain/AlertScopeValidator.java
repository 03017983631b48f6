package org.failoverdashboard.alerting.domain;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.failoverdashboard.alerting.api.AlertRoute;
import org.failoverdashboard.alerting.api.AlertScope;
import org.failoverdashboard.alerting.api.Severity;
import org.failoverdashboard.common.errors.InvalidInputException;
import org.failoverdashboard.common.errors.InvalidInputException.Violation;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.Region;
import org.jspecify.annotations.Nullable;

/** Validates routes and silences. An unknown kind or channel would otherwise never match. */
public final class AlertScopeValidator {
  private static final int MAX_MINUTES = 7 * 24 * 60;

  private static final String UNKNOWN_CHANNEL_MESSAGE = "is not a channel; create it first";
  private static final Pattern NAME_PATTERN = Pattern.compile("[A-Za-z0-9_:.-]{1,100}");

  /** Such as {@code observer two}. */
  private static final Pattern SUBJECT_PATTERN = Pattern.compile("[^\\p{Cntrl}]{1,200}");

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
    List<Violation> violations = new ArrayList<>();
    List<AlertRoute> validatedRoutes = new ArrayList<>();
    for (int i = 0; i < routes.size(); i++) {
      AlertRoute route = routes.get(i);
      String path = "[" + i + "]";
      if (route == null) {
        violations.add(new Violation(path, "must be a route, not null"));
        continue;
      }
      violations.addAll(validateScope(path + ".matching.", route.matching()));
      validateAllowedValues(path + ".channels", route.channels(), channels, UNKNOWN_CHANNEL_MESSAGE)
          .forEach(violations::add);
      validateMinutes(path + ".escalate_minutes", route.escalateMinutes(), violations);
      if ((route.escalateMinutes() == null) != route.escalateTo().isEmpty()) {
        violations.add(
            new Violation(path + ".escalate_to", "must be set together with escalate_minutes"));
      }
      validateAllowedValues(
              path + ".escalate_to", route.escalateTo(), channels, UNKNOWN_CHANNEL_MESSAGE)
          .forEach(violations::add);
      validateMinutes(path + ".repeat_minutes", route.repeatMinutes(), violations);
      validatedRoutes.add(route);
    }
    InvalidInputException.throwIfAny(violations);
    return validatedRoutes;
  }

  /** An unknown cluster, region or tag is no violation, because it may be created later. */
  public static List<String> warnings(
      List<AlertRoute> routes, List<Cluster> clusters, List<Region> regions) {
    List<String> warnings = new ArrayList<>();
    for (int i = 0; i < routes.size(); i++) {
      AlertScope scope = Objects.requireNonNullElse(routes.get(i).matching(), AlertScope.ALL);
      int number = i + 1;
      Stream.of(
              unknown("cluster", scope.clusters(), clusters.stream().map(Cluster::name)),
              unknown("region", scope.regions(), regions.stream().map(Region::code)),
              unknown("tag", scope.tags(), clusters.stream().flatMap(it -> it.tags().stream())))
          .flatMap(names -> names)
          .forEach(name ->
              warnings.add(
                  "Route %d names the %s, which is not in the inventory and matches no alert. Check its spelling."
                      .formatted(number, name)));
    }
    return warnings;
  }

  private static Stream<String> unknown(String noun, List<String> names, Stream<String> known) {
    Set<String> knownNames = known.collect(Collectors.toSet());
    return names.stream().filter(it -> !knownNames.contains(it)).map(it -> noun + " " + it);
  }

  /** Returns the channel names used in routes, which may include deleted channels. */
  public static Set<String> named(List<AlertRoute> routes) {
    return routes.stream()
        .flatMap(route -> Stream.concat(route.channels().stream(), route.escalateTo().stream()))
        .collect(Collectors.toSet());
  }

  private static void validateMinutes(
      String field, @Nullable Integer minutes, List<Violation> violations) {
    if (minutes != null && (minutes < 1 || minutes > MAX_MINUTES)) {
      violations.add(new Violation(field, "must be 1 to " + MAX_MINUTES));
    }
  }

  /** Returns the alert rule with a user-supplied id. */
  public static AlertRule kind(@Nullable String id) {
    return AlertRules.RULES.stream()
        .filter(row -> row.id().equals(id))
        .findFirst()
        .orElseThrow(() ->
            new InvalidInputException(
                "kind",
                "must be an alert kind from docs/reference/alerts.md, such as primary-lost"));
  }

  /**
   * @throws InvalidInputException with all violations
   */
  public static AlertScope silenced(@Nullable AlertScope scope) {
    InvalidInputException.throwIfAny(validateScope("matching.", scope));
    return scope == null ? AlertScope.ALL : scope;
  }

  private static List<Violation> validateScope(String path, @Nullable AlertScope scope) {
    if (scope == null) {
      return List.of();
    }
    Set<String> kinds = AlertRules.RULES.stream().map(AlertRule::id).collect(Collectors.toSet());
    Set<String> validSeverities =
        Stream.of(Severity.values()).map(Severity::name).collect(Collectors.toSet());
    return Stream.of(
            validateNames(path + "clusters", scope.clusters()),
            validateNames(path + "regions", scope.regions()),
            validateNames(path + "tags", scope.tags()),
            validateAllowedValues(
                path + "kinds",
                scope.kinds(),
                kinds,
                "is not an alert kind; see docs/reference/alerts.md"),
            validateAllowedValues(
                path + "severities",
                scope.severities(),
                validSeverities,
                "is not a severity; use CRITICAL or WARNING"),
            scope.subjects().stream()
                    .allMatch(subject -> SUBJECT_PATTERN.matcher(subject).matches())
                ? Stream.<Violation>empty()
                : Stream.of(
                    new Violation(
                        path + "subjects", "must be alert subjects, such as \"region eu-west-1\"")))
        .flatMap(violations -> violations)
        .toList();
  }

  /** Checks only the syntax, because the named object may be created later. */
  private static Stream<Violation> validateNames(String field, List<String> values) {
    return values.stream().anyMatch(name -> !NAME_PATTERN.matcher(name).matches())
        ? Stream.of(
            new Violation(field, "must be names that contain only letters, digits and - _ : ."))
        : Stream.empty();
  }

  private static Stream<Violation> validateAllowedValues(
      String field, List<String> values, Set<String> allowedValues, String reason) {
    return values.stream()
        .filter(value -> !allowedValues.contains(value))
        .map(value -> new Violation(field, value + " " + reason));
  }

  /** Returns why a channel cannot be deleted, or empty if no route uses it. */
  public static Optional<String> findUse(String channel, List<AlertRoute> routes) {
    List<String> positions =
        IntStream.range(0, routes.size())
            .filter(index -> named(List.of(routes.get(index))).contains(channel))
            .mapToObj(index -> "route " + (index + 1))
            .toList();
    return positions.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "The channel %s cannot be deleted, because it is used by %s. Change the routes first."
                .formatted(channel, String.join(" and ", positions)));
  }
}
