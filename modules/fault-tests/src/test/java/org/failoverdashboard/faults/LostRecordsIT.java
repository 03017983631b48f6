package org.failoverdashboard.faults;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.failoverdashboard.failover.api.Operation;
import org.failoverdashboard.failover.api.OrderService.Request;
import org.failoverdashboard.faults.Hold.Moment;
import org.failoverdashboard.lab.LabNode;
import org.failoverdashboard.regions.api.events.Actor;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * The control database is replicated asynchronously, and fails over in the middle of a failover:
 * what was recorded of that is gone, while the leader lives.
 */
@Timeout(240)
@Tag("slow")
class LostRecordsIT extends OwnLab {
  @Override
  FaultLab.Plan plan() {
    return FaultLab.plan().observers("one");
  }

  @ParameterizedTest
  @EnumSource(names = {"CUT", "PROMOTE", "PUBLISH", "COMPLETE"})
  void aFailoverWhoseRecordsAreLostInTheMiddleIsFinished(Moment moment) {
    Replaced before = Replaced.from(lab);
    try (Hold hold = new Hold(lab.room, "one", moment)) {
      before.primary().server().killHost();
      loseRecords(hold, before);
    }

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

  /** Nobody else knows that the standbys were cut, nor what they streamed from. */
  @Test
  void whereTheLeaderIsLostAsWellTheStandbysBearWitnessAgain() {
    Replaced before = Replaced.from(lab);
    lab.await(
        "it is kept what the standbys stream from",
        () -> lab.room.text("select count(*) from node_upstream").equals("2"));
    try (Succession succession = Succession.at(lab, Moment.PROMOTE)) {
      before.primary().server().killHost();

      succession.dieWithTheRecordsSince(before);

      LabNode fresh = lab.awaitFailoverFrom(before.primary());
      lab.awaitWrite();
      assertThat(lab.timeline(fresh)).as("promoted once").isEqualTo(before.timeline() + 1);
    }
  }

  /** Its order is still there, and must not begin anew with standbys that are cut. */
  @Test
  void aSwitchoverWhoseRecordsAreLostInTheMiddleIsUndone() {
    Replaced before = Replaced.from(lab);
    String target = lab.standbys().getFirst().name();
    try (Hold hold = new Hold(lab.room, "one", Moment.PROMOTE)) {
      lab.seats()
          .getFirst()
          .observer()
          .ordering()
          .place(
              new Request(FaultLab.CLUSTER, Operation.Kind.SWITCHOVER, target, List.of(), "to see"),
              Actor.person("admin"),
              null);
      loseRecords(hold, before);
    }

    before.assertNever();
  }

  private void loseRecords(Hold hold, Replaced before) {
    lab.await("it is about to record", hold::reached);
    hold.letNothingBeRecorded();
    lab.room.forgetFailoversSince(before);
  }
}
