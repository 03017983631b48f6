package org.failoverdashboard.web.live;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.function.BiPredicate;
import org.failoverdashboard.monitoring.api.gate.GateStatus;
import org.failoverdashboard.monitoring.api.views.ClusterView;
import org.failoverdashboard.monitoring.api.views.LagCause;
import org.failoverdashboard.monitoring.api.views.NodeView;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.jspecify.annotations.Nullable;

/**
 * Throttles cluster updates to browsers. State changes go out at once, text changes are
 * rate-limited per cluster, and metrics wait for spare bandwidth.
 *
 * <p>{@link ChangeKind} classifies a change, {@link MetricsBandwidthBudget} limits the bandwidth,
 * and {@link BatchTimer} times the batches.
 */
final class UpdateThrottle {
  /**
   * A view to send.
   *
   * @param at when it became known
   * @param sinceNanos the same moment by the monotonic clock
   */
  record Due(ClusterView view, Instant at, long sinceNanos) {}

  private record Pace(ClusterView sent, long sentNanos) {}

  private final long pauseNanos;
  private final Map<ClusterId, Pace> paceByCluster = new HashMap<>();
  private final Map<ClusterId, Due> urgentUpdates = new LinkedHashMap<>();
  private final Map<ClusterId, Due> detailUpdates = new LinkedHashMap<>();
  private final Map<ClusterId, Due> numberUpdates = new LinkedHashMap<>();

  /** Whether it waits, was sent, or went with a snapshot. */
  private final Map<ClusterId, Due> newestUpdates = new HashMap<>();

  UpdateThrottle(Duration pause) {
    this.pauseNanos = pause.toNanos();
  }

  void enqueue(Due due) {
    ClusterId id = due.view().id();
    newestUpdates.put(id, due);
    Pace pace = paceByCluster.get(id);
    ChangeKind changeKind =
        pace == null || urgentUpdates.containsKey(id)
            ? ChangeKind.STATE
            : ChangeKind.classify(pace.sent(), due.view());
    switch (changeKind) {
      case STATE -> {
        urgentUpdates.put(id, due);
        detailUpdates.remove(id);
        numberUpdates.remove(id);
      }
      case WORDS -> {
        detailUpdates.put(id, due);
        numberUpdates.remove(id);
      }
      case NUMBERS -> {
        detailUpdates.remove(id);
        numberUpdates.put(id, due);
      }
    }
  }

  /**
   * Queues the whole view for immediate sending, because other data that is pushed with the cluster
   * has changed.
   *
   * @param due holds the view from the time of the change or later. A more recently observed view
   *     replaces it. The time at which a view was sent does not indicate its age
   */
  void enqueueUrgent(Due due) {
    ClusterId id = due.view().id();
    detailUpdates.remove(id);
    numberUpdates.remove(id);
    urgentUpdates.put(id, newestUpdates.merge(id, due, UpdateThrottle::newerUpdate));
  }

  private static Due newerUpdate(Due existing, Due incoming) {
    return existing.sinceNanos() - incoming.sinceNanos() > 0 ? existing : incoming;
  }

  /** The whole views to be sent now; they count as sent. */
  List<Due> takeDue(long nowNanos) {
    List<Due> due = new ArrayList<>(urgentUpdates.values());
    urgentUpdates.clear();
    for (Iterator<Due> iterator = detailUpdates.values().iterator(); iterator.hasNext(); ) {
      Due nextUpdate = iterator.next();
      if (remainingNanos(nextUpdate, nowNanos) <= 0) {
        iterator.remove();
        due.add(nextUpdate);
      }
    }
    due.forEach(update -> markSent(update, nowNanos));
    return due;
  }

