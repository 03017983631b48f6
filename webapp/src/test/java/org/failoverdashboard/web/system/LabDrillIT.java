package org.failoverdashboard.web.system;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Optional;
import org.failoverdashboard.lab.DashboardClient;
import org.failoverdashboard.lab.DashboardClient.Answer;
import org.failoverdashboard.lab.LabNode;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A drill with a real fault: the primary of a lab's cluster is cut off on purpose. */
@Tag("operations")
final class LabDrillIT {
  private static final String IMPORT_PATH = "/api/v1/inventory/import?dry_run=false";
  private static final String DRILL_PATH = "/api/v1/clusters/orders/drill";

  private final RunningSystem system = RunningSystem.get();
  private final DashboardClient client = system.dashboard().client();
  private String inventory = "";
  private List<String> earlierIncidents = List.of();

  @BeforeEach
  void setUp() {
    system.dashboard().awaitHealthy();
    inventory = client.get("/api/v1/inventory").asText();
    earlierIncidents = client.get("/api/v1/incidents?limit=5").findValuesAsText("id");
  }

  @AfterEach
  void restoreLab() {
    client.send("DELETE", "/api/v1/simulations", "");
    client.postYaml(IMPORT_PATH + "&prune=true", inventory);
    system.dashboard().awaitHealthy();
  }

  @Test
  void drillFailsOverAndMarksIncidentAsSimulated() {
    client.postYaml(
        IMPORT_PATH, inventory.replaceAll("drills_allowed: false", "drills_allowed: true"));
    LabNode primary = system.orders().primary().orElseThrow();

    Answer response = drill("outage");

    assertThat(response.status()).as(response.body().toString()).isEqualTo(202);
    assertThat(response.body().path("real").asBoolean()).isTrue();
    assertThat(response.body().path("target").asText()).isEqualTo("node:orders/" + primary.name());
    assertThat(drill("outage").status()).as("another one at once").isEqualTo(409);
    JsonNode incident = system.await("the drill's incident", () -> findEndedIncident(primary));
    assertThat(incident.path("rto_ms").isNumber()).isTrue();
    // The former primary kept running, and the lab's rejoin does not inspect its WAL.
    assertThat(incident.path("rpo_bytes").isNull()).isTrue();
    assertThat(incident.path("loss_excluded").asBoolean(true)).isFalse();
    assertThat(incident.path("phases").path(0).path("reason").asText())
        .endsWith("(simulated: outage on node " + primary.name() + " of orders, by admin)");
  }

  @Test
  void regionDrillFailsOverItsPrimary() {
    LabNode primary = system.orders().primary().orElseThrow();
    assertThat(drillRegion(primary.region()).body().path("detail").asText())
        .contains("orders", "set drills_allowed");
    client.postYaml(
        IMPORT_PATH, inventory.replaceAll("drills_allowed: false", "drills_allowed: true"));

    Answer response = drillRegion(primary.region());

    assertThat(response.status()).as(response.body().toString()).isEqualTo(202);
    assertThat(response.body().path("target").asText()).isEqualTo("region:" + primary.region());
    assertThat(drillRegion(primary.region()).status()).as("another one at once").isEqualTo(409);
    JsonNode incident = system.await("the drill's incident", () -> findEndedIncident(primary));
    assertThat(incident.path("new_primary").asText())
        .startsWith("orders-")
        .isNotEqualTo(primary.name());
  }

  /**
   * In that drill, a dead asynchronous primary cannot be distinguished from an unresponsive one.
   */
  @Test
  void rejectsRegionDrillNeedingManualIntervention() {
    client.postYaml(
        IMPORT_PATH, inventory.replaceAll("drills_allowed: false", "drills_allowed: true"));
    String code = system.catalog().primary().orElseThrow().region();

    Answer rejection = drillRegion(code);

    assertThat(rejection.status()).as(rejection.body().toString()).isEqualTo(409);
    assertThat(rejection.body().path("detail").asText()).contains("need an operator: catalog");
  }

