package org.failoverdashboard.regions.api.edits;

import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.databind.annotation.JsonNaming;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** An inventory document for import or export, which may be partial. Null means omitted. */
@JsonNaming(PropertyNamingStrategies.SnakeCaseStrategy.class)
public record InventoryForm(
    @Nullable List<RegionForm> regions, @Nullable List<ClusterForm> clusters) {

  /** Returns a copy with only the matching clusters and regions. */
  public InventoryForm only(Predicate<String> clusterFilter, Predicate<String> regionFilter) {
    return new InventoryForm(
        regions == null
            ? null
            : regions.stream().filter(region -> matchesName(region.code(), regionFilter)).toList(),
        clusters == null
            ? null
            : clusters.stream()
                .filter(cluster -> matchesName(cluster.name(), clusterFilter))
                .toList());
  }

  private static boolean matchesName(@Nullable String name, Predicate<String> filter) {
    return name != null && filter.test(name);
  }
}
