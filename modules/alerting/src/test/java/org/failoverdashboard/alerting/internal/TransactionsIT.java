package org.failoverdashboard.alerting.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import javax.sql.DataSource;
import org.failoverdashboard.common.ControlDatabaseException;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.common.postgres.Transactions;
import org.failoverdashboard.fixtures.ControlPostgres;
import org.failoverdashboard.fixtures.ReadyDatabase;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@link Transactions} here, because the PostgreSQL fixture depends on its module. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("alerts")
class TransactionsIT {
  private static final String INSERT_SQL = "insert into item values (1)";
  private static final String SELECT_SQL = "select id from item";

  private ControlPostgres control;
  private DataSource database;

  @BeforeAll
  void startServer(@TempDir Path directory) throws SQLException {
    control = new ControlPostgres(directory);
    database = control.dataSource();
    Sql.execute(database, "create table item (id int primary key)");
  }

  @AfterAll
  void stopServer() {
    control.close();
  }

  @BeforeEach
  void deleteItems() throws SQLException {
    Sql.execute(database, "delete from item");
  }

  @Test
  void commitsAndRestoresAutocommit() throws SQLException {
    try (Connection connection = database.getConnection()) {
      Transactions.run(connection, _ -> Sql.execute(connection, INSERT_SQL));

      assertThat(items()).containsExactly(1);
      assertThat(connection.getAutoCommit()).isTrue();
    }
  }

  @Test
  void rollsBackTransactionAfterAnyThrowable() throws SQLException {
    try (Connection connection = database.getConnection()) {
      for (Throwable failure : List.of(new IOException("disk full"), new StackOverflowError())) {
        assertThatThrownBy(() ->
                Transactions.run(
                    connection,
                    _ -> {
                      Sql.execute(connection, INSERT_SQL);
                      if (failure instanceof Error error) {
                        throw error;
                      }
                      throw (IOException) failure;
                    }))
            .isSameAs(failure);

        assertThat(items()).isEmpty();
        assertThat(connection.getAutoCommit()).isTrue();
      }
    }
  }

  @Test
  void failedRollbackDoesNotHideTheOriginalError() {
    assertThatThrownBy(() ->
            Transactions.run(
                database,
                connection ->
                    Sql.execute(connection, "select pg_terminate_backend(pg_backend_pid())")))
        .isInstanceOfSatisfying(
            SQLException.class, failure -> assertThat(failure.getSQLState()).isEqualTo("57P01"));
  }

  @Test
  void snapshotDoesNotSeeLaterCommits() throws SQLException {
    List<Integer> visibleIds =
        Transactions.snapshot(
            database,
            connection -> {
              Sql.execute(connection, SELECT_SQL);
              Sql.execute(database, INSERT_SQL);
              return Sql.list(connection, SELECT_SQL, row -> row.getInt(1));
            });

    assertThat(visibleIds).isEmpty();
  }

  @Test
  void alertingDoesNotReportAConstraintViolationAsAnOutage() {
    AlertTransactions transactions = new AlertTransactions(database, new ReadyDatabase());

    assertThatThrownBy(
            () -> transactions.run(connection -> Sql.update(connection, INSERT_SQL + ", (1)")))
        .isInstanceOf(ControlDatabaseException.class)
        .hasMessageStartingWith("The control database rejected the request: ERROR: duplicate key");
  }

  private List<Integer> items() throws SQLException {
    return Sql.list(database, SELECT_SQL, row -> row.getInt(1));
  }
}
