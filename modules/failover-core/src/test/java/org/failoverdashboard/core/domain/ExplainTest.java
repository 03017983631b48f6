package org.failoverdashboard.core.domain;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.core.TestCluster;
import org.failoverdashboard.core.api.DataLoss;
import org.failoverdashboard.core.api.Decision;
import org.failoverdashboard.core.api.DecisionContext;
import org.failoverdashboard.core.api.DecisionOutcome;
import org.failoverdashboard.core.api.DecisionSnapshot;
import org.failoverdashboard.core.api.GuardVeto;
import org.failoverdashboard.core.api.MassFailure;
import org.failoverdashboard.core.api.PromotionCandidate;
import org.failoverdashboard.core.api.Readiness;
import org.failoverdashboard.core.api.Site;
import org.failoverdashboard.regions.api.inventory.Suspension;
import org.junit.jupiter.api.Test;

/** Tests the what-if decisions for the loss of a primary or a region. */
class ExplainTest {
  private final TestCluster cluster = TestCluster.healthy();

  @Test
  void primaryLossOffersBothStandbysAsCandidates() {
    Decision decision = RuleTable.decide(cluster.snapshot().ifPrimaryDied());

    assertThat(decision.outcome()).isEqualTo(DecisionOutcome.FAIL_OVER);
    assertThat(decision.candidates())
        .extracting(it -> it.node().name())
        .containsExactly("beta", "gamma");
    assertThat(decision.loss()).isEqualTo(new DataLoss.Unwaited(0, List.of()));
  }

  /** Role settings can be read, unlike a session's own settings. */
  @Test
  void lossEstimateNamesRolesExemptFromSynchronousCommit() {
    assertThat(RuleTable.decide(cluster.snapshot().ifPrimaryDied()).reason())
        .contains("no acknowledged commit is lost, unless a session skipped or canceled its wait");

    Decision decision =
        RuleTable.decide(
            cluster.withExemptions("ROLE app").writes("alpha", 1300).snapshot().ifPrimaryDied());

    assertThat(decision.outcome()).isEqualTo(DecisionOutcome.FAIL_OVER);
    assertThat(decision.loss()).isEqualTo(new DataLoss.Unwaited(300, List.of("ROLE app")));
    assertThat(decision.reason())
        .contains(
            "no acknowledged commit is lost, except where synchronous commit is reduced"
                + " or disabled: ROLE app");

    Decision regionLossDecision =
        RuleTable.decide(RegionFailure.ofNodes(cluster.snapshot(), Site.ofRegion("region-alpha")));

    assertThat(regionLossDecision.rule()).isEqualTo("silent-without-quorum");
    assertThat(regionLossDecision.reason()).contains("synchronous commit is disabled for ROLE app");
  }

  @Test
  void reportsVetoesBeforePrimaryFails() {
    cluster.automaticFailover(false);

    Decision decision = RuleTable.decide(cluster.snapshot().ifPrimaryDied());

    assertThat(decision.rule()).isEqualTo("vetoed");
    assertThat(decision.vetoes()).extracting(GuardVeto::guard).contains("automatic-failover-off");
  }

  @Test
  void suggestsManualPromotionWhenControlDatabaseIsDown() {
    Decision decision = RuleTable.decide(cluster.controlDatabaseDown().snapshot().ifPrimaryDied());

    assertThat(decision.vetoes())
        .extracting(GuardVeto::guard)
        .containsExactly("control-database-down");
    assertThat(decision.reason()).contains("run failover emergency-failover");
  }

  @Test
  void predictsFailoverAtEndOfCoolDown() {
    Duration sinceLastFailover = Duration.ofSeconds(46);
    DecisionSnapshot snapshot =
        cluster
            .withContext(c ->
                new DecisionContext(
                    true, true, false, c.sinceStart(), sinceLastFailover, null, c.request()))
            .snapshot()
            .ifPrimaryDied();
    Decision decision = PromotionForecaster.forecast(snapshot, Readiness.NO_FINDINGS).decision();

    assertThat(decision.outcome()).isEqualTo(DecisionOutcome.REFUSE);
    assertThat(RuleTable.failsOverIn(snapshot, decision))
        .hasValueSatisfying(in -> assertThat(in.toSeconds()).isEqualTo(14));
  }

