package org.failoverdashboard.history.api.events;

import java.util.List;
import java.util.Set;
import java.util.UUID;
import org.failoverdashboard.history.api.HistoryUnavailableException;
import org.jspecify.annotations.Nullable;

/** Reads the append-only event log. */
public interface EventLog {
  int MAX_PAGE_SIZE = 500;

  /** Has one event for each verified backup. */
  String BACKUP_STREAM = "backups";

  /**
   * Returns a page of events, newest first.
   *
   * @param stream null for all streams
   * @param before an exclusive position; null for the first page
   * @param limit 1 to {@link #MAX_PAGE_SIZE}
   * @throws HistoryUnavailableException if the control database is unavailable
   */
  List<RecordedEvent> page(@Nullable String stream, @Nullable Long before, int limit);

  /** Like {@link #page}, for several streams. */
  List<RecordedEvent> pageOf(Set<String> streams, @Nullable Long before, int limit);

  /**
   * Like {@link #page}, for the events of one request, operation or incident.
   *
   * @param streams null for all streams
   */
  List<RecordedEvent> correlatedWith(
      UUID correlationId, @Nullable Set<String> streams, @Nullable Long before, int limit);

  /** Returns the latest events from memory, newest first, including those not yet stored. */
  List<RecordedEvent> recent(int limit);
}
