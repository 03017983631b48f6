package org.failoverdashboard.history.internal.events;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Buffers history in a file while the control database is unavailable. Without a usable file it
 * accepts nothing, which leaves pending entries in memory. One thread uses it; any thread may read
 * its counters.
 */
public abstract class HistoryJournal implements AutoCloseable {
  private static final Logger LOG = System.getLogger(HistoryJournal.class.getName());

  private final String contents;
  private final LongAdder lostCount = new LongAdder();
  private String location = "memory";
  private @Nullable DiskJournal journal;
  private boolean full;

  /**
   * Opens the file, or logs why it cannot be used.
   *
   * @param contents what the file holds, for messages
   */
  protected HistoryJournal(String contents, @Nullable Path file, long maxBytes, boolean fsync) {
    this.contents = contents;
    if (file != null) {
      try {
        journal = new DiskJournal(file, maxBytes, fsync);
        location = file.toString();
      } catch (IOException e) {
        logMemoryOnly(file + " cannot be used", e);
      }
    }
  }

  /** Appends all records; returns false if they cannot be stored. */
  protected final boolean appendRecords(Stream<byte[]> records) {
    try {
      return journal != null && afterAppend(journal.append(records.toList()));
    } catch (IOException e) {
      logMemoryOnly(location + " cannot be written", e);
      return false;
    }
  }

  protected final List<byte[]> oldestRecords(int limit) {
    try {
      return journal == null ? List.of() : journal.oldest(limit);
    } catch (IOException e) {
      throw new IllegalStateException("Cannot read buffered " + contents + " from " + location, e);
    }
  }

  /** Removes the records that were read last. The read must have returned some. */
  public void removeOldest() {
    try {
      Objects.requireNonNull(journal).removeOldest();
    } catch (IOException e) {
      throw new IllegalStateException("Cannot remove stored " + contents + " from " + location, e);
    }
  }

  /** Counts entries that cannot be decoded, for example because another version wrote them. */
  protected final void recordLoss(int count, RuntimeException cause) {
    lostCount.add(count);
    LOG.log(
        Level.ERROR,
        count + " " + contents + " in " + location + " cannot be read and are lost",
        cause);
  }

  /** Returns the number of buffered entries that could not be read back. */
  public final long lost() {
    return lostCount.sum();
  }

  /** Returns the number of records. */
  public final int size() {
    return journal == null ? 0 : journal.records();
  }

  public final long bytes() {
    return journal == null ? 0 : journal.bytes();
  }

  @Override
  public final void close() throws IOException {
    if (journal != null) {
      journal.close();
    }
  }

  @Override
  public final String toString() {
    return location;
  }

  private boolean afterAppend(boolean appended) {
    if (!appended && !full) {
      LOG.log(Level.WARNING, "{0} is full. Further entries are buffered in memory.", location);
    }
    full = !appended;
    return appended;
  }

  private void logMemoryOnly(String problem, IOException cause) {
    LOG.log(Level.ERROR, "The " + contents + " are buffered in memory only: " + problem, cause);
  }
}
