package org.failoverdashboard.core.domain;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.failoverdashboard.core.TestCluster;
import org.failoverdashboard.core.api.Decision;
import org.failoverdashboard.core.api.DecisionOutcome;
import org.failoverdashboard.core.api.ManagerStatus;
import org.failoverdashboard.core.api.ManagerStatus.Member;
import org.failoverdashboard.core.domain.ClusterSwitchoverRules.Side;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

class ClusterSwitchoverRulesTest {
  private static final ManagerStatus MAIN_STATUS = patroniStatus("alpha", "leader", false);
  private static final ManagerStatus STANDBY_STATUS =
      patroniStatus("delta", "standby_leader", false);

  private static ManagerStatus patroniStatus(String leader, String role, boolean paused) {
    return new ManagerStatus(
        paused, List.of(new Member(leader, role, "running", null, false)), null);
  }

  private static TestCluster standbyCluster() {
    return new TestCluster()
        .withNode("delta")
        .withoutNodes("alpha", "beta", "gamma")
        .withPrimary(null);
  }

  /**
   * @param says part of the refusal; null if the switchover can start
   */
  private record Case(
      TestCluster main,
      ManagerStatus mainSays,
      TestCluster standby,
      ManagerStatus standbySays,
      @Nullable String says) {}

  private static Case testCase(
      ManagerStatus mainStatus, ManagerStatus standbyStatus, @Nullable String expectedReason) {
    TestCluster streamingCluster = standbyCluster().streams("delta", 1000);
    return new Case(
        TestCluster.healthy(), mainStatus, streamingCluster, standbyStatus, expectedReason);
  }

  private static Case testCase(
      TestCluster mainCluster, TestCluster standby, String expectedReason) {
    return new Case(mainCluster, MAIN_STATUS, standby, STANDBY_STATUS, expectedReason);
  }

  private static Stream<Case> cases() {
    ManagerStatus unresponsive = ManagerStatus.unresponsive("timed out");
    return Stream.of(
        testCase(MAIN_STATUS, STANDBY_STATUS, null),
        testCase(unresponsive, STANDBY_STATUS, "timed out"),
        testCase(MAIN_STATUS, unresponsive, "timed out"),
        testCase(
            MAIN_STATUS,
            new ManagerStatus(false, STANDBY_STATUS.members(), null, "Access is denied"),
            "denies changes: Access is denied"),
        testCase(MAIN_STATUS, patroniStatus("delta", "standby_leader", true), "is paused"),
        testCase(MAIN_STATUS, patroniStatus("delta", "leader", false), "must be a main cluster"),
        testCase(
            patroniStatus("alpha", "standby_leader", false),
            STANDBY_STATUS,
            "must be a main cluster"),
        testCase(TestCluster.healthy().paused(), standbyCluster().streams("delta", 1000), "paused"),
        testCase(
            TestCluster.healthy().receivesNothing("alpha", 1000),
            standbyCluster().streams("delta", 1000),
            "does not accept writes"),
        new Case(
            TestCluster.healthy().writes("alpha", 1000 + SwitchoverTargets.MAX_LAG_BYTES),
            MAIN_STATUS,
            standbyCluster().streams("delta", 1000),
            STANDBY_STATUS,
            null),
        testCase(
            TestCluster.deadPrimary(),
            standbyCluster().streams("delta", 1000),
            "does not accept writes"),
        testCase(
            TestCluster.healthy(),
            standbyCluster().neverPromote("delta").streams("delta", 1000),
            "excluded from promotion"),
        testCase(
            TestCluster.healthy(),
            standbyCluster().receivesNothing("delta", 1000),
            "is not streaming"),
        testCase(
            TestCluster.healthy(),
            standbyCluster().streams("delta", 1000, 2, "vip"),
            "is not streaming"),
        testCase(
            TestCluster.healthy().writes("alpha", 1000 + (17L << 20)),
            standbyCluster().streams("delta", 1000),
            "is 17.0 MB behind"));
  }

  @ParameterizedTest
  @MethodSource("cases")
  void clusterSwitchoverStartsOnlyWhenAllPreconditionsHold(Case it) {
    Decision decision =
        ClusterSwitchoverRules.decide(
            it.main().snapshot(),
            it.mainSays(),
            new Side(it.standby().observations(), it.standbySays()));

    assertThat(decision.outcome())
        .isEqualTo(it.says() == null ? DecisionOutcome.SWITCH_OVER : DecisionOutcome.REFUSE);
    assertThat(decision.reason()).contains(it.says() == null ? "becomes the main" : it.says());
  }

  @ParameterizedTest(name = "at {0} on timeline {1} from {2}: {3}")
  @CsvSource({
    "1000, 1, alpha, true",
    "999, 1, alpha, false",
    "1000, 2, alpha, false",
    "1000, 1, beta, false",
  })
  void walIsCompleteOnlyWhenDirectStandbyReachesFormerLeadersPosition(
      long position, int timeline, String from, boolean expectedComplete) {
    TestCluster mainCluster = TestCluster.healthy().receivesNothing("alpha", 1000);
    TestCluster standby = standbyCluster().streams("delta", position, timeline, from);

    assertThat(
            ClusterSwitchoverRules.hasAllWal(
                mainCluster.observations(), mainCluster.node("alpha").id(), standby.observations()))
        .isEqualTo(expectedComplete);
  }
}
