package org.failoverdashboard.web.access;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.net.http.HttpResponse;
import java.util.concurrent.TimeUnit;
import org.failoverdashboard.embedded.DashboardServer;
import org.failoverdashboard.web.system.RunningSystem;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The keys of programs at the running program. */
@Tag("access")
final class KeysIT {
  private static final JsonMapper JSON = new JsonMapper();

  private final DashboardServer dashboardServer = RunningSystem.get().dashboard().program();
  private final Visitor admin = new Staff(dashboardServer).admin();
  private String id = "";
  private String secret = "";

  @BeforeEach
  void createKey() throws Exception {
    JsonNode createdKey =
        JSON.readTree(
            admin
                .rest(
                    "POST",
                    "/keys",
                    "{\"name\":\"pipeline\",\"grants\":[\"viewer\",\"operator:orders\"],"
                        + "\"expires_in_days\":1}")
                .body());
    id = createdKey.path("key").path("id").asText();
    secret = createdKey.path("secret").asText();
    assertThat(secret).startsWith("fdk_");
  }

  @AfterEach
  void deleteKey() throws Exception {
    admin.rest("DELETE", "/keys/" + id, "");
  }

  @Test
  void apiKeyHasOnlyItsGrantedPermissions() throws Exception {
    Visitor pipeline = visitorWithKey(secret);

    assertThat(pipeline.rest("GET", "/me", "").body())
        .contains("\"kind\":\"key\"", "\"name\":\"pipeline\"");
    assertThat(status(pipeline, "GET", "/status")).isEqualTo(200);
    assertThat(status(pipeline, "POST", "/clusters/orders/pause")).isEqualTo(400);
    assertThat(status(pipeline, "POST", "/clusters/catalog/pause")).isEqualTo(403);
    assertThat(status(pipeline, "GET", "/keys")).isEqualTo(403);
    assertThat(pipeline.rest("POST", "/me/password", "{}").statusCode()).isEqualTo(400);
  }

  @Test
  void apiKeyListShowsOnlyTheSecretPrefix() throws Exception {
    String keyList = admin.rest("GET", "/keys", "").body();
    String events = admin.rest("GET", "/events?stream=access&limit=200", "").body();

    assertThat(keyList).contains(secret.substring(0, secret.indexOf('.'))).doesNotContain(secret);
    assertThat(events).doesNotContain(secret);
    assertThat(keyList).doesNotContain("hash");
  }

  @Test
  void rotationReplacesTheSecret() throws Exception {
    HttpResponse<String> rotation =
        admin.rest("POST", "/keys/" + id + "/rotate", "{\"overlap_minutes\":10}");
    String second = JSON.readTree(rotation.body()).path("secret").asText();
    assertThat(status(visitorWithKey(secret), "GET", "/me")).isEqualTo(200);
    assertThat(status(visitorWithKey(second), "GET", "/me")).isEqualTo(200);

    admin.rest("POST", "/keys/" + id + "/rotate", "{}");

    assertThat(status(visitorWithKey(secret), "GET", "/me")).isEqualTo(401);
    assertThat(status(visitorWithKey(second), "GET", "/me")).isEqualTo(401);
  }

  @Test
  void webSocketClosesWhenItsSecretIsRevoked() throws Exception {
    Visitor.Listening listening = visitorWithKey(secret).listen();
    assertThat(listening.first().get(20, TimeUnit.SECONDS)).contains("snapshot");
    HttpResponse<String> rotation =
        admin.rest("POST", "/keys/" + id + "/rotate", "{\"overlap_minutes\":10}");
    Visitor.Listening second =
        visitorWithKey(JSON.readTree(rotation.body()).path("secret").asText()).listen();
    assertThat(second.first().get(20, TimeUnit.SECONDS)).contains("snapshot");

    admin.rest("POST", "/keys/" + id + "/rotate", "{\"overlap_minutes\":10}");

    assertThat(listening.closed().get(5, TimeUnit.SECONDS)).isEqualTo(1008);
    assertThat(second.closed()).isNotDone();
  }

  @Test
  void revokedKeyIsRejected() throws Exception {
    assertThat(admin.rest("DELETE", "/keys/" + id, "").statusCode()).isEqualTo(204);

    assertThat(status(visitorWithKey(secret), "GET", "/me")).isEqualTo(401);
    assertThat(admin.rest("DELETE", "/keys/" + id, "").statusCode()).isEqualTo(404);
  }

  @Test
  void reportsAllKeyValidationErrors() throws Exception {
    HttpResponse<String> response =
        admin.rest(
            "POST",
            "/keys",
            "{\"name\":\"Not One\",\"grants\":[\"boss\"],\"expires_in_days\":1000}");

    assertThat(response.statusCode()).isEqualTo(400);
    assertThat(response.body()).contains("\"name\"", "\"grants[0]\"", "\"expires_in_days\"");
    assertThat(status(admin, "DELETE", "/keys/nonsense")).isEqualTo(400);
  }

  private Visitor visitorWithKey(String key) {
    return new Visitor("key", dashboardServer.uri(), "Bearer " + key);
  }

  private static int status(Visitor visitor, String method, String path) throws Exception {
    return visitor.rest(method, path, "{}").statusCode();
  }
}
