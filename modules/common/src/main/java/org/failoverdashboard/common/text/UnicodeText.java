package org.failoverdashboard.common.text;

import java.io.IOException;
import org.apache.commons.io.ByteOrderMark;
import org.apache.commons.io.input.BOMInputStream;

/** Decodes the files that users write. */
public final class UnicodeText {
  private UnicodeText() {}

  /** Decodes UTF-8, or the encoding that a byte-order mark names. Invalid bytes become U+FFFD. */
  public static String decode(byte[] bytes) throws IOException {
    try (BOMInputStream in =
        BOMInputStream.builder()
            .setByteArray(bytes)
            .setByteOrderMarks(ByteOrderMark.UTF_8, ByteOrderMark.UTF_16LE, ByteOrderMark.UTF_16BE)
            .get()) {
      return new String(in.readAllBytes(), in.hasBOM() ? in.getBOMCharsetName() : "UTF-8");
    }
  }
}
