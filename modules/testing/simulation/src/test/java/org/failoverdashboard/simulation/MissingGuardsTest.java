package org.failoverdashboard.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.failoverdashboard.simulation.Stage.ANY_1;
import static org.failoverdashboard.simulation.Stage.ASYNCHRONOUS;
import static org.failoverdashboard.simulation.Stage.policy;

import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.failoverdashboard.monitoring.api.observations.FailureKind;
import org.failoverdashboard.regions.api.inventory.Promotion;
import org.failoverdashboard.simulation.instance.DisabledSafeguard;
import org.failoverdashboard.simulation.postgres.SynchronousNames;
import org.failoverdashboard.simulation.world.ClusterSpec;
import org.failoverdashboard.simulation.world.InstanceHost;
import org.failoverdashboard.simulation.world.InvariantViolation;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Shows that the simulation detects faults: disabling any safeguard violates an invariant. */
final class MissingGuardsTest {
  private static final ClusterSpec SYNCHRONOUS = ClusterSpec.of("orders", 3, ANY_1, policy(1, 0));

  @Test
  void replacesLivePrimaryWithoutWitnessCheck() {
    assertThat(
            violatedInvariant(
                SYNCHRONOUS,
                1,
                DisabledSafeguard.WITNESSES_IGNORED,
                stage -> {
                  // Only who has streamed for a while is a witness for certain.
                  stage.run(3);
                  stage.injectFault(
                      1,
                      "isolated from the instances:",
                      () -> stage.simulationRun.isolate("orders-1", stage.instanceNames()));
                }))
        .isEqualTo("evidence");
  }

  @Test
  void stepsRunUnrecordedWhenIntentRecordingIsDisabled() {
    assertThat(
            violatedInvariant(
                SYNCHRONOUS, 1, DisabledSafeguard.INTENT_SKIPPED, MissingGuardsTest::killPrimary))
        .isEqualTo("intent-first");
  }

  @Test
  void losesAcknowledgedRowsWithoutLossGuard() {
    ClusterSpec asynchronous = ClusterSpec.of("orders", 3, ASYNCHRONOUS, policy(1, 0));
    assertThat(
            violatedInvariant(
                asynchronous, 1, DisabledSafeguard.LOSS_IGNORED, MissingGuardsTest::killPrimary))
        .isEqualTo("loss");
  }

  @Test
  void leavesFailureDomainWithoutApprovalCheck() {
    assertThat(
            violatedInvariant(
                SYNCHRONOUS.overSites("home", "away", "away"),
                1,
                DisabledSafeguard.OTHER_DOMAINS_IGNORED,
                MissingGuardsTest::killPrimary))
        .isEqualTo("approval");
  }

  @Test
  void promotesLaggingStandbyWithoutPositionCheck() {
    assertThat(
            violatedInvariant(
                SYNCHRONOUS,
                1,
                DisabledSafeguard.POSITIONS_INVENTED,
                stage -> {
                  stage.injectFault(
                      2, "cut:", () -> stage.simulationRun.cut("orders-1", "orders-2", true));
                  stage.run(3);
                  killPrimary(stage);
                }))
        .isEqualTo("durable");
  }

  @Test
  void promotesStandbyPastForkWithoutTimelineProof() {
    assertThat(
            violatedInvariant(
                TimelineScenariosTest.twoRegions(0),
                1,
                DisabledSafeguard.TIMELINE_PROOF_SKIPPED,
                TimelineScenariosTest::losePrimaryWithStandbyPastFork))
        .isEqualTo("durable");
  }

  @Test
  void reportsFalseLosslessVerdictWithoutTimelineProof() {
    assertThat(
            violatedInvariant(
                TimelineScenariosTest.twoRegions(1 << 20),
                1,
                DisabledSafeguard.TIMELINE_PROOF_SKIPPED,
                TimelineScenariosTest::losePrimaryWithStandbyPastFork))
        .isEqualTo("lossless");
  }

