package org.failoverdashboard.launcher.backup;

import java.io.IOException;
import java.sql.SQLException;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.embedded.BinaryCache;
import org.failoverdashboard.embedded.ControlDatabaseHandle;
import org.failoverdashboard.embedded.DashboardServerSettings;
import org.failoverdashboard.embedded.OutdatedControlDatabase;
import org.failoverdashboard.embedded.StagedControlDatabase;
import org.failoverdashboard.launcher.CommandContext;
import org.failoverdashboard.launcher.LauncherException;

/**
 * Upgrades the embedded control database to the current PostgreSQL major version by backup and
 * restore.
 */
public final class ControlDatabaseUpgrade {
  private ControlDatabaseUpgrade() {}

  /**
   * Upgrades the database unless it is already current.
   *
   * @param cache holds the PostgreSQL binaries of the previous release
   */
  public static void run(
      DashboardServerSettings settings, CommandContext commandContext, BinaryCache cache) {
    OutdatedControlDatabase.find(settings, cache)
        .ifPresent(outdated ->
            commandContext
                .console()
                .step(
                    "Copying the control database into a new version of PostgreSQL",
                    () -> upgrade(outdated, commandContext.time())));
  }

  private static void upgrade(OutdatedControlDatabase outdated, Time time) {
    try {
      try (ControlDatabaseHandle control = outdated.open(time)) {
        new BackupWriter(control.dataSource()).write(outdated.backup(), time.now());
      }
      try (BackupArchive archive = BackupArchive.open(outdated.backup());
          StagedControlDatabase stagedDatabase = outdated.successor(time)) {
        new BackupLoader(archive, stagedDatabase.dataSource()).load(unusedConnection -> {});
        stagedDatabase.markComplete();
      }
    } catch (SQLException | IOException e) {
      throw new LauncherException(
          "The control database upgrade failed and the database is unchanged: " + e.getMessage(),
          e);
    }
  }
}
