package org.failoverdashboard.failover.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import java.security.SecureRandom;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.failoverdashboard.common.ControlDatabaseException;
import org.failoverdashboard.common.errors.InvalidInputException;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.common.time.SystemTime;
import org.failoverdashboard.common.time.UuidV7;
import org.failoverdashboard.core.domain.MassFailureDetector;
import org.failoverdashboard.core.domain.RegionOutageDetector;
import org.failoverdashboard.core.supervise.fleet.FailoverCircuitBreaker;
import org.failoverdashboard.core.supervise.incidents.EventEmitter;
import org.failoverdashboard.failover.api.CircuitBreakerState;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations;
import org.failoverdashboard.monitoring.api.observations.ClusterObserved;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.regions.api.errors.InventoryConflictException;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that a circuit breaker release applies once on every instance. */
@Tag("operations")
class CircuitBreakerReleaseIT extends LeaderClusterFixture {
  private static final MassFailureDetector.Limits TRIP_ON_FIRST_FAILURE =
      new MassFailureDetector.Limits(1, 1, Duration.ofMinutes(1), Duration.ofHours(1));

  private final List<DomainEvent> recordedEvents = new ArrayList<>();

  @BeforeEach
  void clearRecordedEvents() {
    recordedEvents.clear();
  }

  @Test
  void otherInstancesApplyABreakerReleaseOnce() throws SQLException {
    MassFailureDetector localDetector = trippedDetector();
    MassFailureDetector remoteDetector = trippedDetector();
    JdbcCircuitBreakerService localService = circuitBreakerService("here", localDetector);
    JdbcCircuitBreakerService remoteService = circuitBreakerService("there", remoteDetector);
    localService.pollReleases();
    remoteService.pollReleases();

    CircuitBreakerState releasedState = localService.release(ADMIN, " the region is lost indeed ");
    remoteService.pollReleases();

    assertThat(releasedState.on()).isFalse();
    assertThat(localDetector.isTripped()).isFalse();
    assertThat(remoteDetector.isTripped()).isFalse();
    assertThat(events)
        .extracting(DomainEvent::type, DomainEvent::actor, DomainEvent::reason)
        .containsExactly(tuple("fleet.storm_brake_released", ADMIN, "the region is lost indeed"));

    assertThat(recordedEvents).isEqualTo(events);

    reportDeadPrimary(localDetector, 10);
    reportDeadPrimary(remoteDetector, 10);
    localService.pollReleases();
    remoteService.pollReleases();

    assertThat(localDetector.isTripped()).isTrue();
    assertThat(remoteDetector.isTripped()).isTrue();
  }

  @Test
  void ignoresAReleaseFromBeforeStartup() throws SQLException {
    circuitBreakerService("here", trippedDetector()).release(ADMIN, "why");
    MassFailureDetector laterDetector = trippedDetector();

    circuitBreakerService("there", laterDetector).pollReleases();

    assertThat(laterDetector.isTripped()).isTrue();
  }

  @Test
  void releaseRequiresATrippedBreakerAndAReason() throws SQLException {
    MassFailureDetector trippedDetector = trippedDetector();
    JdbcCircuitBreakerService untrippedService =
        circuitBreakerService("here", new MassFailureDetector(TRIP_ON_FIRST_FAILURE));

    assertThatThrownBy(() -> untrippedService.release(ADMIN, "why"))
        .isInstanceOf(InventoryConflictException.class)
        .hasMessageContaining("instance here has not tripped");
    assertThatThrownBy(() -> circuitBreakerService("here", trippedDetector).release(ADMIN, " "))
        .isInstanceOf(InvalidInputException.class);
    assertThat(trippedDetector.isTripped()).isTrue();
    assertThat(circuitBreakerService("here", trippedDetector).findLatestReleaseId()).isNull();
    assertThat(events).isEmpty();
    assertThat(recordedEvents).isEmpty();
  }

  @Test
  void releaseFailsIfItsEventCannotBeStored() throws SQLException {
    MassFailureDetector trippedDetector = trippedDetector();
    JdbcCircuitBreakerService localService = circuitBreakerService("here", trippedDetector);
    eventStore =
        (_, _) -> {
          throw new SQLException("no room");
        };

    assertThatThrownBy(() -> localService.release(ADMIN, "why"))
        .isInstanceOf(ControlDatabaseException.class);

    assertThat(localService.findLatestReleaseId()).isNull();
    assertThat(trippedDetector.isTripped()).isTrue();
    assertThat(events).isEmpty();
  }

  private MassFailureDetector trippedDetector() {
    MassFailureDetector massFailures = new MassFailureDetector(TRIP_ON_FIRST_FAILURE);
    reportDeadPrimary(massFailures, 1);
    return massFailures;
  }

  /** Reports a dead primary that has no witness in another region. */
  private void reportDeadPrimary(MassFailureDetector massFailures, int number) {
    Cluster template = cluster();
    ClusterId id = new ClusterId(new UUID(0, number));
    Cluster cluster =
        new Cluster(id, "c", template.policy(), List.of(oldPrimary), 0, oldPrimary.id(), false, 0);
    ClusterObserved deadCluster =
        new ClusterObserved(
            new ClusterObservations(cluster, List.of(NodeObservations.none(oldPrimary))),
            new Diagnosis(Diagnosis.Kind.PRIMARY_DEAD, oldPrimary.id(), "as the test says"));
    massFailures.update(
        new RegionOutageDetector(List.of(deadCluster), Map.of()), new SystemTime().nanoTime());
  }

  private JdbcCircuitBreakerService circuitBreakerService(
      String instanceName, MassFailureDetector massFailures) {
    SystemTime time = new SystemTime();
    UuidV7 ids = new UuidV7(time, new SecureRandom());
    EventEmitter emitter = new EventEmitter(events::add, ids, time);
    Actor actor = Actor.instance(instanceName);
    return new JdbcCircuitBreakerService(
        new FailoverCircuitBreaker(massFailures, List::of, lease, emitter, actor, time),
        database,
        (connection, newEvents) -> {
          eventStore.append(connection, newEvents);
          recordedEvents.addAll(newEvents);
        },
        lease,
        instanceName);
  }
}
