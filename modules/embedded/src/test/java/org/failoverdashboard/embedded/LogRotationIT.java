package org.failoverdashboard.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("storage")
class LogRotationIT {
  @Test
  void runningProcessContinuesInAnEmptyLog(@TempDir Path directory) throws IOException {
    Path log = directory.resolve("log");
    long size = LogRotation.MAX_BYTES + 1;
    String script =
        "head -c %d /dev/zero; while [ -s log ]; do sleep 0.1; done; echo later".formatted(size);
    ChildProcess process =
        ChildProcess.start(
            new ProcessUser.CurrentOsUser(), List.of("sh", "-c", script), Map.of(), directory, log);
    try {
      assertThat(process.awaitExit(Duration.ofMinutes(1))).as("the log was truncated").isTrue();
    } finally {
      process.killTree();
    }

    assertThat(log).hasContent("later");
    assertThat(Files.size(directory.resolve("log.1"))).isEqualTo(size);
  }
}
