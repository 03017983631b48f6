package org.failoverdashboard.web.table;

import java.util.ArrayList;
import java.util.List;

/**
 * The rows of a text with separated values (RFC 4180, with any separator).
 *
 * @param line the first line of the row in the text, from 1 on
 * @param open a quote in it is never closed, and has taken in all rows below
 */
record CsvRow(int line, List<String> cells, boolean open) {
  CsvRow {
    cells = List.copyOf(cells);
  }

  boolean isEmpty() {
    return cells.stream().allMatch(String::isEmpty);
  }

  String cell(int column) {
    return column < cells.size() ? cells.get(column) : "";
  }

  /** Whether something stands behind that many cells. */
  boolean isWiderThan(int width) {
    return cells.size() > width
        && cells.subList(width, cells.size()).stream().anyMatch(cell -> !cell.isEmpty());
  }

  /** Cells lose the blanks around them; what stands in quotes may hold separators and lines. */
  static List<CsvRow> parse(String text, char separator) {
    List<CsvRow> rows = new ArrayList<>();
    List<String> cells = new ArrayList<>();
    StringBuilder cell = new StringBuilder();
    boolean inQuotes = false;
    int lineNumber = 1;
    int startLine = 1;
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (c == '\n') {
        lineNumber++;
      }
      if (inQuotes) {
        boolean escapedQuote = c == '"' && i + 1 < text.length() && text.charAt(i + 1) == '"';
        if (c == '"' && !escapedQuote) {
          inQuotes = false;
        } else {
          cell.append(c);
          i += escapedQuote ? 1 : 0;
        }
      } else if (c == '"' && cell.toString().isBlank()) {
        inQuotes = true;
      } else if (c == separator) {
        cells.add(takeStrippedCell(cell));
      } else if (c == '\n') {
        cells.add(takeStrippedCell(cell));
        rows.add(new CsvRow(startLine, cells, false));
        cells = new ArrayList<>();
        startLine = lineNumber;
      } else {
        cell.append(c);
      }
    }
    cells.add(takeStrippedCell(cell));
    rows.add(new CsvRow(startLine, cells, inQuotes));
    return rows;
  }

  /** Also of what no eye sees and {@link String#strip} leaves, such as no-break spaces. */
  private static String takeStrippedCell(StringBuilder cell) {
    String text = cell.toString().replaceAll("^[\\p{Z}\\p{C}]+|[\\p{Z}\\p{C}]+$", "");
    cell.setLength(0);
    return text;
  }
}