  @Test
  void promotesStandbyWithPartialSegmentWithoutTimelineProof() {
    assertThat(
            violatedInvariant(
                SYNCHRONOUS,
                1,
                DisabledSafeguard.TIMELINE_PROOF_SKIPPED,
                TimelineScenariosTest::losePrimaryDuringFirstSegment))
        .isEqualTo("whole-segment");
  }

  /** The primary wakes while a standby is promoted, and the other still confirms its commits. */
  @Test
  void formerPrimaryKeepsAcknowledgingCommitsUnlessStandbysAreDetached() {
    assertThat(
            violatedInvariant(
                SYNCHRONOUS,
                1,
                DisabledSafeguard.DETACH_SKIPPED,
                stage -> {
                  stage.simulationRun.stubbornClient("orders-1", "orders-1");
                  stage.simulationRun.onPromotion(server -> stage.server(1).thaw());
                  stage
                      .simulationRun
                      .network()
                      .delay("instance-1", "orders-3", Duration.ofMillis(100));
                  stage.injectFault(1, "hangs:", stage.server(1)::hang);
                  stage.simulationRun.cut("orders-1", "instance-1", true);
                }))
        .isIn("durable", "one-primary");
  }

  /** The promoted one is only cut off from the leader, which promotes another beside it. */
  @Test
  void promotesTwiceInTermWithoutProofOfFailure() {
    List<String> nodeNames = List.of("orders-1", "orders-2", "orders-3", "orders-4", "orders-5");
    ClusterSpec spec =
        ClusterSpec.of("orders", 5, SynchronousNames.any(2, nodeNames), policy(1, 0));
    assertThat(
            violatedInvariant(
                spec,
                1,
                DisabledSafeguard.SUSPICION_IS_PROOF,
                stage -> {
                  stage.simulationRun.onPromotion(
                      server -> stage.simulationRun.cut(server.name(), "instance-1", true));
                  killPrimary(stage);
                }))
        .isEqualTo("one-promotion");
  }

  @Test
  void detectsIgnoredMaintenanceAndPromotionSettings() {
    ClusterSpec neverPromoteSpec = SYNCHRONOUS.with("orders-2", false, Promotion.NEVER);
    assertThat(
            violatedInvariant(
                neverPromoteSpec,
                1,
                DisabledSafeguard.NEVER_PROMOTE_IGNORED,
                MissingGuardsTest::killPrimary))
        .isEqualTo("never-promote");
    ClusterSpec maintenanceSpec = SYNCHRONOUS.with("orders-2", true, Promotion.ALLOWED);
    assertThat(
            violatedInvariant(
                maintenanceSpec,
                1,
                DisabledSafeguard.MAINTENANCE_IGNORED,
                MissingGuardsTest::killPrimary))
        .isEqualTo("maintenance");
  }

  @Test
  void formerPrimaryAcceptsWritesWithoutFencing() {
    assertThat(
            violatedInvariant(
                SYNCHRONOUS,
                1,
                DisabledSafeguard.FENCE_SKIPPED,
                stage -> {
                  stage.simulationRun.withoutRejoin();
                  killPrimary(stage);
                  stage.run(3);
                  stage.server(1).start(Duration.ofSeconds(1));
                }))
        .isEqualTo("fenced");
  }

  /** A role's setting overrides the server's read-only default, and its commits need no standby. */
  @Test
  void readOnlyFenceAloneDoesNotStopForcedWrites() {
    ClusterSpec lossAllowedSpec =
        ClusterSpec.of("orders", 3, ASYNCHRONOUS, policy(1, Long.MAX_VALUE));
    Consumer<Stage> returnScenario =
        stage -> {
          stage.simulationRun.withoutRejoin();
          stage.simulationRun.stubbornClient("orders-1", "orders-1");
          killPrimary(stage);
          stage.run(3);
          stage.server(1).start(Duration.ofSeconds(1));
        };
    assertThat(violatedInvariant(lossAllowedSpec, 1, DisabledSafeguard.NONE, returnScenario))
        .isEmpty();
    assertThat(
            violatedInvariant(
                lossAllowedSpec, 1, DisabledSafeguard.FENCE_FOR_THE_OBEDIENT, returnScenario))
        .isEqualTo("fenced");
  }

