package org.failoverdashboard.faults;

import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.common.time.IdGenerator;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.common.time.UuidV7;
import org.failoverdashboard.failover.api.ClientPaths;
import org.failoverdashboard.failover.api.MaintenanceJobService;
import org.failoverdashboard.failover.api.OperationService;
import org.failoverdashboard.failover.api.PatroniClientCertificate;
import org.failoverdashboard.failover.api.PredictionService;
import org.failoverdashboard.failover.api.ReadinessService;
import org.failoverdashboard.failover.api.RegionMoveService;
import org.failoverdashboard.failover.api.SwitchoverScheduler;
import org.failoverdashboard.failover.api.TakeoverService;
import org.failoverdashboard.failover.internal.FailoverAssembly;
import org.failoverdashboard.failover.internal.FailoverDependencies;
import org.failoverdashboard.failover.internal.FailoverTask;
import org.failoverdashboard.fixtures.PlaintextCipher;
import org.failoverdashboard.monitoring.api.observations.ClusterObserved;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.monitoring.api.views.ClusterView;
import org.failoverdashboard.monitoring.domain.ClusterMonitor;
import org.failoverdashboard.monitoring.domain.StateChangeEvents;
import org.failoverdashboard.monitoring.internal.MonitoringAssembly;
import org.failoverdashboard.monitoring.internal.redis.RedisLiveStore;
import org.failoverdashboard.regions.api.edits.InventoryEdit;
import org.failoverdashboard.regions.api.edits.InventoryEditor.PauseRequested;
import org.failoverdashboard.regions.api.hooks.HookSettings;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.jspecify.annotations.Nullable;

/**
 * A test instance assembled from production components. A scheduler and direct calls replace the
 * container's timers and events.
 */
final class LabInstance implements AutoCloseable {
  private final LabInstanceSettings settings;
  private final ControlConnectionPool database;
  private final StoredInventory inventory;
  private final MonitoringAssembly monitoring;
  private final FailoverAssembly failover;
  private final @Nullable RedisLiveStore sharing;
  private volatile boolean standsAside;
  private final ScheduledExecutorService timers =
      Executors.newScheduledThreadPool(8, Thread.ofPlatform().daemon().factory());

  /**
   * @param listener is told what happened, on any thread
   */
  LabInstance(LabInstanceSettings settings, Time time, Consumer<DomainEvent> listener) {
    this.settings = settings;
    ThreadFactory threads = Thread.ofVirtual().factory();
    IdGenerator idGenerator = new UuidV7(time, new SecureRandom());
    this.database = new ControlConnectionPool(settings.control(), "observer-" + settings.name());
    TrackedControlDatabase control = new TrackedControlDatabase();
    this.inventory = new StoredInventory(settings, database, control, this::inventoryChanged);
    this.monitoring =
        new MonitoringAssembly(
            inventory,
            new ClusterMonitor.Events(
                this::observed,
                changed -> share(changed.view()),
                listener,
                new StateChangeEvents(settings.name(), idGenerator, time)),
            threads,
            settings.name(),
            time);
    this.failover =
        new FailoverAssembly(
            new FailoverDependencies(
                database,
                (_, _) -> {},
                control,
                Optional.empty(),
                List::of,
                monitoring.monitors(),
                monitoring.connections(),
                inventory,
                (edit, actor) -> inventory.apply((InventoryEdit.Maintenance) edit, actor),
                new PlaintextCipher(),
                (_, _) -> true,
                settings.rejoinCommand(),
                Duration.ofMinutes(2),
                new HookSettings(settings.hooks()),
                Optional.ofNullable(settings.hooks().get("FAILOVER_KUBERNETES_DIRECTORY")),
                PatroniClientCertificate.NONE,
                listener,
                threads,
                idGenerator,
                time));
    this.sharing =
        settings
            .redis()
            .map(url -> RedisLiveStore.at(url, monitoring.monitors(), threads, time))
            .orElse(null);
  }

  /** Begins to watch, and returns at once. */
  LabInstance start() {
    if (sharing != null) {
      sharing.start();
    }
    for (MonitoringAssembly.MonitoringTask monitoringTask :
        MonitoringAssembly.MonitoringTask.values()) {
      every(monitoringTask.every(), () -> monitoring.perform(monitoringTask));
    }
    for (FailoverTask failoverTask : FailoverTask.values()) {
      every(failoverTask.every(), () -> perform(failoverTask));
    }
    return this;
  }

