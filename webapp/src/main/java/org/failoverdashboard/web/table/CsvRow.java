package org.failoverdashboard.web.table;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * The rows of a text with separated values (RFC 4180, with any separator).
 *
 * @param line the first line of the row in the text, from 1 on
 * @param sources the cells with their quotes, but without the whitespace around them
 * @param open a quote in it is never closed, and has taken in all rows below
 */
record CsvRow(int line, List<String> sources, boolean open) {
  /**
   * Leading and trailing invisible characters, including those that {@link String#strip} leaves.
   * The lookbehind keeps the time linear for a long run of them inside a value.
   */
  private static final Pattern PADDING_PATTERN =
      Pattern.compile("^[\\p{Z}\\p{C}]++|(?<![\\p{Z}\\p{C}])[\\p{Z}\\p{C}]++\\z");

  CsvRow {
    sources = List.copyOf(sources);
  }

  /** Returns the number of cells up to the last one that is not empty. */
  int width() {
    int width = sources.size();
    while (width > 0 && cell(width - 1).isEmpty()) {
      width--;
    }
    return width;
  }

  /** Returns a value without the whitespace around it, even if that is inside the quotes. */
  String cell(int column) {
    return strip(exactCell(column));
  }

  /** Returns a value with all whitespace that is inside the quotes. */
  String exactCell(int column) {
    String source = source(column);
    return isQuoted(source)
        ? source.substring(1, source.length() - 1).replace("\"\"", "\"")
        : source;
  }

  String source(int column) {
    return column < sources.size() ? sources.get(column) : "";
  }

  /** Whether the cell continues after its closing quote, as in {@code "a"b}. */
  boolean hasTextAfterQuote(int column) {
    return source(column).startsWith("\"") && !isQuoted(source(column));
  }

  private static boolean isQuoted(String source) {
    return source.length() > 1
        && source.startsWith("\"")
        && source.endsWith("\"")
        && !source.substring(1, source.length() - 1).replace("\"\"", "").contains("\"");
  }

  /** Splits a text into rows. A quoted cell may contain separators and line breaks. */
  static List<CsvRow> parse(String text, char separator) {
    List<CsvRow> rows = new ArrayList<>();
    List<String> sources = new ArrayList<>();
    int cellStart = 0;
    boolean cellBlank = true;
    boolean inQuotes = false;
    int lineNumber = 1;
    int startLine = 1;
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (c == '\n') {
        lineNumber++;
      }
      if (inQuotes) {
        if (text.startsWith("\"\"", i)) {
          i++;
        } else if (c == '"') {
          inQuotes = false;
        }
      } else if (c == separator || c == '\n') {
        sources.add(strip(text.substring(cellStart, i)));
        cellStart = i + 1;
        cellBlank = true;
        if (c == '\n') {
          rows.add(new CsvRow(startLine, sources, false));
          sources = new ArrayList<>();
          startLine = lineNumber;
        }
      } else if (cellBlank && !strip(Character.toString(text.codePointAt(i))).isEmpty()) {
        cellBlank = false;
        inQuotes = c == '"';
      }
    }
    sources.add(strip(text.substring(cellStart)));
    rows.add(new CsvRow(startLine, sources, inQuotes));
    return rows;
  }

  private static String strip(String text) {
    return text.isEmpty() ? text : PADDING_PATTERN.matcher(text).replaceAll("");
  }
}
