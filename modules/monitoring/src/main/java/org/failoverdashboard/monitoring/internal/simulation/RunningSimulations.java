package org.failoverdashboard.monitoring.internal.simulation;

import static java.lang.System.Logger.Level.DEBUG;
import static java.lang.System.Logger.Level.WARNING;

import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.failoverdashboard.common.ControlDatabase;
import org.failoverdashboard.common.errors.InvalidInputException;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.common.postgres.SqlErrors;
import org.failoverdashboard.common.time.IdGenerator;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.monitoring.api.simulation.FaultSimulationService;
import org.failoverdashboard.monitoring.api.simulation.Simulation;
import org.failoverdashboard.monitoring.api.simulation.Simulation.Place;
import org.failoverdashboard.monitoring.api.simulation.SimulationForm;
import org.failoverdashboard.monitoring.api.views.ClusterView;
import org.failoverdashboard.monitoring.domain.SimulationOverlay;
import org.failoverdashboard.monitoring.domain.SimulationValidator;
import org.failoverdashboard.monitoring.domain.SimulationValidator.ValidatedSimulation;
import org.failoverdashboard.monitoring.internal.simulation.LabControlClient.LabRefusedException;
import org.failoverdashboard.monitoring.internal.simulation.SimulationStore.End;
import org.failoverdashboard.regions.api.errors.InventoryConflictException;
import org.failoverdashboard.regions.api.errors.NotInInventoryException;
import org.failoverdashboard.regions.api.inventory.Inventory;

/**
 * Manages the running fault simulations. They are stored in the control database, which each
 * instance reads once per second. An instance removes the faults that it injected into its lab.
 */
final class RunningSimulations implements FaultSimulationService {
  private static final System.Logger LOG = System.getLogger(RunningSimulations.class.getName());

  private static final int MAX_RUNNING = 20;

  /**
   * A lab standby requests a keepalive after 5 s and disconnects after 10 s ({@code
   * wal_receiver_timeout}), so much more lag would cause an outage.
   */
  private static final Duration MAX_REAL_LAG = Duration.ofSeconds(3);

  /**
   * The dependencies of the service.
   *
   * @param events receives the events to record
   * @param changed called when the set of running simulations changes
   */
  record SimulationDependencies(
      ControlDatabase control,
      Inventory inventory,
      Consumer<DomainEvent> events,
      Runnable changed,
      String instance,
      IdGenerator ids,
      Time time) {}

  private final SimulationStore store;
  private final LabFaultInjector lab;
  private final SimulationDependencies dependencies;
  private final ReentrantLock refreshLock = new ReentrantLock();
  private volatile List<Simulation> running = List.of();

  RunningSimulations(
      SimulationStore store, LabFaultInjector lab, SimulationDependencies dependencies) {
    this.store = store;
    this.lab = lab;
    this.dependencies = dependencies;
  }

  @Override
  public List<Simulation> running() {
    return running;
  }

  @Override
  public ClusterView applyTo(ClusterView view) {
    List<Simulation> now = running;
    return now.isEmpty() ? view : SimulationOverlay.apply(view, now, dependencies.time().now());
  }

  @Override
  public boolean isLab(String cluster, String node) {
    return lab.isLabNode(cluster, node);
  }

  @Override
  public Simulation start(SimulationForm form, Actor actor) {
    ValidatedSimulation validatedSimulation =
        SimulationValidator.validate(form, dependencies.inventory());
    List<Place> places = lab.markLabPlaces(validatedSimulation.places());
    if (validatedSimulation.lag().compareTo(MAX_REAL_LAG) > 0
        && places.stream().anyMatch(Place::real)) {
      throw new InvalidInputException(
          "lag_ms",
          "must be at most %d ms in a lab, because more lag disconnects its standbys, was %d"
              .formatted(MAX_REAL_LAG.toMillis(), validatedSimulation.lag().toMillis()));
    }
    UUID id = dependencies.ids().next();
    Simulation simulation =
        runQuery(() -> store.insert(id, validatedSimulation, places, actor, MAX_RUNNING))
            .orElseThrow(() ->
                new InventoryConflictException(
                    "", MAX_RUNNING + " simulations are already running. Stop one first."));
    // Register the simulation first, so that its effects are attributed to it.
    refresh();
    startInLab(simulation, validatedSimulation.lasting());
    recordEvent(
        simulation,
        "simulation.started",
        actor,
        simulation.words() + " is simulated; " + simulation.manner());
    return simulation;
  }

