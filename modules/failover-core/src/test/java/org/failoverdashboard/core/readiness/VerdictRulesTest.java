package org.failoverdashboard.core.readiness;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.stream.Stream;
import org.failoverdashboard.core.TestCluster;
import org.failoverdashboard.core.api.DecisionContext;
import org.failoverdashboard.core.api.DecisionSnapshot;
import org.failoverdashboard.core.api.FailoverVerdict;
import org.failoverdashboard.core.api.FailoverVerdict.FailoverState;
import org.failoverdashboard.core.api.ProposedFailover;
import org.failoverdashboard.core.api.Readiness;
import org.failoverdashboard.core.api.TrackedDependent;
import org.failoverdashboard.core.domain.PromotionForecaster;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.monitoring.api.observations.FailureKind;
import org.failoverdashboard.regions.api.policy.FailureResponse;
import org.failoverdashboard.regions.api.policy.TimingProfile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

class VerdictRulesTest {
  private static FailoverVerdict verdict(TestCluster cluster) {
    return verdict(cluster, Readiness.NO_FINDINGS);
  }

  private static FailoverVerdict verdict(TestCluster cluster, Readiness readiness) {
    DecisionSnapshot now = new Answers(cluster).snapshot();
    return VerdictRules.of(
        now, readiness, PromotionForecaster.forecast(now.ifPrimaryDied(), readiness));
  }

  private static TestCluster coolingDown(TestCluster cluster) {
    return cluster.withContext(_ ->
        new DecisionContext(true, true, false, Duration.ofHours(1), Duration.ZERO, null, null));
  }

  private static TestCluster suspectedPrimary(FailureKind failure) {
    return TestCluster.healthy()
        .fails("alpha", failure)
        .withDiagnosis(Diagnosis.Kind.PRIMARY_SUSPECTED);
  }

  @Test
  void healthyClusterIsReadyEvenWithProfileAdvice() {
    Readiness readiness =
        new Answers(TestCluster.healthy()).profile(TimingProfile.FASTEST).readiness();
    assertThat(readiness.findings()).hasSize(1);
    assertThat(readiness.needsOperator()).isFalse();
    assertThat(verdict(TestCluster.healthy(), readiness))
        .isEqualTo(
            new FailoverVerdict(
                FailoverState.READY, "If the primary fails, beta will be promoted automatically."));
  }

  @Test
  void currentFailoverRefusalOverridesCachedPassingChecks() {
    assertThat(verdict(TestCluster.healthy().refuses("beta").refuses("gamma")).state())
        .isEqualTo(FailoverState.NOT_READY);
  }

  private static Stream<Arguments> checksDuringAnOutage() {
    return Stream.of(
        Arguments.of(healthy(), "beta"),
        Arguments.of(
            healthy().refusesConnection("alpha", "08001").refusesConnection("beta", "08001"),
            "gamma"),
        Arguments.of(
            healthy()
                .refusesConnection("alpha", "08001")
                .set("beta", "recovery_target_name", "backup"),
            "gamma"),
        Arguments.of(
            healthy().refusesConnection("beta", "08001").refusesConnection("gamma", "08001"),
            "beta"));
  }

  /** The last check can have run during the outage, or while the standbys were unreachable. */
  @ParameterizedTest
  @MethodSource("checksDuringAnOutage")
  void findingsChangeTheProposedTargetButNeverHideTheApproval(Answers lastCheck, String target) {
    TestCluster lost =
        TestCluster.deadPrimary()
            .manual("beta")
            .manual("gamma")
            .receivesNothing("beta", 1000)
            .receivesNothing("gamma", 1000)
            .maxLossBytes(1 << 20);
    FailoverVerdict verdict =
        VerdictRules.of(
            lost.snapshot(),
            lastCheck.readiness(),
            PromotionForecaster.forecast(lost.snapshot(), lastCheck.readiness()));

    assertThat(verdict.proposal())
        .isNotNull()
        .extracting(ProposedFailover::target)
        .isEqualTo(target);
  }

  private static Stream<Arguments> findingsThatStopNoFailover() {
    return Stream.of(
        Arguments.of(
            healthy().lacksPrivileges("promote"),
            "a failover to beta starts automatically, but may fail. The Failover Dashboard role lacks"),
        Arguments.of(
            healthy().set("beta", "allow_alter_system", "off"),
            "a failover to gamma starts automatically, but may fail. beta has ALTER SYSTEM disabled"),
        Arguments.of(
            healthy().remembers(TestClients.HAPROXY, TrackedDependent.DependentStatus.LOST),
            "beta is promoted automatically, but clients may be unable to write. Polls from"),
        Arguments.of(
            new Answers(TestCluster.healthy().paused()),
            "beta is promoted automatically. The next readiness check"));
  }

  private static Answers healthy() {
    return new Answers(TestCluster.healthy());
  }

