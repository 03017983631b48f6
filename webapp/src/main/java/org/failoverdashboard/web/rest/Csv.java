package org.failoverdashboard.web.rest;

import jakarta.servlet.http.HttpServletRequest;
import java.util.Objects;
import java.util.stream.Stream;
import org.apache.commons.csv.CSVFormat;
import org.failoverdashboard.web.security.PageType;
import org.jspecify.annotations.Nullable;

/** Formats user text for CSV downloads (RFC 4180). */
public final class Csv {
  /** Describes the query parameter {@code bom} in the OpenAPI document. */
  public static final String BOM_DESCRIPTION =
      "Whether CSV starts with a byte order mark, which Excel needs to read UTF-8."
          + " Default: only for a download in a browser";

  private Csv() {}

  /**
   * Returns the start of a file. A program gets no mark by default, because many would read it as
   * part of the first column's name.
   */
  public static String byteOrderMark(@Nullable Boolean requested, HttpServletRequest request) {
    return Objects.requireNonNullElse(requested, PageType.isNavigation(request)) ? "\ufeff" : "";
  }

  /** Joins cells, and prefixes formulas with an apostrophe (OWASP, "CSV Injection"). */
  public static String cells(String... texts) {
    return CSVFormat.RFC4180.format(
        Stream.of(texts).map(text -> text.replaceFirst("^[=+@\\t\\r\\n-]", "'$0")).toArray());
  }
}
