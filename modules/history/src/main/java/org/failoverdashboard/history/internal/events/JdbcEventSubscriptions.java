package org.failoverdashboard.history.internal.events;

import jakarta.inject.Inject;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.OptionalLong;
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
  private static final int PAGE = 100;

  private static final String BEGIN =
      """
      insert into subscription (name, position)
        select ?, coalesce(max(position), 0) from event
      on conflict (name) do nothing\
      """;

  /** Nothing while another observer hands over. */
  private static final String HOLD =
      "select position from subscription where name = ? for update skip locked";

  private static final String AFTER =
      EventReader.SELECT
          + "where position > ? and position <= ? and type = any (?::text[])"
          + " order by position limit ?";

  private final DataSource control;
  private final EventReader reader;

  @Inject
  public JdbcEventSubscriptions(DataSource control) {
    this.control = control;
    this.reader = new EventReader(control);
  }

  @Override
  public int deliver(String name, Set<String> types, Subscriber subscriber) {
    try {
      return Transactions.call(
          control,
          connection -> {
            OptionalLong position = hold(connection, name);
            return position.isEmpty()
                ? 0
                : deliver(connection, name, position.getAsLong(), types, subscriber);
          });
    } catch (SQLException e) {
      throw new HistoryUnavailableException(e);
    }
  }

  private static OptionalLong hold(Connection connection, String name) throws SQLException {
    Sql.update(connection, BEGIN, name);
    Long position = Sql.first(connection, HOLD, row -> row.getLong(1), name);
    return position == null ? OptionalLong.empty() : OptionalLong.of(position);
  }

  private int deliver(
      Connection connection, String name, long from, Set<String> types, Subscriber subscriber)
      throws SQLException {
    long newest = reader.newestPosition();
    List<StoredEvent> page = reader.read(AFTER, from, newest, types.toArray(String[]::new), PAGE);
    int taken = 0;
    while (taken < page.size() && subscriber.accept(page.get(taken).recorded())) {
      taken++;
    }
    boolean all = taken == page.size() && page.size() < PAGE;
    long reached = taken == 0 ? from : page.get(taken - 1).position();
    move(connection, name, all ? newest : reached);
    return taken;
  }

  private static void move(Connection connection, String name, long position) throws SQLException {
    Sql.update(connection, "update subscription set position = ? where name = ?", position, name);
  }
}
