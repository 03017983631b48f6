package org.failoverdashboard.simulation.instance;

import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import org.failoverdashboard.common.ControlDatabase;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.core.api.Readiness;
import org.failoverdashboard.core.domain.MassFailureDetector;
import org.failoverdashboard.core.plan.FailoverClaim;
import org.failoverdashboard.core.plan.FailoverLogException;
import org.failoverdashboard.core.supervise.ClusterSupervisor;
import org.failoverdashboard.core.supervise.ObservedNodeState;
import org.failoverdashboard.core.supervise.PreflightChecks;
import org.failoverdashboard.core.supervise.SupervisorContext;
import org.failoverdashboard.core.supervise.fleet.FailoverCircuitBreaker;
import org.failoverdashboard.core.supervise.fleet.LocalLeaseState;
import org.failoverdashboard.core.supervise.fleet.PendingWorkDispatcher;
import org.failoverdashboard.core.supervise.fleet.SnapshotFactory;
import org.failoverdashboard.core.supervise.incidents.EventEmitter;
import org.failoverdashboard.core.supervise.incidents.RecordedIncident;
import org.failoverdashboard.core.supervise.rejoin.RejoinCoordinator;
import org.failoverdashboard.monitoring.api.observations.ClusterObserved;
import org.failoverdashboard.monitoring.domain.ConnectionProbe;
import org.failoverdashboard.monitoring.domain.ExitEvidence;
import org.failoverdashboard.monitoring.domain.KeepaliveRequester;
import org.failoverdashboard.monitoring.domain.NodeMonitor;
import org.failoverdashboard.monitoring.domain.WriteProbe;
import org.failoverdashboard.monitoring.domain.gate.LeaseGate;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.failoverdashboard.regions.api.inventory.SynchronousQuorum;
import org.failoverdashboard.simulation.control.ControlTables;
import org.failoverdashboard.simulation.control.SimulatedControlDatabase;
import org.failoverdashboard.simulation.control.SimulatedDatabaseException;
import org.failoverdashboard.simulation.kernel.Fiber;
import org.failoverdashboard.simulation.kernel.Promise;
import org.failoverdashboard.simulation.kernel.SimulatedProcess;

/** A simulated Failover Dashboard instance that runs the production supervision code. */
public final class SimulatedInstance {

  private static final Duration RECORD_READ_INTERVAL = Duration.ofSeconds(1);
  private static final Duration REEVALUATION_INTERVAL = Duration.ofMillis(250);
  private static final Duration REFRESH_INTERVAL = Duration.ofSeconds(5);

  /** Lets the largest simulated fleet heal within a minute. */
  private static final int PARALLEL_REJOINS = 32;

  private final SimulatedProcess process;
  private final InstanceEnvironment environment;
  private final ControlStatus databaseStatus = new ControlStatus();
  private final Connections connections;
  private final Memory memory;
  private final SimulatedMonitoringService monitoringService;
  private final KeepaliveRequester keepaliveRequester;
  private final SimulatedLease lease;
  private final SimulatedFailoverRepository repository;
  private final SnapshotFactory snapshotFactory;
  private final PreflightChecks preflightChecks = new GivenReadiness();
  private final EventEmitter emitter;
  private final PendingWorkDispatcher workDispatcher;
  private final RejoinCoordinator rejoinCoordinator;
  private final Map<ClusterId, ClusterSupervisor> supervisors = new LinkedHashMap<>();
  private final Map<ClusterId, Fiber> gates = new LinkedHashMap<>();
  private final Set<NodeId> monitoredNodes = new HashSet<>();

