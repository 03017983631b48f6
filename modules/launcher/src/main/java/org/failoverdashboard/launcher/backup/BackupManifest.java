package org.failoverdashboard.launcher.backup;

import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.databind.annotation.JsonNaming;
import java.util.List;

/**
 * Describes the contents of a backup, so that it can be validated before a restore.
 *
 * @param format the file format version; incremented when older versions cannot read it
 * @param takenAt ISO-8601
 * @param schemaVersion the last applied migration
 * @param server the PostgreSQL version of the source
 * @param events the number of events
 * @param ends the history checkpoint, as printed by verify-history
 * @param chainHolds false if a hash chain was already broken
 * @param tables in foreign key order
 */
@JsonNaming(PropertyNamingStrategies.SnakeCaseStrategy.class)
public record BackupManifest(
    int format,
    String takenAt,
    String schemaVersion,
    String server,
    long events,
    String ends,
    boolean chainHolds,
    List<Table> tables) {
  static final int FORMAT_VERSION = 1;

  /**
   * Describes one table in {@code COPY} text format.
   *
   * @param sha256 the checksum of the data, in lower-case hexadecimal
   * @param partitions the partition names, if any
   */
  @JsonNaming(PropertyNamingStrategies.SnakeCaseStrategy.class)
  public record Table(
      String name, List<String> columns, long rows, String sha256, List<String> partitions) {}

  public BackupManifest {
    tables = List.copyOf(tables);
  }

  /** Whether the backup has this column. Newer migrations run only after the rows are loaded. */
  boolean hasColumn(String table, String column) {
    return tables.stream()
        .anyMatch(
            candidate -> candidate.name().equals(table) && candidate.columns().contains(column));
  }

  long rowCount() {
    return tables.stream().mapToLong(Table::rows).sum();
  }
}
