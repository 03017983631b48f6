package org.failoverdashboard.simulation.observer;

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
import org.failoverdashboard.core.domain.MassFailureDetector;
import org.failoverdashboard.core.plan.FailoverClaim;
import org.failoverdashboard.core.plan.FailoverLogException;
import org.failoverdashboard.core.plan.StepTimeouts;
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
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.failoverdashboard.regions.api.inventory.SynchronousQuorum;
import org.failoverdashboard.simulation.kernel.Promise;
import org.failoverdashboard.simulation.kernel.SimulatedProcess;
import org.failoverdashboard.simulation.records.ControlTables;
import org.failoverdashboard.simulation.records.SimulatedControlDatabase;
import org.failoverdashboard.simulation.records.SimulatedDatabaseException;

/** A simulated Failover Dashboard instance that runs the production supervision code. */
public final class SimulatedInstance {

  private static final Duration RECORDS_EVERY = Duration.ofSeconds(1);
  private static final Duration RECONSIDER_EVERY = Duration.ofMillis(250);
  private static final Duration REFRESH_EVERY = Duration.ofSeconds(5);

  private final SimulatedProcess process;
  private final InstanceEnvironment around;
  private final ControlStatus database = new ControlStatus();
  private final Connections connections;
  private final Memory memory;
  private final SimulatedMonitoringService monitoringService;
  private final KeepaliveRequester keepaliveRequester;
  private final SimulatedLease lease;
  private final SimulatedFailoverRepository records;
  private final SnapshotFactory snapshotFactory;
  private final EventEmitter emitter;
  private final PendingWorkDispatcher workDispatcher;
  private final RejoinCoordinator rejoinCoordinator;
  private final Map<ClusterId, ClusterSupervisor> supervised = new LinkedHashMap<>();
  private final Set<NodeId> monitored = new HashSet<>();

