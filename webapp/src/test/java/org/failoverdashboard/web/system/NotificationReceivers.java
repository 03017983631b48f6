package org.failoverdashboard.web.system;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.icegreen.greenmail.util.GreenMail;
import com.icegreen.greenmail.util.ServerSetup;
import jakarta.mail.MessagingException;
import jakarta.mail.internet.MimeMessage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.failoverdashboard.embedded.PortAllocator;
import org.failoverdashboard.fixtures.Eventually;

/**
 * Receivers for every channel type: a real Alertmanager, a real mail server and fakes for hosted
 * services. Other channels receive nothing meanwhile.
 */
final class NotificationReceivers implements AutoCloseable {
  /** Where each writes the headline, which begins with what has happened. */
  private static final Map<String, String> HEADLINE_POINTERS =
      Map.of(
          "slack", "/text",
          "teams", "/attachments/0/content/body/0/inlines/0/text",
          "pagerduty", "/payload/summary",
          "webhook", "/commonAnnotations/summary");

  private static final String ALERTMANAGER = "alertmanager";
  private static final String EMAIL = "email";
  private static final String CHANNELS_PATH = "/alerting/channels/";

  private final AdminRestClient adminRestClient;
  private final Map<String, WebhookInbox> inboxes = new LinkedHashMap<>();
  private final GreenMail mail =
      new GreenMail(
          new ServerSetup(0, "127.0.0.1", ServerSetup.PROTOCOL_SMTP).startTlsEnabled(false));
  private final Process alertmanager;

  /**
   * @param directory for the Alertmanager
   * @param matchJson the alerts that they receive, as the REST API selects them
   */
  NotificationReceivers(AdminRestClient adminRestClient, Path directory, String matchJson)
      throws IOException, InterruptedException {
    this.adminRestClient = adminRestClient;
    // Without a route, each new channel would receive the alerts that earlier tests left open.
    setRoutes("[{\"channels\": []}]");
    mail.start();
    for (String type : HEADLINE_POINTERS.keySet()) {
      WebhookInbox inbox = WebhookInbox.open();
      inboxes.put(type, inbox);
      createChannel(
          type,
          "{\"type\": \"%s\", \"address\": \"%s\", \"secret\": \"key\"}"
              .formatted(type, inbox.address()));
    }
    createChannel(
        EMAIL,
        "{\"address\": \"smtp://127.0.0.1:%d\", \"sender\": \"me@example.com\", \"to\": [\"ann@example.com\"]}"
            .formatted(mail.getSmtp().getPort()));
    int port = PortAllocator.shared().next();
    WebhookInbox receiver = WebhookInbox.open();
    inboxes.put(ALERTMANAGER, receiver);
    alertmanager = startAlertmanager(directory, port, receiver);
    createChannel(
        ALERTMANAGER, "{\"address\": \"http://127.0.0.1:%d/api/v2/alerts\"}".formatted(port));
    for (JsonNode silence : adminRestClient.get("/alerting/silences").json().path("items")) {
      adminRestClient.delete("/alerting/silences/" + silence.path("id").asText(), "0");
    }
    setRoutes(
        """
        [{"matching": %s,
          "channels": ["slack", "teams", "pagerduty", "webhook", "alertmanager", "email"]},
         {"channels": []}]\
        """
            .formatted(matchJson));
  }

  private static Process startAlertmanager(Path directory, int port, WebhookInbox receiver)
      throws IOException {
    Path configuration = directory.resolve("alertmanager.yml");
    Files.writeString(
        configuration,
        """
        route: {receiver: on-call, group_by: [region], group_wait: 1s, group_interval: 1s}
        receivers:
          - name: on-call
            webhook_configs: [{url: "%s"}]
        """
            .formatted(receiver.address()));
    return new ProcessBuilder(
            "prometheus-alertmanager",
            "--config.file=" + configuration,
            "--storage.path=" + directory.resolve("data"),
            "--web.listen-address=127.0.0.1:" + port,
            "--cluster.listen-address=")
        .redirectErrorStream(true)
        .redirectOutput(directory.resolve("alertmanager.log").toFile())
        .start();
  }

  private void createChannel(String name, String json) throws IOException, InterruptedException {
    AdminRestClient.Answer response = adminRestClient.put(CHANNELS_PATH + name, "0", json);
    assertThat(response.status()).as(response.text()).isEqualTo(200);
    assertThat(response.text()).doesNotContain("key");
  }

  private void setRoutes(String routes) throws IOException, InterruptedException {
    AdminRestClient.Answer answer = adminRestClient.put("/alerting/routes", "0", routes);
    assertThat(answer.status()).as(answer.text()).isEqualTo(200);
  }

  /** What a phone would show, by channel, the first first. */
  Map<String, List<String>> headlinesByChannel() {
    Map<String, List<String>> headlines = new LinkedHashMap<>();
    HEADLINE_POINTERS.forEach((type, pointer) ->
        headlines.put(type, payloads(type).stream().map(it -> it.at(pointer).asText()).toList()));
    headlines.put(
        ALERTMANAGER,
        payloads(ALERTMANAGER).stream()
            .map(it ->
                (it.path("status").asText().equals("resolved") ? "Resolved: " : "Firing: ")
                    + it.at("/commonAnnotations/summary").asText())
            .toList());
    headlines.put(EMAIL, subjects());
    return headlines;
  }

  /** When the first message came to the webhook. */
  List<WebhookInbox.Letter> webhookRequests() {
    return inbox("webhook").requests();
  }

  void awaitMessages(int count) {
    Eventually.holds(
        count + " messages everywhere",
        Duration.ofMinutes(3),
        () -> headlinesByChannel().values().stream().allMatch(it -> it.size() >= count));
  }

  private WebhookInbox inbox(String type) {
    return Objects.requireNonNull(inboxes.get(type), type);
  }

  private List<JsonNode> payloads(String type) {
    return inbox(type).requests().stream().map(WebhookInbox.Letter::event).toList();
  }

  private List<String> subjects() {
    List<String> subjects = new ArrayList<>();
    try {
      for (MimeMessage message : mail.getReceivedMessages()) {
        subjects.add(message.getSubject());
      }
    } catch (MessagingException e) {
      throw new AssertionError(e);
    }
    return subjects;
  }

  @Override
  public void close() throws IOException, InterruptedException {
    setRoutes("[]");
    for (String name : inboxes.keySet()) {
      adminRestClient.delete(CHANNELS_PATH + name, "0");
    }
    adminRestClient.delete(CHANNELS_PATH + EMAIL, "0");
    inboxes.values().forEach(WebhookInbox::close);
    alertmanager.destroyForcibly();
    mail.stop();
  }
}
