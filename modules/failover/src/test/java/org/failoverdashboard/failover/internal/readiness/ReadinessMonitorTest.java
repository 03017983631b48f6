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
import org.failoverdashboard.core.domain.MassFailureDetector;
import org.failoverdashboard.core.readiness.DeploymentFacts;
import org.failoverdashboard.core.readiness.OwnershipRecord;
import org.failoverdashboard.core.supervise.fleet.FailoverCircuitBreaker;
import org.failoverdashboard.core.supervise.fleet.SnapshotFactory;
import org.failoverdashboard.core.supervise.incidents.EventEmitter;
import org.failoverdashboard.core.supervise.orders.ManagerClient;
import org.failoverdashboard.failover.api.ReadinessChanged;
import org.failoverdashboard.failover.internal.FakeLeaderInstance;
import org.failoverdashboard.failover.internal.LeaderClusterFixture;
import org.failoverdashboard.failover.internal.hosts.FakeHostScript;
import org.failoverdashboard.failover.internal.hosts.HostMonitor;
import org.failoverdashboard.failover.internal.observers.JdbcVoteStore;
import org.failoverdashboard.failover.internal.orders.OperationPreview;
import org.failoverdashboard.failover.internal.orders.OperationValidator;
import org.failoverdashboard.fixtures.NodeFixtures;
import org.failoverdashboard.fixtures.ReadyDatabase;
import org.failoverdashboard.monitoring.api.observations.ClusterObserved;
import org.failoverdashboard.monitoring.api.observations.Diagnosis.Kind;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.monitoring.api.sql.NodeConnections;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.policy.Policy;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.postgresql.ds.PGSimpleDataSource;

/** No servers run; each test defines how connections fail. */
class ReadinessMonitorTest implements NodeConnections, FakeLeaderInstance, Time {
  private final List<String> asked = new ArrayList<>();
  private final Map<String, Duration> maxWait = new HashMap<>();
  private final List<DomainEvent> told = new ArrayList<>();
  private final List<ReadinessChanged> changes = new ArrayList<>();
  private final Set<String> wrongPasswords = new HashSet<>();
  private final Set<String> unseen = new HashSet<>();
  private final Set<String> answering = new HashSet<>();
  private Kind diagnosed = Kind.HEALTHY;
  private boolean declared;
  private List<Node> nodes = List.of(node("alpha", 1), node("beta", 2));
  private long nanos;
  private final FakeHostScript hostScript = new FakeHostScript();
  private final ReadinessMonitor watch =
      new ReadinessMonitor(
          this,
          this,
          seen -> FakeLeaderInstance.snapshot(seen, nanoTime()),
          () -> new DeploymentFacts(true, true, null),
          new HostMonitor(hostScript, FakeLeaderInstance::inPlace, this),
          cluster -> OwnershipRecord.of(new UUID(0, 9)),
          new DeclaredPatroni(),
          (cluster, acts) -> true,
          this,
          new EventEmitter(told::add, () -> new UUID(0, 7), this),
          changes::add,
          FakeLeaderInstance::inPlace,
          this);

  @Test
  void checksNewClusterAtOnceThenPeriodically() {
    watch.checkDueClusters();
    assertThat(asked).containsExactlyInAnyOrder("alpha", "beta");

    for (int turn = 0; turn < 60; turn++) {
      watch.checkDueClusters();
    }
    assertThat(asked).containsExactlyInAnyOrder("alpha", "beta", "alpha", "beta");
  }

  @Test
  void waitsUntilEveryNodeWasProbed() {
    unseen.add("beta");
    watch.checkDueClusters();
    assertThat(asked).isEmpty();

    unseen.clear();
    watch.checkDueClusters();
    assertThat(asked).isNotEmpty();
  }

  @Test
  void rechecksChangedClusterAtOnce() {
    watch.checkDueClusters();
    nodes = List.of(node("alpha", 1), node("gamma", 3));
    watch.checkDueClusters();

    assertThat(asked).contains("gamma");
  }

  @Test
  void rechecksWhenServerReturns() {
    answering.add("alpha");
    watch.checkDueClusters();
    asked.clear();
    watch.checkDueClusters();
    assertThat(asked).isEmpty();

    answering.add("beta");
    watch.checkDueClusters();
    assertThat(asked).contains("beta");
  }

