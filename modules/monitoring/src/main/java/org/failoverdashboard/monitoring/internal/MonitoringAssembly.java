package org.failoverdashboard.monitoring.internal;

import java.time.Duration;
import java.util.concurrent.ThreadFactory;
import org.failoverdashboard.monitoring.api.observations.ClusterWatches;
import org.failoverdashboard.monitoring.api.sql.NodeConnections;
import org.failoverdashboard.monitoring.api.views.LiveState;
import org.failoverdashboard.monitoring.domain.ClusterWatch.Announcer;
import org.failoverdashboard.regions.api.inventory.Inventory;
import org.failoverdashboard.regions.api.time.Time;
import org.failoverdashboard.regions.api.time.Turns;

/**
 * Wires up the monitoring components, with or without a container. It has no timers: the caller
 * must perform each {@link Duty} at its interval.
 */
public final class MonitoringAssembly {
  /** A periodic task, whose first run is immediate. */
  public enum Duty {
    REFRESH(Duration.ofSeconds(5)),
    RECONSIDER(Duration.ofMillis(250)),
    /** Exercises control connections in batches, each one every five seconds. */
    WARM(Duration.ofMillis(250));

    private final Duration every;

    Duty(Duration every) {
      this.every = every;
    }

    public Duration every() {
      return every;
    }
  }

  private final Turns warming = new Turns(20);
  private final Inventory inventory;
  private final ControlConnections connections;
  private final Monitors monitors;

  /**
   * @param announcer receives the monitoring results
   * @param threads creates one thread per monitored node, and short-lived ones
   * @param observer the name of this instance
   */
  public MonitoringAssembly(
      Inventory inventory, Announcer announcer, ThreadFactory threads, String observer, Time time) {
    NodeConnector connector = new NodeConnector(inventory);
    this.inventory = inventory;
    this.connections = new ControlConnections(connector);
    this.monitors =
        new Monitors(inventory, connector, connections, announcer, threads, observer, time);
  }

  public ClusterWatches watches() {
    return monitors;
  }

  public LiveState liveState() {
    return monitors;
  }

  public NodeConnections connections() {
    return connections;
  }

  /** Runs a periodic task once. */
  public void perform(Duty duty) {
    switch (duty) {
      case REFRESH -> {
        inventory.refresh();
        monitors.reconcile();
      }
      case RECONSIDER -> monitors.reconsider();
      case WARM -> monitors.warm(warming);
    }
  }

  /** Updates the monitors after nodes were added, removed or changed. */
  public void inventoryChanged() {
    monitors.reconcile();
  }

  /** Stops all monitoring. */
  public void stop() {
    monitors.stopAll();
    ScramProvider.uninstall();
  }
}
