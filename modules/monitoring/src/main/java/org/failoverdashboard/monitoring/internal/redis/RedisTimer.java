package org.failoverdashboard.monitoring.internal.redis;

import jakarta.annotation.PostConstruct;
import jakarta.annotation.PreDestroy;
import jakarta.annotation.Resource;
import jakarta.ejb.ConcurrencyManagement;
import jakarta.ejb.ConcurrencyManagementType;
import jakarta.ejb.Singleton;
import jakarta.ejb.Startup;
import jakarta.ejb.TransactionAttribute;
import jakarta.ejb.TransactionAttributeType;
import jakarta.enterprise.concurrent.ManagedThreadFactory;
import jakarta.inject.Inject;
import java.time.Duration;
import org.failoverdashboard.common.time.PeriodicLoop;
import org.failoverdashboard.common.time.RoundRobinBatcher;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.monitoring.api.views.ClusterView;
import org.failoverdashboard.monitoring.api.views.LiveClusterViews;
import org.failoverdashboard.monitoring.internal.MonitoringTimers;
import org.failoverdashboard.regions.api.inventory.Inventory;
import org.jspecify.annotations.Nullable;

/**
 * Starts and stops Redis sharing with the application, and renews shared views before they expire.
 */
@Singleton
@Startup
@ConcurrencyManagement(ConcurrencyManagementType.BEAN)
@TransactionAttribute(TransactionAttributeType.NOT_SUPPORTED)
public class RedisTimer {
  private static final int TURNS = 20;

  /** Each cluster's view is renewed three times per time to live. */
  private static final Duration INTERVAL = RedisKeyLayout.TIME_TO_LIVE.dividedBy(3 * TURNS);

  @Inject private RedisLiveStore store;
  @Inject private LiveClusterViews live;
  @Inject private PeerViewCache sights;
  @Inject private Inventory inventory;
  @Inject private Time time;

  @Resource(lookup = MonitoringTimers.THREADS)
  private ManagedThreadFactory threads;

  private @Nullable Thread loop;
  private final RoundRobinBatcher roundRobinBatcher = new RoundRobinBatcher(TURNS);

  @PostConstruct
  void start() {
    store.start();
    store.ensureSubscribed(sights::heard, inventory::refresh);
    loop = new PeriodicLoop("renew-live-state", INTERVAL, this::renew, time).start(threads);
  }

  private void renew() {
    store.ensureSubscribed(sights::heard, inventory::refresh);
    roundRobinBatcher.next(live.clusters(), ClusterView::id).forEach(store::renew);
  }

  @PreDestroy
  void stop() {
    if (loop != null) {
      loop.interrupt();
    }
    store.close();
  }
}
