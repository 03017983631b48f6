package org.failoverdashboard.regions.domain;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.failoverdashboard.regions.api.edits.InventoryChange.FieldChange;
import org.failoverdashboard.regions.api.edits.InventoryEdit;
import org.failoverdashboard.regions.api.edits.InventoryForm;
import org.failoverdashboard.regions.api.edits.MinimalInventory;
import org.junit.jupiter.api.Test;

/** Tests what an import does with the fields that its document omits. */
class ImportResetsTest {
  private static final JsonMapper JSON =
      JsonMapper.builder()
          .enable(JsonReadFeature.ALLOW_SINGLE_QUOTES, JsonReadFeature.ALLOW_UNQUOTED_FIELD_NAMES)
          .build();
  private static final String NODE_FIELDS = "name: 'n2', region: 'eu-west-1', user: 'observer'";
  private static final String POOLER_FIELDS = "host: 'pool', user: 'admin', databases: ['shop']";
  private static final String DNS_FIELDS =
      "host: 'ns', zone: 'example.com', primary: 'db.example.com', key_name: 'key'";

  private VersionedInventory stored = Inventories.orders();

  @Test
  void keepsOmittedPauseAndMaintenance() throws IOException {
    importCluster("paused: true, " + nodeJson("host: 'db2', maintenance: true"));

    assertThat(importCluster(nodeJson("host: 'db2'"))).isEmpty();
    assertThat(importCluster("paused: null, " + nodeJson("host: 'db2', maintenance: null")))
        .isEmpty();
    assertThat(importCluster("paused: false, " + nodeJson("host: 'db2', maintenance: false")))
        .isEmpty();
  }

  @Test
  void minimalExportHasOnlyDeclaredValuesAndImportsWithoutChanges() throws IOException {
    importCluster(
        "paused: true, policy: {profile: 'fastest', shutdown_grace_ms: 9, observers_required: 2}, "
            + nodeJson("host: 'db2', priority: 5, maintenance: true"));

    InventoryForm minimal = MinimalInventory.of(stored.inventory().toForm());

    String text =
        JSON.copy()
            .setDefaultPropertyInclusion(JsonInclude.Include.NON_NULL)
            .writeValueAsString(minimal);
    assertThat(text)
        .contains(
            "{\"observers_required\":2,\"profile\":\"fastest\",\"shutdown_grace_ms\":9}",
            "\"priority\":5")
        .doesNotContain("role", "paused", "maintenance", "5432", "promotion", "password_stored");
    assertThat(importDocument(text)).isEmpty();
  }

  @Test
  void newClusterOfAGroupRequiresTwoInstancesAndAnExistingOneKeepsItsQuorum() throws IOException {
    String node =
        "nodes: [{name: 'c1', region: 'eu-west-1', host: 'c1', user: 'u', password: 'p'}]";
    InventoryForm form =
        JSON.readValue(
            "{clusters: [{name: 'orders'}, {name: 'crm', " + node + "}]}", InventoryForm.class);

    DeclaredInventory after =
        InventoryEditPlanner.draft(new InventoryEdit.Import(form, false), stored, true).after();

    assertThat(after.cluster("crm").orElseThrow().policy().observersRequired()).isEqualTo(2);
    assertThat(after.cluster("orders").orElseThrow().policy().observersRequired()).isOne();
  }

  @Test
  void keepsOmittedIntegrationsAndPasswords() throws IOException {
    importCluster(
        "policy: {profile: 'fastest', synchronous_goal: 'node', on_no_standby: 'continue'}, patroni: 'https://{host}:8008', "
            + routingJson(", password_reference: 'env:POOL'", ", secret_reference: 'env:TSIG'"));

    assertThat(importCluster(nodeJson("host: 'db2'"))).isEmpty();
    assertThat(importCluster("policy: {}, " + routingJson("", ""))).isEmpty();
  }

  @Test
  void marksOmittedFieldsAsResetButNotExplicitDefaults() throws IOException {
    importCluster(
        "tags: ['a'], policy: {max_loss_bytes: 7}, "
            + nodeJson("host: 'db2', replication_host: 'lan2', promotion: 'never', priority: 5"));

    List<FieldChange> changes = importCluster(nodeJson("host: 'db2', priority: 0"));

    assertThat(resetFields(changes))
        .containsExactly("policy.max_loss_bytes", "tags", "replication_host");
    assertThat(changes)
        .contains(
            new FieldChange("priority", 5, 0, false),
            new FieldChange("replication_host", "lan2", "db2", true));
  }

  @Test
  void marksOmittedRegionFieldsAsReset() throws IOException {
    assertThat(resetFields(importDocument("{regions: [{code: 'eu-west-1'}]}")))
        .containsExactly("name", "latitude", "longitude");
  }

  @Test
  void valuesDerivedFromSubmittedFieldAreNotMarkedAsReset() throws IOException {
    importCluster("policy: {profile: 'balanced', shutdown_grace_ms: 12345}");

    assertThat(
            resetFields(
                importCluster(
                    "policy: {profile: 'fastest'}, "
                        + nodeJson("host: 'db9', port: 5433, password: 'new'"))))
        .containsExactly("policy.shutdown_grace_ms");
  }

  @Test
  void listsResetFieldsOfPoolersAndDnsSettings() throws IOException {
    importCluster(
        routingJson(
            ", port: 7000, password_reference: 'env:POOL'",
            ", ttl: 60, replicas: 'ro.example.com', secret_reference: 'env:TSIG'"));

    List<FieldChange> changes = importCluster(routingJson("", ", secret: 'c2VjcmV0'"));

    assertThat(resetFields(changes))
        .containsExactly(
            "poolers[0].port", "poolers[0].password_reference", "dns.replicas", "dns.ttl");
    assertThat(changes).contains(new FieldChange("dns.ttl", 60, 5, true));
    assertThat(changes.toString()).doesNotContain("c2VjcmV0");
  }

  @Test
  void addingPoolerResetsNoFields() throws IOException {
    importCluster("poolers: [{%s, port: 7000}]".formatted(POOLER_FIELDS));

    assertThat(
            importCluster(
                "poolers: [{%s}, {%s, port: 7000}]".formatted(POOLER_FIELDS, POOLER_FIELDS)))
        .hasSize(1)
        .noneMatch(FieldChange::reset);
  }

  private static String nodeJson(String fields) {
    return "nodes: [{%s, %s}]".formatted(NODE_FIELDS, fields);
  }

  private static String routingJson(String pooler, String dnsFields) {
    return "poolers: [{%s%s}], dns: {%s%s}".formatted(POOLER_FIELDS, pooler, DNS_FIELDS, dnsFields);
  }

  private static List<String> resetFields(List<FieldChange> changes) {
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
