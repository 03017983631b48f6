package org.failoverdashboard.web.system;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.stream.Collectors;
import org.failoverdashboard.fixtures.Eventually;
import org.failoverdashboard.lab.DashboardClient;

/** Creates a Slack-format channel, and records everything that it receives. */
public final class ChannelTranscript implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  private final WebhookInbox inbox = WebhookInbox.open();

  public ChannelTranscript(DashboardClient client) {
    DashboardClient.Answer answer =
        client.send(
            "PUT",
            "/api/v1/alerting/channels/transcript",
            "{\"type\": \"slack\", \"address\": \"%s\"}".formatted(inbox.address()));
    assertThat(answer.status()).as("%s", answer.body()).isEqualTo(200);
  }

  /** Returns one line for each message. Measured durations are replaced by {@code N s}. */
  public String headlines() {
    return inbox.requests().stream()
        .map(it -> it.event().path("text").asText().replaceAll("\\b[\\d.]+ m?s\\b", "N s") + "\n")
        .collect(Collectors.joining());
  }

  /** Waits for a message that contains the text, and returns it. */
  public WebhookInbox.Letter await(String text) {
    return Eventually.value(
        "a message with '" + text + "'",
        TIMEOUT,
        () ->
            inbox.requests().stream()
                .filter(it -> it.event().toString().contains(text))
                .findFirst());
  }

  /** Prints the messages, which a failed wait does not show. */
  @Override
  public void close() {
    inbox
        .requests()
        .forEach(it ->
            System.out.printf(
                "Message at %s: %s%n  %s%n",
                it.at(), it.event().path("text").asText(), it.event().at("/attachments/0/text")));
    inbox.close();
  }
}
