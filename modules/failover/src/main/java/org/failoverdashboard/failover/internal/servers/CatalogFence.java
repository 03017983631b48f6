package org.failoverdashboard.failover.internal.servers;

import static org.failoverdashboard.failover.internal.servers.NodeSql.execute;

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
final class CatalogFence {
  /** Selects command-line settings that bypass the fence and override {@code ALTER SYSTEM}. */
  static final String STARTED_OPEN =
      "select name from (%s) started where setting in ('off', 'local')"
          .formatted(ServerSettingsSql.OF_COMMAND_LINE);

  /**
   * Selects statement timeouts, which would let a waiting {@code COMMIT PREPARED} return
   * successfully (PostgreSQL's syncrep.c, {@code SyncRepWaitForLSN}).
   */
  static final String TIMEOUTS =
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
  private static final String CHANGES =
      """
      select null, 'ALTER ' || owner || ' RESET ' || name from (%s) own where off
      union all select null, 'ALTER ROLE ALL SET ' || name || ' = on' from (%s) started
      union all select datname, remedy from (%s) subscriptions
      union all select null, remedy from (%s) timeouts
      """
          .formatted(
              ServerSettingsSql.OF_OWNERS,
              STARTED_OPEN,
              FencingStandbyNames.EVERY_SUBSCRIPTION,
              TIMEOUTS);

  /**
   * @param database in which it has to be made; null for any
   */
  private record Change(@Nullable String database, String statement) {
    String words() {
      return database == null ? statement : statement + " in database " + database;
    }
  }

  private final NodeSql sql;

  CatalogFence(NodeSql sql) {
    this.sql = sql;
  }

  /**
   * Resets bypassing settings and disables subscriptions on a fenced server. The result lists the
   * statements that failed.
   *
   * @param ended the number of sessions already terminated
   */
  PermanentFenceResult complete(Node node, int ended) throws NodeOperationException {
    List<String> closed = new ArrayList<>();
    List<String> open = new ArrayList<>();
    for (Change change : sql.on(node, CatalogFence::changes)) {
      (changed(node, change) ? closed : open).add(change.words());
    }
    return new PermanentFenceResult(
        closed.isEmpty() ? ended : ended + sql.on(node, ConfigurationFence::endSessions),
        List.copyOf(closed),
        List.copyOf(open));
  }

  private static List<Change> changes(Connection connection) throws SQLException {
    List<Change> changes = new ArrayList<>();
    try (Statement statement = connection.createStatement();
        ResultSet row = statement.executeQuery(CHANGES)) {
      while (row.next()) {
        changes.add(new Change(row.getString(1), row.getString(2)));
      }
    }
    return changes;
  }

  private boolean changed(Node node, Change change) {
    NodeConnections.Work<Boolean> work = connection -> changed(connection, change.statement());
    String database = change.database();
    try {
      return database == null ? sql.on(node, work) : sql.in(database, node, work);
    } catch (NodeOperationException notThere) {
      return false;
    }
  }

  /**
   * Rechecks the fence first: the node may have become the primary while this instance was
   * suspended.
   */
  private static boolean changed(Connection connection, String change) throws SQLException {
    String names = ConfigurationFence.settings(connection).names();
    if (names == null || !FencingStandbyNames.isFencingValue(names)) {
      return false;
    }
    try {
      Transactions.run(
          connection,
          _ -> {
            execute(connection, "set transaction read write");
            execute(connection, "set local synchronous_commit = local");
            execute(connection, change);
          });
      return true;
    } catch (SQLException refused) {
      return false;
    }
  }
}
