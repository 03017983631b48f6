package org.failoverdashboard.failover.internal;

import java.lang.System.Logger;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ThreadFactory;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import javax.sql.DataSource;
import org.failoverdashboard.common.ControlDatabase;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.common.events.EventStore;
import org.failoverdashboard.common.secrets.SecretCipher;
import org.failoverdashboard.common.time.IdGenerator;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.common.time.TokenBucket;
import org.failoverdashboard.core.api.ManualFailoverRequest;
import org.failoverdashboard.core.domain.MassFailureDetector;
import org.failoverdashboard.core.plan.StepTimeouts;
import org.failoverdashboard.core.readiness.DeploymentFacts;
import org.failoverdashboard.core.supervise.ClusterSupervisor;
import org.failoverdashboard.core.supervise.ObservedNodeState;
import org.failoverdashboard.core.supervise.SupervisorContext;
import org.failoverdashboard.core.supervise.fleet.FailoverCircuitBreaker;
import org.failoverdashboard.core.supervise.fleet.PendingWorkDispatcher;
import org.failoverdashboard.core.supervise.fleet.SnapshotFactory;
import org.failoverdashboard.core.supervise.incidents.EventEmitter;
import org.failoverdashboard.core.supervise.orders.ManagerClient;
import org.failoverdashboard.core.supervise.rejoin.RejoinAction;
import org.failoverdashboard.core.supervise.rejoin.RejoinCoordinator;
import org.failoverdashboard.failover.api.ApprovalService;
import org.failoverdashboard.failover.api.CircuitBreakerService;
import org.failoverdashboard.failover.api.ClientPaths;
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
import org.failoverdashboard.failover.internal.PeriodicJobRunner.Job;
import org.failoverdashboard.failover.internal.clients.ClientRouter;
import org.failoverdashboard.failover.internal.clients.RouteStore;
import org.failoverdashboard.failover.internal.clients.RoutingContext;
import org.failoverdashboard.failover.internal.hooks.ConfiguredHooks;
import org.failoverdashboard.failover.internal.kubernetes.CloudNativePgClient;
import org.failoverdashboard.failover.internal.ledger.JdbcFailoverRepository;
import org.failoverdashboard.failover.internal.ledger.LeaseGuardedStatements;
import org.failoverdashboard.failover.internal.lost.LostTransactionStore;
import org.failoverdashboard.failover.internal.maintenance.DefaultMaintenanceJobService;
import org.failoverdashboard.failover.internal.maintenance.JobContext;
import org.failoverdashboard.failover.internal.maintenance.JobExecutor;
import org.failoverdashboard.failover.internal.maintenance.JobStore;
import org.failoverdashboard.failover.internal.maintenance.NodeInspector;
import org.failoverdashboard.failover.internal.moves.DefaultRegionMoveService;
import org.failoverdashboard.failover.internal.moves.RegionMoveExecutor;
import org.failoverdashboard.failover.internal.moves.RegionMoveStore;
import org.failoverdashboard.failover.internal.observers.JdbcVoteStore;
import org.failoverdashboard.failover.internal.observers.LeaderElection;
import org.failoverdashboard.failover.internal.observers.LeaderLease;
import org.failoverdashboard.failover.internal.orders.ApprovalStore;
import org.failoverdashboard.failover.internal.orders.DefaultApprovalService;
import org.failoverdashboard.failover.internal.orders.DefaultOperationService;
import org.failoverdashboard.failover.internal.orders.DefaultSwitchoverScheduler;
import org.failoverdashboard.failover.internal.orders.DrillSwitchback;
import org.failoverdashboard.failover.internal.orders.OperationPreview;
import org.failoverdashboard.failover.internal.orders.OperationReader;
import org.failoverdashboard.failover.internal.orders.OperationStore;
import org.failoverdashboard.failover.internal.orders.OperationValidator;
import org.failoverdashboard.failover.internal.orders.ScheduledSwitchoverStore;
import org.failoverdashboard.failover.internal.readiness.DefaultTakeoverService;
import org.failoverdashboard.failover.internal.readiness.OwnershipMarkerWriter;
import org.failoverdashboard.failover.internal.readiness.OwnershipStore;
import org.failoverdashboard.failover.internal.readiness.ReadinessMonitor;
import org.failoverdashboard.failover.internal.servers.FenceMonitor;
import org.failoverdashboard.failover.internal.servers.JdbcNodeOperations;
import org.failoverdashboard.failover.internal.servers.JdbcReplicationSlots;
import org.failoverdashboard.failover.internal.servers.LogicalSlotReconciler;
import org.failoverdashboard.failover.internal.servers.ManagerRouter;
import org.failoverdashboard.failover.internal.servers.NodeSql;
import org.failoverdashboard.failover.internal.servers.PatroniRestClient;
import org.failoverdashboard.failover.internal.servers.RejoinCommand;
import org.failoverdashboard.failover.internal.servers.ReplicationSlotReconciler;
import org.failoverdashboard.failover.internal.servers.SlotNameStore;
import org.failoverdashboard.failover.internal.servers.VirtualThreadExecutor;
import org.failoverdashboard.failover.internal.servers.WalSenderBlocker;
import org.failoverdashboard.monitoring.api.observations.ClusterObserved;
import org.failoverdashboard.monitoring.api.observations.MonitoringService;
import org.failoverdashboard.monitoring.api.sql.NodeConnections;
import org.failoverdashboard.regions.api.edits.InventoryEdit;
import org.failoverdashboard.regions.api.edits.InventoryEditor.PauseRequested;
import org.failoverdashboard.regions.api.errors.InventoryConflictException;
import org.failoverdashboard.regions.api.hooks.HookSettings;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.Inventory;
import org.failoverdashboard.regions.api.inventory.Node;

