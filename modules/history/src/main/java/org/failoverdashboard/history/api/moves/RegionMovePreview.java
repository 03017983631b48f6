package org.failoverdashboard.history.api.moves;

import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.failoverdashboard.core.api.DataLoss;
import org.failoverdashboard.failover.api.RegionMoveService.ClusterMovePreview;
import org.failoverdashboard.history.api.incidents.Incident;
import org.jspecify.annotations.Nullable;

/**
 * The dry-run result of a region evacuation or failback.
 *
 * @param clusters every affected cluster, movable or not
 * @param arriving how many primaries each region would gain
 * @param withoutStandby clusters left without a standby outside the closed regions
 * @param writesWait clusters left with too few synchronous standbys outside them
 */
public record RegionMovePreview(
    List<Item> clusters,
    Map<String, Long> arriving,
    List<String> withoutStandby,
    List<String> writesWait) {
  /**
   * A cluster.
   *
   * @param target null when it cannot move
   * @param bytesAtRisk in bytes of WAL known to be missing; null when it cannot move
   * @param lossExcluded whether it is proved that nothing acknowledged is lost; null as above
   * @param lossLimitBytes the most that can be lost; null unless the lease gate bounds the loss
   * @param estimate how long it would take no writes, from its own switchovers, or from its
   *     failovers where its primary is lost
   * @param blockedBy why it cannot move now; null when it can
   */
  public record Item(
      String cluster,
      String from,
      @Nullable String target,
      @Nullable String targetRegion,
      @Nullable Long bytesAtRisk,
      @Nullable Boolean lossExcluded,
      @Nullable Long lossLimitBytes,
      OutageEstimate estimate,
      @Nullable String blockedBy) {}

  public RegionMovePreview {
    clusters = List.copyOf(clusters);
    withoutStandby = List.copyOf(withoutStandby);
    writesWait = List.copyOf(writesWait);
  }

  /**
   * @param incidents of all clusters
   */
  public static RegionMovePreview of(List<ClusterMovePreview> previews, List<Incident> incidents) {
    return new RegionMovePreview(
        previews.stream().map(preview -> createItem(preview, incidents)).toList(),
        previews.stream()
            .map(ClusterMovePreview::targetRegion)
            .filter(Objects::nonNull)
            .collect(groupingBy(region -> region, TreeMap::new, counting())),
        previews.stream()
            .filter(preview -> preview.target() != null && preview.standbysLeft() == 0)
            .map(ClusterMovePreview::cluster)
            .toList(),
        previews.stream()
            .filter(preview -> preview.writesWait() != null)
            .map(ClusterMovePreview::cluster)
            .toList());
  }

  private static Item createItem(ClusterMovePreview preview, List<Incident> incidents) {
    DataLoss loss = preview.loss();
    List<Incident> similarIncidents =
        incidents.stream().filter(it -> it.planned() != preview.lost()).toList();
    return new Item(
        preview.cluster(),
        preview.from(),
        preview.target(),
        preview.targetRegion(),
        loss == null ? null : loss.bytes(),
        loss == null ? null : Boolean.valueOf(loss.isExcluded()),
        loss instanceof DataLoss.Bounded bounded ? Long.valueOf(bounded.limitBytes()) : null,
        preview.expectedOutageMs() != null
            ? new OutageEstimate(
                preview.expectedOutageMs(), "predicted from the current round trips and lag")
            : OutageEstimate.of(preview.cluster(), preview.target() != null, similarIncidents),
        preview.blockedBy());
  }
}
