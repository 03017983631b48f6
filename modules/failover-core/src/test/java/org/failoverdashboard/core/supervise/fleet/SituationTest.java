package org.failoverdashboard.core.supervise.fleet;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.failoverdashboard.core.TestCluster;
import org.failoverdashboard.core.TestFleet;
import org.failoverdashboard.core.api.Circumstances;
import org.failoverdashboard.core.api.Snapshot;
import org.failoverdashboard.core.api.Storm;
import org.failoverdashboard.core.api.Vote;
import org.failoverdashboard.core.domain.StormBrake;
import org.failoverdashboard.core.supervise.FakeRoom;
import org.failoverdashboard.core.supervise.incidents.EventEmitter;
import org.failoverdashboard.monitoring.api.observations.ClusterObserved;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.monitoring.api.observations.Diagnosis.Kind;
import org.failoverdashboard.regions.api.events.Actor;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.Region;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.EnumSource.Mode;
import org.junit.jupiter.params.provider.ValueSource;

class SituationTest {
  private final FakeRoom room = new FakeRoom(TestCluster.healthy());
  private final Situation situation = room.situation();
  private final ClusterId cluster = room.seen.cluster().id();

  @Test
  void localSnapshotHasOnlyItsOwnVote() {
    assertThat(situation.glance(room.observed()).votes())
        .containsExactly(new Vote("here", Kind.HEALTHY));
    assertThat(room.records.log).isEmpty();
  }

  @Test
  void tracksTheMonitoringDuration() {
    room.passes(Duration.ofSeconds(5));

    assertThat(circumstances().sinceStart()).isEqualTo(Duration.ofSeconds(65));
  }

  /** Records are read late; what ended here ended now. */
  @Test
  void usesTheLatestFailoverEnd() {
    assertThat(circumstances().sinceLastFailover()).isNull();

    situation.failoverCompleted(cluster);
    situation.lastFailoverEnded(cluster, Duration.ofSeconds(90));
    room.passes(Duration.ofSeconds(2));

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
      assertThat(situation.routine(room.observed()).circumstances().storm()).isNotNull();
    }
    room.passes(Duration.ofMillis(9));
    assertThat(situation.suspected()).isZero();
    assertThat(room.fleetLooks).isEqualTo(1);

    room.passes(Duration.ofMillis(1));
    situation.routine(room.observed());
    assertThat(room.fleetLooks).isEqualTo(2);

