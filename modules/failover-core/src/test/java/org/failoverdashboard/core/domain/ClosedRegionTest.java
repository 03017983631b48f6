package org.failoverdashboard.core.domain;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import org.failoverdashboard.core.TestCluster;
import org.failoverdashboard.core.api.Candidate;
import org.failoverdashboard.core.api.Decision;
import org.failoverdashboard.core.api.Outcome;
import org.failoverdashboard.core.api.Readiness;
import org.failoverdashboard.core.api.Snapshot;
import org.junit.jupiter.api.Test;

/** Nothing is promoted into a region that is being emptied. */
class ClosedRegionTest {
  private final Snapshot healthy = TestCluster.healthy().snapshot();
  private final Snapshot closed = healthy.closing(Set.of("region-alpha", "region-beta"));

  @Test
  void neitherBySwitchoverNorByFailover() {
    Decision planned = SwitchoverRules.decide(closed, null, Readiness.CLEAR);
    Decision lost = closed.ifPrimaryDied().decide();

    assertThat(planned.subject()).isEqualTo(TestCluster.healthy().node("gamma").id());
    assertThat(lost.first().orElseThrow().node().name()).isEqualTo("gamma");
    assertThat(lost.candidates())
        .extracting(Candidate::blockedBy)
        .containsExactly(
            null, "stands in region-beta, which is closed: name it, or bring the region home");
  }

  /** There may be no other left. */
  @Test
  void aFailoverTakesWhomSomebodyNamesThere() {
    Snapshot ordered =
        TestCluster.dead().orderedFor("beta").snapshot().closing(Set.of("region-beta"));

    assertThat(ordered.decide().first().orElseThrow().node().name()).isEqualTo("beta");
  }

  /** Only a failover takes whom somebody names there. */
  @Test
  void whoeverNamesAStandbyThereForASwitchoverIsNotToldToNameIt() {
    Decision named =
        SwitchoverRules.decide(closed, TestCluster.healthy().node("beta").id(), Readiness.CLEAR);

    assertThat(named.outcome()).isEqualTo(Outcome.REFUSE);
    assertThat(named.reason())
        .isEqualTo("beta stands in region-beta, which is closed: bring the region home");
  }

  /** Though a lost primary may be replaced there, one that does well is to leave. */
  @Test
  void aSwitchoverDoesNotStayInTheRegion() {
    Snapshot two =
        new TestCluster()
            .writes("alpha", 1000)
            .streams("beta", 1000)
            .streams("gamma", 999)
            .region("beta", "region-alpha")
            .snapshot()
            .closing(Set.of("region-alpha"));

    assertThat(SwitchoverRules.decide(two, null, Readiness.CLEAR).subject())
        .isEqualTo(TestCluster.healthy().node("gamma").id());
    assertThat(two.ifPrimaryDied().decide().first().orElseThrow().node().name()).isEqualTo("beta");
  }

  @Test
  void amongEqualsTheOneElsewhereGoesFirst() {
    Snapshot two =
        TestCluster.healthy()
            .region("beta", "region-alpha")
            .regionOrder("region-alpha")
            .snapshot()
            .closing(Set.of("region-alpha"));

    Decision lost = two.ifPrimaryDied().decide();

    assertThat(lost.first().orElseThrow().node().name()).isEqualTo("gamma");
    assertThat(lost.whyFirst(two.observations().cluster().policy()))
        .isEqualTo("It holds as much as beta, and region-alpha is closed.");
  }

  @Test
  void aStandbyKeepsUpWhileAPrimaryMayWaitForIt() {
    long most = SwitchoverTargets.MOST_LAG;
    Snapshot lagging =
        new TestCluster()
            .writes("alpha", 1000 + most)
            .streams("beta", 1000)
            .streams("gamma", 999)
            .snapshot();

    assertThat(SwitchoverTargets.keepsUp(lagging, TestCluster.healthy().node("beta").id()))
        .isTrue();
    assertThat(SwitchoverTargets.keepsUp(lagging, TestCluster.healthy().node("gamma").id()))
        .isFalse();
    assertThat(
            SwitchoverTargets.keepsUp(
                TestCluster.dead().snapshot(), TestCluster.healthy().node("beta").id()))
        .isFalse();
  }

  /** All servers of a region start at once, and one is later than the other. */
  @Test
  void whoeverWouldWaitForAStandbyThatStillStartsDoesNotKeepUpYet() {
    Snapshot starting = TestCluster.healthy().receivesNothing("gamma", 1000).snapshot();

    assertThat(SwitchoverTargets.keepsUp(healthy, TestCluster.healthy().node("beta").id()))
        .isTrue();
    assertThat(SwitchoverTargets.keepsUp(starting, TestCluster.healthy().node("beta").id()))
        .isFalse();

    Snapshot ofTwo =
        new TestCluster().without("gamma").writes("alpha", 1000).streams("beta", 1000).snapshot();
    assertThat(SwitchoverTargets.keepsUp(ofTwo, TestCluster.healthy().node("beta").id()))
        .as("nobody is waited for who never comes")
        .isTrue();
  }

  /** A switchover cuts its feeder first: it is ordered once it follows the primary. */
  @Test
  void aCascadeDoesNotKeepUpWithThePrimary() {
    Snapshot cascading = TestCluster.healthy().streams("gamma", 1000, 1, "beta").snapshot();

    assertThat(SwitchoverTargets.keepsUp(cascading, TestCluster.healthy().node("beta").id()))
        .isTrue();
    assertThat(SwitchoverTargets.keepsUp(cascading, TestCluster.healthy().node("gamma").id()))
        .isFalse();
  }

  @Test
  void whatIsOpenAgainCounts() {
    assertThat(closed.closing(Set.of()).observations()).isEqualTo(healthy.observations());
  }
}
