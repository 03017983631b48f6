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
  private @Nullable String hearers;

  /** Returns no channels while the control database is unavailable. A banner reports the outage. */
  public List<NotificationChannel> getChannels() {
    try {
      return channelService.all();
    } catch (ControlDatabaseException away) {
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
    Map<String, String> types = new LinkedHashMap<>();
    types.put("Detect from address", "");
    for (ChannelType type : ChannelType.values()) {
      String word = type.name().toLowerCase(Locale.ROOT);
      types.put(word, word);
    }
    return types;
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
    } catch (ControlDatabaseException away) {
      return List.of();
    }
  }

  private static String describe(AlertRoute route) {
    AlertScope matching = Objects.requireNonNullElse(route.matching(), AlertScope.ALL);
    List<String> words = new ArrayList<>();
    words.add(
        "%s: %s"
            .formatted(
                matching.equals(AlertScope.ALL) ? "All alerts" : "Alerts" + narrowed(matching),
                route.channels().isEmpty() ? "no channel" : String.join(", ", route.channels())));
    if (route.escalateMinutes() != null) {
      words.add(
          "if unacknowledged for %d min, escalate to %s"
              .formatted(route.escalateMinutes(), String.join(", ", route.escalateTo())));
    }
    if (route.repeatMinutes() != null) {
      words.add("repeat every %d min".formatted(route.repeatMinutes()));
    }
    if (route.goOn()) {
      words.add("continue matching later routes");
    }
    return String.join("; ", words);
  }

  private static String narrowed(AlertScope matching) {
    return Stream.of(
            named(" with severity ", matching.severities()),
            named(" of kind ", matching.kinds()),
            named(" for cluster ", matching.clusters()),
            named(" in region ", matching.regions()),
            named(" tagged ", matching.tags()),
            named(" about ", matching.subjects()))
        .collect(joining());
  }

  private static String named(String word, List<String> any) {
    return any.isEmpty() ? "" : word + String.join(" or ", any);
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
    Map<String, String> places = new LinkedHashMap<>();
    places.put("Choose a route", "");
    for (int place = 1; place <= getRoutes().size(); place++) {
      places.put(Integer.toString(place), Integer.toString(place));
    }
    return places;
  }

  /** Inserts a route at the given position, or appends it. */
  public void addRoute() {
    form.tryEdit(() -> {
      AlertRoute said =
          form.read(
              AlertRoute.class,
              "channels",
              "go_on",
              "repeat_minutes",
              "escalate_minutes",
              "escalate_to");
      if (said.channels().isEmpty()) {
        throw new InvalidInputException("channels", "must name at least one channel");
      }
      AlertScope matching =
          form.read(AlertScope.class, "severities", "kinds", "clusters", "regions", "tags");
      AlertRoute route =
          new AlertRoute(
              matching.equals(AlertScope.ALL) ? null : matching,
              said.channels(),
              said.goOn(),
              said.repeatMinutes(),
              said.escalateMinutes(),
              said.escalateTo());
      List<@Nullable AlertRoute> all = new ArrayList<>(channelService.routes());
      all.add(place("before", all.size() + 1) - 1, route);
      channelService.replaceRoutes(all, caller.actor());
    });
  }

  public void deleteRoute() {
    form.tryEdit(() -> {
      List<@Nullable AlertRoute> all = new ArrayList<>(channelService.routes());
      if (all.isEmpty() || form.text("route") == null) {
        throw new InvalidInputException("route", "choose one");
      }
      all.remove(place("route", all.size()) - 1);
      channelService.replaceRoutes(all, caller.actor());
    });
  }

  /** The number in that field; the last one where it is empty. */
  private int place(String field, int last) {
    String given = form.text(field);
    if (given == null) {
      return last;
    }
    int place = given.matches("\\d{1,4}") ? Integer.parseInt(given) : 0;
    if (place < 1 || place > last) {
      throw new InvalidInputException(field, "must be the number of a route, 1 to " + last);
    }
    return place;
  }

  /** Returns the result of the test notification sent by this request. */
  public ChannelService.@Nullable ChannelTestResult getTried() {
    return channelTestResult;
  }

  /** Returns the result of the routing preview as a sentence. */
  public @Nullable String getHearers() {
    return hearers;
  }

  public void preview() {
    form.tryEdit(() -> {
      String kind = form.text("kind");
      List<AlertRecipient> all = channelService.recipients(kind, form.text("cluster"));
      hearers =
          all.isEmpty()
              ? "No channel would be notified of " + kind + "."
              : "Channels notified of "
                  + kind
                  + ": "
                  + all.stream().map(AlertsPage::describe).collect(joining(", "))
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
            named(),
            form.read(ChannelForm.class, "type", "address", "secret", "user", "sender", "to"),
            caller.actor()));
  }

  /** Uses the default name only while it is free, so that no channel is overwritten by accident. */
  private String named() {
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
    form.tryEdit(() -> channelTestResult = channelService.test(chosen(), caller.actor()));
  }

  public void delete() {
    form.tryEdit(() -> channelService.delete(chosen(), caller.actor()));
  }

  private String chosen() {
    String chosen = form.text("channel");
    if (chosen == null) {
      throw new InvalidInputException("channel", "choose one");
    }
    return chosen;
  }
}
