package org.failoverdashboard.web.access;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.failoverdashboard.embedded.DashboardServer;
import org.failoverdashboard.embedded.InstallationSecrets;
import org.failoverdashboard.lab.DashboardClient;
import org.failoverdashboard.web.Programs;
import org.failoverdashboard.web.system.RunningSystem;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests that the logs and the event journal contain no secrets. This covers the application's own
 * secrets and those that users and clients send, valid or not. It runs after all other tests and
 * checks their logs too.
 */
@Order(Integer.MAX_VALUE)
@Tag("access")
final class SecretsInLogsIT {
  private static final JsonMapper JSON = new JsonMapper();
  private static final String WRONG_PASSWORD = "wrong-secret-4711-guessed";
  private static final String NODE_PASSWORD = "node-secret-4712-stored";
  private static final String SECRET_AS_USERNAME = "name-secret-4713-mistyped";
  private static final String SECRET_IN_BROKEN_JSON = "broken-secret-4714-json";
  private static final String INVENTORY_JSON = Staff.inventoryJson("secretive", NODE_PASSWORD);

  private final Map<String, String> secrets = new HashMap<>();

  @Test
  void logsContainNoSecrets() throws Exception {
    RunningSystem system = RunningSystem.get();
    Path directory = Objects.requireNonNull(system.directory("logs-of-the-run").getParent());

    assertNoSecretsLogged(system.dashboard().program(), directory);
  }

  @Test
  void jsonLogsContainNoSecrets() throws Exception {
    RunningSystem system = RunningSystem.get();
    Path directory = system.directory("json");
    DashboardServer dashboardServer =
        DashboardServer.start(
            Programs.freshSettings(
                directory, Map.of("FAILOVER_LOG_FORMAT", "json", "FAILOVER_LOG_LEVEL", "INFO")),
            system.time());
    try {
      dashboardServer.awaitReady();
      assertNoSecretsLogged(dashboardServer, directory);
      assertThat(
              DashboardClient.of(dashboardServer)
                  .get("/api/v1/events?limit=1000")
                  .findValuesAsText("id"))
          .contains(loggedEvent(directory));
    } finally {
      dashboardServer.kill();
    }
  }

  private static String loggedEvent(Path directory) throws IOException {
    Path messages =
        new Logs(directory)
            .files().stream().filter(it -> it.endsWith("messages.log")).findFirst().orElseThrow();
    try (Stream<String> lines = Files.lines(messages)) {
      String line = lines.filter(it -> it.contains("ext_event")).findFirst().orElseThrow();
      return JSON.readTree(line).path("ext_event").asText();
    }
  }

  private void assertNoSecretsLogged(DashboardServer dashboardServer, Path directory)
      throws Exception {
    InstallationSecrets installationSecrets = InstallationSecrets.in(directory);
    secrets.put("the administrator's password", installationSecrets.adminPassword());
    secrets.put("the secret key", installationSecrets.secretKey());
    secrets.put("the control database's password", installationSecrets.controlPassword());
    secrets.put("that of the program's role", installationSecrets.passwordOf("failover"));
    secrets.put("that of the owner", installationSecrets.passwordOf("failover_owner"));
    secrets.put("Redis's password", installationSecrets.redisPassword());
    secrets.put("the password of metrics", dashboardServer.metricsPassword());
    secrets.put("a guess", WRONG_PASSWORD);
    secrets.put("a node's password", NODE_PASSWORD);
    secrets.put("a secret in the wrong field", SECRET_AS_USERNAME);
    secrets.put("a secret in a broken document", SECRET_IN_BROKEN_JSON);
    secrets.put("a user's password", Staff.PASSWORD);
    Staff staff = new Staff(dashboardServer);
    exerciseUsers(dashboardServer, staff);
    exerciseApiKeys(dashboardServer, staff.admin());
    exerciseNodes(staff.admin());

    Logs logs = new Logs(directory);
    assertThat(logs.files()).anyMatch(file -> file.endsWith("messages.log"));
    assertThat(logs.files()).anyMatch(file -> file.endsWith("liberty.log"));
    assertThat(logs.findSecrets(secrets)).isEmpty();
    assertThat(logs.findFilesWithTokens()).isEmpty();
  }

  private void exerciseUsers(DashboardServer dashboardServer, Staff staff) throws Exception {
    Visitor jane = staff.createUser("secret.jane", "viewer");
    Browser browser = new Browser(dashboardServer.uri());
    browser.signIn("secret.jane", WRONG_PASSWORD);
    browser.signIn(SECRET_AS_USERNAME, WRONG_PASSWORD);
    browser.signIn("secret.jane", Staff.PASSWORD);
    assertThat(browser.get("/api/v1/me").statusCode()).isEqualTo(200);
    secrets.put("an access token", browser.cookie(Browser.ACCESS_COOKIE));
    secrets.put("a refresh token", browser.cookie(Browser.REFRESH_COOKIE));
    browser.removeCookie(Browser.ACCESS_COOKIE);
    browser.get("/api/v1/me");
    secrets.put("the next refresh token", browser.cookie(Browser.REFRESH_COOKIE));
    jane.rest("POST", "/me/password", "{\"old_password\":\"%s\"}".formatted(WRONG_PASSWORD));
    jane.rest(
        "POST",
        "/me/password",
        "{\"old_password\":\"" + SECRET_IN_BROKEN_JSON + "\", \"password\": oh");
    Visitor.withPassword("secret.jane", WRONG_PASSWORD, dashboardServer.uri())
        .rest("GET", "/me", "");
    new Visitor("nobody", dashboardServer.uri(), "Bearer " + WRONG_PASSWORD).rest("GET", "/me", "");
  }

  private void exerciseApiKeys(DashboardServer dashboardServer, Visitor admin) throws Exception {
    JsonNode createdKey =
        JSON.readTree(
            admin
                .rest("POST", "/keys", "{\"name\":\"secret-key\",\"grants\":[\"viewer\"]}")
                .body());
    String id = createdKey.path("key").path("id").asText();
    String secret = createdKey.path("secret").asText();
    secrets.put("a key", secret.substring(secret.indexOf('.') + 1));
    new Visitor("key", dashboardServer.uri(), "Bearer " + secret).rest("GET", "/me", "");
    new Visitor("key", dashboardServer.uri(), "Bearer " + secret + WRONG_PASSWORD)
        .rest("GET", "/me", "");
    JsonNode rotatedKey = JSON.readTree(admin.rest("POST", "/keys/" + id + "/rotate", "{}").body());
    String newSecret = rotatedKey.path("secret").asText();
    secrets.put("another secret of that key", newSecret.substring(newSecret.indexOf('.') + 1));
    admin.rest("DELETE", "/keys/" + id, "");
  }

  private void exerciseNodes(Visitor admin) throws Exception {
    String path = "/inventory/import?dry_run=false&check=";
    admin.rest("POST", path + "true", INVENTORY_JSON);
    var importResponse = admin.rest("POST", path + "false", INVENTORY_JSON);
    assertThat(importResponse.statusCode()).as(importResponse.body()).isEqualTo(200);
    admin.rest("POST", path + "false", INVENTORY_JSON.replace("\"port\":1", "\"port\":oh"));
    for (String deletePath : new String[] {"/clusters/secretive", "/regions/secretive-region"}) {
      String version = admin.rest("GET", deletePath, "").headers().firstValue("ETag").orElse("*");
      assertThat(admin.delete(deletePath, version)).isEqualTo(204);
    }
  }
}
