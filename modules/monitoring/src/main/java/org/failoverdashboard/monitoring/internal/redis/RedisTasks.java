package org.failoverdashboard.monitoring.internal.redis;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.inject.Produces;
import java.time.Duration;
import org.failoverdashboard.common.tasks.PeriodicTask;
import org.failoverdashboard.common.tasks.PeriodicTask.Trigger;
import org.failoverdashboard.common.time.RoundRobinBatcher;
import org.failoverdashboard.monitoring.api.views.ClusterView;
import org.failoverdashboard.monitoring.api.views.LiveClusterViews;
import org.failoverdashboard.regions.api.inventory.Inventory;

/**
 * Starts and stops Redis sharing with the application, and renews shared views before they expire.
 */
@ApplicationScoped
class RedisTasks {
  private static final int BATCHES = 20;

  /** Each cluster's view is renewed three times per time to live. */
  private static final Duration INTERVAL = RedisKeyLayout.TIME_TO_LIVE.dividedBy(3 * BATCHES);

  @Produces
  static PeriodicTask renewal(
      RedisLiveStore store, LiveClusterViews live, PeerViewCache peerViews, Inventory inventory) {
    RoundRobinBatcher batcher = new RoundRobinBatcher(BATCHES);
    store.start();
    PeriodicTask.Action renewAction =
        () -> {
          store.ensureSubscribed(peerViews::onMessage, inventory::refresh);
          batcher.next(live.clusters(), ClusterView::id).forEach(store::renew);
        };
    return new PeriodicTask("renew-live-state", INTERVAL, renewAction)
        .atStartup()
        .triggeredBy(Trigger.VIRTUAL_THREAD)
        .onStop(store::close);
  }
}
