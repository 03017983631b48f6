package org.failoverdashboard.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.core.supervise.fleet.LocalLeaseState;
import org.failoverdashboard.failover.api.RegionMove;
import org.failoverdashboard.failover.api.RegionMove.Kind;
import org.failoverdashboard.failover.api.RegionMove.Progress;
import org.failoverdashboard.failover.api.RegionMove.State;
import org.failoverdashboard.failover.api.RegionMoveService;
import org.failoverdashboard.faults.FailoverBreakpoint.Moment;
import org.failoverdashboard.lab.LabNode;
import org.failoverdashboard.regions.api.errors.InventoryConflictException;
import org.failoverdashboard.regions.api.policy.Policy;
import org.failoverdashboard.regions.api.policy.PolicyField;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests region evacuation and failback on real servers. */
@Timeout(600)
@Tag("regions")
@Tag("fault")
class EvacuationAndFailbackIT {
  private static final Actor ANN = Actor.user("ann");

  @TempDir Path directory;

  @Test
  @Tag("smoke")
  void evacuatesAndFailsBackWithoutDataLoss() throws SQLException {
    try (FaultLab lab = FaultLab.plan().instances("one").enableRejoin().start(directory)) {
      lab.rejoinTarget().open();
      LabNode originalPrimary = lab.primary();
      RegionMoveService moveService = lab.leader().instance().moveService();

      UUID evacuationId = startMove(moveService, Kind.EVACUATE, originalPrimary);
      assertDone(lab, moveService, evacuationId);
      assertThat(lab.primary()).isNotEqualTo(originalPrimary);
      assertThatThrownBy(() -> startMove(moveService, Kind.EVACUATE, originalPrimary))
          .isInstanceOf(InventoryConflictException.class)
          .hasMessageContaining("already closed");

      UUID failbackId = startMove(moveService, Kind.RETURN, originalPrimary);
      assertDone(lab, moveService, failbackId);
      assertThat(lab.primary()).isEqualTo(originalPrimary);
      assertThat(moveService.move(evacuationId).orElseThrow().state())
          .as("the report of what is over stays")
          .isEqualTo(Progress.DONE);
      lab.awaitWrite();
      lab.assertNoSplitBrainOrDataLoss();
    }
  }

  @Test
  void drillEvacuatesAndFailsBackAutomatically() throws SQLException {
    Policy drillPolicy = Policies.withShortDelays().with(PolicyField.DRILLS_ALLOWED, true);
    try (FaultLab lab =
        FaultLab.plan().instances("one").enableRejoin().policy(drillPolicy).start(directory)) {
      lab.rejoinTarget().open();
      LabNode originalPrimary = lab.primary();
      RegionMoveService moveService = lab.leader().instance().moveService();

      UUID evacuationId =
          moveService.begin(
              new RegionMoveService.Request(
                  Kind.EVACUATE, originalPrimary.region(), false, "to see it", true),
              ANN,
              Set.of("ann"),
              null);
      assertDone(lab, moveService, evacuationId);
      lab.await("its way back", () -> moveService.moves().getFirst().kind() == Kind.RETURN);
      UUID failbackId = moveService.moves().getFirst().id();

      assertDone(lab, moveService, failbackId);
      assertThat(lab.primary()).isEqualTo(originalPrimary);
      assertThat(moveService.moves())
          .extracting(RegionMove::id)
          .containsExactly(failbackId, evacuationId);
      lab.awaitWrite();
      lab.assertNoSplitBrainOrDataLoss();
    }
  }

  /** The cluster has no other candidate. It stays, reports the reason, and moves on a retry. */
  @Test
  void evacuationSkipsClusterWithUnreachableTargetUntilRetry() throws SQLException {
    try (FaultLab lab =
        FaultLab.plan().instances("one").asynchronous().nodes("eu", "us").start(directory)) {
      LabNode originalPrimary = lab.primary();
      LabNode target = lab.standbys().getFirst();
      RegionMoveService moveService = lab.leader().instance().moveService();
      lab.pause(target);

      UUID id = startMove(moveService, Kind.EVACUATE, originalPrimary);
      RegionMove left = awaitEnd(lab, moveService, id);

      assertThat(left.state()).isEqualTo(Progress.LEFT_BEHIND);
      assertThat(left.clusters().getFirst().state()).isEqualTo(State.NOT_MOVED);
      assertThat(left.clusters().getFirst().said()).contains(target.name());
      assertThat(lab.primary()).isEqualTo(originalPrimary);

      lab.resume(target);
      lab.awaitHealthy();
      // On a busy machine a server may stumble again.
      for (int attempts = 0; attempts < 5 && state(moveService, id) != Progress.DONE; attempts++) {
        moveService.retry(id, ANN);
        awaitEnd(lab, moveService, id);
      }
      assertThat(state(moveService, id)).as(lab.describeState()).isEqualTo(Progress.DONE);
      assertThat(lab.primary()).isEqualTo(target);
    }
  }

  /** The leader is killed where its next record waits, and another one goes on from there. */
  @Test
  void nextLeaderResumesMoveAfterAnyStep() throws SQLException {
    try (FaultLab lab = FaultLab.plan().instances("heir").start(directory)) {
      for (Moment moment : List.of(Moment.ORDER, Moment.QUIESCE, Moment.PROMOTE)) {
        LabNode originalPrimary = lab.primary();
        try (LeaderHandoverFixture handover = new LeaderHandoverFixture(lab, moment)) {
          lab.sleep(LocalLeaseState.TTL); // until then the heir believes that it leads
          RegionMoveService moveService = lab.firstInstance().moveService();
          UUID id = startMove(moveService, Kind.EVACUATE, originalPrimary);
          handover.killBeforeRecord();

          RegionMove endedMove = awaitEnd(lab, moveService, id);
          assertThat(endedMove.state()).as(moment + ": " + endedMove).isEqualTo(Progress.DONE);
          assertThat(lab.primary().region())
              .as(moment.name())
              .isNotEqualTo(originalPrimary.region());
        }
        lab.controlDatabase.execute("delete from region_move");
        lab.restoreAndVerify();
      }
    }
  }

  private static Progress state(RegionMoveService moveService, UUID id) {
    return moveService.move(id).orElseThrow().state();
  }

  private static UUID startMove(RegionMoveService moveService, Kind kind, LabNode originalPrimary) {
    RegionMoveService.Request request =
        new RegionMoveService.Request(kind, originalPrimary.region(), false, "new racks");
    return moveService.begin(request, ANN, Set.of("ann"), null);
  }

  private static void assertDone(FaultLab lab, RegionMoveService moveService, UUID id) {
    Progress state = awaitEnd(lab, moveService, id).state();
    assertThat(state).as(lab::describeState).isEqualTo(Progress.DONE);
  }

  private static RegionMove awaitEnd(FaultLab lab, RegionMoveService moveService, UUID id) {
    lab.await("the end of the move", () -> moveService.move(id).orElseThrow().endedAt() != null);
    return moveService.move(id).orElseThrow();
  }
}
