package org.failoverdashboard.web.system;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.net.http.HttpRequest.BodyPublishers;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.failoverdashboard.common.postgres.ManagedStandbyNames;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.embedded.PortAllocator;
import org.failoverdashboard.lab.LabCluster;
import org.failoverdashboard.lab.LabNode;
import org.failoverdashboard.lab.LabSpec;
import org.failoverdashboard.lab.SqlClient;
import org.failoverdashboard.regions.api.edits.InventoryEdit;
import org.failoverdashboard.web.system.AdminRestClient.Answer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Edits a cluster with managed synchronous replication and slots, and follows the way forward that
 * each refusal names. Its first and third nodes share a region.
 */
@Tag("operations")
final class InventoryEditsIT extends UnchangedInventory {
  private static final String CLUSTER = "/clusters/edited";
  private static final String SYNCHRONOUS = CLUSTER + "/synchronous-replication";
  private static final String REASON = "{\"reason\": \"test\"}";
  private static final String SLOTS_SQL =
      "select count(*) from pg_replication_slots where not active";

  private static final String REMOTE_SENDERS_SQL =
      "select count(*) from pg_stat_replication where application_name = 'b'";

  private LabCluster cluster;
  private LabNode primary;
  private LabNode remote;
  private LabNode local;

  private record Request(String method, String path, String body) {}

  @BeforeEach
  void startCluster() throws Exception {
    List<LabSpec.NodeSpec> nodes =
        List.of(
            new LabSpec.NodeSpec("a", "eu-central-1"),
            new LabSpec.NodeSpec("b", "us-east-1"),
            new LabSpec.NodeSpec("c", "eu-central-1"));
    LabSpec spec =
        LabSpec.asynchronous(
            "edited", system.directory("edited-" + UUID.randomUUID()), "eu-central-1");
    cluster =
        LabCluster.start(
            new LabSpec(
                spec.name(),
                nodes,
                false,
                spec.parameters(),
                spec.walSegmentMegabytes(),
                spec.directory(),
                spec.user(),
                false,
                spec.installed()),
            system.time());
    primary = cluster.node("a");
    remote = cluster.node("b");
    local = cluster.node("c");
    for (LabNode standby : List.of(remote, local)) {
      SqlClient.on(primary)
          .execute(
              "select pg_create_physical_replication_slot('edited_" + standby.name() + "', true)");
      set(standby, "primary_slot_name = 'edited_" + standby.name() + "'");
    }
    accept(
        new Request(
            "POST",
            "/clusters",
            "{\"name\": \"edited\", \"nodes\": [%s, %s, %s]}"
                .formatted(
                    node("a", primary, "\"role\": \"primary\""),
                    node("b", remote),
                    node("c", local))));
    enableSynchronousReplication();
  }

  @AfterEach
  void removeCluster() throws Exception {
    try (LabCluster _ = cluster) {
      system.awaitCondition(
          "the deletion", () -> send(new Request("DELETE", CLUSTER, "")).status() != 409);
    }
  }

  /** A new kind of edit needs a request here. */
  @Test
  @Tag("core")
  void commitsContinueAfterEveryKindOfEdit() throws Exception {
    String place = "{\"code\": \"spare\", \"latitude\": %d, \"longitude\": 2}";
    Map<Class<?>, Request> edits = new LinkedHashMap<>();
    edits.put(
        InventoryEdit.CreateRegion.class, new Request("POST", "/regions", place.formatted(1)));
    edits.put(
        InventoryEdit.ReplaceRegion.class,
        new Request("PUT", "/regions/spare", place.formatted(3)));
    edits.put(InventoryEdit.DeleteRegion.class, new Request("DELETE", "/regions/spare", ""));
    edits.put(
        InventoryEdit.ReplaceCluster.class, new Request("PUT", CLUSTER, "{\"tags\": [\"test\"]}"));
    edits.put(InventoryEdit.ReplaceNode.class, replace("c", local, "\"promotion\": \"never\""));
    edits.put(InventoryEdit.DeleteNode.class, delete("c"));
    edits.put(
        InventoryEdit.CreateNode.class, new Request("POST", CLUSTER + "/nodes", node("c", local)));
    edits.put(InventoryEdit.ReplacePolicy.class, policy("synchronous_goal", "node"));
    edits.put(InventoryEdit.Maintenance.class, maintenance("b", true));
    edits.put(
        InventoryEdit.Import.class,
        new Request("POST", "/inventory/import", "{\"clusters\": [{\"name\": \"edited\"}]}"));
    edits.put(InventoryEdit.Pause.class, new Request("POST", CLUSTER + "/pause", REASON));
    edits.put(InventoryEdit.DeleteCluster.class, new Request("DELETE", CLUSTER, ""));
    edits.put(
        InventoryEdit.CreateCluster.class,
        new Request(
            "POST",
            "/clusters",
            "{\"name\": \"edited\", \"nodes\": [" + node("a", primary) + "]}"));

    assertThat(edits.keySet())
        .containsExactlyInAnyOrder(InventoryEdit.class.getPermittedSubclasses());
    for (Request edit : edits.values()) {
      String inventory = adminRestClient.get("/inventory").text();
      JsonNode plan = plan(edit);
      assertThat(plan.findValuesAsText("action"))
          .as(edit.toString())
          .containsAnyOf("created", "changed", "deleted");
      assertThat(plan.path("effects").isArray()).as(edit.toString()).isTrue();
      assertThat(adminRestClient.get("/inventory").text())
          .as("after a dry run")
          .isEqualTo(inventory);
      accept(edit);
    }
  }

