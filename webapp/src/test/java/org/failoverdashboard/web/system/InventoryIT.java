package org.failoverdashboard.web.system;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.net.http.HttpRequest.BodyPublishers;
import java.util.List;
import org.failoverdashboard.common.time.SystemTime;
import org.failoverdashboard.common.time.Time;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The inventory over REST, on the real program and its real control database. */
@Tag("operations")
final class InventoryIT extends UnchangedInventory {
  private static final String YAML = "application/yaml";
  private static final String LOCATION_JSON = "\"name\":\"Here\",\"latitude\":1,\"longitude\":2";

  private final Time time = new SystemTime();

  @Test
  void importKeepsClusterPausedAndListsResetFields() throws IOException, InterruptedException {
    String document = system.externalInventory();
    adminRestClient.post(
        "/inventory/import?check=false",
        YAML,
        document.replace("- name: far\n", "- name: far\n    tags: [test]\n"));
    try {
      adminRestClient.post("/clusters/far/pause", JSON, "{\"reason\": \"upgrade\"}");

      for (String query : List.of("?dry_run=true", "")) {
        JsonNode result = adminRestClient.post("/inventory/import" + query, YAML, document).json();
        assertThat(result.findValuesAsText("field")).containsExactly("tags");
        assertThat(result.findValuesAsText("reset")).containsExactly("true");
      }
      assertThat(adminRestClient.get("/clusters/far").json().path("paused").asBoolean()).isTrue();
    } finally {
      adminRestClient.post("/inventory/import?prune=true", YAML, before);
    }
  }

  @Test
  void importAppliesOnlyThePlanOfItsDryRun() throws IOException, InterruptedException {
    String region = "regions: [{code: here, name: %s, latitude: 1, longitude: 2}]";
    String document = region.formatted("Mine");
    String outdated = importBoundToDryRun(document);
    adminRestClient.post("/inventory/import", YAML, region.formatted("Theirs"));
    try {
      assertThat(adminRestClient.post(outdated, YAML, document).status()).isEqualTo(412);
      assertThat(adminRestClient.get("/regions/here").text()).contains("Theirs");
      assertThat(adminRestClient.post(importBoundToDryRun(document), YAML, document).status())
          .isEqualTo(200);
    } finally {
      adminRestClient.delete("/regions/here", "*");
    }
  }

  private String importBoundToDryRun(String document) throws IOException, InterruptedException {
    JsonNode plan = adminRestClient.post("/inventory/import?dry_run=true", YAML, document).json();
    return "/inventory/import?preview_digest=" + plan.path("preview_digest").asText();
  }

  @Test
  void reimportingExportChangesNothing() throws IOException, InterruptedException {
    JsonNode changes =
        adminRestClient.post("/inventory/import?prune=true", YAML, before).json().path("changes");
    assertThat(changes).isNotEmpty();
    assertThat(changes.findValuesAsText("action")).containsOnly("unchanged");
  }

  @Test
  void noResponseContainsAPassword() throws IOException, InterruptedException {
    String password = system.orders().dashboardRole().password();
    assertThat(before).doesNotContain(password);
    assertThat(adminRestClient.get("/clusters").text()).doesNotContain(password);
    assertThat(adminRestClient.get("/events?limit=200").text()).doesNotContain(password);
  }

