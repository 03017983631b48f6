package org.failoverdashboard.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.failoverdashboard.regions.api.policy.NoStandbyAction.BLOCK;
import static org.failoverdashboard.regions.api.policy.NoStandbyAction.CONTINUE;

import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.failoverdashboard.common.postgres.ManagedStandbyNames;
import org.failoverdashboard.core.api.FailoverStep;
import org.failoverdashboard.regions.api.policy.NoStandbyAction;
import org.failoverdashboard.regions.api.policy.SynchronousGoal;
import org.failoverdashboard.simulation.instance.DisabledSafeguard;
import org.failoverdashboard.simulation.random.RandomSimulationRun;
import org.failoverdashboard.simulation.random.RandomSimulationRun.Variant;
import org.failoverdashboard.simulation.random.SimulationBatch;
import org.failoverdashboard.simulation.world.ClusterSpec;
import org.failoverdashboard.simulation.world.FinalState;
import org.failoverdashboard.simulation.world.InstanceHost;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Every scenario also fails if an acknowledged commit is lost or two nodes acknowledge commits. */
final class ManagedReplicationScenariosTest {
  private static Stage stage(NoStandbyAction action, int instanceCount, String... regions) {
    return Stage.create(
        ClusterSpec.of("orders", regions.length, Stage.ASYNCHRONOUS, Stage.policy(1, 0))
            .over(regions)
            .managed(SynchronousGoal.REGION, action),
        instanceCount);
  }

  private static String synchronousSetting(Stage stage, int node) {
    return stage.server(node).settings().synchronous().setting();
  }

  private static String standbyNames(int... nodeNumbers) {
    return ManagedStandbyNames.of(IntStream.of(nodeNumbers).mapToObj(i -> "orders-" + i).toList());
  }

  private static void powerOff(Stage stage, int node) {
    stage.injectFault(node, "powered off:", stage.server(node)::powerOff);
  }

  /** Holds back a standby's WAL, as retransmissions on a saturated link do. */
  private static void stallStream(Stage stage, int node, int seconds) {
    stage.simulationRun.cut("orders-1", "orders-" + node, true);
    stage.run(seconds);
    stage.simulationRun.heal("orders-1", "orders-" + node);
  }

  private static long listChanges(Stage stage) {
    return stage.countEvents("cluster.synchronous_standbys_changed");
  }

  @Test
  void standbysThatLagInTurnStayListed() {
    try (Stage stage = stage(BLOCK, 1, "eu", "us", "ap")) {
      long changes = listChanges(stage);
      IntStream.of(2, 3, 2).forEach(node -> stallStream(stage, node, 8));
      assertThat(listChanges(stage)).isEqualTo(changes);
    }
  }

  @Test
  void failsOverWithoutLossWhileListedStandbyLags() {
    try (Stage stage = stage(BLOCK, 1, "eu", "us", "ap")) {
      stage.simulationRun.cut("orders-1", "orders-2", true);
      stage.run(20);
      assertThat(synchronousSetting(stage, 1)).isEqualTo(standbyNames(2, 3));
      powerOff(stage, 1);
      stage.run(10);
      assertThat(stage.primary()).isEqualTo("orders-3");
    }
  }

  @Test
  void respondingStandbyIsDroppedAfterOneMinuteWithoutProgress() {
    try (Stage stage = stage(BLOCK, 1, "eu", "us", "ap")) {
      stallStream(stage, 2, 66);
      assertThat(synchronousSetting(stage, 1)).isEqualTo(standbyNames(3));
    }
  }

  @Test
  void standbyThatRepeatedlyBlocksCommitsIsListedOnceItKeepsUp() {
    try (Stage stage = stage(CONTINUE, 1, "eu", "us")) {
      long changes = listChanges(stage);
      for (int i = 0; i < 4; i++) {
        stallStream(stage, 2, 5);
        assertThat(synchronousSetting(stage, 1)).isEmpty();
        stage.run(2);
      }
      assertThat(listChanges(stage) - changes).as("dropped, added and dropped").isEqualTo(3);
      stage.run(30);
      assertThat(synchronousSetting(stage, 1)).isEqualTo(standbyNames(2));
    }
  }

