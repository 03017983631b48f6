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
  private final SupervisorFixture room = new SupervisorFixture(TestCluster.healthy());
  private final FailoverCircuitBreaker breaker = room.breaker();

  @Test
  void leaderRecordsATripOnce() {
    assertThat(requireNonNull(breaker.evaluate(failing(0, 1, 2))).failing()).isEqualTo(3);
    breaker.evaluate(failing(0, 1, 2));

    assertThat(breaker.isTripped()).isTrue();
    DomainEvent told = room.events.getFirst();
    assertThat(room.eventTypes()).containsExactly("fleet.storm_brake_engaged");
    assertThat(told.stream()).isEqualTo("system");
    assertThat(told.reason())
        .isEqualTo(
            "3 of 6 clusters are failing at once, across several regions (region-0,"
                + " region-1, region-2): automatic failover is blocked until the circuit"
                + " breaker is released");
    assertThat(told.payload()).containsEntry("failing", 3).containsEntry("watched", 6);
  }

  @Test
  void nonLeaderTripsWithoutAnEvent() {
    room.records.own = 2;
    assertThat(breaker.evaluate(failing(0, 1, 2))).isNotNull();
    assertThat(room.events).isEmpty();

    room.records.own = 1;
    breaker.evaluate(failing(0, 1, 2));
    assertThat(room.eventTypes()).containsExactly("fleet.storm_brake_engaged");
  }

  @Test
  void emitsNothingWithoutAMassFailure() {
    assertThat(breaker.evaluate(failing(0, 1))).isNull();

    assertThat(breaker.isTripped()).isFalse();
    assertThat(room.events).isEmpty();
  }

  @Test
  void recordsTheEndOfAMassFailureOnce() {
    breaker.evaluate(failing(0, 1, 2));
    for (int looks = 0; looks < 3; looks++) {
      room.advance(Duration.ofMinutes(10));
      breaker.evaluate(failing());
    }

    assertThat(breaker.isTripped()).isFalse();
    assertThat(room.eventTypes())
        .containsExactly("fleet.storm_brake_engaged", "fleet.storm_brake_ended");
  }

  @Test
  void cannotBeReleasedUnlessTripped() {
    assertThat(breaker.releaseEvent(Actor.person("ops"), "it was the switch")).isEmpty();
    assertThat(breaker.reset()).isFalse();

    assertThat(room.events).isEmpty();
  }

  @Test
  void remoteReleaseEmitsNoEvent() {
    breaker.evaluate(failing(0, 1, 2));

    assertThat(breaker.reset()).isTrue();

    assertThat(breaker.evaluate(failing(0, 1, 2))).isNull();
    assertThat(room.eventTypes()).containsExactly("fleet.storm_brake_engaged");
  }

  @Test
  void tripsAgainAfterAManualRelease() {
    breaker.evaluate(failing(0, 1, 2));
    assertThat(breaker.massFailure().orElseThrow().failing()).isEqualTo(3);
    room.advance(Duration.ofSeconds(2));
    breaker.release(breaker.releaseEvent(Actor.person("ops"), "it was the switch").orElseThrow());

    assertThat(breaker.isTripped()).isFalse();
    assertThat(breaker.massFailure()).isEmpty();
    assertThat(breaker.evaluate(failing(0, 1, 2))).as("those were released").isNull();
    DomainEvent released = room.events.getLast();
    assertThat(released.type()).isEqualTo("fleet.storm_brake_released");
    assertThat(released.actor()).isEqualTo(Actor.person("ops"));
    assertThat(released.reason()).isEqualTo("it was the switch");
    assertThat(released.payload())
        .containsEntry("failing", 3)
        .containsEntry("watched", 6)
        .containsEntry("lasting_ms", 2_000L);

    breaker.evaluate(failing());
    breaker.evaluate(failing(0, 1, 2));
    assertThat(room.eventTypes()).endsWith("fleet.storm_brake_engaged").hasSize(3);
  }

  /** Six clusters all over the world. */
  private static List<ClusterObserved> failing(int... numbers) {
    return TestFleet.scattered(6).failing(numbers).seen();
  }
}
