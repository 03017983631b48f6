package org.failoverdashboard.bench.browsers;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.channels.SocketChannel;
import java.util.zip.Deflater;
import org.failoverdashboard.common.time.SystemTime;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class BrowserSocketTest {
  private static final String TIMESTAMP_FIELD = "\"at\":\"2026-11-24T22:00:00.123456Z\"";

  private final SocketLoop loop = SocketLoop.start("test", new SystemTime());
  private final BrowserSocket listener = new BrowserSocket(loop, SocketChannel.open());

  BrowserSocketTest() throws IOException {}

  @AfterEach
  void close() throws IOException {
    loop.close();
    listener.channel().close();
  }

  @Test
  void countsOnlyChangeMessages() {
    receiveSnapshot(7);
    receive("[" + message("cluster", 8) + "," + message("event", 9) + "]");
    receive(message("numbers", 9));
    receive(message("pulse", 9));

    assertThat(loop.counts().changes).isEqualTo(2);
    assertThat(loop.counts().lost).isZero();
    assertThat(loop.counts().disordered).isZero();
  }

  @Test
  void countsSkippedSequenceNumberAsLost() {
    receiveSnapshot(7);
    receive(message("cluster", 10));

    assertThat(loop.counts().lost).isEqualTo(2);
  }

  @Test
  void heartbeatRevealsEarlierLostMessages() {
    receiveSnapshot(7);
    receive(message("pulse", 9));

    assertThat(loop.counts().lost).isEqualTo(2);
  }

  @Test
  void readsCompressedFramesLikeTextFrames() {
    receiveSnapshot(7);
    byte[] text = ("[" + message("cluster", 8) + "," + message("event", 9) + "]").getBytes(UTF_8);
    Deflater deflater = new Deflater(Deflater.DEFAULT_COMPRESSION, true);
    deflater.setInput(text);
    deflater.finish();
    byte[] compressed = new byte[text.length];
    listener.binary(compressed, 0, deflater.deflate(compressed));
    deflater.end();

    assertThat(loop.counts().changes).isEqualTo(2);
    assertThat(loop.counts().lost).isZero();
  }

  @Test
  void countsLateSequenceNumberAsOutOfOrder() {
    receiveSnapshot(7);
    receive(message("cluster", 9));
    receive(message("cluster", 8));

    assertThat(loop.counts().disordered).isEqualTo(1);
  }

  private void receiveSnapshot(long sequence) {
    String padding = "\"clusters\":\"" + "x".repeat(300) + "\"";
    receive(
        "{\"type\":\"snapshot\",\"epoch\":\"e\",\"seq\":%d,%s,\"parts\":1,%s}"
            .formatted(sequence, TIMESTAMP_FIELD, padding));
    assertThat(listener.hasJoined()).isFalse();
    receive(message("part", sequence));
    assertThat(listener.hasJoined()).isTrue();
  }

  private static String message(String type, long sequence) {
    return "{\"type\":\"" + type + "\",\"seq\":" + sequence + "," + TIMESTAMP_FIELD + "}";
  }

  private void receive(String text) {
    byte[] bytes = text.getBytes(UTF_8);
    listener.text(bytes, 0, bytes.length);
  }
}
