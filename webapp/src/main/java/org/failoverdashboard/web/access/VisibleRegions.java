package org.failoverdashboard.web.access;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import org.failoverdashboard.access.api.VisibleClusters;
import org.failoverdashboard.regions.api.inventory.Inventory;

/** Decides which regions the caller may see: those with a node of a visible cluster. */
@ApplicationScoped
public class VisibleRegions {
  @Inject private Caller caller;
  @Inject private Inventory inventory;

  public boolean sees(String code) {
    VisibleClusters visibleClusters = caller.visible();
    return visibleClusters.everything()
        || inventory.clusters().stream()
            .filter(cluster -> visibleClusters.sees(cluster.name()))
            .flatMap(cluster -> cluster.nodes().stream())
            .anyMatch(node -> node.region().equals(code));
  }
}