  @Test
  void nonLeaderPredictsSameDecisionAsLeader() {
    cluster.nonLeader();

    assertThat(RuleTable.decide(cluster.snapshot().ifPrimaryDied()).vetoes())
        .extracting(GuardVeto::guard)
        .containsExactly("not-leading");
    assertThat(RuleTable.decide(cluster.snapshot().ifLeading().ifPrimaryDied()).rule())
        .isEqualTo("primary-dead");
  }

  @Test
  void pauseAndMaintenanceVetoesIncludeUserAndReason() {
    Suspension suspension = new Suspension(Actor.user("ann"), Instant.EPOCH, "new kernel");
    cluster.paused(suspension).maintenance("alpha", suspension).maintenance("beta", suspension);

    Decision decision = RuleTable.decide(cluster.snapshot().ifPrimaryDied());

    assertThat(decision.vetoes())
        .extracting(GuardVeto::reason)
        .containsExactly(
            "the cluster is paused by an operator (ann: new kernel)",
            "the primary is in maintenance (ann: new kernel)");
    assertThat(decision.candidates())
        .extracting(PromotionCandidate::blockedBy)
        .contains("is in maintenance (ann: new kernel)");
    assertThat(SwitchoverRules.decide(cluster.snapshot(), null, Readiness.NO_FINDINGS).vetoes())
        .extracting(GuardVeto::reason)
        .contains(
            "the cluster is paused by an operator (ann: new kernel)",
            "the primary is in maintenance (ann: new kernel) and must not be changed");
  }

  @Test
  void trippedCircuitBreakerVetoesRegionLossFailover() {
    MassFailure massFailure = new MassFailure(3, 9, Duration.ZERO, "across several regions");

    Decision decision =
        RuleTable.decide(
            RegionFailure.ofNodes(
                cluster.snapshot().withMassFailure(massFailure), Site.ofRegion("region-alpha")));

    assertThat(decision.rule()).isEqualTo("vetoed");
    assertThat(decision.reason()).contains("3 of 9 clusters are failing at once");
    assertThat(decision.vetoes()).extracting(GuardVeto::guard).containsExactly("storm-brake");
  }

  @Test
  void losingPrimaryRegionCausesFailover() {
    Decision decision =
        RuleTable.decide(RegionFailure.ofNodes(cluster.snapshot(), Site.ofRegion("region-alpha")));

    assertThat(decision.outcome()).isEqualTo(DecisionOutcome.FAIL_OVER);
    assertThat(decision.reason()).contains("assuming that region region-alpha fails now");
    assertThat(decision.bestCandidate().orElseThrow().node().name()).isEqualTo("beta");
  }

  @Test
  void standbysInLostRegionAreExcludedFromCandidatesAndQuorum() {
    TestCluster sameRegion = cluster.region("beta", "region-alpha");

    Decision decision =
        RuleTable.decide(
            RegionFailure.ofNodes(sameRegion.snapshot(), Site.ofRegion("region-alpha")));

    assertThat(decision.rule()).isEqualTo("loss-not-allowed");
    assertThat(decision.bestCandidate().orElseThrow().node().name()).isEqualTo("gamma");
    assertThat(decision.candidates())
        .filteredOn(it -> !it.eligible())
        .extracting(PromotionCandidate::blockedBy)
        .containsExactly("is not available as a standby of this cluster");
  }

  @Test
  void regionLossWithAsynchronousReplicationIsRefused() {
    TestCluster asyncCluster =
        new TestCluster()
            .standbyNames("")
            .writes("alpha", 1000)
            .streams("beta", 1000)
            .streams("gamma", 1000)
            .maxLossBytes(1 << 20);

    assertThat(RuleTable.decide(asyncCluster.snapshot().ifPrimaryDied()).rule())
        .isEqualTo("primary-dead");
    assertThat(
            RuleTable.decide(
                    RegionFailure.ofNodes(asyncCluster.snapshot(), Site.ofRegion("region-alpha")))
                .rule())
        .isEqualTo("silent-without-quorum");
  }

  @Test
  void losingStandbyRegionOnlyDegradesCluster() {
    Decision decision =
        RuleTable.decide(RegionFailure.ofNodes(cluster.snapshot(), Site.ofRegion("region-beta")));

    assertThat(decision.rule()).isEqualTo("degraded");
    assertThat(decision.reason()).contains("region-beta");
  }

