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
import jakarta.ejb.TimerConfig;
import jakarta.ejb.TimerService;
import jakarta.ejb.TransactionAttribute;
import jakarta.ejb.TransactionAttributeType;
import jakarta.inject.Inject;
import org.failoverdashboard.failover.internal.instances.LeaderLease;

/**
 * Starts and stops failover with the application. The lease has its own timer, so that no other
 * task can delay its renewal.
 */
@Singleton
@Startup
@DependsOn("PeriodicTaskScheduler") // a failover that is running at shutdown needs the probes
@ConcurrencyManagement(ConcurrencyManagementType.BEAN)
@TransactionAttribute(TransactionAttributeType.NOT_SUPPORTED)
public class LeaseTimer {
  @Inject private FailoverLifecycle failover;
  @Resource private TimerService timers;

  @PostConstruct
  void start() {
    failover.applyInventory();
    timers.createIntervalTimer(
        0, LeaderLease.RENEWAL_INTERVAL.toMillis(), new TimerConfig("lease", false));
  }

  @Timeout
  void renew() {
    failover.renewLease();
  }

  @PreDestroy
  void stop() {
    failover.stop();
  }
}
