package org.failoverdashboard.regions.internal;

import jakarta.annotation.PostConstruct;
import jakarta.annotation.Resource;
import jakarta.ejb.ConcurrencyManagement;
import jakarta.ejb.ConcurrencyManagementType;
import jakarta.ejb.Singleton;
import jakarta.ejb.Startup;
import jakarta.ejb.Timeout;
import jakarta.ejb.TimerConfig;
import jakarta.ejb.TimerService;
import jakarta.ejb.TransactionAttribute;
import jakarta.ejb.TransactionAttributeType;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Inject;
import org.failoverdashboard.common.ControlDatabase.ControlDatabaseUnreachable;

/**
 * Keeps the inventory on disk, and loads it if the control database is unreachable at startup. A
 * timer writes the file, so that a failover never waits for the disk.
 */
@Singleton
@Startup
@ConcurrencyManagement(ConcurrencyManagementType.BEAN)
@TransactionAttribute(TransactionAttributeType.NOT_SUPPORTED)
public class LocalInventoryCopy {
  private static final long EVERY_MS = 1_000;

  @Inject private MemoryInventory inventory;
  @Inject private InventoryFile file;
  @Resource private TimerService timers;

  @PostConstruct
  void start() {
    timers.createIntervalTimer(EVERY_MS, EVERY_MS, new TimerConfig("inventory copy", false));
  }

  @Timeout
  void save() {
    inventory.confirmed().ifPresent(file::save);
  }

  public void load(@Observes ControlDatabaseUnreachable unreachable) {
    file.read().ifPresent(inventory::startFrom);
  }
}
