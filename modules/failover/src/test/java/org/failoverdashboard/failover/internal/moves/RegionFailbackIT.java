package org.failoverdashboard.failover.internal.moves;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.failoverdashboard.failover.api.Operation;
import org.failoverdashboard.failover.api.RegionMove;
import org.failoverdashboard.failover.api.RegionMove.Kind;
import org.failoverdashboard.failover.api.RegionMove.Member;
import org.failoverdashboard.failover.api.RegionMove.Progress;
import org.failoverdashboard.failover.api.RegionMove.State;
import org.failoverdashboard.failover.api.RegionMoveService;
import org.failoverdashboard.failover.api.RegionMoveService.ClusterMovePreview;
import org.failoverdashboard.failover.internal.moves.RegionMoveStore.Row;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests failback to an evacuated region. */
@Tag("regions")
final class RegionFailbackIT extends MovedClusters {
  @Test
  void failsBackOnceTheFormerPrimaryHasCaughtUp() throws SQLException {
    evacuateAll();
    unresponsiveNodes.addAll(List.of(homeNodeId(2), homeNodeId(3)));
    lags.put(homeNodeId(1), 17L << 20);
    UUID id = startMove(Kind.RETURN);

    executor.reconcile();
    assertThat(states(id)).containsOnly(State.WAITING);

    lags.clear();
    executor.reconcile();
    assertThat(states(id)).containsExactly(State.MOVING, State.WAITING, State.WAITING);
  }

  @Test
  void unavailableServerDoesNotBlockRetriesOfOtherClusters() throws SQLException {
    evacuateAll();
    unresponsiveNodes.addAll(List.of(homeNodeId(2), homeNodeId(3)));
    UUID id = startMove(Kind.RETURN);
    executor.reconcile();
    endOperation(1, "REFUSED", remoteNodeId(1));
    assertThat(states(id)).containsExactly(State.NOT_MOVED, State.WAITING, State.WAITING);

    executor.reconcile();
    executor.reconcile();

    assertThat(states(id)).containsExactly(State.MOVING, State.WAITING, State.WAITING);
  }

  /** A cluster whose home node stays unavailable keeps the move open indefinitely. */
  @Test
  void ignoresAClusterThatLeavesAgainAfterFailback() throws SQLException {
    evacuateAll();
    unresponsiveNodes.add(homeNodeId(3));
    UUID id = startMove(Kind.RETURN);
    executor.reconcile();
    endOperation(1, "COMPLETED", homeNodeId(1));
    executor.reconcile();

    primary(1, remoteNodeId(1));
    executor.reconcile();
    executor.reconcile();

    assertThat(states(id)).containsExactly(State.MOVED, State.MOVING, State.WAITING);
    assertThat(move(id).rows()).extracting(Row::attempt).containsOnly(1);
  }

  /**
   * The region it had been moved to is lost, and the rules take another standby than the old one.
   */
  @Test
  void skipsAClusterAlreadyInItsRegion() throws SQLException {
    UUID second = new UUID(4, 1);
    addLocalStandby(second);
    evacuateAll();
    UUID id = startMove(Kind.RETURN);

    insertFailover(1, 2, remoteNodeId(1), second);
    executor.reconcile();

    assertThat(states(id)).containsExactly(State.MOVED, State.MOVING, State.WAITING);
    assertThat(move(id).move().clusters().getFirst().operation()).isNull();
    insertFailover(1, 3, second, homeNodeId(1));
    assertThat(move(id).move().clusters().getFirst().incident()).isEqualTo(new UUID(2, 1));
  }

