package org.failoverdashboard.regions.api.edits;

import java.util.List;
import org.failoverdashboard.regions.api.ControlDatabaseException;
import org.failoverdashboard.regions.api.errors.InvalidInputException;
import org.failoverdashboard.regions.api.errors.InventoryConflictException;
import org.failoverdashboard.regions.api.errors.NotInInventoryException;
import org.failoverdashboard.regions.api.errors.StaleVersionException;
import org.failoverdashboard.regions.api.events.Actor;
import org.failoverdashboard.regions.api.inventory.Cluster;

/**
 * Reads and changes the inventory in the control database. Every method fails with {@link
 * ControlDatabaseException} when the control database cannot be asked.
 */
public interface InventoryEditor {
  /**
   * @param dryRun only tells what would change
   * @param checkServers whether each server that is new, or reached in a new way, is signed in to
   *     before anything is written
   */
  record Options(boolean dryRun, boolean checkServers) {}

  /** The whole inventory; holds no password. */
  InventoryForm export();

  List<Stored<RegionForm>> regions();

  List<Stored<ClusterForm>> clusters();

  /**
   * Does all of the edit and records its events, or nothing.
   *
   * @return what changed, or would; of an import also what it names and leaves as it is
   * @throws InvalidInputException with everything that is wrong with the form
   * @throws NotInInventoryException when what is to be changed is not there
   * @throws InventoryConflictException when something is there that does not allow it
   * @throws StaleVersionException when somebody else changed it meanwhile
   */
  List<InventoryChange> edit(InventoryEdit edit, Options options, Actor actor);

  /**
   * A cluster is about to be paused or resumed. What a listener throws is told to whoever ordered
   * it, and nothing is changed then. Where a pause was given an end, it is over already when that
   * is told.
   */
  record PauseOrdered(Cluster cluster, boolean paused) {}
}
