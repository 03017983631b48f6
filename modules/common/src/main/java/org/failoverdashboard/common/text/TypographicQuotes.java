package org.failoverdashboard.common.text;

import java.util.regex.Pattern;

/** Recognizes the quotes that word processors substitute for straight ones. */
public final class TypographicQuotes {
  /** English, German and French quotes. Autocorrection may have replaced only the first one. */
  private static final Pattern ENCLOSED_PATTERN =
      Pattern.compile("(?s)[\u2018-\u201F\u00AB\u00BB].*[\u2018-\u201F\u00AB\u00BB\"']");

  private TypographicQuotes() {}

  /** Whether the value starts with a typographic quote and ends with a quote. */
  public static boolean enclose(String value) {
    return ENCLOSED_PATTERN.matcher(value).matches();
  }
}
