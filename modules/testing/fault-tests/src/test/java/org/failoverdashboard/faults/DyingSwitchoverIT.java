package org.failoverdashboard.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.failoverdashboard.lab.network.LinkFault.SILENT;

import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.core.supervise.fleet.LocalLeaseState;
import org.failoverdashboard.failover.api.Operation;
import org.failoverdashboard.failover.api.OperationService.Request;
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
@Tag("slow")
@Tag("fault")
class DyingSwitchoverIT extends DedicatedLab {
  @Override
  FaultLab.Plan plan() {
    return FaultLab.plan().observers("heir");
  }

  @ParameterizedTest
  @EnumSource(names = {"QUIESCE", "PROMOTE"})
  void scenario10_killedBeforeItMeantToPromoteItIsUndone(Moment moment) {
    leaderLost(moment, LeaderHandoverFixture::dieBeforeTheRecord, FailoverAssertions::assertNever);
  }

  @ParameterizedTest
  @EnumSource(names = {"PROMOTE"})
  @Tag("long")
  void scenario10_killedWhenItMeantToPromoteItIsFinished(Moment moment) {
    leaderLost(moment, LeaderHandoverFixture::dieBeforeTheEffect, FailoverAssertions::assertOnce);
  }

  @ParameterizedTest
  @EnumSource(names = {"CLAIM", "CUT", "QUIESCE"})
  @Tag("long")
  void scenario10_killedAfterAnEarlierRecordItIsUndone(Moment moment) {
    leaderLost(moment, LeaderHandoverFixture::dieBeforeTheEffect, FailoverAssertions::assertNever);
  }

  @ParameterizedTest
  @EnumSource(names = {"CUT"})
  @Tag("long")
  void scenario10_killedBeforeItTouchedAnythingItIsUndone(Moment moment) {
    leaderLost(moment, LeaderHandoverFixture::dieBeforeTheRecord, FailoverAssertions::assertNever);
  }

  /** An order that nobody began yet is begun by the heir. */
  @ParameterizedTest
  @EnumSource(names = {"CLAIM", "PUBLISH", "COMPLETE"})
  @Tag("long")
  void scenario10_killedBeforeTheClaimOrAfterThePromotionItIsFinished(Moment moment) {
    leaderLost(moment, LeaderHandoverFixture::dieBeforeTheRecord, FailoverAssertions::assertOnce);
  }

  @ParameterizedTest
  @EnumSource(names = {"PUBLISH"})
  @Tag("long")
  void scenario10_killedAfterItWasPublishedItIsFinished(Moment moment) {
    leaderLost(moment, LeaderHandoverFixture::dieBeforeTheEffect, FailoverAssertions::assertOnce);
  }

  @ParameterizedTest
  @EnumSource(names = {"CUT", "QUIESCE"})
  @Tag("long")
  void scenario18_aSleeperWhoseSwitchoverWasUndoneDoesNothingStaleWhenItWakes(Moment moment) {
    leaderSleeps(moment, FailoverAssertions::assertNever);
  }

  @ParameterizedTest
  @EnumSource(names = {"PROMOTE"})
  @Tag("long")
  void scenario18_aSleeperWhoseSwitchoverWasFinishedDoesNothingStaleWhenItWakes(Moment moment) {
    leaderSleeps(moment, FailoverAssertions::assertOnce);
  }

  /** Nobody can lead then, and the other observer has seen it for a minute. */
  @ParameterizedTest(name = "the promotion was recorded: {0}")
  @ValueSource(booleans = {false, true})
  @Tag("long")
  void killedTogetherWithTheControlDatabaseItIsUndoneByTheOther(boolean recorded) {
    lab.awaitStoredUpstreams();
    FailoverAssertions before = FailoverAssertions.from(lab);
    try (LeaderHandoverFixture handoverFixture = LeaderHandoverFixture.at(lab, Moment.PROMOTE)) {
      // Until then the heir believes that it leads, and would try to carry the switchover on.
      lab.pauseShortly(LocalLeaseState.TTL);
      order(handoverFixture.heir());
      handoverFixture.dieWithTheDatabase(recorded);
      lab.pauseShortly(Duration.ofSeconds(50));
      lab.awaitWrite();
      lab.assertNobodyWasPromoted(before.standbys());
      lab.room.server().start();

      before.assertNever();
    }
  }

  /** Nobody else leads, as where it was the only one: its target's link is too slow to go on. */
  @Test
  void anObserverThatIsStoppedInTheMiddleGivesThePrimaryItsWritersBack() {
    FailoverAssertions before = FailoverAssertions.from(lab);
    InProcessInstance heir = lab.seats().getFirst();
    InstanceNetwork network = new InstanceNetwork(lab.cluster, lab.room, lab.time);
    try (InProcessInstance leaving =
        new InProcessInstance(lab.settings("leaving", network), network, FaultLab.CLUSTER)) {
      lab.await("it sees them", () -> leaving.sees() && leaving.says() == heir.says());
      heir.observer().standsAside(true);
      lab.room.expireLease();
      lab.await("it leads", () -> lab.room.leader().equals("leaving"));
      try (FailoverBreakpoint failoverBreakpoint =
          new FailoverBreakpoint(lab.room, "leaving", Moment.QUIESCE)) {
        order(heir);
        lab.await("it is about to take the writers away", failoverBreakpoint::reached);
        before.primary().replicationProxy().fault(lab.standbys().getFirst().name(), SILENT);
        failoverBreakpoint.letItBeRecorded();
        lab.await("nobody takes writes", () -> heir.says() == Diagnosis.Kind.NO_PRIMARY);
      }
    }

    lab.awaitWrite();
    assertThat(lab.room.leader()).as("whoever leads").isEmpty();
    before.primary().replicationProxy().heal();
    before.assertNever();
  }

  private void leaderLost(
      Moment moment, Consumer<LeaderHandoverFixture> death, Consumer<FailoverAssertions> expected) {
    FailoverAssertions before = FailoverAssertions.from(lab);
    try (LeaderHandoverFixture handoverFixture = LeaderHandoverFixture.at(lab, moment)) {
      order(handoverFixture.heir());

      death.accept(handoverFixture);

      expected.accept(before);
    }
  }

  private void leaderSleeps(Moment moment, Consumer<FailoverAssertions> expected) {
    FailoverAssertions before = FailoverAssertions.from(lab);
    try (LeaderHandoverFixture handoverFixture = LeaderHandoverFixture.at(lab, moment)) {
      order(handoverFixture.heir());

      handoverFixture.sleepBeforeTheEffect();
      expected.accept(before);
      handoverFixture.wake();

      lab.nothingHappensFor(Duration.ofSeconds(3));
      expected.accept(before);
    }
  }

  /** The heir takes the order, and whoever leads carries it out. */
  private void order(InProcessInstance heir) {
    String target = lab.standbys().getFirst().name();
    Request switchover =
        new Request(FaultLab.CLUSTER, Operation.Kind.SWITCHOVER, target, List.of(), "to see");
    heir.observer().ordering().submit(switchover, Actor.person("admin"), null);
  }
}
