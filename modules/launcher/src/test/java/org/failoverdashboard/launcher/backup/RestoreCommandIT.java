package org.failoverdashboard.launcher.backup;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import org.failoverdashboard.embedded.BinaryCache;
import org.failoverdashboard.embedded.ControlDatabaseHandle;
import org.failoverdashboard.fixtures.TempDirectories;
import org.failoverdashboard.launcher.CommandContext;
import org.failoverdashboard.launcher.StartCommand;
import org.failoverdashboard.launcher.TestEnvironment;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** {@code ./failover restore} into the embedded PostgreSQL. */
@Tag("storage")
final class RestoreCommandIT {
  private static final Path BACKUP =
      Path.of(System.getProperty("failover.repository", "../.."))
          .resolve("db-migrations/src/test/releases/87f18fa/history.backup");

  @Test
  void restoredDatabaseCanBeBackedUpBeforeFirstStart() throws Exception {
    Path directory = TempDirectories.passable("failover-restore");
    Path data = directory.resolve("data");
    CommandContext commandContext = TestEnvironment.defaultContext();
    try (BackupArchive archive = BackupArchive.open(BACKUP)) {
      TestEnvironment.run(
          RestoreCommand.class,
          List.of(BACKUP.toString(), "--data", data.toString()),
          commandContext);

      try (ControlDatabaseHandle control =
          ControlDatabaseHandle.open(
              StartCommand.settings(data, commandContext), commandContext.time())) {
        BackupManifest newManifest =
            new BackupWriter(control.dataSource())
                .write(directory.resolve("again.backup"), commandContext.time().now());
        assertThat(newManifest.events()).isGreaterThan(archive.manifest().events());
      }
    } finally {
      BinaryCache.deleteTree(directory);
    }
  }
}
