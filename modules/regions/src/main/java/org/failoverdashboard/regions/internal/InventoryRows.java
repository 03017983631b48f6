package org.failoverdashboard.regions.internal;

import static java.util.stream.Collectors.toMap;

import jakarta.persistence.EntityManager;
import jakarta.persistence.LockModeType;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.failoverdashboard.common.secrets.SecretCipher;
import org.failoverdashboard.common.time.IdGenerator;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.ClusterPort;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.failoverdashboard.regions.api.inventory.Region;
import org.failoverdashboard.regions.domain.ClusterPorts;
import org.failoverdashboard.regions.domain.DeclaredCluster;
import org.failoverdashboard.regions.domain.DeclaredNode;
import org.failoverdashboard.regions.domain.DeclaredRegion;
import org.failoverdashboard.regions.domain.InventoryDraft;
import org.failoverdashboard.regions.domain.PasswordSource;
import org.failoverdashboard.regions.domain.VersionedInventory;
import org.failoverdashboard.regions.internal.secrets.StoredNodeCredentials;
import org.hibernate.Session;

/** All rows of the inventory, read and changed in one transaction. */
final class InventoryRows {
  private final EntityManager entityManager;
  private final SecretCipher secretCipher;
  private final IdGenerator idGenerator;
  private final List<RegionEntity> regions;
  private final List<ClusterEntity> clusters;

  /** Lacks the clusters of an earlier release until the first edit stores their ports. */
  private final Map<String, ClusterPort> ports;

  /** Loads all rows. */
  InventoryRows(EntityManager entityManager, SecretCipher secretCipher, IdGenerator idGenerator) {
    this.entityManager = entityManager;
    this.secretCipher = secretCipher;
    this.idGenerator = idGenerator;
    this.regions =
        entityManager
            .createQuery("select r from RegionEntity r order by r.code", RegionEntity.class)
            .getResultList();
    this.clusters =
        entityManager
            .createQuery(
                "select c from ClusterEntity c left join fetch c.nodes order by c.name",
                ClusterEntity.class)
            .getResultList();
    this.ports = entityManager.unwrap(Session.class).doReturningWork(ClusterPortRows::read);
  }

  Optional<RegionEntity> region(String code) {
    return regions.stream().filter(row -> row.code().equals(code)).findFirst();
  }

  Optional<ClusterEntity> cluster(String name) {
    return clusters.stream().filter(row -> row.name().equals(name)).findFirst();
  }

  Optional<NodeEntity> node(String cluster, String name) {
    return cluster(cluster).stream()
        .flatMap(row -> row.nodes().stream())
        .filter(row -> row.name().equals(name))
        .findFirst();
  }

  InventorySnapshot toSnapshot() {
    Map<NodeId, StoredNodeCredentials> credentials = new HashMap<>();
    for (ClusterEntity cluster : clusters) {
      cluster.nodes().forEach(node -> credentials.put(new NodeId(node.id()), node.toCredentials()));
    }
    List<Region> allRegions = regions.stream().map(RegionEntity::toRegion).toList();
    Map<String, String> domains =
        allRegions.stream().collect(toMap(Region::code, Region::failureDomain));
    return new InventorySnapshot(
        allRegions,
        clusters.stream().map(row -> row.toCluster(domains)).toList(),
        credentials,
        byCluster(ClusterEntity::patroni),
        byCluster(row -> Optional.of(row.routing())),
        byCluster(ClusterEntity::cloudNativePg),
        ClusterPorts.assign(
            ports,
            clusters.stream()
                .collect(toMap(ClusterEntity::name, row -> row.routing().declared().routing()))));
  }

  private <T> Map<ClusterId, T> byCluster(Function<ClusterEntity, Optional<T>> property) {
    Map<ClusterId, T> valuesByCluster = new HashMap<>();
    for (ClusterEntity row : clusters) {
      property.apply(row).ifPresent(value -> valuesByCluster.put(new ClusterId(row.id()), value));
    }
    return valuesByCluster;
  }

