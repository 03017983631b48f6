package org.failoverdashboard.failover.internal.repository;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.UUID;
import javax.sql.DataSource;
import org.failoverdashboard.common.ControlDatabaseException;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.common.postgres.SqlErrors;
import org.failoverdashboard.common.postgres.Transactions;
import org.failoverdashboard.regions.api.errors.InventoryConflictException;
import org.jspecify.annotations.Nullable;

/** Provides transactions, error translation and idempotency lookups for the control database. */
public final class ControlSql {
  private ControlSql() {}

  public static <T extends @Nullable Object> T unchecked(SqlErrors.Query<T> query) {
    return SqlErrors.unchecked(query);
  }

  public static ControlDatabaseException unavailable(SQLException failure) {
    return SqlErrors.translate(failure);
  }

  public static <T extends @Nullable Object> T transaction(
      DataSource database, Transactions.Work<T, RuntimeException> work) throws SQLException {
    return Transactions.call(database, work);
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