  @ParameterizedTest
  @MethodSource("findingsThatStopNoFailover")
  void clusterThatIsNotReadyStillAnnouncesItsFailover(Answers lastCheck, String expected) {
    FailoverVerdict verdict = verdict(TestCluster.healthy(), lastCheck.readiness());

    assertThat(verdict.state()).isEqualTo(FailoverState.NOT_READY);
    assertThat(verdict.reason()).startsWith("If the primary fails, " + expected);
  }

  @Test
  void blockerFoundUnderTheFormerPrimaryIsNotReported() {
    Readiness readiness = new Answers(TestCluster.healthy()).lacksPrivileges("promote").readiness();
    Readiness earlierReadiness =
        new Readiness(
            readiness.askedAt(), readiness.askedNanos(), "beta", false, readiness.findings());

    assertThat(verdict(TestCluster.healthy(), earlierReadiness).state())
        .isEqualTo(FailoverState.CHECKING);
  }

  @Test
  void clusterWithLostPrimaryIsNeverReady() {
    assertThat(verdict(TestCluster.deadPrimary()).state()).isEqualTo(FailoverState.IN_PROGRESS);
    assertThat(verdict(TestCluster.deadPrimary().paused()).state())
        .isEqualTo(FailoverState.ACTION_REQUIRED);
  }

  @Test
  void runningFailoverIsInProgressAfterPromotion() {
    assertThat(verdict(TestCluster.healthy().failoverRunning()).state())
        .isEqualTo(FailoverState.IN_PROGRESS);
  }

  @Test
  void coolDownShowsCountdownWithoutRequiringOperator() {
    FailoverVerdict waitingVerdict = verdict(coolingDown(TestCluster.deadPrimary()));
    assertThat(waitingVerdict.state()).isEqualTo(FailoverState.WAITING);
    assertThat(waitingVerdict.actsInMs()).isPositive();
    assertThat(verdict(coolingDown(TestCluster.healthy())).state()).isEqualTo(FailoverState.READY);
  }

  @Test
  void showsNoCountdownIfFailoverWouldBeRefusedAfterwards() {
    assertThat(
            verdict(
                    coolingDown(
                        TestCluster.deadPrimary().neverPromote("beta").neverPromote("gamma")))
                .state())
        .isEqualTo(FailoverState.ACTION_REQUIRED);
  }

  @Test
  void unresponsivePrimaryCountsDownToSilenceLimit() {
    FailoverVerdict waitingVerdict = verdict(suspectedPrimary(FailureKind.TIMED_OUT));
    assertThat(waitingVerdict.state()).isEqualTo(FailoverState.WAITING);
    assertThat(waitingVerdict.actsInMs()).isBetween(1L, 3_000L);
  }

  @Test
  void suspicionThatCannotCauseFailoverHasNoCountdown() {
    assertThat(verdict(suspectedPrimary(FailureKind.UNTRUSTED)).state())
        .isEqualTo(FailoverState.UNCONFIRMED);
    assertThat(verdict(suspectedPrimary(FailureKind.TIMED_OUT).paused()).state())
        .isEqualTo(FailoverState.UNCONFIRMED);
  }

  @Test
  void externallyManagedClusterIsMonitorOnly() {
    assertThat(verdict(TestCluster.deadPrimary(), Readiness.NO_FINDINGS.asMonitorOnly()).state())
        .isEqualTo(FailoverState.MONITOR_ONLY);
  }

  @Test
  void asynchronousClusterIsReadyWithDataLossDelay() {
    FailoverVerdict readyVerdict =
        verdict(TestCluster.healthy().standbyNames("").writes("alpha", 1000).maxLossBytes(1000));
    assertThat(readyVerdict.state()).isEqualTo(FailoverState.READY);
    assertThat(readyVerdict.actsInMs()).isEqualTo(10_000);
  }

  @Test
  void refusalIsReportedBeforeFindingAboutBlockedWrites() {
    Readiness readiness =
        new Answers(TestCluster.healthy())
            .set("beta", "synchronous_standby_names", "ANY 2 (alpha, gamma)")
            .readiness();
    assertThat(verdict(TestCluster.healthy(), readiness).reason()).contains("writes would block");
    assertThat(verdict(TestCluster.healthy().paused(), readiness).reason())
        .contains("refused", "paused");
  }

  @Test
  void asynchronousVerdictSaysThatALostHostNeedsAnOperator() {
    TestCluster cluster = new TestCluster().standbyNames("").allStream().maxLossBytes(1000);

    assertThat(verdict(cluster.onSilenceWithoutQuorum(FailureResponse.ALERT)).reason())
        .startsWith("If PostgreSQL crashes")
        .endsWith("host needs an operator.");
    assertThat(verdict(cluster.onSilenceWithoutQuorum(FailureResponse.FAIL_OVER)).reason())
        .startsWith("If the primary fails");
  }
}
