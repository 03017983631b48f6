package org.failoverdashboard.failover.internal;

import jakarta.enterprise.context.Dependent;
import jakarta.enterprise.event.Event;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Singleton;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import javax.sql.DataSource;
import org.failoverdashboard.common.ControlDatabase;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.common.settings.Setting;
import org.failoverdashboard.common.tasks.PeriodicTask;
import org.failoverdashboard.common.time.IdGenerator;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.failover.internal.instances.InstanceHeartbeat;
import org.failoverdashboard.monitoring.api.simulation.FaultSimulationService;
import org.failoverdashboard.regions.api.hooks.HookSettings;

/** Produces the beans that exist only in the application server. Fault tests supply their own. */
@Dependent
final class FailoverEnvironment {
  private FailoverEnvironment() {}

  /** The launcher merges all settings into the environment. Their names vary by cluster. */
  @Produces
  @Singleton
  static HookSettings hookSettings() {
    return new HookSettings(System.getenv());
  }

  @Produces
  @Singleton
  static Consumer<DomainEvent> listeners(
      FaultSimulationService simulations, Event<DomainEvent> events) {
    return new DrillMarker(simulations::running, events::fire);
  }

  @Produces
  @Singleton
  static InstanceHeartbeat heartbeat(
      DataSource database,
      @Setting.Value(Setting.INSTANCE) String name,
      @Setting.Value(Setting.INSTANCE_REGION) Optional<String> region,
      IdGenerator ids,
      Time time) {
    return new InstanceHeartbeat(database, ids.next(), name, region.orElse(null), time);
  }

  @Produces
  static PeriodicTask heartbeatTask(InstanceHeartbeat heartbeat, ControlDatabase database) {
    return new PeriodicTask("write-heartbeat", Duration.ofSeconds(1), heartbeat::renew)
        .atStartup()
        .when(database::migrated)
        .onOutage(database::reportUnavailable)
        .onStop(() -> {
          if (database.migrated()) {
            heartbeat.deregister();
          }
        });
  }
}
