package org.failoverdashboard.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.failoverdashboard.simulation.Stage.ANY_1;
import static org.failoverdashboard.simulation.Stage.ASYNCHRONOUS;
import static org.failoverdashboard.simulation.Stage.policy;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.failoverdashboard.simulation.postgres.SimulatedServer;
import org.failoverdashboard.simulation.postgres.SynchronousNames;
import org.failoverdashboard.simulation.world.ClusterSpec;
import org.failoverdashboard.simulation.world.InstanceHost;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A primary dies, hangs or is cut off, and comes back: rows 1, 2, 5, 17, 20 and 21. */
final class LostPrimaryScenariosTest {
  private static final Duration RECOVERY_TIME = Duration.ofSeconds(1);

  @Test
  void scenario1FailsOverKilledPrimaryImmediately() {
    try (Stage stage = Stage.create(ANY_1, 1)) {
      stage.injectFault(1, "killed:", stage.server(1)::kill);
      stage.run(1);
      assertThat(stage.primary()).isNotEqualTo("orders-1");
      assertThat(stage.server(1).takesWrites()).isFalse();
      assertThat(stage.term()).isEqualTo(2);
    }
  }

  @Test
  void scenario1FailsOverPoweredOffPrimaryAfterTimeout() {
    try (Stage stage = Stage.create(ANY_1, 1)) {
      stage.injectFault(1, "without power:", stage.server(1)::powerOff);
      stage.runMillis(400);
      assertThat(stage.primary()).isEqualTo("orders-1");
      stage.run(2);
      assertThat(stage.primary()).isNotEqualTo("orders-1");
    }
  }

  /** The invariants see to it that it acknowledges nothing between its waking and its fencing. */
  @Test
  void scenario2FailsOverHungPrimaryAndFencesItOnResume() {
    try (Stage stage = Stage.create(ANY_1, 1)) {
      stage.simulationRun.withoutRejoin();
      stage.simulationRun.stubbornClient("orders-1", "orders-1");
      stage.injectFault(1, "hangs:", stage.server(1)::hang);
      stage.run(5);
      assertThat(stage.primary()).isNotEqualTo("orders-1");
      stage.server(1).thaw();
      stage.run(3);
      assertThat(stage.server(1).takesWrites()).isFalse();
      assertThat(stage.countEvents("cluster.stray_primary_fenced")).isPositive();
    }
  }

  @Test
  void scenario5FailsOverIsolatedPrimaryWithDetachedQuorum() {
    try (Stage stage = Stage.create(ANY_1, 1)) {
      List<String> otherHosts = stage.simulationRun.othersThan("orders-1");
      stage.simulationRun.stubbornClient("orders-1", "orders-1");
      stage.injectFault(1, "cut off:", () -> stage.simulationRun.isolate("orders-1", otherHosts));
      stage.run(5);
      assertThat(stage.primary()).isNotEqualTo("orders-1");
    }
  }

  @Test
  void scenario5KeepsIsolatedPrimaryWhenDataLossIsPossible() {
    try (Stage stage = Stage.create(ASYNCHRONOUS, 1)) {
      List<String> otherHosts = stage.simulationRun.othersThan("orders-1");
      stage.simulationRun.stubbornClient("orders-1", "orders-1");
      stage.injectFault(1, "cut off:", () -> stage.simulationRun.isolate("orders-1", otherHosts));
      stage.run(10);
      stage.assertNoFailover();
      assertThat(stage.blockedBy()).isNotEmpty();
    }
  }

  @Test
  void scenario17FailsOverFlappingPrimaryOncePerCooldown() {
    try (Stage stage = Stage.create(ANY_1, 1)) {
      stage.injectFault(1, "killed:", stage.server(1)::kill);
      stage.run(10);
      String second = stage.primary();
      stage.injectFault(1, "killed:", stage.simulationRun.server(second)::kill);
      stage.run(5);
      assertThat(stage.primary()).isEqualTo(second);
      assertThat(stage.term()).isEqualTo(2);
      assertThat(stage.blockedBy()).contains("vetoed");
      stage.simulationRun.server(second).start(RECOVERY_TIME);
      stage.run(5);
      assertThat(stage.simulationRun.server(second).takesWrites()).isTrue();
    }
  }

  @Test
  void scenario20UsesNextCandidateAfterCrashDuringPromotion() {
    try (Stage stage = Stage.create(fiveNodes(), 1)) {
      stage.simulationRun.onPromotion(server ->
          stage.simulationRun.fault(server.name(), "killed while promoted:", server::kill));
      stage.injectFault(1, "killed:", stage.server(1)::kill);
      stage.run(20);
      assertThat(stage.primary()).isNotIn("orders-1", "orders-2");
      assertThat(stage.term()).isEqualTo(2);
      assertThat(stage.isWritable()).isTrue();
    }
  }

