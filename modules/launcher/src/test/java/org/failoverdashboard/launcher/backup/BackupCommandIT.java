package org.failoverdashboard.launcher.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.net.URI;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.common.postgres.Transactions;
import org.failoverdashboard.common.time.SystemTime;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.common.time.UuidV7;
import org.failoverdashboard.embedded.BinaryCache;
import org.failoverdashboard.embedded.PostgresServer;
import org.failoverdashboard.embedded.PostgresServer.StopMode;
import org.failoverdashboard.fixtures.ControlPostgres;
import org.failoverdashboard.fixtures.TempDirectories;
import org.failoverdashboard.history.api.charts.NodeSample;
import org.failoverdashboard.history.api.charts.SampleResolution;
import org.failoverdashboard.history.api.playback.InventoryVerification;
import org.failoverdashboard.history.standalone.StandaloneHistory;
import org.failoverdashboard.lab.SqlClient;
import org.failoverdashboard.launcher.LauncherException;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.flywaydb.core.Flyway;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.ds.PGSimpleDataSource;

/** Tests backup and restore of a populated control database. */
@Timeout(180)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("core")
class BackupCommandIT {
  private static final Time TIME = new SystemTime();
  private static final Instant NOW = Instant.parse("2026-11-24T12:00:00Z");

  private Path directory;
  private PostgresServer server;
  private DataSource controlDatabase;
  private Path file;
  private BackupManifest manifest;
  private int databaseCount;

  @BeforeAll
  void backUp() throws Exception {
    directory = TempDirectories.passable("failover-backup");
    server = new ControlPostgres(directory).server();
    controlDatabase = source("postgres");
    populateDatabase();
    file = directory.resolve("control.backup");
    manifest = new BackupWriter(controlDatabase).write(file, NOW);
  }

  @AfterAll
  void stop() throws Exception {
    server.stop(StopMode.IMMEDIATE);
    BinaryCache.deleteTree(directory);
  }

  private void populateDatabase() throws SQLException {
    UUID cluster = new UUID(0, 1);
    UUID node = new UUID(0, 2);
    try (Connection connection = controlDatabase.getConnection();
        Statement statement = connection.createStatement()) {
      connection.setAutoCommit(false);
      statement.execute(
          "insert into region values ('eu', E'Tab\\t and \\\\ line\\n', 50.25, 8, 'eu')");
      statement.execute(
          "insert into cluster (id, name, policy, primary_node) values ('%s', 'orders', '{\"a\": 1.50}', '%s')"
              .formatted(cluster, node));
      statement.execute(
          """
          insert into node (id, cluster_id, name, region_code, host, port, promotion, db_user, db_name, password_encrypted)
          values ('%s', '%s', 'orders-eu', 'eu', '192.0.2.1', 5432, 'ALLOWED', 'u', 'postgres', '\\x00ff0a')\
          """
              .formatted(node, cluster));
      statement.execute(
          """
          insert into failover (id, incident_id, cluster_id, term, state, rule, reason, old_primary,
                                old_position, old_timeline, synchronous_standby_names)
          values ('%1$s', '%1$s', '%2$s', 1, 'RUNNING', 'dead', 'It died', '%1$s', '0/1', 1, '')\
          """
              .formatted(node, cluster));
      statement.execute(
          """
          insert into operation (id, cluster_id, kind, reason, ordered_kind, ordered_by, expires_at,
                                 request_digest)
          values ('%1$s', '%3$s', 'FAILOVER', 'We must', 'person', 'ann', 'infinity', ''),
                 ('%2$s', '%3$s', 'FAILOVER', 'Too late', 'person', 'ann', '2026-11-23', '')\
          """
              .formatted(new UUID(0, 3), new UUID(0, 4), cluster));
      statement.execute(
          """
          insert into appointment (id, cluster_id, reason, ordered_kind, ordered_by, begins_at,
                                   ends_at, request_digest)
          values ('%s', '%s', 'At night', 'person', 'ann', '2027-01-01', '2027-01-02', '')\
          """
              .formatted(node, cluster));
      statement.execute(
          """
          insert into region_move (id, kind, place, regions, reason, ordered_kind, ordered_by,
                                   request_digest)
          values ('%s', 'EVACUATE', 'eu', '{eu}', 'Works', 'person', 'ann', '')\
          """
              .formatted(node));
      statement.execute(
          """
          insert into maintenance_job (id, cluster_id, request, progress, ordered_kind, ordered_by, request_digest)
          values ('%1$s', '%2$s', '{"kind": "REBUILD"}', '{}', 'person', 'ann', '');
          insert into rejoin_failure values ('%1$s', 'no route to host', true)\
          """
              .formatted(node, cluster));
      connection.commit();
    }
    StandaloneHistory history = new StandaloneHistory(controlDatabase, "here", TIME);
    UuidV7 ids = new UuidV7(TIME, new SplittableRandom(7));
    history.append(
        IntStream.range(0, 100)
            .mapToObj(i ->
                new DomainEvent(
                    ids.next(),
                    i % 2 == 0 ? "system" : "cluster:orders",
                    "test.happened",
                    NOW.plusMillis(i),
                    Actor.user("ann"),
                    null,
                    "It happened",
                    Map.of("number", i)))
            .toList());
    history.createPartitions(SampleResolution.RAW, NOW.minus(Duration.ofDays(1)), NOW);
    history.write(
        IntStream.range(0, 50)
            .mapToObj(i ->
                new NodeSample(
                    new NodeId(node), NOW.plusSeconds(i), true, 7L, 0.1 + i, 3.7, Math.PI * i))
            .toList());
  }

