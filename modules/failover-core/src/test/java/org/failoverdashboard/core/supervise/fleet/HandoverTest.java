package org.failoverdashboard.core.supervise.fleet;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import org.failoverdashboard.core.TestCluster;
import org.failoverdashboard.core.api.Circumstances;
import org.failoverdashboard.core.plan.Claim;
import org.failoverdashboard.core.plan.LedgerException;
import org.failoverdashboard.core.supervise.FakeRoom;
import org.failoverdashboard.core.supervise.incidents.ToldIncident;
import org.failoverdashboard.core.supervise.orders.PlacedOrder;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.regions.api.events.Actor;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HandoverTest {
  private final FakeRoom room = new FakeRoom(TestCluster.healthy());
  private final Situation situation = room.situation();
  private final Handover handover = new Handover(room.records, room.records, situation);
  private final ClusterId cluster = room.seen.cluster().id();
  private final List<Object> handedOut = new ArrayList<>();

  @Test
  void leaderReceivesUnfinishedWork() throws LedgerException {
    Claim claim = room.claim();
    ToldIncident incident = new ToldIncident(new UUID(0, 9), cluster, "alpha");
    room.records.running.add(claim);
    room.records.opened(incident);

    read();

    assertThat(handedOut).containsExactly(claim, incident);
  }

  @Test
  void nonLeaderReceivesNothing() throws LedgerException {
    room.records.own = 2;
    room.records.running.add(room.claim());
    room.records.ordered.add(order());

    read();
    handover.orders((of, ordered) -> handedOut.add(ordered));

    assertThat(handedOut).isEmpty();
  }

  @Test
  void leaderReceivesPendingOperations() throws LedgerException {
    room.records.ordered.add(order());

    handover.orders((of, ordered) -> {
      assertThat(of).isEqualTo(cluster);
      handedOut.add(ordered);
    });

    assertThat(handedOut).containsExactly(order());
  }

  @Test
  void everyInstanceReadsTheLastFailoverTime() throws LedgerException {
    room.records.own = 2;
    room.records.sinceLast.put(cluster, Duration.ofSeconds(20));

    read();

    assertThat(circumstances().sinceLastFailover()).isEqualTo(Duration.ofSeconds(20));
  }

  /** It had been begun here, and is recorded as running no more. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void dropsFailoversEndedElsewhere(boolean leading) throws LedgerException {
    room.records.own = leading ? 1 : 2;
    situation.failoverBegan(cluster);
    room.records.running.add(room.claim());
    read();
    assertThat(circumstances().failoverRunning()).isTrue();

    room.records.running.clear();
    read();
    assertThat(circumstances().failoverRunning()).isFalse();
  }

  /** A command could begin to work on one of its standbys otherwise. */
  @Test
  void keepsAFailoverClaimedDuringTheRead() throws LedgerException {
    room.records.afterReading = () -> situation.failoverBegan(cluster);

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
  void nonLeaderVotesOnTheNodeBeingPromoted() throws LedgerException {
    room.seen =
        TestCluster.dead().observersRequired(2).refuses("beta").receivesNothing("gamma", 1000);
    room.records.own = 2;
    room.records.promoting.put(cluster, room.seen.node("beta").id());
    read();

    situation.testify(room.observed());
    assertThat(room.records.log).containsExactly("vote PRIMARY_DEAD");

    room.records.own = 1;
    read();
    situation.testify(room.observed());
    assertThat(room.records.log).as("once it leads itself").hasSize(1);
  }

  @Test
  void readsRemoteSuspicionsEveryTime() throws LedgerException {
    room.records.suspected.add(cluster);

    read();

    assertThat(situation.votes(room.observed())).isNotEmpty();
    assertThat(room.records.log).containsExactly("vote " + Diagnosis.Kind.HEALTHY);
  }

  private Circumstances circumstances() {
    return situation.glance(room.observed()).circumstances();
  }

  private void read() throws LedgerException {
    handover.read(
        new Handover.Heirs() {
          @Override
          public void carryOn(ClusterId of, Claim claim) {
            assertThat(of).isEqualTo(cluster);
            handedOut.add(claim);
          }

          @Override
          public void inherit(ClusterId of, ToldIncident incident) {
            assertThat(of).isEqualTo(cluster);
            handedOut.add(incident);
          }
        });
  }

  private PlacedOrder order() {
    return new PlacedOrder(
        new UUID(0, 7),
        cluster,
        PlacedOrder.Kind.SWITCHOVER,
        null,
        Set.of(),
        Actor.person("admin"),
        "because");
  }
}
