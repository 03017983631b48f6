package org.failoverdashboard.core.plan;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.failoverdashboard.core.api.Veto;
import org.junit.jupiter.api.Test;

/** Intents grow old, proof is lost, leaders die. */
final class InterruptedFailoverTest extends DeadPrimary {
  @Test
  void renewsIntentsOlderThanOneSecond() throws InterruptedException {
    world.afterIntent = () -> time.sleep(PATIENCE.intent());

    assertThat(failover().carryOn(Progress.NONE)).isInstanceOf(FailoverEnd.Completed.class);

    assertThat(world.log).containsSubsequence("record [PROMOTE]", "promote beta");
  }

  @Test
  void doesNotRenewRecentIntents() throws InterruptedException {
    time.step = Duration.ZERO;
    world.server("alpha").down = false;
    world.afterIntent = () -> time.sleep(PATIENCE.intent().minusNanos(1));

    assertThat(failover().carryOn(Progress.NONE)).isInstanceOf(FailoverEnd.Completed.class);

    assertThat(world.log).doesNotContain("record [PROMOTE]");
  }

  @Test
  void doesNothingAfterLosingLeadership() throws InterruptedException {
    world.leading = false;

    assertThat(failover().carryOn(Progress.NONE)).isInstanceOf(FailoverEnd.Suspended.class);

    assertThat(world.server("beta").upstream).isEqualTo("host=alpha");
    assertThat(world.promotions).isEmpty();
  }

  @Test
  void doesNotActOnSlowlyRecordedIntent() throws InterruptedException {
    time.step = PATIENCE.intent();

    FailoverEnd end = failover().carryOn(Progress.NONE);

    assertThat(end).isInstanceOf(FailoverEnd.Suspended.class);
    assertThat(world.server("beta").upstream).isEqualTo("host=alpha");
  }

  @Test
  void doesNotPromoteRepointedStandby() throws InterruptedException {
    world.server("beta").upstream = "host=gamma";
    world.promoting = cluster.node("beta").id();

    FailoverEnd end = failover().carryOn(world.progress(claim(cluster)));

    assertThat(end).isInstanceOf(FailoverEnd.Suspended.class);
    assertThat(world.promotions).isEmpty();
  }

  @Test
  void rollbackReattachesStandbysOfPreviousAttempt() throws InterruptedException {
    world.server("beta").upstream = "";
    world.kept.put(cluster.node("beta").id(), "host=alpha");

    FailoverEnd end =
        failover().giveUp(world.progress(claim(cluster)), "primary-back", "it is back");

    assertThat(end).isEqualTo(new FailoverEnd.Abandoned("primary-back", "it is back"));
    assertThat(world.server("beta").upstream).isEqualTo("host=alpha");
  }

  /** Its commits wait for alpha, which is dead: they would wait for ever. */
  @Test
  void verifiesWriteLocallyWithoutSynchronousStandby() throws InterruptedException {
    cluster.synchronous("ANY 1 (alpha, beta)");
    world.standbysAcknowledge = false;

    FailoverEnd end = failover().carryOn(Progress.NONE);

    assertThat(end).isEqualTo(new FailoverEnd.Completed(cluster.node("beta")));
    assertThat(world.published).isEqualTo("beta");
    assertThat(world.log)
        .containsSubsequence("prove beta locally", "record AWAITS STANDBY", "awaiting beta")
        .doesNotContain("prove beta", "writable beta", "streaming again");
  }

  @Test
  void continuesWithoutProofWhenQuorumIsDetached() throws InterruptedException {
    assertThat(failover().carryOnUnproved(Progress.NONE)).isInstanceOf(FailoverEnd.Completed.class);
  }

  @Test
  void rollsBackWithoutProofOrQuorum() throws InterruptedException {
    cluster.synchronous("").maxLossBytes(1);

    assertThat(failover().carryOnUnproved(Progress.NONE))
        .isInstanceOfSatisfying(
            FailoverEnd.Abandoned.class, it -> assertThat(it.rule()).isEqualTo("proof-lost"));
    assertThat(world.server("beta").upstream).isEqualTo("host=alpha");
    assertThat(world.server("gamma").upstream).isEqualTo("host=alpha");
    assertThat(world.promotions).isEmpty();
  }

  /** The cut stops those who wait for the quorum, and nobody else. */
  @Test
  void rollsBackWithoutProofWhenRoleIsAsynchronous() throws InterruptedException {
    cluster.exempt("ROLE app");

    assertThat(failover().carryOnUnproved(Progress.NONE))
        .isInstanceOfSatisfying(
            FailoverEnd.Abandoned.class, it -> assertThat(it.rule()).isEqualTo("proof-lost"));
    assertThat(world.promotions).isEmpty();
  }

  @Test
  void vetoAfterDetachPreventsPromotion() throws InterruptedException {
    world.objection = new Veto("paused", "the cluster is paused", "resume it");

    assertThat(failover().carryOn(Progress.NONE))
        .isEqualTo(new FailoverEnd.Abandoned("vetoed", "the cluster is paused"));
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

    assertThat(failover().carryOn(Progress.NONE)).isInstanceOf(FailoverEnd.Suspended.class);

    assertThat(world.promotions).isEmpty();
    assertThat(world.log).doesNotContain("promote beta", "follow gamma");
  }

  /** Scenario 18. Nobody has taken over: the intent is recorded again, then acted on. */
  @Test
  void suspendedLeaderRenewsIntent() throws InterruptedException {
    world.afterIntent = () -> time.nanos += Duration.ofSeconds(30).toNanos();

    assertThat(failover().carryOn(Progress.NONE)).isInstanceOf(FailoverEnd.Completed.class);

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
          failover(interrupted).carryOn(interrupted.progress(claim(cluster)));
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
      failover(interrupted).carryOn(interrupted.progress(claim(cluster)));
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

      FailoverEnd end = failover(interrupted).carryOn(interrupted.progress(claim(cluster)));

      assertThat(end).as("died before call %d", death).isInstanceOf(FailoverEnd.Completed.class);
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

      FailoverEnd end = failover(interrupted).carryOn(interrupted.progress(claim(cluster)));

      assertThat(end).as("lost before call %d", loss).isInstanceOf(FailoverEnd.Suspended.class);
      assertThat(interrupted.promotions).hasSize(promotedBefore);
    }
  }

  private int callsOfAWholeFailover() throws InterruptedException {
    FakeWorld whole = new FakeWorld(cluster);
    assertThat(failover(whole).carryOn(Progress.NONE)).isInstanceOf(FailoverEnd.Completed.class);
    return whole.calls;
  }

  private void diesOn(FakeWorld interrupted) throws InterruptedException {
    try {
      FailoverEnd end = failover(interrupted).carryOn(Progress.NONE);
      throw new AssertionError("the leader outlived its death: " + end);
    } catch (FakeWorld.LeaderDied died) {
      assertThat(interrupted.state).isEqualTo("RUNNING");
    }
  }
}
