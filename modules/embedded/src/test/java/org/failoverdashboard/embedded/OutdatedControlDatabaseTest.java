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
  private Path copy;

  @BeforeEach
  void upgraded() throws IOException {
    settings = new DashboardServerSettings(directory, directory, 9080, 9443, Map.of(), true);
    copy = Files.createDirectory(directory.resolve("control.17"));
    Files.createFile(copy.resolve("upgrade.backup"));
    Files.createDirectory(directory.resolve("control"));
    OutdatedControlDatabase.confirmUpgrade(settings);
  }

  private void find(String version) throws IOException {
    Files.writeString(directory.resolve("control/PG_VERSION"), version);
    OutdatedControlDatabase.find(settings, new BinaryCache(directory.resolve("cache")));
  }

  @Test
  void theReleaseBeforeTheUpgradeKeepsItsWayBack() throws IOException {
    find("99\n");
    assertThat(copy).exists();

    find("18\n");
    assertThat(copy).doesNotExist();
  }

  @Test
  void whatMayBeTheOnlyOneIsKept() throws IOException {
    Files.delete(directory.resolve("control"));

    OutdatedControlDatabase.find(settings, new BinaryCache(directory.resolve("cache")));

    assertThat(copy).exists();
  }

  @Test
  void whatPeoplePutAsideIsKept() throws IOException {
    Path aside = Files.createDirectory(directory.resolve("control.18"));

    find("18\n");

    assertThat(aside).exists();
  }
}
