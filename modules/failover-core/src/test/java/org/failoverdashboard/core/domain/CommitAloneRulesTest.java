package org.failoverdashboard.core.domain;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Stream;
import org.failoverdashboard.core.TestCluster;
import org.failoverdashboard.core.api.Decision;
import org.failoverdashboard.core.api.DecisionOutcome;
import org.failoverdashboard.monitoring.api.observations.Diagnosis.Kind;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

class CommitAloneRulesTest {
  @Test
  void allowsCommitsWithoutStandbyWhenCommitsAreStalled() {
    TestCluster cluster = stalledCluster();

    Decision decision = CommitAloneRules.decide(cluster.snapshot());

    assertThat(decision.outcome()).isEqualTo(DecisionOutcome.RELEASE);
    assertThat(decision.subject()).isEqualTo(cluster.node("alpha").id());
    assertThat(decision.reason())
        .contains("are lost if it fails before a standby is streaming again");
  }

  static Stream<Arguments> refusalCases() {
    return Stream.of(
        Arguments.of("nothing-waits", TestCluster.healthy()),
        Arguments.of("nothing-waits", TestCluster.deadPrimary()),
        Arguments.of("lone-commits-vetoed", stalledCluster().paused()),
        Arguments.of("lone-commits-vetoed", stalledCluster().maintenance("alpha")),
        Arguments.of("lone-commits-vetoed", stalledCluster().nonLeader()),
        Arguments.of("lone-commits-vetoed", stalledCluster().failoverRunning()));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("refusalCases")
  void refusesCommitsWithoutStandbyWhenNotStalledOrVetoed(String rule, TestCluster cluster) {
    Decision decision = CommitAloneRules.decide(cluster.snapshot());

    assertThat(decision.outcome()).isEqualTo(DecisionOutcome.REFUSE);
    assertThat(decision.rule()).isEqualTo(rule);
  }

  private static TestCluster stalledCluster() {
    return TestCluster.healthy().withDiagnosis(Kind.COMMITS_STALLED);
  }
}
