package org.failoverdashboard.regions.api.edits;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.util.List;
import org.failoverdashboard.common.errors.InvalidInputException;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.regions.api.policy.PolicyForm;
import org.jspecify.annotations.Nullable;

/**
 * A requested change to the inventory. A version is the one that the user last read; nodes and
 * policies use their cluster's version.
 */
public sealed interface InventoryEdit {
  /** Skips the optimistic locking check. */
  long ANY_VERSION = -1;

  record CreateRegion(RegionForm form) implements InventoryEdit {}

  record ReplaceRegion(String code, long version, RegionForm form) implements InventoryEdit {}

  record DeleteRegion(String code, long version) implements InventoryEdit {}

  record CreateCluster(ClusterForm form) implements InventoryEdit {}

  /** Replaces a cluster. Its nodes are replaced only if the form has a node list. */
  record ReplaceCluster(String name, long version, ClusterForm form) implements InventoryEdit {}

  record DeleteCluster(String name, long version) implements InventoryEdit {}

  record CreateNode(String cluster, NodeForm form) implements InventoryEdit {}

  record ReplaceNode(String cluster, String node, long version, NodeForm form)
      implements InventoryEdit {}

  record DeleteNode(String cluster, String node, long version) implements InventoryEdit {}

  record ReplacePolicy(String cluster, long version, PolicyForm form) implements InventoryEdit {}

  /**
   * Pauses or resumes all automatic actions on a cluster.
   *
   * @param reason required
   * @param until when the pause expires; null for no expiry
   */
  record Pause(String cluster, boolean paused, @Nullable String reason, @Nullable Instant until)
      implements InventoryEdit {
    public Pause(String cluster, boolean paused, @Nullable String reason) {
      this(cluster, paused, reason, null);
    }
  }

  /**
   * Starts or ends node maintenance, during which no action is taken on the node.
   *
   * @param reason required
   * @param until when the maintenance expires; null for no expiry
   */
  record Maintenance(
      String cluster, String node, boolean on, @Nullable String reason, @Nullable Instant until)
      implements InventoryEdit {
    public Maintenance(String cluster, String node, boolean enabled, @Nullable String reason) {
      this(cluster, node, enabled, reason, null);
    }
  }

  /**
   * Creates or updates the objects in a document.
   *
   * @param prune whether to delete the regions, clusters and nodes that are missing from a list
   *     that the document contains
   * @param beside additional document sections, or null
   */
  record Import(InventoryForm form, boolean prune, @Nullable ImportSection beside)
      implements InventoryEdit {
    /** Creates an import without additional sections. */
    public Import(InventoryForm form, boolean prune) {
      this(form, prune, null);
    }
  }

  /** An additional section of an imported document, written atomically with the inventory. */
  interface ImportSection {
    /**
     * Validates the section and returns its changes without writing them.
     *
     * @throws InvalidInputException with all violations
     */
    List<InventoryChange> changes();

    /** Writes it, with its events, in the transaction of the inventory. */
    void write(Connection connection, Actor actor) throws SQLException;
  }
}
