package org.failoverdashboard.core.plan;

import static org.assertj.core.api.Assertions.assertThat;
import static org.failoverdashboard.core.plan.LivingWorld.options;
import static org.failoverdashboard.core.plan.Results.abandoned;
import static org.failoverdashboard.core.plan.Results.assertCompleted;

import java.time.Duration;
import java.util.List;
import java.util.UUID;
import org.failoverdashboard.core.TestCluster;
import org.junit.jupiter.api.Test;

class SwitchoverTest {
  private final TestCluster cluster = TestCluster.healthy();
  private final LivingWorld world = new LivingWorld(cluster);

  @Test
  void promotesTargetAndRepointsOthers() throws InterruptedException {
    FailoverResult end = switchover(world).begin(options(cluster));

    assertThat(end).isEqualTo(new FailoverResult.Completed(cluster.node("beta")));
    assertThat(world.publishedPrimary).isEqualTo("beta");
    assertThat(world.promotions).containsExactly("beta");
    assertThat(world.server("gamma").upstream).isEqualTo("host=beta");
    assertThat(world.alphaAcceptsWrites()).isFalse();
    assertThat(world.state).isEqualTo("COMPLETED");
  }

  @Test
  void runsSwitchoverStepsInOrder() throws InterruptedException {
    assertCompleted(switchover(world).begin(options(cluster)));

    assertThat(world.log)
        .containsSubsequence(
            "record DETACH",
            "record [RESTORE]",
            "measure lag of beta",
            "record [REPOINT]",
            "attach gamma",
            "await stream of gamma",
            "record [QUIESCE, DETACH, RELEASE]",
            "quiesce alpha",
            "quiesced alpha",
            "catch up beta",
            "cut beta",
            "fenced: alpha is read-only and no longer acknowledges commits",
            "record [PROMOTE, REPOINT, PROVE]",
            "promote beta",
            "writable beta",
            "record PUBLISH beta",
            "record COMPLETED");
  }

  @Test
  void releasesPrimaryWhenTargetDoesNotCatchUp() throws InterruptedException {
    world.targetStuck = true;

    FailoverResult end = switchover(world).begin(options(cluster));

    assertThat(abandoned(end).rule()).isEqualTo("target-behind");
    assertRestored(world, "");
    assertThat(world.log).contains("released alpha", "failed QUIESCE beta");
    assertThat(world.reportedSteps).contains("RELEASE [alpha]");
  }

  @Test
  void abandonsSwitchoverWhenQuiesceFails() throws InterruptedException {
    world.writersRemain = true;

    FailoverResult end = switchover(world).begin(options(cluster));

    assertThat(end)
        .isEqualTo(new FailoverResult.Abandoned("not-quiesced", "sessions are left on alpha"));
    assertRestored(world, "");
    assertThat(world.log).doesNotContain("catch up beta");
  }

  /** A session that insists came between the two times that all were ended. */
  @Test
  void abandonsSwitchoverWhenClientsKeepWritingAfterQuiesce() throws InterruptedException {
    cluster.standbyNames("gamma").writes("alpha", 1000);
    world.onCall(
        "quiesce alpha", () -> world.onCall("quiesce alpha", () -> world.writersRemain = true));

    FailoverResult end = switchover(world).begin(options(cluster));

    assertThat(end)
        .isEqualTo(new FailoverResult.Abandoned("not-quiesced", "sessions are left on alpha"));
    assertRestored(world, "");
    assertThat(world.log).contains("quiesced alpha").doesNotContain("cut beta");
  }

  @Test
  void doesNotPromoteTargetDetachedTooEarly() throws InterruptedException {
    world.onCall("cut beta", () -> world.server("beta").position -= 1_000);

    FailoverResult end = switchover(world).begin(options(cluster));

    assertThat(end)
        .isEqualTo(
            new FailoverResult.Abandoned(
                "target-lost",
                "beta was detached at 0/000000A0, but the WAL of alpha ends at 0/00000488"));
    assertThat(world.promotions).isEmpty();
    assertThat(world.alphaAcceptsWrites()).isTrue();
  }

  @Test
  void abandonsSwitchoverWhenClientWritesDuringDetach() throws InterruptedException {
    world.clientKeepsWriting = true;

    assertThat(switchover(world).begin(options(cluster)))
        .isEqualTo(new FailoverResult.Abandoned("target-lost", "a client keeps writing on alpha"));

    assertRestored(world, "");
  }

