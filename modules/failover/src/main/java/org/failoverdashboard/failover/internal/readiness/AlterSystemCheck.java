package org.failoverdashboard.failover.internal.readiness;

import static org.failoverdashboard.common.postgres.Sql.execute;
import static org.failoverdashboard.failover.internal.servers.NodeSql.text;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import org.failoverdashboard.common.postgres.AlterSystem;
import org.failoverdashboard.common.postgres.FileSettingsSql;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.core.api.Condition.Input;
import org.failoverdashboard.core.readiness.ServerInspection;
import org.failoverdashboard.core.readiness.ServerInspection.Fact;
import org.failoverdashboard.core.readiness.ServerInspection.Kind;
import org.failoverdashboard.monitoring.api.sql.NodeConnections;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.failoverdashboard.regions.api.postgres.PrivilegeQueries;
import org.jspecify.annotations.Nullable;

/**
 * Tests whether {@code ALTER SYSTEM} works on a server. The privilege is not enough: the file is
 * replaced by a rename, so it must be writable and not a separate mount (PostgreSQL's guc.c, {@code
 * AlterSystemSetConfigFile}). The test rewrites one setting unchanged and reloads nothing.
 */
final class AlterSystemCheck {
  /** A test can collide with that of another instance, so one failure is not reported. */
  private static final int REPORTED_FAILURES = 2;

  /**
   * Tests that run at the same time see each other, and a failed test makes a cluster not ready.
   */
  private static final int COLLISION_RETRIES = 4;

  /** From 10 to 100 ms. It differs between sessions, so that they do not collide again. */
  private static final String RETRY_DELAY_NANOS_SQL =
      "select (1 + pg_backend_pid() % 10) * 10000000";

  private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(3);

  /**
   * Reads a setting that only a failover changes, to rewrite it. Returns no row while an earlier
   * test is running: on a hung disk, retries would use up all connections.
   */
  private static final String NO_OP_STATEMENT_SQL =
      """
      select (select setting from pg_file_settings
         where name = 'primary_slot_name' and sourcefile like '%/postgresql.auto.conf'
         order by seqno desc limit 1)
      where not exists (select from pg_stat_activity where pid <> pg_backend_pid()
          and usename = session_user and application_name = 'failover-dashboard' and state = 'active'
          and query ~* 'alter system')
        and not exists (select from pg_file_settings where {unread})
      """
          .replace("{unread}", FileSettingsSql.PARSE_ERROR_CONDITION);

  /** One timeout may be a busy host. A statement that still runs at the next test is hung. */
  private static final String HUNG_SESSION_SQL =
      """
      select exists (select from pg_stat_activity
        where usename = session_user and application_name = 'failover-dashboard' and state = 'active'
          and query ~* '^alter system' and query_start < now() - interval '2 seconds')
      """;

  /**
   * @param run of the server that was tried: files may be mounted otherwise after a restart
   */
  private record Tried(String run, List<Fact> found, long nanos) {}

  private record Failures(int count, String reason) {}

  private final Map<NodeId, Failures> failures = new ConcurrentHashMap<>();
  private final NodeConnections connections;
  private final Time time;
  private final Map<NodeId, Tried> lastAttempts = new ConcurrentHashMap<>();

  AlterSystemCheck(NodeConnections connections, Time time) {
    this.connections = connections;
    this.time = time;
  }

  /** What the last trial there found. */
  List<Fact> lastResult(Node node) {
    Tried lastAttempt = lastAttempts.get(node.id());
    List<Fact> found = lastAttempt == null ? List.of() : lastAttempt.found();
    Failures failed = failures.get(node.id());
    return found.isEmpty() && failed != null && failed.count() >= REPORTED_FAILURES
        ? List.of(Fact.failedQuery(Input.ALTER_SYSTEM_TEST, failed.reason()))
        : found;
  }

  /**
   * Runs the test unless the last result is younger than {@code maxAge}. Returns whether the result
   * changed.
   */
  boolean runIfDue(ServerInspection server, Duration maxAge) {
    Node node = server.node();
    List<Fact> previousFacts = lastResult(node);
    if (!isDue(server, maxAge)) {
      return false;
    }
    try {
      List<Fact> facts =
          connections.withNewConnection(node, QUERY_TIMEOUT, AlterSystemCheck::testAlterSystem);
      lastAttempts.put(node.id(), new Tried(serverStartTime(server), facts, time.nanoTime()));
      failures.remove(node.id());
    } catch (SQLException failure) {
      failures.merge(
          node.id(),
          new Failures(1, Sql.errorSummary(failure)),
          (earlier, last) -> new Failures(earlier.count() + 1, last.reason()));
    }
    return !lastResult(node).equals(previousFacts);
  }

  private boolean isDue(ServerInspection server, Duration maxAge) {
    boolean privilegeGranted =
        ReadinessQueries.isGranted(server.privileges(), PrivilegeQueries.READ_SETTINGS_FILES)
            && ReadinessQueries.isGranted(server.privileges(), PrivilegeQueries.SET_SLOT_NAME);
    Tried lastAttempt = lastAttempts.get(server.node().id());
    if (!privilegeGranted || lastAttempt == null) {
      return privilegeGranted;
    }
    return !lastAttempt.run().equals(serverStartTime(server))
        || time.nanoTime() - lastAttempt.nanos() > maxAge.toNanos();
  }

  private static String serverStartTime(ServerInspection server) {
    return server.all(Kind.DATABASE).map(Fact::value).findFirst().orElse("");
  }

  private static List<Fact> testAlterSystem(Connection connection) throws SQLException {
    String statement = noOpStatement(connection);
    for (int i = 0; statement == null && i < COLLISION_RETRIES; i++) {
      LockSupport.parkNanos(Long.parseLong(text(connection, RETRY_DELAY_NANOS_SQL)));
      statement = noOpStatement(connection);
    }
    if (statement == null) {
      if (text(connection, HUNG_SESSION_SQL).equals("t")) {
        return List.of(
            new Fact(Kind.UNWRITTEN_SETTING, "the statement hangs; check the disk", "", ""));
      }
      throw new SQLException(
          "the configuration files cannot be read, or an earlier ALTER SYSTEM is still running");
    }
    try {
      execute(connection, statement);
      return List.of();
    } catch (SQLException failure) {
      if (isInterrupted(failure)) {
        throw failure;
      }
      String message = String.valueOf(failure.getMessage()).lines().findFirst().orElse("");
      return List.of(new Fact(Kind.UNWRITTEN_SETTING, message, "", ""));
    }
  }

  private static @Nullable String noOpStatement(Connection connection) throws SQLException {
    return Sql.first(
        connection,
        NO_OP_STATEMENT_SQL,
        row -> AlterSystem.statement("primary_slot_name", row.getString(1)));
  }

  /** Connection exceptions and operator interventions: these say nothing about the file. */
  static boolean isInterrupted(SQLException failure) {
    String sqlState = String.valueOf(failure.getSQLState());
    return sqlState.startsWith("08") || sqlState.startsWith("57");
  }
}
