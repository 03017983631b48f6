package org.failoverdashboard.simulation.observer;

import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import org.failoverdashboard.core.domain.StormBrake;
import org.failoverdashboard.core.plan.Claim;
import org.failoverdashboard.core.plan.LedgerException;
import org.failoverdashboard.core.plan.Patience;
import org.failoverdashboard.core.supervise.ClusterSupervisor;
import org.failoverdashboard.core.supervise.Means;
import org.failoverdashboard.core.supervise.NodeKnowledge;
import org.failoverdashboard.core.supervise.Preflight;
import org.failoverdashboard.core.supervise.fleet.FleetBrake;
import org.failoverdashboard.core.supervise.fleet.Handover;
import org.failoverdashboard.core.supervise.fleet.LeaseBelief;
import org.failoverdashboard.core.supervise.fleet.Situation;
import org.failoverdashboard.core.supervise.incidents.EventEmitter;
import org.failoverdashboard.core.supervise.incidents.ToldIncident;
import org.failoverdashboard.core.supervise.rejoin.Rejoiner;
import org.failoverdashboard.monitoring.api.observations.ClusterObserved;
import org.failoverdashboard.monitoring.domain.ConnectionProbe;
import org.failoverdashboard.monitoring.domain.ExitEvidence;
import org.failoverdashboard.monitoring.domain.NodeMonitor;
import org.failoverdashboard.monitoring.domain.ReceiverTimeouts;
import org.failoverdashboard.monitoring.domain.WriteProbe;
import org.failoverdashboard.regions.api.ControlDatabase;
import org.failoverdashboard.regions.api.events.Actor;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.failoverdashboard.simulation.kernel.Process;
import org.failoverdashboard.simulation.kernel.Promise;
import org.failoverdashboard.simulation.records.RecordsFailure;
import org.failoverdashboard.simulation.records.RecordsServer;
import org.failoverdashboard.simulation.records.Tables;

/** A simulated Failover Dashboard instance that runs the production supervision code. */
public final class Observer {
  private static final Duration LEAD_EVERY = Duration.ofMillis(1_500);
  private static final Duration RECORDS_EVERY = Duration.ofSeconds(1);
  private static final Duration RECONSIDER_EVERY = Duration.ofMillis(250);
  private static final Duration REFRESH_EVERY = Duration.ofSeconds(5);

  private final Process process;
  private final Surroundings around;
  private final ControlStatus database = new ControlStatus();
  private final Connections connections;
  private final Memory memory;
  private final Watches watches;
  private final ReceiverTimeouts receiverTimeouts;
  private final SimulatedLease lease;
  private final SqlRecords records;
  private final Situation situation;
  private final EventEmitter emitter;
  private final Handover handover;
  private final Rejoiner rejoiner;
  private final Map<ClusterId, ClusterSupervisor> supervised = new LinkedHashMap<>();

  /**
   * @param run how many runs of the program there were on that host, this one included
   */
  public Observer(Process process, int run, Surroundings around) {
    String holder = process.name() + "#" + run;
    this.process = process;
    this.around = around;
    this.connections = new Connections(process, around.network(), around.servers());
    this.watches = new Watches(process, connections, around.sabotage(), this::observed);
    this.memory = new Memory(cluster -> watches.changed(around.sabotage().of(cluster)));
    this.receiverTimeouts =
        new ReceiverTimeouts(new SqlStandbys(process, connections, watches), process.time());
    this.lease = new SimulatedLease(around.control(), process, holder);
    this.records =
        new SqlRecords(
            process,
            holder,
            around.control(),
            around.statements(),
            memory::published,
            memory::clusters,
            around.sabotage());
    this.emitter = new EventEmitter(around.events(), this::newId, process.time());
    FleetBrake brake =
        new FleetBrake(
            new StormBrake(around.sabotage().stormLimits()),
            around::regions,
            lease,
            emitter,
            Actor.observer(process.name()),
            process.time());
    this.situation = new Situation(watches, database, lease, records, brake, process.time());
    this.handover = new Handover(records, lease, situation);
    this.rejoiner =
        new Rejoiner(
            records,
            watches,
            lease,
            situation,
            Preflight.NONE,
            Optional.of(around.rejoinAction()),
            emitter,
            process.time());
  }

  public Process process() {
    return process;
  }

  /** True while it believes that it leads. */
  public boolean leading() {
    return !process.dead() && lease.leading();
  }

  /** What it knows of that cluster; empty before it has read the inventory. */
  public Optional<ClusterObserved> sees(ClusterId cluster) {
    return watches.cluster(cluster);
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
    every("lead", LEAD_EVERY, () -> asking(lease::renew));
    every("records", RECORDS_EVERY, this::readRecords);
    every("refresh", REFRESH_EVERY, this::refresh);
    every(
        "reconsider",
        RECONSIDER_EVERY,
        () -> {
          watches.reconsider();
          supervised.values().forEach(ClusterSupervisor::timePasses);
        });
  }

