package org.failoverdashboard.regions.api.edits;

import java.util.List;
import org.failoverdashboard.common.ControlDatabaseException;
import org.failoverdashboard.common.errors.InvalidInputException;
import org.failoverdashboard.common.errors.PreviewOutdatedException;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.regions.api.errors.InventoryConflictException;
import org.failoverdashboard.regions.api.errors.NotInInventoryException;
import org.failoverdashboard.regions.api.errors.StaleVersionException;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.jspecify.annotations.Nullable;

/**
 * Reads and changes the inventory in the control database. Every method throws {@link
 * ControlDatabaseException} if the control database is unavailable.
 */
public interface InventoryEditor {
  /**
   * @param dryRun only reports what would change
   * @param check how the servers of new nodes are checked
   * @param shown the digest of the plan that the user saw; null accepts any plan
   */
  record Options(boolean dryRun, ServerCheck check, @Nullable String shown) {
    public Options(boolean dryRun, ServerCheck check) {
      this(dryRun, check, null);
    }

    /** Saves an edit that adds no node. */
    public static final Options WRITE = new Options(false, ServerCheck.NONE);
  }

  /** Exports the whole inventory without passwords. */
  InventoryForm export();

  List<VersionedForm<RegionForm>> regions();

  List<VersionedForm<ClusterForm>> clusters();

  /**
   * Plans an edit, and saves it and its events atomically. Then cleans up the servers of deleted
   * nodes.
   *
   * @throws InvalidInputException with all violations
   * @throws NotInInventoryException if the object does not exist
   * @throws InventoryConflictException if the edit conflicts with the inventory or an operation, or
   *     would harm a working cluster
   * @throws PreviewOutdatedException if the plan is not the one that the user saw
   * @throws StaleVersionException if the object was modified concurrently
   */
  EditPlan edit(InventoryEdit edit, Options options, Actor actor);

  /**
   * Fired before a cluster is paused or resumed. A listener's exception cancels the change and is
   * reported to the user. For an expired pause, it is fired after the change.
   */
  record PauseRequested(Cluster cluster, boolean paused) {}

  /**
   * Fired in the transaction that deletes clusters, before it takes the lock of the event store. A
   * listener's writes commit with the deletion, and its exception cancels it.
   */
  record ClustersDeleted(List<String> names, Actor actor) {}
}
