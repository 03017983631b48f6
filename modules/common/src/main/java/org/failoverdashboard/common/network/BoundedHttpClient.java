package org.failoverdashboard.common.network;

import java.io.IOException;
import java.net.ProxySelector;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandler;
import java.net.http.HttpResponse.BodyHandlers;
import java.net.http.HttpTimeoutException;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * An HTTP client that limits the duration and size of a response, and follows no redirects.
 *
 * <p>Every request needs a {@linkplain HttpRequest#timeout timeout}. The JDK applies it only to the
 * headers; here it also covers the body, and ends in an {@link HttpTimeoutException}.
 */
public final class BoundedHttpClient implements AutoCloseable {
  private static final int DEFAULT_MAX_BODY_BYTES = 64 << 20;

  private final HttpClient client;

  private BoundedHttpClient(HttpClient.Builder builder) {
    this.client = builder.build();
  }

  /** Uses the JVM's TLS and proxy settings. */
  public static BoundedHttpClient create() {
    return new BoundedHttpClient(HttpClient.newBuilder());
  }

  /** Uses the given proxy selector, or the JVM's proxy settings if it is null. */
  public static BoundedHttpClient create(SSLContext tls, @Nullable ProxySelector proxy) {
    HttpClient.Builder builder = HttpClient.newBuilder().sslContext(tls);
    return new BoundedHttpClient(proxy == null ? builder : builder.proxy(proxy));
  }

  /** Uses HTTP/1.1 and never a proxy. */
  public static BoundedHttpClient direct(SSLContext tls, Duration connectTimeout) {
    return new BoundedHttpClient(
        HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .proxy(HttpClient.Builder.NO_PROXY)
            .connectTimeout(connectTimeout)
            .sslContext(tls));
  }

  /** Reads a text response of at most 64 MiB. */
  public HttpResponse<String> send(HttpRequest request) throws IOException, InterruptedException {
    return send(request, DEFAULT_MAX_BODY_BYTES);
  }

  public HttpResponse<String> send(HttpRequest request, int maxBytes)
      throws IOException, InterruptedException {
    return exchange(request, BodyHandlers.limiting(BodyHandlers.ofString(), maxBytes));
  }

  public HttpResponse<Void> sendDiscardingBody(HttpRequest request)
      throws IOException, InterruptedException {
    return exchange(request, BodyHandlers.discarding());
  }

  private <T> HttpResponse<T> exchange(HttpRequest request, BodyHandler<T> body)
      throws IOException, InterruptedException {
    Duration timeout =
        request
            .timeout()
            .orElseThrow(() -> new IllegalStateException("The request has no timeout"));
    Future<HttpResponse<T>> response = client.sendAsync(request, body);
    try {
      return response.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
    } catch (TimeoutException _) {
      throw new HttpTimeoutException("no complete response within " + timeout.toSeconds() + " s");
    } catch (ExecutionException failure) {
      if (failure.getCause() instanceof IllegalArgumentException invalidRequest) {
        throw invalidRequest;
      }
      throw failure.getCause() instanceof IOException cause ? cause : new IOException(failure);
    } finally {
      // Closes the connection of an unfinished exchange.
      response.cancel(true);
    }
  }

  @Override
  public void close() {
    client.close();
  }
}
