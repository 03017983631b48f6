package org.failoverdashboard.core.plan;

import static org.assertj.core.api.Assertions.assertThat;
import static org.failoverdashboard.core.plan.Results.abandoned;
import static org.failoverdashboard.core.plan.Results.assertCompleted;

import java.time.Duration;
import org.failoverdashboard.core.api.GuardVeto;
import org.junit.jupiter.api.Test;

/** Intents grow old, proof is lost, leaders die. */
final class InterruptedFailoverTest extends DeadPrimary {
  @Test
  void renewsStepIntentsOlderThanOneSecond() throws InterruptedException {
    world.afterIntent = () -> time.sleep(STEP_TIMEOUTS.intent());

    assertCompleted(failover().resume(FailoverProgress.NONE));

    assertThat(world.log).containsSubsequence("record [PROMOTE]", "promote beta");
  }

  @Test
  void doesNotRenewRecentIntents() throws InterruptedException {
    time.step = Duration.ZERO;
    world.server("alpha").down = false;
    world.afterIntent = () -> time.sleep(STEP_TIMEOUTS.intent().minusNanos(1));

    assertCompleted(failover().resume(FailoverProgress.NONE));

    assertThat(world.log).doesNotContain("record [PROMOTE]");
  }

  @Test
  void promotesNoNodeAfterLosingLeadership() throws InterruptedException {
    world.leading = false;

    assertThat(failover().resume(FailoverProgress.NONE))
        .isInstanceOf(FailoverResult.Suspended.class);

    assertThat(world.server("beta").upstream).isEqualTo("host=alpha");
    assertThat(world.promotions).isEmpty();
  }

  @Test
  void skipsStepWhoseIntentWasRecordedTooSlowly() throws InterruptedException {
    time.step = STEP_TIMEOUTS.intent();

    FailoverResult end = failover().resume(FailoverProgress.NONE);

    assertThat(end).isInstanceOf(FailoverResult.Suspended.class);
    assertThat(world.server("beta").upstream).isEqualTo("host=alpha");
  }

  @Test
  void doesNotPromoteRepointedStandby() throws InterruptedException {
    world.server("beta").upstream = "host=gamma";
    world.promotingNode = cluster.node("beta").id();

    FailoverResult end = failover().resume(world.progress(claim(cluster)));

    assertThat(end).isInstanceOf(FailoverResult.Suspended.class);
    assertThat(world.promotions).isEmpty();
  }

  @Test
  void rollbackReattachesStandbysOfPreviousAttempt() throws InterruptedException {
    world.server("beta").upstream = "";
    world.storedUpstreams.put(cluster.node("beta").id(), "host=alpha");

    FailoverResult end =
        failover().abort(world.progress(claim(cluster)), "primary-back", "it is back");

    assertThat(end).isEqualTo(new FailoverResult.Abandoned("primary-back", "it is back"));
    assertThat(world.server("beta").upstream).isEqualTo("host=alpha");
  }

  /** Its commits wait for alpha, which is dead: they would wait for ever. */
  @Test
  void verifiesWriteLocallyWithoutSynchronousStandby() throws InterruptedException {
    cluster.standbyNames("ANY 1 (alpha, beta)");
    world.standbysAcknowledge = false;

    FailoverResult end = failover().resume(FailoverProgress.NONE);

    assertThat(end).isEqualTo(new FailoverResult.Completed(cluster.node("beta")));
    assertThat(world.publishedPrimary).isEqualTo("beta");
    assertThat(world.log)
        .containsSubsequence("prove beta locally", "awaiting beta", "record AWAITS STANDBY")
        .doesNotContain("prove beta", "writable beta", "streaming again");
  }

  @Test
  void failoverContinuesWithoutFailureProofWhenQuorumIsDetached() throws InterruptedException {
    assertCompleted(failover().resumeWithoutProof(FailoverProgress.NONE));
  }

  @Test
  void rollsBackWithoutFailureProofOrDetachedQuorum() throws InterruptedException {
    cluster.standbyNames("").maxLossBytes(1);

    assertThat(abandoned(failover().resumeWithoutProof(FailoverProgress.NONE)).rule())
        .isEqualTo("proof-lost");
    assertThat(world.server("beta").upstream).isEqualTo("host=alpha");
    assertThat(world.server("gamma").upstream).isEqualTo("host=alpha");
    assertThat(world.promotions).isEmpty();
  }

  /** Detaching the standbys blocks only the sessions that wait for a synchronous standby. */
  @Test
  void rollsBackWithoutFailureProofWhenRoleIsAsynchronous() throws InterruptedException {
    cluster.withExemptions("ROLE app");

    assertThat(abandoned(failover().resumeWithoutProof(FailoverProgress.NONE)).rule())
        .isEqualTo("proof-lost");
    assertThat(world.promotions).isEmpty();
  }

  @Test
  void vetoAfterDetachPreventsPromotion() throws InterruptedException {
    world.veto = new GuardVeto("paused", "the cluster is paused", "resume it");

    assertThat(failover().resume(FailoverProgress.NONE))
        .isEqualTo(new FailoverResult.Abandoned("vetoed", "the cluster is paused"));
    assertThat(world.server("beta").upstream).isEqualTo("host=alpha");
    assertThat(world.promotions).isEmpty();
  }

