package org.failoverdashboard.history.domain.playback;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.failoverdashboard.common.time.TokenBucket;
import org.failoverdashboard.monitoring.api.views.ClusterView;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.jspecify.annotations.Nullable;

/**
 * Rate-limits the recording of cluster view changes.
 *
 * <p>Only the newest view of a cluster can be pending, so writes and memory stay bounded when
 * clusters flap.
 */
public final class ViewChangeThrottle {
  /** A failover and its end take some twenty. */
  private static final int CLUSTER_BURST = 60;

  private static final double CLUSTER_RATE_PER_SECOND = 1;

  /** A thousand clusters that are seen for the first time take some four each. */
  private static final int FLEET_BURST = 5_000;

  private static final double FLEET_RATE_PER_SECOND = 200;

  /** A view and when it was seen. */
  public record Seen(ClusterView view, Instant at) {}

  private final Map<ClusterId, Known> stateByCluster = new ConcurrentHashMap<>();
  private final TokenBucket fleetBucket;

  public ViewChangeThrottle(long nowNanos) {
    this.fleetBucket = new TokenBucket(FLEET_BURST, FLEET_RATE_PER_SECOND, nowNanos);
  }

  /** The view, when it is to be recorded now. */
  public Optional<Seen> changed(ClusterView view, Instant changedAt, long nowNanos) {
    return stateByCluster
        .computeIfAbsent(view.id(), _ -> new Known(nowNanos))
        .offerChange(view, changedAt, nowNanos);
  }

  /** Those that waited and are to be recorded now. */
  public List<Seen> due(Set<ClusterId> monitoredClusters, long nowNanos) {
    stateByCluster.keySet().retainAll(monitoredClusters);
    return stateByCluster.values().stream()
        .flatMap(clusterThrottle -> clusterThrottle.pollDue(nowNanos).stream())
        .toList();
  }

  private final class Known {
    private final TokenBucket clusterBucket;
    private @Nullable ClusterView lastRecordedView;
    private @Nullable Seen pendingChange;

    private Known(long nowNanos) {
      this.clusterBucket = new TokenBucket(CLUSTER_BURST, CLUSTER_RATE_PER_SECOND, nowNanos);
    }

    synchronized Optional<Seen> offerChange(ClusterView view, Instant changedAt, long nowNanos) {
      if (lastRecordedView != null && ViewEvents.sameState(lastRecordedView, view)) {
        pendingChange = null;
        return Optional.empty();
      }
      // What has waited in vain keeps the moment at which it became so.
      if (pendingChange == null || !ViewEvents.sameState(pendingChange.view(), view)) {
        pendingChange = new Seen(view, changedAt);
      }
      return pollDue(nowNanos);
    }

    synchronized Optional<Seen> pollDue(long nowNanos) {
      Seen seen = pendingChange;
      if (seen == null
          || !clusterBucket.tryAcquire(nowNanos)
          || !fleetBucket.tryAcquire(nowNanos)) {
        return Optional.empty();
      }
      pendingChange = null;
      lastRecordedView = seen.view();
      return Optional.of(seen);
    }
  }
}
