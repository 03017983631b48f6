package org.failoverdashboard.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.failoverdashboard.simulation.Stage.ANY_1;

import org.failoverdashboard.simulation.control.SimulatedControlDatabase.Phase;
import org.failoverdashboard.simulation.world.InstanceHost;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Scenarios 12 and 13: the control database or Redis is unavailable. */
final class RecordsScenariosTest {
  /** Calls to the outside that the leader makes from the death of the primary on. */
  private static final int CALLS_BEFORE_PROMOTION = 19;

  @ParameterizedTest
  @EnumSource(
      value = Phase.class,
      names = {"DOWN", "READ_ONLY"})
  void scenario12DefersFailoverUntilControlDatabaseReturns(Phase phase) {
    try (Stage stage = Stage.create(ANY_1, 1)) {
      stage.simulationRun.control().phase(phase);
      stage.run(10);
      stage.injectFault(1, "killed:", stage.server(1)::kill);
      stage.run(10);
      stage.assertNoFailover();
      assertThat(stage.diagnosis()).isEqualTo("PRIMARY_DEAD");
      stage.simulationRun.control().phase(Phase.UP);
      stage.run(10);
      assertThat(stage.primary()).isNotEqualTo("orders-1");
      assertThat(stage.term()).isEqualTo(2);
    }
  }

  @Test
  void scenario12SlowControlDatabaseDelaysButNeverRepeatsFailover() {
    try (Stage stage = Stage.create(ANY_1, 2)) {
      stage.simulationRun.control().phase(Phase.SLOW);
      stage.injectFault(1, "killed:", stage.server(1)::kill);
      stage.run(60);
      stage.simulationRun.control().phase(Phase.UP);
      stage.run(30);
      assertThat(stage.primary()).isNotEqualTo("orders-1");
      assertThat(stage.term()).isEqualTo(2);
    }
  }

  /**
   * The next leader finds detached standbys and no record of the failover. Once a node has been
   * promoted, a user must choose the primary.
   */
  @Test
  @Tag("slow")
  void scenario12StandbysActAsWitnessesAfterFailoverRecordsAreLost() {
    for (int callCount = 1; callCount < CALLS_BEFORE_PROMOTION; callCount++) {
      try (Stage stage = Stage.create(ANY_1, 2)) {
        InstanceHost leader = stage.leader();
        stage.injectFault(1, "killed:", stage.server(1)::kill);
        Stage.runAtCall(
            leader,
            callCount,
            () -> {
              leader.crash();
              // What it had under way is recorded as long as it arrives.
              stage
                  .simulationRun
                  .scheduler()
                  .afterNanos(50_000_000, stage.simulationRun::controlDatabaseForgets);
            });
        stage.run(60);
        assertThat(stage.isWritable()).as("call %d", callCount).isTrue();
      }
    }
  }

  /** No world has a Redis: what is decided here is decided without one. */
  @Test
  void scenario13FailoverWorksWithoutRedis() {
    try (Stage stage = Stage.create(ANY_1, 3)) {
      stage.injectFault(1, "killed:", stage.server(1)::kill);
      stage.run(3);
      assertThat(stage.primary()).isNotEqualTo("orders-1");
    }
  }
}
