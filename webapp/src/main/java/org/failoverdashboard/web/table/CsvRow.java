package org.failoverdashboard.web.table;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.apache.commons.csv.CSVFormat;
import org.apache.commons.csv.CSVParser;
import org.apache.commons.csv.CSVRecord;
import org.failoverdashboard.common.errors.InvalidInputException;

/**
 * A row of a text with separated values.
 *
 * @param line the first line of the row in the text, from 1 on
 * @param source the text of the row, with its quotes
 */
record CsvRow(int line, List<String> values, String source) {
  static final String QUOTE_REASON =
      "has an unclosed quote, or text outside the quotes of a value. Put the whole value in quotes,"
          + " and double each quote inside it";

  /**
   * Leading and trailing invisible characters, including those that {@link String#strip} leaves.
   * The lookbehind keeps the time linear for a long run of them inside a value.
   */
  private static final Pattern PADDING_PATTERN =
      Pattern.compile("^[\\p{Z}\\p{C}]++|(?<![\\p{Z}\\p{C}])[\\p{Z}\\p{C}]++\\z");

  /** Returns the number of cells up to the last one that is not empty. */
  int width() {
    int width = values.size();
    while (width > 0 && cell(width - 1).isEmpty()) {
      width--;
    }
    return width;
  }

  /** Returns a value without the whitespace around it, even if that is inside the quotes. */
  String cell(int column) {
    return PADDING_PATTERN.matcher(value(column)).replaceAll("");
  }

  /** Returns a value with all whitespace that is inside the quotes. */
  String value(int column) {
    return column < values.size() ? values.get(column) : "";
  }

  boolean isQuoted(int column) {
    return source.contains('"' + value(column).replace("\"", "\"\"") + '"');
  }

  /**
   * @throws InvalidInputException for a quote that the format does not allow
   */
  static List<CsvRow> parse(String text, CSVFormat format) {
    List<String> lines = text.lines().toList();
    List<CsvRow> rows = new ArrayList<>();
    int linesRead = 0;
    try (CSVParser parser = CSVParser.parse(text, format)) {
      for (CSVRecord record : parser) {
        int lastLine = Math.min((int) parser.getCurrentLineNumber(), lines.size());
        String source = String.join("\n", lines.subList(linesRead, lastLine));
        rows.add(new CsvRow(linesRead + 1, record.toList(), source));
        linesRead = lastLine;
      }
    } catch (IOException | UncheckedIOException _) {
      throw new InvalidInputException("", "(line " + (linesRead + 1) + ") " + QUOTE_REASON);
    }
    return rows;
  }
}
