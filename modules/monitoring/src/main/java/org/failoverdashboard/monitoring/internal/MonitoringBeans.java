package org.failoverdashboard.monitoring.internal;

import jakarta.annotation.Resource;
import jakarta.enterprise.concurrent.ManagedThreadFactory;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Event;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Singleton;
import java.util.Optional;
import java.util.concurrent.ThreadFactory;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.common.settings.Setting;
import org.failoverdashboard.common.threads.ManagedThreads;
import org.failoverdashboard.common.time.IdGenerator;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.monitoring.api.InstanceLoad;
import org.failoverdashboard.monitoring.api.ProbeProgress;
import org.failoverdashboard.monitoring.api.observations.ClusterObserved;
import org.failoverdashboard.monitoring.api.observations.MonitoringService;
import org.failoverdashboard.monitoring.api.sql.NodeConnections;
import org.failoverdashboard.monitoring.api.views.ClusterViewChanged;
import org.failoverdashboard.monitoring.api.views.LiveClusterViews;
import org.failoverdashboard.monitoring.domain.ClusterMonitor;
import org.failoverdashboard.monitoring.domain.StateChangeEvents;
import org.failoverdashboard.regions.api.inventory.Inventory;

/** CDI producers for the monitoring services. */
@ApplicationScoped
class MonitoringBeans {
  @Resource(lookup = ManagedThreads.PLATFORM)
  private ManagedThreadFactory platformThreads;

  @Produces
  @Singleton
  MonitoringAssembly monitoring(
      Inventory inventory,
      Event<ClusterObserved> observed,
      Event<ClusterViewChanged> changed,
      Event<DomainEvent> domainEvents,
      @Setting.Value(Setting.INSTANCE) String instanceName,
      @Setting.Value(Setting.INSTANCE_REGION) Optional<String> region,
      ThreadFactory threads,
      IdGenerator idGenerator,
      Time time) {
    ClusterMonitor.Events events =
        new ClusterMonitor.Events(
            observed::fire,
            changed::fire,
            domainEvents::fire,
            new StateChangeEvents(instanceName, idGenerator, time));
    return new MonitoringAssembly(
        inventory, events, threads, platformThreads, instanceName, region.orElse(""), time);
  }

  @Produces
  @Singleton
  NodeConnections connections(MonitoringAssembly monitoring) {
    return monitoring.connections();
  }

  @Produces
  @Singleton
  MonitoringService monitoringService(MonitoringAssembly monitoring) {
    return monitoring.monitors();
  }

  @Produces
  @Singleton
  LiveClusterViews liveState(MonitoringAssembly monitoring) {
    return monitoring.liveState();
  }

  @Produces
  @Singleton
  InstanceLoad load(MonitoringAssembly monitoring) {
    return monitoring.load();
  }

  @Produces
  @Singleton
  ProbeProgress progress(MonitoringAssembly monitoring) {
    return monitoring.progress();
  }
}
