package org.failoverdashboard.regions.api.postgres;

import java.util.List;
import org.failoverdashboard.common.errors.InvalidInputException;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.regions.api.errors.InventoryConflictException;
import org.failoverdashboard.regions.api.errors.NotInInventoryException;

/** Enables and reverts synchronous replication for a cluster, for failover without data loss. */
public interface SynchronousReplicationService {
  /**
   * Sets each standby's application name to its node name, enables synchronous replication on every
   * server (the primary last), and sets the allowed data loss to zero, or to the limit of the goal
   * {@code bounded}. The leader instance maintains the lists from then on, and adds the lease gate.
   *
   * @return the primary's new {@code synchronous_standby_names}, without a gate
   * @throws NotInInventoryException if the cluster does not exist
   * @throws InventoryConflictException if a precondition fails; commit behavior is then unchanged
   * @throws InvalidInputException if a server rejects the connection or a setting
   */
  String enable(String cluster, SynchronousChoice choice, Actor actor) throws InterruptedException;

  /**
   * Restores the server settings (the primary first) and the data loss limit that {@link #enable}
   * replaced, if it was used. Later manual changes and application names are kept.
   *
   * @return a message for each restored or kept setting
   * @throws NotInInventoryException if the cluster does not exist
   * @throws InvalidInputException if a server rejects the connection; nothing is changed then
   */
  List<String> revert(String cluster, Actor actor);
}
