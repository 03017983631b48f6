package org.failoverdashboard.failover.internal.moves;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import java.sql.SQLException;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import org.failoverdashboard.failover.api.RegionMove.Kind;
import org.failoverdashboard.failover.api.RegionMove.Member;
import org.failoverdashboard.failover.api.RegionMove.Progress;
import org.failoverdashboard.failover.api.RegionMove.State;
import org.failoverdashboard.failover.api.RegionMoveService;
import org.failoverdashboard.failover.api.RegionMoveService.ClusterMovePreview;
import org.failoverdashboard.regions.api.errors.InventoryConflictException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests region evacuation. */
@Tag("regions")
final class RegionEvacuationIT extends MovedClusters {
  /** A copy of the last one's old primary would hold up its writers. */
  @Test
  void movesClustersOnASharedHostSequentially() throws SQLException {
    sharedHosts = true;
    UUID id = startMove(Kind.EVACUATE);
    executor.reconcile();
    endOperation(1, "COMPLETED", remoteNodeId(1));
    degradedClusters.add(clusterId(1));

    executor.reconcile();
    assertThat(states(id)).containsExactly(State.MOVED, State.WAITING, State.WAITING);

    degradedClusters.clear();
    executor.reconcile();
    assertThat(states(id)).containsExactly(State.MOVED, State.MOVING, State.WAITING);
  }

  /** Each region is evacuated by a separate request. */
  @Test
  void separateMovesWaitForEachOtherOnASharedHost() throws SQLException {
    sharedHosts = true;
    primary(3, remoteNodeId(3));
    UUID euMoveId = startMove(Kind.EVACUATE);
    UUID usMoveId = moves.begin(request(Kind.EVACUATE, "us"), ANN, Set.of("ann"), null);

    executor.reconcile();
    executor.reconcile();
    assertThat(states(euMoveId)).containsExactly(State.MOVING, State.WAITING);
    assertThat(states(usMoveId)).containsExactly(State.WAITING);
  }

  @Test
  void movesClustersOnSeparateHostsConcurrently() throws SQLException {
    UUID id = startMove(Kind.EVACUATE);
    executor.reconcile();
    endOperation(1, "COMPLETED", remoteNodeId(1));
    degradedClusters.add(clusterId(1));

    executor.reconcile();

    assertThat(states(id)).containsExactly(State.MOVED, State.MOVING, State.WAITING);
  }

  /** Its failover takes it out of the region, or leaves it to the next turn. */
  @Test
  void skipsAClusterThatIsFailingOver() throws SQLException {
    UUID id = startMove(Kind.EVACUATE);
    UUID failoverId = new UUID(6, 1);
    startFailover(failoverId, 1, null);

    executor.reconcile();

    assertThat(states(id)).containsExactly(State.WAITING, State.MOVING, State.WAITING);
    assertThat(move(id).move().clusters().getFirst().said())
        .isEqualTo("its primary is being replaced");

    completeFailover(failoverId);
    primary(1, remoteNodeId(1));
    executor.reconcile();
    assertThat(states(id)).startsWith(State.MOVED);
  }

  /** The first cluster leaves eu for us, which is to be emptied by then. */
  @Test
  void includesPrimariesThatArriveDuringTheEvacuation() throws SQLException {
    UUID euMoveId = startMove(Kind.EVACUATE);
    executor.reconcile();
    UUID operationId = operationId(euMoveId, 1);
    startFailover(operationId, 1, remoteNodeId(1));
    UUID usMoveId = moves.begin(request(Kind.EVACUATE, "us"), ANN, Set.of("ann"), null);

    executor.reconcile();
    assertThat(move(usMoveId).move().state()).isEqualTo(Progress.MOVING);
    assertThat(states(usMoveId)).isEmpty();

    completeFailover(operationId);
    primary(1, remoteNodeId(1));
    executor.reconcile();
    assertThat(states(usMoveId)).containsExactly(State.MOVING);
    assertThat(move(usMoveId).move().clusters().getFirst().home()).isEqualTo("us1");

    execute("insert into region values ('ap', 'Ap', 0, 0, 'ap', 0)");
    insertNode(1, new UUID(4, 1), "ap");
    endOperation(1, "COMPLETED", new UUID(4, 1));
    executor.reconcile();
    assertThat(move(usMoveId).move().state()).isEqualTo(Progress.DONE);
  }