/**
 * Wires the failover module together, with or without a container. The caller runs each {@link
 * FailoverTask} at its interval and passes in the observations.
 */
public final class FailoverAssembly {
  /** The periodic tasks. Each first runs at startup. */
  public enum FailoverTask {
    LEAD(LeaderLease.RENEWAL_INTERVAL),
    RECORDS(Duration.ofSeconds(1)),
    RECONSIDER(Duration.ofMillis(250)),
    /** Each cluster has its turn every five seconds. */
    REHEARSE(Duration.ofMillis(500)),
    REHEARSE_RECORDS(Duration.ofSeconds(5)),
    /** Checks fenced former primaries. */
    FENCES(Duration.ofSeconds(1)),
    SLOTS(Duration.ofSeconds(30)),
    LOST_ROWS(Duration.ofMinutes(10)),
    /** Each cluster has its turn every half minute. */
    READINESS(ReadinessMonitor.TURN);

    private final Duration every;

    FailoverTask(Duration every) {
      this.every = every;
    }

    public Duration every() {
      return every;
    }
  }

  /**
   * The module's dependencies.
   *
   * @param database the control database
   * @param events stores events in the same transaction as their change
   * @param control tracks the control database's availability
   * @param controlRegion its region code, if configured
   * @param authority checks permissions for scheduled switchovers
   * @param rejoinCommand the command template, if configured
   * @param rejoinLimit the command's timeout
   * @param kubernetesDirectory the directory of Kubernetes connections, if configured
   * @param listeners receive events; must not block
   */
  public record FailoverDependencies(
      DataSource database,
      EventStore events,
      ControlDatabase control,
      Optional<String> controlRegion,
      MonitoringService watches,
      NodeConnections connections,
      Inventory inventory,
      BiConsumer<InventoryEdit, Actor> editor,
      SecretCipher sealer,
      SwitchoverPermission authority,
      Optional<String> rejoinCommand,
      Duration rejoinLimit,
      HookSettings hooks,
      Optional<String> kubernetesDirectory,
      PatroniClientCertificate patroniCertificate,
      Consumer<DomainEvent> listeners,
      ThreadFactory threads,
      IdGenerator ids,
      Time time) {}

  private static final Logger LOG = System.getLogger(FailoverAssembly.class.getName());

  /** The burst size and rate limit for recorded decisions of all clusters. */
  private static final int CONSIDERED = 1_000;

  private static final double CONSIDERED_A_SECOND = 50;

  /**
   * Enough for a switchover to finish or roll back. Liberty waits 20 s (server.xml, {@code
   * stopTimeout}).
   */
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(15);

