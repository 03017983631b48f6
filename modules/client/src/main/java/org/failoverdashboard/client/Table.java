package org.failoverdashboard.client;

import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import java.util.stream.Stream;

/** Aligns text in columns, with one line per row and a dash for an empty cell. */
public final class Table {
  private final List<List<String>> rows = new ArrayList<>();

  public Table(String... firstRow) {
    add(firstRow);
  }

  public void add(String... cells) {
    rows.add(
        Stream.of(cells)
            .map(cell ->
                cell.isBlank() ? "-" : Terminal.escape(cell.replace('\n', ' ').replace('\t', ' ')))
            .toList());
  }

  /** Returns the table, or the message if it has only a header. */
  public String orElse(String message) {
    return rows.size() == 1 ? message : toString();
  }

  @Override
  public String toString() {
    int[] columnWidths = new int[rows.getFirst().size()];
    for (List<String> row : rows) {
      for (int i = 0; i < columnWidths.length; i++) {
        columnWidths[i] = Math.max(columnWidths[i], row.get(i).length());
      }
    }
    StringJoiner lines = new StringJoiner("\n");
    for (List<String> row : rows) {
      StringBuilder line = new StringBuilder();
      for (int i = 0; i < columnWidths.length; i++) {
        line.append(row.get(i)).repeat(' ', columnWidths[i] - row.get(i).length() + 2);
      }
      lines.add(line.toString().stripTrailing());
    }
    return lines.toString();
  }
}
