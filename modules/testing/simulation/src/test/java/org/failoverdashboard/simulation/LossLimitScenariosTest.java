package org.failoverdashboard.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.failoverdashboard.regions.api.policy.NoStandbyAction.BLOCK;
import static org.failoverdashboard.regions.api.policy.NoStandbyAction.CONTINUE;

import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.failoverdashboard.common.postgres.GatedList;
import org.failoverdashboard.common.postgres.ManagedStandbyNames;
import org.failoverdashboard.regions.api.policy.NoStandbyAction;
import org.failoverdashboard.regions.api.policy.SynchronousGoal;
import org.failoverdashboard.regions.api.policy.TimingProfile;
import org.failoverdashboard.simulation.instance.DisabledSafeguard;
import org.failoverdashboard.simulation.world.ClusterSpec;
import org.failoverdashboard.simulation.world.InstanceHost;
import org.failoverdashboard.simulation.world.InvariantViolation;
import org.failoverdashboard.simulation.world.Sites;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The goal {@code bounded}. Every scenario also fails if the loss exceeds the limit, or a replaced
 * primary acknowledges a later commit.
 */
final class LossLimitScenariosTest {
  /** Four rows, which the clients write in less than a lease. */
  private static final long SMALL_LIMIT = 512;

  private static final long LARGE_LIMIT = 1 << 20;

  private static ClusterSpec cluster(long limit, NoStandbyAction action, String... regions) {
    return ClusterSpec.of("orders", regions.length, Stage.ASYNCHRONOUS, Stage.policy(1, limit))
        .over(regions)
        .managed(SynchronousGoal.BOUNDED, action);
  }

  private static ClusterSpec threeNodes(long limit) {
    return cluster(limit, CONTINUE, "home", "home", "away");
  }

  private static Stage stage(ClusterSpec spec) {
    return stage(spec, DisabledSafeguard.NONE);
  }

  /** The first instance leads. It and the last one are outside the primary's region. */
  private static Stage stage(ClusterSpec spec, DisabledSafeguard safeguard) {
    return Stage.create(
        spec,
        4,
        safeguard,
        run -> {
          new Sites(run, spec).placeInstances(List.of("away", "home", "home", "third"));
          run.stubbornClient("orders-1", "orders-1");
          run.machines().stream().skip(1).forEach(it -> it.process().pause(Duration.ofMillis(500)));
        });
  }

  private static Runnable isolate(Stage stage) {
    return new Sites(stage.simulationRun, stage.spec).isolatePrimary(false);
  }

  private static String setting(Stage stage) {
    return stage.simulationRun.published(stage.spec).settings().synchronous().setting();
  }

  private static List<String> gates(Stage stage) {
    return stage.simulationRun.published(stage.spec).senders().gates().hosts();
  }

  private static InstanceHost gate(Stage stage) {
    return stage.simulationRun.machines().stream()
        .filter(it -> gates(stage).contains(it.host()))
        .findFirst()
        .orElseThrow();
  }

  private static int commitsIn(Stage stage, int millis) {
    int before = stage.simulationRun.acknowledgedRows(stage.spec);
    stage.runMillis(millis);
    return stage.simulationRun.acknowledgedRows(stage.spec) - before;
  }

  private static String violation(
      ClusterSpec spec, DisabledSafeguard safeguard, Consumer<Stage> scenario) {
    InvariantViolation violation =
        catchThrowableOfType(
            InvariantViolation.class,
            () -> {
              try (Stage stage = stage(spec, safeguard)) {
                scenario.accept(stage);
                stage.run(20);
              }
            });
    return violation == null ? "" : violation.invariant();
  }

  @Test
  void listsOneLocalStandbyAndAdmitsOneGateFromThePrimarysRegion() {
    try (Stage stage = stage(cluster(LARGE_LIMIT, BLOCK, "home", "home", "home", "away"))) {
      assertThat(GatedList.parse(setting(stage)).orElseThrow())
          .satisfies(it -> assertThat(it.local()).isIn("orders-2", "orders-3"))
          .satisfies(it -> assertThat(it.distant()).containsExactly("orders-4"));
      assertThat(gates(stage)).singleElement().isIn("instance-2", "instance-3");
    }
  }

  @Test
  void clusterInOneFailureDomainHasNoGate() {
    try (Stage stage = stage(cluster(LARGE_LIMIT, BLOCK, "home", "home", "home"))) {
      assertThat(setting(stage)).isEqualTo(ManagedStandbyNames.of(List.of("orders-2", "orders-3")));
    }
  }

