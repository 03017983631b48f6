package org.failoverdashboard.core.supervise.fleet;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.core.TestCluster;
import org.failoverdashboard.core.TestFleet;
import org.failoverdashboard.core.api.DecisionContext;
import org.failoverdashboard.core.api.DecisionOutcome;
import org.failoverdashboard.core.api.DecisionSnapshot;
import org.failoverdashboard.core.api.InstanceVote;
import org.failoverdashboard.core.api.MassFailure;
import org.failoverdashboard.core.api.Site;
import org.failoverdashboard.core.domain.MassFailureDetector;
import org.failoverdashboard.core.domain.RegionFailure;
import org.failoverdashboard.core.domain.RuleTable;
import org.failoverdashboard.core.supervise.SupervisorFixture;
import org.failoverdashboard.core.supervise.incidents.EventEmitter;
import org.failoverdashboard.monitoring.api.observations.ClusterObserved;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.monitoring.api.observations.Diagnosis.Kind;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.Region;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.EnumSource.Mode;
import org.junit.jupiter.params.provider.ValueSource;

class SnapshotFactoryTest {
  private final SupervisorFixture fixture = new SupervisorFixture(TestCluster.healthy());
  private final SnapshotFactory snapshotFactory = fixture.snapshotFactory();
  private final ClusterId cluster = fixture.testCluster.cluster().id();

  @Test
  void localSnapshotContainsOnlyLocalInstancesVote() {
    assertThat(snapshotFactory.localSnapshot(fixture.observed()).votes())
        .containsExactly(new InstanceVote("here", Kind.HEALTHY));
    assertThat(fixture.repository.log).isEmpty();
  }

  @Test
  void predictionCountsTheVotesOfRunningInstances() {
    fixture.testCluster = TestCluster.healthy().observersRequired(2);
    snapshotFactory.instances(
        List.of(
            new SnapshotFactory.KnownInstance("here", "a", false),
            new SnapshotFactory.KnownInstance("running", "b", false),
            new SnapshotFactory.KnownInstance("stopped", "c", true)));

    assertThat(
            List.of(
                snapshotFactory.ifPrimaryLost(fixture.observed()),
                snapshotFactory.forPrediction(fixture.observed()),
                RegionFailure.of(
                    snapshotFactory.layout(),
                    snapshotFactory.forPrediction(fixture.observed()),
                    Site.ofRegion("b"))))
        .extracting(snapshot -> RuleTable.decide(snapshot.ifPrimaryDied()).outcome())
        .containsExactly(
            DecisionOutcome.FAIL_OVER, DecisionOutcome.FAIL_OVER, DecisionOutcome.REFUSE);
    assertThat(fixture.repository.log).isEmpty();
  }

  @Test
  void snapshotIncludesTimeSinceMonitoringStarted() {
    fixture.advance(Duration.ofSeconds(5));

    assertThat(decisionContext().sinceStart()).isEqualTo(Duration.ofSeconds(65));
  }

  /** Records are read late; what ended here ended now. */
  @Test
  void timeSinceLastFailoverUsesLatestEnd() {
    assertThat(decisionContext().sinceLastFailover()).isNull();

    snapshotFactory.failoverCompleted(cluster);
    snapshotFactory.recordLastFailover(cluster, Duration.ofSeconds(90));
    fixture.advance(Duration.ofSeconds(2));

    assertThat(decisionContext().sinceLastFailover()).isEqualTo(Duration.ofSeconds(2));
  }

  @ParameterizedTest
  @EnumSource(names = {"PRIMARY_SUSPECTED", "PRIMARY_UNREACHABLE", "PRIMARY_DEAD"})
  void failedPrimariesTripTheCircuitBreaker(Kind kind) {
    populateFleet(kind, 3, 6);

    assertThat(requireNonNull(massFailureFor(kind)).failing()).isEqualTo(3);
    assertThat(requireNonNull(massFailureFor(kind)).monitored()).isEqualTo(6);
  }

  @ParameterizedTest
  @EnumSource(
      mode = Mode.EXCLUDE,
      names = {"PRIMARY_SUSPECTED", "PRIMARY_UNREACHABLE", "PRIMARY_DEAD"})
  void onlyFailedPrimariesCountTowardCircuitBreaker(Kind kind) {
    populateFleet(kind, 6, 6);

    assertThat(massFailureFor(Kind.PRIMARY_DEAD)).isNull();
  }

  @Test
  void evaluatesTheFleetOnlyOnFailureOrWhileTripped() {
    populateFleet(Kind.PRIMARY_DEAD, 3, 6);
    assertThat(massFailureFor(Kind.HEALTHY)).as("nothing is wrong here").isNull();

    assertThat(massFailureFor(Kind.PRIMARY_DEAD)).isNotNull();
    assertThat(massFailureFor(Kind.HEALTHY)).as("the circuit breaker is tripped").isNotNull();
  }

