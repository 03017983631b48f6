package org.failoverdashboard.web.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.failoverdashboard.web.system.RunningSystem.standbyOf;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import java.io.IOException;
import java.io.PrintStream;
import java.net.http.HttpRequest.BodyPublishers;
import java.nio.charset.StandardCharsets;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.failoverdashboard.embedded.PostgresServer;
import org.failoverdashboard.history.standalone.StandaloneHistory;
import org.failoverdashboard.lab.LabCluster;
import org.failoverdashboard.lab.LabNode;
import org.failoverdashboard.lab.writers.CommitGap;
import org.failoverdashboard.lab.writers.LabWriter;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.postgresql.ds.PGSimpleDataSource;

/** Tests user requests over REST: a switchover, and requests that are refused. */
@Tag("core")
final class RequestedSwitchoverIT {
  private static final String JSON = "application/json";
  private static final String REASON_JSON = "{\"reason\": \"to try it\"}";
  private static final PrintStream OUT = new PrintStream(System.out, true, StandardCharsets.UTF_8);

  private final RunningSystem system = RunningSystem.get();
  private final AdminRestClient adminRestClient = new AdminRestClient(system.dashboard().program());

  @AfterEach
  void awaitHealthy() {
    system.dashboard().awaitHealthy();
  }

  @Test
  void switchoverLosesNoDataAndOldPrimaryRejoins()
      throws IOException, InterruptedException, SQLException {
    LabCluster orders = system.orders();
    system.dashboard().awaitHealthy();
    LabNode from = orders.primary().orElseThrow();
    LabNode to = standbyOf(orders);
    try (LabWriter writer =
        LabWriter.start(orders, Duration.ofMillis(5), Duration.ofSeconds(2), system.time())) {
      system.awaitCondition("some commits", () -> writer.acknowledged().size() > 100);
      long startedAt = system.time().nanoTime() - Duration.ofMillis(100).toNanos();

      AdminRestClient.Answer dryRun = requestSwitchover(to, "\"dry_run\": true");
      AdminRestClient.Answer response = requestSwitchover(to, "\"dry_run\": false");
      JsonNode operation = awaitEnd(response);

      assertThat(dryRun.status()).isEqualTo(200);
      assertThat(dryRun.json().path("outcome").asText()).isEqualTo("SWITCH_OVER");
      assertThat(response.status()).isEqualTo(202);
      assertThat(operation.path("state").asText()).as(operation.toString()).isEqualTo("COMPLETED");
      assertThat(operation.path("new_primary").asText()).isEqualTo(to.name());
      assertThat(operation.path("steps").findValuesAsText("step"))
          .contains("QUIESCE", "CUT", "PROMOTE", "PROVE", "REPOINT")
          .doesNotContain("RESTORE", "RELEASE");
      system.awaitCondition("writes on the target", () -> isWritingTo(writer, to));
      CommitGap gap = writer.longestGapSince(startedAt).orElseThrow();
      OUT.printf("switchover: writes were out for %.1f ms%n", gap.length().toNanos() / 1e6);
      assertThat(writer.lostRows(to)).isEmpty();
      system.awaitCondition("the old primary", () -> from.streamsFrom(to));
      assertThat(writer.lostRows(to)).isEmpty();
      assertIncident(operation, from, to);
      assertOneChainOfEvents(operation);
      system.awaitCondition(
          "the webhook",
          () ->
              system.inbox().requests().stream()
                  .map(WebhookInbox.Letter::event)
                  .anyMatch(event ->
                      event.path("type").asText().equals("incident.published")
                          && event.path("incident").equals(operation.path("incident"))));
      system.awaitCondition(
          "the history to record the term and the primary", this::replayMatchesInventory);
    }
  }

