package org.failoverdashboard.web.log;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.failoverdashboard.common.time.SystemTime;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.embedded.DashboardServer;
import org.failoverdashboard.fixtures.Eventually;
import org.failoverdashboard.lab.DashboardClient;
import org.failoverdashboard.web.Programs;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the log export that docs/operations/monitoring.md describes. */
@Tag("alerts")
final class TelemetryIT {
  private static final String COLLECTOR_URL = "http://collector:4318";

  /** What was posted, by its path. Protocol buffers keep text as UTF-8. */
  private final Map<String, String> received = new ConcurrentHashMap<>();

  @Test
  void exportsMessagesAndErrorsOverOtlp(@TempDir Path directory) throws IOException {
    String document = Files.readString(Path.of("../docs/operations/monitoring.md"));
    Path confDirectory = Files.createDirectories(directory.resolve("conf"));
    Files.writeString(
        confDirectory.resolve("server.xml"),
        document.substring(document.indexOf("<server>"), document.indexOf("</server>"))
            + "</server>");
    HttpServer collector =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    collector.createContext("/", this::recordRequest);
    collector.start();
    Map<String, String> environment = new HashMap<>();
    document
        .lines()
        .filter(line -> line.startsWith("OTEL_"))
        .map(line -> line.split("=", 2))
        .forEach(line -> environment.put(line[0], line[1]));
    environment.replace(
        "OTEL_EXPORTER_OTLP_ENDPOINT",
        COLLECTOR_URL,
        "http://127.0.0.1:" + collector.getAddress().getPort());
    environment.put("FAILOVER_CONF", confDirectory.toString());
    environment.put("FAILOVER_ALERTS_CA_FILE", "/no/such/file.pem");
    Time time = new SystemTime();
    try (DashboardServer dashboardServer =
        DashboardServer.start(Programs.freshSettings(directory, environment), time)) {
      dashboardServer.awaitReady();
      Eventually.holds(
          "a message and its exception",
          () ->
              received
                  .getOrDefault("/v1/logs", "")
                  .matches("(?s).*FAILOVER_ALERTS_CA_FILE is ignored.*NoSuchFileException.*"));
      assertThat(
              DashboardClient.of(dashboardServer).get("/api/v1/errors").findValuesAsText("cause"))
          .contains("java.nio.file.NoSuchFileException");
    } finally {
      collector.stop(0);
    }
    assertThat(received).containsOnlyKeys("/v1/logs");
  }

  private void recordRequest(HttpExchange exchange) throws IOException {
    try (exchange) {
      String body = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
      received.merge(exchange.getRequestURI().getPath(), body, String::concat);
      exchange.getResponseHeaders().set("Content-Type", "application/x-protobuf");
      exchange.sendResponseHeaders(200, -1);
    }
  }
}