  @Test
  void cachesTheViewOfALargeFleet() {
    fixture.testCluster = TestCluster.deadPrimary();
    populateFleet(Kind.PRIMARY_DEAD, 200, 200);

    for (int decision = 0; decision < 200; decision++) {
      assertThat(snapshotFactory.cachedSnapshot(fixture.observed()).circumstances().massFailure())
          .isNotNull();
    }
    fixture.advance(Duration.ofMillis(49));
    assertThat(snapshotFactory.suspected()).isZero();
    assertThat(fixture.fleetReads).isEqualTo(1);

    fixture.advance(Duration.ofMillis(1));
    snapshotFactory.cachedSnapshot(fixture.observed());
    assertThat(fixture.fleetReads).isEqualTo(2);

    snapshotFactory.snapshot(fixture.observed());
    snapshotFactory.localSnapshot(fixture.observed());
    assertThat(fixture.fleetReads).as("orders and running failovers look anew").isEqualTo(4);
  }

  @Test
  void snapshotKeepsMassFailureDespiteConcurrentBreakerRelease() {
    MassFailureDetector massFailures = new MassFailureDetector(MassFailureDetector.Limits.DEFAULT);
    EventEmitter releasingEmitter =
        new EventEmitter(_ -> massFailures.release(), () -> new UUID(1, 1), fixture);
    FailoverCircuitBreaker sharedBreaker =
        new FailoverCircuitBreaker(
            massFailures,
            List::of,
            fixture.repository,
            releasingEmitter,
            Actor.instance("here"),
            fixture);
    SnapshotFactory racingFactory =
        new SnapshotFactory(
            fixture, fixture, fixture.repository, fixture.repository, sharedBreaker, fixture);
    fixture.testCluster = TestCluster.deadPrimary();
    populateFleet(Kind.PRIMARY_DEAD, 3, 6);

    assertThat(racingFactory.localSnapshot(fixture.observed()).circumstances().massFailure())
        .isNotNull();
    assertThat(massFailures.isTripped()).isFalse();
  }

  @Test
  void cachedFleetViewReflectsBreakerRelease() {
    FailoverCircuitBreaker breaker = fixture.breaker();
    SnapshotFactory largeFleetFactory =
        new SnapshotFactory(
            fixture, fixture, fixture.repository, fixture.repository, breaker, fixture);
    fixture.testCluster = TestCluster.deadPrimary();
    populateFleet(Kind.PRIMARY_DEAD, 60, 60);
    assertThat(largeFleetFactory.cachedSnapshot(fixture.observed()).circumstances().massFailure())
        .isNotNull();

    breaker.reset();

    assertThat(largeFleetFactory.cachedSnapshot(fixture.observed()).circumstances().massFailure())
        .isNull();
  }

  @Test
  void excludedVoterCountsAgainWhenItsRegionResponds() {
    fixture.testCluster = TestCluster.deadPrimary();
    snapshotFactory.instances(
        List.of(
            new SnapshotFactory.KnownInstance("here", "us", false),
            new SnapshotFactory.KnownInstance("there", "region-alpha", true)));
    fixture.fleet.add(fixture.observed());
    populateFleet(Kind.HEALTHY, 0, 60);
    DecisionSnapshot snapshot = snapshotFactory.cachedSnapshot(fixture.observed());
    assertThat(snapshot.circumstances().requiredVotes(2)).isEqualTo(1);
    assertThat(snapshotFactory.isStillValid(snapshot)).isTrue();

    TestCluster respondingCluster = TestCluster.healthy();
    fixture.fleet.add(
        new ClusterObserved(
            respondingCluster.observations(),
            fixture.diagnosisOf(respondingCluster.observations())));

    assertThat(snapshotFactory.isStillValid(snapshotFactory.cachedSnapshot(fixture.observed())))
        .isFalse();
    assertThat(snapshotFactory.cachedSnapshot(fixture.observed()).circumstances().requiredVotes(2))
        .isEqualTo(2);
  }

  /** The published primary is voted on anyway. */
  @Test
  void stopsVotingOnAPromotionOncePublished() throws InterruptedException {
    fixture.testCluster.observersRequired(2);
    snapshotFactory.promoting(Map.of(cluster, fixture.testCluster.node("alpha").id()));

    snapshotFactory.voteOnPromotion(fixture.observed());

    assertThat(fixture.repository.log).isEmpty();
  }