  /**
   * @param run how many runs of Failover Dashboard there were on that host, this one included
   */
  public SimulatedInstance(SimulatedProcess process, int run, InstanceEnvironment around) {
    String holder = process.name() + "#" + run;
    this.process = process;
    this.around = around;
    this.connections = new Connections(process, around.network(), around.servers());
    this.monitoringService =
        new SimulatedMonitoringService(process, connections, around.sabotage(), this::observed);
    this.memory = new Memory(cluster -> monitoringService.changed(around.sabotage().of(cluster)));
    this.keepaliveRequester =
        new KeepaliveRequester(
            new SimulatedReceiverTimeouts(process, connections, monitoringService), process.time());
    this.lease = new SimulatedLease(around.control(), process, holder);
    this.records =
        new SimulatedFailoverRepository(
            process,
            holder,
            around.control(),
            around.statements(),
            memory::published,
            memory::quorumRecorded,
            memory::clusters,
            around.sabotage());
    this.emitter = new EventEmitter(around.events(), this::newId, process.time());
    FailoverCircuitBreaker breaker =
        new FailoverCircuitBreaker(
            new MassFailureDetector(around.sabotage().stormLimits()),
            around::regions,
            lease,
            emitter,
            Actor.observer(process.name()),
            process.time());
    this.snapshotFactory =
        new SnapshotFactory(monitoringService, database, lease, records, breaker, process.time());
    this.workDispatcher = new PendingWorkDispatcher(records, lease, snapshotFactory);
    this.rejoinCoordinator =
        new RejoinCoordinator(
            records,
            monitoringService,
            lease,
            snapshotFactory,
            PreflightChecks.NONE,
            Optional.of(around.rejoinAction()),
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

  private UUID newId() {
    return new UUID(
        process.scheduler().random().nextLong(), process.scheduler().random().nextLong());
  }

  /** Starts it. */
  public void start() {
    process.start("main", this::main);
  }

  private void main() throws InterruptedException {
    while (!refresh()) {
      process.time().sleep(Duration.ofSeconds(1));
    }
    every("lead", LocalLeaseState.RENEWAL_INTERVAL, () -> asking(lease::renew));
    every("records", RECORDS_EVERY, this::readRecords);
    every("refresh", REFRESH_EVERY, this::refresh);
    every(
        "reconsider",
        RECONSIDER_EVERY,
        () -> {
          monitoringService.reconsider();
          supervised.values().forEach(ClusterSupervisor::onTick);
        });
  }

  private boolean refresh() throws InterruptedException {
    return asking(() -> {
      memory.refresh(around.control().read(process, ControlTables::clusters));
      monitoringService.all().forEach(seen -> begin(seen.observations().cluster()));
    });
  }

  /** Watches and supervises a cluster of which it did not know. */
  private void begin(Cluster cluster) {
    if (supervised.containsKey(cluster.id())) {
      monitorNewNodes(cluster);
      return;
    }
    SupervisorContext supervisorContext =
        new SupervisorContext(
            monitoringService,
            records,
            lease,
            servers(cluster.id()),
            new FiberExecutor(process),
            emitter,
            process.time(),
            StepTimeouts.DEFAULT);
    ClusterSupervisor one =
        new ClusterSupervisor(
            cluster.id(),
            supervisorContext,
            snapshotFactory,
            PreflightChecks.NONE,
            ClusterSupervisor.DecisionListener.NONE,
            new Bell(process));
    supervised.put(cluster.id(), one);
    WriteProbe writes =
        new WriteProbe(
            () -> monitoringService.observations(cluster.id()),
            cluster.policy(),
            new SimulatedWriteProbe(process, connections),
            (node, check) -> monitoringService.checked(cluster.id(), node, check),
            process.time());
    process.start("write-" + cluster.name(), writes::run);
    process.start(
        "supervise-" + cluster.name(),
        () ->
            one.run(unexpected -> {
              throw unexpected;
            }));
    monitorNewNodes(cluster);
  }

  private void monitorNewNodes(Cluster cluster) {
    for (Node node : cluster.nodes()) {
      if (!monitored.add(node.id())) {
        continue;
      }
      ExitEvidence evidence = new ExitEvidence();
      NodeMonitor monitor =
          new NodeMonitor(
              () -> connections.open(node),
              cluster.policy(),
              evidence,
              (result, at) -> monitoringService.record(cluster.id(), node, result, at),
              process.time());
      process.start("watch-" + node.name(), monitor::run);
      ConnectionProbe probe =
          new ConnectionProbe(
              node.id(),
              () -> connections.open(node),
              monitoringService.watch(cluster.id()).orElseThrow(),
              evidence,
              monitor::reconnect,
              process.time());
      process.start("connect-" + node.name(), probe::run);
    }
  }

  private SimulatedNodeOperations servers(ClusterId cluster) {
    ObservedNodeState knowledge = new ObservedNodeState(monitoringService, cluster);
    return new SimulatedNodeOperations(
        process,
        connections,
        knowledge::isDown,
        knowledge::timeline,
        around.effects(),
        around.sabotage());
  }

  private void observed(ClusterObserved observed) {
    keepaliveRequester.observed(observed.observations());
    ClusterSupervisor one = supervised.get(observed.observations().cluster().id());
    if (one != null) {
      one.observed(observed);
    }
  }

  private void readRecords() throws InterruptedException {
    asking(() -> {
      String place = around.places().get(process.name());
      if (place != null) {
        snapshotFactory.observers(
            around.control().write(process, tables -> tables.runs(process.name(), place)));
      }
      workDispatcher.read(new Heirs());
      if (around.ordering().getAsBoolean()) {
        workDispatcher.dispatchOperations((cluster, ordered) ->
            Optional.ofNullable(supervised.get(cluster)).ifPresent(one -> one.submit(ordered)));
      }
      rejoinCoordinator.reconcile();
    });
  }

  private final class Heirs implements PendingWorkDispatcher.WorkReceiver {
    @Override
    public void resume(ClusterId cluster, FailoverClaim claim) {
      Optional.ofNullable(supervised.get(cluster)).ifPresent(one -> one.resume(claim));
    }

    @Override
    public void takeOverIncident(ClusterId cluster, RecordedIncident incident) {
      Optional.ofNullable(supervised.get(cluster)).ifPresent(one -> one.takeOverIncident(incident));
    }
  }

  @FunctionalInterface
  private interface Question {
    void ask() throws SimulatedDatabaseException, FailoverLogException, InterruptedException;
  }

  private boolean asking(Question question) throws InterruptedException {
    try {
      question.ask();
      database.reportAvailable();
      return true;
    } catch (SimulatedDatabaseException failure) {
      database.reportUnavailable(failure.reason());
      return false;
    } catch (FailoverLogException failure) {
      database.reportUnavailable(failure.reason());
      return false;
    }
  }

  @FunctionalInterface
  private interface Duty {
    void now() throws InterruptedException;
  }

  private void every(String what, Duration period, Duty duty) {
    process.start(
        what,
        () -> {
          while (true) {
            duty.now();
            process.time().sleep(period);
          }
        });
  }

  private static final class Bell implements ClusterSupervisor.WakeSignal {
    private final SimulatedProcess process;
    private Promise<Boolean> rung;

    Bell(SimulatedProcess process) {
      this.process = process;
      this.rung = new Promise<>(process);
    }

    @Override
    public void signal() {
      rung.complete(true);
    }

    @Override
    public void await() throws InterruptedException {
      rung.await();
      rung = new Promise<>(process);
    }
  }

  /** How it stands with the control database, as one observer knows it. */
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

  /** Leadership among observers: a row of the control database that its holder renews. */
  private static final class SimulatedLease extends LocalLeaseState {
    private final SimulatedControlDatabase control;
    private final SimulatedProcess process;
    private final String holder;

    SimulatedLease(SimulatedControlDatabase control, SimulatedProcess process, String holder) {
      super(process.time());
      this.control = control;
      this.process = process;
      this.holder = holder;
    }

    void renew() throws SimulatedDatabaseException, InterruptedException {
      long asked = process.time().nanoTime();
      renewed(asked, control.write(process, tables -> tables.renewLease(holder, TTL)));
    }
  }

  /** The inventory as one observer last read it. */
  private static final class Memory {
    private final Map<ClusterId, Cluster> clusters = new LinkedHashMap<>();
    private final Consumer<Cluster> changed;

    Memory(Consumer<Cluster> changed) {
      this.changed = changed;
    }

    /** Never goes back to an earlier term: the answer may be older than what is known. */
    void refresh(List<Cluster> read) {
      for (Cluster cluster : read) {
        Cluster known = clusters.get(cluster.id());
        if (known == null || known.term() <= cluster.term()) {
          take(known == null ? cluster : cluster.withLatest(known.quorum()));
        }
      }
    }

    void published(ClusterId id, long term, NodeId primary) {
      Cluster known = clusters.get(id);
      if (known != null && known.term() <= term) {
        take(known.withTerm(term, primary));
      }
    }

    void quorumRecorded(ClusterId id, SynchronousQuorum quorum) {
      take(Objects.requireNonNull(clusters.get(id)).withLatest(quorum));
    }

    Collection<Cluster> clusters() {
      return clusters.values();
    }

    private void take(Cluster cluster) {
      clusters.put(cluster.id(), cluster);
      changed.accept(cluster);
    }
  }
}
