package org.failoverdashboard.embedded;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import javax.sql.DataSource;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.embedded.PostgresServer.StopMode;
import org.jspecify.annotations.Nullable;

/**
 * The target control database of a restore or upgrade, either external or embedded.
 *
 * <p>An embedded database is moved into place only after the caller marks it as complete. Existing
 * data is untouched until then.
 */
public final class StagedControlDatabase implements AutoCloseable {
  private final DataSource source;
  private final String runtimeUser;
  private final @Nullable PostgresServer startedServer;
  private final Path dataDirectory;
  private boolean complete;

  private StagedControlDatabase(
      DataSource source,
      String runtimeUser,
      @Nullable PostgresServer startedServer,
      Path dataDirectory) {
    this.source = source;
    this.runtimeUser = runtimeUser;
    this.startedServer = startedServer;
    this.dataDirectory = dataDirectory;
  }

  /**
   * @throws EmbeddedServerException when there is one already, or it cannot be started
   */
  public static StagedControlDatabase open(DashboardServerSettings settings, Time time) {
    Path dataDirectory = settings.directory().resolve("control");
    if (!settings.usesEmbeddedDatabase()) {
      return new StagedControlDatabase(
          ControlDatabaseHandle.externalOwnerDataSource(settings),
          ControlDatabaseHandle.configuredUser(settings),
          null,
          dataDirectory);
    }
    finishRename(dataDirectory);
    if (Files.exists(dataDirectory)) {
      throw new EmbeddedServerException(
          "A control database already exists in %s and will not be overwritten. Specify another directory with --data, or move %s elsewhere."
              .formatted(settings.directory(), dataDirectory));
    }
    return begin(settings, time);
  }

  /** A new embedded one, whether or not there is one. */
  static StagedControlDatabase begin(DashboardServerSettings settings, Time time) {
    Path dataDirectory = settings.directory().resolve("control");
    InstallationSecrets secrets = InstallationSecrets.in(settings.directory());
    PostgresServer server =
        DashboardServer.database(secrets, dataDirectory.resolveSibling("control.new"), time);
    FileOperations.remove(server.dataDirectory());
    DataSource ownerDataSource =
        ControlDatabaseHandle.start(server, ControlDatabaseRoles.OWNER_ROLE, secrets).dataSource();
    return new StagedControlDatabase(
        ownerDataSource, ControlDatabaseRoles.RUNTIME_ROLE, server, dataDirectory);
  }

  public DataSource dataSource() {
    return source;
  }

  /**
   * Grants the runtime role its privileges, so that CLI commands work before the first start. A
   * role that does not exist yet gets them at startup.
   */
  public void grantRuntimePrivileges() throws SQLException {
    try (Connection connection = source.getConnection()) {
      String sql = "select grant_daily_work(rolname) from pg_roles where rolname = ?::name";
      Sql.call(connection, sql, runtimeUser);
    }
  }

  /** Marks the database as complete. */
  public void markComplete() {
    complete = true;
  }

  /** Stops what was started and gives it its place, or removes it when it is not to be kept. */
  @Override
  public void close() {
    if (startedServer == null) {
      return;
    }
    startedServer.stop(StopMode.FAST);
    if (!complete) {
      FileOperations.remove(startedServer.dataDirectory());
      return;
    }
    startedServer.sync();
    try {
      OutdatedControlDatabase.replace(dataDirectory, startedServer.dataDirectory());
    } catch (IOException e) {
      throw new UncheckedIOException(
          "Cannot move " + startedServer.dataDirectory() + " to " + dataDirectory, e);
    }
  }

  private static void finishRename(Path dataDirectory) {
    try {
      OutdatedControlDatabase.finishRename(dataDirectory);
    } catch (IOException e) {
      throw new UncheckedIOException("Cannot access " + dataDirectory, e);
    }
  }
}
