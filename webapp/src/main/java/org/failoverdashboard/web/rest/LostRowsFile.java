package org.failoverdashboard.web.rest;

import java.io.IOException;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.failoverdashboard.failover.api.LostRows;

/** Names a download of lost rows, and formats it as CSV. */
final class LostRowsFile {
  private static final Pattern NUMBER = Pattern.compile("-?\\d+(\\.\\d+)?");

  private LostRowsFile() {}

  /** As in PostgreSQL's CSV format, NULL is an empty cell and an empty string is quoted. */
  static void csv(LostRows table, Appendable out) throws IOException {
    out.append("lost_xid,lost_operation,").append(join(table.columns(), Csv::cell)).append("\r\n");
    for (LostRows.Row row : table.rows()) {
      out.append(row.xid() + "," + operation(row.origin()));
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

  private static String operation(LostRows.Origin origin) {
    return switch (origin) {
      case INSERTED, REINSERTED -> "insert";
      case UPDATED, MOVED -> "update";
      case UNKNOWN -> "unknown";
    };
  }

  /** CSV has no comments, so the name must say when rows are missing. */
  static String name(LostRows table, String extension) {
    return (table.lossExcluded() ? "unacknowledged-" : "lost-")
        + table.table().replaceAll("\\W", "_")
        + (table.complete() ? "." : "-incomplete.")
        + extension;
  }

  private static String join(List<String> names, UnaryOperator<String> format) {
    return names.stream().map(format).collect(Collectors.joining(","));
  }
}