  /** Its clients stand in the region that it left, not in the other one. */
  @Test
  void clusterInAnotherRegionOfItsDomainIsNotFailedBack() throws SQLException {
    execute("insert into region values ('ap', 'Ap', 0, 0, 'eu', 0)");
    UUID other = new UUID(4, 1);
    insertNode(1, other, "ap");
    UUID id =
        moves.begin(
            new RegionMoveService.Request(Kind.EVACUATE, "eu", true, "new racks"),
            ANN,
            Set.of("ann"),
            null);
    primary(1, other);
    primary(2, remoteNodeId(2));
    moves.setPaused(id, true, ANN);
    moves.end(id, ANN);

    UUID failbackId =
        moves.begin(
            new RegionMoveService.Request(Kind.RETURN, "eu", true, "all is well"),
            ANN,
            Set.of("ann"),
            null);

    assertThat(move(failbackId).move().clusters())
        .extracting(Member::cluster, Member::state)
        .containsExactly(tuple("c1", State.WAITING), tuple("c2", State.WAITING));
  }

  /** The report shows the failback itself, regardless of later failovers. */
  @Test
  void reportExcludesIncidentsAfterTheFailback() throws SQLException {
    evacuateAll();
    unresponsiveNodes.add(homeNodeId(3));
    UUID id = startMove(Kind.RETURN);
    insertFailover(1, 2, remoteNodeId(1), homeNodeId(1));
    insertFailover(1, 3, homeNodeId(1), remoteNodeId(1));
    insertFailover(1, 4, remoteNodeId(1), homeNodeId(1));

    Member member = move(id).move().clusters().getFirst();

    assertThat(member.state()).isEqualTo(State.MOVED);
    assertThat(member.incident()).isEqualTo(new UUID(2, 1));
    assertThat(member.incidents()).containsExactly(new UUID(2, 1));
  }

  @Test
  void explainsThatAClusterIsPaused() throws SQLException {
    evacuateAll();
    UUID id = startMove(Kind.RETURN);
    primary(1, homeNodeId(1));
    execute("update cluster set paused = true");

    assertThat(move(id).move().clusters())
        .extracting(Member::said)
        .containsExactly(
            null, "the cluster is paused: resume it", "the cluster is paused: resume it");
  }

  @Test
  void pausedMoveCanEndDespiteAnUnavailableServer() throws SQLException {
    evacuateAll();
    unresponsiveNodes.add(homeNodeId(3));
    UUID id = startMove(Kind.RETURN);
    executor.reconcile();
    assertThatThrownBy(() -> moves.end(id, ANN)).hasMessageContaining("is running. Pause it first");
    moves.setPaused(id, true, ANN);
    assertThatThrownBy(() -> moves.end(id, ANN)).hasMessageContaining("is switching over");
    endOperation(1, "COMPLETED", homeNodeId(1));
    primary(2, homeNodeId(2));

    moves.end(id, ANN);

    assertThat(move(id).move().state()).isEqualTo(Progress.LEFT_BEHIND);
    assertThat(states(id)).containsExactly(State.MOVED, State.MOVED, State.NOT_MOVED);
    assertThat(move(id).move().clusters().getLast().said()).contains("ended before its turn");
    assertThatThrownBy(() -> moves.end(id, ANN)).hasMessageContaining("has ended");

    moves.retry(id, ANN);
    executor.reconcile();
    assertThat(states(id)).containsExactly(State.MOVED, State.MOVED, State.WAITING);
    unresponsiveNodes.clear();
    executor.reconcile();
    assertThat(states(id)).containsExactly(State.MOVED, State.MOVED, State.MOVING);
  }

  /** It left eu for ap, where it still stands. */
  @Test
  void pendingFailbackSurvivesAnotherEvacuation() throws SQLException {
    addThirdNode();
    evacuateFirstCluster("eu", THIRD_NODE_ID);
    evacuateFirstCluster("ap", THIRD_NODE_ID);
    unresponsiveNodes.add(homeNodeId(1));
    RegionMoveService.Request domainFailback =
        new RegionMoveService.Request(Kind.RETURN, "eu", true, "all is well");
    UUID failbackId = moves.begin(domainFailback, ANN, Set.of("ann"), null);

    evacuateFirstCluster("ap", remoteNodeId(1));
    moves.begin(request(Kind.RETURN, "ap"), ANN, Set.of("ann"), null);
    unresponsiveNodes.clear();
    executor.reconcile();

    assertThat(move(failbackId).move().clusters())
        .extracting(Member::home, Member::state)
        .containsExactly(tuple("eu1", State.MOVING));
  }

