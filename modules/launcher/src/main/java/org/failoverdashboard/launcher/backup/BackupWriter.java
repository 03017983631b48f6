package org.failoverdashboard.launcher.backup;

import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import javax.sql.DataSource;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.common.postgres.Transactions;
import org.failoverdashboard.history.api.events.HashChainReport;
import org.failoverdashboard.history.standalone.StandaloneHistory;

/** Writes a consistent snapshot of a running control database to a backup file. */
record BackupWriter(DataSource controlDatabase) {

  /**
   * @param now the timestamp for the manifest
   */
  BackupManifest write(Path file, Instant now) throws SQLException, IOException {
    try (ArchiveWriter archive = new ArchiveWriter(file)) {
      return Transactions.snapshot(controlDatabase, connection -> write(connection, archive, now));
    }
  }

  private BackupManifest write(Connection connection, ArchiveWriter archive, Instant now)
      throws SQLException, IOException {
    // Fixes the output formats. Local settings also work through a connection pooler.
    Sql.execute(
        connection,
        "set local timezone = 'UTC'; set local datestyle = 'ISO, YMD'",
        "set local intervalstyle = 'postgres'; set local extra_float_digits = 1");
    SchemaCatalog catalog = new SchemaCatalog(connection);
    List<BackupManifest.Table> tables = new ArrayList<>();
    for (String table : catalog.tables()) {
      tables.add(
          archive.addTable(connection, table, catalog.columns(table), catalog.partitions(table)));
    }
    // Events appended after the snapshot have higher positions.
    HashChainReport chain =
        StandaloneHistory.verify(
            controlDatabase,
            Sql.one(
                connection, "select coalesce(max(position), 0) from event", row -> row.getLong(1)));
    BackupManifest manifest =
        new BackupManifest(
            BackupManifest.FORMAT_VERSION,
            now.toString(),
            catalog.schemaVersion(),
            Sql.one(connection, "show server_version", row -> row.getString(1)),
            chain.events(),
            chain.ends().toString(),
            chain.intact(),
            tables);
    archive.finish(manifest);
    return manifest;
  }
}
