package org.failoverdashboard.failover.api;

import java.time.Duration;
import org.failoverdashboard.regions.api.events.Actor;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.jspecify.annotations.Nullable;

/** Clusters that another installation of this program acts on, taken over by an order. */
public interface TakeOvers {
  /**
   * From now on this installation acts on the cluster, and the other one leaves it alone.
   *
   * @param reason required: why
   * @return how long nothing is done at first, until the other one has noticed
   * @throws org.failoverdashboard.regions.api.errors.InvalidInputException when there is no reason
   * @throws org.failoverdashboard.regions.api.errors.InventoryConflictException when nobody else
   *     holds it
   * @throws org.failoverdashboard.regions.api.ControlDatabaseException when it cannot be recorded
   */
  Duration takeOver(Cluster cluster, Actor by, @Nullable String reason);
}
