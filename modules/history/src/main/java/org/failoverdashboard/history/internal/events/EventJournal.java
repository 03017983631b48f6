package org.failoverdashboard.history.internal.events;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.failoverdashboard.history.domain.events.EventContent;
import org.jspecify.annotations.Nullable;

/** Buffers events, and flushes every append to disk. */
public final class EventJournal extends HistoryJournal {
  /** A disabled journal. */
  public static final EventJournal NONE = new EventJournal(null, 0);

  private EventJournal(@Nullable Path file, long maxBytes) {
    super("events", file, maxBytes, true);
  }

  public static EventJournal in(Path directory, long maxBytes) {
    return new EventJournal(directory.resolve("events.journal"), maxBytes);
  }

  /** Appends all events; returns false if they cannot be stored. */
  public boolean append(List<EventContent> events) {
    return appendRecords(events.stream().map(EventContent::toJson));
  }

  public List<EventContent> oldest(int limit) {
    List<EventContent> events = new ArrayList<>();
    List<byte[]> records = oldestRecords(limit);
    for (byte[] record : records) {
      try {
        events.add(EventContent.fromJson(record));
      } catch (IllegalArgumentException e) {
        recordLoss(1, e);
      }
    }
    if (events.isEmpty() && !records.isEmpty()) {
      removeOldest();
      return oldest(limit);
    }
    return events;
  }
}