  @Test
  void clusterSurvivesLossOfPrimaryRegion() {
    try (Stage stage = stage(CONTINUE, 1, "eu", "us", "eu")) {
      assertThat(synchronousSetting(stage, 1)).isEqualTo(standbyNames(2));
      assertThat(synchronousSetting(stage, 2)).isEqualTo(standbyNames(1, 3));
      powerOff(stage, 1);
      powerOff(stage, 3);
      stage.run(15);
      assertThat(stage.primary()).isEqualTo("orders-2");
      assertThat(synchronousSetting(stage, 2)).isEmpty();
    }
  }

  @Test
  void failsOverAfterLostStandbyLeftSynchronousList() {
    try (Stage stage = stage(BLOCK, 1, "eu", "us", "ap")) {
      powerOff(stage, 3);
      stage.run(8);
      assertThat(synchronousSetting(stage, 1)).isEqualTo(standbyNames(2));
      powerOff(stage, 1);
      stage.run(15);
      assertThat(stage.primary()).isEqualTo("orders-2");
    }
  }

  @Test
  void commitsStallWithoutStandbyInAnotherRegion() {
    try (Stage stage = stage(BLOCK, 1, "eu", "us", "eu")) {
      powerOff(stage, 2);
      stage.run(15);
      assertThat(synchronousSetting(stage, 1)).isEqualTo(standbyNames(2));
      assertThat(stage.diagnosis()).isEqualTo("COMMITS_STALLED");
    }
  }

  @Test
  void commitsContinueWithLocalStandbyThenWithoutAnyUntilRecovery() {
    try (Stage stage = stage(CONTINUE, 1, "eu", "us", "eu")) {
      stage.killAndRestart(2, 18);
      stage.run(8);
      assertThat(synchronousSetting(stage, 1)).isEqualTo(standbyNames(3));
      powerOff(stage, 3);
      stage.run(8);
      assertThat(synchronousSetting(stage, 1)).isEmpty();
      stage.run(12);
      assertThat(synchronousSetting(stage, 1)).isEqualTo(standbyNames(2));
      powerOff(stage, 1);
      stage.run(10);
      assertThat(stage.primary()).isEqualTo("orders-2");
    }
  }

  @Test
  void synchronousStandbyNamesFollowInventoryChanges() {
    try (Stage stage = stage(BLOCK, 1, "eu", "us", "ap")) {
      stage.simulationRun.setMember(stage.spec, "orders-3", false);
      stage.run(8);
      assertThat(synchronousSetting(stage, 1)).isEqualTo(standbyNames(2));
      assertThat(synchronousSetting(stage, 2)).isEqualTo(standbyNames(1));
      stage.simulationRun.setMember(stage.spec, "orders-3", true);
      stage.run(8);
      assertThat(synchronousSetting(stage, 1)).isEqualTo(standbyNames(2, 3));
    }
  }

  @Test
  void keepsAndUsesUserDefinedStandbyNamesInFailover() {
    try (Stage stage = stage(CONTINUE, 1, "eu", "us", "eu")) {
      IntStream.of(1, 2, 3).forEach(node -> stage.server(node).settings().synchronous(Stage.ANY_1));
      stage.run(8);
      powerOff(stage, 1);
      stage.run(10);
      assertThat(stage.primary()).isNotEqualTo("orders-1");
      assertThat(IntStream.of(1, 2, 3).mapToObj(node -> synchronousSetting(stage, node)))
          .containsOnly(Stage.ANY_1.setting());
    }
  }

  /** The new leader last saw the primary wait for orders-2, which lacks the later commits. */
  @Test
  void instanceWithStaleSettingDoesNotFailOver() {
    try (Stage stage = stage(CONTINUE, 2, "eu", "us")) {
      InstanceHost leader = stage.leader();
      List<String> otherInstances =
          stage.instanceNames().stream().filter(it -> !it.equals(leader.host())).toList();
      stage.injectFault(
          1,
          "isolated:",
          () ->
              stage.simulationRun.isolate(
                  "orders-1", List.of(otherInstances.getFirst(), "orders-2")));
      stage.run(8);
      assertThat(synchronousSetting(stage, 1)).isEmpty();
      leader.crash();
      powerOff(stage, 1);
      stage.run(20);
      assertThat(stage.primary()).isEqualTo("orders-1");
      assertThat(stage.blockedBy()).contains("loss-not-allowed");
    }
  }