  /**
   * The views whose numbers are to be sent now, those that wait for the longest time; they count as
   * sent.
   */
  List<Due> takeNumberUpdates(int maxNodes) {
    List<Due> due = new ArrayList<>();
    int nodeCount = 0;
    for (Iterator<Due> iterator = numberUpdates.values().iterator();
        iterator.hasNext() && nodeCount < maxNodes; ) {
      Due nextUpdate = iterator.next();
      iterator.remove();
      nodeCount += nextUpdate.view().nodes().size();
      paceByCluster.put(nextUpdate.view().id(), new Pace(nextUpdate.view(), sentNanos(nextUpdate)));
      due.add(nextUpdate);
    }
    return due;
  }

  boolean hasPendingNumbers() {
    return !numberUpdates.isEmpty();
  }

  /** In how many nanoseconds a whole view is due; empty when none waits. */
  OptionalLong nanosUntilDue(long nowNanos) {
    return urgentUpdates.isEmpty()
        ? detailUpdates.values().stream().mapToLong(it -> remainingNanos(it, nowNanos)).min()
        : OptionalLong.of(0);
  }

  /**
   * A snapshot was sent, with what waits here. It may hold something that the last view sent of
   * those clusters does not: the next one goes as a whole, whatever it says.
   */
  void clear() {
    paceByCluster.keySet().removeAll(urgentUpdates.keySet());
    paceByCluster.keySet().removeAll(detailUpdates.keySet());
    urgentUpdates.clear();
    detailUpdates.clear();
    numberUpdates.clear();
  }

  private void markSent(Due due, long nowNanos) {
    paceByCluster.put(due.view().id(), new Pace(due.view(), nowNanos));
  }

  private long sentNanos(Due due) {
    Pace previousPace = paceByCluster.get(due.view().id());
    return previousPace == null ? due.sinceNanos() : previousPace.sentNanos();
  }

  private long remainingNanos(Due nextUpdate, long nowNanos) {
    Pace pace = paceByCluster.get(nextUpdate.view().id());
    return pace == null ? 0 : Math.max(0, pauseNanos - (nowNanos - pace.sentNanos()));
  }

  /** How much a view of a cluster differs from the one before; a pure function. */
  private enum ChangeKind {
    /** A state change, sent at once. */
    STATE,
    /** A sentence, or since when something is so. */
    WORDS,
    /** What changes with every probe. */
    NUMBERS;

    static ChangeKind classify(ClusterView before, ClusterView after) {
      if (before.term() != after.term()
          || before.paused() != after.paused()
          || before.diagnosis().kind() != after.diagnosis().kind()
          || !Objects.equals(before.primary(), after.primary())
          || !allNodesMatch(before.nodes(), after.nodes(), ChangeKind::sameState)) {
        return STATE;
      }
      return before.name().equals(after.name())
              && before.tags().equals(after.tags())
              && before.diagnosis().equals(after.diagnosis())
              && Objects.equals(before.degradation(), after.degradation())
              && GateStatus.sameState(before.gate(), after.gate())
              && before.since().equals(after.since())
              && allNodesMatch(before.nodes(), after.nodes(), ChangeKind::hasSameDetails)
          ? NUMBERS
          : WORDS;
    }

    private static boolean allNodesMatch(
        List<NodeView> before, List<NodeView> after, BiPredicate<NodeView, NodeView> equivalence) {
      if (before.size() != after.size()) {
        return false;
      }
      for (int i = 0; i < after.size(); i++) {
        if (!equivalence.test(before.get(i), after.get(i))) {
          return false;
        }
      }
      return true;
    }

    private static boolean sameState(NodeView node, NodeView other) {
      return node.name().equals(other.name())
          && node.region().equals(other.region())
          && node.role().equals(other.role())
          && node.state() == other.state()
          && Objects.equals(node.simulated(), other.simulated())
          && Objects.equals(node.timeline(), other.timeline())
          && Objects.equals(node.syncState(), other.syncState());
    }

    private static boolean hasSameDetails(NodeView node, NodeView other) {
      return node.id().equals(other.id())
          && node.detail().equals(other.detail())
          && node.since().equals(other.since())
          && lagCause(node) == lagCause(other);
    }

    private static @Nullable LagCause lagCause(NodeView node) {
      return node.lagAnalysis() == null ? null : node.lagAnalysis().cause();
    }
  }

