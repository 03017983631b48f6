package org.failoverdashboard.regions.internal;

import static java.util.function.Function.identity;
import static java.util.stream.Collectors.toMap;

import java.util.Map;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;

/**
 * Finds the clusters of a snapshot. Tasks that visit every cluster would otherwise be quadratic.
 */
record ClusterIndex(
    InventorySnapshot snapshot, Map<ClusterId, Cluster> byId, Map<String, Cluster> byName) {
  static ClusterIndex of(InventorySnapshot snapshot) {
    return new ClusterIndex(
        snapshot,
        snapshot.clusters().stream().collect(toMap(Cluster::id, identity())),
        snapshot.clusters().stream().collect(toMap(Cluster::name, identity())));
  }
}
