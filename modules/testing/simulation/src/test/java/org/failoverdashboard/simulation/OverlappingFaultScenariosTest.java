package org.failoverdashboard.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.failoverdashboard.simulation.Stage.ANY_1;
import static org.failoverdashboard.simulation.Stage.ASYNCHRONOUS;

import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.failoverdashboard.core.api.FailoverStep;
import org.failoverdashboard.monitoring.api.observations.FailureKind;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.simulation.control.SimulatedControlDatabase;
import org.failoverdashboard.simulation.instance.Policies;
import org.failoverdashboard.simulation.postgres.SynchronousNames;
import org.failoverdashboard.simulation.world.ClusterSpec;
import org.failoverdashboard.simulation.world.FinalState;
import org.junit.jupiter.api.Test;

/**
 * Faults that coincide with a particular step of a failover, switchover or repair. These depend on
 * timing, so each scenario asserts that the situation occurred before it checks the outcome.
 */
final class OverlappingFaultScenariosTest {
  /** The former primary can become the synchronous standby only after the failover has ended. */
  @Test
  void failoverCompletesWhenNoStandbyIsLeftToConfirmCommits() {
    try (Stage stage = Stage.create(cluster(2, 1), 1)) {
      stage.simulationRun.withoutRejoin();
      stage.injectFault(1, "killed:", stage.server(1)::kill);
      stage.run(5);
      assertThat(stage.primary()).isEqualTo("orders-2");
      assertThat(stage.countEvents("incident.awaiting_standby")).isEqualTo(1);
      assertThat(stage.simulationRun.tally().failovers()).isEqualTo(1);

      stage.simulationRun.withRejoin();
      stage.run(20);
      assertHealthy(stage, "orders-2");
    }
  }

  @Test
  void fencesFormerPrimaryThatReturnsWhileFailoverWaitsForStandby() {
    try (Stage stage = Stage.create(cluster(4, 1), 1)) {
      stage.simulationRun.cut("orders-2", "orders-4", true);
      stage.injectFault(1, "killed:", stage.server(1)::kill);
      stage.run(20); // Outlasts the fencing attempts that accompany the promotion.
      assertThat(stage.primary()).isEqualTo("orders-2");
      assertThat(stage.server(4).receiver().streaming()).isFalse();
      stage.server(1).start(Duration.ZERO);
      stage.runUntil("the former primary accepts writes", stage.server(1)::takesWrites);

      stage.run(1);
      assertThat(stage.isFailingOver()).as("still waiting for orders-4").isTrue();
      assertThat(stage.server(1).settings().readOnly()).as("fenced").isTrue();
    }
  }

  @Test
  void failsOverAgainAfterResponseToCompletionRecordIsLost() {
    try (Stage stage = Stage.create(cluster(3, 1), 1)) {
      String leader = stage.leader().host();
      failOverToSecondNode(stage);
      stage.simulationRun.cut(SimulatedControlDatabase.HOST, leader, false);
      stage.run(6); // Outlasts the query timeout.
      stage.simulationRun.heal(SimulatedControlDatabase.HOST, leader);
      stage.run(20);
      assertThat(stage.events).anyMatch(event -> event.reason().contains("no answer for"));
      assertHealthy(stage, "orders-2");

      stage.injectFault(2, "killed:", stage.server(2)::kill);
      stage.run(5);
      assertThat(stage.primary()).isNotEqualTo("orders-2");
      assertThat(stage.simulationRun.tally().failovers()).isEqualTo(2);
    }
  }

