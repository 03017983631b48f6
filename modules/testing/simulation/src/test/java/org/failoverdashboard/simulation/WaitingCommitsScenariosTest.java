package org.failoverdashboard.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.failoverdashboard.simulation.postgres.SynchronousNames;
import org.failoverdashboard.simulation.world.ClusterSpec;
import org.failoverdashboard.simulation.world.FinalState;
import org.junit.jupiter.api.Test;

/** Primaries whose commits wait for a standby. */
final class WaitingCommitsScenariosTest {
  @Test
  void formerPrimaryRejoinsAlthoughWaitingCommitsTakeAllConnections() {
    SynchronousNames names = SynchronousNames.any(1, Stage.NODES.subList(0, 2));
    ClusterSpec spec = ClusterSpec.of("orders", 2, names, Stage.policy(1, 0));
    try (Stage stage = Stage.create(spec, 1)) {
      stage.server(2).commits().setMaxConnections(20);
      stage.injectFault(1, "powered off:", stage.server(1)::powerOff);
      stage.run(60);
      assertThat(stage.server(2).commits().takeAllConnections()).isTrue();

      stage.simulationRun.withRejoin();
      stage.server(1).start(Duration.ZERO);
      stage.run(40);

      assertThat(FinalState.of(stage.simulationRun)).isEqualTo(FinalState.HEALTHY);
    }
  }

  @Test
  void primaryThatReturnsWithoutStandbysHasNotRecovered() {
    try (Stage stage = Stage.create(Stage.ANY_1, 1)) {
      for (int node = 1; node <= 3; node++) {
        stage.injectFault(node, "powered off:", stage.server(node)::powerOff);
      }
      stage.run(15);

      stage.server(1).start(Duration.ZERO);
      stage.run(15);

      assertThat(stage.diagnosis()).isEqualTo("COMMITS_STALLED");
      assertThat(stage.countEvents("incident.recovered")).isZero();
    }
  }

  @Test
  void connectedStandbyThatConfirmsNothingDoesNotEndTheOutage() {
    try (Stage stage = Stage.create(Stage.ANY_1, 1)) {
      stage.injectFault(1, "powered off:", stage.server(1)::powerOff);
      stage.server(3).receiver().setMessageInterval(Duration.ofMinutes(1));
      stage.run(50);

      assertThat(stage.countEvents("incident.awaiting_standby")).isOne();
      assertThat(stage.countEvents("incident.writable")).isZero();
      stage.server(3).receiver().setMessageInterval(Duration.ZERO);
    }
  }
}