  @Test
  void rejectsTargetOnAnotherTimeline() throws InterruptedException {
    world.onCall("cut beta", () -> world.server("beta").timeline = 2);

    assertThat(switchover(world).begin(options(cluster)))
        .isEqualTo(
            new FailoverResult.Abandoned("target-lost", "beta is on timeline 2, and alpha on 1"));

    assertThat(world.promotions).isEmpty();
  }

  /** It was not cut yet, and need not be there to get its upstream back. */
  @Test
  void abandonsSwitchoverWhenTargetDiesBeforeDetach() throws InterruptedException {
    world.onCall("catch up beta", () -> world.server("beta").down = true);

    FailoverResult end = switchover(world).begin(options(cluster));

    assertThat(abandoned(end).rule()).isEqualTo("target-behind");
    assertRestored(world, "");
    assertThat(world.log).contains("restore gamma").doesNotContain("restore beta");
  }

  @Test
  void doesNotWaitForUnresponsiveTarget() throws InterruptedException {
    world.server("beta").down = true;

    FailoverResult end = switchover(world).begin(options(cluster));

    assertThat(end)
        .isEqualTo(new FailoverResult.Abandoned("target-lost", "beta refuses connections"));
    assertThat(world.log).doesNotContain("quiesce alpha");
    assertThat(world.alphaAcceptsWrites()).isTrue();
  }

  /** A primary writes WAL even without client writes. */
  @Test
  void readsFinalWalPositionAfterDetachingOtherStandbys() throws InterruptedException {
    cluster.standbyNames("gamma").writes("alpha", 1000);
    assertCompleted(switchover(world).begin(options(cluster)));

    assertThat(world.log)
        .containsSubsequence("cut gamma", "quiesce alpha", "catch up beta", "cut beta");
  }

  /** Its replay waits for a report, say, and its receiver goes on until that has ended. */
  @Test
  void endsWalSendersSoNoStandbyOvertakesTarget() throws InterruptedException {
    cluster.streamsDelayed("gamma", 1000);
    world.server("gamma").receivesFrom = cluster.node("alpha").replicationAddress();
    world.writesBackgroundWal = true;

    assertCompleted(switchover(world).begin(options(cluster)));

    assertThat(world.server("gamma").position).isLessThanOrEqualTo(world.forkPosition);
    assertThat(world.log).containsSubsequence("end senders of alpha", "quiesce alpha", "cut beta");
  }

  @Test
  void releasesPrimaryWhenTargetDiesDuringDetach() throws InterruptedException {
    world.onCall("cut beta", () -> world.server("beta").down = true);

    FailoverResult end = switchover(world).begin(options(cluster));

    assertThat(end).isInstanceOf(FailoverResult.Suspended.class);
    assertThat(world.alphaAcceptsWrites()).isTrue();
    assertThat(world.server("gamma").upstream).isEqualTo("host=alpha");
    assertThat(world.promotions).isEmpty();
    world.server("beta").down = false;
    assertCompletedOrRolledBack(world, "the target is back");
  }

  @Test
  void switchoverIsSuspendedForFailoverWhenPrimaryDies() throws InterruptedException {
    world.onCall("catch up beta", () -> world.server("alpha").down = true);
    world.targetStuck = true;

    FailoverResult end = switchover(world).begin(options(cluster));

    assertThat(end).isInstanceOf(FailoverResult.Suspended.class);
    assertThat(world.state).isEqualTo("RUNNING");
    assertCompleted(failover(world).resume(world.progress(claim())));
    assertThat(world.promotions).hasSize(1);
  }

  @Test
  void changesNoServerWithoutLeadership() throws InterruptedException {
    world.leading = false;

    assertThat(switchover(world).begin(options(cluster)))
        .isInstanceOf(FailoverResult.Suspended.class);

    assertRestored(world, "");
  }

  /** Scenario 10: the leader dies before every single call, and so does the next one. */
  @Test
  void completesOrRollsBackAfterLeaderCrashAtAnyStep() throws InterruptedException {
    int callCount = countSwitchoverCalls();
    for (int first = 1; first <= callCount; first++) {
      for (int second = 0; second <= callCount; second++) {
        String description = "died before calls %d and %d".formatted(first, second);
        LivingWorld interruptedWorld = new LivingWorld(cluster);
        runUntilCrash(
            interruptedWorld, first, () -> switchover(interruptedWorld).begin(options(cluster)));
        if (second > 0) {
          Switchover next = switchover(interruptedWorld);
          FailoverProgress left = interruptedWorld.progress(claim());
          runUntilCrash(
              interruptedWorld, interruptedWorld.callCount + second, () -> next.resume(left, null));
        }
        assertCompletedOrRolledBack(interruptedWorld, description);
      }
    }
  }

