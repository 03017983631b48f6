package org.failoverdashboard.faults;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.json.JsonMapper;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.failoverdashboard.common.network.HostPort;
import org.failoverdashboard.common.time.SystemTime;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.embedded.PortAllocator;
import org.failoverdashboard.embedded.RedisServer;
import org.failoverdashboard.embedded.RedisSettings;
import org.failoverdashboard.failover.api.Operation;
import org.failoverdashboard.fixtures.Eventually;
import org.failoverdashboard.fixtures.NodeFixtures;
import org.failoverdashboard.lab.LabCluster;
import org.failoverdashboard.lab.LabNode;
import org.failoverdashboard.lab.LabSpec;
import org.failoverdashboard.lab.SqlClient;
import org.failoverdashboard.lab.network.FaultProxy;
import org.failoverdashboard.lab.network.LinkFault;
import org.failoverdashboard.lab.writers.LabWriter;
import org.failoverdashboard.lab.writers.SplitBrainDetector;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.regions.api.policy.Policy;
import org.jspecify.annotations.Nullable;

/**
 * A test environment with real servers, a control database and several instances. It checks for
 * lost commits and split brain.
 *
 * <p>Each test ends with {@link #restoreAndVerify}, which restores and verifies the cluster. The
 * primary may then be another node.
 */
final class FaultLab implements AutoCloseable {
  static final String CLUSTER = "orders";

  /** For what has to happen; generous, since nothing here is about speed. */
  static final Duration TIMEOUT = Eventually.TIMEOUT;

  final Time time = new SystemTime();
  final Path directory;
  final LabCluster cluster;
  final LabControlDatabase controlDatabase;
  final LabWriter writer;
  final SplitBrainDetector splitBrainDetector;
  final boolean synchronous;
  private final Policy policy;
  private final Map<String, String> hooks;
  private final RedisServer redis;
  private final FaultProxy redisProxy;
  private final @Nullable RejoinTarget rejoinTarget;
  private final List<InProcessInstance> instances = new ArrayList<>();
  private final Set<LabNode> pausedNodes = new HashSet<>();
  private boolean lossAccepted;

  private FaultLab(Plan plan, Path directory) throws SQLException {
    this.directory = directory;
    this.policy = plan.policy;
    this.hooks = plan.hooks;
    this.synchronous = plan.synchronous;
    this.redis =
        new RedisServer(
            new RedisSettings(
                directory.resolve("redis"), PortAllocator.shared().next(), "s3cret", false),
            time);
    redis.start();
    this.redisProxy = FaultProxy.forClients(new HostPort("127.0.0.1", redis.port()), time);
    this.cluster = LabCluster.start(plan.spec(directory), time);
    plan.setUp.accept(cluster);
    this.controlDatabase = new LabControlDatabase(directory);
    controlDatabase.declareCluster(cluster.name(), cluster.nodes(), policy);
    this.rejoinTarget = plan.rejoinEnabled ? new RejoinTarget(cluster, directory, time) : null;
    this.writer = LabWriter.start(cluster, Duration.ofMillis(30), Duration.ofMillis(2_000), time);
    this.splitBrainDetector = SplitBrainDetector.start(cluster.nodes(), cluster.writer(), "", time);
    try {
      for (String name : plan.instanceNames) {
        instances.add(createInstance(name));
      }
      awaitHealthy();
    } catch (RuntimeException | AssertionError failure) {
      close();
      throw failure;
    }
  }

  static Plan plan() {
    return new Plan();
  }

  /** What a lab is made of. */
  static final class Plan {
    private boolean synchronous = true;
    private List<String> nodeRegions = List.of("eu", "us", "ap");
    private List<String> instanceNames = List.of("one", "two", "three");
    private Map<String, String> parameters = Map.of();
    private boolean rejoinEnabled;
    private @Nullable Path postgresHome;
    private Consumer<LabCluster> setUp = _ -> {};
    private Map<String, String> hooks = Map.of();

    /** No time has to pass between two tests. */
    private Policy policy = Policies.withShortDelays();

    Plan postgresHome(Path directory) {
      postgresHome = directory;
      return this;
    }

    /** Runs before the writer and the instances start. */
    Plan setUp(Consumer<LabCluster> action) {
      setUp = action;
      return this;
    }

    Plan asynchronous() {
      synchronous = false;
      return this;
    }

    Plan nodes(String... regions) {
      nodeRegions = List.of(regions);
      return this;
    }

    Plan instances(String... names) {
      instanceNames = List.of(names);
      return this;
    }

    Plan policy(Policy other) {
      policy = other;
      return this;
    }

