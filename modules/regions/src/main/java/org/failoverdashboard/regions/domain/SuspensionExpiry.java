package org.failoverdashboard.regions.domain;

import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.failoverdashboard.regions.api.edits.InventoryEdit;
import org.failoverdashboard.regions.api.edits.InventoryEdit.Maintenance;
import org.failoverdashboard.regions.api.edits.InventoryEdit.Pause;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.Suspension;
import org.jspecify.annotations.Nullable;

/** Finds expired cluster pauses and node maintenance periods. */
public final class SuspensionExpiry {
  private SuspensionExpiry() {}

  /** Returns the edits that end the expired suspensions. */
  public static List<InventoryEdit> of(List<Cluster> clusters, Instant now) {
    return clusters.stream().flatMap(cluster -> editsFor(cluster, now)).toList();
  }

  private static Stream<InventoryEdit> editsFor(Cluster cluster, Instant now) {
    Suspension pause = cluster.pausedBy();
    Stream<InventoryEdit> resumeEdits =
        isExpired(pause, now)
            ? Stream.of(new Pause(cluster.name(), false, expiryReason(pause)))
            : Stream.empty();
    Stream<InventoryEdit> nodeEdits =
        cluster.nodes().stream()
            .filter(node -> isExpired(node.maintainedBy(), now))
            .map(node ->
                new Maintenance(
                    cluster.name(), node.name(), false, expiryReason(node.maintainedBy())));
    return Stream.concat(resumeEdits, nodeEdits);
  }

  private static boolean isExpired(@Nullable Suspension suspension, Instant now) {
    return suspension != null && suspension.isExpired(now);
  }

  private static String expiryReason(@Nullable Suspension suspension) {
    return suspension == null
        ? ""
        : "the duration set by " + suspension.by().name() + " has expired";
  }
}
