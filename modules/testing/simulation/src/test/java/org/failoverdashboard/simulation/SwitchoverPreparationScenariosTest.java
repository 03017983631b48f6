package org.failoverdashboard.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.function.Consumer;
import org.failoverdashboard.core.api.FailoverStep;
import org.failoverdashboard.simulation.postgres.SimulatedServer;
import org.failoverdashboard.simulation.world.FinalState;
import org.failoverdashboard.simulation.world.InstanceHost;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Faults while orders-3 cascades from the target, orders-2. Every stage also checks that no
 * acknowledged commit is lost.
 */
final class SwitchoverPreparationScenariosTest {
  private static final int CALLS_UNTIL_PROMOTION = 24;

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void failsOverWhenThePrimaryDies(boolean powerLoss) {
    atEachCall(
        stage ->
            stage.injectFault(
                1, "dies:", powerLoss ? stage.server(1)::powerOff : stage.server(1)::kill),
        stage -> {
          assertThat(stage.primary()).isNotEqualTo("orders-1");
          assertCommits(stage);
        });
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 3})
  void healsAfterAStandbyRestarts(int node) {
    atEachCall(
        stage -> stage.killAndRestart(node, 3), SwitchoverPreparationScenariosTest::assertHealthy);
  }

  @Test
  void failoverFollowsAnAbandonedPreparationAtOnce() {
    try (Stage stage = attaching()) {
      stage.injectFault(1, "killed:", stage.server(1)::kill);
      stage.runMillis(900);

      assertThat(stage.countEvents("incident.restored")).isEqualTo(1);
      assertThat(stage.simulationRun.tally().failovers()).isEqualTo(1);
    }
  }

  @Test
  void healsWhenTheLeaderDies() {
    atEachCall(stage -> stage.leader().crash(), SwitchoverPreparationScenariosTest::assertHealthy);
  }

  @Test
  void primaryCommitsWithTheOtherStandbyWhenTheTargetLosesPower() {
    try (Stage stage = attaching()) {
      stage.injectFault(2, "without power:", stage.server(2)::powerOff);
      stage.run(4);

      assertThat(stage.countEvents("incident.quiesced")).isZero();
      assertThat(stage.isFailingOver()).isFalse();
      assertCommits(stage);
    }
  }

  @Test
  void doesNotStopWritesWhenTheNewPathIsBlocked() {
    try (Stage stage = Stage.create(Stage.ANY_1, 1)) {
      stage.simulationRun.cut("orders-2", "orders-3", true);
      stage.simulationRun.switchOver(stage.spec, "orders-2");
      stage.run(15);

      assertThat(stage.countEvents("incident.quiesced")).isZero();
      assertThat(stage.events)
          .anyMatch(it ->
              it.type().equals("incident.restored")
                  && it.reason()
                      .contains("orders-3 could not open a replication connection to orders-2"));
      assertHealthy(stage);
    }
  }

  @Test
  void undoesACascadeThatASuspendedLeaderCreatesAfterTheRollback() {
    try (Stage stage = Stage.create(Stage.ANY_1, 2)) {
      InstanceHost leader = stage.leader();
      stage.simulationRun.switchOver(stage.spec, "orders-2");
      stage.runUntil(
          "the attach is recorded",
          () -> stage.simulationRun.hasIntent(FailoverStep.REPOINT, "orders-3"));
      Stage.runAtCall(leader, 1, () -> leader.process().pause(Duration.ofSeconds(20)));
      stage.run(19);
      assertThat(stage.countEvents("incident.restored")).isEqualTo(1);

      stage.runUntil(
          "the late attach arrives",
          () -> stage.server(3).settings().upstream().equals("orders-2"));
      stage.run(15);

      assertHealthy(stage);
    }
  }

  private static void atEachCall(Consumer<Stage> fault, Consumer<Stage> check) {
    for (int call = 1; call <= CALLS_UNTIL_PROMOTION; call++) {
      try (Stage stage = attaching()) {
        Stage.runAtCall(stage.leader(), call, () -> fault.accept(stage));
        stage.run(30);
        check.accept(stage);
      }
    }
  }

  private static Stage attaching() {
    Stage stage = Stage.create(Stage.ANY_1, 2);
    stage.simulationRun.switchOver(stage.spec, "orders-2");
    stage.runUntil(
        "orders-3 is attached", () -> stage.server(3).settings().upstream().equals("orders-2"));
    assertThat(stage.server(1).takesWrites()).isTrue();
    return stage;
  }

  private static void assertCommits(Stage stage) {
    SimulatedServer primary = stage.simulationRun.published(stage.spec);
    assertThat(primary.takesWrites()).as(stage.simulationRun.state()).isTrue();
    assertThat(Stage.NODES)
        .anyMatch(node -> stage.simulationRun.server(node).receiver().streamsFrom(primary));
  }

  private static void assertHealthy(Stage stage) {
    assertThat(FinalState.of(stage.simulationRun))
        .as(stage.simulationRun.state())
        .isEqualTo(FinalState.HEALTHY);
  }
}
