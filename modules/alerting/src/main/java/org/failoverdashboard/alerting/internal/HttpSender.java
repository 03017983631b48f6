package org.failoverdashboard.alerting.internal;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.net.ConnectException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.nio.channels.UnresolvedAddressException;
import java.time.Duration;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import org.failoverdashboard.alerting.api.ChannelType;
import org.failoverdashboard.alerting.domain.ChannelTarget;
import org.failoverdashboard.alerting.internal.NotificationSender.DeliveryResult;
import org.failoverdashboard.common.network.BoundedHttpClient;
import org.failoverdashboard.common.network.OutboundHttp;

/** Sends notifications by HTTP POST. Redirects are not followed. */
final class HttpSender {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final Duration MAX_RETRY_AFTER = Duration.ofMinutes(10);
  private static final int HTTP_TOO_MANY_REQUESTS = 429;

  private final OutboundHttp outbound;
  private final BoundedHttpClient http;
  private final ObjectMapper objectMapper;

  /**
   * @param tls defines the trusted certificates
   */
  HttpSender(ObjectMapper objectMapper, SSLContext tls, OutboundHttp outbound) {
    this.outbound = outbound;
    this.http = outbound.client(tls);
    this.objectMapper = objectMapper;
  }

  DeliveryResult send(ChannelTarget target, Object body) throws InterruptedException {
    try {
      return toDeliveryResult(http.sendDiscardingBody(buildRequest(target, body)));
    } catch (HttpTimeoutException timeoutException) {
      return retryLater("The receiver did not respond within " + TIMEOUT.toSeconds() + " s");
    } catch (JsonProcessingException | IllegalArgumentException _) {
      // Their messages would quote the address or the secret.
      return new DeliveryResult.Refused(
          "The address or secret contains a character that is not valid in an HTTP request");
    } catch (IOException failure) {
      String peerLabel = outbound.usesProxy(URI.create(target.address())) ? "proxy" : "receiver";
      return retryLater(describeFailure(failure, peerLabel));
    }
  }

  private HttpRequest buildRequest(ChannelTarget target, Object body)
      throws JsonProcessingException {
    HttpRequest.Builder request =
        outbound
            .request(URI.create(target.address()))
            .timeout(TIMEOUT)
            .header("Content-Type", "application/json")
            .POST(BodyPublishers.ofString(objectMapper.writeValueAsString(body)));
    // PagerDuty expects its key in the body.
    if (!target.secret().isEmpty() && target.type() != ChannelType.PAGERDUTY) {
      request.header("Authorization", target.secret());
    }
    return request.build();
  }

  private static DeliveryResult toDeliveryResult(HttpResponse<Void> response) {
    int status = response.statusCode();
    String message = "The receiver returned HTTP " + status;
    if (status < HttpURLConnection.HTTP_MULT_CHOICE) {
      return new DeliveryResult.Delivered(message);
    }
    if (status == HttpURLConnection.HTTP_PROXY_AUTH) {
      return retryLater(
          "The proxy returned HTTP 407. Check the user and password in FAILOVER_ALERTS_PROXY");
    }
    if (status == HTTP_TOO_MANY_REQUESTS
        || status == HttpURLConnection.HTTP_CLIENT_TIMEOUT
        || status >= HttpURLConnection.HTTP_INTERNAL_ERROR) {
      return new DeliveryResult.RetryLater(message, retryAfter(response));
    }
    return new DeliveryResult.Refused(
        status < HttpURLConnection.HTTP_BAD_REQUEST
            ? message + ". Redirects are not followed; use the final address"
            : message + ". Check the address and the secret");
  }

  /** Parses a {@code Retry-After} header that is given in seconds. */
  private static Duration retryAfter(HttpResponse<Void> response) {
    long retrySeconds =
        response
            .headers()
            .firstValue("Retry-After")
            .filter(text -> text.matches("\\d{1,6}"))
            .map(Long::valueOf)
            .orElse(0L);
    return Duration.ofSeconds(Math.min(retrySeconds, MAX_RETRY_AFTER.toSeconds()));
  }

  private static DeliveryResult retryLater(String reason) {
    return new DeliveryResult.RetryLater(reason, Duration.ZERO);
  }

  private static String describeFailure(IOException failure, String peer) {
    return switch (failure) {
      case SSLException sslException -> DeliveryResult.untrusted(sslException);
      case ConnectException connectException
          when connectException.getCause() instanceof UnresolvedAddressException ->
          "The " + peer + "'s host name could not be resolved";
      case ConnectException _ -> "Could not connect to the " + peer;
      default -> "The connection failed: " + failure.getMessage();
    };
  }
}
