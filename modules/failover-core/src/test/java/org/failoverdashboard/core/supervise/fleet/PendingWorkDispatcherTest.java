package org.failoverdashboard.core.supervise.fleet;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.failoverdashboard.core.TestCluster;
import org.failoverdashboard.core.api.DecisionContext;
import org.failoverdashboard.core.plan.FailoverClaim;
import org.failoverdashboard.core.plan.FailoverLogException;
import org.failoverdashboard.core.supervise.SupervisorFixture;
import org.failoverdashboard.core.supervise.incidents.RecordedIncident;
import org.failoverdashboard.core.supervise.operations.PendingOperation;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PendingWorkDispatcherTest {
  private final SupervisorFixture fixture = new SupervisorFixture(TestCluster.healthy());
  private final SnapshotFactory snapshotFactory = fixture.snapshotFactory();
  private final PendingWorkDispatcher workDispatcher =
      new PendingWorkDispatcher(fixture.repository, fixture.repository, snapshotFactory);
  private final ClusterId cluster = fixture.testCluster.cluster().id();
  private final List<Object> dispatched = new ArrayList<>();

  @Test
  void leaderReceivesUnfinishedWork() throws FailoverLogException {
    FailoverClaim claim = fixture.claim();
    RecordedIncident incident = new RecordedIncident(new UUID(0, 9), cluster, "alpha");
    fixture.repository.runningClaims.add(claim);
    fixture.repository.openIncident(incident);

    readPendingWork();

    assertThat(dispatched).containsExactly(claim, incident);
  }

  @Test
  void nonLeaderReceivesNoPendingWork() throws FailoverLogException {
    fixture.repository.ownToken = 2;
    fixture.repository.runningClaims.add(fixture.claim());
    fixture.repository.pendingOperations.add(operation());

    readPendingWork();
    workDispatcher.dispatchOperations((clusterId, operation) -> dispatched.add(operation));

    assertThat(dispatched).isEmpty();
  }

  @Test
  void leaderReceivesPendingOperations() throws FailoverLogException {
    fixture.repository.pendingOperations.add(operation());

    workDispatcher.dispatchOperations((clusterId, operation) -> {
      assertThat(clusterId).isEqualTo(cluster);
      dispatched.add(operation);
    });

    assertThat(dispatched).containsExactly(operation());
  }

  @Test
  void everyInstanceReadsTheLastFailoverTime() throws FailoverLogException {
    fixture.repository.ownToken = 2;
    fixture.repository.sinceLastFailover.put(cluster, Duration.ofSeconds(20));

    readPendingWork();

    assertThat(decisionContext().sinceLastFailover()).isEqualTo(Duration.ofSeconds(20));
  }

  /** It had been begun here, and is recorded as running no more. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void forgetsFailoversEndedByAnotherInstance(boolean leading) throws FailoverLogException {
    fixture.repository.ownToken = leading ? 1 : 2;
    snapshotFactory.failoverBegan(cluster);
    fixture.repository.runningClaims.add(fixture.claim());
    readPendingWork();
    assertThat(decisionContext().failoverRunning()).isTrue();

    fixture.repository.runningClaims.clear();
    readPendingWork();
    assertThat(decisionContext().failoverRunning()).isFalse();
  }

  /** A command could begin to work on one of its standbys otherwise. */
  @Test
  void keepsFailoverClaimedWhileReadingPendingWork() throws FailoverLogException {
    fixture.repository.afterRead = () -> snapshotFactory.failoverBegan(cluster);

    readPendingWork();

    assertThat(decisionContext().failoverRunning()).isTrue();
  }

  @Test
  void skipsFailoverQueryWithoutLocalFailovers() {
    fixture.repository.ownToken = 2;
    fixture.repository.failingCalls.add("failing over");

    assertThatNoException().isThrownBy(this::readPendingWork);
  }

  /** The instance that promotes a node needs this instance's vote on whether that node is dead. */
  @Test
  void nonLeaderVotesOnTheNodeBeingPromoted() throws FailoverLogException {
    fixture.testCluster =
        TestCluster.deadPrimary()
            .observersRequired(2)
            .refuses("beta")
            .receivesNothing("gamma", 1000);
    fixture.repository.ownToken = 2;
    fixture.repository.promotingNodes.put(cluster, fixture.testCluster.node("beta").id());
    readPendingWork();

    snapshotFactory.voteOnPromotion(fixture.observed());
    assertThat(fixture.repository.log).containsExactly("vote PRIMARY_DEAD");

    fixture.repository.ownToken = 1;
    readPendingWork();
    snapshotFactory.voteOnPromotion(fixture.observed());
    assertThat(fixture.repository.log).as("once it leads itself").hasSize(1);
  }

  @Test
  void readsOtherInstancesSuspicionsOnEveryPoll() throws FailoverLogException {
    fixture.repository.suspectedClusters.add(cluster);

    readPendingWork();

    assertThat(snapshotFactory.votes(fixture.observed())).isNotEmpty();
    assertThat(fixture.repository.log).containsExactly("vote " + Diagnosis.Kind.HEALTHY);
  }

  private DecisionContext decisionContext() {
    return snapshotFactory.localSnapshot(fixture.observed()).circumstances();
  }

  private void readPendingWork() throws FailoverLogException {
    workDispatcher.read(
        new PendingWorkDispatcher.WorkReceiver() {
          @Override
          public void resume(ClusterId clusterId, FailoverClaim claim) {
            assertThat(clusterId).isEqualTo(cluster);
            dispatched.add(claim);
          }

          @Override
          public void takeOverIncident(ClusterId clusterId, RecordedIncident incident) {
            assertThat(clusterId).isEqualTo(cluster);
            dispatched.add(incident);
          }
        });
  }

  private PendingOperation operation() {
    return fixture.operation(PendingOperation.Kind.SWITCHOVER, "beta", "because");
  }
}
