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
  private final Map<ClusterId, Pace> paces = new HashMap<>();
  private final Map<ClusterId, Due> urgent = new LinkedHashMap<>();
  private final Map<ClusterId, Due> words = new LinkedHashMap<>();
  private final Map<ClusterId, Due> numbers = new LinkedHashMap<>();

  /** Whether it waits, was sent, or went with a snapshot. */
  private final Map<ClusterId, Due> newest = new HashMap<>();

  UpdateThrottle(Duration pause) {
    this.pauseNanos = pause.toNanos();
  }

  void changed(Due due) {
    ClusterId id = due.view().id();
    newest.put(id, due);
    Pace pace = paces.get(id);
    ChangeKind changeKind =
        pace == null || urgent.containsKey(id)
            ? ChangeKind.STATE
            : ChangeKind.of(pace.sent(), due.view());
    switch (changeKind) {
      case STATE -> {
        urgent.put(id, due);
        words.remove(id);
        numbers.remove(id);
      }
      case WORDS -> {
        words.put(id, due);
        numbers.remove(id);
      }
      case NUMBERS -> {
        words.remove(id);
        numbers.put(id, due);
      }
    }
  }

  /**
   * Something else that is told with a cluster changed: its view goes at once, as a whole.
   *
   * @param due with the view as it was at that moment or later; one that became known since then
   *     goes in its place. When a view was sent says nothing of how old it is
   */
  void again(Due due) {
    ClusterId id = due.view().id();
    words.remove(id);
    numbers.remove(id);
    urgent.put(id, newest.merge(id, due, UpdateThrottle::later));
  }

  private static Due later(Due known, Due told) {
    return known.sinceNanos() - told.sinceNanos() > 0 ? known : told;
  }

  /** The whole views to be sent now; they count as sent. */
  List<Due> due(long nowNanos) {
    List<Due> due = new ArrayList<>(urgent.values());
    urgent.clear();
    for (Iterator<Due> all = words.values().iterator(); all.hasNext(); ) {
      Due next = all.next();
      if (remaining(next, nowNanos) <= 0) {
        all.remove();
        due.add(next);
      }
    }
    due.forEach(one -> sent(one, nowNanos));
    return due;
  }

  /**
   * The views whose numbers are to be sent now, those that wait for the longest time; they count as
   * sent.
   */
  List<Due> numbers(int mostNodes) {
    List<Due> due = new ArrayList<>();
    int nodes = 0;
    for (Iterator<Due> all = numbers.values().iterator(); all.hasNext() && nodes < mostNodes; ) {
      Due next = all.next();
      all.remove();
      nodes += next.view().nodes().size();
      paces.put(next.view().id(), new Pace(next.view(), sentNanos(next)));
      due.add(next);
    }
    return due;
  }

  boolean numbersWait() {
    return !numbers.isEmpty();
  }

  /** In how many nanoseconds a whole view is due; empty when none waits. */
  OptionalLong nextDue(long nowNanos) {
    return urgent.isEmpty()
        ? words.values().stream().mapToLong(it -> remaining(it, nowNanos)).min()
        : OptionalLong.of(0);
  }

  /**
   * A snapshot was sent, with what waits here. It may hold something that the last view sent of
   * those clusters does not: the next one goes as a whole, whatever it says.
   */
  void clear() {
    paces.keySet().removeAll(urgent.keySet());
    paces.keySet().removeAll(words.keySet());
    urgent.clear();
    words.clear();
    numbers.clear();
  }

  private void sent(Due due, long nowNanos) {
    paces.put(due.view().id(), new Pace(due.view(), nowNanos));
  }

  private long sentNanos(Due due) {
    Pace before = paces.get(due.view().id());
    return before == null ? due.sinceNanos() : before.sentNanos();
  }

  private long remaining(Due next, long nowNanos) {
    Pace pace = paces.get(next.view().id());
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

    static ChangeKind of(ClusterView before, ClusterView after) {
      if (before.term() != after.term()
          || before.paused() != after.paused()
          || before.diagnosis().kind() != after.diagnosis().kind()
          || !Objects.equals(before.primary(), after.primary())
          || !all(before.nodes(), after.nodes(), ChangeKind::sameState)) {
        return STATE;
      }
      return before.name().equals(after.name())
              && before.tags().equals(after.tags())
              && before.diagnosis().equals(after.diagnosis())
              && before.since().equals(after.since())
              && all(before.nodes(), after.nodes(), ChangeKind::sameWords)
          ? NUMBERS
          : WORDS;
    }

    private static boolean all(
        List<NodeView> before, List<NodeView> after, BiPredicate<NodeView, NodeView> same) {
      if (before.size() != after.size()) {
        return false;
      }
      for (int i = 0; i < after.size(); i++) {
        if (!same.test(before.get(i), after.get(i))) {
          return false;
        }
      }
      return true;
    }

    private static boolean sameState(NodeView one, NodeView other) {
      return one.name().equals(other.name())
          && one.region().equals(other.region())
          && one.role().equals(other.role())
          && one.state() == other.state()
          && Objects.equals(one.simulated(), other.simulated())
          && Objects.equals(one.timeline(), other.timeline())
          && Objects.equals(one.syncState(), other.syncState());
    }

    private static boolean sameWords(NodeView one, NodeView other) {
      return one.id().equals(other.id())
          && one.detail().equals(other.detail())
          && one.since().equals(other.since())
          && lagCause(one) == lagCause(other);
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
    private static final Duration LONGEST_REST = Duration.ofMillis(100);

    /** To so few, everything is sent at once. */
    private static final int FEW = 40;

    /** What is waited for each browser: an eighth of what it takes to send it a frame. */
    private static final Duration GATHERING = Duration.ofNanos(3_000);

    private boolean begun;
    private long beganNanos;
    private long restedNanos;
    private boolean gathers;
    private long gatheredNanos;

    /** In how many nanoseconds something may be offered; zero for now. */
    long remaining(long nowNanos) {
      long rest = begun ? restedNanos - nowNanos : 0;
      long gathering = gathers ? gatheredNanos - nowNanos : 0;
      return Math.max(0, Math.max(rest, gathering));
    }

    /** Something waits that goes to so many browsers. */
    void waits(long nowNanos, int browsers) {
      if (!gathers) {
        gathers = true;
        gatheredNanos = nowNanos + (browsers < FEW ? 0 : browsers * GATHERING.toNanos());
      }
    }

    /** Whether something was offered at that time or later. */
    boolean sentSince(long nanos) {
      return begun && beganNanos - nanos >= 0;
    }

    /** Everybody was offered what waited. */
    void sent(long began, long ended) {
      begun = true;
      gathers = false;
      beganNanos = began;
      restedNanos = ended + Math.min((ended - began) / 2, LONGEST_REST.toNanos());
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
    private static final double BYTES_OF_NODE = 200;

    /** Saved for no longer than that. */
    private static final Duration LONGEST_SAVED = Duration.ofSeconds(1);

    private static final Duration SHORTEST_PAUSE = Duration.ofMillis(100);

    /** Every browser costs its sending, however little is sent. */
    private static final Duration PAUSE_PER_SESSION = Duration.ofMillis(1);

    private long lastNanos;
    private boolean begun;

    /** Of how many nodes the numbers may go with a round that is sent now; at least of one. */
    int most(long nowNanos, int sessions) {
      long saved =
          begun ? Math.min(nowNanos - lastNanos, LONGEST_SAVED.toNanos()) : LONGEST_SAVED.toNanos();
      double bytes = BYTES_PER_SECOND * saved / 1e9;
      return (int) Math.max(1, bytes / BYTES_OF_NODE / Math.max(1, sessions));
    }

    /** In how many nanoseconds numbers alone are worth a round. */
    long remaining(long nowNanos, int sessions) {
      Duration each = PAUSE_PER_SESSION.multipliedBy(sessions);
      Duration pause = each.compareTo(SHORTEST_PAUSE) > 0 ? each : SHORTEST_PAUSE;
      return begun ? Math.max(0, pause.toNanos() - (nowNanos - lastNanos)) : 0;
    }

    /** Whether numbers may go with a round that is sent now. */
    boolean allows(long nowNanos) {
      return !begun || nowNanos - lastNanos >= SHORTEST_PAUSE.toNanos();
    }

    void sent(long nowNanos) {
      begun = true;
      lastNanos = nowNanos;
    }
  }
}
