package org.failoverdashboard.monitoring.internal;

import jakarta.annotation.Resource;
import jakarta.enterprise.concurrent.ManagedThreadFactory;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Event;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Singleton;
import org.eclipse.microprofile.config.inject.ConfigProperty;
import org.failoverdashboard.monitoring.api.observations.ClusterObserved;
import org.failoverdashboard.monitoring.api.observations.ClusterWatches;
import org.failoverdashboard.monitoring.api.sql.NodeConnections;
import org.failoverdashboard.monitoring.api.views.ClusterViewChanged;
import org.failoverdashboard.monitoring.api.views.LiveState;
import org.failoverdashboard.monitoring.domain.ClusterWatch;
import org.failoverdashboard.monitoring.domain.ViewTransitions;
import org.failoverdashboard.regions.api.events.DomainEvent;
import org.failoverdashboard.regions.api.inventory.Inventory;
import org.failoverdashboard.regions.api.time.Ids;
import org.failoverdashboard.regions.api.time.Time;

/** CDI producers for the monitoring services. */
@ApplicationScoped
class MonitoringBeans {
  @Resource(lookup = MonitoringTimers.THREADS)
  private ManagedThreadFactory threads;

  @Produces
  @Singleton
  MonitoringAssembly monitoring(
      Inventory inventory,
      Event<ClusterObserved> observed,
      Event<ClusterViewChanged> changed,
      Event<DomainEvent> happened,
      @ConfigProperty(name = "failover.observer") String observer,
      Ids ids,
      Time time) {
    ClusterWatch.Events announcer =
        new ClusterWatch.Events(
            observed::fire,
            changed::fire,
            happened::fire,
            new ViewTransitions(observer, ids, time));
    return new MonitoringAssembly(inventory, announcer, threads, observer, time);
  }

  @Produces
  @Singleton
  NodeConnections connections(MonitoringAssembly monitoring) {
    return monitoring.connections();
  }

  @Produces
  @Singleton
  ClusterWatches watching(MonitoringAssembly monitoring) {
    return monitoring.watches();
  }

  @Produces
  @Singleton
  LiveState liveState(MonitoringAssembly monitoring) {
    return monitoring.liveState();
  }
}
