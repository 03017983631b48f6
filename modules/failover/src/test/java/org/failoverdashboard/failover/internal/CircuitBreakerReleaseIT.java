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
import org.junit.jupiter.api.Test;

/** Tests that a circuit breaker release applies once on every instance. */
class CircuitBreakerReleaseIT extends LeaderClusterFixture {
  private static final MassFailureDetector.Limits ANY_IS_A_STORM =
      new MassFailureDetector.Limits(1, 1, Duration.ofMinutes(1), Duration.ofHours(1));

  private final List<DomainEvent> recorded = new ArrayList<>();

  @BeforeEach
  void nothingRecorded() {
    recorded.clear();
  }

  @Test
  void releaseAppliesOnceOnOtherInstances() throws SQLException {
    MassFailureDetector ours = engaged();
    MassFailureDetector theirs = engaged();
    JdbcCircuitBreakerService here = massFailures("here", ours);
    JdbcCircuitBreakerService there = massFailures("there", theirs);
    here.read();
    there.read();

    CircuitBreakerState off = here.release(ADMIN, " the region is lost indeed ");
    there.read();

    assertThat(off.on()).isFalse();
    assertThat(ours.isTripped()).isFalse();
    assertThat(theirs.isTripped()).isFalse();
    assertThat(events)
        .extracting(DomainEvent::type, DomainEvent::actor, DomainEvent::reason)
        .containsExactly(tuple("fleet.storm_brake_released", ADMIN, "the region is lost indeed"));

    assertThat(recorded).isEqualTo(events);

    storm(ours, 10);
    storm(theirs, 10);
    here.read();
    there.read();

    assertThat(ours.isTripped()).isTrue();
    assertThat(theirs.isTripped()).isTrue();
  }

  @Test
  void ignoresAReleaseFromBeforeStartup() throws SQLException {
    massFailures("here", engaged()).release(ADMIN, "why");
    MassFailureDetector later = engaged();

    massFailures("there", later).read();

    assertThat(later.isTripped()).isTrue();
  }

  @Test
  void releaseRequiresATrippedBreakerAndAReason() throws SQLException {
    MassFailureDetector on = engaged();
    JdbcCircuitBreakerService off = massFailures("here", new MassFailureDetector(ANY_IS_A_STORM));

    assertThatThrownBy(() -> off.release(ADMIN, "why"))
        .isInstanceOf(InventoryConflictException.class)
        .hasMessageContaining("instance here has not tripped");
    assertThatThrownBy(() -> massFailures("here", on).release(ADMIN, " "))
        .isInstanceOf(InvalidInputException.class);
    assertThat(on.isTripped()).isTrue();
    assertThat(massFailures("here", on).newest()).isNull();
    assertThat(events).isEmpty();
    assertThat(recorded).isEmpty();
  }

  @Test
  void releaseFailsIfItsEventCannotBeStored() throws SQLException {
    MassFailureDetector on = engaged();
    JdbcCircuitBreakerService here = massFailures("here", on);
    history =
        (_, _) -> {
          throw new SQLException("no room");
        };

    assertThatThrownBy(() -> here.release(ADMIN, "why"))
        .isInstanceOf(ControlDatabaseException.class);

    assertThat(here.newest()).isNull();
    assertThat(on.isTripped()).isTrue();
    assertThat(events).isEmpty();
  }

  private MassFailureDetector engaged() {
    MassFailureDetector massFailures = new MassFailureDetector(ANY_IS_A_STORM);
    storm(massFailures, 1);
    return massFailures;
  }

  /** Nobody elsewhere could testify. */
  private void storm(MassFailureDetector massFailures, int number) {
    Cluster like = known();
    ClusterId id = new ClusterId(new UUID(0, number));
    Cluster cluster = new Cluster(id, "c", like.policy(), List.of(old), 0, old.id(), false, 0);
    ClusterObserved dead =
        new ClusterObserved(
            new ClusterObservations(cluster, List.of(NodeObservations.none(old))),
            new Diagnosis(Diagnosis.Kind.PRIMARY_DEAD, old.id(), "as the test says"));
    massFailures.update(
        new RegionOutageDetector(List.of(dead), Map.of()), new SystemTime().nanoTime());
  }

  private JdbcCircuitBreakerService massFailures(
      String observer, MassFailureDetector massFailures) {
    SystemTime time = new SystemTime();
    UuidV7 ids = new UuidV7(time, new SecureRandom());
    EventEmitter emitter = new EventEmitter(events::add, ids, time);
    Actor actor = Actor.observer(observer);
    return new JdbcCircuitBreakerService(
        new FailoverCircuitBreaker(massFailures, List::of, lease, emitter, actor, time),
        database,
        (connection, told) -> {
          history.append(connection, told);
          recorded.addAll(told);
        },
        lease,
        observer);
  }
}