  @Test
  void operationIgnoresResultFromBeforeServerReturned() throws InterruptedException {
    answering.add("alpha");
    watch.checkDueClusters();
    asked.clear();

    answering.add("beta");
    watch.checkNow(all().getFirst());

    assertThat(asked).contains("beta");
  }

  /** Every server answers all along, also in a switchover that is undone. */
  @Test
  void rechecksWhenClusterBecomesHealthy() {
    answering.addAll(List.of("alpha", "beta"));
    diagnosed = Kind.NO_PRIMARY;
    watch.checkDueClusters();
    asked.clear();

    diagnosed = Kind.HEALTHY;
    watch.checkDueClusters();
    assertThat(asked).contains("alpha", "beta");

    asked.clear();
    watch.checkDueClusters();
    assertThat(asked).isEmpty();
  }

  @Test
  void retriesServerThatRespondsToMonitoring() {
    answering.add("beta");
    watch.checkDueClusters();

    assertThat(asked).containsExactlyInAnyOrder("alpha", "beta", "beta");
    assertThat(maxWait.get("alpha"))
        .as("whoever does not holds up no order")
        .isLessThan(Duration.ofSeconds(1));
    assertThat(maxWait.get("beta")).isGreaterThan(Duration.ofSeconds(1));
  }

  @Test
  void manualFailoverInspectsBlockedStandbysAgain() throws InterruptedException {
    watch.checkDueClusters();
    asked.clear();
    diagnosed = Kind.PRIMARY_DEAD;
    wrongPasswords.add("beta");

    assertThat(watch.forManualFailover(seen()).findings())
        .extracting(Finding::check)
        .contains("password-refused")
        .doesNotContain("no-sign-in");
    assertThat(asked).containsExactly("beta");
  }

  @Test
  void skipsChecksWhilePrimaryIsLost() {
    diagnosed = Kind.PRIMARY_SUSPECTED;

    watch.checkDueClusters();

    assertThat(asked).isEmpty();
  }

  @Test
  void operationUsesRecentResultOrRechecks() throws InterruptedException {
    watch.checkNow(seen());
    watch.checkNow(seen());
    assertThat(asked).hasSize(2);

    nanos += Duration.ofSeconds(4).toNanos();
    wrongPasswords.add("beta");

    assertThat(watch.checkNow(seen()).findings())
        .extracting(Finding::check)
        .contains("password-refused");
    assertThat(watch.cached(new ClusterId(new UUID(1, 1)))).isEqualTo(watch.checkNow(seen()));
  }

  @Test
  void dryRunUsesRecentResultOrRechecks() throws InterruptedException {
    watch.checkNow(seen());
    nanos += Duration.ofSeconds(4).toNanos();
    wrongPasswords.add("alpha");
    EventEmitter emitter = new EventEmitter(told::add, () -> new UUID(0, 7), this);
    Actor ann = Actor.person("ann");
    FailoverCircuitBreaker breaker =
        new FailoverCircuitBreaker(
            new MassFailureDetector(MassFailureDetector.Limits.DEFAULT),
            List::of,
            this,
            emitter,
            ann,
            this);
    JdbcVoteStore jdbcVoteStore = new JdbcVoteStore(new PGSimpleDataSource(), "here");
    SnapshotFactory snapshotFactory =
        new SnapshotFactory(this, new ReadyDatabase(), this, jdbcVoteStore, breaker, this);

    Decision decision =
        new OperationPreview(this, snapshotFactory, watch, ManagerClient.NONE)
            .decide(
                seen().observations().cluster(),
                LeaderClusterFixture.switchover("beta", "why"),
                new OperationValidator.Checked(Optional.of(nodes.getLast()), "why"),
                ann);

    assertThat(decision.vetoes()).extracting(GuardVeto::guard).contains("password-refused");
  }

  @Test
  void rechecksOnDemandUnlessFailoverIsImminent() throws InterruptedException {
    ClusterId cluster = new ClusterId(new UUID(1, 1));
    watch.now(cluster);
    nanos += Duration.ofSeconds(4).toNanos();
    watch.now(cluster);
    assertThat(asked).hasSize(4);

    nanos += Duration.ofSeconds(4).toNanos();
    diagnosed = Kind.PRIMARY_SUSPECTED;
    assertThat(watch.now(cluster)).isPresent();
    assertThat(asked).hasSize(4);
  }

