package org.failoverdashboard.failover.api;

import java.time.Instant;
import java.util.List;

/**
 * The transactions that a former primary committed and the new primary does not have.
 *
 * @param divergedAt the LSN from which the two histories differ
 * @param transactionCount the total, which can exceed the length of {@code transactions}
 * @param tables the totals of all transactions
 * @param limitations what the report cannot show
 * @param complete false if {@code transactionCount} is only a lower bound
 * @param rowsComplete false if the downloads may lack rows
 * @param lossExcluded whether these transactions were still waiting for a standby when the server
 *     stopped, so that they count as unacknowledged instead of lost
 * @param summary the headline, such as "At least 66 lost transactions (incomplete report)"
 */
public record LostTransactionReport(
    String node,
    int timeline,
    String divergedAt,
    SavedFiles saved,
    long transactionCount,
    List<LostTable> tables,
    List<LostTransaction> transactions,
    List<String> limitations,
    boolean complete,
    boolean rowsComplete,
    boolean lossExcluded,
    String summary) {

  /** The WAL, control data and server log that were saved on the node's host. */
  public record SavedFiles(String directory, long bytes, int retentionDays) {}

  /**
   * The lost changes of one table.
   *
   * @param id identifies the table within the incident
   * @param rows the number of rows that can be downloaded
   */
  public record LostTable(
      String id, String table, long inserts, long updates, long deletes, long rows) {}

  /** One commit. Its time comes from the former primary's clock. */
  public record LostTransaction(
      long xid, String lsn, Instant committedAt, List<LostChange> changes) {}

  /** The number of rows that a transaction changed in one table. */
  public record LostChange(String table, long inserts, long updates, long deletes) {}
}
