package org.failoverdashboard.web.system;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import com.unboundid.util.ssl.KeyStoreKeyManager;
import com.unboundid.util.ssl.SSLUtil;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.security.GeneralSecurityException;
import java.time.Instant;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import org.failoverdashboard.common.time.SystemTime;
import org.failoverdashboard.embedded.CertificateAuthority;
import org.failoverdashboard.embedded.CertificateAuthority.ServerCertificate;

/** A webhook receiver that returns 204 or a configured status. */
public final class WebhookInbox implements AutoCloseable {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final int NO_CONTENT = 204;

  /** What came and when, and who said to send it. */
  public record Letter(String authorization, String key, JsonNode event, Instant at) {}

  private final HttpServer server;
  private final List<Letter> letters = new CopyOnWriteArrayList<>();
  private final Queue<Integer> queuedStatuses = new ConcurrentLinkedQueue<>();

  private WebhookInbox(HttpServer server) throws IOException {
    this.server = server;
    server.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext("/", this::recordRequest);
    server.start();
  }

  public static WebhookInbox open() {
    try {
      return new WebhookInbox(HttpServer.create());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** One that shows this certificate. */
  public static WebhookInbox overTls(ServerCertificate certificate) {
    try {
      KeyStoreKeyManager keys =
          new KeyStoreKeyManager(
              certificate.store().toFile(), CertificateAuthority.PASSWORD.toCharArray());
      HttpsServer server = HttpsServer.create();
      server.setHttpsConfigurator(
          new HttpsConfigurator(new SSLUtil(keys, null).createSSLContext()));
      return new WebhookInbox(server);
    } catch (IOException | GeneralSecurityException e) {
      throw new AssertionError(e);
    }
  }

  public URI address() {
    String scheme = server instanceof HttpsServer ? "https" : "http";
    return URI.create(scheme + "://127.0.0.1:" + server.getAddress().getPort() + "/events");
  }

  public List<Letter> requests() {
    return letters;
  }

  /** Answers the next letter so. */
  public void queueStatus(int status) {
    queuedStatuses.add(status);
  }

  private void recordRequest(HttpExchange exchange) throws IOException {
    try (exchange) {
      Instant receivedAt = new SystemTime().now();
      var headers = exchange.getRequestHeaders();
      letters.add(
          new Letter(
              String.valueOf(headers.getFirst("Authorization")),
              String.valueOf(headers.getFirst("Idempotency-Key")),
              JSON.readTree(exchange.getRequestBody()),
              receivedAt));
      Integer queuedStatus = queuedStatuses.poll();
      exchange.sendResponseHeaders(queuedStatus == null ? NO_CONTENT : queuedStatus, -1);
    }
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
