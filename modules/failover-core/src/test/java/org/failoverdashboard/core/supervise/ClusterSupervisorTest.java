package org.failoverdashboard.core.supervise;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.IntStream;
import org.failoverdashboard.core.TestCluster;
import org.failoverdashboard.core.TestFleet;
import org.failoverdashboard.core.api.Vote;
import org.failoverdashboard.core.plan.LedgerException;
import org.failoverdashboard.core.plan.Progress;
import org.failoverdashboard.core.supervise.ClusterSupervisor.Next;
import org.failoverdashboard.core.supervise.fleet.Precedence;
import org.failoverdashboard.core.supervise.fleet.PrecedenceTest;
import org.failoverdashboard.core.supervise.fleet.Situation;
import org.failoverdashboard.core.supervise.incidents.ToldIncident;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.monitoring.api.observations.Diagnosis.Kind;
import org.failoverdashboard.monitoring.api.observations.FailureKind;
import org.junit.jupiter.api.Test;

class ClusterSupervisorTest {
  private final FakeRoom room = new FakeRoom(TestCluster.dead());

  @Test
  void failsOverADeadPrimary() throws InterruptedException {
    assertThat(room.supervisor().consider()).isEqualTo(Next.WHEN_WOKEN);

    assertThat(room.records.log).startsWith("claim").contains("publish beta").endsWith("completed");
    assertThat(room.toldTypes())
        .containsSubsequence(
            "incident.suspected",
            "incident.confirmed",
            "incident.fenced",
            "incident.promoted",
            "incident.writable",
            "incident.published",
            "incident.streaming_again");
  }

  @Test
  void waitsBrieflyWhenTheFailoverQueueIsFull() throws InterruptedException {
    Situation situation = room.situation();
    for (int number = 0; number < Precedence.AT_ONCE; number++) {
      situation.forOthers(PrecedenceTest.cluster(number, "a%d".formatted(number)));
    }
    ClusterSupervisor supervisor = room.supervisor(situation);

    assertThat(supervisor.consider()).isEqualTo(Next.AT_ONCE);
    assertThat(room.records.log).isEmpty();
    assertThat(room.slept).isNotEmpty();

    room.passes(Precedence.HELD.plusMillis(1));
    supervisor.consider();
    assertThat(room.records.log).startsWith("claim").endsWith("completed");
  }

  @Test
  void doesNotFailOverFromAStaleFleetView() throws InterruptedException {
    Situation situation = room.situation();
    room.fleet.addAll(TestFleet.scattered(60).seen());
    situation.routine(room.observed());
    room.fleet.clear();
    room.fleet.addAll(TestFleet.scattered(60).failing(IntStream.range(0, 60).toArray()).seen());
    ClusterSupervisor supervisor = room.supervisor(situation);

    assertThat(supervisor.consider()).isEqualTo(Next.AT_ONCE);
    supervisor.consider();

    assertThat(room.records.log).doesNotContain("claim");
    assertThat(room.toldTypes()).contains("fleet.storm_brake_engaged", "incident.blocked");
    assertThat(IntStream.range(0, Precedence.AT_ONCE))
        .as("it keeps no place from others")
        .allMatch(n -> situation.forOthers(PrecedenceTest.cluster(n, "a" + n)).isZero());
  }

  @Test
  void recordsASuspicionAndPollsRespondingWitnesses() throws InterruptedException {
    room.seen = TestCluster.healthy().refuses("gamma").fails("alpha", FailureKind.TIMED_OUT);

    assertThat(room.supervisor().consider()).isEqualTo(Next.AT_ONCE);

    assertThat(room.looked).containsExactly(List.of("beta"));
    assertThat(room.toldTypes()).containsExactly("incident.suspected");
    assertThat(room.records.log).isEmpty();
  }

  /** Their questions would take the cores from whoever is promoted. */
  @Test
  void suspectedClustersShareOnePollingRate() throws InterruptedException {
    room.seen = TestCluster.healthy().fails("alpha", FailureKind.TIMED_OUT);
    ClusterSupervisor supervisor = room.supervisor();
    supervisor.consider();
    room.fleet.addAll(Collections.nCopies(12, room.observed()));
    supervisor.consider();
    room.fleet.addAll(Collections.nCopies(1000, room.observed()));
    supervisor.consider();
    room.fleet.clear();
    room.diagnosed = Kind.PRIMARY_DEAD;
    room.fleet.addAll(Collections.nCopies(1000, room.observed()));
    room.diagnosed = null;
    supervisor.consider();
    supervisor.consider();

    assertThat(room.slept)
        .containsExactly(
            Duration.ofMillis(2),
            Duration.ofMillis(24),
            Duration.ofMillis(100),
            Duration.ofMillis(2));
  }

