package org.failoverdashboard.core.supervise.fleet;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.core.TestCluster;
import org.failoverdashboard.core.TestFleet;
import org.failoverdashboard.core.supervise.SupervisorFixture;
import org.failoverdashboard.monitoring.api.observations.ClusterObserved;
import org.junit.jupiter.api.Test;

class FailoverCircuitBreakerTest {
  private final SupervisorFixture fixture = new SupervisorFixture(TestCluster.healthy());
  private final FailoverCircuitBreaker breaker = fixture.breaker();

  @Test
  void leaderRecordsBreakerTripOnce() {
    assertThat(requireNonNull(breaker.evaluate(fleetWithFailures(0, 1, 2))).failing()).isEqualTo(3);
    breaker.evaluate(fleetWithFailures(0, 1, 2));

    assertThat(breaker.isTripped()).isTrue();
    DomainEvent event = fixture.events.getFirst();
    assertThat(fixture.eventTypes()).containsExactly("fleet.storm_brake_engaged");
    assertThat(event.stream()).isEqualTo("system");
    assertThat(event.reason())
        .isEqualTo(
            "3 of 6 clusters are failing at once, across several regions (region-0,"
                + " region-1, region-2): automatic failover is blocked until the circuit"
                + " breaker is released");
    assertThat(event.payload()).containsEntry("failing", 3).containsEntry("watched", 6);
  }

  @Test
  void nonLeaderTripsBreakerWithoutEmittingEvent() {
    fixture.repository.ownToken = 2;
    assertThat(breaker.evaluate(fleetWithFailures(0, 1, 2))).isNotNull();
    assertThat(fixture.events).isEmpty();

    fixture.repository.ownToken = 1;
    breaker.evaluate(fleetWithFailures(0, 1, 2));
    assertThat(fixture.eventTypes()).containsExactly("fleet.storm_brake_engaged");
  }

  @Test
  void emitsNoEventWithoutMassFailure() {
    assertThat(breaker.evaluate(fleetWithFailures(0, 1))).isNull();

    assertThat(breaker.isTripped()).isFalse();
    assertThat(fixture.events).isEmpty();
  }

  @Test
  void recordsTheEndOfAMassFailureOnce() {
    breaker.evaluate(fleetWithFailures(0, 1, 2));
    for (int evaluation = 0; evaluation < 3; evaluation++) {
      fixture.advance(Duration.ofMinutes(10));
      breaker.evaluate(fleetWithFailures());
    }

    assertThat(breaker.isTripped()).isFalse();
    assertThat(fixture.eventTypes())
        .containsExactly("fleet.storm_brake_engaged", "fleet.storm_brake_ended");
  }

  @Test
  void breakerCannotBeReleasedUnlessTripped() {
    assertThat(breaker.releaseEvent(Actor.user("ops"), "it was the switch")).isEmpty();
    assertThat(breaker.reset()).isFalse();

    assertThat(fixture.events).isEmpty();
  }

  @Test
  void releaseByAnotherInstanceEmitsNoEvent() {
    breaker.evaluate(fleetWithFailures(0, 1, 2));

    assertThat(breaker.reset()).isTrue();

    assertThat(breaker.evaluate(fleetWithFailures(0, 1, 2))).isNull();
    assertThat(fixture.eventTypes()).containsExactly("fleet.storm_brake_engaged");
  }

  @Test
  void breakerTripsAgainAfterManualRelease() {
    breaker.evaluate(fleetWithFailures(0, 1, 2));
    assertThat(breaker.massFailure().orElseThrow().failing()).isEqualTo(3);
    fixture.advance(Duration.ofSeconds(2));
    breaker.release(breaker.releaseEvent(Actor.user("ops"), "it was the switch").orElseThrow());

    assertThat(breaker.isTripped()).isFalse();
    assertThat(breaker.massFailure()).isEmpty();
    assertThat(breaker.evaluate(fleetWithFailures(0, 1, 2))).as("those were released").isNull();
    DomainEvent releaseEvent = fixture.events.getLast();
    assertThat(releaseEvent.type()).isEqualTo("fleet.storm_brake_released");
    assertThat(releaseEvent.actor()).isEqualTo(Actor.user("ops"));
    assertThat(releaseEvent.reason()).isEqualTo("it was the switch");
    assertThat(releaseEvent.payload())
        .containsEntry("failing", 3)
        .containsEntry("watched", 6)
        .containsEntry("lasting_ms", 2_000L);

    breaker.evaluate(fleetWithFailures());
    breaker.evaluate(fleetWithFailures(0, 1, 2));
    assertThat(fixture.eventTypes()).endsWith("fleet.storm_brake_engaged").hasSize(3);
  }

  /** Six clusters all over the world. */
  private static List<ClusterObserved> fleetWithFailures(int... clusterNumbers) {
    return TestFleet.scattered(6).failPrimaries(clusterNumbers).observedClusters();
  }
}