  private final FailoverDependencies given;
  private final LeaderLease lease;
  private final LeaderElection leaderElection;
  private final EventEmitter emitter;
  private final LostTransactionStore lostTransactions;
  private final TokenBucket considered;
  private final JdbcFailoverRepository ledger;
  private final JdbcVoteStore jdbcVoteStore;
  private final FailoverCircuitBreaker brake;
  private final JdbcCircuitBreakerService breakerService;
  private final SnapshotFactory snapshotFactory;
  private final WalSenderBlocker walSenderBlocker;
  private final SupervisorRegistry supervisorRegistry;
  private final RejoinCoordinator rejoinCoordinator;
  private final ReplicationSlotReconciler slotReconciler;
  private final OwnershipStore ownershipStore;
  private final PatroniRestClient patroni;
  private final ManagerClient managers;
  private final ReadinessMonitor readiness;
  private volatile Consumer<ReadinessChanged> readinessListener = changed -> {};
  private final LogicalSlotReconciler logicalSlots;
  private final FenceMonitor fenceMonitor;
  private final ClientRouter clients;
  private final DrillSwitchback drillSwitchback;
  private final DefaultApprovalService approvals;
  private final DefaultRegionMoveService moves;
  private final RegionMoveExecutor regionMoveExecutor;
  private final DefaultSwitchoverScheduler appointments;
  private final MaintenanceJobService maintenanceJobs;
  private final ConfiguredHooks hooks;
  private final RateLimitedErrorLog errors;
  private final PeriodicJobRunner jobs;

