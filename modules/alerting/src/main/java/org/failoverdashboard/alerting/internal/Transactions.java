package org.failoverdashboard.alerting.internal;

import jakarta.inject.Inject;
import java.sql.Connection;
import java.sql.SQLException;
import javax.sql.DataSource;
import org.failoverdashboard.regions.api.ControlDatabase;
import org.failoverdashboard.regions.api.ControlDatabaseException;
import org.failoverdashboard.regions.api.OneInstance;

/** Work on the control database that is done as a whole, or not at all. */
@OneInstance
final class Transactions {
  /** Some work over one connection. */
  @FunctionalInterface
  interface Work<T> {
    T on(Connection connection) throws SQLException;
  }

  private final DataSource control;
  private final ControlDatabase database;

  @Inject
  Transactions(DataSource control, ControlDatabase database) {
    this.control = control;
    this.database = database;
  }

  /**
   * @throws ControlDatabaseException when the control database does not answer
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
      throw new ControlDatabaseException("The control database does not answer now.", failure);
    }
  }
}
