package org.failoverdashboard.access.api;

import java.nio.charset.StandardCharsets;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import org.failoverdashboard.common.events.DomainEvent;

/**
 * The set of clusters that a caller may see. All lists, searches and live updates filter by it.
 *
 * @param everything true for an installation-wide role, which also covers data of no single cluster
 * @param clusters the cluster names, if {@code everything} is false
 */
public record VisibleClusters(boolean everything, Set<String> clusters) {
  public static final VisibleClusters EVERYTHING = new VisibleClusters(true, Set.of());

  public VisibleClusters {
    clusters = Set.copyOf(clusters);
  }

  public static VisibleClusters only(Set<String> clusters) {
    return new VisibleClusters(false, clusters);
  }

  public boolean sees(String cluster) {
    return everything || clusters.contains(cluster);
  }

  /**
   * Returns whether the event is visible. Events without a cluster need an installation-wide role.
   */
  public boolean sees(DomainEvent event) {
    return everything || event.cluster().filter(clusters::contains).isPresent();
  }

  public boolean nothing() {
    return !everything && clusters.isEmpty();
  }

  /**
   * Returns an opaque fingerprint of this set; empty for everything. It does not reveal cluster
   * names.
   */
  public String fingerprint() {
    if (everything) {
      return "";
    }
    String clusterNames = String.join(" ", new TreeSet<>(clusters));
    return "~" + UUID.nameUUIDFromBytes(clusterNames.getBytes(StandardCharsets.UTF_8));
  }
}
