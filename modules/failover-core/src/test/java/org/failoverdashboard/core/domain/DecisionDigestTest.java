package org.failoverdashboard.core.domain;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.failoverdashboard.core.TestCluster;
import org.failoverdashboard.core.api.Decision;
import org.failoverdashboard.core.api.DecisionOutcome;
import org.failoverdashboard.core.api.Readiness;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.junit.jupiter.api.Test;

class DecisionDigestTest {
  @Test
  void writeLoadDoesNotChangeTheDigestOfASwitchover() {
    TestCluster betaAhead =
        TestCluster.healthy().writes("alpha", 9_000).streams("beta", 8_000).streams("gamma", 7_000);
    TestCluster gammaAhead =
        TestCluster.healthy()
            .writes("alpha", 20_000)
            .streams("beta", 10_000)
            .streams("gamma", 19_000);

    assertThat(switchover(betaAhead).outcome()).isEqualTo(DecisionOutcome.SWITCH_OVER);
    assertThat(digest(betaAhead, switchover(betaAhead)))
        .isEqualTo(digest(gammaAhead, switchover(gammaAhead)));
  }

  @Test
  void termTargetAndBlockersChangeTheDigestOfASwitchover() {
    TestCluster healthy = TestCluster.healthy();
    Cluster nextTerm =
        healthy.cluster().withTerm(healthy.cluster().term() + 1, healthy.cluster().primary());
    List<String> digests =
        List.of(
                healthy,
                TestCluster.healthy().priority("gamma", 900),
                TestCluster.healthy().paused(),
                TestCluster.healthy().failoverRunning())
            .stream()
            .map(it -> digest(it, switchover(it)))
            .toList();

    assertThat(digests)
        .doesNotHaveDuplicates()
        .doesNotContain(DecisionDigest.of(nextTerm, "test", null, switchover(healthy)));
  }

  @Test
  void standbysThatOvertakeEachOtherDoNotChangeTheDigestOfAFailover() {
    TestCluster betaAhead =
        TestCluster.deadPrimary().receivesNothing("beta", 9_000).receivesNothing("gamma", 8_000);
    TestCluster gammaAhead =
        TestCluster.deadPrimary().receivesNothing("beta", 9_000).receivesNothing("gamma", 9_500);

    assertThat(failover(betaAhead).bestCandidate().orElseThrow().node())
        .isNotEqualTo(failover(gammaAhead).bestCandidate().orElseThrow().node());
    assertThat(digest(betaAhead, failover(betaAhead)))
        .isEqualTo(digest(gammaAhead, failover(gammaAhead)));
  }

  @Test
  void possibleLossAndOtherCandidatesChangeTheDigestOfAFailover() {
    List<TestCluster> clusters =
        List.of(
            TestCluster.deadPrimary(),
            TestCluster.deadPrimary(""),
            TestCluster.deadPrimary("").neverPromote("beta"));

    assertThat(clusters).map(it -> failover(it).outcome()).containsOnly(DecisionOutcome.FAIL_OVER);
    assertThat(clusters).map(it -> digest(it, failover(it))).doesNotHaveDuplicates();
  }

  private static Decision switchover(TestCluster cluster) {
    return SwitchoverRules.decide(cluster.snapshot(), null, Readiness.NO_FINDINGS);
  }

  private static Decision failover(TestCluster cluster) {
    return RuleTable.decide(cluster.failoverRequested(DataLossEstimator.LOSS_RULE).snapshot());
  }

  private static String digest(TestCluster cluster, Decision decision) {
    return DecisionDigest.of(cluster.cluster(), "test", null, decision);
  }
}