  private void assertOneChainOfEvents(JsonNode operation) throws IOException, InterruptedException {
    String id = operation.path("id").asText();
    String incident = operation.path("incident").asText();

    JsonNode events =
        adminRestClient.get("/events?limit=200&correlation=" + id).json().path("items");

    assertThat(firstOfType(events, "operation.ordered").path("id").asText()).isEqualTo(id);
    assertThat(firstOfType(events, "incident.ordered").path("id").asText()).isEqualTo(incident);
    assertThat(firstOfType(events, "incident.ordered").path("cause").asText()).isEqualTo(id);
    assertThat(firstOfType(events, "incident.published").path("cause").asText())
        .isEqualTo(incident);
    assertThat(events)
        .allSatisfy(event ->
            assertThat(List.of(id, incident)).contains(event.path("correlation").asText()));
  }

  private static JsonNode firstOfType(JsonNode events, String type) {
    for (JsonNode event : events) {
      if (event.path("type").asText().equals(type)) {
        return event;
      }
    }
    return MissingNode.getInstance();
  }

  /** Whether replaying all events gives the inventory as it is, this switchover among them. */
  private boolean replayMatchesInventory() throws SQLException {
    PostgresServer server = Objects.requireNonNull(system.dashboard().program().database());
    PGSimpleDataSource control = server.dataSource();
    control.setDatabaseName("failover");
    return StandaloneHistory.verifyInventory(control).consistent();
  }

  private void assertIncident(JsonNode operation, LabNode from, LabNode to)
      throws IOException, InterruptedException {
    JsonNode incident =
        adminRestClient.get("/incidents/" + operation.path("incident").asText()).json();
    assertThat(incident.path("kind").asText()).isEqualTo("SWITCHOVER");
    assertThat(incident.path("old_primary").asText()).isEqualTo(from.name());
    assertThat(incident.path("new_primary").asText()).isEqualTo(to.name());
    assertThat(incident.path("rpo_bytes").asLong()).isZero();
    assertThat(incident.path("rto_ms").isNumber()).isTrue();
    assertThat(incident.path("phases").findValuesAsText("phase"))
        .containsSubsequence("ORDERED", "QUIESCED", "FENCED", "PROMOTED", "WRITABLE", "PUBLISHED");
  }

  @Test
  void sameIdempotencyKeyReturnsSameOperation() throws IOException, InterruptedException {
    String body =
        "{\"reason\": \"the same twice\", \"target\": \"%s\"}"
            .formatted(standbyOf(system.catalog()).name());

    AdminRestClient.Answer first = postWithIdempotencyKey("key-7", body);
    awaitEnd(first);
    AdminRestClient.Answer repeated = postWithIdempotencyKey("key-7", body);
    AdminRestClient.Answer other =
        postWithIdempotencyKey("key-7", body.replace("the same", "another one"));

    assertThat(first.status()).isEqualTo(202);
    assertThat(repeated.header("Location")).isEqualTo(first.header("Location"));
    assertThat(other.status()).isEqualTo(409);
    assertThat(other.reason("Idempotency-Key")).contains("another request");
  }

