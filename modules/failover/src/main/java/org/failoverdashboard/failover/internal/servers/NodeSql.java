package org.failoverdashboard.failover.internal.servers;

import java.net.SocketTimeoutException;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.common.postgres.RecoveryConflicts;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.common.postgres.SqlErrors;
import org.failoverdashboard.core.plan.NodeOperationException;
import org.failoverdashboard.monitoring.api.sql.NodeConnections;
import org.failoverdashboard.regions.api.inventory.Node;
import org.jspecify.annotations.Nullable;
import org.postgresql.PGConnection;

/**
 * Runs SQL on a node in few round trips, and converts failures to {@link NodeOperationException}.
 */
public final class NodeSql {
  private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(2);

  /**
   * The server-side wait failed: PL/pgSQL is missing (undefined_object), or a recovery conflict
   * cancelled it (serialization_failure).
   */
  private static final Set<String> WAIT_FAILURE_SQLSTATES = Set.of("42704", "40001");

  private final NodeConnections connections;
  private final Predicate<Node> isNodeGone;

  /**
   * @param isNodeGone whether a node is proven to be down
   */
  public NodeSql(NodeConnections connections, Predicate<Node> isNodeGone) {
    this.connections = connections;
    this.isNodeGone = isNodeGone;
  }

  <T> T run(Node node, NodeConnections.Work<T> work) throws NodeOperationException {
    return run(node, QUERY_TIMEOUT, work);
  }

  <T> T run(Node node, Duration timeout, NodeConnections.Work<T> work)
      throws NodeOperationException {
    return translateErrors(
        node, () -> RecoveryConflicts.retry(() -> connections.with(node, timeout, work)));
  }

  /**
   * Uses a separate connection, because the control connection may be waiting for a commit that
   * depends on this work.
   */
  <T> T runOnNewConnection(Node node, NodeConnections.Work<T> work) throws NodeOperationException {
    return translateErrors(
        node,
        () ->
            RecoveryConflicts.retry(
                () -> connections.withNewConnection(node, QUERY_TIMEOUT, work)));
  }

  /** Runs the work in the given database. */
  <T> T runInDatabase(String database, Node node, NodeConnections.Work<T> work)
      throws NodeOperationException {
    return translateErrors(node, () -> connections.inDatabase(database, node, QUERY_TIMEOUT, work));
  }

  private <T> T translateErrors(Node node, SqlErrors.Query<T> query) throws NodeOperationException {
    try {
      return query.run();
    } catch (SQLException failure) {
      String cause =
          failure.getCause() instanceof SocketTimeoutException
              ? "the server did not respond in time (check its disk, load and network)"
              : failure.getMessage();
      throw new NodeOperationException(isNodeGone.test(node), node.name() + ": " + cause, failure);
    }
  }

  public static String text(Connection connection, String sql) throws SQLException {
    try (Statement statement = connection.createStatement();
        ResultSet row = statement.executeQuery(sql)) {
      row.next();
      return String.valueOf(row.getString(1));
    }
  }

  /** Escapes a value for use inside a string literal. */
  static String escapeLiteral(Connection connection, String value) throws SQLException {
    return connection.unwrap(PGConnection.class).escapeLiteral(value);
  }

  static Lsn parseLsn(@Nullable String text) {
    return text == null ? Lsn.ZERO : Lsn.parse(text);
  }

  /** Waits briefly for a condition on a server in any role, and returns whether it holds. */
  static boolean awaitCondition(Connection connection, String condition) throws SQLException {
    return Poller.await(
        Poller.SHORT_TIMEOUT, () -> returnsRow(connection, "select where " + condition));
  }

  /** Returns whether the query has a row. */
  static boolean returnsRow(Connection connection, String sql, Object... parameters)
      throws SQLException {
    return !Sql.list(connection, sql, _ -> true, parameters).isEmpty();
  }

  /**
   * Pipelines several statements in one round trip, and returns the first row of the last. Round
   * trips dominate the failover time between distant regions.
   *
   * <p>The statements form one implicit transaction, except for a leading one such as {@code ALTER
   * SYSTEM}, which commits by itself.
   */
  static <T> T roundTrip(Connection connection, Sql.RowMapper<T> reader, String... statements)
      throws SQLException {
    try (Statement statement = connection.createStatement()) {
      boolean hasResultSet = statement.execute(String.join(";\n", statements));
      for (int i = 1; i < statements.length; i++) {
        hasResultSet = statement.getMoreResults();
      }
      if (!hasResultSet) {
        throw new SQLException("the last statement returned no result set");
      }
      try (ResultSet resultSet = statement.getResultSet()) {
        resultSet.next();
        return reader.from(resultSet);
      }
    }
  }

  /**
   * Runs the statements, waits on the server and reads the row. If the wait is not possible, reads
   * the row in a second round trip.
   */
  public static <T> T roundTripWaiting(
      Connection connection,
      Sql.RowMapper<T> reader,
      List<String> first,
      String waitSql,
      String row)
      throws SQLException {
    List<String> statements = new ArrayList<>(first);
    statements.add(waitSql);
    statements.add(row);
    try {
      return roundTrip(connection, reader, statements.toArray(String[]::new));
    } catch (SQLException failure) {
      if (!WAIT_FAILURE_SQLSTATES.contains(String.valueOf(failure.getSQLState()))) {
        throw failure;
      }
      return roundTrip(connection, reader, row);
    }
  }

  /**
   * Builds a statement that waits up to 500 ms for a condition, which avoids polling over the
   * network. It returns at once on a standby, which needs a {@link Poller}.
   */
  static String waitUntil(String condition) {
    return waitUntil(condition, "null");
  }

  /**
   * Builds a wait with an action before each check. Put rarely needed queries in their own {@code
   * if}, because planning each costs a millisecond.
   *
   * @param loopBody PL/pgSQL statements; the condition may use {@code found}
   */
  static String waitUntil(String condition, String loopBody) {
    return """
    do $$
    declare
      enough timestamptz := clock_timestamp() + interval '500 ms';
    begin
      for i in 1..250 loop
        perform pg_stat_clear_snapshot();
        %s;
        exit when %s or clock_timestamp() > enough or pg_is_in_recovery();
        perform pg_sleep(0.002);
      end loop;
    end $$\
    """
        .formatted(loopBody, condition);
  }
}
