package org.failoverdashboard.monitoring.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.failoverdashboard.embedded.PostgresServer.StopMode;
import org.failoverdashboard.lab.LabNode;
import org.failoverdashboard.monitoring.api.observations.Diagnosis.Kind;
import org.failoverdashboard.monitoring.api.views.NodeState;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a real standby that was promoted, written to and then made a standby again. */
@Tag("monitoring")
class ForkedStandbyIT {
  @Test
  void showsWhereStandbyDivergedFromPrimary(@TempDir Path directory) throws IOException {
    try (MonitoredLab monitored = new MonitoredLab(directory, true)) {
      LabNode forkedNode = monitored.lab.nodes().get(2);
      monitored.await(view -> view.diagnosis().kind() == Kind.HEALTHY);
      monitored.execute(forkedNode, "select pg_promote()");
      monitored.await(view -> view.diagnosis().kind() == Kind.TWO_PRIMARIES);
      monitored.execute(
          forkedNode,
          "set synchronous_commit = local",
          "select pg_logical_emit_message(true, 'test', 'only here')",
          "checkpoint");

      forkedNode.server().stop(StopMode.FAST);
      Files.createFile(forkedNode.server().dataDirectory().resolve("standby.signal"));
      forkedNode.server().start();

      monitored.await(_ -> monitored.view(forkedNode).detail().contains("it diverged"));
      assertThat(monitored.view(forkedNode).state()).isEqualTo(NodeState.DISCONNECTED);
      assertThat(monitored.view(forkedNode).detail())
          .contains("receives no WAL", "diverged", "timeline 1 at 0/");
      assertThat(monitored.view().diagnosis().kind()).isEqualTo(Kind.DEGRADED);
      monitored.pause(Duration.ofSeconds(1));
      assertThat(monitored.view(monitored.primary()).detail()).isEqualTo("accepts writes");
    }
  }
}
