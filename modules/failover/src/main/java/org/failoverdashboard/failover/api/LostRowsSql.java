package org.failoverdashboard.failover.api;

import java.util.HexFormat;
import java.util.List;
import java.util.StringJoiner;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.failoverdashboard.failover.api.LostRows.Origin;
import org.failoverdashboard.failover.api.LostRows.Row;

/**
 * Builds the SQL script that restores lost rows. It never changes an existing row, and warns about
 * every row that it leaves out. Names and values contain no line break, so none can end a comment.
 */
public final class LostRowsSql {
  private static final Pattern CONTROL_CHARACTER_PATTERN = Pattern.compile("\\p{Cntrl}");

  private final LostRows table;
  private final String name;
  private final String columnList;
  private final String insertPrefix;
  private final StringJoiner lines = new StringJoiner("\n", "", "\n");

  private LostRowsSql(LostRows table) {
    this.table = table;
    name = quoteIdentifier(table.schema()) + "." + quoteIdentifier(table.table());
    columnList = joinFormatted(table.columns(), LostRowsSql::quoteIdentifier);
    insertPrefix = "INSERT INTO %s (%s) OVERRIDING SYSTEM VALUE ".formatted(name, columnList);
  }

  public static String script(LostRows table) {
    return new LostRowsSql(table).buildScript();
  }

  private String buildScript() {
    List<Row> uncertainRows = rowsWithOrigin(Origin.REINSERTED, Origin.UNKNOWN);
    addHeader();
    lines.add("SET client_encoding = 'UTF8';").add("BEGIN;");
    addPrivilegeCheck();
    if (!table.triggers().isEmpty()) {
      lines.add(
          "-- These triggers already ran. The rows that they wrote are in the other tables' files.");
      alterTriggers("DISABLE");
    }
    // The comparison comes first, so that it does not match rows that this script inserts.
    if (!uncertainRows.isEmpty()) {
      addComparison(uncertainRows);
    }
    rowsWithOrigin(Origin.INSERTED)
        .forEach(row -> addRow(insertPrefix + "VALUES (" + values(row) + ")", row));
    if (!uncertainRows.isEmpty()) {
      addMissingRows();
    }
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
        .add("-- Apply this file once. It does not repeat deletes or DDL, or advance sequences.");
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

  /** Compares rows as text, because some types, such as json, have no equality operator. */
  private void addComparison(List<Row> rows) {
    lines
        .add("-- The table may already have these rows, so only missing ones are inserted.")
        .add("-- A row also counts as missing if it was deleted since, or if its key changed.")
        .add(
            "CREATE TEMP TABLE lost_rows ON COMMIT DROP AS SELECT true AS lost_row_is_new,%s FROM %s WITH NO DATA;"
                .formatted(columnList, name));
    for (Row row : rows) {
      addRow(
          "INSERT INTO pg_temp.lost_rows VALUES (%s,%s)"
              .formatted(row.origin() == Origin.REINSERTED, values(row)),
          row);
    }
    String lostRowText = rowExpression("l", table.columns()) + "::text";
    String currentRowText = rowExpression("t", table.columns()) + "::text";
    if (table.key().isEmpty()) {
      lines.add(
          """
          -- Without a key, any row of the table that is not listed here could be another version of one that is.
          UPDATE pg_temp.lost_rows SET lost_row_is_new = true
            WHERE NOT EXISTS (SELECT %3$s FROM ONLY %1$s t EXCEPT ALL SELECT %2$s FROM pg_temp.lost_rows l);
          DELETE FROM pg_temp.lost_rows WHERE ctid IN (SELECT id
            FROM (SELECT ctid, %2$s, row_number() OVER (PARTITION BY %2$s ORDER BY lost_row_is_new) FROM pg_temp.lost_rows l) l (id, content, n)
            JOIN (SELECT %3$s, count(*) FROM ONLY %1$s t GROUP BY 1) t (content, copies) USING (content) WHERE n <= copies);\
          """
              .formatted(name, lostRowText, currentRowText));
    } else {
      String sameKeyQuery =
          "SELECT FROM ONLY %s t WHERE %s = %s"
              .formatted(name, rowExpression("t", table.key()), rowExpression("l", table.key()));
      lines
          .add(
              "DELETE FROM pg_temp.lost_rows l WHERE EXISTS (%s AND %s = %s);"
                  .formatted(sameKeyQuery, currentRowText, lostRowText))
          .add(
              "UPDATE pg_temp.lost_rows l SET lost_row_is_new = NOT EXISTS (%s);"
                  .formatted(sameKeyQuery));
    }
  }

  private void addMissingRows() {
    lines.add(
        """
        %1$sSELECT %2$s FROM pg_temp.lost_rows WHERE lost_row_is_new;
        DELETE FROM pg_temp.lost_rows WHERE lost_row_is_new;
        DO $$ BEGIN IF EXISTS (TABLE pg_temp.lost_rows) THEN
          RAISE WARNING 'The following rows were not restored, because the table may have other versions of them.';
        END IF; END $$;
        SELECT %2$s FROM pg_temp.lost_rows;
        -- To restore those rows too:
        -- %1$sSELECT %2$s FROM pg_temp.lost_rows%3$s;\
        """
            .formatted(insertPrefix, columnList, onConflictClause(table)));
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
    rows.forEach(
        row -> addRow("-- " + insertPrefix + "VALUES (" + values(row) + ")" + conflictClause, row));
  }

  private void addRow(String statement, Row row) {
    lines.add(statement + "; -- xid " + row.xid());
  }

  private List<Row> rowsWithOrigin(Origin... origins) {
    List<Origin> selectedOrigins = List.of(origins);
    return table.rows().stream().filter(row -> selectedOrigins.contains(row.origin())).toList();
  }

  private static String rowExpression(String alias, List<String> columns) {
    return "ROW(" + joinFormatted(columns, column -> alias + "." + quoteIdentifier(column)) + ")";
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
