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
import org.failoverdashboard.core.plan.ServerException;
import org.failoverdashboard.monitoring.api.sql.NodeConnections;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.postgres.Lsn;
import org.jspecify.annotations.Nullable;
import org.postgresql.PGConnection;

/** Statements on a node's server, in few round trips, with its errors told as a step tells them. */
public final class NodeSql {
  private static final Duration ANSWER = Duration.ofSeconds(2);

  /**
   * Nobody can wait there: the language is not there (undefined_object), or what is replayed ended
   * the wait of a standby (serialization_failure; PostgreSQL manual, 26.4.2).
   */
  private static final Set<String> NO_WAIT = Set.of("42704", "40001");

  private final NodeConnections connections;
  private final Predicate<Node> gone;

  /**
   * @param gone whether there is proof by now that nobody can use a node
   */
  public NodeSql(NodeConnections connections, Predicate<Node> gone) {
    this.connections = connections;
    this.gone = gone;
  }

  <T> T on(Node node, NodeConnections.Work<T> work) throws ServerException {
    return on(node, ANSWER, work);
  }

  <T> T on(Node node, Duration timeout, NodeConnections.Work<T> work) throws ServerException {
    return told(node, () -> connections.with(node, timeout, work));
  }

  /**
   * Works on a connection of its own: the usual one may be waiting for a commit that comes through
   * only once this is done.
   */
  <T> T beside(Node node, NodeConnections.Work<T> work) throws ServerException {
    return told(node, () -> connections.afresh(node, ANSWER, work));
  }

  /** Works in another database than the program's. */
  <T> T in(String database, Node node, NodeConnections.Work<T> work) throws ServerException {
    return told(node, () -> connections.in(database, node, ANSWER, work));
  }

  @FunctionalInterface
  private interface Asking<T> {
    T ask() throws SQLException;
  }

  private <T> T told(Node node, Asking<T> asking) throws ServerException {
    try {
      return asking.ask();
    } catch (SQLException failure) {
      String cause =
          failure.getCause() instanceof SocketTimeoutException
              ? "the server did not respond in time (check its disk, load and network)"
              : failure.getMessage();
      throw new ServerException(gone.test(node), node.name() + ": " + cause, failure);
    }
  }

  public static void execute(Connection connection, String sql) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      statement.execute(sql);
    }
  }

  public static String text(Connection connection, String sql) throws SQLException {
    try (Statement statement = connection.createStatement();
        ResultSet row = statement.executeQuery(sql)) {
      row.next();
      return String.valueOf(row.getString(1));
    }
  }

  /** As it has to stand between the quotes of a literal. */
  static String escaped(Connection connection, String value) throws SQLException {
    return connection.unwrap(PGConnection.class).escapeLiteral(value);
  }

  static Lsn lsn(@Nullable String text) {
    return text == null ? Lsn.ZERO : Lsn.parse(text);
  }

  /** Reads one row. */
  @FunctionalInterface
  public interface Row<T> {
    T read(ResultSet row) throws SQLException;
  }

  /**
   * Runs several statements for the price of one round trip, and returns the first row of the last:
   * the driver sends them all at once and the server answers one after the other (PostgreSQL
   * manual, "Pipelining"). Between far regions the round trips are what a failover takes its time
   * for.
   *
   * <p>They are one implicit transaction, but for a first one that no transaction may hold, such as
   * {@code ALTER SYSTEM}: it takes effect by itself.
   */
  static <T> T roundTrip(Connection connection, Row<T> reader, String... statements)
      throws SQLException {
    try (Statement statement = connection.createStatement()) {
      boolean rows = statement.execute(String.join(";\n", statements));
      for (int i = 1; i < statements.length; i++) {
        rows = statement.getMoreResults();
      }
      if (!rows) {
        throw new SQLException("the last of several statements answered without a row");
      }
      try (ResultSet answer = statement.getResultSet()) {
        answer.next();
        return reader.read(answer);
      }
    }
  }

  /**
   * Runs the first ones, waits, and reads the row; reads it at once where nobody can wait. All in
   * one round trip, otherwise two.
   */
  public static <T> T roundTripWaiting(
      Connection connection, Row<T> reader, List<String> first, String wait, String row)
      throws SQLException {
    List<String> all = new ArrayList<>(first);
    all.add(wait);
    all.add(row);
    try {
      return roundTrip(connection, reader, all.toArray(String[]::new));
    } catch (SQLException failure) {
      if (!NO_WAIT.contains(String.valueOf(failure.getSQLState()))) {
        throw failure;
      }
      return roundTrip(connection, reader, row);
    }
  }

  /**
   * A statement that waits on the server until something holds, at most half a second: asking again
   * and again from afar would cost a round trip each time.
   */
  static String waitUntil(String condition) {
    return waitUntil(condition, "null");
  }

  /**
   * A wait on the server that does something each time before it looks. What is needed rarely
   * stands in an {@code if} of its own there: a query is planned when it is first come to, which
   * takes a millisecond.
   *
   * @param doing statements of PL/pgSQL; {@code found} tells in the condition whether the last one
   *     had a row
   */
  static String waitUntil(String condition, String doing) {
    return """
    do $$
    declare
      enough timestamptz := clock_timestamp() + interval '500 ms';
    begin
      for i in 1..250 loop
        perform pg_stat_clear_snapshot();
        %s;
        exit when %s or clock_timestamp() > enough;
        perform pg_sleep(0.002);
      end loop;
    end $$\
    """
        .formatted(doing, condition);
  }
}