  /**
   * Scenario 12. The control database becomes unavailable before each call in turn, and then
   * returns.
   */
  @Test
  void startsNoStepWithoutControlDatabase() throws InterruptedException {
    int callCount = countSwitchoverCalls();
    for (int outageCall = 1; outageCall <= callCount; outageCall++) {
      LivingWorld interruptedWorld = new LivingWorld(cluster);
      runUntilCrash(
          interruptedWorld, outageCall, () -> switchover(interruptedWorld).begin(options(cluster)));
      interruptedWorld.databaseDown = true;
      int promotionsBefore = interruptedWorld.promotions.size();
      boolean writable = interruptedWorld.alphaAcceptsWrites();

      FailoverResult end =
          switchover(interruptedWorld).resume(interruptedWorld.progress(claim()), null);

      assertThat(end)
          .as("lost before call %d", outageCall)
          .isInstanceOf(FailoverResult.Suspended.class);
      assertThat(interruptedWorld.promotions).hasSize(promotionsBefore);
      assertThat(interruptedWorld.alphaAcceptsWrites()).isEqualTo(writable);
      interruptedWorld.databaseDown = false;
      assertCompletedOrRolledBack(interruptedWorld, "database lost before call " + outageCall);
    }
  }

  /** Its promotion may be recorded: it is pointed to the primary before that takes writes. */
  @Test
  void releasesQuiescedPrimaryWhenControlDatabaseIsDown() throws InterruptedException {
    world.onCall("record [PROMOTE, REPOINT, PROVE]", () -> world.databaseDown = true);

    assertThat(switchover(world).begin(options(cluster)))
        .isInstanceOf(FailoverResult.Suspended.class);

    assertThat(world.state).isEqualTo("RUNNING");
    assertRestored(world, "");
    assertThat(world.log).containsSubsequence("restore beta", "release alpha", "restore gamma");
    world.databaseDown = false;
    assertCompletedOrRolledBack(world, "the control database is back");
  }

  /** As where both stand in one region. */
  @Test
  void releasesPrimaryWithoutWaitingForTarget() throws InterruptedException {
    for (String next : List.of("attach gamma", "quiesce alpha", "catch up beta", "cut beta")) {
      LivingWorld isolatedWorld = new LivingWorld(cluster);
      isolatedWorld.onCall(
          next,
          () -> {
            isolatedWorld.databaseDown = true;
            isolatedWorld.server("beta").unresponsive = true;
          });

      assertThat(switchover(isolatedWorld).begin(options(cluster)))
          .as(next)
          .isInstanceOf(FailoverResult.Suspended.class);

      assertThat(isolatedWorld.alphaAcceptsWrites()).as(next).isTrue();
      assertThat(isolatedWorld.server("gamma").upstream).as(next).isEqualTo("host=alpha");
      isolatedWorld.databaseDown = false;
      isolatedWorld.server("beta").unresponsive = false;
      assertCompletedOrRolledBack(isolatedWorld, next);
    }
  }

  /** The next leader may promote an unresponsive target whose promotion was recorded. */
  @Test
  void keepsPrimaryQuiescedWhileUnresponsiveTargetMayBePromoted() throws InterruptedException {
    world.onCall(
        "record [PROMOTE, REPOINT, PROVE]",
        () -> {
          world.databaseDown = true;
          world.server("beta").unresponsive = true;
        });

    assertThat(switchover(world).begin(options(cluster)))
        .isInstanceOf(FailoverResult.Suspended.class);

    assertThat(world.alphaAcceptsWrites()).isFalse();
  }

  /** This instance trusts its lease for only a few seconds, and the target may take longer. */
  @Test
  void detectsControlDatabaseOutageDuringCatchUp() throws InterruptedException {
    world.targetStuck = true;
    world.onCall("catch up beta", () -> world.databaseDown = true);

    assertThat(switchover(world).begin(options(cluster)))
        .isInstanceOf(FailoverResult.Suspended.class);

    assertRestored(world, "");
    assertThat(world.log).containsOnlyOnce("catch up beta");
  }

  /** It waited long enough for the first answer that did not come: its lease ends soon. */
  @Test
  void waitsOnlyOnceForUnresponsiveControlDatabase() throws InterruptedException {
    FakeTime time = new FakeTime();
    world.onCall(
        "catch up beta",
        () -> {
          time.sleep(StepTimeouts.DEFAULT.intent());
          world.databaseDown = true;
        });
    Failover failover =
        new Failover(claim(), world, world, world, world, world, time, StepTimeouts.DEFAULT);

    FailoverResult end =
        new Switchover(claim(), cluster.node("beta"), world, world, failover, time)
            .begin(options(cluster));

    assertThat(end).isInstanceOf(FailoverResult.Suspended.class);
    assertRestored(world, "");
    assertThat(world.log).contains("record [DETACH]").doesNotContain("record [RELEASE]");
  }

