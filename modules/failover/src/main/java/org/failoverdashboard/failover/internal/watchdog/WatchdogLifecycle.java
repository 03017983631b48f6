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
import jakarta.enterprise.concurrent.ManagedThreadFactoryDefinition;
import jakarta.inject.Inject;
import java.util.List;

/**
 * Runs the watchdog only while the loops that it checks should run. It uses no timer, because
 * timers share a pool.
 */
@Singleton
@Startup
@DependsOn("FailoverTimers")
@TransactionAttribute(TransactionAttributeType.NOT_SUPPORTED)
@ManagedThreadFactoryDefinition(name = WatchdogLifecycle.THREADS)
public class WatchdogLifecycle {
  static final String THREADS = "java:app/concurrent/watchdog";

  @Inject private Watchdog watchdog;

  @Resource(lookup = THREADS)
  private ManagedThreadFactory threads;

  private List<Thread> loops = List.of();

  @PostConstruct
  void start() {
    loops = watchdog.start(threads);
  }

  @PreDestroy
  void stop() {
    loops.forEach(Thread::interrupt);
  }
}
