package org.failoverdashboard.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.failoverdashboard.common.time.SystemTime;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("storage")
class RedisServerIT {
  @TempDir private Path directory;

  @Test
  void keepsDataAcrossRestartWhenConfigured() throws IOException {
    try (RedisServer redis = redis(true)) {
      redis.start();
      assertThat(sendCommand(redis, "SET answer 42")).isEqualTo("+OK");
      redis.restart();
      assertThat(sendCommand(redis, "INCR answer")).isEqualTo(":43");
    }
  }

  @Test
  void discardsDataOnRestartByDefault() throws IOException {
    try (RedisServer redis = redis(false)) {
      redis.start();
      sendCommand(redis, "SET answer 42");
      redis.kill();
      assertThat(redis.pid()).isEmpty();
      redis.start();
      assertThat(sendCommand(redis, "INCR answer")).isEqualTo(":1");
    }
  }

  @Test
  void reportsPortInUse() throws IOException {
    try (RedisServer redis = redis(false);
        ServerSocket other = new ServerSocket(redis.port(), 1, InetAddress.getLoopbackAddress())) {
      assertThatThrownBy(redis::start)
          .hasMessageContaining("Port " + other.getLocalPort() + " is in use");
    }
  }

  private RedisServer redis(boolean keepData) {
    return new RedisServer(
        new RedisSettings(directory, PortAllocator.shared().next(), "secret", keepData),
        new SystemTime());
  }

  private static String sendCommand(RedisServer redis, String command) throws IOException {
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), redis.port())) {
      String commands = "AUTH secret\r\n" + command + "\r\nQUIT\r\n";
      socket.getOutputStream().write(commands.getBytes(StandardCharsets.US_ASCII));
      String replies =
          new String(socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
      return replies.lines().skip(1).findFirst().orElseThrow();
    }
  }
}