  public FailoverAssembly(FailoverDependencies given) {
    String observer = given.watches().instanceName();
    this.given = given;
    this.errors = new RateLimitedErrorLog(LOG::log, given.time());
    // The lease belongs to this run, so a restarted instance is a new holder.
    this.lease =
        new LeaderLease(given.database(), observer + "/" + given.ids().next(), given.time());
    this.leaderElection = new LeaderElection(lease, given.inventory(), this::isNeeded);
    this.emitter = new EventEmitter(given.listeners(), given.ids(), given.time());
    this.lostTransactions =
        new LostTransactionStore(
            given.database(), given.sealer(), given.events(), emitter, Actor.observer(observer));
    this.considered = new TokenBucket(CONSIDERED, CONSIDERED_A_SECOND, given.time().nanoTime());
    this.ledger =
        new JdbcFailoverRepository(
            given.database(),
            lease.holder(),
            given.sealer(),
            given.inventory(),
            observer,
            this::recovered,
            given.threads());
    this.jdbcVoteStore = new JdbcVoteStore(given.database(), observer);
    this.brake =
        new FailoverCircuitBreaker(
            new MassFailureDetector(MassFailureDetector.Limits.DEFAULT),
            given.inventory()::regions,
            lease,
            emitter,
            Actor.observer(observer),
            given.time());
    this.breakerService =
        new JdbcCircuitBreakerService(brake, given.database(), given.events(), lease, observer);
    this.snapshotFactory =
        new SnapshotFactory(
            given.watches(), given.control(), lease, jdbcVoteStore, brake, given.time());
    this.hooks =
        new ConfiguredHooks(
            given.hooks(),
            given.database(),
            given.watches(),
            emitter,
            given.threads(),
            given.time());
    snapshotFactory.useHookStatus(hooks::status);
    this.ownershipStore = new OwnershipStore(given.database(), given.events());
    this.patroni = new PatroniRestClient(given.inventory(), given.patroniCertificate());
    this.managers =
        new ManagerRouter(
            patroni,
            new CloudNativePgClient(
                given.inventory(), given.kubernetesDirectory().map(Path::of), given.time()));
    OwnershipMarkerWriter markerWriter =
        new OwnershipMarkerWriter(given.connections(), ledger, lease, observer);
    this.readiness =
        new ReadinessMonitor(
            given.connections(),
            given.watches(),
            snapshotFactory::ifPrimaryLost,
            new DeploymentFacts(
                given.rejoinCommand().isPresent(),
                given.rejoinCommand().filter(RejoinCommand::usesApplicationName).isPresent(),
                given.controlRegion().orElse(null)),
            ownershipStore::of,
            managers,
            markerWriter::reconcile,
            lease,
            emitter,
            changed -> readinessListener.accept(changed),
            given.threads(),
            given.time());
    this.clients =
        new ClientRouter(
            new RoutingContext(
                given.inventory(),
                given.watches(),
                new RouteStore(given.database(), lease),
                lease,
                this::routesClients,
                emitter,
                given.time()),
            given.threads(),
            errors::failed);
    readiness.includeClientProblems(clients::problems);
    this.logicalSlots =
        new LogicalSlotReconciler(
            given.connections(),
            given.watches(),
            readiness,
            readiness::logicalSlots,
            seen -> snapshotFactory.snapshot(seen).circumstances().failoverRunning(),
            lease,
            emitter,
            this::errorsOf,
            given.threads(),
            given.time());
    this.walSenderBlocker = new WalSenderBlocker(given.connections(), given.threads());
    this.supervisorRegistry =
        new SupervisorRegistry(
            given.inventory(),
            ledger,
            lease,
            new PendingWorkDispatcher(ledger, lease, snapshotFactory),
            this::supervisor,
            given.threads());
    this.rejoinCoordinator = rejoiner();
    this.drillSwitchback =
        new DrillSwitchback(
            new LeaseGuardedStatements(given.database(), lease.holder()), lease, given.ids());
    this.slotReconciler =
        new ReplicationSlotReconciler(
            new JdbcReplicationSlots(new NodeSql(given.connections(), node -> false)),
            new SlotNameStore(given.database()),
            ledger.upstreams(),
            given.watches(),
            lease,
            new VirtualThreadExecutor(given.threads()),
            readiness,
            emitter);
    this.fenceMonitor =
        new FenceMonitor(
            new NodeSql(given.connections(), node -> false),
            walSenderBlocker,
            given.watches(),
            lease,
            new VirtualThreadExecutor(given.threads()),
            readiness,
            emitter,
            given.time());
    this.approvals =
        new DefaultApprovalService(
            operationService(),
            new OperationReader(given.database()),
            new ApprovalStore(given.database(), given.events()),
            emitter,
            supervisorRegistry::dispatchNow);
    RegionMoveStore moveStore = new RegionMoveStore(given.database(), given.events());
    this.moves =
        new DefaultRegionMoveService(
            given.inventory(),
            given.watches(),
            snapshotFactory,
            readiness,
            managers,
            moveStore,
            emitter,
            given.ids());
    this.regionMoveExecutor =
        new RegionMoveExecutor(
            moves,
            moveStore,
            operationService(),
            given.inventory(),
            given.watches(),
            snapshotFactory,
            readiness,
            node -> logicalSlots.preparing().contains(node),
            lease);
    this.appointments =
        new DefaultSwitchoverScheduler(
            given.inventory(),
            given.watches(),
            snapshotFactory,
            readiness,
            managers,
            lease,
            orders(),
            given.authority(),
            new ScheduledSwitchoverStore(given.database(), given.events()),
            emitter,
            given.ids(),
            given.time(),
            ledger::hasBegun);
    JobContext jobContext = jobContext();
    this.maintenanceJobs = new DefaultMaintenanceJobService(jobContext);
    JobExecutor jobExecutor =
        new JobExecutor(
            jobContext,
            given.threads(),
            (cluster, error) -> errors.failed("run a restart or rebuild", cluster, error));
    this.jobs =
        new PeriodicJobRunner(
            List.of(
                new Job("read the circuit breaker state", breakerService::read),
                new Job(
                    "read the instances",
                    () -> snapshotFactory.observers(jdbcVoteStore.observers())),
                new Job("read the running failovers", supervisorRegistry::readRecords),
                new Job("maintain logical slots", logicalSlots::reconcile),
                new Job("advance evacuations and failbacks", regionMoveExecutor::reconcile),
                new Job("start scheduled switchovers", appointments::reconcile),
                new Job("read the pending operations", supervisorRegistry::dispatchOperations),
                new Job("rejoin former primaries", rejoinCoordinator::reconcile),
                new Job("run restarts and rebuilds", jobExecutor::reconcile),
                new Job(
                    "switch back after drills",
                    () -> drillSwitchback.submitDue(logicalSlots.preparing())),
                new Job("check the fence command and hooks", () -> hooks.refresh(readiness)),
                new Job("expire approval requests", approvals::expire),
                new Job("read the ownership records", ownershipStore::read)),
            errors,
            given.control()::reportUnavailable);
  }