  /** What the dead one held was read before, so that the other may follow it without loss. */
  @Test
  void scenario20PromotesLastNodeAndWaitsForStandby() {
    try (Stage stage = Stage.create(ANY_1, 1)) {
      stage.simulationRun.onPromotion(server ->
          stage.simulationRun.fault(server.name(), "killed while promoted:", server::kill));
      stage.injectFault(1, "killed:", stage.server(1)::kill);
      stage.run(40);
      assertThat(stage.primary()).isEqualTo("orders-3");
      assertThat(stage.term()).isEqualTo(2);
      assertThat(stage.countEvents("incident.awaiting_standby")).isPositive();
    }
  }

  /** The next leader finds a recorded promotion whose candidate is down. */
  @Test
  void scenario20UsesNextCandidateWhenCandidateAndLeaderCrash() {
    try (Stage stage = Stage.create(fiveNodes(), 2)) {
      InstanceHost leader = stage.leader();
      stage.simulationRun.onPromotion(server -> {
        stage.simulationRun.fault(server.name(), "killed while promoted:", server::kill);
        leader.crash();
      });
      stage.injectFault(1, "killed:", stage.server(1)::kill);
      stage.run(40);
      assertThat(stage.primary()).isNotIn("orders-1", "orders-2");
      assertThat(stage.term()).isEqualTo(2);
      assertThat(stage.isWritable()).isTrue();
    }
  }

  /** The node returns as an unpublished primary and must not serve clients. */
  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void scenario20FencesCrashedPromotedNodeOnReturn(int instanceCount) {
    try (Stage stage = Stage.create(fiveNodes(), instanceCount)) {
      stage.simulationRun.withoutRejoin();
      List<SimulatedServer> crashedServers = new ArrayList<>();
      stage.simulationRun.onPromotion(server -> {
        crashedServers.add(server);
        killAfterPromotion(stage, server);
      });
      stage.injectFault(1, "killed:", stage.server(1)::kill);
      stage.run(20);
      SimulatedServer promoted = crashedServers.getFirst();
      assertThat(promoted.standby()).isFalse();
      assertThat(stage.primary()).isNotIn("orders-1", promoted.name());
      assertThat(stage.term()).isEqualTo(2);

      stage.simulationRun.stubbornClient(promoted.name(), promoted.name());
      promoted.start(RECOVERY_TIME);
      stage.run(20);
      assertThat(promoted.takesWrites()).isFalse();
      assertThat(stage.isWritable()).isTrue();

      stage.simulationRun.withRejoin();
      stage.run(90); // it is tried ever more seldom
      assertThat(promoted.receiver().streamsFrom(stage.simulationRun.published(stage.spec)))
          .isTrue();
    }
  }

  private static void killAfterPromotion(Stage stage, SimulatedServer server) {
    if (server.standby()) {
      stage.simulationRun.scheduler().afterNanos(100_000, () -> killAfterPromotion(stage, server));
    } else {
      stage.simulationRun.fault(server.name(), "killed when promoted:", server::kill);
    }
  }

  private static ClusterSpec fiveNodes() {
    List<String> nodeNames = List.of("orders-1", "orders-2", "orders-3", "orders-4", "orders-5");
    return ClusterSpec.of("orders", 5, SynchronousNames.any(2, nodeNames), policy(1, 0));
  }

  @Test
  void scenario21FencesAndRejoinsReturningPrimary() {
    try (Stage stage = Stage.create(ANY_1, 1)) {
      stage.simulationRun.withoutRejoin();
      stage.injectFault(1, "killed:", stage.server(1)::kill);
      stage.run(3);
      stage.server(1).start(RECOVERY_TIME);
      stage.run(5);
      assertThat(stage.countEvents("cluster.stray_primary_fenced")).isPositive();
      stage.simulationRun.withRejoin();
      stage.run(30);
      assertThat(stage.countEvents("incident.rejoined")).isEqualTo(1);
      assertThat(stage.server(1).receiver().streamsFrom(stage.simulationRun.published(stage.spec)))
          .isTrue();
    }
  }

  @Test
  void failsOverWhenPolicyAllowsDataLoss() {
    try (Stage stage = Stage.create(ASYNCHRONOUS, 1, policy(1, 1 << 20))) {
      stage.injectFault(1, "killed:", stage.server(1)::kill);
      stage.run(2);
      assertThat(stage.primary()).isNotEqualTo("orders-1");
    }
  }
}
