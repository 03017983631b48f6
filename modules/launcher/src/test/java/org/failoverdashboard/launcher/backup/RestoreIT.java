package org.failoverdashboard.launcher.backup;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import org.failoverdashboard.embedded.BinaryCache;
import org.failoverdashboard.embedded.ControlServer;
import org.failoverdashboard.lab.fixture.Directories;
import org.failoverdashboard.launcher.Environment;
import org.failoverdashboard.launcher.Start;
import org.failoverdashboard.launcher.TestEnvironment;
import org.junit.jupiter.api.Test;

/** {@code ./failover restore} into the embedded PostgreSQL. */
final class RestoreIT {
  private static final Path BACKUP =
      Path.of(System.getProperty("failover.repository", "../.."))
          .resolve("db-migrations/src/test/releases/87f18fa/history.backup");

  @Test
  void whatWasRestoredIsBackedUpBeforeTheProgramHasStarted() throws Exception {
    Path directory = Directories.passable("failover-restore");
    Path data = directory.resolve("data");
    Environment environment = TestEnvironment.here();
    try (Archive archive = Archive.open(BACKUP)) {
      Restore.run(List.of(BACKUP.toString(), "--data", data.toString()), environment);

      try (ControlServer control =
          ControlServer.open(Start.settings(data, environment), environment.time())) {
        Manifest again =
            new BackupWriter(control.dataSource())
                .write(directory.resolve("again.backup"), environment.time().now());
        assertThat(again.events()).isGreaterThan(archive.manifest().events());
      }
    } finally {
      BinaryCache.deleteTree(directory);
    }
  }
}
