package org.failoverdashboard.core.supervise.fleet;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.core.TestCluster;
import org.failoverdashboard.core.api.DecisionContext;
import org.failoverdashboard.core.plan.FailoverClaim;
import org.failoverdashboard.core.plan.FailoverLogException;
import org.failoverdashboard.core.supervise.SupervisorFixture;
import org.failoverdashboard.core.supervise.incidents.RecordedIncident;
import org.failoverdashboard.core.supervise.orders.PendingOperation;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PendingWorkDispatcherTest {
  private final SupervisorFixture room = new SupervisorFixture(TestCluster.healthy());
  private final SnapshotFactory snapshotFactory = room.situation();
  private final PendingWorkDispatcher workDispatcher =
      new PendingWorkDispatcher(room.records, room.records, snapshotFactory);
  private final ClusterId cluster = room.seen.cluster().id();
  private final List<Object> handedOut = new ArrayList<>();

  @Test
  void leaderReceivesUnfinishedWork() throws FailoverLogException {
    FailoverClaim claim = room.claim();
    RecordedIncident incident = new RecordedIncident(new UUID(0, 9), cluster, "alpha");
    room.records.running.add(claim);
    room.records.openIncident(incident);

    read();

    assertThat(handedOut).containsExactly(claim, incident);
  }

  @Test
  void nonLeaderReceivesNothing() throws FailoverLogException {
    room.records.own = 2;
    room.records.running.add(room.claim());
    room.records.ordered.add(order());

    read();
    workDispatcher.dispatchOperations((of, ordered) -> handedOut.add(ordered));

    assertThat(handedOut).isEmpty();
  }

  @Test
  void leaderReceivesPendingOperations() throws FailoverLogException {
    room.records.ordered.add(order());

    workDispatcher.dispatchOperations((of, ordered) -> {
      assertThat(of).isEqualTo(cluster);
      handedOut.add(ordered);
    });

    assertThat(handedOut).containsExactly(order());
  }

  @Test
  void everyInstanceReadsTheLastFailoverTime() throws FailoverLogException {
    room.records.own = 2;
    room.records.sinceLast.put(cluster, Duration.ofSeconds(20));

    read();

    assertThat(circumstances().sinceLastFailover()).isEqualTo(Duration.ofSeconds(20));
  }

  /** It had been begun here, and is recorded as running no more. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void dropsFailoversEndedElsewhere(boolean leading) throws FailoverLogException {
    room.records.own = leading ? 1 : 2;
    snapshotFactory.failoverBegan(cluster);
    room.records.running.add(room.claim());
    read();
    assertThat(circumstances().failoverRunning()).isTrue();

    room.records.running.clear();
    read();
    assertThat(circumstances().failoverRunning()).isFalse();
  }

  /** A command could begin to work on one of its standbys otherwise. */
  @Test
  void keepsAFailoverClaimedDuringTheRead() throws FailoverLogException {
    room.records.afterReading = () -> snapshotFactory.failoverBegan(cluster);

    read();

    assertThat(circumstances().failoverRunning()).isTrue();
  }

  @Test
  void skipsTheQueryWithoutLocalFailovers() {
    room.records.own = 2;
    room.records.down.add("failing over");

    assertThatNoException().isThrownBy(this::read);
  }

  /** Whoever else promotes a node needs to hear whether it is dead to this observer, too. */
  @Test
  void nonLeaderVotesOnTheNodeBeingPromoted() throws FailoverLogException {
    room.seen =
        TestCluster.dead().observersRequired(2).refuses("beta").receivesNothing("gamma", 1000);
    room.records.own = 2;
    room.records.promoting.put(cluster, room.seen.node("beta").id());
    read();

    snapshotFactory.voteOnPromotion(room.observed());
    assertThat(room.records.log).containsExactly("vote PRIMARY_DEAD");

    room.records.own = 1;
    read();
    snapshotFactory.voteOnPromotion(room.observed());
    assertThat(room.records.log).as("once it leads itself").hasSize(1);
  }

  @Test
  void readsRemoteSuspicionsEveryTime() throws FailoverLogException {
    room.records.suspected.add(cluster);

    read();

    assertThat(snapshotFactory.votes(room.observed())).isNotEmpty();
    assertThat(room.records.log).containsExactly("vote " + Diagnosis.Kind.HEALTHY);
  }

  private DecisionContext circumstances() {
    return snapshotFactory.localSnapshot(room.observed()).circumstances();
  }

  private void read() throws FailoverLogException {
    workDispatcher.read(
        new PendingWorkDispatcher.WorkReceiver() {
          @Override
          public void resume(ClusterId of, FailoverClaim claim) {
            assertThat(of).isEqualTo(cluster);
            handedOut.add(claim);
          }

          @Override
          public void takeOverIncident(ClusterId of, RecordedIncident incident) {
            assertThat(of).isEqualTo(cluster);
            handedOut.add(incident);
          }
        });
  }

  private PendingOperation order() {
    return new PendingOperation(
        new UUID(0, 7),
        cluster,
        PendingOperation.Kind.SWITCHOVER,
        null,
        Set.of(),
        Actor.person("admin"),
        "because");
  }
}
