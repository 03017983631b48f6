package org.failoverdashboard.faults;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.failover.api.Operation;
import org.failoverdashboard.failover.api.OperationService.Request;
import org.failoverdashboard.faults.FailoverBreakpoint.Moment;
import org.failoverdashboard.lab.LabNode;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * The control database is replicated asynchronously, and fails over in the middle of a failover or
 * right after it: what was recorded of that is gone, all of it or its end.
 */
@Timeout(240)
@Tag("slow")
@Tag("fault")
class LostRecordsIT extends DedicatedLab {
  @Override
  FaultLab.Plan plan() {
    return FaultLab.plan().observers("one");
  }

  @ParameterizedTest
  @EnumSource(names = {"CUT", "PROMOTE", "PUBLISH", "COMPLETE"})
  @Tag("long")
  void aFailoverWhoseRecordsAreLostInTheMiddleIsFinished(Moment moment) {
    FailoverAssertions before = FailoverAssertions.from(lab);
    try (FailoverBreakpoint failoverBreakpoint = new FailoverBreakpoint(lab.room, "one", moment)) {
      before.primary().server().killHost();
      loseRecords(failoverBreakpoint, before);
    }

    assertFinished(before);
  }

  /** One that stayed recorded as running would keep the next one from being claimed. */
  @ParameterizedTest
  @EnumSource(names = {"CUT", "COMPLETE"})
  @Tag("long")
  void aFailoverThatHasEndedAndOfWhichTheLastRecordsAreLostEndsAgain(Moment lost) {
    FailoverAssertions before = FailoverAssertions.from(lab);
    before.primary().server().killHost();
    LabNode fresh = before.assertOnce();

    lab.room.forgetFrom(lost, before);

    assertThat(before.assertOnce()).isEqualTo(fresh);
  }

  /** Nobody else knows that the standbys were cut, nor what they streamed from. */
  @ParameterizedTest
  @EnumSource(names = {"CLAIM", "CUT"})
  void nextLeaderFailsOverAfterTheDetachRecordsAreLost(Moment lost) {
    FailoverAssertions before = FailoverAssertions.from(lab);
    lab.awaitStoredUpstreams();
    try (LeaderHandoverFixture handoverFixture = LeaderHandoverFixture.at(lab, Moment.PROMOTE)) {
      before.primary().server().killHost();

      handoverFixture.dieWithTheRecordsFrom(lost, before);

      LabNode fresh = lab.awaitFailoverFrom(before.primary());
      lab.awaitWrite();
      assertThat(lab.timeline(fresh)).as("promoted once").isEqualTo(before.timeline() + 1);
    }
  }

  /** Whoever leads then finds a primary that no record names. */
  @ParameterizedTest
  @EnumSource(names = {"CUT", "PROMOTE"})
  @Tag("long")
  void whereTheLeaderIsLostAfterThePromotionNobodyElseIsPromoted(Moment lost) {
    FailoverAssertions before = FailoverAssertions.from(lab);
    try (LeaderHandoverFixture handoverFixture = LeaderHandoverFixture.at(lab, Moment.COMPLETE)) {
      before.primary().server().killHost();

      handoverFixture.dieWithTheRecordsFrom(lost, before);

      assertFinished(before);
    }
  }

  /** Its order is still there, and must not begin anew with standbys that are cut. */
  @Test
  void aSwitchoverWhoseRecordsAreLostInTheMiddleIsUndone() {
    FailoverAssertions before = FailoverAssertions.from(lab);
    String target = lab.standbys().getFirst().name();
    try (FailoverBreakpoint failoverBreakpoint =
        new FailoverBreakpoint(lab.room, "one", Moment.PROMOTE)) {
      lab.seats()
          .getFirst()
          .observer()
          .ordering()
          .submit(
              new Request(FaultLab.CLUSTER, Operation.Kind.SWITCHOVER, target, List.of(), "to see"),
              Actor.person("admin"),
              null);
      loseRecords(failoverBreakpoint, before);
    }

    before.assertNever();
  }

  private void assertFinished(FailoverAssertions before) {
    LabNode fresh = lab.awaitFailoverFrom(before.primary());
    lab.awaitWrite();
    assertThat(lab.timeline(fresh)).as("promoted once").isEqualTo(before.timeline() + 1);
    lab.await(
        "the other standby streams",
        () ->
            lab.standbys().stream()
                .filter(node -> node.server().isRunning())
                .allMatch(node -> node.streamsFrom(fresh)));
  }

  private void loseRecords(FailoverBreakpoint failoverBreakpoint, FailoverAssertions before) {
    lab.await("it is about to record", failoverBreakpoint::reached);
    failoverBreakpoint.letNothingBeRecorded();
    lab.room.forgetFrom(Moment.CLAIM, before);
  }
}