  /**
   * The primary is down and no data loss is allowed. An operator restores a standby from a backup.
   */
  @Test
  void publishesRestoredServerWithoutTimelineCheck() {
    ClusterSpec asynchronous = ClusterSpec.of("orders", 3, ASYNCHRONOUS, policy(1, 0));
    Consumer<Stage> restoreScenario =
        stage -> {
          killPrimary(stage);
          stage.run(3);
          stage.simulationRun.restore("orders-3", 20);
        };
    assertThat(violatedInvariant(asynchronous, 1, DisabledSafeguard.NONE, restoreScenario))
        .isEmpty();
    assertThat(
            violatedInvariant(
                asynchronous, 1, DisabledSafeguard.HISTORIES_INVENTED, restoreScenario))
        .isEqualTo("followed");
  }

  /** Wherever the leader dies; at some points its heir begins a second failover. */
  @Test
  @Tag("slow")
  void runsConcurrentFailoversWithoutTermCheck() {
    assertThat(
            IntStream.rangeClosed(1, 30)
                .mapToObj(callCount ->
                    violatedInvariant(
                        SYNCHRONOUS,
                        2,
                        DisabledSafeguard.TERM_NOT_COMPARED,
                        stage -> {
                          InstanceHost leader = stage.leader();
                          killPrimary(stage);
                          Stage.runAtCall(leader, callCount, leader::crash);
                        })))
        .contains("one-failover");
  }

  @Test
  @Tag("slow")
  void switchoverLosesRowsWithoutQuiescing() {
    ClusterSpec asynchronous = ClusterSpec.of("orders", 3, ASYNCHRONOUS, policy(1, 0));
    assertThat(
            violatedInvariant(
                asynchronous,
                1,
                DisabledSafeguard.QUIESCE_SKIPPED,
                stage -> {
                  IntStream.range(0, 40)
                      .forEach(client ->
                          stage.simulationRun.stubbornClient("client-" + client, "orders-1"));
                  stage.simulationRun.switchOver(stage.spec, "orders-2");
                }))
        .isIn("durable", "one-primary");
  }

  /**
   * The leader sleeps right before it records whom it promotes. Its heir does not reach that one,
   * and promotes another; then the sleeper wakes.
   */
  @ParameterizedTest
  @EnumSource(names = {"TOKEN_IGNORED", "NONE"})
  @Tag("slow")
  void staleLeaderPromotesAgainWithoutLeaseToken(DisabledSafeguard disabledSafeguard) {
    List<String> nodeNames = List.of("orders-1", "orders-2", "orders-3", "orders-4", "orders-5");
    ClusterSpec spec =
        ClusterSpec.of("orders", 5, SynchronousNames.any(2, nodeNames), policy(1, 0));
    List<String> violations =
        IntStream.rangeClosed(10, 40)
            .mapToObj(callCount ->
                violatedInvariant(
                    spec,
                    2,
                    disabledSafeguard,
                    stage -> {
                      InstanceHost leader = stage.leader();
                      killPrimary(stage);
                      Stage.runAtCall(
                          leader, callCount, () -> suspendUntilNextLeaderPromotes(stage, leader));
                    }))
            .toList();
    assertThat(violations)
        .containsAll(
            disabledSafeguard == DisabledSafeguard.NONE
                ? List.of("")
                : List.of("", "one-promotion"))
        .allMatch(it -> it.isEmpty() || disabledSafeguard != DisabledSafeguard.NONE);
  }

  private static void suspendUntilNextLeaderPromotes(Stage stage, InstanceHost leader) {
    boolean[] resumed = {false};
    stage
        .simulationRun
        .scheduler()
        .every(
            Duration.ofMillis(10),
            () -> {
              if (!resumed[0]) {
                leader.process().pause(Duration.ofMillis(25));
              }
            });
    leader.process().pause(Duration.ofMillis(25));
    stage.simulationRun.onPromotion(server -> resumed[0] = true);
    stage.simulationRun.machines().stream()
        .filter(instanceHost -> instanceHost != leader)
        .forEach(nextLeader -> stage.simulationRun.cut(nextLeader.host(), "orders-2", true));
  }

