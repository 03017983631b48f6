package org.failoverdashboard.failover.api;

import java.util.HexFormat;
import java.util.List;
import java.util.StringJoiner;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.failoverdashboard.common.secrets.Sha256;
import org.failoverdashboard.common.text.Resources;
import org.failoverdashboard.failover.api.LostRows.Origin;
import org.failoverdashboard.failover.api.LostRows.Row;

/**
 * Builds the SQL script that restores lost rows. It never changes an existing row, and sets aside
 * every row that conflicts. Names and values contain no line break, so none can end a comment.
 */
public final class LostRowsSql {
  private static final Pattern CONTROL_CHARACTER_PATTERN = Pattern.compile("\\p{Cntrl}");

  private static final String RESTORE_SQL =
      Resources.text(LostRowsSql.class, "restore-rows.sql").strip();

  private final LostRows table;
  private final String name;
  private final String columnList;
  private final StringJoiner lines = new StringJoiner("\n", "", "\n");

  private LostRowsSql(LostRows table) {
    this.table = table;
    name = quoteIdentifier(table.schema()) + "." + quoteIdentifier(table.table());
    columnList = joinFormatted(table.columns(), LostRowsSql::quoteIdentifier);
  }

  public static String script(LostRows table) {
    return new LostRowsSql(table).buildScript();
  }

  private String buildScript() {
    addHeader();
    lines.add("SET client_encoding = 'UTF8';").add("BEGIN;");
    // Applications would queue behind a lock that the script waits for.
    lines.add("SET LOCAL lock_timeout = '5s';");
    addPrivilegeCheck();
    addLostTables();
    addLostRows();
    if (!table.triggers().isEmpty()) {
      lines.add(
          "-- These triggers already ran. The rows that they wrote are in the other tables' files.");
      alterTriggers("DISABLE");
    }
    lines.add(RESTORE_SQL);
    addUpdates(
        rowsWithOrigin(Origin.UPDATED),
        "Updated rows",
        "They could overwrite newer data. If the key changed or there is none, delete the old version first.");
    addUpdates(
        rowsWithOrigin(Origin.MOVED),
        "Rows that may have moved between partitions",
        "Delete the old version from its partition first.");
    if (!table.triggers().isEmpty()) {
      lines.add("SET CONSTRAINTS ALL IMMEDIATE;"); // ALTER TABLE fails while checks are pending.
      alterTriggers("ENABLE");
    }
    return lines.add("COMMIT;").toString();
  }

  private void addHeader() {
    int rowCount = table.rows().size();
    lines.add(
        "-- %s transactions wrote %s%d %s to %s in the database %s.%s"
            .formatted(
                table.lossExcluded() ? "Unacknowledged" : "Lost",
                table.complete() ? "" : "at least ",
                rowCount,
                rowCount == 1 ? "row" : "rows",
                name,
                quoteIdentifier(table.database()),
                table.complete() ? "" : " This file may be incomplete."));
    table.warnings().forEach(warning -> lines.add("-- " + warning));
    lines
        .add("-- Review the rows first: clients may have repeated them, or reused their keys.")
        .add(
            "-- Rows that conflict are set aside in a new table. Deletes and DDL are not repeated.");
  }

  /** SET ROLE would not help, because the owner's functions could reset it. */
  private void addPrivilegeCheck() {
    lines.add(
        """
        SET LOCAL failover.target = %s;
        DO $$ DECLARE path pg_catalog.text := pg_catalog.current_setting('search_path'); BEGIN
          SET LOCAL search_path = pg_catalog;
          IF current_setting('failover.trust_owner', true) IS DISTINCT FROM 'on' AND EXISTS (SELECT FROM pg_class
              WHERE oid = current_setting('failover.target')::regclass AND NOT pg_has_role(relowner, session_user, 'member')) THEN
            RAISE 'Nothing was restored, because the constraints and indexes of the table would run its owner''s code with your privileges.'
              USING HINT = 'Log in as the owner. If you trust that role, set PGOPTIONS=--failover.trust_owner=on instead.';
          END IF;
          PERFORM set_config('search_path', path, true);
        END $$;\
        """
            .formatted(quoteLiteral(name)));
  }

  private void alterTriggers(String action) {
    lines.add(
        "ALTER TABLE %s %s;"
            .formatted(
                name,
                joinFormatted(
                    table.triggers(), trigger -> action + " TRIGGER " + quoteIdentifier(trigger))));
  }

