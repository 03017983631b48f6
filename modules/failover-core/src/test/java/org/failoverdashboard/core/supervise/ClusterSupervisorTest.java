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
import org.failoverdashboard.core.api.InstanceVote;
import org.failoverdashboard.core.plan.FailoverLogException;
import org.failoverdashboard.core.plan.FailoverProgress;
import org.failoverdashboard.core.supervise.ClusterSupervisor.NextEvaluation;
import org.failoverdashboard.core.supervise.fleet.FailoverQueue;
import org.failoverdashboard.core.supervise.fleet.FailoverQueueTest;
import org.failoverdashboard.core.supervise.fleet.SnapshotFactory;
import org.failoverdashboard.core.supervise.incidents.RecordedIncident;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.monitoring.api.observations.Diagnosis.Kind;
import org.failoverdashboard.monitoring.api.observations.FailureKind;
import org.junit.jupiter.api.Test;

class ClusterSupervisorTest {
  private final SupervisorFixture room = new SupervisorFixture(TestCluster.dead());

  @Test
  void failsOverADeadPrimary() throws InterruptedException {
    assertThat(room.supervisor().evaluate()).isEqualTo(NextEvaluation.WHEN_WOKEN);

    assertThat(room.records.log).startsWith("claim").contains("publish beta").endsWith("completed");
    assertThat(room.eventTypes())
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
    SnapshotFactory snapshotFactory = room.situation();
    for (int number = 0; number < FailoverQueue.MAX_CONCURRENT; number++) {
      snapshotFactory.queueDelay(FailoverQueueTest.cluster(number, "a%d".formatted(number)));
    }
    ClusterSupervisor supervisor = room.supervisor(snapshotFactory);

    assertThat(supervisor.evaluate()).isEqualTo(NextEvaluation.AT_ONCE);
    assertThat(room.records.log).isEmpty();
    assertThat(room.slept).isNotEmpty();

    room.advance(FailoverQueue.SLOT_TIMEOUT.plusMillis(1));
    supervisor.evaluate();
    assertThat(room.records.log).startsWith("claim").endsWith("completed");
  }

  @Test
  void doesNotFailOverFromAStaleFleetView() throws InterruptedException {
    SnapshotFactory snapshotFactory = room.situation();
    room.fleet.addAll(TestFleet.scattered(60).seen());
    snapshotFactory.cachedSnapshot(room.observed());
    room.fleet.clear();
    room.fleet.addAll(TestFleet.scattered(60).failing(IntStream.range(0, 60).toArray()).seen());
    ClusterSupervisor supervisor = room.supervisor(snapshotFactory);

    assertThat(supervisor.evaluate()).isEqualTo(NextEvaluation.AT_ONCE);
    supervisor.evaluate();

    assertThat(room.records.log).doesNotContain("claim");
    assertThat(room.eventTypes()).contains("fleet.storm_brake_engaged", "incident.blocked");
    assertThat(IntStream.range(0, FailoverQueue.MAX_CONCURRENT))
        .as("it keeps no place from others")
        .allMatch(n -> snapshotFactory.queueDelay(FailoverQueueTest.cluster(n, "a" + n)).isZero());
  }

  @Test
  void recordsASuspicionAndPollsRespondingWitnesses() throws InterruptedException {
    room.seen = TestCluster.healthy().refuses("gamma").fails("alpha", FailureKind.TIMED_OUT);

    assertThat(room.supervisor().evaluate()).isEqualTo(NextEvaluation.AT_ONCE);

    assertThat(room.probed).containsExactly(List.of("beta"));
    assertThat(room.eventTypes()).containsExactly("incident.suspected");
    assertThat(room.records.log).isEmpty();
  }

