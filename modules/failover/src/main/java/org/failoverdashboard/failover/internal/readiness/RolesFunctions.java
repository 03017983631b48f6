package org.failoverdashboard.failover.internal.readiness;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.Optional;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.regions.api.postgres.NodeSetupScript;
import org.failoverdashboard.regions.api.postgres.PrivilegeQueries;

/** Runs the functions of roles.sql, which a superuser need not have installed. */
final class RolesFunctions {
  private RolesFunctions() {}

  /** Returns the SQL with which this session can run the function; empty if it cannot. */
  static Optional<String> callOrBody(Connection connection, String function) throws SQLException {
    return Sql.one(
        connection,
        "select current_setting('is_superuser')::bool, " + PrivilegeQueries.canCall(function),
        row -> {
          if (row.getBoolean(1)) {
            return Optional.of(NodeSetupScript.ROLES_SQL.split("\\$" + function + "\\$", -1)[1]);
          }
          return row.getBoolean(2)
              ? Optional.of("select failover_act." + function + "()")
              : Optional.empty();
        });
  }
}
