package org.failoverdashboard.monitoring.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.failoverdashboard.fixtures.ManualTime;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class GroupStatusFileTest {
  @Test
  void missingOrOutdatedStatusIsNotProtected(@TempDir Path directory) throws IOException {
    ManualTime time = new ManualTime();
    Path file = directory.resolve("status.json");
    GroupStatusFile monitor = new GroupStatusFile(Optional.of(file.toString()), time);
    String status = "{\"tolerant\": true, \"observedAt\": \"%s\"}";
    assertThat(monitor.status().orElseThrow().tolerant()).isFalse();

    Files.writeString(file, status.formatted(time.now()));
    monitor.read(file);
    assertThat(monitor.status().orElseThrow().tolerant()).isTrue();

    Files.writeString(file, status.formatted(time.now().minusSeconds(60)));
    monitor.read(file);
    assertThat(monitor.status().orElseThrow().tolerant()).isFalse();
    Files.writeString(file, status.formatted(time.now().plusSeconds(60)));
    monitor.read(file);
    assertThat(monitor.status().orElseThrow().tolerant()).isFalse();
  }
}
