package org.failoverdashboard.monitoring.domain;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import org.failoverdashboard.monitoring.api.observations.TimelineHistory;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.failoverdashboard.regions.api.time.Time;
import org.jspecify.annotations.Nullable;

/**
 * Reads the timeline history of a server whenever it is first seen on a timeline: beside the probe,
 * so that no probe takes longer for it.
 *
 * <p>Invariant: where it cannot be read, it is asked for again ever less often: a server that is
 * too busy to sign us in is not to be kept busy by that.
 *
 * <p>It needs the right to read the server's files: a superuser's, or {@code pg_read_server_files}
 * with EXECUTE on {@code pg_read_file}. Without it the history stays unknown, and so do forks.
 */
public final class TimelineReader {
  /** Where they are read. */
  @FunctionalInterface
  public interface Files {
    /**
     * The history of its timeline; null when the program may not read it.
     *
     * @throws NodeException when it cannot be had now: the file may be put back
     */
    @Nullable TimelineHistory read(Node node, int timeline)
        throws NodeException, InterruptedException;
  }

  private static final Duration FIRST_RETRY = Duration.ofMillis(250);
  private static final int MOST_DOUBLINGS = 7;
  private static final int NONE = 0;

  /** Has no history, and no file. */
  private static final int FIRST_TIMELINE = 1;

  /**
   * What was asked of a node last.
   *
   * @param timeline whose history is known or being read; {@link #NONE} after a failure
   * @param failures in a row
   * @param notBeforeNanos when it may be asked again
   */
  private record Asked(int timeline, int failures, long notBeforeNanos) {
    boolean answers(int wanted, long nowNanos) {
      return timeline == wanted || nowNanos - notBeforeNanos < 0;
    }
  }

  private final Files files;
  private final BiConsumer<String, Runnable> threads;
  private final Time time;
  private final Map<NodeId, Asked> asked = new ConcurrentHashMap<>();

  /**
   * @param threads starts a thread of that name
   */
  public TimelineReader(Files files, BiConsumer<String, Runnable> threads, Time time) {
    this.files = files;
    this.threads = threads;
    this.time = time;
  }

  /** Returns at once; the sink is told when the history was read. */
  public void seenOn(Node node, int timeline, BiConsumer<Node, TimelineHistory> sink) {
    long now = time.nanoTime();
    Asked before = asked.getOrDefault(node.id(), new Asked(NONE, 0, now));
    if (before.answers(timeline, now)) {
      return;
    }
    asked.put(node.id(), new Asked(timeline, before.failures(), now));
    if (timeline == FIRST_TIMELINE) {
      sink.accept(node, TimelineHistory.parse(timeline, ""));
    } else {
      threads.accept("history-" + node.name(), () -> read(node, timeline, sink));
    }
  }

  private void read(Node node, int timeline, BiConsumer<Node, TimelineHistory> sink) {
    try {
      TimelineHistory history = files.read(node, timeline);
      if (history != null) {
        sink.accept(node, history);
        asked.put(node.id(), new Asked(timeline, 0, time.nanoTime()));
      }
    } catch (NodeException away) {
      asked.computeIfPresent(node.id(), (id, last) -> later(last.failures()));
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
    }
  }

  private Asked later(int failures) {
    long pause = FIRST_RETRY.toNanos() << Math.min(failures, MOST_DOUBLINGS);
    return new Asked(NONE, failures + 1, time.nanoTime() + pause);
  }
}