  @Test
  void losingAllSynchronousStandbysStallsCommits() {
    DecisionSnapshot snapshot =
        RegionFailure.ofNodes(
            moveToRegionBeta("beta", "gamma").snapshot(), Site.ofRegion("region-beta"));
    Decision decision = RuleTable.decide(snapshot);

    assertThat(decision.rule()).isEqualTo("commits-stalled");
    assertThat(decision.reason())
        .isEqualTo(
            "no write would be acknowledged without region region-beta: commits would"
                + " wait for 1 synchronous standbys and have 0");
    assertThat(SynchronousQuorumCheck.whyWritesWait(snapshot, decision))
        .contains(decision.reason());

    DecisionSnapshot localCommitSnapshot =
        RegionFailure.ofNodes(
            new TestCluster()
                .synchronousCommit("local")
                .region("beta", "region-beta")
                .region("gamma", "region-beta")
                .writes("alpha", 1000)
                .streams("beta", 1000)
                .streams("gamma", 1000)
                .snapshot(),
            Site.ofRegion("region-beta"));
    assertThat(RuleTable.decide(localCommitSnapshot).rule()).isEqualTo("degraded");
    assertThat(
            SynchronousQuorumCheck.whyWritesWait(
                localCommitSnapshot, RuleTable.decide(localCommitSnapshot)))
        .isEmpty();
  }

  @Test
  void remainingCascadingStandbyDoesNotConfirmCommits() {
    DecisionSnapshot snapshot =
        RegionFailure.ofNodes(
            new TestCluster()
                .writes("alpha", 1000)
                .sendsTo("alpha", 1, "beta", "quorum")
                .cascadesTo("beta", 1000, "gamma")
                .streams("gamma", 1000, 1, "beta")
                .snapshot(),
            Site.ofRegion("region-beta"));

    assertThat(RuleTable.decide(snapshot).rule()).isEqualTo("commits-stalled");
  }

  @Test
  void reportsTooFewSynchronousStandbysAfterPromotion() {
    DecisionSnapshot snapshot =
        RegionFailure.ofNodes(cluster.snapshot(), Site.ofRegion("region-alpha"));
    assertThat(SynchronousQuorumCheck.whyWritesWait(snapshot, RuleTable.decide(snapshot)))
        .isEmpty();

    TestCluster fourNodeCluster =
        new TestCluster()
            .withNode("delta")
            .standbyNames("ANY 2 (alpha, beta, gamma, delta)")
            .region("beta", "region-alpha")
            .writes("alpha", 1000)
            .streams("beta", 1000)
            .streams("gamma", 1000)
            .streams("delta", 1000);
    DecisionSnapshot regionLostSnapshot =
        RegionFailure.ofNodes(fourNodeCluster.snapshot(), Site.ofRegion("region-alpha"));
    Decision decision = RuleTable.decide(regionLostSnapshot);

    assertThat(decision.outcome()).isEqualTo(DecisionOutcome.FAIL_OVER);
    assertThat(SynchronousQuorumCheck.whyWritesWait(regionLostSnapshot, decision))
        .contains("commits would wait for 2 synchronous standbys and have 1");
    assertThat(
            SynchronousQuorumCheck.whyPromotedWaits(
                regionLostSnapshot,
                fourNodeCluster.node("gamma").id(),
                List.of(fourNodeCluster.node("delta"))))
        .as("the same, were all others switched off")
        .contains("would wait for 2 synchronous standbys and have 1");
  }

  private TestCluster moveToRegionBeta(String... standbys) {
    for (String standby : standbys) {
      cluster.region(standby, "region-beta");
    }
    return cluster;
  }

  @Test
  void losingRegionWithoutNodesLeavesClusterHealthy() {
    assertThat(
            RuleTable.decide(RegionFailure.ofNodes(cluster.snapshot(), Site.ofRegion("elsewhere")))
                .rule())
        .isEqualTo("healthy");
  }

  @Test
  void deadPrimaryIsNotReplacedAfterLosingStandbyRegion() {
    TestCluster deadCluster = TestCluster.deadPrimary();

    assertThat(
            RuleTable.decide(
                    RegionFailure.ofNodes(deadCluster.snapshot(), Site.ofRegion("region-beta")))
                .outcome())
        .isEqualTo(DecisionOutcome.REFUSE);
  }
}