  @Test
  void restoredNodeThatStartsDuringItsRejoinIsLeftToOperator() {
    try (Stage stage = stage(BLOCK, 1, "eu", "us", "ap")) {
      // With the archive, the restore chooses a later timeline than the failover.
      stage.simulationRun.shareArchive(stage.spec);
      stage.injectFault(1, "killed:", stage.server(1)::kill);
      stage.runUntil("orders-2 is the primary", () -> stage.primary().equals("orders-2"));
      stage.simulationRun.restore("orders-1", 10);
      stage.server(1).kill();
      stage.runUntil("the rejoin starts", () -> stage.countEvents("node.rejoin_started") > 0);
      stage.server(1).start(Duration.ZERO);
      stage.run(15);

      assertThat(stage.blockedBy()).contains("competing-primaries");
      assertThat(FinalState.afterLong(stage.simulationRun)).isEqualTo(FinalState.DEGRADED);
    }
  }

  @Test
  void standbyThatMissedRollbackLeavesFormerCandidate() {
    try (Stage stage = stage(CONTINUE, 1, "eu", "us", "ap")) {
      stage.injectFault(1, "hangs:", stage.server(1)::hang);
      stage.runUntil(
          "orders-2 is chosen",
          () -> stage.simulationRun.hasIntent(FailoverStep.PROMOTE, "orders-2"));
      stage.injectFault(2, "shut down:", stage.server(2)::shutDown);
      stage.run(1);
      stage.simulationRun.setMember(stage.spec, "orders-2", false);
      stage.simulationRun.setMember(stage.spec, "orders-3", false);
      stage.server(1).thaw();
      stage.runUntil("the failover is abandoned", () -> !stage.isFailingOver());
      assertThat(stage.server(3).settings().upstream()).isEqualTo("orders-2");

      stage.server(2).start(Duration.ZERO);
      stage.simulationRun.setMember(stage.spec, "orders-2", true);
      stage.run(10);
      stage.simulationRun.setMember(stage.spec, "orders-3", true);
      stage.run(10);

      assertThat(stage.primary()).isEqualTo("orders-1");
      assertThat(FinalState.of(stage.simulationRun)).isEqualTo(FinalState.HEALTHY);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {6, 50})
  void failsOverJustAfterLostStandbyLeftSynchronousList(int millis) {
    try (Stage stage = stage(BLOCK, 1, "eu", "us", "ap")) {
      powerOff(stage, 3);
      killPrimaryAfterChange(stage, standbyNames(2), millis);
      assertThat(stage.primary()).isEqualTo("orders-2");
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {6, 50})
  void failsOverJustAfterOnlyStandbyWasListedAgain(int millis) {
    try (Stage stage = stage(CONTINUE, 1, "eu", "us")) {
      stage.killAndRestart(2, 9);
      stage.run(8);
      killPrimaryAfterChange(stage, standbyNames(2), millis);
      assertThat(stage.primary()).isEqualTo("orders-2");
    }
  }

  private static void killPrimaryAfterChange(Stage stage, String setting, int millis) {
    stage.runUntil("the list changes", () -> synchronousSetting(stage, 1).equals(setting));
    stage.runMillis(millis);
    stage.injectFault(1, "killed:", stage.server(1)::kill);
    stage.run(12);
  }

  @Test
  @Tag("slow")
  void membershipChangesDuringFaultsLoseNoCommit() throws InterruptedException {
    int seedCount = 60;
    int maxFailures = 5;
    SimulationBatch batch =
        SimulationBatch.run(
            1,
            seedCount,
            seed -> RandomSimulationRun.run(seed, Variant.MANAGED, DisabledSafeguard.NONE),
            maxFailures);
    assertThat(batch.failed().stream().map(Throwable::getMessage).toList()).isEmpty();
    assertThat(batch.tally().runs()).isEqualTo(seedCount);
    assertThat(batch.tally().failovers()).isGreaterThanOrEqualTo(seedCount / 10);
  }
}
