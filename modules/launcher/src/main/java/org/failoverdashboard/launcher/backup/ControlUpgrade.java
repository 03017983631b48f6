package org.failoverdashboard.launcher.backup;

import java.io.IOException;
import java.sql.SQLException;
import org.failoverdashboard.embedded.BinaryCache;
import org.failoverdashboard.embedded.ControlServer;
import org.failoverdashboard.embedded.EarlierControl;
import org.failoverdashboard.embedded.NewControlServer;
import org.failoverdashboard.embedded.ProgramSettings;
import org.failoverdashboard.launcher.Environment;
import org.failoverdashboard.launcher.LauncherException;
import org.failoverdashboard.regions.api.time.Time;

/**
 * Upgrades the embedded control database to the current PostgreSQL major version by backup and
 * restore.
 */
public final class ControlUpgrade {
  private ControlUpgrade() {}

  /**
   * Upgrades the database unless it is already current.
   *
   * @param cache holds the PostgreSQL binaries of the previous release
   */
  public static void run(ProgramSettings settings, Environment environment, BinaryCache cache) {
    EarlierControl.find(settings, cache)
        .ifPresent(earlier ->
            environment
                .console()
                .step(
                    "Copying the control database into a new version of PostgreSQL",
                    () -> upgrade(earlier, environment.time())));
  }

  private static void upgrade(EarlierControl earlier, Time time) {
    try {
      try (ControlServer control = earlier.open(time)) {
        new BackupWriter(control.dataSource()).write(earlier.backup(), time.now());
      }
      try (Archive archive = Archive.open(earlier.backup());
          NewControlServer successor = earlier.successor(time)) {
        new Loader(archive, successor.dataSource()).load(asItIs -> {});
        successor.keep();
      }
    } catch (SQLException | IOException e) {
      throw new LauncherException(
          "The control database upgrade failed and the database is unchanged: " + e.getMessage(),
          e);
    }
  }
}
