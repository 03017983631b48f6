package org.failoverdashboard.regions.api.inventory;

import java.util.List;
import java.util.Optional;
import org.failoverdashboard.common.network.ServerTls;
import org.failoverdashboard.common.secrets.MissingSecretException;
import org.failoverdashboard.regions.api.errors.NotInInventoryException;

/**
 * Provides the monitored regions and clusters. It is served from memory, so it remains available
 * during a control database outage.
 */
public interface Inventory {
  List<Region> regions();

  List<Cluster> clusters();

  Optional<Cluster> cluster(ClusterId id);

  Optional<Cluster> cluster(String name);

  /** Returns the cluster, or throws {@link NotInInventoryException}. */
  default Cluster requireCluster(String name) {
    return cluster(name)
        .orElseThrow(() -> new NotInInventoryException("There is no cluster called " + name + "."));
  }

  /**
   * Returns a node's credentials.
   *
   * @throws MissingSecretException if the password cannot be resolved
   */
  Credentials credentials(NodeId node);

  /**
   * Returns the cluster's Patroni REST API, if configured.
   *
   * @throws MissingSecretException if its password cannot be decrypted
   */
  default Optional<PatroniApi> patroni(ClusterId cluster) {
    return Optional.empty();
  }

  /** Returns the cluster's CloudNativePG resource, if configured. */
  default Optional<CloudNativePgRef> cloudNativePg(ClusterId cluster) {
    return Optional.empty();
  }

  /** Whether Patroni is configured for the cluster, even if its password is unusable. */
  default boolean hasPatroni(ClusterId cluster) {
    try {
      return patroni(cluster).isPresent();
    } catch (MissingSecretException missingSecret) {
      return true;
    }
  }

  /**
   * Whether this is the possibly outdated copy on disk, because the control database has not been
   * read since startup.
   */
  default boolean isLocalCopy() {
    return false;
  }

  /** Returns the HAProxy ports of the cluster with this name, even if it was deleted. */
  default Optional<ClusterPort> port(String cluster) {
    return Optional.empty();
  }

  /** Returns the cluster's poolers and DNS names. */
  default ClientRouting clientRouting(ClusterId cluster) {
    return ClientRouting.NONE;
  }

  /**
   * Returns a pooler's password or a TSIG key; empty if none is declared.
   *
   * @throws MissingSecretException if it cannot be resolved
   */
  default String clientSecret(ClusterId cluster, String secretId) {
    return "";
  }

  /** Returns the TLS settings for all node connections. */
  default ServerTls tls() {
    return ServerTls.PREFERRED;
  }

  /** Reads everything again from the control database and fires {@link InventoryChanged}. */
  void refresh();

  /**
   * Updates the term and primary in memory before the next {@link #refresh}. The caller must have
   * committed them to the control database. An older term is ignored.
   */
  void published(ClusterId cluster, long term, NodeId primary);

  /** Makes a quorum that this instance has just stored visible. */
  default void quorumRecorded(ClusterId cluster, SynchronousQuorum quorum) {
    refresh();
  }

  /** Fired as a CDI event after the {@link Inventory} changes. */
  record InventoryChanged() {}
}