  private void startInLab(Simulation simulation, Duration duration) {
    try {
      lab.injectFaults(simulation, duration);
    } catch (LabRefusedException refused) {
      runQuery(() -> store.end(simulation.id(), End.FAILED));
      endInLab(simulation);
      refresh();
      throw new InventoryConflictException("target", String.valueOf(refused.getMessage()));
    }
  }

  @Override
  public void stop(UUID id, Actor actor) {
    Simulation simulation =
        runQuery(() -> store.end(id, End.STOPPED))
            .orElseThrow(
                () -> new NotInInventoryException("Simulation " + id + " is not running."));
    finish(simulation, actor, "was stopped");
    refresh();
  }

  @Override
  public int stopAll(Actor actor) {
    int count = 0;
    for (Simulation simulation : runQuery(store::findRunning)) {
      if (runQuery(() -> store.end(simulation.id(), End.STOPPED)).isPresent()) {
        finish(simulation, actor, "was stopped");
        count++;
      }
    }
    refresh();
    return count;
  }

  /** Ends expired simulations and loads the changes made by other instances. */
  void refresh() {
    refreshLock.lock();
    try {
      if (dependencies.control().migrated()) {
        store
            .endExpired()
            .forEach(it -> finish(it, Actor.instance(dependencies.instance()), "expired"));
        replaceRunning(store.findRunning());
      }
    } catch (SQLException failure) {
      // An outage of the control database is reported elsewhere.
      LOG.log(DEBUG, "Cannot read the running simulations", failure);
      replaceRunning(
          running.stream().filter(it -> it.endsAt().isAfter(dependencies.time().now())).toList());
    } finally {
      refreshLock.unlock();
    }
  }

  private void replaceRunning(List<Simulation> now) {
    List<Simulation> previousSimulations = running;
    if (now.equals(previousSimulations)) {
      return;
    }
    running = List.copyOf(now);
    List<Simulation> endedSimulations = new ArrayList<>(previousSimulations);
    endedSimulations.removeAll(now);
    endedSimulations.forEach(this::endInLab);
    dependencies.changed().run();
  }

  private void finish(Simulation simulation, Actor actor, String outcome) {
    endInLab(simulation);
    recordEvent(
        simulation,
        "simulation.ended",
        actor,
        "the simulated " + simulation.words() + " " + outcome);
  }

  private void endInLab(Simulation simulation) {
    try {
      lab.removeFaults(simulation);
    } catch (LabRefusedException refused) {
      LOG.log(
          WARNING,
          "Cannot stop a simulation in the lab; it will expire there automatically",
          refused);
    }
  }

  private void recordEvent(Simulation simulation, String type, Actor actor, String description) {
    dependencies
        .events()
        .accept(
            new DomainEvent(
                dependencies.ids().next(),
                simulation.target().stream(),
                type,
                dependencies.time().now(),
                actor,
                null,
                description + " (" + simulation.reason() + ")",
                Map.of(
                    "simulation", simulation.id().toString(),
                    "fault", simulation.fault().word(),
                    "target", simulation.target().word(),
                    "ends_at", simulation.endsAt().toString(),
                    "real", simulation.real())));
  }

  private <T> T runQuery(SqlErrors.Query<T> query) {
    dependencies.control().requireMigrated();
    return SqlErrors.unchecked(query);
  }
}