  private boolean refresh() throws InterruptedException {
    return asking(() -> {
      memory.refresh(around.control().read(process, Tables::clusters));
      watches.all().forEach(seen -> begin(seen.observations().cluster()));
    });
  }

  /** Watches and supervises a cluster of which it did not know. */
  private void begin(Cluster cluster) {
    if (supervised.containsKey(cluster.id())) {
      return;
    }
    Means means =
        new Means(
            watches,
            records,
            lease,
            servers(cluster.id()),
            new FiberTogether(process),
            emitter,
            process.time(),
            Patience.DEFAULT);
    ClusterSupervisor one =
        new ClusterSupervisor(
            cluster.id(),
            means,
            situation,
            Preflight.NONE,
            ClusterSupervisor.DecisionListener.UNHEARD,
            new Bell(process));
    supervised.put(cluster.id(), one);
    WriteProbe writes =
        new WriteProbe(
            () -> watches.observations(cluster.id()),
            cluster.policy(),
            new SqlWriter(process, connections),
            (node, check) -> watches.checked(cluster.id(), node, check),
            process.time());
    process.start("write-" + cluster.name(), writes::run);
    process.start(
        "supervise-" + cluster.name(),
        () ->
            one.run(unexpected -> {
              throw unexpected;
            }));
    for (Node node : cluster.nodes()) {
      ExitEvidence evidence = new ExitEvidence();
      NodeMonitor monitor =
          new NodeMonitor(
              () -> connections.open(node),
              cluster.policy(),
              evidence,
              (result, at) -> watches.record(cluster.id(), node, result, at),
              process.time());
      process.start("watch-" + node.name(), monitor::run);
      ConnectionProbe probe =
          new ConnectionProbe(
              node.id(),
              () -> connections.open(node),
              watches.watch(cluster.id()).orElseThrow(),
              evidence,
              monitor::reconnect,
              process.time());
      process.start("connect-" + node.name(), probe::run);
    }
  }

  private SqlServers servers(ClusterId cluster) {
    NodeKnowledge knowledge = new NodeKnowledge(watches, cluster);
    return new SqlServers(
        process,
        connections,
        knowledge::gone,
        knowledge::timeline,
        around.effects(),
        around.sabotage());
  }

  private void observed(ClusterObserved observed) {
    receiverTimeouts.observed(observed.observations());
    ClusterSupervisor one = supervised.get(observed.observations().cluster().id());
    if (one != null) {
      one.observed(observed);
    }
  }

  private void readRecords() throws InterruptedException {
    asking(() -> {
      String place = around.places().get(process.name());
      if (place != null) {
        situation.observers(
            around.control().write(process, tables -> tables.runs(process.name(), place)));
      }
      handover.read(new Heirs());
      if (around.ordering().getAsBoolean()) {
        handover.orders((cluster, ordered) ->
            Optional.ofNullable(supervised.get(cluster)).ifPresent(one -> one.carryOut(ordered)));
      }
      rejoiner.tend();
    });
  }

  private final class Heirs implements Handover.Heirs {
    @Override
    public void carryOn(ClusterId cluster, Claim claim) {
      Optional.ofNullable(supervised.get(cluster)).ifPresent(one -> one.carryOn(claim));
    }

    @Override
    public void inherit(ClusterId cluster, ToldIncident incident) {
      Optional.ofNullable(supervised.get(cluster)).ifPresent(one -> one.inherit(incident));
    }
  }

  @FunctionalInterface
  private interface Question {
    void ask() throws RecordsFailure, LedgerException, InterruptedException;
  }

  private boolean asking(Question question) throws InterruptedException {
    try {
      question.ask();
      database.answered();
      return true;
    } catch (RecordsFailure failure) {
      database.silent(failure.reason());
      return false;
    } catch (LedgerException failure) {
      database.silent(failure.reason());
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

  private static final class Bell implements ClusterSupervisor.Bell {
    private final Process process;
    private Promise<Boolean> rung;

    Bell(Process process) {
      this.process = process;
      this.rung = new Promise<>(process);
    }

    @Override
    public void ring() {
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
    public void answered() {
      status = new Status(State.READY, "it answers");
    }

    @Override
    public void silent(String reason) {
      status = new Status(State.UNREACHABLE, reason);
    }
  }

  /** Leadership among observers: a row of the control database that its holder renews. */
  private static final class SimulatedLease extends LeaseBelief {
    private final RecordsServer control;
    private final Process process;
    private final String holder;

    SimulatedLease(RecordsServer control, Process process, String holder) {
      super(process.time());
      this.control = control;
      this.process = process;
      this.holder = holder;
    }

    void renew() throws RecordsFailure, InterruptedException {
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
          take(cluster);
        }
      }
    }

    void published(ClusterId id, long term, NodeId primary) {
      Cluster known = clusters.get(id);
      if (known != null && known.term() <= term) {
        take(known.in(term, primary));
      }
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
