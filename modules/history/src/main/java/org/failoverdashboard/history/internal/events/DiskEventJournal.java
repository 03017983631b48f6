package org.failoverdashboard.history.internal.events;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.failoverdashboard.history.domain.events.EventContent;

/** Buffers events in a file and flushes every append to disk. */
public final class DiskEventJournal implements EventJournal, AutoCloseable {
  private static final Logger LOG = System.getLogger(DiskEventJournal.class.getName());

  private final Path file;
  private final DiskJournal journal;
  private volatile long lostCount;
  private boolean full;

  private DiskEventJournal(Path file, long maxBytes) throws IOException {
    this.file = file;
    this.journal = new DiskJournal(file, maxBytes, true);
  }

  /** The journal in that directory; memory alone where it cannot be used, which is logged. */
  public static EventJournal in(Path directory, long maxBytes) {
    Path file = directory.resolve("events.journal");
    try {
      return new DiskEventJournal(file, maxBytes);
    } catch (IOException e) {
      LOG.log(Level.ERROR, "Events are buffered in memory only: " + file + " cannot be used", e);
      return NONE;
    }
  }

  @Override
  public boolean append(List<EventContent> events) {
    try {
      boolean appended = journal.append(events.stream().map(EventContent::toJson).toList());
      logWhenFull(appended);
      return appended;
    } catch (IOException e) {
      LOG.log(Level.ERROR, "Events are buffered in memory only: " + file + " cannot be written", e);
      return false;
    }
  }

  @Override
  public List<EventContent> oldest(int limit) {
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
      throw new IllegalStateException("Cannot read buffered events from " + file, e);
    }
  }

  @Override
  public void removeOldest() {
    try {
      journal.removeOldest();
    } catch (IOException e) {
      throw new IllegalStateException("Cannot remove stored events from " + file, e);
    }
  }

  @Override
  public int size() {
    return journal.records();
  }

  @Override
  public long lost() {
    return lostCount;
  }

  public long bytes() {
    return journal.bytes();
  }

  @Override
  public void close() throws IOException {
    journal.close();
  }

  @Override
  public String toString() {
    return file.toString();
  }

  @SuppressWarnings("NonAtomicVolatileUpdate") // Written by the one thread that writes.
  private void parseRecord(byte[] record, List<EventContent> events) {
    try {
      events.add(EventContent.fromJson(record));
    } catch (IllegalArgumentException e) {
      lostCount++;
      LOG.log(Level.ERROR, "An event in " + file + " cannot be read and is lost", e);
    }
  }

  private void logWhenFull(boolean appended) {
    if (!appended && !full) {
      LOG.log(Level.WARNING, "{0} is full. Further events are buffered in memory.", file);
    }
    full = !appended;
  }
}
