package org.failoverdashboard.history.internal.samples;

import jakarta.inject.Inject;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import org.failoverdashboard.common.ControlDatabase;
import org.failoverdashboard.common.SingletonBean;
import org.failoverdashboard.common.postgres.SqlErrors;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.history.api.charts.NodeSample;
import org.failoverdashboard.history.api.charts.SampleBacklog;

/**
 * Writes queued samples to the store.
 *
 * <p>A batch is taken only after the previous one is stored or journaled. Retried and journaled
 * batches skip existing rows, so each sample is written once.
 */
@SingletonBean
public final class SampleWriter implements Runnable, SampleBacklog {
  private static final Logger LOG = System.getLogger(SampleWriter.class.getName());

  private static final int BATCH_SIZE = 10_000;
  private static final Duration POLL_TIMEOUT = Duration.ofMillis(500);
  private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

  private final SampleQueue queue;
  private final SampleStore store;
  private final ControlDatabase database;
  private final SampleJournal journal;
  private final Time time;

  private List<NodeSample> batch = List.of();
  private boolean batchAttempted;

  /** Whether a partition is known to be there: those of a new installation are made meanwhile. */
  private boolean partitionsCreated;

  private volatile long unstorableCount;
  private volatile int dequeuedCount;
  private volatile boolean storeAvailable;
  private volatile boolean stopping;

  @Inject
  public SampleWriter(
      SampleQueue queue,
      SampleStore store,
      ControlDatabase database,
      SampleJournal journal,
      Time time) {
    this.queue = queue;
    this.store = store;
    this.database = database;
    this.journal = journal;
    this.time = time;
  }

  @Override
  public Status status() {
    long journaledCount = journal.samples();
    return new Status(
        storeAvailable,
        queue.size() + dequeuedCount + journaledCount,
        journaledCount,
        queue.capacity(),
        queue.rejectedCount() + unstorableCount + journal.lost());
  }

  /** Writes until it is stopped and nothing waits, or until it is interrupted. */
  @Override
  public void run() {
    try {
      while (!stopping || queue.size() > 0) {
        if (!database.migrated() || !tryWriteBatch()) {
          bufferUntilRetry();
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Lets {@link #run} end once everything that waits is written or kept in the journal. */
  public void stop() {
    stopping = true;
  }

  /** Puts what waits into the journal; samples are worth less than a write for each second. */
  private void bufferUntilRetry() throws InterruptedException {
    takeBatch(Duration.ZERO);
    if (!batch.isEmpty() && journal.append(batch)) {
      completeBatch();
    }
    if (!stopping) {
      time.sleep(RETRY_DELAY);
    }
  }

  private void takeBatch(Duration timeout) throws InterruptedException {
    if (batch.isEmpty()) {
      batch = queue.take(BATCH_SIZE, timeout);
      dequeuedCount = batch.size();
      batchAttempted = false;
    }
  }

  /** Whether the store could be reached. */
  private boolean tryWriteBatch() throws InterruptedException {
    try {
      List<NodeSample> journaledSamples = journal.oldest();
      if (!journaledSamples.isEmpty()) {
        retryStore(journaledSamples);
        journal.removeOldest();
        return true;
      }
      takeBatch(POLL_TIMEOUT);
      storeBatch();
      completeBatch();
      storeAvailable = true;
      return true;
    } catch (SQLException | RuntimeException e) {
      // Nothing may end the only writer.
      recordFailure(e);
    }
    return false;
  }

  private void storeBatch() throws SQLException {
    if (batch.isEmpty()) {
      return;
    }
    if (batchAttempted || !partitionsCreated) {
      retryStore(batch);
      partitionsCreated = true;
      return;
    }
    batchAttempted = true;
    store.append(batch);
  }

  private void retryStore(List<NodeSample> samples) throws SQLException {
    try {
      store.appendAgain(samples);
    } catch (SQLException e) {
      if (!SqlErrors.isInvalidData(e)) {
        throw e;
      }
      recordLoss(samples.size(), e);
    }
  }

  @SuppressWarnings("NonAtomicVolatileUpdate") // Written by the one thread that writes.
  private void recordLoss(int count, SQLException cause) {
    unstorableCount += count;
    LOG.log(Level.ERROR, count + " samples cannot be stored and are lost", cause);
  }

  private void completeBatch() {
    batch = List.of();
    dequeuedCount = 0;
  }

  private void recordFailure(Exception cause) {
    if (storeAvailable) {
      LOG.log(
          Level.WARNING,
          "Cannot store samples. They are buffered in {0} and will be retried: {1}",
          journal,
          cause);
    }
    storeAvailable = false;
  }
}
