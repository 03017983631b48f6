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
import jakarta.enterprise.concurrent.ManagedThreadFactory;
import jakarta.enterprise.concurrent.ManagedThreadFactoryDefinition;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Inject;
import java.util.ArrayList;
import java.util.List;
import org.failoverdashboard.common.postgres.ConnectionScope;
import org.failoverdashboard.common.time.PeriodicLoop;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.regions.api.inventory.Inventory;
import org.failoverdashboard.regions.api.inventory.Inventory.InventoryChanged;

/** Runs the failover module's periodic tasks, and forwards inventory changes. */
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
  @Inject private Time time;
  @Resource private TimerService timers;

  @Resource(lookup = THREADS)
  private ManagedThreadFactory threads;

  private final List<Thread> loops = new ArrayList<>();

  /** Identifies timers by name, because the container serializes any other info on each call. */
  @PostConstruct
  void start() {
    unlessLocalCopy(failover.runner()::inventoryChanged);
    for (FailoverTask failoverTask : FailoverTask.values()) {
      // The lease stays on a timer, because busy virtual threads could delay its renewal.
      if (failoverTask != FailoverTask.LEAD && failoverTask.every().toMillis() < 1_000) {
        Runnable task = () -> unlessLocalCopy(() -> failover.runner().perform(failoverTask));
        loops.add(
            new PeriodicLoop("failover-" + failoverTask, failoverTask.every(), task, time)
                .start(threads));
      } else {
        timers.createIntervalTimer(
            0, failoverTask.every().toMillis(), new TimerConfig(failoverTask.name(), false));
      }
    }
  }

  @Timeout
  void due(Timer timer) {
    FailoverTask task = FailoverTask.valueOf((String) timer.getInfo());
    Runnable work = () -> unlessLocalCopy(() -> failover.runner().perform(task));
    if (task == FailoverTask.RECORDS) {
      // Other tasks wait for nodes, and must not hold a connection meanwhile.
      ConnectionScope.run(work);
    } else {
      work.run();
    }
  }

  /** The local copy may name a former primary, so acting on it could fence the current one. */
  private void unlessLocalCopy(Runnable task) {
    if (!inventory.isLocalCopy()) {
      task.run();
    }
  }

  /** Public, as an EJB's observers must be. */
  public void inventoryChanged(@Observes InventoryChanged changed) {
    unlessLocalCopy(failover.runner()::inventoryChanged);
  }

  @PreDestroy
  void stop() {
    loops.forEach(Thread::interrupt);
    failover.runner().stop();
  }
}
