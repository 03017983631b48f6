package org.failoverdashboard.faults;

import static org.assertj.core.api.Assertions.assertThat;

import java.sql.SQLException;
import java.time.Duration;
import java.util.function.Consumer;
import org.failoverdashboard.faults.FailoverBreakpoint.Moment;
import org.failoverdashboard.lab.LabNode;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.EnumSource.Mode;

/**
 * Scenarios 10, 11 and 18: the leader is a process of its own that is killed, or stopped and woken,
 * in the middle of a failover; another observer stands by.
 */
@Timeout(240)
@Tag("slow")
@Tag("fault")
class DyingLeaderIT extends DedicatedLab {
  @Override
  FaultLab.Plan plan() {
    return FaultLab.plan().observers("heir");
  }

  @ParameterizedTest
  @EnumSource(names = {"PROMOTE", "PUBLISH"})
  @Tag("long")
  void scenario10_aLeaderKilledBeforeItRecordsAStepIsFollowedByAnother(Moment moment) {
    killed(moment, LeaderHandoverFixture::dieBeforeTheRecord);
  }

  @ParameterizedTest
  @EnumSource(names = {"CUT", "COMPLETE"})
  @Tag("long")
  void scenario10_aLeaderKilledBeforeItRecordsAnyOtherStepIsFollowedByAnother(Moment moment) {
    killed(moment, LeaderHandoverFixture::dieBeforeTheRecord);
  }

  @ParameterizedTest
  @EnumSource(names = {"CLAIM", "PROMOTE"})
  void scenario10_aLeaderKilledBetweenARecordAndItsEffectIsFollowedByAnother(Moment moment) {
    killed(moment, LeaderHandoverFixture::dieBeforeTheEffect);
  }

  @ParameterizedTest
  @EnumSource(names = {"CUT", "PUBLISH"})
  @Tag("long")
  void scenario10_aLeaderKilledBetweenAnyOtherRecordAndItsEffectIsFollowed(Moment moment) {
    killed(moment, LeaderHandoverFixture::dieBeforeTheEffect);
  }

  private void killed(Moment moment, Consumer<LeaderHandoverFixture> death) {
    FailoverAssertions before = FailoverAssertions.from(lab);
    try (LeaderHandoverFixture handoverFixture = LeaderHandoverFixture.at(lab, moment)) {
      before.primary().server().killHost();

      death.accept(handoverFixture);

      before.assertOnce();
    }
  }

  /** Whoever is started then saw nothing of what came before. */
  @ParameterizedTest
  @EnumSource(names = {"CUT", "PROMOTE", "PUBLISH"})
  @Tag("long")
  void scenario10_theOnlyObserverGoesOnWhenItIsStartedAgain(Moment moment) {
    FailoverAssertions before = FailoverAssertions.from(lab);
    try (LeaderHandoverFixture handoverFixture = LeaderHandoverFixture.at(lab, moment)) {
      before.primary().server().killHost();
      handoverFixture.dieWithoutHeir();

      InstanceNetwork network = new InstanceNetwork(lab.cluster, lab.room, lab.time);
      try (InProcessInstance _ =
          new InProcessInstance(lab.settings("again", network), network, FaultLab.CLUSTER)) {
        before.assertOnce();
      }
    }
  }

  /** What was written there until then would be lost with a promotion that nobody has begun. */
  @Test
  @Tag("long")
  void scenario10_aPrimaryThatIsBackBeforeTheOnlyObserverKeepsItsRole() {
    FailoverAssertions before = FailoverAssertions.from(lab);
    try (LeaderHandoverFixture handoverFixture = LeaderHandoverFixture.at(lab, Moment.PROMOTE)) {
      before.primary().server().killHost();
      handoverFixture.dieBeforeTheEffectWithoutHeir();
      lab.await("it is recorded", () -> lab.room.recorded(Moment.PROMOTE));
      before.primary().server().start();

      InstanceNetwork network = new InstanceNetwork(lab.cluster, lab.room, lab.time);
      try (InProcessInstance _ =
          new InProcessInstance(lab.settings("again", network), network, FaultLab.CLUSTER)) {
        before.assertNever();
      }
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"CUT", "PROMOTE", "PUBLISH"})
  @Tag("long")
  void scenario12_aControlDatabaseThatIsRestartedInTheMiddleEndsNoFailover(Moment moment) {
    FailoverAssertions before = FailoverAssertions.from(lab);
    try (FailoverBreakpoint failoverBreakpoint = new FailoverBreakpoint(lab.room, "heir", moment)) {
      before.primary().server().killHost();
      lab.await("it is about to record", failoverBreakpoint::reached);
      lab.room.server().killHost();
      lab.room.server().start();

      before.assertOnce();
    }
  }

  /** Its record came back as done; when it reads that, another has finished the failover. */
  @ParameterizedTest
  @EnumSource(names = "PROMOTE")
  void scenario18_aLeaderStoppedInTheMiddleOfAPlanDoesNothingStaleWhenItWakes(Moment moment) {
    stoppedFor(Duration.ofSeconds(1), moment);
  }

  @ParameterizedTest
  @EnumSource(
      mode = Mode.EXCLUDE,
      names = {"ORDER", "QUIESCE"}) // no steps of a failover
  @Tag("long")
  void scenario18_aLeaderStoppedForThirtySecondsDoesNothingStaleWhenItWakes(Moment moment) {
    stoppedFor(Duration.ofSeconds(30), moment);
  }

  private void stoppedFor(Duration atLeast, Moment moment) {
    FailoverAssertions before = FailoverAssertions.from(lab);
    try (LeaderHandoverFixture handoverFixture = LeaderHandoverFixture.at(lab, moment)) {
      before.primary().server().killHost();

      handoverFixture.sleepBeforeTheEffect();
      before.assertOnce();
      lab.pauseShortly(atLeast);
      handoverFixture.wake();

      lab.nothingHappensFor(Duration.ofSeconds(3));
      before.assertOnce();
      assertEveryRunningStandbyStreams();
    }
  }

  @Test
  void scenario11_ofTwoThatBelieveTheyLeadOnlyTheOneWithTheTokenActs() throws SQLException {
    FailoverAssertions before = FailoverAssertions.from(lab);
    InProcessInstance one = lab.seats().getFirst();
    InstanceNetwork network = new InstanceNetwork(lab.cluster, lab.room, lab.time);
    try (InProcessInstance two =
        new InProcessInstance(lab.settings("other", network), network, FaultLab.CLUSTER)) {
      lab.await("both see it", () -> two.sees() && two.says() == one.says());
      // Both hold what they believe to be a lease: the first one is not asked again.
      one.observer().standsAside(true);
      lab.room.expireLease();
      lab.await("the other leads", () -> lab.room.leader().equals("other"));

      before.primary().server().killHost();

      before.assertOnce();
      assertThat(
              lab.room.texts(
                  "select distinct observer from failover_step join failover on id = failover_id"
                      + " where term = ?",
                  before.term() + 1))
          .containsExactly("other");
    }
    one.observer().standsAside(false);
    lab.room.expireLease();
  }

  private void assertEveryRunningStandbyStreams() {
    LabNode primary = lab.primary();
    lab.await(
        "every standby streams",
        () ->
            lab.cluster.nodes().stream()
                .filter(node -> !node.equals(primary) && node.server().isRunning())
                .allMatch(node -> node.streamsFrom(primary)));
  }
}
