package org.failoverdashboard.regions.api.events;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;

/**
 * Keeps what happened as a part of the transaction that made it happen: a change and its events are
 * there both, or neither. Whoever listens to history is told once that is committed.
 */
public interface EventStore {
  /**
   * Call it last: until the transaction ends nobody else, at any observer, records anything.
   *
   * @param connection of the transaction; neither committed nor closed here
   * @param events in the order in which they happened
   */
  void append(Connection connection, List<DomainEvent> events) throws SQLException;
}
