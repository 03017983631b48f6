package org.failoverdashboard.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.failoverdashboard.simulation.Stage.ANY_1;
import static org.failoverdashboard.simulation.Stage.ASYNCHRONOUS;
import static org.failoverdashboard.simulation.Stage.policy;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.failoverdashboard.simulation.control.SimulatedControlDatabase;
import org.failoverdashboard.simulation.control.SimulatedControlDatabase.Phase;
import org.failoverdashboard.simulation.postgres.SynchronousNames;
import org.failoverdashboard.simulation.world.InstanceHost;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests user requests: switchovers, and the overrides in scenarios 8, 9 and 17. */
final class RequestScenariosTest {
  private static final int SWITCHOVER_CALL_COUNT = 120;

  @ParameterizedTest
  @CsvSource({"true, orders-3", "true,", "false, orders-2", "false,"})
  void switchoverLosesNoDataAndRejoinsFormerPrimary(boolean synchronous, String target) {
    SynchronousNames names = synchronous ? ANY_1 : ASYNCHRONOUS;
    try (Stage stage = Stage.create(names, 2)) {
      stage.simulationRun.switchOver(stage.spec, target);
      stage.run(20);
      assertThat(stage.primary()).isNotEqualTo("orders-1");
      if (target != null) {
        assertThat(stage.primary()).isEqualTo(target);
      }
      assertThat(stage.term()).isEqualTo(2);
      assertThat(stage.simulationRun.tally().switchovers()).isEqualTo(1);
      assertThat(stage.server(1).receiver().streamsFrom(stage.simulationRun.published(stage.spec)))
          .isTrue();
      assertThat(stage.countEvents("incident.rejoined")).isEqualTo(1);
    }
  }

  @Test
  void switchoverAndSwitchbackBothComplete() {
    try (Stage stage = Stage.create(ANY_1, 1)) {
      stage.simulationRun.switchOver(stage.spec, "orders-2");
      stage.run(20);
      stage.simulationRun.switchOver(stage.spec, "orders-1");
      stage.run(20);
      assertThat(stage.primary()).isEqualTo("orders-1");
      assertThat(stage.server(1).takesWrites()).isTrue();
      assertThat(stage.simulationRun.tally().switchovers()).isEqualTo(2);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3})
  void refusesDisallowedSwitchoverWithoutChanges(int refusalCase) {
    try (Stage stage = Stage.create(ANY_1, 1)) {
      String target = "orders-2";
      switch (refusalCase) {
        case 1 -> stage.simulationRun.pauseCluster(stage.spec, true);
        case 2 -> stage.simulationRun.maintain(stage.spec, target, true);
        default -> stage.injectFault(2, "killed:", stage.server(2)::kill);
      }
      stage.run(7);
      stage.simulationRun.switchOver(stage.spec, target);
      stage.run(10);
      assertThat(stage.countEvents("operation.refused")).isEqualTo(1);
      assertThat(stage.term()).isEqualTo(1);
    }
  }

  /** Every call to the outside that the leader makes in the three seconds after the order. */
  @Test
  @Tag("slow")
  void scenario10SwitchoverCompletesOrRollsBackAfterLeaderCrash() {
    int completedCount = 0;
    int rollbackCount = 0;
    for (int callCount = 1; callCount <= SWITCHOVER_CALL_COUNT; callCount++) {
      try (Stage stage = Stage.create(ANY_1, 2)) {
        InstanceHost leader = stage.leader();
        stage.simulationRun.switchOver(stage.spec, "orders-2");
        Stage.runAtCall(leader, callCount, leader::crash);
        stage.run(60);
        String description = "died before call " + callCount;
        assertThat(stage.isWritable()).as(description).isTrue();
        assertThat(stage.primary()).as(description).isIn("orders-1", "orders-2");
        completedCount += stage.primary().equals("orders-2") ? 1 : 0;
        rollbackCount += stage.countEvents("incident.restored") > 0 ? 1 : 0;
      }
    }
    assertThat(completedCount).isPositive();
    assertThat(rollbackCount).isPositive();
  }

  /** It refuses nothing and answers nothing, as one whose host hangs. */
  @Test
  @Tag("slow")
  void scenario12WritesResumeWhenControlDatabaseHangsDuringSwitchover() {
    int rollbackCount = 0;
    for (int callCount = 1; callCount <= SWITCHOVER_CALL_COUNT; callCount += 3) {
      try (Stage stage = Stage.create(ANY_1, 1)) {
        String leader = stage.leader().host();
        stage.simulationRun.switchOver(stage.spec, "orders-2");
        Stage.runAtCall(
            stage.leader(),
            callCount,
            () -> stage.simulationRun.cut(leader, SimulatedControlDatabase.HOST, true));
        stage.run(8);
        String description = "silent from call " + callCount;
        assertThat(Stage.NODES)
            .as(description)
            .anyMatch(node -> stage.simulationRun.server(node).takesWrites());
        stage.simulationRun.heal(leader, SimulatedControlDatabase.HOST);
        stage.run(60);
        assertThat(stage.isWritable()).as(description).isTrue();
        rollbackCount += stage.countEvents("incident.restored") > 0 ? 1 : 0;
      }
    }
    assertThat(rollbackCount).isPositive();
  }

