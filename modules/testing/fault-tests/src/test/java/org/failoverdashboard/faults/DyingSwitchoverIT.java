package org.failoverdashboard.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.failoverdashboard.lab.network.LinkFault.SILENT;

import java.time.Duration;
import java.util.function.Consumer;
import org.failoverdashboard.core.supervise.fleet.LocalLeaseState;
import org.failoverdashboard.failover.api.Operation;
import org.failoverdashboard.faults.FailoverBreakpoint.Moment;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Scenarios 10 and 18 for switchovers: what a leader left before it meant to promote is undone, and
 * what it left later is finished. Nothing dies but the leader, so that no row may be missing.
 */
@Timeout(240)
@Tag("leader")
@Tag("fault")
class DyingSwitchoverIT extends DedicatedLab {
  @Override
  FaultLab.Plan plan() {
    return FaultLab.plan().instances("heir");
  }

  @ParameterizedTest
  @EnumSource(names = {"QUIESCE", "PROMOTE"})
  @Tag("core")
  void scenario10_switchoverRollsBackIfLeaderCrashesBeforePromotionIntent(Moment moment) {
    runWithLeaderCrash(
        moment, LeaderHandoverFixture::killBeforeRecord, FailoverAssertions::assertRolledBack);
  }

  @ParameterizedTest
  @EnumSource(names = {"PROMOTE"})
  void scenario10_switchoverCompletesIfLeaderCrashesAfterPromotionIntent(Moment moment) {
    runWithLeaderCrash(
        moment, LeaderHandoverFixture::killBeforeEffect, FailoverAssertions::assertSingleFailover);
  }

  /** The next leader starts an operation that has not been claimed yet. */
  @ParameterizedTest
  @EnumSource(names = {"CLAIM", "PUBLISH", "COMPLETE"})
  void scenario10_switchoverCompletesIfLeaderCrashesBeforeClaimOrAfterPromotion(Moment moment) {
    runWithLeaderCrash(
        moment, LeaderHandoverFixture::killBeforeRecord, FailoverAssertions::assertSingleFailover);
  }

  @ParameterizedTest
  @EnumSource(names = {"DETACH", "QUIESCE"})
  void scenario18_resumedLeaderTakesNoStaleActionAfterRollback(Moment moment) {
    runWithSuspendedLeader(moment, FailoverAssertions::assertRolledBack);
  }

  @ParameterizedTest
  @EnumSource(names = {"PROMOTE"})
  void scenario18_resumedLeaderTakesNoStaleActionAfterCompletion(Moment moment) {
    runWithSuspendedLeader(moment, FailoverAssertions::assertSingleFailover);
  }

  /**
   * No instance can become the leader. The other instance acts after it has observed this state for
   * a minute.
   */
  @ParameterizedTest(name = "the promotion was recorded: {0}")
  @ValueSource(booleans = {false, true})
  void switchoverRollsBackWhenLeaderAndControlDatabaseCrash(boolean recorded) {
    lab.awaitStoredUpstreams();
    FailoverAssertions before = FailoverAssertions.from(lab);
    try (LeaderHandoverFixture handover = new LeaderHandoverFixture(lab, Moment.PROMOTE)) {
      // Until then the heir believes that it leads, and would try to carry the switchover on.
      lab.sleep(LocalLeaseState.TTL);
      submitSwitchover();
      handover.killWithControlDatabase(recorded);
      lab.sleep(Duration.ofSeconds(50));
      lab.awaitWrite();
      lab.assertNonePromoted(before.standbys());
      lab.controlDatabase.server().start();

      before.assertRolledBack();
    }
  }

  /**
   * No other instance takes over, as in a single-instance installation. The target's link is too
   * slow to finish the switchover.
   */
  @Test
  void shutdownMidSwitchoverMakesPrimaryWritableAgain() {
    FailoverAssertions before = FailoverAssertions.from(lab);
    InProcessInstance nextLeader = lab.instances().getFirst();
    try (InProcessInstance stoppingInstance = lab.createInstance("leaving")) {
      lab.await(
          "it sees them",
          () ->
              stoppingInstance.seesCluster()
                  && stoppingInstance.diagnosisKind() == nextLeader.diagnosisKind());
      nextLeader.instance().setLeadershipDisabled(true);
      lab.controlDatabase.expireLease();
      lab.await("it leads", () -> lab.controlDatabase.leader().equals("leaving"));
      try (FailoverBreakpoint failoverBreakpoint =
          new FailoverBreakpoint(lab.controlDatabase, "leaving", Moment.QUIESCE)) {
        submitSwitchover();
        lab.await("it is about to quiesce the primary", failoverBreakpoint::isReached);
        before.primary().replicationProxy().fault(lab.standbys().getFirst().name(), SILENT);
        failoverBreakpoint.allowRecord();
        lab.await(
            "no node accepts writes",
            () -> nextLeader.diagnosisKind() == Diagnosis.Kind.NO_PRIMARY);
      }
    }

    lab.awaitWrite();
    assertThat(lab.controlDatabase.leader()).as("the leader").isEmpty();
    before.primary().replicationProxy().heal();
    before.assertRolledBack();
  }

  private void runWithLeaderCrash(
      Moment moment,
      Consumer<LeaderHandoverFixture> killLeader,
      Consumer<FailoverAssertions> expected) {
    FailoverAssertions before = FailoverAssertions.from(lab);
    try (LeaderHandoverFixture handover = new LeaderHandoverFixture(lab, moment)) {
      submitSwitchover();

      killLeader.accept(handover);

      expected.accept(before);
    }
  }

  private void runWithSuspendedLeader(Moment moment, Consumer<FailoverAssertions> expected) {
    FailoverAssertions before = FailoverAssertions.from(lab);
    try (LeaderHandoverFixture handover = new LeaderHandoverFixture(lab, moment)) {
      submitSwitchover();

      handover.suspendBeforeEffect();
      expected.accept(before);
      handover.resumeLeader();

      lab.assertNoFailoverFor(Duration.ofSeconds(3));
      expected.accept(before);
    }
  }

  /** Submits the switchover through the next leader. The current leader executes it. */
  private void submitSwitchover() {
    lab.firstInstance().submit(Operation.Kind.SWITCHOVER, lab.standbys().getFirst().name());
  }
}
