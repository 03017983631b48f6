package org.failoverdashboard.client.setup;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * Whether each running instance can log in to the nodes, according to its own probes.
 *
 * @param failures one sentence for each instance and node
 * @param unverified the instances whose probes are unknown
 */
public record InstanceLogins(List<String> failures, List<String> unverified) {
  /**
   * @param nodes the nodes that are known to run
   */
  public static InstanceLogins of(JsonNode instances, String cluster, List<String> nodes) {
    List<String> failures = new ArrayList<>();
    List<String> unverified = new ArrayList<>();
    for (JsonNode instance : running(instances)) {
      String name = instance.path("name").asText();
      JsonNode view =
          instance
              .path("sees")
              .valueStream()
              .filter(it -> it.path("cluster").asText().equals(cluster))
              .findFirst()
              .orElse(MissingNode.getInstance());
      if (view.path("unusable").isEmpty()
          && view.path("diagnosis").asText("UNKNOWN").equals("UNKNOWN")) {
        unverified.add(name);
      }
      for (JsonNode failure : view.path("unusable")) {
        String node = failure.path("node").asText();
        String kind = failure.path("kind").asText().toLowerCase(Locale.ROOT).replace('_', ' ');
        if (nodes.contains(node)) {
          failures.add(
              "The instance %s cannot log in to %s (%s). %s"
                  .formatted(
                      name,
                      node,
                      kind,
                      kind.equals("authentication")
                          ? "Run setup again with the addresses of all instances in --dashboard-addresses."
                          : "Check its network and its log."));
        }
      }
    }
    return new InstanceLogins(failures, unverified);
  }

  static List<JsonNode> running(JsonNode instances) {
    return instances.valueStream().filter(it -> !it.path("lost").asBoolean()).toList();
  }

  public boolean allPassed() {
    return failures.isEmpty() && unverified.isEmpty();
  }
}
