package org.failoverdashboard.history.internal.events;

import jakarta.enterprise.context.Dependent;
import jakarta.inject.Inject;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import org.failoverdashboard.common.postgres.SqlErrors;
import org.failoverdashboard.history.api.HistoryUnavailableException;
import org.failoverdashboard.history.api.events.EventLog;
import org.failoverdashboard.history.api.events.RecordedEvent;
import org.failoverdashboard.history.domain.events.StoredEvent;
import org.jspecify.annotations.Nullable;

/** Serves recent events from memory and paginated events from the store. */
@Dependent
public final class JdbcEventLog implements EventLog {
  private final EventReader reader;
  private final RecentHistory recent;

  @Inject
  public JdbcEventLog(EventReader reader, RecentHistory recent) {
    this.reader = reader;
    this.recent = recent;
  }

  @Override
  public List<RecordedEvent> page(@Nullable String stream, @Nullable Long before, int limit) {
    return readPage(() -> reader.before(stream, upperBound(before), limit));
  }

  @Override
  public List<RecordedEvent> pageOf(Set<String> streams, @Nullable Long before, int limit) {
    return readPage(() -> reader.ofStreamsBefore(streams, upperBound(before), limit));
  }

  @Override
  public List<RecordedEvent> correlatedWith(
      UUID correlationId, @Nullable Set<String> streams, @Nullable Long before, int limit) {
    return readPage(() -> reader.correlatedWith(correlationId, streams, upperBound(before), limit));
  }

  private static long upperBound(@Nullable Long before) {
    return before == null ? Long.MAX_VALUE : before;
  }

  private static List<RecordedEvent> readPage(SqlErrors.Query<List<StoredEvent>> query) {
    return HistoryUnavailableException.translate(query).stream()
        .map(StoredEvent::recorded)
        .toList();
  }

  @Override
  public List<RecordedEvent> recent(int limit) {
    return recent.newestEvents(limit);
  }
}
