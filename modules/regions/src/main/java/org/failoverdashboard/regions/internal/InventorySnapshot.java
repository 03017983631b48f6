package org.failoverdashboard.regions.internal;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.failoverdashboard.regions.api.inventory.CloudNativePgRef;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.failoverdashboard.regions.api.inventory.Region;
import org.failoverdashboard.regions.domain.DeclaredCluster;
import org.failoverdashboard.regions.domain.DeclaredInventory;
import org.failoverdashboard.regions.domain.DeclaredNode;
import org.failoverdashboard.regions.domain.DeclaredRegion;
import org.failoverdashboard.regions.domain.DeclaredRouting;
import org.failoverdashboard.regions.domain.PasswordSource;
import org.failoverdashboard.regions.internal.secrets.StoredNodeCredentials;
import org.failoverdashboard.regions.internal.secrets.StoredPatroni;
import org.failoverdashboard.regions.internal.secrets.StoredRouting;
import org.jspecify.annotations.Nullable;

/** An immutable snapshot of the inventory as read from the control database. */
record InventorySnapshot(
    List<Region> regions,
    List<Cluster> clusters,
    Map<NodeId, StoredNodeCredentials> access,
    Map<ClusterId, StoredPatroni> patroni,
    Map<ClusterId, StoredRouting> clients,
    Map<ClusterId, CloudNativePgRef> cloudNativePg) {

  static final InventorySnapshot EMPTY =
      new InventorySnapshot(List.of(), List.of(), Map.of(), Map.of());

  InventorySnapshot {
    regions = List.copyOf(regions);
    clusters = List.copyOf(clusters);
    access = Map.copyOf(access);
    patroni = Map.copyOf(patroni);
    clients = Map.copyOf(clients);
    // A local copy from an earlier release lacks this field.
    cloudNativePg = cloudNativePg == null ? Map.of() : Map.copyOf(cloudNativePg);
  }

  InventorySnapshot(
      List<Region> regions,
      List<Cluster> clusters,
      Map<NodeId, StoredNodeCredentials> access,
      Map<ClusterId, StoredPatroni> patroni) {
    this(regions, clusters, access, patroni, Map.of(), Map.of());
  }

  DeclaredRouting routing(ClusterId id) {
    StoredRouting stored = clients.get(id);
    return stored == null ? DeclaredRouting.NONE : stored.declared();
  }

  Optional<Cluster> cluster(ClusterId id) {
    return clusters.stream().filter(cluster -> cluster.id().equals(id)).findFirst();
  }

  Optional<Cluster> cluster(String name) {
    return clusters.stream().filter(cluster -> cluster.name().equals(name)).findFirst();
  }

  /**
   * Returns the clusters whose latest change is missing from a newer read, as can happen after a
   * control database failover. The lost change may have forbidden an action. Patroni clusters count
   * only if they were paused.
   */
  List<Cluster> changesLostIn(InventorySnapshot read) {
    return clusters.stream()
        .filter(known ->
            read.cluster(known.id())
                .filter(now -> now.version() < known.version() && !now.paused())
                .filter(now -> known.paused() || mayDoMore(known, now))
                .isPresent())
        .toList();
  }

  private boolean mayDoMore(Cluster known, Cluster now) {
    boolean same = now.policy().equals(known.policy()) && now.nodes().equals(known.nodes());
    return !same && !patroni.containsKey(known.id());
  }

  /** A copy in which these clusters replace those of their ids. */
  InventorySnapshot with(List<Cluster> others) {
    Map<ClusterId, Cluster> given =
        others.stream().collect(Collectors.toMap(Cluster::id, Function.identity()));
    return new InventorySnapshot(
        regions,
        clusters.stream().map(read -> given.getOrDefault(read.id(), read)).toList(),
        access,
        patroni,
        clients,
        cloudNativePg);
  }

  /** A copy in which no cluster falls back to a term older than {@code known} has. */
  InventorySnapshot withTermsOf(InventorySnapshot known) {
    Map<ClusterId, Cluster> older =
        known.clusters.stream().collect(Collectors.toMap(Cluster::id, Function.identity()));
    return new InventorySnapshot(
        regions,
        clusters.stream().map(read -> newest(read, older.get(read.id()))).toList(),
        access,
        patroni,
        clients,
        cloudNativePg);
  }

  private static Cluster newest(Cluster read, @Nullable Cluster old) {
    if (old == null) {
      return read;
    }
    Cluster merged = read.withLatest(old.quorum());
    return old.term() > read.term() ? merged.withTerm(old.term(), old.primary()) : merged;
  }

  InventorySnapshot published(ClusterId id, long term, NodeId primary) {
    return new InventorySnapshot(
        regions,
        clusters.stream()
            .map(known -> known.id().equals(id) ? later(known, term, primary) : known)
            .toList(),
        access,
        patroni,
        clients,
        cloudNativePg);
  }

  private static Cluster later(Cluster known, long term, NodeId primary) {
    return term < known.term() ? known : known.withTerm(term, primary);
  }

  /** Converts the snapshot to its declared form. */
  DeclaredInventory declared() {
    return new DeclaredInventory(
        regions.stream().map(DeclaredRegion::of).toList(),
        clusters.stream().map(this::declared).toList());
  }

  DeclaredCluster declared(Cluster cluster) {
    StoredPatroni stored = patroni.get(cluster.id());
    return new DeclaredCluster(
        cluster.name(),
        cluster.policy(),
        cluster.paused(),
        cluster.tags(),
        stored == null ? null : stored.api(),
        cluster.nodes().stream()
            .map(node -> declared(node, node.id().equals(cluster.primary()), access))
            .toList(),
        routing(cluster.id()),
        cloudNativePg.get(cluster.id()));
  }

  private static DeclaredNode declared(
      Node node, boolean primary, Map<NodeId, StoredNodeCredentials> all) {
    StoredNodeCredentials access = all.get(node.id());
    if (access == null) {
      throw new IllegalStateException(
          "node " + node.name() + " was loaded without its credentials");
    }
    String host = node.replicationAddress().host();
    int port = node.replicationAddress().port();
    return new DeclaredNode(
        node.name(),
        node.region(),
        primary,
        node.address().host(),
        node.address().port(),
        host.equals(node.address().host()) ? null : host,
        port == node.address().port() ? null : port,
        node.promotion(),
        node.priority(),
        node.maintenance(),
        access.database(),
        access.user(),
        access.reference() == null
            ? new PasswordSource.Stored()
            : new PasswordSource.Reference(access.reference()));
  }
}
