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
import jakarta.inject.Inject;
import org.failoverdashboard.common.ControlDatabaseException;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.regions.api.inventory.Inventory;
import org.failoverdashboard.regions.domain.SuspensionExpiry;

/** Ends expired pauses and maintenance periods. It runs on every instance. */
@Singleton
@Startup
@ConcurrencyManagement(ConcurrencyManagementType.BEAN)
@TransactionAttribute(TransactionAttributeType.NOT_SUPPORTED)
public class SuspensionExpiryTimer {
  private static final System.Logger LOG = System.getLogger(SuspensionExpiryTimer.class.getName());
  private static final long EVERY_MS = 1_000;

  @Inject private Inventory inventory;
  @Inject private StoredInventoryEditor editor;
  @Inject private Time time;
  @Resource private TimerService timers;

  @PostConstruct
  void start() {
    timers.createIntervalTimer(EVERY_MS, EVERY_MS, new TimerConfig("hands off", false));
  }

  /** Checks memory first to avoid a query. The stored state is authoritative. */
  @Timeout
  void end() {
    if (SuspensionExpiry.of(inventory.clusters(), time.now()).isEmpty()) {
      return;
    }
    try {
      editor.endExpiredSuspensions();
    } catch (ControlDatabaseException away) {
      LOG.log(
          System.Logger.Level.DEBUG,
          "Could not end an expired pause or maintenance period; retrying",
          away);
    }
  }
}
