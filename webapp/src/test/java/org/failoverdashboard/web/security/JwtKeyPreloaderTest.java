package org.failoverdashboard.web.security;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.failoverdashboard.common.time.SystemTime;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class JwtKeyPreloaderTest {
  private final FakeKeys keys = new FakeKeys();
  private final List<String> verifiedTokens = new ArrayList<>();
  private final JwtKeyPreloader preloader = new JwtKeyPreloader();
  private HttpServer server;

  @BeforeEach
  @SuppressWarnings("UnnecessaryAssignment") // there is no container to inject the fields
  void start() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.start();
    preloader.keys = keys;
    preloader.verifier = new MicroProfileJwtVerifier(verifiedTokens::add, Duration.ZERO);
    preloader.time = new SystemTime();
    preloader.host = "127.0.0.1";
    preloader.port = server.getAddress().getPort();
  }

  @AfterEach
  void stop() {
    server.stop(0);
  }

  @Test
  void preloadsEachKeyOnceAsSoonAsItIsPublished() {
    preloader.preload();
    assertThat(verifiedTokens).isEmpty();

    serveKeys();
    preloader.preload();
    preloader.preload();
    assertThat(verifiedTokens).hasSize(1);

    keys.rotate();
    server.removeContext(JwksServlet.PATH);
    serveKeys();
    preloader.preload();
    assertThat(verifiedTokens).hasSize(2);
  }

  @Test
  void preloadTokenAuthenticatesNoUser() {
    serveKeys();
    preloader.preload();

    var tokens = new AccessTokens(keys, () -> new UUID(0, 1), preloader.time);
    assertThat(tokens.verify(verifiedTokens.getFirst())).isEmpty();
  }

  private void serveKeys() {
    byte[] body = JwksServlet.toJson(keys).getBytes(StandardCharsets.UTF_8);
    server.createContext(
        JwksServlet.PATH,
        exchange -> {
          try (exchange) {
            exchange.sendResponseHeaders(200, body.length);
            exchange.getResponseBody().write(body);
          }
        });
  }
}
