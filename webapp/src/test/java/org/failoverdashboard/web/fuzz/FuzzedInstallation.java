package org.failoverdashboard.web.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Set;
import org.failoverdashboard.embedded.DashboardServer;
import org.failoverdashboard.web.Programs;

/** Gives chance something of its own to change, and takes away what it made of it. */
final class FuzzedInstallation {
  private static final JsonMapper JSON = new JsonMapper();
  private static final String INVENTORY_JSON =
      """
      {"regions":[{"code":"fuzz-region","name":"Fuzz","latitude":1,"longitude":1}],
       "clusters":[{"name":"fuzz","paused":true,"nodes":[{"name":"fuzz-1","region":"fuzz-region",
         "role":"primary","host":"127.0.0.1","port":1,"user":"nobody","password":"fuzz"}]}]}
      """;

  private final HttpClient http = HttpClient.newHttpClient();
  private final URI baseUri;
  private final String adminAuth;
  private final Set<String> before = new HashSet<>();
  private String key = "";

  FuzzedInstallation(DashboardServer dashboardServer) {
    baseUri = dashboardServer.uri();
    adminAuth = Programs.basicAuth("admin", dashboardServer.adminPassword());
  }

  String openApi() throws IOException, InterruptedException {
    return send("GET", "/openapi/openapi.json", "").body();
  }

  /** The secret of a key that may do everything. */
  String prepare() throws IOException, InterruptedException {
    before.addAll(resourcePaths());
    HttpResponse<String> importResponse =
        send("POST", "/api/v1/inventory/import?dry_run=false&check=false", INVENTORY_JSON);
    assertThat(importResponse.statusCode()).as(importResponse.body()).isEqualTo(200);
    JsonNode createdKey =
        JSON.readTree(
            send("POST", "/api/v1/keys", "{\"name\":\"fuzzer\",\"grants\":[\"admin\"]}").body());
    key = createdKey.path("key").path("id").asText();
    return createdKey.path("secret").asText();
  }

  void cleanUp() throws IOException, InterruptedException {
    send("DELETE", "/api/v1/simulations", "");
    for (String path : resourcePaths()) {
      if (!before.contains(path)) {
        send("DELETE", path, "");
      }
    }
    send("DELETE", "/api/v1/keys/" + key, "");
  }

  /** Clusters before regions, which cannot go before them. */
  private Set<String> resourcePaths() throws IOException, InterruptedException {
    Set<String> names = new LinkedHashSet<>();
    collectPaths(names, "/api/v1/clusters", "name");
    collectPaths(names, "/api/v1/regions", "code");
    collectPaths(names, "/api/v1/people", "name");
    collectPaths(names, "/api/v1/keys", "id");
    return names;
  }

  private void collectPaths(Set<String> names, String list, String field)
      throws IOException, InterruptedException {
    for (JsonNode item :
        JSON.readTree(send("GET", list + "?limit=1000", "").body()).path("items")) {
      names.add(list + "/" + item.path(field).asText());
    }
  }

  private HttpResponse<String> send(String method, String path, String json)
      throws IOException, InterruptedException {
    return http.send(
        HttpRequest.newBuilder(baseUri.resolve(path))
            .header("Authorization", adminAuth)
            .header("Content-Type", "application/json")
            .header("If-Match", method.equals("DELETE") ? version(path) : "*")
            .method(
                method, json.isEmpty() ? BodyPublishers.noBody() : BodyPublishers.ofString(json))
            .build(),
        BodyHandlers.ofString());
  }

  private String version(String path) throws IOException, InterruptedException {
    return http.send(
            HttpRequest.newBuilder(baseUri.resolve(path))
                .header("Authorization", adminAuth)
                .build(),
            BodyHandlers.discarding())
        .headers()
        .firstValue("ETag")
        .orElse("*");
  }
}
