package org.failoverdashboard.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.failoverdashboard.simulation.world.FinalState;
import org.junit.jupiter.api.Test;

/** Failovers while standbys have a replay backlog. */
final class ReplayScenariosTest {
  /** The backlog takes longer to replay than the promotion's timeout. */
  private static void buildBacklog(Stage stage, int... nodes) {
    for (int node : nodes) {
      stage.injectFault(
          node,
          "slow replay:",
          () -> stage.server(node).startup().setTimePerRecord(Duration.ofSeconds(1)));
    }
    stage.run(10);
  }

  private static void killPrimary(Stage stage) {
    stage.injectFault(1, "killed:", stage.server(1)::kill);
  }

  private static void assertOneLosslessPromotion(Stage stage) {
    assertThat(stage.term()).isEqualTo(2);
    assertThat(stage.simulationRun.trace().toString())
        .containsOnlyOnce("left recovery")
        .containsOnlyOnce("is recorded as lossless");
  }

  @Test
  void backlogOnAllStandbysDelaysPromotionWithoutFailedStep() {
    try (Stage stage = Stage.create(Stage.ANY_1, 1)) {
      buildBacklog(stage, 2, 3);
      killPrimary(stage);
      stage.run(21);
      assertThat(stage.simulationRun.trace().toString()).doesNotContain("PROMOTE arrives");

      stage.run(35);
      assertOneLosslessPromotion(stage);
      assertThat(stage.countEvents("failover.step_failed")).isZero();
      assertThat(FinalState.of(stage.simulationRun)).isEqualTo(FinalState.HEALTHY);
    }
  }

  @Test
  void silentPrimaryIsReplacedDespiteBacklog() {
    try (Stage stage = Stage.create(Stage.ANY_1, 1)) {
      buildBacklog(stage, 2, 3);
      stage.injectFault(1, "powered off:", stage.server(1)::powerOff);
      stage.run(55);

      assertOneLosslessPromotion(stage);
    }
  }

  @Test
  void standbyWithoutBacklogWinsIfItCanCommitAlone() {
    try (Stage stage = Stage.create(Stage.ASYNCHRONOUS, 1, Stage.policy(1, 1 << 20))) {
      buildBacklog(stage, 2);
      killPrimary(stage);
      stage.run(5);

      assertThat(stage.primary()).isEqualTo("orders-3");
    }
  }

  @Test
  void candidateThatRestartsDuringReplayLosesNoCommit() {
    try (Stage stage = Stage.create(Stage.ANY_1, 1)) {
      stage.injectFault(3, "cut:", () -> stage.simulationRun.cut("orders-1", "orders-3", true));
      buildBacklog(stage, 2);
      killPrimary(stage);
      stage.run(5);
      stage.killAndRestart(2, 1);
      stage.run(55);

      assertThat(stage.primary()).isEqualTo("orders-2");
      assertOneLosslessPromotion(stage);
    }
  }

  @Test
  void resumedPromotionKeepsLosslessVerdict() {
    try (Stage stage = Stage.create(Stage.ANY_1, 2)) {
      stage.simulationRun.onPromotion(_ -> stage.leader().crash());
      killPrimary(stage);
      stage.run(15);

      assertOneLosslessPromotion(stage);
    }
  }

  @Test
  void unacknowledgedWalOnAsynchronousStandbyKeepsLosslessVerdict() {
    try (Stage stage = Stage.create(TimelineScenariosTest.twoRegions(0), 1)) {
      stage.simulationRun.stubbornClient("orders-1", "orders-1");
      stage.injectFault(3, "killed:", stage.server(3)::kill);
      killPrimary(stage);
      stage.runUntil("orders-2 is promoted", () -> !stage.server(2).standby());
      stage.killAndRestart(2, 12);
      stage.server(1).start(Duration.ZERO);
      stage.server(3).start(Duration.ZERO);
      stage.run(10);
      assertThat(stage.server(3).position()).isGreaterThan(stage.server(2).position());

      stage.run(30);
      assertOneLosslessPromotion(stage);
      assertThat(FinalState.of(stage.simulationRun)).isEqualTo(FinalState.HEALTHY);
    }
  }
}
