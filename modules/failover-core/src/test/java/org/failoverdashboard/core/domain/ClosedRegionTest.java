package org.failoverdashboard.core.domain;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import org.failoverdashboard.core.TestCluster;
import org.failoverdashboard.core.api.Decision;
import org.failoverdashboard.core.api.DecisionOutcome;
import org.failoverdashboard.core.api.DecisionSnapshot;
import org.failoverdashboard.core.api.PromotionCandidate;
import org.failoverdashboard.core.api.Readiness;
import org.junit.jupiter.api.Test;

/** Tests that the primary is not moved into a region that is being evacuated. */
class ClosedRegionTest {
  private final DecisionSnapshot healthySnapshot = TestCluster.healthy().snapshot();
  private final DecisionSnapshot closedSnapshot =
      healthySnapshot.withClosedRegions(Set.of("region-alpha", "region-beta"));

  @Test
  void switchoverAndFailoverSkipClosedRegions() {
    Decision switchover = SwitchoverRules.decide(closedSnapshot, null, Readiness.NO_FINDINGS);
    Decision failover = RuleTable.decide(closedSnapshot.ifPrimaryDied());

    assertThat(switchover.subject()).isEqualTo(TestCluster.healthy().node("gamma").id());
    assertThat(failover.bestCandidate().orElseThrow().node().name()).isEqualTo("gamma");
    assertThat(failover.candidates())
        .extracting(PromotionCandidate::blockedBy)
        .containsExactly(
            null,
            "is in region-beta, which is closed: select it as the target, or fail back to the region");
  }

  /** It may be the only standby left. */
  @Test
  void failoverAcceptsExplicitTargetInClosedRegion() {
    DecisionSnapshot snapshot =
        TestCluster.deadPrimary()
            .failoverRequestedTo("beta")
            .snapshot()
            .withClosedRegions(Set.of("region-beta"));

    assertThat(RuleTable.decide(snapshot).bestCandidate().orElseThrow().node().name())
        .isEqualTo("beta");
  }

  /** Only a failover accepts an explicit target in a closed region. */
  @Test
  void switchoverRefusesExplicitTargetInClosedRegion() {
    Decision decision =
        SwitchoverRules.decide(
            closedSnapshot, TestCluster.healthy().node("beta").id(), Readiness.NO_FINDINGS);

    assertThat(decision.outcome()).isEqualTo(DecisionOutcome.REFUSE);
    assertThat(decision.reason())
        .isEqualTo("beta is in region region-beta, which is closed; fail back the region first");
  }

  @Test
  void switchoverLeavesClosedRegionButFailoverMayStay() {
    DecisionSnapshot snapshot =
        new TestCluster()
            .writes("alpha", 1000)
            .streams("beta", 1000)
            .streams("gamma", 999)
            .region("beta", "region-alpha")
            .snapshot()
            .withClosedRegions(Set.of("region-alpha"));

    assertThat(SwitchoverRules.decide(snapshot, null, Readiness.NO_FINDINGS).subject())
        .isEqualTo(TestCluster.healthy().node("gamma").id());
    assertThat(
            RuleTable.decide(snapshot.ifPrimaryDied()).bestCandidate().orElseThrow().node().name())
        .isEqualTo("beta");
  }

  @Test
  void openRegionWinsAmongEqualCandidates() {
    DecisionSnapshot snapshot =
        TestCluster.healthy()
            .region("beta", "region-alpha")
            .regionOrder("region-alpha")
            .snapshot()
            .withClosedRegions(Set.of("region-alpha"));

    Decision failover = RuleTable.decide(snapshot.ifPrimaryDied());

    assertThat(failover.bestCandidate().orElseThrow().node().name()).isEqualTo("gamma");
    assertThat(
            CandidateSelector.whyFirst(
                failover.candidates(), snapshot.observations().cluster().policy()))
        .isEqualTo("It holds as much as beta, and region-alpha is closed.");
  }

  @Test
  void standbyIsCaughtUpOnlyWithinLagLimit() {
    long maxLag = SwitchoverTargets.MAX_LAG_BYTES;
    DecisionSnapshot laggingSnapshot =
        new TestCluster()
            .writes("alpha", 1000 + maxLag)
            .streams("beta", 1000)
            .streams("gamma", 999)
            .snapshot();

    assertThat(
            SwitchoverTargets.isCaughtUp(laggingSnapshot, TestCluster.healthy().node("beta").id()))
        .isTrue();
    assertThat(
            SwitchoverTargets.isCaughtUp(laggingSnapshot, TestCluster.healthy().node("gamma").id()))
        .isFalse();
    assertThat(
            SwitchoverTargets.isCaughtUp(
                TestCluster.deadPrimary().snapshot(), TestCluster.healthy().node("beta").id()))
        .isFalse();
  }

  /** All servers of a region start at once, and one is later than the other. */
  @Test
  void targetIsNotReadyWhileItsSynchronousStandbyIsStarting() {
    DecisionSnapshot startingSnapshot =
        TestCluster.healthy().receivesNothing("gamma", 1000).snapshot();

    assertThat(
            SwitchoverTargets.isCaughtUp(healthySnapshot, TestCluster.healthy().node("beta").id()))
        .isTrue();
    assertThat(
            SwitchoverTargets.isCaughtUp(startingSnapshot, TestCluster.healthy().node("beta").id()))
        .isFalse();

    DecisionSnapshot twoNodeSnapshot =
        new TestCluster()
            .withoutNodes("gamma")
            .writes("alpha", 1000)
            .streams("beta", 1000)
            .snapshot();
    assertThat(
            SwitchoverTargets.isCaughtUp(twoNodeSnapshot, TestCluster.healthy().node("beta").id()))
        .as("there is no other standby to wait for")
        .isTrue();
  }

  /** A switchover detaches its upstream first, so it must stream from the primary directly. */
  @Test
  void cascadingStandbyIsNotReadyForSwitchover() {
    DecisionSnapshot snapshot = TestCluster.healthy().streams("gamma", 1000, 1, "beta").snapshot();

    assertThat(SwitchoverTargets.isCaughtUp(snapshot, TestCluster.healthy().node("beta").id()))
        .isTrue();
    assertThat(SwitchoverTargets.isCaughtUp(snapshot, TestCluster.healthy().node("gamma").id()))
        .isFalse();
  }

  @Test
  void reopeningRegionsRestoresObservations() {
    assertThat(closedSnapshot.withClosedRegions(Set.of()).observations())
        .isEqualTo(healthySnapshot.observations());
  }
}
