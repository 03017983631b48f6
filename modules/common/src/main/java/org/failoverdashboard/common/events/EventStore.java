package org.failoverdashboard.common.events;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;

/**
 * Appends events within the caller's transaction, so that a change and its events are atomic.
 * History listeners are notified after the commit.
 */
public interface EventStore {
  /**
   * Appends events. Call this last, because it blocks all other event writers until the transaction
   * ends.
   *
   * @param connection neither committed nor closed here
   * @param events in chronological order
   */
  void append(Connection connection, List<DomainEvent> events) throws SQLException;
}
