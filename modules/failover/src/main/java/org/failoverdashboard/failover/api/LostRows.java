package org.failoverdashboard.failover.api;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The last version of each row that lost transactions inserted or updated in one table.
 *
 * @param key the primary key columns; empty if there are none
 */
public record LostRows(
    String database,
    String schema,
    String table,
    List<String> columns,
    List<String> key,
    List<Row> rows) {

  /**
   * A row version.
   *
   * @param updated whether an update wrote it, rather than an insert
   * @param values in PostgreSQL's text format
   */
  public record Row(long xid, boolean updated, List<@Nullable String> values) {}
}