  /**
   * Scenario 18. Another instance takes over between the recording of the intent and its execution.
   */
  @Test
  void suspendedInstanceDoesNotActOnStaleIntent() throws InterruptedException {
    world.afterIntent =
        () -> {
          time.nanos += Duration.ofSeconds(30).toNanos();
          world.leading = false;
        };

    assertThat(failover().resume(FailoverProgress.NONE))
        .isInstanceOf(FailoverResult.Suspended.class);

    assertThat(world.promotions).isEmpty();
    assertThat(world.log).doesNotContain("promote beta", "follow gamma");
  }

  /**
   * Scenario 18. No other instance has taken over, so the intent is recorded again and then
   * executed.
   */
  @Test
  void suspendedLeaderRenewsIntentBeforePromoting() throws InterruptedException {
    world.afterIntent = () -> time.nanos += Duration.ofSeconds(30).toNanos();

    assertCompleted(failover().resume(FailoverProgress.NONE));

    assertThat(world.log)
        .containsSubsequence(
            "record [PROMOTE, REPOINT, PROVE]", "record [PROMOTE]", "promote beta");
  }

  /** Scenario 10: two leaders die, one after the other, wherever they are. */
  @Test
  void failoverCompletesAfterTwoLeaderCrashesAtAnyStep() throws InterruptedException {
    int callCount = countFailoverCalls();
    for (int first = 1; first <= callCount; first++) {
      for (int second = 1; second <= 6; second++) {
        FakeWorld interruptedWorld = new FakeWorld(cluster);
        interruptedWorld.crashBeforeCall = first;
        runUntilCrash(interruptedWorld);
        interruptedWorld.crashBeforeCall = interruptedWorld.callCount + second;
        resumeIgnoringCrash(interruptedWorld);
        interruptedWorld.crashBeforeCall = Integer.MAX_VALUE;

        if (interruptedWorld.state.equals("RUNNING")) {
          failover(interruptedWorld).resume(interruptedWorld.progress(claim(cluster)));
        }

        String description = "died before call %d, then after %d more".formatted(first, second);
        assertThat(interruptedWorld.state).as(description).isEqualTo("COMPLETED");
        assertThat(interruptedWorld.promotions).as(description).containsExactly("beta");
        assertThat(interruptedWorld.server("gamma").upstream)
            .as(description)
            .isEqualTo("host=beta");
      }
    }
  }

  private void resumeIgnoringCrash(FakeWorld interruptedWorld) throws InterruptedException {
    try {
      failover(interruptedWorld).resume(interruptedWorld.progress(claim(cluster)));
    } catch (FakeWorld.LeaderDied died) {
      assertThat(interruptedWorld.state).isEqualTo("RUNNING");
    }
  }

  /**
   * Scenario 10. The leader crashes before each call in turn, and another instance resumes the
   * failover.
   */
  @Test
  void promotesOnceAfterLeaderCrashAtAnyStep() throws InterruptedException {
    int callCount = countFailoverCalls();
    for (int crashCall = 1; crashCall <= callCount; crashCall++) {
      FakeWorld interruptedWorld = new FakeWorld(cluster);
      interruptedWorld.crashBeforeCall = crashCall;
      runUntilCrash(interruptedWorld);
      interruptedWorld.crashBeforeCall = Integer.MAX_VALUE;

      FailoverResult end =
          failover(interruptedWorld).resume(interruptedWorld.progress(claim(cluster)));

      assertThat(end)
          .as("died before call %d", crashCall)
          .isInstanceOf(FailoverResult.Completed.class);
      assertThat(interruptedWorld.promotions)
          .as("died before call %d", crashCall)
          .containsExactly("beta");
      assertThat(interruptedWorld.server("gamma").upstream).isEqualTo("host=beta");
    }
  }

  /** Scenario 12. The control database becomes unavailable before each call in turn. */
  @Test
  void startsNoStepWithoutControlDatabase() throws InterruptedException {
    int callCount = countFailoverCalls();
    for (int outageCall = 1; outageCall <= callCount; outageCall++) {
      FakeWorld interruptedWorld = new FakeWorld(cluster);
      interruptedWorld.crashBeforeCall = outageCall;
      runUntilCrash(interruptedWorld);
      interruptedWorld.crashBeforeCall = Integer.MAX_VALUE;
      interruptedWorld.databaseDown = true;
      int promotionsBefore = interruptedWorld.promotions.size();

      FailoverResult end =
          failover(interruptedWorld).resume(interruptedWorld.progress(claim(cluster)));

      assertThat(end)
          .as("lost before call %d", outageCall)
          .isInstanceOf(FailoverResult.Suspended.class);
      assertThat(interruptedWorld.promotions).hasSize(promotionsBefore);
    }
  }

  private int countFailoverCalls() throws InterruptedException {
    FakeWorld referenceWorld = new FakeWorld(cluster);
    assertCompleted(failover(referenceWorld).resume(FailoverProgress.NONE));
    return referenceWorld.callCount;
  }

  private void runUntilCrash(FakeWorld interruptedWorld) throws InterruptedException {
    try {
      FailoverResult end = failover(interruptedWorld).resume(FailoverProgress.NONE);
      throw new AssertionError("the leader outlived its death: " + end);
    } catch (FakeWorld.LeaderDied died) {
      assertThat(interruptedWorld.state).isEqualTo("RUNNING");
    }
  }
}
