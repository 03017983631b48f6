package org.failoverdashboard.failover.internal.servers;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;

/** Tests whether a fenced or quiesced server still acknowledges commits. */
final class CommitProbe {
  /** One more than the latest transaction that wrote and has ended. */
  static final String NEXT = "pg_snapshot_xmax(pg_current_snapshot())::text::bigint";

  /**
   * Selects the transactions committed since {@link #NEXT} was {@code {next}}. One that waits for
   * standbys still counts as in progress (PostgreSQL's xact.c, {@code CommitTransaction}).
   */
  static final String COMMITTED =
      """
      select id from generate_series(greatest({next}, %s - 1000), %s - 1) id
      where pg_xact_status(id::text::xid8) = 'committed'\
      """
          .formatted(NEXT, NEXT);

  /** Enough for a commit to reach its wait on an idle server. */
  static final Duration SHORTEST_WAIT = Duration.ofMillis(4);

  static final Duration LONGEST_WAIT = Duration.ofMillis(500);

  private static final String COMMIT =
      """
      do $$ begin
        perform set_config('synchronous_commit', '{level}', true),
          set_config('client_min_messages', 'warning', true),
          pg_logical_emit_message(true, 'failover-dashboard', 'waits');
        commit;
      end $$\
      """;

  /** query_canceled. */
  private static final String CANCELLED = "57014";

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
  static Duration longer(Duration wait) {
    return wait.compareTo(LONGEST_WAIT) < 0 ? wait.multipliedBy(2) : wait;
  }

  /**
   * Runs a test commit that ignores read-only mode. If the timeout cancels its wait for standbys,
   * the server reports only a warning (PostgreSQL's syncrep.c, SyncRepWaitForLSN).
   *
   * @param level its {@code synchronous_commit}
   */
  static CommitOutcome tryCommit(Connection connection, String level, Duration atMost)
      throws SQLException {
    try (Statement statement = connection.createStatement()) {
      statement.execute("set statement_timeout = " + atMost.toMillis());
      CommitOutcome commitOutcome = tryCommit(statement, COMMIT.replace("{level}", level));
      statement.execute("set statement_timeout = 0");
      return commitOutcome;
    } catch (SQLException failure) {
      // The short timeout may still be set.
      connection.close();
      throw failure;
    }
  }

  private static CommitOutcome tryCommit(Statement statement, String commit) throws SQLException {
    try {
      statement.execute(commit);
      return statement.getWarnings() == null ? CommitOutcome.ACKNOWLEDGED : CommitOutcome.HELD;
    } catch (SQLException failure) {
      if (CANCELLED.equals(failure.getSQLState())) {
        return CommitOutcome.UNKNOWN;
      }
      throw failure;
    }
  }
}
