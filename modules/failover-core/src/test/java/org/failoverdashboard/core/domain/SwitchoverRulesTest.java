package org.failoverdashboard.core.domain;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.failoverdashboard.core.TestCluster;
import org.failoverdashboard.core.api.DataLoss;
import org.failoverdashboard.core.api.Decision;
import org.failoverdashboard.core.api.DecisionOutcome;
import org.failoverdashboard.core.api.GuardVeto;
import org.failoverdashboard.core.api.PromotionCandidate;
import org.failoverdashboard.core.api.Readiness;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

class SwitchoverRulesTest {
  @Test
  void healthyClusterSwitchesToRequestedStandby() {
    TestCluster cluster = TestCluster.healthy();

    Decision decision = switchOver(cluster, "gamma");

    assertThat(decision.outcome()).isEqualTo(DecisionOutcome.SWITCH_OVER);
    assertThat(decision.subject()).isEqualTo(cluster.node("gamma").id());
    assertThat(decision.loss()).isEqualTo(new DataLoss.None());
  }

  @Test
  void choosesBestStandbyWhenNoTargetIsRequested() {
    TestCluster cluster = TestCluster.healthy().priority("gamma", 5);

    assertThat(switchOver(cluster, null).subject()).isEqualTo(cluster.node("gamma").id());
  }

  @Test
  void higherPriorityTargetWinsDespiteSmallLag() {
    TestCluster cluster = TestCluster.healthy().streams("beta", 900).priority("beta", 5);

    assertThat(switchOver(cluster, null).subject()).isEqualTo(cluster.node("beta").id());
  }

  static Stream<Arguments> preferenceCases() {
    return Stream.of(
        Arguments.of(
            "by name", TestCluster.healthy().inventoryOrder("gamma", "beta"), "beta, gamma"),
        Arguments.of(
            "by name, regardless of WAL position",
            TestCluster.healthy().streams("beta", 900),
            "beta, gamma"),
        Arguments.of(
            "by replay conflicts before priority",
            TestCluster.healthy().streamsBlockedBySessions("beta", 1000).priority("beta", 5),
            "gamma, beta"),
        Arguments.of("by priority", TestCluster.healthy().priority("gamma", 5), "gamma, beta"),
        Arguments.of(
            "by region before priority",
            TestCluster.healthy().priority("beta", 5).regionOrder("region-gamma"),
            "gamma, beta"),
        Arguments.of(
            "by the order of regions",
            TestCluster.healthy().regionOrder("region-gamma", "region-beta"),
            "gamma, beta"));
  }

  @ParameterizedTest(name = "{0}: {2}")
  @MethodSource("preferenceCases")
  void ranksTargetsByPreference(String criterion, TestCluster cluster, String expectedOrder) {
    assertThat(
            switchOver(cluster, null).candidates().stream()
                .map(candidate -> candidate.node().name()))
        .containsExactly(expectedOrder.split(", "));
  }

