package org.failoverdashboard.regions.domain;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.failoverdashboard.regions.api.edits.InventoryEdit;
import org.failoverdashboard.regions.api.edits.InventoryEdit.Maintenance;
import org.failoverdashboard.regions.api.edits.InventoryEdit.Pause;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.Suspension;

/** Finds expired cluster pauses and node maintenance periods. */
public final class SuspensionExpiry {
  private SuspensionExpiry() {}

  /** Returns the edits that end the expired suspensions. */
  public static List<InventoryEdit> of(List<Cluster> clusters, Instant now) {
    List<InventoryEdit> edits = new ArrayList<>();
    for (Cluster cluster : clusters) {
      if (cluster.pausedBy() instanceof Suspension pause && pause.isExpired(now)) {
        edits.add(new Pause(cluster.name(), false, expiryReason(pause)));
      }
      for (Node node : cluster.nodes()) {
        if (node.maintainedBy() instanceof Suspension maintenance && maintenance.isExpired(now)) {
          edits.add(new Maintenance(cluster.name(), node.name(), false, expiryReason(maintenance)));
        }
      }
    }
    return edits;
  }

  private static String expiryReason(Suspension suspension) {
    return "the duration set by " + suspension.by().name() + " has expired";
  }
}
