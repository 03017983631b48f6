package org.failoverdashboard.failover.internal.servers;

import static org.failoverdashboard.common.postgres.Sql.execute;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import org.failoverdashboard.common.postgres.Transactions;
import org.failoverdashboard.core.domain.FencingStandbyNames;
import org.failoverdashboard.core.plan.NodeOperationException;
import org.failoverdashboard.core.plan.NodeOperations.PermanentFenceResult;
import org.failoverdashboard.monitoring.api.sql.NodeConnections;
import org.failoverdashboard.monitoring.api.sql.ServerSettingsSql;
import org.failoverdashboard.regions.api.inventory.Node;
import org.jspecify.annotations.Nullable;

/**
 * Removes the role, database and subscription settings that bypass the {@link ConfigurationFence}
 * of a replaced primary. Only a rejoin reverts these catalog changes.
 */
record CatalogFence(NodeSql sql) {
  /** Selects command-line settings that bypass the fence and override {@code ALTER SYSTEM}. */
  static final String BYPASSING_AT_START_SQL =
      "select name from (%s) started where setting in ('off', 'local')"
          .formatted(ServerSettingsSql.COMMAND_LINE_SETTINGS_SQL);

  /**
   * Selects statement timeouts, which would let a waiting {@code COMMIT PREPARED} return
   * successfully (PostgreSQL's syncrep.c, {@code SyncRepWaitForLSN}).
   */
  static final String TIMEOUTS_SQL =
      """
      select format('ALTER %s SET statement_timeout = 0 /* was %s */',
               case when setrole = 0 and setdatabase <> 0 then 'DATABASE ' || quote_ident(datname)
                 else 'ROLE ' || coalesce(quote_ident(rolname), 'ALL')
                   || coalesce(' IN DATABASE ' || quote_ident(datname), '') end,
               own) as remedy
      from pg_db_role_setting cross join unnest(setconfig) own
        left join pg_roles on pg_roles.oid = setrole
        left join pg_database on pg_database.oid = setdatabase
      where exists (select from pg_prepared_xacts)
        and own ~ '^statement_timeout=[^0]'\
      """;

  /** Selects the statements that complete the fence. */
  private static final String CATALOG_CHANGES_SQL =
      """
      select null, 'ALTER ' || owner || ' RESET ' || name from (%s) own where off
      union all select null, 'ALTER ROLE ALL SET ' || name || ' = on' from (%s) started
      union all select datname, remedy from (%s) subscriptions
      union all select null, remedy from (%s) timeouts
      """
          .formatted(
              ServerSettingsSql.OWNER_SETTINGS_SQL,
              BYPASSING_AT_START_SQL,
              FencingStandbyNames.ALL_SUBSCRIPTIONS_SQL,
              TIMEOUTS_SQL);

  /**
   * @param database in which it has to be made; null for any
   */
  private record Change(@Nullable String database, String statement) {
    String describe() {
      return database == null ? statement : statement + " in database " + database;
    }
  }

  /**
   * Resets bypassing settings and disables subscriptions on a fenced server. The result lists the
   * statements that failed.
   *
   * @param terminatedSessions the number of sessions already terminated
   */
  PermanentFenceResult complete(Node node, int terminatedSessions) throws NodeOperationException {
    List<String> appliedChanges = new ArrayList<>();
    List<String> failedChanges = new ArrayList<>();
    for (Change change : sql.run(node, CatalogFence::readChanges)) {
      (tryApply(node, change) ? appliedChanges : failedChanges).add(change.describe());
    }
    return new PermanentFenceResult(
        appliedChanges.isEmpty()
            ? terminatedSessions
            : terminatedSessions + sql.run(node, ConfigurationFence::terminateSessions),
        List.copyOf(appliedChanges),
        List.copyOf(failedChanges));
  }

  private static List<Change> readChanges(Connection connection) throws SQLException {
    List<Change> changes = new ArrayList<>();
    try (Statement statement = connection.createStatement();
        ResultSet row = statement.executeQuery(CATALOG_CHANGES_SQL)) {
      while (row.next()) {
        changes.add(new Change(row.getString(1), row.getString(2)));
      }
    }
    return changes;
  }

  private boolean tryApply(Node node, Change change) {
    NodeConnections.Work<Boolean> work = connection -> tryApply(connection, change.statement());
    String database = change.database();
    try {
      return database == null ? sql.run(node, work) : sql.runInDatabase(database, node, work);
    } catch (NodeOperationException failure) {
      return false;
    }
  }

  /**
   * Rechecks the fence first: the node may have become the primary while this instance was
   * suspended.
   */
  private static boolean tryApply(Connection connection, String sql) throws SQLException {
    String standbyNames = ConfigurationFence.readSettings(connection).names();
    if (standbyNames == null || !FencingStandbyNames.isFencingValue(standbyNames)) {
      return false;
    }
    try {
      Transactions.run(
          connection,
          _ -> {
            execute(connection, "set transaction read write");
            execute(connection, "set local synchronous_commit = local");
            execute(connection, sql);
          });
      return true;
    } catch (SQLException failure) {
      return false;
    }
  }
}
