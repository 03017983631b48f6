package org.failoverdashboard.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Set;
import org.failoverdashboard.monitoring.api.observations.FailureKind;
import org.failoverdashboard.regions.api.policy.TimingProfile;
import org.failoverdashboard.simulation.postgres.SynchronousNames;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Restarts, short outages, firewalls and lost volumes under the default timing profile. */
final class BalancedProfileScenariosTest {
  private static Stage balancedStage(SynchronousNames synchronous) {
    return Stage.create(synchronous, 1, TimingProfile.BALANCED.applyTo(Stage.policy(1, 1 << 20)));
  }

  @Test
  void primaryRestartCausesNoFailover() {
    try (Stage stage = balancedStage(Stage.ANY_1)) {
      stage.injectFault(1, "shut down:", stage.server(1)::shutDown);
      stage.run(25);
      stage.server(1).start(Duration.ofSeconds(10));
      stage.run(30);
      assertThat(stage.term()).isEqualTo(1);
      assertThat(stage.diagnosis()).isEqualTo("HEALTHY");
    }
  }

  @Test
  void shutdownFailsOverAfterTheGracePeriodEvenIfTheHostPowersOff() {
    try (Stage stage = balancedStage(Stage.ANY_1)) {
      stage.injectFault(1, "shut down:", stage.server(1)::shutDown);
      stage.run(2);
      stage.server(1).powerOff();
      stage.run(27);
      assertThat(stage.term()).isEqualTo(1);
      stage.run(3);
      assertThat(stage.primary()).isNotEqualTo("orders-1");
    }
  }

  @Test
  void manualFailoverEndsTheGracePeriod() {
    try (Stage stage = balancedStage(Stage.ANY_1)) {
      stage.injectFault(1, "shut down:", stage.server(1)::shutDown);
      stage.run(2);
      stage.simulationRun.failOver(stage.spec, null, Set.of());
      stage.run(3);
      assertThat(stage.primary()).isNotEqualTo("orders-1");
    }
  }

  @Test
  void crashWithLosslessCandidateCausesImmediateFailover() {
    try (Stage stage = balancedStage(Stage.ANY_1)) {
      stage.injectFault(1, "killed:", stage.server(1)::kill);
      stage.runMillis(500);
      assertThat(stage.primary()).isNotEqualTo("orders-1");
    }
  }

  @Test
  void failoverThatMayLoseDataIsDelayed() {
    try (Stage stage = balancedStage(Stage.ASYNCHRONOUS)) {
      stage.injectFault(1, "killed:", stage.server(1)::kill);
      stage.run(9);
      assertThat(stage.term()).isEqualTo(1);
      stage.run(2);
      assertThat(stage.primary()).isNotEqualTo("orders-1");
    }
  }

  @Test
  void shortOutageCausesNoFailover() {
    try (Stage stage = balancedStage(Stage.ANY_1)) {
      stage.injectFault(
          1,
          "isolated:",
          () ->
              stage.simulationRun.isolate("orders-1", stage.simulationRun.othersThan("orders-1")));
      stage.run(2);
      stage.simulationRun.network().healAll();
      stage.run(15);
      assertThat(stage.term()).isEqualTo(1);
      assertThat(stage.diagnosis()).isEqualTo("HEALTHY");
    }
  }

  @Test
  void firewallRejectDoesNotCreateASecondWriter() {
    try (Stage stage = balancedStage(Stage.ASYNCHRONOUS)) {
      stage.simulationRun.reject("orders-1");
      stage.run(90);
      assertThat(stage.term()).isEqualTo(1);
      assertThat(stage.blockedBy()).contains("silent-without-quorum");
    }
  }

  @Test
  void firewallRejectCausesFailoverWhenQuorumBlocksCommits() {
    try (Stage stage = balancedStage(Stage.ANY_1)) {
      stage.simulationRun.reject("orders-1");
      stage.run(6);
      assertThat(stage.primary()).isNotEqualTo("orders-1");
    }
  }

  @Test
  void killingAHungPrimaryProvesThatItIsDown() {
    try (Stage stage = balancedStage(Stage.ASYNCHRONOUS)) {
      stage.injectFault(1, "hangs:", stage.server(1)::hang);
      stage.run(20);
      assertThat(stage.term()).isEqualTo(1);
      stage.injectFault(1, "killed:", stage.server(1)::kill);
      stage.run(3);
      assertThat(stage.primary()).isNotEqualTo("orders-1");
    }
  }

  @Test
  void primaryThatReturnsWithOldDataIsReplaced() {
    try (Stage stage = balancedStage(Stage.ASYNCHRONOUS)) {
      stage.simulationRun.restartWithOldData("orders-1", Duration.ofSeconds(1));
      stage.run(5);
      assertThat(stage.diagnosis()).isEqualTo("PRIMARY_DEAD");
      stage.run(10);
      assertThat(stage.primary()).isNotEqualTo("orders-1");
    }
  }

  /**
   * Seed 1506 found the case with a restarted instance. Commits that wait for a standby still write
   * WAL.
   */
  @ParameterizedTest
  @CsvSource({"false, false", "true, false", "false, true", "true, true"})
  void oldCopyThatWritesPastItsStandbysBeforeItsFirstProbeIsRejected(
      boolean instanceRestarts, boolean primaryRestartsAgain) {
    try (Stage stage = Stage.create(Stage.ANY_1, 1)) {
      stage.leader().process().pause(Duration.ofSeconds(60));
      stage.simulationRun.restartWithOldData("orders-1", Duration.ofSeconds(1));
      stage.simulationRun.stubbornClient("orders-1", "orders-1");
      stage.run(50);
      assertThat(stage.server(1).position()).isGreaterThan(stage.server(2).position());
      if (primaryRestartsAgain) {
        stage.killAndRestart(1, 1);
        stage.run(2);
      }
      if (instanceRestarts) {
        stage.simulationRun.machine(1).crash();
        stage.run(1);
        stage.simulationRun.machine(1).start();
      }

      stage.run(60);

      assertThat(stage.diagnosis()).isEqualTo("NO_PRIMARY");
      assertThat(stage.primary()).isEqualTo("orders-1");
      assertThat(stage.countEvents("node.rejoin_started")).isZero();
    }
  }

  @Test
  void primaryThatAcceptsNoNewConnectionsIsNotHealthy() {
    try (Stage stage = balancedStage(Stage.ANY_1)) {
      stage.injectFault(
          1, "accepts no connections:", () -> stage.server(1).reject(FailureKind.ERROR));
      stage.run(15);
      assertThat(stage.diagnosis()).isEqualTo("WRITES_STALLED");
      stage.server(1).reject(null);
      stage.run(6);
      assertThat(stage.diagnosis()).isEqualTo("HEALTHY");
    }
  }
}
