package org.failoverdashboard.web.webhook;

import com.fasterxml.jackson.databind.ObjectMapper;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Inject;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import javax.net.ssl.SSLContext;
import org.failoverdashboard.common.ControlDatabase;
import org.failoverdashboard.common.ControlDatabaseException;
import org.failoverdashboard.common.network.OutboundHttp;
import org.failoverdashboard.common.network.TrustedCertificates;
import org.failoverdashboard.common.settings.Setting;
import org.failoverdashboard.common.tasks.PeriodicTask;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.history.api.HistoryUnavailableException;
import org.failoverdashboard.history.api.events.EventSubscriptions;

/** Periodically delivers selected events to the webhook, if one is configured. */
@ApplicationScoped
class WebhookTask {

  private static final long RETRY_DELAY_NANOS = Duration.ofSeconds(10).toNanos();

  @Inject private EventSubscriptions subscriptions;
  @Inject private ControlDatabase database;
  @Inject private ObjectMapper json;
  @Inject private Time time;

  private long retryAtNanos;

  @Produces
  List<PeriodicTask> tasks(
      @Setting.Value(Setting.WEBHOOK_URL) Optional<String> address,
      @Setting.Value(Setting.WEBHOOK_AUTHORIZATION) Optional<String> authorization,
      @Setting.Value(Setting.ALERTS_CA_FILE) Optional<String> caFile,
      @Setting.Value(Setting.ALERTS_PROXY) Optional<String> proxy,
      @Setting.Value(Setting.ALERTS_NO_PROXY) Optional<String> noProxy,
      @Setting.Value(Setting.WEBHOOK_EVENTS) List<String> types) {
    SSLContext tls =
        TrustedCertificates.sslContext(caFile.map(Path::of), "FAILOVER_ALERTS_CA_FILE");
    OutboundHttp outbound = OutboundHttp.parse(proxy.orElse(""), noProxy.orElse(""));
    retryAtNanos = time.nanoTime();
    return address.stream()
        .map(uri ->
            new EventWebhook(URI.create(uri), authorization.orElse(null), tls, outbound, json))
        .map(webhook ->
            new PeriodicTask(
                    "deliver-webhook", Duration.ofSeconds(1), () -> deliverEvents(webhook, types))
                .when(() -> database.migrated() && !isAwaitingRetry()))
        .toList();
  }

  private void deliverEvents(EventWebhook webhook, List<String> types) throws IOException {
    try {
      subscriptions.deliver(
          "webhook", Set.copyOf(types), event -> webhook.accept(event) || retryLater());
    } catch (HistoryUnavailableException outage) {
      throw new ControlDatabaseException(String.valueOf(outage.getMessage()), outage);
    }
    if (isAwaitingRetry()) {
      throw new IOException("the webhook did not accept an event. Check FAILOVER_WEBHOOK_URL.");
    }
  }

  private boolean retryLater() {
    retryAtNanos = time.nanoTime() + RETRY_DELAY_NANOS;
    return false;
  }

  private boolean isAwaitingRetry() {
    return time.nanoTime() - retryAtNanos < 0;
  }
}
