package org.failoverdashboard.history.internal.events;

import jakarta.enterprise.context.Dependent;
import jakarta.inject.Inject;
import java.sql.SQLException;
import java.util.List;
import java.util.Set;
import java.util.UUID;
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

  /** A page of the store from a position on. */
  private interface Page {
    List<StoredEvent> before(long position) throws SQLException;
  }

  @Override
  public List<RecordedEvent> page(@Nullable String stream, @Nullable Long before, int limit) {
    return readPage(before, position -> reader.before(stream, position, limit));
  }

  @Override
  public List<RecordedEvent> pageOf(Set<String> streams, @Nullable Long before, int limit) {
    return readPage(before, position -> reader.ofStreamsBefore(streams, position, limit));
  }

  @Override
  public List<RecordedEvent> correlatedWith(
      UUID correlationId, @Nullable Set<String> streams, @Nullable Long before, int limit) {
    return readPage(
        before, position -> reader.correlatedWith(correlationId, streams, position, limit));
  }

  private static List<RecordedEvent> readPage(@Nullable Long before, Page page) {
    try {
      return page.before(before == null ? Long.MAX_VALUE : before).stream()
          .map(StoredEvent::recorded)
          .toList();
    } catch (SQLException e) {
      throw new HistoryUnavailableException(e);
    }
  }

  @Override
  public List<RecordedEvent> recent(int limit) {
    return recent.newestEvents(limit);
  }
}
