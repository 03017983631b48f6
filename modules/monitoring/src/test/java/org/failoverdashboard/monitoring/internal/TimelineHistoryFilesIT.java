package org.failoverdashboard.monitoring.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import org.failoverdashboard.lab.LabNode;
import org.failoverdashboard.monitoring.api.observations.TimelineHistory;
import org.failoverdashboard.monitoring.domain.NodeException;
import org.failoverdashboard.regions.api.inventory.Node;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** On a real server that was promoted. */
class TimelineHistoryFilesIT {
  /** Read as "no ancestors" it would compete with every other history. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void historyIsUnknownWithoutFile(boolean mayReadFiles, @TempDir Path directory)
      throws IOException, NodeException, InterruptedException {
    try (MonitoredLab watched = new MonitoredLab(directory, false)) {
      if (mayReadFiles) {
        watched.lab.grantHistoryFiles();
        watched.restartMonitoring();
      }
      LabNode promoted = watched.standby();
      Node node = watched.inventory.cluster().nodes().get(1);
      watched.execute(promoted, "select pg_promote()");
      TimelineHistoryFiles files =
          new TimelineHistoryFiles(new ControlConnections(new NodeConnector(watched.inventory)));
      TimelineHistory history = Objects.requireNonNull(files.read(node, 2));
      assertThat(history.ended()).hasSize(1);

      Path file = promoted.server().dataDirectory().resolve("pg_wal/00000002.history");
      byte[] written = Files.readAllBytes(file);
      Files.write(file, new byte[0]);
      assertThatThrownBy(() -> files.read(node, 2)).isInstanceOf(NodeException.class);
      Files.delete(file);
      assertThatThrownBy(() -> files.read(node, 2)).isInstanceOf(NodeException.class);

      Files.write(file, written);
      TimelineHistory again = Objects.requireNonNull(files.read(node, 2));
      assertThat(again.ended()).isEqualTo(history.ended());
    }
  }
}
