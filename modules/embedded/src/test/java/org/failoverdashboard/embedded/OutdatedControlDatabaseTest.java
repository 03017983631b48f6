package org.failoverdashboard.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a start removes of the copies that upgrades left. */
class OutdatedControlDatabaseTest {
  @TempDir private Path directory;
  private DashboardServerSettings settings;
  private Path upgradeCopy;

  @BeforeEach
  void simulateUpgrade() throws IOException {
    settings = new DashboardServerSettings(directory, directory, 9080, 9443, Map.of(), true);
    upgradeCopy = Files.createDirectory(directory.resolve("control.17"));
    Files.createFile(upgradeCopy.resolve("upgrade.backup"));
    Files.createDirectory(directory.resolve("control"));
    OutdatedControlDatabase.confirmUpgrade(settings);
  }

  private void findWithVersion(String version) throws IOException {
    Files.writeString(directory.resolve("control/PG_VERSION"), version);
    OutdatedControlDatabase.find(settings, new BinaryCache(directory.resolve("cache")));
  }

  @Test
  void keepsDatabaseCopyForRollbackToPreviousRelease() throws IOException {
    findWithVersion("99\n");
    assertThat(upgradeCopy).exists();

    findWithVersion("18\n");
    assertThat(upgradeCopy).doesNotExist();
  }

  @Test
  void keepsUpgradeCopyIfItMayBeTheOnlyDatabase() throws IOException {
    Files.delete(directory.resolve("control"));

    OutdatedControlDatabase.find(settings, new BinaryCache(directory.resolve("cache")));

    assertThat(upgradeCopy).exists();
  }

  @Test
  void keepsManuallyCreatedDatabaseCopy() throws IOException {
    Path manualCopy = Files.createDirectory(directory.resolve("control.18"));

    findWithVersion("18\n");

    assertThat(manualCopy).exists();
  }
}