  @Test
  void blockedSwitchoverIsRejectedWithoutEffect() throws IOException, InterruptedException {
    LabNode primary = system.catalog().primary().orElseThrow();
    assertThat(adminRestClient.post("/clusters/catalog/pause", JSON, REASON_JSON).status())
        .isEqualTo(200);
    try {
      JsonNode operation =
          awaitEnd(
              adminRestClient.post(
                  "/clusters/catalog/switchover", JSON, "{\"reason\": \"while paused\"}"));

      assertThat(operation.path("state").asText()).isEqualTo("REFUSED");
      assertThat(operation.path("outcome").asText()).contains("paused");
      assertThat(system.catalog().primary()).contains(primary);
    } finally {
      adminRestClient.post("/clusters/catalog/resume", JSON, REASON_JSON);
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          target      | {"reason": "r", "target": "nobody"}               | is not a node
          target      | {"reason": "r", "target": 5}                      | text
          reason      | {"target": null}                                  | is required
          override[0] | {"reason": "r", "override": ["gravity"]}          | cannot be overridden
          dry_run     | {"reason": "r", "dry_run": "perhaps"}             | true or false
          when        | {"reason": "r", "when": "now"}                    | is not a known field
          """)
  void reportsValidationErrorsPerField(String field, String body, String reason)
      throws IOException, InterruptedException {
    AdminRestClient.Answer answer = adminRestClient.post("/clusters/orders/switchover", JSON, body);

    assertThat(answer.status()).isEqualTo(400);
    assertThat(answer.header("Content-Type")).contains("application/problem+json");
    assertThat(answer.reason(field)).contains(reason);
  }

  @Test
  void rejectsCurrentPrimaryAsTarget() throws IOException, InterruptedException {
    String primary = system.orders().primary().orElseThrow().name();

    AdminRestClient.Answer answer =
        adminRestClient.post(
            "/clusters/orders/switchover",
            JSON,
            "{\"reason\": \"r\", \"target\": \"%s\"}".formatted(primary));

    assertThat(answer.status()).isEqualTo(400);
    assertThat(answer.reason("target")).contains("is already the primary");
  }

  @ParameterizedTest
  @CsvSource({
    "/clusters/nowhere/explain, 404",
    "/regions/nowhere/explain, 404",
    "/operations/7, 400",
    "/operations/00000000-0000-7000-8000-000000000000, 404"
  })
  void unknownResourceReturnsProblemDetails(String path, int status)
      throws IOException, InterruptedException {
    AdminRestClient.Answer answer = adminRestClient.get(path);

    assertThat(answer.status()).isEqualTo(status);
    assertThat(answer.header("Content-Type")).contains("application/problem+json");
  }

  @Test
  void explainsImpactOfPrimaryOrRegionLoss() throws IOException, InterruptedException {
    system.dashboard().awaitHealthy();
    LabNode primary = system.orders().primary().orElseThrow();

    JsonNode explanation = adminRestClient.get("/clusters/orders/explain").json();
    JsonNode region = adminRestClient.get("/regions/" + primary.region() + "/explain").json();

    assertThat(explanation.path("decision").path("outcome").asText()).isEqualTo("FAIL_OVER");
    assertThat(explanation.path("decision").path("bytes_at_risk").asLong()).isZero();
    assertThat(explanation.path("decision").path("candidates")).hasSize(2);
    assertThat(region.path("clusters")).as(region.toString()).isNotEmpty();
    JsonNode orders = region.path("clusters").get(0);
    assertThat(orders.path("cluster").asText()).isEqualTo("orders");
    assertThat(orders.path("loses_primary").asBoolean()).isTrue();
    assertThat(orders.path("decision").path("would_promote").asText())
        .isEqualTo(explanation.path("decision").path("would_promote").asText());
  }

  private AdminRestClient.Answer requestSwitchover(LabNode target, String dryRun)
      throws IOException, InterruptedException {
    String body =
        "{\"target\": \"%s\", \"reason\": \"a new kernel\", %s}".formatted(target.name(), dryRun);
    return adminRestClient.post("/clusters/orders/switchover", JSON, body);
  }

  private AdminRestClient.Answer postWithIdempotencyKey(String key, String body)
      throws IOException, InterruptedException {
    return adminRestClient.send(
        adminRestClient
            .requestTo("/clusters/catalog/switchover")
            .header("Content-Type", JSON)
            .header("Idempotency-Key", key)
            .POST(BodyPublishers.ofString(body)));
  }

  private JsonNode awaitEnd(AdminRestClient.Answer response) throws IOException {
    String id = response.json().path("operation").path("id").asText();
    return system.await("the end of operation " + id, () -> finishedOperation(id));
  }

  private Optional<JsonNode> finishedOperation(String id) {
    JsonNode operation = system.dashboard().client().get("/api/v1/operations/" + id);
    boolean unfinished = List.of("WAITING", "RUNNING").contains(operation.path("state").asText());
    return unfinished ? Optional.empty() : Optional.of(operation);
  }

  private static boolean isWritingTo(LabWriter writer, LabNode node) {
    return writer.latest().filter(row -> row.node().equals(node.name())).isPresent();
  }
}
