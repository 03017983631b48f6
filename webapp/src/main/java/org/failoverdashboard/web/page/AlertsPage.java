package org.failoverdashboard.web.page;

import static java.util.stream.Collectors.joining;

import jakarta.enterprise.context.RequestScoped;
import jakarta.inject.Inject;
import jakarta.inject.Named;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.failoverdashboard.alerting.api.AlertRoute;
import org.failoverdashboard.alerting.api.AlertScope;
import org.failoverdashboard.alerting.api.ChannelForm;
import org.failoverdashboard.alerting.api.ChannelService;
import org.failoverdashboard.alerting.api.ChannelService.AlertRecipient;
import org.failoverdashboard.alerting.api.ChannelType;
import org.failoverdashboard.alerting.api.NotificationChannel;
import org.failoverdashboard.alerting.api.Severity;
import org.failoverdashboard.common.ControlDatabaseException;
import org.failoverdashboard.common.errors.InvalidInputException;
import org.failoverdashboard.web.access.Caller;
import org.jspecify.annotations.Nullable;

/** Backing bean of the forms that manage notification channels and routes. */
@Named
@RequestScoped
public class AlertsPage {
  /** Default channel name. */
  private static final String DEFAULT_CHANNEL_NAME = "alerts";

  @Inject private ChannelService channelService;
  @Inject private Caller caller;
  @Inject private SubmittedForm form;
  private ChannelService.@Nullable ChannelTestResult channelTestResult;
  private @Nullable String recipientSummary;

  /** Returns no channels while the control database is unavailable. A banner reports the outage. */
  public List<NotificationChannel> getChannels() {
    try {
      return channelService.all();
    } catch (ControlDatabaseException failure) {
      return List.of();
    }
  }

  /** Returns whether it is certain that no channel exists. */
  public boolean isWithoutChannels() {
    try {
      return channelService.all().isEmpty();
    } catch (ControlDatabaseException unavailable) {
      return false;
    }
  }

  public Map<String, String> getTypes() {
    Map<String, String> channelTypes = new LinkedHashMap<>();
    channelTypes.put("Detect from address", "");
    for (ChannelType type : ChannelType.values()) {
      String typeName = type.name().toLowerCase(Locale.ROOT);
      channelTypes.put(typeName, typeName);
    }
    return channelTypes;
  }

  public Map<String, String> getChoices() {
    Map<String, String> choices = new LinkedHashMap<>();
    choices.put("Choose a channel", "");
    getChannels().forEach(channel -> choices.put(channel.name(), channel.name()));
    return choices;
  }

  /** Describes the routes in order. Empty while the control database is unavailable. */
  public List<String> getRoutes() {
    try {
      return channelService.routes().stream().map(AlertsPage::describe).toList();
    } catch (ControlDatabaseException failure) {
      return List.of();
    }
  }

  public List<String> getRouteWarnings() {
    try {
      return channelService.routeWarnings(channelService.routes());
    } catch (ControlDatabaseException _) {
      return List.of();
    }
  }

  private static String describe(AlertRoute route) {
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

  public Map<String, String> getPlaces() {
    Map<String, String> positionChoices = new LinkedHashMap<>();
    positionChoices.put("Choose a route", "");
    for (int position = 1; position <= getRoutes().size(); position++) {
      positionChoices.put(Integer.toString(position), Integer.toString(position));
    }
    return positionChoices;
  }

  /** Inserts a route at the given position, or appends it. */
  public void addRoute() {
    form.tryEdit(() -> {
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
      List<@Nullable AlertRoute> updatedRoutes = new ArrayList<>(channelService.routes());
      updatedRoutes.add(parsePosition("before", updatedRoutes.size() + 1) - 1, route);
      channelService.replaceRoutes(updatedRoutes, caller.actor());
    });
  }

  public void deleteRoute() {
    form.tryEdit(() -> {
      List<@Nullable AlertRoute> updatedRoutes = new ArrayList<>(channelService.routes());
      if (updatedRoutes.isEmpty() || form.text("route") == null) {
        throw new InvalidInputException("route", "choose one");
      }
      updatedRoutes.remove(parsePosition("route", updatedRoutes.size()) - 1);
      channelService.replaceRoutes(updatedRoutes, caller.actor());
    });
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

  /** Returns the result of the test notification sent by this request. */
  public ChannelService.@Nullable ChannelTestResult getTried() {
    return channelTestResult;
  }

  /** Returns the result of the routing preview as a sentence. */
  public @Nullable String getRecipients() {
    return recipientSummary;
  }

  public void preview() {
    form.tryEdit(() -> {
      String kind = form.text("kind");
      List<AlertRecipient> recipients = channelService.recipients(kind, form.text("cluster"));
      recipientSummary =
          recipients.isEmpty()
              ? "No channel would be notified of " + kind + "."
              : "Channels notified of "
                  + kind
                  + ": "
                  + recipients.stream().map(AlertsPage::describe).collect(joining(", "))
                  + ".";
    });
  }

  private static String describe(AlertRecipient alertRecipient) {
    return alertRecipient.afterMinutes() == 0
        ? alertRecipient.channel()
        : "%s (if unacknowledged for %d min)"
            .formatted(alertRecipient.channel(), alertRecipient.afterMinutes());
  }

  public void save() {
    form.tryEdit(() ->
        channelService.save(
            channelName(),
            form.read(ChannelForm.class, "type", "address", "secret", "user", "sender", "to"),
            caller.actor()));
  }

  /** Uses the default name only while it is free, so that no channel is overwritten by accident. */
  private String channelName() {
    String name = form.text("name");
    if (name != null) {
      return name;
    }
    if (getChannels().stream().anyMatch(channel -> channel.name().equals(DEFAULT_CHANNEL_NAME))) {
      throw new InvalidInputException(
          "name",
          "is required: enter alerts to update the existing channel, or a new name to"
              + " add one");
    }
    return DEFAULT_CHANNEL_NAME;
  }

  public void test() {
    form.tryEdit(() -> channelTestResult = channelService.test(selectedChannel(), caller.actor()));
  }

  public void delete() {
    form.tryEdit(() -> channelService.delete(selectedChannel(), caller.actor()));
  }

  private String selectedChannel() {
    String channel = form.text("channel");
    if (channel == null) {
      throw new InvalidInputException("channel", "choose one");
    }
    return channel;
  }
}
