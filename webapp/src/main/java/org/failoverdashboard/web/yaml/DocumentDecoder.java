package org.failoverdashboard.web.yaml;

import java.io.IOException;
import org.failoverdashboard.common.errors.InvalidInputException;
import org.failoverdashboard.common.text.UnicodeText;

/**
 * Decodes an uploaded document. Invalid bytes are harmless in a comment, but a reader must reject
 * them in a value, because a guess could change a password.
 */
public final class DocumentDecoder {
  public static final String INVALID_CHARACTER_REASON =
      "contains a character that is not valid UTF-8; save the document as UTF-8";

  private DocumentDecoder() {}

  public static String of(byte[] document) throws IOException {
    String text = UnicodeText.decode(document);
    if (text.indexOf(0) >= 0) {
      throw new InvalidInputException(
          "",
          "The document contains zero bytes, as in a workbook or in UTF-16 without a byte-order"
              + " mark. Save it as CSV or YAML in UTF-8.");
    }
    return text;
  }

  /** Whether a part of a decoded document contained invalid bytes. */
  public static boolean hasInvalidCharacter(String value) {
    return value.indexOf('\uFFFD') >= 0;
  }
}