  VersionedInventory toVersionedInventory() {
    return new VersionedInventory(
        toSnapshot().toDeclared(),
        regions.stream().collect(toMap(RegionEntity::code, RegionEntity::version)),
        clusters.stream().collect(toMap(ClusterEntity::name, ClusterEntity::version)));
  }

  /** Refuses a draft in which clusters share a port. */
  Map<String, ClusterPort> portsAfter(InventoryDraft draft) {
    return ClusterPorts.afterEdit(ports, draft);
  }

  /** Applies a draft. Regions are created first and deleted last, because nodes reference them. */
  void write(InventoryDraft draft) {
    Map<String, ClusterPort> newPorts = portsAfter(draft);
    entityManager
        .unwrap(Session.class)
        .doWork(connection -> ClusterPortRows.write(connection, ports, newPorts));
    draft.after().regions().forEach(this::write);
    for (DeclaredCluster cluster : draft.after().clusters()) {
      Optional<DeclaredCluster> oldCluster = draft.before().cluster(cluster.name());
      if (oldCluster.isEmpty()) {
        createCluster(cluster);
      } else if (!oldCluster.get().equals(cluster)) {
        updateCluster(cluster(cluster.name()).orElseThrow(), oldCluster.get(), cluster);
      }
    }
    clusters.stream()
        .filter(row -> draft.after().cluster(row.name()).isEmpty())
        .forEach(entityManager::remove);
    entityManager.flush();
    regions.stream()
        .filter(row -> draft.after().region(row.code()).isEmpty())
        .forEach(entityManager::remove);
  }

  private void write(DeclaredRegion region) {
    region(region.code())
        .ifPresentOrElse(
            row -> row.updateFrom(region), () -> entityManager.persist(new RegionEntity(region)));
  }

  private void createCluster(DeclaredCluster cluster) {
    ClusterEntity row = new ClusterEntity(idGenerator.next(), cluster);
    row.updatePatroni(cluster, secretCipher);
    row.updateRouting(cluster.clients(), secretCipher);
    for (DeclaredNode node : cluster.nodes()) {
      NodeEntity nodeRow = addNode(row, node);
      if (node.primary()) {
        row.setInitialPrimary(nodeRow.id());
      }
    }
    entityManager.persist(row);
  }

  private void updateCluster(ClusterEntity row, DeclaredCluster before, DeclaredCluster after) {
    // A change of a node alone would leave the cluster's version as it is.
    entityManager.lock(row, LockModeType.OPTIMISTIC_FORCE_INCREMENT);
    row.updateFrom(after);
    row.updatePatroni(after, secretCipher);
    row.updateRouting(after.clients(), secretCipher);
    row.nodes().removeIf(node -> after.node(node.name()).isEmpty());
    for (DeclaredNode node : after.nodes()) {
      Optional<DeclaredNode> oldNode = before.node(node.name());
      if (oldNode.isEmpty()) {
        addNode(row, node);
      } else if (!oldNode.get().equals(node)) {
        row.nodes().stream()
            .filter(existing -> existing.name().equals(node.name()))
            .forEach(existing -> updateNode(existing, node));
      }
    }
  }

  private NodeEntity addNode(ClusterEntity cluster, DeclaredNode node) {
    NodeEntity row = new NodeEntity(idGenerator.next(), cluster, node.name());
    updateNode(row, node);
    cluster.nodes().add(row);
    return row;
  }

  private void updateNode(NodeEntity row, DeclaredNode node) {
    row.updateFrom(node);
    switch (node.secret()) {
      case PasswordSource.Reference(String reference) -> row.setPasswordReference(reference);
      case PasswordSource.Plain(String password) ->
          row.setEncryptedPassword(secretCipher.encrypt(row.id(), password));
      case PasswordSource.Stored() -> {}
    }
  }
}