  @Test
  void rejectsRegionDrillOutsideLab() {
    client.postYaml(IMPORT_PATH + "&check=false", system.externalInventory());

    assertThat(drillRegion("me-south-1").status()).isEqualTo(400);
    assertThat(drillRegion("nowhere").status()).isEqualTo(404);
    assertThat(client.get("/api/v1/simulations").path("items")).isEmpty();
  }

  @Test
  void rejectsDrillWhenFailoverIsBlocked() {
    client.postYaml(
        IMPORT_PATH, inventory.replaceAll("drills_allowed: false", "drills_allowed: true"));
    assertThat(postOrdersAction("pause").status()).isEqualTo(200);
    try {
      Answer rejection = drill("outage");

      assertThat(rejection.status()).as(rejection.body().toString()).isEqualTo(409);
      assertThat(rejection.body().path("detail").asText())
          .contains("No standby would be promoted", "paused");
      assertThat(client.get("/api/v1/simulations").path("items")).isEmpty();
    } finally {
      assertThat(postOrdersAction("resume").status()).isEqualTo(200);
    }
  }

  @Test
  void rejectsServerDrillOutsideLab() {
    client.postYaml(IMPORT_PATH + "&check=false", system.externalInventory());

    Answer rejection =
        client.send(
            "POST",
            "/api/v1/clusters/far/drill",
            "{\"reason\": \"to see\", \"fault\": \"outage\"}");

    assertThat(rejection.status()).as(rejection.body().toString()).isEqualTo(400);
    assertThat(rejection.body().toString()).contains("is available only in a lab");
    assertThat(client.get("/api/v1/simulations").path("items")).isEmpty();
  }

  @Test
  void rejectsDrillForbiddenByPolicy() {
    Answer rejection = drill("outage");

    assertThat(rejection.status()).isEqualTo(409);
    assertThat(rejection.body().path("detail").asText()).contains("set drills_allowed");
  }

  @ParameterizedTest
  @CsvSource({
    "orders, drill, '\"fault\": \"lag\"', 400, must be outage or silence",
    "orders, drill, '\"fault\": \"outage\", \"target\": \"x\"', 400, cannot be combined with target",
    "orders, drill, '\"fault\": \"outage\", \"dry_run\": true', 400, cannot be combined with target",
    "orders, switchover, '\"fault\": \"outage\"', 400, is valid only for drills",
    "nobody, drill, '\"fault\": \"outage\"', 404, no cluster called nobody",
  })
  void rejectsInvalidDrillRequests(
      String cluster, String action, String fields, int status, String expectedError) {
    Answer rejection =
        client.send(
            "POST",
            "/api/v1/clusters/" + cluster + "/" + action,
            "{\"reason\": \"to see\", " + fields + "}");

    assertThat(rejection.status()).as(rejection.body().toString()).isEqualTo(status);
    assertThat(rejection.body().toString()).contains(expectedError);
    assertThat(client.get("/api/v1/simulations").path("items")).isEmpty();
  }

  private Answer postOrdersAction(String action) {
    return client.send(
        "POST", "/api/v1/clusters/orders/" + action, "{\"reason\": \"planned work\"}");
  }

  private Answer drillRegion(String code) {
    return client.send(
        "POST",
        "/api/v1/regions/" + code + "/drill",
        "{\"reason\": \"to see\", \"fault\": \"outage\"}");
  }

  private Answer drill(String fault) {
    return client.send(
        "POST", DRILL_PATH, "{\"reason\": \"to see\", \"fault\": \"" + fault + "\"}");
  }

  private Optional<JsonNode> findEndedIncident(LabNode primary) {
    for (JsonNode incident : client.get("/api/v1/incidents?limit=5").path("items")) {
      if (incident.path("old_primary").asText().equals(primary.name())
          && incident.path("kind").asText().equals("DRILL")
          && !earlierIncidents.contains(incident.path("id").asText())
          && !incident.path("ended_at").isNull()) {
        return Optional.of(incident);
      }
    }
    return Optional.empty();
  }
}