  /**
   * @param runNumber how many runs of Failover Dashboard there were on that host, this one included
   */
  public SimulatedInstance(
      SimulatedProcess process, int runNumber, InstanceEnvironment environment) {
    String leaseHolder = process.name() + "#" + runNumber;
    this.process = process;
    this.environment = environment;
    this.connections = new Connections(process, environment.network(), environment.servers());
    this.monitoringService =
        new SimulatedMonitoringService(
            process, connections, environment.sabotage(), this::onObserved);
    this.memory =
        new Memory(
            cluster -> monitoringService.onClusterChanged(environment.sabotage().applyTo(cluster)));
    this.keepaliveRequester =
        new KeepaliveRequester(
            new SimulatedReceiverTimeouts(process, connections, monitoringService), process.time());
    this.lease = new SimulatedLease(environment.control(), process, leaseHolder);
    this.repository =
        new SimulatedFailoverRepository(
            process,
            leaseHolder,
            environment,
            memory::onPublished,
            memory::onQuorumRecorded,
            memory::clusters);
    this.emitter = new EventEmitter(environment.events(), this::newId, process.time());
    FailoverCircuitBreaker breaker =
        new FailoverCircuitBreaker(
            new MassFailureDetector(environment.sabotage().massFailureLimits()),
            environment::regions,
            lease,
            emitter,
            Actor.instance(process.name()),
            process.time());
    this.snapshotFactory =
        new SnapshotFactory(
            monitoringService, databaseStatus, lease, repository, breaker, process.time());
    snapshotFactory.useReadiness(preflightChecks::cached);
    this.workDispatcher = new PendingWorkDispatcher(repository, lease, snapshotFactory);
    this.rejoinCoordinator =
        new RejoinCoordinator(
            repository,
            monitoringService,
            lease,
            snapshotFactory,
            preflightChecks,
            Optional.of(environment.rejoinAction()),
            PARALLEL_REJOINS,
            emitter,
            process.time());
  }

  public SimulatedProcess process() {
    return process;
  }

  /** True while it believes that it leads. */
  public boolean leading() {
    return !process.dead() && lease.leading();
  }

  /** What it knows of that cluster; empty before it has read the inventory. */
  public Optional<ClusterObserved> sees(ClusterId cluster) {
    return monitoringService.cluster(cluster);
  }

  public SnapshotFactory snapshots() {
    return snapshotFactory;
  }

  private UUID newId() {
    return new UUID(
        process.scheduler().random().nextLong(), process.scheduler().random().nextLong());
  }

  /** Starts it. */
  public void start() {
    process.start("main", this::main);
  }

  private void main() throws InterruptedException {
    while (!refreshClusters()) {
      process.time().sleep(Duration.ofSeconds(1));
    }
    scheduleRepeating("lead", LocalLeaseState.RENEWAL_INTERVAL, () -> tryQuery(lease::renew));
    scheduleRepeating("records", RECORD_READ_INTERVAL, this::readRecords);
    scheduleRepeating("refresh", REFRESH_INTERVAL, this::refreshClusters);
    scheduleRepeating(
        "reconsider",
        REEVALUATION_INTERVAL,
        () -> {
          monitoringService.reevaluate();
          supervisors.values().forEach(ClusterSupervisor::onTick);
        });
  }

  private boolean refreshClusters() throws InterruptedException {
    return tryQuery(() -> {
      memory.refreshClusters(environment.control().read(process, ControlTables::clusters));
      monitoringService
          .all()
          .forEach(observed -> startSupervising(observed.observations().cluster()));
    });
  }

  /** Watches and supervises a cluster of which it did not know. */
  private void startSupervising(Cluster cluster) {
    reconcileGate(cluster);
    if (supervisors.containsKey(cluster.id())) {
      monitorNewNodes(cluster);
      return;
    }
    SupervisorContext supervisorContext =
        new SupervisorContext(
            monitoringService,
            repository,
            lease,
            nodeOperations(cluster.id()),
            new FiberExecutor(process),
            emitter,
            process.time(),
            environment.sabotage().stepTimeouts());
    ClusterSupervisor supervisor =
        new ClusterSupervisor(
            cluster.id(),
            supervisorContext,
            snapshotFactory,
            preflightChecks,
            environment.decisions(),
            new Bell(process));
    supervisors.put(cluster.id(), supervisor);
    WriteProbe writes =
        new WriteProbe(
            () -> monitoringService.observations(cluster.id()),
            cluster.policy(),
            new SimulatedWriteProbe(process, connections),
            (node, check) -> monitoringService.reportWriteCheck(cluster.id(), node, check),
            process.time());
    process.start("write-" + cluster.name(), writes::run);
    process.start(
        "supervise-" + cluster.name(),
        () ->
            supervisor.run(failure -> {
              throw failure;
            }));
    monitorNewNodes(cluster);
  }

