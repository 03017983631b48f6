package org.failoverdashboard.web.system;

import com.zaxxer.hikari.HikariDataSource;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import javax.sql.DataSource;
import org.failoverdashboard.common.postgres.Sql;

/**
 * An application with three sessions that repeat a statement and reconnect after errors. Until the
 * wake file exists, one session is idle and one runs a long statement. Each attempt prints the
 * mode, the result or "error", and the time in milliseconds.
 */
record HikariSessions(DataSource pool, String statement, Path wakeFile) {
  static final List<String> MODES = List.of("idle", "statement", "busy");

  /** Takes the URL, the statement and the wake file. The pool keeps its default settings. */
  static void main(String[] arguments) {
    HikariDataSource pool = new HikariDataSource();
    pool.setJdbcUrl(arguments[0]);
    pool.setPassword(System.getenv("PGPASSWORD"));
    var sessions = new HikariSessions(pool, arguments[1], Path.of(arguments[2]));
    MODES.forEach(mode -> Thread.ofPlatform().start(() -> sessions.run(mode)));
  }

  private void run(String mode) {
    try {
      while (true) {
        attempt(mode);
        Thread.sleep(Duration.ofMillis(500));
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void attempt(String mode) throws InterruptedException {
    try (Connection connection = pool.getConnection()) {
      report(mode, Sql.one(connection, statement, row -> row.getString(1)));
      while (!mode.equals("busy") && !Files.exists(wakeFile)) {
        if (mode.equals("statement")) {
          Sql.one(connection, "SELECT pg_sleep(3600)", row -> row.getString(1));
        }
        Thread.sleep(Duration.ofMillis(100));
      }
    } catch (SQLException failure) {
      System.err.println(failure.getMessage());
      report(mode, "error");
    }
  }

  private static void report(String mode, String result) {
    System.out.println(mode + " " + result + " " + Instant.now().toEpochMilli());
  }
}
