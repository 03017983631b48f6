package org.failoverdashboard.failover.internal;

import java.lang.System.Logger;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.time.TokenBucket;
import org.failoverdashboard.core.api.ClientProblem;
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
import org.failoverdashboard.failover.api.ArchiveGapService;
import org.failoverdashboard.failover.api.CircuitBreakerService;
import org.failoverdashboard.failover.api.ClientPaths;
import org.failoverdashboard.failover.api.HostAccessService;
import org.failoverdashboard.failover.api.LoadBalancerPolls;
import org.failoverdashboard.failover.api.LostTransactionService;
import org.failoverdashboard.failover.api.MaintenanceJobService;
import org.failoverdashboard.failover.api.OperationService;
import org.failoverdashboard.failover.api.PredictionService;
import org.failoverdashboard.failover.api.ReadinessChanged;
import org.failoverdashboard.failover.api.ReadinessService;
import org.failoverdashboard.failover.api.RegionMoveService;
import org.failoverdashboard.failover.api.RunningInstance;
import org.failoverdashboard.failover.api.SwitchoverScheduler;
import org.failoverdashboard.failover.api.TakeoverService;
import org.failoverdashboard.failover.internal.PeriodicJobRunner.Job;
import org.failoverdashboard.failover.internal.archive.ArchiveGapStore;
import org.failoverdashboard.failover.internal.archive.ArchiveMonitor;
import org.failoverdashboard.failover.internal.clients.ClientRouter;
import org.failoverdashboard.failover.internal.clients.RouteStore;
import org.failoverdashboard.failover.internal.clients.RoutingContext;
import org.failoverdashboard.failover.internal.hooks.ConfiguredHooks;
import org.failoverdashboard.failover.internal.hosts.HostAccessStore;
import org.failoverdashboard.failover.internal.hosts.HostMonitor;
import org.failoverdashboard.failover.internal.hosts.HostScript;
import org.failoverdashboard.failover.internal.hosts.SshHostScript;
import org.failoverdashboard.failover.internal.kubernetes.CloudNativePgClient;
import org.failoverdashboard.failover.internal.lost.LostTransactionStore;
import org.failoverdashboard.failover.internal.maintenance.DefaultMaintenanceJobService;
import org.failoverdashboard.failover.internal.maintenance.JobContext;
import org.failoverdashboard.failover.internal.maintenance.JobExecutor;
import org.failoverdashboard.failover.internal.maintenance.JobStore;
import org.failoverdashboard.failover.internal.maintenance.NodeInspector;
import org.failoverdashboard.failover.internal.maintenance.SlotRestorer;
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
import org.failoverdashboard.failover.internal.readiness.ControlPlacement;
import org.failoverdashboard.failover.internal.readiness.DefaultTakeoverService;
import org.failoverdashboard.failover.internal.readiness.OwnershipMarkerWriter;
import org.failoverdashboard.failover.internal.readiness.OwnershipStore;
import org.failoverdashboard.failover.internal.readiness.ReadinessMonitor;
import org.failoverdashboard.failover.internal.repository.AuditedDatabase;
import org.failoverdashboard.failover.internal.repository.JdbcFailoverRepository;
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
import org.failoverdashboard.regions.api.edits.InventoryEditor.PauseRequested;
import org.failoverdashboard.regions.api.errors.InventoryConflictException;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.Node;

/** Wires the failover module together, with or without a container. */
public final class FailoverAssembly {
  private static final Logger LOG = System.getLogger(FailoverAssembly.class.getName());

  /** The burst size and rate limit for recorded decisions of all clusters. */
  private static final int CONSIDERED = 1_000;

  private static final double CONSIDERED_A_SECOND = 50;

