package org.failoverdashboard.failover.internal.moves;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import org.failoverdashboard.common.errors.InvalidInputException;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.core.plan.PauseLimit;
import org.failoverdashboard.core.supervise.operations.PendingOperation;
import org.failoverdashboard.failover.api.Operation;
import org.failoverdashboard.failover.api.OperationService;
import org.failoverdashboard.failover.api.RegionMove;
import org.failoverdashboard.failover.api.RegionMoveService;
import org.failoverdashboard.failover.internal.Batchers;
import org.failoverdashboard.failover.internal.repository.LeaseGuardedStatements;
import org.failoverdashboard.failover.internal.repository.PendingOperationStore;
import org.failoverdashboard.monitoring.api.links.Degradation;
import org.failoverdashboard.monitoring.api.links.FaultLocation;
import org.failoverdashboard.monitoring.api.links.NetworkFault;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Records degradations and submits their switchovers in a real control database. */
@Tag("regions")
class AutomaticEvacuationIT extends DegradedLinks {
  private static final FaultLocation REGION = FaultLocation.region("eu");

  @BeforeEach
  void reset() {
    destinationHealthy = true;
    evacuateAfter = Duration.ofMinutes(1);
    startLeader(executor.policy());
  }

  @Test
  void newLeaderContinuesTheIncidentAndEndsIt() throws SQLException {
    measure(REGION, true, 4);
    assertThat(events).isEmpty();
    pass(6);
    startLeader(executor.policy());
    faults = List.of();
    pass(30);
    measure(REGION, true, 20);
    assertThat(events).extracting(DomainEvent::type).containsExactly("incident.suspected");

    faults = List.of();
    pass(30);
    assertThat(events)
        .hasSize(2)
        .extracting(DomainEvent::incident)
        .containsOnly(events.getFirst().id());
    assertThat(monitor.current()).isEmpty();
  }

  @Test
  void submitsEachSwitchoverOnceAfterTheDelay() throws SQLException {
    patroniClusters.add(clusterId(3));
    measure(REGION, true, 60);
    assertThat(submitted()).isEmpty();
    pass(20);
    startLeader(executor.policy());
    pass(20);
    assertThat(submitted()).hasSize(1);
    completeSwitchovers();

    assertThat(onlyMove().state()).isEqualTo(RegionMove.Progress.DONE);
    assertThat(onlyMove().closed()).isFalse();
    assertThat(submitted()).extracting(Operation::target).containsExactlyInAnyOrder("us1", "us2");
    assertThat(submitted()).allMatch(it -> it.kind() == Operation.Kind.SWITCHOVER);
    assertThat(store.closedRegions()).isEmpty();
  }

  @Test
  void movesNothingUnlessEveryConditionHolds() throws SQLException {
    measure(FaultLocation.link("eu", "us"), true, 90);
    evacuateAfter = Duration.ZERO;
    measure(REGION, true, 90);
    evacuateAfter = Duration.ofSeconds(1);
    measure(REGION, false, 10);
    destinationHealthy = false;
    measure(REGION, true, 20);

    assertThat(submitted()).isEmpty();
    assertThat(action()).contains("no healthy standby");

    destinationHealthy = true;
    pass(14);
    assertThat(action()).endsWith("is running.");
  }

  @Test
  void doesNotMoveAPrimaryAgain() throws SQLException {
    startEvacuation();
    completeSwitchovers();
    measure(FaultLocation.region("us"), true, 90);

    assertThat(submitted()).hasSize(3);
    assertThat(action()).contains("already moved");
  }

  @Test
  void stopsAfterThreeRollbacks() throws SQLException {
    startEvacuation();
    failSwitchovers(true);
    assertThat(submitted()).hasSize(3 * 3);
    assertThat(action()).contains("rolled back");
    assertThat(onlyMove().state()).isEqualTo(RegionMove.Progress.LEFT_BEHIND);

    moves.retry(onlyMove().id(), ANN);
    completeSwitchovers();
    assertThat(onlyMove().state()).isEqualTo(RegionMove.Progress.DONE);
  }

  @Test
  void failedPreparationsDoNotCountAsRollbacks() throws SQLException {
    startEvacuation();
    failSwitchovers(false);

    assertThat(submitted()).hasSizeGreaterThan(3 * 3);
    assertThat(onlyMove().state()).isEqualTo(RegionMove.Progress.MOVING);
  }

  @Test
  void waitsBeforeItRetries() throws SQLException {
    startEvacuation();
    for (int number = 1; number <= 3; number++) {
      endOperation(number, "REFUSED", homeNodeId(number));
      pass(12);
    }

    assertThat(submitted()).hasSize(3);
    assertThat(action()).contains("will be retried");
  }

  @Test
  void userCanPauseResumeAndEndTheMove() throws SQLException {
    startEvacuation();
    moves.setPaused(onlyMove().id(), true, ANN);
    completeSwitchovers();
    assertThat(submitted()).hasSize(1);
    assertThat(action()).contains("paused");

    moves.setPaused(onlyMove().id(), false, ANN);
    pass(2);
    moves.setPaused(onlyMove().id(), true, ANN);
    completeSwitchovers();
    moves.end(onlyMove().id(), ANN);
    pass(20);
    assertThat(submitted()).hasSize(2);
    assertThat(onlyMove().state()).isEqualTo(RegionMove.Progress.LEFT_BEHIND);
  }

