package org.failoverdashboard.core.domain;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.List;
import java.util.Set;
import org.failoverdashboard.core.TestCluster;
import org.failoverdashboard.core.api.Condition;
import org.failoverdashboard.core.api.Decision;
import org.failoverdashboard.core.api.DecisionSnapshot;
import org.failoverdashboard.core.api.Finding;
import org.failoverdashboard.core.api.PromotionCandidate;
import org.failoverdashboard.core.api.Readiness;
import org.failoverdashboard.core.api.Site;
import org.failoverdashboard.core.api.SnapshotPayload;
import org.failoverdashboard.core.readiness.ReadinessTable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DrawbackRankingTest {
  private static Readiness findings(String betaCheck, String gammaCheck) {
    return new Readiness(
        Instant.EPOCH,
        0,
        "alpha",
        false,
        List.of(finding(betaCheck, "beta"), finding(gammaCheck, "gamma")));
  }

  private static Finding finding(String check, String node) {
    Condition condition = ReadinessTable.find(check).orElseThrow();
    List<String> outages = check.equals("load-balancer-incomplete") ? List.of(node) : List.of();
    return new Finding(
        condition,
        condition.severity(),
        node,
        null,
        node + " has a fault.",
        "",
        null,
        outages,
        Set.of());
  }

  private static String first(List<PromotionCandidate> candidates) {
    return candidates.getFirst().node().name();
  }

  private static String promoted(Readiness readiness, long betaPosition, long gammaPosition) {
    TestCluster cluster = TestCluster.deadPrimary().priority("beta", 9);
    return first(
        CandidateSelector.of(
            cluster.topology().withDrawbacks(Drawbacks.of(readiness, cluster.snapshot())),
            List.of(
                cluster.standbyPosition("beta", betaPosition),
                cluster.standbyPosition("gamma", gammaPosition))));
  }

  @ParameterizedTest
  @CsvSource({
    "load-balancer-incomplete, host-space, gamma",
    "settings-differ, host-space, gamma",
    "load-balancer-incomplete, settings-differ, gamma",
    "settings-differ, load-balancer-incomplete, beta",
    "settings-differ, settings-differ, beta",
    "host-space, xmin-slot, beta"
  })
  void predictionSwitchoverAndFailoverChooseTheLeastHarm(
      String betaCheck, String gammaCheck, String expected) {
    Readiness readiness = findings(betaCheck, gammaCheck);
    DecisionSnapshot snapshot = TestCluster.healthy().priority("beta", 9).snapshot();

    assertThat(
            first(
                PromotionForecaster.forecast(snapshot.ifPrimaryDied(), readiness)
                    .decision()
                    .candidates()))
        .isEqualTo(expected);
    assertThat(first(SwitchoverTargets.rankStandbys(snapshot, null, readiness)))
        .isEqualTo(expected);
    assertThat(promoted(readiness, 1_000, 1_000)).isEqualTo(expected);
  }

  @Test
  void moreDataRanksBeforeAnyDrawback() {
    assertThat(promoted(findings("load-balancer-incomplete", "host-space"), 1_001, 1_000))
        .isEqualTo("beta");
  }

  @Test
  void replayedDecisionExplainsTheSameChoice() {
    DecisionSnapshot snapshot =
        Drawbacks.rank(
            TestCluster.healthy().snapshot().ifPrimaryDied(),
            findings("settings-differ", "host-space"));

    Decision replayed = RuleTable.decide(SnapshotPayload.read(SnapshotPayload.of(snapshot)));

    assertThat(CandidateSelector.whyFirst(replayed.candidates(), snapshot.cluster().policy()))
        .isEqualTo("beta has the readiness finding settings-differ.");
  }

  @ParameterizedTest
  @CsvSource({"5100, beta", "4000, gamma"})
  void predictionsIgnoreTheProbeOrderButNotLag(long betaPosition, String expected) {
    DecisionSnapshot snapshot =
        TestCluster.healthy()
            .writes("alpha", 5_000)
            .streams("beta", betaPosition)
            .streams("gamma", 5_200)
            .snapshot();

    assertThat(
            List.of(
                snapshot.ifPrimaryDied(),
                snapshot.ifHostLost(),
                RegionFailure.ofNodes(snapshot, Site.ofRegion("region-alpha"))))
        .extracting(it -> first(RuleTable.decide(it).candidates()))
        .containsOnly(expected);
  }

  @Test
  void lesserFaultIsPreferredToBlockedCommits() {
    DecisionSnapshot snapshot =
        new TestCluster()
            .standbyNames("ANY 1 (alpha, gamma)")
            .writes("alpha", 1_000)
            .streams("beta", 1_000)
            .streams("gamma", 1_000)
            .snapshot();

    assertThat(
            first(
                RuleTable.decide(
                        Drawbacks.rank(
                            snapshot.ifPrimaryDied(), findings("settings-differ", "host-space")))
                    .candidates()))
        .isEqualTo("beta");
  }

  @Test
  void standbyThatThePrimaryReportsAsCaughtUpIsEqualDespiteAnOlderProbe() {
    DecisionSnapshot snapshot =
        TestCluster.healthy()
            .sendsTo("alpha", 1, "beta", "quorum")
            .streams("beta", 900)
            .streams("gamma", 1_100)
            .snapshot();

    assertThat(first(RuleTable.decide(snapshot.ifPrimaryDied()).candidates())).isEqualTo("beta");
  }
}
