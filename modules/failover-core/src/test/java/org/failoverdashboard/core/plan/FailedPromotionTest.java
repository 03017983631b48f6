package org.failoverdashboard.core.plan;

import static org.assertj.core.api.Assertions.assertThat;
import static org.failoverdashboard.core.plan.Results.abandoned;
import static org.failoverdashboard.core.plan.Results.suspended;

import org.failoverdashboard.core.TestCluster;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The promoted server dies, or does not leave recovery. */
final class FailedPromotionTest extends DeadPrimary {
  /** Scenario 20. What beta held was read: gamma holds as much, so nothing is lost. */
  @Test
  void promotesNextCandidateInSameTermWhenPromotedNodeDies() throws InterruptedException {
    world.afterIntent = () -> world.server("beta").down = world.promotions.isEmpty();

    FailoverResult end = failover().resume(FailoverProgress.NONE);

    assertThat(end).isEqualTo(new FailoverResult.Completed(cluster.node("gamma")));
    assertThat(world.publishedPrimary).isEqualTo("gamma");
    assertThat(world.promotions).containsExactly("gamma");
  }

  /** Scenario 20. Gamma lacks rows that beta may have acknowledged, so a user must decide. */
  @Test
  void suspendsFailoverWhenNextCandidateHasLessWal() throws InterruptedException {
    world.server("beta").position = 1010;
    world.afterIntent = () -> world.server("beta").down = true;

    FailoverResult end = failover().resume(FailoverProgress.NONE);

    assertThat(end).isInstanceOf(FailoverResult.Suspended.class);
    assertThat(world.promotions).isEmpty();
  }

  /** Scenario 20. The promoted server may be unreachable only from this instance. */
  @Test
  void promotesNoSecondNodeUntilFirstIsProvenDead() throws InterruptedException {
    world.failureProven = false;
    world.afterIntent = () -> world.server("beta").down = true;

    assertThat(suspended(failover().resume(FailoverProgress.NONE)).reason())
        .startsWith("beta refuses connections; beta may have been promoted");

    assertThat(world.promotions).isEmpty();
    assertThat(world.publishedPrimary).isNull();
    assertThat(world.log)
        .as("nothing is under way any more")
        .containsSubsequence("cancelled [gamma]", "cancelled [alpha]");
  }

  /** Scenario 20. Gamma streamed from beta for a moment, and holds all that beta had. */
  @Test
  void promotesStandbyThatFollowedDeadCandidate() throws InterruptedException {
    world.onCall("prove beta", () -> failBetaAfterGammaFollowed(2));

    assertThat(failover().resume(FailoverProgress.NONE))
        .isEqualTo(new FailoverResult.Completed(cluster.node("gamma")));
    assertThat(world.promotions).containsExactly("beta", "gamma");
  }

  /** Scenario 20. That beta was promoted is known by gamma only. */
  @Test
  void promotesCandidatesStandbyWhenPromotionResponseWasLost() throws InterruptedException {
    world.onCall("promote beta", () -> failBetaAfterGammaFollowed(2));

    assertThat(failover().resume(FailoverProgress.NONE))
        .isEqualTo(new FailoverResult.Completed(cluster.node("gamma")));
  }

  @Test
  void doesNotPromoteStandbyOnUnrelatedTimeline() throws InterruptedException {
    world.onCall("prove beta", () -> failBetaAfterGammaFollowed(3));

    assertThat(failover().resume(FailoverProgress.NONE))
        .isInstanceOf(FailoverResult.Suspended.class);
    assertThat(world.promotions).containsExactly("beta");
  }

  /** Scenario 20. Beta's timeline and delta's bear the same number, and are not the same. */
  @Test
  void keepsFollowerOfDeadCandidateDetached() throws InterruptedException {
    TestCluster fourNodeCluster =
        TestCluster.deadPrimary()
            .withNode("delta")
            .receivesNothing("delta", 1000)
            .neverPromote("gamma")
            .standbyNames("ANY 2 (alpha, beta, gamma, delta)");
    FakeWorld fourNodeWorld = new FakeWorld(fourNodeCluster);
    fourNodeWorld.onCall(
        "prove beta",
        () -> {
          fourNodeWorld.server("beta").down = true;
          fourNodeWorld.server("gamma").timeline = 2;
        });

    FailoverResult end = failover(fourNodeCluster, fourNodeWorld).resume(FailoverProgress.NONE);

    assertThat(end).isEqualTo(new FailoverResult.Completed(fourNodeCluster.node("delta")));
    assertThat(fourNodeWorld.server("gamma").upstream).isEmpty();
  }

