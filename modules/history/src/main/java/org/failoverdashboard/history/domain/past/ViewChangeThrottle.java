package org.failoverdashboard.history.domain.past;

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
  private static final int BURST = 60;

  private static final double PER_SECOND = 1;

  /** A thousand clusters that are seen for the first time take some four each. */
  private static final int FLEET_BURST = 5_000;

  private static final double FLEET_PER_SECOND = 200;

  /** A view and when it was seen. */
  public record Seen(ClusterView view, Instant at) {}

  private final Map<ClusterId, Known> known = new ConcurrentHashMap<>();
  private final TokenBucket fleet;

  public ViewChangeThrottle(long nowNanos) {
    this.fleet = new TokenBucket(FLEET_BURST, FLEET_PER_SECOND, nowNanos);
  }

  /** The view, when it is to be recorded now. */
  public Optional<Seen> changed(ClusterView view, Instant at, long nowNanos) {
    return known.computeIfAbsent(view.id(), _ -> new Known(nowNanos)).changed(view, at, nowNanos);
  }

  /** Those that waited and are to be recorded now. */
  public List<Seen> due(Set<ClusterId> watched, long nowNanos) {
    known.keySet().retainAll(watched);
    return known.values().stream().flatMap(each -> each.due(nowNanos).stream()).toList();
  }

  private final class Known {
    private final TokenBucket own;
    private @Nullable ClusterView recorded;
    private @Nullable Seen waiting;

    private Known(long nowNanos) {
      this.own = new TokenBucket(BURST, PER_SECOND, nowNanos);
    }

    synchronized Optional<Seen> changed(ClusterView view, Instant at, long nowNanos) {
      if (recorded != null && ViewEvents.sameState(recorded, view)) {
        waiting = null;
        return Optional.empty();
      }
      // What has waited in vain keeps the moment at which it became so.
      if (waiting == null || !ViewEvents.sameState(waiting.view(), view)) {
        waiting = new Seen(view, at);
      }
      return due(nowNanos);
    }

    synchronized Optional<Seen> due(long nowNanos) {
      Seen seen = waiting;
      if (seen == null || !own.tryAcquire(nowNanos) || !fleet.tryAcquire(nowNanos)) {
        return Optional.empty();
      }
      waiting = null;
      recorded = seen.view();
      return Optional.of(seen);
    }
  }
}
