package org.failoverdashboard.failover.internal;

import jakarta.annotation.PostConstruct;
import jakarta.annotation.PreDestroy;
import jakarta.annotation.Resource;
import jakarta.ejb.ConcurrencyManagement;
import jakarta.ejb.ConcurrencyManagementType;
import jakarta.ejb.DependsOn;
import jakarta.ejb.Singleton;
import jakarta.ejb.Startup;
import jakarta.ejb.Timeout;
import jakarta.ejb.Timer;
import jakarta.ejb.TimerConfig;
import jakarta.ejb.TimerService;
import jakarta.ejb.TransactionAttribute;
import jakarta.ejb.TransactionAttributeType;
import jakarta.enterprise.concurrent.ManagedThreadFactoryDefinition;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Inject;
import org.failoverdashboard.failover.internal.FailoverAssembly.FailoverTask;
import org.failoverdashboard.regions.api.inventory.Inventory;
import org.failoverdashboard.regions.api.inventory.Inventory.InventoryChanged;

/** Runs the failover module's periodic tasks on EJB timers, and forwards inventory changes. */
@Singleton
@Startup
@DependsOn("MonitoringTimers") // a failover that is running at shutdown needs the probes
@ConcurrencyManagement(ConcurrencyManagementType.BEAN)
@TransactionAttribute(TransactionAttributeType.NOT_SUPPORTED)
@ManagedThreadFactoryDefinition(name = FailoverTimers.THREADS, virtual = true)
public class FailoverTimers {
  static final String THREADS = "java:app/concurrent/failover";

  @Inject private FailoverAssembly failover;
  @Inject private Inventory inventory;
  @Resource private TimerService timers;

  /** Identifies timers by name, because the container serializes any other info on each call. */
  @PostConstruct
  void start() {
    unlessLocalCopy(failover::inventoryChanged);
    for (FailoverTask failoverTask : FailoverTask.values()) {
      timers.createIntervalTimer(
          0, failoverTask.every().toMillis(), new TimerConfig(failoverTask.name(), false));
    }
  }

  @Timeout
  void due(Timer timer) {
    unlessLocalCopy(() -> failover.perform(FailoverTask.valueOf((String) timer.getInfo())));
  }

  /** The local copy may name a former primary, so acting on it could fence the current one. */
  private void unlessLocalCopy(Runnable task) {
    if (!inventory.isLocalCopy()) {
      task.run();
    }
  }

  /** Public, as an EJB's observers must be. */
  public void inventoryChanged(@Observes InventoryChanged changed) {
    unlessLocalCopy(failover::inventoryChanged);
  }

  @PreDestroy
  void stop() {
    failover.stop();
  }
}
