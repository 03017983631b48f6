package org.failoverdashboard.core.supervise.fleet;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.UUID;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.core.TestCluster;
import org.failoverdashboard.core.TestFleet;
import org.failoverdashboard.core.api.MassFailure;
import org.failoverdashboard.core.domain.MassFailureDetector;
import org.failoverdashboard.core.supervise.SupervisorFixture;
import org.failoverdashboard.core.supervise.incidents.EventEmitter;
import org.junit.jupiter.api.Test;

/** Tests that hypothetical failures affect only the circuit breaker's prediction. */
class PredictedMassFailureTest {
  private final SupervisorFixture room = new SupervisorFixture(TestCluster.healthy());
  private final MassFailureDetector massFailures =
      new MassFailureDetector(MassFailureDetector.Limits.DEFAULT);
  private final SnapshotFactory snapshotFactory = situation();

  @Test
  void predictedRegionFailureDoesNotTrip() {
    room.fleet.addAll(new TestFleet().clusters(3, "eu", "us").clusters(1, "us", "eu").seen());

    assertThat(snapshotFactory.predictMassFailure(node -> node.region().equals("eu"))).isNull();
  }

  @Test
  void predictedScatteredFailuresTrip() {
    room.fleet.addAll(TestFleet.scattered(4).seen());

    assertThat(snapshotFactory.predictMassFailure(node -> node.region().startsWith("region-")))
        .isNotNull();
    assertThat(massFailures.isTripped()).isFalse();
  }

  @Test
  void predictionKeepsATrippedBreaker() {
    room.fleet.addAll(TestFleet.scattered(4).failing(0, 1, 2).seen());
    snapshotFactory.localSnapshot(room.fleet.getFirst());

    assertThat(massFailures.isTripped()).isTrue();
    assertThat(snapshotFactory.predictMassFailure(node -> false)).isNotNull();
  }

  @Test
  void predictedFailureAddsToActualFailures() {
    room.fleet.addAll(TestFleet.scattered(6).failing(0, 1).seen());

    assertThat(snapshotFactory.ifPrimaryLost(room.fleet.getLast()).circumstances().storm())
        .isEqualTo(
            new MassFailure(
                3, 6, Duration.ZERO, "across several regions (region-0, region-1, region-5)"));
  }

  private SnapshotFactory situation() {
    EventEmitter emitter = new EventEmitter(room.events::add, () -> new UUID(2, 2), room);
    Actor here = Actor.observer("here");
    FailoverCircuitBreaker fleet =
        new FailoverCircuitBreaker(massFailures, List::of, room.records, emitter, here, room);
    return new SnapshotFactory(room, room, room.records, room.records, fleet, room);
  }
}