  /**
   * Times the broadcast batches. With few browsers nothing waits. With many, a short delay merges
   * bursts of changes into one frame.
   */
  static final class BatchTimer {
    private static final Duration MAX_PAUSE = Duration.ofMillis(100);

    /** To so few, everything is sent at once. */
    private static final int MIN_BROWSERS_FOR_BATCHING = 40;

    /** What is waited for each browser: an eighth of what it takes to send it a frame. */
    private static final Duration BATCH_DELAY_PER_BROWSER = Duration.ofNanos(3_000);

    private boolean hasSent;
    private long sendStartNanos;
    private long pauseEndNanos;
    private boolean batching;
    private long batchEndNanos;

    /** In how many nanoseconds something may be offered; zero for now. */
    long remainingNanos(long nowNanos) {
      long remainingPause = hasSent ? pauseEndNanos - nowNanos : 0;
      long remainingBatchDelay = batching ? batchEndNanos - nowNanos : 0;
      return Math.max(0, Math.max(remainingPause, remainingBatchDelay));
    }

    /** Something waits that goes to so many browsers. */
    void startBatching(long nowNanos, int browserCount) {
      if (!batching) {
        batching = true;
        batchEndNanos =
            nowNanos
                + (browserCount < MIN_BROWSERS_FOR_BATCHING
                    ? 0
                    : browserCount * BATCH_DELAY_PER_BROWSER.toNanos());
      }
    }

    /** Whether something was offered at that time or later. */
    boolean hasSentSince(long nanos) {
      return hasSent && sendStartNanos - nanos >= 0;
    }

    /** Everybody was offered what waited. */
    void markSent(long startNanos, long endNanos) {
      hasSent = true;
      batching = false;
      sendStartNanos = startNanos;
      pauseEndNanos = endNanos + Math.min((endNanos - startNanos) / 2, MAX_PAUSE.toNanos());
    }
  }

  /**
   * Limits the bandwidth for node metrics, so that state changes are not delayed.
   *
   * <p>Invariant: metrics use at most {@link #BYTES_PER_SECOND} across all browsers.
   */
  static final class MetricsBandwidthBudget {
    private static final double BYTES_PER_SECOND = 20_000_000;

    /** What one node's numbers take on the wire, about. */
    private static final double BYTES_PER_NODE = 200;

    /** Saved for no longer than that. */
    private static final Duration MAX_ACCRUAL = Duration.ofSeconds(1);

    private static final Duration MIN_PAUSE = Duration.ofMillis(100);

    /** Every browser costs its sending, however little is sent. */
    private static final Duration PAUSE_PER_SESSION = Duration.ofMillis(1);

    private long lastSentNanos;
    private boolean hasSent;

    /** Of how many nodes the numbers may go with a round that is sent now; at least of one. */
    int maxNodes(long nowNanos, int sessions) {
      long accruedNanos =
          hasSent
              ? Math.min(nowNanos - lastSentNanos, MAX_ACCRUAL.toNanos())
              : MAX_ACCRUAL.toNanos();
      double budgetBytes = BYTES_PER_SECOND * accruedNanos / 1e9;
      return (int) Math.max(1, budgetBytes / BYTES_PER_NODE / Math.max(1, sessions));
    }

    /** In how many nanoseconds numbers alone are worth a round. */
    long remainingNanos(long nowNanos, int sessions) {
      Duration scaledPause = PAUSE_PER_SESSION.multipliedBy(sessions);
      Duration pause = scaledPause.compareTo(MIN_PAUSE) > 0 ? scaledPause : MIN_PAUSE;
      return hasSent ? Math.max(0, pause.toNanos() - (nowNanos - lastSentNanos)) : 0;
    }

    /** Whether numbers may go with a round that is sent now. */
    boolean allows(long nowNanos) {
      return !hasSent || nowNanos - lastSentNanos >= MIN_PAUSE.toNanos();
    }

    void markSent(long nowNanos) {
      hasSent = true;
      lastSentNanos = nowNanos;
    }
  }
}