    Plan hooks(Map<String, String> settings) {
      hooks = settings;
      return this;
    }

    Plan parameters(Map<String, String> extraParameters) {
      parameters = extraParameters;
      return this;
    }

    /** Old primaries are made standbys again by a command, as on the demo's hosts. */
    Plan enableRejoin() {
      rejoinEnabled = true;
      return this;
    }

    FaultLab start(Path directory) throws SQLException {
      return new FaultLab(this, directory);
    }

    private LabSpec spec(Path directory) {
      String[] regions = nodeRegions.toArray(String[]::new);
      LabSpec spec =
          synchronous
              ? LabSpec.synchronous(CLUSTER, directory, regions)
              : LabSpec.asynchronous(CLUSTER, directory, regions);
      return (postgresHome == null ? spec : spec.installedIn(postgresHome)).with(parameters);
    }
  }

  /** Starts an instance that the caller closes. */
  InProcessInstance createInstance(String name) {
    InstanceNetwork network = new InstanceNetwork(cluster, controlDatabase, time);
    return new InProcessInstance(settings(name, network), network);
  }

  /** Returns the settings for an instance with this name that connects through this network. */
  LabInstanceSettings settings(String name, InstanceNetwork network) {
    return new LabInstanceSettings(
        name,
        network.controlAddress(),
        network.addresses(),
        cluster.dashboardRole(),
        Optional.of("redis://:s3cret@" + redisProxy.address()),
        Optional.ofNullable(rejoinTarget).map(RejoinTarget::rejoinCommand),
        hooks);
  }

  /** Adds an instance that runs until the lab is closed. */
  InProcessInstance addInstance(String name) {
    InProcessInstance inProcessInstance = createInstance(name);
    instances.add(inProcessInstance);
    return inProcessInstance;
  }

  /** The hosts' own access, by which old primaries are made standbys again. */
  RejoinTarget rejoinTarget() {
    return Objects.requireNonNull(rejoinTarget, "this lab was started without");
  }

  RedisServer redis() {
    return redis;
  }

  /** Returns the link between all instances and Redis. */
  FaultProxy redisProxy() {
    return redisProxy;
  }

  List<InProcessInstance> instances() {
    return List.copyOf(instances);
  }

  LabInstance firstInstance() {
    return instances.getFirst().instance();
  }

  InProcessInstance leader() {
    await(
        "an instance is the leader",
        () ->
            instances.stream()
                .anyMatch(inProcessInstance ->
                    inProcessInstance.name().equals(controlDatabase.leader())));
    String name = controlDatabase.leader();
    return instances.stream()
        .filter(inProcessInstance -> inProcessInstance.name().equals(name))
        .findFirst()
        .orElseThrow();
  }

  /** The published primary. */
  LabNode primary() {
    return cluster.node(controlDatabase.publishedPrimary(CLUSTER));
  }

  List<LabNode> standbys() {
    LabNode primary = primary();
    return cluster.nodes().stream().filter(node -> !node.equals(primary)).toList();
  }

  long term() {
    return controlDatabase.term(CLUSTER);
  }

  /** The host freezes until {@link #resume} or {@link #restoreAndVerify}. */
  void pause(LabNode node) {
    node.server().pause();
    pausedNodes.add(node);
  }

  void resume(LabNode node) {
    node.server().resume();
    pausedNodes.remove(node);
  }

  /** Applies the fault to the links between a node and all instances. */
  void setInstanceLinkFault(LabNode node, LinkFault fault) {
    instances.forEach(inProcessInstance -> inProcessInstance.network().proxyTo(node).fault(fault));
  }

  /** The node keeps its clients, but neither instances nor standbys reach it. */
  void isolate(LabNode node) {
    setInstanceLinkFault(node, LinkFault.SILENT);
    setReplicationFault(node, LinkFault.SILENT);
  }

  /** Gives that fault to the links between a node and its standbys. */
  void setReplicationFault(LabNode node, LinkFault fault) {
    node.replicationProxy().fault(fault);
  }

  /** Returns the events of this type from all instances. */
  List<EmittedEvent> emittedEvents(String type) {
    return instances.stream()
        .flatMap(inProcessInstance -> inProcessInstance.emittedEvents().stream())
        .filter(emittedEvent -> emittedEvent.type().equals(type))
        .toList();
  }

  /** A column of a node's row in the inventory, as an operator sets it. */
  void updateNode(LabNode node, String column, Object value) {
    controlDatabase.execute(
        "update node set " + column + " = ? where id = ?", value, NodeFixtures.id(node.name()));
    refreshInventory();
  }

