package org.failoverdashboard.alerting.internal;

import jakarta.inject.Inject;
import javax.sql.DataSource;
import org.failoverdashboard.common.ControlDatabase;
import org.failoverdashboard.common.ControlDatabaseException;
import org.failoverdashboard.common.SingletonBean;
import org.failoverdashboard.common.postgres.SqlErrors;
import org.failoverdashboard.common.postgres.Transactions;

/** Runs transactions on the control database, and refuses them until its schema is migrated. */
@SingletonBean
final class AlertTransactions {
  private final DataSource dataSource;
  private final ControlDatabase database;

  @Inject
  AlertTransactions(DataSource dataSource, ControlDatabase database) {
    this.dataSource = dataSource;
    this.database = database;
  }

  /**
   * @throws ControlDatabaseException if the transaction fails
   */
  <T> T run(Transactions.Work<T, RuntimeException> work) {
    database.requireMigrated();
    return SqlErrors.unchecked(() -> Transactions.call(dataSource, work));
  }
}
