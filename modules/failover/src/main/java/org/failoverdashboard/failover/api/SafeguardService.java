package org.failoverdashboard.failover.api;

import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.jspecify.annotations.Nullable;

/** Lets a user accept that a cluster has lost a safeguard. */
public interface SafeguardService {
  /**
   * Ends the finding that archiving has stopped. It returns if archiving starts and stops again.
   *
   * @throws org.failoverdashboard.regions.api.errors.InventoryConflictException without that
   *     finding
   */
  void acceptNoArchiving(Cluster cluster, Actor actor, @Nullable String reason);
}
