package org.failoverdashboard.history.internal.events;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.failoverdashboard.history.domain.events.EventContent;
import org.jspecify.annotations.Nullable;

/**
 * Buffers events in a file while the control database is unavailable, and flushes every append to
 * disk. One thread uses it; any thread may read its counters.
 */
public final class EventJournal implements AutoCloseable {
  private static final Logger LOG = System.getLogger(EventJournal.class.getName());

  /** A disabled journal, which leaves pending entries in memory. */
  public static final EventJournal NONE = new EventJournal("memory", null);

  private final String location;
  private final @Nullable DiskJournal journal;
  private volatile long lostEventCount;
  private boolean journalFull;

  private EventJournal(String location, @Nullable DiskJournal journal) {
    this.location = location;
    this.journal = journal;
  }

  /** The journal in that directory; memory alone where it cannot be used, which is logged. */
  public static EventJournal in(Path directory, long maxBytes) {
    Path file = directory.resolve("events.journal");
    try {
      return new EventJournal(file.toString(), new DiskJournal(file, maxBytes, true));
    } catch (IOException e) {
      LOG.log(Level.ERROR, "Events are buffered in memory only: " + file + " cannot be used", e);
      return NONE;
    }
  }

  /** Appends all events; returns false if they cannot be stored. */
  public boolean append(List<EventContent> events) {
    if (journal == null) {
      return false;
    }
    try {
      boolean appended = journal.append(events.stream().map(EventContent::toJson).toList());
      logWhenFull(appended);
      return appended;
    } catch (IOException e) {
      LOG.log(
          Level.ERROR, "Events are buffered in memory only: " + location + " cannot be written", e);
      return false;
    }
  }

  public List<EventContent> oldest(int limit) {
    if (journal == null) {
      return List.of();
    }
    try {
      List<EventContent> events = new ArrayList<>();
      List<byte[]> records = journal.oldest(limit);
      records.forEach(record -> parseRecord(record, events));
      if (events.isEmpty() && !records.isEmpty()) {
        journal.removeOldest();
        return oldest(limit);
      }
      return events;
    } catch (IOException e) {
      throw new IllegalStateException("Cannot read buffered events from " + location, e);
    }
  }

  /** Removes the entries last returned by {@link #oldest}, which must have returned some. */
  public void removeOldest() {
    try {
      Objects.requireNonNull(journal).removeOldest();
    } catch (IOException e) {
      throw new IllegalStateException("Cannot remove stored events from " + location, e);
    }
  }

  public int size() {
    return journal == null ? 0 : journal.records();
  }

  /** Returns the number of buffered events that could not be read back. */
  public long lost() {
    return lostEventCount;
  }

  public long bytes() {
    return journal == null ? 0 : journal.bytes();
  }

  @Override
  public void close() throws IOException {
    if (journal != null) {
      journal.close();
    }
  }

  @Override
  public String toString() {
    return location;
  }

  @SuppressWarnings("NonAtomicVolatileUpdate") // Written by the one thread that writes.
  private void parseRecord(byte[] record, List<EventContent> events) {
    try {
      events.add(EventContent.fromJson(record));
    } catch (IllegalArgumentException e) {
      lostEventCount++;
      LOG.log(Level.ERROR, "An event in " + location + " cannot be read and is lost", e);
    }
  }

  private void logWhenFull(boolean appended) {
    if (!appended && !journalFull) {
      LOG.log(Level.WARNING, "{0} is full. Further events are buffered in memory.", location);
    }
    journalFull = !appended;
  }
}
