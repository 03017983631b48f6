package org.failoverdashboard.monitoring.internal.redis;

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
import org.failoverdashboard.common.time.RoundRobinBatcher;
import org.failoverdashboard.monitoring.api.views.ClusterView;
import org.failoverdashboard.monitoring.api.views.LiveClusterViews;
import org.failoverdashboard.regions.api.inventory.Inventory;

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
  private static final long RENEW_EVERY_MS = RedisKeyLayout.TIME_TO_LIVE.toMillis() / 3 / TURNS;

  @Inject private RedisLiveStore store;
  @Inject private LiveClusterViews live;
  @Inject private PeerViewCache sights;
  @Inject private Inventory inventory;
  @Resource private TimerService timers;
  private final RoundRobinBatcher roundRobinBatcher = new RoundRobinBatcher(TURNS);

  @PostConstruct
  void start() {
    store.start();
    store.ensureSubscribed(sights::heard, inventory::refresh);
    timers.createIntervalTimer(RENEW_EVERY_MS, RENEW_EVERY_MS, new TimerConfig(null, false));
  }

  @Timeout
  void renew() {
    store.ensureSubscribed(sights::heard, inventory::refresh);
    roundRobinBatcher.next(live.clusters(), ClusterView::id).forEach(store::renew);
  }

  @PreDestroy
  void stop() {
    store.close();
  }
}
