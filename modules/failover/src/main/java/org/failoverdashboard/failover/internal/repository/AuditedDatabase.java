package org.failoverdashboard.failover.internal.repository;

import static org.failoverdashboard.common.postgres.SqlErrors.unchecked;

import jakarta.inject.Inject;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.Function;
import javax.sql.DataSource;
import org.failoverdashboard.common.SingletonBean;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.common.events.EventStore;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.common.postgres.Transactions;
import org.failoverdashboard.core.supervise.incidents.EventEmitter;
import org.jspecify.annotations.Nullable;

/**
 * Commits changes to the control database together with their events, and then publishes the
 * events. SQL errors become a {@code ControlDatabaseException}.
 */
@SingletonBean
public final class AuditedDatabase {
  private final DataSource source;
  private final EventStore eventStore;
  private final EventEmitter emitter;

  @Inject
  public AuditedDatabase(DataSource source, EventStore eventStore, EventEmitter emitter) {
    this.source = source;
    this.eventStore = eventStore;
    this.emitter = emitter;
  }

  /** Runs statements that have no event, in autocommit mode. */
  public <T> T call(Transactions.Work<T, RuntimeException> work) {
    return unchecked(() -> {
      try (Connection connection = source.getConnection()) {
        return work.apply(connection);
      }
    });
  }

  public <T> List<T> list(String sql, Sql.RowMapper<T> mapper, @Nullable Object... parameters) {
    return call(connection -> Sql.list(connection, sql, mapper, parameters));
  }

  public int update(String sql, @Nullable Object... parameters) {
    return call(connection -> Sql.update(connection, sql, parameters));
  }

  /** Runs a transaction whose result determines its events. */
  public <T> T commit(
      Transactions.Work<T, RuntimeException> work, Function<T, List<DomainEvent>> eventFactory) {
    List<DomainEvent> events = new ArrayList<>();
    T committedResult =
        unchecked(() ->
            Transactions.call(
                source,
                connection -> {
                  T result = work.apply(connection);
                  events.addAll(eventFactory.apply(result));
                  appendEvents(connection, events);
                  return result;
                }));
    events.forEach(emitter::publish);
    return committedResult;
  }

  /** Runs an insert that returns another id, without events, if the request is a repetition. */
  public UUID insertOnce(
      UUID id, List<DomainEvent> events, Transactions.Work<UUID, RuntimeException> insert) {
    return commit(insert, storedId -> storedId.equals(id) ? events : List.of());
  }

  /** Returns false, and stores no event, if the statement changes no row. */
  public boolean change(DomainEvent event, String sql, @Nullable Object... parameters) {
    return commit(
        connection -> Sql.update(connection, sql, parameters) > 0,
        changed -> changed ? List.of(event) : List.of());
  }

  /**
   * Like {@link #change}, but never waits for the event store while it holds a lock, such as one on
   * the lease. Using both methods on one row can deadlock.
   */
  public boolean changeAfterEvents(
      List<DomainEvent> events, String sql, @Nullable Object... parameters) {
    boolean changed =
        unchecked(() ->
            Transactions.call(
                source,
                connection -> {
                  appendEvents(connection, events);
                  if (Sql.update(connection, sql, parameters) > 0) {
                    return true;
                  }
                  connection.rollback();
                  return false;
                }));
    if (changed) {
      events.forEach(emitter::publish);
    }
    return changed;
  }

  private void appendEvents(Connection connection, List<DomainEvent> events) throws SQLException {
    if (!events.isEmpty()) {
      eventStore.append(connection, events);
    }
  }
}
