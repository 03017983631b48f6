package org.failoverdashboard.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.failover.api.Operation;
import org.failoverdashboard.failover.api.OperationService;
import org.failoverdashboard.failover.api.OperationService.Request;
import org.failoverdashboard.lab.LabNode;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a drill switches over and back automatically. */
@Timeout(240)
@Tag("switchover")
@Tag("fault")
class DrillIT {
  @TempDir Path directory;

  @Test
  void drillSwitchesOverAndBackWithoutDataLoss() throws SQLException {
    try (FaultLab lab =
        FaultLab.plan()
            .instances("one")
            .policy(Policies.withShortDelays("drills_allowed", true))
            .enableRejoin()
            .start(directory)) {
      lab.rejoinTarget().open();
      LabNode first = lab.primary();
      LabNode second = lab.standbys().getFirst();
      OperationService operations = lab.leader().instance().operationService();
      Request drill =
          new Request(lab.cluster.name(), Operation.Kind.DRILL, second.name(), List.of(), "to see");

      operations.submit(drill, Actor.user("admin"), null);

      lab.await("the way there", () -> lab.emittedEvents("incident.rejoined").size() == 1);
      assertThat(second.isPrimary()).isTrue();
      lab.await("the way back", () -> lab.emittedEvents("incident.rejoined").size() == 2);
      assertThat(first.isPrimary()).isTrue();
      assertThat(second.streamsFrom(first)).isTrue();
      assertThat(operations.page(null, 10))
          .extracting(Operation::kind, Operation::state, Operation::reason)
          .containsExactly(
              tuple(
                  Operation.Kind.DRILL, Operation.State.COMPLETED, "back after the drill: to see"),
              tuple(Operation.Kind.DRILL, Operation.State.COMPLETED, "to see"));
      lab.awaitWrite();
      lab.assertNoSplitBrainOrDataLoss();
    }
  }
}
