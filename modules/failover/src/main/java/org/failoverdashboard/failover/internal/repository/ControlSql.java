package org.failoverdashboard.failover.internal.repository;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.Set;
import java.util.UUID;
import javax.sql.DataSource;
import org.failoverdashboard.common.ControlDatabaseException;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.regions.api.errors.InventoryConflictException;
import org.jspecify.annotations.Nullable;

/** Provides transactions, error translation and idempotency lookups for the control database. */
public final class ControlSql {
  /** SQLSTATE classes that a retry cannot fix (PostgreSQL manual, appendix A). */
  private static final Set<String> REFUSALS = Set.of("22", "23", "42");

  private ControlSql() {}

  @FunctionalInterface
  public interface Work<T extends @Nullable Object> {
    T in(Connection connection) throws SQLException;
  }

  @FunctionalInterface
  public interface ControlQuery<T extends @Nullable Object> {
    T ask() throws SQLException;
  }

  /** Runs a query, and translates an SQL error to an unchecked exception. */
  public static <T extends @Nullable Object> T unchecked(ControlQuery<T> controlQuery) {
    try {
      return controlQuery.ask();
    } catch (SQLException failure) {
      throw unavailable(failure);
    }
  }

  public static ControlDatabaseException unavailable(SQLException failure) {
    String state = String.valueOf(failure.getSQLState());
    if (REFUSALS.stream().noneMatch(state::startsWith)) {
      return new ControlDatabaseException(
          "The control database is unavailable. Try again later.", failure);
    }
    String refusal = Sql.errorSummary(failure);
    return new ControlDatabaseException(
        "The control database rejected the request: " + refusal, failure);
  }

  /** Runs the work in one transaction. */
  public static <T extends @Nullable Object> T transaction(DataSource database, Work<T> work)
      throws SQLException {
    try (Connection connection = database.getConnection()) {
      connection.setAutoCommit(false);
      try {
        T done = work.in(connection);
        connection.commit();
        return done;
      } catch (SQLException | RuntimeException failure) {
        connection.rollback();
        throw failure;
      } finally {
        connection.setAutoCommit(true);
      }
    }
  }

  /** The sender, idempotency key and digest of a request. */
  public record IdempotentRequest(Actor by, @Nullable String key, String digest) {}

  private record Before(UUID id, String digest) {}

  /**
   * The row that was recorded for the same request under the same key; null when there is none.
   *
   * @param table whose requests have keys
   * @throws InventoryConflictException when the key was used for another request
   */
  public static @Nullable UUID findByIdempotencyKey(
      Connection connection, String table, IdempotentRequest idempotentRequest)
      throws SQLException {
    if (idempotentRequest.key() == null) {
      return null;
    }
    Before before =
        Sql.first(
            connection,
            "select id, request_digest from "
                + table
                + " where ordered_by = ? and idempotency_key = ?",
            row -> new Before(row.getObject(1, UUID.class), row.getString(2)),
            idempotentRequest.by().name(),
            idempotentRequest.key());
    if (before != null && !before.digest().equals(idempotentRequest.digest())) {
      throw new InventoryConflictException(
          "Idempotency-Key", "This key was used for another request. Use a new key.");
    }
    return before == null ? null : before.id();
  }
}
