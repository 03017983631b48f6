package org.failoverdashboard.monitoring.internal.simulation;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Event;
import jakarta.enterprise.inject.Produces;
import jakarta.enterprise.inject.Typed;
import jakarta.inject.Singleton;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import javax.sql.DataSource;
import org.failoverdashboard.common.ControlDatabase;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.common.settings.Setting;
import org.failoverdashboard.common.tasks.PeriodicTask;
import org.failoverdashboard.common.time.IdGenerator;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.monitoring.api.simulation.FaultSimulationService;
import org.failoverdashboard.monitoring.api.simulation.FaultSimulationService.SimulationsChanged;
import org.failoverdashboard.monitoring.internal.simulation.RunningSimulations.SimulationDependencies;
import org.failoverdashboard.regions.api.inventory.Inventory;

/** CDI producers for the fault simulation service and its periodic refresh. */
@ApplicationScoped
class SimulationBeans {
  @Produces
  static PeriodicTask refresh(RunningSimulations simulations) {
    return new PeriodicTask("refresh-simulations", Duration.ofSeconds(1), simulations::refresh);
  }

  /** {@code FAILOVER_LAB_CONTROL} is set only for an instance that a lab starts. */
  @Produces
  @Singleton
  @Typed({RunningSimulations.class, FaultSimulationService.class})
  RunningSimulations simulations(
      DataSource database,
      ControlDatabase control,
      Inventory inventory,
      @Setting.Value(Setting.LAB_CONTROL) Optional<String> labControlFile,
      @Setting.Value(Setting.INSTANCE) String instanceName,
      Event<DomainEvent> events,
      Event<SimulationsChanged> changed,
      IdGenerator idGenerator,
      Time time) {
    LabControlClient labClient =
        labControlFile.map(file -> new LabControlClient(Path.of(file))).orElse(null);
    return new RunningSimulations(
        new SimulationStore(database),
        new LabFaultInjector(labClient, inventory, time),
        new SimulationDependencies(
            control,
            inventory,
            events::fire,
            () -> changed.fire(new SimulationsChanged()),
            instanceName,
            idGenerator,
            time));
  }
}
