package org.failoverdashboard.failover.internal.servers;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;

/** Tests whether a fenced or quiesced server still acknowledges commits. */
final class CommitProbe {
  /** One more than the latest transaction that wrote and has ended. */
  static final String NEXT_XID_SQL = "pg_snapshot_xmax(pg_current_snapshot())::text::bigint";

  /**
   * Selects the transactions committed since {@link #NEXT_XID_SQL} was {@code {next}}. One that
   * waits for standbys still counts as in progress (PostgreSQL's xact.c, {@code
   * CommitTransaction}).
   */
  static final String COMMITTED_XIDS_SQL =
      """
      select id from generate_series(greatest({next}, %s - 1000), %s - 1) id
      where pg_xact_status(id::text::xid8) = 'committed'\
      """
          .formatted(NEXT_XID_SQL, NEXT_XID_SQL);

  /** Enough for a commit to reach its wait on an idle server. */
  static final Duration MIN_TIMEOUT = Duration.ofMillis(4);

  static final Duration MAX_TIMEOUT = Duration.ofMillis(500);

  private static final String TEST_COMMIT_SQL =
      """
      do $$ begin
        perform set_config('synchronous_commit', '{level}', true),
          set_config('client_min_messages', 'warning', true),
          pg_logical_emit_message(true, 'failover-dashboard', 'waits');
        commit;
      end $$\
      """;

  /** query_canceled. */
  private static final String QUERY_CANCELED = "57014";

  /** The result of a test commit. */
  enum CommitOutcome {
    /** It was not acknowledged. */
    HELD,
    ACKNOWLEDGED,
    /** It timed out before the commit. */
    UNKNOWN
  }

  private CommitProbe() {}

  /** Returns the next timeout. A busy server needs longer to reach the commit. */
  static Duration nextTimeout(Duration timeout) {
    return timeout.compareTo(MAX_TIMEOUT) < 0 ? timeout.multipliedBy(2) : timeout;
  }

  /**
   * Runs a test commit that ignores read-only mode. If the timeout cancels its wait for standbys,
   * the server reports only a warning (PostgreSQL's syncrep.c, SyncRepWaitForLSN).
   *
   * @param level its {@code synchronous_commit}
   */
  static CommitOutcome tryCommit(Connection connection, String level, Duration timeout)
      throws SQLException {
    try (Statement statement = connection.createStatement()) {
      statement.execute("set statement_timeout = " + timeout.toMillis());
      CommitOutcome commitOutcome = tryCommit(statement, TEST_COMMIT_SQL.replace("{level}", level));
      statement.execute("set statement_timeout = 0");
      return commitOutcome;
    } catch (SQLException failure) {
      // The short timeout may still be set.
      connection.close();
      throw failure;
    }
  }

  private static CommitOutcome tryCommit(Statement statement, String commitSql)
      throws SQLException {
    try {
      statement.execute(commitSql);
      return statement.getWarnings() == null ? CommitOutcome.ACKNOWLEDGED : CommitOutcome.HELD;
    } catch (SQLException failure) {
      if (QUERY_CANCELED.equals(failure.getSQLState())) {
        return CommitOutcome.UNKNOWN;
      }
      throw failure;
    }
  }
}
