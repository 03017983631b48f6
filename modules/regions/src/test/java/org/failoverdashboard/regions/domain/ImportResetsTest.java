package org.failoverdashboard.regions.domain;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.json.JsonReadFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.failoverdashboard.regions.api.edits.InventoryChange.FieldChange;
import org.failoverdashboard.regions.api.edits.InventoryEdit;
import org.failoverdashboard.regions.api.edits.InventoryForm;
import org.junit.jupiter.api.Test;

/** Tests what an import does with the fields that its document omits. */
class ImportResetsTest {
  private static final JsonMapper JSON =
      JsonMapper.builder()
          .enable(JsonReadFeature.ALLOW_SINGLE_QUOTES, JsonReadFeature.ALLOW_UNQUOTED_FIELD_NAMES)
          .build();
  private static final String NODE = "name: 'n2', region: 'eu-west-1', user: 'observer'";
  private static final String POOLER = "host: 'pool', user: 'admin', databases: ['shop']";
  private static final String DNS =
      "host: 'ns', zone: 'example.com', primary: 'db.example.com', key_name: 'key'";

  private VersionedInventory stored = Inventories.orders();

  @Test
  void keepsOmittedPauseAndMaintenance() throws IOException {
    importCluster("paused: true, " + node("host: 'db2', maintenance: true"));

    assertThat(importCluster(node("host: 'db2'"))).isEmpty();
    assertThat(importCluster("paused: null, " + node("host: 'db2', maintenance: null"))).isEmpty();
    assertThat(importCluster("paused: false, " + node("host: 'db2', maintenance: false")))
        .containsExactly(
            new FieldChange("paused", true, false), new FieldChange("maintenance", true, false));
  }

  @Test
  void keepsOmittedIntegrationsAndPasswords() throws IOException {
    importCluster(
        "policy: {profile: 'fastest', synchronous_goal: 'node', on_no_standby: 'continue'}, patroni: 'https://{host}:8008', "
            + routing(", password_reference: 'env:POOL'", ", secret_reference: 'env:TSIG'"));

    assertThat(importCluster(node("host: 'db2'"))).isEmpty();
    assertThat(importCluster("policy: {}, " + routing("", ""))).isEmpty();
  }

  @Test
  void marksOmittedFieldsButNotNamedDefaults() throws IOException {
    importCluster(
        "tags: ['a'], policy: {max_loss_bytes: 7}, "
            + node("host: 'db2', replication_host: 'lan2', promotion: 'never', priority: 5"));

    List<FieldChange> changes = importCluster(node("host: 'db2', priority: 0"));

    assertThat(resets(changes))
        .containsExactly("policy.max_loss_bytes", "tags", "replication_host", "promotion");
    assertThat(changes)
        .contains(
            new FieldChange("priority", 5, 0, false),
            new FieldChange("promotion", "never", "allowed", true));
  }

  @Test
  void marksOmittedRegionFields() throws IOException {
    assertThat(resets(importDocument("{regions: [{code: 'eu-west-1'}]}")))
        .containsExactly("name", "latitude", "longitude");
  }

  @Test
  void doesNotMarkValuesThatFollowANamedField() throws IOException {
    importCluster("policy: {profile: 'balanced', shutdown_grace_ms: 12345}");

    assertThat(
            resets(
                importCluster(
                    "policy: {profile: 'fastest'}, "
                        + node("host: 'db9', port: 5433, password: 'new'"))))
        .containsExactly("policy.shutdown_grace_ms");
  }

  @Test
  void listsResetsWithinPoolersAndDns() throws IOException {
    importCluster(
        routing(
            ", port: 7000, password_reference: 'env:POOL'",
            ", ttl: 60, replicas: 'ro.example.com', secret_reference: 'env:TSIG'"));

    List<FieldChange> changes = importCluster(routing("", ", secret: 'c2VjcmV0'"));

    assertThat(resets(changes))
        .containsExactly(
            "poolers[0].port", "poolers[0].password_reference", "dns.replicas", "dns.ttl");
    assertThat(changes).contains(new FieldChange("dns.ttl", 60, 5, true));
    assertThat(changes.toString()).doesNotContain("c2VjcmV0");
  }

  @Test
  void anAddedPoolerResetsNothing() throws IOException {
    importCluster("poolers: [{%s, port: 7000}]".formatted(POOLER));

    assertThat(importCluster("poolers: [{%s}, {%s, port: 7000}]".formatted(POOLER, POOLER)))
        .hasSize(1)
        .noneMatch(FieldChange::reset);
  }

  private static String node(String fields) {
    return "nodes: [{%s, %s}]".formatted(NODE, fields);
  }

  private static String routing(String pooler, String dns) {
    return "poolers: [{%s%s}], dns: {%s%s}".formatted(POOLER, pooler, DNS, dns);
  }

  private static List<String> resets(List<FieldChange> changes) {
    return changes.stream().filter(FieldChange::reset).map(FieldChange::field).toList();
  }

  private List<FieldChange> importCluster(String fields) throws IOException {
    return importDocument("{clusters: [{name: 'orders', " + fields + "}]}");
  }

  private List<FieldChange> importDocument(String text) throws IOException {
    InventoryForm form = JSON.readValue(text, InventoryForm.class);
    InventoryDraft draft =
        InventoryEditPlanner.draft(new InventoryEdit.Import(form, false), stored);
    stored = new VersionedInventory(draft.after(), Map.of(), Map.of());
    return ImportResets.mark(draft, form).stream().flatMap(it -> it.changes().stream()).toList();
  }
}
