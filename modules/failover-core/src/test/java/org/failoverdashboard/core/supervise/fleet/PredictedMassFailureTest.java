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
  private final SupervisorFixture fixture = new SupervisorFixture(TestCluster.healthy());
  private final MassFailureDetector massFailures =
      new MassFailureDetector(MassFailureDetector.Limits.DEFAULT);
  private final SnapshotFactory snapshotFactory = createSnapshotFactory();

  @Test
  void predictedRegionFailureWouldNotTripBreaker() {
    fixture.fleet.addAll(
        new TestFleet().addClusters(3, "eu", "us").addClusters(1, "us", "eu").observedClusters());

    assertThat(snapshotFactory.predictMassFailure(node -> node.region().equals("eu"))).isNull();
  }

  @Test
  void predictedScatteredFailuresWouldTripBreaker() {
    fixture.fleet.addAll(TestFleet.scattered(4).observedClusters());

    assertThat(snapshotFactory.predictMassFailure(node -> node.region().startsWith("region-")))
        .isNotNull();
    assertThat(massFailures.isTripped()).isFalse();
  }

  @Test
  void predictionReportsMassFailureWhileBreakerIsTripped() {
    fixture.fleet.addAll(TestFleet.scattered(4).failPrimaries(0, 1, 2).observedClusters());
    snapshotFactory.localSnapshot(fixture.fleet.getFirst());

    assertThat(massFailures.isTripped()).isTrue();
    assertThat(snapshotFactory.predictMassFailure(node -> false)).isNotNull();
  }

  @Test
  void predictedFailureAddsToActualFailures() {
    fixture.fleet.addAll(TestFleet.scattered(6).failPrimaries(0, 1).observedClusters());

    assertThat(snapshotFactory.ifPrimaryLost(fixture.fleet.getLast()).circumstances().massFailure())
        .isEqualTo(
            new MassFailure(
                3, 6, Duration.ZERO, "across several regions (region-0, region-1, region-5)"));
  }

  private SnapshotFactory createSnapshotFactory() {
    EventEmitter emitter = new EventEmitter(fixture.events::add, () -> new UUID(2, 2), fixture);
    Actor instanceActor = Actor.instance("here");
    FailoverCircuitBreaker breaker =
        new FailoverCircuitBreaker(
            massFailures, List::of, fixture.repository, emitter, instanceActor, fixture);
    return new SnapshotFactory(
        fixture, fixture, fixture.repository, fixture.repository, breaker, fixture);
  }
}
