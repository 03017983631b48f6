package org.failoverdashboard.history.internal;

import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import javax.sql.DataSource;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.common.time.SystemTime;
import org.failoverdashboard.embedded.EmbeddedServerException;
import org.failoverdashboard.embedded.PortAllocator;
import org.failoverdashboard.embedded.PostgresServer;
import org.failoverdashboard.embedded.PostgresSettings;
import org.failoverdashboard.lab.DataDirectories;
import org.failoverdashboard.lab.DataDirectoryTemplates;
import org.failoverdashboard.lab.LabSecrets;
import org.flywaydb.core.Flyway;
import org.postgresql.ds.PGSimpleDataSource;

/**
 * A real control database with two roles, migrated by its owner: what is tested is done with the
 * program's.
 */
final class HistoryDatabase implements AutoCloseable {
  static final String OWNER_ROLE = "history_owner";
  static final String APPLICATION_ROLE = "history_daily";

  private static final String DATABASE = "history";
  private static final String PASSWORD = "secret";

  private final PostgresServer server;

  HistoryDatabase(Path directory) {
    server =
        new PostgresServer(
            PostgresSettings.of(
                "control", directory.resolve("control"), PortAllocator.shared().next(), PASSWORD),
            new SystemTime());
    DataDirectoryTemplates.initialize(server, "history", this::prepare);
    server.start();
  }

  private void prepare() {
    server.start();
    String secret = LabSecrets.fastScramSecret(PASSWORD);
    try {
      Sql.execute(
          source("postgres", server.settings().superuser()),
          "create role " + OWNER_ROLE + " login password '" + secret + "'",
          "create role " + APPLICATION_ROLE + " login password '" + secret + "'",
          "create database " + DATABASE + " owner " + OWNER_ROLE);
      Flyway.configure().dataSource(ownerDataSource()).load().migrate();
      Sql.execute(ownerDataSource(), "select grant_daily_work('" + APPLICATION_ROLE + "')");
    } catch (SQLException e) {
      throw new AssertionError("The control database cannot be prepared", e);
    }
  }

  /** As the program works with it. */
  DataSource dataSource() {
    return source(DATABASE, APPLICATION_ROLE);
  }

  /** Connects as the owner role, as migrations do. */
  DataSource ownerDataSource() {
    return source(DATABASE, OWNER_ROLE);
  }

  private DataSource source(String database, String user) {
    return source(server, database, user);
  }

  private static DataSource source(PostgresServer server, String database, String user) {
    PGSimpleDataSource source = new PGSimpleDataSource();
    source.setUrl(server.jdbcUrl(database));
    source.setUser(user);
    source.setPassword(PASSWORD);
    return source;
  }

  void kill() {
    server.killHost();
  }

  /** A real standby of it, made from a copy while it is stopped; close it. */
  Standby createStandby(Path directory) throws IOException {
    server.stop(PostgresServer.StopMode.FAST);
    PostgresServer standby =
        new PostgresServer(
            PostgresSettings.of(
                "standby", directory.resolve("standby"), PortAllocator.shared().next(), PASSWORD),
            new SystemTime());
    DataDirectories.copyStopped(server.dataDirectory(), standby.dataDirectory());
    standby.markStandby(
        "host=127.0.0.1 port=%d user=%s password=%s"
            .formatted(server.port(), server.settings().superuser(), PASSWORD));
    server.start();
    standby.start();
    return new Standby(standby);
  }

  /** A standby of the control database. */
  static final class Standby implements AutoCloseable {
    private final PostgresServer server;

    private Standby(PostgresServer server) {
      this.server = server;
    }

    /** As the program reads from it. */
    DataSource dataSource() {
      return source(server, DATABASE, APPLICATION_ROLE);
    }

    void execute(String sql) throws SQLException {
      Sql.execute(source(server, DATABASE, server.settings().superuser()), sql);
    }

    void kill() {
      server.killHost();
    }

    void start() throws InterruptedException {
      RecordingInstance.await(() -> tryStart(server));
    }

    @Override
    public void close() {
      server.stop(PostgresServer.StopMode.IMMEDIATE);
    }
  }

  /** After a kill the dying children may hold the shared memory a moment longer. */
  void start() throws InterruptedException {
    RecordingInstance.await(() -> tryStart(server));
  }

  private static boolean tryStart(PostgresServer server) {
    try {
      server.start();
      return true;
    } catch (EmbeddedServerException e) {
      if (String.valueOf(e.getMessage()).contains("still in use")) {
        return false;
      }
      throw e;
    }
  }

  /** As a superuser, whom nothing but a trigger refuses anything. */
  void execute(String... statements) throws SQLException {
    Sql.execute(source(DATABASE, server.settings().superuser()), statements);
  }

  /** Makes the append-only table empty for the next test, as only its owner can. */
  void clearHistory() throws SQLException {
    tamper(
        "truncate event, event_anchor",
        "update event_keeping set days = 731, cut = null, finished = true");
  }

  /**
   * Runs statements with the protective triggers disabled, as only a superuser or the owner can.
   */
  void tamper(String... statements) throws SQLException {
    execute("alter table event disable trigger user");
    execute(statements);
    execute(
        "alter table event enable always trigger event_append_only",
        "alter table event enable always trigger event_kept");
  }

  @Override
  public void close() {
    server.stop(PostgresServer.StopMode.IMMEDIATE);
  }
}
