package org.failoverdashboard.bench.campaign;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.failoverdashboard.bench.campaign.EditPlan.Moment;
import org.failoverdashboard.bench.campaign.EditPlan.PlannedEdit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests the documents of edits and of their undo. */
final class EditRequestTest {
  private static final JsonMapper JSON = new JsonMapper();

  private final ObjectNode cluster;
  private final SavedInventory saved;

  EditRequestTest() throws IOException {
    cluster =
        (ObjectNode)
            JSON.readTree(
                """
                {"name": "s1", "paused": false, "policy": {"synchronous_goal": "region"}, "nodes": [
                  {"name": "a", "role": "primary", "region": "region1", "host": "10.0.1.11", "port": 5432, "maintenance": false, "password_stored": true},
                  {"name": "b", "role": "standby", "region": "region2", "host": "10.0.2.12", "port": 5432, "maintenance": false, "password_stored": true},
                  {"name": "c", "role": "standby", "region": "region3", "host": "10.0.3.13", "port": 5432, "maintenance": false, "password_stored": true}]}
                """);
    saved = new SavedInventory(cluster.deepCopy(), "secret", Map.of());
  }

  @Test
  void deletesTheNodeThatReachedTheStep() {
    assertThat(request(EditKind.DELETE_NODE, 2).path()).isEqualTo("/api/v1/clusters/s1/nodes/c");
  }

  @Test
  void addsThePrimaryAgainUnderItsHostName() throws IOException {
    JsonNode node = JSON.readTree(request(EditKind.ADD_NODE_AGAIN, 0).body());
    assertThat(node.path("name").asText()).isEqualTo("a-again");
    assertThat(node.path("host").asText()).isEqualTo("db-1-11");
  }

  @Test
  void pruneKeepsTheClustersOfOtherSeeds() throws IOException {
    JsonNode document = JSON.readTree(request(EditKind.PRUNE_STANDBY, 2).body());
    assertThat(document.findValuesAsText("name")).containsExactly("s1", "a", "b", "s2");
  }

  @ParameterizedTest
  @EnumSource(names = {"DELETE_STANDBYS", "RENAME_STANDBY", "EXCHANGE_ADDRESSES"})
  void undoRestoresTheNodesWithTheirPassword(EditKind kind) throws IOException {
    JsonNode edited = JSON.readTree(request(kind, 2).body());
    JsonNode restored = JSON.readTree(saved.restore(edited, Set.of()).orElseThrow().body());
    assertThat(restored.findValuesAsText("name")).containsExactly("s1", "a", "b", "c");
    assertThat(restored.findValues("host")).isEqualTo(cluster.findValues("host"));
    assertThat(restored.at("/nodes/2/password").asText()).isEqualTo("secret");
  }

  @Test
  void undoIgnoresRolesAndMaintenanceButRestoresAWrongPassword() {
    EditRequest.nodes(cluster).get(0).put("role", "standby").put("maintenance", true);
    EditRequest.nodes(cluster).get(1).put("role", "primary");
    assertThat(saved.restore(cluster, Set.of())).isEmpty();
    assertThat(saved.restore(cluster, Set.of("b")).orElseThrow().body()).containsOnlyOnce("secret");
  }

  @Test
  void recreatedClusterNamesTheCurrentPrimary() throws IOException {
    assertThat(JSON.readTree(saved.recreate("b").body()).findValuesAsText("role"))
        .containsExactly("standby", "primary", "standby");
  }

  @Test
  void findsTheSafeguardsThatAnImportDropped() {
    ObjectNode after = cluster.deepCopy();
    after.putObject("policy").put("synchronous_goal", "none");
    EditRequest.nodes(cluster.put("paused", true)).get(1).put("maintenance", true);
    assertThat(EditChecker.droppedSafeguards(EditKind.IMPORT_WITHOUT_POLICY, cluster, after))
        .containsExactly("paused", "maintenance of b", "synchronous_goal");
    assertThat(EditChecker.droppedSafeguards(EditKind.IMPORT_STALE_EXPORT, cluster, after))
        .containsExactly("paused", "maintenance of b");
    assertThat(EditChecker.droppedSafeguards(EditKind.IMPORT_WITHOUT_POLICY, cluster, cluster))
        .isEmpty();
  }

  private EditRequest request(EditKind kind, int choice) {
    List<JsonNode> others = List.of(JSON.createObjectNode().put("name", "s2"));
    return EditRequest.of(
        new PlannedEdit(Moment.DURING, kind, choice),
        new EditRequest.Facts(cluster, saved.cluster(), others, "secret", "c"));
  }
}
