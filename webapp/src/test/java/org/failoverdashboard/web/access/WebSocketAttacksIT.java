package org.failoverdashboard.web.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.failoverdashboard.embedded.DashboardServer;
import org.failoverdashboard.web.system.RunningSystem;
import org.junit.jupiter.api.Test;

/** Nobody has anything to say by the WebSocket: whoever does is cut off before it costs memory. */
final class WebSocketAttacksIT {
  private static final int UNFINISHED_TEXT = 0x01;
  private static final int UNFINISHED_BINARY = 0x02;
  private static final int CONTINUED = 0x00;
  private static final int WHOLE_TEXT = 0x81;
  private static final int PIECE = 64 << 10;
  private static final int MOST = 8 << 20;

  private final DashboardServer dashboardServer = RunningSystem.get().program().program();
  private final Visitor viewer;

  WebSocketAttacksIT() throws Exception {
    viewer = new Staff(dashboardServer).employ("talkative", "viewer");
  }

  @Test
  void whoSaysAWordIsCutOff() {
    assertThatThrownBy(() -> saysForEver(frame(WHOLE_TEXT, 5), frame(WHOLE_TEXT, 5)))
        .isInstanceOf(IOException.class);
  }

  @Test
  void aFrameThatNeverEndsIsNotKept() {
    byte[] header =
        ByteBuffer.allocate(14).put((byte) WHOLE_TEXT).put((byte) 0xFF).putLong(1L << 40).array();

    assertThatThrownBy(() -> saysForEver(header, new byte[PIECE])).isInstanceOf(IOException.class);
  }

  @Test
  void aMessageThatNeverEndsIsNotKept() {
    assertThatThrownBy(() -> saysForEver(frame(UNFINISHED_TEXT, 100), frame(CONTINUED, 100)))
        .isInstanceOf(IOException.class);
    assertThatThrownBy(() -> saysForEver(frame(UNFINISHED_BINARY, 100), frame(CONTINUED, 100)))
        .isInstanceOf(IOException.class);
  }

  /** Each would cost the program more than its sender. */
  @Test
  void aMessageOfNothingIsNotWaitedForEither() throws Exception {
    var listening =
        new Visitor.Listening(
            new CompletableFuture<>(), new CompletableFuture<>(), new StringBuffer());
    HttpClient.newHttpClient()
        .newWebSocketBuilder()
        .header("Authorization", Objects.requireNonNull(viewer.authorization()))
        .buildAsync(
            URI.create(dashboardServer.uri().toString().replace("http", "ws") + "/ws/v1/live"),
            listening)
        .get(20, TimeUnit.SECONDS)
        .sendText("", false)
        .get(20, TimeUnit.SECONDS);

    assertThat(listening.closed().get(20, TimeUnit.SECONDS)).isEqualTo(1008);
  }

  /** Until the program takes no more, which it has to say by then. */
  private void saysForEver(byte[] first, byte[] then) throws IOException {
    ByteBuffer many = ByteBuffer.allocate(PIECE);
    while (many.remaining() >= then.length) {
      many.put(then);
    }
    byte[] piece = Arrays.copyOf(many.array(), many.position());
    try (RawConnection connection = new RawConnection(dashboardServer.uri())) {
      connection
          .say("GET /ws/v1/live HTTP/1.1", "Host: localhost", "Upgrade: websocket")
          .say("Connection: Upgrade", "Authorization: " + viewer.authorization())
          .say("Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==", "Sec-WebSocket-Version: 13", "");
      assertThat(connection.status()).isEqualTo(101);
      connection.say(first);
      for (int said = 0; said < MOST; said += piece.length) {
        connection.say(piece);
      }
    }
  }

  /** Masked, as browsers do, by a key of zeros: what is said stands there as it is. */
  private static byte[] frame(int kind, int length) {
    return ByteBuffer.allocate(6 + length).put((byte) kind).put((byte) (0x80 | length)).array();
  }
}