  private final FailoverDependencies given;
  private final LeaderLease lease;
  private final EventEmitter emitter;
  private final AuditedDatabase audited;
  private final LostTransactionStore lostTransactions;
  private final Optional<RejoinAction> rejoinAction;
  private final RejoinCommand rejoinCommand;
  private final HostAccessStore hostAccess;
  private final HostScript hostScript;
  private final HostMonitor hostMonitor;
  private final LoadBalancerPolls loadBalancerPolls;
  private final TokenBucket considered;
  private final JdbcFailoverRepository repository;
  private final JdbcVoteStore jdbcVoteStore;
  private final FailoverCircuitBreaker breaker;
  private final JdbcCircuitBreakerService breakerService;
  private final SnapshotFactory snapshotFactory;
  private final WalSenderBlocker walSenderBlocker;
  private final SupervisorRegistry supervisorRegistry;
  private final RejoinCoordinator rejoinCoordinator;
  private final OwnershipStore ownershipStore;
  private final PatroniRestClient patroni;
  private final ManagerClient managers;
  private final ReadinessMonitor readiness;
  private volatile Consumer<ReadinessChanged> readinessListener = changed -> {};
  private final LogicalSlotReconciler logicalSlots;
  private final ArchiveGapStore archiveGaps;
  private final ClientRouter clients;
  private final DrillSwitchback drillSwitchback;
  private final DefaultApprovalService approvals;
  private final DefaultRegionMoveService moves;
  private final RegionMoveExecutor regionMoveExecutor;
  private final DefaultSwitchoverScheduler scheduler;
  private final MaintenanceJobService maintenanceJobs;
  private final ConfiguredHooks hooks;
  private final RateLimitedErrorLog errors;
  private final FailoverRunner runner;

