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

/** Takes what is posted to it, and answers 200 or whatever it is told to. */
final class Receiver implements AutoCloseable {
  private static final int OK = 200;
  private static final int REFUSED = 400;

  private final String scheme;
  private final HttpServer server;
  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  private final List<JsonNode> taken = new CopyOnWriteArrayList<>();
  private final Queue<Integer> answers = new ConcurrentLinkedQueue<>();
  private final AtomicInteger asked = new AtomicInteger();
  private volatile @Nullable String unwanted;
  private volatile @Nullable String wish;
  private volatile Headers lastHeaders = new Headers();
  private volatile CountDownLatch open = new CountDownLatch(0);

  Receiver() {
    this("http", HttpServer::create);
  }

  private interface Opening {
    HttpServer at(InetSocketAddress address, int backlog) throws IOException;
  }

  private Receiver(String scheme, Opening opening) {
    this.scheme = scheme;
    try {
      server = opening.at(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    server.setExecutor(threads);
    server.createContext("/", this::take);
    server.start();
  }

  /** One that shows this certificate. */
  static Receiver overTls(ServerCertificate certificate) {
    return new Receiver(
        "https",
        (address, backlog) -> {
          HttpsServer safe = HttpsServer.create(address, backlog);
          safe.setHttpsConfigurator(new HttpsConfigurator(showing(certificate)));
          return safe;
        });
  }

  private static SSLContext showing(ServerCertificate certificate) throws IOException {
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
  List<JsonNode> taken() {
    return taken;
  }

  /** How often somebody wanted it to take something. */
  int asked() {
    return asked.get();
  }

  /** Asks whoever comes to leave it alone for so long: the header {@code Retry-After}. */
  void wish(@Nullable String pause) {
    wish = pause;
  }

  Headers lastHeaders() {
    return lastHeaders;
  }

  void answerNext(int status) {
    answers.add(status);
  }

  /** Answers 400 to whatever holds that. */
  void refuse(String part) {
    unwanted = part;
  }

  /** Answers nobody until {@link #goOn}. */
  void hang() {
    open = new CountDownLatch(1);
  }

  void goOn() {
    open.countDown();
  }

  private void take(HttpExchange exchange) throws IOException {
    try (exchange) {
      JsonNode body = new JsonMapper().readTree(exchange.getRequestBody());
      lastHeaders = exchange.getRequestHeaders();
      asked.incrementAndGet();
      open.await();
      Integer told = answers.poll();
      String part = unwanted;
      int wanted = part != null && body.toString().contains(part) ? REFUSED : OK;
      int status = told == null ? wanted : told;
      if (status == OK) {
        taken.add(body);
      }
      if (wish != null) {
        exchange.getResponseHeaders().set("Retry-After", wish);
      }
      exchange.sendResponseHeaders(status, -1);
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public void close() {
    goOn();
    server.stop(0);
    threads.shutdownNow();
  }
}
