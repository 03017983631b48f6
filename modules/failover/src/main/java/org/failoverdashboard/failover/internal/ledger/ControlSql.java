package org.failoverdashboard.failover.internal.ledger;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.Set;
import java.util.UUID;
import javax.sql.DataSource;
import org.failoverdashboard.regions.api.ControlDatabaseException;
import org.failoverdashboard.regions.api.errors.InventoryConflictException;
import org.failoverdashboard.regions.api.events.Actor;
import org.failoverdashboard.regions.api.postgres.Sql;
import org.jspecify.annotations.Nullable;

/** What the stores of orders, approvals and moves do alike in the control database. */
public final class ControlSql {
  /**
   * Of data, constraints and statements that are wrong, however often they are sent: PostgreSQL
   * manual, appendix A, "PostgreSQL Error Codes".
   */
  private static final Set<String> REFUSALS = Set.of("22", "23", "42");

  private ControlSql() {}

  @FunctionalInterface
  public interface Work<T extends @Nullable Object> {
    T in(Connection connection) throws SQLException;
  }

  @FunctionalInterface
  public interface Question<T extends @Nullable Object> {
    T ask() throws SQLException;
  }

  /** For whoever cannot do without the answer. */
  public static <T extends @Nullable Object> T asking(Question<T> question) {
    try {
      return question.ask();
    } catch (SQLException failure) {
      throw unavailable(failure);
    }
  }

  public static ControlDatabaseException unavailable(SQLException failure) {
    String state = String.valueOf(failure.getSQLState());
    if (REFUSALS.stream().noneMatch(state::startsWith)) {
      return new ControlDatabaseException("The control database does not answer now.", failure);
    }
    String refusal = Sql.why(failure);
    return new ControlDatabaseException("The control database refused it: " + refusal, failure);
  }

  /** All of it is done, or nothing. */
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

  /** What somebody sent, and the key by which it is known when it is sent again. */
  public record Sent(Actor by, @Nullable String key, String digest) {}

  private record Before(UUID id, String digest) {}

  /**
   * The row that was recorded for the same request under the same key; null when there is none.
   *
   * @param table whose requests have keys
   * @throws InventoryConflictException when the key was used for another request
   */
  public static @Nullable UUID recorded(Connection connection, String table, Sent sent)
      throws SQLException {
    if (sent.key() == null) {
      return null;
    }
    Before before =
        Sql.first(
            connection,
            "select id, request_digest from "
                + table
                + " where ordered_by = ? and idempotency_key = ?",
            row -> new Before(row.getObject(1, UUID.class), row.getString(2)),
            sent.by().name(),
            sent.key());
    if (before != null && !before.digest().equals(sent.digest())) {
      throw new InventoryConflictException(
          "Idempotency-Key", "This key was used for another request; take a new one.");
    }
    return before == null ? null : before.id();
  }
}
