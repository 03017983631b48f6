package org.failoverdashboard.alerting.api;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The channels and routes of an inventory document. Null means omitted.
 *
 * @param routes the complete, ordered list of routes
 */
public record AlertingForm(
    @Nullable List<@Nullable NamedChannel> channels, @Nullable List<@Nullable AlertRoute> routes) {

  /** A {@link ChannelForm} with the channel's name. */
  public record NamedChannel(
      @Nullable String name,
      @Nullable String type,
      @Nullable String address,
      @Nullable String secret,
      @Nullable String user,
      @Nullable String sender,
      @Nullable List<@Nullable String> to) {
    public ChannelForm form() {
      return new ChannelForm(type, address, secret, user, sender, to);
    }

    @Override
    public String toString() {
      return "NamedChannel[" + name + "]";
    }
  }
}
