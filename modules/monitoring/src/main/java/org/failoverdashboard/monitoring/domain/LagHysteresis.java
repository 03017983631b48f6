package org.failoverdashboard.monitoring.domain;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.failoverdashboard.common.text.UnitFormat;
import org.failoverdashboard.monitoring.api.views.NodeState;
import org.failoverdashboard.monitoring.api.views.NodeView;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a standby whose lag repeatedly crosses {@code lag_warning_ms} in the state LAGGING. A
 * standby always enters that state at once, and leaves it at once after a single period of lag.
 */
final class LagHysteresis {
  /** Lag needs one {@code lag_warning_ms} to build up again, so a recovery must last longer. */
  private static final int STABLE_FACTOR = 3;

  private static final long MAX_STABLE_NANOS = Duration.ofMinutes(1).toNanos();

  /**
   * @param exceededNanos when the lag was last above the limit
   * @param repeated whether the standby had only just recovered when it began to lag
   */
  private record Lag(long exceededNanos, boolean repeated) {}

  private final Map<NodeId, Lag> recentLags = new HashMap<>();

  /**
   * @param before the previous result for the node; null for the first
   */
  synchronized NodeView apply(
      NodeView view, @Nullable NodeView before, Duration limit, long nowNanos) {
    long stableNanos = Math.min(STABLE_FACTOR * limit.toNanos(), MAX_STABLE_NANOS);
    recentLags.values().removeIf(it -> nowNanos - it.exceededNanos() >= stableNanos);
    Lag recent = recentLags.get(view.id());
    if (view.state() == NodeState.LAGGING) {
      boolean wasStreaming = before != null && before.state() == NodeState.STREAMING;
      recentLags.put(
          view.id(), new Lag(nowNanos, recent != null && (recent.repeated() || wasStreaming)));
    }
    if (view.state() != NodeState.STREAMING || recent == null || !recent.repeated()) {
      return view;
    }
    return view.copyWith(
        NodeState.LAGGING,
        "replay lag has repeatedly exceeded " + UnitFormat.time(limit),
        view.lagTime(),
        before != null && before.state() == NodeState.LAGGING ? before.since() : view.since(),
        view.simulated(),
        view.lagAnalysis(),
        view.walBytesPerSecond());
  }
}
