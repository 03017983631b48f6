package org.failoverdashboard.regions.internal;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Inject;
import java.time.Duration;
import org.failoverdashboard.common.ControlDatabase.ControlDatabaseUnreachable;
import org.failoverdashboard.common.tasks.PeriodicTask;

/**
 * Keeps the inventory on disk, and loads it if the control database is unreachable at startup. A
 * periodic task writes the file, so that a failover never waits for the disk.
 */
@ApplicationScoped
class LocalInventoryCopy {

  @Inject private MemoryInventory inventory;
  @Inject private InventoryFile file;

  @Produces
  PeriodicTask task() {
    return new PeriodicTask(
        "save-inventory-copy",
        Duration.ofSeconds(1),
        () -> inventory.confirmedSnapshot().ifPresent(file::save));
  }

  void load(@Observes ControlDatabaseUnreachable unreachable) {
    file.read().ifPresent(inventory::startFrom);
  }
}
