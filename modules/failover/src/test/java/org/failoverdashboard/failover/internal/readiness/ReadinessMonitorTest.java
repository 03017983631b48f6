package org.failoverdashboard.failover.internal.readiness;

import static org.assertj.core.api.Assertions.assertThat;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.common.network.HostPort;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.core.api.Decision;
import org.failoverdashboard.core.api.DecisionOutcome;
import org.failoverdashboard.core.api.Finding;
import org.failoverdashboard.core.api.GuardVeto;
import org.failoverdashboard.core.api.ManagerStatus;
import org.failoverdashboard.core.api.Ownership;
import org.failoverdashboard.core.domain.MassFailureDetector;
import org.failoverdashboard.core.readiness.DeploymentFacts;
import org.failoverdashboard.core.readiness.OwnershipRecord;
import org.failoverdashboard.core.readiness.ServerInspection;
import org.failoverdashboard.core.readiness.ServerInspection.Fact;
import org.failoverdashboard.core.supervise.fleet.FailoverCircuitBreaker;
import org.failoverdashboard.core.supervise.fleet.SnapshotFactory;
import org.failoverdashboard.core.supervise.incidents.EventEmitter;
import org.failoverdashboard.core.supervise.operations.ManagerClient;
import org.failoverdashboard.embedded.PortAllocator;
import org.failoverdashboard.failover.api.ReadinessChanged;
import org.failoverdashboard.failover.internal.Batchers;
import org.failoverdashboard.failover.internal.Clusters;
import org.failoverdashboard.failover.internal.FakeLeaderInstance;
import org.failoverdashboard.failover.internal.LeaderClusterFixture;
import org.failoverdashboard.failover.internal.hosts.FakeHostScript;
import org.failoverdashboard.failover.internal.hosts.HostMonitor;
import org.failoverdashboard.failover.internal.instances.JdbcVoteStore;
import org.failoverdashboard.failover.internal.operations.OperationPreview;
import org.failoverdashboard.failover.internal.operations.OperationValidator;
import org.failoverdashboard.fixtures.NodeFixtures;
import org.failoverdashboard.fixtures.ReadyDatabase;
import org.failoverdashboard.monitoring.api.observations.ClusterObserved;
import org.failoverdashboard.monitoring.api.observations.Diagnosis.Kind;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.monitoring.api.sql.NodeConnections;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.Node;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.postgresql.ds.PGSimpleDataSource;

/** No servers run; each test defines how connections fail. */
class ReadinessMonitorTest implements NodeConnections, FakeLeaderInstance, Time {
  private static final int CLOSED_PORT = PortAllocator.shared().next();
  private static final ClusterId CLUSTER = new ClusterId(new UUID(1, 1));

  private final List<String> inspectedNodes = new ArrayList<>();
  private final Map<String, Duration> timeouts = new HashMap<>();
  private final List<DomainEvent> events = new ArrayList<>();
  private final List<ReadinessChanged> changes = new ArrayList<>();
  private final Set<String> wrongPasswords = new HashSet<>();
  private final Set<String> unprobedNodes = new HashSet<>();
  private final Set<String> respondingNodes = new HashSet<>();
  private Kind diagnosisKind = Kind.HEALTHY;
  private boolean patroniConfigured;
  private List<Node> nodes = List.of(node("alpha", 1), node("beta", 2));
  private long nanos;

  /** The shortest timeout within which beta answers an inspection. */
  private Duration standbyResponseTime = Duration.ofDays(1);

  private Runnable duringNextInspection = () -> {};
  private final FakeHostScript hostScript = new FakeHostScript();
  private final ReadinessMonitor monitor =
      new ReadinessMonitor(
          this,
          this,
          observed -> FakeLeaderInstance.snapshot(observed, nanoTime()),
          () -> new DeploymentFacts(true, true, true, null, null),
          _ -> ReadinessInputs.NONE,
          new HostMonitor(hostScript, FakeLeaderInstance::sameThreadRunner, this),
          cluster -> OwnershipRecord.of(new UUID(0, 9)),
          new DeclaredPatroni(),
          (cluster, ownership) -> true,
          this,
          new EventEmitter(events::add, () -> new UUID(0, 7), this),
          changes::add,
          FakeLeaderInstance::sameThreadRunner,
          this);
  private final ReadinessScheduler scheduler =
      new ReadinessScheduler(monitor, this, FakeLeaderInstance::sameThreadRunner, this);