  private void reconcileGate(Cluster cluster) {
    if (cluster.policy().enforcesLossLimit()) {
      LeaseGate gate =
          new LeaseGate(
              () -> monitoringService.observations(cluster.id()),
              primary ->
                  primary
                      .region()
                      .equals(environment.places().getOrDefault(process.name(), primary.region())),
              new SimulatedGateConnections(process, connections, environment),
              process.time());
      gates.computeIfAbsent(cluster.id(), _ -> process.start("gate-" + cluster.name(), gate::run));
    } else {
      Optional.ofNullable(gates.remove(cluster.id())).ifPresent(Fiber::interrupt);
    }
  }

  private void monitorNewNodes(Cluster cluster) {
    for (Node node : cluster.nodes()) {
      if (!monitoredNodes.add(node.id())) {
        continue;
      }
      ExitEvidence evidence = new ExitEvidence();
      NodeMonitor monitor =
          new NodeMonitor(
              () -> connections.open(node),
              cluster.policy(),
              evidence,
              (result, atNanos) -> monitoringService.record(cluster.id(), node, result, atNanos),
              process.time());
      process.start("watch-" + node.name(), monitor::run);
      ConnectionProbe probe =
          new ConnectionProbe(
              node.id(),
              () -> connections.open(node),
              monitoringService.findMonitor(cluster.id()).orElseThrow(),
              evidence,
              monitor::reconnect,
              process.time());
      process.start("connect-" + node.name(), probe::run);
    }
  }

  private SimulatedNodeOperations nodeOperations(ClusterId cluster) {
    ObservedNodeState observedState = new ObservedNodeState(monitoringService, cluster);
    return new SimulatedNodeOperations(
        process, connections, observedState, environment.effects(), environment.sabotage());
  }

  private void onObserved(ClusterObserved observed) {
    keepaliveRequester.observed(observed.observations());
    ClusterSupervisor supervisor = supervisors.get(observed.observations().cluster().id());
    if (supervisor != null) {
      supervisor.observed(observed);
    }
  }

  private void readRecords() throws InterruptedException {
    tryQuery(() -> {
      String region = environment.places().get(process.name());
      if (region != null) {
        snapshotFactory.instances(
            environment.control().write(process, tables -> tables.runs(process.name(), region)));
      }
      workDispatcher.read(new Heirs());
      if (environment.ordering().getAsBoolean()) {
        workDispatcher.dispatchOperations((cluster, operation) ->
            Optional.ofNullable(supervisors.get(cluster))
                .ifPresent(supervisor -> supervisor.submit(operation)));
      }
      rejoinCoordinator.reconcile();
    });
  }

  private final class GivenReadiness implements PreflightChecks {
    @Override
    public Readiness cached(ClusterId cluster) {
      return environment.readiness().get();
    }

    @Override
    public Readiness checkNow(ClusterObserved observed) {
      return environment.readiness().get();
    }
  }

  private final class Heirs implements PendingWorkDispatcher.WorkReceiver {
    @Override
    public void resume(ClusterId cluster, FailoverClaim claim) {
      Optional.ofNullable(supervisors.get(cluster))
          .ifPresent(supervisor -> supervisor.resume(claim));
    }

    @Override
    public void takeOverIncident(ClusterId cluster, RecordedIncident incident) {
      Optional.ofNullable(supervisors.get(cluster))
          .ifPresent(supervisor -> supervisor.takeOverIncident(incident));
    }
  }

