package org.failoverdashboard.alerting.api;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A request to create or update a notification channel.
 *
 * @param type a {@link ChannelType} in lower case; inferred from the address if omitted
 * @param address {@code https://...}, or a mail server such as {@code smtp://mail.example.com:587}
 * @param secret the PagerDuty routing key, the SMTP password, or otherwise the {@code
 *     Authorization} header
 * @param user the SMTP user
 * @param sender the sender address; defaults to the user
 * @param to the email recipients
 */
public record ChannelForm(
    @Nullable String type,
    @Nullable String address,
    @Nullable String secret,
    @Nullable String user,
    @Nullable String sender,
    @Nullable List<@Nullable String> to) {

  @Override
  public String toString() {
    return "ChannelForm[" + type + "]";
  }
}
