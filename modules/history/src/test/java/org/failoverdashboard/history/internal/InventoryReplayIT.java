package org.failoverdashboard.history.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.history.api.playback.InventoryVerification;
import org.failoverdashboard.history.api.playback.InventoryVerification.Difference;
import org.failoverdashboard.history.internal.retention.EventRetention;
import org.failoverdashboard.history.standalone.StandaloneHistory;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The inventory made anew from its events, however many of those are gone. */
@Tag("storage")
class InventoryReplayIT extends StoredHistory {
  private static final String DUBLIN_STREAM = "region:eu-west-1";
  private static final String ORDERS_STREAM = "cluster:orders";

  private final Instant now = TIME.now().truncatedTo(ChronoUnit.MICROS);

  @BeforeEach
  void createFailedOverCluster() throws SQLException {
    controlDatabase.execute(
        "truncate region, cluster cascade",
        """
        insert into region (code, name, latitude, longitude, failure_domain, tags)
          values ('eu-west-1', 'Dublin', 53.35, -6.26, 'europe', '{emea}')\
        """,
        """
        insert into cluster (id, name, policy, term)
          values ('00000000-0000-0000-0000-000000000001', 'orders', '{"max_loss_bytes": 4096}', 7)\
        """,
        """
        insert into node (id, cluster_id, name, region_code, host, port, promotion, db_user, db_name,
                          password_reference)
          select ('00000000-0000-0000-0000-00000000001' || n)::uuid,
                 '00000000-0000-0000-0000-000000000001', 'node-' || n, 'eu-west-1', 'db' || n, 5432,
                 'ALLOWED', 'failover', 'postgres', 'env:DB'
            from generate_series(1, 2) n\
        """,
        "update cluster set primary_node = '00000000-0000-0000-0000-000000000012'");
    appendEvent(
        900,
        DUBLIN_STREAM,
        "inventory.region_created",
        creationPayload("eu-west-1", regionFields("Baile Atha Cliath")));
    appendEvent(
        890,
        ORDERS_STREAM,
        "inventory.cluster_created",
        creationPayload("orders", Map.of("paused", false)));
    appendEvent(
        890,
        ORDERS_STREAM,
        "inventory.node_created",
        creationPayload("orders/node-1", nodeFields(1, "primary")));
    appendEvent(
        890,
        ORDERS_STREAM,
        "inventory.node_created",
        creationPayload("orders/node-2", nodeFields(2, "standby")));
    appendEvent(
        500,
        ORDERS_STREAM,
        "inventory.cluster_changed",
        creationPayload("orders", Map.of("policy.max_loss_bytes", 4096)));
    appendEvent(400, ORDERS_STREAM, "incident.published", Map.of("node", "node-2", "term", 7));
    appendEvent(
        300,
        DUBLIN_STREAM,
        "inventory.region_changed",
        creationPayload("eu-west-1", Map.of("name", "Dublin")));
    appendEvent(0, "system", "test.numbered", Map.of());
  }

  @Test
  void replayedInventoryMatchesTablesExactly() throws SQLException {
    InventoryVerification verification =
        StandaloneHistory.verifyInventory(controlDatabase.dataSource());

    assertThat(verification.replayed())
        .isEqualTo(verification.stored())
        .contains("\"primary\":\"node-2\"");
    assertThat(verification.consistent()).isTrue();
  }

  @Test
  void replayStillMatchesAfterRetentionPurge() throws SQLException {
    EventRetention retention =
        new EventRetention(controlDatabase.dataSource(), "here", idGenerator, TIME);
    String before = StandaloneHistory.verifyInventory(controlDatabase.dataSource()).replayed();

    for (int days : List.of(731, 450, 350, 200)) {
      Sql.execute(controlDatabase.ownerDataSource(), "update event_keeping set days = " + days);
      assertThat(retention.purge()).as("%s days", days).isPositive();

      InventoryVerification verification =
          StandaloneHistory.verifyInventory(controlDatabase.dataSource());
      assertThat(verification.replayed())
          .as("%s days", days)
          .isEqualTo(before)
          .isEqualTo(verification.stored());
    }
    assertThat(reader.ofStream(ORDERS_STREAM, 0, Long.MAX_VALUE, 9)).isEmpty();
    assertThat(verify(null).intact()).isTrue();
  }

  @Test
  void deletedEntityStaysDeletedAfterPurge() throws SQLException {
    appendEvent(
        800, "region:old", "inventory.region_created", creationPayload("old", regionFields("Old")));
    appendEvent(790, "region:old", "inventory.region_deleted", creationPayload("old", Map.of()));
    new EventRetention(controlDatabase.dataSource(), "here", idGenerator, TIME).purge();

    assertThat(StandaloneHistory.verifyInventory(controlDatabase.dataSource()).consistent())
        .isTrue();
  }

  @Test
  void detectsDirectTableChange() throws SQLException {
    controlDatabase.execute("update node set promotion = 'NEVER' where name = 'node-2'");

    assertThat(StandaloneHistory.verifyInventory(controlDatabase.dataSource()).first())
        .isEqualTo(
            new Difference("cluster:orders/nodes/node-2/promotion", "\"allowed\"", "\"never\""));
  }

  private void appendEvent(double days, String stream, String type, Map<String, Object> payload)
      throws SQLException {
    Instant occurredAt = now.minus(Duration.ofSeconds(Math.round(days * 86_400)));
    append(event(occurredAt, stream, type, payload));
  }

  private static Map<String, Object> creationPayload(String name, Map<String, Object> fields) {
    List<Map<String, Object>> changes = new ArrayList<>();
    new TreeMap<>(fields)
        .forEach((field, value) -> changes.add(Map.of("field", field, "to", value)));
    return Map.of("name", name, "changes", changes);
  }

  private static Map<String, Object> regionFields(String name) {
    return Map.of(
        "name",
        name,
        "latitude",
        53.35,
        "longitude",
        -6.26,
        "failure_domain",
        "europe",
        "tags",
        List.of("emea"));
  }

  private static Map<String, Object> nodeFields(int number, String role) {
    Map<String, Object> node = new TreeMap<>();
    node.put("region", "eu-west-1");
    node.put("role", role);
    node.put("host", "db" + number);
    node.put("port", 5432);
    node.put("replication_host", "db" + number);
    node.put("replication_port", 5432);
    node.put("promotion", "allowed");
    node.put("priority", 0);
    node.put("maintenance", false);
    node.put("database", "postgres");
    node.put("user", "failover");
    node.put("password_reference", "env:DB");
    return node;
  }
}