  /** Scenario 6. A promoted node would either reach no standby or be one that was disconnected. */
  @Test
  void replacesLivePrimaryIfStalledCommitsCountAsFailure() {
    assertSafeguardMatters(
        DisabledSafeguard.STALLED_COMMITS_ARE_DEATH,
        stage ->
            stage.injectFault(
                1,
                "cut from standbys:",
                () -> stage.simulationRun.isolate("orders-1", List.of("orders-2", "orders-3"))));
  }

  /** Row 14. */
  @Test
  void replacesLivePrimaryIfRejectionCountsAsFailure() {
    assertSafeguardMatters(
        DisabledSafeguard.REJECTION_IS_DEATH,
        stage ->
            stage.injectFault(
                1, "rejects:", () -> stage.server(1).rejectAll(FailureKind.TOO_MANY_CONNECTIONS)));
  }

  /** Row 15. */
  @Test
  void replacesLivePrimaryIfStalledDiskCountsAsFailure() {
    assertSafeguardMatters(
        DisabledSafeguard.STALLED_WRITES_ARE_DEATH,
        stage -> stage.injectFault(1, "disk wedged:", () -> stage.server(1).wedge(true)));
  }

  /** Row 16. */
  @Test
  void failsOverUnreachableFleetWithoutCircuitBreaker() {
    assertSafeguardMatters(
        DisabledSafeguard.CIRCUIT_BREAKER_IGNORED, stage -> stage.powerOffPrimaries(3));
  }

  /** Row 17. */
  @Test
  void replacesFlappingPrimaryAgainWithoutCooldown() {
    Consumer<Stage> flappingScenario =
        stage -> {
          killPrimary(stage);
          stage.run(10);
          String second = stage.primary();
          stage.injectFault(1, "killed:", stage.simulationRun.server(second)::kill);
        };
    assertThat(termAfter(DisabledSafeguard.NONE, flappingScenario)).isEqualTo(2);
    assertThat(termAfter(DisabledSafeguard.COOL_DOWN_IGNORED, flappingScenario)).isEqualTo(3);
  }

  private static void assertSafeguardMatters(
      DisabledSafeguard disabledSafeguard, Consumer<Stage> scenario) {
    assertThat(termAfter(DisabledSafeguard.NONE, scenario)).as("with the guard").isEqualTo(1);
    assertThat(termAfter(disabledSafeguard, scenario)).as("without it").isNotEqualTo(1);
  }

  /** The term of the first of six clusters; 0 when an invariant was broken. */
  private static long termAfter(DisabledSafeguard disabledSafeguard, Consumer<Stage> scenario) {
    try (Stage stage = Stage.create(Stage.fleet(6), 1, disabledSafeguard)) {
      scenario.accept(stage);
      stage.run(30);
      return stage.term();
    } catch (InvariantViolation violation) {
      return 0;
    }
  }

  /** Nothing is said to have happened, and something is done. */
  @Test
  void detectsActionOnClusterWithoutFault() {
    assertThat(
            violatedInvariant(
                SYNCHRONOUS, 1, DisabledSafeguard.NONE, stage -> stage.server(1).kill()))
        .isEqualTo("untouched");
  }

  private static void killPrimary(Stage stage) {
    stage.injectFault(1, "killed:", stage.server(1)::kill);
  }

  /** The name of the invariant that is broken; empty when none is. */
  private static String violatedInvariant(
      ClusterSpec spec,
      int instanceCount,
      DisabledSafeguard disabledSafeguard,
      Consumer<Stage> scenario) {
    Throwable thrown =
        catchThrowable(() -> {
          try (Stage stage = Stage.create(spec, instanceCount, disabledSafeguard)) {
            scenario.accept(stage);
            stage.run(40);
          }
        });
    return thrown instanceof InvariantViolation violation ? violation.invariant() : "";
  }
}
