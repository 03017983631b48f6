package org.failoverdashboard.bench.history;

import java.sql.SQLException;
import javax.sql.DataSource;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.launcher.LauncherException;

/** Runs SQL on a benchmark's database. */
record BenchSql(DataSource control) {
  /** What is timed. */
  interface Work {
    void run() throws SQLException;
  }

  /** The first column of the first row. */
  long queryNumber(String sql) throws SQLException {
    return Sql.one(control, sql, row -> row.getLong(1));
  }

  void execute(String sql) {
    try {
      Sql.execute(control, sql);
    } catch (SQLException e) {
      throw new LauncherException("The benchmark's database failed: " + e.getMessage(), e);
    }
  }
}
