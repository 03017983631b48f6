package org.failoverdashboard.core.readiness;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.failoverdashboard.core.TestCluster;
import org.failoverdashboard.core.api.DecisionSnapshot;
import org.failoverdashboard.core.api.FailoverVerdict;
import org.failoverdashboard.core.api.Finding;
import org.failoverdashboard.core.domain.PromotionForecaster;
import org.junit.jupiter.api.Test;

class ReplayChecksTest {
  @Test
  void verdictStaysReadyAndPredictsTheAddedOutage() {
    Answers servers =
        new Answers(TestCluster.healthy()).replayBacklog("gamma", Duration.ofMillis(4_600));
    DecisionSnapshot now = servers.snapshot();

    FailoverVerdict verdict =
        VerdictRules.of(
            now,
            servers.readiness(),
            PromotionForecaster.forecast(now.ifPrimaryDied(), servers.readiness()));

    assertThat(verdict.state()).isEqualTo(FailoverVerdict.FailoverState.READY);
    assertThat(verdict.reason()).contains("gamma has 378", "would add about 5 s");
  }

  @Test
  void reportsACandidateWithoutInventingASpeed() {
    assertThat(withBacklogOnGamma(cluster("")))
        .singleElement()
        .asString()
        .endsWith("an unknown time to a failover if it is promoted.");
  }

  @Test
  void reportsAStandbyThatCommitsWouldNeed() {
    assertThat(withBacklogOnGamma(cluster("ANY 1 (*)").neverPromote("gamma")))
        .singleElement()
        .asString()
        .contains("as a synchronous standby");
  }

  @Test
  void ignoresAStandbyThatAnotherCanReplace() {
    assertThat(
            withBacklogOnGamma(
                cluster("ANY 1 (*)")
                    .neverPromote("gamma")
                    .withNode("delta")
                    .streams("delta", 1000)))
        .isEmpty();
  }

  @Test
  void ignoresADelayedStandbyUnlessItIsTheOnlyCandidate() {
    TestCluster cluster = cluster("").streamsDelayed("gamma", 1000);

    assertThat(withBacklogOnGamma(cluster)).isEmpty();
    assertThat(withBacklogOnGamma(cluster.neverPromote("beta"))).hasSize(1);
  }

  private static TestCluster cluster(String standbyNames) {
    return new TestCluster().standbyNames(standbyNames).maxLossBytes(1000).allStream();
  }

  private static List<String> withBacklogOnGamma(TestCluster cluster) {
    return new Answers(cluster)
        .replayBacklog("gamma", null).findings("replay-backlog").stream()
            .map(Finding::consequence)
            .toList();
  }
}
