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
@Tag("slow")
@Tag("fault")
class EvacuationAndFailbackIT {
  private static final Actor ANN = Actor.person("ann");

  @TempDir Path directory;

  @Test
  void itsPrimaryLeavesComesHomeAndNoRowIsLost() throws SQLException {
    try (FaultLab lab = FaultLab.plan().observers("one").rejoins().start(directory)) {
      lab.hosts().open();
      LabNode home = lab.primary();
      RegionMoveService moving = lab.leader().observer().moving();

      UUID emptied = order(moving, Kind.EVACUATE, home);
      assertThat(ended(lab, moving, emptied).state()).as(lab.state()).isEqualTo(Progress.DONE);
      assertThat(lab.primary()).isNotEqualTo(home);
      assertThatThrownBy(() -> order(moving, Kind.EVACUATE, home))
          .isInstanceOf(InventoryConflictException.class)
          .hasMessageContaining("already closed");

      UUID back = order(moving, Kind.RETURN, home);
      assertThat(ended(lab, moving, back).state()).as(lab.state()).isEqualTo(Progress.DONE);
      assertThat(lab.primary()).isEqualTo(home);
      assertThat(moving.move(emptied).orElseThrow().state())
          .as("the report of what is over stays")
          .isEqualTo(Progress.DONE);
      lab.awaitWrite();
      lab.judge();
    }
  }

  @Test
  @Tag("long")
  void aDrillGoesThereAndBackByItself() throws SQLException {
    Policy drills = Policies.quick().with(PolicyField.DRILLS_ALLOWED, true);
    try (FaultLab lab =
        FaultLab.plan().observers("one").rejoins().policy(drills).start(directory)) {
      lab.hosts().open();
      LabNode home = lab.primary();
      RegionMoveService moving = lab.leader().observer().moving();

      UUID there =
          moving.begin(
              new RegionMoveService.Request(Kind.EVACUATE, home.region(), false, "to see it", true),
              ANN,
              Set.of("ann"),
              null);
      assertThat(ended(lab, moving, there).state()).as(lab.state()).isEqualTo(Progress.DONE);
      lab.await("its way back", () -> moving.moves().getFirst().kind() == Kind.RETURN);
      UUID back = moving.moves().getFirst().id();

      assertThat(ended(lab, moving, back).state()).as(lab.state()).isEqualTo(Progress.DONE);
      assertThat(lab.primary()).isEqualTo(home);
      assertThat(moving.moves()).extracting(RegionMove::id).containsExactly(back, there);
      lab.awaitWrite();
      lab.judge();
    }
  }

  /** Nobody else could take over: the cluster stays, says why, and moves when it is tried again. */
  @Test
  @Tag("long")
  void whoseTargetDoesNotAnswerIsLeftBehindUntilItIsTriedAgain() throws SQLException {
    try (FaultLab lab =
        FaultLab.plan().observers("one").asynchronous().nodes("eu", "us").start(directory)) {
      LabNode home = lab.primary();
      LabNode target = lab.standbys().getFirst();
      RegionMoveService moving = lab.leader().observer().moving();
      lab.pause(target);

      UUID id = order(moving, Kind.EVACUATE, home);
      RegionMove left = ended(lab, moving, id);

      assertThat(left.state()).isEqualTo(Progress.LEFT_BEHIND);
      assertThat(left.clusters().getFirst().state()).isEqualTo(State.LEFT);
      assertThat(left.clusters().getFirst().said()).contains(target.name());
      assertThat(lab.primary()).isEqualTo(home);

      lab.resume(target);
      lab.awaitHealthy();
      // On a busy machine a server may stumble again.
      for (int tries = 0; tries < 5 && state(moving, id) != Progress.DONE; tries++) {
        moving.retry(id, ANN);
        ended(lab, moving, id);
      }
      assertThat(state(moving, id)).as(lab.state()).isEqualTo(Progress.DONE);
      assertThat(lab.primary()).isEqualTo(target);
    }
  }

  /** The leader is killed where its next record waits, and another one goes on from there. */
  @Test
  @Tag("long")
  void whoeverLeadsNextGoesOnAfterAnyStep() throws SQLException {
    try (FaultLab lab = FaultLab.plan().observers("heir").start(directory)) {
      for (Moment moment : List.of(Moment.ORDER, Moment.QUIESCE, Moment.PROMOTE)) {
        LabNode home = lab.primary();
        try (LeaderHandoverFixture handoverFixture = LeaderHandoverFixture.at(lab, moment)) {
          lab.pauseShortly(LocalLeaseState.TTL); // until then the heir believes that it leads
          RegionMoveService moving = handoverFixture.heir().observer().moving();
          UUID id = order(moving, Kind.EVACUATE, home);
          handoverFixture.dieBeforeTheRecord();

          RegionMove ended = ended(lab, moving, id);
          assertThat(ended.state()).as(moment + ": " + ended).isEqualTo(Progress.DONE);
          assertThat(lab.primary().region()).as(moment.name()).isNotEqualTo(home.region());
        }
        lab.room.execute("delete from region_move");
        lab.settle();
      }
    }
  }

  private static Progress state(RegionMoveService moving, UUID id) {
    return moving.move(id).orElseThrow().state();
  }

  private static UUID order(RegionMoveService moving, Kind kind, LabNode home) {
    RegionMoveService.Request request =
        new RegionMoveService.Request(kind, home.region(), false, "new racks");
    return moving.begin(request, ANN, Set.of("ann"), null);
  }

  private static RegionMove ended(FaultLab lab, RegionMoveService moving, UUID id) {
    lab.await("the end of the move", () -> moving.move(id).orElseThrow().endedAt() != null);
    return moving.move(id).orElseThrow();
  }
}
