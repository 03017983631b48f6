package org.failoverdashboard.web.system;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Files;
import java.sql.SQLException;
import java.time.Duration;
import org.failoverdashboard.embedded.LibertyServer;
import org.failoverdashboard.lab.LabCluster;
import org.failoverdashboard.lab.LabNode;
import org.failoverdashboard.lab.writers.LabWriter;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The main job, from outside: a primary's host dies, and a standby takes over. */
@Tag("core")
final class FailoverIT {
  private final RunningSystem system = RunningSystem.get();

  @AfterEach
  void awaitHealthy() {
    system.dashboard().awaitHealthy();
  }

  @Test
  void standbyReplacesKilledPrimaryWithoutDataLoss() throws SQLException {
    LabCluster orders = system.orders();
    try (LabWriter writer = startWriter(orders)) {
      LabNode oldPrimary = killPrimary(orders);

      JsonNode incident = awaitEndedIncident(oldPrimary);
      LabNode newPrimary = orders.node(incident.path("new_primary").asText());

      system.await(
          "writes on the new primary",
          () -> writer.latest().filter(row -> row.node().equals(newPrimary.name())));
      assertThat(writer.lostRows(newPrimary)).isEmpty();
      assertThat(incident.path("phases").findValuesAsText("phase"))
          .containsSubsequence("SUSPECTED", "CONFIRMED", "PROMOTED", "WRITABLE")
          .contains("PUBLISHED", "STREAMING_AGAIN");
      assertThat(incident.path("rto_ms").isNumber()).isTrue();
      assertThat(incident.required("loss_unreviewed").asBoolean()).isFalse();
      system.awaitCondition("the rejoin", () -> oldPrimary.streamsFrom(newPrimary));
      system.awaitCondition(
          "protection",
          () -> !system.awaitEndedIncident(oldPrimary).required("awaiting_protection").asBoolean());
    }
  }

  @Test
  void smallFleetTunesJvmAndWritesMarkerFile() throws IOException {
    LibertyServer liberty = system.dashboard().program().liberty();

    assertThat(ProcessHandle.of(liberty.pid()).orElseThrow().info().commandLine().orElseThrow())
        .contains("small-fleet.options", "name-cache.security");
    assertThat(Files.readString(liberty.smallFleet())).contains("servers are monitored");
  }

  @Test
  void everyStepOfAFailoverIsAnEvent() {
    LabCluster catalog = system.catalog();
    try (LabWriter writer = startWriter(catalog)) {
      awaitEndedIncident(killPrimary(catalog));
      assertThat(writer.latest()).isPresent();
    }

    assertThat(system.dashboard().client().get("/api/v1/events?limit=100").path("items"))
        .map(event -> event.path("type").asText())
        .contains(
            "incident.suspected",
            "incident.confirmed",
            "incident.promoted",
            "incident.writable",
            "failover.step_intended",
            "node.state_changed");
  }

  private LabWriter startWriter(LabCluster cluster) {
    system.dashboard().awaitHealthy();
    LabWriter writer =
        LabWriter.start(cluster, Duration.ofMillis(10), Duration.ofSeconds(2), system.time());
    system.await("the first commit", writer::latest);
    return writer;
  }

  private static LabNode killPrimary(LabCluster cluster) {
    LabNode primary = cluster.primary().orElseThrow();
    primary.server().killHost();
    return primary;
  }

  /** The newest incident of the node, once it has ended and the node is back. */
  private JsonNode awaitEndedIncident(LabNode oldPrimary) {
    system.dashboard().awaitHealthy();
    return system.awaitEndedIncident(oldPrimary);
  }
}
