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
    return clusters.stream().flatMap(cluster -> of(cluster, now)).toList();
  }

  private static Stream<InventoryEdit> of(Cluster cluster, Instant now) {
    Suspension pause = cluster.pausedBy();
    Stream<InventoryEdit> resumed =
        isOver(pause, now)
            ? Stream.of(new Pause(cluster.name(), false, reason(pause)))
            : Stream.empty();
    Stream<InventoryEdit> nodes =
        cluster.nodes().stream()
            .filter(node -> isOver(node.maintainedBy(), now))
            .map(node ->
                new Maintenance(cluster.name(), node.name(), false, reason(node.maintainedBy())));
    return Stream.concat(resumed, nodes);
  }

  private static boolean isOver(@Nullable Suspension said, Instant now) {
    return said != null && said.isExpired(now);
  }

  private static String reason(@Nullable Suspension said) {
    return said == null ? "" : "the duration set by " + said.by().name() + " has expired";
  }
}
