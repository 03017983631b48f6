package org.failoverdashboard.launcher.backup;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.failoverdashboard.common.postgres.Sql;

/** Reads the tables, columns and partitions of a control database from its system catalog. */
record SchemaCatalog(Connection connection) {
  /** Excluded because a restore recreates it. */
  private static final String MIGRATIONS_TABLE = "flyway_schema_history";

  /** Returns the tables in foreign key order, without their partitions. */
  List<String> tables() throws SQLException {
    Set<String> left =
        new TreeSet<>(
            queryStrings(
                """
                select relname from pg_class
                 where relnamespace = 'public'::regnamespace and relkind in ('r', 'p')
                   and not relispartition and relname <> ?\
                """,
                MIGRATIONS_TABLE));
    Map<String, List<String>> references = new LinkedHashMap<>();
    for (String table : left) {
      references.put(table, referencedTables(table));
    }
    List<String> orderedTables = new ArrayList<>();
    while (!left.isEmpty()) {
      String nextTable =
          left.stream()
              .filter(table ->
                  references.getOrDefault(table, List.of()).stream().noneMatch(left::contains))
              .findFirst()
              .orElseThrow(() -> new SQLException("tables refer to each other: " + left));
      orderedTables.add(nextTable);
      left.remove(nextTable);
    }
    return orderedTables;
  }

  /** Ignores deferred constraints, which do not affect the load order. */
  private List<String> referencedTables(String table) throws SQLException {
    return queryStrings(
        """
        select confrelid::regclass::text from pg_constraint
         where contype = 'f' and not condeferred and conrelid = ?::regclass and confrelid <> conrelid\
        """,
        table);
  }

  /** Returns the non-generated columns in order. */
  List<String> columns(String table) throws SQLException {
    return queryStrings(
        """
        select attname from pg_attribute
         where attrelid = ?::regclass and attnum > 0 and not attisdropped and attgenerated = ''
         order by attnum\
        """,
        table);
  }

  List<String> partitions(String table) throws SQLException {
    return queryStrings(
        "select inhrelid::regclass::text from pg_inherits where inhparent = ?::regclass order by 1",
        table);
  }

  /** Returns the identity columns. */
  List<String> identityColumns(String table) throws SQLException {
    return queryStrings(
        """
        select attname from pg_attribute
         where attrelid = ?::regclass and attnum > 0 and not attisdropped and attidentity <> ''\
        """,
        table);
  }

  String schemaVersion() throws SQLException {
    return queryStrings(
            """
            select version from flyway_schema_history
             where success and version is not null order by installed_rank desc limit 1\
            """)
        .getFirst();
  }

  private List<String> queryStrings(String sql, Object... parameters) throws SQLException {
    return Sql.list(connection, sql, row -> row.getString(1), parameters);
  }
}