  /** A rebuilt node would stream from the primary being replaced, and confirm its commits. */
  @Test
  void doesNotRebuildFormerPrimaryThatRunningFailoverHasDetached() {
    try (Stage stage = Stage.create(cluster(5, 2), 1)) {
      failOverToSecondNode(stage);
      stage.server(1).copyOf(stage.server(2));
      // After a failed probe, it would be detached later than the other standbys.
      stage.runUntil(
          "orders-1 streams and responds",
          () -> streams(stage, 1, 2) && observed(stage, 1).current().isPresent());
      int generation = stage.server(1).generation();
      stage.injectFault(2, "killed:", stage.server(2)::kill);
      stage.runUntil(
          "the detach is recorded",
          () -> stage.simulationRun.hasIntent(FailoverStep.DETACH, "orders-1"));
      // The hung standby delays the promotion, and the primary returns in the meantime.
      stage.injectFault(5, "hangs:", stage.server(5)::hang);
      stage.server(2).start(Duration.ofMillis(100));
      stage.runMillis(900);
      assertThat(stage.isFailingOver()).isTrue();
      assertThat(observed(stage, 2).acceptsWrites()).isTrue();
      assertThat(stage.server(1).settings().upstream()).isEmpty();
      assertThat(stage.countEvents("incident.rejoined")).as("still due to rejoin").isZero();

      stage.runUntil("the failover ends", () -> !stage.isFailingOver());
      assertThat(stage.server(1).generation()).as("not stopped").isEqualTo(generation);
      assertThat(stage.simulationRun.tally().failovers()).isEqualTo(2);
    }
  }

  @Test
  void interruptedSwitchoverRollsBackWhenManualPromotionLeavesTwoPrimaries() {
    try (Stage stage = Stage.create(ANY_1, 2)) {
      stage.simulationRun.switchOver(stage.spec, "orders-2");
      stage.runUntil("the switchover starts", stage::isFailingOver);
      stage.leader().crash();
      stage.simulationRun.promoteByHand("orders-3");
      stage.runUntil("orders-3 accepts writes", stage.server(3)::takesWrites);
      assertThat(stage.server(1).takesWrites()).isTrue();
      assertThat(stage.isFailingOver()).isTrue();

      stage.run(20);
      assertThat(stage.isFailingOver()).as("still running").isFalse();
      assertThat(stage.primary()).isEqualTo("orders-1");
      assertThat(stage.server(1).takesWrites()).isTrue();
      assertThat(streams(stage, 2, 1)).isTrue();
    }
  }

  /** The outdated probes look as if the former primary had replaced the new one. */
  @Test
  void keepsNewPrimaryThatWasLastProbedAsStandbyOfFormerPrimary() {
    ClusterSpec spec = ClusterSpec.of("orders", 2, ASYNCHRONOUS, Stage.policy(1, 0));
    boolean occurred = false;
    for (int delayMillis = 0; delayMillis < 1_000 && !occurred; delayMillis += 25) {
      try (Stage stage = Stage.create(spec, 1)) {
        stage.runMillis(delayMillis);
        // The probe that follows the promotion must take longer than the end of the switchover.
        stage
            .simulationRun
            .network()
            .delay(stage.leader().host(), "orders-2", Duration.ofMillis(5));
        stage.simulationRun.switchOver(stage.spec, "orders-2");
        stage.runUntil(
            "the switchover completes", () -> stage.simulationRun.tally().switchovers() == 1);
        occurred =
            observed(stage, 1).acceptsWrites()
                && observed(stage, 2).lastKnown().orElseThrow().receiver() != null;

        stage.run(20);
        assertThat(stage.countEvents("cluster.primary_adopted")).isZero();
        assertThat(stage.term()).isEqualTo(2);
        assertHealthy(stage, "orders-2");
      }
    }
    assertThat(occurred).as("both probes were outdated").isTrue();
  }

  /** The copy holds all WAL that probes saw on the primary. Only the standby shows the gap. */
  @Test
  void doesNotAdoptRestoredCopyLackingCommitsMadeAfterLastProbeOfPrimary() {
    try (Stage stage = Stage.create(ASYNCHRONOUS, 1)) {
      stage.injectFault(
          1, "rejects probes:", () -> stage.server(1).rejectAll(FailureKind.AUTHENTICATION));
      stage.run(6);
      stage.simulationRun.restore("orders-3", 5);
      stage.injectFault(1, "killed:", stage.server(1)::kill);
      assertThat(stage.server(3).position())
          .isGreaterThan(observed(stage, 1).lastKnown().orElseThrow().position())
          .isLessThan(stage.server(2).position());

      stage.run(10);
      assertThat(observed(stage, 3).acceptsWrites()).isTrue();
      stage.assertNoFailover();
      assertThat(stage.blockedBy()).isNotEmpty();
    }
  }