  @Test
  void deletionRemovesListsAndSlotCopies() throws Exception {
    system.awaitCondition(
        "slot copies",
        () -> !query(remote, SLOTS_SQL).equals("0") && !query(local, SLOTS_SQL).equals("0"));
    assertThat(plan(new Request("DELETE", CLUSTER, "")).path("effects").toString())
        .contains("dropped on b: edited_c");

    accept(new Request("DELETE", CLUSTER, ""));

    for (LabNode node : cluster.nodes()) {
      awaitList(node, "");
      assertThat(query(node, SLOTS_SQL)).as(node.name()).isEqualTo("0");
    }
    assertThat(remote.streamsFrom(primary)).isTrue();
    remote.server().killHost();
    local.server().killHost();
    assertCommits(primary);
  }

  @Test
  void deletionNamesWhatStaysOnAnUnreachableServer() throws Exception {
    local.server().killHost();

    assertThat(plan(delete("c")).path("effects").toString())
        .contains("leftover", "failover release --host " + local.address());
    accept(delete("c"));
    system.awaitCondition(
        "the event",
        () ->
            adminRestClient
                .get("/events?stream=cluster:edited")
                .text()
                .contains("cluster.cleanup_incomplete"));
  }

  @Test
  void standbysLeaveOnlyAfterTheGoalIsLowered() throws Exception {
    accept(new Request("POST", CLUSTER + "/pause", REASON));
    refuse(delete("b"), "First resume the cluster");
    accept(new Request("POST", CLUSTER + "/resume", REASON));
    refuse(delete("b"), "set synchronous_goal to node");
    accept(policy("synchronous_goal", "node"));
    accept(delete("b"));
    awaitList(primary, ManagedStandbyNames.of(List.of("c")));
    awaitList(remote, "");

    refuse(replace("a", primary, "\"promotion\": \"never\""), "set on_no_standby to continue");
    accept(policy("on_no_standby", "continue"));
    accept(replace("a", primary, "\"promotion\": \"never\""));

    refuse(delete("c"), "DELETE /api/v1" + SYNCHRONOUS);
    accept(new Request("DELETE", SYNCHRONOUS, ""));
    accept(delete("c"));
  }

  @Test
  void goalNeedsAStreamingStandby() throws Exception {
    accept(policy("synchronous_goal", "node"));
    awaitList(primary, ManagedStandbyNames.of(List.of("b", "c")));
    remote.server().killHost();
    system.awaitCondition("b to disconnect", () -> query(primary, REMOTE_SENDERS_SQL).equals("0"));

    refuse(policy("synchronous_goal", "region"), "set on_no_standby to continue");
    accept(policy("on_no_standby", "continue"));
    accept(policy("synchronous_goal", "region"));
  }

  @Test
  void standbyIsRenamedWhileSynchronousReplicationIsOff() throws Exception {
    Request rename =
        new Request(
            "PUT",
            CLUSTER,
            "{\"nodes\": [%s, %s, %s]}"
                .formatted(node("a", primary), node("b2", remote), node("c", local)));

    refuse(rename, "b cannot be renamed to b2");
    accept(new Request("DELETE", SYNCHRONOUS, ""));
    accept(rename);
    enableSynchronousReplication();
    awaitList(primary, ManagedStandbyNames.of(List.of("b2")));
  }