  @Test
  void regionUpdatesAndDeletesRequireCurrentVersion() throws IOException, InterruptedException {
    AdminRestClient.Answer created =
        adminRestClient.post("/regions", JSON, "{\"code\":\"here\"," + LOCATION_JSON + "}");
    assertThat(created.status()).isEqualTo(201);
    assertThat(created.header("Location")).endsWith("/api/v1/regions/here");
    String first = created.header("ETag");

    assertThat(
            adminRestClient
                .post("/regions", JSON, "{\"code\":\"here\"," + LOCATION_JSON + "}")
                .status())
        .isEqualTo(409);
    assertThat(adminRestClient.send(adminRestClient.requestTo("/regions/here").DELETE()).status())
        .isEqualTo(428);
    AdminRestClient.Answer updated =
        adminRestClient.put(
            "/regions/here", first, "{" + LOCATION_JSON + ",\"failure_domain\":\"x\"}");
    assertThat(updated.status()).isEqualTo(200);
    assertThat(updated.header("ETag")).isNotEqualTo(first);
    assertThat(adminRestClient.put("/regions/here", first, "{" + LOCATION_JSON + "}").status())
        .isEqualTo(412);
    assertThat(adminRestClient.delete("/regions/here", first).status()).isEqualTo(412);
    assertThat(adminRestClient.delete("/regions/here", updated.header("ETag")).status())
        .isEqualTo(204);
    assertThat(adminRestClient.get("/regions/here").status()).isEqualTo(404);
    assertThat(
            adminRestClient
                .get("/events?stream=region:here")
                .json()
                .path("items")
                .findValuesAsText("type"))
        .contains("inventory.region_created", "inventory.region_deleted");
  }

  @Test
  void eventsAreFoundByRequestId() throws IOException, InterruptedException {
    String id = "0199aaaa-bbbb-7ccc-8ddd-eeeeffff0001";
    AdminRestClient.Answer created =
        adminRestClient.send(
            adminRestClient
                .requestTo("/inventory/import")
                .header("Content-Type", JSON)
                .header("X-Request-Id", id)
                .POST(
                    BodyPublishers.ofString(
                        """
                        {"regions": [{"code": "here", %s}, {"code": "there", %s}]}\
                        """
                            .formatted(LOCATION_JSON, LOCATION_JSON))));
    String other =
        adminRestClient
            .delete("/regions/here", adminRestClient.get("/regions/here").header("ETag"))
            .header("X-Request-Id");
    adminRestClient.delete("/regions/there", adminRestClient.get("/regions/there").header("ETag"));

    assertThat(created.header("X-Request-Id")).isEqualTo(id);
    assertThat(adminRestClient.get("/events?correlation=" + id).json().findValuesAsText("stream"))
        .containsExactly("region:there", "region:here");
    assertThat(adminRestClient.get("/events?correlation=" + other).json().findValuesAsText("type"))
        .containsExactly("inventory.region_deleted");
    assertThat(adminRestClient.get("/events?correlation=7").reason("correlation"))
        .contains("the id of");
  }

  @Test
  void regionTagsAreStoredUpdatedAndAudited() throws IOException, InterruptedException {
    String path = "/regions/here";
    AdminRestClient.Answer created =
        adminRestClient.post(
            "/regions",
            JSON,
            "{\"code\":\"here\",\"tags\":[\"tier-1\",\"emea\"]," + LOCATION_JSON + "}");
    assertThat(created.status()).isEqualTo(201);
    assertThat(adminRestClient.get(path).json().path("tags"))
        .map(JsonNode::asText)
        .containsExactly("emea", "tier-1");

    String version = created.header("ETag");
    AdminRestClient.Answer response =
        adminRestClient.put(
            path, version, "{\"tags\":[\"emea\",\"Tier 1\"]," + LOCATION_JSON + "}");
    assertThat(response.status()).isEqualTo(400);
    assertThat(response.reason("tags[1]")).contains("lower-case");
    AdminRestClient.Answer untagged = adminRestClient.put(path, version, "{" + LOCATION_JSON + "}");
    assertThat(untagged.json().path("tags")).isEmpty();
    JsonNode change =
        new ObjectMapper()
            .readTree("{\"field\":\"tags\",\"from\":[\"emea\",\"tier-1\"],\"to\":[]}");
    assertThat(adminRestClient.get("/events?stream=region:here").json().findValues("changes"))
        .anySatisfy(changes -> assertThat(changes).contains(change));
    assertThat(adminRestClient.delete(path, untagged.header("ETag")).status()).isEqualTo(204);
  }