  /** It never streams, and it accepts writes for as long as the switchover waits for it. */
  @Test
  void promptlyFencesFormerPrimaryThatReturnsAsSwitchoverStarts() {
    try (Stage stage = Stage.create(cluster(4, 1), 1)) {
      stage.simulationRun.withoutRejoin();
      failOverToSecondNode(stage);
      stage.run(5);
      stage.simulationRun.switchOver(stage.spec, "orders-3");
      stage.runUntil("the switchover starts", stage::isFailingOver);
      stage.server(1).start(Duration.ZERO);
      stage.runUntil(
          "orders-1 is repointed like a standby",
          () -> stage.server(1).settings().upstream().equals("orders-3"));
      assertThat(stage.server(1).takesWrites()).isTrue();

      stage.run(3);
      assertThat(stage.server(1).settings().readOnly()).as("fenced").isTrue();
      assertThat(stage.simulationRun.tally().switchovers()).isEqualTo(1);
      assertThat(stage.primary()).isEqualTo("orders-3");
    }
  }

  /** If the intent counted as done, the next leader would take the cascade for a user's choice. */
  @Test
  void repointsStandbyAfterInstanceFailsHavingRecordedIntent() {
    try (Stage stage = Stage.create(cluster(5, 2), 2)) {
      stage.injectFault(5, "killed:", stage.server(5)::kill);
      failOverToSecondNode(stage);
      stage.run(10);
      assertThat(streams(stage, 1, 2)).isTrue();
      assertThat(stage.simulationRun.hasIntent(FailoverStep.REPOINT, "orders-5")).isFalse();
      stage.server(5).start(Duration.ZERO);
      stage.runUntil(
          "the repoint is recorded",
          () -> stage.simulationRun.hasIntent(FailoverStep.REPOINT, "orders-5"));
      stage.leader().crash();
      stage.runMillis(500);
      assertThat(streams(stage, 5, 1)).as("cascades from the former primary").isTrue();

      stage.run(20);
      assertHealthy(stage, "orders-2");
    }
  }

  @Test
  void repointsStandbyThatStoppedDuringTheFailover() {
    try (Stage stage = Stage.create(cluster(5, 2), 1)) {
      stage.injectFault(1, "killed:", stage.server(1)::kill);
      stage.runUntil(
          "the detach is recorded",
          () -> stage.simulationRun.hasIntent(FailoverStep.DETACH, "orders-5"));
      stage.injectFault(5, "killed:", stage.server(5)::kill);
      stage.run(20);
      assertThat(stage.simulationRun.hasIntent(FailoverStep.REPOINT, "orders-5")).isTrue();

      stage.server(5).start(Duration.ZERO);
      stage.runUntil("orders-5 cascades from the former primary", () -> streams(stage, 5, 1));
      stage.run(20);

      assertHealthy(stage, "orders-2");
    }
  }

  /** Has no cooldown, so that a second failover can follow at once. */
  private static ClusterSpec cluster(int nodeCount, int quorum) {
    List<String> names = IntStream.rangeClosed(1, nodeCount).mapToObj(i -> "orders-" + i).toList();
    return ClusterSpec.of(
        "orders", nodeCount, SynchronousNames.any(quorum, names), Policies.of(1, 0, Duration.ZERO));
  }

  /** Returns once the completion is recorded, before the leader receives the response. */
  private static void failOverToSecondNode(Stage stage) {
    stage.injectFault(1, "killed:", stage.server(1)::kill);
    stage.runUntil("the failover completes", () -> stage.simulationRun.tally().failovers() == 1);
    assertThat(stage.primary()).isEqualTo("orders-2");
  }

  private static boolean streams(Stage stage, int standby, int upstream) {
    return stage.server(standby).receiver().streamsFrom(stage.server(upstream));
  }

  /** Returns the leader's view of a node. */
  private static NodeObservations observed(Stage stage, int node) {
    return stage
        .leader()
        .instance()
        .sees(stage.spec.cluster().id())
        .orElseThrow()
        .observations()
        .nodes()
        .get(node - 1);
  }

  private static void assertHealthy(Stage stage, String primary) {
    assertThat(stage.primary()).isEqualTo(primary);
    assertThat(FinalState.of(stage.simulationRun))
        .as(stage.simulationRun.state())
        .isEqualTo(FinalState.HEALTHY);
  }
}