  @Test
  void pollsFasterOnceTheSilenceLimitExpires() throws InterruptedException {
    room.seen = TestCluster.healthy().fails("alpha", FailureKind.TIMED_OUT);
    long lost =
        room.observed().observations().primary().orElseThrow().unusableSince().orElseThrow();
    Situation situation = room.situation();
    room.nanos = lost + Duration.ofMillis(430).toNanos();
    ClusterSupervisor supervisor = room.supervisor(situation);

    for (int i = 0; i < 4; i++) {
      supervisor.consider();
    }

    assertThat(room.slept)
        .containsExactly(Duration.ofMillis(50), Duration.ofMillis(20), Duration.ofMillis(2));
  }

  @Test
  void actsAtOnceOnWitnessEvidence() throws InterruptedException {
    TestCluster dead = room.seen;
    room.seen = TestCluster.healthy().fails("alpha", FailureKind.TIMED_OUT);
    ClusterSupervisor supervisor = room.supervisor();
    supervisor.consider();
    room.seen = dead;
    supervisor.consider();

    assertThat(room.records.log).startsWith("claim");
    assertThat(room.slept).doesNotContain(Duration.ofMillis(2));
  }

  /** The records of the failover that cut them are lost, and so is the observer that led it. */
  @Test
  void reattachesDetachedStandbysAsWitnesses() throws InterruptedException {
    room.seen = TestCluster.healthy().refusesForLong("alpha").cut("beta", 1000).cut("gamma", 1000);

    assertThat(room.supervisor().consider()).isEqualTo(Next.AT_ONCE);

    assertThat(room.records.log).containsExactly("intend to point beta", "intend to point gamma");
    assertThat(room.servers.log).containsExactly("restore beta", "restore gamma");
  }

  @Test
  void reportsADetachedStandbyWithAnUnknownUpstream() throws InterruptedException {
    room.seen = TestCluster.healthy().refusesForLong("alpha").cut("beta", 1000).cut("gamma", 1000);
    room.records.lastUpstream = "";
    ClusterSupervisor supervisor = room.supervisor();

    supervisor.consider();
    supervisor.consider();

    assertThat(room.servers.log).isEmpty();
    assertThat(room.told)
        .filteredOn(event -> event.type().equals("node.follow_failed"))
        .extracting(event -> event.payload().get("node"))
        .containsExactly("beta", "gamma");
  }

  @Test
  void makesNoDecisionWithoutObservations() throws InterruptedException {
    ClusterSupervisor supervisor = room.supervisor();
    room.blind = true;

    assertThat(supervisor.consider()).isEqualTo(Next.WHEN_WOKEN);

    assertThat(room.records.log).isEmpty();
  }

  @Test
  void doesNotDeclareAnUnobservedNodeDead() throws InterruptedException {
    ClusterCounsel counsel =
        new ClusterCounsel(room.seen.cluster().id(), room.means(), room.situation());
    room.blind = true;

    assertThat(counsel.dead(room.seen.node("beta"))).isFalse();
  }

  /** Another observer promotes beta, and needs to hear whether it is dead. */
  @Test
  void votesOnTheNodeBeingPromoted() throws InterruptedException {
    room.seen =
        TestCluster.dead().observersRequired(2).refuses("beta").receivesNothing("gamma", 1000);
    room.records.own = 2;
    Situation situation = room.situation();
    situation.promoting(Map.of(room.seen.cluster().id(), room.seen.node("beta").id()));

    room.supervisor(situation).consider();

    assertThat(room.records.log)
        .as("of beta, and of alpha")
        .containsExactly("vote PRIMARY_DEAD", "vote PRIMARY_DEAD");
  }

  @Test
  void healthyClusterWaitsForTheNextObservation() throws InterruptedException {
    FakeRoom well = new FakeRoom(TestCluster.healthy());

    assertThat(well.supervisor().consider()).isEqualTo(Next.WHEN_OBSERVED);
    assertThat(well.supervisor().awaited()).isFalse();
  }

