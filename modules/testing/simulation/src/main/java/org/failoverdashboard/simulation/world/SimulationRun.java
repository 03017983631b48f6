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
import org.failoverdashboard.core.api.Decision;
import org.failoverdashboard.core.api.FailoverStep;
import org.failoverdashboard.core.api.PreFailoverTopology;
import org.failoverdashboard.core.api.Readiness;
import org.failoverdashboard.core.supervise.operations.PendingOperation;
import org.failoverdashboard.monitoring.api.observations.FailureKind;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.failoverdashboard.regions.api.inventory.Region;
import org.failoverdashboard.regions.api.policy.Policy;
import org.failoverdashboard.regions.api.policy.PolicyField;
import org.failoverdashboard.regions.api.policy.SynchronousGoal;
import org.failoverdashboard.simulation.control.ControlStatements;
import org.failoverdashboard.simulation.control.ControlTables;
import org.failoverdashboard.simulation.control.SimulatedControlDatabase;
import org.failoverdashboard.simulation.instance.DisabledSafeguard;
import org.failoverdashboard.simulation.instance.InstanceEnvironment;
import org.failoverdashboard.simulation.kernel.Scheduler;
import org.failoverdashboard.simulation.net.HostNetwork;
import org.failoverdashboard.simulation.postgres.ServerEventListener;
import org.failoverdashboard.simulation.postgres.SimulatedServer;
import org.failoverdashboard.simulation.postgres.WalArchive;
import org.failoverdashboard.simulation.postgres.WalRecord;
import org.jspecify.annotations.Nullable;