  /**
   * Poolers and names follow Patroni too, but are left alone if another manager owns the cluster.
   */
  private boolean routesClients(ClusterId cluster) {
    return managers.manages(cluster) || !readiness.cached(cluster).watchedOnly();
  }

  public ClientPaths clientPaths() {
    return clients;
  }

  private boolean isNeeded() {
    return snapshotFactory.isAlone()
        || given.watches().all().stream()
            .flatMap(seen -> seen.observations().nodes().stream())
            .anyMatch(node -> node.current().isPresent());
  }

  /** The control database had lost that term. */
  private void recovered(Cluster known) {
    String primary =
        Optional.ofNullable(known.primary()).flatMap(known::node).map(Node::name).orElse("no node");
    emitter.write(
        known.name(),
        "cluster.primary_adopted",
        Actor.observer(given.watches().instanceName()),
        null,
        "the control database lost the record that %s was published as the primary in term %d. The record was restored. Check that the control database uses synchronous replication"
            .formatted(primary, known.term()),
        Map.of("rule", "term-lost", "term", known.term(), "node", primary));
  }

  private ClusterSupervisor supervisor(ClusterId cluster, ClusterSupervisor.WakeSignal wakeSignal) {
    return new ClusterSupervisor(
        cluster,
        supervisorContext(cluster),
        snapshotFactory,
        readiness,
        decisionRecorder(),
        wakeSignal);
  }

  private DecisionRecorder decisionRecorder() {
    return new DecisionRecorder(
        given.listeners(),
        considered,
        given.threads(),
        given.watches().instanceName(),
        given.ids(),
        given.time());
  }

  private SupervisorContext supervisorContext(ClusterId cluster) {
    return new SupervisorContext(
        given.watches(),
        ledger,
        lease,
        new JdbcNodeOperations(
            given.connections(),
            new ObservedNodeState(given.watches(), cluster),
            walSenderBlocker,
            given.time()),
        new VirtualThreadExecutor(given.threads()),
        emitter,
        given.time(),
        StepTimeouts.DEFAULT,
        managers,
        clients,
        hooks,
        logicalSlots,
        errorsOf(cluster));
  }

  private SupervisorContext.ErrorListener errorsOf(ClusterId cluster) {
    return (action, error) -> errors.failed(action, nameOf(cluster), error);
  }

  private String nameOf(ClusterId cluster) {
    return given
        .watches()
        .cluster(cluster)
        .map(seen -> seen.observations().cluster().name())
        .orElseGet(cluster::toString);
  }

  private JobContext jobContext() {
    return new JobContext(
        new JobStore(given.database(), given.events(), emitter, lease),
        new NodeInspector(given.connections(), new VirtualThreadExecutor(given.threads())),
        given.inventory(),
        given.editor(),
        given.watches(),
        snapshotFactory,
        readiness,
        operationService(),
        clients,
        given.hooks(),
        rejoinCommand(),
        lease,
        emitter,
        given.time());
  }

  public MaintenanceJobService maintenanceJobs() {
    return maintenanceJobs;
  }

  private Optional<RejoinCommand> rejoinCommand() {
    return given
        .rejoinCommand()
        .map(words ->
            new RejoinCommand(words, given.rejoinLimit(), lostTransactions::save, given.time()));
  }

  private RejoinCoordinator rejoiner() {
    Optional<RejoinAction> rejoinAction = rejoinCommand().map(it -> it.in(given.threads()));
    return new RejoinCoordinator(
        ledger,
        given.watches(),
        lease,
        snapshotFactory,
        readiness,
        rejoinAction,
        emitter,
        given.time());
  }

  public LostTransactionService lostTransactions() {
    return lostTransactions;
  }

  /** What would be done if a primary were lost now. */
  public PredictionService explanations() {
    return new FailoverPredictor(
        given.watches(), snapshotFactory, readiness, given.controlRegion());
  }

  /** Sets the listener for readiness changes. */
  public void onReadiness(Consumer<ReadinessChanged> listener) {
    readinessListener = listener;
  }

  public ReadinessService readinessService() {
    return readiness;
  }

  SupervisorRegistry supervisors() {
    return supervisorRegistry;
  }

  public OperationService operationService() {
    return orders();
  }

