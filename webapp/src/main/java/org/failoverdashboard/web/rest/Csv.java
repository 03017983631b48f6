package org.failoverdashboard.web.rest;

/** Formats user text for CSV downloads (RFC 4180). */
public final class Csv {
  private Csv() {}

  /** Quotes a cell and prefixes formulas with an apostrophe (OWASP, "CSV Injection"). */
  public static String cell(String text) {
    boolean looksLikeFormula = !text.isEmpty() && "=+-@\t\r".indexOf(text.charAt(0)) >= 0;
    String sanitizedText = looksLikeFormula ? "'" + text : text;
    boolean needsNoQuotes =
        sanitizedText.chars().noneMatch(c -> c == ',' || c == '"' || c == '\n' || c == '\r');
    return needsNoQuotes ? sanitizedText : '"' + sanitizedText.replace("\"", "\"\"") + '"';
  }
}
