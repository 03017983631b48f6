package org.failoverdashboard.faults;

import static org.assertj.core.api.Assertions.assertThat;

import org.failoverdashboard.failover.api.Operation;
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
@Tag("control-plane")
@Tag("fault")
class LostRecordsIT extends DedicatedLab {
  @Override
  FaultLab.Plan plan() {
    return FaultLab.plan().instances("one");
  }

  @ParameterizedTest
  @EnumSource(names = {"DETACH", "PROMOTE", "PUBLISH", "COMPLETE"})
  void completesFailoverWhenRecordsAreLostMidway(Moment moment) {
    FailoverAssertions before = FailoverAssertions.from(lab);
    try (FailoverBreakpoint failoverBreakpoint =
        new FailoverBreakpoint(lab.controlDatabase, "one", moment)) {
      before.primary().server().killHost();
      loseRecords(failoverBreakpoint, before);
    }

    assertFinished(before);
  }

  /** One that stayed recorded as running would keep the next one from being claimed. */
  @ParameterizedTest
  @EnumSource(names = {"DETACH", "COMPLETE"})
  void completesFailoverAgainWhenFinalRecordsAreLost(Moment firstLostStep) {
    FailoverAssertions before = FailoverAssertions.from(lab);
    before.primary().server().killHost();
    LabNode newPrimary = before.assertSingleFailover();

    lab.controlDatabase.deleteRecordsFrom(firstLostStep, before);

    assertThat(before.assertSingleFailover()).isEqualTo(newPrimary);
  }

  /** No record shows that the standbys were detached, or what their upstream was. */
  @ParameterizedTest
  @EnumSource(names = {"CLAIM", "DETACH"})
  void nextLeaderFailsOverAfterTheDetachRecordsAreLost(Moment firstLostStep) {
    FailoverAssertions before = FailoverAssertions.from(lab);
    lab.awaitStoredUpstreams();
    try (LeaderHandoverFixture handover = new LeaderHandoverFixture(lab, Moment.PROMOTE)) {
      before.primary().server().killHost();

      handover.killAndLoseRecordsFrom(firstLostStep, before);

      LabNode newPrimary = lab.awaitFailoverFrom(before.primary());
      lab.awaitWrite();
      assertThat(lab.timeline(newPrimary)).as("promoted once").isEqualTo(before.timeline() + 1);
    }
  }

  /** The next leader finds a primary that the control database does not record. */
  @ParameterizedTest
  @EnumSource(names = {"DETACH", "PROMOTE"})
  void promotesNoOtherNodeWhenLeaderIsLostAfterPromotion(Moment firstLostStep) {
    FailoverAssertions before = FailoverAssertions.from(lab);
    try (LeaderHandoverFixture handover = new LeaderHandoverFixture(lab, Moment.COMPLETE)) {
      before.primary().server().killHost();

      handover.killAndLoseRecordsFrom(firstLostStep, before);

      assertFinished(before);
    }
  }

  /** Its order is still there, and must not begin anew with standbys that are cut. */
  @Test
  void rollsBackSwitchoverWhenRecordsAreLostMidway() {
    FailoverAssertions before = FailoverAssertions.from(lab);
    String target = lab.standbys().getFirst().name();
    try (FailoverBreakpoint failoverBreakpoint =
        new FailoverBreakpoint(lab.controlDatabase, "one", Moment.PROMOTE)) {
      lab.firstInstance().submit(Operation.Kind.SWITCHOVER, target);
      loseRecords(failoverBreakpoint, before);
    }

    before.assertRolledBack();
  }

  private void assertFinished(FailoverAssertions before) {
    LabNode newPrimary = lab.awaitFailoverFrom(before.primary());
    lab.awaitWrite();
    assertThat(lab.timeline(newPrimary)).as("promoted once").isEqualTo(before.timeline() + 1);
    lab.await(
        "the other standby streams",
        () ->
            lab.standbys().stream()
                .filter(node -> node.server().isRunning())
                .allMatch(node -> node.streamsFrom(newPrimary)));
  }

  private void loseRecords(FailoverBreakpoint failoverBreakpoint, FailoverAssertions before) {
    lab.await("it is about to record", failoverBreakpoint::isReached);
    failoverBreakpoint.discardRecord();
    lab.controlDatabase.deleteRecordsFrom(Moment.CLAIM, before);
  }
}
