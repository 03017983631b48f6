package org.failoverdashboard.web.live;

import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedTransferQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import org.failoverdashboard.web.live.LiveFeed.Change;
import org.jspecify.annotations.Nullable;

/**
 * Runs a {@link LiveFeed} only while browsers use it. Without one, changes are not even built.
 *
 * <p>Invariant: each feed has its own queue, which exists before the feed reads the current state.
 * So a feed misses no change, and receives none that was left over from an earlier feed.
 */
final class LiveFeedRunner {
  /** Limits a batch, because changes may arrive faster than they are taken. */
  private static final int MAX_BATCH_SIZE = 2_000;

  private final Supplier<LiveFeed> feeds;
  private final Supplier<List<Change>> currentState;
  private final IntConsumer onSessionCount;

  /** Null while idle. Lock-free, because producers hold a cluster lock and must not block. */
  private volatile @Nullable BlockingQueue<Change> changes;

  private @Nullable LiveFeed feed;

  /**
   * @param feeds creates a feed with a new epoch
   * @param currentState describes the present, which a new feed compares later changes with
   * @param onSessionCount receives the number of connected browsers
   */
  LiveFeedRunner(
      Supplier<LiveFeed> feeds, Supplier<List<Change>> currentState, IntConsumer onSessionCount) {
    this.feeds = feeds;
    this.currentState = currentState;
    this.onSessionCount = onSessionCount;
  }

  /** Builds and queues a change if a feed is running. Snapshots must already include the change. */
  void offer(Supplier<Change> change) {
    BlockingQueue<Change> queue = changes;
    if (queue != null) {
      queue.add(change.get());
    }
  }

  /** Queues a new browser, and starts a feed if none is running. */
  synchronized void join(Change.Joined joined) {
    if (changes == null) {
      changes = new LinkedTransferQueue<>();
      notifyAll();
    }
    offer(() -> joined);
  }

  /** Waits for changes and sends one batch. Only the push thread calls this. */
  void step() throws InterruptedException {
    BlockingQueue<Change> queue = awaitBrowser();
    LiveFeed activeFeed = feed;
    if (activeFeed == null) {
      activeFeed = feeds.get();
      feed = activeFeed;
      currentState.get().forEach(activeFeed::accept);
    }
    OptionalLong delayNanos = activeFeed.nextFlush();
    Change nextChange =
        delayNanos.isEmpty()
            ? queue.take()
            : queue.poll(delayNanos.getAsLong(), TimeUnit.NANOSECONDS);
    for (int batchSize = 1; nextChange != null; batchSize++) {
      activeFeed.accept(nextChange);
      nextChange = batchSize < MAX_BATCH_SIZE ? queue.poll() : null;
    }
    activeFeed.flush();
    onSessionCount.accept(activeFeed.sessionCount());
    if (activeFeed.isUnused()) {
      stopIfEmpty(queue);
    }
  }

  private synchronized BlockingQueue<Change> awaitBrowser() throws InterruptedException {
    while (changes == null) {
      wait();
    }
    return changes;
  }

  /** A queue that is not empty may hold a browser that has just joined. */
  private synchronized void stopIfEmpty(BlockingQueue<Change> queue) {
    if (queue.isEmpty()) {
      changes = null;
      feed = null;
    }
  }
}
