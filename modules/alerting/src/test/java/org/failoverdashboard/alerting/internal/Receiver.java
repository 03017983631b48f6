package org.failoverdashboard.alerting.internal;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import org.failoverdashboard.embedded.CertificateAuthority;
import org.failoverdashboard.embedded.CertificateAuthority.ServerCertificate;
import org.jspecify.annotations.Nullable;

/** An HTTP server that records POST requests and responds with 200 or a configured status. */
final class Receiver implements AutoCloseable {
  private static final int OK = 200;
  private static final int BAD_REQUEST = 400;

  private final String scheme;
  private final HttpServer server;
  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  private final List<JsonNode> acceptedBodies = new CopyOnWriteArrayList<>();
  private final Queue<Integer> nextStatuses = new ConcurrentLinkedQueue<>();
  private final AtomicInteger requestCount = new AtomicInteger();
  private volatile @Nullable String rejectedText;
  private volatile @Nullable String retryAfter;
  private volatile Headers lastHeaders = new Headers();
  private volatile CountDownLatch responseGate = new CountDownLatch(0);

  Receiver() {
    this("http", HttpServer::create);
  }

  private interface Opening {
    HttpServer create(InetSocketAddress address, int backlog) throws IOException;
  }

  private Receiver(String scheme, Opening opening) {
    this.scheme = scheme;
    try {
      server = opening.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    server.setExecutor(threads);
    server.createContext("/", this::handle);
    server.start();
  }

  /** One that shows this certificate. */
  static Receiver overTls(ServerCertificate certificate) {
    return new Receiver(
        "https",
        (address, backlog) -> {
          HttpsServer httpsServer = HttpsServer.create(address, backlog);
          httpsServer.setHttpsConfigurator(new HttpsConfigurator(createSslContext(certificate)));
          return httpsServer;
        });
  }

  private static SSLContext createSslContext(ServerCertificate certificate) throws IOException {
    char[] password = CertificateAuthority.PASSWORD.toCharArray();
    try {
      KeyManagerFactory keys =
          KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
      keys.init(KeyStore.getInstance(certificate.store().toFile(), password), password);
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(keys.getKeyManagers(), null, null);
      return context;
    } catch (GeneralSecurityException e) {
      throw new IOException(e);
    }
  }

  String address() {
    return scheme + "://127.0.0.1:" + server.getAddress().getPort() + "/alerts";
  }

  /** What it answered with success. */
  List<JsonNode> acceptedBodies() {
    return acceptedBodies;
  }

  /** Returns the number of requests received. */
  int requestCount() {
    return requestCount.get();
  }

  /** Sets the {@code Retry-After} header of the responses. */
  void setRetryAfter(@Nullable String value) {
    retryAfter = value;
  }

  Headers lastHeaders() {
    return lastHeaders;
  }

  void enqueueStatus(int status) {
    nextStatuses.add(status);
  }

  /** Answers 400 to whatever holds that. */
  void rejectContaining(String text) {
    rejectedText = text;
  }

  /** Blocks all responses until {@link #resume}. */
  void hang() {
    responseGate = new CountDownLatch(1);
  }

  void resume() {
    responseGate.countDown();
  }

  private void handle(HttpExchange exchange) throws IOException {
    try (exchange) {
      JsonNode body = new JsonMapper().readTree(exchange.getRequestBody());
      lastHeaders = exchange.getRequestHeaders();
      requestCount.incrementAndGet();
      responseGate.await();
      Integer queuedStatus = nextStatuses.poll();
      String textToReject = rejectedText;
      int defaultStatus =
          textToReject != null && body.toString().contains(textToReject) ? BAD_REQUEST : OK;
      int status = queuedStatus == null ? defaultStatus : queuedStatus;
      if (status == OK) {
        acceptedBodies.add(body);
      }
      if (retryAfter != null) {
        exchange.getResponseHeaders().set("Retry-After", retryAfter);
      }
      exchange.sendResponseHeaders(status, -1);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public void close() {
    resume();
    server.stop(0);
    threads.shutdownNow();
  }
}