  @Test
  void evacuatesAndFailsBackAFailureDomain() throws SQLException {
    thirdClusterRegion = "ap";
    execute("insert into region values ('ap', 'Ap', 0, 0, 'eu', 0)");
    execute("update node set region_code = 'ap' where id = '%s'".formatted(homeNodeId(3)));
    RegionMoveService.Request domainFailback =
        new RegionMoveService.Request(Kind.EVACUATE, "eu", true, "new racks");
    assertThat(preview(Kind.EVACUATE))
        .extracting(ClusterMovePreview::cluster)
        .containsExactly("c1", "c2");
    assertThat(moves.preview(domainFailback))
        .extracting(ClusterMovePreview::target)
        .containsExactly("us1", "us2", "us3");

    UUID id = moves.begin(domainFailback, ANN, Set.of("ann"), null);
    assertThat(store.closedRegions()).containsExactlyInAnyOrder("eu", "ap");
    for (int number = 1; number <= 3; number++) {
      executor.reconcile();
      endOperation(number, "COMPLETED", remoteNodeId(number));
    }
    executor.reconcile();
    assertThat(move(id).move().state()).isEqualTo(Progress.DONE);

    assertThatThrownBy(() -> startMove(Kind.RETURN))
        .hasMessageContaining("evacuated together with ap");
    UUID failbackId =
        moves.begin(
            new RegionMoveService.Request(Kind.RETURN, "ap", true, "all is well"),
            ANN,
            Set.of("ann"),
            null);
    assertThat(store.closedRegions()).isEmpty();
    assertThat(move(failbackId).move().clusters())
        .extracting(Member::home)
        .containsExactly("eu1", "eu2", "eu3");
  }

  /** On its way the first cluster stood in ap. */
  @Test
  void failsBackADomainEvacuatedRegionByRegion() throws SQLException {
    addThirdNode();
    evacuateFirstCluster("eu", THIRD_NODE_ID);
    evacuateFirstCluster("ap", remoteNodeId(1));
    RegionMoveService.Request domainFailback =
        new RegionMoveService.Request(Kind.RETURN, "eu", true, "all is well");

    assertThat(moves.preview(domainFailback))
        .extracting(ClusterMovePreview::target)
        .containsExactly("eu1");
    UUID failbackId = moves.begin(domainFailback, ANN, Set.of("ann"), null);

    assertThat(move(failbackId).move().clusters()).extracting(Member::home).containsExactly("eu1");
    assertThat(store.closedRegions()).isEmpty();
  }

  /**
   * One completes its way out, one is undone, and the rules replace the lost primary of a third.
   */
  @Test
  void failbackIncludesClusterThatLeavesTheRegionMeanwhile() throws SQLException {
    UUID evacuationId = startMove(Kind.EVACUATE);
    for (int number = 1; number <= 2; number++) {
      executor.reconcile();
      startFailover(operationId(evacuationId, number), number, remoteNodeId(number));
      execute("update failover set started_at = started_at - interval '31 s'");
    }
    UUID failoverId = new UUID(6, 3);
    startFailover(failoverId, 3, null);

    UUID failbackId = startMove(Kind.RETURN);
    executor.reconcile();
    assertThat(states(failbackId)).containsExactly(State.WAITING, State.WAITING, State.WAITING);

    completeFailover(operationId(evacuationId, 1));
    endOperation(1, "COMPLETED", remoteNodeId(1));
    execute("update failover set state = 'ABANDONED', ended_at = now() where state = 'RUNNING'");
    endOperation(2, "ABANDONED", homeNodeId(2));
    execute("update failover set state = 'COMPLETED' where id = '%s'".formatted(failoverId));
    primary(3, remoteNodeId(3));
    executor.reconcile();
    assertThat(states(failbackId)).containsExactly(State.MOVING, State.MOVED, State.WAITING);
  }

