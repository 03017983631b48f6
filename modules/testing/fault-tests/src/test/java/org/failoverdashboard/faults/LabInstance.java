package org.failoverdashboard.faults;

import jakarta.enterprise.event.Event;
import jakarta.enterprise.inject.se.SeContainer;
import jakarta.enterprise.util.TypeLiteral;
import java.lang.reflect.Type;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ThreadFactory;
import java.util.function.Consumer;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.failoverdashboard.common.ControlDatabase;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.common.events.EventStore;
import org.failoverdashboard.common.secrets.SecretCipher;
import org.failoverdashboard.common.settings.Setting;
import org.failoverdashboard.common.tasks.PeriodicTask;
import org.failoverdashboard.common.tasks.PeriodicTaskRunner;
import org.failoverdashboard.common.time.IdGenerator;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.common.time.UuidV7;
import org.failoverdashboard.core.api.Decision;
import org.failoverdashboard.core.api.Finding;
import org.failoverdashboard.failover.api.ArchiveGapService;
import org.failoverdashboard.failover.api.ClientPaths;
import org.failoverdashboard.failover.api.InstanceRegistry;
import org.failoverdashboard.failover.api.MaintenanceJobService;
import org.failoverdashboard.failover.api.Operation;
import org.failoverdashboard.failover.api.OperationService;
import org.failoverdashboard.failover.api.OperationService.Request;
import org.failoverdashboard.failover.api.PatroniClientCertificate;
import org.failoverdashboard.failover.api.PredictionService;
import org.failoverdashboard.failover.api.ReadinessService;
import org.failoverdashboard.failover.api.RegionMoveService;
import org.failoverdashboard.failover.api.SwitchoverPermission;
import org.failoverdashboard.failover.api.SwitchoverScheduler;
import org.failoverdashboard.failover.api.TakeoverService;
import org.failoverdashboard.failover.internal.FailoverLifecycle;
import org.failoverdashboard.failover.internal.emergency.EmergencyFailoverService;
import org.failoverdashboard.failover.internal.emergency.EmergencyJournal;
import org.failoverdashboard.failover.internal.instances.LeaderLease;
import org.failoverdashboard.failover.internal.instances.ReservedConnections;
import org.failoverdashboard.fixtures.NodeFixtures;
import org.failoverdashboard.fixtures.PlaintextCipher;
import org.failoverdashboard.monitoring.api.InstanceLoad;
import org.failoverdashboard.monitoring.api.observations.ClusterObserved;
import org.failoverdashboard.monitoring.api.observations.MonitoringService;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.monitoring.api.sharing.GroupMonitor;
import org.failoverdashboard.monitoring.api.sharing.PeerViews;
import org.failoverdashboard.monitoring.api.sql.NodeConnections;
import org.failoverdashboard.monitoring.api.views.ClusterView;
import org.failoverdashboard.monitoring.api.views.LiveClusterViews;
import org.failoverdashboard.monitoring.domain.ClusterMonitor;
import org.failoverdashboard.monitoring.domain.StateChangeEvents;
import org.failoverdashboard.monitoring.internal.MonitoringAssembly;
import org.failoverdashboard.monitoring.internal.redis.RedisLiveStore;
import org.failoverdashboard.regions.api.edits.InventoryEditor;
import org.failoverdashboard.regions.api.edits.InventoryEditor.PauseRequested;
import org.failoverdashboard.regions.api.hooks.HookSettings;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.Inventory;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.jspecify.annotations.Nullable;

/**
 * A test instance assembled from production components. Threads and direct calls replace the
 * application server's timers and events.
 */
final class LabInstance implements AutoCloseable {
  static final Actor ADMIN = Actor.user("admin");

  private final LabInstanceSettings settings;
  private final ControlConnectionPool database;
  private final StoredInventory inventory;
  private final MonitoringAssembly monitoring;
  private final SeContainer container;
  private final FailoverLifecycle failover;
  private final Event<ClusterObserved> observations;
  private final Time time;
  private final @Nullable RedisLiveStore liveStore;
  private volatile boolean leadershipDisabled;
  private final List<Thread> loops = new ArrayList<>();

