package org.failoverdashboard.failover.internal.servers;

import java.sql.Connection;
import java.sql.SQLException;
import org.failoverdashboard.common.postgres.Sql;

/**
 * A reading of a standby that is expected to start streaming.
 *
 * @param reached whether the awaited condition holds
 * @param receiving whether a WAL receiver is running
 */
record StreamStatus(
    boolean inRecovery, boolean reached, boolean receiving, ReplaySql.Reading replay) {
  private static final String SQL =
      """
      select pg_is_in_recovery(), {condition}, receiving, %s,
             case when ? and not receiving then pg_reload_conf() end
      from (select %s as receiving offset 0) receiver
      """
          .formatted(ReplaySql.COLUMNS, WalReceiverControl.RECEIVING_CONDITION);

  /**
   * Reads the status in one round trip.
   *
   * @param wake whether to reload a standby without a receiver. If its upstream changed while the
   *     receiver was starting, it sleeps for {@code wal_retrieve_retry_interval}. A reload ends
   *     that sleep, but affects every process
   */
  static StreamStatus read(Connection connection, String condition, boolean wake)
      throws SQLException {
    return Sql.one(
        connection,
        SQL.replace("{condition}", condition),
        row ->
            new StreamStatus(
                row.getBoolean(1),
                row.getBoolean(2),
                row.getBoolean(3),
                ReplaySql.Reading.from(row)),
        wake);
  }
}
