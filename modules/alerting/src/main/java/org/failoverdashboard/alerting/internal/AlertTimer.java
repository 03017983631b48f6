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
import org.failoverdashboard.alerting.domain.AlertEvaluationSchedule;
import org.failoverdashboard.common.ControlDatabase;
import org.failoverdashboard.common.ControlDatabaseException;
import org.failoverdashboard.common.time.Time;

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

  @Inject private AlertMonitor watch;
  @Inject private NotificationDispatcher notificationDispatcher;
  @Inject private ControlDatabaseOutageNotifier outageNotifier;
  @Inject private ControlDatabase database;
  @Inject private Time time;
  @Resource private TimerService timers;
  private final AlertEvaluationSchedule schedule = new AlertEvaluationSchedule();

  @PostConstruct
  void start() {
    timers.createIntervalTimer(EVERY_MS, EVERY_MS, new TimerConfig("alerts", false));
  }

  /** A failed run is retried at the next interval. */
  @Timeout
  void due() {
    long begun = time.nanoTime();
    if (!schedule.isDue(watch.isUrgent(), begun)) {
      return;
    }
    try {
      evaluate();
    } catch (RuntimeException unexpected) {
      LOG.log(Level.ERROR, "Alert evaluation failed and will be retried", unexpected);
    } finally {
      schedule.recordEvaluation(begun, time.nanoTime());
    }
  }

  private void evaluate() {
    if (!database.migrated()) {
      return;
    }
    ControlDatabase.Status status = database.status();
    if (status.state() == ControlDatabase.State.UNREACHABLE) {
      outageNotifier.onUnavailable(status.reason());
      return;
    }
    try {
      notificationDispatcher.renewClaims();
      boolean leads = watch.evaluate();
      if (leads) {
        notificationDispatcher.deliver();
      }
      outageNotifier.onAvailable(leads);
    } catch (ControlDatabaseException gone) {
      LOG.log(Level.DEBUG, "Alert evaluation is waiting for the control database", gone);
      outageNotifier.onUnavailable("The control database is unavailable.");
    }
  }
}
