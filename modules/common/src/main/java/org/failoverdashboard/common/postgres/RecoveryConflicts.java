package org.failoverdashboard.common.postgres;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Repeats statements that a standby has canceled. Once its replay is more than {@code
 * max_standby_streaming_delay} behind, it cancels even the shortest ones (PostgreSQL manual,
 * 26.4.2).
 */
public final class RecoveryConflicts {
  /** serialization_failure, and deadlock_detected for a buffer pin. */
  private static final Set<String> SQLSTATES = Set.of("40001", "40P01");

  private static final int MAX_ATTEMPTS = 10;

  private RecoveryConflicts() {}

  /** Repeats an idempotent query that opens a new connection if the conflict ended the session. */
  public static <T> T retry(SqlErrors.Query<T> query) throws SQLException {
    return retry(null, query);
  }

  /** Repeats an idempotent query while its connection is open. */
  public static <T> T retry(@Nullable Connection connection, SqlErrors.Query<T> query)
      throws SQLException {
    for (int attempt = 1; ; attempt++) {
      try {
        return query.run();
      } catch (SQLException failure) {
        if (attempt == MAX_ATTEMPTS
            || !SQLSTATES.contains(String.valueOf(failure.getSQLState()))
            || (connection != null && connection.isClosed())) {
          throw failure;
        }
      }
    }
  }
}
