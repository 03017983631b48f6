package org.failoverdashboard.alerting.internal;

import jakarta.inject.Inject;
import java.sql.Connection;
import java.sql.SQLException;
import javax.sql.DataSource;
import org.failoverdashboard.common.ControlDatabase;
import org.failoverdashboard.common.ControlDatabaseException;
import org.failoverdashboard.common.SingletonBean;

/** Runs work in a control database transaction. */
@SingletonBean
final class AlertTransactions {
  /** The statements of one transaction. */
  @FunctionalInterface
  interface Work<T> {
    T on(Connection connection) throws SQLException;
  }

  private final DataSource control;
  private final ControlDatabase database;

  @Inject
  AlertTransactions(DataSource control, ControlDatabase database) {
    this.control = control;
    this.database = database;
  }

  /**
   * @throws ControlDatabaseException if the transaction fails
   */
  <T> T run(Work<T> work) {
    database.requireMigrated();
    try (Connection connection = control.getConnection()) {
      connection.setAutoCommit(false);
      try {
        T done = work.on(connection);
        connection.commit();
        return done;
      } catch (SQLException | RuntimeException failure) {
        connection.rollback();
        throw failure;
      } finally {
        connection.setAutoCommit(true);
      }
    } catch (SQLException failure) {
      throw new ControlDatabaseException("The control database is unavailable.", failure);
    }
  }
}
