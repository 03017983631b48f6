package org.failoverdashboard.regions.domain;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.failoverdashboard.regions.api.edits.InventoryForm;

/** A validated full or partial inventory definition with defaults applied. */
public record DeclaredInventory(List<DeclaredRegion> regions, List<DeclaredCluster> clusters) {
  public DeclaredInventory {
    regions = List.copyOf(regions);
    // An edit of a region's domain thereby changes its clusters, and passes the same checks.
    Map<String, String> domains = new HashMap<>();
    regions.forEach(it -> domains.put(it.code(), it.failureDomain()));
    clusters =
        clusters.stream()
            .map(cluster ->
                cluster.withNodes(
                    cluster.nodes().stream()
                        .map(it ->
                            it.inDomain(domains.getOrDefault(it.region(), it.failureDomain())))
                        .toList()))
            .toList();
  }

  public Optional<DeclaredRegion> region(String code) {
    return regions.stream().filter(region -> region.code().equals(code)).findFirst();
  }

  public Optional<DeclaredCluster> cluster(String name) {
    return clusters.stream().filter(cluster -> cluster.name().equals(name)).findFirst();
  }

  Optional<DeclaredNode> node(String cluster, String name) {
    return cluster(cluster).flatMap(it -> it.node(name));
  }

  public InventoryForm toForm() {
    return new InventoryForm(
        regions.stream().map(DeclaredRegion::toForm).toList(),
        clusters.stream().map(DeclaredCluster::toForm).toList());
  }

  /**
   * Specifies which stored objects are deleted if a document omits them.
   *
   * @param dropNodesOf the clusters whose omitted nodes are deleted
   */
  record Scope(boolean dropRegions, boolean dropClusters, Set<String> dropNodesOf) {
    static final Scope KEEP_ALL = new Scope(false, false, Set.of());

    static Scope dropNodesOf(String cluster) {
      return new Scope(false, false, Set.of(cluster));
    }
  }

  /** Returns this inventory with the declared objects merged into it. */
  DeclaredInventory mergeWith(DeclaredInventory declared, Scope scope) {
    List<DeclaredCluster> mergedClusters =
        declared.clusters().stream()
            .map(it -> cluster(it.name()).map(existing -> merge(existing, it, scope)).orElse(it))
            .toList();
    return new DeclaredInventory(
        union(regions, declared.regions(), scope.dropRegions(), DeclaredRegion::code),
        union(clusters, mergedClusters, scope.dropClusters(), DeclaredCluster::name));
  }

  private static DeclaredCluster merge(
      DeclaredCluster existing, DeclaredCluster declared, Scope scope) {
    List<DeclaredNode> nodes =
        declared.nodes().stream().map(node -> merge(existing, node)).toList();
    return declared.withNodes(
        union(
            existing.nodes(),
            nodes,
            scope.dropNodesOf().contains(existing.name()),
            DeclaredNode::name));
  }

  /** For an existing cluster, the recorded primary takes precedence over the document. */
  private static DeclaredNode merge(DeclaredCluster existing, DeclaredNode declared) {
    Optional<DeclaredNode> existingNode = existing.node(declared.name());
    DeclaredNode node = declared.withPrimary(existingNode.map(DeclaredNode::primary).orElse(false));
    boolean keepsSecret =
        node.secret() instanceof PasswordSource.Stored && existingNode.isPresent();
    return keepsSecret ? node.withSecret(existingNode.get().secret()) : node;
  }

  private static <T> List<T> union(
      List<T> existing, List<T> submitted, boolean dropOthers, Function<T, String> name) {
    if (dropOthers) {
      return submitted;
    }
    Map<String, T> itemsByName = new LinkedHashMap<>();
    existing.forEach(item -> itemsByName.put(name.apply(item), item));
    submitted.forEach(item -> itemsByName.put(name.apply(item), item));
    return new ArrayList<>(itemsByName.values());
  }
}
