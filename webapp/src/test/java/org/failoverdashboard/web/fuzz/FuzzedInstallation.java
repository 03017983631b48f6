package org.failoverdashboard.web.fuzz;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Set;
import org.failoverdashboard.embedded.DashboardServer;
import org.failoverdashboard.lab.DashboardClient;

/** Creates objects for the fuzzer to change, and removes what the fuzzer leaves behind. */
final class FuzzedInstallation {
  private static final String INVENTORY_JSON =
      """
      {"regions":[{"code":"fuzz-region","name":"Fuzz","latitude":1,"longitude":1}],
       "clusters":[{"name":"fuzz","paused":true,"nodes":[{"name":"fuzz-1","region":"fuzz-region",
         "role":"primary","host":"127.0.0.1","port":1,"user":"nobody","password":"fuzz"}]}]}
      """;

  private final DashboardClient client;
  private final Set<String> before = new HashSet<>();
  private String key = "";

  FuzzedInstallation(DashboardServer dashboardServer) {
    client = DashboardClient.of(dashboardServer);
  }

  String openApi() {
    return client.get("/openapi/openapi.json").toString();
  }

  /** The secret of a key that may do everything. */
  String prepare() {
    before.addAll(resourcePaths());
    client.postYaml("/api/v1/inventory/import?dry_run=false&check=false", INVENTORY_JSON);
    JsonNode createdKey =
        client.send("POST", "/api/v1/keys", "{\"name\":\"fuzzer\",\"grants\":[\"admin\"]}").body();
    key = createdKey.path("key").path("id").asText();
    return createdKey.path("secret").asText();
  }

  void cleanUp() {
    delete("/api/v1/simulations");
    for (String path : resourcePaths()) {
      if (!before.contains(path)) {
        delete(path);
      }
    }
    delete("/api/v1/keys/" + key);
  }

  /** Clusters before regions, which cannot go before them. */
  private Set<String> resourcePaths() {
    Set<String> names = new LinkedHashSet<>();
    collectPaths(names, "/api/v1/clusters", "name");
    collectPaths(names, "/api/v1/regions", "code");
    collectPaths(names, "/api/v1/users", "name");
    collectPaths(names, "/api/v1/keys", "id");
    return names;
  }

  private void collectPaths(Set<String> names, String list, String field) {
    for (JsonNode item : client.find(list + "?limit=1000").path("items")) {
      names.add(list + "/" + item.path(field).asText());
    }
  }

  private void delete(String path) {
    String version = client.send("GET", path, "").version();
    client.sendIfMatch("DELETE", path, version.isEmpty() ? "*" : version, "");
  }
}