  @ParameterizedTest
  @ValueSource(longs = {SMALL_LIMIT, LARGE_LIMIT})
  void isolatedSiteFailsOverWithoutOverlap(long limit) {
    try (Stage stage = stage(threeNodes(limit))) {
      Runnable reconnect = isolate(stage);
      stage.run(15);

      assertThat(stage.primary()).isEqualTo("orders-3");
      assertThat(commitsIn(stage, 2_000)).isPositive();
      assertThat(stage.simulationRun.lostRows(stage.spec)).isPositive();
      assertThat(stage.countEvents("cluster.synchronous_standbys_changed"))
          .as("the gate was added, and the new primary commits alone")
          .isEqualTo(2);

      reconnect.run();
      stage.run(20);
      assertThat(stage.simulationRun.divergedRows(stage.spec)).isZero();
    }
  }

  @Test
  void isolatedSiteDoesNotWaitForTheDataLossDelay() {
    ClusterSpec spec = threeNodes(LARGE_LIMIT);
    ClusterSpec balanced =
        new ClusterSpec(
            spec.cluster().with(TimingProfile.BALANCED.applyTo(spec.cluster().policy())),
            spec.synchronous());
    try (Stage stage = stage(balanced)) {
      isolate(stage);
      stage.run(9);

      assertThat(stage.primary()).isEqualTo("orders-3");
    }
  }

  /** Its query times out while the lease ends. */
  @Test
  void unreachableLocalStandbyDoesNotDelayTheFailover() {
    assertThat(timeToPromotion(threeNodes(LARGE_LIMIT)))
        .isCloseTo(
            timeToPromotion(cluster(LARGE_LIMIT, CONTINUE, "home", "away")),
            Duration.ofMillis(500));
  }

  private static Duration timeToPromotion(ClusterSpec spec) {
    try (Stage stage = stage(spec)) {
      long startNanos = stage.simulationRun.scheduler().now();
      isolate(stage);
      stage.runUntil("a standby is promoted", () -> !stage.primary().equals("orders-1"));
      return Duration.ofNanos(stage.simulationRun.scheduler().now() - startNanos);
    }
  }

  @Test
  void crashLosesNothingAndSkipsTheWaitIfBothStandbysRespond() {
    try (Stage stage = stage(threeNodes(LARGE_LIMIT))) {
      stage.injectFault(1, "killed:", stage.server(1)::kill);
      stage.run(1);

      assertThat(stage.primary()).isNotEqualTo("orders-1");
      assertThat(stage.simulationRun.lostRows(stage.spec)).isZero();
    }
  }

  @Test
  void refusesFailoverWhileAListedDistantStandbyIsUnreachable() {
    try (Stage stage = stage(cluster(LARGE_LIMIT, CONTINUE, "home", "away", "third"))) {
      isolate(stage);
      stage.injectFault(3, "hangs:", stage.server(3)::hang);
      stage.run(20);

      stage.assertNoFailover();
      assertThat(stage.blockedBy()).contains("loss-not-allowed");
    }
  }

  @Test
  void refusesFailoverOnceCommitsNoLongerDependOnADistantStandby() {
    try (Stage stage = stage(threeNodes(LARGE_LIMIT))) {
      stage.injectFault(3, "cut:", () -> stage.simulationRun.cut("orders-1", "orders-3", true));
      stage.run(10);
      assertThat(setting(stage)).isEqualTo(ManagedStandbyNames.of(List.of("orders-2")));

      stage.injectFault(1, "killed:", stage.server(1)::kill);
      stage.injectFault(2, "killed:", stage.server(2)::kill);
      stage.run(20);

      stage.assertNoFailover();
      assertThat(stage.blockedBy()).contains("loss-not-allowed");
    }
  }

  @Test
  void commitsStopWithoutTheDistantStandbyIfThePolicyBlocks() {
    try (Stage stage = stage(cluster(LARGE_LIMIT, BLOCK, "home", "home", "away"))) {
      String before = setting(stage);
      stage.injectFault(3, "powered off:", stage.server(3)::powerOff);
      stage.run(3);

      assertThat(commitsIn(stage, 10_000)).isZero();
      assertThat(setting(stage)).isEqualTo(before);
    }
  }

  @Test
  void lostLocalStandbyLeavesTheList() {
    try (Stage stage = stage(threeNodes(LARGE_LIMIT))) {
      stage.injectFault(2, "powered off:", stage.server(2)::powerOff);
      stage.run(8);

      assertThat(setting(stage))
          .isEqualTo(new GatedList(null, List.of("orders-3"), LARGE_LIMIT).setting());
      assertThat(gates(stage)).hasSize(1);
    }
  }

  @Test
  void commitsContinueWhileAllInstancesAreFrozen() {
    try (Stage stage = stage(threeNodes(LARGE_LIMIT))) {
      stage.simulationRun.machines().forEach(it -> it.process().pause(Duration.ofSeconds(10)));

      for (int second = 0; second < 10; second++) {
        assertThat(commitsIn(stage, 1_000)).isPositive();
      }
    }
  }

