package org.failoverdashboard.monitoring.internal;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import org.failoverdashboard.monitoring.api.observations.WriteCheck;
import org.failoverdashboard.monitoring.api.observations.WriteCheck.Result;
import org.failoverdashboard.monitoring.api.sql.NodeConnections;
import org.failoverdashboard.monitoring.domain.NodeException;
import org.failoverdashboard.monitoring.domain.WriteProbe;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.policy.Policy;
import org.failoverdashboard.regions.api.time.Time;
import org.jspecify.annotations.Nullable;
import org.postgresql.PGConnection;

/**
 * Makes small writes on a primary, each on a thread of its own, so that whoever began it can go on
 * to ask the server what it waits for.
 *
 * <p>The message is transactional: only then is it committed like a client's write, flushed to the
 * primary's disk and confirmed by synchronous standbys. One that is not transactional is inserted
 * and neither flushed nor waited for (PostgreSQL manual, 9.28.6 and 28.4). It costs one transaction
 * id and about 110 bytes of WAL, of which logical decoding hands on only its prefix.
 *
 * <p>A wait for standbys that is cancelled is acknowledged with a warning (PostgreSQL manual,
 * 26.2.8): the write is on the primary's disk, and nobody has confirmed it.
 */
final class JdbcWriter implements WriteProbe.Connection {
  private static final Duration ANSWER = Duration.ofSeconds(1);

  private static final String WRITE =
      "select pg_logical_emit_message(true, 'failover-dashboard', '')";

  /**
   * Spills 56 kB into a temporary file. It needs no table, WAL or catalog row, and the file is
   * removed on failure too. On a disk that hangs one session stays with it, which keeps all others,
   * and all observers, from beginning another.
   */
  private static final String ROOM =
      """
      select count(*) from generate_series(1, 4000) where not exists (
        select from pg_stat_activity where pid <> pg_backend_pid() and state = 'active'
          and application_name = 'failover-dashboard' and query like '%generate_series(1, 4000)%')
      """;

  private static final String WAITS_FOR =
      "select coalesce(wait_event_type || '/' || wait_event, 'its processor')"
          + " from pg_stat_activity where pid = ?";

  private static final String CANCELLED = "57014";

  private final Policy policy;
  private final NodeConnector connector;
  private final Sluice sluice;
  private final NodeConnections control;
  private final BiConsumer<String, Runnable> threads;
  private final Time time;
  private @Nullable Connection connection;
  private @Nullable Node connectedTo;

  /**
   * @param control over which the server is asked what a write waits for
   * @param threads starts a thread of that name
   */
  JdbcWriter(
      Policy policy,
      NodeConnector connector,
      Sluice sluice,
      NodeConnections control,
      BiConsumer<String, Runnable> threads,
      Time time) {
    this.policy = policy;
    this.connector = connector;
    this.sluice = sluice;
    this.control = control;
    this.threads = threads;
    this.time = time;
  }

  @Override
  public WriteProbe.Write write(Node primary) throws NodeException, InterruptedException {
    return send(WRITE, primary);
  }

  @Override
  public @Nullable Result room(Node primary, Duration patience)
      throws NodeException, InterruptedException {
    Write write = send(ROOM, primary);
    return write.endedWithin(patience) ? write.result() : null;
  }

  private Write send(String sql, Node primary) throws NodeException, InterruptedException {
    try {
      Connection open = connected(primary);
      int backend = open.unwrap(PGConnection.class).getBackendPID();
      Write write = new Write(sql, primary, open.createStatement(), backend);
      threads.accept("write-probe", write);
      return write;
    } catch (SQLException unusable) {
      throw JdbcNode.failed(unusable);
    }
  }

  private Connection connected(Node primary) throws SQLException, InterruptedException {
    Connection open = connection;
    if (open != null && primary.equals(connectedTo) && !open.isClosed()) {
      return open;
    }
    drop();
    Connection fresh = open(primary);
    connection = fresh;
    connectedTo = primary;
    fresh.setNetworkTimeout(Runnable::run, 0);
    try (Statement statement = fresh.createStatement()) {
      long patience = policy.writeStallLimit().multipliedBy(2).toMillis();
      statement.execute(
          "set statement_timeout = %d; set work_mem = '64kB'; set temp_tablespaces = ''"
              .formatted(patience));
    }
    return fresh;
  }

  /** Whoever finds no place has a turn again: of all that connect, this hurries least. */
  private Connection open(Node primary) throws SQLException, InterruptedException {
    if (!sluice.enter()) {
      throw new SQLException("too many connect at once", CANCELLED);
    }
    try {
      return connector.openCalmly(primary);
    } finally {
      sluice.leave();
    }
  }

  @Override
  public void drop() {
    Connection open = connection;
    connection = null;
    if (open == null) {
      return;
    }
    try {
      open.abort(Runnable::run);
    } catch (SQLException alreadyGone) {
      connectedTo = null;
    }
  }

  private final class Write implements WriteProbe.Write, Runnable {
    private final String sql;
    private final Node primary;
    private final Statement statement;
    private final int backend;
    private final CountDownLatch ended = new CountDownLatch(1);
    private final long begunNanos = time.nanoTime();
    private volatile @Nullable SQLException failure;
    private volatile Result result = new WriteCheck.Stuck("nothing known");

    /**
     * @param backend the process of the server that makes it
     */
    Write(String sql, Node primary, Statement statement, int backend) {
      this.sql = sql;
      this.primary = primary;
      this.statement = statement;
      this.backend = backend;
    }

    @Override
    public void run() {
      try {
        statement.execute(sql);
        result =
            statement.getWarnings() == null
                ? new WriteCheck.Accepted(Duration.ofNanos(time.nanoTime() - begunNanos))
                : new WriteCheck.Unconfirmed();
      } catch (SQLException refused) {
        if (ofServer(refused)) {
          result = refusal(refused);
        } else {
          failure = refused;
        }
      } finally {
        ended.countDown();
      }
    }

    @Override
    public boolean endedWithin(Duration patience) throws InterruptedException {
      return ended.await(patience.toMillis(), TimeUnit.MILLISECONDS);
    }

    @Override
    public String waitsFor() throws NodeException, InterruptedException {
      try {
        return control.with(primary, ANSWER, this::waitsFor);
      } catch (SQLException unknown) {
        throw JdbcNode.failed(unknown);
      }
    }

    private String waitsFor(Connection asking) throws SQLException {
      try (PreparedStatement question = asking.prepareStatement(WAITS_FOR)) {
        question.setInt(1, backend);
        try (ResultSet row = question.executeQuery()) {
          return row.next() ? row.getString(1) : WriteProbe.WAITS_FOR_CLIENT;
        }
      }
    }

    /** Over another connection, which the driver opens. */
    @Override
    public void cancel() throws NodeException, InterruptedException {
      try {
        statement.cancel();
      } catch (SQLException unusable) {
        throw JdbcNode.failed(unusable);
      }
    }

    @Override
    public Result result() throws NodeException {
      SQLException failed = failure;
      if (failed != null) {
        throw ConnectionFailures.of(failed);
      }
      return result;
    }

    /** Class 08 is the connection's; 57P is the server's end, which its monitor tells. */
    private static boolean ofServer(SQLException failed) {
      String state = String.valueOf(failed.getSQLState());
      return !state.startsWith("08") && !state.startsWith("57P");
    }

    private static Result refusal(SQLException refused) {
      String state = String.valueOf(refused.getSQLState());
      return state.equals(CANCELLED)
          ? new WriteCheck.Stuck("its statement timeout")
          : new WriteCheck.Refused(state, String.valueOf(refused.getMessage()));
    }
  }
}
