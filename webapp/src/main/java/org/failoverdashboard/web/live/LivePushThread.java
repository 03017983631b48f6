package org.failoverdashboard.web.live;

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
import jakarta.enterprise.concurrent.ManagedThreadFactory;
import jakarta.enterprise.concurrent.ManagedThreadFactoryDefinition;
import jakarta.inject.Inject;
import org.failoverdashboard.web.access.WebSocketAuthorizer;
import org.failoverdashboard.web.live.samples.RecentSamples;
import org.failoverdashboard.web.live.status.DegradedComponents;
import org.jspecify.annotations.Nullable;

/**
 * Starts the push thread and its one-second timer.
 *
 * <p>It is a platform thread, because a virtual thread would queue behind the processing of probe
 * results.
 */
@Singleton
@Startup
@ConcurrencyManagement(ConcurrencyManagementType.BEAN)
@TransactionAttribute(TransactionAttributeType.NOT_SUPPORTED)
@ManagedThreadFactoryDefinition(name = LivePushThread.THREADS)
public class LivePushThread {
  static final String THREADS = "java:app/concurrent/live";

  private static final long TICK_MS = 1_000;

  @Resource(lookup = THREADS)
  private ManagedThreadFactory threads;

  @Resource private TimerService timers;
  @Inject private LiveEventQueue hub;
  @Inject private DegradedComponents parts;
  @Inject private RecentSamples samples;
  @Inject private WebSocketAuthorizer sessions;
  private @Nullable Thread thread;

  @PostConstruct
  void start() {
    Thread started = threads.newThread(hub::run);
    started.setName("live-push");
    started.start();
    thread = started;
    timers.createIntervalTimer(TICK_MS, TICK_MS, new TimerConfig("tick", false));
  }

  @Timeout
  void tick() {
    samples.sample();
    sessions.revalidate();
    hub.tick(parts.check());
  }

  @PreDestroy
  void stop() {
    if (thread != null) {
      thread.interrupt();
    }
  }
}
