package org.failoverdashboard.web.webhook;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.common.network.OutboundHttp;
import org.failoverdashboard.common.network.TrustedCertificates;
import org.failoverdashboard.embedded.CertificateAuthority;
import org.failoverdashboard.history.api.events.RecordedEvent;
import org.failoverdashboard.web.json.JsonMapperProducer;
import org.failoverdashboard.web.system.WebhookInbox;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class EventWebhookTest {
  private static final RecordedEvent EVENT =
      new RecordedEvent(
          12,
          3,
          new DomainEvent(
              new UUID(1, 2),
              "cluster:orders",
              "incident.confirmed",
              Instant.EPOCH,
              Actor.rule("primary-dead"),
              new UUID(3, 4),
              "The primary is dead",
              Map.of("evidence", "refused")));

  private final WebhookInbox inbox = WebhookInbox.open();
  private final EventWebhook webhook = webhookTo(inbox, Optional.empty());

  private static EventWebhook webhookTo(WebhookInbox inbox, Optional<Path> caFile) {
    return new EventWebhook(
        inbox.address(),
        "Bearer 7",
        TrustedCertificates.sslContext(caFile, "FAILOVER_ALERTS_CA_FILE"),
        OutboundHttp.DEFAULT,
        new JsonMapperProducer().mapper());
  }

  @AfterEach
  void close() {
    inbox.close();
  }

  @Test
  void postsEventInRestFormat() {
    assertThat(webhook.accept(EVENT)).isTrue();

    WebhookInbox.Letter letter = inbox.requests().getFirst();
    assertThat(letter.authorization()).isEqualTo("Bearer 7");
    assertThat(letter.key()).isEqualTo(EVENT.event().id().toString());
    assertThat(letter.event().path("type").asText()).isEqualTo("incident.confirmed");
    assertThat(letter.event().path("payload").path("evidence").asText()).isEqualTo("refused");
  }

  @ParameterizedTest
  @CsvSource({"204, true", "503, false", "404, false", "302, false", "422, true"})
  void retriesUnlessRejectionIsPermanent(int status, boolean accepted) {
    inbox.queueStatus(status);

    assertThat(webhook.accept(EVENT)).isEqualTo(accepted);
  }

  @Test
  void deliversToServerSignedByCustomAuthority(@TempDir Path directory) {
    CertificateAuthority authority = CertificateAuthority.in(directory);
    try (WebhookInbox tlsInbox = WebhookInbox.overTls(authority.sign("inbox", "ip:127.0.0.1"))) {
      assertThat(webhookTo(tlsInbox, Optional.empty()).accept(EVENT))
          .as("signed by a stranger")
          .isFalse();
      assertThat(webhookTo(tlsInbox, Optional.of(authority.file())).accept(EVENT)).isTrue();
      assertThat(tlsInbox.requests()).hasSize(1);
    }
  }

  @Test
  void retriesWhenReceiverDoesNotRespond() {
    inbox.close();

    assertThat(webhook.accept(EVENT)).isFalse();
  }
}
