package org.failoverdashboard.launcher.backup;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.zip.ZipFile;
import javax.sql.DataSource;
import org.failoverdashboard.common.time.SystemTime;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.embedded.BinaryCache;
import org.failoverdashboard.embedded.DashboardServerSettings;
import org.failoverdashboard.embedded.InstallationSecrets;
import org.failoverdashboard.embedded.OutdatedControlDatabase;
import org.failoverdashboard.embedded.PortAllocator;
import org.failoverdashboard.embedded.PostgresServer;
import org.failoverdashboard.embedded.PostgresServer.StopMode;
import org.failoverdashboard.embedded.PostgresSettings;
import org.failoverdashboard.fixtures.TempDirectories;
import org.failoverdashboard.lab.SqlClient;
import org.failoverdashboard.launcher.TestEnvironment;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.postgresql.ds.PGSimpleDataSource;
import org.tukaani.xz.XZInputStream;

/** What release 87f18fa stored, in a PostgreSQL 17 whose programs are in the cache. */
@EnabledOnOs(
    value = OS.LINUX,
    architectures = "amd64",
    disabledReason = "The build brings the earlier PostgreSQL for Linux on amd64 alone")
@Tag("upgrade")
final class ControlDatabaseUpgradeIT {
  private static final Time TIME = new SystemTime();
  private static final Path REPOSITORY =
      Path.of(System.getProperty("failover.repository", "../.."));
  private static final Path RELEASE = REPOSITORY.resolve("db-migrations/src/test/releases/87f18fa");
  private static final Path BACKUP = RELEASE.resolve("history.backup");
  private static final String BINARIES_ARCHIVE = "postgres-linux-x86_64.txz";

  private Path directory = Path.of("");
  private Path cacheDirectory = Path.of("");
  private Path controlDirectory = Path.of("");
  private Path oldDataCopy = Path.of("");
  private Path next = Path.of("");
  private DashboardServerSettings settings;
  private PostgresSettings currentSettings;

  @BeforeEach
  void createOldVersionDatabase() throws Exception {
    directory = TempDirectories.passable("failover-upgrade");
    cacheDirectory = directory.resolve("cache");
    controlDirectory = directory.resolve("control");
    oldDataCopy = directory.resolve("control.17");
    next = directory.resolve("control.next");
    settings = new DashboardServerSettings(REPOSITORY, directory, 9080, 9443, Map.of(), true);
    String password = InstallationSecrets.in(directory).controlPassword();
    currentSettings =
        PostgresSettings.of("control", controlDirectory, PortAllocator.shared().next(), password);

    Path binaries = Files.createDirectories(cacheDirectory.resolve(BINARIES_ARCHIVE + "-earlier"));
    unpackOldBinaries(binaries);
    try (PostgresServer server = new PostgresServer(currentSettings.installedIn(binaries), TIME);
        BackupArchive archive = BackupArchive.open(BACKUP)) {
      server.start();
      SqlClient.on(server, "postgres")
          .execute(
              "create role failover login password 'secret'",
              "create database failover owner failover");
      new BackupLoader(archive, source(server, "failover", "secret")).load(unusedConnection -> {});
      server.stop(StopMode.FAST);
    }
  }

  private static void unpackOldBinaries(Path postgresHome) throws Exception {
    Process tar =
        new ProcessBuilder("tar", "-x", "-C", postgresHome.toString())
            .redirectErrorStream(true)
            .start();
    try (ZipFile jar = new ZipFile("target/earlier-postgres.jar");
        XZInputStream binaries =
            new XZInputStream(jar.getInputStream(jar.getEntry(BINARIES_ARCHIVE)));
        OutputStream stdin = tar.getOutputStream()) {
      binaries.transferTo(stdin);
    }
    assertThat(tar.waitFor()).isZero();
  }

  private static DataSource source(PostgresServer server, String user, String password) {
    PGSimpleDataSource source = new PGSimpleDataSource();
    source.setUrl(server.jdbcUrl("failover"));
    source.setUser(user);
    source.setPassword(password);
    return source;
  }

  @AfterEach
  void cleanUp() throws IOException {
    BinaryCache.deleteTree(directory);
  }

  private void runUpgrade() {
    ControlDatabaseUpgrade.run(
        settings, TestEnvironment.defaultContext(), new BinaryCache(cacheDirectory));
  }

  private void assertUpgradeComplete() throws Exception {
    assertThat(controlDirectory.resolve("PG_VERSION")).hasContent("18");
    assertThat(next).doesNotExist();
    JsonNode expected = new JsonMapper().readTree(RELEASE.resolve("expected.json").toFile());
    JsonNode last = expected.path("last_event");
    try (PostgresServer server = new PostgresServer(currentSettings, TIME);
        BackupArchive before = BackupArchive.open(BACKUP)) {
      server.start();
      DataSource source = source(server, currentSettings.superuser(), currentSettings.password());
      assertThat(
              SqlClient.on(source)
                  .texts(
                      "select id from event where stream not like 'view:%%' and position <= %s order by position"
                          .formatted(last.path("position"))))
          .hasSize(expected.path("events").asInt())
          .endsWith(last.path("id").asText());
      BackupManifest now =
          new BackupWriter(source).write(directory.resolve("now.backup"), TIME.now());
      assertThat(now.tables()).isEqualTo(before.manifest().tables());
      assertThat(now.ends()).isEqualTo(before.manifest().ends());
      server.stop(StopMode.FAST);
    }
  }

  @Test
  void upgradesDatabaseAndDeletesCopyAfterVerification() throws Exception {
    ControlDatabaseUpgrade.run(
        settings, TestEnvironment.defaultContext(), new BinaryCache(directory.resolve("emptied")));
    assertThat(controlDirectory.resolve("PG_VERSION")).as("its programs are gone").hasContent("17");

    runUpgrade();
    assertUpgradeComplete();

    runUpgrade();
    assertThat(oldDataCopy.resolve("PG_VERSION")).as("not proved yet").hasContent("17");

    OutdatedControlDatabase.confirmUpgrade(settings);
    assertThat(oldDataCopy).exists();
    runUpgrade();
    assertThat(oldDataCopy).doesNotExist();
    assertUpgradeComplete();
  }

  /** What is on the disk then; the directories are given the places that they had. */
  @Test
  void nextStartCompletesInterruptedUpgrade() throws Exception {
    Files.createDirectories(directory.resolve("control.new/base"));
    Files.writeString(controlDirectory.resolve("upgrade.backup"), "half");
    runUpgrade();
    assertUpgradeComplete();

    Files.move(controlDirectory, next);
    runUpgrade();
    assertThat(oldDataCopy).exists();
    assertUpgradeComplete();

    Files.move(controlDirectory, next);
    Files.move(oldDataCopy, controlDirectory);
    runUpgrade();
    assertThat(oldDataCopy).exists();
    assertUpgradeComplete();
  }
}
