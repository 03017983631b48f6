package org.failoverdashboard.launcher;

import java.util.regex.Pattern;
import org.failoverdashboard.common.text.TypographicQuotes;

/** Reads the value of a {@code NAME=VALUE} line. */
final class ConfigValues {
  private static final Pattern UNQUOTED_COMMENT_PATTERN = Pattern.compile("\\h#");
  private static final Pattern COMMENT_AFTER_QUOTE_PATTERN = Pattern.compile("^([\"']).*\\1\\h*#");
  private static final Pattern UNCLOSED_QUOTE_PATTERN = Pattern.compile("\"[^\"]*|'[^']*");
  private static final Pattern INVISIBLE_END_PATTERN =
      Pattern.compile("^[\\p{Z}\\p{Cf}]|[\\p{Z}\\p{Cf}]$");

  private ConfigValues() {}

  /**
   * Returns the value, unless it has two plausible meanings. For example, a shell ends it before
   * {@code " #"}, while systemd and Docker do not.
   *
   * @param source the text after the equals sign
   * @throws IllegalArgumentException with the fix, but without the value, which may be a password
   */
  static String parse(String source) {
    String text = source.strip();
    if (COMMENT_AFTER_QUOTE_PATTERN.matcher(text).find()) {
      throw new IllegalArgumentException(
          "has a # after its closing quote. Move the comment to its own line. If both are part of"
              + " the value, put the whole value in the other kind of quotes.");
    }
    if (!isQuoted(text) && UNQUOTED_COMMENT_PATTERN.matcher(source).find()) {
      throw new IllegalArgumentException(
          "has a # after a space. Move the comment to its own line. If the # is part of the value,"
              + " put the value in quotes.");
    }
    if (UNCLOSED_QUOTE_PATTERN.matcher(text).matches()) {
      throw new IllegalArgumentException(
          "has an unclosed quote. Close it with a straight quote. If it is part of the value, put"
              + " the whole value in the other kind of quotes.");
    }
    if (TypographicQuotes.enclose(text)) {
      throw new IllegalArgumentException(
          "is in typographic quotes. Use straight quotes instead, or add them around the value if"
              + " the typographic quotes are part of it.");
    }
    if (INVISIBLE_END_PATTERN.matcher(text).find()) {
      throw new IllegalArgumentException(
          "starts or ends with an invisible character, such as a no-break space. Remove it. If it"
              + " is part of the value, put the value in quotes.");
    }
    return unquote(text);
  }

  /** Removes surrounding whitespace and one pair of quotes. There are no escape sequences. */
  static String unquote(String source) {
    String text = source.strip();
    return isQuoted(text) ? text.substring(1, text.length() - 1) : text;
  }

  private static boolean isQuoted(String text) {
    return text.length() > 1
        && (text.startsWith("\"") || text.startsWith("'"))
        && text.charAt(0) == text.charAt(text.length() - 1);
  }
}
