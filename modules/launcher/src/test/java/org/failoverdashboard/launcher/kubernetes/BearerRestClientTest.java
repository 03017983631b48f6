package org.failoverdashboard.launcher.kubernetes;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

class BearerRestClientTest {
  @Test
  @Timeout(20)
  void timesOutWhenTheResponseBodyStalls(@TempDir Path directory) throws IOException {
    Path token = Files.writeString(directory.resolve("token"), "secret");
    HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
    server.createContext(
        "/",
        exchange -> {
          exchange.sendResponseHeaders(200, 100);
          exchange.getResponseBody().write('{');
          exchange.getResponseBody().flush();
        });
    server.start();
    try {
      URI base = URI.create("http://127.0.0.1:" + server.getAddress().getPort());
      BearerRestClient client = new BearerRestClient(base, token, Optional.empty());

      assertThatThrownBy(() -> client.get("/api/v1/status"))
          .isInstanceOf(HttpTimeoutException.class);
    } finally {
      server.stop(0);
    }
  }
}
