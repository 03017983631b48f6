package org.failoverdashboard.web.rest;

import java.util.stream.Stream;
import org.apache.commons.csv.CSVFormat;

/** Formats user text for CSV downloads (RFC 4180). */
public final class Csv {
  private Csv() {}

  /** Joins cells, and prefixes formulas with an apostrophe (OWASP, "CSV Injection"). */
  public static String cells(String... texts) {
    return CSVFormat.RFC4180.format(
        Stream.of(texts).map(text -> text.replaceFirst("^[=+@\\t\\r-]", "'$0")).toArray());
  }
}