  @Test
  void clusterTagsAppearImmediatelyAndInHistory() throws IOException, InterruptedException {
    awaitTags("team:shop", "tier-2");
    ObjectNode cluster = (ObjectNode) adminRestClient.get("/clusters/catalog").json();
    String earlierTime = time.now().toString();
    retag(cluster, "black-friday");
    try {
      awaitTags("black-friday");
      AdminRestClient.Answer policy = adminRestClient.get("/clusters/catalog/policy");
      assertThat(
              adminRestClient
                  .put("/clusters/catalog/policy", policy.header("ETag"), policy.text())
                  .status())
          .isEqualTo(200);
      assertThat(tags("/clusters/catalog")).containsExactly("black-friday");
      system.awaitCondition(
          "the tags of before in the past",
          () ->
              tags("/clusters/catalog/status?as_of=" + earlierTime)
                      .equals(List.of("team:shop", "tier-2"))
                  && tags("/clusters/catalog/status?as_of=" + time.now())
                      .equals(List.of("black-friday")));
    } finally {
      retag(cluster, "team:shop", "tier-2");
    }
  }

  private void retag(ObjectNode cluster, String... tags) throws IOException, InterruptedException {
    ArrayNode tagArray = cluster.putArray("tags");
    List.of(tags).forEach(tagArray::add);
    String document = "{\"clusters\":[" + cluster + "]}";
    assertThat(adminRestClient.post("/inventory/import", JSON, document).status()).isEqualTo(200);
  }

  private void awaitTags(String... tags) {
    system.awaitCondition(
        "the tags " + List.of(tags), () -> tags("/clusters/catalog/status").equals(List.of(tags)));
  }

  private List<String> tags(String path) {
    JsonNode tags = system.dashboard().client().get("/api/v1" + path).path("tags");
    return tags.valueStream().map(JsonNode::asText).toList();
  }

  /** As {@code ./failover add} does for {@code --regions}. */
  @Test
  void nodeCanBeMovedToCloudRegion() throws IOException, InterruptedException {
    String path = "/clusters/orders/nodes/orders-us-east-1";
    AdminRestClient.Answer node = adminRestClient.get(path);
    String movedJson = node.text().replace("\"region\":\"us-east-1\"", "\"region\":\"af-south-1\"");

    AdminRestClient.Answer response = adminRestClient.put(path, node.header("ETag"), movedJson);

    assertThat(response.json().path("region").asText()).isEqualTo("af-south-1");
    assertThat(adminRestClient.put(path, response.header("ETag"), node.text()).status())
        .isEqualTo(200);
    String region = "/regions/af-south-1";
    assertThat(adminRestClient.delete(region, adminRestClient.get(region).header("ETag")).status())
        .isEqualTo(204);
  }

  @Test
  void regionInUseCannotBeDeleted() throws IOException, InterruptedException {
    String version = adminRestClient.get("/regions/eu-central-1").header("ETag");
    AdminRestClient.Answer response = adminRestClient.delete("/regions/eu-central-1", version);
    assertThat(response.status()).isEqualTo(409);
    assertThat(response.json().path("detail").asText()).contains("used by node");
  }

  @Test
  void anImportWithOneMistakeWritesNothing() throws IOException, InterruptedException {
    String partlyInvalid =
        """
        regions:
          - {code: half-1, latitude: 1, longitude: 1}
        clusters:
          - name: half
            policy: {lag_warning_ms: -1}
            nodes:
              - {name: a, region: half-1, role: primary, host: a, user: u, password: p}
              - {name: b, region: mars, role: primary, host: b, user: u, password: p}
        """;
    AdminRestClient.Answer response =
        adminRestClient.post("/inventory/import", YAML, partlyInvalid);
    assertThat(response.status()).isEqualTo(400);
    assertThat(response.header("Content-Type")).startsWith("application/problem+json");
    assertThat(response.reason("clusters[0].policy.lag_warning_ms")).contains("not be negative");
    assertThat(response.reason("clusters[0].nodes[1].role")).contains("one primary");
  }

