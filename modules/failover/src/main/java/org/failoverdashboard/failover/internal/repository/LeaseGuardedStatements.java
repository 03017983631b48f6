package org.failoverdashboard.failover.internal.repository;

import static org.failoverdashboard.core.plan.FailoverLogException.Kind.NOT_LEADING;
import static org.failoverdashboard.core.plan.FailoverLogException.Kind.UNAVAILABLE;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.List;
import javax.sql.DataSource;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.common.postgres.SqlErrors;
import org.failoverdashboard.common.postgres.Transactions;
import org.failoverdashboard.core.plan.FailoverLog;
import org.failoverdashboard.core.plan.FailoverLogException;
import org.failoverdashboard.failover.internal.instances.LeaderLease;
import org.failoverdashboard.failover.internal.instances.StatementBatcher;
import org.jspecify.annotations.Nullable;

/**
 * Runs statements that change the control database only while this instance holds the lease. The
 * check is part of each statement, so it is atomic with the change.
 */
public final class LeaseGuardedStatements {
  /** Begins such a statement; takes the lease's name, holder and token as its parameters. */
  public static final String LEASE_HELD_CTE =
      """
      with held as (
        select token from lease
        where name = ? and holder = ? and token = ? and expires_at > clock_timestamp()
        for key share)
      """;

  /** Replaces {@link #LEASE_HELD_CTE} in a batch. The lease is read before any row is changed. */
  private static final String BATCHED_LEASE_HELD_CTE =
      LEASE_HELD_CTE.replace(
          "select token",
          "select token, " + StatementBatcher.LIMIT_LOCK_WAIT_SQL + " as lock_wait");

  /** Of a failover that has begun already (PostgreSQL manual, appendix A). */
  private static final String UNIQUE_VIOLATION = "23505";

  /** The class of violated constraints. */
  private static final String INTEGRITY_VIOLATION_CLASS = "23";

  private final DataSource database;
  private final StatementBatcher batcher;
  private final String leaseHolder;

  /**
   * @param leaseHolder this instance's lease holder name
   */
  public LeaseGuardedStatements(DataSource database, StatementBatcher batcher, String leaseHolder) {
    this.batcher = batcher;
    this.database = database;
    this.leaseHolder = leaseHolder;
  }

  /** Returns how many rows were changed. */
  public int update(String sql, long token, @Nullable Object... parameters)
      throws FailoverLogException {
    return updateWithoutLease(sql, withLease(token, parameters));
  }

  /** Whether the control database has the lease as held with that token now. */
  boolean holdsLease(long token) throws FailoverLogException {
    return !read(LEASE_HELD_CTE + "select token from held", _ -> true, withLease(token)).isEmpty();
  }

  /** Writes every row or none, on a connection that other statements cannot occupy. */
  void recordIntents(String sql, long token, List<@Nullable Object[]> rows, String failureMessage)
      throws FailoverLogException {
    List<@Nullable Object[]> guardedRows = rows.stream().map(row -> withLease(token, row)).toList();
    List<Integer> updateCounts =
        translate(() ->
            batcher.executeAll(new Update(sql, true), guardedRows, FailoverLog.WRITE_TIMEOUT));
    for (int updateCount : updateCounts) {
      requireOneRow(updateCount, failureMessage);
    }
  }

  /** A statement that takes the lease first, and its other parameters. */
  record Change(String sql, List<@Nullable Object> values) {}

  /**
   * All of them or none.
   *
   * @return false when none was made: the first one changed nothing, or they contradict what the
   *     database holds
   */
  boolean applyAtomically(long token, List<Change> changes) throws FailoverLogException {
    try {
      return Transactions.call(
          database,
          connection -> {
            int appliedCount = 0;
            for (Change change : changes) {
              int updatedRows =
                  Sql.update(connection, change.sql(), withLease(token, change.values().toArray()));
              if (updatedRows == 0 && appliedCount == 0) {
                return false;
              }
              appliedCount++;
            }
            return appliedCount > 0;
          });
    } catch (SQLException failure) {
      if (String.valueOf(failure.getSQLState()).startsWith(INTEGRITY_VIOLATION_CLASS)) {
        return false;
      }
      throw translateFailure(failure);
    }
  }

  /** Reads without need of the lease. */
  <T> List<T> read(String sql, Sql.RowMapper<T> mapper, @Nullable Object... parameters)
      throws FailoverLogException {
    return translate(() -> Sql.list(database, sql, mapper, parameters));
  }

  /** Returns how many rows a statement changed that does not need the lease. */
  int updateWithoutLease(String sql, @Nullable Object... parameters) throws FailoverLogException {
    return execute(new Update(sql, false), parameters);
  }

  /** Shares a round trip with the same statement of other clusters. */
  <R> R execute(StatementBatcher.Statement<R> statement, @Nullable Object... parameters)
      throws FailoverLogException {
    return translate(() -> batcher.execute(statement, parameters));
  }

  private record Update(String sql, boolean urgent) implements StatementBatcher.Statement<Integer> {
    @Override
    public List<Integer> execute(Connection connection, List<@Nullable Object[]> rows)
        throws SQLException {
      String batchedSql = sql.replace(LEASE_HELD_CTE, BATCHED_LEASE_HELD_CTE);
      return Arrays.stream(Sql.updateAll(connection, batchedSql, rows)).boxed().toList();
    }
  }

  private static <T> T translate(SqlErrors.Query<T> query) throws FailoverLogException {
    try {
      return query.run();
    } catch (SQLException failure) {
      throw translateFailure(failure);
    }
  }

  private static FailoverLogException translateFailure(SQLException failure) {
    if (UNIQUE_VIOLATION.equals(failure.getSQLState())) {
      return new FailoverLogException(
          NOT_LEADING, "another instance has already recorded this change", failure);
    }
    return new FailoverLogException(
        UNAVAILABLE, "control database error: " + Sql.errorSummary(failure), failure);
  }

  /** Prepends the parameters of {@link #LEASE_HELD_CTE}. */
  private @Nullable Object[] withLease(long token, @Nullable Object... parameters) {
    @Nullable Object[] allParameters =
        Arrays.copyOf(new Object[] {LeaderLease.NAME, leaseHolder, token}, 3 + parameters.length);
    System.arraycopy(parameters, 0, allParameters, 3, parameters.length);
    return allParameters;
  }

  static void requireOneRow(int rows, String failureMessage) throws FailoverLogException {
    if (rows != 1) {
      throw new FailoverLogException(NOT_LEADING, failureMessage);
    }
  }
}
