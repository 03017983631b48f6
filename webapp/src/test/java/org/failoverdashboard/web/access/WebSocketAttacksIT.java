package org.failoverdashboard.web.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import org.failoverdashboard.embedded.DashboardServer;
import org.failoverdashboard.web.system.RunningSystem;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Clients have no reason to send WebSocket messages. One that does is disconnected before it
 * consumes memory.
 */
@Tag("access")
final class WebSocketAttacksIT {
  private static final int UNFINISHED_TEXT = 0x01;
  private static final int UNFINISHED_BINARY = 0x02;
  private static final int CONTINUATION = 0x00;
  private static final int FINAL_TEXT = 0x81;
  private static final int CHUNK_BYTES = 64 << 10;
  private static final int MAX_BYTES = 8 << 20;

  private final DashboardServer dashboardServer = RunningSystem.get().dashboard().program();
  private final Visitor viewer;

  WebSocketAttacksIT() throws Exception {
    viewer = new Staff(dashboardServer).createUser("talkative", "viewer");
  }

  @Test
  void disconnectsClientThatSendsText() {
    assertThatThrownBy(() -> sendUntilClosed(frame(FINAL_TEXT, 5), frame(FINAL_TEXT, 5)))
        .isInstanceOf(IOException.class);
  }

  @Test
  void rejectsEndlessFrame() {
    byte[] header =
        ByteBuffer.allocate(14).put((byte) FINAL_TEXT).put((byte) 0xFF).putLong(1L << 40).array();

    assertThatThrownBy(() -> sendUntilClosed(header, new byte[CHUNK_BYTES]))
        .isInstanceOf(IOException.class);
  }

  @Test
  void rejectsEndlessMessage() {
    assertThatThrownBy(() -> sendUntilClosed(frame(UNFINISHED_TEXT, 100), frame(CONTINUATION, 100)))
        .isInstanceOf(IOException.class);
    assertThatThrownBy(
            () -> sendUntilClosed(frame(UNFINISHED_BINARY, 100), frame(CONTINUATION, 100)))
        .isInstanceOf(IOException.class);
  }

  /** Each would cost the program more than its sender. */
  @Test
  void rejectsEndlessMessageOfEmptyFrames() throws Exception {
    var listening = new Visitor.Listening();
    listening.connect(viewer.webSocket(), viewer.base()).sendText("", false).join();

    assertThat(listening.closed().get(20, TimeUnit.SECONDS)).isEqualTo(1008);
  }

  /** Until the program takes no more, which it has to say by then. */
  private void sendUntilClosed(byte[] first, byte[] repeated) throws IOException {
    ByteBuffer buffer = ByteBuffer.allocate(CHUNK_BYTES);
    while (buffer.remaining() >= repeated.length) {
      buffer.put(repeated);
    }
    byte[] chunk = Arrays.copyOf(buffer.array(), buffer.position());
    try (RawConnection connection = new RawConnection(dashboardServer.uri())) {
      connection
          .send("GET /ws/v1/live HTTP/1.1", "Host: localhost", "Upgrade: websocket")
          .send("Connection: Upgrade", "Authorization: " + viewer.authorization())
          .send("Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==", "Sec-WebSocket-Version: 13", "");
      assertThat(connection.readStatus()).isEqualTo(101);
      connection.send(first);
      for (int sentBytes = 0; sentBytes < MAX_BYTES; sentBytes += chunk.length) {
        connection.send(chunk);
      }
    }
  }

  /** Masked, as browsers do, by a key of zeros: what is said stands there as it is. */
  private static byte[] frame(int kind, int length) {
    return ByteBuffer.allocate(6 + length).put((byte) kind).put((byte) (0x80 | length)).array();
  }
}
