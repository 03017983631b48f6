package org.failoverdashboard.core.supervise.fleet;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.failoverdashboard.core.TestCluster;
import org.failoverdashboard.core.TestFleet;
import org.failoverdashboard.core.supervise.FakeRoom;
import org.failoverdashboard.monitoring.api.observations.ClusterObserved;
import org.failoverdashboard.regions.api.events.Actor;
import org.failoverdashboard.regions.api.events.DomainEvent;
import org.junit.jupiter.api.Test;

class FleetBrakeTest {
  private final FakeRoom room = new FakeRoom(TestCluster.healthy());
  private final FleetBrake brake = room.brake();

  @Test
  void leaderRecordsATripOnce() {
    assertThat(requireNonNull(brake.look(failing(0, 1, 2))).failing()).isEqualTo(3);
    brake.look(failing(0, 1, 2));

    assertThat(brake.on()).isTrue();
    DomainEvent told = room.told.getFirst();
    assertThat(room.toldTypes()).containsExactly("fleet.storm_brake_engaged");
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
    assertThat(brake.look(failing(0, 1, 2))).isNotNull();
    assertThat(room.told).isEmpty();

    room.records.own = 1;
    brake.look(failing(0, 1, 2));
    assertThat(room.toldTypes()).containsExactly("fleet.storm_brake_engaged");
  }

  @Test
  void emitsNothingWithoutAMassFailure() {
    assertThat(brake.look(failing(0, 1))).isNull();

    assertThat(brake.on()).isFalse();
    assertThat(room.told).isEmpty();
  }

  @Test
  void recordsTheEndOfAMassFailureOnce() {
    brake.look(failing(0, 1, 2));
    for (int looks = 0; looks < 3; looks++) {
      room.passes(Duration.ofMinutes(10));
      brake.look(failing());
    }

    assertThat(brake.on()).isFalse();
    assertThat(room.toldTypes())
        .containsExactly("fleet.storm_brake_engaged", "fleet.storm_brake_ended");
  }

  @Test
  void cannotBeReleasedUnlessTripped() {
    assertThat(brake.releasing(Actor.person("ops"), "it was the switch")).isEmpty();
    assertThat(brake.takeOff()).isFalse();

    assertThat(room.told).isEmpty();
  }

  @Test
  void remoteReleaseEmitsNoEvent() {
    brake.look(failing(0, 1, 2));

    assertThat(brake.takeOff()).isTrue();

    assertThat(brake.look(failing(0, 1, 2))).isNull();
    assertThat(room.toldTypes()).containsExactly("fleet.storm_brake_engaged");
  }

  @Test
  void tripsAgainAfterAManualRelease() {
    brake.look(failing(0, 1, 2));
    assertThat(brake.storm().orElseThrow().failing()).isEqualTo(3);
    room.passes(Duration.ofSeconds(2));
    brake.release(brake.releasing(Actor.person("ops"), "it was the switch").orElseThrow());

    assertThat(brake.on()).isFalse();
    assertThat(brake.storm()).isEmpty();
    assertThat(brake.look(failing(0, 1, 2))).as("those were released").isNull();
    DomainEvent released = room.told.getLast();
    assertThat(released.type()).isEqualTo("fleet.storm_brake_released");
    assertThat(released.actor()).isEqualTo(Actor.person("ops"));
    assertThat(released.reason()).isEqualTo("it was the switch");
    assertThat(released.payload())
        .containsEntry("failing", 3)
        .containsEntry("watched", 6)
        .containsEntry("lasting_ms", 2_000L);

    brake.look(failing());
    brake.look(failing(0, 1, 2));
    assertThat(room.toldTypes()).endsWith("fleet.storm_brake_engaged").hasSize(3);
  }

  /** Six clusters all over the world. */
  private static List<ClusterObserved> failing(int... numbers) {
    return TestFleet.scattered(6).failing(numbers).seen();
  }
}
