package org.failoverdashboard.faults;

import java.util.List;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.regions.api.edits.ClusterForm;
import org.failoverdashboard.regions.api.edits.EditPlan;
import org.failoverdashboard.regions.api.edits.InventoryEdit;
import org.failoverdashboard.regions.api.edits.InventoryEditor;
import org.failoverdashboard.regions.api.edits.InventoryForm;
import org.failoverdashboard.regions.api.edits.RegionForm;
import org.failoverdashboard.regions.api.edits.VersionedForm;

/**
 * Applies the only edit that the failover module makes: starting or ending a node's maintenance.
 */
record MaintenanceEditor(StoredInventory inventory) implements InventoryEditor {
  @Override
  public EditPlan edit(InventoryEdit edit, Options options, Actor actor) {
    inventory.apply((InventoryEdit.Maintenance) edit, actor);
    return new EditPlan(List.of(), List.of());
  }

  @Override
  public InventoryForm export() {
    throw new UnsupportedOperationException();
  }

  @Override
  public List<VersionedForm<RegionForm>> regions() {
    throw new UnsupportedOperationException();
  }

  @Override
  public List<VersionedForm<ClusterForm>> clusters() {
    throw new UnsupportedOperationException();
  }
}
