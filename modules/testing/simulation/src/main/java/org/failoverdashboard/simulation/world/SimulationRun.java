package org.failoverdashboard.simulation.world;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.core.api.FailoverStep;
import org.failoverdashboard.core.api.PreFailoverTopology;
import org.failoverdashboard.core.supervise.orders.PendingOperation;
import org.failoverdashboard.core.supervise.rejoin.RejoinAction;
import org.failoverdashboard.monitoring.api.observations.FailureKind;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.failoverdashboard.regions.api.inventory.Region;
import org.failoverdashboard.simulation.kernel.Scheduler;
import org.failoverdashboard.simulation.net.HostNetwork;
import org.failoverdashboard.simulation.observer.DisabledSafeguard;
import org.failoverdashboard.simulation.observer.InstanceEnvironment;
import org.failoverdashboard.simulation.postgres.ServerEventListener;
import org.failoverdashboard.simulation.postgres.SimulatedServer;
import org.failoverdashboard.simulation.postgres.WalRecord;
import org.failoverdashboard.simulation.records.ControlStatements;
import org.failoverdashboard.simulation.records.ControlTables;
import org.failoverdashboard.simulation.records.SimulatedControlDatabase;
import org.jspecify.annotations.Nullable;

/** One deterministic simulation run of servers, clients, instances and networks in virtual time. */
public final class SimulationRun
    implements ServerEventListener,
        ControlStatements.Books,
        InstanceEnvironment.Effects,
        AutoCloseable {
  private static final Duration SERVER_TICK = Duration.ofMillis(100);
  private static final String BY_HAND = "by hand";

  private final Scheduler scheduler;
  private final HostNetwork network;
  private final Trace trace;
  private final ControlTables tables;
  private final SimulatedControlDatabase control;
  private final ControlStatements statements;
  private final Map<String, SimulatedServer> servers = new LinkedHashMap<>();
  private final Map<String, ClusterInvariantChecker> booksByNode = new LinkedHashMap<>();
  private final List<ClusterInvariantChecker> books = new ArrayList<>();
  private final List<InstanceHost> machines = new ArrayList<>();
  private final Map<String, String> places = new LinkedHashMap<>();
  private final List<Region> regions = new ArrayList<>();
  private final SimulationStats simulationStats = new SimulationStats();
  private final TimedInvariantChecker invariantChecker;
  private final DisabledSafeguard disabledSafeguard;
  private Consumer<DomainEvent> listener = event -> {};
  private Consumer<SimulatedServer> atPromotion = server -> {};
  private long controlClockOffset;
  private long rows;
  private final Set<String> leftToOperator = new HashSet<>();
  private boolean rejoins = true;
  private boolean ordering;

  /**
   * @param disabledSafeguard a guard of Failover Dashboard that is missing there
   */
  public SimulationRun(SimulationRunSpec spec, DisabledSafeguard disabledSafeguard) {
    this.scheduler = new Scheduler(new SplittableRandom(spec.seed()));
    this.network = new HostNetwork(scheduler);
    network.usualDelay(spec.delay());
    network.jitter(spec.jitter());
    this.trace = new Trace(scheduler);
    this.tables = new ControlTables(() -> scheduler.now() + controlClockOffset);
    this.control = new SimulatedControlDatabase(scheduler, network, tables);
    this.disabledSafeguard = disabledSafeguard;
    this.statements =
        new ControlStatements(
            this,
            disabledSafeguard != DisabledSafeguard.TOKEN_IGNORED,
            disabledSafeguard != DisabledSafeguard.TERM_NOT_COMPARED);
    spec.clusters().forEach(this::found);
    this.invariantChecker = new TimedInvariantChecker(this);
    for (int i = 1; i <= spec.observers(); i++) {
      machines.add(new InstanceHost("observer-" + i, scheduler, this::surroundings, this::broken));
    }
    machines.forEach(InstanceHost::start);
    scheduler.every(SERVER_TICK, () -> servers.values().forEach(SimulatedServer::tick));
  }

  private void found(ClusterSpec spec) {
    tables.add(spec.cluster());
    for (String name : spec.names()) {
      SimulatedServer server =
          new SimulatedServer(name, spec.cluster().id().toString(), scheduler, network, this);
      server.settings().synchronous(spec.synchronous());
      servers.put(name, server);
    }
    SimulatedServer primary = server(spec.names().getFirst());
    spec.names().stream().skip(1).forEach(name -> server(name).beginAsStandbyOf(primary));
    ClusterInvariantChecker kept =
        new ClusterInvariantChecker(spec, new ActualClusterState(this, spec));
    books.add(kept);
    spec.names().forEach(name -> booksByNode.put(name, kept));
    client(spec, "client of " + spec.cluster().name());
  }

  private InstanceEnvironment surroundings() {
    RejoinAction hosts = new SimulatedRejoinCommand(this);
    return new InstanceEnvironment(
        network,
        servers,
        places,
        regions,
        control,
        statements,
        hosts,
        this,
        this::happened,
        () -> ordering,
        disabledSafeguard);
  }

  // ---- what tests and faults do

  /** A client that writes to whoever is published. */
  public void client(ClusterSpec spec, String host) {
    new SimulatedClient(host, scheduler, network, () -> published(spec), 300_000_000, false)
        .start();
  }

  /** A client that writes to one server for ever, from its own host or from another. */
  public void stubbornClient(String host, String server) {
    new SimulatedClient(host, scheduler, network, () -> server(server), 150_000_000, true).start();
  }

  public SimulatedServer published(ClusterSpec spec) {
    Cluster now = recorded(spec);
    NodeId primary = Objects.requireNonNull(now.primary());
    return server(spec.cluster().node(primary).orElseThrow().name());
  }

  public Cluster recorded(ClusterSpec spec) {
    return tables.cluster(spec.cluster().id());
  }

  @Override
  public SimulatedServer server(String name) {
    return Objects.requireNonNull(servers.get(name), name);
  }

  public InstanceHost machine(int number) {
    return machines.get(number - 1);
  }

  public List<InstanceHost> machines() {
    return machines;
  }

  public HostNetwork network() {
    return network;
  }

  public SimulatedControlDatabase control() {
    return control;
  }

  public Scheduler scheduler() {
    return scheduler;
  }

  public Trace trace() {
    return trace;
  }

  /** How every server stands now, a line each. */
  public String state() {
    return servers.values().stream()
        .map(SimulatedServer::toString)
        .collect(Collectors.joining("\n"));
  }

  public SimulationStats tally() {
    return simulationStats;
  }

  List<ClusterInvariantChecker> books() {
    return books;
  }

  ClusterInvariantChecker booksOf(String node) {
    return Objects.requireNonNull(booksByNode.get(node), node);
  }

  ControlStatements statements() {
    return statements;
  }

  ControlTables tables() {
    return tables;
  }

  /** Something happens to that node, or between it and others: its cluster may be touched now. */
  public void fault(String node, String what, Runnable fault) {
    booksOf(node).faulted();
    trace.add("FAULT", what + " " + node);
    fault.run();
  }

  /** Something happens to everything. */
  public void fault(String what, Runnable fault) {
    books.forEach(ClusterInvariantChecker::faulted);
    trace.add("FAULT", what);
    fault.run();
  }

  /** The clock of the control database's host is set. */
  public void controlClock(Duration by) {
    fault("the control database's clock jumps by " + by, () -> controlClockOffset += by.toNanos());
  }

  /**
   * It fails over, and lacks what it recorded last: of failovers, since the books know of terms.
   */
  public void controlDatabaseForgets() {
    fault("the control database forgets the failovers that run", tables::forgetRunning);
  }

  /** An operator promotes a standby without asking Failover Dashboard. */
  public void promoteByHand(String node) {
    fault(
        node,
        "an operator promotes",
        () -> {
          SimulatedServer server = server(node);
          server.settings().upstream("");
          server.promote(BY_HAND);
        });
  }

  /** An operator restores a standby to an older state, and has it take writes. */
  public void restore(String node, int rows) {
    booksOf(node).restored(server(node));
    fault(node, "restored without its last " + rows + " rows:", () -> server(node).restore(rows));
  }

  /** Whether a failover or switchover of that node's cluster is under way. */
  public boolean isFailingOver(String node) {
    return statements.running(tables, booksOf(node).spec().cluster().id());
  }

  /**
   * Restarts a primary from an old snapshot. What it acknowledges from now on is another history.
   */
  public void restartWithOldData(String node, Duration recovery) {
    booksOf(node).restored(server(node));
    fault(node, "restarted with old data:", server(node)::loseVolume);
    server(node).start(recovery);
  }

  /**
   * Isolates a node with a firewall that rejects packets. Returns the action that removes the rule.
   */
  public Runnable reject(String node) {
    fault(node, "rejected by a firewall:", () -> isolate(node, othersThan(node)));
    network.reject(node, true);
    return () -> {
      network.reject(node, false);
      othersThan(node).forEach(other -> heal(node, other));
    };
  }

  /**
   * An operator promotes a standby without asking Failover Dashboard, and makes it a standby again.
   */
  public void forkByHand(String node) {
    promoteByHand(node);
    run(Duration.ofSeconds(1));
    fault(node, "an operator makes a standby of", server(node)::restartAsStandby);
  }

  /**
   * An operator requests that the primary be switched over.
   *
   * @param target null for the best one
   */
  public void switchOver(ClusterSpec spec, @Nullable String target) {
    order(spec, PendingOperation.Kind.SWITCHOVER, target, Set.of());
  }

  /**
   * An operator requests a failover, and takes upon them what it lifts.
   *
   * @param target null for the best one
   */
  public void failOver(ClusterSpec spec, @Nullable String target, Set<String> lifts) {
    order(spec, PendingOperation.Kind.FAILOVER, target, lifts);
  }

  private void order(
      ClusterSpec spec, PendingOperation.Kind kind, @Nullable String target, Set<String> lifts) {
    ordering = true;
    ClusterInvariantChecker kept = booksOf(spec.cluster());
    kept.faulted();
    if (!lifts.isEmpty()) {
      kept.outOfHands();
    }
    trace.add("ORDERED", kind + " of " + spec.cluster().name() + " to " + target + " " + lifts);
    NodeId node = target == null ? null : recordedNode(spec, target);
    UUID id = new UUID(scheduler.random().nextLong(), scheduler.random().nextLong());
    Actor operator = Actor.person("operator");
    tables.order(
        new PendingOperation(
            id, spec.cluster().id(), kind, node, lifts, operator, "it is ordered"));
  }

  private NodeId recordedNode(ClusterSpec spec, String name) {
    return spec.cluster().node(name).orElseThrow().id();
  }

  /** That observer's host stands in a region, and says so. */
  public void place(InstanceHost instanceHost, String region) {
    places.put(instanceHost.host(), region);
  }

  /** The region where that observer's host stands; empty where it does not say. */
  public String place(InstanceHost instanceHost) {
    return places.getOrDefault(instanceHost.host(), "");
  }

  /** Regions that may fail together, as the inventory says. */
  public void failureDomain(String name, String... codes) {
    for (String code : codes) {
      regions.add(new Region(code, code, 0, 0, name, List.of(), 1));
    }
  }

  /** An operator stops everything automatic, or lets it go on. */
  public void pauseCluster(ClusterSpec spec, boolean paused) {
    trace.add("FAULT", (paused ? "paused: " : "resumed: ") + spec.cluster().name());
    Cluster now = recorded(spec);
    tables.change(ClusterSpec.with(now, now.nodes(), paused));
  }

  /** An operator works on a node, or has done so. */
  public void maintain(ClusterSpec spec, String name, boolean on) {
    trace.add("FAULT", (on ? "maintenance of " : "no more maintenance of ") + name);
    Cluster now = recorded(spec);
    List<Node> nodes =
        now.nodes().stream()
            .map(node -> node.name().equals(name) ? node.withMaintenance(on) : node)
            .toList();
    tables.change(ClusterSpec.with(now, nodes, now.paused()));
  }

  /** Adds a node to the inventory or removes it. Its server keeps running. */
  public void setMember(ClusterSpec spec, String name, boolean member) {
    Cluster now = recorded(spec);
    List<Node> nodes =
        spec.cluster().nodes().stream()
            .flatMap(node ->
                (node.name().equals(name)
                        ? Optional.of(node).filter(_ -> member)
                        : now.node(node.id()))
                    .stream())
            .toList();
    fault(
        name,
        member ? "added to the inventory:" : "removed from the inventory:",
        () -> tables().change(ClusterSpec.with(now, nodes, now.paused())));
  }

  /** Cuts everything between the two, or only what goes one way. */
  public void cut(String from, String to, boolean bothWays) {
    network.cut(from, to);
    if (bothWays) {
      network.cut(to, from);
    }
  }

  public void heal(String one, String other) {
    network.heal(one, other);
    network.heal(other, one);
  }

  /** Cuts a node off from everybody but who runs on its own host. */
  public void isolate(String node, List<String> from) {
    from.forEach(other -> cut(node, other, true));
  }

  /** Every other host: of all servers, observers, clients and the control database. */
  public List<String> othersThan(String node) {
    List<String> all = new ArrayList<>(servers.keySet());
    machines.forEach(instanceHost -> all.add(instanceHost.host()));
    books.forEach(cluster -> all.add("client of " + cluster.spec().cluster().name()));
    all.add(SimulatedControlDatabase.HOST);
    all.remove(node);
    return all;
  }

  public void listen(Consumer<DomainEvent> to) {
    listener = to;
  }

  /** What happens once, in the moment in which a promotion begins. */
  public void onPromotion(Consumer<SimulatedServer> what) {
    atPromotion = what;
  }

  /** From now on nobody makes an old primary a standby. */
  public void withoutRejoin() {
    rejoins = false;
  }

  /** From now on old primaries are made standbys again. */
  public void withRejoin() {
    rejoins = true;
  }

  /** Whether an event has asked an operator to rebuild the node. */
  boolean isLeftToOperator(String node) {
    return leftToOperator.contains(node);
  }

  boolean rejoins() {
    return rejoins;
  }

  public void run(Duration time) {
    scheduler.runUntil(scheduler.now() + time.toNanos(), invariantChecker::look);
  }

  /** At the very end: what was acknowledged is there. */
  public void complete() {
    books.forEach(cluster -> cluster.complete(dataHolder(cluster)));
  }

  /**
   * If the primary lost its volume and every instance rejects it, the most advanced standby holds
   * the data.
   */
  private SimulatedServer dataHolder(ClusterInvariantChecker cluster) {
    SimulatedServer primary = published(cluster.spec());
    boolean rejected =
        machines.stream()
            .flatMap(instanceHost ->
                instanceHost.observer().sees(cluster.spec().cluster().id()).stream())
            .allMatch(seen ->
                seen.observations()
                    .primary()
                    .flatMap(NodeObservations::failure)
                    .filter(it ->
                        it.kind() == FailureKind.DATA_MISSING
                            || it.kind() == FailureKind.DATA_REPLACED)
                    .isPresent());
    return rejected
        ? cluster.spec().names().stream()
            .map(this::server)
            .filter(SimulatedServer::standby)
            .max(Comparator.comparing(SimulatedServer::position))
            .orElse(primary)
        : primary;
  }

  @Override
  public void close() {
    scheduler.clear();
    machines.forEach(InstanceHost::close);
  }

  private void broken(String fiber, Throwable failure) {
    throw new IllegalStateException(fiber + " ended by an exception", failure);
  }

  // ---- what happens

  private void happened(DomainEvent event) {
    simulationStats.event(event);
    if (event.type().equals("node.rejoin_needed")) {
      leftToOperator.add(String.valueOf(event.payload().get("node")));
    }
    if (event.type().endsWith(".blocked")) {
      books.stream()
          .filter(kept ->
              event.stream().equals(DomainEvent.clusterStream(kept.spec().cluster().name())))
          .forEach(ClusterInvariantChecker::refused);
    }
    trace.add(event.actor().name(), event.type() + ": " + event.reason());
    listener.accept(event);
  }

  @Override
  public WalRecord newRow(SimulatedServer server, String what) {
    return server.newRow(++rows, what);
  }

  @Override
  public void acknowledged(SimulatedServer server, WalRecord walRecord, int index) {
    booksOf(server.name()).acknowledged(server, walRecord, index);
  }

  @Override
  public void promotionBegins(SimulatedServer server, String why) {
    trace.add(server.name(), "is promoted, " + why);
    booksOf(server.name()).promotionBegins(server, why.equals(BY_HAND));
    Consumer<SimulatedServer> what = atPromotion;
    atPromotion = later -> {};
    scheduler.at(scheduler.now(), () -> what.accept(server));
  }

  @Override
  public void promoted(SimulatedServer server) {
    trace.add(server.name(), "left recovery, on timeline " + server.timeline());
    booksOf(server.name()).promoted(server);
  }

  @Override
  public void taken(FailoverStep step, SimulatedServer server) {
    trace.add(server.name(), step + " arrives");
    booksOf(server.name()).taken(step, server);
  }

  @Override
  public void fenced(SimulatedServer server) {
    trace.add(server.name(), "is fenced");
    booksOf(server.name()).fenced(server);
  }

  @Override
  public void claimed(
      PreFailoverTopology preFailoverTopology, long term, String rule, String observer) {
    simulationStats.claimed(rule);
    Cluster cluster = preFailoverTopology.cluster();
    trace.add("records", "term " + term + " of " + cluster.name() + " is claimed by " + observer);
    booksOf(cluster).claimed(preFailoverTopology, term, rule, observer);
  }

  @Override
  public void published(Cluster cluster, NodeId primary, String why) {
    String name = booksOf(cluster).spec().cluster().node(primary).map(Node::name).orElseThrow();
    trace.add("records", name + " is " + why + " in term " + cluster.term());
    booksOf(cluster).published(cluster, primary, why);
  }

  @Override
  public void ended(Cluster cluster, long term, String how) {
    simulationStats.ended(booksOf(cluster).switchover() ? "SWITCHOVER_" + how : how);
    trace.add("records", "term " + term + " of " + cluster.name() + " is " + how);
  }

  private ClusterInvariantChecker booksOf(Cluster cluster) {
    return booksOf(cluster.nodes().getFirst().name());
  }

  /** What happened in a world, a line each, for people. */
  public static final class Trace {
    private final Scheduler scheduler;
    private final List<String> lines = new ArrayList<>();

    Trace(Scheduler scheduler) {
      this.scheduler = scheduler;
    }

    public void add(String who, String what) {
      lines.add(
          String.format(Locale.ROOT, "%10.3f ms  %-12s %s", scheduler.now() / 1e6, who, what));
    }

    @Override
    public String toString() {
      return String.join("\n", lines);
    }
  }
}