  /** Scenario 20. Gamma may have confirmed to beta what delta lacks. */
  @Test
  void ignoresPositionOfStandbyStillStreamingFromDeadCandidate() throws InterruptedException {
    TestCluster fourNodeCluster =
        TestCluster.deadPrimary()
            .withNode("delta")
            .receivesNothing("delta", 1000)
            .standbyNames("ANY 1 (alpha, beta, gamma, delta)");
    FakeWorld fourNodeWorld = new FakeWorld(fourNodeCluster);
    fourNodeWorld.onCall(
        "prove beta",
        () -> {
          fourNodeWorld.server("beta").down = true;
          fourNodeWorld.server("gamma").timeline = 2;
          fourNodeWorld.server("gamma").receivesFrom =
              fourNodeCluster.node("beta").replicationAddress();
        });

    FailoverResult end = failover(fourNodeCluster, fourNodeWorld).resume(FailoverProgress.NONE);

    assertThat(end).isInstanceOf(FailoverResult.Suspended.class);
    assertThat(fourNodeWorld.promotions).containsExactly("beta");
  }

  @Test
  void neverReplacesLiveCandidateAfterPromotionRequest() throws InterruptedException {
    world.server("beta").promotionBlocked = true;

    assertThat(failover().resume(FailoverProgress.NONE))
        .isEqualTo(new FailoverResult.Suspended("it is held up"));

    assertThat(world.promotions).isEmpty();
    assertThat(world.server("beta").fenced).isFalse();
  }

  /** Beta's promotion may be blocked indefinitely, and alpha was fenced only after it returned. */
  @Test
  void unfencesReturnedPrimaryWhenPromotionIsStuck() throws InterruptedException {
    world.server("beta").promotionBlocked = true;
    world.server("beta").position = 1010;
    cluster.standbyNames("").maxLossBytes(1_000);
    world.afterIntent = () -> world.server("alpha").down = false;

    assertThat(failover().resume(FailoverProgress.NONE))
        .isEqualTo(
            new FailoverResult.Suspended(
                "it is held up; alpha has returned and remains the primary"));

    assertThat(world.log).containsSubsequence("fence alpha", "fence beta", "lift alpha");
    assertThat(world.server("alpha").fenced).isFalse();
    assertThat(world.server("beta").fenced).isTrue();
  }

  /**
   * A user who requested a failover from a responsive primary does not want that primary restored.
   */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void unfencesReturnedPrimaryInResumedFailover(boolean manual) throws InterruptedException {
    world.server("beta").promotionBlocked = true;
    world.server("beta").upstream = "";
    world.server("alpha").down = false;
    world.intents.add("FENCE alpha");
    world.promotingNode = cluster.node("beta").id();
    cluster.standbyNames("").maxLossBytes(1_000);
    if (manual) {
      cluster.failoverRequested();
    }

    FailoverClaim claim = claim(cluster).withPrimaryMayLive(false);
    Failover failover = new Failover(claim, world, world, world, world, world, time, STEP_TIMEOUTS);
    assertThat(failover.resume(world.progress(claim))).isInstanceOf(FailoverResult.Suspended.class);

    assertThat(world.server("alpha").fenced).isEqualTo(manual);
  }

  /** The query would only time out, which would prolong the write outage. */
  @Test
  void doesNotQueryDeadCandidateAgain() throws InterruptedException {
    world.onCall("promote beta", () -> world.server("beta").down = true);

    assertThat(failover().resume(FailoverProgress.NONE))
        .isEqualTo(new FailoverResult.Completed(cluster.node("gamma")));

    assertThat(world.queriedNodes).containsExactly("beta", "gamma", "gamma");
  }

  /**
   * The failover was requested while alpha was unavailable. It must not leave the cluster without a
   * primary.
   */
  @Test
  void unfencesReturnedPrimaryInManualFailover() throws InterruptedException {
    cluster.failoverRequested();
    returnAlphaWhileBetaIsStuck();

    assertThat(failover().resume(FailoverProgress.NONE))
        .isEqualTo(
            new FailoverResult.Suspended(
                "it is held up; alpha has returned and remains the primary"));

    assertThat(world.server("alpha").fenced).isFalse();
  }

  /** A fencing task that is still running would fence the primary again. */
  @Test
  void stopsFencingAttemptsBeforeUnfencing() throws InterruptedException {
    returnAlphaWhileBetaIsStuck();

    assertThat(failover().resume(FailoverProgress.NONE))
        .isInstanceOf(FailoverResult.Suspended.class);

    assertThat(world.log).containsSubsequence("cancelled [alpha]", "lift alpha");
    assertThat(world.reportedSteps).endsWith("FENCE [beta]", "UNFENCE [alpha]");
  }

  private void returnAlphaWhileBetaIsStuck() {
    world.server("beta").promotionBlocked = true;
    world.server("beta").position = 1010;
    cluster.standbyNames("").maxLossBytes(1_000);
    world.afterIntent = () -> world.server("alpha").down = false;
  }

  private void failBetaAfterGammaFollowed(int timeline) {
    world.server("beta").down = true;
    world.server("gamma").timeline = timeline;
  }

  /** Scenario 9. Found only when the standbys were cut and read. */
  @Test
  void abandonsFailoverWhenStandbyHasLaterTimeline() throws InterruptedException {
    world.server("gamma").timeline = 2;
    world.server("gamma").position = 2_000;

    assertThat(abandoned(failover().resume(FailoverProgress.NONE)).rule())
        .isEqualTo("competing-histories");
    assertThat(world.promotions).isEmpty();
    assertThat(world.server("gamma").upstream).isEqualTo("host=alpha");
  }
}
