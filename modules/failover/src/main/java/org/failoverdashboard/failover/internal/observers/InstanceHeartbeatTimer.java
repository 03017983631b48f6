package org.failoverdashboard.failover.internal.observers;

import jakarta.annotation.PostConstruct;
import jakarta.annotation.PreDestroy;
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
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.sql.SQLException;
import org.failoverdashboard.common.ControlDatabase;

/** Writes this instance's heartbeat every second. */
@Singleton
@Startup
@ConcurrencyManagement(ConcurrencyManagementType.BEAN)
@TransactionAttribute(TransactionAttributeType.NOT_SUPPORTED)
public class InstanceHeartbeatTimer {
  private static final Logger LOG = System.getLogger(InstanceHeartbeatTimer.class.getName());
  private static final long EVERY_MS = 1_000;

  @Inject private InstanceHeartbeat instanceHeartbeat;
  @Inject private ControlDatabase database;
  @Resource private TimerService timers;

  @PostConstruct
  void start() {
    timers.createIntervalTimer(0, EVERY_MS, new TimerConfig("presence", false));
  }

  @Timeout
  void renew() {
    if (!database.migrated()) {
      return;
    }
    try {
      instanceHeartbeat.renew();
    } catch (SQLException failure) {
      database.reportUnavailable("The control database is unavailable: " + failure.getMessage());
    }
  }

  @PreDestroy
  void stop() {
    if (!database.migrated()) {
      return;
    }
    try {
      instanceHeartbeat.deregister();
    } catch (SQLException gone) {
      LOG.log(Level.DEBUG, "Could not deregister this instance from the control database.", gone);
    }
  }
}
