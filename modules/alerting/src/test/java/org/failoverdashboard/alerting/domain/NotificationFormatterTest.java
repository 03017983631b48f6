package org.failoverdashboard.alerting.domain;

import static org.assertj.core.api.Assertions.assertThat;
import static org.failoverdashboard.fixtures.Records.with;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.util.List;
import java.util.UUID;
import org.failoverdashboard.alerting.api.Alert;
import org.failoverdashboard.alerting.api.ChannelType;
import org.failoverdashboard.alerting.api.Severity;
import org.failoverdashboard.alerting.domain.Notification.Occasion;
import org.junit.jupiter.api.Test;

class NotificationFormatterTest {
  private static final String SUMMARY = "<!channel> *a* & [b](c)";
  private static final Alert ALERT =
      with(Fleets.lagAlert(SUMMARY), Alert::region, "eu-west-1").withRemedy("Resume replay.");

  private final NotificationFormatter formatter =
      new NotificationFormatter("https://db.example.com");

  /** Slack reads commands between less and greater, and nothing else in what is no mrkdwn. */
  @Test
  void escapesSlackMarkup() {
    JsonNode body = body(ChannelType.SLACK, Occasion.BEGUN);

    assertThat(body.path("text").asText())
        .isEqualTo("Warning: orders: &lt;!channel&gt; *a* &amp; [b](c)");
    assertThat(body.path("mrkdwn").asBoolean(true)).isFalse();
    JsonNode attachment = body.path("attachments").path(0);
    assertThat(attachment.path("text").asText()).contains("&lt;!channel&gt;", "Resume replay.");
    assertThat(attachment.path("mrkdwn_in").isArray()).isTrue();
    assertThat(attachment.path("title_link").asText())
        .isEqualTo("https://db.example.com/clusters/orders");
  }

  @Test
  void sendsPlainTextToTeams() {
    JsonNode body = body(ChannelType.TEAMS, Occasion.OVER);

    assertThat(body.path("type").asText()).isEqualTo("message");
    JsonNode attachment = body.path("attachments").path(0);
    assertThat(attachment.path("contentType").asText())
        .isEqualTo("application/vnd.microsoft.card.adaptive");
    JsonNode first = attachment.path("content").path("body").path(0);
    assertThat(first.path("type").asText()).isEqualTo("RichTextBlock");
    assertThat(first.path("inlines").path(0).path("text").asText())
        .isEqualTo("Closed: orders: " + SUMMARY);
  }

  @Test
  void resolvesPagerDutyEventWithSameDedupKey() {
    JsonNode triggerEvent = body(ChannelType.PAGERDUTY, Occasion.BEGUN);
    JsonNode acknowledgeEvent = body(ChannelType.PAGERDUTY, Occasion.ACKNOWLEDGED);
    JsonNode resolveEvent = body(ChannelType.PAGERDUTY, Occasion.OVER);

    assertThat(triggerEvent.path("event_action").asText()).isEqualTo("trigger");
    assertThat(triggerEvent.path("payload").path("severity").asText()).isEqualTo("warning");
    assertThat(triggerEvent.path("payload").path("source").asText()).isEqualTo("orders");
    assertThat(triggerEvent.path("routing_key").asText()).isEqualTo("key");
    assertThat(acknowledgeEvent.path("event_action").asText()).isEqualTo("acknowledge");
    assertThat(acknowledgeEvent.path("dedup_key")).isEqualTo(triggerEvent.path("dedup_key"));
    assertThat(resolveEvent.path("event_action").asText()).isEqualTo("resolve");
    assertThat(resolveEvent.path("dedup_key")).isEqualTo(triggerEvent.path("dedup_key"));
    assertThat(NotificationFormatter.truncate("x".repeat(2_000), 1_024)).hasSize(1_024);
  }

  @Test
  void headlineShowsMostUrgentAlert() {
    Alert primaryLostAlert = Fleets.alert("billing", "primary-lost", Severity.CRITICAL, 9);

    assertThat(
            new Notification(new UUID(0, 7), Occasion.BEGUN, List.of(ALERT, primaryLostAlert))
                .headline())
        .isEqualTo("Critical: billing: It is so (and 1 more)");
  }

  @Test
  void identifiesAlertmanagerAlertByLabels() {
    JsonNode alert = body(ChannelType.ALERTMANAGER, Occasion.STILL_OPEN).path(0);

    assertThat(alert.path("labels"))
        .hasToString(
            "{\"alertname\":\"lag\",\"severity\":\"warning\",\"subject\":\"orders\","
                + "\"cluster\":\"orders\",\"region\":\"eu-west-1\"}");
    assertThat(alert.path("startsAt").asText()).isEqualTo("2026-12-20T03:00:00Z");
    assertThat(alert.path("endsAt").asText()).isEqualTo("2026-12-20T03:04:00Z");
  }

  @Test
  void sendsAlertmanagerOnlyTheLatestOccurrence() {
    Alert earlier = with(ALERT, Alert::openedAt, Fleets.START_TIME.minusSeconds(90));
    Alert resolvedAlert =
        with(earlier, Alert::id, new UUID(0, 2)).endedAt(Fleets.START_TIME.minusSeconds(30));
    Alert other = Fleets.alert("billing", "lag", Severity.WARNING, 0);

    for (List<Alert> alerts :
        List.of(List.of(resolvedAlert, ALERT, other), List.of(ALERT, resolvedAlert, other))) {
      JsonNode body = body(ChannelType.ALERTMANAGER, Occasion.STILL_OPEN, alerts);

      assertThat(body.findValuesAsText("cluster")).containsExactlyInAnyOrder("orders", "billing");
      assertThat(body.findValuesAsText("endsAt")).containsOnly("2026-12-20T03:04:00Z");
    }
  }

  @Test
  void webhookUsesAlertmanagerFormat() {
    JsonNode body = body(ChannelType.WEBHOOK, Occasion.BEGUN);

    assertThat(body.path("version").asText()).isEqualTo("4");
    assertThat(body.path("status").asText()).isEqualTo("firing");
    assertThat(body.path("receiver").asText()).isEqualTo("here");
    assertThat(body.path("commonLabels").path("cluster").asText()).isEqualTo("orders");
    assertThat(body.path("alerts").path(0).path("endsAt").asText())
        .isEqualTo("0001-01-01T00:00:00Z");
  }

  private JsonNode body(ChannelType type, Occasion occasion) {
    return body(type, occasion, List.of(ALERT));
  }

  private JsonNode body(ChannelType type, Occasion occasion, List<Alert> alerts) {
    Notification notification = new Notification(new UUID(0, 7), occasion, alerts);
    ChannelTarget target = new ChannelTarget(type, "https://example.com", "key", "", "", List.of());
    return new JsonMapper()
        .valueToTree(formatter.of(notification, target, "here", Fleets.START_TIME));
  }
}