  /** Patroni takes its time, and there is no failover of it. */
  @Test
  void failbackIncludesClusterThatPatroniMovesMeanwhile() throws SQLException {
    UUID evacuationId = startMove(Kind.EVACUATE);
    executor.reconcile();
    execute("update operation set handed_over_at = clock_timestamp() - interval '31 s'");

    UUID failbackId = startMove(Kind.RETURN);
    executor.reconcile();
    assertThat(states(failbackId)).containsExactly(State.WAITING);

    endOperation(1, "COMPLETED", remoteNodeId(1));
    executor.reconcile();
    assertThat(states(failbackId)).containsExactly(State.MOVING);
  }

  /** Its servers stand in a region with another code by now. */
  @Test
  void failsBackADeletedRegion() throws SQLException {
    evacuateAll();
    execute("insert into region values ('eu-new', 'Eu', 0, 0, 'eu', 0)");
    execute("update node set region_code = 'eu-new' where region_code = 'eu'");
    execute("delete from region where code = 'eu'");
    deletedRegion = "eu";
    assertThatThrownBy(() -> moves.begin(request(Kind.RETURN, "uk"), ANN, Set.of("ann"), null))
        .hasMessage("There is no region uk.");
    assertThat(preview(Kind.RETURN))
        .extracting(ClusterMovePreview::target)
        .containsExactly("eu1", "eu2", "eu3");

    UUID failbackId = startMove(Kind.RETURN);

    assertThat(store.closedRegions()).isEmpty();
    executor.reconcile();
    endOperation(1, "COMPLETED", homeNodeId(1));
    executor.reconcile();
    assertThat(states(failbackId)).containsExactly(State.MOVED, State.MOVING, State.WAITING);
    assertThatThrownBy(() -> startMove(Kind.RETURN)).hasMessage("There is no region eu.");
  }

  /** Rolling maintenance: eu is brought home, and us emptied before the servers in eu caught up. */
  @Test
  void doesNotMoveClusterThatAlreadyReturnedToItsRegion() throws SQLException {
    evacuateAll();
    lags.putAll(
        Map.of(homeNodeId(1), 17L << 20, homeNodeId(2), 17L << 20, homeNodeId(3), 17L << 20));
    UUID euFailbackId = startMove(Kind.RETURN);
    executor.reconcile();
    moves.begin(request(Kind.EVACUATE, "us"), ANN, Set.of("ann"), null);
    lags.clear();
    executor.reconcile();
    endOperation(1, "COMPLETED", homeNodeId(1));
    endOperation(2, "COMPLETED", homeNodeId(2));
    assertThat(states(euFailbackId)).containsExactly(State.MOVED, State.MOVED, State.WAITING);

    UUID failbackId = moves.begin(request(Kind.RETURN, "us"), ANN, Set.of("ann"), null);

    assertThat(states(failbackId)).as("the third goes to eu yet").isEmpty();
    executor.reconcile();
    assertThat(states(euFailbackId)).containsExactly(State.MOVED, State.MOVED, State.MOVING);
  }

  /**
   * It left eu for us, and that for ap; then us is brought home first, though its server is off.
   */
  @Test
  void onlyTheLatestFailbackMovesACluster() throws SQLException {
    addThirdNode();
    evacuateFirstCluster("eu", remoteNodeId(1));
    evacuateFirstCluster("us", THIRD_NODE_ID);
    unresponsiveNodes.add(remoteNodeId(1));
    UUID olderFailbackId = moves.begin(request(Kind.RETURN, "us"), ANN, Set.of("ann"), null);
    executor.reconcile();
    assertThat(states(olderFailbackId)).containsExactly(State.WAITING);

    UUID latestFailbackId = startMove(Kind.RETURN);
    executor.reconcile();
    endOperation(1, "COMPLETED", homeNodeId(1));
    unresponsiveNodes.clear();
    executor.reconcile();
    executor.reconcile();

    assertThat(states(latestFailbackId)).containsExactly(State.MOVED);
    assertThat(states(olderFailbackId)).isEmpty();
    assertThat(move(olderFailbackId).move().state()).isEqualTo(Progress.DONE);
  }

