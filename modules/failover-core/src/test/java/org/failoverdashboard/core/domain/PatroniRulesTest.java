package org.failoverdashboard.core.domain;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.failoverdashboard.common.network.HostPort;
import org.failoverdashboard.core.TestCluster;
import org.failoverdashboard.core.api.Decision;
import org.failoverdashboard.core.api.DecisionOutcome;
import org.failoverdashboard.core.api.DecisionSnapshot;
import org.failoverdashboard.core.api.ManagerStatus;
import org.failoverdashboard.core.api.ManagerStatus.Member;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class PatroniRulesTest {
  private static Member member(String name, String role, String state) {
    return new Member(name, role, state, null, false);
  }

  private static ManagerStatus patroniStatus(boolean paused, Member... members) {
    return new ManagerStatus(paused, List.of(members), null);
  }

  private static final Member ALPHA = member("alpha", "leader", "running");
  private static final Member BETA = member("beta", "replica", "streaming");
  private static final Member NO_FAILOVER_MEMBER =
      new Member("beta", "replica", "streaming", null, false, true);
  private static final ManagerStatus HEALTHY_STATUS = patroniStatus(false, ALPHA, BETA);

  /** It has just promoted beta. */
  private static final ManagerStatus BETA_LEADER_STATUS =
      patroniStatus(
          false,
          member("alpha", "replica", "stopped"),
          member("beta", "leader", "running"),
          member("gamma", "replica", "streaming"));

  /**
   * @param says part of the reason; null where Patroni is asked
   */
  private record Case(
      DecisionOutcome wanted,
      @Nullable String target,
      TestCluster cluster,
      ManagerStatus patroni,
      @Nullable String says) {}

  private static Case switchoverCase(
      @Nullable String target, ManagerStatus status, @Nullable String expectedReason) {
    return new Case(
        DecisionOutcome.SWITCH_OVER, target, TestCluster.healthy(), status, expectedReason);
  }

  private static Stream<Case> cases() {
    return Stream.of(
        switchoverCase("beta", HEALTHY_STATUS, null),
        switchoverCase(
            "beta", patroniStatus(false, ALPHA, member("beta", "sync_standby", "streaming")), null),
        switchoverCase(null, HEALTHY_STATUS, null),
        switchoverCase(
            "gamma", HEALTHY_STATUS, "has no member gamma; its members are: alpha, beta"),
        switchoverCase("beta", patroniStatus(true, ALPHA, BETA), null),
        switchoverCase(
            null, patroniStatus(true, ALPHA, BETA), "a switchover requires a target node"),
        switchoverCase("beta", ManagerStatus.unresponsive("timed out"), "timed out"),
        switchoverCase("beta", patroniStatus(false, BETA), "use a failover"),
        switchoverCase("alpha", HEALTHY_STATUS, "alpha is already the Patroni leader"),
        switchoverCase("gamma", BETA_LEADER_STATUS, "try again once beta is published"),
        new Case(
            DecisionOutcome.FAIL_OVER,
            "gamma",
            TestCluster.deadPrimary(),
            BETA_LEADER_STATUS,
            "once beta is published"),
        switchoverCase(
            "beta",
            patroniStatus(false, ALPHA, member("beta", "replica", "start failed")),
            "start failed"),
        switchoverCase(
            "beta",
            patroniStatus(false, ALPHA, BETA, member("gamma", "sync_standby", "streaming")),
            "only to a synchronous standby: gamma"),
        new Case(
            DecisionOutcome.SWITCH_OVER,
            "beta",
            TestCluster.healthy().paused(),
            HEALTHY_STATUS,
            "paused"),
        new Case(
            DecisionOutcome.FAIL_OVER,
            "beta",
            TestCluster.deadPrimary(),
            patroniStatus(false, BETA),
            null),
        new Case(
            DecisionOutcome.FAIL_OVER,
            "beta",
            TestCluster.deadPrimary(),
            patroniStatus(false, member("beta", "replica", "in archive recovery")),
            null),
        switchoverCase(
            "beta", patroniStatus(false, ALPHA, NO_FAILOVER_MEMBER), "its Patroni tags exclude it"),
        switchoverCase(
            "beta",
            patroniStatus(false, member("alpha", "standby_leader", "running"), BETA),
            "patronictl switchover"),
        new Case(
            DecisionOutcome.FAIL_OVER,
            null,
            TestCluster.deadPrimary(),
            patroniStatus(false, BETA),
            "requires a target node for a manual failover"),
        new Case(
            DecisionOutcome.FAIL_OVER,
            "beta",
            TestCluster.healthy(),
            HEALTHY_STATUS,
            "use a switchover, which loses no data"));
  }

  @ParameterizedTest
  @MethodSource("cases")
  void forwardsRequestUnlessPatroniWouldRefuse(Case testCase) {
    var target = testCase.target() == null ? null : testCase.cluster().node(testCase.target()).id();

    Decision decision =
        PatroniRules.decide(
            testCase.cluster().snapshot(), testCase.wanted(), target, testCase.patroni());

    assertThat(decision.outcome())
        .isEqualTo(testCase.says() == null ? testCase.wanted() : DecisionOutcome.REFUSE);
    assertThat(decision.reason())
        .contains(testCase.says() == null ? "Patroni is asked" : testCase.says());
  }

  @Test
  void defaultTargetIsOnePatroniCanPromote() {
    TestCluster cluster = TestCluster.healthy().region("alpha", "eu");
    ManagerStatus status =
        patroniStatus(false, ALPHA, NO_FAILOVER_MEMBER, member("gamma", "replica", "streaming"));

    assertThat(
            PatroniRules.decide(
                    cluster.snapshot().withClosedRegions(Set.of("eu")),
                    DecisionOutcome.SWITCH_OVER,
                    null,
                    status)
                .subject())
        .isEqualTo(cluster.node("gamma").id());
  }

  /** Patroni does not know about closed regions and might choose a node in one. */
  @Test
  void choosesExplicitTargetWhenRegionIsClosed() {
    TestCluster cluster = TestCluster.healthy().region("beta", "region-alpha");
    DecisionSnapshot closedSnapshot = cluster.snapshot().withClosedRegions(Set.of("region-alpha"));
    ManagerStatus status =
        patroniStatus(false, ALPHA, BETA, member("gamma", "replica", "streaming"));

    assertThat(
            PatroniRules.decide(closedSnapshot, DecisionOutcome.SWITCH_OVER, null, status)
                .subject())
        .isEqualTo(cluster.node("gamma").id());

    DecisionSnapshot allClosedSnapshot =
        cluster.snapshot().withClosedRegions(Set.of("region-alpha", "region-gamma"));
    assertThat(PatroniRules.decide(allClosedSnapshot, DecisionOutcome.SWITCH_OVER, null, status))
        .returns(DecisionOutcome.REFUSE, Decision::outcome)
        .extracting(Decision::reason)
        .asString()
        .contains("beta is in region region-alpha, which is closed");
  }

  @Test
  void reportsBestCandidatesRefusalWhenPatroniAcceptsNone() {
    DecisionSnapshot closedSnapshot =
        TestCluster.healthy().snapshot().withClosedRegions(Set.of("region-gamma"));

    assertThat(
            PatroniRules.decide(
                closedSnapshot,
                DecisionOutcome.SWITCH_OVER,
                null,
                patroniStatus(false, ALPHA, NO_FAILOVER_MEMBER)))
        .returns(DecisionOutcome.REFUSE, Decision::outcome)
        .returns("beta cannot be promoted: its Patroni tags exclude it", Decision::reason);
  }

  @Test
  void reasonDescribesForwardedRequest() {
    TestCluster healthyCluster = TestCluster.healthy();
    NodeId betaId = healthyCluster.node("beta").id();
    DecisionSnapshot deadSnapshot = TestCluster.deadPrimary().snapshot();

    assertThat(
            PatroniRules.decide(
                    healthyCluster.snapshot(), DecisionOutcome.SWITCH_OVER, betaId, HEALTHY_STATUS)
                .reason())
        .isEqualTo(
            "Patroni is asked to switch over from alpha to beta and makes the final decision");
    assertThat(
            PatroniRules.decide(
                    deadSnapshot, DecisionOutcome.FAIL_OVER, betaId, patroniStatus(false, BETA))
                .reason())
        .isEqualTo("Patroni is asked to fail over to beta and makes the final decision");
  }

  @Test
  void mapsPatroniLeaderToInventoryNode() {
    TestCluster cluster = TestCluster.healthy();
    ManagerStatus unknownLeaderStatus =
        patroniStatus(false, member("delta", "leader", "running"), BETA);

    assertThat(BETA_LEADER_STATUS.leader(cluster.cluster())).contains(cluster.node("beta"));
    assertThat(unknownLeaderStatus.leader(cluster.cluster())).isEmpty();
  }

  /** Names can differ between Patroni and the inventory. */
  @Test
  void matchesMemberByAddressBeforeName() {
    TestCluster cluster = TestCluster.healthy();
    HostPort betaAddress = cluster.node("beta").address();
    Member renamedMember = new Member("pg-2", "replica", "streaming", betaAddress, false);

    assertThat(patroniStatus(false, BETA, renamedMember).member(cluster.node("beta")))
        .contains(renamedMember);
    assertThat(patroniStatus(false, BETA).member(cluster.node("beta"))).contains(BETA);
  }
}
