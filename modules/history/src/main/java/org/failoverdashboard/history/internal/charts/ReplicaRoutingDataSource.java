package org.failoverdashboard.history.internal.charts;

import java.io.PrintWriter;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.math.BigDecimal;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.time.Duration;
import java.util.Optional;
import javax.sql.DataSource;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.history.api.incidents.HistoryReadSource;
import org.failoverdashboard.history.domain.charts.ReplicaLagEstimator;
import org.jspecify.annotations.Nullable;

/**
 * A data source for read-only queries that prefers the control database's read replica. It uses the
 * primary if the replica lags too much, and the lagging replica if the primary is unavailable.
 */
public final class ReplicaRoutingDataSource implements DataSource, HistoryReadSource {
  private static final Logger LOG = System.getLogger(ReplicaRoutingDataSource.class.getName());

  /** Ten minutes, asked every second. */
  private static final int MAX_TRACKED_POSITIONS = 600;

  private static final String PRIMARY_LSN_SQL =
      "select pg_wal_lsn_diff(pg_current_wal_lsn(), '0/0')";

  /** A server that is not in recovery is not a replica. */
  private static final String REPLAY_LSN_SQL =
      """
      select case when pg_is_in_recovery()
                  then pg_wal_lsn_diff(pg_last_wal_replay_lsn(), '0/0') end\
      """;

  /**
   * How it stood when it was asked last.
   *
   * @param behind then; null where it is not known
   * @param trouble why the replica cannot be used at all; null where it can
   */
  private record Observation(
      long nanos, @Nullable Duration behind, @Nullable String trouble, boolean primary) {}

  private final DataSource primary;
  private final @Nullable DataSource replica;
  private final Duration maxLag;
  private final Time time;
  private final ReplicaLagEstimator replicaLagEstimator =
      new ReplicaLagEstimator(MAX_TRACKED_POSITIONS);
  private volatile Observation observation;
  private boolean lastLoggedUsesReplica = true;

  /**
   * @param replica null where none is configured
   * @param maxLag how far behind it may be
   */
  public ReplicaRoutingDataSource(
      DataSource primary, @Nullable DataSource replica, Duration maxLag, Time time) {
    this.primary = primary;
    this.replica = replica;
    this.maxLag = maxLag;
    this.time = time;
    this.observation = new Observation(time.nanoTime(), null, "it has not been checked yet", true);
  }

  /** Refreshes the availability of both servers and the replica's lag. */
  public synchronized void check() {
    if (replica == null) {
      return;
    }
    boolean primaryReachable = probePrimary();
    observation = probeReplica(replica, primaryReachable);
    Optional<ReadSourceStatus> now = current();
    if (now.isPresent() && now.get().replica() != lastLoggedUsesReplica) {
      lastLoggedUsesReplica = now.get().replica();
      LOG.log(
          Level.INFO,
          "Charts, reports and audit are read from {0} {1}",
          lastLoggedUsesReplica ? "the replica" : "the primary:",
          now.get().why());
    }
  }

  @Override
  public Optional<ReadSourceStatus> current() {
    if (replica == null) {
      return Optional.empty();
    }
    Observation now = observation;
    Duration lag = currentLag(now);
    if (isReplicaFresh(now)) {
      return Optional.of(new ReadSourceStatus(true, lag, ""));
    }
    String reason =
        now.trouble() != null ? "the replica cannot be used: " + now.trouble() : describeLag(lag);
    return now.trouble() == null && !now.primary()
        ? Optional.of(new ReadSourceStatus(true, lag, reason + ", and the primary is unavailable"))
        : Optional.of(new ReadSourceStatus(false, null, reason));
  }

  private static String describeLag(@Nullable Duration lag) {
    return lag == null
        ? "the replica's lag is unknown"
        : "the replica is %.1f s behind".formatted(lag.toMillis() / 1e3);
  }

  private boolean isReplicaFresh(Observation now) {
    Duration replicaLag = currentLag(now);
    return now.trouble() == null && replicaLag != null && replicaLag.compareTo(maxLag) <= 0;
  }

  /** It goes on growing old until it is asked again. */
  private @Nullable Duration currentLag(Observation now) {
    return now.behind() == null
        ? null
        : now.behind().plusNanos(Math.max(0, time.nanoTime() - now.nanos()));
  }

  @Override
  public Connection getConnection() throws SQLException {
    if (replica == null) {
      return primary.getConnection();
    }
    Observation now = observation;
    if (isReplicaFresh(now)) {
      try {
        return replica.getConnection();
      } catch (SQLException e) {
        observation = new Observation(time.nanoTime(), null, Sql.errorSummary(e), now.primary());
        return primary.getConnection();
      }
    }
    try {
      return primary.getConnection();
    } catch (SQLException e) {
      if (now.trouble() != null) {
        throw e;
      }
      observation = new Observation(now.nanos(), now.behind(), null, false);
      return replica.getConnection();
    }
  }

  private boolean probePrimary() {
    try {
      long startNanos = time.nanoTime();
      queryPosition(primary, PRIMARY_LSN_SQL)
          .ifPresent(position -> replicaLagEstimator.primaryAt(startNanos, position));
      return true;
    } catch (SQLException e) {
      return false;
    }
  }

  private Observation probeReplica(DataSource source, boolean primaryReachable) {
    try {
      Long replayLsn = queryPosition(source, REPLAY_LSN_SQL).orElse(null);
      long now = time.nanoTime();
      return replayLsn == null
          ? new Observation(now, null, "it is not a standby", primaryReachable)
          : new Observation(
              now, replicaLagEstimator.behind(replayLsn, now).orElse(null), null, primaryReachable);
    } catch (SQLException e) {
      return new Observation(time.nanoTime(), null, Sql.errorSummary(e), primaryReachable);
    }
  }

  private static Optional<Long> queryPosition(DataSource source, String sql) throws SQLException {
    return Sql.one(
        source, sql, row -> Optional.ofNullable(row.getBigDecimal(1)).map(BigDecimal::longValue));
  }

  @Override
  public Connection getConnection(String user, String password) throws SQLException {
    throw new SQLFeatureNotSupportedException("Only the configured credentials can be used");
  }

  @Override
  public @Nullable PrintWriter getLogWriter() {
    return null;
  }

  @Override
  public void setLogWriter(@Nullable PrintWriter out) throws SQLException {
    throw new SQLFeatureNotSupportedException();
  }

  @Override
  public void setLoginTimeout(int seconds) throws SQLException {
    throw new SQLFeatureNotSupportedException();
  }

  @Override
  public int getLoginTimeout() {
    return 0;
  }

  @Override
  public java.util.logging.Logger getParentLogger() throws SQLFeatureNotSupportedException {
    throw new SQLFeatureNotSupportedException();
  }

  @Override
  public <T> T unwrap(Class<T> type) throws SQLException {
    throw new SQLFeatureNotSupportedException();
  }

  @Override
  public boolean isWrapperFor(Class<?> type) {
    return false;
  }
}
