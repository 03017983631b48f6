package org.failoverdashboard.web.releases;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Map;
import org.failoverdashboard.embedded.BinaryCache;
import org.failoverdashboard.embedded.Program;
import org.failoverdashboard.lab.ProgramClient;
import org.failoverdashboard.lab.fixture.Directories;
import org.failoverdashboard.regions.api.time.SystemTime;
import org.failoverdashboard.web.Programs;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.tukaani.xz.XZInputStream;

/**
 * The data directory that release 87f18fa left, opened by this one; {@code
 * db-migrations/src/test/releases} holds what that release stored and offered.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class EarlierReleaseIT {
  private static final JsonMapper JSON = new JsonMapper();
  private static final Path RELEASE =
      Programs.REPOSITORY.resolve("db-migrations/src/test/releases/87f18fa");

  private Path directory;
  private Program program;
  private ProgramClient client;
  private JsonNode expected;

  @BeforeAll
  void open() throws IOException {
    directory = Directories.passable("failover-earlier");
    unpack(RELEASE.resolve("data.tar.xz"), directory);
    expected = JSON.readTree(RELEASE.resolve("expected.json").toFile());
    program =
        Program.start(
            Programs.keepingData(
                directory.resolve("data"), Map.of("FAILOVER_ADMIN_PASSWORD", "compat-admin-7431")),
            new SystemTime());
    program.awaitReady();
    client = ProgramClient.of(program);
  }

  @AfterAll
  void end() throws IOException {
    if (program != null) {
      program.kill();
    }
    BinaryCache.deleteTree(directory);
  }

  @Test
  void itsIncidentsAreToldAsTheyWere() {
    JsonNode incidents = client.get("/api/v1/incidents?limit=100").path("items");

    for (JsonNode incident : expected.path("incidents")) {
      JsonNode told = withId(incidents, incident.path("id"));
      incident
          .properties()
          .forEach(field ->
              assertThat(told.path(field.getKey()))
                  .as(incident.path("id").asText() + " " + field.getKey())
                  .isEqualTo(field.getValue()));
    }
  }

  @Test
  void itsEventsAreThereWithEveryField() {
    JsonNode last = expected.path("last_event");
    JsonNode events = client.get("/api/v1/events?limit=200").path("items");

    assertThat(
            events
                .valueStream()
                .filter(event -> event.path("position").asLong() <= last.path("position").asLong()))
        .hasSize(expected.path("events").asInt());
    JsonNode told = withId(events, last.path("id"));
    last.properties()
        .forEach(field ->
            assertThat(told.path(field.getKey())).as(field.getKey()).isEqualTo(field.getValue()));
  }

  @Test
  void itsPeopleAndKeysSignIn() throws Exception {
    JsonNode people = client.get("/api/v1/people").path("items");
    JsonNode key = expected.path("keys").path("items").get(0);
    boolean valid = Instant.parse(key.path("expires_at").asText()).isAfter(Instant.now());

    assertThat(people.valueStream().map(person -> person.path("name").asText()))
        .containsExactlyInAnyOrderElementsOf(
            expected.path("people").valueStream().map(JsonNode::asText).toList());
    assertThat(withKey(expected.path("key_secret").asText())).isEqualTo(valid ? 200 : 401);
  }

  @Test
  void itsInventoryDocumentChangesNothing() throws IOException {
    JsonNode difference =
        client.postYaml(
            "/api/v1/inventory/import?dry_run=true&prune=true",
            Files.readString(RELEASE.resolve("inventory.yaml")));

    assertThat(difference.findValuesAsText("action")).isNotEmpty().containsOnly("unchanged");
  }

  @Test
  void whatItOfferedIsOffered() throws IOException {
    JsonNode earlier = JSON.readTree(RELEASE.resolve("openapi.json").toFile());

    assertThat(Offered.goneFrom(earlier, client.get("/openapi?format=JSON"))).isEmpty();
  }

  /** Otherwise the comparison could be of two documents without a word in common. */
  @Test
  void whatWouldBeMissedIsNoticed() throws IOException {
    JsonNode earlier = JSON.readTree(RELEASE.resolve("openapi.json").toFile());
    String less =
        earlier
            .toString()
            .replace("\"dry_run\"", "\"dry\"")
            .replace("/api/v1/storm-brake\"", "/api/v1/brake\"");

    assertThat(Offered.goneFrom(earlier, JSON.readTree(less)))
        .contains("get /api/v1/storm-brake is gone")
        .anyMatch(sentence -> sentence.contains("parameter query dry_run is gone"));
  }

  private int withKey(String secret) throws IOException, InterruptedException {
    URI address = program.uri().resolve("/api/v1/clusters");
    try (HttpClient http = HttpClient.newHttpClient()) {
      return http.send(
              HttpRequest.newBuilder(address).header("Authorization", "Bearer " + secret).build(),
              HttpResponse.BodyHandlers.discarding())
          .statusCode();
    }
  }

  private static JsonNode withId(JsonNode items, JsonNode id) {
    return items
        .valueStream()
        .filter(item -> item.path("id").equals(id))
        .findFirst()
        .orElseThrow(() -> new AssertionError(id + " is missing"));
  }

  /** By the machine's tar, which keeps the modes that PostgreSQL insists on. */
  private static void unpack(Path archive, Path target) throws IOException {
    Process tar =
        new ProcessBuilder("tar", "-x", "-C", target.toString()).redirectErrorStream(true).start();
    try (InputStream file = new XZInputStream(Files.newInputStream(archive));
        OutputStream into = tar.getOutputStream()) {
      file.transferTo(into);
    }
    assertThat(tar.onExit().join().exitValue()).isZero();
  }
}
