package org.failoverdashboard.monitoring.domain.links;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/**
 * Records when this instance could not run, from the lateness of a frequent task. A lack of CPU, a
 * garbage collection and a suspended host all delay that task as they delay the probes.
 * Thread-safe.
 */
public final class InstancePauses {
  /** The task is due at each multiple of this on the monotonic clock. */
  public static final Duration TICK = Duration.ofMillis(50);

  /** An idle host can wake a thread this late. */
  private static final Duration MIN_PAUSE = Duration.ofMillis(10);

  /** Covers the oldest test write that is still sampled. */
  private static final Duration RETENTION = Duration.ofMinutes(1);

  /** A period on the monotonic clock. */
  record Span(long fromNanos, long untilNanos) {
    static Span startingAt(long nanos, Duration length) {
      return new Span(nanos, nanos + length.toNanos());
    }

    static Span endingAt(long nanos, Duration length) {
      return new Span(nanos - length.toNanos(), nanos);
    }
  }

  private final Deque<Span> newestFirst = new ArrayDeque<>();
  private @Nullable Long dueNanos;

  public synchronized void tick(long nowNanos) {
    recordUntil(nowNanos);
    dueNanos = nowNanos + TICK.toNanos() - Math.floorMod(nowNanos, TICK.toNanos());
  }

  /** Records a pause that the task is still in. */
  synchronized void recordUntil(long nowNanos) {
    if (dueNanos != null && nowNanos - dueNanos > MIN_PAUSE.toNanos()) {
      newestFirst.addFirst(new Span(dueNanos, nowNanos));
      dueNanos = nowNanos;
      while (nowNanos - newestFirst.getLast().untilNanos() > RETENTION.toNanos()) {
        newestFirst.removeLast();
      }
    }
  }

  synchronized double millisWithin(Span span) {
    long nanos = 0;
    for (Span pause : newestFirst) {
      if (pause.untilNanos() <= span.fromNanos()) {
        break;
      }
      nanos +=
          Math.max(
              0,
              Math.min(pause.untilNanos(), span.untilNanos())
                  - Math.max(pause.fromNanos(), span.fromNanos()));
    }
    return nanos / 1e6;
  }
}
