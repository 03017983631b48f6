package org.failoverdashboard.web.start;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.sql.Connection;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.fixtures.ControlPostgres;
import org.failoverdashboard.fixtures.Eventually;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.postgresql.ds.PGSimpleDataSource;

@Tag("storage")
final class ControlDatabaseSetupIT {
  @Test
  void startsWhileAnotherInstanceCreatesAPartition(@TempDir Path directory) throws Exception {
    try (ControlPostgres control = new ControlPostgres(directory);
        ExecutorService executor = Executors.newSingleThreadExecutor();
        Connection other = control.dataSource().getConnection()) {
      control.execute("create role runtime login password 'secret'");
      PGSimpleDataSource runtimeDataSource = control.server().dataSource();
      runtimeDataSource.setUser("runtime");
      Callable<Boolean> setup =
          () -> {
            new ControlDatabaseSetup(control.dataSource(), runtimeDataSource).apply(731);
            return true;
          };

      assertThat(setup.call()).isTrue();
      other.setAutoCommit(false);
      Sql.execute(
          other,
          "create table first_samples partition of sample for values from ('2020-01-01') to ('2020-01-02')");

      // A REVOKE would wait for this transaction, and fail when it commits.
      assertThat(executor.submit(setup)).succeedsWithin(Eventually.TIMEOUT);
    }
  }
}