  /** Their questions would take the cores from whoever is promoted. */
  @Test
  void suspectedClustersShareOnePollingRate() throws InterruptedException {
    room.seen = TestCluster.healthy().fails("alpha", FailureKind.TIMED_OUT);
    ClusterSupervisor supervisor = room.supervisor();
    supervisor.evaluate();
    room.fleet.addAll(Collections.nCopies(12, room.observed()));
    supervisor.evaluate();
    room.fleet.addAll(Collections.nCopies(1000, room.observed()));
    supervisor.evaluate();
    room.fleet.clear();
    room.diagnosed = Kind.PRIMARY_DEAD;
    room.fleet.addAll(Collections.nCopies(1000, room.observed()));
    room.diagnosed = null;
    supervisor.evaluate();
    supervisor.evaluate();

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
    SnapshotFactory snapshotFactory = room.situation();
    room.nanos = lost + Duration.ofMillis(430).toNanos();
    ClusterSupervisor supervisor = room.supervisor(snapshotFactory);

    for (int i = 0; i < 4; i++) {
      supervisor.evaluate();
    }

    assertThat(room.slept)
        .containsExactly(Duration.ofMillis(50), Duration.ofMillis(20), Duration.ofMillis(2));
  }

  @Test
  void actsAtOnceOnWitnessEvidence() throws InterruptedException {
    TestCluster dead = room.seen;
    room.seen = TestCluster.healthy().fails("alpha", FailureKind.TIMED_OUT);
    ClusterSupervisor supervisor = room.supervisor();
    supervisor.evaluate();
    room.seen = dead;
    supervisor.evaluate();

    assertThat(room.records.log).startsWith("claim");
    assertThat(room.slept).doesNotContain(Duration.ofMillis(2));
  }

  /** The records of the failover that cut them are lost, and so is the observer that led it. */
  @Test
  void reattachesDetachedStandbysAsWitnesses() throws InterruptedException {
    room.seen = TestCluster.healthy().refusesForLong("alpha").cut("beta", 1000).cut("gamma", 1000);

    assertThat(room.supervisor().evaluate()).isEqualTo(NextEvaluation.AT_ONCE);

    assertThat(room.records.log).containsExactly("intend to point beta", "intend to point gamma");
    assertThat(room.servers.log).containsExactly("restore beta", "restore gamma");
  }

  @Test
  void reportsADetachedStandbyWithAnUnknownUpstream() throws InterruptedException {
    room.seen = TestCluster.healthy().refusesForLong("alpha").cut("beta", 1000).cut("gamma", 1000);
    room.records.lastUpstream = "";
    ClusterSupervisor supervisor = room.supervisor();

    supervisor.evaluate();
    supervisor.evaluate();

    assertThat(room.servers.log).isEmpty();
    assertThat(room.events)
        .filteredOn(event -> event.type().equals("node.follow_failed"))
        .extracting(event -> event.payload().get("node"))
        .containsExactly("beta", "gamma");
  }

  @Test
  void makesNoDecisionWithoutObservations() throws InterruptedException {
    ClusterSupervisor supervisor = room.supervisor();
    room.blind = true;

    assertThat(supervisor.evaluate()).isEqualTo(NextEvaluation.WHEN_WOKEN);

    assertThat(room.records.log).isEmpty();
  }

  @Test
  void doesNotDeclareAnUnobservedNodeDead() throws InterruptedException {
    ClusterFailoverAdvisor counsel =
        new ClusterFailoverAdvisor(room.seen.cluster().id(), room.means(), room.situation());
    room.blind = true;

    assertThat(counsel.isProvenDead(room.seen.node("beta"))).isFalse();
  }

  /** Another observer promotes beta, and needs to hear whether it is dead. */
  @Test
  void votesOnTheNodeBeingPromoted() throws InterruptedException {
    room.seen =
        TestCluster.dead().observersRequired(2).refuses("beta").receivesNothing("gamma", 1000);
    room.records.own = 2;
    SnapshotFactory snapshotFactory = room.situation();
    snapshotFactory.promoting(Map.of(room.seen.cluster().id(), room.seen.node("beta").id()));

    room.supervisor(snapshotFactory).evaluate();

    assertThat(room.records.log)
        .as("of beta, and of alpha")
        .containsExactly("vote PRIMARY_DEAD", "vote PRIMARY_DEAD");
  }

