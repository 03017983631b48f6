package org.failoverdashboard.core.domain;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import java.time.Instant;
import java.util.List;
import org.failoverdashboard.core.TestCluster;
import org.failoverdashboard.core.api.Decision;
import org.failoverdashboard.core.api.DecisionOutcome;
import org.failoverdashboard.core.api.Finding;
import org.failoverdashboard.core.api.Finding.Severity;
import org.failoverdashboard.core.api.GuardVeto;
import org.failoverdashboard.core.api.PromotionCandidate;
import org.failoverdashboard.core.api.Readiness;
import org.failoverdashboard.core.readiness.ReadinessTable;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReadinessRulesTest {
  private final TestCluster cluster = TestCluster.healthy();

  private static Readiness readinessWithFinding(
      boolean monitorOnly, Severity severity, @Nullable String node) {
    return readinessWithFinding("pgpool", monitorOnly, severity, node);
  }

  private static Readiness readinessWithFinding(
      String checkId, boolean monitorOnly, Severity severity, @Nullable String node) {
    Finding finding =
        new Finding(
            ReadinessTable.find(checkId).orElseThrow(), severity, node, node + " is broken.");
    return new Readiness(Instant.EPOCH, 0, "alpha", monitorOnly, List.of(finding));
  }

  private Decision switchOver(@Nullable String target, Readiness readiness) {
    return SwitchoverRules.decide(
        cluster.snapshot(), target == null ? null : cluster.node(target).id(), readiness);
  }

  @ParameterizedTest
  @CsvSource({
    ", FORBIDS_SWITCHOVER, switchover-vetoed",
    ", FORBIDS_BOTH, switchover-vetoed",
    "alpha, FORBIDS_SWITCHOVER, switchover-vetoed",
    "beta, FORBIDS_SWITCHOVER, target-barred",
    "beta, FORBIDS_BOTH, target-barred",
    "gamma, FORBIDS_BOTH, switchover-ordered",
    ", FORBIDS_FAILOVER, switchover-ordered",
    "beta, WORTH_KNOWING, switchover-ordered",
    "alpha, LONG_WAY_BACK, switchover-ordered",
  })
  void blockingFindingRefusesSwitchover(@Nullable String node, Severity severity, String rule) {
    assertThat(switchOver("beta", readinessWithFinding(false, severity, node)).rule())
        .isEqualTo(rule);
  }

  @Test
  void vetoIncludesRemedy() {
    assertThat(
            switchOver("beta", readinessWithFinding(false, Severity.FORBIDS_SWITCHOVER, "alpha"))
                .vetoes())
        .containsExactly(
            new GuardVeto(
                "pgpool", "alpha is broken", ReadinessTable.find("pgpool").orElseThrow().remedy()));
    assertThat(
            switchOver("beta", readinessWithFinding(false, Severity.FORBIDS_SWITCHOVER, "beta"))
                .reason())
        .isEqualTo("beta is broken");
  }

  /** Such as a logical slot that the target lacks. */
  @Test
  void switchoverReasonListsTargetFindings() {
    assertThat(
            switchOver("beta", readinessWithFinding(false, Severity.WORTH_KNOWING, "beta"))
                .reason())
        .isEqualTo("beta becomes the primary; no acknowledged commit is lost; beta is broken");
    assertThat(
            switchOver("beta", readinessWithFinding(false, Severity.WORTH_KNOWING, "gamma"))
                .reason())
        .isEqualTo("beta becomes the primary; no acknowledged commit is lost");
    assertThat(
            switchOver("beta", readinessWithFinding(false, Severity.LONG_WAY_BACK, "alpha"))
                .reason())
        .endsWith("; alpha is broken");
  }

  @Test
  void switchoverWithoutTargetPicksUnblockedStandby() {
    Readiness readiness = readinessWithFinding(false, Severity.FORBIDS_SWITCHOVER, "beta");

    assertThat(switchOver(null, readiness).subject()).isEqualTo(cluster.node("gamma").id());
  }

  /** A named target is the only node that would be promoted. */
  @Test
  void predictionUsesNamedTarget() {
    assertThat(
            switchOver("gamma", Readiness.NO_FINDINGS)
                .bestCandidate()
                .map(PromotionCandidate::node))
        .contains(cluster.node("gamma"));
    assertThat(
            switchOver("beta", readinessWithFinding(false, Severity.FORBIDS_BOTH, "beta"))
                .bestCandidate())
        .isEmpty();
  }

  @Test
  void predictsFailoverToUnblockedStandby() {
    Decision decision =
        ReadinessRules.planRequest(
            cluster.snapshot().ifPrimaryDied(),
            readinessWithFinding(false, Severity.FORBIDS_BOTH, "beta"));

    assertThat(decision.candidates())
        .extracting(PromotionCandidate::blockedBy)
        .containsExactly(null, "is broken");
  }

  /** Commits wait for one of two standbys: both have to be read where nothing may be lost. */
  @ParameterizedTest
  @CsvSource({
    "limits-below-primary, FAIL_OVER, primary-dead",
    "replay-paused, FAIL_OVER, primary-dead",
    "alter-system-off, REFUSE, loss-not-allowed",
    "alter-system-fails, REFUSE, loss-not-allowed",
    "upstream-fixed, REFUSE, loss-not-allowed",
    "upstream-unreadable, REFUSE, loss-not-allowed",
  })
  void blockedButDetachableStandbyCountsForQuorum(
      String checkId, DecisionOutcome outcome, String rule) {
    Decision decision =
        ReadinessRules.planRequest(
            cluster.snapshot().ifPrimaryDied(),
            readinessWithFinding(checkId, false, Severity.FORBIDS_BOTH, "beta"));

    assertThat(decision.outcome()).isEqualTo(outcome);
    assertThat(decision.rule()).isEqualTo(rule);
    assertThat(decision.candidates())
        .extracting(PromotionCandidate::node, PromotionCandidate::blockedBy)
        .containsExactly(
            tuple(cluster.node("gamma"), null), tuple(cluster.node("beta"), "is broken"));
  }

  /** What a commit waited for may be there, and nowhere else. */
  @Test
  void walOnlyOnBlockedStandbyCountsAsLoss() {
    TestCluster betaAhead =
        new TestCluster().writes("alpha", 2000).streams("beta", 2000).streams("gamma", 1000);
    Readiness betaBlocked =
        readinessWithFinding("limits-below-primary", false, Severity.FORBIDS_BOTH, "beta");

    assertThat(ReadinessRules.planRequest(betaAhead.snapshot().ifPrimaryDied(), betaBlocked).rule())
        .isEqualTo("loss-not-allowed");
  }

  @Test
  void clusterWideBlockerPredictsRefusal() {
    Decision decision =
        ReadinessRules.planRequest(
            cluster.snapshot().ifPrimaryDied(),
            readinessWithFinding(false, Severity.FORBIDS_BOTH, null));

    assertThat(decision.outcome()).isEqualTo(DecisionOutcome.REFUSE);
    assertThat(decision.vetoes()).extracting(GuardVeto::guard).containsExactly("pgpool");
  }

  /** A dead primary leaves nothing to be careful of; only where nothing can be done nothing is. */
  @ParameterizedTest
  @CsvSource({"false, FAIL_OVER", "true, REFUSE"})
  void attemptsFailoverDespiteFindingsUnlessClusterIsMonitorOnly(
      boolean monitorOnly, DecisionOutcome outcome) {
    Decision decision = RuleTable.decide(TestCluster.deadPrimary().snapshot());

    assertThat(
            ReadinessRules.permitted(
                    decision, readinessWithFinding(monitorOnly, Severity.FORBIDS_BOTH, null))
                .outcome())
        .isEqualTo(outcome);
  }

  @Test
  void monitoredOnlyRefusalNamesCause() {
    Readiness readiness =
        readinessWithFinding(false, Severity.FORBIDS_FAILOVER, "alpha").asMonitorOnly();

    assertThat(
            ReadinessRules.permitted(
                RuleTable.decide(TestCluster.deadPrimary().snapshot()), readiness))
        .returns("watched-only", Decision::rule)
        .returns("alpha is broken", Decision::reason);
  }

  @ParameterizedTest
  @CsvSource({
    "false, FORBIDS_FAILOVER, primary-dead",
    "true, FORBIDS_FAILOVER, not-ready",
    "true, WORTH_KNOWING, primary-dead",
  })
  void predictsFailoverRefusalForExternallyManagedCluster(
      boolean monitorOnly, Severity severity, String rule) {
    Readiness readiness = readinessWithFinding(monitorOnly, severity, "alpha");

    assertThat(ReadinessRules.planRequest(cluster.snapshot().ifPrimaryDied(), readiness).rule())
        .isEqualTo(rule);
  }

  @Test
  void listsFindingsOnlyWhenFailoverIsPredicted() {
    Readiness readiness = readinessWithFinding(false, Severity.WORTH_KNOWING, "beta");

    assertThat(ReadinessRules.planRequest(cluster.snapshot().ifPrimaryDied(), readiness).reason())
        .endsWith("; beta is broken");
    assertThat(ReadinessRules.planRequest(cluster.snapshot(), readiness).reason())
        .doesNotContain("is broken");
  }
}