  @Test
  void restoresEveryRow() throws Exception {
    DataSource restoredDatabase = restore(file);

    for (BackupManifest.Table table : manifest.tables()) {
      assertThat(rows(restoredDatabase, table.name()))
          .as(table.name())
          .isEqualTo(rows(controlDatabase, table.name()));
    }
    assertThat(manifest.tables())
        .extracting(BackupManifest.Table::name)
        .contains("event", "sample", "node");
    assertThat(manifest.events()).isEqualTo(100);
    assertThat(StandaloneHistory.verify(restoredDatabase, null).ends())
        .hasToString(manifest.ends());
    assertThat(rows(restoredDatabase, "sample")).hasSize(50);
  }

  @Test
  void restorePausesAllClustersAndRecordsEvents() throws Exception {
    PauseAfterRestore pause = pauseAfterRestore(manifest);
    DataSource restoredDatabase = restore(file, pause);
    pause.recordEvents(restoredDatabase);

    assertThat(queryStrings(restoredDatabase, "select paused_reason from cluster where paused"))
        .singleElement()
        .asString()
        .contains("restored from a backup of 2026-11-24T12:00:00Z");
    assertThat(queryStrings(restoredDatabase, "select state from failover"))
        .containsExactly("ABANDONED");
    assertThat(
            queryStrings(
                restoredDatabase, "select reason from operation where ended_as = 'ABANDONED'"))
        .containsExactly("We must");
    assertThat(queryStrings(restoredDatabase, "select ended_as from appointment"))
        .containsExactly("CALLED_OFF");
    assertThat(queryStrings(restoredDatabase, "select held::text from region_move"))
        .containsExactly("true");
    assertThat(
            queryStrings(restoredDatabase, "select type from event order by position desc limit 7"))
        .containsExactly(
            "cluster.job_canceled",
            "fleet.region_move_changed",
            "order.abandoned",
            "order.abandoned",
            "failover.abandoned",
            "cluster.paused",
            "system.restored");
    assertThat(StandaloneHistory.verify(restoredDatabase, null).intact()).isTrue();
  }

  @Test
  void restoreLeavesNoPendingWork() throws Exception {
    assertNoPendingWork(restore(file, pauseAfterRestore(manifest)));
  }

