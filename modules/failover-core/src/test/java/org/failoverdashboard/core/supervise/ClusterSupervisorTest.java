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
  private final SupervisorFixture fixture = new SupervisorFixture(TestCluster.deadPrimary());

  @Test
  void failsOverADeadPrimary() throws InterruptedException {
    assertThat(fixture.supervisor().evaluate()).isEqualTo(NextEvaluation.WHEN_WOKEN);

    assertThat(fixture.repository.log)
        .startsWith("claim")
        .contains("publish beta")
        .endsWith("completed");
    assertThat(fixture.eventTypes())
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
    SnapshotFactory snapshotFactory = fixture.snapshotFactory();
    for (int number = 0; number < FailoverQueue.MAX_CONCURRENT; number++) {
      snapshotFactory.queueDelay(FailoverQueueTest.cluster(number, "a%d".formatted(number)));
    }
    ClusterSupervisor supervisor = fixture.supervisor(snapshotFactory);

    assertThat(supervisor.evaluate()).isEqualTo(NextEvaluation.AT_ONCE);
    assertThat(fixture.repository.log).isEmpty();
    assertThat(fixture.sleeps).isNotEmpty();

    fixture.advance(FailoverQueue.SLOT_TIMEOUT.plusMillis(1));
    supervisor.evaluate();
    assertThat(fixture.repository.log).startsWith("claim").endsWith("completed");
  }

  @Test
  void doesNotFailOverFromAStaleFleetView() throws InterruptedException {
    SnapshotFactory snapshotFactory = fixture.snapshotFactory();
    fixture.fleet.addAll(TestFleet.scattered(60).observedClusters());
    snapshotFactory.cachedSnapshot(fixture.observed());
    fixture.fleet.clear();
    fixture.fleet.addAll(
        TestFleet.scattered(60).failPrimaries(IntStream.range(0, 60).toArray()).observedClusters());
    ClusterSupervisor supervisor = fixture.supervisor(snapshotFactory);

    assertThat(supervisor.evaluate()).isEqualTo(NextEvaluation.AT_ONCE);
    supervisor.evaluate();

    assertThat(fixture.repository.log).doesNotContain("claim");
    assertThat(fixture.eventTypes()).contains("fleet.storm_brake_engaged", "incident.blocked");
    assertThat(IntStream.range(0, FailoverQueue.MAX_CONCURRENT))
        .as("it keeps no place from others")
        .allMatch(n -> snapshotFactory.queueDelay(FailoverQueueTest.cluster(n, "a" + n)).isZero());
  }

  @Test
  void recordsASuspicionAndPollsRespondingWitnesses() throws InterruptedException {
    fixture.testCluster =
        TestCluster.healthy().refuses("gamma").fails("alpha", FailureKind.TIMED_OUT);

    assertThat(fixture.supervisor().evaluate()).isEqualTo(NextEvaluation.AT_ONCE);

    assertThat(fixture.probes).containsExactly(List.of("beta"));
    assertThat(fixture.eventTypes()).containsExactly("incident.suspected");
    assertThat(fixture.repository.log).isEmpty();
  }

  /** Otherwise their probes would take CPU time from the node that is being promoted. */
  @Test
  void suspectedClustersShareOnePollingRate() throws InterruptedException {
    fixture.testCluster = TestCluster.healthy().fails("alpha", FailureKind.TIMED_OUT);
    ClusterSupervisor supervisor = fixture.evaluatedSupervisor();
    fixture.fleet.addAll(Collections.nCopies(12, fixture.observed()));
    supervisor.evaluate();
    fixture.fleet.addAll(Collections.nCopies(1000, fixture.observed()));
    supervisor.evaluate();
    fixture.fleet.clear();
    fixture.forcedDiagnosis = Kind.PRIMARY_DEAD;
    fixture.fleet.addAll(Collections.nCopies(1000, fixture.observed()));
    fixture.forcedDiagnosis = null;
    supervisor.evaluate();
    supervisor.evaluate();

    assertThat(fixture.sleeps)
        .containsExactly(
            Duration.ofMillis(2),
            Duration.ofMillis(24),
            Duration.ofMillis(500),
            Duration.ofMillis(2));
  }

  @Test
  void shortensPollingIntervalOnceSilenceLimitExpires() throws InterruptedException {
    fixture.testCluster = TestCluster.healthy().fails("alpha", FailureKind.TIMED_OUT);
    long failedNanos = fixture.primaryFailedNanos();
    SnapshotFactory snapshotFactory = fixture.snapshotFactory();
    fixture.nanos = failedNanos + Duration.ofMillis(430).toNanos();
    ClusterSupervisor supervisor = fixture.supervisor(snapshotFactory);

    for (int i = 0; i < 4; i++) {
      supervisor.evaluate();
    }

    assertThat(fixture.sleeps)
        .containsExactly(Duration.ofMillis(50), Duration.ofMillis(20), Duration.ofMillis(2));
  }

  @Test
  void failsOverImmediatelyWhenWitnessesConfirmFailure() throws InterruptedException {
    TestCluster deadCluster = fixture.testCluster;
    fixture.testCluster = TestCluster.healthy().fails("alpha", FailureKind.TIMED_OUT);
    ClusterSupervisor supervisor = fixture.evaluatedSupervisor();
    fixture.testCluster = deadCluster;
    supervisor.evaluate();

    assertThat(fixture.repository.log).startsWith("claim");
    assertThat(fixture.sleeps).doesNotContain(Duration.ofMillis(2));
  }

  /** The records of the failover that detached them are lost, as is the instance that ran it. */
  @Test
  void reattachesDetachedStandbysAsWitnesses() throws InterruptedException {
    fixture.testCluster = TestCluster.leftDetached().detached("gamma", 1000);

    assertThat(fixture.supervisor().evaluate()).isEqualTo(NextEvaluation.AT_ONCE);

    assertThat(fixture.repository.log)
        .containsExactly("intend to point beta", "intend to point gamma");
    assertThat(fixture.servers.log).containsExactly("restore beta", "restore gamma");
  }

  @Test
  void reportsADetachedStandbyWithAnUnknownUpstream() throws InterruptedException {
    fixture.testCluster = TestCluster.leftDetached().detached("gamma", 1000);
    fixture.repository.lastUpstream = "";
    ClusterSupervisor supervisor = fixture.supervisor();

    supervisor.evaluate();
    supervisor.evaluate();

    assertThat(fixture.servers.log).isEmpty();
    assertThat(fixture.events)
        .filteredOn(event -> event.type().equals("node.follow_failed"))
        .extracting(event -> event.payload().get("node"))
        .containsExactly("beta", "gamma");
  }

  @Test
  void makesNoDecisionWithoutObservations() throws InterruptedException {
    ClusterSupervisor supervisor = fixture.supervisor();
    fixture.unobserved = true;

    assertThat(supervisor.evaluate()).isEqualTo(NextEvaluation.WHEN_WOKEN);

    assertThat(fixture.repository.log).isEmpty();
  }

  @Test
  void doesNotDeclareAnUnobservedNodeDead() throws InterruptedException {
    ClusterFailoverAdvisor advisor =
        new ClusterFailoverAdvisor(
            fixture.testCluster.cluster().id(),
            fixture.supervisorContext(),
            fixture.snapshotFactory());
    fixture.unobserved = true;

    assertThat(advisor.isProvenDead(fixture.testCluster.node("beta"))).isFalse();
  }

  /** Another instance is promoting beta and needs votes on whether it is dead. */
  @Test
  void votesOnHealthOfNodeBeingPromoted() throws InterruptedException {
    fixture.testCluster =
        TestCluster.deadPrimary()
            .observersRequired(2)
            .refuses("beta")
            .receivesNothing("gamma", 1000);
    fixture.repository.ownToken = 2;
    SnapshotFactory snapshotFactory = fixture.snapshotFactory();
    snapshotFactory.promoting(
        Map.of(fixture.testCluster.cluster().id(), fixture.testCluster.node("beta").id()));

    fixture.supervisor(snapshotFactory).evaluate();

    assertThat(fixture.repository.log)
        .as("of beta, and of alpha")
        .containsExactly("vote PRIMARY_DEAD", "vote PRIMARY_DEAD");
  }

  @Test
  void healthyClusterWaitsForTheNextObservation() throws InterruptedException {
    SupervisorFixture healthyFixture = new SupervisorFixture(TestCluster.healthy());

    assertThat(healthyFixture.supervisor().evaluate()).isEqualTo(NextEvaluation.WHEN_OBSERVED);
    assertThat(healthyFixture.supervisor().isVoteAwaited()).isFalse();
  }

  @Test
  void clusterWithoutAWritableNodeWaitsForAChangeOnceItsIncidentIsRecorded()
      throws InterruptedException {
    SupervisorFixture readOnly =
        new SupervisorFixture(TestCluster.healthy().readOnly("alpha", 1000, 1));
    ClusterSupervisor supervisor = readOnly.supervisor();
    supervisor.evaluate();

    readOnly.nanos += Duration.ofSeconds(1).toNanos();

    assertThat(supervisor.evaluate()).isEqualTo(NextEvaluation.WHEN_OBSERVED);
    assertThat(readOnly.events).extracting(it -> it.type()).contains("incident.blocked");
  }

  @Test
  void voteIsAwaitedWhenAnotherInstanceSuspectsThePrimary() throws FailoverLogException {
    SupervisorFixture healthyFixture = new SupervisorFixture(TestCluster.healthy());
    SnapshotFactory snapshotFactory = healthyFixture.snapshotFactory();
    healthyFixture.repository.suspectedClusters.add(healthyFixture.testCluster.cluster().id());

    snapshotFactory.refreshSuspicions();

    assertThat(healthyFixture.supervisor(snapshotFactory).isVoteAwaited()).isTrue();
  }

  /** Scenario 18: it leads again when it wakes, under another token than its decision's. */
  @Test
  void discardsOldFailoverPlanAfterRegainingLease() throws InterruptedException {
    fixture.repository.afterRecord =
        () -> {
          fixture.repository.leaderToken = 2;
          fixture.repository.ownToken = 2;
        };

    fixture.supervisor().evaluate();

    assertThat(fixture.repository.leading()).isTrue();
    assertThat(fixture.repository.log).containsExactly("claim");
    assertThat(fixture.servers.log).isEmpty();
  }

  @Test
  void abandonsResumedFailoverWhenClusterIsPaused() throws InterruptedException {
    fixture.testCluster.paused();
    fixture.recordProgress(null, false);

    resume();

    assertThat(fixture.repository.log).contains("abandoned");
    assertThat(fixture.servers.log).containsExactly("restore beta", "restore gamma");
  }

  @Test
  void finishesRecordedPromotionEvenIfClusterIsPaused() throws InterruptedException {
    fixture.testCluster.detached("beta", 1000).paused();
    fixture.recordProgress("beta", false);

    resume();

    assertThat(fixture.repository.log).contains("publish beta", "completed");
  }

  @Test
  void failsOverWithoutBackoffAfterBecomingLeaderDuringTheVote() throws InterruptedException {
    fixture.testCluster.observersRequired(2);
    fixture.repository.otherVotes.add(new InstanceVote("there", Diagnosis.Kind.PRIMARY_DEAD));
    fixture.repository.ownToken = 0;
    fixture.repository.onVote = () -> fixture.repository.ownToken = fixture.repository.leaderToken;
    ClusterSupervisor supervisor = fixture.supervisor();

    assertThat(supervisor.evaluate()).isEqualTo(NextEvaluation.AT_ONCE);
    supervisor.evaluate();

    assertThat(fixture.repository.log).contains("publish beta");
    assertThat(fixture.eventTypes()).doesNotContain("incident.blocked");
  }

  @Test
  void resumedFailoverRequiresSameVotesAsNewFailover() throws InterruptedException {
    fixture.testCluster.observersRequired(2);

    ClusterSupervisor supervisor = fixture.supervisor();
    supervisor.resume(fixture.claim());
    assertThat(supervisor.evaluate()).isEqualTo(NextEvaluation.AT_ONCE);
    assertThat(fixture.servers.log).isEmpty();

    fixture.repository.otherVotes.add(new InstanceVote("there", Diagnosis.Kind.PRIMARY_DEAD));
    supervisor.evaluate();
    assertThat(fixture.repository.log).contains("publish beta");
  }

  /** The failover detached the standbys itself, so the unresponsive primary may still be alive. */
  @Test
  void detachedStandbysAreNoEvidenceOfFailure() throws InterruptedException {
    fixture.testCluster =
        TestCluster.healthy()
            .fails("alpha", FailureKind.TIMED_OUT)
            .receivesNothing("beta", 1000)
            .receivesNothing("gamma", 1000)
            .standbyNames("")
            .maxLossBytes(1);
    fixture.recordProgress(null, false);

    ClusterSupervisor supervisor = fixture.supervisor();
    supervisor.resume(fixture.claim());
    while (supervisor.evaluate() == NextEvaluation.AT_ONCE) {
      fixture.nanos += Duration.ofMillis(400).toNanos();
    }

    assertThat(fixture.repository.log).contains("abandoned").doesNotContain("publish beta");
    assertThat(fixture.servers.log).contains("restore beta").doesNotContain("promote beta");
  }

  @Test
  void keepsAPrimaryThatReturnsBeforeThePromotion() throws InterruptedException {
    fixture.testCluster = TestCluster.healthy();
    fixture.servers.downNodes.clear();
    fixture.recordProgress(null, true);

    resume();

    assertThat(fixture.repository.log).contains("abandoned");
    assertThat(fixture.servers.log)
        .contains("restore beta", "lift alpha")
        .doesNotContain("promote beta");
  }

  @Test
  void closesThePreviousLeadersIncident() throws InterruptedException {
    fixture.testCluster = TestCluster.healthy();
    RecordedIncident incident =
        new RecordedIncident(new UUID(0, 9), fixture.testCluster.cluster().id(), "alpha");
    fixture.repository.openIncidents.put(incident.id(), incident);
    ClusterSupervisor supervisor = fixture.supervisor();

    supervisor.takeOverIncident(incident);
    supervisor.evaluate();

    assertThat(fixture.events)
        .singleElement()
        .satisfies(event -> {
          assertThat(event.type()).isEqualTo("incident.recovered");
          assertThat(event.incident()).isEqualTo(incident.id());
        });
    assertThat(fixture.repository.openIncidents).isEmpty();
  }

  /** A new leader may decide before it has read that a failover runs. */
  @Test
  void closesTheLocalIncidentAfterAResumedFailover() throws InterruptedException {
    ClusterSupervisor supervisor = fixture.supervisor();
    fixture.repository.failingCalls.add("claim");
    supervisor.evaluate();
    UUID localIncidentId = fixture.events.getFirst().incident();
    fixture.repository.failingCalls.clear();
    fixture.repository.openIncidents.clear(); // the place was taken
    fixture.advance(Duration.ofSeconds(1));
    supervisor.resume(fixture.claim());
    supervisor.evaluate();
    assertThat(fixture.repository.log).endsWith("completed");

    fixture.testCluster = TestCluster.healthy();
    supervisor.evaluate();
    supervisor.evaluate();

    assertThat(fixture.singleEvent("incident.recovered").incident()).isEqualTo(localIncidentId);
  }

  @Test
  void incidentIsStoredAsOpenUntilItEnds() throws InterruptedException {
    fixture.testCluster = TestCluster.healthy().fails("alpha", FailureKind.TOO_MANY_CONNECTIONS);
    ClusterSupervisor supervisor = fixture.supervisor();

    supervisor.evaluate();
    assertThat(fixture.repository.openIncidents).hasSize(1);

    fixture.testCluster = TestCluster.healthy();
    supervisor.evaluate();
    assertThat(fixture.eventTypes()).containsExactly("incident.suspected", "incident.recovered");
    assertThat(fixture.repository.openIncidents).isEmpty();
  }

  @Test
  void recordsTheIntentBeforeFencing() throws InterruptedException {
    fixture.testCluster = TestCluster.healthy().writes("beta", 1100, 2).withPrimary("beta");
    fixture.servers.downNodes.clear();

    fixture.supervisor().evaluate();

    assertThat(fixture.repository.log).containsExactly("intend to fence alpha");
    assertThat(fixture.servers.log).containsExactly("fence alpha");
  }

  /** Scenario 18: by then the stray may be the primary again. */
  @Test
  void doesNotFenceAfterAProcessPause() throws InterruptedException {
    fixture.testCluster = TestCluster.healthy().writes("beta", 1100, 2).withPrimary("beta");
    fixture.servers.downNodes.clear();
    fixture.repository.afterRecord = () -> fixture.nanos += Duration.ofSeconds(30).toNanos();

    fixture.supervisor().evaluate();

    assertThat(fixture.servers.log).isEmpty();
  }

  @Test
  void fencesNoNodeInPausedCluster() throws InterruptedException {
    fixture.testCluster =
        TestCluster.healthy().writes("beta", 1100, 2).withPrimary("beta").paused();
    fixture.servers.downNodes.clear();

    fixture.supervisor().evaluate();

    assertThat(fixture.servers.log).isEmpty();
  }

  /**
   * Scenario 20. With several instances, one vote is not enough to declare a promoted server dead.
   */
  @Test
  void declaresAPromotedNodeDeadOnlyWithEnoughVotes() throws InterruptedException {
    fixture.testCluster.observersRequired(2).maxLossBytes(10_000);
    fixture.recordProgress("beta", false);
    fixture.servers.downNodes.add("beta");
    fixture.testCluster.refuses("beta").receivesNothing("gamma", 1000);

    resume();
    assertThat(fixture.repository.log).doesNotContain("publish gamma");
    assertThat(fixture.servers.log).doesNotContain("promote gamma");
    assertThat(fixture.sleeps)
        .filteredOn(Duration.ofMillis(20)::equals)
        .as("asked for five seconds")
        .hasSize(250);
    assertThat(fixture.probes).hasSize(251).containsOnly(List.of("gamma"));

    fixture.nanos += Duration.ofSeconds(10).toNanos();
    fixture.repository.otherVotes.add(new InstanceVote("there", Diagnosis.Kind.PRIMARY_DEAD));
    resume();
    assertThat(fixture.servers.log).contains("promote gamma");
  }

  @Test
  void listenerReceivesTheSnapshotAndDecision() throws InterruptedException {
    List<String> decisions = new ArrayList<>();
    ClusterSupervisor supervisor =
        new ClusterSupervisor(
            fixture.testCluster.cluster().id(),
            fixture.supervisorContext(),
            fixture.snapshotFactory(),
            PreflightChecks.NONE,
            (snapshot, decision) ->
                decisions.add(snapshot.diagnosis().kind() + " " + decision.rule()),
            SupervisorFixture.NO_OP_SIGNAL);

    supervisor.evaluate();

    assertThat(decisions).containsExactly("PRIMARY_DEAD primary-dead");
  }

  private void resume() throws InterruptedException {
    assertThat(fixture.resume(fixture.claim())).isEqualTo(NextEvaluation.WHEN_WOKEN);
  }
}
