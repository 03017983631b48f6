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
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** On a real server that was promoted. */
@Tag("monitoring")
class TimelineHistoryFilesIT {
  /** Read as "no ancestors" it would compete with every other history. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void historyIsUnknownWithoutFile(boolean mayReadFiles, @TempDir Path directory)
      throws IOException, NodeException, InterruptedException {
    try (MonitoredLab monitored = new MonitoredLab(directory, false)) {
      if (mayReadFiles) {
        monitored.lab.grantHistoryFiles();
        monitored.restartMonitoring();
      }
      LabNode promotedNode = monitored.standby();
      Node node = monitored.inventory.cluster().nodes().get(1);
      monitored.execute(promotedNode, "select pg_promote()");
      TimelineHistoryFiles files =
          new TimelineHistoryFiles(new ControlConnections(new NodeConnector(monitored.inventory)));
      TimelineHistory history = Objects.requireNonNull(files.read(node, 2));
      assertThat(history.ended()).hasSize(1);

      Path file = promotedNode.server().dataDirectory().resolve("pg_wal/00000002.history");
      byte[] content = Files.readAllBytes(file);
      Files.write(file, new byte[0]);
      assertThatThrownBy(() -> files.read(node, 2)).isInstanceOf(NodeException.class);
      Files.delete(file);
      assertThatThrownBy(() -> files.read(node, 2)).isInstanceOf(NodeException.class);

      Files.write(file, content);
      TimelineHistory rereadHistory = Objects.requireNonNull(files.read(node, 2));
      assertThat(rereadHistory.ended()).isEqualTo(history.ended());
    }
  }
}