  /** Pauses or resumes the cluster, as an operator would. */
  void setClusterPaused(boolean paused) {
    controlDatabase.execute("update cluster set paused = ?, version = version + 1", paused);
    refreshInventory();
  }

  void policy(Policy other) {
    controlDatabase.setPolicy(CLUSTER, other);
    refreshInventory();
  }

  void declareRouting(Map<String, Object> routing) {
    controlDatabase.execute(
        "update cluster set client_routing = ?::jsonb, version = version + 1",
        new JsonMapper().valueToTree(routing).toString());
    refreshInventory();
  }

  /** Makes every instance reload the inventory now. */
  void refreshInventory() {
    instances.forEach(inProcessInstance -> inProcessInstance.instance().refreshInventory());
  }

  void assertPrimary(LabNode expected) {
    assertThat(primary().name())
        .as(() -> "the primary\n" + describeState())
        .isEqualTo(expected.name());
  }

  void assertTerm(long expected) {
    assertThat(term()).as(() -> "the term\n" + describeState()).isEqualTo(expected);
  }

  /** Waits for the end of a failover that replaces this primary; returns the new one. */
  LabNode awaitFailoverFrom(LabNode oldPrimary) {
    await(
        "a primary other than " + oldPrimary.name(),
        () -> !controlDatabase.publishedPrimary(CLUSTER).equals(oldPrimary.name()));
    await("the failover has ended", () -> controlDatabase.countFailovers(CLUSTER, "RUNNING") == 0);
    return primary();
  }

  void awaitEvent(String type) {
    awaitEvent(type, _ -> true);
  }

  void awaitEvent(String type, Predicate<EmittedEvent> filter) {
    await("the event " + type, () -> emittedEvents(type).stream().anyMatch(filter));
  }

  /** Waits until every instance has this diagnosis. */
  void awaitDiagnosis(Diagnosis.Kind kind) {
    await(kind.name(), () -> instances.stream().allMatch(it -> it.diagnosisKind() == kind));
  }

  Operation awaitEnd(UUID id) {
    await("the operation ends", () -> firstInstance().operation(id).endedAt() != null);
    return firstInstance().operation(id);
  }

  /** Watches for that long that nothing is promoted, renamed or begun. */
  void assertNoFailoverFor(Duration duration) {
    long term = term();
    List<LabNode> standbys = runningStandbys();
    long deadline = time.nanoTime() + duration.toNanos();
    while (time.nanoTime() - deadline < 0) {
      assertTerm(term);
      assertNonePromoted(standbys);
      sleep(Duration.ofMillis(100));
    }
    assertThat(splitBrainDetector.overlaps()).as("two primaries at once").isEmpty();
  }

  /** Those that run as standbys now; asked behind their proxies. */
  List<LabNode> runningStandbys() {
    return cluster.nodes().stream()
        .filter(node -> !pausedNodes.contains(node) && node.isStandby())
        .toList();
  }

  void assertNonePromoted(List<LabNode> standbys) {
    for (LabNode node : standbys) {
      assertThat(node.isPrimary()).as("%s was promoted", node.name()).isFalse();
    }
  }

  /** Waits for the first write acknowledged from now on. */
  void awaitWrite() {
    long now = time.nanoTime();
    await(
        "a write is acknowledged",
        () -> writer.latest().filter(row -> row.nanoTime() - now > 0).isPresent());
  }

  /** Waits until the control database holds a {@code primary_conninfo} for each current standby. */
  void awaitStoredUpstreams() {
    String sql = "select name from node join node_upstream on node_id = id";
    await(
        "the upstreams of all standbys are stored",
        () ->
            standbys().stream()
                .map(LabNode::name)
                .allMatch(controlDatabase.queryTexts(sql)::contains));
  }

  void await(String description, BooleanSupplier condition) {
    Eventually.holds(() -> description + "\n" + describeState(), TIMEOUT, condition::getAsBoolean);
  }

  void sleep(Duration duration) {
    try {
      time.sleep(duration);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(interrupted);
    }
  }

  /** Runs as the superuser, behind all proxies. */
  void execute(LabNode node, String... commands) {
    SqlClient.on(node).execute(commands);
  }

  /** The first column of the first row, as the superuser, behind all proxies. */
  static String queryText(LabNode node, String sql) {
    return String.valueOf(SqlClient.on(node).text(sql));
  }

  /** The timeline on which that primary writes. */
  int timeline(LabNode primary) {
    return Integer.parseInt(
        queryText(
            primary,
            "select ('x' || substr(pg_walfile_name(pg_current_wal_lsn()), 1, 8))::bit(32)::int"));
  }