  @Test
  void documentedRecoverySqlLeavesNoPendingWork() throws Exception {
    String manual = Files.readString(Path.of("../../docs/operations/backup-and-upgrade.md"));
    DataSource restoredDatabase = restore(file);

    SqlClient.on(restoredDatabase)
        .execute(
            manual.substring(manual.indexOf("### Point-in-time recovery"))
                .split("```(sql)?", -1)[1]);

    assertNoPendingWork(restoredDatabase);
  }

  private static void assertNoPendingWork(DataSource database) {
    SqlClient sql = SqlClient.on(database);
    assertThat(
            List.of(
                "cluster where not paused",
                "failover where state = 'RUNNING'",
                "operation where ended_at is null and expires_at = 'infinity'",
                "appointment where ended_at is null",
                "region_move where not held",
                "maintenance_job where ended_at is null",
                "rejoin_failure where retry_requested"))
        .filteredOn(rows -> sql.holds("select exists (select from " + rows + ")"))
        .isEmpty();
    assertThat(
            sql.texts(
                "select table_name from information_schema.columns where column_name = 'request_digest'"))
        .as("tables of requested work, each of which a restore must end")
        .containsExactlyInAnyOrder("operation", "appointment", "region_move", "maintenance_job");
  }

  /**
   * The pause may have expired before the restore, and the cluster's primary has not been verified
   * yet.
   */
  @Test
  void restoreMakesTimedPauseIndefinite() throws Exception {
    DataSource source = newDatabase();
    Flyway.configure().dataSource(source).load().migrate();
    SqlClient.on(source)
        .execute(
            """
            insert into cluster (id, name, policy, paused, paused_kind, paused_by, paused_at,
                                 paused_reason, paused_until)
            values (gen_random_uuid(), 'orders', '{}', true, 'person', 'ann', '2026-11-24 11:00Z',
                    'New disks', '2026-11-24 13:00Z'),
                   (gen_random_uuid(), 'billing', '{}', true, 'person', 'ann', '2026-11-24 11:00Z',
                    'Moved by hand', null)\
            """);
    Path backup = directory.resolve("timed.backup");
    PauseAfterRestore pause = pauseAfterRestore(new BackupWriter(source).write(backup, NOW));

    DataSource restoredDatabase = restore(backup, pause);
    pause.recordEvents(restoredDatabase);

    assertThat(
            queryStrings(
                restoredDatabase, "select name from cluster where paused and paused_until is null"))
        .containsExactlyInAnyOrder("orders", "billing");
    assertThat(queryStrings(restoredDatabase, "select paused_reason from cluster order by name"))
        .satisfiesExactly(
            indefinitePause -> assertThat(indefinitePause).isEqualTo("Moved by hand"),
            timedPause -> assertThat(timedPause).contains("restored from a backup of"));
    assertThat(
            queryStrings(
                restoredDatabase, "select stream from event where type = 'cluster.paused'"))
        .containsExactly("cluster:orders");
  }

  /** Its rows were inserted with SQL, so no event records them. */
  @Test
  void warnsWhenInventoryDiffersFromEvents() throws Exception {
    InventoryVerification verification = BackupVerifier.migrateAndVerifyInventory(restore(file));

    assertThat(BackupCommand.summary(file, manifest, verification))
        .contains("restored to a scratch database", "cluster:orders", "DOES NOT MATCH ITS EVENTS");
    assertThat(BackupCommand.summary(file, manifest, new InventoryVerification("{}", "{}", null)))
        .doesNotContain("DOES NOT MATCH");
  }