  /** Of two that have to agree, one stood in the region that is lost. */
  @Test
  void excludesVotersLostWithThePrimarysRegion() {
    SnapshotFactory.KnownInstance localInstance =
        new SnapshotFactory.KnownInstance("here", "us", false);
    SnapshotFactory.KnownInstance lostInstance =
        new SnapshotFactory.KnownInstance("there", "region-alpha", true);
    fixture.testCluster = TestCluster.deadPrimary();

    snapshotFactory.instances(List.of(localInstance, lostInstance));
    assertThat(decisionContext().requiredVotes(2)).isEqualTo(1);

    snapshotFactory.instances(
        List.of(localInstance, new SnapshotFactory.KnownInstance("there", "us", true)));
    assertThat(decisionContext().requiredVotes(2)).as("it stood elsewhere").isEqualTo(2);

    fixture.fleet.add(fixture.observed());
    fixture.fleet.addAll(
        new TestFleet().addClusters(1, "eu", "ap").loseRegions("eu").observedClusters());
    snapshotFactory.instances(
        List.of(localInstance, new SnapshotFactory.KnownInstance("there", "eu", true)));
    assertThat(decisionContext().requiredVotes(2)).as("who is cut off sees two dark").isEqualTo(2);
    fixture.regions =
        List.of(
            new Region("region-alpha", "", 0, 0, "atlantic", List.of(), 1),
            new Region("eu", "", 0, 0, "atlantic", List.of(), 1),
            new Region("ap", "", 0, 0, "atlantic", List.of(), 1));
    assertThat(decisionContext().requiredVotes(2)).as("they may fail together").isEqualTo(1);
    snapshotFactory.instances(
        List.of(localInstance, new SnapshotFactory.KnownInstance("there", "ap", true)));
    assertThat(decisionContext().requiredVotes(2)).as("that one answers").isEqualTo(2);
    fixture.fleet.clear();

    snapshotFactory.instances(List.of(localInstance, lostInstance));
    fixture.testCluster = TestCluster.deadPrimary().region("beta", "region-alpha");
    assertThat(decisionContext().requiredVotes(2)).as("a server there answers").isEqualTo(2);
  }

  @Test
  void countsAllLiveVotersInOtherRegions() {
    fixture.testCluster = TestCluster.deadPrimary().observersRequired(3);
    assertThat(snapshotFactory.requiredVotes(fixture.observed())).isEqualTo(3);

    snapshotFactory.instances(
        List.of(
            new SnapshotFactory.KnownInstance("here", "us", false),
            new SnapshotFactory.KnownInstance("yonder", "ap", false),
            new SnapshotFactory.KnownInstance("there", "region-alpha", true)));

    assertThat(snapshotFactory.requiredVotes(fixture.observed())).isEqualTo(2);
  }

  @Test
  void neverExcludesAVoterWithoutARegion() {
    fixture.testCluster = TestCluster.deadPrimary();
    snapshotFactory.instances(
        List.of(
            new SnapshotFactory.KnownInstance("here", "us", false),
            new SnapshotFactory.KnownInstance("there", null, true)));

    assertThat(decisionContext().requiredVotes(2)).isEqualTo(2);
  }

  @Test
  void rechecksTheCircuitBreakerBeforeAFailover() {
    fixture.testCluster = TestCluster.deadPrimary();
    populateFleet(Kind.HEALTHY, 0, 60);
    assertThat(snapshotFactory.isStillValid(snapshotFactory.cachedSnapshot(fixture.observed())))
        .isTrue();

    fixture.fleet.clear();
    populateFleet(Kind.PRIMARY_DEAD, 30, 60);
    DecisionSnapshot cachedSnapshot = snapshotFactory.cachedSnapshot(fixture.observed());

    assertThat(cachedSnapshot.circumstances().massFailure()).isNull();
    assertThat(snapshotFactory.isStillValid(cachedSnapshot)).isFalse();
  }

  @Test
  void doesNotCacheViewOfSmallFleet() {
    populateFleet(Kind.PRIMARY_SUSPECTED, 1, 19);
    assertThat(snapshotFactory.suspected()).isEqualTo(1);

    fixture.fleet.clear();
    populateFleet(Kind.PRIMARY_SUSPECTED, 2, 19);
    assertThat(snapshotFactory.suspected()).isEqualTo(2);
  }

  @ParameterizedTest(name = "the other is silent: {0}")
  @ValueSource(booleans = {true, false})
  void instanceIsAloneWhenNoOtherInstanceResponds(boolean silent) {
    snapshotFactory.instances(
        List.of(
            new SnapshotFactory.KnownInstance("here", "us", false),
            new SnapshotFactory.KnownInstance("there", "eu", silent)));

    assertThat(snapshotFactory.isAlone()).isEqualTo(silent);
  }

  @Test
  void returnsTheClosedRegions() {
    snapshotFactory.closed(Set.of("eu"));

    assertThat(snapshotFactory.closed()).containsExactly("eu");
  }

  private @Nullable MassFailure massFailureFor(Kind diagnosisKind) {
    Diagnosis diagnosis = new Diagnosis(diagnosisKind, null, "as the test says");
    return snapshotFactory
        .localSnapshot(new ClusterObserved(fixture.testCluster.observations(), diagnosis))
        .circumstances()
        .massFailure();
  }

  private void populateFleet(Kind kind, int failingCount, int fleetSize) {
    List<ClusterObserved> clusters = TestFleet.scattered(fleetSize).observedClusters();
    for (int number = 0; number < fleetSize; number++) {
      Diagnosis diagnosis =
          new Diagnosis(number < failingCount ? kind : Kind.HEALTHY, null, "as the test says");
      fixture.fleet.add(new ClusterObserved(clusters.get(number).observations(), diagnosis));
    }
  }

  private DecisionContext decisionContext() {
    return snapshotFactory.localSnapshot(fixture.observed()).circumstances();
  }
}