/** One deterministic simulation run of servers, clients, instances and networks in virtual time. */
public final class SimulationRun
    implements ServerEventListener,
        ControlStatements.Books,
        InstanceEnvironment.Effects,
        AutoCloseable {
  private static final Duration SERVER_TICK_INTERVAL = Duration.ofMillis(100);
  private static final String MANUAL_REASON = "by hand";

  private final Scheduler scheduler;
  private final HostNetwork network;
  private final Trace trace;
  private final ControlTables tables;
  private final SimulatedControlDatabase control;
  private final ControlStatements statements;
  private final Map<String, SimulatedServer> servers = new LinkedHashMap<>();
  private final Map<String, ClusterInvariantChecker> checkersByNode = new LinkedHashMap<>();
  private final List<ClusterInvariantChecker> checkers = new ArrayList<>();
  private final List<InstanceHost> instanceHosts = new ArrayList<>();
  private final Map<String, String> regionsByInstance = new LinkedHashMap<>();
  private final List<Region> regions = new ArrayList<>();
  private final SimulationStats simulationStats = new SimulationStats();
  private final TimedInvariantChecker invariantChecker;
  private final DisabledSafeguard disabledSafeguard;
  private Consumer<DomainEvent> eventListener = event -> {};
  private Consumer<SimulatedServer> onNextPromotion = server -> {};
  private Consumer<Decision> decisionListener = decision -> {};
  private Readiness readiness = Readiness.NO_FINDINGS;
  private long controlClockOffset;
  private long lastRowId;
  private final Set<String> nodesLeftToOperator = new HashSet<>();
  private boolean rejoinEnabled = true;
  private boolean operationRequested;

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
    spec.clusters().forEach(this::createCluster);
    this.invariantChecker = new TimedInvariantChecker(this);
    for (int i = 1; i <= spec.instances(); i++) {
      instanceHosts.add(
          new InstanceHost("instance-" + i, scheduler, this::environment, this::onFiberFailure));
    }
    instanceHosts.forEach(InstanceHost::start);
    scheduler.every(SERVER_TICK_INTERVAL, () -> servers.values().forEach(SimulatedServer::tick));
  }

  private void createCluster(ClusterSpec spec) {
    tables.add(spec.cluster());
    for (String nodeName : spec.names()) {
      SimulatedServer server =
          new SimulatedServer(nodeName, spec.cluster().id().toString(), scheduler, network, this);
      server.settings().synchronous(spec.synchronous());
      if (disabledSafeguard == DisabledSafeguard.TIMELINE_PROOF_SKIPPED) {
        server.startup().confirmEveryTimeline();
      }
      servers.put(nodeName, server);
    }
    SimulatedServer primary = server(spec.names().getFirst());
    spec.names().stream().skip(1).forEach(nodeName -> server(nodeName).beginAsStandbyOf(primary));
    ClusterInvariantChecker checker =
        new ClusterInvariantChecker(spec, new ActualClusterState(this, spec));
    checkers.add(checker);
    spec.names().forEach(nodeName -> checkersByNode.put(nodeName, checker));
    client(spec, "client of " + spec.cluster().name());
  }

  private InstanceEnvironment environment() {
    return new InstanceEnvironment(
        network,
        servers,
        regionsByInstance,
        regions,
        control,
        statements,
        new SimulatedRejoinCommand(this),
        this,
        this::onEvent,
        () -> operationRequested,
        () -> readiness,
        (_, decision) -> decisionListener.accept(decision),
        disabledSafeguard);
  }

  // ---- what tests and faults do

  /** Starts a client that writes to the published primary. */
  public void client(ClusterSpec spec, String host) {
    new SimulatedClient(host, scheduler, network, () -> published(spec), 300_000_000, false)
        .start();
  }

  /** A client that writes to one server for ever, from its own host or from another. */
  public void stubbornClient(String host, String server) {
    new SimulatedClient(host, scheduler, network, () -> server(server), 150_000_000, true).start();
  }

  /** Gives the servers of the cluster one WAL archive. */
  public void shareArchive(ClusterSpec spec) {
    trace.add("setup", spec.cluster().name() + " has a shared archive");
    WalArchive archive = new WalArchive();
    spec.names().forEach(name -> server(name).useArchive(archive));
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
    return instanceHosts.get(number - 1);
  }

  public List<InstanceHost> machines() {
    return instanceHosts;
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

  List<ClusterInvariantChecker> checkers() {
    return checkers;
  }

  ClusterInvariantChecker checkerFor(String node) {
    return Objects.requireNonNull(checkersByNode.get(node), node);
  }

  ControlStatements statements() {
    return statements;
  }

  ControlTables tables() {
    return tables;
  }

  /** Something happens to that node, or between it and others: its cluster may be touched now. */
  public void fault(String node, String description, Runnable fault) {
    checkerFor(node).markFaultInjected();
    trace.add("FAULT", description + " " + node);
    fault.run();
  }

  /** Something happens to everything. */
  public void fault(String description, Runnable fault) {
    checkers.forEach(ClusterInvariantChecker::markFaultInjected);
    trace.add("FAULT", description);
    fault.run();
  }

  /** The clock of the control database's host is set. */
  public void controlClock(Duration offset) {
    fault(
        "the control database's clock jumps by " + offset,
        () -> controlClockOffset += offset.toNanos());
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
          server.promote(MANUAL_REASON);
        });
  }

  /** An operator restores a standby to an older state, and has it take writes. */
  public void restore(String node, int rows) {
    checkerFor(node).onRestored(server(node));
    fault(node, "restored without its last " + rows + " rows:", () -> server(node).restore(rows));
  }

  /** Whether a failover or switchover of that node's cluster is under way. */
  public boolean isFailingOver(String node) {
    return statements.running(tables, checkerFor(node).spec().cluster().id());
  }

  /** Whether the control database holds an intent to run the step on the node. */
  public boolean hasIntent(FailoverStep step, String node) {
    ClusterSpec spec = checkerFor(node).spec();
    return new ActualClusterState(this, spec).hasIntent(step, nodeId(spec, node));
  }

  /**
   * Restarts a primary from an old snapshot. What it acknowledges from now on is another history.
   */
  public void restartWithOldData(String node, Duration recoveryTime) {
    checkerFor(node).onRestored(server(node));
    fault(node, "restarted with old data:", server(node)::loseVolume);
    server(node).start(recoveryTime);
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
    submitOperation(spec, PendingOperation.Kind.SWITCHOVER, target, Set.of());
  }

  /**
   * Requests a failover as an operator, with the given guards overridden.
   *
   * @param target the node to promote; null for the best candidate
   */
  public void failOver(ClusterSpec spec, @Nullable String target, Set<String> overrides) {
    submitOperation(spec, PendingOperation.Kind.FAILOVER, target, overrides);
  }

  private void submitOperation(
      ClusterSpec spec,
      PendingOperation.Kind kind,
      @Nullable String target,
      Set<String> overrides) {
    operationRequested = true;
    ClusterInvariantChecker checker = checkerFor(spec.cluster());
    checker.markFaultInjected();
    if (target != null) {
      checker.onTargetNamed(target);
    }
    if (!overrides.isEmpty()) {
      checker.markChangedManually();
    }
    trace.add("ORDERED", kind + " of " + spec.cluster().name() + " to " + target + " " + overrides);
    NodeId node = target == null ? null : nodeId(spec, target);
    UUID operationId = new UUID(scheduler.random().nextLong(), scheduler.random().nextLong());
    Actor operator = Actor.user("operator");
    tables.order(
        new PendingOperation(
            operationId, spec.cluster().id(), kind, node, overrides, operator, "it is ordered"));
  }

  private NodeId nodeId(ClusterSpec spec, String name) {
    return spec.cluster().node(name).orElseThrow().id();
  }

  /** Sets the region that the instance reports. */
  public void place(InstanceHost instanceHost, String region) {
    regionsByInstance.put(instanceHost.host(), region);
  }

  /** Returns the instance's region, or an empty string if it reports none. */
  public String place(InstanceHost instanceHost) {
    return regionsByInstance.getOrDefault(instanceHost.host(), "");
  }

  /** Regions that may fail together, as the inventory says. */
  public void failureDomain(String name, String... regionCodes) {
    for (String regionCode : regionCodes) {
      regions.add(new Region(regionCode, regionCode, 0, 0, name, List.of(), 1));
    }
  }

  /** Pauses or resumes the cluster, as an operator would. */
  public void pauseCluster(ClusterSpec spec, boolean paused) {
    trace.add("FAULT", (paused ? "paused: " : "resumed: ") + spec.cluster().name());
    Cluster now = recorded(spec);
    tables.change(ClusterSpec.withNodesAndPause(now, now.nodes(), paused));
  }

  /** Changes the synchronous goal and the loss limit, as an operator would. */
  public void setGoal(ClusterSpec spec, SynchronousGoal goal, long maxLossBytes) {
    trace.add("FAULT", "goal " + goal.word() + " with a limit of " + maxLossBytes + " bytes");
    Cluster now = recorded(spec);
    Policy policy =
        now.policy()
            .with(PolicyField.SYNCHRONOUS_GOAL, goal)
            .with(PolicyField.MAX_LOSS_BYTES, maxLossBytes);
    tables.change(ClusterSpec.withNodesAndPause(now.with(policy), now.nodes(), now.paused()));
  }

  /** Returns how many acknowledged rows the cluster's failovers have lost. */
  public long lostRows(ClusterSpec spec) {
    return checkerFor(spec.cluster()).lostRows();
  }

  /** Returns how many rows a replaced primary of the cluster has acknowledged. */
  public long divergedRows(ClusterSpec spec) {
    return checkerFor(spec.cluster()).divergedRows();
  }

  /** Returns how many acknowledged rows the cluster has. */
  public int acknowledgedRows(ClusterSpec spec) {
    return checkerFor(spec.cluster()).acknowledgedRows();
  }

  /** An operator works on a node, or has done so. */
  public void maintain(ClusterSpec spec, String name, boolean enabled) {
    trace.add("FAULT", (enabled ? "maintenance of " : "no more maintenance of ") + name);
    Cluster now = recorded(spec);
    List<Node> nodes =
        now.nodes().stream()
            .map(node -> node.name().equals(name) ? node.withMaintenance(enabled) : node)
            .toList();
    tables.change(ClusterSpec.withNodesAndPause(now, nodes, now.paused()));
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
        () -> tables().change(ClusterSpec.withNodesAndPause(now, nodes, now.paused())));
  }

  /** Cuts everything between the two, or only what goes one way. */
  public void cut(String from, String to, boolean bothWays) {
    network.cut(from, to);
    if (bothWays) {
      network.cut(to, from);
    }
  }

  public void heal(String host, String other) {
    network.heal(host, other);
    network.heal(other, host);
  }

  /** Cuts a node off from everybody but who runs on its own host. */
  public void isolate(String node, List<String> from) {
    from.forEach(other -> cut(node, other, true));
  }

  /** Returns all other hosts: servers, instances, clients and the control database. */
  public List<String> othersThan(String node) {
    List<String> hosts = new ArrayList<>(servers.keySet());
    instanceHosts.forEach(instanceHost -> hosts.add(instanceHost.host()));
    checkers.forEach(cluster -> hosts.add("client of " + cluster.spec().cluster().name()));
    hosts.add(SimulatedControlDatabase.HOST);
    hosts.remove(node);
    return hosts;
  }

  public void listen(Consumer<DomainEvent> to) {
    eventListener = to;
  }

  /** Receives each automatic decision of every instance. */
  public void onDecision(Consumer<Decision> listener) {
    decisionListener = listener;
  }

  /** Sets the result of the readiness checks, on every instance and for every cluster. */
  public void useReadiness(Readiness latest) {
    readiness = latest;
  }

  /** What happens once, in the moment in which a promotion begins. */
  public void onPromotion(Consumer<SimulatedServer> promotionAction) {
    onNextPromotion = promotionAction;
  }

  /** Disables the rejoin of former primaries from now on. */
  public void withoutRejoin() {
    rejoinEnabled = false;
  }

  /** From now on old primaries are made standbys again. */
  public void withRejoin() {
    rejoinEnabled = true;
  }

  /** Whether an event has asked an operator to rebuild the node. */
  boolean isLeftToOperator(String node) {
    return nodesLeftToOperator.contains(node);
  }

  boolean isRejoinEnabled() {
    return rejoinEnabled;
  }

  public void run(Duration time) {
    scheduler.runUntil(scheduler.now() + time.toNanos(), invariantChecker::check);
  }

  /** At the very end: what was acknowledged is there. */
  public void complete() {
    checkers.forEach(cluster -> cluster.requireAllCommitsPresent(dataHolder(cluster)));
  }

  /**
   * If the primary lost its volume and every instance rejects it, the most advanced standby holds
   * the data.
   */
  private SimulatedServer dataHolder(ClusterInvariantChecker cluster) {
    SimulatedServer primary = published(cluster.spec());
    boolean rejectedByAll =
        instanceHosts.stream()
            .flatMap(instanceHost ->
                instanceHost.instance().sees(cluster.spec().cluster().id()).stream())
            .allMatch(observed ->
                observed
                    .observations()
                    .primary()
                    .flatMap(NodeObservations::failure)
                    .filter(it ->
                        it.kind() == FailureKind.DATA_MISSING
                            || it.kind() == FailureKind.DATA_REPLACED)
                    .isPresent());
    return rejectedByAll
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
    instanceHosts.forEach(InstanceHost::close);
  }

  private void onFiberFailure(String fiberName, Throwable failure) {
    throw new IllegalStateException(fiberName + " ended by an exception", failure);
  }

  // ---- what happens

  private void onEvent(DomainEvent event) {
    simulationStats.recordEvent(event);
    if (event.type().equals("node.rejoin_needed")) {
      nodesLeftToOperator.add(String.valueOf(event.payload().get("node")));
    }
    if (event.type().endsWith(".blocked")) {
      checkers.stream()
          .filter(checker ->
              event.stream().equals(DomainEvent.clusterStream(checker.spec().cluster().name())))
          .forEach(ClusterInvariantChecker::markRefusalReported);
    }
    trace.add(event.actor().name(), event.type() + ": " + event.reason());
    eventListener.accept(event);
  }

  @Override
  public WalRecord newRow(SimulatedServer server, String label) {
    return server.newRow(++lastRowId, label);
  }

  @Override
  public void acknowledged(SimulatedServer server, WalRecord walRecord, int index) {
    checkerFor(server.name()).onAcknowledged(server, walRecord, index);
  }

  @Override
  public void promotionBegins(SimulatedServer server, String reason) {
    trace.add(server.name(), "is promoted, " + reason);
    checkerFor(server.name()).onPromotionStarted(server, reason.equals(MANUAL_REASON));
    Consumer<SimulatedServer> promotionAction = onNextPromotion;
    onNextPromotion = ignored -> {};
    scheduler.at(scheduler.now(), () -> promotionAction.accept(server));
  }

  @Override
  public void promoted(SimulatedServer server) {
    trace.add(server.name(), "left recovery, on timeline " + server.timeline());
    checkerFor(server.name()).onPromoted(server);
  }

  @Override
  public void taken(FailoverStep step, SimulatedServer server) {
    trace.add(server.name(), step + " arrives");
    checkerFor(server.name()).onStepTaken(step, server);
  }

  @Override
  public void fenced(SimulatedServer server) {
    trace.add(server.name(), "is fenced");
    checkerFor(server.name()).onFenced(server);
  }

  @Override
  public void claimed(
      PreFailoverTopology preFailoverTopology, long term, String rule, String instanceName) {
    simulationStats.recordClaim(rule);
    Cluster cluster = preFailoverTopology.cluster();
    trace.add(
        "records", "term " + term + " of " + cluster.name() + " is claimed by " + instanceName);
    checkerFor(cluster).onClaimed(preFailoverTopology, term, rule, instanceName);
  }

  @Override
  public void published(Cluster cluster, NodeId primary, String reason) {
    String name = checkerFor(cluster).spec().cluster().node(primary).map(Node::name).orElseThrow();
    trace.add("records", name + " is " + reason + " in term " + cluster.term());
    checkerFor(cluster).onPublished(cluster, primary, reason);
  }

  @Override
  public void reportedLossless(Cluster cluster) {
    trace.add("records", "term " + cluster.term() + " is recorded as lossless");
    checkerFor(cluster).onReportedLossless();
  }

  @Override
  public void ended(Cluster cluster, long term, String endState) {
    simulationStats.recordFailoverEnd(
        checkerFor(cluster).isSwitchover() ? "SWITCHOVER_" + endState : endState);
    trace.add("records", "term " + term + " of " + cluster.name() + " is " + endState);
  }

  private ClusterInvariantChecker checkerFor(Cluster cluster) {
    return checkerFor(cluster.nodes().getFirst().name());
  }

  /** A readable log of a run, with one line per event. */
  public static final class Trace {
    private final Scheduler scheduler;
    private final List<String> lines = new ArrayList<>();

    Trace(Scheduler scheduler) {
      this.scheduler = scheduler;
    }

    public void add(String source, String message) {
      lines.add(
          String.format(
              Locale.ROOT, "%10.3f ms  %-12s %s", scheduler.now() / 1e6, source, message));
    }

    @Override
    public String toString() {
      return String.join("\n", lines);
    }
  }
}
