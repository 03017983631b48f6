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
  private static final ManagerStatus MAIN = patroni("alpha", "leader", false);
  private static final ManagerStatus STANDBY = patroni("delta", "standby_leader", false);

  private static ManagerStatus patroni(String leader, String role, boolean paused) {
    return new ManagerStatus(
        paused, List.of(new Member(leader, role, "running", null, false)), null);
  }

  private static TestCluster west() {
    return new TestCluster().joined("delta").without("alpha", "beta", "gamma").published(null);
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

  private static Case with(
      ManagerStatus mainSays, ManagerStatus standbySays, @Nullable String says) {
    TestCluster streaming = west().streams("delta", 1000);
    return new Case(TestCluster.healthy(), mainSays, streaming, standbySays, says);
  }

  private static Case with(TestCluster main, TestCluster standby, String says) {
    return new Case(main, MAIN, standby, STANDBY, says);
  }

  private static Stream<Case> cases() {
    ManagerStatus silent = ManagerStatus.unresponsive("timed out");
    return Stream.of(
        with(MAIN, STANDBY, null),
        with(silent, STANDBY, "timed out"),
        with(MAIN, silent, "timed out"),
        with(
            MAIN,
            new ManagerStatus(false, STANDBY.members(), null, "Access is denied"),
            "denies changes: Access is denied"),
        with(MAIN, patroni("delta", "standby_leader", true), "is paused"),
        with(MAIN, patroni("delta", "leader", false), "must be a main cluster"),
        with(patroni("alpha", "standby_leader", false), STANDBY, "must be a main cluster"),
        with(TestCluster.healthy().paused(), west().streams("delta", 1000), "paused"),
        with(
            TestCluster.healthy().receivesNothing("alpha", 1000),
            west().streams("delta", 1000),
            "does not accept writes"),
        new Case(
            TestCluster.healthy().writes("alpha", 1000 + SwitchoverTargets.MAX_LAG_BYTES),
            MAIN,
            west().streams("delta", 1000),
            STANDBY,
            null),
        with(TestCluster.dead(), west().streams("delta", 1000), "does not accept writes"),
        with(
            TestCluster.healthy(),
            west().neverPromote("delta").streams("delta", 1000),
            "excluded from promotion"),
        with(TestCluster.healthy(), west().receivesNothing("delta", 1000), "is not streaming"),
        with(TestCluster.healthy(), west().streams("delta", 1000, 2, "vip"), "is not streaming"),
        with(
            TestCluster.healthy().writes("alpha", 1000 + (17L << 20)),
            west().streams("delta", 1000),
            "is 17.0 MB behind"));
  }

  @ParameterizedTest
  @MethodSource("cases")
  void startsOnlyWhenAllPreconditionsHold(Case it) {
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
      long position, int timeline, String from, boolean received) {
    TestCluster main = TestCluster.healthy().receivesNothing("alpha", 1000);
    TestCluster standby = west().streams("delta", position, timeline, from);

    assertThat(
            ClusterSwitchoverRules.hasAllWal(
                main.observations(), main.node("alpha").id(), standby.observations()))
        .isEqualTo(received);
  }
}