  @Test
  void checksNewClusterAtOnceThenPeriodically() {
    scheduler.checkDueClusters();
    assertThat(inspectedNodes).containsExactlyInAnyOrder("alpha", "beta");

    for (int round = 0; round < 60; round++) {
      scheduler.checkDueClusters();
    }
    assertThat(inspectedNodes).containsExactlyInAnyOrder("alpha", "beta", "alpha", "beta");
  }

  @Test
  void delaysFirstCheckUntilEveryNodeWasProbed() {
    unprobedNodes.add("beta");
    scheduler.checkDueClusters();
    assertThat(inspectedNodes).isEmpty();

    unprobedNodes.clear();
    scheduler.checkDueClusters();
    assertThat(inspectedNodes).isNotEmpty();
  }

  @Test
  void rechecksChangedClusterAtOnce() {
    scheduler.checkDueClusters();
    nodes = List.of(node("alpha", 1), node("gamma", 3));
    scheduler.checkDueClusters();

    assertThat(inspectedNodes).contains("gamma");
  }

  @Test
  void rechecksReadinessWhenServerRecovers() {
    respondingNodes.add("alpha");
    scheduler.checkDueClusters();
    inspectedNodes.clear();
    scheduler.checkDueClusters();
    assertThat(inspectedNodes).isEmpty();

    respondingNodes.add("beta");
    scheduler.checkDueClusters();
    assertThat(inspectedNodes).contains("beta");
  }

  @Test
  void operationIgnoresReadinessCheckedBeforeServerRecovered() throws InterruptedException {
    respondingNodes.add("alpha");
    scheduler.checkDueClusters();
    inspectedNodes.clear();

    respondingNodes.add("beta");
    monitor.checkNow(all().getFirst());

    assertThat(inspectedNodes).contains("beta");
  }

  /** Every server answers all along, also in a switchover that is undone. */
  @Test
  void rechecksReadinessWhenClusterBecomesHealthy() {
    respondingNodes.addAll(List.of("alpha", "beta"));
    diagnosisKind = Kind.NO_PRIMARY;
    scheduler.checkDueClusters();
    inspectedNodes.clear();

    diagnosisKind = Kind.HEALTHY;
    scheduler.checkDueClusters();
    assertThat(inspectedNodes).contains("alpha", "beta");

    inspectedNodes.clear();
    scheduler.checkDueClusters();
    assertThat(inspectedNodes).isEmpty();
  }

  @Test
  void retriesInspectionOfServerThatRespondsToMonitoring() {
    respondingNodes.add("beta");
    scheduler.checkDueClusters();

    assertThat(inspectedNodes).containsExactlyInAnyOrder("alpha", "beta", "beta");
    assertThat(timeouts.get("alpha"))
        .as("an unresponsive node does not delay a request")
        .isLessThan(Duration.ofSeconds(1));
    assertThat(timeouts.get("beta")).isGreaterThan(Duration.ofSeconds(1));
  }

  @Test
  void manualFailoverInspectsBlockedStandbysAgain() throws InterruptedException {
    scheduler.checkDueClusters();
    inspectedNodes.clear();
    diagnosisKind = Kind.PRIMARY_DEAD;
    wrongPasswords.add("beta");

    assertThat(monitor.forManualFailover(observeCluster()).findings())
        .extracting(Finding::check)
        .contains("password-refused")
        .doesNotContain("no-sign-in");
    assertThat(inspectedNodes).containsExactly("beta");
  }

  @Test
  void skipsChecksWhilePrimaryIsLost() {
    diagnosisKind = Kind.PRIMARY_SUSPECTED;

    scheduler.checkDueClusters();

    assertThat(inspectedNodes).isEmpty();
  }

  @Test
  void operationReusesOnlyRecentReadinessResult() throws InterruptedException {
    monitor.checkNow(observeCluster());
    monitor.checkNow(observeCluster());
    assertThat(inspectedNodes).hasSize(2);

    nanos += Duration.ofSeconds(4).toNanos();
    wrongPasswords.add("beta");

    assertThat(monitor.checkNow(observeCluster()).findings())
        .extracting(Finding::check)
        .contains("password-refused");
    assertThat(monitor.cached(new ClusterId(new UUID(1, 1))))
        .isEqualTo(monitor.checkNow(observeCluster()));
  }

