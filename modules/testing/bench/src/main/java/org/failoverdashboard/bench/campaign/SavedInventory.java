package org.failoverdashboard.bench.campaign;

import static org.failoverdashboard.bench.campaign.EditRequest.name;
import static org.failoverdashboard.bench.campaign.EditRequest.nodes;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.failoverdashboard.launcher.LauncherException;

/**
 * A cluster's inventory as setup left it, and the requests that restore it.
 *
 * @param password of the monitoring role
 * @param hostAccess by node name. A deleted node loses it
 */
record SavedInventory(ObjectNode cluster, String password, Map<String, JsonNode> hostAccess) {
  static SavedInventory read(Installation installation, ClusterServers servers) {
    String path = "/api/v1/clusters/" + servers.shape().cluster();
    Map<String, JsonNode> hostAccess = new HashMap<>();
    for (Host node : servers.nodes()) {
      hostAccess.put(node.name(), get(installation, hostAccessPath(path, node.name())));
    }
    return new SavedInventory(get(installation, path), servers.monitoringPassword(), hostAccess);
  }

  private static ObjectNode get(Installation installation, String path) {
    if (installation.get(path) instanceof ObjectNode object) {
      return object;
    }
    throw new LauncherException("Cannot read " + path + ". See the logs of the instances.");
  }

  String path() {
    return "/api/v1/clusters/" + name(cluster);
  }

  /** Roles apply only to a new cluster, so it must name the node that accepts writes now. */
  EditRequest recreate(String primary) {
    ObjectNode document = cluster.deepCopy();
    nodes(document)
        .forEach(node ->
            EditRequest.withPassword(node, password)
                .put("role", name(node).equals(primary) ? "primary" : "standby"));
    return new EditRequest(
        name(cluster), "POST", "/api/v1/clusters?check=false", document.toString());
  }

  /**
   * Returns nothing if the cluster is as it was saved. Roles, a pause and maintenance keep their
   * current values, because operations change them too.
   *
   * @param wrongPasswords the names of the nodes whose password was replaced
   */
  Optional<EditRequest> restore(JsonNode current, Set<String> wrongPasswords) {
    ObjectNode document = cluster.deepCopy().put("paused", current.path("paused").asBoolean());
    for (ObjectNode node : nodes(document)) {
      JsonNode now = node(current, name(node));
      node.put("role", now.path("role").asText("standby"))
          .put("maintenance", now.path("maintenance").asBoolean());
      if (wrongPasswords.contains(name(node))
          || !List.of("host", "port").stream().allMatch(it -> node.path(it).equals(now.path(it)))) {
        EditRequest.withPassword(node, password);
      }
    }
    return document.equals(current)
        ? Optional.empty()
        : Optional.of(
            new EditRequest(name(cluster), "PUT", path() + "?check=false", document.toString()));
  }

  List<EditRequest> restoreHostAccess() {
    return hostAccess.entrySet().stream()
        .map(it ->
            new EditRequest(
                it.getKey(), "PUT", hostAccessPath(path(), it.getKey()), it.getValue().toString()))
        .toList();
  }

  static JsonNode node(JsonNode cluster, String name) {
    return cluster
        .path("nodes")
        .valueStream()
        .filter(node -> name(node).equals(name))
        .findFirst()
        .orElse(MissingNode.getInstance());
  }

  private static String hostAccessPath(String clusterPath, String node) {
    return clusterPath + "/nodes/" + node + "/host-access";
  }
}
