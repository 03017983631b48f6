package org.failoverdashboard.launcher.backup;

import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.sql.SQLException;
import org.failoverdashboard.common.time.IdGenerator;
import org.failoverdashboard.common.time.UuidV7;
import org.failoverdashboard.embedded.DashboardServerSettings;
import org.failoverdashboard.embedded.StagedControlDatabase;
import org.failoverdashboard.group.GroupFiles;
import org.failoverdashboard.launcher.CliConsole;
import org.failoverdashboard.launcher.CommandContext;
import org.failoverdashboard.launcher.DataOption;
import org.failoverdashboard.launcher.LauncherCommand;
import org.failoverdashboard.launcher.LauncherException;
import org.failoverdashboard.launcher.StartCommand;
import org.failoverdashboard.launcher.StateDirectory;
import org.flywaydb.core.Flyway;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Implements {@code ./failover restore}, which restores a backup and pauses every cluster. */
@Command(
    name = "restore",
    description = "Restore a backup into an empty control database, with every cluster paused.")
public final class RestoreCommand implements LauncherCommand {
  @Parameters(paramLabel = "FILE", description = "The backup file.")
  Path backup = Path.of("");

  @Mixin DataOption dataOption = new DataOption();

  @Override
  public void run(CommandContext commandContext) {
    Path backupFile = backup.toAbsolutePath().normalize();
    Path dataDirectory = dataOption.resolve(commandContext);
    if (GroupFiles.in(dataDirectory).exists()) {
      throw new LauncherException(
          dataDirectory
              + " belongs to a group and was not changed. Restore into an empty directory, then run ./failover group create there.");
    }
    CliConsole console = commandContext.console();
    try (BackupArchive archive = BackupArchive.open(backupFile)) {
      console.step("Verifying " + backupFile, archive::verify);
      StateDirectory.lock(dataDirectory, "Failover Dashboard");
      DashboardServerSettings settings = StartCommand.settings(dataDirectory, commandContext);
      try (StagedControlDatabase control =
          StagedControlDatabase.open(settings, commandContext.time())) {
        console.step("Restoring", () -> restore(archive, control, commandContext));
      }
      console.print(formatSummary(archive.manifest()));
    }
  }

  static void restore(
      BackupArchive archive, StagedControlDatabase control, CommandContext commandContext) {
    try {
      IdGenerator idGenerator = new UuidV7(commandContext.time(), new SecureRandom());
      PauseAfterRestore pause =
          new PauseAfterRestore(archive.manifest(), idGenerator, commandContext.time());
      new BackupLoader(archive, control.dataSource()).load(pause);
      // New events need the current schema.
      Flyway.configure().dataSource(control.dataSource()).load().migrate();
      pause.recordEvents(control.dataSource());
      control.grantRuntimePrivileges();
      control.markComplete();
    } catch (SQLException | IOException e) {
      throw new LauncherException("The backup cannot be restored: " + e.getMessage(), e);
    }
  }

  private static String formatSummary(BackupManifest manifest) {
    return """
    Restored as of %s: %,d rows, including %,d events. The history matches the backup.
    Every cluster is paused because its primary and term may be out of date.
    Do not run the original installation at the same time. Next:
      1. Start Failover Dashboard.
      2. If its address has changed, run 'failover setup HOST' with a host of each cluster.
      3. Check each cluster with 'failover show CLUSTER', then run 'failover resume CLUSTER'.
      4. If its address has changed, run 'failover haproxy --install HOSTS' for your load balancers.\
    """
        .formatted(manifest.takenAt(), manifest.rowCount(), manifest.events());
  }
}
