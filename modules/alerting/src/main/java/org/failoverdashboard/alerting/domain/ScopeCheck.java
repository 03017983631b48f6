package org.failoverdashboard.alerting.domain;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.failoverdashboard.alerting.api.Route;
import org.failoverdashboard.alerting.api.Scope;
import org.failoverdashboard.alerting.api.Severity;
import org.failoverdashboard.regions.api.errors.InvalidInputException;
import org.failoverdashboard.regions.api.errors.InvalidInputException.Violation;
import org.jspecify.annotations.Nullable;

/**
 * Says what is wrong with routes and silences: a kind or channel that is not there fits nothing.
 */
public final class ScopeCheck {
  private static final int LONGEST = 7 * 24 * 60;

  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9_:.-]{1,100}");

  /** Such as {@code observer two}. */
  private static final Pattern SUBJECT = Pattern.compile("[^\\p{Cntrl}]{1,200}");

  private ScopeCheck() {}

  /**
   * @param channels the names of all there are
   * @throws InvalidInputException with all that is wrong
   */
  public static List<Route> routes(@Nullable List<@Nullable Route> routes, Set<String> channels) {
    if (routes == null) {
      throw new InvalidInputException("", "The request has no body; send a list, empty for none.");
    }
    List<Violation> wrong = new ArrayList<>();
    List<Route> read = new ArrayList<>();
    for (int i = 0; i < routes.size(); i++) {
      Route route = routes.get(i);
      String at = "[" + i + "]";
      if (route == null) {
        wrong.add(new Violation(at, "must be a route, or left out"));
        continue;
      }
      wrong.addAll(scope(at + ".matching.", route.matching()));
      route.channels().stream()
          .filter(channel -> !channels.contains(channel))
          .map(
              channel -> new Violation(at + ".channels", channel + " is no channel; make it first"))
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

  /** The channels that routes name; one may have been deleted since, which harms nobody. */
  public static Set<String> named(List<Route> routes) {
    return routes.stream()
        .flatMap(route -> Stream.concat(route.channels().stream(), route.escalateTo().stream()))
        .collect(Collectors.toSet());
  }

  private static List<Violation> escalation(String at, Route route, Set<String> channels) {
    List<Violation> wrong = new ArrayList<>();
    Integer minutes = route.escalateMinutes();
    if (minutes != null && (minutes < 1 || minutes > LONGEST)) {
      wrong.add(new Violation(at + ".escalate_minutes", "must be 1 to " + LONGEST));
    }
    if ((minutes == null) != route.escalateTo().isEmpty()) {
      wrong.add(
          new Violation(
              at + ".escalate_to",
              "goes with escalate_minutes: who is told, and after how long without an answer"));
    }
    route.escalateTo().stream()
        .filter(channel -> !channels.contains(channel))
        .map(channel ->
            new Violation(at + ".escalate_to", channel + " is no channel; make it first"))
        .forEach(wrong::add);
    return wrong;
  }

  /** The kind of that id, of which somebody asks. */
  public static AlertKind kind(@Nullable String id) {
    return AlertTable.ROWS.stream()
        .filter(row -> row.id().equals(id))
        .findFirst()
        .orElseThrow(() ->
            new InvalidInputException(
                "kind", "is required: one of those that docs/alerts.md lists, as primary-lost"));
  }

  /**
   * @throws InvalidInputException with all that is wrong
   */
  public static Scope silenced(@Nullable Scope scope) {
    InvalidInputException.throwIfAny(scope("matching.", scope));
    return scope == null ? Scope.ALL : scope;
  }

  private static List<Violation> scope(String at, @Nullable Scope scope) {
    if (scope == null) {
      return List.of();
    }
    Set<String> kinds = AlertTable.ROWS.stream().map(AlertKind::id).collect(Collectors.toSet());
    Set<String> severities =
        Stream.of(Severity.values()).map(Severity::name).collect(Collectors.toSet());
    return Stream.of(
            names(at + "clusters", scope.clusters()),
            names(at + "regions", scope.regions()),
            names(at + "tags", scope.tags()),
            unknown(at + "kinds", scope.kinds(), kinds, "is no kind; docs/alerts.md lists them"),
            unknown(
                at + "severities",
                scope.severities(),
                severities,
                "is no severity; there are CRITICAL and WARNING"),
            scope.subjects().stream().allMatch(subject -> SUBJECT.matcher(subject).matches())
                ? Stream.<Violation>empty()
                : Stream.of(
                    new Violation(at + "subjects", "must be what alerts are about: observer two")))
        .flatMap(found -> found)
        .toList();
  }

  /** What is meant may come later; what can never be a name is a mistake. */
  private static Stream<Violation> names(String field, List<String> given) {
    return given.stream().anyMatch(name -> !NAME.matcher(name).matches())
        ? Stream.of(
            new Violation(
                field, "must be names, of letters, digits or any of - _ : . without spaces"))
        : Stream.empty();
  }

  private static Stream<Violation> unknown(
      String field, List<String> given, Set<String> known, String reason) {
    return given.stream()
        .filter(value -> !known.contains(value))
        .map(value -> new Violation(field, value + " " + reason));
  }
}