  String name() {
    return settings.name();
  }

  /** The cluster as this observer sees it; before the first reading of the inventory it fails. */
  ClusterView view(String cluster) {
    return monitoring.liveState().cluster(cluster).orElseThrow();
  }

  /** As the inventory has it. */
  Cluster cluster(String name) {
    return inventory.cluster(name).orElseThrow();
  }

  boolean sees(String cluster) {
    return monitoring.liveState().cluster(cluster).isPresent();
  }

  /** Whether it saw standbys hold all that the primary confirmed before they were waited for. */
  boolean knowsWhatIsHeld(String cluster) {
    NodeId primary = cluster(cluster).primary();
    return primary != null && knowsWhatIsHeld(cluster, primary);
  }

  /** The same of a primary that need not be published. */
  boolean knowsWhatIsHeld(String cluster, NodeId primary) {
    return monitoring
        .monitors()
        .cluster(cluster(cluster).id())
        .flatMap(seen -> seen.observations().node(primary))
        .flatMap(NodeObservations::lastKnown)
        .filter(state -> !state.inRecovery() && state.waitsSince() == null)
        .isPresent();
  }

  /** Whether Redis answers it. */
  boolean shares() {
    return sharing != null && sharing.available();
  }

  /** Where people's orders go. */
  OperationService ordering() {
    return failover.operationService();
  }

  /** Somebody pauses the cluster or resumes it, of which its Patroni is told first. */
  void pause(String cluster, boolean paused) throws InterruptedException {
    failover.pausing(new PauseRequested(cluster(cluster), paused));
  }

  /** Where regions are emptied and brought home. */
  RegionMoveService moving() {
    return failover.moveService();
  }

  /** What it says would be done. */
  PredictionService explanations() {
    return failover.explanations();
  }

  /** Whether it says that it could act. */
  ReadinessService readying() {
    return failover.readinessService();
  }

  /** Where people order that it acts on what another installation holds. */
  TakeoverService takeOvers() {
    return failover.takeOvers();
  }

  void dismissArchiveGap(String cluster, String reason) {
    failover
        .archiveGaps()
        .dismiss(inventory.cluster(cluster).orElseThrow(), Actor.person("admin"), reason);
  }

  /** Reads the inventory now instead of within five seconds. */
  void refresh() {
    monitoring.perform(MonitoringAssembly.MonitoringTask.REFRESH);
  }

  /** From now on it does not ask for the lease; what it holds, it holds until it runs out. */
  void standsAside(boolean aside) {
    standsAside = aside;
  }

  private void perform(FailoverTask failoverTask) {
    if (failoverTask != FailoverTask.LEAD || !standsAside) {
      failover.runner().perform(failoverTask);
    }
  }

  MaintenanceJobService maintenanceJobs() {
    return failover.maintenanceJobs();
  }

  SwitchoverScheduler scheduler() {
    return failover.switchoverScheduler();
  }

  ClientPaths clientPaths() {
    return failover.clientPaths();
  }

  private void observed(ClusterObserved observed) {
    failover.runner().observed(observed);
  }

  private void inventoryChanged() {
    monitoring.inventoryChanged();
    failover.runner().inventoryChanged();
  }

  private void share(ClusterView view) {
    if (sharing != null) {
      sharing.share(view);
    }
  }

  /** As the container's timers do, one that fails is tried again. */
  private void every(Duration period, Runnable work) {
    var _ =
        timers.scheduleAtFixedRate(
            () -> {
              try {
                work.run();
              } catch (RuntimeException failed) {
                System.getLogger(LabInstance.class.getName())
                    .log(System.Logger.Level.ERROR, settings.name() + " failed", failed);
              }
            },
            0,
            period.toMillis(),
            TimeUnit.MILLISECONDS);
  }

  @Override
  public void close() {
    timers.shutdownNow();
    failover.runner().stop();
    monitoring.stop();
    if (sharing != null) {
      sharing.close();
    }
    database.close();
  }
}
