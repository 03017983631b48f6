package org.failoverdashboard.lab;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.embedded.PostgresServer;
import org.failoverdashboard.embedded.Signal;

/**
 * Simulates a stalled WAL disk: commits hang while reads succeed.
 *
 * <p>A backend is stopped during {@code commit_delay}, while it holds the WAL write lock
 * (PostgreSQL manual, 28.5 and 19.5.1). Only that session has the delay; otherwise another writer
 * could hold the lock instead.
 */
public final class StalledDisk implements AutoCloseable {
  private static final int MAX_ATTEMPTS = 20;
  private static final Duration COMMIT_DELAY_WAIT = Duration.ofMillis(30);
  private static final int TIMEOUT_MS = 700;
  private static final String COMMIT_SQL = "SELECT pg_logical_emit_message(true, 'lab', 'wedge')";

  private final Connection session;
  private final ProcessHandle backend;

  private StalledDisk(Connection session, ProcessHandle backend) {
    this.session = session;
    this.backend = backend;
  }

  /**
   * Stalls the disk of a primary until this is closed or the server is killed.
   *
   * @throws LabException if commits still complete
   */
  public static StalledDisk under(LabNode primary, Time time) {
    PostgresServer server = primary.server();
    try {
      for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
        StalledDisk stalledDisk = stopFlushingBackend(server, time);
        if (!canCommit(server)) {
          return stalledDisk;
        }
        stalledDisk.close();
      }
    } catch (SQLException e) {
      throw new LabException("Cannot stall the disk of " + primary.name(), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    throw new LabException("The disk of " + primary.name() + " did not stall.");
  }

  private static StalledDisk stopFlushingBackend(PostgresServer server, Time time)
      throws SQLException, InterruptedException {
    Connection session = server.connect("postgres");
    long pid = Sql.one(session, "SELECT pg_backend_pid()", row -> row.getLong(1));
    ProcessHandle backend = ProcessHandle.of(pid).orElseThrow();
    Sql.execute(
        session,
        "SET synchronous_commit = local",
        "SET commit_delay = 100000",
        "SET commit_siblings = 0");
    Thread.ofVirtual().start(() -> commitUntilClosed(session));
    time.sleep(COMMIT_DELAY_WAIT);
    Signal.STOP.sendTo(backend);
    return new StalledDisk(session, backend);
  }

  private static void commitUntilClosed(Connection session) {
    try (Statement statement = session.createStatement()) {
      while (true) {
        statement.execute(COMMIT_SQL);
      }
    } catch (SQLException closedException) {
      // The end of it.
    }
  }

  private static boolean canCommit(PostgresServer server) throws SQLException {
    try (Connection connection = server.connect("postgres")) {
      Sql.execute(connection, "SET synchronous_commit = local");
      connection.setNetworkTimeout(Runnable::run, TIMEOUT_MS);
      Sql.execute(connection, COMMIT_SQL);
      return true;
    } catch (SQLException timeout) {
      return false;
    }
  }

  /** The disk answers again, and what hung goes on; does nothing for a server that has ended. */
  @Override
  public void close() {
    if (backend.isAlive()) {
      Signal.CONT.sendTo(backend);
    }
    try {
      session.abort(Runnable::run);
    } catch (SQLException e) {
      throw new LabException("The session that stalled the disk did not end", e);
    }
  }
}