  /**
   * The pooler may run each transaction in a different session, and session settings would leak to
   * other clients.
   */
  @Test
  void backupThroughPoolerIsConsistentAndLeavesNoSessionState() throws Exception {
    assertTrue(Pooler.isInstalled(), "Debian's package pgbouncer");
    try (Pooler pooler = new Pooler(directory, server)) {
      DataSource pooledSource = pooler.dataSource();
      try (Connection connection = pooledSource.getConnection();
          Connection secondConnection = pooledSource.getConnection()) {
        for (Connection pooledConnection : List.of(connection, secondConnection)) {
          pooledConnection.setAutoCommit(false);
          pooledConnection.createStatement().execute("select 1");
        }
        connection.rollback();
        secondConnection.rollback();
      }
      String isolation =
          Transactions.snapshot(
              pooledSource,
              it -> Sql.one(it, "show transaction_isolation", row -> row.getString(1)));
      assertThat(isolation).isEqualTo("repeatable read");

      BackupManifest pooledManifest =
          new BackupWriter(pooledSource).write(directory.resolve("pooled.backup"), NOW);

      assertThat(pooledManifest.tables()).isEqualTo(manifest.tables());
      for (int session = 0; session < 2 * Pooler.POOL_SIZE; session++) {
        assertThat(queryStrings(pooledSource, "show default_transaction_isolation"))
            .containsExactly("read committed");
      }
    }
  }

  @Test
  void rejectsDamagedBackup() throws Exception {
    Path truncatedBackup = directory.resolve("cut.backup");
    byte[] bytes = Files.readAllBytes(file);
    Files.write(truncatedBackup, Arrays.copyOf(bytes, bytes.length - 100));
    assertRefused(truncatedBackup, "is damaged");

    Path tamperedBackup =
        modifiedBackup("swapped.backup", "/tables/region", text -> text.replace("eu", "us"));
    assertRefused(tamperedBackup, "the rows of table region do not match their checksum");

    Path invalidBackup = directory.resolve("none.backup");
    Files.writeString(invalidBackup, "no backup at all");
    assertRefused(invalidBackup, "is damaged or is not a Failover Dashboard backup");
    assertRefused(directory.resolve("nowhere"), "There is no backup");
  }

  @Test
  void rejectsBackupOfNewerVersion() throws Exception {
    assertRefused(
        modifiedBackup("format.backup", "/manifest.json", json -> withField(json, "format", "2")),
        "newer version of Failover Dashboard (format 2");
    assertRefused(
        modifiedBackup(
            "schema.backup", "/manifest.json", json -> withField(json, "schema_version", "99999")),
        "newer version of Failover Dashboard (schema version 99999");
  }

  @Test
  void detectsHistoryThatDiffersFromManifest() throws Exception {
    String other = manifest.ends().replaceAll("[0-9a-f]{64}", "0".repeat(64));

    assertRefused(
        modifiedBackup("ends.backup", "/manifest.json", json -> withField(json, "ends", other)),
        "does not match the backup");
  }

  @Test
  void rejectsNonEmptyTargetDatabase() throws Exception {
    List<String> before = rows(controlDatabase, "event");

    try (BackupArchive archive = BackupArchive.open(file)) {
      assertThatThrownBy(
              () -> new BackupLoader(archive, controlDatabase).load(unusedConnection -> {}))
          .isInstanceOf(LauncherException.class)
          .hasMessageContaining("already has tables");
    }
    assertThat(rows(controlDatabase, "event")).isEqualTo(before);
  }

  @ParameterizedTest
  @ValueSource(strings = {"87f18fa", "e3d2d028", "903823a6", "87502c18", "103d512a", "f43395ed8"})
  void restoresAndMigratesABackupOfAnEarlierRelease(String release) throws Exception {
    Path repositoryRoot = Path.of(System.getProperty("failover.repository", "../.."));
    Path earlierBackup =
        repositoryRoot.resolve("db-migrations/src/test/releases/" + release + "/history.backup");
    BackupManifest earlierManifest = manifestOf(earlierBackup);
    PauseAfterRestore pause = pauseAfterRestore(earlierManifest);
    DataSource restoredDatabase = restore(earlierBackup, pause);

    Flyway.configure().dataSource(restoredDatabase).load().migrate();
    pause.recordEvents(restoredDatabase);

    assertThat(StandaloneHistory.verify(restoredDatabase, null).intact()).isTrue();
    assertThat(queryStrings(restoredDatabase, "select name from cluster where paused"))
        .containsExactly("legacy");
    assertThat(
            queryStrings(
                restoredDatabase,
                "select type from event order by position offset " + earlierManifest.events()))
        // The later fixtures have a scheduled switchover, which a restore cancels.
        .isEqualTo(
            release.equals("87f18fa")
                ? List.of("system.restored")
                : List.of("system.restored", "order.abandoned"));
  }

