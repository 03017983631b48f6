package org.failoverdashboard.web.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.failoverdashboard.embedded.DashboardServer;
import org.failoverdashboard.embedded.PortAllocator;
import org.failoverdashboard.lab.LabNode;
import org.failoverdashboard.web.system.RunningSystem;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs the queries of the Grafana dashboards in a Prometheus that scrapes a real outage. */
@Tag("alerts")
final class GrafanaQueriesIT {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final String NO_PRIMARY = "Clusters without a usable primary";

  /** These have series only during lag, which MetricsIT covers. */
  private static final Set<String> LAG_PANELS =
      Set.of("Cause of lag", "Lag by stage", "Time to catch up", "Replay time before a promotion");

  private final RunningSystem system = RunningSystem.get();
  private final int port = PortAllocator.shared().next();
  private Process prometheus;

  @BeforeEach
  void startPrometheus() throws IOException {
    DashboardServer server = system.dashboard().program();
    Path directory = system.directory("prometheus");
    Files.writeString(
        directory.resolve("prometheus.yml"),
        """
        scrape_configs:
          - job_name: failover
            scrape_interval: 2s
            scheme: https
            tls_config: {insecure_skip_verify: true}
            basic_auth: {username: metrics, password: "%s"}
            static_configs: [{targets: ["127.0.0.1:%d"]}]
        """
            .formatted(server.metricsPassword(), server.httpsPort()));
    prometheus =
        new ProcessBuilder(
                "prometheus",
                "--config.file=prometheus.yml",
                "--storage.tsdb.path=data",
                "--web.listen-address=127.0.0.1:" + port)
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(directory.resolve("log").toFile())
            .start();
    system.awaitCondition(
        "Prometheus is ready",
        () -> Files.readString(directory.resolve("log")).contains("Server is ready"));
  }

  @AfterEach
  void stopPrometheus() throws InterruptedException {
    prometheus.destroyForcibly().waitFor();
  }

  @Test
  void panelsShowAnOutageAndAFailover() throws IOException {
    system.dashboard().awaitHealthy();
    awaitTile(NO_PRIMARY, "0");
    awaitTile("Routes that miss the primary", "0");

    // Without a standby to confirm the failure, the primary stays suspected.
    List<LabNode> nodes =
        List.of(
            RunningSystem.standbyOf(system.catalog()), system.catalog().primary().orElseThrow());
    nodes.forEach(node -> node.server().pause());
    try {
      awaitTile("Unresponsive nodes", "2");
      awaitTile(NO_PRIMARY, "1");
      awaitTile("Clusters not ready for failover", "1");
    } finally {
      nodes.forEach(node -> node.server().resume());
      system.dashboard().awaitHealthy();
    }
    awaitTile(NO_PRIMARY, "0");

    LabNode primary = system.orders().primary().orElseThrow();
    primary.server().killHost();
    system.awaitEndedIncident(primary);
    system.dashboard().awaitHealthy();
    awaitTile(NO_PRIMARY, "0");
    for (String title : List.of("Incidents since instance start", "Degraded links")) {
      system.awaitCondition(title + " has data", () -> !query(expression(title), "").isEmpty());
    }
    assertThat(emptyPanels()).isEmpty();

    assertThat(query(expression(NO_PRIMARY), "&time=1"))
        .as("without samples, the tile must not report 0")
        .isEmpty();
  }

  private void awaitTile(String title, String value) throws IOException {
    system.awaitCondition(
        title + " is " + value,
        () -> query(expression(title), "").at("/0/value/1").asText().equals(value));
  }

  private List<String> emptyPanels() throws IOException {
    List<String> empty = new ArrayList<>();
    for (JsonNode panel : panels()) {
      for (String expression : panel.findValuesAsText("expr")) {
        String title = panel.path("title").asText();
        if (!LAG_PANELS.contains(title) && query(expression, "").isEmpty()) {
          empty.add(title);
        }
      }
    }
    return empty;
  }

  private static String expression(String title) throws IOException {
    return panels().stream()
        .filter(panel -> panel.path("title").asText().equals(title))
        .findFirst()
        .orElseThrow()
        .findValue("expr")
        .asText();
  }

  private static List<JsonNode> panels() throws IOException {
    List<JsonNode> panels = new ArrayList<>();
    for (String name : List.of("fleet", "cluster", "program")) {
      JSON.readTree(Path.of("../docs/metrics", name + ".json").toFile())
          .path("panels")
          .forEach(panels::add);
    }
    return panels;
  }

  private JsonNode query(String expression, String parameters) throws IOException {
    String query = expression.replace("$cluster", "orders").replace("$instance", ".*");
    URI uri =
        URI.create(
            "http://127.0.0.1:%d/api/v1/query?query=%s%s"
                .formatted(port, URLEncoder.encode(query, StandardCharsets.UTF_8), parameters));
    try (var body = uri.toURL().openStream()) {
      return JSON.readTree(body).at("/data/result");
    }
  }
}
