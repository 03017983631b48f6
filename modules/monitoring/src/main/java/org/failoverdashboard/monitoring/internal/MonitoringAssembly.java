package org.failoverdashboard.monitoring.internal;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.ThreadFactory;
import org.failoverdashboard.common.tasks.PeriodicTask;
import org.failoverdashboard.common.tasks.PeriodicTask.Trigger;
import org.failoverdashboard.common.time.RoundRobinBatcher;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.monitoring.api.InstanceLoad;
import org.failoverdashboard.monitoring.api.ProbeProgress;
import org.failoverdashboard.monitoring.api.observations.MonitoringService;
import org.failoverdashboard.monitoring.api.sql.NodeConnections;
import org.failoverdashboard.monitoring.api.views.LiveClusterViews;
import org.failoverdashboard.monitoring.domain.ClusterMonitor.MonitoringListener;
import org.failoverdashboard.monitoring.domain.ProbePacer;
import org.failoverdashboard.regions.api.inventory.Inventory;

/**
 * Wires up the monitoring components, with or without a container. It has no timers: the caller
 * must run the {@link #tasks}.
 */
public final class MonitoringAssembly {

  private final RoundRobinBatcher warmUpBatcher = new RoundRobinBatcher(20);
  private final Inventory inventory;
  private final ControlConnections connections;
  private final MonitorRegistry monitorRegistry;
  private final LeaseGates gates;

  /** Assembles an instance that runs outside a container and has no region. */
  public MonitoringAssembly(
      Inventory inventory,
      MonitoringListener monitoringListener,
      ThreadFactory threads,
      String instanceName,
      Time time) {
    this(
        inventory,
        monitoringListener,
        threads,
        Thread.ofPlatform().daemon().factory(),
        instanceName,
        "",
        time);
  }

  /**
   * @param monitoringListener receives the monitoring results
   * @param threads creates one thread per monitored node, and short-lived ones
   * @param gateThreads creates the platform threads of the lease gates
   * @param instanceName the name of this instance
   * @param instanceRegion empty if it is not set
   */
  public MonitoringAssembly(
      Inventory inventory,
      MonitoringListener monitoringListener,
      ThreadFactory threads,
      ThreadFactory gateThreads,
      String instanceName,
      String instanceRegion,
      Time time) {
    NodeConnector connector = new NodeConnector(inventory);
    this.inventory = inventory;
    this.connections = new ControlConnections(connector);
    this.monitorRegistry =
        new MonitorRegistry(
            inventory, connector, connections, monitoringListener, threads, instanceName, time);
    this.gates = new LeaseGates(inventory, connector, instanceRegion, gateThreads, time);
  }

  public MonitoringService monitors() {
    return monitorRegistry;
  }

  public LiveClusterViews liveState() {
    return monitorRegistry;
  }

  ProbeProgress progress() {
    return monitorRegistry::progress;
  }

  public InstanceLoad load() {
    return monitorRegistry.load();
  }

  public NodeConnections connections() {
    return connections;
  }

  /** Returns the periodic tasks. Their stop action stops all monitoring. */
  public List<PeriodicTask> tasks() {
    Duration shortInterval = Duration.ofMillis(250);
    return List.of(
        new PeriodicTask("refresh-inventory", Duration.ofSeconds(5), this::refresh)
            .atStartup()
            .onStop(this::stop),
        new PeriodicTask("diagnose-clusters", shortInterval, monitorRegistry::reevaluate)
            .triggeredBy(Trigger.VIRTUAL_THREAD),
        new PeriodicTask("pace-probes", ProbePacer.INTERVAL, monitorRegistry::adjustPace)
            .triggeredBy(Trigger.VIRTUAL_THREAD),
        // Uses the control connections in batches, each one every five seconds.
        new PeriodicTask(
                "warm-up-connections",
                shortInterval,
                () -> monitorRegistry.warmConnections(warmUpBatcher))
            .triggeredBy(Trigger.VIRTUAL_THREAD)
            .when(load().deferrable()));
  }

  /** Reads the inventory and updates the monitors. */
  public void refresh() {
    inventory.refresh();
    inventoryChanged();
  }

  /** Updates the monitors after nodes were added, removed or changed. */
  public void inventoryChanged() {
    monitorRegistry.reconcile();
    gates.reconcile(monitorRegistry.clusterMonitors());
  }

  /** Stops all monitoring. */
  public void stop() {
    gates.reconcile(List.of());
    monitorRegistry.stopAll();
    ScramProvider.uninstall();
  }
}
