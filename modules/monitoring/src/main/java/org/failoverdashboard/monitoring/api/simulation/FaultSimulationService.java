package org.failoverdashboard.monitoring.api.simulation;

import java.util.List;
import java.util.UUID;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.monitoring.api.views.ClusterView;

/**
 * Starts, stops and lists fault simulations. Each expires automatically and is shown by all
 * instances. Failover decisions never use this service.
 */
public interface FaultSimulationService {
  /** Returns the running simulations from memory, newest first. */
  List<Simulation> running();

  /**
   * Starts a simulation.
   *
   * @throws org.failoverdashboard.common.errors.InvalidInputException with all violations
   * @throws org.failoverdashboard.regions.api.errors.InventoryConflictException if too many are
   *     running, or the lab refuses
   * @throws org.failoverdashboard.common.ControlDatabaseException if it cannot be recorded
   */
  Simulation start(SimulationForm form, Actor actor);

  /**
   * Stops a simulation early.
   *
   * @throws org.failoverdashboard.regions.api.errors.NotInInventoryException if it is not running
   * @throws org.failoverdashboard.common.ControlDatabaseException if it cannot be recorded
   */
  void stop(UUID id, Actor actor);

  /**
   * Stops all simulations.
   *
   * @return how many were stopped
   * @throws org.failoverdashboard.common.ControlDatabaseException if it cannot be recorded
   */
  int stopAll(Actor actor);

  /** Whether the node belongs to a lab, where faults are really injected. */
  boolean isLab(String cluster, String node);

  /** Returns a copy of the view for display, with the simulated faults applied and labeled. */
  ClusterView applyTo(ClusterView observedView);

  /** A CDI event fired when a simulation starts or ends on any instance. */
  record SimulationsChanged() {}
}