  @Test
  void voteIsAwaitedWhenAnotherInstanceSuspectsThePrimary() throws LedgerException {
    FakeRoom well = new FakeRoom(TestCluster.healthy());
    Situation situation = well.situation();
    well.records.suspected.add(well.seen.cluster().id());

    situation.listen();

    assertThat(well.supervisor(situation).awaited()).isTrue();
  }

  /** Scenario 18: it leads again when it wakes, under another token than its decision's. */
  @Test
  void dropsTheOldPlanAfterRegainingTheLease() throws InterruptedException {
    room.records.afterRecord =
        () -> {
          room.records.leads = 2;
          room.records.own = 2;
        };

    room.supervisor().consider();

    assertThat(room.records.leading()).isTrue();
    assertThat(room.records.log).containsExactly("claim");
    assertThat(room.servers.log).isEmpty();
  }

  @Test
  void abandonsAResumedFailoverWhenPaused() throws InterruptedException {
    room.seen.paused();
    room.records.progress = cutBefore();

    resume();

    assertThat(room.records.log).contains("abandoned");
    assertThat(room.servers.log).containsExactly("restore beta", "restore gamma");
  }

  @Test
  void finishesAnIntendedPromotionWhenPaused() throws InterruptedException {
    room.seen.cut("beta", 1000).paused();
    room.records.progress =
        new Progress(room.seen.node("beta").id(), false, cutBefore().upstreams());

    resume();

    assertThat(room.records.log).contains("publish beta", "completed");
  }

  @Test
  void resumedFailoverRequiresTheSameVotes() throws InterruptedException {
    room.seen.observersRequired(2);

    ClusterSupervisor supervisor = room.supervisor();
    supervisor.carryOn(room.claim());
    assertThat(supervisor.consider()).isEqualTo(Next.AT_ONCE);
    assertThat(room.servers.log).isEmpty();

    room.records.otherVotes.add(new Vote("there", Diagnosis.Kind.PRIMARY_DEAD));
    supervisor.consider();
    assertThat(room.records.log).contains("publish beta");
  }

  /** The standbys were cut by us: a primary that answers nobody may be alive. */
  @Test
  void detachedStandbysAreNoEvidenceOfFailure() throws InterruptedException {
    room.seen =
        TestCluster.healthy()
            .fails("alpha", FailureKind.TIMED_OUT)
            .receivesNothing("beta", 1000)
            .receivesNothing("gamma", 1000)
            .synchronous("")
            .maxLossBytes(1);
    room.records.progress = cutBefore();

    ClusterSupervisor supervisor = room.supervisor();
    supervisor.carryOn(room.claim());
    while (supervisor.consider() == Next.AT_ONCE) {
      room.nanos += Duration.ofMillis(400).toNanos();
    }

    assertThat(room.records.log).contains("abandoned").doesNotContain("publish beta");
    assertThat(room.servers.log).contains("restore beta").doesNotContain("promote beta");
  }

  @Test
  void keepsAPrimaryThatReturnsBeforeThePromotion() throws InterruptedException {
    room.seen = TestCluster.healthy();
    room.servers.down.clear();
    room.records.progress = new Progress(null, true, cutBefore().upstreams());

    resume();

    assertThat(room.records.log).contains("abandoned");
    assertThat(room.servers.log)
        .contains("restore beta", "lift alpha")
        .doesNotContain("promote beta");
  }

  @Test
  void closesThePreviousLeadersIncident() throws InterruptedException {
    room.seen = TestCluster.healthy();
    ToldIncident told = new ToldIncident(new UUID(0, 9), room.seen.cluster().id(), "alpha");
    room.records.open.put(told.id(), told);
    ClusterSupervisor supervisor = room.supervisor();

    supervisor.inherit(told);
    supervisor.consider();

    assertThat(room.told)
        .singleElement()
        .satisfies(event -> {
          assertThat(event.type()).isEqualTo("incident.recovered");
          assertThat(event.incident()).isEqualTo(told.id());
        });
    assertThat(room.records.open).isEmpty();
  }

