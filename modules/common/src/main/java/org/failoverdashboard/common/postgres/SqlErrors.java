package org.failoverdashboard.common.postgres;

import java.sql.SQLException;
import java.util.Arrays;
import org.failoverdashboard.common.ControlDatabaseException;
import org.failoverdashboard.common.errors.ExceptionCauses;
import org.jspecify.annotations.Nullable;

/** Classifies errors of the control database by SQLSTATE (PostgreSQL manual, appendix A). */
public final class SqlErrors {
  private SqlErrors() {}

  /** Code that accesses the control database. */
  @FunctionalInterface
  public interface Query<T extends @Nullable Object> {
    T run() throws SQLException;
  }

  /** Runs the query, and throws an SQL error as a {@link ControlDatabaseException}. */
  public static <T extends @Nullable Object> T unchecked(Query<T> query) {
    try {
      return query.run();
    } catch (SQLException failure) {
      throw translate(failure);
    }
  }

  /** Returns an exception that advises a retry only if a retry can succeed. */
  public static ControlDatabaseException translate(SQLException failure) {
    return new ControlDatabaseException(
        !isOutage(failure) && !isTransient(failure)
            ? "The control database rejected the request: " + Sql.errorSummary(failure)
            : "The control database is unavailable. Try again later.",
        failure);
  }

  /** A deadlock, a serialization failure, a lock timeout or a statement timeout. */
  private static boolean isTransient(SQLException failure) {
    return hasSqlState(failure, "40", "55", "57");
  }

  /** Whether the values are invalid, violate a constraint or exceed a limit. A retry fails too. */
  public static boolean isInvalidData(SQLException failure) {
    return hasSqlState(failure, "22", "23", "54");
  }

  /**
   * Whether the error concerns the whole database rather than one statement: connection, read-only,
   * authentication, missing database, resources, shutdown or I/O. An error without an SQLSTATE
   * comes from the pool or the driver.
   */
  public static boolean isOutage(SQLException failure) {
    return failure.getSQLState() == null
        || hasSqlState(failure, "08", "25006", "28", "3D", "53", "57P", "58");
  }

  /** Whether the error or one of its causes reports an outage of the control database. */
  public static boolean isCausedByOutage(Throwable error) {
    SQLException sql = sqlCause(error);
    return sql == null ? error instanceof ControlDatabaseException : isOutage(sql);
  }

  /** Returns the first SQL error among the error and its causes; null if there is none. */
  public static @Nullable SQLException sqlCause(Throwable error) {
    return ExceptionCauses.find(error, SQLException.class).orElse(null);
  }

  private static boolean hasSqlState(SQLException failure, String... prefixes) {
    String sqlState = failure.getSQLState();
    return sqlState != null && Arrays.stream(prefixes).anyMatch(sqlState::startsWith);
  }
}
