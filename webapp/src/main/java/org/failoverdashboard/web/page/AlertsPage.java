package org.failoverdashboard.web.page;

import jakarta.enterprise.context.RequestScoped;
import jakarta.faces.model.SelectItem;
import jakarta.inject.Inject;
import jakarta.inject.Named;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.failoverdashboard.alerting.api.ChannelForm;
import org.failoverdashboard.alerting.api.ChannelService;
import org.failoverdashboard.alerting.api.ChannelType;
import org.failoverdashboard.alerting.api.NotificationChannel;
import org.failoverdashboard.common.ControlDatabaseException;
import org.failoverdashboard.common.PreviewDigest;
import org.failoverdashboard.common.errors.InvalidInputException;
import org.failoverdashboard.web.access.Caller;

/** Backing bean of the forms that manage notification channels. */
@Named
@RequestScoped
public class AlertsPage {
  static final String PATH = "/settings/alerts";

  /** Default channel name. */
  private static final String DEFAULT_CHANNEL_NAME = "alerts";

  @Inject private ChannelService channelService;
  @Inject private Caller caller;
  @Inject private SubmittedForm form;
  @Inject private FormActions actions;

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

  public List<SelectItem> getChannelOptions() {
    return channelChoices().options();
  }

  private Choices<NotificationChannel> channelChoices() {
    return new Choices<>(
        "Choose a channel",
        getChannels(),
        NotificationChannel::name,
        channel -> List.of(channel.id(), channel.type(), channel.shown()));
  }

  public void save() {
    actions.change(
        () -> {
          PreviewDigest.require(
              InventoryPage.requestParameter(PreviewDigest.NAME),
              getDigest(),
              "The list of channels");
          String name = channelName();
          channelService.save(
              name,
              form.read(ChannelForm.class, "type", "address", "secret", "user", "sender", "to"),
              caller.actor());
          return FormResult.of(
              "The channel " + name + " was saved. Send a test notification to check it.");
        },
        PATH);
  }

  /** Keeps a save from overwriting a channel that the page did not show. */
  public String getDigest() {
    return PreviewDigest.of(getChannelOptions().stream().map(SelectItem::getValue).toList());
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
    actions.change(
        () -> {
          String name = channelChoices().selected(form, "channel").name();
          ChannelService.ChannelTestResult result = channelService.test(name, caller.actor());
          return result.taken()
              ? FormResult.of("Test notification delivered. " + result.said())
              : FormResult.warningOf("Test notification failed. " + result.said());
        },
        PATH);
  }

  public void delete() {
    actions.change(
        () -> {
          String name = channelChoices().selected(form, "deleted_channel").name();
          form.requireTypedName(name);
          channelService.delete(name, caller.actor());
          return FormResult.of("The channel " + name + " was deleted.");
        },
        PATH);
  }
}
