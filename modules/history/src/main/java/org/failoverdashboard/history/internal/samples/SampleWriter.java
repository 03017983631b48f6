package org.failoverdashboard.history.internal.samples;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import org.failoverdashboard.common.ControlDatabase;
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
public final class SampleWriter implements Runnable, SampleBacklog {
  private static final Logger LOG = System.getLogger(SampleWriter.class.getName());

  private static final int BATCH = 10_000;
  private static final Duration POLL_TIMEOUT = Duration.ofMillis(500);
  private static final Duration RETRY = Duration.ofSeconds(1);

  private final SampleQueue queue;
  private final SampleStore store;
  private final ControlDatabase database;
  private final SampleJournal journal;
  private final Time time;

  private List<NodeSample> batch = List.of();
  private boolean tried;

  /** Whether a partition is known to be there: those of a new installation are made meanwhile. */
  private boolean partitioned;

  private volatile long unstorable;
  private volatile int taken;
  private volatile boolean storing;
  private volatile boolean stopping;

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
    long kept = journal.samples();
    return new Status(
        storing,
        queue.waiting() + taken + kept,
        kept,
        queue.bound(),
        queue.refused() + unstorable + journal.lost());
  }

  /** Writes until it is stopped and nothing waits, or until it is interrupted. */
  @Override
  public void run() {
    try {
      while (!stopping || queue.waiting() > 0) {
        if (!database.migrated() || !writes()) {
          keepMeanwhile();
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
  private void keepMeanwhile() throws InterruptedException {
    take(Duration.ZERO);
    if (!batch.isEmpty() && journal.append(batch)) {
      done();
    }
    if (!stopping) {
      time.sleep(RETRY);
    }
  }

  private void take(Duration timeout) throws InterruptedException {
    if (batch.isEmpty()) {
      batch = queue.take(BATCH, timeout);
      taken = batch.size();
      tried = false;
    }
  }

  /** Whether the store could be reached. */
  private boolean writes() throws InterruptedException {
    try {
      List<NodeSample> kept = journal.oldest();
      if (!kept.isEmpty()) {
        storeAgain(kept);
        journal.removeOldest();
        return true;
      }
      take(POLL_TIMEOUT);
      store();
      done();
      storing = true;
      return true;
    } catch (SQLException e) {
      missed(e);
    } catch (RuntimeException e) {
      // Nothing may end the only writer.
      missed(e);
    }
    return false;
  }

  private void store() throws SQLException {
    if (batch.isEmpty()) {
      return;
    }
    if (tried || !partitioned) {
      storeAgain(batch);
      partitioned = true;
      return;
    }
    tried = true;
    store.append(batch);
  }

  private void storeAgain(List<NodeSample> samples) throws SQLException {
    try {
      store.appendAgain(samples);
    } catch (SQLException e) {
      if (!SqlErrors.isInvalidData(e)) {
        throw e;
      }
      lost(samples.size(), e);
    }
  }

  @SuppressWarnings("NonAtomicVolatileUpdate") // Written by the one thread that writes.
  private void lost(int count, SQLException because) {
    unstorable += count;
    LOG.log(Level.ERROR, count + " samples cannot be stored and are lost", because);
  }

  private void done() {
    batch = List.of();
    taken = 0;
  }

  private void missed(Exception because) {
    if (storing) {
      LOG.log(
          Level.WARNING,
          "Cannot store samples. They are buffered in {0} and will be retried: {1}",
          journal,
          because);
    }
    storing = false;
  }
}
