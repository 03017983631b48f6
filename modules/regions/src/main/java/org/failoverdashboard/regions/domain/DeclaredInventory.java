package org.failoverdashboard.regions.domain;

import java.util.ArrayList;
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
    clusters = List.copyOf(clusters);
  }

  public Optional<DeclaredRegion> region(String code) {
    return regions.stream().filter(region -> region.code().equals(code)).findFirst();
  }

  public Optional<DeclaredCluster> cluster(String name) {
    return clusters.stream().filter(cluster -> cluster.name().equals(name)).findFirst();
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
  DeclaredInventory merged(DeclaredInventory declared, Scope scope) {
    List<DeclaredCluster> merged =
        declared.clusters().stream()
            .map(cluster -> merge(cluster(cluster.name()), cluster, scope))
            .toList();
    return new DeclaredInventory(
        union(regions, declared.regions(), scope.dropRegions(), DeclaredRegion::code),
        union(clusters, merged, scope.dropClusters(), DeclaredCluster::name));
  }

  private static DeclaredCluster merge(
      Optional<DeclaredCluster> known, DeclaredCluster declared, Scope scope) {
    return known.map(old -> merge(old, declared, scope)).orElse(declared);
  }

  private static DeclaredCluster merge(
      DeclaredCluster known, DeclaredCluster declared, Scope scope) {
    List<DeclaredNode> nodes = declared.nodes().stream().map(node -> merge(known, node)).toList();
    return declared.withNodes(
        union(
            known.nodes(), nodes, scope.dropNodesOf().contains(known.name()), DeclaredNode::name));
  }

  /** For an existing cluster, the recorded primary takes precedence over the document. */
  private static DeclaredNode merge(DeclaredCluster known, DeclaredNode declared) {
    Optional<DeclaredNode> old = known.node(declared.name());
    DeclaredNode node = declared.withPrimary(old.map(DeclaredNode::primary).orElse(false));
    boolean keepsSecret = node.secret() instanceof PasswordSource.Stored && old.isPresent();
    return keepsSecret ? node.withSecret(old.get().secret()) : node;
  }

  private static <T> List<T> union(
      List<T> known, List<T> declared, boolean dropOthers, Function<T, String> name) {
    if (dropOthers) {
      return declared;
    }
    Map<String, T> all = new LinkedHashMap<>();
    known.forEach(thing -> all.put(name.apply(thing), thing));
    declared.forEach(thing -> all.put(name.apply(thing), thing));
    return new ArrayList<>(all.values());
  }
}