  /**
   * @param listener receives each event, on any thread
   */
  LabInstance(LabInstanceSettings settings, Time time, Consumer<DomainEvent> listener) {
    this.settings = settings;
    this.time = time;
    ThreadFactory threads = Thread.ofVirtual().factory();
    IdGenerator idGenerator = new UuidV7(time, new SecureRandom());
    this.database = new ControlConnectionPool(settings.control(), "observer-" + settings.name());
    TrackedControlDatabase control = new TrackedControlDatabase();
    this.inventory = new StoredInventory(settings, database, control, this::onInventoryChanged);
    this.monitoring =
        new MonitoringAssembly(
            inventory,
            new ClusterMonitor.Events(
                this::onObserved,
                changed -> share(changed.view()),
                listener,
                new StateChangeEvents(settings.name(), idGenerator, time)),
            threads,
            settings.name(),
            time);
    Map<Type, Object> beans =
        Map.ofEntries(
            Map.entry(DataSource.class, database),
            Map.entry(ReservedConnections.class, new ReservedConnections(database)),
            Map.entry(EventStore.class, (EventStore) (_, _) -> {}),
            Map.entry(ControlDatabase.class, control),
            Map.entry(InstanceRegistry.class, (InstanceRegistry) List::of),
            // Test instances publish their views, but do not subscribe to those of others.
            Map.entry(PeerViews.class, (PeerViews) List::of),
            Map.entry(GroupMonitor.class, (GroupMonitor) Optional::empty),
            Map.entry(MonitoringService.class, monitoring.monitors()),
            Map.entry(InstanceLoad.class, monitoring.load()),
            Map.entry(LiveClusterViews.class, monitoring.liveState()),
            Map.entry(NodeConnections.class, monitoring.connections()),
            Map.entry(Inventory.class, inventory),
            Map.entry(InventoryEditor.class, new MaintenanceEditor(inventory)),
            Map.entry(
                EmergencyJournal.class,
                new EmergencyJournal(
                    Path.of("target", "emergency", settings.name() + settings.control().port()),
                    new PlaintextCipher())),
            Map.entry(SecretCipher.class, new PlaintextCipher()),
            Map.entry(SwitchoverPermission.class, (SwitchoverPermission) (_, _) -> true),
            Map.entry(HookSettings.class, new HookSettings(settings.hooks())),
            Map.entry(PatroniClientCertificate.class, PatroniClientCertificate.NONE),
            Map.entry(new TypeLiteral<Consumer<DomainEvent>>() {}.getType(), listener),
            Map.entry(ThreadFactory.class, threads),
            Map.entry(IdGenerator.class, idGenerator),
            Map.entry(Time.class, time));
    Map<Setting, String> values =
        new EnumMap<>(Map.of(Setting.INSTANCE, settings.name(), Setting.REJOIN_LIMIT, "PT2M"));
    values.put(Setting.REJOIN_COMMAND, settings.rejoinCommand().orElse(null));
    values.put(Setting.KUBERNETES_DIRECTORY, settings.hooks().get("FAILOVER_KUBERNETES_DIRECTORY"));
    this.container = FailoverContainer.start(beans, values);
    this.failover = bean(FailoverLifecycle.class);
    this.observations = container.getBeanManager().getEvent().select(ClusterObserved.class);
    this.liveStore =
        settings
            .redis()
            .map(url -> RedisLiveStore.at(url, monitoring.monitors(), threads, time))
            .orElse(null);
  }

  /** Begins to watch, and returns at once. */
  LabInstance start() {
    if (liveStore != null) {
      liveStore.start();
    }
    PeriodicTask leaseTask =
        new PeriodicTask("lease", LeaderLease.RENEWAL_INTERVAL, failover::renewLease)
            .atStartup()
            .when(() -> !leadershipDisabled);
    Stream.of(monitoring.tasks(), List.of(leaseTask), FailoverContainer.tasks(container))
        .flatMap(List::stream)
        .forEach(task ->
            loops.add(
                new PeriodicTaskRunner(task, time)
                    .startLoop(Thread.ofPlatform().daemon().factory())));
    return this;
  }

  String name() {
    return settings.name();
  }

  /** Returns this instance's view of the cluster. It fails before the inventory is first loaded. */
  ClusterView view(String cluster) {
    return monitoring.liveState().cluster(cluster).orElseThrow();
  }

  /** As the inventory has it. */
  Cluster cluster(String name) {
    return inventory.cluster(name).orElseThrow();
  }

  boolean seesCluster(String cluster) {
    return monitoring.liveState().cluster(cluster).isPresent();
  }