  /** The primary was recorded as moved, and a failover returned it before the others had left. */
  @Test
  void evacuatesPrimaryAgainWhenItReturnsToTheRegion() throws SQLException {
    UUID id = startMove(Kind.EVACUATE);
    primary(1, remoteNodeId(1));
    moves.setPaused(id, true, ANN);
    moves.end(id, ANN);
    primary(1, homeNodeId(1));
    moves.retry(id, ANN);
    assertThat(states(id)).startsWith(State.MOVED);

    executor.reconcile();

    assertThat(states(id)).containsExactly(State.MOVING, State.WAITING, State.WAITING);
  }

  @Test
  void pausedMoveEndsWhenAllClustersHaveMoved() throws SQLException {
    UUID id = startMove(Kind.EVACUATE);
    executor.reconcile();
    moves.setPaused(id, true, ANN);
    endOperation(1, "COMPLETED", remoteNodeId(1));
    executor.reconcile();
    assertThat(states(id)).containsExactly(State.MOVED, State.WAITING, State.WAITING);
    assertThat(move(id).move().state()).isEqualTo(Progress.PAUSED);

    primary(2, remoteNodeId(2));
    primary(3, remoteNodeId(3));
    executor.reconcile();

    assertThat(move(id).move().state()).isEqualTo(Progress.DONE);
  }

  /** The primary would arrive after the region was reported as evacuated. */
  @Test
  void refusesEvacuationWhileAClusterIsFailingBack() throws SQLException {
    evacuateAll();
    UUID failbackId = startMove(Kind.RETURN);
    executor.reconcile();

    assertThatThrownBy(() -> startMove(Kind.EVACUATE))
        .isInstanceOf(InventoryConflictException.class)
        .hasMessageContaining("failing back to eu");
    assertThatThrownBy(() -> preview(Kind.EVACUATE)).hasMessageContaining("failing back to eu");

    endOperation(1, "COMPLETED", homeNodeId(1));
    UUID secondEvacuationId = startMove(Kind.EVACUATE);
    assertThat(states(secondEvacuationId))
        .as("the others have not come back yet")
        .containsExactly(State.WAITING, State.MOVED, State.MOVED);
    assertThatThrownBy(() -> moves.retry(failbackId, ANN))
        .hasMessageContaining("eu is already closed by evacuation " + secondEvacuationId);
  }

  /** Its former primary was still unavailable when the other region was evacuated again. */
  @Test
  void failbackToAnOpenRegionContinues() throws SQLException {
    thirdClusterRegion = "ap";
    execute("insert into region values ('ap', 'Ap', 0, 0, 'eu', 0)");
    execute(
        "update node set region_code = 'ap', name = 'ap3' where id = '%s'"
            .formatted(homeNodeId(3)));
    moves.begin(domainRequest(Kind.EVACUATE), ANN, Set.of("ann"), null);
    for (int number = 1; number <= 3; number++) {
      primary(number, remoteNodeId(number));
    }
    unresponsiveNodes.addAll(List.of(homeNodeId(2), homeNodeId(3)));
    UUID failbackId = moves.begin(domainRequest(Kind.RETURN), ANN, Set.of("ann"), null);
    executor.reconcile();
    endOperation(1, "COMPLETED", homeNodeId(1));

    UUID secondEvacuationId = startMove(Kind.EVACUATE);

    assertThat(states(failbackId)).containsExactly(State.MOVED, State.NOT_MOVED, State.WAITING);
    assertThat(states(secondEvacuationId)).containsExactly(State.WAITING, State.MOVED);
    assertThatThrownBy(() -> preview(Kind.RETURN, "ap"))
        .hasMessageContainingAll("ap is being failed back", failbackId.toString());

    moves.setPaused(failbackId, true, ANN);
    moves.end(failbackId, ANN);
    assertThatThrownBy(() -> preview(Kind.RETURN, "ap"))
        .hasMessageContaining("by move %s, but some clusters did not move".formatted(failbackId));
    moves.retry(failbackId, ANN);
    unresponsiveNodes.clear();
    executor.reconcile();
    assertThat(states(failbackId)).containsExactly(State.MOVED, State.NOT_MOVED, State.MOVING);
    endOperation(3, "COMPLETED", homeNodeId(3));
    endOperation(1, "COMPLETED", remoteNodeId(1));
    executor.reconcile();

    assertThatThrownBy(() -> moves.retry(failbackId, ANN))
        .hasMessageContaining("eu is already closed by evacuation " + secondEvacuationId);
    assertThat(states(startMove(Kind.RETURN))).containsExactly(State.WAITING, State.WAITING);
  }

