package org.failoverdashboard.monitoring.internal;

import jakarta.annotation.PostConstruct;
import jakarta.annotation.PreDestroy;
import jakarta.annotation.Resource;
import jakarta.ejb.ConcurrencyManagement;
import jakarta.ejb.ConcurrencyManagementType;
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
import org.failoverdashboard.common.threads.CarrierThreadGuard;
import org.failoverdashboard.common.time.PeriodicLoop;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.monitoring.internal.MonitoringAssembly.MonitoringTask;
import org.failoverdashboard.regions.api.inventory.Inventory.InventoryChanged;

/** Runs the periodic monitoring tasks. Timers are not persistent: each instance runs its own. */
@Singleton
@Startup
@ConcurrencyManagement(ConcurrencyManagementType.BEAN)
@TransactionAttribute(TransactionAttributeType.NOT_SUPPORTED)
@ManagedThreadFactoryDefinition(name = MonitoringTimers.THREADS, virtual = true)
public class MonitoringTimers {
  public static final String THREADS = "java:app/concurrent/monitoring";

  @Inject private MonitoringAssembly monitoring;
  @Inject private Time time;
  @Resource private TimerService timers;

  @Resource(lookup = THREADS)
  private ManagedThreadFactory threads;

  private final List<Thread> loops = new ArrayList<>();

  /** Identifies timers by name, because the container serializes any other info on each call. */
  @PostConstruct
  void start() {
    loops.add(
        new PeriodicLoop(
                "carrier-guard", CarrierThreadGuard.INTERVAL, new CarrierThreadGuard(), time)
            .start(Thread.ofPlatform().daemon().factory()));
    for (MonitoringTask monitoringTask : MonitoringTask.values()) {
      if (monitoringTask.every().toMillis() < 1_000) {
        Runnable task = () -> monitoring.perform(monitoringTask);
        loops.add(
            new PeriodicLoop("monitoring-" + monitoringTask, monitoringTask.every(), task, time)
                .start(threads));
      } else {
        timers.createIntervalTimer(
            0, monitoringTask.every().toMillis(), new TimerConfig(monitoringTask.name(), false));
      }
    }
  }

  @Timeout
  void due(Timer timer) {
    monitoring.perform(MonitoringTask.valueOf((String) timer.getInfo()));
  }

  public void inventoryChanged(@Observes InventoryChanged changed) {
    monitoring.inventoryChanged();
  }

  @PreDestroy
  void stop() {
    loops.forEach(Thread::interrupt);
    monitoring.stop();
  }
}
