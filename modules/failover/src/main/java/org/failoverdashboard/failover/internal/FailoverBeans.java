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
import org.failoverdashboard.common.ControlDatabase;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.common.events.EventStore;
import org.failoverdashboard.common.postgres.ConnectionScope;
import org.failoverdashboard.common.secrets.SecretCipher;
import org.failoverdashboard.common.time.IdGenerator;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.failover.api.ApprovalService;
import org.failoverdashboard.failover.api.ArchiveGapService;
import org.failoverdashboard.failover.api.CircuitBreakerService;
import org.failoverdashboard.failover.api.ClientPaths;
import org.failoverdashboard.failover.api.HostAccessService;
import org.failoverdashboard.failover.api.InstanceRegistry;
import org.failoverdashboard.failover.api.LoadBalancerPolls;
import org.failoverdashboard.failover.api.LostTransactionService;
import org.failoverdashboard.failover.api.MaintenanceJobService;
import org.failoverdashboard.failover.api.OperationService;
import org.failoverdashboard.failover.api.PatroniClientCertificate;
import org.failoverdashboard.failover.api.PredictionService;
import org.failoverdashboard.failover.api.ReadinessChanged;
import org.failoverdashboard.failover.api.ReadinessService;
import org.failoverdashboard.failover.api.RegionMoveService;
import org.failoverdashboard.failover.api.SwitchoverPermission;
import org.failoverdashboard.failover.api.SwitchoverScheduler;
import org.failoverdashboard.failover.api.TakeoverService;
import org.failoverdashboard.failover.internal.observers.InstanceHeartbeat;
import org.failoverdashboard.monitoring.api.observations.MonitoringService;
import org.failoverdashboard.monitoring.api.simulation.FaultSimulationService;
import org.failoverdashboard.monitoring.api.sql.NodeConnections;
import org.failoverdashboard.regions.api.edits.InventoryEditor;
import org.failoverdashboard.regions.api.edits.InventoryEditor.PauseRequested;
import org.failoverdashboard.regions.api.hooks.HookSettings;
import org.failoverdashboard.regions.api.inventory.Inventory;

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
      InstanceRegistry instances,
      MonitoringService monitors,
      NodeConnections connections,
      Inventory inventory,
      InventoryEditor editor,
      SecretCipher secretCipher,
      SwitchoverPermission switchoverPermission,
      @ConfigProperty(name = "failover.rejoin.command") Optional<String> rejoinCommand,
      @ConfigProperty(name = "failover.rejoin.limit", defaultValue = "PT4H") Duration rejoinLimit,
      @ConfigProperty(name = "failover.kubernetes.directory") Optional<String> kubernetesDirectory,
      PatroniClientCertificate patroniCertificate,
      FaultSimulationService simulationService,
      Event<DomainEvent> events,
      Event<ReadinessChanged> readiness,
      IdGenerator idGenerator,
      Time time) {
    FailoverAssembly failover =
        new FailoverAssembly(
            new FailoverDependencies(
                ConnectionScope.wrap(database),
                store,
                control,
                controlRegion,
                instances,
                monitors,
                connections,
                inventory,
                (edit, actor) ->
                    editor.edit(edit, new InventoryEditor.Options(false, false), actor),
                secretCipher,
                switchoverPermission,
                rejoinCommand,
                rejoinLimit,
                // The launcher merges all settings into the environment. Their names vary by
                // cluster.
                new HookSettings(System.getenv()),
                kubernetesDirectory,
                patroniCertificate,
                new DrillMarker(simulationService::running, events::fire),
                threads,
                idGenerator,
                time));
    failover.onReadiness(readiness::fire);
    return failover;
  }

  static void pausing(@Observes PauseRequested ordered, FailoverAssembly failover)
      throws InterruptedException {
    failover.pausing(ordered);
  }

  @Produces
  @Singleton
  PredictionService explanations(FailoverAssembly failover) {
    return failover.explanations();
  }

  @Produces
  @Singleton
  ClientPaths clientPaths(FailoverAssembly failover) {
    return failover.clientPaths();
  }

  @Produces
  @Singleton
  ReadinessService readinessService(FailoverAssembly failover) {
    return failover.readinessService();
  }

  @Produces
  @Singleton
  SupervisorRegistry supervisors(FailoverAssembly failover) {
    return failover.supervisors();
  }

  @Produces
  @Singleton
  OperationService operationService(FailoverAssembly failover) {
    return failover.operationService();
  }

  @Produces
  @Singleton
  RegionMoveService moveService(FailoverAssembly failover) {
    return failover.moveService();
  }

  @Produces
  @Singleton
  SwitchoverScheduler scheduler(FailoverAssembly failover) {
    return failover.switchoverScheduler();
  }

  @Produces
  @Singleton
  ApprovalService approvals(FailoverAssembly failover) {
    return failover.approvals();
  }

  @Produces
  @Singleton
  ArchiveGapService archiveGaps(FailoverAssembly failover) {
    return failover.archiveGaps();
  }

  @Produces
  @Singleton
  TakeoverService takeOvers(FailoverAssembly failover) {
    return failover.takeOvers();
  }

  @Produces
  @Singleton
  CircuitBreakerService circuitBreakerService(FailoverAssembly failover) {
    return failover.circuitBreakerService();
  }

  @Produces
  @Singleton
  @Typed({InstanceHeartbeat.class, InstanceRegistry.class})
  InstanceHeartbeat presence(
      @ConfigProperty(name = "failover.observer.region") Optional<String> region,
      MonitoringService monitors,
      IdGenerator idGenerator,
      Time time) {
    return new InstanceHeartbeat(
        database, idGenerator.next(), monitors.instanceName(), region.orElse(null), time);
  }

  @Produces
  @Singleton
  LostTransactionService lostTransactions(FailoverAssembly failover) {
    return failover.lostTransactions();
  }

  @Produces
  @Singleton
  MaintenanceJobService maintenanceJobs(FailoverAssembly failover) {
    return failover.maintenanceJobs();
  }

  @Produces
  @Singleton
  HostAccessService hostAccess(FailoverAssembly failover) {
    return failover.hostAccess();
  }

  @Produces
  @Singleton
  LoadBalancerPolls loadBalancerPolls(FailoverAssembly failover) {
    return failover.loadBalancerPolls();
  }
}
