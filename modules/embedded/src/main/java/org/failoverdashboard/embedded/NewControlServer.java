package org.failoverdashboard.embedded;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import javax.sql.DataSource;
import org.failoverdashboard.embedded.EmbeddedServerException.Reason;
import org.failoverdashboard.embedded.PostgresServer.StopMode;
import org.failoverdashboard.regions.api.postgres.Sql;
import org.failoverdashboard.regions.api.time.Time;
import org.jspecify.annotations.Nullable;

/**
 * The target control database of a restore or upgrade, either external or embedded.
 *
 * <p>An embedded database is moved into place only after the caller marks it as complete. Existing
 * data is untouched until then.
 */
public final class NewControlServer implements AutoCloseable {
  private final DataSource source;
  private final String dailyUser;
  private final @Nullable PostgresServer started;
  private final Path place;
  private boolean kept;

  private NewControlServer(
      DataSource source, String dailyUser, @Nullable PostgresServer started, Path place) {
    this.source = source;
    this.dailyUser = dailyUser;
    this.started = started;
    this.place = place;
  }

  /**
   * @throws EmbeddedServerException when there is one already, or it cannot be started
   */
  public static NewControlServer open(ProgramSettings settings, Time time) {
    Path place = settings.directory().resolve("control");
    if (!settings.hasOwnDatabase()) {
      return new NewControlServer(
          ControlServer.givenOwner(settings), ControlServer.givenUser(settings), null, place);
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
  static NewControlServer begin(ProgramSettings settings, Time time) {
    Path place = settings.directory().resolve("control");
    ProgramSecrets secrets = ProgramSecrets.in(settings.directory());
    PostgresServer server = Program.database(secrets, place.resolveSibling("control.new"), time);
    remove(server.dataDirectory());
    server.start();
    new ControlRoles(server, secrets).prepare();
    DataSource owner = ControlServer.embedded(server.port(), ControlRoles.OWNER, secrets);
    return new NewControlServer(owner, ControlRoles.DAILY, server, place);
  }

  public DataSource dataSource() {
    return source;
  }

  /**
   * Grants the runtime role its privileges, so that CLI commands work before the first start. A
   * role that does not exist yet gets them at startup.
   */
  public void grantDailyWork() throws SQLException {
    try (Connection connection = source.getConnection()) {
      String sql = "select grant_daily_work(rolname) from pg_roles where rolname = ?::name";
      Sql.call(connection, sql, dailyUser);
    }
  }

  /** Marks the database as complete. */
  public void keep() {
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
      EarlierControl.replace(place, started.dataDirectory());
    } catch (IOException e) {
      throw new UncheckedIOException("Cannot move " + started.dataDirectory() + " to " + place, e);
    }
  }

  private static void endRenaming(Path place) {
    try {
      EarlierControl.endRenaming(place);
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
