package org.failoverdashboard.web.yaml;

import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.charset.Charset;
import java.util.regex.Pattern;

/**
 * Reads a document as editors and spreadsheets save them: UTF-8 or UTF-16, with a byte-order mark
 * or without. Invalid bytes become U+FFFD. They are harmless in a comment, but a reader must reject
 * them in a value, because a guess could change a password.
 */
public final class DocumentDecoder {
  public static final String INVALID_CHARACTER_REASON =
      "contains a character that is not valid UTF-8; save the document as UTF-8";

  private static final String BYTE_ORDER_MARK = "\uFEFF";
  private static final Pattern CODE_FENCE_PATTERN = Pattern.compile("(?m)^[ \\t]*```[ \\t\\w]*$");

  private DocumentDecoder() {}

  public static String of(byte[] document) {
    String text = new String(document, detectEncoding(document));
    return unfenced(text.startsWith(BYTE_ORDER_MARK) ? text.substring(1) : text);
  }

  /** Whether a part of a decoded document contained invalid bytes. */
  public static boolean hasInvalidCharacter(String value) {
    return value.indexOf('\uFFFD') >= 0;
  }

  /**
   * Without the marks around a block of code, from where it was copied; lines keep their numbers.
   */
  public static String unfenced(String text) {
    return text.stripLeading().startsWith("```")
        ? CODE_FENCE_PATTERN.matcher(text).replaceAll("")
        : text;
  }

  /** The first character of any inventory is one of ASCII: half of it is zero in UTF-16. */
  private static Charset detectEncoding(byte[] document) {
    int firstByte = document.length < 2 ? 1 : document[0] & 0xFF;
    int secondByte = document.length < 2 ? 1 : document[1] & 0xFF;
    if ((firstByte == 0xFF && secondByte == 0xFE) || (firstByte != 0 && secondByte == 0)) {
      return UTF_16LE;
    }
    return (firstByte == 0xFE && secondByte == 0xFF) || firstByte == 0 ? UTF_16BE : UTF_8;
  }
}