  @Test
  void clearsBriefBlockerBeforeNextPeriodicCheck() throws InterruptedException {
    ClusterId cluster = findNewBlocker();
    wrongPasswords.clear();

    nanos += Duration.ofSeconds(4).toNanos();
    scheduler.checkDueClusters();

    assertThat(monitor.cached(cluster).findings())
        .extracting(Finding::check)
        .doesNotContain("password-refused");
  }

  @Test
  void operationDoesNotReuseUnconfirmedBlocker() throws InterruptedException {
    findNewBlocker();
    wrongPasswords.clear();

    assertThat(monitor.checkNow(observeCluster()).findings())
        .extracting(Finding::check)
        .doesNotContain("password-refused");
  }

  @Test
  void rechecksLastingBlockerOnlyOnce() throws InterruptedException {
    findNewBlocker();
    inspectedNodes.clear();
    scheduler.checkDueClusters();
    assertThat(inspectedNodes).isEmpty();

    for (int tick = 0; tick < 3; tick++) {
      nanos += Duration.ofSeconds(4).toNanos();
      scheduler.checkDueClusters();
    }

    assertThat(inspectedNodes).containsExactlyInAnyOrder("alpha", "beta");
  }

  private ClusterId findNewBlocker() throws InterruptedException {
    scheduler.checkDueClusters();
    nanos += Duration.ofSeconds(4).toNanos();
    wrongPasswords.add("alpha");
    assertThat(monitor.checkNow(observeCluster()).findings())
        .extracting(Finding::check)
        .contains("password-refused");
    return observeCluster().observations().cluster().id();
  }

  @Test
  void dryRunReusesOnlyRecentReadinessResult() throws InterruptedException {
    monitor.checkNow(observeCluster());
    nanos += Duration.ofSeconds(4).toNanos();
    wrongPasswords.add("alpha");
    EventEmitter emitter = new EventEmitter(events::add, () -> new UUID(0, 7), this);
    Actor ann = Actor.user("ann");
    FailoverCircuitBreaker breaker =
        new FailoverCircuitBreaker(
            new MassFailureDetector(MassFailureDetector.Limits.DEFAULT),
            List::of,
            this,
            emitter,
            ann,
            this);
    JdbcVoteStore jdbcVoteStore =
        new JdbcVoteStore(new PGSimpleDataSource(), Batchers.on(new PGSimpleDataSource()), "here");
    SnapshotFactory snapshotFactory =
        new SnapshotFactory(this, new ReadyDatabase(), this, jdbcVoteStore, breaker, this);

    Decision decision =
        new OperationPreview(this, snapshotFactory, monitor, ManagerClient.NONE)
            .decide(
                observeCluster().observations().cluster(),
                LeaderClusterFixture.switchoverRequest("beta", "why"),
                new OperationValidator.Checked(Optional.of(nodes.getLast()), "why"),
                ann);

    assertThat(decision.vetoes()).extracting(GuardVeto::guard).contains("password-refused");
  }

  @Test
  void rechecksReadinessOnDemandUnlessFailoverIsImminent() throws InterruptedException {
    ClusterId cluster = new ClusterId(new UUID(1, 1));
    monitor.now(cluster);
    nanos += Duration.ofSeconds(4).toNanos();
    monitor.now(cluster);
    assertThat(inspectedNodes).hasSize(4);

    nanos += Duration.ofSeconds(4).toNanos();
    diagnosisKind = Kind.PRIMARY_SUSPECTED;
    assertThat(monitor.now(cluster)).isPresent();
    assertThat(inspectedNodes).hasSize(4);
  }

  /** Another manager may have taken over the servers. Nodes that failed to respond are skipped. */
  @Test
  void rechecksStaleClusterOwnershipBeforeChangingServers() throws InterruptedException {
    diagnosisKind = Kind.PRIMARY_DEAD;
    unprobedNodes.add("beta");

    monitor.recent(observeCluster());
    monitor.recent(observeCluster());
    assertThat(inspectedNodes).containsExactly("beta");

    nanos += ReadinessMonitor.MAX_RESULT_AGE.toNanos();
    monitor.recent(observeCluster());
    assertThat(inspectedNodes).containsExactly("beta", "beta");
  }

