package org.failoverdashboard.launcher;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.failoverdashboard.embedded.PortAllocator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine.UnmatchedArgumentException;

class StartCommandTest {
  /** Else the program would start with its data elsewhere. A wrong port keeps it from starting. */
  @Test
  void rejectsDirectoryGivenAsPositionalArgument() {
    CommandContext commandContext = TestEnvironment.contextWith(Map.of("FAILOVER_DB_PORT", "x"));

    assertThatThrownBy(
            () -> TestEnvironment.run(StartCommand.class, List.of("/srv/failover"), commandContext))
        .isInstanceOf(UnmatchedArgumentException.class)
        .hasMessageContaining("/srv/failover");
  }

  /**
   * Else a start after one that was ended while it upgraded PostgreSQL would begin with no data.
   */
  @Test
  void completesInterruptedDatabaseUpgrade(@TempDir Path data) throws IOException {
    Path next = Files.createDirectory(data.resolve("control.next"));
    Files.writeString(next.resolve("PG_VERSION"), "18");

    assertThatThrownBy(() -> start(data, PortAllocator.shared().next()))
        .hasMessageContaining("without its secrets.properties");
    assertThat(data.resolve("control/PG_VERSION")).exists();
  }

  /**
   * During an upgrade, the data may already be in place while the previous release is still
   * running.
   */
  @Test
  void portConflictFailsBeforeCreatingOrUpgradingDatabase(@TempDir Path home) throws IOException {
    Path data = home.resolve("data");
    try (ServerSocket other = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      assertThatThrownBy(() -> start(data, other.getLocalPort())).hasMessageContaining("is in use");
      assertThat(data).doesNotExist();

      Path next = Files.createDirectories(data.resolve("control.next"));
      assertThatThrownBy(() -> start(data, other.getLocalPort())).hasMessageContaining("is in use");
      assertThat(next).exists();
    }
  }

  private static void start(Path data, int port) {
    TestEnvironment.run(
        StartCommand.class,
        List.of("--data", data.toString()),
        TestEnvironment.contextWith(
            Map.of(
                "FAILOVER_HTTP_PORT", Integer.toString(port),
                "FAILOVER_HTTPS_PORT", Integer.toString(PortAllocator.shared().next()))));
  }
}
