package org.failoverdashboard.core.supervise.fleet;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.UUID;
import org.failoverdashboard.core.TestCluster;
import org.failoverdashboard.core.TestFleet;
import org.failoverdashboard.core.api.Storm;
import org.failoverdashboard.core.domain.StormBrake;
import org.failoverdashboard.core.supervise.FakeRoom;
import org.failoverdashboard.core.supervise.incidents.EventEmitter;
import org.failoverdashboard.regions.api.events.Actor;
import org.junit.jupiter.api.Test;

/** Tests that hypothetical failures affect only the circuit breaker's prediction. */
class ForeseenStormTest {
  private final FakeRoom room = new FakeRoom(TestCluster.healthy());
  private final StormBrake brake = new StormBrake(StormBrake.Limits.DEFAULT);
  private final Situation situation = situation();

  @Test
  void predictedRegionFailureDoesNotTrip() {
    room.fleet.addAll(new TestFleet().clusters(3, "eu", "us").clusters(1, "us", "eu").seen());

    assertThat(situation.foresee(node -> node.region().equals("eu"))).isNull();
  }

  @Test
  void predictedScatteredFailuresTrip() {
    room.fleet.addAll(TestFleet.scattered(4).seen());

    assertThat(situation.foresee(node -> node.region().startsWith("region-"))).isNotNull();
    assertThat(brake.on()).isFalse();
  }

  @Test
  void predictionKeepsATrippedBreaker() {
    room.fleet.addAll(TestFleet.scattered(4).failing(0, 1, 2).seen());
    situation.glance(room.fleet.getFirst());

    assertThat(brake.on()).isTrue();
    assertThat(situation.foresee(node -> false)).isNotNull();
  }

  @Test
  void predictedFailureAddsToActualFailures() {
    room.fleet.addAll(TestFleet.scattered(6).failing(0, 1).seen());

    assertThat(situation.ifPrimaryLost(room.fleet.getLast()).circumstances().storm())
        .isEqualTo(
            new Storm(
                3, 6, Duration.ZERO, "across several regions (region-0, region-1, region-5)"));
  }

  private Situation situation() {
    EventEmitter emitter = new EventEmitter(room.told::add, () -> new UUID(2, 2), room);
    Actor here = Actor.observer("here");
    FleetBrake fleet = new FleetBrake(brake, List::of, room.records, emitter, here, room);
    return new Situation(room, room, room.records, room.records, fleet, room);
  }
}
