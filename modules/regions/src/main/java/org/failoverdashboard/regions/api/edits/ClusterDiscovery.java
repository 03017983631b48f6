package org.failoverdashboard.regions.api.edits;

import java.util.List;
import org.failoverdashboard.common.errors.InvalidInputException;
import org.failoverdashboard.regions.api.postgres.NodeSetupScript;
import org.jspecify.annotations.Nullable;

/** Discovers all nodes of a cluster, starting from one of them. */
public interface ClusterDiscovery {
  /**
   * The result of a discovery.
   *
   * @param cluster ready to be created; contains the submitted password, so it must not be
   *     displayed
   * @param complete whether all referenced servers were reached
   * @param notes problems and their remedies; for a dry run, also why creation would fail
   */
  record DiscoveredCluster(ClusterForm cluster, boolean complete, List<String> notes) {
    public DiscoveredCluster {
      notes = List.copyOf(notes);
    }
  }

  /**
   * Queries the node, its primary and all streaming standbys, including cascading ones.
   *
   * @throws InvalidInputException if the given node cannot be queried
   */
  DiscoveredCluster discover(DiscoveryForm form);

  /**
   * Returns the setup that lets Failover Dashboard connect to and manage the servers. Does not
   * connect to them.
   *
   * @param host one of the servers; null if unknown
   * @param port null for the default port
   * @throws InvalidInputException if an argument is invalid
   */
  NodeSetupScript setupScript(
      @Nullable String host, @Nullable Integer port, String user, String database);
}
