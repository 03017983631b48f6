package org.failoverdashboard.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.failoverdashboard.simulation.Stage.ANY_1;
import static org.failoverdashboard.simulation.Stage.policy;

import java.time.Duration;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import org.failoverdashboard.simulation.control.SimulatedControlDatabase;
import org.failoverdashboard.simulation.control.SimulatedControlDatabase.Phase;
import org.failoverdashboard.simulation.world.InstanceHost;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Scenarios 10, 11, 18 and 19: instances crash, are suspended, disagree or have their clocks
 * changed.
 */
final class InstanceScenariosTest {
  private static final int FAILOVER_CALL_COUNT = 120;

  @Test
  @Tag("slow")
  void scenario10PromotesOnceAfterLeaderCrashAtAnyCall() {
    assertOnePromotion(2, (_, leader) -> leader.crash());
  }

  @Test
  @Tag("slow")
  void scenario12PromotesOnceAfterControlDatabaseRestartAtAnyCall() {
    long downNanos = Duration.ofSeconds(3).toNanos();
    assertOnePromotion(
        1,
        (stage, _) -> {
          stage.simulationRun.control().phase(Phase.DOWN);
          stage
              .simulationRun
              .scheduler()
              .afterNanos(downNanos, () -> stage.simulationRun.control().phase(Phase.UP));
        });
  }

  /**
   * Every call to the outside that the leader makes within three seconds of the kill is tried.
   *
   * @param fault happens right before it
   */
  private static void assertOnePromotion(int instanceCount, BiConsumer<Stage, InstanceHost> fault) {
    Set<String> primaries = new TreeSet<>();
    for (int callCount = 1; callCount <= FAILOVER_CALL_COUNT; callCount++) {
      try (Stage stage = Stage.create(ANY_1, instanceCount)) {
        InstanceHost leader = stage.leader();
        stage.injectFault(1, "killed:", stage.server(1)::kill);
        Stage.runAtCall(leader, callCount, () -> fault.accept(stage, leader));
        stage.run(40);
        assertThat(stage.term()).as("after %d calls", callCount).isEqualTo(2);
        assertThat(stage.isWritable()).as("call %d", callCount).isTrue();
        primaries.add(stage.primary());
      }
    }
    assertThat(primaries).doesNotContain("orders-1").isNotEmpty();
  }

  @Test
  void scenario11OnlyOneOfTwoLeadersClaimsTerm() {
    try (Stage stage = Stage.create(ANY_1, 2)) {
      InstanceHost first = stage.leader();
      stage.simulationRun.controlClock(Duration.ofHours(1));
      stage.runMillis(1_600);
      assertThat(stage.simulationRun.machines()).filteredOn(InstanceHost::leading).isNotEmpty();
      stage.injectFault(1, "killed:", stage.server(1)::kill);
      stage.run(10);
      assertThat(stage.term()).isEqualTo(2);
      assertThat(first.running()).isTrue();
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 8, 14, 20, 26, 32, 38, 44, 50, 60, 70})
  @Tag("slow")
  void scenario18LeaderSuspendedMidFailoverTakesNoStaleAction(int callCount) {
    try (Stage stage = Stage.create(ANY_1, 2)) {
      InstanceHost leader = stage.leader();
      stage.injectFault(1, "killed:", stage.server(1)::kill);
      Stage.runAtCall(leader, callCount, () -> leader.process().pause(Duration.ofSeconds(30)));
      stage.run(90);
      assertThat(stage.term()).isEqualTo(2);
      assertThat(stage.isWritable()).isTrue();
    }
  }

  @Test
  void scenario19DecisionsIgnoreWallClock() {
    try (Stage stage = Stage.create(ANY_1, 2, policy(2, 0))) {
      stage
          .simulationRun
          .machines()
          .forEach(instanceHost -> instanceHost.process().time().jump(Duration.ofHours(1)));
      stage.run(5);
      assertThat(stage.term()).isEqualTo(1);
      stage.simulationRun.machine(1).process().time().jump(Duration.ofHours(-2));
      stage.injectFault(1, "killed:", stage.server(1)::kill);
      stage.run(5);
      assertThat(stage.primary()).isNotEqualTo("orders-1");
      assertThat(stage.term()).isEqualTo(2);
    }
  }

  @Test
  void leaderIsReplacedWhenDisconnectedFromControlDatabase() {
    try (Stage stage = Stage.create(ANY_1, 2)) {
      String leader = stage.leader().host();
      stage.injectFault(1, "killed:", stage.server(1)::kill);
      stage.simulationRun.cut(leader, SimulatedControlDatabase.HOST, true);
      stage.run(30);
      assertThat(stage.leader().host()).isNotEqualTo(leader);
      assertThat(stage.primary()).isNotEqualTo("orders-1");
    }
  }
}
