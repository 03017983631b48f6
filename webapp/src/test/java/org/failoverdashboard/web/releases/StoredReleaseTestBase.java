package org.failoverdashboard.web.releases;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.failoverdashboard.common.time.SystemTime;
import org.failoverdashboard.embedded.BinaryCache;
import org.failoverdashboard.embedded.DashboardServer;
import org.failoverdashboard.fixtures.PostgresInstallations;
import org.failoverdashboard.fixtures.TempDirectories;
import org.failoverdashboard.lab.DashboardClient;
import org.failoverdashboard.web.Programs;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.Parameter;

/** Starts this release on the data directory of an earlier release. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class StoredReleaseTestBase {
  @Parameter private ReleaseFixture release;
  private Path directory;
  private DashboardServer dashboardServer;
  private DashboardClient client;
  private JsonNode expected;

  @BeforeParameterizedClassInvocation
  void open(ReleaseFixture release) throws IOException {
    directory = TempDirectories.passable("failover-earlier");
    PostgresInstallations.extractTarXz(
        Files.newInputStream(release.file("data.tar.xz")), directory);
    expected = release.json("expected.json");
    dashboardServer =
        DashboardServer.start(
            Programs.settingsKeepingData(
                directory.resolve("data"), Map.of("FAILOVER_ADMIN_PASSWORD", "compat-admin-7431")),
            new SystemTime());
    dashboardServer.awaitReady();
    client = DashboardClient.of(dashboardServer);
  }

  @AfterParameterizedClassInvocation
  void end() throws IOException {
    if (dashboardServer != null) {
      dashboardServer.kill();
    }
    BinaryCache.deleteTree(directory);
  }

  @Test
  void upgradeKeepsIncidents() {
    JsonNode incidents = client.get("/api/v1/incidents?limit=100").path("items");

    for (JsonNode incident : expected.path("incidents")) {
      JsonNode actual = findById(incidents, incident.path("id"));
      incident
          .properties()
          .forEach(field ->
              assertThat(actual.path(field.getKey()))
                  .as(incident.path("id").asText() + " " + field.getKey())
                  .isEqualTo(field.getValue()));
    }
  }

  @Test
  void upgradeKeepsEventsWithEveryField() {
    JsonNode last = expected.path("last_event");
    JsonNode events = client.get("/api/v1/events?limit=200").path("items");

    assertThat(
            events
                .valueStream()
                .filter(event -> event.path("position").asLong() <= last.path("position").asLong()))
        .hasSize(expected.path("events").asInt());
    JsonNode actual = findById(events, last.path("id"));
    last.properties()
        .forEach(field ->
            assertThat(actual.path(field.getKey())).as(field.getKey()).isEqualTo(field.getValue()));
  }

  @Test
  void upgradeKeepsUsersAndApiKeys() throws Exception {
    JsonNode users = client.get("/api/v1/users").path("items");
    String secret = expected.path("key_secret").asText();
    JsonNode key =
        client
            .get("/api/v1/keys")
            .path("items")
            .valueStream()
            .filter(item -> secret.startsWith(item.path("prefix").asText()))
            .findFirst()
            .orElseThrow();
    expected
        .at("/keys/items")
        .forEach(storedKey -> assertSameFields(key, storedKey, "id", "grants", "expires_at"));
    boolean valid = Instant.parse(key.path("expires_at").asText()).isAfter(Instant.now());

    assertThat(users.valueStream().map(user -> user.path("name").asText()))
        .containsExactlyInAnyOrderElementsOf(
            expected.path("people").valueStream().map(JsonNode::asText).toList());
    assertThat(status("clusters", secret)).isEqualTo(valid ? 200 : 401);
  }

  @Test
  void importingTheExportedInventoryChangesNothing() throws IOException {
    JsonNode difference =
        client.postYaml(
            "/api/v1/inventory/import?dry_run=true&prune=true",
            Files.readString(release.file("inventory.yaml")));

    assertThat(difference.findValuesAsText("action")).isNotEmpty().containsOnly("unchanged");
  }

  /** A setting that the release did not have must get the value that keeps its behavior. */
  @Test
  void upgradeKeepsPolicyValuesOfStoredClusters() {
    JsonNode policy = client.get("/api/v1/clusters/legacy/policy");

    Map.of(
            "profile",
            "fastest",
            "shutdown_grace_ms",
            "0",
            "data_loss_delay_ms",
            "0",
            "preserve_logical_slots",
            "false",
            "wal_retention_bytes",
            "0",
            "evacuate_after_ms",
            "0")
        .forEach((setting, earlierBehavior) ->
            assertThat(policy.required(setting).asText())
                .as(setting)
                .isEqualTo(expected.path("policy").path(setting).asText(earlierBehavior)));
  }

  /** The first fixture lists no policy, scheduled switchovers or channels. */
  @Test
  void upgradeKeepsConfiguration() {
    assertThat(client.get("/api/v1/clusters/legacy").path("paused").asBoolean()).isTrue();
    assertThat(expected.path("policy").properties())
        .isSubsetOf(client.get("/api/v1/clusters/legacy/policy").properties());
    for (JsonNode switchover : expected.at("/appointments/items")) {
      // Its state is not compared: it is cancelled once its time has passed.
      assertSameFields(
          client.get(
              "/api/v1/clusters/legacy/scheduled-switchovers/" + switchover.path("id").asText()),
          switchover,
          "target",
          "reason",
          "ordered_by",
          "ordered_at",
          "begins_at",
          "ends_at");
    }
    for (JsonNode channel : expected.at("/channels/items")) {
      assertThat(client.get("/api/v1/alerting/channels").path("items"))
          .anySatisfy(
              actual -> assertSameFields(actual, channel, "name", "type", "shown", "created_at"));
    }
  }

  @Test
  void apiHasNoBreakingChangesSinceEarlierRelease() throws IOException {
    assertThat(
            OpenApiDiff.breakingChanges(release.promisedApi(), client.get("/openapi?format=JSON")))
        .isEmpty();
  }

  @Test
  void newKeyHasOnlyItsPermissions() throws Exception {
    String viewerKey =
        client
            .send("POST", "/api/v1/keys", "{\"name\":\"reader\",\"grants\":[\"viewer\"]}")
            .body()
            .path("secret")
            .asText();

    assertThat(client.get("/api/v1/users?limit=1").path("items")).hasSize(1);
    assertThat(client.send("POST", "/api/v1/users/lena/sign-out", "").status()).isBetween(200, 204);
    for (String path : List.of("instances", "circuit-breaker", "scheduled-switchovers")) {
      assertThat(status(path, viewerKey)).as(path).isEqualTo(200);
    }
    for (String path : List.of("users", "clusters/legacy/nodes/legacy-a/privileges")) {
      assertThat(status(path, viewerKey)).as(path).isEqualTo(403);
    }
    assertThat(status("users", "invalid")).isEqualTo(401);
  }

  private static void assertSameFields(JsonNode actual, JsonNode stored, String... fields) {
    for (String field : fields) {
      assertThat(actual.path(field)).as(field).isEqualTo(stored.required(field));
    }
  }

  private int status(String path, String secret) throws IOException, InterruptedException {
    URI address = dashboardServer.uri().resolve("/api/v1/" + path);
    try (HttpClient http = HttpClient.newHttpClient()) {
      return http.send(
              HttpRequest.newBuilder(address).header("Authorization", "Bearer " + secret).build(),
              HttpResponse.BodyHandlers.discarding())
          .statusCode();
    }
  }

  private static JsonNode findById(JsonNode items, JsonNode id) {
    return items
        .valueStream()
        .filter(item -> item.path("id").equals(id))
        .findFirst()
        .orElseThrow(() -> new AssertionError(id + " is missing"));
  }
}