  static Stream<Arguments> vetoCases() {
    return Stream.of(
        Arguments.of("paused", TestCluster.healthy().paused()),
        Arguments.of("failover-running", TestCluster.healthy().failoverRunning()),
        Arguments.of("not-leading", TestCluster.healthy().nonLeader()),
        Arguments.of("control-database-down", TestCluster.healthy().controlDatabaseDown()),
        Arguments.of("primary-not-well", TestCluster.deadPrimary()),
        Arguments.of("primary-in-maintenance", TestCluster.healthy().maintenance("alpha")));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("vetoCases")
  void eachGuardBlocksSwitchoverAndNamesRemedy(String guard, TestCluster cluster) {
    Decision decision = switchOver(cluster, "beta");

    assertThat(decision.outcome()).isEqualTo(DecisionOutcome.REFUSE);
    assertThat(decision.rule()).isEqualTo("switchover-vetoed");
    assertThat(decision.vetoes()).extracting(GuardVeto::guard).contains(guard);
    assertThat(decision.vetoes()).allSatisfy(veto -> assertThat(veto.override()).isNotBlank());
  }

  static Stream<Arguments> ineligibleCases() {
    return Stream.of(
        Arguments.of("is in maintenance", TestCluster.healthy().maintenance("beta")),
        Arguments.of("never to be promoted", TestCluster.healthy().neverPromote("beta")),
        Arguments.of("is not streaming", TestCluster.healthy().receivesNothing("beta", 1000)),
        Arguments.of("is not streaming", TestCluster.healthy().connecting("beta", 1000)),
        Arguments.of("and have 0", TestCluster.healthy().connecting("gamma", 1000)),
        Arguments.of(
            "streams from gamma, not from the primary",
            TestCluster.healthy().streams("beta", 1000, 1, "gamma")),
        Arguments.of(
            "would be slow to promote", TestCluster.healthy().streamsDelayed("beta", 1000)),
        Arguments.of("is not available", TestCluster.healthy().refuses("beta")),
        Arguments.of("replay paused", TestCluster.healthy().replayPaused("beta", 1000)),
        Arguments.of("is on timeline 2", TestCluster.healthy().receivesNothing("beta", 1000, 2)),
        Arguments.of(
            "would wait for 2 synchronous standbys",
            TestCluster.healthy()
                .standbyNames("ANY 2 (alpha, beta, gamma)")
                .streams("beta", 1000)
                .streams("gamma", 1000)),
        Arguments.of(
            "would wait for 1 synchronous standbys", TestCluster.healthy().refuses("gamma")),
        Arguments.of(
            "and have 0",
            TestCluster.healthy()
                .standbyNames("ANY 1 (alpha, beta)")
                .streams("beta", 1000)
                .streams("gamma", 1000)),
        Arguments.of("and have 0", TestCluster.healthy().maintenance("gamma")),
        Arguments.of("and have 0", TestCluster.healthy().streamsPaused("gamma", 1000)),
        Arguments.of("and have 0", TestCluster.healthy().streamsDelayed("gamma", 1000)),
        Arguments.of("and have 0", TestCluster.healthy().receivesNothing("gamma", 1000)));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("ineligibleCases")
  void ineligibleTargetIsRefusedWithReason(String reason, TestCluster cluster) {
    Decision decision = switchOver(cluster, "beta");

    assertThat(decision.outcome()).isEqualTo(DecisionOutcome.REFUSE);
    assertThat(decision.rule()).isEqualTo("target-barred");
    assertThat(decision.reason()).startsWith("beta").contains(reason);
  }

  static Stream<Arguments> asynchronousTargetCases() {
    TestCluster twoNodeCluster = new TestCluster().withoutNodes("gamma");
    String standbyNames = "ANY 1 (alpha, beta)";
    return Stream.of(
        Arguments.of(
            "commits wait for the server's own disk",
            twoNodeCluster
                .standbyNames(standbyNames)
                .synchronousCommit("local")
                .streams("beta", 1000)),
        Arguments.of(
            "it was fenced, and made a standby by hand",
            new TestCluster()
                .withoutNodes("gamma")
                .standbyNames(FencingStandbyNames.encode(null, 7))
                .streams("beta", 1000)));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("asynchronousTargetCases")
  void switchoverInAsynchronousClusterNeedsNoOtherStandby(String description, TestCluster cluster) {
    Decision decision = switchOver(cluster.standbyNames("").writes("alpha", 1000), "beta");

    assertThat(decision.reason()).startsWith("beta becomes the primary");
  }

  @Test
  void recoveryConflictDoesNotDisqualifyTarget() {
    TestCluster cluster = TestCluster.healthy().streamsBlockedBySessions("beta", 1000);

    assertThat(switchOver(cluster, "beta").outcome()).isEqualTo(DecisionOutcome.SWITCH_OVER);
  }

  @Test
  void targetMayLagAtMostOneSegment() {
    TestCluster atLimit =
        TestCluster.healthy().writes("alpha", 1000 + SwitchoverTargets.MAX_LAG_BYTES);
    TestCluster overLimit =
        TestCluster.healthy().writes("alpha", 1001 + SwitchoverTargets.MAX_LAG_BYTES);

    assertThat(switchOver(atLimit, "beta").outcome()).isEqualTo(DecisionOutcome.SWITCH_OVER);
    assertThat(switchOver(overLimit, "beta").reason()).contains("is 16.0 MB behind");
  }

  @Test
  void refusalListsEveryStandbyWhenNoneIsEligible() {
    TestCluster cluster = TestCluster.healthy().neverPromote("beta").neverPromote("gamma");

    Decision decision = switchOver(cluster, null);

    assertThat(decision.rule()).isEqualTo("no-target");
    assertThat(decision.reason()).contains("beta").contains("gamma");
  }

  @Test
  void ineligibleTargetsAreListedLast() {
    TestCluster cluster = TestCluster.healthy().neverPromote("beta");

    List<String> rankedNames =
        switchOver(cluster, null).candidates().stream()
            .map(PromotionCandidate::node)
            .map(node -> node.name())
            .toList();

    assertThat(rankedNames).containsExactly("gamma", "beta");
  }

  private static Decision switchOver(TestCluster cluster, @Nullable String target) {
    return SwitchoverRules.decide(
        cluster.snapshot(),
        target == null ? null : cluster.node(target).id(),
        Readiness.NO_FINDINGS);
  }
}