  @Test
  void healthyClusterWaitsForTheNextObservation() throws InterruptedException {
    SupervisorFixture well = new SupervisorFixture(TestCluster.healthy());

    assertThat(well.supervisor().evaluate()).isEqualTo(NextEvaluation.WHEN_OBSERVED);
    assertThat(well.supervisor().isVoteAwaited()).isFalse();
  }

  @Test
  void voteIsAwaitedWhenAnotherInstanceSuspectsThePrimary() throws FailoverLogException {
    SupervisorFixture well = new SupervisorFixture(TestCluster.healthy());
    SnapshotFactory snapshotFactory = well.situation();
    well.records.suspected.add(well.seen.cluster().id());

    snapshotFactory.refreshSuspicions();

    assertThat(well.supervisor(snapshotFactory).isVoteAwaited()).isTrue();
  }

  /** Scenario 18: it leads again when it wakes, under another token than its decision's. */
  @Test
  void dropsTheOldPlanAfterRegainingTheLease() throws InterruptedException {
    room.records.afterRecord =
        () -> {
          room.records.leads = 2;
          room.records.own = 2;
        };

    room.supervisor().evaluate();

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
        new FailoverProgress(room.seen.node("beta").id(), false, cutBefore().upstreams());

    resume();

    assertThat(room.records.log).contains("publish beta", "completed");
  }

  @Test
  void failsOverWithoutBackoffAfterBecomingLeaderDuringTheVote() throws InterruptedException {
    room.seen.observersRequired(2);
    room.records.otherVotes.add(new InstanceVote("there", Diagnosis.Kind.PRIMARY_DEAD));
    room.records.own = 0;
    room.records.onVote = () -> room.records.own = room.records.leads;
    ClusterSupervisor supervisor = room.supervisor();

    assertThat(supervisor.evaluate()).isEqualTo(NextEvaluation.AT_ONCE);
    supervisor.evaluate();

    assertThat(room.records.log).contains("publish beta");
    assertThat(room.eventTypes()).doesNotContain("incident.blocked");
  }

  @Test
  void resumedFailoverRequiresTheSameVotes() throws InterruptedException {
    room.seen.observersRequired(2);

    ClusterSupervisor supervisor = room.supervisor();
    supervisor.resume(room.claim());
    assertThat(supervisor.evaluate()).isEqualTo(NextEvaluation.AT_ONCE);
    assertThat(room.servers.log).isEmpty();

    room.records.otherVotes.add(new InstanceVote("there", Diagnosis.Kind.PRIMARY_DEAD));
    supervisor.evaluate();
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
    supervisor.resume(room.claim());
    while (supervisor.evaluate() == NextEvaluation.AT_ONCE) {
      room.nanos += Duration.ofMillis(400).toNanos();
    }

    assertThat(room.records.log).contains("abandoned").doesNotContain("publish beta");
    assertThat(room.servers.log).contains("restore beta").doesNotContain("promote beta");
  }

  @Test
  void keepsAPrimaryThatReturnsBeforeThePromotion() throws InterruptedException {
    room.seen = TestCluster.healthy();
    room.servers.down.clear();
    room.records.progress = new FailoverProgress(null, true, cutBefore().upstreams());

    resume();

    assertThat(room.records.log).contains("abandoned");
    assertThat(room.servers.log)
        .contains("restore beta", "lift alpha")
        .doesNotContain("promote beta");
  }

  @Test
  void closesThePreviousLeadersIncident() throws InterruptedException {
    room.seen = TestCluster.healthy();
    RecordedIncident told = new RecordedIncident(new UUID(0, 9), room.seen.cluster().id(), "alpha");
    room.records.open.put(told.id(), told);
    ClusterSupervisor supervisor = room.supervisor();

    supervisor.takeOverIncident(told);
    supervisor.evaluate();

    assertThat(room.events)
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
    supervisor.evaluate();
    UUID own = room.events.getFirst().incident();
    room.records.down.clear();
    room.records.open.clear(); // the place was taken
    room.advance(Duration.ofSeconds(1));
    supervisor.resume(room.claim());
    supervisor.evaluate();
    assertThat(room.records.log).endsWith("completed");

    room.seen = TestCluster.healthy();
    supervisor.evaluate();
    supervisor.evaluate();

    assertThat(room.events)
        .filteredOn(event -> event.type().equals("incident.recovered"))
        .singleElement()
        .satisfies(event -> assertThat(event.incident()).isEqualTo(own));
  }

