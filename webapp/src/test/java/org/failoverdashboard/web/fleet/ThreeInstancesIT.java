package org.failoverdashboard.web.fleet;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import org.failoverdashboard.fixtures.Eventually;
import org.failoverdashboard.lab.LabNode;
import org.failoverdashboard.lab.network.LinkFault;
import org.failoverdashboard.lab.writers.LabWriter;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests three instances that probe independently and discover each other without configuration. */
@Tag("instances")
@Tag("fault")
final class ThreeInstancesIT extends FleetTestBase {

  @Test
  void concurrentStartMigratesSchemaOnce() {
    List<String> versions =
        fleet.database().queryColumn("select version from flyway_schema_history");

    assertThat(versions).isNotEmpty().doesNotHaveDuplicates();
    assertThat(
            fleet
                .database()
                .queryColumn("select version from flyway_schema_history where not success"))
        .isEmpty();
  }

  @Test
  void everyInstanceShowsAllInstancesAndTheLeader() {
    for (FleetInstance instance : fleet.instances()) {
      Eventually.holds(instance + " to show all", () -> showsAllInstances(instance));
      // One that another test started and killed is shown as lost for some minutes.
      List<JsonNode> entries =
          instance.get("/api/v1/instances").valueStream().filter(this::isFleetMember).toList();

      assertThat(entries).extracting(it -> it.path("name").asText()).startsWith(instance.name());
      assertThat(entries).filteredOn(it -> it.path("leads").asBoolean()).hasSize(1);
      assertThat(entries).filteredOn(it -> it.path("here").asBoolean()).hasSize(1);
      assertThat(entries).noneMatch(it -> it.path("lost").asBoolean());
      assertThat(entries).allMatch(it -> it.path("age_ms").asLong() < 10_000);
    }
  }

  private boolean isFleetMember(JsonNode entry) {
    return fleet.instances().stream().anyMatch(it -> it.name().equals(entry.path("name").asText()));
  }

  private boolean showsAllInstances(FleetInstance instance) {
    return fleet.instances().stream()
        .map(it -> instance.instanceEntry(it.name()).path("sees").path(0))
        .allMatch(it ->
            it.path("cluster").asText().equals(InstanceFleet.ORDERS)
                && it.path("diagnosis").asText().equals("HEALTHY"));
  }

  @Test
  void instanceViewsArePushedWithoutFlapping() {
    LabNode primary = fleet.orders().primary().orElseThrow();
    FleetInstance follower = fleet.instancesExcept(fleet.awaitLeader()).getFirst();
    FleetInstance other = fleet.awaitLeader();
    try (PushRecorder pushRecorder = other.listen()) {
      Eventually.holds("the snapshot", () -> !pushRecorder.messagesOfType("snapshot").isEmpty());

      follower.injectFault(primary, LinkFault.SILENT);
      Eventually.holds(
          "what " + follower + " sees",
          () -> pushRecorder.hasDiagnosisFrom(follower.name(), "PRIMARY_UNREACHABLE"));
      int pushCount =
          pushRecorder.messagesOfType("observers").size()
              + pushRecorder.messagesOfType("sees").size();
      Eventually.keepsHolding(
          "the other's own view stays",
          Duration.ofSeconds(5),
          () -> pushRecorder.diagnoses().stream().allMatch("HEALTHY"::equals));

      int laterPushCount =
          pushRecorder.messagesOfType("observers").size()
              + pushRecorder.messagesOfType("sees").size();
      assertThat(laterPushCount - pushCount).as("messages in 5 s").isLessThan(5);
      JsonNode unusableNodes =
          other.instanceEntry(follower.name()).path("sees").path(0).path("unusable").path(0);
      assertThat(unusableNodes.path("node").asText()).isEqualTo(primary.name());
      assertThat(unusableNodes.path("kind").asText()).isEqualTo("TIMED_OUT");
    }
  }

  @Test
  void aKilledPrimaryIsReplacedOnceAndNoRowIsLost() throws SQLException {
    long term = fleet.database().term(InstanceFleet.ORDERS);
    LabNode oldPrimary = fleet.orders().primary().orElseThrow();
    try (LabWriter writer = fleet.startWriter()) {
      oldPrimary.server().killHost();

      LabNode newPrimary = fleet.awaitNewPrimary(oldPrimary);
      fleet.awaitWritesOn(writer, newPrimary);

      assertThat(writer.lostRows(newPrimary)).isEmpty();
      assertThat(fleet.database().term(InstanceFleet.ORDERS)).isEqualTo(term + 1);
      assertThat(fleet.database().latestPromotionTargets(InstanceFleet.ORDERS))
          .containsExactly(newPrimary.name());
      fleet.awaitPrimaryOnAllInstances(newPrimary);
    }
  }
}