  /** The other instance keeps running but cannot become the leader. */
  @Test
  @Tag("slow")
  void scenario12WritesResumeWhenLeaderAndControlDatabaseFail() {
    List<Integer> blockedAtCalls = new ArrayList<>();
    for (int callCount = 1; callCount <= SWITCHOVER_CALL_COUNT; callCount += 3) {
      try (Stage stage = Stage.create(ANY_1, 2)) {
        InstanceHost leader = stage.leader();
        stage.simulationRun.switchOver(stage.spec, "orders-2");
        Stage.runAtCall(
            leader,
            callCount,
            () -> {
              leader.crash();
              stage.simulationRun.control().phase(Phase.DOWN);
            });
        stage.run(90);
        if (Stage.NODES.stream()
            .noneMatch(node -> stage.simulationRun.server(node).takesWrites())) {
          blockedAtCalls.add(callCount);
        }
        stage.simulationRun.control().phase(Phase.UP);
        stage.run(60);
        assertThat(stage.isWritable()).as("call %d", callCount).isTrue();
      }
    }
    assertThat(blockedAtCalls).isEmpty();
  }

  /** It goes on with the database, out of the other's sight: never do two take writes. */
  @Test
  @Tag("slow")
  void scenario12IsolatedInstanceDoesNotRollBackLiveLeadersSwitchover() {
    for (int callCount = 1; callCount <= SWITCHOVER_CALL_COUNT; callCount += 8) {
      try (Stage stage = Stage.create(ANY_1, 2)) {
        InstanceHost leader = stage.leader();
        stage.simulationRun.switchOver(stage.spec, "orders-2");
        Stage.runAtCall(
            leader,
            callCount,
            () -> {
              stage.instanceNames().stream()
                  .filter(host -> !host.equals(leader.host()))
                  .forEach(
                      host -> stage.simulationRun.cut(host, SimulatedControlDatabase.HOST, true));
              stage.simulationRun.cut(leader.host(), "orders-2", true);
            });
        stage.run(100);
        stage.simulationRun.heal(leader.host(), "orders-2");
        stage
            .instanceNames()
            .forEach(host -> stage.simulationRun.heal(host, SimulatedControlDatabase.HOST));
        stage.run(60);
        assertThat(stage.isWritable()).as("call %d", callCount).isTrue();
      }
    }
  }