  @Test
  void ownershipIsUnknownUntilAServerResponds() throws InterruptedException {
    assertThat(monitor.cached(CLUSTER).ownership()).isEqualTo(Ownership.UNKNOWN);
    respondingNodes.add("beta");
    scheduler.checkDueClusters();
    assertThat(monitor.cached(CLUSTER).ownership()).isEqualTo(Ownership.UNKNOWN);

    standbyResponseTime = Duration.ZERO;
    nanos += Duration.ofSeconds(4).toNanos();
    scheduler.checkDueClusters();

    assertThat(monitor.cached(CLUSTER).ownership()).isEqualTo(Ownership.OURS);
  }

  @Test
  void staysOursWhenNoServerResponds() throws InterruptedException {
    standbyResponseTime = Duration.ZERO;
    advanceAndCheck();

    standbyResponseTime = Duration.ofDays(1);
    advanceAndCheck();
    advanceAndCheck();

    assertThat(monitor.cached(CLUSTER).ownership()).isEqualTo(Ownership.OURS);
  }

  @Test
  void waitsForASlowServerIfOwnershipIsUnknown() throws InterruptedException {
    diagnosisKind = Kind.PRIMARY_DEAD;
    respondingNodes.add("beta");
    standbyResponseTime = Duration.ofSeconds(1);

    assertThat(monitor.recent(observeCluster()).ownership()).isEqualTo(Ownership.OURS);
  }

  @Test
  void olderCheckDoesNotOverwriteANewerOne() throws InterruptedException {
    duringNextInspection =
        () -> {
          wrongPasswords.add("beta");
          scheduler.checkDueClusters();
        };

    monitor.checkNow(observeCluster());

    assertThat(monitor.cached(CLUSTER).findings())
        .extracting(Finding::check)
        .contains("password-refused");
    assertThat(changes).hasSize(1);
  }

  @Test
  void checkThatStartedBeforeAnInvalidationPermitsNothing() throws InterruptedException {
    standbyResponseTime = Duration.ZERO;
    duringNextInspection = () -> monitor.invalidate(CLUSTER);

    assertThat(monitor.checkNow(observeCluster()).isOurs()).isFalse();
    assertThat(monitor.latest(CLUSTER)).isEmpty();
    assertThat(monitor.checkNow(observeCluster()).isOurs()).isTrue();
  }

  @Test
  void slowCheckIsAsOldAsItsStart() throws InterruptedException {
    duringNextInspection = () -> nanos += Duration.ofSeconds(6).toNanos();

    assertThat(monitor.checkNow(observeCluster()).askedNanos()).isZero();
  }

  /** Patroni may restart the primary at once. */
  @Test
  void treatsClusterAsPatroniManagedAsSoonAsConfigured() throws InterruptedException {
    monitor.checkNow(observeCluster());
    inspectedNodes.clear();
    patroniConfigured = true;
    diagnosisKind = Kind.PRIMARY_DEAD;

    assertThat(monitor.recent(observeCluster()).monitorOnly()).isTrue();
    assertThat(monitor.recent(observeCluster()).findings())
        .extracting(Finding::check)
        .contains("patroni");
    assertThat(monitor.cached(new ClusterId(new UUID(1, 1))).monitorOnly()).isTrue();
    assertThat(inspectedNodes).as("no server is queried").isEmpty();
  }

  private final class DeclaredPatroni implements ManagerClient {
    @Override
    public boolean manages(ClusterId cluster) {
      return patroniConfigured;
    }

    @Override
    public ManagerStatus status(Cluster cluster) {
      throw new AssertionError("it need not answer");
    }

    @Override
    public ManagerResponse changeLeader(
        Cluster cluster,
        DecisionOutcome requestedOutcome,
        ManagerStatus knownStatus,
        @Nullable Node target) {
      throw new AssertionError("nothing is ordered");
    }
  }