  /** Somebody else may act on them. Whoever failed to answer is not waited for. */
  @Test
  void rechecksStaleOwnershipBeforeChangingServers() throws InterruptedException {
    diagnosed = Kind.PRIMARY_DEAD;
    unseen.add("beta");

    watch.recent(seen());
    watch.recent(seen());
    assertThat(asked).containsExactly("beta");

    nanos += ReadinessMonitor.SHORT_WHILE.toNanos();
    watch.recent(seen());
    assertThat(asked).containsExactly("beta", "beta");
  }

  /** Patroni may restart the primary at once. */
  @Test
  void defersToPatroniAsSoonAsConfigured() throws InterruptedException {
    watch.checkNow(seen());
    asked.clear();
    declared = true;
    diagnosed = Kind.PRIMARY_DEAD;

    assertThat(watch.recent(seen()).watchedOnly()).isTrue();
    assertThat(watch.recent(seen()).findings()).extracting(Finding::check).contains("patroni");
    assertThat(watch.cached(new ClusterId(new UUID(1, 1))).watchedOnly()).isTrue();
    assertThat(asked).as("nobody waits for an answer").isEmpty();
  }

  private final class DeclaredPatroni implements ManagerClient {
    @Override
    public boolean manages(ClusterId cluster) {
      return declared;
    }

    @Override
    public ManagerStatus status(Cluster cluster) {
      throw new AssertionError("it need not answer");
    }

    @Override
    public ManagerResponse changeLeader(
        Cluster cluster, DecisionOutcome wanted, ManagerStatus known, @Nullable Node target) {
      throw new AssertionError("nothing is ordered");
    }
  }

  /** What is there for a moment is no news; what stays is told once, and so is its end. */
  @Test
  void recordsFindingAfterTwoConsecutiveChecks() throws InterruptedException {
    look();
    wrongPasswords.add("beta");
    look();
    wrongPasswords.clear();
    look();
    look();
    assertThat(told).isEmpty();
    assertThat(changes).hasSize(3);

    wrongPasswords.add("beta");
    look();
    look();
    look();
    assertThat(told)
        .singleElement()
        .satisfies(event -> {
          assertThat(event.type()).isEqualTo("cluster.readiness_changed");
          assertThat(event.payload()).containsEntry("began", List.of("password-refused beta"));
        });

    wrongPasswords.clear();
    look();
    look();
    assertThat(told.getLast().payload()).containsEntry("ended", List.of("password-refused beta"));
    assertThat(told.getLast().reason())
        .endsWith("beta no longer has the finding password-refused.");
  }

  private void look() throws InterruptedException {
    nanos += Duration.ofSeconds(30).toNanos();
    watch.checkNow(seen());
  }

  private static Node node(String name, int id) {
    HostPort nobody = new HostPort("127.0.0.1", 1);
    return NodeFixtures.node(new UUID(2, id), name, "eu", nobody);
  }

  private ClusterObserved seen() {
    Cluster cluster =
        new Cluster(
            new ClusterId(new UUID(1, 1)),
            "orders",
            Policy.FASTEST,
            nodes,
            1,
            nodes.getFirst().id(),
            false,
            1);
    return FakeLeaderInstance.seen(cluster, diagnosed, this::observed);
  }

  private NodeObservations observed(Node node) {
    NodeObservations none = NodeObservations.none(node);
    if (unseen.contains(node.name())) {
      return none;
    }
    return answering.contains(node.name())
        ? FakeLeaderInstance.answered(node, FakeLeaderInstance.state(true))
        : FakeLeaderInstance.refused(none);
  }

  @Override
  public <T> T withNewConnection(Node node, Duration timeout, Work<T> work) throws SQLException {
    asked.add(node.name());
    maxWait.put(node.name(), timeout);
    throw new SQLException("no", wrongPasswords.contains(node.name()) ? "28P01" : "08001");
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
    return List.of(seen());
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
  void hostResultsExpireAndThenCountAsUnverified() throws InterruptedException {
    answering.addAll(List.of("alpha", "beta"));
    hostScript.respond(127, "failover-host: not found");
    ClusterObserved cluster = all().getFirst();
    assertThat(watch.now(cluster.observations().cluster().id()).orElseThrow().findings())
        .extracting(Finding::check)
        .contains("host-script");

    nanos += Duration.ofHours(1).toNanos();

    assertThat(watch.checkNow(cluster).unverified())
        .anyMatch(check -> check.consequence().contains("the check is pending"));
  }
}
