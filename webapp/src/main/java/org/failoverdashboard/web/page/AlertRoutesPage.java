package org.failoverdashboard.web.page;

import static java.util.stream.Collectors.joining;

import jakarta.annotation.PostConstruct;
import jakarta.enterprise.context.RequestScoped;
import jakarta.faces.model.SelectItem;
import jakarta.inject.Inject;
import jakarta.inject.Named;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.failoverdashboard.alerting.api.AlertRoute;
import org.failoverdashboard.alerting.api.AlertScope;
import org.failoverdashboard.alerting.api.ChannelService;
import org.failoverdashboard.alerting.api.ChannelService.AlertRecipient;
import org.failoverdashboard.alerting.api.Severity;
import org.failoverdashboard.common.ControlDatabaseException;
import org.failoverdashboard.common.PreviewDigest;
import org.failoverdashboard.common.errors.InvalidInputException;
import org.failoverdashboard.web.access.Caller;
import org.jspecify.annotations.Nullable;

/** Backing bean of the forms that manage alert routes. */
@Named("routesPage")
@RequestScoped
public class AlertRoutesPage {
  @Inject private ChannelService channelService;
  @Inject private Caller caller;
  @Inject private SubmittedForm form;
  @Inject private FormActions actions;

  private List<AlertRoute> routes = List.of();
  private @Nullable String recipientSummary;

  @PostConstruct
  void load() {
    try {
      routes = channelService.routes();
    } catch (ControlDatabaseException _) {
      // A banner reports the outage.
      routes = List.of();
    }
  }

  /** Describes the routes in order. */
  public List<String> getRoutes() {
    return routes.stream().map(AlertRoutesPage::describe).toList();
  }

  public List<String> getRouteWarnings() {
    return channelService.routeWarnings(routes);
  }

  /** Identifies the routes that the page shows. */
  public String getDigest() {
    return PreviewDigest.of(routes);
  }

  static String describe(AlertRoute route) {
    AlertScope scope = Objects.requireNonNullElse(route.matching(), AlertScope.ALL);
    List<String> parts = new ArrayList<>();
    parts.add(
        "%s: %s"
            .formatted(
                scope.equals(AlertScope.ALL) ? "All alerts" : "Alerts" + describeScope(scope),
                route.channels().isEmpty() ? "no channel" : String.join(", ", route.channels())));
    if (route.escalateMinutes() != null) {
      parts.add(
          "if unacknowledged for %d min, escalate to %s"
              .formatted(route.escalateMinutes(), String.join(", ", route.escalateTo())));
    }
    if (route.repeatMinutes() != null) {
      parts.add("repeat every %d min".formatted(route.repeatMinutes()));
    }
    if (route.continueMatching()) {
      parts.add("continue matching later routes");
    }
    return String.join("; ", parts);
  }

  private static String describeScope(AlertScope scope) {
    return Stream.of(
            formatClause(" with severity ", scope.severities()),
            formatClause(" of kind ", scope.kinds()),
            formatClause(" for cluster ", scope.clusters()),
            formatClause(" in region ", scope.regions()),
            formatClause(" tagged ", scope.tags()),
            formatClause(" about ", scope.subjects()))
        .collect(joining());
  }

  private static String formatClause(String prefix, List<String> values) {
    return values.isEmpty() ? "" : prefix + String.join(" or ", values);
  }

  public Map<String, String> getSeverities() {
    Map<String, String> severities = new LinkedHashMap<>();
    severities.put("All", "");
    for (Severity severity : Severity.values()) {
      severities.put(severity.name().toLowerCase(Locale.ROOT), severity.name());
    }
    return severities;
  }

  public List<SelectItem> getOptions() {
    return choices().options();
  }

  private Choices<Integer> choices() {
    return new Choices<>(
        "Choose a route",
        IntStream.range(0, routes.size()).boxed().toList(),
        index -> (index + 1) + ". " + describe(routes.get(index)),
        index -> List.of(index, routes));
  }

  /** Inserts a route at the given position, or appends it. */
  public void add() {
    actions.change(
        () -> {
          AlertRoute submittedRoute =
              form.read(
                  AlertRoute.class,
                  "channels",
                  "go_on",
                  "repeat_minutes",
                  "escalate_minutes",
                  "escalate_to");
          if (submittedRoute.channels().isEmpty()) {
            throw new InvalidInputException("channels", "must name at least one channel");
          }
          AlertScope scope =
              form.read(AlertScope.class, "severities", "kinds", "clusters", "regions", "tags");
          AlertRoute route =
              new AlertRoute(
                  scope.equals(AlertScope.ALL) ? null : scope,
                  submittedRoute.channels(),
                  submittedRoute.continueMatching(),
                  submittedRoute.repeatMinutes(),
                  submittedRoute.escalateMinutes(),
                  submittedRoute.escalateTo());
          String shown = InventoryPage.requestParameter(PreviewDigest.NAME);
          List<@Nullable AlertRoute> updatedRoutes = new ArrayList<>(routes);
          updatedRoutes.add(parsePosition("before", updatedRoutes.size() + 1) - 1, route);
          channelService.replaceRoutes(updatedRoutes, shown, caller.actor());
        },
        "The route was added.",
        AlertsPage.PATH);
  }

  public void delete() {
    actions.change(
        () -> {
          int index = choices().selected(form, "route");
          form.requireConfirmation();
          List<@Nullable AlertRoute> updatedRoutes = new ArrayList<>(routes);
          updatedRoutes.remove(index);
          channelService.replaceRoutes(updatedRoutes, getDigest(), caller.actor());
          return FormResult.of("This route was deleted: " + describe(routes.get(index)));
        },
        AlertsPage.PATH);
  }

  /** The number in that field; the last one where it is empty. */
  private int parsePosition(String field, int last) {
    String positionText = form.text(field);
    if (positionText == null) {
      return last;
    }
    int position = positionText.matches("\\d{1,4}") ? Integer.parseInt(positionText) : 0;
    if (position < 1 || position > last) {
      throw new InvalidInputException(field, "must be the number of a route, 1 to " + last);
    }
    return position;
  }

  /** Returns the result of the routing preview as a sentence. */
  public @Nullable String getRecipients() {
    return recipientSummary;
  }

  public void preview() {
    String kind = form.text("kind");
    recipientSummary =
        actions
            .query(() -> channelService.recipients(kind, form.text("cluster")))
            .map(recipients ->
                recipients.isEmpty()
                    ? "No channel would be notified of " + kind + "."
                    : "Channels notified of %s: %s."
                        .formatted(
                            kind,
                            recipients.stream()
                                .map(AlertRoutesPage::describe)
                                .collect(joining(", "))))
            .orElse(null);
  }

  private static String describe(AlertRecipient alertRecipient) {
    return alertRecipient.afterMinutes() == 0
        ? alertRecipient.channel()
        : "%s (if unacknowledged for %d min)"
            .formatted(alertRecipient.channel(), alertRecipient.afterMinutes());
  }
}
