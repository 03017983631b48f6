package org.failoverdashboard.regions.api.inventory;

import java.util.List;
import java.util.Optional;
import org.failoverdashboard.regions.api.network.ServerTls;
import org.failoverdashboard.regions.api.secrets.MissingSecretException;

/**
 * What is to be watched, as this instance last read it from the control database. Answers from
 * memory, so that it keeps answering while the control database is gone.
 */
public interface Inventory {
  List<Region> regions();

  List<Cluster> clusters();

  Optional<Cluster> cluster(ClusterId id);

  Optional<Cluster> cluster(String name);

  /**
   * How to sign in to that node.
   *
   * @throws MissingSecretException when the reference to the password leads nowhere
   */
  Credentials credentials(NodeId node);

  /**
   * Where the Patroni of that cluster takes orders; empty where nobody said so.
   *
   * @throws MissingSecretException when its password cannot be opened
   */
  default Optional<PatroniApi> patroni(ClusterId cluster) {
    return Optional.empty();
  }

  /** Whether a Patroni is declared for that cluster, whatever is the matter with its password. */
  default boolean hasPatroni(ClusterId cluster) {
    try {
      return patroni(cluster).isPresent();
    } catch (MissingSecretException declaredAllTheSame) {
      return true;
    }
  }

  /** How connections to all nodes are encrypted, and whom they trust. */
  default ServerTls tls() {
    return ServerTls.WHERE_OFFERED;
  }

  /** Reads everything again from the control database and fires {@link InventoryChanged}. */
  void refresh();

  /**
   * Takes over into memory, without waiting for the next {@link #refresh}, which node is the
   * primary in which term. The caller has committed it to the control database. An older term than
   * the known one is ignored.
   */
  void published(ClusterId cluster, long term, NodeId primary);

  /** Fired as a CDI event after {@link Inventory} holds something new. */
  record InventoryChanged() {}
}
