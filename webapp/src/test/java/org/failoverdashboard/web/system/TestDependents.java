package org.failoverdashboard.web.system;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.stream.Stream;
import org.failoverdashboard.fixtures.Eventually;
import org.failoverdashboard.lab.DashboardClient;

/** Reads and dismisses the dependents of a cluster. */
public final class TestDependents {

  private TestDependents() {}

  public static Stream<JsonNode> list(DashboardClient client, String cluster) {
    return client.get("/api/v1/clusters/" + cluster + "/dependents").path("items").valueStream();
  }

  /**
   * Waits until a stopped load balancer counts as lost, because its last polls would list it again.
   */
  public static void dismissStopped(DashboardClient client, String cluster) {
    Eventually.holds(
        "no load balancer is active",
        () ->
            list(client, cluster)
                .noneMatch(it ->
                    it.path("kind").asText().equals("LOAD_BALANCER")
                        && !it.path("status").asText().matches("LOST|NEW")));
    list(client, cluster)
        .filter(it -> !it.path("kind").asText().equals("APPLICATION"))
        .forEach(it ->
            client.send(
                "POST",
                "/api/v1/clusters/%s/dependents/%s/dismiss"
                    .formatted(cluster, it.path("id").asText()),
                "{\"reason\": \"the test has ended\"}"));
  }
}
