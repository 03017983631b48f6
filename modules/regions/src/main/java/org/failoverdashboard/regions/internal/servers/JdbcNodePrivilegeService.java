package org.failoverdashboard.regions.internal.servers;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import java.util.List;
import org.failoverdashboard.regions.api.errors.NotInInventoryException;
import org.failoverdashboard.regions.api.inventory.Inventory;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.postgres.NodePrivilege;
import org.failoverdashboard.regions.api.postgres.NodePrivilegeService;
import org.failoverdashboard.regions.api.postgres.PrivilegeQueries;

/** Checks a node's privileges over a dedicated JDBC connection. */
@ApplicationScoped
public class JdbcNodePrivilegeService implements NodePrivilegeService {
  @Inject private Inventory inventory;
  private final ServerConnector connector = new ServerConnector();

  @Override
  public List<NodePrivilege> of(String cluster, String name) {
    Node node =
        inventory
            .cluster(cluster)
            .flatMap(match -> match.node(name))
            .orElseThrow(
                () -> new NotInInventoryException("Cluster " + cluster + " has no node " + name));
    return connector.runOn(node, inventory, PrivilegeQueries::query);
  }
}