  /** Lists the database's tables with lost rows, each with the table for its conflicts. */
  private void addLostTables() {
    lines.add(
        """
        CREATE TEMP TABLE lost_tables ON COMMIT DROP AS
          SELECT c.oid AS id, c.oid || ARRAY(SELECT relid::oid FROM pg_catalog.pg_partition_ancestors(c.oid)) AS ancestry,
                 pg_catalog.format('%%I.%%I', nspname, side_name::name) AS side_table
          FROM pg_catalog.pg_class c JOIN pg_catalog.pg_namespace n ON n.oid = relnamespace
            JOIN (VALUES %s) v (schema_name, table_name, side_name) ON nspname = schema_name AND relname = table_name;\
        """
            .formatted(
                table.reportTables().stream()
                    .map(this::describe)
                    .collect(Collectors.joining(","))));
  }

  /** The digest comes first, because PostgreSQL truncates a long name. */
  private String describe(LostRows.TableName other) {
    String digest = HexFormat.of().formatHex(Sha256.of(table.reportId() + other.name()), 0, 4);
    return "(%s)"
        .formatted(
            joinFormatted(
                List.of(other.schema(), other.name(), "lost_" + digest + "_" + other.name()),
                LostRowsSql::quoteLiteral));
  }

  private void addLostRows() {
    lines.add(
        "CREATE TEMP TABLE lost_rows ON COMMIT DROP AS SELECT 0::bigint AS lost_xid,''::text AS lost_origin,''::text AS lost_reason,%s FROM %s WITH NO DATA;"
            .formatted(columnList, name));
    for (Row row : rowsWithOrigin(Origin.INSERTED, Origin.REINSERTED, Origin.UNKNOWN)) {
      lines.add(
          "INSERT INTO pg_temp.lost_rows VALUES (%d,'%s',NULL,%s);"
              .formatted(row.xid(), row.origin(), values(row)));
    }
  }

  private void addUpdates(List<Row> rows, String description, String advice) {
    if (rows.isEmpty()) {
      return;
    }
    lines
        .add(
            "DO $$ BEGIN RAISE WARNING '%s are commented out in this file: %d'; END $$;"
                .formatted(description, rows.size()))
        .add("-- " + advice);
    String conflictClause = onConflictClause(table);
    for (Row row : rows) {
      lines.add(
          "-- INSERT INTO %s (%s) OVERRIDING SYSTEM VALUE VALUES (%s)%s; -- xid %d"
              .formatted(name, columnList, values(row), conflictClause, row.xid()));
    }
  }

  private List<Row> rowsWithOrigin(Origin... origins) {
    List<Origin> selectedOrigins = List.of(origins);
    return table.rows().stream().filter(row -> selectedOrigins.contains(row.origin())).toList();
  }

  private static String values(Row row) {
    StringJoiner values = new StringJoiner(",");
    for (String value : row.values()) {
      values.add(value == null ? "NULL" : quoteLiteral(value));
    }
    return values.toString();
  }

  private static String onConflictClause(LostRows table) {
    List<String> nonKeyColumns =
        table.columns().stream().filter(column -> !table.key().contains(column)).toList();
    return table.key().isEmpty() || nonKeyColumns.isEmpty()
        ? ""
        : " ON CONFLICT (%s) DO UPDATE SET %s"
            .formatted(
                joinFormatted(table.key(), LostRowsSql::quoteIdentifier),
                joinFormatted(
                    nonKeyColumns,
                    column -> quoteIdentifier(column) + " = excluded." + quoteIdentifier(column)));
  }

  private static String quoteLiteral(String value) {
    String quoted = "'" + value.replace("'", "''") + "'";
    String escaped = escape(quoted, "\\u");
    return escaped.equals(quoted) ? quoted : "E" + escaped;
  }

  private static String quoteIdentifier(String name) {
    String quoted = '"' + name.replace("\"", "\"\"") + '"';
    return CONTROL_CHARACTER_PATTERN.matcher(name).find() ? "U&" + escape(quoted, "\\") : quoted;
  }

  private static String escape(String text, String prefix) {
    return CONTROL_CHARACTER_PATTERN
        .matcher(text.replace("\\", "\\\\"))
        .replaceAll(match ->
            Matcher.quoteReplacement(prefix + HexFormat.of().toHexDigits(match.group().charAt(0))));
  }

  private static String joinFormatted(List<String> names, UnaryOperator<String> format) {
    return names.stream().map(format).collect(Collectors.joining(","));
  }
}
