package org.failoverdashboard.history.internal.events;

import jakarta.inject.Inject;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.Collectors;
import org.failoverdashboard.common.ControlDatabase;
import org.failoverdashboard.common.SingletonBean;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.common.postgres.SqlErrors;
import org.failoverdashboard.common.time.Backoff;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.history.api.events.EventBacklog;
import org.failoverdashboard.history.api.events.EventDurability;
import org.failoverdashboard.history.domain.events.EventContent;

/**
 * Writes queued events to the store and loads the events of other instances into memory.
 *
 * <p>A batch is taken only after the previous one is stored or journaled, and the journal is
 * drained first. The store ignores duplicate IDs. Each event is therefore written once and in
 * order, across outages and restarts.
 */
@SingletonBean
public final class EventWriter implements Runnable, EventBacklog, EventDurability {
  private static final Logger LOG = System.getLogger(EventWriter.class.getName());

  private static final int BATCH_SIZE = 500;

  /** How often to check whether another instance has stored an event. */
  private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

  /** What is recorded within this time is stored together; everybody here sees it meanwhile. */
  private static final Duration BATCH_DELAY = Duration.ofMillis(50);

  private static final Backoff RETRY_BACKOFF =
      new Backoff(Duration.ofMillis(100), Duration.ofSeconds(5));

  private final EventQueue queue;
  private final EventAppender appender;
  private final IncidentMerger merger;
  private final EventStorePoller poller;
  private final ControlDatabase database;
  private final EventJournal journal;
  private final Time time;

  private List<EventContent> batch = List.of();

  /** So many were taken for the batch; those that can never be stored are among them. */
  private int dequeuedCount;

  /** So many at the head of the journal were kept by an earlier run. */
  private int previousRunEventCount;

  private volatile long unstorableCount;
  private volatile boolean storeAvailable;
  private volatile boolean stopping;

  @Inject
  public EventWriter(
      EventQueue queue,
      EventAppender appender,
      EventStorePoller poller,
      ControlDatabase database,
      EventJournal journal,
      Time time) {
    this.queue = queue;
    this.appender = appender;
    this.merger = new IncidentMerger(time);
    this.poller = poller;
    this.database = database;
    this.journal = journal;
    this.previousRunEventCount = journal.size();
    this.time = time;
  }

  @Override
  public Status status() {
    int journaledCount = journal.size();
    return new Status(
        storeAvailable, queue.waiting() + journaledCount, journaledCount, queue.capacity(), lost());
  }

  @Override
  public long lost() {
    return queue.refused() + unstorableCount + journal.lost();
  }

  @Override
  public boolean awaitDurable(long lostBefore, Duration timeout) throws InterruptedException {
    return queue.awaitDone(timeout) && lost() == lostBefore;
  }

