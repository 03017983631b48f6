package org.failoverdashboard.failover.internal.readiness;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import org.failoverdashboard.common.postgres.Sql;

/**
 * Finds the grants that a denied catalog query needs. The error message is not enough: it can be
 * translated, names only the first object, and omits a function's arguments.
 */
final class MissingGrants {
  static final String INSUFFICIENT_PRIVILEGE = "42501";

  private static final String RELATIONS_CTE =
      """
      with query as (select ?::text as sql),
      relations as (select distinct to_regclass('pg_catalog.' || word[1]) as relation
        from query, regexp_matches(sql, '\\mpg_\\w+', 'g') word)
      """;

  /** Another column of pg_subscription contains passwords. */
  private static final String RELATIONS_SQL =
      RELATIONS_CTE
          + """
          select format('GRANT SELECT%s ON %s TO %I',
            case when relation = 'pg_subscription'::regclass then ' (subdbid, subname, subenabled)' end,
            relation, current_user)
          from relations where not case when relation = 'pg_subscription'::regclass
            then has_column_privilege(relation, 'subenabled', 'select')
            else has_table_privilege(relation, 'select') end order by 1
          """;

  /** The user of a view also needs EXECUTE on the functions that the view calls. */
  private static final String FUNCTIONS_SQL =
      RELATIONS_CTE
          + """
          select format('GRANT EXECUTE ON FUNCTION %s TO %I', oid::regprocedure, current_user)
          from pg_proc where pronamespace = 'pg_catalog'::regnamespace
            and proname in (select word[1]
              from (table query union all select pg_get_viewdef(relation) from relations) texts,
                regexp_matches(sql, '(\\w+)\\(', 'g') word)
            and not has_function_privilege(oid, 'execute') order by 1
          """;

  private MissingGrants() {}

  /**
   * Returns the statements; empty if the failure has another cause, or they cannot be determined.
   */
  static String find(Connection connection, String query, SQLException failure)
      throws SQLException {
    if (!INSUFFICIENT_PRIVILEGE.equals(failure.getSQLState())) {
      return "";
    }
    String withoutLiterals = query.replaceAll("'[^']*'", "");
    List<String> grants = new ArrayList<>();
    try {
      for (String sql : List.of(RELATIONS_SQL, FUNCTIONS_SQL)) {
        grants.addAll(Sql.list(connection, sql, row -> row.getString(1), withoutLiterals));
      }
    } catch (SQLException lookupFailure) {
      if (!INSUFFICIENT_PRIVILEGE.equals(lookupFailure.getSQLState())) {
        throw lookupFailure;
      }
    }
    return String.join("; ", grants);
  }
}
