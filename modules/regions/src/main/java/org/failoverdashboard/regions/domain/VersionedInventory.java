package org.failoverdashboard.regions.domain;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.failoverdashboard.regions.api.edits.InventoryEdit;
import org.failoverdashboard.regions.api.errors.InventoryConflictException;
import org.failoverdashboard.regions.api.errors.NotInInventoryException;
import org.failoverdashboard.regions.api.errors.StaleVersionException;

/** The stored inventory with its versions. It provides version-checked lookups and deletions. */
public record VersionedInventory(
    DeclaredInventory inventory,
    Map<String, Long> regionVersions,
    Map<String, Long> clusterVersions) {

  public VersionedInventory {
    regionVersions = Map.copyOf(regionVersions);
    clusterVersions = Map.copyOf(clusterVersions);
  }

  DeclaredRegion region(String code) {
    return inventory
        .region(code)
        .orElseThrow(() -> new NotInInventoryException("There is no region " + code + "."));
  }

  DeclaredRegion region(String code, long version) {
    DeclaredRegion region = region(code);
    requireSameVersion("Region " + code, version, regionVersions.getOrDefault(code, 0L));
    return region;
  }

  DeclaredCluster cluster(String name) {
    return inventory
        .cluster(name)
        .orElseThrow(() -> new NotInInventoryException("There is no cluster " + name + "."));
  }

  DeclaredCluster cluster(String name, long version) {
    DeclaredCluster cluster = cluster(name);
    requireSameVersion("Cluster " + name, version, clusterVersions.getOrDefault(name, 0L));
    return cluster;
  }

  static DeclaredNode node(DeclaredCluster cluster, String name) {
    return cluster
        .node(name)
        .orElseThrow(() ->
            new NotInInventoryException(
                "Cluster " + cluster.name() + " has no node " + name + "."));
  }

  private static void requireSameVersion(String subject, long expectedVersion, long storedVersion) {
    if (expectedVersion != storedVersion && expectedVersion != InventoryEdit.ANY_VERSION) {
      throw new StaleVersionException(subject, expectedVersion, storedVersion);
    }
  }

  /**
   * @throws InventoryConflictException if the region is still in use
   */
  DeclaredInventory withoutRegion(String code, long version) {
    DeclaredRegion region = region(code, version);
    findRegionUsage(code)
        .ifPresent(user -> {
          throw new InventoryConflictException(
              "code", "region " + code + " is used by " + user + "; change that first");
        });
    List<DeclaredRegion> otherRegions =
        inventory.regions().stream().filter(other -> !other.equals(region)).toList();
    return new DeclaredInventory(otherRegions, inventory.clusters());
  }

  private Optional<String> findRegionUsage(String code) {
    for (DeclaredCluster cluster : inventory.clusters()) {
      for (DeclaredNode node : cluster.nodes()) {
        if (node.region().equals(code)) {
          return Optional.of("node " + cluster.name() + "/" + node.name());
        }
      }
      if (cluster.policy().regionOrder().contains(code)) {
        return Optional.of("the region order of cluster " + cluster.name());
      }
    }
    return Optional.empty();
  }

  DeclaredInventory withoutCluster(String name, long version) {
    DeclaredCluster cluster = cluster(name, version);
    List<DeclaredCluster> otherClusters =
        inventory.clusters().stream().filter(other -> !other.equals(cluster)).toList();
    return new DeclaredInventory(inventory.regions(), otherClusters);
  }

  DeclaredInventory withoutNode(String clusterName, String nodeName, long version) {
    DeclaredCluster cluster = cluster(clusterName, version);
    DeclaredNode node = node(cluster, nodeName);
    DeclaredCluster updatedCluster =
        cluster.withNodes(cluster.nodes().stream().filter(other -> !other.equals(node)).toList());
    List<DeclaredCluster> clusters =
        inventory.clusters().stream()
            .map(other -> other.equals(cluster) ? updatedCluster : other)
            .toList();
    return new DeclaredInventory(inventory.regions(), clusters);
  }
}