  /** Writes until it is stopped and nothing waits, or until it is interrupted. */
  @Override
  public void run() {
    long failureCount = 0;
    try {
      while (!database.migrated() && !stopping) {
        bufferUntilRetry(RETRY_BACKOFF.initial());
      }
      while (!stopping || queue.waiting() > 0) {
        if (database.migrated() && tryWriteBatch()) {
          failureCount = 0;
          continue;
        }
        bufferUntilRetry(RETRY_BACKOFF.delay(++failureCount));
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Lets {@link #run} end once everything that waits is written or kept in the journal. */
  public void stop() {
    stopping = true;
  }

  /** Puts into the journal what comes until it is time to try the store again. */
  private void bufferUntilRetry(Duration retryDelay) throws InterruptedException {
    long startNanos = time.nanoTime();
    Duration remainingDelay = retryDelay;
    while (true) {
      if (!batch.isEmpty() && !journal.append(batch)) {
        time.sleep(remainingDelay.isPositive() ? remainingDelay : RETRY_BACKOFF.initial());
        return;
      }
      completeBatch();
      if (!remainingDelay.isPositive() || (stopping && queue.waiting() == 0)) {
        return;
      }
      batch = toContents(queue.take(BATCH_SIZE, remainingDelay));
      remainingDelay = retryDelay.minusNanos(time.nanoTime() - startNanos);
    }
  }

  /** Whether the store could be reached. */
  private boolean tryWriteBatch() throws InterruptedException {
    try {
      poller.loadOnce();
      if (journal.size() > 0) {
        moveQueueToJournal();
      }
      List<EventContent> journaledEvents = journal.oldest(BATCH_SIZE);
      if (!journaledEvents.isEmpty()) {
        int previousRunInBatch = Math.min(previousRunEventCount, journaledEvents.size());
        write(journaledEvents, journaledEvents.subList(previousRunInBatch, journaledEvents.size()));
        journal.removeOldest();
        previousRunEventCount -= previousRunInBatch;
        return true;
      }
      if (batch.isEmpty()) {
        batch =
            toContents(
                queue.gather(BATCH_SIZE, POLL_INTERVAL, stopping ? Duration.ZERO : BATCH_DELAY));
      }
      write(batch, batch);
      completeBatch();
      return true;
    } catch (SQLException e) {
      SQLException cause = Sql.withoutRows(e);
      if (SqlErrors.isOutage(cause)) {
        database.reportUnavailable(
            "Cannot write events to the control database: " + cause.getMessage());
      }
      recordFailure(cause);
    } catch (RuntimeException e) {
      // Nothing may end the only writer.
      recordFailure(e);
    }
    return false;
  }

  /** While the journal is emptied into the store, what comes meanwhile is safe behind it. */
  private void moveQueueToJournal() throws InterruptedException {
    if (batch.isEmpty()) {
      batch = toContents(queue.take(BATCH_SIZE, Duration.ZERO));
    }
    if (batch.isEmpty() || journal.append(batch)) {
      completeBatch();
    }
  }

  /**
   * @param localEvents those that were recorded in this run and are in memory already
   */
  private void write(List<EventContent> events, List<EventContent> localEvents)
      throws SQLException {
    storeEvents(events);
    poller.poll(localEvents.stream().map(EventContent::id).collect(Collectors.toSet()));
    storeAvailable = true;
    if (!events.isEmpty()) {
      database.reportAvailable();
    }
  }

  private void storeEvents(List<EventContent> events) throws SQLException {
    if (events.isEmpty()) {
      return;
    }
    try {
      appender.append(events, merger);
    } catch (SQLException e) {
      if (!SqlErrors.isInvalidData(e)) {
        throw e;
      }
      storeOneByOne(events);
    }
  }

  /** One event that the database can never take must not keep the others from being written. */
  private void storeOneByOne(List<EventContent> events) throws SQLException {
    for (EventContent event : events) {
      try {
        appender.append(List.of(event));
      } catch (SQLException e) {
        if (!SqlErrors.isInvalidData(e)) {
          throw e;
        }
        recordLoss(event.type(), event.id(), e);
      }
    }
  }

  private void completeBatch() {
    queue.done(dequeuedCount);
    dequeuedCount = 0;
    batch = List.of();
  }

  private List<EventContent> toContents(List<DomainEvent> events) {
    dequeuedCount += events.size();
    List<EventContent> contents = new ArrayList<>();
    for (DomainEvent event : events) {
      try {
        contents.add(EventContent.of(event));
      } catch (IllegalArgumentException e) {
        recordLoss(event.type(), event.id(), e);
      }
    }
    return List.copyOf(contents);
  }

  @SuppressWarnings("NonAtomicVolatileUpdate") // Written by the one thread that writes.
  private void recordLoss(String type, UUID id, Exception cause) {
    unstorableCount++;
    LOG.log(Level.ERROR, "Event " + id + " (" + type + ") cannot be stored and is lost", cause);
  }

  private void recordFailure(Exception cause) {
    if (storeAvailable) {
      LOG.log(
          Level.WARNING,
          "Cannot store events. They are buffered in {0} and will be retried: {1}",
          journal,
          cause);
    }
    storeAvailable = false;
  }
}
