package org.failoverdashboard.common.postgres;

import java.sql.Connection;
import java.sql.SQLException;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/** Runs work in a JDBC transaction, which commits if the work returns and otherwise rolls back. */
public final class Transactions {
  private Transactions() {}

  /** The statements of a transaction that has a result. */
  @FunctionalInterface
  public interface Work<T extends @Nullable Object, X extends Exception> {
    T apply(Connection connection) throws SQLException, X;
  }

  /** The statements of a transaction that has no result. */
  @FunctionalInterface
  public interface Action<X extends Exception> {
    void accept(Connection connection) throws SQLException, X;
  }

  public static <X extends Exception> void run(DataSource source, Action<X> action)
      throws SQLException, X {
    try (Connection connection = source.getConnection()) {
      run(connection, action);
    }
  }

  public static <X extends Exception> void run(Connection connection, Action<X> action)
      throws SQLException, X {
    Transactions.<Boolean, X>call(
        connection,
        _ -> {
          action.accept(connection);
          return true;
        });
  }

  public static <T extends @Nullable Object, X extends Exception> T call(
      DataSource source, Work<T, X> work) throws SQLException, X {
    try (Connection connection = source.getConnection()) {
      return call(connection, work);
    }
  }

  /** The connection must be in autocommit mode, and returns to it. */
  public static <T extends @Nullable Object, X extends Exception> T call(
      Connection connection, Work<T, X> work) throws SQLException, X {
    connection.setAutoCommit(false);
    T result;
    try {
      result = work.apply(connection);
      connection.commit();
    } catch (Throwable failure) {
      try {
        connection.rollback();
        // Not in a finally block: enabling autocommit commits a transaction that is still open.
        connection.setAutoCommit(true);
      } catch (SQLException rollbackFailure) {
        failure.addSuppressed(rollbackFailure);
      }
      throw failure;
    }
    connection.setAutoCommit(true);
    return result;
  }

  /** Runs read-only work whose queries all see the same snapshot. */
  public static <T extends @Nullable Object, X extends Exception> T snapshot(
      DataSource source, Work<T, X> work) throws SQLException, X {
    return Transactions.<T, X>call(
        source,
        connection -> {
          // A session setting would not work through a connection pooler.
          Sql.execute(connection, "set transaction isolation level repeatable read, read only");
          return work.apply(connection);
        });
  }
}
