package org.failoverdashboard.launcher.backup;

import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import javax.sql.DataSource;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.embedded.DashboardServerSettings;
import org.failoverdashboard.embedded.InstallationSecrets;
import org.failoverdashboard.embedded.StagedControlDatabase;
import org.failoverdashboard.group.GroupMember;
import org.failoverdashboard.launcher.CommandContext;
import org.failoverdashboard.launcher.LauncherException;
import org.flywaydb.core.Flyway;
import org.flywaydb.core.api.FlywayException;

/**
 * Moves data into a new group through a backup, which works across PostgreSQL versions and remains
 * as the way back.
 */
public record GroupTransfer(Path backup, DashboardServerSettings settings, CommandContext context) {
  public static GroupTransfer backUp(
      DataSource source, DashboardServerSettings settings, CommandContext context)
      throws SQLException, IOException {
    Instant now = context.time().now();
    Path file =
        settings
            .directory()
            .toRealPath()
            .resolve("before-group-" + now.getEpochSecond() + ".backup");
    context.console().print("Backing up the control database to " + file + ".");
    new BackupWriter(source).write(file, now);
    return new GroupTransfer(file, settings, context);
  }

  /** Loads the backup unchanged into the server at this port. */
  public void load(int port) {
    try (BackupArchive archive = BackupArchive.open(backup);
        StagedControlDatabase target = open(port, settings, context)) {
      new BackupLoader(archive, target.dataSource()).load(_ -> {});
      migrate(port, settings, context);
    } catch (SQLException | IOException e) {
      throw new LauncherException(
          "The data cannot be copied into the group, and the installation is unchanged: "
              + e.getMessage(),
          e);
    }
  }

  /**
   * Loads it as a restore does. The installation gets a new id, so that the old members see its
   * ownership markers as foreign.
   */
  public void loadPaused(int port) {
    try (BackupArchive archive = BackupArchive.open(backup);
        StagedControlDatabase target = open(port, settings, context)) {
      RestoreCommand.restore(archive, target, context);
      try (Connection connection = target.dataSource().getConnection()) {
        Sql.execute(
            connection,
            "update installation set id = gen_random_uuid(), predecessors = predecessors || id");
      }
    } catch (SQLException e) {
      throw new LauncherException(
          "The new group's installation ID cannot be stored, and the old group is unchanged: "
              + e.getMessage(),
          e);
    }
  }

  /**
   * Creates or upgrades the schema here, because an instance in another region would need minutes
   * for it.
   */
  public static void migrate(int port, DashboardServerSettings settings, CommandContext context) {
    try (StagedControlDatabase target = open(port, settings, context)) {
      Flyway.configure().dataSource(target.dataSource()).load().migrate();
      target.grantRuntimePrivileges();
    } catch (SQLException | FlywayException e) {
      throw new LauncherException("The group's tables cannot be created: " + e.getMessage(), e);
    }
  }

  private static StagedControlDatabase open(
      int port, DashboardServerSettings settings, CommandContext context) {
    return StagedControlDatabase.open(
        settings.with(
            GroupMember.databaseVariables(port, InstallationSecrets.in(settings.directory()))),
        context.time());
  }
}