  /** The leader instance crashed between the evacuation and the failback. */
  @Test
  void leaderFailsBackOnceAfterADrill() throws SQLException {
    drillClusters.add(clusterId(1));
    RegionMoveService.Request drillRequest =
        new RegionMoveService.Request(Kind.EVACUATE, "eu", false, "x".repeat(2000), true);
    UUID evacuationId = moves.begin(drillRequest, ANN, Set.of("ann"), null);
    executor.reconcile();
    assertThat(operationKind(evacuationId, 1)).isEqualTo(Operation.Kind.DRILL);
    endOperation(1, "COMPLETED", remoteNodeId(1));
    primary(2, remoteNodeId(2));
    moves.setPaused(evacuationId, true, ANN);
    moves.end(evacuationId, ANN);

    createServices();
    executor.reconcile();
    executor.reconcile();
    executor.reconcile();

    RegionMove failback = moves.moves().getFirst();
    assertThat(moves.moves())
        .extracting(RegionMove::id)
        .containsExactly(failback.id(), evacuationId);
    assertThat(failback.kind()).isEqualTo(Kind.RETURN);
    assertThat(failback.drill()).isTrue();
    assertThat(failback.requestedBy()).isEqualTo(ANN);
    assertThat(failback.reason()).startsWith("back after the drill: xx").hasSize(2000);
    assertThat(states(failback.id())).containsExactly(State.MOVING, State.WAITING);
    assertThat(operationKind(failback.id(), 1)).isEqualTo(Operation.Kind.DRILL);
    assertThat(store.closedRegions()).isEmpty();
  }

  /** Their old primaries were still being copied when the region was emptied to practise it. */
  @Test
  void drillFailbackIncludesClustersThatForbidDrills() throws SQLException {
    drillClusters.add(clusterId(2));
    patroniClusters.add(clusterId(2));
    evacuateAll();
    startMove(Kind.RETURN);
    RegionMoveService.Request drillRequest =
        new RegionMoveService.Request(Kind.EVACUATE, "eu", false, "to see", true);
    moves.begin(drillRequest, ANN, Set.of("ann"), null);
    executor.reconcile();
    executor.reconcile();

    UUID failbackId = moves.moves().getFirst().id();
    assertThat(states(failbackId)).containsExactly(State.MOVING, State.WAITING, State.WAITING);
    assertThat(operationKind(failbackId, 1)).isEqualTo(Operation.Kind.SWITCHOVER);

    endOperation(1, "COMPLETED", homeNodeId(1));
    executor.reconcile();
    assertThat(operationKind(failbackId, 2))
        .as("Patroni knows no drills")
        .isEqualTo(Operation.Kind.SWITCHOVER);
  }

  /** The region is emptied of the first cluster alone. */
  private void evacuateFirstCluster(String region, UUID newPrimary) throws SQLException {
    UUID id = moves.begin(request(Kind.EVACUATE, region), ANN, Set.of("ann"), null);
    primary(1, newPrimary);
    moves.setPaused(id, true, ANN);
    moves.end(id, ANN);
  }

  /**
   * The rules replace a primary that was lost.
   *
   * @param term also names its incident
   */
  private void insertFailover(int number, int term, UUID oldPrimary, UUID newPrimary)
      throws SQLException {
    execute(
        "insert into failover (id, incident_id, cluster_id, term, state, rule, reason, old_primary,"
            + " old_position, old_timeline, synchronous_standby_names, new_primary, ended_at) values"
            + " ('%1$s', '%1$s', '%2$s', %3$d, 'COMPLETED', 'a-rule', 'because', '%4$s', '0/0', 1,"
                .formatted(new UUID(term, number), clusterId(number).value(), term, oldPrimary)
            + " '', '%s', clock_timestamp())".formatted(newPrimary));
    primary(number, newPrimary);
  }
}