  @Test
  void serversAreIdentifiedByWhatTheyReport() throws Exception {
    String alias = node("x", primary).replace("127.0.0.1", "localhost");
    LabNode stranger = system.catalog().primary().orElseThrow();
    String swapped =
        "{\"nodes\": [%s, %s, %s]}"
            .formatted(node("a", primary), node("b", local), node("c", remote));

    refuse(new Request("POST", CLUSTER + "/nodes", alias), "is the same server as edited/a");
    accept(new Request("PUT", CLUSTER + "/nodes/a", alias.replace("\"x\"", "\"a\"")));
    refuse(new Request("PUT", CLUSTER, swapped), "is not the server of b");
    refuse(
        new Request(
            "POST",
            CLUSTER + "/nodes",
            node("d", stranger)
                .replace("127.0.0.1", "localhost")
                .replace(
                    cluster.dashboardRole().password(),
                    system.catalog().dashboardRole().password())),
        "is the same server as catalog/");

    accept(new Request("POST", CLUSTER + "/nodes?check=false", node("x", primary)));
    system.awaitCondition(
        "the duplicate's state",
        () ->
            adminRestClient
                .get(CLUSTER + "/status")
                .text()
                .contains("same server as the primary a"));
    assertCommits(primary);
    accept(delete("x"));
    assertThat(query(primary, "show synchronous_standby_names"))
        .isEqualTo(ManagedStandbyNames.of(List.of("b")));
  }

  @Test
  void connectionThatFailsNeedsMaintenance() throws Exception {
    int closedPort = PortAllocator.shared().next();
    String moved =
        node("c", local).replace("\"port\": " + local.address().port(), "\"port\": " + closedPort);
    Request replicationPort = replace("b", remote, "\"replication_port\": " + closedPort);

    refuse(new Request("PUT", CLUSTER + "/nodes/c?check=false", moved), "put c in maintenance");
    accept(maintenance("c", true));
    accept(new Request("PUT", CLUSTER + "/nodes/c?check=false", moved));
    refuse(replicationPort, "save it with check=false");
    accept(new Request("PUT", replicationPort.path() + "?check=false", replicationPort.body()));
  }

  @Test
  void serverOfAnotherClusterIsAddedOnlyForARebuild() throws Exception {
    try (LabCluster other =
        LabCluster.start(
            LabSpec.asynchronous("other", system.directory("other"), "eu-central-1")
                .withoutProxies(),
            system.time())) {
      String stranger =
          node("d", other.nodes().getFirst())
              .replace(cluster.dashboardRole().password(), other.dashboardRole().password());

      refuse(
          new Request("POST", CLUSTER + "/nodes", stranger),
          "add the node with check=false if you will rebuild it");
      accept(new Request("POST", CLUSTER + "/nodes?check=false", stranger));
      accept(delete("d"));
      assertCommits(other.nodes().getFirst());
    }
  }

  @Test
  void promotedServerIsNotAddedAsAStandby() throws Exception {
    accept(delete("c"));
    query(local, "select pg_promote()");

    refuse(
        new Request("POST", CLUSTER + "/nodes", node("c", local)),
        "stop it and add it with check=false");
    local.server().killHost();
    accept(new Request("POST", CLUSTER + "/nodes?check=false", node("c", local)));
  }

  @Test
  void passwordIsChangedOnTheServerFirst() throws Exception {
    Request newPassword =
        new Request(
            "PUT",
            CLUSTER + "/nodes/a",
            node("a", primary).replace(cluster.dashboardRole().password(), "rotated"));

    refuse(newPassword, "change the server first");
    SqlClient.on(primary)
        .execute("alter role " + cluster.dashboardRole().user() + " password 'rotated'");
    accept(newPassword);
  }

  @Test
  void standbyStaysWhileThePrimaryIsDown() throws Exception {
    accept(new Request("PUT", CLUSTER + "/policy", "{\"automatic_failover\": false}"));
    primary.server().killHost();

    assertThat(send(delete("c")).text()).contains("First restore the primary, or fail over");
    primary.server().start();
    accept(delete("c"));
  }

  @Test
  void lostLastStandbyLeavesOnceCommitsMayContinue() throws Exception {
    accept(delete("c"));
    remote.server().killHost();
    system.awaitCondition("b to disconnect", () -> query(primary, REMOTE_SENDERS_SQL).equals("0"));

    assertThat(send(delete("b")).text()).contains("set on_no_standby to continue");
    accept(policy("on_no_standby", "continue"));
    accept(delete("b"));
  }

