package org.failoverdashboard.web.rest;

import java.io.IOException;
import java.util.HexFormat;
import java.util.List;
import java.util.StringJoiner;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.failoverdashboard.failover.api.LostRows;

/** Formats lost rows for download. */
final class LostRowsFile {
  private static final Pattern NUMBER = Pattern.compile("-?\\d+(\\.\\d+)?");
  private static final Pattern CONTROL = Pattern.compile("\\p{Cntrl}");

  private LostRowsFile() {}

  /** As in PostgreSQL's CSV format, NULL is an empty cell and an empty string is quoted. */
  static void csv(LostRows table, Appendable out) throws IOException {
    out.append("lost_xid,lost_operation,").append(join(table.columns(), Csv::cell)).append("\r\n");
    for (LostRows.Row row : table.rows()) {
      out.append(row.xid() + (row.updated() ? ",update" : ",insert"));
      for (String value : row.values()) {
        out.append(',').append(value == null ? "" : cell(value));
      }
      out.append("\r\n");
    }
  }

  private static String cell(String value) {
    if (value.isEmpty()) {
      return "\"\"";
    }
    return NUMBER.matcher(value).matches() ? value : Csv.cell(value);
  }

  /** Every statement is one line, so that no name or value can end a comment. */
  static void sql(LostRows table, Appendable out) throws IOException {
    out.append(
            "-- Rows that a failover lost in the database " + identifier(table.database()) + ".\n")
        .append("-- Review them first: the new primary may have reused their keys.\n")
        .append("-- Updated rows are commented out, because they could overwrite newer data.\n")
        .append("SET client_encoding = 'UTF8';\nBEGIN;\n");
    String insert =
        "INSERT INTO %s.%s (%s) OVERRIDING SYSTEM VALUE VALUES "
            .formatted(
                identifier(table.schema()),
                identifier(table.table()),
                join(table.columns(), LostRowsFile::identifier));
    String onConflict = onConflict(table);
    for (LostRows.Row row : table.rows()) {
      StringJoiner values = new StringJoiner(",", "(", ")");
      for (String value : row.values()) {
        values.add(value == null ? "NULL" : literal(value));
      }
      out.append(row.updated() ? "-- " + insert + values + onConflict : insert + values)
          .append("; -- xid " + row.xid() + "\n");
    }
    out.append("COMMIT;\n");
  }

  private static String onConflict(LostRows table) {
    List<String> others =
        table.columns().stream().filter(column -> !table.key().contains(column)).toList();
    return table.key().isEmpty() || others.isEmpty()
        ? ""
        : " ON CONFLICT (%s) DO UPDATE SET %s"
            .formatted(
                join(table.key(), LostRowsFile::identifier),
                join(others, column -> identifier(column) + " = excluded." + identifier(column)));
  }

  private static String literal(String value) {
    String quoted = "'" + value.replace("'", "''") + "'";
    String escaped = escape(quoted, "\\u");
    return escaped.equals(quoted) ? quoted : "E" + escaped;
  }

  private static String identifier(String name) {
    String quoted = '"' + name.replace("\"", "\"\"") + '"';
    return CONTROL.matcher(name).find() ? "U&" + escape(quoted, "\\") : quoted;
  }

  private static String escape(String text, String prefix) {
    return CONTROL
        .matcher(text.replace("\\", "\\\\"))
        .replaceAll(match ->
            Matcher.quoteReplacement(prefix + HexFormat.of().toHexDigits(match.group().charAt(0))));
  }

  private static String join(List<String> names, UnaryOperator<String> format) {
    return names.stream().map(format).collect(Collectors.joining(","));
  }
}
