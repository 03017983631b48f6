package org.failoverdashboard.monitoring.internal.redis;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.failoverdashboard.common.SingletonBean;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.monitoring.api.views.ClusterView;
import org.failoverdashboard.monitoring.api.views.NodeState;
import org.failoverdashboard.monitoring.api.views.NodeView;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.jspecify.annotations.Nullable;

/**
 * Queues cluster views for writing to Redis, with changes ahead of renewals.
 *
 * <p>Invariant: each cluster has at most one queued and one deferred view, so the queue is bounded.
 */
final class ViewWriteQueue {
  private final Map<ClusterId, ClusterView> changedViews = new LinkedHashMap<>();
  private final Map<ClusterId, ClusterView> deferredViews = new HashMap<>();
  private final Map<ClusterId, ClusterView> viewsToRenew = new LinkedHashMap<>();

  /** Queues a changed view without blocking. */
  synchronized void put(ClusterView view) {
    viewsToRenew.remove(view.id());
    deferredViews.remove(view.id());
    changedViews.put(view.id(), view);
    notifyAll();
  }

  /**
   * Defers a changed view until {@link #release}, unless a newer one is queued first.
   *
   * @return whether the cluster had no deferred view yet
   */
  synchronized boolean defer(ClusterView view) {
    return deferredViews.put(view.id(), view) == null;
  }

  synchronized void release(ClusterId cluster) {
    ClusterView view = deferredViews.get(cluster);
    if (view != null) {
      put(view);
    }
  }

  /** Queues an unchanged view to renew its expiry, without blocking. */
  synchronized void renew(ClusterView view) {
    if (!changedViews.containsKey(view.id()) && !deferredViews.containsKey(view.id())) {
      viewsToRenew.put(view.id(), view);
      notifyAll();
    }
  }

  /** Waits for a view, and removes up to this many. */
  synchronized List<ClusterView> takeUpTo(int limit) throws InterruptedException {
    List<ClusterView> views = new ArrayList<>();
    do {
      views.add(take());
    } while (views.size() < limit && !(changedViews.isEmpty() && viewsToRenew.isEmpty()));
    return views;
  }

  /** Waits until there is a view, and takes it out. */
  synchronized ClusterView take() throws InterruptedException {
    while (changedViews.isEmpty() && viewsToRenew.isEmpty()) {
      wait();
    }
    Iterator<ClusterView> viewIterator =
        (changedViews.isEmpty() ? viewsToRenew : changedViews).values().iterator();
    ClusterView view = viewIterator.next();
    viewIterator.remove();
    return view;
  }

  /**
   * Detects view changes that must be shared immediately. Others wait for the next renewal, so that
   * a thousand probes per second do not cause a thousand Redis writes.
   */
  @SingletonBean
  static final class ViewChangeFilter {
    private record SharedSummary(
        long term,
        @Nullable NodeId primary,
        boolean paused,
        Diagnosis.Kind diagnosis,
        List<NodeState> nodes) {}

    private final Map<ClusterId, SharedSummary> lastSummaries = new ConcurrentHashMap<>();

    /** Records the view and returns whether it differs significantly from the previous one. */
    boolean hasChanged(ClusterView view) {
      SharedSummary now =
          new SharedSummary(
              view.term(),
              view.primary(),
              view.paused(),
              view.diagnosis().kind(),
              view.nodes().stream().map(NodeView::state).toList());
      return !now.equals(lastSummaries.put(view.id(), now));
    }
  }
}
