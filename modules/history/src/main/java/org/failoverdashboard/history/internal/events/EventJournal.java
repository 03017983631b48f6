package org.failoverdashboard.history.internal.events;

import java.util.List;
import org.failoverdashboard.history.domain.events.EventContent;

/** Buffers events while the control database is unavailable. Used by one thread. */
public interface EventJournal {
  /** Appends all events durably; returns false if they cannot be stored. */
  boolean append(List<EventContent> events);

  /** The oldest that are kept, at most so many. */
  List<EventContent> oldest(int limit);

  /** Removes the entries last returned by {@link #oldest}. */
  void removeOldest();

  /** How many are kept; may be asked by any thread. */
  int size();

  /** How many were kept and could not be read again; may be asked by any thread. */
  long lost();

  /** A disabled journal, which leaves pending entries in memory. */
  EventJournal NONE =
      new EventJournal() {
        @Override
        public boolean append(List<EventContent> events) {
          return false;
        }

        @Override
        public List<EventContent> oldest(int limit) {
          return List.of();
        }

        @Override
        public void removeOldest() {}

        @Override
        public int size() {
          return 0;
        }

        @Override
        public long lost() {
          return 0;
        }

        @Override
        public String toString() {
          return "memory";
        }
      };
}