  /** Whether it saw standbys hold all that the primary confirmed before they were waited for. */
  boolean hasSeenStandbysCatchUp(String cluster) {
    NodeId primary = cluster(cluster).primary();
    return primary != null && hasSeenStandbysCatchUp(cluster, primary);
  }

  /** The same of a primary that need not be published. */
  boolean hasSeenStandbysCatchUp(String cluster, NodeId primary) {
    return monitoring
        .monitors()
        .cluster(cluster(cluster).id())
        .flatMap(observed -> observed.observations().node(primary))
        .flatMap(NodeObservations::lastKnown)
        .filter(state -> !state.inRecovery() && state.waitsSince() == null)
        .isPresent();
  }

  /** Whether Redis answers it. */
  boolean isRedisAvailable() {
    return liveStore != null && liveStore.available();
  }

  /** Returns the service that accepts user requests. */
  OperationService operationService() {
    return bean(OperationService.class);
  }

  /** Requests an operation on the cluster of a {@link FaultLab}. */
  UUID submit(Operation.Kind kind, @Nullable String target, String... overrides) {
    Request request = new Request(FaultLab.CLUSTER, kind, target, List.of(overrides), "test");
    return operationService().submit(request, ADMIN, null);
  }

  Decision dryRun(Operation.Kind kind) {
    Request request = new Request(FaultLab.CLUSTER, kind, null, List.of(), "test");
    return operationService().dryRun(request, ADMIN);
  }

  Operation operation(UUID id) {
    return operationService().operation(id).orElseThrow();
  }

  /** Checks the readiness of the lab's cluster now. */
  List<Finding> findings() {
    try {
      return readinessService().now(new ClusterId(NodeFixtures.id(FaultLab.CLUSTER))).stream()
          .flatMap(readiness -> readiness.findings().stream())
          .toList();
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(interrupted);
    }
  }

  Optional<Finding> finding(String check) {
    return findings().stream().filter(it -> it.check().equals(check)).findFirst();
  }

  /** Fires the event that pauses or resumes the cluster's Patroni before the change is stored. */
  void pause(String cluster, boolean paused) {
    container.getBeanManager().getEvent().fire(new PauseRequested(cluster(cluster), paused));
  }

  /** Where regions are emptied and brought home. */
  RegionMoveService moveService() {
    return bean(RegionMoveService.class);
  }

  /** What it says would be done. */
  PredictionService predictionService() {
    return bean(PredictionService.class);
  }

  /** Whether it says that it could act. */
  ReadinessService readinessService() {
    return bean(ReadinessService.class);
  }

  /** Returns the service through which users take over a cluster from another installation. */
  TakeoverService takeoverService() {
    return bean(TakeoverService.class);
  }

  void dismissArchiveGap(String cluster, String reason) {
    bean(ArchiveGapService.class)
        .dismiss(inventory.cluster(cluster).orElseThrow(), ADMIN, reason, null);
  }

  /** Reads the inventory now instead of within five seconds. */
  void refreshInventory() {
    monitoring.refresh();
  }

  /** From now on it does not ask for the lease; what it holds, it holds until it runs out. */
  void setLeadershipDisabled(boolean disabled) {
    leadershipDisabled = disabled;
  }

  private <T> T bean(Class<T> type) {
    return container.select(type).get();
  }

  MaintenanceJobService maintenanceJobs() {
    return bean(MaintenanceJobService.class);
  }

  EmergencyFailoverService emergencyFailovers() {
    return bean(EmergencyFailoverService.class);
  }

  SwitchoverScheduler scheduler() {
    return bean(SwitchoverScheduler.class);
  }

  ClientPaths clientPaths() {
    return bean(ClientPaths.class);
  }

  private void onObserved(ClusterObserved observed) {
    observations.fire(observed);
  }

  private void onInventoryChanged() {
    monitoring.inventoryChanged();
    failover.applyInventory();
  }

  private void share(ClusterView view) {
    if (liveStore != null) {
      liveStore.share(view);
    }
  }

  @Override
  public void close() {
    loops.forEach(Thread::interrupt);
    failover.stop();
    monitoring.stop();
    if (liveStore != null) {
      liveStore.close();
    }
    database.close();
    // A test may close an instance before the lab does.
    if (container.isRunning()) {
      container.close();
    }
  }
}
