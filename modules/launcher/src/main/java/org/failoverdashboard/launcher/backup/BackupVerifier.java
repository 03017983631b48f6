package org.failoverdashboard.launcher.backup;

import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.Map;
import javax.sql.DataSource;
import org.failoverdashboard.embedded.FileOperations;
import org.failoverdashboard.embedded.PortAllocator;
import org.failoverdashboard.embedded.PostgresServer;
import org.failoverdashboard.embedded.PostgresServer.StopMode;
import org.failoverdashboard.embedded.PostgresSettings;
import org.failoverdashboard.history.api.playback.InventoryVerification;
import org.failoverdashboard.history.standalone.StandaloneHistory;
import org.failoverdashboard.launcher.CommandContext;
import org.failoverdashboard.launcher.LauncherException;
import org.failoverdashboard.launcher.StateDirectory;
import org.flywaydb.core.Flyway;

/** Verifies a backup by restoring it into a temporary PostgreSQL server. */
final class BackupVerifier {
  private static final String SCRATCH_PASSWORD = "scratch";

  private BackupVerifier() {}

  /** Restores the backup there, verifies its chain and replays its inventory. */
  static InventoryVerification verify(BackupArchive archive, CommandContext commandContext) {
    Path scratchDirectory = StateDirectory.of(commandContext.repository(), "backup-scratch");
    StateDirectory.lockAndClear(scratchDirectory, "A backup verification");
    PostgresServer server =
        new PostgresServer(
            PostgresSettings.of(
                    "scratch",
                    scratchDirectory.resolve("control"),
                    PortAllocator.shared().next(),
                    SCRATCH_PASSWORD)
                .with(Map.of("fsync", "off", "shared_buffers", "64MB", "max_wal_size", "1GB")),
            commandContext.time());
    try {
      server.start();
      DataSource restoredDatabase = server.dataSource();
      new BackupLoader(archive, restoredDatabase).load(unusedConnection -> {});
      return migrateAndVerifyInventory(restoredDatabase);
    } catch (SQLException | IOException e) {
      throw new LauncherException("The backup cannot be restored: " + e.getMessage(), e);
    } finally {
      server.stop(StopMode.IMMEDIATE);
      FileOperations.remove(scratchDirectory);
    }
  }

  /** Migrates the schema as a real restore does, then compares the inventory with its events. */
  static InventoryVerification migrateAndVerifyInventory(DataSource restoredDatabase)
      throws SQLException {
    Flyway.configure().dataSource(restoredDatabase).load().migrate();
    return StandaloneHistory.verifyInventory(restoredDatabase);
  }
}
