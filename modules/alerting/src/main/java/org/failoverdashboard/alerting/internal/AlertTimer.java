package org.failoverdashboard.alerting.internal;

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
import jakarta.enterprise.concurrent.ManagedThreadFactoryDefinition;
import jakarta.inject.Inject;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import org.failoverdashboard.alerting.domain.Pace;
import org.failoverdashboard.regions.api.ControlDatabase;
import org.failoverdashboard.regions.api.ControlDatabaseException;
import org.failoverdashboard.regions.api.time.Time;

/** Periodically evaluates alerts and starts the delivery of notifications. */
@Singleton
@Startup
@ConcurrencyManagement(ConcurrencyManagementType.BEAN)
@TransactionAttribute(TransactionAttributeType.NOT_SUPPORTED)
@ManagedThreadFactoryDefinition(name = AlertTimer.THREADS, virtual = true)
public class AlertTimer {
  static final String THREADS = "java:app/concurrent/alerting";

  private static final Logger LOG = System.getLogger(AlertTimer.class.getName());
  private static final long EVERY_MS = 200;

  @Inject private AlertWatch watch;
  @Inject private Delivery delivery;
  @Inject private AwayNotice away;
  @Inject private ControlDatabase database;
  @Inject private Time time;
  @Resource private TimerService timers;
  private final Pace pace = new Pace();

  @PostConstruct
  void start() {
    timers.createIntervalTimer(EVERY_MS, EVERY_MS, new TimerConfig("alerts", false));
  }

  /** A failed run is retried at the next interval. */
  @Timeout
  void due() {
    long begun = time.nanoTime();
    if (!pace.isDue(watch.isPressing(), begun)) {
      return;
    }
    try {
      look();
    } catch (RuntimeException unexpected) {
      LOG.log(Level.ERROR, "Alert evaluation failed and will be retried", unexpected);
    } finally {
      pace.looked(begun, time.nanoTime());
    }
  }

  private void look() {
    if (!database.migrated()) {
      return;
    }
    ControlDatabase.Status status = database.status();
    if (status.state() == ControlDatabase.State.UNREACHABLE) {
      away.away(status.reason());
      return;
    }
    try {
      delivery.goOn();
      boolean leads = watch.look();
      if (leads) {
        delivery.deliver();
      }
      away.answered(leads);
    } catch (ControlDatabaseException gone) {
      LOG.log(Level.DEBUG, "Alert evaluation is waiting for the control database", gone);
      away.away("The control database is unavailable.");
    }
  }
}
