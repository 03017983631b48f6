package org.failoverdashboard.common.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpTimeoutException;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(30)
class BoundedHttpClientTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  private final HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
  private final BoundedHttpClient client = BoundedHttpClient.create();

  BoundedHttpClientTest() throws IOException {}

  @AfterEach
  void stop() {
    // Closing the client waits for unfinished exchanges, so this also detects a leaked one.
    client.close();
    server.stop(0);
  }

  @Test
  void rejectsABodyAboveTheLimit() throws IOException, InterruptedException {
    HttpRequest request =
        serve(
            TIMEOUT,
            exchange -> {
              exchange.sendResponseHeaders(200, 0);
              exchange.getResponseBody().write(new byte[100]);
              exchange.close();
            });

    assertThat(client.send(request, 100).body()).hasSize(100);
    assertThatThrownBy(() -> client.send(request, 99)).isInstanceOf(IOException.class);
  }

  @Test
  void timeoutAppliesWhileDiscardingResponseBody() {
    HttpRequest request =
        serve(
            Duration.ofSeconds(1),
            exchange -> {
              exchange.sendResponseHeaders(200, 100);
              exchange.getResponseBody().write('{');
              exchange.getResponseBody().flush();
            });

    assertThatThrownBy(() -> client.sendDiscardingBody(request))
        .isInstanceOf(HttpTimeoutException.class);
  }

  @Test
  void doesNotFollowRedirects() throws IOException, InterruptedException {
    HttpRequest request =
        serve(
            TIMEOUT,
            exchange -> {
              exchange.getResponseHeaders().add("Location", "/other");
              exchange.sendResponseHeaders(302, -1);
              exchange.close();
            });

    assertThat(client.send(request).previousResponse()).isEmpty();
  }

  private HttpRequest serve(Duration timeout, HttpHandler handler) {
    server.createContext("/", handler);
    server.start();
    return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + server.getAddress().getPort()))
        .timeout(timeout)
        .build();
  }
}