  /** It answers, if late, and takes no longer from clients than a target may. */
  @Test
  void slowControlDatabaseDoesNotExtendOutage() throws InterruptedException {
    FakeTime time = new FakeTime();
    world.targetStuck = true;
    world.onCall("catch up beta", () -> time.sleep(Duration.ofSeconds(5)));
    Failover failover =
        new Failover(claim(), world, world, world, world, world, time, StepTimeouts.DEFAULT);

    new Switchover(claim(), cluster.node("beta"), world, world, failover, time)
        .begin(options(cluster));

    assertRestored(world, "");
    assertThat(world.log).containsOnlyOnce("catch up beta");
  }

  /** Another instance may be the leader by now and promote the target. */
  @Test
  void doesNotRollBackAfterLosingLeadership() throws InterruptedException {
    world.onCall("record [PROMOTE, REPOINT, PROVE]", () -> world.leading = false);

    assertThat(switchover(world).begin(options(cluster)))
        .isInstanceOf(FailoverResult.Suspended.class);

    assertThat(world.alphaAcceptsWrites()).isFalse();
    assertThat(world.log).doesNotContain("restore beta", "release alpha");
  }

  /** Its archive does not answer, which only shows once it was cut. */
  @Test
  void rejectsTargetThatWouldStayInRecovery() throws InterruptedException {
    world.server("beta").replayBlocker = "its restore_command is running";

    FailoverResult end = switchover(world).begin(options(cluster));

    assertThat(abandoned(end).rule()).isEqualTo("target-held-up");
    assertRestored(world, "");
  }

  @Test
  void waitsForBrieflyBlockedTarget() throws InterruptedException {
    world.server("beta").replayBlocker = "its restore_command is running";
    world.brieflyBlocked = true;

    assertCompleted(switchover(world).begin(options(cluster)));
  }

  @FunctionalInterface
  private interface Run {
    FailoverResult run() throws InterruptedException;
  }

  private static void runUntilCrash(LivingWorld world, int crashCall, Run run)
      throws InterruptedException {
    world.crashBeforeCall = crashCall;
    try {
      run.run();
    } catch (FakeWorld.LeaderDied died) {
      assertThat(world.callCount).isEqualTo(crashCall);
    }
    world.crashBeforeCall = Integer.MAX_VALUE;
  }

  private void assertCompletedOrRolledBack(LivingWorld world, String description)
      throws InterruptedException {
    if (world.state.equals("RUNNING")) {
      FailoverResult end = switchover(world).resume(world.progress(claim()), null);
      assertThat(end).as(description).isNotInstanceOf(FailoverResult.Suspended.class);
    }
    if (world.state.equals("COMPLETED")) {
      assertThat(world.promotions).as(description).containsExactly("beta");
      assertThat(world.publishedPrimary).as(description).isEqualTo("beta");
      assertThat(world.server("gamma").upstream).as(description).isEqualTo("host=beta");
      assertThat(world.alphaAcceptsWrites()).as(description).isFalse();
    } else {
      assertThat(world.state).as(description).isEqualTo("ABANDONED");
      assertRestored(world, description);
    }
  }

  private static void assertRestored(LivingWorld world, String description) {
    assertThat(world.alphaAcceptsWrites()).as(description).isTrue();
    assertThat(world.promotions).as(description).isEmpty();
    assertThat(world.server("beta").upstream).as(description).isEqualTo("host=alpha");
    assertThat(world.server("gamma").upstream).as(description).isEqualTo("host=alpha");
  }

  private int countSwitchoverCalls() throws InterruptedException {
    LivingWorld referenceWorld = new LivingWorld(cluster);
    assertCompleted(switchover(referenceWorld).begin(options(cluster)));
    return referenceWorld.callCount;
  }

  private Switchover switchover(LivingWorld in) {
    return new Switchover(claim(), cluster.node("beta"), in, in, failover(in), new FakeTime());
  }

  private Failover failover(LivingWorld in) {
    return new Failover(claim(), in, in, in, in, in, new FakeTime(), StepTimeouts.DEFAULT);
  }

  private FailoverClaim claim() {
    return new FailoverClaim(
        new UUID(0, 7), new UUID(0, 8), 8, cluster.topology(), 1, cluster.node("beta").id());
  }
}
