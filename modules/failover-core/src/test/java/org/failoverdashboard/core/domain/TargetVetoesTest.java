package org.failoverdashboard.core.domain;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.failoverdashboard.core.TestCluster;
import org.failoverdashboard.core.api.Decision;
import org.failoverdashboard.core.api.DecisionOutcome;
import org.failoverdashboard.core.api.Finding;
import org.failoverdashboard.core.api.GuardVeto;
import org.failoverdashboard.core.api.OperationBlocker;
import org.failoverdashboard.core.api.Readiness;
import org.failoverdashboard.core.readiness.ReadinessTable;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

final class TargetVetoesTest {
  private static final Readiness BETA_FAILS =
      new Readiness(
          Instant.EPOCH,
          0,
          "alpha",
          false,
          List.of(
              new Finding(
                  ReadinessTable.find("standbys-cannot-follow").orElseThrow(),
                  Finding.Severity.HOLDS_WRITES_UP,
                  null,
                  null,
                  "Commits would block.",
                  "Fix the login.",
                  null,
                  List.of("beta"),
                  Set.of())));

  static Stream<Arguments> knownOutages() {
    return Stream.of(
        Arguments.of("target-not-ready", TestCluster.healthy(), BETA_FAILS),
        Arguments.of(
            "target-not-ready", TestCluster.healthy().refuses("gamma"), Readiness.NO_FINDINGS),
        Arguments.of(
            "long-pause",
            TestCluster.healthy().writes("alpha", 2 * SwitchoverTargets.MAX_LAG_BYTES),
            Readiness.NO_FINDINGS));
  }

  @ParameterizedTest
  @MethodSource("knownOutages")
  void refusesUntilTheNamedOverrideIsGiven(
      String override, TestCluster cluster, Readiness readiness) {
    NodeId beta = cluster.node("beta").id();

    Decision refused = SwitchoverRules.decide(cluster.snapshot(), beta, readiness);
    Decision accepted =
        SwitchoverRules.decide(cluster.snapshot(), beta, readiness, Set.of(override));

    assertThat(OperationBlockers.of(refused))
        .extracting(OperationBlocker::override)
        .containsExactly(override);
    assertThat(accepted.subject()).isEqualTo(beta);
    assertThat(accepted.overridden()).extracting(GuardVeto::guard).containsExactly(override);
  }

  @Test
  void prefersAStandbyThatNeedsNoOverride() {
    TestCluster cluster = TestCluster.healthy().priority("beta", 5);

    Decision decision =
        SwitchoverRules.decide(cluster.snapshot(), null, BETA_FAILS, Set.of("target-not-ready"));

    assertThat(decision.subject()).isEqualTo(cluster.node("gamma").id());
    assertThat(decision.bestCandidate().orElseThrow().node()).isEqualTo(cluster.node("gamma"));
    assertThat(decision.expectedOutage()).isPositive();
  }

  @Test
  void planStatesThePauseOfATargetThatCannotCatchUp() {
    TestCluster cluster =
        TestCluster.healthy().writeLags(Duration.ofSeconds(40), Duration.ofSeconds(50));

    Decision decision =
        SwitchoverRules.decide(
            cluster.snapshot(), cluster.node("beta").id(), Readiness.NO_FINDINGS);

    assertThat(decision.rule()).isEqualTo("long-pause");
    assertThat(decision.reason())
        .isEqualTo("writes would pause for about 40 s while beta catches up");
  }

  @Test
  void slowCommitsDoNotPreventLeavingThroughAFasterStandby() {
    TestCluster cluster =
        TestCluster.healthy()
            .writeLags(Duration.ofSeconds(40), Duration.ofSeconds(3))
            .withDiagnosis(Diagnosis.Kind.COMMITS_STALLED);

    Decision decision =
        SwitchoverRules.decide(
            cluster.snapshot(), cluster.node("beta").id(), Readiness.NO_FINDINGS);

    assertThat(decision.outcome()).isEqualTo(DecisionOutcome.SWITCH_OVER);
    assertThat(decision.expectedOutage()).isBetween(Duration.ofSeconds(3), Duration.ofSeconds(4));
  }
}
