package org.failoverdashboard.web.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.failoverdashboard.web.system.RunningSystem.standbyOf;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.failoverdashboard.lab.LabNode;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Pauses, maintenance and the storm brake over REST. */
final class PausesIT extends UnchangedInventory {
  private static final String WHY = "{\"reason\": \"a new kernel\"}";

  @Test
  void pausingAClusterIsSeenAtOnce() throws IOException, InterruptedException {
    assertThat(adminRestClient.post("/clusters/catalog/pause", JSON, WHY).status()).isEqualTo(200);
    try {
      assertThat(adminRestClient.get("/clusters/catalog").json().path("paused").asBoolean())
          .isTrue();
      assertThat(adminRestClient.get("/clusters/catalog/explain").json().findValuesAsText("reason"))
          .contains("the cluster is paused by an operator (admin: a new kernel)");
    } finally {
      assertThat(adminRestClient.post("/clusters/catalog/resume", JSON, WHY).status())
          .isEqualTo(200);
    }
    awaitTold(
        "cluster:catalog",
        "cluster.paused by admin: a new kernel",
        "cluster.resumed by admin: a new kernel");
  }

  /** As after a failover of the control database without its last second. */
  @Test
  void aPauseThatTheControlDatabaseLostIsMadeAgain()
      throws IOException, InterruptedException, SQLException {
    assertThat(adminRestClient.post("/clusters/catalog/pause", JSON, WHY).status()).isEqualTo(200);
    try (Connection control =
            Objects.requireNonNull(system.program().program().database()).connect("failover");
        Statement statement = control.createStatement()) {
      statement.execute(
          "update cluster set paused = false, paused_kind = null, paused_by = null,"
              + " paused_at = null, paused_reason = null, version = version - 1"
              + " where name = 'catalog'");

      String paused =
          system.await(
              "the pause",
              () -> {
                try (ResultSet row =
                    statement.executeQuery(
                        "select paused_by || ': ' || paused_reason from cluster"
                            + " where name = 'catalog' and paused")) {
                  return row.next() ? Optional.of(row.getString(1)) : Optional.empty();
                }
              });

      assertThat(paused).isEqualTo("admin: a new kernel");
    } finally {
      assertThat(adminRestClient.post("/clusters/catalog/resume", JSON, WHY).status())
          .isEqualTo(200);
    }
  }

  @Test
  void aNodeInMaintenanceIsNoCandidateAndItIsToldWhy() throws IOException, InterruptedException {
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
    awaitTold(
        "cluster:orders",
        "node.maintenance_began by admin: a new kernel",
        "node.maintenance_ended by admin: done");
  }

  @ParameterizedTest
  @CsvSource({
    "clusters/orders/resume, {}, reason",
    "clusters/orders/pause, '{\"reason\": \" \"}', reason",
    "clusters/orders/nodes/any/maintenance, '{\"reason\": \"why\"}', on",
    "storm-brake/release, {}, reason"
  })
  void whatSomebodyOrdersWantsAReason(String path, String body, String field)
      throws IOException, InterruptedException {
    AdminRestClient.Answer refused = adminRestClient.post("/" + path, JSON, body);

    assertThat(refused.status()).isEqualTo(400);
    assertThat(refused.reason(field)).contains("is required");
  }

  @Test
  void theStormBrakeIsOffAndCannotBeTakenOff() throws IOException, InterruptedException {
    JsonNode breaker = adminRestClient.get("/storm-brake").json();
    assertThat(breaker.path("on").asBoolean()).isFalse();
    assertThat(breaker.path("leads").asBoolean()).isTrue();

    AdminRestClient.Answer refused = adminRestClient.post("/storm-brake/release", JSON, WHY);

    assertThat(refused.status()).isEqualTo(409);
    assertThat(refused.json().path("detail").asText()).contains("has not tripped");
  }

  /** The last of their kind: another test may have ordered the same before. */
  private void awaitTold(String stream, String... inOrder) {
    system.until(
        "the events " + List.of(inOrder),
        () -> {
          List<String> told = told(stream);
          List<String> wanted = List.of(inOrder);
          told.retainAll(wanted);
          int before = Math.max(0, told.size() - wanted.size());
          return told.subList(before, told.size()).equals(wanted);
        });
  }

  /** What happened to it, in its order. */
  private List<String> told(String stream) {
    List<String> told = new ArrayList<>();
    JsonNode events = system.program().client().get("/api/v1/events?limit=200&stream=" + stream);
    for (JsonNode event : events.path("items")) {
      String by = event.path("actor").path("name").asText();
      told.addFirst(
          event.path("type").asText() + " by " + by + ": " + event.path("reason").asText());
    }
    return told;
  }
}
