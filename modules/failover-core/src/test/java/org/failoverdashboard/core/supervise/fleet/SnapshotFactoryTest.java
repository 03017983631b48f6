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
import org.failoverdashboard.core.domain.MassFailureDetector;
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
  private final SupervisorFixture room = new SupervisorFixture(TestCluster.healthy());
  private final SnapshotFactory snapshotFactory = room.situation();
  private final ClusterId cluster = room.seen.cluster().id();

  @Test
  void localSnapshotHasOnlyItsOwnVote() {
    assertThat(snapshotFactory.localSnapshot(room.observed()).votes())
        .containsExactly(new InstanceVote("here", Kind.HEALTHY));
    assertThat(room.records.log).isEmpty();
  }

  @Test
  void predictionCountsTheVotesOfRunningInstances() {
    room.seen = TestCluster.healthy().observersRequired(2);
    snapshotFactory.observers(
        List.of(
            new SnapshotFactory.KnownInstance("here", "a", false),
            new SnapshotFactory.KnownInstance("running", "b", false),
            new SnapshotFactory.KnownInstance("stopped", "c", true)));

    assertThat(
            List.of(
                snapshotFactory.ifPrimaryLost(room.observed()),
                snapshotFactory.forPrediction(room.observed()),
                snapshotFactory.forPredictionWithout("b", room.observed())))
        .extracting(snapshot -> snapshot.ifPrimaryDied().decide().outcome())
        .containsExactly(
            DecisionOutcome.FAIL_OVER, DecisionOutcome.FAIL_OVER, DecisionOutcome.REFUSE);
    assertThat(room.records.log).isEmpty();
  }

  @Test
  void tracksTheMonitoringDuration() {
    room.advance(Duration.ofSeconds(5));

    assertThat(circumstances().sinceStart()).isEqualTo(Duration.ofSeconds(65));
  }

  /** Records are read late; what ended here ended now. */
  @Test
  void usesTheLatestFailoverEnd() {
    assertThat(circumstances().sinceLastFailover()).isNull();

    snapshotFactory.failoverCompleted(cluster);
    snapshotFactory.lastFailoverEnded(cluster, Duration.ofSeconds(90));
    room.advance(Duration.ofSeconds(2));

    assertThat(circumstances().sinceLastFailover()).isEqualTo(Duration.ofSeconds(2));
  }

  @ParameterizedTest
  @EnumSource(names = {"PRIMARY_SUSPECTED", "PRIMARY_UNREACHABLE", "PRIMARY_DEAD"})
  void failedPrimariesTripTheCircuitBreaker(Kind kind) {
    fleet(kind, 3, 6);

    assertThat(requireNonNull(storm(kind)).failing()).isEqualTo(3);
    assertThat(requireNonNull(storm(kind)).watched()).isEqualTo(6);
  }

  @ParameterizedTest
  @EnumSource(
      mode = Mode.EXCLUDE,
      names = {"PRIMARY_SUSPECTED", "PRIMARY_UNREACHABLE", "PRIMARY_DEAD"})
  void otherProblemsDoNotTripTheCircuitBreaker(Kind kind) {
    fleet(kind, 6, 6);

    assertThat(storm(Kind.PRIMARY_DEAD)).isNull();
  }

  @Test
  void evaluatesTheFleetOnlyOnFailureOrWhileTripped() {
    fleet(Kind.PRIMARY_DEAD, 3, 6);
    assertThat(storm(Kind.HEALTHY)).as("nothing is wrong here").isNull();

    assertThat(storm(Kind.PRIMARY_DEAD)).isNotNull();
    assertThat(storm(Kind.HEALTHY)).as("the brake is on").isNotNull();
  }

  @Test
  void cachesTheViewOfALargeFleet() {
    room.seen = TestCluster.dead();
    fleet(Kind.PRIMARY_DEAD, 200, 200);

    for (int decision = 0; decision < 200; decision++) {
      assertThat(snapshotFactory.cachedSnapshot(room.observed()).circumstances().storm())
          .isNotNull();
    }
    room.advance(Duration.ofMillis(9));
    assertThat(snapshotFactory.suspected()).isZero();
    assertThat(room.fleetLooks).isEqualTo(1);

    room.advance(Duration.ofMillis(1));
    snapshotFactory.cachedSnapshot(room.observed());
    assertThat(room.fleetLooks).isEqualTo(2);

    snapshotFactory.snapshot(room.observed());
    snapshotFactory.localSnapshot(room.observed());
    assertThat(room.fleetLooks).as("orders and running failovers look anew").isEqualTo(4);
  }

  @Test
  void snapshotKeepsAMassFailureDespiteAConcurrentRelease() {
    MassFailureDetector massFailures = new MassFailureDetector(MassFailureDetector.Limits.DEFAULT);
    EventEmitter releasing =
        new EventEmitter(_ -> massFailures.release(), () -> new UUID(1, 1), room);
    FailoverCircuitBreaker shared =
        new FailoverCircuitBreaker(
            massFailures, List::of, room.records, releasing, Actor.observer("here"), room);
    SnapshotFactory racing =
        new SnapshotFactory(room, room, room.records, room.records, shared, room);
    room.seen = TestCluster.dead();
    fleet(Kind.PRIMARY_DEAD, 3, 6);

    assertThat(racing.localSnapshot(room.observed()).circumstances().storm()).isNotNull();
    assertThat(massFailures.isTripped()).isFalse();
  }

  @Test
  void cachedViewReflectsARelease() {
    FailoverCircuitBreaker breaker = room.breaker();
    SnapshotFactory large =
        new SnapshotFactory(room, room, room.records, room.records, breaker, room);
    room.seen = TestCluster.dead();
    fleet(Kind.PRIMARY_DEAD, 60, 60);
    assertThat(large.cachedSnapshot(room.observed()).circumstances().storm()).isNotNull();

    breaker.reset();

    assertThat(large.cachedSnapshot(room.observed()).circumstances().storm()).isNull();
  }

  @Test
  void excludedVoterCountsAgainWhenItsRegionResponds() {
    room.seen = TestCluster.dead();
    snapshotFactory.observers(
        List.of(
            new SnapshotFactory.KnownInstance("here", "us", false),
            new SnapshotFactory.KnownInstance("there", "region-alpha", true)));
    room.fleet.add(room.observed());
    fleet(Kind.HEALTHY, 0, 60);
    DecisionSnapshot excused = snapshotFactory.cachedSnapshot(room.observed());
    assertThat(excused.circumstances().requiredVotes(2)).isEqualTo(1);
    assertThat(snapshotFactory.isStillValid(excused)).isTrue();

    TestCluster answering = TestCluster.healthy();
    room.fleet.add(
        new ClusterObserved(answering.observations(), room.diagnosisOf(answering.observations())));

    assertThat(snapshotFactory.isStillValid(snapshotFactory.cachedSnapshot(room.observed())))
        .isFalse();
    assertThat(snapshotFactory.cachedSnapshot(room.observed()).circumstances().requiredVotes(2))
        .isEqualTo(2);
  }

  /** The published primary is voted on anyway. */
  @Test
  void stopsVotingOnAPromotionOncePublished() throws InterruptedException {
    room.seen.observersRequired(2);
    snapshotFactory.promoting(Map.of(cluster, room.seen.node("alpha").id()));

    snapshotFactory.voteOnPromotion(room.observed());

    assertThat(room.records.log).isEmpty();
  }

  /** Of two that have to agree, one stood in the region that is lost. */
  @Test
  void excludesVotersLostWithThePrimarysRegion() {
    SnapshotFactory.KnownInstance here = new SnapshotFactory.KnownInstance("here", "us", false);
    SnapshotFactory.KnownInstance lost =
        new SnapshotFactory.KnownInstance("there", "region-alpha", true);
    room.seen = TestCluster.dead();

    snapshotFactory.observers(List.of(here, lost));
    assertThat(circumstances().requiredVotes(2)).isEqualTo(1);

    snapshotFactory.observers(
        List.of(here, new SnapshotFactory.KnownInstance("there", "us", true)));
    assertThat(circumstances().requiredVotes(2)).as("it stood elsewhere").isEqualTo(2);

    room.fleet.add(room.observed());
    room.fleet.addAll(new TestFleet().clusters(1, "eu", "ap").lost("eu").seen());
    snapshotFactory.observers(
        List.of(here, new SnapshotFactory.KnownInstance("there", "eu", true)));
    assertThat(circumstances().requiredVotes(2)).as("who is cut off sees two dark").isEqualTo(2);
    room.regions =
        List.of(
            new Region("region-alpha", "", 0, 0, "atlantic", List.of(), 1),
            new Region("eu", "", 0, 0, "atlantic", List.of(), 1),
            new Region("ap", "", 0, 0, "atlantic", List.of(), 1));
    assertThat(circumstances().requiredVotes(2)).as("they may fail together").isEqualTo(1);
    snapshotFactory.observers(
        List.of(here, new SnapshotFactory.KnownInstance("there", "ap", true)));
    assertThat(circumstances().requiredVotes(2)).as("that one answers").isEqualTo(2);
    room.fleet.clear();

    snapshotFactory.observers(List.of(here, lost));
    room.seen = TestCluster.dead().region("beta", "region-alpha");
    assertThat(circumstances().requiredVotes(2)).as("a server there answers").isEqualTo(2);
  }

  @Test
  void countsAllLiveVotersInOtherRegions() {
    room.seen = TestCluster.dead().observersRequired(3);
    assertThat(snapshotFactory.observersRequired(room.observed())).isEqualTo(3);

    snapshotFactory.observers(
        List.of(
            new SnapshotFactory.KnownInstance("here", "us", false),
            new SnapshotFactory.KnownInstance("yonder", "ap", false),
            new SnapshotFactory.KnownInstance("there", "region-alpha", true)));

    assertThat(snapshotFactory.observersRequired(room.observed())).isEqualTo(2);
  }

  @Test
  void neverExcludesAVoterWithoutARegion() {
    room.seen = TestCluster.dead();
    snapshotFactory.observers(
        List.of(
            new SnapshotFactory.KnownInstance("here", "us", false),
            new SnapshotFactory.KnownInstance("there", null, true)));

    assertThat(circumstances().requiredVotes(2)).isEqualTo(2);
  }

  @Test
  void rechecksTheCircuitBreakerBeforeAFailover() {
    room.seen = TestCluster.dead();
    fleet(Kind.HEALTHY, 0, 60);
    assertThat(snapshotFactory.isStillValid(snapshotFactory.cachedSnapshot(room.observed())))
        .isTrue();

    room.fleet.clear();
    fleet(Kind.PRIMARY_DEAD, 30, 60);
    DecisionSnapshot shared = snapshotFactory.cachedSnapshot(room.observed());

    assertThat(shared.circumstances().storm()).isNull();
    assertThat(snapshotFactory.isStillValid(shared)).isFalse();
  }

  @Test
  void doesNotCacheASmallFleet() {
    fleet(Kind.PRIMARY_SUSPECTED, 1, 19);
    assertThat(snapshotFactory.suspected()).isEqualTo(1);

    room.fleet.clear();
    fleet(Kind.PRIMARY_SUSPECTED, 2, 19);
    assertThat(snapshotFactory.suspected()).isEqualTo(2);
  }

  @ParameterizedTest(name = "the other is silent: {0}")
  @ValueSource(booleans = {true, false})
  void isAloneWhenNoOtherInstanceResponds(boolean silent) {
    snapshotFactory.observers(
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

  private @Nullable MassFailure storm(Kind here) {
    Diagnosis diagnosis = new Diagnosis(here, null, "as the test says");
    return snapshotFactory
        .localSnapshot(new ClusterObserved(room.seen.observations(), diagnosis))
        .circumstances()
        .storm();
  }

  private void fleet(Kind kind, int failing, int all) {
    List<ClusterObserved> scattered = TestFleet.scattered(all).seen();
    for (int number = 0; number < all; number++) {
      Diagnosis diagnosis =
          new Diagnosis(number < failing ? kind : Kind.HEALTHY, null, "as the test says");
      room.fleet.add(new ClusterObserved(scattered.get(number).observations(), diagnosis));
    }
  }

  private DecisionContext circumstances() {
    return snapshotFactory.localSnapshot(room.observed()).circumstances();
  }
}
