package org.failoverdashboard.web.events;

import static org.assertj.core.api.Assertions.assertThat;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.failoverdashboard.embedded.PostgresServer;
import org.failoverdashboard.lab.DashboardClient;
import org.failoverdashboard.lab.SqlClient;
import org.failoverdashboard.web.system.RunningSystem;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Whatever the running system has recorded by now, for this test and for those before it, has the
 * fields that the stored samples of its type and version have.
 */
@Order(Integer.MAX_VALUE - 1)
@Tag("operations")
class EventShapesIT {
  private final RunningSystem system = RunningSystem.get();
  private final EventSamples samples = EventSamples.load();

  @Test
  void everyRecordedEventMatchesTheShapeOfASampleEvent() throws SQLException {
    DashboardClient client = DashboardClient.of(system.dashboard().program());
    for (String action : List.of("pause", "resume")) {
      client.send("POST", "/api/v1/clusters/catalog/" + action, "{\"reason\": \"shapes\"}");
    }
    String resumed = "select count(*) > 0 from event where type = 'cluster.resumed'";
    system.awaitCondition("the last of them", () -> new SqlClient(this::connect).holds(resumed));

    List<String> mismatches = new ArrayList<>();
    Set<String> recordedTypes = new TreeSet<>();
    try (Connection connection = connect();
        Statement statement = connection.createStatement();
        ResultSet rows =
            statement.executeQuery(
                """
                select distinct type, schema_version, array(select jsonb_object_keys(payload)) as fields
                  from event\
                """)) {
      while (rows.next()) {
        String type = rows.getString("type");
        int version = rows.getInt("schema_version");
        Set<String> fields = Set.of((String[]) rows.getArray("fields").getArray());
        Set<String> differences = samples.differences(type, version, fields);
        recordedTypes.add(type);
        if (!samples.has(type, version) || !differences.isEmpty()) {
          mismatches.add(type + ", version " + version + ": " + fields + " " + differences);
        }
      }
    }
    assertThat(mismatches)
        .as("a payload with other fields is another version: see EventSchemas")
        .isEmpty();
    assertThat(recordedTypes)
        .contains("inventory.region_created", "cluster.paused", "cluster.view_changed");
  }

  private Connection connect() throws SQLException {
    PostgresServer database = Objects.requireNonNull(system.dashboard().program().database());
    return database.connect("failover");
  }
}