  /** The first release that took backups had the tables of version 80. */
  @Test
  void restoresOldestBackupFormat() throws Exception {
    DataSource first = newDatabase();
    Flyway.configure().dataSource(first).target("80").load().migrate();
    SqlClient.on(first)
        .execute(
            "insert into cluster (id, name, policy) values (gen_random_uuid(), 'orders', '{}')");
    Path backup = directory.resolve("first.backup");
    PauseAfterRestore pause = pauseAfterRestore(new BackupWriter(first).write(backup, NOW));

    DataSource restoredDatabase = restore(backup, pause);
    Flyway.configure().dataSource(restoredDatabase).load().migrate();
    pause.recordEvents(restoredDatabase);

    assertThat(queryStrings(restoredDatabase, "select name from cluster where paused"))
        .containsExactly("orders");
    assertThat(StandaloneHistory.verify(restoredDatabase, null).intact()).isTrue();
  }

  private static PauseAfterRestore pauseAfterRestore(BackupManifest manifest) {
    return new PauseAfterRestore(manifest, new UuidV7(TIME, new SplittableRandom(8)), TIME);
  }

  private static BackupManifest manifestOf(Path backup) {
    try (BackupArchive archive = BackupArchive.open(backup)) {
      return archive.manifest();
    }
  }

  private void assertRefused(Path backup, String expectedMessage) {
    assertThatThrownBy(() -> restore(backup))
        .isInstanceOf(LauncherException.class)
        .hasMessageContaining(expectedMessage);
  }

  private DataSource restore(Path backup) throws Exception {
    return restore(backup, unusedConnection -> {});
  }

  private DataSource restore(Path backup, BackupLoader.Amendment amendment) throws Exception {
    DataSource target = newDatabase();
    try (BackupArchive archive = BackupArchive.open(backup)) {
      archive.verify();
      new BackupLoader(archive, target).load(amendment);
    }
    return target;
  }

  private DataSource newDatabase() throws SQLException {
    String name = "restored_" + ++databaseCount;
    SqlClient.on(controlDatabase).execute("create database " + name);
    return source(name);
  }

  private Path modifiedBackup(String name, String entry, UnaryOperator<String> change)
      throws Exception {
    Path copy = Files.copy(file, directory.resolve(name));
    try (FileSystem zip = FileSystems.newFileSystem(URI.create("jar:" + copy.toUri()), Map.of())) {
      Path entryPath = zip.getPath(entry);
      Files.writeString(entryPath, change.apply(Files.readString(entryPath)));
    }
    return copy;
  }

  private static String withField(String json, String name, String value) {
    try {
      ObjectNode tree = (ObjectNode) new JsonMapper().readTree(json);
      if (tree.path(name).isNumber()) {
        tree.put(name, Integer.parseInt(value));
      } else {
        tree.put(name, value);
      }
      return tree.toString();
    } catch (JsonProcessingException e) {
      throw new AssertionError(e);
    }
  }

  private static List<String> rows(DataSource source, String table) {
    return queryStrings(source, "select t::text from " + table + " t order by 1");
  }

  private static List<String> queryStrings(DataSource source, String sql) {
    return SqlClient.on(source).texts(sql);
  }

  private DataSource source(String database) {
    PGSimpleDataSource source = server.dataSource();
    source.setDatabaseName(database);
    return source;
  }
}
