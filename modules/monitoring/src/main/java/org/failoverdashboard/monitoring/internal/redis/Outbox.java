package org.failoverdashboard.monitoring.internal.redis;

import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.monitoring.api.views.ClusterView;
import org.failoverdashboard.monitoring.api.views.NodeState;
import org.failoverdashboard.monitoring.api.views.NodeView;
import org.failoverdashboard.regions.api.OneInstance;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.jspecify.annotations.Nullable;

/**
 * Views that wait to be written: those with something new before those that only renew what is
 * known.
 *
 * <p>Invariant: at most one view of each cluster can be taken, and one is held: however long nobody
 * takes them, they do not grow.
 */
final class Outbox {
  private final Map<ClusterId, ClusterView> news = new LinkedHashMap<>();
  private final Map<ClusterId, ClusterView> held = new HashMap<>();
  private final Map<ClusterId, ClusterView> renewals = new LinkedHashMap<>();

  /** It says something new. Returns at once. */
  synchronized void put(ClusterView view) {
    renewals.remove(view.id());
    held.remove(view.id());
    news.put(view.id(), view);
    notifyAll();
  }

  /**
   * It says something new that waits for {@link #release}, unless a newer one is put before.
   *
   * @return whether none of that cluster was held yet
   */
  synchronized boolean hold(ClusterView view) {
    return held.put(view.id(), view) == null;
  }

  synchronized void release(ClusterId cluster) {
    ClusterView view = held.get(cluster);
    if (view != null) {
      put(view);
    }
  }

  /** It says what is known, so that it does not expire. Returns at once. */
  synchronized void renew(ClusterView view) {
    if (!news.containsKey(view.id()) && !held.containsKey(view.id())) {
      renewals.put(view.id(), view);
      notifyAll();
    }
  }

  /** Waits until there is a view, and takes it out. */
  synchronized ClusterView take() throws InterruptedException {
    while (news.isEmpty() && renewals.isEmpty()) {
      wait();
    }
    Iterator<ClusterView> next = (news.isEmpty() ? renewals : news).values().iterator();
    ClusterView view = next.next();
    next.remove();
    return view;
  }

  /**
   * Tells what the other observers have to hear at once from what may wait for the next renewal: a
   * thousand nodes that are probed every second would otherwise take a thousand writes a second for
   * numbers that nobody elsewhere looks at.
   */
  @OneInstance
  static final class News {
    private record Told(
        long term,
        @Nullable NodeId primary,
        boolean paused,
        Diagnosis.Kind diagnosis,
        List<NodeState> nodes) {}

    private final Map<ClusterId, Told> told = new ConcurrentHashMap<>();

    /** Whether the view says something else than the one before; then it counts as told. */
    boolean in(ClusterView view) {
      Told now =
          new Told(
              view.term(),
              view.primary(),
              view.paused(),
              view.diagnosis().kind(),
              view.nodes().stream().map(NodeView::state).toList());
      return !now.equals(told.put(view.id(), now));
    }
  }
}