  @Test
  void importErrorNamesUnknownKeyAndItsLineNumber() throws IOException, InterruptedException {
    AdminRestClient.Answer response =
        adminRestClient.post(
            "/inventory/import", YAML, "regions: []\nclusters:\n  - {name: a, colour: red}\n");
    assertThat(response.status()).isEqualTo(400);
    assertThat(response.reason("clusters[0].colour"))
        .startsWith("(line 3")
        .contains("is not a known field");
  }

  @Test
  void dryRunReportsChangesWithoutApplying() throws IOException, InterruptedException {
    AdminRestClient.Answer preview =
        adminRestClient.post(
            "/inventory/import?dry_run=true",
            YAML,
            "regions: [{code: dry, latitude: 1, longitude: 1}]");
    assertThat(preview.json().path("changes").get(0).path("action").asText()).isEqualTo("created");
  }

  @ParameterizedTest
  @ValueSource(strings = {"dryrun=true", "dry_run=yes", "dry_run=1", "prune=false&dry-run=true"})
  void importWithMistypedDryRunParameterAppliesNothing(String query)
      throws IOException, InterruptedException {
    String document = "regions: [{code: wet, latitude: 1, longitude: 1}]";

    assertThat(adminRestClient.post("/inventory/import?" + query, YAML, document).status())
        .isEqualTo(400);
    assertThat(adminRestClient.get("/regions/wet").status()).isEqualTo(404);
  }

  @Test
  void importsSpreadsheetServerList() throws IOException, InterruptedException {
    String list =
        """
        Our servers;;;
        Server;Cluster;IP;User;Password
        ledger-1;Ledger;127.0.0.77;failover;secret
        """;
    AdminRestClient.Answer answer =
        adminRestClient.post(
            "/inventory/import?dry_run=true", "text/csv", "\uFEFF" + list.replace("\n", "\r\n"));

    assertThat(answer.status()).as(answer.response().body()).isEqualTo(400);
    assertThat(answer.response().body()).contains("\"region\"", "(line 3) is missing");
    String withRegion =
        list.replace("Password\n", "Password;Site\n").replace("secret", "secret;fsn1");
    answer = adminRestClient.post("/inventory/import?dry_run=true", "text/csv", withRegion);
    assertThat(answer.status()).as(answer.response().body()).isEqualTo(200);
    assertThat(answer.response().body())
        .contains("ledger/ledger-1", "Falkenstein")
        .doesNotContain("secret");
    assertThat(adminRestClient.get("/clusters/ledger").status()).isEqualTo(404);
  }

  @Test
  void unsupportedRequestsReturnProblemDetails() throws IOException, InterruptedException {
    assertThat(adminRestClient.get("/nothing").header("Content-Type"))
        .startsWith("application/problem+json");
    AdminRestClient.Answer other = adminRestClient.post("/regions", "text/plain", "x");
    assertThat(other.status()).isEqualTo(415);
    assertThat(other.json().path("detail").asText())
        .contains("application/json", "application/yaml", "text/csv");
    assertThat(adminRestClient.get("/events?cursor=999999999999").status()).isEqualTo(400);
    assertThat(adminRestClient.get("/audit?cursor=9999999999999999-1").status()).isEqualTo(400);
    assertThat(adminRestClient.send(adminRestClient.requestTo("/regions").DELETE()).status())
        .isEqualTo(405);
    assertThat(adminRestClient.post("/regions", JSON, "{").status()).isEqualTo(400);
    assertThat(adminRestClient.post("/regions", JSON, "").status()).isEqualTo(400);
    String oversized = "#".repeat((1 << 20) + 1);
    assertThat(adminRestClient.post("/inventory/import", YAML, oversized).status()).isEqualTo(413);
  }
}