  @Test
  void storesAnIncidentUntilItEnds() throws InterruptedException {
    room.seen = TestCluster.healthy().fails("alpha", FailureKind.TOO_MANY_CONNECTIONS);
    ClusterSupervisor supervisor = room.supervisor();

    supervisor.evaluate();
    assertThat(room.records.open).hasSize(1);

    room.seen = TestCluster.healthy();
    supervisor.evaluate();
    assertThat(room.eventTypes()).containsExactly("incident.suspected", "incident.recovered");
    assertThat(room.records.open).isEmpty();
  }

  @Test
  void recordsTheIntentBeforeFencing() throws InterruptedException {
    room.seen = TestCluster.healthy().writes("beta", 1100, 2).published("beta");
    room.servers.down.clear();

    room.supervisor().evaluate();

    assertThat(room.records.log).containsExactly("intend to fence alpha");
    assertThat(room.servers.log).containsExactly("fence alpha");
  }

  /** Scenario 18: by then the stray may be the primary again. */
  @Test
  void doesNotFenceAfterAProcessPause() throws InterruptedException {
    room.seen = TestCluster.healthy().writes("beta", 1100, 2).published("beta");
    room.servers.down.clear();
    room.records.afterRecord = () -> room.nanos += Duration.ofSeconds(30).toNanos();

    room.supervisor().evaluate();

    assertThat(room.servers.log).isEmpty();
  }

  @Test
  void doesNotFenceInAPausedCluster() throws InterruptedException {
    room.seen = TestCluster.healthy().writes("beta", 1100, 2).published("beta").paused();
    room.servers.down.clear();

    room.supervisor().evaluate();

    assertThat(room.servers.log).isEmpty();
  }

  /** Scenario 20, with several observers: one alone does not call a promoted server dead. */
  @Test
  void declaresAPromotedNodeDeadOnlyWithEnoughVotes() throws InterruptedException {
    room.seen.observersRequired(2).maxLossBytes(10_000);
    room.records.progress =
        new FailoverProgress(room.seen.node("beta").id(), false, cutBefore().upstreams());
    room.servers.down.add("beta");
    room.seen.refuses("beta").receivesNothing("gamma", 1000);

    resume();
    assertThat(room.records.log).doesNotContain("publish gamma");
    assertThat(room.servers.log).doesNotContain("promote gamma");
    assertThat(room.slept)
        .filteredOn(Duration.ofMillis(20)::equals)
        .as("asked for five seconds")
        .hasSize(250);
    assertThat(room.probed).hasSize(251).containsOnly(List.of("gamma"));

    room.nanos += Duration.ofSeconds(10).toNanos();
    room.records.otherVotes.add(new InstanceVote("there", Diagnosis.Kind.PRIMARY_DEAD));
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
            PreflightChecks.NONE,
            (snapshot, decision) -> heard.add(snapshot.diagnosis().kind() + " " + decision.rule()),
            SupervisorFixture.NO_BELL);

    supervisor.evaluate();

    assertThat(heard).containsExactly("PRIMARY_DEAD primary-dead");
  }

  private void resume() throws InterruptedException {
    ClusterSupervisor supervisor = room.supervisor();
    supervisor.resume(room.claim());
    assertThat(supervisor.evaluate()).isEqualTo(NextEvaluation.WHEN_WOKEN);
  }

  private FailoverProgress cutBefore() {
    return new FailoverProgress(
        null,
        false,
        Map.of(
            room.seen.node("beta").id(), "host=alpha", room.seen.node("gamma").id(), "host=alpha"));
  }
}