  @Test
  void editWaitsForARunningSwitchover() throws Exception {
    set(remote, "restore_command = 'test ! -e promote || sleep 1; false'");
    String id =
        system.await(
            "an accepted switchover",
            () ->
                Optional.ofNullable(
                    send(new Request(
                            "POST",
                            CLUSTER + "/switchover",
                            "{\"target\": \"b\", \"reason\": \"test\"}"))
                        .json()
                        .at("/operation/id")
                        .textValue()));

    for (Request edit :
        List.of(
            delete("b"),
            new Request("DELETE", CLUSTER, ""),
            new Request("DELETE", SYNCHRONOUS, ""))) {
      Answer answer = send(edit);
      assertThat(answer.status()).as(answer.text()).isEqualTo(409);
      assertThat(answer.text()).contains("The switchover " + id, "Repeat the edit");
    }
    assertThat(send(new Request("PUT", CLUSTER, "{\"tags\": [\"test\"]}")).status()).isEqualTo(200);

    system.awaitCondition(
        "the switchover",
        () ->
            adminRestClient
                .get("/operations/" + id)
                .json()
                .path("state")
                .asText()
                .equals("COMPLETED"));
    assertThat(send(new Request("DELETE", CLUSTER, "")).status()).isEqualTo(204);
    assertCommits(remote);
  }

  private void enableSynchronousReplication() throws Exception {
    Request enable = new Request("POST", SYNCHRONOUS + "?goal=region&on_no_standby=block", "{}");
    system.awaitCondition("synchronous replication", () -> send(enable).status() == 200);
  }

  private String node(String name, LabNode server, String... fields) {
    return "{\"name\": \"%s\", \"region\": \"%s\", \"host\": \"127.0.0.1\", \"port\": %d, \"user\": \"%s\", \"password\": \"%s\"%s}"
        .formatted(
            name,
            server.region(),
            server.server().port(),
            cluster.dashboardRole().user(),
            cluster.dashboardRole().password(),
            Stream.of(fields).map(it -> ", " + it).collect(Collectors.joining()));
  }

  private Request replace(String name, LabNode server, String field) {
    return new Request("PUT", CLUSTER + "/nodes/" + name, node(name, server, field));
  }

  private static Request delete(String node) {
    return new Request("DELETE", CLUSTER + "/nodes/" + node, "");
  }

  private static Request policy(String field, String value) {
    return new Request("PUT", CLUSTER + "/policy", "{\"%s\": \"%s\"}".formatted(field, value));
  }

  private static Request maintenance(String node, boolean on) {
    return new Request(
        "POST",
        CLUSTER + "/nodes/" + node + "/maintenance",
        "{\"reason\": \"test\", \"on\": " + on + "}");
  }

  private JsonNode plan(Request edit) throws Exception {
    Answer answer = send(new Request(edit.method(), edit.path() + "?dry_run=true", edit.body()));
    assertThat(answer.status()).as(answer.text()).isEqualTo(200);
    return answer.json();
  }

  private void accept(Request edit) throws Exception {
    Answer answer = send(edit);
    assertThat(answer.status()).as(edit.path() + ": " + answer.text()).isBetween(200, 204);
    assertCommits(primary);
  }

  private void refuse(Request edit, String wayForward) throws Exception {
    Answer answer = send(edit);
    assertThat(answer.status()).as(edit.path() + ": " + answer.text()).isIn(400, 409);
    assertThat(answer.text()).contains(wayForward);
    assertCommits(primary);
  }

  private Answer send(Request edit) throws IOException, InterruptedException {
    return adminRestClient.send(
        adminRestClient
            .requestTo(edit.path())
            .header("Content-Type", JSON)
            .header("If-Match", "*")
            .method(edit.method(), BodyPublishers.ofString(edit.body())));
  }

  private void awaitList(LabNode node, String list) throws SQLException {
    system.awaitCondition(
        "the list " + list + " on " + node.name(),
        () -> query(node, "show synchronous_standby_names").equals(list));
  }

  private static void set(LabNode node, String assignment) {
    SqlClient.on(node).execute("alter system set " + assignment, "select pg_reload_conf()");
  }

  /** A commit that waits forever fails with the timeout of the query. */
  private static void assertCommits(LabNode node) throws SQLException {
    assertThat(query(node, "select pg_logical_emit_message(true, 'test', 'commit')")).isNotEmpty();
  }

  private static String query(LabNode node, String sql) throws SQLException {
    try (Connection server = node.server().connect("postgres")) {
      server.setNetworkTimeout(Runnable::run, 20_000);
      return Sql.one(server, sql, row -> row.getString(1));
    }
  }
}
