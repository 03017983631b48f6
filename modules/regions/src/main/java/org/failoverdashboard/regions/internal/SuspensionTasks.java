package org.failoverdashboard.regions.internal;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.inject.Produces;
import java.time.Duration;
import org.failoverdashboard.common.tasks.PeriodicTask;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.regions.api.inventory.Inventory;
import org.failoverdashboard.regions.domain.SuspensionExpiry;

/** Ends expired pauses and maintenance periods. It runs on every instance. */
@ApplicationScoped
class SuspensionTasks {
  /** Checks memory first to avoid a query. The stored state is authoritative. */
  @Produces
  static PeriodicTask expiry(Inventory inventory, StoredInventoryEditor editor, Time time) {
    return new PeriodicTask(
        "end-expired-suspensions",
        Duration.ofSeconds(1),
        () -> {
          if (!SuspensionExpiry.of(inventory.clusters(), time.now()).isEmpty()) {
            editor.endExpiredSuspensions();
          }
        });
  }
}