  private DefaultOperationService orders() {
    return new DefaultOperationService(
        given.inventory(),
        new OperationValidator(ManualFailoverRequest.OVERRIDABLE),
        new OperationPreview(given.watches(), snapshotFactory, readiness, managers),
        new OperationStore(given.database(), given.events()),
        new OperationReader(given.database()),
        emitter,
        given.ids(),
        supervisorRegistry::dispatchNow);
  }

  /**
   * Pauses or resumes Patroni too, if it manages the cluster.
   *
   * @throws InventoryConflictException with Patroni's message if that fails
   */
  public void pausing(PauseRequested ordered) throws InterruptedException {
    Cluster cluster = ordered.cluster();
    if (!patroni.manages(cluster.id())) {
      return;
    }
    ManagerClient.ManagerResponse response = patroni.pause(cluster, ordered.paused());
    if (!response.done()) {
      throw new InventoryConflictException(
          "",
          "Patroni was not %s: %s. If Patroni no longer manages %s, clear the cluster's patroni field first."
              .formatted(
                  ordered.paused() ? "paused" : "resumed", response.words(), cluster.name()));
    }
  }

  public RegionMoveService moveService() {
    return moves;
  }

  public SwitchoverScheduler switchoverScheduler() {
    return appointments;
  }

  public ApprovalService approvals() {
    return approvals;
  }

  public TakeoverService takeOvers() {
    return new DefaultTakeoverService(readiness, ownershipStore, emitter);
  }

  public CircuitBreakerService circuitBreakerService() {
    return breakerService;
  }

  /** Runs one periodic task. */
  public void perform(FailoverTask failoverTask) {
    switch (failoverTask) {
      case LEAD -> run("renew the leader lease", this::renewLease);
      case RECORDS -> {
        if (given.control().migrated()) {
          jobs.runAll();
        }
      }
      case RECONSIDER -> supervisorRegistry.wakeAll();
      case REHEARSE -> supervisorRegistry.warmUp();
      case REHEARSE_RECORDS -> supervisorRegistry.dryRunRecords();
      case FENCES -> fenceMonitor.reconcile();
      case SLOTS -> run("maintain replication slots", slotReconciler::reconcile);
      case LOST_ROWS -> run("delete expired lost rows", lostTransactions::expireRows);
      case READINESS -> {
        if (ownershipStore.known()) {
          readiness.checkDueClusters();
        }
      }
    }
  }

  /** Passes an observation to its supervisor without blocking. */
  public void observed(ClusterObserved observed) {
    supervisorRegistry.observed(observed);
  }

  /** Clusters came, went, or changed. */
  public void inventoryChanged() {
    supervisorRegistry.reconcile();
    clients.inventoryChanged();
  }

  /** Waits for running failovers, stops the supervisors and releases the leader lease. */
  public void stop() {
    supervisorRegistry.stopDispatching();
    hooks.stop();
    try {
      awaitEnds();
    } catch (InterruptedException now) {
      Thread.currentThread().interrupt();
    }
    supervisorRegistry.stopAll();
    clients.stop();
    run("release the leader lease", lease::release);
  }

  /**
   * Waits for the supervisors, so that no primary is left quiesced. The timers have stopped, so
   * this renews the lease while a failover or switchover is running.
   */
  private void awaitEnds() throws InterruptedException {
    long begun = given.time().nanoTime();
    long led = begun;
    long now = begun;
    while (!supervisorRegistry.haveEnded() && now - begun < STOP_TIMEOUT.toNanos()) {
      if (!snapshotFactory.isActing()) {
        supervisorRegistry.end();
      }
      if (snapshotFactory.isActing() && now - led >= FailoverTask.LEAD.every().toNanos()) {
        led = now;
        perform(FailoverTask.LEAD);
        run("read the running failovers", supervisorRegistry::readRecords);
        supervisorRegistry.wakeAll();
      }
      given.time().sleep(Duration.ofMillis(20));
      now = given.time().nanoTime();
    }
  }

  /** Any SQL error here counts as an outage, because no failover can start without the lease. */
  private void renewLease() throws SQLException {
    try {
      leaderElection.renew();
      given.control().reportAvailable();
    } catch (SQLException error) {
      given.control().reportUnavailable(String.valueOf(error.getMessage()));
      throw error;
    }
  }

  private void run(String action, PeriodicJobRunner.Task task) {
    if (given.control().migrated()) {
      jobs.run(new Job(action, task));
    }
  }
}
