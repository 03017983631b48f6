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

  private static ManagerStatus patroni(boolean paused, Member... members) {
    return new ManagerStatus(paused, List.of(members), null);
  }

  private static final Member ALPHA = member("alpha", "leader", "running");
  private static final Member BETA = member("beta", "replica", "streaming");
  private static final Member NEVER = new Member("beta", "replica", "streaming", null, false, true);
  private static final ManagerStatus WELL = patroni(false, ALPHA, BETA);

  /** It has just promoted beta. */
  private static final ManagerStatus AHEAD =
      patroni(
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

  private static Case switchover(
      @Nullable String target, ManagerStatus patroni, @Nullable String says) {
    return new Case(DecisionOutcome.SWITCH_OVER, target, TestCluster.healthy(), patroni, says);
  }

  private static Stream<Case> cases() {
    return Stream.of(
        switchover("beta", WELL, null),
        switchover(
            "beta", patroni(false, ALPHA, member("beta", "sync_standby", "streaming")), null),
        switchover(null, WELL, null),
        switchover("gamma", WELL, "has no member gamma; its members are: alpha, beta"),
        switchover("beta", patroni(true, ALPHA, BETA), null),
        switchover(null, patroni(true, ALPHA, BETA), "a switchover requires a target node"),
        switchover("beta", ManagerStatus.unresponsive("timed out"), "timed out"),
        switchover("beta", patroni(false, BETA), "use a failover"),
        switchover("alpha", WELL, "alpha is already the Patroni leader"),
        switchover("gamma", AHEAD, "try again once beta is published"),
        new Case(
            DecisionOutcome.FAIL_OVER,
            "gamma",
            TestCluster.dead(),
            AHEAD,
            "once beta is published"),
        switchover(
            "beta",
            patroni(false, ALPHA, member("beta", "replica", "start failed")),
            "start failed"),
        switchover(
            "beta",
            patroni(false, ALPHA, BETA, member("gamma", "sync_standby", "streaming")),
            "only to a synchronous standby: gamma"),
        new Case(
            DecisionOutcome.SWITCH_OVER, "beta", TestCluster.healthy().paused(), WELL, "paused"),
        new Case(DecisionOutcome.FAIL_OVER, "beta", TestCluster.dead(), patroni(false, BETA), null),
        new Case(
            DecisionOutcome.FAIL_OVER,
            "beta",
            TestCluster.dead(),
            patroni(false, member("beta", "replica", "in archive recovery")),
            null),
        switchover("beta", patroni(false, ALPHA, NEVER), "its Patroni tags exclude it"),
        switchover(
            "beta",
            patroni(false, member("alpha", "standby_leader", "running"), BETA),
            "patronictl switchover"),
        new Case(
            DecisionOutcome.FAIL_OVER,
            null,
            TestCluster.dead(),
            patroni(false, BETA),
            "requires a target node for a manual failover"),
        new Case(
            DecisionOutcome.FAIL_OVER,
            "beta",
            TestCluster.healthy(),
            WELL,
            "use a switchover, which loses no data"));
  }

  @ParameterizedTest
  @MethodSource("cases")
  void forwardsRequestUnlessPatroniWouldRefuse(Case one) {
    var target = one.target() == null ? null : one.cluster().node(one.target()).id();

    Decision decision =
        PatroniRules.decide(one.cluster().snapshot(), one.wanted(), target, one.patroni());

    assertThat(decision.outcome())
        .isEqualTo(one.says() == null ? one.wanted() : DecisionOutcome.REFUSE);
    assertThat(decision.reason()).contains(one.says() == null ? "Patroni is asked" : one.says());
  }

  @Test
  void defaultTargetIsOnePatroniCanPromote() {
    TestCluster cluster = TestCluster.healthy().region("alpha", "eu");
    ManagerStatus all = patroni(false, ALPHA, NEVER, member("gamma", "replica", "streaming"));

    assertThat(
            PatroniRules.decide(
                    cluster.snapshot().withClosedRegions(Set.of("eu")),
                    DecisionOutcome.SWITCH_OVER,
                    null,
                    all)
                .subject())
        .isEqualTo(cluster.node("gamma").id());
  }

  /** Patroni does not know about closed regions and might choose a node in one. */
  @Test
  void choosesExplicitTargetWhenRegionIsClosed() {
    TestCluster cluster = TestCluster.healthy().region("beta", "region-alpha");
    DecisionSnapshot closed = cluster.snapshot().withClosedRegions(Set.of("region-alpha"));
    ManagerStatus all = patroni(false, ALPHA, BETA, member("gamma", "replica", "streaming"));

    assertThat(PatroniRules.decide(closed, DecisionOutcome.SWITCH_OVER, null, all).subject())
        .isEqualTo(cluster.node("gamma").id());

    DecisionSnapshot nowhere =
        cluster.snapshot().withClosedRegions(Set.of("region-alpha", "region-gamma"));
    assertThat(PatroniRules.decide(nowhere, DecisionOutcome.SWITCH_OVER, null, all))
        .returns(DecisionOutcome.REFUSE, Decision::outcome)
        .extracting(Decision::reason)
        .asString()
        .contains("beta is in region region-alpha, which is closed");
  }

  @Test
  void reportsBestCandidatesRefusalWhenPatroniAcceptsNone() {
    DecisionSnapshot closed =
        TestCluster.healthy().snapshot().withClosedRegions(Set.of("region-gamma"));

    assertThat(
            PatroniRules.decide(
                closed, DecisionOutcome.SWITCH_OVER, null, patroni(false, ALPHA, NEVER)))
        .returns(DecisionOutcome.REFUSE, Decision::outcome)
        .returns("beta cannot be promoted: its Patroni tags exclude it", Decision::reason);
  }

  @Test
  void reasonDescribesForwardedRequest() {
    TestCluster well = TestCluster.healthy();
    NodeId beta = well.node("beta").id();
    DecisionSnapshot dead = TestCluster.dead().snapshot();

    assertThat(
            PatroniRules.decide(well.snapshot(), DecisionOutcome.SWITCH_OVER, beta, WELL).reason())
        .isEqualTo(
            "Patroni is asked to switch over from alpha to beta and makes the final decision");
    assertThat(
            PatroniRules.decide(dead, DecisionOutcome.FAIL_OVER, beta, patroni(false, BETA))
                .reason())
        .isEqualTo("Patroni is asked to fail over to beta and makes the final decision");
  }

  @Test
  void mapsPatroniLeaderToInventoryNode() {
    TestCluster cluster = TestCluster.healthy();
    ManagerStatus undeclared = patroni(false, member("delta", "leader", "running"), BETA);

    assertThat(AHEAD.leader(cluster.cluster())).contains(cluster.node("beta"));
    assertThat(undeclared.leader(cluster.cluster())).isEmpty();
  }

  /** Names can differ between Patroni and the inventory. */
  @Test
  void matchesMemberByAddressBeforeName() {
    TestCluster cluster = TestCluster.healthy();
    HostPort beta = cluster.node("beta").address();
    Member moved = new Member("pg-2", "replica", "streaming", beta, false);

    assertThat(patroni(false, BETA, moved).member(cluster.node("beta"))).contains(moved);
    assertThat(patroni(false, BETA).member(cluster.node("beta"))).contains(BETA);
  }
}