  /** As where both stand in one region: that of the primary and the leader lives on. */
  @Test
  @Tag("slow")
  void scenario12WritesResumeWhenTargetAndControlDatabaseFail() {
    List<Integer> blockedAtCalls = new ArrayList<>();
    for (int callCount = 1; callCount <= 55; callCount++) {
      try (Stage stage = Stage.create(ANY_1, 1)) {
        String leader = stage.leader().host();
        stage.simulationRun.switchOver(stage.spec, "orders-2");
        Stage.runAtCall(
            stage.leader(),
            callCount,
            () -> {
              stage.simulationRun.cut(leader, SimulatedControlDatabase.HOST, true);
              stage.simulationRun.cut(leader, "orders-2", true);
              stage.simulationRun.cut("orders-1", "orders-2", true);
            });
        stage.run(8);
        if (Stage.NODES.stream()
            .noneMatch(node -> stage.simulationRun.server(node).takesWrites())) {
          blockedAtCalls.add(callCount);
        }
        stage.simulationRun.heal(leader, SimulatedControlDatabase.HOST);
        stage.simulationRun.heal(leader, "orders-2");
        stage.simulationRun.heal("orders-1", "orders-2");
        stage.run(60);
      }
    }
    assertThat(blockedAtCalls).as("only where the promotion may be recorded").hasSizeBetween(1, 3);
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 8, 14, 20, 26, 32, 38, 44, 50})
  @Tag("slow")
  void scenario18LeaderSuspendedMidSwitchoverTakesNoStaleAction(int callCount) {
    try (Stage stage = Stage.create(ANY_1, 2)) {
      InstanceHost leader = stage.leader();
      stage.simulationRun.switchOver(stage.spec, "orders-2");
      Stage.runAtCall(leader, callCount, () -> leader.process().pause(Duration.ofSeconds(30)));
      stage.run(90);
      assertThat(stage.isWritable()).isTrue();
    }
  }

  /** Of an asynchronous cluster, whose standbys may lack rows: it waits for its primary. */
  @Test
  @Tag("slow")
  void releasesPrimaryThatRestartsDuringSwitchover() {
    for (int callCount = 1; callCount <= 40; callCount += 3) {
      try (Stage stage = Stage.create(ASYNCHRONOUS, 1)) {
        stage.simulationRun.switchOver(stage.spec, "orders-2");
        Stage.runAtCall(stage.leader(), callCount, () -> stage.killAndRestart(1, 5));
        stage.run(60);
        assertThat(stage.isWritable()).as("call %d", callCount).isTrue();
      }
    }
  }

  /** It answered when the switchover began, and refuses by now: that proves its death. */
  @Test
  @Tag("slow")
  void replacesPrimaryLostDuringSwitchoverWhenLossIsAllowed() {
    for (int callCount = 1; callCount <= 40; callCount += 3) {
      try (Stage stage = Stage.create(ASYNCHRONOUS, 1, policy(1, 1 << 20))) {
        stage.simulationRun.switchOver(stage.spec, "orders-2");
        Stage.runAtCall(stage.leader(), callCount, () -> stage.server(1).kill());
        stage.run(90);
        assertThat(stage.isWritable()).as("call %d", callCount).isTrue();
      }
    }
  }

  /**
   * The rollback lasts until the unavailable standby gets its upstream back. Its reason must not
   * blame a leader change.
   */
  @Test
  @Tag("slow")
  void preservesReasonForSwitchoverRollback() {
    List<String> reasons = new ArrayList<>();
    for (int callCount = 1; callCount <= SWITCHOVER_CALL_COUNT; callCount++) {
      try (Stage stage = Stage.create(ANY_1, 1)) {
        stage.simulationRun.switchOver(stage.spec, "orders-2");
        Stage.runAtCall(stage.leader(), callCount, () -> stage.killAndRestart(2, 10));
        stage.run(60);
        stage.events.stream()
            .filter(event -> event.type().equals("incident.restored"))
            .forEach(event -> reasons.add(event.reason()));
      }
    }
    assertThat(reasons).isNotEmpty().noneMatch(reason -> reason.contains("observer"));
  }

  @Test
  void scenario8OperatorCanAcceptDataLossOfStaleStandby() {
    try (Stage stage = Stage.create(ASYNCHRONOUS, 1, policy(1, 256))) {
      stage.injectFault(3, "killed:", stage.server(3)::kill);
      stage.injectFault(
          2, "cut from the primary:", () -> stage.simulationRun.cut("orders-1", "orders-2", true));
      stage.run(70);
      stage.injectFault(1, "killed:", stage.server(1)::kill);
      stage.simulationRun.failOver(stage.spec, "orders-2", Set.of());
      stage.run(25);
      assertThat(stage.term()).as("no witness is left, and no guard was overridden").isEqualTo(1);

      stage.simulationRun.failOver(
          stage.spec,
          "orders-2",
          Set.of("loss-not-allowed", "not-proved", "silent-without-quorum"));
      stage.run(10);
      assertThat(stage.primary()).isEqualTo("orders-2");
      assertThat(stage.term()).isEqualTo(2);
    }
  }

  /**
   * By naming the node, the operator chooses its history and loses the rows of the other timeline.
   */
  @ParameterizedTest
  @ValueSource(strings = {"orders-2", "orders-3"})
  void scenario9OperatorChoosesAmongDivergedTimelines(String target) {
    try (Stage stage = Stage.create(ANY_1, 1)) {
      stage.simulationRun.pauseCluster(stage.spec, true);
      stage.run(6);
      stage.simulationRun.forkByHand("orders-2");
      stage.run(5);
      stage.simulationRun.pauseCluster(stage.spec, false);
      stage.run(6);
      stage.injectFault(1, "killed:", stage.server(1)::kill);
      stage.run(10);
      stage.simulationRun.failOver(
          stage.spec, null, Set.of("competing-histories", "loss-not-allowed"));
      stage.run(5);
      assertThat(stage.term()).as("no target was named").isEqualTo(1);

      stage.simulationRun.failOver(
          stage.spec, target, Set.of("competing-histories", "loss-not-allowed"));
      stage.run(50);
      assertThat(stage.primary()).isEqualTo(target);
      assertThat(stage.term()).isEqualTo(2);
      assertThat(stage.isWritable()).isTrue();
    }
  }

  @Test
  void scenario17OperatorCanOverrideCooldown() {
    try (Stage stage = Stage.create(ANY_1, 1)) {
      stage.injectFault(1, "killed:", stage.server(1)::kill);
      stage.run(20);
      String second = stage.primary();
      assertThat(second).isNotEqualTo("orders-1");
      stage.simulationRun.fault(second, "killed:", stage.simulationRun.server(second)::kill);
      stage.run(5);
      assertThat(stage.primary()).as("it cools down").isEqualTo(second);

      stage.simulationRun.failOver(stage.spec, null, Set.of("cool-down"));
      stage.run(10);
      assertThat(stage.primary()).isNotEqualTo(second);
      assertThat(stage.term()).isEqualTo(3);
    }
  }
}
