package org.failoverdashboard.launcher.backup;

import java.io.IOException;
import java.io.InputStream;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import javax.sql.DataSource;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.common.postgres.Transactions;
import org.failoverdashboard.history.api.events.HashChainReport;
import org.failoverdashboard.history.standalone.StandaloneHistory;
import org.failoverdashboard.launcher.LauncherException;
import org.flywaydb.core.Flyway;
import org.flywaydb.core.api.MigrationInfo;
import org.flywaydb.core.api.MigrationVersion;
import org.postgresql.PGConnection;

/** Loads a backup into an empty database in a single transaction. */
final class BackupLoader {
  /** Append-only, and already empty in a new database. */
  private static final String EVENT_TABLE = "event";

  /** Modifies the restored rows before the transaction commits. */
  @FunctionalInterface
  interface Amendment {
    void amend(Connection connection) throws SQLException;
  }

  private final BackupArchive archive;
  private final BackupManifest manifest;
  private final DataSource targetDatabase;

  BackupLoader(BackupArchive archive, DataSource targetDatabase) {
    this.archive = archive;
    this.manifest = archive.manifest();
    this.targetDatabase = targetDatabase;
  }

  /**
   * Creates the backup's schema version, loads the rows and verifies the hash chains.
   *
   * @throws LauncherException if the target is not empty, the backup is from a newer version, or
   *     verification fails
   */
  void load(Amendment amendment) throws SQLException, IOException {
    requireEmptyDatabase();
    requireKnownVersion();
    Flyway.configure().dataSource(targetDatabase).target(manifest.schemaVersion()).load().migrate();
    Transactions.run(
        targetDatabase,
        connection -> {
          loadTables(connection);
          amendment.amend(connection);
        });
    verifyHashChain();
  }

  private void requireEmptyDatabase() throws SQLException {
    try (Connection connection = targetDatabase.getConnection()) {
      List<String> tables = new SchemaCatalog(connection).tables();
      if (!tables.isEmpty()) {
        throw new LauncherException(
            "The target database already has tables (%s, ...) and was not changed. Restore into an empty database."
                .formatted(tables.getFirst()));
      }
    }
  }

  private void requireKnownVersion() {
    MigrationVersion backupVersion = MigrationVersion.fromVersion(manifest.schemaVersion());
    MigrationVersion newestVersion =
        Arrays.stream(Flyway.configure().dataSource(targetDatabase).load().info().all())
            .map(MigrationInfo::getVersion)
            .filter(Objects::nonNull)
            .max(MigrationVersion::compareTo)
            .orElse(MigrationVersion.EMPTY);
    if (backupVersion.compareTo(newestVersion) > 0) {
      throw new LauncherException(
          "The backup was taken by a newer version of Failover Dashboard (schema version %s; this version supports up to %s). Nothing was changed. Restore it with that version or a later one."
              .formatted(backupVersion, newestVersion));
    }
  }

  private void loadTables(Connection connection) throws SQLException, IOException {
    for (BackupManifest.Table table : manifest.tables().reversed()) {
      if (!table.name().equals(EVENT_TABLE)) {
        Sql.execute(connection, "delete from " + ArchiveWriter.quote(table.name()));
      }
    }
    for (BackupManifest.Table table : manifest.tables()) {
      createPartitions(connection, table);
      copyTable(connection, table);
      advanceSequences(connection, table);
    }
  }

  /** A partition's name ends with its start date. */
  private static void createPartitions(Connection connection, BackupManifest.Table table)
      throws SQLException {
    for (String partition : table.partitions()) {
      String partitionDate = partition.substring(partition.length() - "YYYYMMDD".length());
      String partitionStart =
          LocalDate.parse(partitionDate, DateTimeFormatter.BASIC_ISO_DATE)
              .atStartOfDay(ZoneOffset.UTC)
              .toString();
      Sql.execute(
          connection,
          "select make_sample_partitions('%s', '%s', '%s')"
              .formatted(table.name(), partitionStart, partitionStart));
    }
  }

  private void copyTable(Connection connection, BackupManifest.Table table)
      throws SQLException, IOException {
    String sql =
        "copy %s (%s) from stdin"
            .formatted(ArchiveWriter.quote(table.name()), ArchiveWriter.quote(table.columns()));
    try (InputStream rowStream = archive.openRows(table)) {
      long copiedRows = connection.unwrap(PGConnection.class).getCopyAPI().copyIn(sql, rowStream);
      if (copiedRows != table.rows()) {
        throw new LauncherException(
            "Row count mismatch in table %s: restored %,d of %,d."
                .formatted(table.name(), copiedRows, table.rows()));
      }
    }
  }

  /** Advances identity sequences past the restored values. */
  private static void advanceSequences(Connection connection, BackupManifest.Table table)
      throws SQLException {
    for (String column : new SchemaCatalog(connection).identityColumns(table.name())) {
      Sql.execute(
          connection,
          "select setval(pg_get_serial_sequence('%1$s', '%2$s'), greatest(max(%2$s), 1), max(%2$s) is not null) from %1$s"
              .formatted(ArchiveWriter.quote(table.name()), column));
    }
  }

  private void verifyHashChain() throws SQLException {
    HashChainReport report = StandaloneHistory.verify(targetDatabase, null);
    if (report.intact() != manifest.chainHolds()
        || !report.ends().toString().equals(manifest.ends())) {
      throw new LauncherException(
          "The restored history does not match the backup: its checkpoint is %s, expected %s."
              .formatted(report.ends(), manifest.ends()));
    }
  }
}
