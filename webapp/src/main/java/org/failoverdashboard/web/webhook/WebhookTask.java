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
import org.eclipse.microprofile.config.inject.ConfigProperty;
import org.failoverdashboard.common.ControlDatabase;
import org.failoverdashboard.common.ControlDatabaseException;
import org.failoverdashboard.common.network.OutboundHttp;
import org.failoverdashboard.common.network.TrustedCertificates;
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

  @Inject
  @ConfigProperty(name = "failover.webhook.url")
  private Optional<URI> address;

  @Inject
  @ConfigProperty(name = "failover.webhook.authorization")
  private Optional<String> authorization;

  @Inject
  @ConfigProperty(name = "failover.alerts.ca.file")
  private Optional<String> authorities;

  @Inject
  @ConfigProperty(name = "failover.alerts.proxy")
  private Optional<String> proxy;

  @Inject
  @ConfigProperty(name = "failover.alerts.no.proxy")
  private Optional<String> noProxy;

  @Inject
  @ConfigProperty(
      name = "failover.webhook.events",
      defaultValue =
          "incident.confirmed,incident.blocked,incident.published,incident.streaming_again,"
              + "incident.recovered,incident.restored,incident.closed,cluster.writes_stalled,"
              + "operation.awaits_approval,cluster.switchover_called_off")
  private Set<String> types;

  private long retryAtNanos;

  @Produces
  List<PeriodicTask> tasks() {
    SSLContext tls =
        TrustedCertificates.sslContext(authorities.map(Path::of), "FAILOVER_ALERTS_CA_FILE");
    OutboundHttp outbound = OutboundHttp.parse(proxy.orElse(""), noProxy.orElse(""));
    retryAtNanos = time.nanoTime();
    return address.stream()
        .map(uri -> new EventWebhook(uri, authorization.orElse(null), tls, outbound, json))
        .map(webhook ->
            new PeriodicTask("deliver-webhook", Duration.ofSeconds(1), () -> deliver(webhook))
                .when(() -> database.migrated() && !isAwaitingRetry()))
        .toList();
  }

  private void deliver(EventWebhook webhook) throws IOException {
    try {
      subscriptions.deliver("webhook", types, event -> webhook.accept(event) || retryLater());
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
