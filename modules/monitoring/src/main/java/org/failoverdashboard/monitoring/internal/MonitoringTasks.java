package org.failoverdashboard.monitoring.internal;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.inject.Produces;
import java.util.List;
import org.failoverdashboard.common.tasks.PeriodicTask;
import org.failoverdashboard.common.tasks.PeriodicTask.Trigger;
import org.failoverdashboard.common.threads.CarrierThreadGuard;
import org.failoverdashboard.regions.api.inventory.Inventory.InventoryChanged;

/** Schedules the monitoring tasks, and forwards inventory changes. */
@ApplicationScoped
class MonitoringTasks {
  @Produces
  static List<PeriodicTask> tasks(MonitoringAssembly monitoring) {
    return monitoring.tasks();
  }

  @Produces
  static PeriodicTask carrierThreadGuard() {
    return new PeriodicTask(
            "guard-carrier-threads", CarrierThreadGuard.INTERVAL, new CarrierThreadGuard()::run)
        .triggeredBy(Trigger.PLATFORM_THREAD);
  }

  static void inventoryChanged(@Observes InventoryChanged changed, MonitoringAssembly monitoring) {
    monitoring.inventoryChanged();
  }
}
