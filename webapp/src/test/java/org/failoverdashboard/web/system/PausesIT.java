package org.failoverdashboard.web.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.failoverdashboard.web.system.RunningSystem.standbyOf;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.failoverdashboard.lab.LabNode;
import org.failoverdashboard.lab.SqlClient;
import org.failoverdashboard.web.Programs;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests pauses, maintenance and the circuit breaker over REST. */
@Tag("operations")
final class PausesIT extends UnchangedInventory {
  private static final String REASON_JSON = "{\"reason\": \"a new kernel\"}";

  @Test
  void pauseIsVisibleImmediately() throws IOException, InterruptedException {
    assertThat(adminRestClient.post("/clusters/catalog/pause", JSON, REASON_JSON).status())
        .isEqualTo(200);
    try {
      assertThat(adminRestClient.get("/clusters/catalog").json().path("paused").asBoolean())
          .isTrue();
      assertThat(adminRestClient.get("/clusters/catalog/explain").json().findValuesAsText("reason"))
          .anySatisfy(reason -> assertThat(reason).contains("paused", "(admin: a new kernel)"));
    } finally {
      assertThat(adminRestClient.post("/clusters/catalog/resume", JSON, REASON_JSON).status())
          .isEqualTo(200);
    }
    awaitEvents(
        "cluster:catalog",
        "cluster.paused by admin: a new kernel",
        "cluster.resumed by admin: a new kernel");
  }

  /** As after a failover of the control database without its last second. */
  @Test
  void pauseLostByControlDatabaseIsRestored() throws IOException, InterruptedException {
    assertThat(adminRestClient.post("/clusters/catalog/pause", JSON, REASON_JSON).status())
        .isEqualTo(200);
    SqlClient control = Programs.controlDatabase(system.dashboard().program());
    try {
      control.execute(
          "update cluster set paused = false, paused_kind = null, paused_by = null,"
              + " paused_at = null, paused_reason = null, version = version - 1"
              + " where name = 'catalog'");

      String sql =
          "select paused_by || ': ' || paused_reason from cluster"
              + " where name = 'catalog' and paused";
      assertThat(system.await("the pause", () -> control.texts(sql).stream().findFirst()))
          .isEqualTo("admin: a new kernel");
    } finally {
      assertThat(adminRestClient.post("/clusters/catalog/resume", JSON, REASON_JSON).status())
          .isEqualTo(200);
    }
  }

  @Test
  void nodeInMaintenanceIsExcludedFromPromotionWithReason()
      throws IOException, InterruptedException {
    LabNode standby = standbyOf(system.orders());
    String path = "/clusters/orders/nodes/" + standby.name() + "/maintenance";
    assertThat(
            adminRestClient
                .post(path, JSON, "{\"on\": true, \"reason\": \"a new kernel\"}")
                .status())
        .isEqualTo(200);
    try {
      assertThat(
              adminRestClient.get("/clusters/orders/explain").json().findValuesAsText("blocked_by"))
          .contains("is in maintenance (admin: a new kernel)");
    } finally {
      assertThat(adminRestClient.post(path, JSON, "{\"on\": false, \"reason\": \"done\"}").status())
          .isEqualTo(200);
    }
    awaitEvents(
        "cluster:orders",
        "node.maintenance_began by admin: a new kernel",
        "node.maintenance_ended by admin: done");
  }

  @ParameterizedTest
  @CsvSource({
    "clusters/orders/resume, {}, reason",
    "clusters/orders/pause, '{\"reason\": \" \"}', reason",
    "clusters/orders/nodes/any/maintenance, '{\"reason\": \"why\"}', on",
    "circuit-breaker/release, {}, reason"
  })
  void operationsRequireAReason(String path, String body, String field)
      throws IOException, InterruptedException {
    AdminRestClient.Answer rejection = adminRestClient.post("/" + path, JSON, body);

    assertThat(rejection.status()).isEqualTo(400);
    assertThat(rejection.reason(field)).contains("is required");
  }

  @Test
  void untrippedCircuitBreakerCannotBeReleased() throws IOException, InterruptedException {
    JsonNode breaker = adminRestClient.get("/circuit-breaker").json();
    assertThat(breaker.path("on").asBoolean()).isFalse();
    assertThat(breaker.path("leads").asBoolean()).isTrue();

    AdminRestClient.Answer rejection =
        adminRestClient.post("/circuit-breaker/release", JSON, REASON_JSON);

    assertThat(rejection.status()).isEqualTo(409);
    assertThat(rejection.json().path("detail").asText()).contains("has not tripped");
  }

  /** The last of their kind: another test may have ordered the same before. */
  private void awaitEvents(String stream, String... expectedEvents) {
    system.awaitCondition(
        "the events " + List.of(expectedEvents),
        () -> {
          List<String> actual = eventSummaries(stream);
          List<String> expected = List.of(expectedEvents);
          actual.retainAll(expected);
          int before = Math.max(0, actual.size() - expected.size());
          return actual.subList(before, actual.size()).equals(expected);
        });
  }

  /** What happened to it, in its order. */
  private List<String> eventSummaries(String stream) {
    List<String> summaries = new ArrayList<>();
    JsonNode events = system.dashboard().client().get("/api/v1/events?limit=200&stream=" + stream);
    for (JsonNode event : events.path("items")) {
      String actor = event.path("actor").path("name").asText();
      summaries.addFirst(
          event.path("type").asText() + " by " + actor + ": " + event.path("reason").asText());
    }
    return summaries;
  }
}
