package org.failoverdashboard.core.plan;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.failoverdashboard.core.api.GuardVeto;
import org.junit.jupiter.api.Test;

/** Intents grow old, proof is lost, leaders die. */
final class InterruptedFailoverTest extends DeadPrimary {
  @Test
  void renewsIntentsOlderThanOneSecond() throws InterruptedException {
    world.afterIntent = () -> time.sleep(STEP_TIMEOUTS.intent());

    assertThat(failover().resume(FailoverProgress.NONE))
        .isInstanceOf(FailoverResult.Completed.class);

    assertThat(world.log).containsSubsequence("record [PROMOTE]", "promote beta");
  }

  @Test
  void doesNotRenewRecentIntents() throws InterruptedException {
    time.step = Duration.ZERO;
    world.server("alpha").down = false;
    world.afterIntent = () -> time.sleep(STEP_TIMEOUTS.intent().minusNanos(1));

    assertThat(failover().resume(FailoverProgress.NONE))
        .isInstanceOf(FailoverResult.Completed.class);

    assertThat(world.log).doesNotContain("record [PROMOTE]");
  }

  @Test
  void doesNothingAfterLosingLeadership() throws InterruptedException {
    world.leading = false;

    assertThat(failover().resume(FailoverProgress.NONE))
        .isInstanceOf(FailoverResult.Suspended.class);

    assertThat(world.server("beta").upstream).isEqualTo("host=alpha");
    assertThat(world.promotions).isEmpty();
  }

  @Test
  void doesNotActOnSlowlyRecordedIntent() throws InterruptedException {
    time.step = STEP_TIMEOUTS.intent();

    FailoverResult end = failover().resume(FailoverProgress.NONE);

    assertThat(end).isInstanceOf(FailoverResult.Suspended.class);
    assertThat(world.server("beta").upstream).isEqualTo("host=alpha");
  }

  @Test
  void doesNotPromoteRepointedStandby() throws InterruptedException {
    world.server("beta").upstream = "host=gamma";
    world.promoting = cluster.node("beta").id();

    FailoverResult end = failover().resume(world.progress(claim(cluster)));

    assertThat(end).isInstanceOf(FailoverResult.Suspended.class);
    assertThat(world.promotions).isEmpty();
  }

  @Test
  void rollbackReattachesStandbysOfPreviousAttempt() throws InterruptedException {
    world.server("beta").upstream = "";
    world.kept.put(cluster.node("beta").id(), "host=alpha");

    FailoverResult end =
        failover().abort(world.progress(claim(cluster)), "primary-back", "it is back");

    assertThat(end).isEqualTo(new FailoverResult.Abandoned("primary-back", "it is back"));
    assertThat(world.server("beta").upstream).isEqualTo("host=alpha");
  }

  /** Its commits wait for alpha, which is dead: they would wait for ever. */
  @Test
  void verifiesWriteLocallyWithoutSynchronousStandby() throws InterruptedException {
    cluster.synchronous("ANY 1 (alpha, beta)");
    world.standbysAcknowledge = false;

    FailoverResult end = failover().resume(FailoverProgress.NONE);

    assertThat(end).isEqualTo(new FailoverResult.Completed(cluster.node("beta")));
    assertThat(world.published).isEqualTo("beta");
    assertThat(world.log)
        .containsSubsequence("prove beta locally", "awaiting beta", "record AWAITS STANDBY")
        .doesNotContain("prove beta", "writable beta", "streaming again");
  }

  @Test
  void continuesWithoutProofWhenQuorumIsDetached() throws InterruptedException {
    assertThat(failover().resumeWithoutProof(FailoverProgress.NONE))
        .isInstanceOf(FailoverResult.Completed.class);
  }

  @Test
  void rollsBackWithoutProofOrQuorum() throws InterruptedException {
    cluster.synchronous("").maxLossBytes(1);

    assertThat(failover().resumeWithoutProof(FailoverProgress.NONE))
        .isInstanceOfSatisfying(
            FailoverResult.Abandoned.class, it -> assertThat(it.rule()).isEqualTo("proof-lost"));
    assertThat(world.server("beta").upstream).isEqualTo("host=alpha");
    assertThat(world.server("gamma").upstream).isEqualTo("host=alpha");
    assertThat(world.promotions).isEmpty();
  }

  /** The cut stops those who wait for the quorum, and nobody else. */
  @Test
  void rollsBackWithoutProofWhenRoleIsAsynchronous() throws InterruptedException {
    cluster.exempt("ROLE app");

    assertThat(failover().resumeWithoutProof(FailoverProgress.NONE))
        .isInstanceOfSatisfying(
            FailoverResult.Abandoned.class, it -> assertThat(it.rule()).isEqualTo("proof-lost"));
    assertThat(world.promotions).isEmpty();
  }

