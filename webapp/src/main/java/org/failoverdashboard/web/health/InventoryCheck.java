package org.failoverdashboard.web.health;

import jakarta.annotation.Priority;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Inject;
import org.eclipse.microprofile.health.HealthCheck;
import org.eclipse.microprofile.health.HealthCheckResponse;
import org.eclipse.microprofile.health.Startup;
import org.failoverdashboard.common.ControlDatabase;
import org.failoverdashboard.common.ControlDatabase.ControlDatabaseReady;
import org.failoverdashboard.regions.api.inventory.Inventory;

/**
 * The startup check, which passes once the inventory is loaded from the control database or the
 * local copy.
 */
@Startup
@ApplicationScoped
public class InventoryCheck implements HealthCheck {
  private static final int AFTER_INVENTORY_PRIORITY = 10_000;

  @Inject private ControlDatabase database;
  @Inject private Inventory inventory;

  private volatile boolean inventoryLoaded;

  void onDatabaseReady(@Observes @Priority(AFTER_INVENTORY_PRIORITY) ControlDatabaseReady ready) {
    inventoryLoaded = true;
  }

  @Override
  public HealthCheckResponse call() {
    return HealthCheckResponse.named("inventory")
        .status(inventory.isLocalCopy() || inventoryLoaded)
        .withData("control_database", database.status().state().name())
        .build();
  }
}
