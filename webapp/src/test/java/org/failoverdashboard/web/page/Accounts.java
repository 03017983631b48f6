package org.failoverdashboard.web.page;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.failoverdashboard.web.access.Visitor;
import org.failoverdashboard.web.system.RunningSystem;

/** Creates users and API keys for a browser test, and deletes them afterwards. */
final class Accounts {
  private static final String TEMPORARY_PASSWORD = "set by the administrator 1";
  private static final String PASSWORD = "chosen by the user 2";

  private final RunningSystem system = RunningSystem.get();
  private final URI uri = system.dashboard().program().uri();
  private final List<String> paths = new ArrayList<>();

  Visitor createUser(String name, String... grants) throws IOException, InterruptedException {
    create(
        "/api/v1/users",
        "{\"name\": \"%s\", \"password\": \"%s\", \"grants\": %s}"
            .formatted(name, TEMPORARY_PASSWORD, toJson(grants)));
    paths.add("/api/v1/users/" + name);
    String change =
        "{\"old_password\": \"%s\", \"password\": \"%s\"}".formatted(TEMPORARY_PASSWORD, PASSWORD);
    Visitor newUser = Visitor.withPassword(name, TEMPORARY_PASSWORD, uri);
    assertThat(newUser.rest("POST", "/me/password", change).statusCode()).isEqualTo(204);
    return Visitor.withPassword(name, PASSWORD, uri);
  }

  Visitor createKey(String name, String... grants) {
    JsonNode created =
        create(
            "/api/v1/keys", "{\"name\": \"%s\", \"grants\": %s}".formatted(name, toJson(grants)));
    paths.add("/api/v1/keys/" + created.at("/key/id").asText());
    return new Visitor(name, uri, "Bearer " + created.path("secret").asText());
  }

  static void signIn(DashboardBrowser browser, String name) {
    browser.open("/login.xhtml").submitCredentials(name, PASSWORD);
    browser.awaitLive();
  }

  void deleteAll() {
    paths.forEach(path -> system.dashboard().client().send("DELETE", path, ""));
  }

  private JsonNode create(String path, String json) {
    var answer = system.dashboard().client().send("POST", path, json);
    assertThat(answer.status()).as(answer.body().toString()).isEqualTo(201);
    return answer.body();
  }

  private static String toJson(String... grants) {
    return Stream.of(grants).map(it -> '"' + it + '"').collect(Collectors.joining(",", "[", "]"));
  }
}
