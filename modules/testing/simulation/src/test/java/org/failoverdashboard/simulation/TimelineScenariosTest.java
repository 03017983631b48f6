package org.failoverdashboard.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.regions.api.policy.NoStandbyAction;
import org.failoverdashboard.regions.api.policy.SynchronousGoal;
import org.failoverdashboard.simulation.instance.Policies;
import org.failoverdashboard.simulation.postgres.RecoveryReading;
import org.failoverdashboard.simulation.postgres.SimulatedServer;
import org.failoverdashboard.simulation.world.ClusterSpec;
import org.failoverdashboard.simulation.world.FinalState;
import org.junit.jupiter.api.Test;

/** Standbys that report a timeline which they do not replay. */
final class TimelineScenariosTest {
  static ClusterSpec twoRegions(long maxLossBytes) {
    return ClusterSpec.of(
            "orders", 3, Stage.ASYNCHRONOUS, Policies.of(1, maxLossBytes, Duration.ofSeconds(2)))
        .over("eu", "us", "eu")
        .managed(SynchronousGoal.REGION, NoStandbyAction.CONTINUE);
  }

  /**
   * orders-3 misses a failover to orders-2, and then restores the former primary's last segment.
   */
  private static void replayArchivePastFork(Stage stage) {
    stage.simulationRun.shareArchive(stage.spec);
    stage.injectFault(1, "powered off:", stage.server(1)::powerOff);
    stage.injectFault(3, "powered off:", stage.server(3)::powerOff);
    stage.runUntil("orders-2 is the primary", () -> stage.primary().equals("orders-2"));
    stage.server(1).start(Duration.ZERO);
    stage.runMillis(1);
    stage.injectFault(1, "shut down:", stage.server(1)::shutDown);
    stage.run(20);
    stage.simulationRun.withoutRejoin();
    stage.server(3).start(Duration.ZERO);
    stage.run(10);

    RecoveryReading reading = RecoveryReading.of(stage.server(3));
    assertThat(stage.server(3).timeline()).isEqualTo(1);
    assertThat(reading.streamTimeline()).isEqualTo(2);
    assertThat(reading.replayed()).isGreaterThan(stage.server(2).position());
  }

  static void losePrimaryWithStandbyPastFork(Stage stage) {
    replayArchivePastFork(stage);
    stage.injectFault(2, "killed:", stage.server(2)::kill);
  }

  /** orders-2 is promoted, and fails while orders-3 receives the segment of the fork again. */
  static void losePrimaryDuringFirstSegment(Stage stage) {
    stage.injectFault(1, "killed:", stage.server(1)::kill);
    stage.server(3).receiver().setMessageInterval(Duration.ofMillis(500));
    stage.runUntil("orders-3 has a partial segment", stage.server(3)::hasPartialSegment);
    stage.injectFault(2, "killed:", stage.server(2)::kill);
  }

  @Test
  void standbyPastForkIsNotPromoted() {
    try (Stage stage = Stage.create(twoRegions(0), 1)) {
      losePrimaryWithStandbyPastFork(stage);
      stage.run(15);

      assertThat(stage.primary()).isEqualTo("orders-1");
    }
  }

  @Test
  void failoverDoesNotWaitForStandbyPastFork() {
    try (Stage stage = Stage.create(twoRegions(0), 1)) {
      losePrimaryWithStandbyPastFork(stage);
      stage.simulationRun.withRejoin();
      stage.run(20);

      assertThat(FinalState.of(stage.simulationRun)).isEqualTo(FinalState.HEALTHY);
    }
  }

  @Test
  void standbyPastForkRejoins() {
    try (Stage stage = Stage.create(twoRegions(0), 1)) {
      replayArchivePastFork(stage);
      stage.simulationRun.withRejoin();
      stage.run(40);

      assertThat(FinalState.of(stage.simulationRun)).isEqualTo(FinalState.HEALTHY);
    }
  }

  @Test
  void standbyWithPartialSegmentWaitsForItsPrimary() {
    try (Stage stage = Stage.create(Stage.ANY_1, 1)) {
      losePrimaryDuringFirstSegment(stage);
      stage.run(10);
      assertThat(stage.server(3).standby()).isTrue();

      stage.server(2).start(Duration.ZERO);
      stage.run(25);
      assertThat(stage.primary()).isEqualTo("orders-2");
      assertThat(FinalState.of(stage.simulationRun)).isEqualTo(FinalState.HEALTHY);
    }
  }

  @Test
  void standbyThatRestartsWithPartialSegmentIsNotPromoted() {
    try (Stage stage = Stage.create(Stage.ANY_1, 2)) {
      losePrimaryDuringFirstSegment(stage);
      stage.leader().crash();
      stage.killAndRestart(3, 1);
      stage.run(20);

      assertThat(stage.server(3).standby()).isTrue();
    }
  }

  @Test
  void manualPromotionWithPartialSegmentCrashesAndLosesWal() {
    try (Stage stage = Stage.create(Stage.ANY_1, 1)) {
      losePrimaryDuringFirstSegment(stage);
      SimulatedServer standby = stage.server(3);
      Lsn reported = RecoveryReading.of(standby).walEnd();
      stage.simulationRun.promoteByHand("orders-3");
      stage.run(1);

      assertThat(standby.standby()).isTrue();
      assertThat(RecoveryReading.of(standby).walEnd()).isLessThan(reported);
    }
  }
}
