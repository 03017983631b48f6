package org.failoverdashboard.failover.api;

import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.core.api.ActionPreview;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.jspecify.annotations.Nullable;

/** Lets a user end the report of a possible gap in the WAL archive. */
public interface ArchiveGapService {
  /** Lists the gaps that a dismissal would end. */
  ActionPreview previewDismissal(Cluster cluster);

  /**
   * Dismisses all gaps of the cluster. The archive is not changed.
   *
   * @param previewDigest the digest that the preview must still have; null for no precondition
   * @throws org.failoverdashboard.regions.api.errors.InventoryConflictException if there is none
   */
  void dismiss(
      Cluster cluster, Actor actor, @Nullable String reason, @Nullable String previewDigest);
}
