package org.failoverdashboard.monitoring.internal.simulation;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.inject.Produces;
import java.time.Duration;
import org.failoverdashboard.common.tasks.PeriodicTask;

/** Refreshes the running simulations once per second. */
@ApplicationScoped
class SimulationTasks {
  @Produces
  static PeriodicTask refresh(RunningSimulations simulations) {
    return new PeriodicTask("refresh-simulations", Duration.ofSeconds(1), simulations::refresh);
  }
}
