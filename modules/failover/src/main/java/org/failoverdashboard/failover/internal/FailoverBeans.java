package org.failoverdashboard.failover.internal;

import jakarta.annotation.Resource;
import jakarta.enterprise.concurrent.ManagedThreadFactory;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Event;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.inject.Produces;
import jakarta.enterprise.inject.Typed;
import jakarta.inject.Singleton;
import java.time.Duration;
import java.util.Optional;
import javax.sql.DataSource;
import org.eclipse.microprofile.config.inject.ConfigProperty;
import org.failoverdashboard.failover.api.Appointments;
import org.failoverdashboard.failover.api.Approvals;
import org.failoverdashboard.failover.api.Authority;
import org.failoverdashboard.failover.api.Explanations;
import org.failoverdashboard.failover.api.MoveService;
import org.failoverdashboard.failover.api.Observers;
import org.failoverdashboard.failover.api.OrderService;
import org.failoverdashboard.failover.api.ReadinessChanged;
import org.failoverdashboard.failover.api.ReadinessService;
import org.failoverdashboard.failover.api.StormBrakeService;
import org.failoverdashboard.failover.api.TakeOvers;
import org.failoverdashboard.failover.internal.observers.Presence;
import org.failoverdashboard.monitoring.api.observations.ClusterWatches;
import org.failoverdashboard.monitoring.api.simulation.Simulations;
import org.failoverdashboard.monitoring.api.sql.NodeConnections;
import org.failoverdashboard.regions.api.ControlDatabase;
import org.failoverdashboard.regions.api.edits.InventoryEditor.PauseOrdered;
import org.failoverdashboard.regions.api.events.DomainEvent;
import org.failoverdashboard.regions.api.events.EventStore;
import org.failoverdashboard.regions.api.inventory.Inventory;
import org.failoverdashboard.regions.api.secrets.Sealer;
import org.failoverdashboard.regions.api.time.Ids;
import org.failoverdashboard.regions.api.time.Time;

/** Produces the failover module's CDI beans. */
@ApplicationScoped
class FailoverBeans {
  @Resource(lookup = "jdbc/control", shareable = false)
  private DataSource database;

  @Resource(lookup = FailoverTimers.THREADS)
  private ManagedThreadFactory threads;

  @Produces
  @Singleton
  FailoverAssembly failover(
      EventStore store,
      ControlDatabase control,
      @ConfigProperty(name = "failover.db.region") Optional<String> controlRegion,
      ClusterWatches watches,
      NodeConnections connections,
      Inventory inventory,
      Sealer sealer,
      Authority authority,
      @ConfigProperty(name = "failover.rejoin.command") Optional<String> rejoinCommand,
      @ConfigProperty(name = "failover.rejoin.limit", defaultValue = "PT4H") Duration rejoinLimit,
      Simulations simulations,
      Event<DomainEvent> events,
      Event<ReadinessChanged> readiness,
      Ids ids,
      Time time) {
    FailoverAssembly failover =
        new FailoverAssembly(
            new FailoverAssembly.Surroundings(
                database,
                store,
                control,
                controlRegion,
                watches,
                connections,
                inventory,
                sealer,
                authority,
                rejoinCommand,
                rejoinLimit,
                new DrillMarker(simulations::running, events::fire),
                threads,
                ids,
                time));
    failover.onReadiness(readiness::fire);
    return failover;
  }

  static void pausing(@Observes PauseOrdered ordered, FailoverAssembly failover)
      throws InterruptedException {
    failover.pausing(ordered);
  }

  @Produces
  @Singleton
  Explanations explanations(FailoverAssembly failover) {
    return failover.explanations();
  }

  @Produces
  @Singleton
  ReadinessService readinessService(FailoverAssembly failover) {
    return failover.readinessService();
  }

  @Produces
  @Singleton
  Supervisors supervisors(FailoverAssembly failover) {
    return failover.supervisors();
  }

  @Produces
  @Singleton
  OrderService orderService(FailoverAssembly failover) {
    return failover.orderService();
  }

  @Produces
  @Singleton
  MoveService moveService(FailoverAssembly failover) {
    return failover.moveService();
  }

  @Produces
  @Singleton
  Appointments appointments(FailoverAssembly failover) {
    return failover.appointments();
  }

  @Produces
  @Singleton
  Approvals approvals(FailoverAssembly failover) {
    return failover.approvals();
  }

  @Produces
  @Singleton
  TakeOvers takeOvers(FailoverAssembly failover) {
    return failover.takeOvers();
  }

  @Produces
  @Singleton
  StormBrakeService stormBrakeService(FailoverAssembly failover) {
    return failover.stormBrakeService();
  }

  @Produces
  @Singleton
  @Typed({Presence.class, Observers.class})
  Presence presence(
      @ConfigProperty(name = "failover.observer.region") Optional<String> region,
      ClusterWatches watches,
      Ids ids,
      Time time) {
    return new Presence(database, ids.next(), watches.observer(), region.orElse(null), time);
  }
}
