package org.failoverdashboard.core.readiness;

import java.util.Optional;
import org.failoverdashboard.regions.api.inventory.Cluster;

/**
 * A protection that a cluster is expected to keep once it has had it, until an operator gives it
 * up. The names are stored.
 */
public enum Safeguard {
  /** This installation would replace a failed primary. */
  FAILOVER,
  /** The primary archives WAL. */
  ARCHIVING;

  /** Returns whether the inspection proves that the cluster has this safeguard. */
  public boolean isPresent(Cluster cluster, OwnershipResolver inspection) {
    return !isWaived(cluster, inspection)
        && runningPrimary(cluster, inspection)
            .filter(primary ->
                this == ARCHIVING
                    ? primary.archives()
                    : !inspection.isMonitorOnly() && inspection.isOwnedHere())
            .isPresent();
  }

  /** Returns whether an operator has given it up in the inventory. */
  public boolean isWaived(Cluster cluster, OwnershipResolver inspection) {
    return this == FAILOVER
        && (!cluster.policy().automaticFailover()
            || cluster.nodes().size() == 1
            || inspection.patroni() != null);
  }

  static Optional<ServerInspection> runningPrimary(Cluster cluster, OwnershipResolver inspection) {
    return inspection.servers().stream()
        .filter(
            it -> it.node().id().equals(cluster.primary()) && it.hasResponded() && !it.inRecovery())
        .findFirst();
  }
}
