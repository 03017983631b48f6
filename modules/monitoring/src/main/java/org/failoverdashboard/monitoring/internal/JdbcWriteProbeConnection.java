package org.failoverdashboard.monitoring.internal;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.monitoring.api.observations.WriteCheck;
import org.failoverdashboard.monitoring.api.observations.WriteCheck.Result;
import org.failoverdashboard.monitoring.api.sql.NodeConnections;
import org.failoverdashboard.monitoring.domain.NodeException;
import org.failoverdashboard.monitoring.domain.WriteProbe;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.policy.Policy;
import org.jspecify.annotations.Nullable;
import org.postgresql.PGConnection;

/**
 * Executes test writes on a primary over JDBC. Each runs on its own thread, so that the caller can
 * query its wait event.
 *
 * <p>The write is a transactional logical message, because only that kind is flushed and confirmed
 * by synchronous standbys like a client's commit (PostgreSQL manual, 9.28.6 and 28.4). It costs one
 * transaction ID and about 110 bytes of WAL; logical decoding sees only its prefix.
 *
 * <p>Canceling a wait for standbys returns success with a warning (PostgreSQL manual, 26.2.8): the
 * write is flushed locally but unconfirmed.
 */
final class JdbcWriteProbeConnection implements WriteProbe.Connection {
  private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(1);

  private static final String WRITE_SQL =
      "select pg_logical_emit_message(true, 'failover-dashboard', '')";

  /**
   * Spills 56 kB into a temporary file. It needs no table, WAL or catalog row, and the file is
   * removed even on failure. While one session hangs in this query, all instances skip the spill.
   */
  private static final String DISK_SPACE_SQL =
      """
      select count(*) from generate_series(1, 4000) where not exists (
        select from pg_stat_activity where pid <> pg_backend_pid() and state = 'active'
          and application_name = 'failover-dashboard' and query like '%generate_series(1, 4000)%')
      """;

  private static final String WAIT_EVENT_SQL =
      "select coalesce(wait_event_type || '/' || wait_event, 'CPU') from"
          + " pg_stat_activity where pid = ?";

  private static final String QUERY_CANCELED_SQLSTATE = "57014";

  private final Policy policy;
  private final NodeConnector connector;
  private final ConnectLimiter limiter;
  private final NodeConnections connections;
  private final BiConsumer<String, Runnable> threadStarter;
  private final Time time;
  private volatile @Nullable Connection connection;
  private @Nullable Node connectedNode;

  /**
   * @param connections used to query the wait event of a write
   * @param threadStarter starts a named thread
   */
  JdbcWriteProbeConnection(
      Policy policy,
      NodeConnector connector,
      ConnectLimiter connectLimiter,
      NodeConnections connections,
      BiConsumer<String, Runnable> threadStarter,
      Time time) {
    this.policy = policy;
    this.connector = connector;
    this.limiter = connectLimiter;
    this.connections = connections;
    this.threadStarter = threadStarter;
    this.time = time;
  }

  @Override
  public WriteProbe.Write write(Node primary) throws NodeException, InterruptedException {
    return startWrite(WRITE_SQL, primary);
  }

  @Override
  public @Nullable Result checkDiskSpace(Node primary, Duration timeout)
      throws NodeException, InterruptedException {
    Write write = startWrite(DISK_SPACE_SQL, primary);
    return write.endedWithin(timeout) ? write.result() : null;
  }

  private Write startWrite(String sql, Node primary) throws NodeException, InterruptedException {
    try {
      Connection session = ensureConnected(primary);
      int backendPid = session.unwrap(PGConnection.class).getBackendPID();
      Write write = new Write(sql, primary, session.createStatement(), backendPid);
      threadStarter.accept("write-probe", write);
      return write;
    } catch (SQLException failure) {
      throw JdbcProbeSessions.translateFailure(failure);
    }
  }

