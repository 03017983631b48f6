package org.failoverdashboard.web.yaml;

import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;
import java.nio.charset.CodingErrorAction;
import java.util.regex.Pattern;
import org.failoverdashboard.common.errors.InvalidInputException;

/**
 * Reads a document as editors and spreadsheets save them: UTF-8 or UTF-16, with a byte-order mark
 * or without. What is neither is refused with its line, since a guess could change a password.
 */
public final class DocumentDecoder {
  private static final char BYTE_ORDER_MARK = '\uFEFF';
  private static final Pattern CODE_FENCE_PATTERN = Pattern.compile("(?m)^[ \\t]*```[ \\t\\w]*$");

  private DocumentDecoder() {}

  /**
   * @throws InvalidInputException when a byte belongs to no character
   */
  public static String of(byte[] document) {
    CharsetDecoder decoder =
        detectEncoding(document)
            .newDecoder()
            .onMalformedInput(CodingErrorAction.REPORT)
            .onUnmappableCharacter(CodingErrorAction.REPORT);
    CharBuffer decodedText = CharBuffer.allocate(document.length + 1);
    CoderResult decodeResult = decoder.decode(ByteBuffer.wrap(document), decodedText, true);
    decodedText.flip();
    if (decodeResult.isError()) {
      long line = decodedText.toString().lines().count() + (endsWithNewline(decodedText) ? 1 : 0);
      throw new InvalidInputException(
          "",
          "(line "
              + Math.max(1, line)
              + ") contains a character that is not valid UTF-8; save the document as UTF-8");
    }
    boolean hasBom = !decodedText.isEmpty() && decodedText.charAt(0) == BYTE_ORDER_MARK;
    return unfenced(decodedText.subSequence(hasBom ? 1 : 0, decodedText.length()).toString());
  }

  /**
   * Without the marks around a block of code, from where it was copied; lines keep their numbers.
   */
  public static String unfenced(String text) {
    return text.stripLeading().startsWith("```")
        ? CODE_FENCE_PATTERN.matcher(text).replaceAll("")
        : text;
  }

  private static boolean endsWithNewline(CharSequence text) {
    return !text.isEmpty() && text.charAt(text.length() - 1) == '\n';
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