    situation.snapshot(room.observed());
    situation.glance(room.observed());
    assertThat(room.fleetLooks).as("orders and running failovers look anew").isEqualTo(4);
  }

  @Test
  void snapshotKeepsAMassFailureDespiteAConcurrentRelease() {
    StormBrake brake = new StormBrake(StormBrake.Limits.DEFAULT);
    EventEmitter releasing = new EventEmitter(_ -> brake.release(), () -> new UUID(1, 1), room);
    FleetBrake shared =
        new FleetBrake(brake, List::of, room.records, releasing, Actor.observer("here"), room);
    Situation racing = new Situation(room, room, room.records, room.records, shared, room);
    room.seen = TestCluster.dead();
    fleet(Kind.PRIMARY_DEAD, 3, 6);

    assertThat(racing.glance(room.observed()).circumstances().storm()).isNotNull();
    assertThat(brake.on()).isFalse();
  }

  @Test
  void cachedViewReflectsARelease() {
    FleetBrake brake = room.brake();
    Situation large = new Situation(room, room, room.records, room.records, brake, room);
    room.seen = TestCluster.dead();
    fleet(Kind.PRIMARY_DEAD, 60, 60);
    assertThat(large.routine(room.observed()).circumstances().storm()).isNotNull();

    brake.takeOff();

    assertThat(large.routine(room.observed()).circumstances().storm()).isNull();
  }

  @Test
  void excludedVoterCountsAgainWhenItsRegionResponds() {
    room.seen = TestCluster.dead();
    situation.observers(
        List.of(
            new Situation.KnownObserver("here", "us", false),
            new Situation.KnownObserver("there", "region-alpha", true)));
    room.fleet.add(room.observed());
    fleet(Kind.HEALTHY, 0, 60);
    Snapshot excused = situation.routine(room.observed());
    assertThat(excused.circumstances().required(2)).isEqualTo(1);
    assertThat(situation.stillHolds(excused)).isTrue();

    TestCluster answering = TestCluster.healthy();
    room.fleet.add(
        new ClusterObserved(answering.observations(), room.diagnosisOf(answering.observations())));

    assertThat(situation.stillHolds(situation.routine(room.observed()))).isFalse();
    assertThat(situation.routine(room.observed()).circumstances().required(2)).isEqualTo(2);
  }

  /** The published primary is voted on anyway. */
  @Test
  void stopsVotingOnAPromotionOncePublished() throws InterruptedException {
    room.seen.observersRequired(2);
    situation.promoting(Map.of(cluster, room.seen.node("alpha").id()));

    situation.testify(room.observed());

    assertThat(room.records.log).isEmpty();
  }

  /** Of two that have to agree, one stood in the region that is lost. */
  @Test
  void excludesVotersLostWithThePrimarysRegion() {
    Situation.KnownObserver here = new Situation.KnownObserver("here", "us", false);
    Situation.KnownObserver lost = new Situation.KnownObserver("there", "region-alpha", true);
    room.seen = TestCluster.dead();

    situation.observers(List.of(here, lost));
    assertThat(circumstances().required(2)).isEqualTo(1);

    situation.observers(List.of(here, new Situation.KnownObserver("there", "us", true)));
    assertThat(circumstances().required(2)).as("it stood elsewhere").isEqualTo(2);

    room.fleet.add(room.observed());
    room.fleet.addAll(new TestFleet().clusters(1, "eu", "ap").lost("eu").seen());
    situation.observers(List.of(here, new Situation.KnownObserver("there", "eu", true)));
    assertThat(circumstances().required(2)).as("who is cut off sees two dark").isEqualTo(2);
    room.regions =
        List.of(
            new Region("region-alpha", "", 0, 0, "atlantic", List.of(), 1),
            new Region("eu", "", 0, 0, "atlantic", List.of(), 1),
            new Region("ap", "", 0, 0, "atlantic", List.of(), 1));
    assertThat(circumstances().required(2)).as("they may fail together").isEqualTo(1);
    situation.observers(List.of(here, new Situation.KnownObserver("there", "ap", true)));
    assertThat(circumstances().required(2)).as("that one answers").isEqualTo(2);
    room.fleet.clear();

    situation.observers(List.of(here, lost));
    room.seen = TestCluster.dead().region("beta", "region-alpha");
    assertThat(circumstances().required(2)).as("a server there answers").isEqualTo(2);
  }

  @Test
  void countsAllLiveVotersInOtherRegions() {
    room.seen = TestCluster.dead().observersRequired(3);
    assertThat(situation.observersRequired(room.observed())).isEqualTo(3);

    situation.observers(
        List.of(
            new Situation.KnownObserver("here", "us", false),
            new Situation.KnownObserver("yonder", "ap", false),
            new Situation.KnownObserver("there", "region-alpha", true)));

    assertThat(situation.observersRequired(room.observed())).isEqualTo(2);
  }

  @Test
  void neverExcludesAVoterWithoutARegion() {
    room.seen = TestCluster.dead();
    situation.observers(
        List.of(
            new Situation.KnownObserver("here", "us", false),
            new Situation.KnownObserver("there", null, true)));

    assertThat(circumstances().required(2)).isEqualTo(2);
  }

  @Test
  void rechecksTheCircuitBreakerBeforeAFailover() {
    room.seen = TestCluster.dead();
    fleet(Kind.HEALTHY, 0, 60);
    assertThat(situation.stillHolds(situation.routine(room.observed()))).isTrue();

    room.fleet.clear();
    fleet(Kind.PRIMARY_DEAD, 30, 60);
    Snapshot shared = situation.routine(room.observed());

    assertThat(shared.circumstances().storm()).isNull();
    assertThat(situation.stillHolds(shared)).isFalse();
  }

  @Test
  void doesNotCacheASmallFleet() {
    fleet(Kind.PRIMARY_SUSPECTED, 1, 19);
    assertThat(situation.suspected()).isEqualTo(1);

    room.fleet.clear();
    fleet(Kind.PRIMARY_SUSPECTED, 2, 19);
    assertThat(situation.suspected()).isEqualTo(2);
  }

  @ParameterizedTest(name = "the other is silent: {0}")
  @ValueSource(booleans = {true, false})
  void isAloneWhenNoOtherInstanceResponds(boolean silent) {
    situation.observers(
        List.of(
            new Situation.KnownObserver("here", "us", false),
            new Situation.KnownObserver("there", "eu", silent)));

    assertThat(situation.isAlone()).isEqualTo(silent);
  }

  @Test
  void returnsTheClosedRegions() {
    situation.closed(Set.of("eu"));

    assertThat(situation.closed()).containsExactly("eu");
  }

  private @Nullable Storm storm(Kind here) {
    Diagnosis diagnosis = new Diagnosis(here, null, "as the test says");
    return situation
        .glance(new ClusterObserved(room.seen.observations(), diagnosis))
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

  private Circumstances circumstances() {
    return situation.glance(room.observed()).circumstances();
  }
}