  @Test
  void vetoAfterDetachPreventsPromotion() throws InterruptedException {
    world.objection = new GuardVeto("paused", "the cluster is paused", "resume it");

    assertThat(failover().resume(FailoverProgress.NONE))
        .isEqualTo(new FailoverResult.Abandoned("vetoed", "the cluster is paused"));
    assertThat(world.server("beta").upstream).isEqualTo("host=alpha");
    assertThat(world.promotions).isEmpty();
  }

  /** Scenario 18. Between the record and its effect another observer has taken over. */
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

  /** Scenario 18. Nobody has taken over: the intent is recorded again, then acted on. */
  @Test
  void suspendedLeaderRenewsIntent() throws InterruptedException {
    world.afterIntent = () -> time.nanos += Duration.ofSeconds(30).toNanos();

    assertThat(failover().resume(FailoverProgress.NONE))
        .isInstanceOf(FailoverResult.Completed.class);

    assertThat(world.log)
        .containsSubsequence(
            "record [PROMOTE, REPOINT, PROVE]", "record [PROMOTE]", "promote beta");
  }

  /** Scenario 10: two leaders die, one after the other, wherever they are. */
  @Test
  void completesAfterTwoLeaderCrashesAtAnyStep() throws InterruptedException {
    int calls = callsOfAWholeFailover();
    for (int first = 1; first <= calls; first++) {
      for (int second = 1; second <= 6; second++) {
        FakeWorld interrupted = new FakeWorld(cluster);
        interrupted.diesBeforeCall = first;
        diesOn(interrupted);
        interrupted.diesBeforeCall = interrupted.calls + second;
        carriesOnOrDies(interrupted);
        interrupted.diesBeforeCall = Integer.MAX_VALUE;

        if (interrupted.state.equals("RUNNING")) {
          failover(interrupted).resume(interrupted.progress(claim(cluster)));
        }

        String deaths = "died before call %d, then after %d more".formatted(first, second);
        assertThat(interrupted.state).as(deaths).isEqualTo("COMPLETED");
        assertThat(interrupted.promotions).as(deaths).containsExactly("beta");
        assertThat(interrupted.server("gamma").upstream).as(deaths).isEqualTo("host=beta");
      }
    }
  }

  private void carriesOnOrDies(FakeWorld interrupted) throws InterruptedException {
    try {
      failover(interrupted).resume(interrupted.progress(claim(cluster)));
    } catch (FakeWorld.LeaderDied died) {
      assertThat(interrupted.state).isEqualTo("RUNNING");
    }
  }

  /** Scenario 10: the leader dies before every single call; another carries on. */
  @Test
  void promotesOnceAfterLeaderCrashAtAnyStep() throws InterruptedException {
    int calls = callsOfAWholeFailover();
    for (int death = 1; death <= calls; death++) {
      FakeWorld interrupted = new FakeWorld(cluster);
      interrupted.diesBeforeCall = death;
      diesOn(interrupted);
      interrupted.diesBeforeCall = Integer.MAX_VALUE;

      FailoverResult end = failover(interrupted).resume(interrupted.progress(claim(cluster)));

      assertThat(end).as("died before call %d", death).isInstanceOf(FailoverResult.Completed.class);
      assertThat(interrupted.promotions).as("died before call %d", death).containsExactly("beta");
      assertThat(interrupted.server("gamma").upstream).isEqualTo("host=beta");
    }
  }

  /** Scenario 12: the control database goes away before every single call. */
  @Test
  void startsNoStepWithoutControlDatabase() throws InterruptedException {
    int calls = callsOfAWholeFailover();
    for (int loss = 1; loss <= calls; loss++) {
      FakeWorld interrupted = new FakeWorld(cluster);
      interrupted.diesBeforeCall = loss;
      diesOn(interrupted);
      interrupted.diesBeforeCall = Integer.MAX_VALUE;
      interrupted.databaseDown = true;
      int promotedBefore = interrupted.promotions.size();

      FailoverResult end = failover(interrupted).resume(interrupted.progress(claim(cluster)));

      assertThat(end).as("lost before call %d", loss).isInstanceOf(FailoverResult.Suspended.class);
      assertThat(interrupted.promotions).hasSize(promotedBefore);
    }
  }

  private int callsOfAWholeFailover() throws InterruptedException {
    FakeWorld whole = new FakeWorld(cluster);
    assertThat(failover(whole).resume(FailoverProgress.NONE))
        .isInstanceOf(FailoverResult.Completed.class);
    return whole.calls;
  }

  private void diesOn(FakeWorld interrupted) throws InterruptedException {
    try {
      FailoverResult end = failover(interrupted).resume(FailoverProgress.NONE);
      throw new AssertionError("the leader outlived its death: " + end);
    } catch (FakeWorld.LeaderDied died) {
      assertThat(interrupted.state).isEqualTo("RUNNING");
    }
  }
}
