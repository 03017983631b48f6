package org.failoverdashboard.monitoring.domain;

import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import org.failoverdashboard.common.time.Backoff;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.monitoring.api.observations.TimelineHistory;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.jspecify.annotations.Nullable;

/**
 * Reads a server's timeline history in the background when a probe finds a new timeline. Failed
 * reads are retried with backoff.
 *
 * <p>It requires the REPLICATION attribute, or EXECUTE on {@code pg_read_file}. Otherwise histories
 * and forks stay unknown.
 */
public final class TimelineReader {
  /** The source of timeline history files. */
  @FunctionalInterface
  public interface Files {
    /**
     * Returns the history, or null without the privilege to read it.
     *
     * @throws NodeException if it is temporarily unavailable
     */
    @Nullable TimelineHistory read(Node node, int timeline)
        throws NodeException, InterruptedException;
  }

  private static final Backoff RETRY_BACKOFF =
      new Backoff(Duration.ofMillis(250), Duration.ofSeconds(32));
  private static final int NO_TIMELINE = 0;

  /** Has no history, and no file. */
  private static final int FIRST_TIMELINE = 1;

  /**
   * The last read for a node.
   *
   * @param timeline the timeline that is known or being read; {@link #NO_TIMELINE} after a failure
   * @param failures the number of consecutive failures
   * @param notBeforeNanos the earliest time for a retry
   */
  private record Asked(int timeline, int failures, long notBeforeNanos) {
    boolean suppressesRead(int requestedTimeline, long nowNanos) {
      return timeline == requestedTimeline || nowNanos - notBeforeNanos < 0;
    }
  }

  private final Files files;
  private final BiConsumer<String, Runnable> threadStarter;
  private final Time time;
  private final Set<NodeId> deliveredNodes = ConcurrentHashMap.newKeySet();
  private final Map<NodeId, Asked> requestsByNode = new ConcurrentHashMap<>();

  /**
   * @param threadStarter starts a thread of that name
   */
  public TimelineReader(Files files, BiConsumer<String, Runnable> threadStarter, Time time) {
    this.files = files;
    this.threadStarter = threadStarter;
    this.time = time;
  }

  /** Returns immediately, and passes the history to the sink once it is read. */
  public void seenOn(Node node, int timeline, BiConsumer<Node, TimelineHistory> sink) {
    long now = time.nanoTime();
    Asked lastRequest = requestsByNode.getOrDefault(node.id(), new Asked(NO_TIMELINE, 0, now));
    if (lastRequest.suppressesRead(timeline, now)) {
      return;
    }
    requestsByNode.put(node.id(), new Asked(timeline, lastRequest.failures(), now));
    if (timeline == FIRST_TIMELINE) {
      sink.accept(node, TimelineHistory.parse(timeline, ""));
      deliveredNodes.add(node.id());
    } else {
      threadStarter.accept("history-" + node.name(), () -> readHistory(node, timeline, sink));
    }
  }

  /**
   * Makes the next probe read the history again. A rebuild can change it and keep the timeline ID.
   */
  public void invalidate(NodeId node) {
    requestsByNode.remove(node);
  }

  /** Reads the history again if the observations of the node were discarded. */
  public void invalidateIfLost(NodeObservations node) {
    if (node.history() == null && deliveredNodes.remove(node.node().id())) {
      invalidate(node.node().id());
    }
  }

  private void readHistory(Node node, int timeline, BiConsumer<Node, TimelineHistory> sink) {
    try {
      TimelineHistory history = files.read(node, timeline);
      if (history != null) {
        sink.accept(node, history);
        requestsByNode.put(node.id(), new Asked(timeline, 0, time.nanoTime()));
        deliveredNodes.add(node.id());
      }
    } catch (NodeException readFailure) {
      requestsByNode.computeIfPresent(node.id(), (id, last) -> scheduleRetry(last.failures()));
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  private Asked scheduleRetry(int failures) {
    long delayNanos = RETRY_BACKOFF.delay(failures + 1L).toNanos();
    return new Asked(NO_TIMELINE, failures + 1, time.nanoTime() + delayNanos);
  }
}
