package org.failoverdashboard.regions.domain;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.failoverdashboard.regions.api.edits.InventoryChange;
import org.failoverdashboard.regions.api.edits.InventoryChange.Action;

/**
 * The inventory before and after an edit that has not been written yet.
 *
 * @param paths the document path of each submitted object, by {@link #key}
 * @param root the path prefix to remove when a single object was submitted
 */
public record InventoryDraft(
    DeclaredInventory before, DeclaredInventory after, Map<String, String> paths, String root) {

  /**
   * A submitted node and its position in the form.
   *
   * @param path the field prefix, such as {@code nodes[1].}; may be empty
   */
  public record SubmittedNode(DeclaredCluster cluster, DeclaredNode node, String path) {}

  public InventoryDraft {
    paths = Map.copyOf(paths);
  }

  static String key(DeclaredRegion region) {
    return "region " + region.code();
  }

  static String key(DeclaredCluster cluster) {
    return "cluster " + cluster.name();
  }

  static String key(DeclaredCluster cluster, DeclaredNode node) {
    return nodeKey(cluster.name(), node.name());
  }

  private static String nodeKey(String cluster, String node) {
    return "node " + cluster + "/" + node;
  }

  /** Returns the field prefix of a node; empty if it was not submitted. */
  String pathOf(String cluster, String node) {
    String path = paths.get(nodeKey(cluster, node));
    return path == null ? "" : path.substring(root.length());
  }

  /** Returns the changes, plus the submitted objects that are unchanged. */
  public List<InventoryChange> changes() {
    return InventoryDiff.between(before, after).stream()
        .filter(change -> change.action() != Action.UNCHANGED || isSubmitted(change))
        .toList();
  }

  /** Returns the new or changed poolers and DNS names, by the field prefix of their cluster. */
  public Map<String, DeclaredRouting> changedRouting() {
    Map<String, DeclaredRouting> changedRoutings = new LinkedHashMap<>();
    for (DeclaredCluster cluster : after.clusters()) {
      String clusterPath = paths.get(key(cluster));
      if (clusterPath != null
          && clusterPath.startsWith(root)
          && before
              .cluster(cluster.name())
              .filter(it -> it.clients().equals(cluster.clients()))
              .isEmpty()) {
        changedRoutings.put(clusterPath.substring(root.length()), cluster.clients());
      }
    }
    return changedRoutings;
  }

  /** Whether the edit has any effect. */
  public boolean changesAnything() {
    return !before.equals(after);
  }

  private boolean isSubmitted(InventoryChange change) {
    return paths.containsKey(change.what().word() + " " + change.name());
  }

  /** Returns the submitted nodes that are new or have changed connection settings. */
  public List<SubmittedNode> changedConnections() {
    return after.clusters().stream()
        .flatMap(cluster ->
            cluster.nodes().stream().flatMap(node -> findSubmittedNode(cluster, node).stream()))
        .filter(this::hasNewConnection)
        .toList();
  }

  private Optional<SubmittedNode> findSubmittedNode(DeclaredCluster cluster, DeclaredNode node) {
    return Optional.ofNullable(paths.get(key(cluster, node)))
        .map(path -> new SubmittedNode(cluster, node, path.substring(root.length())));
  }

  private boolean hasNewConnection(SubmittedNode submittedNode) {
    Optional<DeclaredNode> oldNode =
        before.node(submittedNode.cluster().name(), submittedNode.node().name());
    return oldNode.map(node -> !node.hasSameConnection(submittedNode.node())).orElse(true);
  }

  /** Returns a copy with {@code mapper} applied to every resulting cluster. */
  public InventoryDraft mapClusters(UnaryOperator<DeclaredCluster> mapper) {
    List<DeclaredCluster> clusters = after.clusters().stream().map(mapper).toList();
    return new InventoryDraft(
        before, new DeclaredInventory(after.regions(), clusters), paths, root);
  }

  static Map<String, String> pathsOf(DeclaredInventory declared) {
    Map<String, String> paths = new HashMap<>();
    for (int i = 0; i < declared.regions().size(); i++) {
      paths.put(key(declared.regions().get(i)), "regions[" + i + "].");
    }
    for (int i = 0; i < declared.clusters().size(); i++) {
      DeclaredCluster cluster = declared.clusters().get(i);
      paths.put(key(cluster), "clusters[" + i + "].");
      for (int j = 0; j < cluster.nodes().size(); j++) {
        paths.put(key(cluster, cluster.nodes().get(j)), "clusters[" + i + "].nodes[" + j + "].");
      }
    }
    return paths;
  }
}