  /** Their old primaries were still being copied. */
  @Test
  void unfinishedFailbackCarriesOverToTheNextFailback() throws SQLException {
    evacuateAll();
    unresponsiveNodes.addAll(List.of(homeNodeId(2), homeNodeId(3)));
    startMove(Kind.RETURN);
    executor.reconcile();
    endOperation(1, "COMPLETED", homeNodeId(1));
    UUID secondEvacuationId = startMove(Kind.EVACUATE);
    executor.reconcile();
    endOperation(1, "COMPLETED", remoteNodeId(1));
    executor.reconcile();
    assertThat(move(secondEvacuationId).move().state()).isEqualTo(Progress.DONE);

    UUID failbackId = startMove(Kind.RETURN);

    assertThat(move(failbackId).move().clusters())
        .extracting(Member::home, Member::state)
        .containsExactly(
            tuple("eu1", State.WAITING), tuple("eu2", State.WAITING), tuple("eu3", State.WAITING));
  }

  @Test
  void previewShowsWhyEvacuationWouldBeRefused() throws SQLException {
    assertThat(preview(Kind.EVACUATE))
        .extracting(ClusterMovePreview::target)
        .contains("us1", "us2", "us3");

    UUID id = startMove(Kind.EVACUATE);

    assertThatThrownBy(() -> preview(Kind.EVACUATE))
        .isInstanceOf(InventoryConflictException.class)
        .hasMessageContaining("eu is already closed by evacuation " + id);
  }

  @Test
  void previewShowsAPatroniRefusal() {
    patroniClusters.add(clusterId(2));

    assertThat(preview(Kind.EVACUATE))
        .extracting(ClusterMovePreview::target, ClusterMovePreview::blockedBy)
        .containsExactly(
            tuple("us1", null),
            tuple(
                null,
                "Patroni manages this cluster, but its API is not responding: no Patroni API is configured"),
            tuple("us3", null));
  }

  @Test
  void previewShowsClustersThatForbidDrills() {
    RegionMoveService.Request drillRequest =
        new RegionMoveService.Request(Kind.EVACUATE, "eu", false, "to see", true);

    assertThat(moves.preview(drillRequest))
        .extracting(ClusterMovePreview::blockedBy)
        .containsOnly("the policy does not allow drills");
  }

  /** The region to which all had been moved is lost: the way out is the one that was emptied. */
  @Test
  void previewShowsAFailoverIntoTheReopenedRegion() throws SQLException {
    evacuateAll();
    unresponsiveNodes.add(remoteNodeId(1));

    assertThat(preview(Kind.RETURN))
        .extracting(
            ClusterMovePreview::cluster,
            ClusterMovePreview::target,
            ClusterMovePreview::blockedBy,
            ClusterMovePreview::lost)
        .containsExactly(
            tuple("c1", "eu1", null, true),
            tuple("c2", "eu2", null, false),
            tuple("c3", "eu3", null, false));
  }

  /** Of eu and ap. */
  private static RegionMoveService.Request domainRequest(Kind kind) {
    return new RegionMoveService.Request(kind, "eu", true, "new racks");
  }
}
