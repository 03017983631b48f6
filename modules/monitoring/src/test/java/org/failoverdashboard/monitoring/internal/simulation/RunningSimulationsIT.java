package org.failoverdashboard.monitoring.internal.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.security.SecureRandom;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.common.time.SystemTime;
import org.failoverdashboard.common.time.UuidV7;
import org.failoverdashboard.fixtures.ControlPostgres;
import org.failoverdashboard.fixtures.FixedInventory;
import org.failoverdashboard.fixtures.ReadyDatabase;
import org.failoverdashboard.monitoring.ObservationScenario;
import org.failoverdashboard.monitoring.api.simulation.Simulation;
import org.failoverdashboard.monitoring.api.simulation.SimulationForm;
import org.failoverdashboard.regions.api.errors.InventoryConflictException;
import org.failoverdashboard.regions.api.errors.NotInInventoryException;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Tests fault simulations on a real control database, with two instances and no lab. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("monitoring")
class RunningSimulationsIT {
  private static final Actor ADMIN = Actor.user("admin");

  private final SystemTime time = new SystemTime();
  private final List<DomainEvent> events = new ArrayList<>();
  @AutoClose private ControlPostgres control;
  private int changeCount;
  private RunningSimulations local;
  private RunningSimulations remote;

  @BeforeAll
  void start(@TempDir Path directory) {
    control = new ControlPostgres(directory);
  }

  @BeforeEach
  void resetSimulations() throws SQLException {
    control.execute("truncate simulation");
    local = createInstance("here");
    remote = createInstance("there");
    events.clear();
    changeCount = 0;
  }

  @Test
  void simulationIsVisibleToOtherInstances() {
    Simulation simulation = local.start(outage("node:orders/n2"), ADMIN);
    remote.refresh();

    assertThat(local.running()).containsExactly(simulation);
    assertThat(remote.running()).containsExactly(simulation);
    assertThat(simulation.real()).isFalse();
    assertThat(changeCount).isEqualTo(2);
    assertThat(events).extracting(DomainEvent::type).containsExactly("simulation.started");
    assertThat(events.getFirst().reason())
        .contains("outage on node n2 of orders is simulated", "triggers no action", "(exercise)");
  }

  @Test
  void expiryIsRecordedOnce() throws SQLException {
    local.start(outage("node:orders/n2"), ADMIN);
    remote.refresh();

    control.execute("update simulation set ends_at = clock_timestamp()");
    local.refresh();
    remote.refresh();

    assertThat(local.running()).isEmpty();
    assertThat(remote.running()).isEmpty();
    assertThat(events)
        .extracting(DomainEvent::type)
        .containsExactly("simulation.started", "simulation.ended");
    assertThat(events.getLast().actor()).isEqualTo(Actor.instance("here"));
  }

  @Test
  void anyInstanceCanStopSimulationOnce() {
    UUID id = local.start(outage("region:region-n1"), ADMIN).id();

    remote.stop(id, Actor.user("other"));
    local.refresh();

    assertThat(local.running()).isEmpty();
    assertThat(events.getLast().type()).isEqualTo("simulation.ended");
    assertThat(events.getLast().stream()).isEqualTo("region:region-n1");
    assertThat(events.getLast().actor()).isEqualTo(Actor.user("other"));
    assertThatThrownBy(() -> local.stop(id, ADMIN)).isInstanceOf(NotInInventoryException.class);
  }

  @Test
  void stopAllEndsEverySimulation() {
    local.start(outage("node:orders/n1"), ADMIN);
    remote.start(outage("link:orders/n1/n2"), ADMIN);

    assertThat(local.stopAll(ADMIN)).isEqualTo(2);
    assertThat(local.running()).isEmpty();
    assertThat(local.stopAll(ADMIN)).isZero();
  }

  @Test
  void rejectsSimulationsBeyondLimit() {
    for (int i = 0; i < 20; i++) {
      local.start(outage("node:orders/n1"), ADMIN);
    }

    assertThatThrownBy(() -> local.start(outage("node:orders/n1"), ADMIN))
        .isInstanceOf(InventoryConflictException.class)
        .hasMessageContaining("20 simulations are already running");
  }

  private RunningSimulations createInstance(String name) {
    FixedInventory inventory = new FixedInventory(ObservationScenario.cluster("n1", "n2"));
    return new RunningSimulations(
        new SimulationStore(control.dataSource()),
        new LabFaultInjector(null, inventory, time),
        new RunningSimulations.SimulationDependencies(
            new ReadyDatabase(),
            inventory,
            events::add,
            () -> changeCount++,
            name,
            new UuidV7(time, new SecureRandom()),
            time));
  }

  private static SimulationForm outage(String target) {
    return new SimulationForm("outage", target, null, 60L, "exercise");
  }
}
