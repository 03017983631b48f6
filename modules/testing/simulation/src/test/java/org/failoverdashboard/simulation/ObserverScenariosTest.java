package org.failoverdashboard.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.failoverdashboard.simulation.Stage.ANY_1;
import static org.failoverdashboard.simulation.Stage.policy;

import java.time.Duration;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import org.failoverdashboard.simulation.records.SimulatedControlDatabase;
import org.failoverdashboard.simulation.records.SimulatedControlDatabase.Phase;
import org.failoverdashboard.simulation.world.InstanceHost;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Observers die, pause, disagree and have their clocks set: rows 10, 11, 18 and 19. */
final class ObserverScenariosTest {
  private static final int CALLS_OF_A_FAILOVER = 120;

  @Test
  @Tag("slow")
  void row10WhereverTheLeaderDiesAnotherFinishesWithOnePromotion() {
    assertOnePromotion(2, (_, leader) -> leader.crash());
  }

  @Test
  @Tag("slow")
  void row12WhereverTheControlDatabaseIsRestartedTheFailoverEndsWithOnePromotion() {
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
  private static void assertOnePromotion(int observers, BiConsumer<Stage, InstanceHost> fault) {
    Set<String> primaries = new TreeSet<>();
    for (int calls = 1; calls <= CALLS_OF_A_FAILOVER; calls++) {
      try (Stage stage = Stage.with(ANY_1, observers)) {
        InstanceHost leader = stage.leader();
        stage.fault(1, "killed:", stage.server(1)::kill);
        Stage.atCall(leader, calls, () -> fault.accept(stage, leader));
        stage.run(40);
        assertThat(stage.term()).as("after %d calls", calls).isEqualTo(2);
        assertThat(stage.simulationRun.published(stage.spec).takesWrites())
            .as("call %d", calls)
            .isTrue();
        primaries.add(stage.primary());
      }
    }
    assertThat(primaries).doesNotContain("orders-1").isNotEmpty();
  }

  @Test
  void row11OfTwoThatBelieveToLeadOneClaimsTheTerm() {
    try (Stage stage = Stage.with(ANY_1, 2)) {
      InstanceHost first = stage.leader();
      stage.simulationRun.controlClock(Duration.ofHours(1));
      stage.runMillis(1_600);
      assertThat(stage.simulationRun.machines()).filteredOn(InstanceHost::leading).isNotEmpty();
      stage.fault(1, "killed:", stage.server(1)::kill);
      stage.run(10);
      assertThat(stage.term()).isEqualTo(2);
      assertThat(first.running()).isTrue();
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 8, 14, 20, 26, 32, 38, 44, 50, 60, 70})
  @Tag("slow")
  void row18ALeaderThatSleepsInTheMiddleOfItsPlanActsOnNothingStale(int calls) {
    try (Stage stage = Stage.with(ANY_1, 2)) {
      InstanceHost leader = stage.leader();
      stage.fault(1, "killed:", stage.server(1)::kill);
      Stage.atCall(leader, calls, () -> leader.process().pause(Duration.ofSeconds(30)));
      stage.run(90);
      assertThat(stage.term()).isEqualTo(2);
      assertThat(stage.simulationRun.published(stage.spec).takesWrites()).isTrue();
    }
  }

  @Test
  void row19NoDecisionDependsOnAWallClock() {
    try (Stage stage = Stage.with(ANY_1, 2, policy(2, 0))) {
      stage
          .simulationRun
          .machines()
          .forEach(instanceHost -> instanceHost.process().time().jump(Duration.ofHours(1)));
      stage.run(5);
      assertThat(stage.term()).isEqualTo(1);
      stage.simulationRun.machine(1).process().time().jump(Duration.ofHours(-2));
      stage.fault(1, "killed:", stage.server(1)::kill);
      stage.run(5);
      assertThat(stage.primary()).isNotEqualTo("orders-1");
      assertThat(stage.term()).isEqualTo(2);
    }
  }

  @Test
  void aLeaderCutFromTheControlDatabaseIsReplacedByAnother() {
    try (Stage stage = Stage.with(ANY_1, 2)) {
      String leader = stage.leader().host();
      stage.fault(1, "killed:", stage.server(1)::kill);
      stage.simulationRun.cut(leader, SimulatedControlDatabase.HOST, true);
      stage.run(30);
      assertThat(stage.leader().host()).isNotEqualTo(leader);
      assertThat(stage.primary()).isNotEqualTo("orders-1");
    }
  }
}