  public FailoverAssembly(FailoverDependencies given) {
    String observer = given.monitors().instanceName();
    this.given = given;
    this.errors = new RateLimitedErrorLog(LOG::log, given.time());
    // The lease belongs to this run, so a restarted instance is a new holder.
    this.lease =
        new LeaderLease(given.database(), observer + "/" + given.ids().next(), given.time());
    LeaderElection leaderElection = new LeaderElection(lease, given.inventory(), this::isNeeded);
    this.emitter = new EventEmitter(given.listeners(), given.ids(), given.time());
    this.audited = new AuditedDatabase(given.database(), given.events(), emitter);
    this.lostTransactions =
        new LostTransactionStore(
            given.database(), given.cipher(), given.events(), emitter, Actor.observer(observer));
    this.hostAccess =
        new HostAccessStore(
            given.database(), given.cipher(), given.events(), emitter, given.time());
    this.hostScript = new SshHostScript(hostAccess, given.time());
    this.hostMonitor = new HostMonitor(hostScript, given.threads(), given.time());
    this.loadBalancerPolls = new LoadBalancerPolls(given.time());
    this.rejoinCommand =
        new RejoinCommand(
            given.rejoinCommand().orElse(""),
            hostScript,
            given.rejoinLimit(),
            lostTransactions::save,
            given.time());
    this.rejoinAction = Optional.of(rejoinCommand.in(given.threads()));
    this.considered = new TokenBucket(CONSIDERED, CONSIDERED_A_SECOND, given.time().nanoTime());
    this.repository =
        new JdbcFailoverRepository(
            given.database(),
            lease.holder(),
            given.cipher(),
            given.inventory(),
            observer,
            this::recovered,
            given.threads());
    this.jdbcVoteStore = new JdbcVoteStore(given.database(), observer);
    this.breaker =
        new FailoverCircuitBreaker(
            new MassFailureDetector(MassFailureDetector.Limits.DEFAULT),
            given.inventory()::regions,
            lease,
            emitter,
            Actor.observer(observer),
            given.time());
    this.breakerService =
        new JdbcCircuitBreakerService(breaker, given.database(), given.events(), lease, observer);
    this.snapshotFactory =
        new SnapshotFactory(
            given.monitors(), given.control(), lease, jdbcVoteStore, breaker, given.time());
    this.hooks =
        new ConfiguredHooks(
            given.hooks(),
            given.database(),
            given.monitors(),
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
        new OwnershipMarkerWriter(given.connections(), repository, lease, observer);
    this.readiness =
        new ReadinessMonitor(
            given.connections(),
            given.monitors(),
            snapshotFactory::ifPrimaryLost,
            this::deploymentFacts,
            hostMonitor,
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
                given.monitors(),
                new RouteStore(given.database(), lease),
                lease,
                this::routesClients,
                emitter,
                given.time()),
            given.threads(),
            errors::failed);
    readiness.includeClientProblems(this::clientProblems);
    this.logicalSlots =
        new LogicalSlotReconciler(
            given.connections(),
            given.monitors(),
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
            repository,
            lease,
            new PendingWorkDispatcher(repository, lease, snapshotFactory),
            this::supervisor,
            given.threads());
    this.rejoinCoordinator = rejoiner();
    this.drillSwitchback = new DrillSwitchback(audited, orders(), lease);
    ReplicationSlotReconciler slotReconciler =
        new ReplicationSlotReconciler(
            new JdbcReplicationSlots(new NodeSql(given.connections(), node -> false)),
            new SlotNameStore(given.database()),
            repository.upstreams(),
            given.monitors(),
            lease,
            new VirtualThreadExecutor(given.threads()),
            readiness,
            emitter);
    readiness.includeSlotNames(slotReconciler::slotNames);
    FenceMonitor fenceMonitor =
        new FenceMonitor(
            new NodeSql(given.connections(), node -> false),
            walSenderBlocker,
            given.monitors(),
            lease,
            new VirtualThreadExecutor(given.threads()),
            readiness,
            emitter,
            given.time());
    this.approvals =
        new DefaultApprovalService(
            operationService(),
            new OperationReader(audited),
            new ApprovalStore(audited),
            emitter,
            supervisorRegistry::dispatchNow);
    RegionMoveStore moveStore = new RegionMoveStore(audited);
    this.moves =
        new DefaultRegionMoveService(
            given.inventory(),
            given.monitors(),
            snapshotFactory,
            preview(),
            managers,
            moveStore,
            emitter);
    this.regionMoveExecutor =
        new RegionMoveExecutor(
            moves,
            moveStore,
            orders(),
            preview(),
            given.inventory(),
            given.monitors(),
            snapshotFactory,
            readiness,
            logicalSlots::preparing,
            lease);
    this.scheduler =
        new DefaultSwitchoverScheduler(
            given.inventory(),
            given.monitors(),
            snapshotFactory,
            preview(),
            managers,
            lease,
            orders(),
            given.authority(),
            new ScheduledSwitchoverStore(audited),
            emitter,
            given.time(),
            repository::hasBegun);
    this.archiveGaps =
        new ArchiveGapStore(
            given.database(), given.events(), emitter, Actor.observer(observer), given.time());
    readiness.includeArchiveGaps(archiveGaps::gaps);
    ArchiveMonitor archiveMonitor = archiveMonitor();
    rejoinCommand.onOutput(archiveMonitor::readRejoinOutput);
    JobContext jobContext = jobContext();
    this.maintenanceJobs = new DefaultMaintenanceJobService(jobContext);
    JobExecutor jobExecutor =
        new JobExecutor(
            jobContext,
            given.threads(),
            (cluster, error) -> errors.failed("run a restart or rebuild", cluster, error));
    PeriodicJobRunner jobs =
        new PeriodicJobRunner(
            List.of(
                new Job("read the circuit breaker state", breakerService::read),
                new Job(
                    "read the instances",
                    () -> snapshotFactory.observers(jdbcVoteStore.observers())),
                new Job("read the host access", hostAccess::refresh),
                new Job("read the running failovers", supervisorRegistry::readRecords),
                new Job("maintain logical slots", logicalSlots::reconcile),
                new Job("advance evacuations and failbacks", regionMoveExecutor::reconcile),
                new Job("start scheduled switchovers", scheduler::reconcile),
                new Job("read the pending operations", supervisorRegistry::dispatchOperations),
                new Job("read the archive gaps", archiveGaps::refresh),
                new Job("check the WAL archive", archiveMonitor::reconcile),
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
    this.runner =
        new FailoverRunner(
            given,
            lease,
            leaderElection,
            supervisorRegistry,
            snapshotFactory,
            jobs,
            fenceMonitor,
            slotReconciler,
            lostTransactions,
            ownershipStore,
            readiness,
            clients,
            hooks);
  }

  /**
   * Poolers and names follow Patroni too, but are left alone if another manager owns the cluster.
   */
  private boolean routesClients(ClusterId cluster) {
    return managers.manages(cluster) || !readiness.cached(cluster).watchedOnly();
  }

  private DeploymentFacts deploymentFacts() {
    List<RunningInstance> instances = given.instances().all();
    Optional<String> controlRegion =
        given.controlRegion().or(() -> ControlPlacement.detect(instances));
    return new DeploymentFacts(
        given.rejoinCommand().isPresent(),
        given.rejoinCommand().filter(RejoinCommand::usesApplicationName).isPresent(),
        rejoinCommand.callsScript(),
        controlRegion.orElse(null),
        controlRegion
            .flatMap(region -> ControlPlacement.betterRegion(region, instances, primaryRegions()))
            .orElse(null),
        List.of(),
        List.of(),
        List.of());
  }

  private List<String> primaryRegions() {
    return given.inventory().clusters().stream()
        .flatMap(cluster -> Optional.ofNullable(cluster.primary()).flatMap(cluster::node).stream())
        .map(Node::region)
        .toList();
  }

  public ClientPaths clientPaths() {
    return clients;
  }

  private boolean isNeeded() {
    return snapshotFactory.isAlone()
        || given.monitors().all().stream()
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
        Actor.observer(given.monitors().instanceName()),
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
        given.monitors().instanceName(),
        given.ids(),
        given.time());
  }

  private SupervisorContext supervisorContext(ClusterId cluster) {
    return new SupervisorContext(
        given.monitors(),
        repository,
        lease,
        new JdbcNodeOperations(
            given.connections(),
            new ObservedNodeState(given.monitors(), cluster),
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
        rejoinAction,
        errorsOf(cluster));
  }

  private SupervisorContext.ErrorListener errorsOf(ClusterId cluster) {
    return (action, error) -> errors.failed(action, nameOf(cluster), error);
  }

  private String nameOf(ClusterId cluster) {
    return given
        .monitors()
        .cluster(cluster)
        .map(seen -> seen.observations().cluster().name())
        .orElseGet(cluster::toString);
  }

  private JobContext jobContext() {
    return new JobContext(
        new JobStore(audited, lease),
        new NodeInspector(given.connections(), new VirtualThreadExecutor(given.threads())),
        new SlotRestorer(given.connections(), new SlotNameStore(given.database())),
        given.inventory(),
        given.editor(),
        given.monitors(),
        snapshotFactory,
        readiness,
        orders(),
        clients,
        given.hooks(),
        rejoinCommand,
        hostScript,
        hostMonitor,
        lease,
        emitter,
        given.time());
  }

  public MaintenanceJobService maintenanceJobs() {
    return maintenanceJobs;
  }

  HostAccessService hostAccess() {
    return hostAccess;
  }

  LoadBalancerPolls loadBalancerPolls() {
    return loadBalancerPolls;
  }

  private List<ClientProblem> clientProblems(ClusterId cluster) {
    List<ClientProblem> problems = new ArrayList<>(clients.problems(cluster));
    given
        .monitors()
        .cluster(cluster)
        .ifPresent(it -> problems.addAll(loadBalancerPolls.problems(it.observations().cluster())));
    return problems;
  }

  private ArchiveMonitor archiveMonitor() {
    return new ArchiveMonitor(
        archiveGaps,
        given.connections(),
        given.monitors(),
        readiness::archives,
        observed -> snapshotFactory.snapshot(observed).circumstances().failoverRunning(),
        lease,
        (cluster, error) -> errors.failed("check the WAL archive", cluster, error),
        given.threads(),
        given.time());
  }

  public ArchiveGapService archiveGaps() {
    return archiveGaps;
  }

  private RejoinCoordinator rejoiner() {

    return new RejoinCoordinator(
        repository,
        given.monitors(),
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
        given.monitors(), snapshotFactory, readiness, given.controlRegion());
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
        preview(),
        new OperationStore(audited),
        new OperationReader(audited),
        emitter,
        supervisorRegistry::dispatchNow);
  }

  private OperationPreview preview() {
    return new OperationPreview(given.monitors(), snapshotFactory, readiness, managers);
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
    return scheduler;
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

  public FailoverRunner runner() {
    return runner;
  }
}
