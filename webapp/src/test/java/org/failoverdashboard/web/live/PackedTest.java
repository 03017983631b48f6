package org.failoverdashboard.web.live;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.zip.DataFormatException;
import java.util.zip.Inflater;
import org.failoverdashboard.web.live.SerializedPush.Audience;
import org.junit.jupiter.api.Test;

class PackedTest {
  private static final String LONG_TEXT =
      "{\"name\":\"Zürich\"," + "\"a\":1,".repeat(500) + "\"b\":2}";

  @Test
  void compressionShrinksAndPreservesText() throws DataFormatException {
    ByteBuffer compressed = WebSocketFrame.of(message(LONG_TEXT)).compressed().orElseThrow();

    assertThat(compressed.remaining()).isLessThan(LONG_TEXT.length() / 10);
    assertThat(decompress(compressed)).isEqualTo(LONG_TEXT);
  }

  @Test
  void eachBrowserGetsAFreshBuffer() throws DataFormatException {
    WebSocketFrame frame = WebSocketFrame.of(message(LONG_TEXT));
    decompress(frame.compressed().orElseThrow());

    assertThat(decompress(frame.compressed().orElseThrow())).isEqualTo(LONG_TEXT);
  }

  @Test
  void shortOrSingleRecipientFramesAreNotCompressed() {
    assertThat(WebSocketFrame.of(message("{\"type\":\"pulse\"}")).compressed()).isEmpty();
    assertThat(WebSocketFrame.unshared(List.of(message(LONG_TEXT))).compressed()).isEmpty();
  }

  private static SerializedPush message(String text) {
    return new SerializedPush("key", 1, text, 0, Audience.ALL_USERS);
  }

  private static String decompress(ByteBuffer compressed) throws DataFormatException {
    Inflater inflater = new Inflater(true);
    try {
      inflater.setInput(compressed);
      byte[] text = new byte[LONG_TEXT.length() * 2];
      return new String(text, 0, inflater.inflate(text), UTF_8);
    } finally {
      inflater.end();
    }
  }
}
