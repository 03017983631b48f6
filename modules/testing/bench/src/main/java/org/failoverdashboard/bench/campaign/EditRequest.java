package org.failoverdashboard.bench.campaign;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import org.failoverdashboard.bench.campaign.EditPlan.PlannedEdit;

/**
 * The REST request for an edit.
 *
 * @param target the node that it concerns, or else the cluster
 */
record EditRequest(String target, String method, String path, String body) {
  private static final String IMPORT = "/api/v1/inventory/import";
  private static final int UNUSED_PORT = 5439;

  /**
   * What an operator knows when writing the request.
   *
   * @param cluster as the product returns it now
   * @param staleCluster as it returned it before the first round
   * @param otherClusters those that a pruning import must keep
   * @param actor the node that has reached the step, or empty
   */
  record Facts(
      ObjectNode cluster,
      ObjectNode staleCluster,
      List<JsonNode> otherClusters,
      String password,
      String actor) {}

  static EditRequest of(PlannedEdit edit, Facts facts) {
    ObjectNode cluster = facts.cluster().deepCopy();
    String name = name(cluster);
    String path = "/api/v1/clusters/" + name;
    List<ObjectNode> nodes = nodes(cluster);
    ObjectNode primary = nodes.stream().filter(EditRequest::isPrimary).findFirst().orElseThrow();
    List<ObjectNode> standbys = nodes.stream().filter(it -> !isPrimary(it)).toList();
    // An earlier edit may have deleted every standby.
    ObjectNode standby = standbys.isEmpty() ? primary : choose(standbys, edit, facts);
    ObjectNode node = edit.choice() % 3 == 0 ? primary : standby;
    String nodePath = path + "/nodes/" + name(node);
    String check = edit.choice() < 30 ? "" : "?check=false";
    String password = facts.password();
    return switch (edit.kind()) {
      case ADD_NODE_AGAIN -> {
        String original = name(node);
        withPassword(node, password)
            .put("name", original + "-again")
            .put("role", "standby")
            .put("host", hostName(node));
        yield new EditRequest(original, "POST", path + "/nodes", node.toString());
      }
      case USE_HOST_NAME -> {
        node.put("replication_host", node.path("replication_host").asText(host(node)));
        yield put(node, nodePath, withPassword(node, password).put("host", hostName(node)));
      }
      case IMPORT_STALE_EXPORT -> importing(cluster, "", List.of(facts.staleCluster()));
      case IMPORT_WITHOUT_POLICY -> importing(cluster, "", List.of(cluster.without("policy")));
      case PARTIAL_POLICY -> put(cluster, path + "/policy", object().put("cool_down_ms", 0));
      case NEVER_PROMOTE_NODE -> put(node, nodePath, node.put("promotion", "never"));
      case NEVER_PROMOTE_STANDBYS -> {
        standbys.forEach(it -> it.put("promotion", "never"));
        yield put(cluster, path, cluster);
      }
      case MOVE_NODE -> {
        int region = Integer.parseInt(node.path("region").asText().substring("region".length()));
        int other = (region + edit.choice() / 30) % 3 + 1;
        yield put(node, nodePath, node.put("region", "region" + other));
      }
      case DELETE_NODE -> new EditRequest(name(node), "DELETE", nodePath, "");
      case DELETE_STANDBYS -> {
        cluster.putArray("nodes").add(primary);
        yield put(cluster, path, cluster);
      }
      case PRUNE_STANDBY -> {
        cluster.withArrayProperty("nodes").removeIf(standby::equals);
        ArrayNode all = cluster.arrayNode().add(cluster).addAll(facts.otherClusters());
        yield importing(standby, "?prune=true", all.valueStream().toList());
      }
      case RENAME_STANDBY -> {
        String original = name(standby);
        rename(standby, password);
        yield new EditRequest(original, "PUT", path, cluster.toString());
      }
      case RENAME_STANDBYS -> {
        standbys.forEach(it -> rename(it, password));
        yield put(cluster, path, cluster);
      }
      case DELETE_CLUSTER -> new EditRequest(name, "DELETE", path, "");
      case EXCHANGE_ADDRESSES -> {
        String primaryHost = host(primary);
        withPassword(primary, password).put("host", host(standby)).remove("replication_host");
        withPassword(standby, password).put("host", primaryHost).remove("replication_host");
        yield put(standby, path, cluster);
      }
      case WRONG_PORT -> {
        withPassword(node, password).put("port", UNUSED_PORT).remove("replication_port");
        yield importing(node, check, List.of(cluster));
      }
      case WRONG_PASSWORD -> put(node, nodePath + check, withPassword(node, "wrong"));
      case MAINTENANCE -> maintenance(path, name(node), true);
      case PAUSE -> new EditRequest(name, "POST", path + "/pause", reason().toString());
      case UNDO -> throw new IllegalArgumentException("An undo cannot be planned.");
    };
  }

  static EditRequest maintenance(String clusterPath, String node, boolean on) {
    return new EditRequest(
        node,
        "POST",
        clusterPath + "/nodes/" + node + "/maintenance",
        reason().put("on", on).toString());
  }

  /** Prefers the actor, because the running operation depends on it. */
  private static ObjectNode choose(List<ObjectNode> standbys, PlannedEdit edit, Facts facts) {
    return standbys.stream()
        .filter(it -> edit.choice() % 2 == 0 && name(it).equals(facts.actor()))
        .findFirst()
        .orElse(standbys.get(edit.choice() / 6 % standbys.size()));
  }

  private static EditRequest put(JsonNode target, String path, JsonNode body) {
    return new EditRequest(name(target), "PUT", path, body.toString());
  }

  private static EditRequest importing(JsonNode target, String query, List<JsonNode> clusters) {
    ObjectNode document = object();
    document.putArray("clusters").addAll(clusters);
    return new EditRequest(name(target), "POST", IMPORT + query, document.toString());
  }

  private static void rename(ObjectNode node, String password) {
    withPassword(node, password).put("name", name(node) + "-renamed");
  }

  /** {@code campaign.sh} gives each address this name. */
  private static String hostName(JsonNode node) {
    return host(node).replaceFirst("^10\\.0\\.(\\d+)\\.(\\d+)$", "db-$1-$2");
  }

  static ObjectNode withPassword(ObjectNode node, String password) {
    node.remove("password_stored");
    return node.put("password", password);
  }

  static List<ObjectNode> nodes(JsonNode cluster) {
    return cluster.path("nodes").valueStream().map(ObjectNode.class::cast).toList();
  }

  static String name(JsonNode object) {
    return object.path("name").asText();
  }

  static ObjectNode reason() {
    return object().put("reason", "fault campaign");
  }

  private static String host(JsonNode node) {
    return node.path("host").asText();
  }

  private static boolean isPrimary(JsonNode node) {
    return node.path("role").asText().equals("primary");
  }

  private static ObjectNode object() {
    return JsonNodeFactory.instance.objectNode();
  }
}
