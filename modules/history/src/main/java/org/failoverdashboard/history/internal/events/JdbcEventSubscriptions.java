package org.failoverdashboard.history.internal.events;

import jakarta.inject.Inject;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Set;
import javax.sql.DataSource;
import org.failoverdashboard.common.SingletonBean;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.common.postgres.Transactions;
import org.failoverdashboard.history.api.HistoryUnavailableException;
import org.failoverdashboard.history.api.events.EventSubscriptions;
import org.failoverdashboard.history.domain.events.StoredEvent;

/**
 * Stores subscription positions in the control database.
 *
 * <p>All matching events up to a stored position have been delivered. Positions become visible in
 * order, so no earlier event can appear later.
 */
@SingletonBean
public final class JdbcEventSubscriptions implements EventSubscriptions {
  private static final int PAGE_SIZE = 100;

  private static final String SUBSCRIBE_SQL =
      """
      insert into subscription (name, position)
        select ?, coalesce(max(position), 0) from event
      on conflict (name) do nothing\
      """;

  /** Returns no row while another instance is delivering this subscription's events. */
  private static final String LOCK_POSITION_SQL =
      "select position from subscription where name = ? for update skip locked";

  private static final String NEXT_EVENTS_SQL =
      EventReader.SELECT_SQL
          + "where position > ? and position <= ? and type = any (?::text[])"
          + " order by position limit ?";

  private final DataSource controlDatabase;
  private final EventReader reader;

  @Inject
  public JdbcEventSubscriptions(DataSource controlDatabase) {
    this.controlDatabase = controlDatabase;
    this.reader = new EventReader(controlDatabase);
  }

  @Override
  public int deliver(String name, Set<String> types, Subscriber subscriber) {
    return HistoryUnavailableException.translate(() ->
        Transactions.call(
            controlDatabase, connection -> deliver(connection, name, types, subscriber)));
  }

  private int deliver(Connection connection, String name, Set<String> types, Subscriber subscriber)
      throws SQLException {
    Sql.update(connection, SUBSCRIBE_SQL, name);
    Long from = Sql.first(connection, LOCK_POSITION_SQL, row -> row.getLong(1), name);
    if (from == null) {
      return 0;
    }
    long newestPosition = reader.newestPosition();
    List<StoredEvent> page =
        reader.read(NEXT_EVENTS_SQL, from, newestPosition, types.toArray(String[]::new), PAGE_SIZE);
    int deliveredCount = 0;
    while (deliveredCount < page.size() && subscriber.accept(page.get(deliveredCount).recorded())) {
      deliveredCount++;
    }
    boolean caughtUp = deliveredCount == page.size() && page.size() < PAGE_SIZE;
    long deliveredPosition = deliveredCount == 0 ? from : page.get(deliveredCount - 1).position();
    long position = caughtUp ? newestPosition : deliveredPosition;
    Sql.update(connection, "update subscription set position = ? where name = ?", position, name);
    return deliveredCount;
  }
}