  @FunctionalInterface
  private interface Question {
    void ask() throws SimulatedDatabaseException, FailoverLogException, InterruptedException;
  }

  private boolean tryQuery(Question question) throws InterruptedException {
    try {
      question.ask();
      databaseStatus.reportAvailable();
      return true;
    } catch (SimulatedDatabaseException failure) {
      databaseStatus.reportUnavailable(failure.reason());
    } catch (FailoverLogException failure) {
      databaseStatus.reportUnavailable(failure.reason());
    }
    return false;
  }

  @FunctionalInterface
  private interface Duty {
    void now() throws InterruptedException;
  }

  private void scheduleRepeating(String taskName, Duration period, Duty duty) {
    process.start(
        taskName,
        () -> {
          while (true) {
            duty.now();
            process.time().sleep(period);
          }
        });
  }

  private static final class Bell implements ClusterSupervisor.WakeSignal {
    private final SimulatedProcess process;
    private Promise<Boolean> signalPromise;

    Bell(SimulatedProcess process) {
      this.process = process;
      this.signalPromise = new Promise<>(process);
    }

    @Override
    public void signal() {
      signalPromise.complete(true);
    }

    @Override
    public void await() throws InterruptedException {
      signalPromise.await();
      signalPromise = new Promise<>(process);
    }
  }

  /** The status of the control database, as one instance sees it. */
  private static final class ControlStatus implements ControlDatabase {
    private Status status = new Status(State.READY, "it answers");

    @Override
    public Status status() {
      return status;
    }

    @Override
    public void reportAvailable() {
      status = new Status(State.READY, "it answers");
    }

    @Override
    public void reportUnavailable(String reason) {
      status = new Status(State.UNREACHABLE, reason);
    }
  }

  /** The leader lease: a row in the control database that its holder renews. */
  private static final class SimulatedLease extends LocalLeaseState {
    private final SimulatedControlDatabase control;
    private final SimulatedProcess process;
    private final String leaseHolder;

    SimulatedLease(SimulatedControlDatabase control, SimulatedProcess process, String leaseHolder) {
      super(process.time());
      this.control = control;
      this.process = process;
      this.leaseHolder = leaseHolder;
    }

    void renew() throws SimulatedDatabaseException, InterruptedException {
      long requestedAt = process.time().nanoTime();
      recordRenewal(
          requestedAt, control.write(process, tables -> tables.renewLease(leaseHolder, TTL)));
    }
  }

  /** The inventory as one instance last read it. */
  private static final class Memory {
    private final Map<ClusterId, Cluster> clusters = new LinkedHashMap<>();
    private final Consumer<Cluster> onChange;

    Memory(Consumer<Cluster> onChange) {
      this.onChange = onChange;
    }

    /** Never goes back to an earlier term: the answer may be older than what is known. */
    void refreshClusters(List<Cluster> loadedClusters) {
      for (Cluster cluster : loadedClusters) {
        Cluster cachedCluster = clusters.get(cluster.id());
        if (cachedCluster == null || cachedCluster.term() <= cluster.term()) {
          store(cachedCluster == null ? cluster : cluster.withLatest(cachedCluster.quorum()));
        }
      }
    }

    void onPublished(ClusterId id, long term, NodeId primary) {
      Cluster cachedCluster = clusters.get(id);
      if (cachedCluster != null && cachedCluster.term() <= term) {
        store(cachedCluster.withTerm(term, primary));
      }
    }

    void onQuorumRecorded(ClusterId id, SynchronousQuorum quorum) {
      store(Objects.requireNonNull(clusters.get(id)).withLatest(quorum));
    }

    Collection<Cluster> clusters() {
      return clusters.values();
    }

    private void store(Cluster cluster) {
      clusters.put(cluster.id(), cluster);
      onChange.accept(cluster);
    }
  }
}
