package org.failoverdashboard.web.yaml;

import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.databind.annotation.JsonNaming;
import java.util.List;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.failoverdashboard.alerting.api.AlertingForm;
import org.failoverdashboard.alerting.api.ChannelService;
import org.failoverdashboard.regions.api.edits.ClusterForm;
import org.failoverdashboard.regions.api.edits.InventoryEdit;
import org.failoverdashboard.regions.api.edits.InventoryForm;
import org.failoverdashboard.regions.api.edits.RegionForm;
import org.jspecify.annotations.Nullable;

/**
 * An import or export document with the inventory and the alerting configuration. Omitted sections
 * are null.
 */
@JsonNaming(PropertyNamingStrategies.SnakeCaseStrategy.class)
@Schema(name = "InventoryForm")
public record ConfigurationDocument(
    @Nullable List<RegionForm> regions,
    @Nullable List<ClusterForm> clusters,
    @Nullable AlertingForm alerting) {

  public static ConfigurationDocument of(InventoryForm inventory, @Nullable AlertingForm alerting) {
    return new ConfigurationDocument(inventory.regions(), inventory.clusters(), alerting);
  }

  public InventoryForm inventory() {
    return new InventoryForm(regions, clusters);
  }

  /**
   * All of it as one edit.
   *
   * @param prune whether what it does not name is deleted
   */
  public InventoryEdit.Import toEdit(boolean prune, ChannelService channelService) {
    return new InventoryEdit.Import(
        inventory(),
        prune,
        alerting == null ? null : channelService.prepareImport(alerting, prune));
  }
}
