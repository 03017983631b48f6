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
  private final DecisionSnapshot healthy = TestCluster.healthy().snapshot();
  private final DecisionSnapshot closed =
      healthy.withClosedRegions(Set.of("region-alpha", "region-beta"));

  @Test
  void switchoverAndFailoverSkipClosedRegions() {
    Decision planned = SwitchoverRules.decide(closed, null, Readiness.CLEAR);
    Decision lost = closed.ifPrimaryDied().decide();

    assertThat(planned.subject()).isEqualTo(TestCluster.healthy().node("gamma").id());
    assertThat(lost.bestCandidate().orElseThrow().node().name()).isEqualTo("gamma");
    assertThat(lost.candidates())
        .extracting(PromotionCandidate::blockedBy)
        .containsExactly(
            null,
            "is in region-beta, which is closed: select it as the target, or fail back to the region");
  }

  /** It may be the only standby left. */
  @Test
  void failoverAcceptsExplicitTargetInClosedRegion() {
    DecisionSnapshot ordered =
        TestCluster.dead().orderedFor("beta").snapshot().withClosedRegions(Set.of("region-beta"));

    assertThat(ordered.decide().bestCandidate().orElseThrow().node().name()).isEqualTo("beta");
  }

  /** Only a failover accepts an explicit target in a closed region. */
  @Test
  void switchoverRefusesExplicitTargetInClosedRegion() {
    Decision named =
        SwitchoverRules.decide(closed, TestCluster.healthy().node("beta").id(), Readiness.CLEAR);

    assertThat(named.outcome()).isEqualTo(DecisionOutcome.REFUSE);
    assertThat(named.reason())
        .isEqualTo("beta is in region region-beta, which is closed; fail back the region first");
  }

  @Test
  void switchoverLeavesClosedRegionButFailoverMayStay() {
    DecisionSnapshot two =
        new TestCluster()
            .writes("alpha", 1000)
            .streams("beta", 1000)
            .streams("gamma", 999)
            .region("beta", "region-alpha")
            .snapshot()
            .withClosedRegions(Set.of("region-alpha"));

    assertThat(SwitchoverRules.decide(two, null, Readiness.CLEAR).subject())
        .isEqualTo(TestCluster.healthy().node("gamma").id());
    assertThat(two.ifPrimaryDied().decide().bestCandidate().orElseThrow().node().name())
        .isEqualTo("beta");
  }

  @Test
  void openRegionWinsAmongEqualCandidates() {
    DecisionSnapshot two =
        TestCluster.healthy()
            .region("beta", "region-alpha")
            .regionOrder("region-alpha")
            .snapshot()
            .withClosedRegions(Set.of("region-alpha"));

    Decision lost = two.ifPrimaryDied().decide();

    assertThat(lost.bestCandidate().orElseThrow().node().name()).isEqualTo("gamma");
    assertThat(lost.rankingReason(two.observations().cluster().policy()))
        .isEqualTo("It holds as much as beta, and region-alpha is closed.");
  }

  @Test
  void standbyKeepsUpOnlyWithinLagLimit() {
    long most = SwitchoverTargets.MAX_LAG_BYTES;
    DecisionSnapshot lagging =
        new TestCluster()
            .writes("alpha", 1000 + most)
            .streams("beta", 1000)
            .streams("gamma", 999)
            .snapshot();

    assertThat(SwitchoverTargets.isCaughtUp(lagging, TestCluster.healthy().node("beta").id()))
        .isTrue();
    assertThat(SwitchoverTargets.isCaughtUp(lagging, TestCluster.healthy().node("gamma").id()))
        .isFalse();
    assertThat(
            SwitchoverTargets.isCaughtUp(
                TestCluster.dead().snapshot(), TestCluster.healthy().node("beta").id()))
        .isFalse();
  }

  /** All servers of a region start at once, and one is later than the other. */
  @Test
  void targetIsNotReadyWhileItsSynchronousStandbyIsStarting() {
    DecisionSnapshot starting = TestCluster.healthy().receivesNothing("gamma", 1000).snapshot();

    assertThat(SwitchoverTargets.isCaughtUp(healthy, TestCluster.healthy().node("beta").id()))
        .isTrue();
    assertThat(SwitchoverTargets.isCaughtUp(starting, TestCluster.healthy().node("beta").id()))
        .isFalse();

    DecisionSnapshot ofTwo =
        new TestCluster().without("gamma").writes("alpha", 1000).streams("beta", 1000).snapshot();
    assertThat(SwitchoverTargets.isCaughtUp(ofTwo, TestCluster.healthy().node("beta").id()))
        .as("there is no other standby to wait for")
        .isTrue();
  }

  /** A switchover detaches its upstream first, so it must stream from the primary directly. */
  @Test
  void cascadingStandbyIsNotReadyForSwitchover() {
    DecisionSnapshot cascading = TestCluster.healthy().streams("gamma", 1000, 1, "beta").snapshot();

    assertThat(SwitchoverTargets.isCaughtUp(cascading, TestCluster.healthy().node("beta").id()))
        .isTrue();
    assertThat(SwitchoverTargets.isCaughtUp(cascading, TestCluster.healthy().node("gamma").id()))
        .isFalse();
  }

  @Test
  void reopeningRegionsRestoresObservations() {
    assertThat(closed.withClosedRegions(Set.of()).observations()).isEqualTo(healthy.observations());
  }
}
