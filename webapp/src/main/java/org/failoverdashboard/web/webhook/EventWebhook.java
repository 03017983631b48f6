package org.failoverdashboard.web.webhook;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.time.Duration;
import java.util.Set;
import javax.net.ssl.SSLContext;
import org.failoverdashboard.common.network.BoundedHttpClient;
import org.failoverdashboard.common.network.OutboundHttp;
import org.failoverdashboard.history.api.events.EventSubscriptions;
import org.failoverdashboard.history.api.events.RecordedEvent;
import org.failoverdashboard.web.rest.EventItem;
import org.jspecify.annotations.Nullable;

/** Posts events to an external webhook in their REST representation. */
final class EventWebhook implements EventSubscriptions.Subscriber {
  private static final Logger LOG = System.getLogger(EventWebhook.class.getName());
  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final int OK = 200;
  private static final int MIN_REDIRECT_STATUS = 300;

  /** Bad request, too large, cannot be processed: sent again, it would be refused again. */
  private static final Set<Integer> REJECTED_STATUSES = Set.of(400, 413, 422);

  private final OutboundHttp outbound;
  private final BoundedHttpClient http;
  private final URI webhookUri;
  private final @Nullable String authorization;
  private final ObjectMapper jsonMapper;

  /**
   * @param authorization the {@code Authorization} header; null for none
   * @param tls defines the trusted certificates
   */
  EventWebhook(
      URI webhookUri,
      @Nullable String authorization,
      SSLContext tls,
      OutboundHttp outbound,
      ObjectMapper jsonMapper) {
    this.outbound = outbound;
    this.http = outbound.client(tls);
    this.webhookUri = webhookUri;
    this.authorization = authorization;
    this.jsonMapper = jsonMapper;
  }

  @Override
  public boolean accept(RecordedEvent event) {
    try {
      int status = http.sendDiscardingBody(buildRequest(event)).statusCode();
      if (REJECTED_STATUSES.contains(status)) {
        LOG.log(
            Level.ERROR,
            "The webhook rejected event {0} ({1}) with status {2}. The event is"
                + " skipped. To notify users, add a channel in Alert settings.",
            event.event().id(),
            event.event().type(),
            status);
        return true;
      }
      return status >= OK && status < MIN_REDIRECT_STATUS || logRetry("HTTP status " + status);
    } catch (IOException e) {
      return logRetry(e.toString());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  private HttpRequest buildRequest(RecordedEvent event) throws JsonProcessingException {
    HttpRequest.Builder request =
        outbound
            .request(webhookUri)
            .timeout(TIMEOUT)
            .header("Content-Type", "application/json")
            // The same event may come twice.
            .header("Idempotency-Key", event.event().id().toString())
            .POST(BodyPublishers.ofString(jsonMapper.writeValueAsString(EventItem.of(event))));
    if (authorization != null) {
      request.header("Authorization", authorization);
    }
    return request.build();
  }

  private static boolean logRetry(String reason) {
    LOG.log(Level.WARNING, "Webhook delivery failed and will be retried: {0}", reason);
    return false;
  }
}
