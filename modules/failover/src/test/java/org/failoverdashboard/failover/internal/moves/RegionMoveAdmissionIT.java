package org.failoverdashboard.failover.internal.moves;

import static org.assertj.core.api.Assertions.assertThat;

import java.sql.SQLException;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import org.failoverdashboard.failover.api.Operation;
import org.failoverdashboard.failover.api.OperationService;
import org.failoverdashboard.failover.api.RegionMove.Kind;
import org.failoverdashboard.failover.api.RegionMove.State;
import org.failoverdashboard.failover.api.RegionMoveService;
import org.failoverdashboard.failover.internal.operations.OperationParent;
import org.failoverdashboard.failover.internal.operations.Submission;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Only a running move submits its operations. A client's idempotency key has no effect on it. */
@Tag("regions")
class RegionMoveAdmissionIT extends MovedClusters {
  @Test
  void clientIdempotencyKeyCannotReplaceASwitchoverOfTheMove() throws SQLException {
    UUID moveId = startMove(Kind.EVACUATE);
    UUID forgedId =
        operations.submit(
            new OperationService.Request("c1", Operation.Kind.SWITCHOVER, null, List.of(), "mine"),
            ANN,
            "move " + moveId + " " + clusterId(1) + " 1");
    endOperation(1, "REFUSED", homeNodeId(1));
    assertThat(states(moveId)).containsOnly(State.WAITING);

    executor.reconcile();

    assertThat(operationId(moveId, 1)).isNotEqualTo(forgedId);
  }

  @Test
  void clientIdempotencyKeyCannotBlockADrillFailback() throws SQLException {
    UUID drillId =
        moves.begin(
            new RegionMoveService.Request(Kind.EVACUATE, "eu", false, "practice", true),
            ANN,
            Set.of("ann"),
            null);
    moves.begin(request(Kind.EVACUATE, "ap"), ANN, Set.of("ann"), "back-of-" + drillId);
    for (int number = 1; number <= 3; number++) {
      primary(number, remoteNodeId(number));
    }

    executor.reconcile();

    assertThat(store.closedRegions()).containsExactly("ap");
  }

  @Test
  void pausedMoveRejectsSwitchoverBasedOnStaleState() {
    UUID moveId = startMove(Kind.EVACUATE);
    moves.setPaused(moveId, true, ANN);

    Submission submission =
        operations.submitFor(
            new OperationParent(OperationParent.Type.MOVE, moveId, 1),
            new OperationService.Request("c1", Operation.Kind.SWITCHOVER, null, List.of(), "racks"),
            ANN,
            Set.of());

    assertThat(submission.rejection()).contains("paused or canceled");
    assertThat(operations.page(null, 10)).isEmpty();
  }

  @Test
  void formerLeaderDoesNotFailBackALaterEvacuation() throws SQLException {
    UUID drillId =
        moves.begin(
            new RegionMoveService.Request(Kind.EVACUATE, "eu", false, "practice", true),
            ANN,
            Set.of("ann"),
            null);
    RegionMoveStore.Stored staleRead = move(drillId);
    moves.failBack(staleRead);
    assertThat(store.closedRegions()).isEmpty();
    startMove(Kind.EVACUATE);

    moves.failBack(staleRead);

    assertThat(store.closedRegions()).containsExactly("eu");
  }
}
