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
import org.failoverdashboard.embedded.EmbeddedServerException.Reason;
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
  private final String dailyUser;
  private final @Nullable PostgresServer started;
  private final Path place;
  private boolean kept;

  private StagedControlDatabase(
      DataSource source, String dailyUser, @Nullable PostgresServer started, Path place) {
    this.source = source;
    this.dailyUser = dailyUser;
    this.started = started;
    this.place = place;
  }

  /**
   * @throws EmbeddedServerException when there is one already, or it cannot be started
   */
  public static StagedControlDatabase open(DashboardServerSettings settings, Time time) {
    Path place = settings.directory().resolve("control");
    if (!settings.hasOwnDatabase()) {
      return new StagedControlDatabase(
          ControlDatabaseHandle.givenOwner(settings),
          ControlDatabaseHandle.givenUser(settings),
          null,
          place);
    }
    endRenaming(place);
    if (Files.exists(place)) {
      throw new EmbeddedServerException(
          Reason.NOT_STARTED,
          "A control database already exists in "
              + settings.directory()
              + " and will not be overwritten. Specify another directory with --data, or"
              + " move "
              + place
              + " elsewhere.");
    }
    return begin(settings, time);
  }

  /** A new embedded one, whether or not there is one. */
  static StagedControlDatabase begin(DashboardServerSettings settings, Time time) {
    Path place = settings.directory().resolve("control");
    InstallationSecrets secrets = InstallationSecrets.in(settings.directory());
    PostgresServer server =
        DashboardServer.database(secrets, place.resolveSibling("control.new"), time);
    remove(server.dataDirectory());
    server.start();
    new ControlDatabaseRoles(server, secrets).prepare();
    DataSource owner =
        ControlDatabaseHandle.embedded(server.port(), ControlDatabaseRoles.OWNER, secrets);
    return new StagedControlDatabase(owner, ControlDatabaseRoles.RUNTIME, server, place);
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
      Sql.call(connection, sql, dailyUser);
    }
  }

  /** Marks the database as complete. */
  public void markComplete() {
    kept = true;
  }

  /** Stops what was started and gives it its place, or removes it when it is not to be kept. */
  @Override
  public void close() {
    if (started == null) {
      return;
    }
    started.stop(StopMode.FAST);
    if (!kept) {
      remove(started.dataDirectory());
      return;
    }
    started.sync();
    try {
      OutdatedControlDatabase.replace(place, started.dataDirectory());
    } catch (IOException e) {
      throw new UncheckedIOException("Cannot move " + started.dataDirectory() + " to " + place, e);
    }
  }

  private static void endRenaming(Path place) {
    try {
      OutdatedControlDatabase.finishRename(place);
    } catch (IOException e) {
      throw new UncheckedIOException("Cannot access " + place, e);
    }
  }

  private static void remove(Path directory) {
    try {
      BinaryCache.deleteTree(directory);
    } catch (IOException e) {
      throw new UncheckedIOException("Cannot remove " + directory, e);
    }
  }
}