  /** The owner of the cluster has allowed that rows are lost in this test. */
  void allowDataLoss() {
    lossAccepted = true;
  }

  /**
   * Clears all faults, waits until the cluster is healthy, and verifies the acknowledged writes.
   */
  void restoreAndVerify() throws SQLException {
    clearFaults();
    if (synchronous && !lossAccepted) {
      assertNoSplitBrainOrDataLoss();
    }
    lossAccepted = false;
    splitBrainDetector.clearWrites();
    instances.forEach(InProcessInstance::clearEvents);
  }

  private void clearFaults() {
    if (!controlDatabase.server().isRunning()) {
      controlDatabase.server().start();
    }
    controlDatabase.setReadOnly(false);
    instances.forEach(inProcessInstance -> {
      inProcessInstance.network().heal();
      inProcessInstance.time().shiftWallClock(Duration.ZERO);
      inProcessInstance.instance().setLeadershipDisabled(false);
    });
    redisProxy.heal();
    await("no failover runs", () -> controlDatabase.countFailovers(CLUSTER, "RUNNING") == 0);
    LabNode primary = primary();
    if (!primary.server().isRunning()) {
      primary.server().start();
    }
    for (LabNode node : cluster.nodes()) {
      node.clientProxy().heal();
      node.replicationProxy().heal();
    }
    List.copyOf(pausedNodes).forEach(this::resume);
    for (LabNode node : cluster.nodes()) {
      if (!node.equals(primary) && !node.streamsFrom(primary)) {
        cluster.rejoin(node.name(), primary.name());
      }
    }
    controlDatabase.execute("update cluster set paused = false");
    controlDatabase.execute("update node set maintenance = false, promotion = 'ALLOWED'");
    policy(policy);
    if (rejoinTarget != null) {
      rejoinTarget.closeAccess();
    }
    awaitHealthy();
  }

  /** No two primaries at once, and nothing that was acknowledged is missing on the primary. */
  void assertNoSplitBrainOrDataLoss() throws SQLException {
    awaitWrite();
    LabNode primary = primary();
    assertThat(splitBrainDetector.overlaps()).as("two primaries at once").isEmpty();
    assertThat(writer.lostRows(primary)).as("rows lost by the writer").isEmpty();
    assertThat(splitBrainDetector.lostWritesOn(primary)).as("direct writes lost").isEmpty();
  }

  void awaitHealthy() {
    await(
        "every instance reports a healthy cluster",
        () -> {
          long term = term();
          return instances.stream()
              .allMatch(inProcessInstance ->
                  inProcessInstance.seesCluster()
                      && inProcessInstance.diagnosisKind() == Diagnosis.Kind.HEALTHY
                      && inProcessInstance.instance().hasSeenStandbysCatchUp(CLUSTER)
                      && inProcessInstance.view().term() == term);
        });
    leader();
  }

  /** What everybody says, for the message of a failed test. */
  String describeState() {
    Stream<String> diagnoses =
        instances.stream()
            .map(inProcessInstance ->
                inProcessInstance.name()
                    + (inProcessInstance.seesCluster()
                        ? " (term "
                            + inProcessInstance.view().term()
                            + "): "
                            + inProcessInstance.diagnosis()
                        : " sees nothing"));
    Stream<String> events =
        instances.stream()
            .flatMap(inProcessInstance ->
                inProcessInstance.emittedEvents().stream()
                    .map(emittedEvent ->
                        inProcessInstance.name()
                            + " emitted "
                            + emittedEvent.type()
                            + ": "
                            + emittedEvent.reason()));
    Stream<String> nodeStates =
        cluster.nodes().stream()
            .map(node ->
                node.name()
                    + (pausedNodes.contains(node)
                        ? " frozen"
                        : node.isPrimary()
                            ? " primary"
                            : node.server().isRunning() ? " standby" : " down"));
    String recordedState =
        controlDatabase.server().isRunning()
            ? "published "
                + controlDatabase.publishedPrimary(CLUSTER)
                + ", leader "
                + controlDatabase.leader()
            : "the control database is down";
    return Stream.of(Stream.of(recordedState), nodeStates, diagnoses, events)
        .flatMap(lines -> lines)
        .reduce("", (text, other) -> text + other + "\n");
  }

  @Override
  public void close() {
    splitBrainDetector.close();
    writer.close();
    instances.forEach(InProcessInstance::close);
    if (rejoinTarget != null) {
      rejoinTarget.close();
    }
    cluster.close();
    controlDatabase.close();
    redisProxy.close();
    redis.close();
  }
}
