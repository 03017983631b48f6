package org.failoverdashboard.failover.internal.watchdog;

import jakarta.annotation.PostConstruct;
import jakarta.annotation.PreDestroy;
import jakarta.annotation.Resource;
import jakarta.ejb.DependsOn;
import jakarta.ejb.Singleton;
import jakarta.ejb.Startup;
import jakarta.ejb.TransactionAttribute;
import jakarta.ejb.TransactionAttributeType;
import jakarta.enterprise.concurrent.ManagedThreadFactory;
import jakarta.inject.Inject;
import java.util.List;
import org.failoverdashboard.common.threads.ManagedThreads;

/**
 * Runs the watchdog only while the loops that it checks should run. It uses no timer, because
 * timers share a pool.
 */
@Singleton
@Startup
@DependsOn("LeaseTimer")
@TransactionAttribute(TransactionAttributeType.NOT_SUPPORTED)
public class WatchdogLifecycle {

  @Inject private Watchdog watchdog;

  @Resource(lookup = ManagedThreads.PLATFORM)
  private ManagedThreadFactory threads;

  private List<Thread> watchdogThreads = List.of();

  @PostConstruct
  void start() {
    watchdogThreads = watchdog.start(threads);
  }

  @PreDestroy
  void stop() {
    watchdogThreads.forEach(Thread::interrupt);
  }
}
