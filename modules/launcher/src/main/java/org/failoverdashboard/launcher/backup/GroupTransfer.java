package org.failoverdashboard.launcher.backup;

import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Instant;
import javax.sql.DataSource;
import org.failoverdashboard.embedded.DashboardServerSettings;
import org.failoverdashboard.embedded.InstallationSecrets;
import org.failoverdashboard.embedded.StagedControlDatabase;
import org.failoverdashboard.group.GroupMember;
import org.failoverdashboard.launcher.CommandContext;
import org.failoverdashboard.launcher.LauncherException;
import org.flywaydb.core.Flyway;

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
        StagedControlDatabase target = open(port)) {
      new BackupLoader(archive, target.dataSource()).load(_ -> {});
      Flyway.configure().dataSource(target.dataSource()).load().migrate();
      target.grantRuntimePrivileges();
    } catch (SQLException | IOException e) {
      throw new LauncherException(
          "The data cannot be copied into the group, and the installation is unchanged: "
              + e.getMessage(),
          e);
    }
  }

  /** Loads it as a restore does. */
  public void loadPaused(int port) {
    try (BackupArchive archive = BackupArchive.open(backup);
        StagedControlDatabase target = open(port)) {
      RestoreCommand.restore(archive, target, context);
    }
  }

  private StagedControlDatabase open(int port) {
    return StagedControlDatabase.open(
        settings.with(
            GroupMember.databaseVariables(port, InstallationSecrets.in(settings.directory()))),
        context.time());
  }
}