  @Test
  void secondInstanceReplacesAFrozenGateThatWakesAfterThePromotion() {
    try (Stage stage = stage(threeNodes(LARGE_LIMIT))) {
      InstanceHost frozen = gate(stage);
      frozen.process().pause(Duration.ofSeconds(16));
      stage.run(8);
      assertThat(gates(stage)).singleElement().isNotEqualTo(frozen.host());

      isolate(stage);
      stage.run(20);

      assertThat(stage.primary()).isEqualTo("orders-3");
      assertThat(stage.simulationRun.divergedRows(stage.spec)).isZero();
    }
  }

  @Test
  void newLeaderWaitsForTheLeaseAgain() {
    try (Stage stage = stage(threeNodes(LARGE_LIMIT))) {
      isolate(stage);
      stage.runUntil(
          "the standby is detached", () -> stage.server(3).settings().upstream().isEmpty());
      stage.simulationRun.fault("the leader crashes", stage.leader()::crash);
      long[] promotedNanos = {0};
      stage.simulationRun.onPromotion(
          _ -> promotedNanos[0] = stage.simulationRun.scheduler().now());
      stage.runUntil(
          "another instance leads",
          () -> stage.simulationRun.machines().stream().anyMatch(InstanceHost::leading));
      long takeoverNanos = stage.simulationRun.scheduler().now();
      stage.run(20);

      assertThat(stage.primary()).isEqualTo("orders-3");
      assertThat(Duration.ofNanos(promotedNanos[0] - takeoverNanos))
          .isGreaterThan(Duration.ofMillis(2_200));
    }
  }

  @Test
  void loweredLimitAppliesToTheNextFailover() {
    try (Stage stage = stage(threeNodes(LARGE_LIMIT))) {
      stage.simulationRun.setGoal(stage.spec, SynchronousGoal.BOUNDED, SMALL_LIMIT);
      stage.run(10);
      isolate(stage);
      stage.run(15);

      assertThat(stage.primary()).isEqualTo("orders-3");
      assertThat(stage.simulationRun.lostRows(stage.spec)).isBetween(1L, 4L);
    }
  }

  @Test
  void refusesFailoverIfTheListStillHasAHigherLimit() {
    try (Stage stage = stage(threeNodes(LARGE_LIMIT))) {
      stage.simulationRun.pauseCluster(stage.spec, true);
      stage.simulationRun.setGoal(stage.spec, SynchronousGoal.BOUNDED, SMALL_LIMIT);
      stage.run(6);
      isolate(stage);
      stage.simulationRun.pauseCluster(stage.spec, false);
      stage.run(20);

      stage.assertNoFailover();
      assertThat(stage.blockedBy()).contains("loss-not-allowed");
    }
  }

  @Test
  void primariesOverlapWithoutTheWaitForTheLease() {
    ClusterSpec twoNodes = cluster(LARGE_LIMIT, CONTINUE, "home", "away");
    Consumer<Stage> scenario = LossLimitScenariosTest::isolate;

    assertThat(violation(twoNodes, DisabledSafeguard.NONE, scenario)).isEmpty();
    assertThat(violation(twoNodes, DisabledSafeguard.GATE_LEASE_NOT_AWAITED, scenario))
        .isEqualTo("one-primary");
  }

  @Test
  void lossExceedsTheLimitWithoutTheCeiling() {
    Consumer<Stage> scenario = LossLimitScenariosTest::isolate;

    assertThat(violation(threeNodes(SMALL_LIMIT), DisabledSafeguard.GATE_CEILING_IGNORED, scenario))
        .isEqualTo("loss-limit");
  }

  /** Two gates confirm commits that neither standby has, and the failover reads both standbys. */
  @Test
  void losslessFailoverLosesRowsWithoutTheMutex() {
    Consumer<Stage> scenario =
        stage -> {
          // Both instances find the new list without a gate while they wait for their first lease.
          List.of("instance-2", "instance-3")
              .forEach(host ->
                  stage.simulationRun.network().delay(host, "orders-3", Duration.ofMillis(300)));
          stage.simulationRun.setGoal(stage.spec, SynchronousGoal.BOUNDED, LARGE_LIMIT / 2);
          String before = setting(stage);
          stage.runUntil("the list changes", () -> !setting(stage).equals(before));
          stage.runMillis(200);
          // The leader would count both gates if it saw them.
          stage.injectFault(
              1,
              "cut from the leader:",
              () -> stage.simulationRun.cut("orders-1", "instance-1", true));
          stage.run(4);
          stage.injectFault(
              1,
              "cut from its standbys:",
              () -> stage.simulationRun.isolate("orders-1", List.of("orders-2", "orders-3")));
          stage.run(1);
          stage.injectFault(1, "killed:", stage.server(1)::kill);
        };

    assertThat(violation(threeNodes(LARGE_LIMIT), DisabledSafeguard.NONE, scenario)).isEmpty();
    assertThat(violation(threeNodes(LARGE_LIMIT), DisabledSafeguard.GATE_MUTEX_SKIPPED, scenario))
        .isEqualTo("lossless");
  }
}