  /** A transient finding is not recorded. A lasting one is recorded once, and so is its end. */
  @Test
  void recordsFindingAfterTwoConsecutiveChecks() throws InterruptedException {
    advanceAndCheck();
    wrongPasswords.add("beta");
    advanceAndCheck();
    wrongPasswords.clear();
    advanceAndCheck();
    advanceAndCheck();
    assertThat(events).isEmpty();
    assertThat(changes).hasSize(3);

    wrongPasswords.add("beta");
    advanceAndCheck();
    advanceAndCheck();
    advanceAndCheck();
    assertThat(events)
        .singleElement()
        .satisfies(event -> {
          assertThat(event.type()).isEqualTo("cluster.readiness_changed");
          assertThat(event.payload()).containsEntry("began", List.of("password-refused beta"));
        });

    wrongPasswords.clear();
    advanceAndCheck();
    advanceAndCheck();
    assertThat(events.getLast().payload()).containsEntry("ended", List.of("password-refused beta"));
    assertThat(events.getLast().reason())
        .endsWith("beta no longer has the finding password-refused.");
  }

  private void advanceAndCheck() throws InterruptedException {
    nanos += Duration.ofSeconds(30).toNanos();
    monitor.checkNow(observeCluster());
  }

  private static Node node(String name, int id) {
    HostPort unreachableAddress = new HostPort("127.0.0.1", CLOSED_PORT);
    return NodeFixtures.node(new UUID(2, id), name, "eu", unreachableAddress);
  }

  private ClusterObserved observeCluster() {
    Cluster cluster = Clusters.orders(CLUSTER.value(), nodes);
    return FakeLeaderInstance.observedCluster(cluster, diagnosisKind, this::observeNode);
  }

  private NodeObservations observeNode(Node node) {
    NodeObservations unprobed = NodeObservations.none(node);
    if (unprobedNodes.contains(node.name())) {
      return unprobed;
    }
    return respondingNodes.contains(node.name())
        ? FakeLeaderInstance.respondingNode(node, FakeLeaderInstance.state(true))
        : FakeLeaderInstance.withRefusedProbe(unprobed);
  }

  @Override
  @SuppressWarnings("unchecked") // Only inspections connect to a standby.
  public <T> T withNewConnection(Node node, Duration timeout, Work<T> work) throws SQLException {
    inspectedNodes.add(node.name());
    timeouts.put(node.name(), timeout);
    String sqlState = wrongPasswords.contains(node.name()) ? "28P01" : "08001";
    if (node.name().equals("beta")) {
      Runnable action = duringNextInspection;
      duringNextInspection = () -> {};
      action.run();
      if (timeout.compareTo(standbyResponseTime) >= 0) {
        Fact role = new Fact(ServerInspection.Kind.SERVER, "standby", "180000", "failover");
        return (T) new ServerInspection(node, null, List.of(), List.of(role));
      }
    }
    throw new SQLException("no", sqlState);
  }

  @Override
  public <T> T with(Node node, Duration timeout, Work<T> work) {
    throw new AssertionError("the control connection is for those who act");
  }

  @Override
  public Connection openReplicationConnection(Node node) {
    throw new UnsupportedOperationException("no server is changed");
  }

  @Override
  public <T> T inDatabase(String database, Node node, Duration timeout, Work<T> work) {
    return with(node, timeout, work);
  }

  @Override
  public List<ClusterObserved> all() {
    return List.of(observeCluster());
  }

  @Override
  public Instant now() {
    return Instant.EPOCH;
  }

  @Override
  public long nanoTime() {
    return nanos;
  }

  @Override
  public void sleep(Duration duration) {
    nanos += duration.toNanos();
  }

  @Test
  void expiredHostCheckResultsCountAsUnverified() throws InterruptedException {
    respondingNodes.addAll(List.of("alpha", "beta"));
    hostScript.respond(127, "failover-host: not found");
    ClusterObserved cluster = all().getFirst();
    assertThat(monitor.now(cluster.observations().cluster().id()).orElseThrow().findings())
        .extracting(Finding::check)
        .contains("host-script");

    nanos += Duration.ofHours(1).toNanos();

    assertThat(monitor.checkNow(cluster).unverified())
        .anyMatch(finding -> finding.consequence().contains("the check is pending"));
  }
}
