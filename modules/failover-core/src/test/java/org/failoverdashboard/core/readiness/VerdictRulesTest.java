package org.failoverdashboard.core.readiness;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.failoverdashboard.core.TestCluster;
import org.failoverdashboard.core.api.DecisionContext;
import org.failoverdashboard.core.api.DecisionSnapshot;
import org.failoverdashboard.core.api.FailoverVerdict;
import org.failoverdashboard.core.api.FailoverVerdict.FailoverState;
import org.failoverdashboard.core.api.Readiness;
import org.failoverdashboard.core.domain.ReadinessRules;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.monitoring.api.observations.FailureKind;
import org.failoverdashboard.regions.api.policy.FailureResponse;
import org.failoverdashboard.regions.api.policy.TimingProfile;
import org.junit.jupiter.api.Test;

class VerdictRulesTest {
  private static FailoverVerdict verdict(TestCluster cluster) {
    return verdict(cluster, Readiness.CLEAR);
  }

  private static FailoverVerdict verdict(TestCluster cluster, Readiness checks) {
    DecisionSnapshot now = new Answers(cluster).snapshot();
    return VerdictRules.of(now, checks, ReadinessRules.predict(now.ifPrimaryDied(), checks));
  }

  private static TestCluster coolingDown(TestCluster cluster) {
    return cluster.circumstances(_ ->
        new DecisionContext(true, true, false, Duration.ofHours(1), Duration.ZERO, null, null));
  }

  private static TestCluster suspected(FailureKind failure) {
    return TestCluster.healthy()
        .fails("alpha", failure)
        .diagnosed(Diagnosis.Kind.PRIMARY_SUSPECTED);
  }

  @Test
  void healthyClusterIsReadyEvenWithProfileAdvice() {
    Readiness checks =
        new Answers(TestCluster.healthy()).profile(TimingProfile.FASTEST).readiness();
    assertThat(checks.findings()).hasSize(1);
    assertThat(checks.needsOperator()).isFalse();
    assertThat(verdict(TestCluster.healthy(), checks))
        .isEqualTo(
            new FailoverVerdict(
                FailoverState.READY, "If the primary fails, beta will be promoted automatically."));
  }

  @Test
  void currentRefusalOverridesCleanCachedChecks() {
    assertThat(verdict(TestCluster.healthy().refuses("beta").refuses("gamma")).state())
        .isEqualTo(FailoverState.NOT_READY);
  }

  @Test
  void blockingFindingOverridesPredictedFailover() {
    Readiness checks = new Answers(TestCluster.healthy()).lacks("promote").readiness();
    assertThat(verdict(TestCluster.healthy(), checks).state()).isEqualTo(FailoverState.NOT_READY);
  }

  @Test
  void blockerFoundUnderTheFormerPrimaryIsNotReported() {
    Readiness checks = new Answers(TestCluster.healthy()).lacks("promote").readiness();
    Readiness earlier =
        new Readiness(checks.askedAt(), checks.askedNanos(), "beta", false, checks.findings());

    assertThat(verdict(TestCluster.healthy(), earlier).state()).isEqualTo(FailoverState.CHECKING);
  }

  @Test
  void lostPrimaryIsNeverReady() {
    assertThat(verdict(TestCluster.dead()).state()).isEqualTo(FailoverState.IN_PROGRESS);
    assertThat(verdict(TestCluster.dead().paused()).state())
        .isEqualTo(FailoverState.ACTION_REQUIRED);
  }

  @Test
  void runningFailoverIsInProgressAfterPromotion() {
    assertThat(verdict(TestCluster.healthy().failoverRunning()).state())
        .isEqualTo(FailoverState.IN_PROGRESS);
  }

  @Test
  void coolDownCountsDownWithoutNeedingOperator() {
    FailoverVerdict waiting = verdict(coolingDown(TestCluster.dead()));
    assertThat(waiting.state()).isEqualTo(FailoverState.WAITING);
    assertThat(waiting.actsInMs()).isPositive();
    assertThat(verdict(coolingDown(TestCluster.healthy())).state()).isEqualTo(FailoverState.READY);
  }

  @Test
  void noCountdownIfRefusalFollowsDelay() {
    assertThat(
            verdict(coolingDown(TestCluster.dead().neverPromote("beta").neverPromote("gamma")))
                .state())
        .isEqualTo(FailoverState.ACTION_REQUIRED);
  }

  @Test
  void unresponsivePrimaryCountsDownToSilenceLimit() {
    FailoverVerdict waiting = verdict(suspected(FailureKind.TIMED_OUT));
    assertThat(waiting.state()).isEqualTo(FailoverState.WAITING);
    assertThat(waiting.actsInMs()).isBetween(1L, 3_000L);
  }

  @Test
  void suspicionThatCannotCauseFailoverHasNoCountdown() {
    assertThat(verdict(suspected(FailureKind.UNTRUSTED)).state())
        .isEqualTo(FailoverState.UNCONFIRMED);
    assertThat(verdict(suspected(FailureKind.TIMED_OUT).paused()).state())
        .isEqualTo(FailoverState.UNCONFIRMED);
  }

  @Test
  void externallyManagedClusterIsMonitorOnly() {
    assertThat(verdict(TestCluster.dead(), Readiness.CLEAR.asMonitorOnly()).state())
        .isEqualTo(FailoverState.MONITOR_ONLY);
  }

  @Test
  void asynchronousClusterIsReadyWithDataLossDelay() {
    FailoverVerdict ready =
        verdict(TestCluster.healthy().synchronous("").writes("alpha", 1000).maxLossBytes(1000));
    assertThat(ready.state()).isEqualTo(FailoverState.READY);
    assertThat(ready.actsInMs()).isEqualTo(10_000);
  }

  @Test
  void refusalIsReportedBeforeFindingAboutBlockedWrites() {
    Readiness checks =
        new Answers(TestCluster.healthy())
            .set("beta", "synchronous_standby_names", "ANY 2 (alpha, gamma)")
            .readiness();
    assertThat(verdict(TestCluster.healthy(), checks).reason()).contains("writes would block");
    assertThat(verdict(TestCluster.healthy().paused(), checks).reason())
        .contains("refused", "paused");
  }

  @Test
  void asynchronousVerdictSaysThatALostHostNeedsAnOperator() {
    TestCluster cluster =
        new TestCluster()
            .synchronous("")
            .writes("alpha", 1000)
            .streams("beta", 1000)
            .streams("gamma", 1000)
            .maxLossBytes(1000);

    assertThat(verdict(cluster.onSilenceWithoutQuorum(FailureResponse.ALERT)).reason())
        .startsWith("If PostgreSQL crashes")
        .endsWith("host needs an operator.");
    assertThat(verdict(cluster.onSilenceWithoutQuorum(FailureResponse.FAIL_OVER)).reason())
        .startsWith("If the primary fails");
  }
}