  @Test
  void moveWaitsWhileTheFaultIsNotSeenAndEndsWithIt() throws SQLException {
    startEvacuation();
    measure(REGION, false, 6);
    completeSwitchovers();
    assertThat(onlyMove().clusters().getLast().said()).contains("latest measurements");

    faults = List.of();
    pass(60);
    assertThat(submitted()).hasSize(1);
    assertThat(onlyMove().state()).isEqualTo(RegionMove.Progress.LEFT_BEHIND);
    assertThatThrownBy(() -> moves.retry(onlyMove().id(), ANN))
        .hasMessageContaining("degradation has ended");
  }

  @Test
  void clusterThatBecomesEligibleLaterJoinsTheSameMove() throws SQLException {
    patroniClusters.add(clusterId(3));
    startEvacuation();
    completeSwitchovers();
    patroniClusters.clear();
    completeSwitchovers();

    assertThat(onlyMove().clusters())
        .hasSize(3)
        .allMatch(it -> it.state() == RegionMove.State.MOVED);
  }

  @Test
  void manualEvacuationReplacesTheMove() throws SQLException {
    destinationHealthy = false;
    startEvacuation();
    UUID automatic = onlyMove().id();
    startMove(RegionMove.Kind.EVACUATE);
    pass(4);

    assertThat(move(automatic).move().endedAt()).isNotNull();
    assertThat(submitted()).singleElement().matches(it -> it.target() == null);
  }

  @Test
  void earlierReleaseCannotAddClustersToTheMove() throws SQLException {
    patroniClusters.add(clusterId(3));
    startEvacuation();
    execute(
        "insert into region_move_cluster (move_id, cluster_id, turn, home) values ('%s', '%s', 3, '%s')"
            .formatted(onlyMove().id(), clusterId(3).value(), homeNodeId(3)));

    assertThat(onlyMove().clusters()).hasSize(2);
  }

  @Test
  void switchoverReceivesThePauseLimit() throws Exception {
    startEvacuation();

    assertThat(
            new PendingOperationStore(
                    new LeaseGuardedStatements(database, Batchers.on(database), "here"))
                .waiting())
        .extracting(PendingOperation::pauseLimit)
        .containsExactly(PauseLimit.of(Duration.ofSeconds(30)));
  }

  @Test
  void reportsWhyARequestWasRejected() throws SQLException {
    operations.submit(
        new OperationService.Request("c1", Operation.Kind.SWITCHOVER, null, List.of(), "manual"),
        ANN,
        Set.of(),
        null);
    measure(REGION, true, 90);

    assertThat(action())
        .contains("of c1 is pending or running")
        .doesNotContain("no healthy standby");
  }

  @Test
  void manualEvacuationPassesItsOverrideToTheSwitchovers() {
    lags.put(remoteNodeId(1), 64L << 20);
    var request =
        new RegionMoveService.Request(
            RegionMove.Kind.EVACUATE, "eu", false, "slow", false, List.of("long-pause"), null);
    assertThat(preview(RegionMove.Kind.EVACUATE).getFirst().target()).isNull();
    assertThat(moves.preview(request).getFirst().target()).isEqualTo("us1");

    moves.begin(request, ANN, Set.of(), null);
    executor.reconcile();
    assertThat(submitted().getFirst().overrides()).containsExactly("long-pause");
    assertThatThrownBy(() ->
            moves.preview(
                new RegionMoveService.Request(
                    RegionMove.Kind.EVACUATE, "us", false, "slow", false, List.of("all"), null)))
        .isInstanceOf(InvalidInputException.class);
  }

  private void startEvacuation() throws SQLException {
    evacuateAfter = Duration.ofSeconds(1);
    measure(REGION, true, 20);
  }

  private RegionMove onlyMove() {
    assertThat(moves.moves()).hasSize(1);
    return moves.moves().getFirst();
  }

  private List<Operation> pending() {
    return submitted().stream().filter(it -> it.state() == Operation.State.WAITING).toList();
  }

  private void completeSwitchovers() throws SQLException {
    for (int round = 0; round < 4; round++) {
      for (Operation operation : pending()) {
        int number = Integer.parseInt(operation.cluster().substring(1));
        startFailover(operation.id(), number, remoteNodeId(number));
        completeFailover(operation.id());
        primary(number, remoteNodeId(number));
      }
      pass(4);
    }
  }

  /** Fails more switchovers than the three clusters may roll back. */
  private void failSwitchovers(boolean writesStopped) throws SQLException {
    for (int round = 0; round < 13; round++) {
      for (Operation operation : pending()) {
        int number = Integer.parseInt(operation.cluster().substring(1));
        startFailover(operation.id(), number, remoteNodeId(number));
        execute(
            "insert into failover_step values ('%s', '%s', '%s', 'here', 1)"
                .formatted(
                    operation.id(), writesStopped ? "QUIESCE" : "RESTORE", homeNodeId(number)));
        execute(
            "update failover set state = 'ABANDONED', term = %d, ended_at = now() - interval '1 h' where id = '%s'"
                .formatted(round + 3, operation.id()));
      }
      pass(4);
    }
  }

  private void measure(FaultLocation location, boolean ongoing, int seconds) throws SQLException {
    faults =
        List.of(
            new NetworkFault(
                new Degradation(location, "Slow.", "Slow commits.", "Evacuate.", true),
                List.of("c1", "c2", "c3"),
                true,
                ongoing));
    pass(seconds);
  }

  private void pass(int seconds) throws SQLException {
    for (int second = 0; second < seconds; second += 2) {
      time.elapsed = time.elapsed.plusSeconds(2);
      execute("update degradation set detected_at = detected_at - interval '2 s'");
      monitor.reconcile();
      executor.reconcile();
    }
  }

  private List<Operation> submitted() {
    return operations.page(null, 100);
  }

  private String action() {
    return monitor.current().getFirst().degradation().action();
  }
}