  /** A new leader may decide before it has read that a failover runs. */
  @Test
  void closesTheLocalIncidentAfterAResumedFailover() throws InterruptedException {
    ClusterSupervisor supervisor = room.supervisor();
    room.records.down.add("claim");
    supervisor.consider();
    UUID own = room.told.getFirst().incident();
    room.records.down.clear();
    room.records.open.clear(); // the place was taken
    room.passes(Duration.ofSeconds(1));
    supervisor.carryOn(room.claim());
    supervisor.consider();
    assertThat(room.records.log).endsWith("completed");

    room.seen = TestCluster.healthy();
    supervisor.consider();
    supervisor.consider();

    assertThat(room.told)
        .filteredOn(event -> event.type().equals("incident.recovered"))
        .singleElement()
        .satisfies(event -> assertThat(event.incident()).isEqualTo(own));
  }

  @Test
  void storesAnIncidentUntilItEnds() throws InterruptedException {
    room.seen = TestCluster.healthy().fails("alpha", FailureKind.TOO_MANY_CONNECTIONS);
    ClusterSupervisor supervisor = room.supervisor();

    supervisor.consider();
    assertThat(room.records.open).hasSize(1);

    room.seen = TestCluster.healthy();
    supervisor.consider();
    assertThat(room.toldTypes()).containsExactly("incident.suspected", "incident.recovered");
    assertThat(room.records.open).isEmpty();
  }

  @Test
  void recordsTheIntentBeforeFencing() throws InterruptedException {
    room.seen = TestCluster.healthy().writes("beta", 1100, 2).published("beta");
    room.servers.down.clear();

    room.supervisor().consider();

    assertThat(room.records.log).containsExactly("intend to fence alpha");
    assertThat(room.servers.log).containsExactly("fence alpha");
  }

  /** Scenario 18: by then the stray may be the primary again. */
  @Test
  void doesNotFenceAfterAProcessPause() throws InterruptedException {
    room.seen = TestCluster.healthy().writes("beta", 1100, 2).published("beta");
    room.servers.down.clear();
    room.records.afterRecord = () -> room.nanos += Duration.ofSeconds(30).toNanos();

    room.supervisor().consider();

    assertThat(room.servers.log).isEmpty();
  }

  @Test
  void doesNotFenceInAPausedCluster() throws InterruptedException {
    room.seen = TestCluster.healthy().writes("beta", 1100, 2).published("beta").paused();
    room.servers.down.clear();

    room.supervisor().consider();

    assertThat(room.servers.log).isEmpty();
  }

  /** Scenario 20, with several observers: one alone does not call a promoted server dead. */
  @Test
  void declaresAPromotedNodeDeadOnlyWithEnoughVotes() throws InterruptedException {
    room.seen.observersRequired(2).maxLossBytes(10_000);
    room.records.progress =
        new Progress(room.seen.node("beta").id(), false, cutBefore().upstreams());
    room.servers.down.add("beta");
    room.seen.refuses("beta").receivesNothing("gamma", 1000);

    resume();
    assertThat(room.records.log).doesNotContain("publish gamma");
    assertThat(room.servers.log).doesNotContain("promote gamma");
    assertThat(room.slept)
        .filteredOn(Duration.ofMillis(20)::equals)
        .as("asked for five seconds")
        .hasSize(250);
    assertThat(room.looked).hasSize(251).containsOnly(List.of("gamma"));

    room.nanos += Duration.ofSeconds(10).toNanos();
    room.records.otherVotes.add(new Vote("there", Diagnosis.Kind.PRIMARY_DEAD));
    resume();
    assertThat(room.servers.log).contains("promote gamma");
  }

  @Test
  void listenerReceivesTheSnapshotAndDecision() throws InterruptedException {
    List<String> heard = new ArrayList<>();
    ClusterSupervisor supervisor =
        new ClusterSupervisor(
            room.seen.cluster().id(),
            room.means(),
            room.situation(),
            Preflight.NONE,
            (snapshot, decision) -> heard.add(snapshot.diagnosis().kind() + " " + decision.rule()),
            FakeRoom.NO_BELL);

    supervisor.consider();

    assertThat(heard).containsExactly("PRIMARY_DEAD primary-dead");
  }

  private void resume() throws InterruptedException {
    ClusterSupervisor supervisor = room.supervisor();
    supervisor.carryOn(room.claim());
    assertThat(supervisor.consider()).isEqualTo(Next.WHEN_WOKEN);
  }

  private Progress cutBefore() {
    return new Progress(
        null,
        false,
        Map.of(
            room.seen.node("beta").id(), "host=alpha", room.seen.node("gamma").id(), "host=alpha"));
  }
}
