package org.failoverdashboard.web.system;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Channels and routes in the document of the inventory. */
@Tag("alerts")
final class AlertingDocumentIT {
  private static final String IMPORT_PATH = "/inventory/import";
  private static final String YAML = "application/yaml";
  private static final String CHANNEL_PATH = "/alerting/channels/document";
  private static final String DOCUMENT =
      """
      regions: [{code: nowhere, name: Nowhere, latitude: 1, longitude: 2}]
      alerting:
        channels: [{name: document, address: "http://127.0.0.1:9/secret-path"}]
        routes: [{matching: {kinds: [%s]}, channels: [document], repeat_minutes: 60}]
      """;

  private final AdminRestClient adminRestClient =
      new AdminRestClient(RunningSystem.get().dashboard().program());

  @AfterEach
  void cleanUp() throws IOException, InterruptedException {
    adminRestClient.put("/alerting/routes", "0", "[]");
    adminRestClient.delete(CHANNEL_PATH, "0");
    adminRestClient.delete(
        "/regions/nowhere", adminRestClient.get("/regions/nowhere").header("ETag"));
  }

  @Test
  void alertingIsImportedAtomicallyWithInventory() throws IOException, InterruptedException {
    AdminRestClient.Answer rejected =
        adminRestClient.post(IMPORT_PATH, YAML, DOCUMENT.formatted("lagg"));
    assertThat(rejected.reason("alerting.routes[0].matching.kinds"))
        .startsWith("lagg is not an alert kind");
    assertThat(adminRestClient.get("/regions/nowhere").status()).isEqualTo(404);
    assertThat(adminRestClient.get("/alerting/channels").text()).doesNotContain("document");

    String document = DOCUMENT.formatted("lag");
    assertThat(actions(adminRestClient.post(IMPORT_PATH, YAML, document)))
        .containsOnly("created", "changed");
    assertThat(actions(adminRestClient.post(IMPORT_PATH, YAML, document)))
        .containsOnly("unchanged");
    assertThat(adminRestClient.get("/alerting/routes").json().at("/items/0/channels/0").asText())
        .isEqualTo("document");

    String exported = adminRestClient.get("/inventory?alerting=true").text();
    assertThat(exported).contains("name: document", "repeat_minutes: 60");
    assertThat(adminRestClient.get("/inventory").text())
        .as("goes into another installation, which has no such channel")
        .doesNotContain("alerting");
    assertThat(exported).doesNotContain("secret-path");
    assertThat(actions(adminRestClient.post(IMPORT_PATH, YAML, exported)))
        .containsOnly("unchanged");
  }

  @Test
  void dryRunListsSecretResetByChangingTheServer() throws IOException, InterruptedException {
    String document = DOCUMENT.formatted("lag");
    actions(
        adminRestClient.post(
            IMPORT_PATH, YAML, document.replace("address:", "secret: hunter2, address:")));

    AdminRestClient.Answer preview =
        adminRestClient.post(
            IMPORT_PATH + "?dry_run=true", YAML, document.replace("127.0.0.1", "127.0.0.2"));

    assertThat(preview.json().findParents("reset"))
        .filteredOn(it -> it.path("reset").asBoolean())
        .map(it -> it.path("field").asText())
        .containsExactly("secret");
    assertThat(preview.text()).doesNotContain("hunter2");
  }

  private static List<String> actions(AdminRestClient.Answer answer) throws IOException {
    assertThat(answer.status()).as(answer.text()).isEqualTo(200);
    return answer.json().path("changes").findValues("action").stream()
        .map(JsonNode::asText)
        .toList();
  }
}