  private Connection ensureConnected(Node primary) throws SQLException, InterruptedException {
    Connection session = connection;
    if (session != null && primary.equals(connectedNode) && !session.isClosed()) {
      return session;
    }
    drop();
    Connection newConnection = openConnection(primary);
    connection = newConnection;
    connectedNode = primary;
    newConnection.setNetworkTimeout(Runnable::run, 0);
    long timeout = policy.writeStallLimit().multipliedBy(2).toMillis();
    Sql.execute(
        newConnection,
        "set statement_timeout = %d; set work_mem = '64kB'; set temp_tablespaces = ''"
            .formatted(timeout));
    return newConnection;
  }

  /** Fails without a connection permit. Test writes have the lowest priority and are retried. */
  private Connection openConnection(Node primary) throws SQLException, InterruptedException {
    if (!limiter.acquire()) {
      throw new SQLException("too many concurrent connection attempts", QUERY_CANCELED_SQLSTATE);
    }
    try {
      return connector.openWithLongTimeout(primary);
    } finally {
      limiter.release();
    }
  }

  @Override
  public void drop() {
    Connection session = connection;
    connection = null;
    if (session == null) {
      return;
    }
    try {
      session.abort(Runnable::run);
    } catch (SQLException ignored) {
      connectedNode = null;
    }
  }

  private final class Write implements WriteProbe.Write, Runnable {
    private final String sql;
    private final Node primary;
    private final Statement statement;
    private final int backendPid;
    private final CountDownLatch writeFinished = new CountDownLatch(1);
    private final long startNanos = time.nanoTime();
    private volatile @Nullable SQLException failure;
    private volatile Result result = new WriteCheck.Stuck("an unknown event");

    /**
     * @param backendPid the process ID of the session's backend
     */
    Write(String sql, Node primary, Statement statement, int backendPid) {
      this.sql = sql;
      this.primary = primary;
      this.statement = statement;
      this.backendPid = backendPid;
    }

    @Override
    public void run() {
      try {
        statement.execute(sql);
        result =
            statement.getWarnings() == null
                ? new WriteCheck.Accepted(Duration.ofNanos(time.nanoTime() - startNanos))
                : new WriteCheck.Unconfirmed();
      } catch (SQLException rejection) {
        if (isServerError(rejection)) {
          result = toFailureResult(rejection);
        } else {
          failure = rejection;
        }
      } finally {
        writeFinished.countDown();
      }
    }

    @Override
    public boolean endedWithin(Duration timeout) throws InterruptedException {
      return writeFinished.await(timeout.toMillis(), TimeUnit.MILLISECONDS);
    }

    @Override
    public String waitsFor() throws NodeException, InterruptedException {
      try {
        return connections.with(primary, QUERY_TIMEOUT, this::queryWaitEvent);
      } catch (SQLException queryFailure) {
        throw JdbcProbeSessions.translateFailure(queryFailure);
      }
    }

    private String queryWaitEvent(Connection control) throws SQLException {
      String waitEvent = Sql.first(control, WAIT_EVENT_SQL, row -> row.getString(1), backendPid);
      return waitEvent == null ? WriteProbe.CLIENT_WAIT_PREFIX : waitEvent;
    }

    /** The driver sends the cancel request over a separate connection. */
    @Override
    public void cancel() throws NodeException, InterruptedException {
      try {
        statement.cancel();
      } catch (SQLException failure) {
        throw JdbcProbeSessions.translateFailure(failure);
      }
    }

    @Override
    public Result result() throws NodeException {
      SQLException error = failure;
      if (error != null) {
        throw ConnectionFailureClassifier.classify(error);
      }
      return result;
    }

    /**
     * Excludes connection errors (class 08) and shutdowns (57P), which the node monitor reports.
     */
    private static boolean isServerError(SQLException error) {
      String sqlState = String.valueOf(error.getSQLState());
      return !sqlState.startsWith("08") && !sqlState.startsWith("57P");
    }

    private static Result toFailureResult(SQLException rejection) {
      String sqlState = String.valueOf(rejection.getSQLState());
      return sqlState.equals(QUERY_CANCELED_SQLSTATE)
          ? new WriteCheck.Stuck("its statement timeout")
          : new WriteCheck.Refused(sqlState, String.valueOf(rejection.getMessage()));
    }
  }
}
