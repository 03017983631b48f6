package org.failoverdashboard.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.failoverdashboard.lab.network.LinkFault.SILENT;

import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.failoverdashboard.core.supervise.fleet.LeaseBelief;
import org.failoverdashboard.failover.api.Operation;
import org.failoverdashboard.failover.api.OrderService.Request;
import org.failoverdashboard.faults.Hold.Moment;
import org.failoverdashboard.lab.LabNode;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.regions.api.events.Actor;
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
class DyingSwitchoverIT extends OwnLab {
  @Override
  FaultLab.Plan plan() {
    return FaultLab.plan().observers("heir");
  }

  @ParameterizedTest
  @EnumSource(names = {"QUIESCE", "PROMOTE"})
  void scenario10_killedBeforeItMeantToPromoteItIsUndone(Moment moment) {
    leaderLost(moment, Succession::dieBeforeTheRecord, Replaced::assertNever);
  }

  @ParameterizedTest
  @EnumSource(names = {"PROMOTE"})
  void scenario10_killedWhenItMeantToPromoteItIsFinished(Moment moment) {
    leaderLost(moment, Succession::dieBeforeTheEffect, Replaced::assertOnce);
  }

  @ParameterizedTest
  @EnumSource(names = {"CLAIM", "CUT", "QUIESCE"})
  @Tag("long")
  void scenario10_killedAfterAnEarlierRecordItIsUndone(Moment moment) {
    leaderLost(moment, Succession::dieBeforeTheEffect, Replaced::assertNever);
  }

  @ParameterizedTest
  @EnumSource(names = {"CUT"})
  @Tag("long")
  void scenario10_killedBeforeItTouchedAnythingItIsUndone(Moment moment) {
    leaderLost(moment, Succession::dieBeforeTheRecord, Replaced::assertNever);
  }

  /** An order that nobody began yet is begun by the heir. */
  @ParameterizedTest
  @EnumSource(names = {"CLAIM", "PUBLISH", "COMPLETE"})
  @Tag("long")
  void scenario10_killedBeforeTheClaimOrAfterThePromotionItIsFinished(Moment moment) {
    leaderLost(moment, Succession::dieBeforeTheRecord, Replaced::assertOnce);
  }

  @ParameterizedTest
  @EnumSource(names = {"PUBLISH"})
  @Tag("long")
  void scenario10_killedAfterItWasPublishedItIsFinished(Moment moment) {
    leaderLost(moment, Succession::dieBeforeTheEffect, Replaced::assertOnce);
  }

  @ParameterizedTest
  @EnumSource(names = {"CUT", "QUIESCE"})
  @Tag("long")
  void scenario18_aSleeperWhoseSwitchoverWasUndoneDoesNothingStaleWhenItWakes(Moment moment) {
    leaderSleeps(moment, Replaced::assertNever);
  }

  @ParameterizedTest
  @EnumSource(names = {"PROMOTE"})
  @Tag("long")
  void scenario18_aSleeperWhoseSwitchoverWasFinishedDoesNothingStaleWhenItWakes(Moment moment) {
    leaderSleeps(moment, Replaced::assertOnce);
  }

  /** Nobody can lead then, and the other observer has seen it for a minute. */
  @ParameterizedTest(name = "the promotion was recorded: {0}")
  @ValueSource(booleans = {false, true})
  @Tag("long")
  void killedTogetherWithTheControlDatabaseItIsUndoneByTheOther(boolean recorded) {
    String noted = "select name from node join node_upstream on node_id = id";
    lab.await(
        "it is known what the standbys stream from",
        () -> lab.standbys().stream().map(LabNode::name).allMatch(lab.room.texts(noted)::contains));
    Replaced before = Replaced.from(lab);
    try (Succession succession = Succession.at(lab, Moment.PROMOTE)) {
      // Until then the heir believes that it leads, and would try to carry the switchover on.
      lab.pauseShortly(LeaseBelief.TTL);
      order(succession.heir());
      succession.dieWithTheDatabase(recorded);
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
    Replaced before = Replaced.from(lab);
    Seat heir = lab.seats().getFirst();
    Network network = new Network(lab.cluster, lab.room, lab.time);
    try (Seat leaving = new Seat(lab.settings("leaving", network), network, FaultLab.CLUSTER)) {
      lab.await("it sees them", () -> leaving.sees() && leaving.says() == heir.says());
      heir.observer().standsAside(true);
      lab.room.expireLease();
      lab.await("it leads", () -> lab.room.leader().equals("leaving"));
      try (Hold hold = new Hold(lab.room, "leaving", Moment.QUIESCE)) {
        order(heir);
        lab.await("it is about to take the writers away", hold::reached);
        before.primary().replicationProxy().fault(lab.standbys().getFirst().name(), SILENT);
        hold.letItBeRecorded();
        lab.await("nobody takes writes", () -> heir.says() == Diagnosis.Kind.NO_PRIMARY);
      }
    }

    lab.awaitWrite();
    assertThat(lab.room.leader()).as("whoever leads").isEmpty();
    before.primary().replicationProxy().heal();
    before.assertNever();
  }

  private void leaderLost(Moment moment, Consumer<Succession> death, Consumer<Replaced> expected) {
    Replaced before = Replaced.from(lab);
    try (Succession succession = Succession.at(lab, moment)) {
      order(succession.heir());

      death.accept(succession);

      expected.accept(before);
    }
  }

  private void leaderSleeps(Moment moment, Consumer<Replaced> expected) {
    Replaced before = Replaced.from(lab);
    try (Succession succession = Succession.at(lab, moment)) {
      order(succession.heir());

      succession.sleepBeforeTheEffect();
      expected.accept(before);
      succession.wake();

      lab.nothingHappensFor(Duration.ofSeconds(3));
      expected.accept(before);
    }
  }

  /** The heir takes the order, and whoever leads carries it out. */
  private void order(Seat heir) {
    String target = lab.standbys().getFirst().name();
    Request switchover =
        new Request(FaultLab.CLUSTER, Operation.Kind.SWITCHOVER, target, List.of(), "to see");
    heir.observer().ordering().place(switchover, Actor.person("admin"), null);
  }
}
