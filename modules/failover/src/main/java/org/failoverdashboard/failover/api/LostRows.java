package org.failoverdashboard.failover.api;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The last version of each row that lost transactions inserted or updated in one table.
 *
 * @param key the primary key columns; empty if there are none
 * @param triggers the triggers that an insert would fire
 * @param complete false if the transactions may have written more rows
 * @param lossExcluded as in {@link LostTransactionReport}
 * @param warnings what to check before restoring the rows; each is one line
 * @param reportId the same for all tables of one report, and for no other report
 * @param reportTables the tables of this database for which the report has rows, including this one
 */
public record LostRows(
    String database,
    String schema,
    String table,
    List<String> columns,
    List<String> key,
    List<String> triggers,
    List<Row> rows,
    boolean complete,
    boolean lossExcluded,
    List<String> warnings,
    String reportId,
    List<TableName> reportTables) {

  public record TableName(String schema, String name) {}

  /** How a row relates to the data that the new primary received. rejoin.sh prints these names. */
  public enum Origin {
    /** The new primary never had the row, even if it was later updated. */
    INSERTED,
    /** Inserted after rows were deleted or the table was replaced, so it may repeat one of them. */
    REINSERTED,
    /** The new primary received an older version. */
    UPDATED,
    /** The new primary may have an older version in another partition. */
    MOVED,
    /** The WAL does not show whether the row is new, as after a table rewrite. */
    UNKNOWN
  }

  /**
   * A row version.
   *
   * @param values in PostgreSQL's text format
   */
  public record Row(long xid, Origin origin, List<@Nullable String> values) {}
}
