package org.failoverdashboard.web.rest;

import java.io.IOException;
import java.util.regex.Pattern;
import org.failoverdashboard.failover.api.LostRows;

/** Names a download of lost rows, and formats it as CSV. */
final class LostRowsFile {
  private static final Pattern NUMBER_PATTERN = Pattern.compile("-?\\d+(\\.\\d+)?");

  private LostRowsFile() {}

  /** As in PostgreSQL's CSV format, NULL is an empty cell and an empty string is quoted. */
  static void writeCsv(LostRows table, Appendable out) throws IOException {
    out.append("lost_xid,lost_operation,")
        .append(Csv.cells(table.columns().toArray(String[]::new)))
        .append("\r\n");
    for (LostRows.Row row : table.rows()) {
      out.append(row.xid() + "," + operationName(row.origin()));
      for (String value : row.values()) {
        out.append(',').append(value == null ? "" : formatCell(value));
      }
      out.append("\r\n");
    }
  }

  private static String formatCell(String value) {
    return NUMBER_PATTERN.matcher(value).matches() ? value : Csv.cells(value);
  }

  private static String operationName(LostRows.Origin origin) {
    return switch (origin) {
      case INSERTED, REINSERTED -> "insert";
      case UPDATED, MOVED -> "update";
      case UNKNOWN -> "unknown";
    };
  }

  /** CSV has no comments, so the name must say when rows are missing. */
  static String fileName(LostRows table, String extension) {
    return (table.lossExcluded() ? "unacknowledged-" : "lost-")
        + table.table().replaceAll("\\W", "_")
        + (table.complete() ? "." : "-incomplete.")
        + extension;
  }
}
