package org.failoverdashboard.failover.api;

import java.time.Duration;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.core.api.ActionPreview;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.jspecify.annotations.Nullable;

/** Takes over a cluster that another Failover Dashboard installation manages. */
public interface TakeoverService {
  /** Names the installation that manages the cluster now. */
  ActionPreview preview(Cluster cluster);

  /**
   * Makes this installation the cluster's manager.
   *
   * @return how long it waits for the other installation to notice
   * @throws org.failoverdashboard.common.errors.InvalidInputException if the reason is missing
   * @throws org.failoverdashboard.regions.api.errors.InventoryConflictException if no other
   *     installation manages it
   * @throws org.failoverdashboard.common.ControlDatabaseException if it cannot be stored
   */
  Duration takeOver(Cluster cluster, Actor actor, @Nullable String reason);
}
