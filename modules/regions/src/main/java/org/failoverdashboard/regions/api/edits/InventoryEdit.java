package org.failoverdashboard.regions.api.edits;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.util.List;
import org.failoverdashboard.regions.api.errors.InvalidInputException;
import org.failoverdashboard.regions.api.events.Actor;
import org.failoverdashboard.regions.api.policy.PolicyForm;
import org.jspecify.annotations.Nullable;

/**
 * Something a person wants changed in the inventory. A version is that of the thing when the person
 * last saw it; of a node or a policy, that of the cluster.
 */
public sealed interface InventoryEdit {
  /** Whatever the version is: for who wants the thing so, and has not looked at it. */
  long ANY_VERSION = -1;

  record CreateRegion(RegionForm form) implements InventoryEdit {}

  record ReplaceRegion(String code, long version, RegionForm form) implements InventoryEdit {}

  record DeleteRegion(String code, long version) implements InventoryEdit {}

  record CreateCluster(ClusterForm form) implements InventoryEdit {}

  /** Nodes are replaced too when the form has any list of them, and stay when it has none. */
  record ReplaceCluster(String name, long version, ClusterForm form) implements InventoryEdit {}

  record DeleteCluster(String name, long version) implements InventoryEdit {}

  record CreateNode(String cluster, NodeForm form) implements InventoryEdit {}

  record ReplaceNode(String cluster, String node, long version, NodeForm form)
      implements InventoryEdit {}

  record DeleteNode(String cluster, String node, long version) implements InventoryEdit {}

  record ReplacePolicy(String cluster, long version, PolicyForm form) implements InventoryEdit {}

  /**
   * Stops every automatic action on a cluster, or lets it go on.
   *
   * @param reason required: why
   * @param until when it goes on by itself; null where somebody has to say so
   */
  record Pause(String cluster, boolean paused, @Nullable String reason, @Nullable Instant until)
      implements InventoryEdit {
    public Pause(String cluster, boolean paused, @Nullable String reason) {
      this(cluster, paused, reason, null);
    }
  }

  /**
   * Says that an operator works on a node, or does no more: so long it is never acted on.
   *
   * @param reason required: why
   * @param until when it ends by itself; null where somebody has to end it
   */
  record Maintenance(
      String cluster, String node, boolean on, @Nullable String reason, @Nullable Instant until)
      implements InventoryEdit {
    public Maintenance(String cluster, String node, boolean on, @Nullable String reason) {
      this(cluster, node, on, reason, null);
    }
  }

  /**
   * Creates what is new and changes what differs.
   *
   * @param prune whether what the document does not name is deleted: regions if it lists regions,
   *     clusters if it lists clusters, and nodes of the clusters whose nodes it lists
   * @param beside what else the document declares; null for nothing
   */
  record Import(InventoryForm form, boolean prune, @Nullable DeclaredBeside beside)
      implements InventoryEdit {
    /** Of an inventory alone. */
    public Import(InventoryForm form, boolean prune) {
      this(form, prune, null);
    }
  }

  /**
   * What a document declares beside the inventory. It is written together with that, or not at all.
   */
  interface DeclaredBeside {
    /**
     * What it would change; asked before anything is written.
     *
     * @throws InvalidInputException with all that is wrong
     */
    List<InventoryChange> changes();

    /** Writes it, with its events, in the transaction of the inventory. */
    void write(Connection connection, Actor by) throws SQLException;
  }
}
