package org.failoverdashboard.failover.internal.orders;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.security.SecureRandom;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.common.time.SystemTime;
import org.failoverdashboard.common.time.UuidV7;
import org.failoverdashboard.core.api.DecisionOutcome;
import org.failoverdashboard.core.domain.MassFailureDetector;
import org.failoverdashboard.core.plan.FailoverClaim;
import org.failoverdashboard.core.plan.FailoverLogException;
import org.failoverdashboard.core.supervise.PreflightChecks;
import org.failoverdashboard.core.supervise.fleet.FailoverCircuitBreaker;
import org.failoverdashboard.core.supervise.fleet.SnapshotFactory;
import org.failoverdashboard.core.supervise.incidents.EventEmitter;
import org.failoverdashboard.core.supervise.orders.ManagerClient;
import org.failoverdashboard.failover.api.Operation;
import org.failoverdashboard.failover.api.ScheduledSwitchover;
import org.failoverdashboard.failover.api.SwitchoverPermission;
import org.failoverdashboard.failover.api.SwitchoverScheduler;
import org.failoverdashboard.failover.domain.ScheduleDecision;
import org.failoverdashboard.failover.internal.FakeLeaderInstance;
import org.failoverdashboard.failover.internal.LeaderClusterFixture;
import org.failoverdashboard.failover.internal.PassingTime;
import org.failoverdashboard.failover.internal.observers.JdbcVoteStore;
import org.failoverdashboard.failover.internal.repository.IdempotentRequest;
import org.failoverdashboard.fixtures.FixedInventory;
import org.failoverdashboard.fixtures.NodeFixtures;
import org.failoverdashboard.fixtures.ReadyDatabase;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations;
import org.failoverdashboard.monitoring.api.observations.ClusterObserved;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.monitoring.api.observations.Observation;
import org.failoverdashboard.monitoring.api.observations.ProbeResult;
import org.failoverdashboard.monitoring.api.observations.WriteStatus;
import org.failoverdashboard.regions.api.errors.InventoryConflictException;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.policy.Policy;
import org.failoverdashboard.regions.api.policy.PolicyField;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests scheduled switchovers. */
class AppointmentsIT extends LeaderClusterFixture {
  private final PassingTime time = new PassingTime();
  private List<ClusterObserved> watched = List.of();

  @BeforeEach
  void nothingIsWatched() {
    watched = List.of();
  }

  private final Set<UUID> begun = new HashSet<>();

  @Test
  void submitsOnceWithinTheWindow() throws SQLException {
    ScheduledSwitchoverStore store = new ScheduledSwitchoverStore(audited());
    UUID early = appointment(store, 10, 20);
    assertThat(store.read(ScheduledSwitchoverStore.OPEN).getFirst().window())
        .isEqualTo(ScheduleDecision.Window.AHEAD);
    assertThat(keep(early)).isNull();

    control.execute("update appointment set begins_at = clock_timestamp() - interval '1 s'");
    assertThat(store.read(ScheduledSwitchoverStore.OPEN).getFirst().window())
        .isEqualTo(ScheduleDecision.Window.OPEN);
    UUID order = Objects.requireNonNull(keep(early));

    assertThat(keep(early)).as("by another leader, who saw it open").isEqualTo(order);
    assertThat(store.read(ScheduledSwitchoverStore.OPEN)).isEmpty();
    assertThat(store.read(ScheduledSwitchoverStore.ONE, early).getFirst().appointment().operation())
        .isEqualTo(order);
    assertThat(store.cancel(early, ScheduledSwitchover.State.TO_COME, "too late", told()))
        .isFalse();
    control.execute("update operation set ended_at = clock_timestamp(), ended_as = 'REFUSED'");

    UUID late = appointment(store, -10, 0);
    assertThat(store.read(ScheduledSwitchoverStore.OPEN).getFirst().window())
        .isEqualTo(ScheduleDecision.Window.OVER);
    assertThat(keep(late)).isNull();
    assertThat(orders().page(null, 10)).extracting(Operation::id).containsExactly(order);
  }

  @Test
  void staleReadDoesNotSubmitACanceledSwitchover() throws SQLException {
    ScheduledSwitchoverStore store = new ScheduledSwitchoverStore(audited());
    UUID id = appointment(store, -1, 20);
    assertThatThrownBy(() -> appointment(store, 30, 40))
        .isInstanceOf(InventoryConflictException.class)
        .hasMessageContaining("is already scheduled");

    assertThat(store.cancel(id, ScheduledSwitchover.State.TO_COME, "no kernel yet", told()))
        .isTrue();

    assertThat(keep(id)).isNull();
    assertThat(orders().page(null, 10)).isEmpty();
  }

  @Test
  void clientKeyDoesNotPreemptAScheduledSwitchover() throws SQLException, FailoverLogException {
    DefaultSwitchoverScheduler scheduler = scheduler((_, _) -> true);
    UUID id = appointment(new ScheduledSwitchoverStore(audited()), -1, 20);
    orders().submit(switchover("heir", "a new kernel"), ADMIN, "appointment " + id);
    control.execute("update operation set ended_at = clock_timestamp(), ended_as = 'REFUSED'");
    assertThat(scheduler.find(id).orElseThrow().operation()).isNull();

    scheduler.reconcile();

    assertThat(scheduler.find(id).orElseThrow().operation())
        .isEqualTo(repository().pendingOperations().getFirst().id());
  }

  @Test
  void userDoesNotShareKeysWithARuleOfTheSameName() {
    foreseen = DecisionOutcome.SWITCH_OVER;
    DefaultSwitchoverScheduler scheduler = scheduler((_, _) -> true);
    SwitchoverScheduler.Request request =
        new SwitchoverScheduler.Request(
            "orders", "heir", time.now().plusSeconds(3600), Duration.ofHours(1), "tonight");
    UUID byUser = scheduler.schedule(request, Actor.person("home"), Set.of("home"), "key");
    scheduler.cancel(byUser, ADMIN, "not tonight");

    assertThat(scheduler.schedule(request, Actor.rule("home"), Set.of(), "key"))
        .isNotEqualTo(byUser);
  }

  @Test
  void retriesARefusalWithinTheWindow() throws SQLException, FailoverLogException {
    DefaultSwitchoverScheduler scheduler = scheduler((_, _) -> true);
    UUID id = appointment(new ScheduledSwitchoverStore(audited()), -1, 20);
    scheduler.reconcile();
    assertThat(state(scheduler, id)).isEqualTo(ScheduledSwitchover.State.KEPT);
    lease.renew();
    repository()
        .recordResult(
            repository().pendingOperations().getFirst(),
            decision(DecisionOutcome.REFUSE),
            lease.token());

    scheduler.reconcile();
    assertThat(state(scheduler, id)).isEqualTo(ScheduledSwitchover.State.TO_COME);
    assertThat(repository().pendingOperations()).as("not every second").isEmpty();

    time.passed = time.passed.plusSeconds(30);
    scheduler.reconcile();
    UUID again = repository().pendingOperations().getFirst().id();
    assertThat(scheduler.find(id).orElseThrow().operation()).isEqualTo(again);
    complete(claim(again));
    scheduler.reconcile();
    assertThat(state(scheduler, id))
        .as("carried out once")
        .isEqualTo(ScheduledSwitchover.State.KEPT);
  }

  /** It failed over without its last second, to a standby that was behind. */
  @Test
  void doesNotRepeatAfterTheControlDatabaseLosesTheRecord()
      throws SQLException, FailoverLogException {
    DefaultSwitchoverScheduler scheduler = scheduler((_, _) -> true);
    UUID id = appointment(new ScheduledSwitchoverStore(audited()), -1, 20);
    scheduler.reconcile();
    begun.add(repository().pendingOperations().getFirst().id());
    control.execute(
        "delete from operation", "update appointment set ended_at = null, ended_as = null");
    lease.renew();

    scheduler.reconcile();

    assertThat(state(scheduler, id)).isEqualTo(ScheduledSwitchover.State.KEPT);
    assertThat(repository().pendingOperations()).isEmpty();
  }

  @Test
  void reportsTheLastRefusalWhenTheWindowEnds() throws SQLException, FailoverLogException {
    DefaultSwitchoverScheduler scheduler = scheduler((_, _) -> true);
    UUID id = appointment(new ScheduledSwitchoverStore(audited()), -1, 20);
    scheduler.reconcile();
    repository()
        .recordResult(
            repository().pendingOperations().getFirst(),
            decision(DecisionOutcome.REFUSE),
            lease.token());
    control.execute("update appointment set ends_at = clock_timestamp() + interval '50 s'");

    scheduler.reconcile();

    assertThat(scheduler.find(id).orElseThrow().outcome())
        .isEqualTo("its window has ended: because");
  }

  @Test
  void cancelsAfterARollback() throws SQLException, FailoverLogException {
    DefaultSwitchoverScheduler scheduler = scheduler((_, _) -> true);
    UUID id = appointment(new ScheduledSwitchoverStore(audited()), -1, 20);
    scheduler.reconcile();
    lease.renew();
    FailoverClaim claim = claim(repository().pendingOperations().getFirst().id());
    scheduler.reconcile();
    assertThat(state(scheduler, id)).as("under way").isEqualTo(ScheduledSwitchover.State.KEPT);
    repository().abandoned(claim, "heir did not catch up");
    lease.renew();

    scheduler.reconcile();
    scheduler.reconcile();

    String why = "it started and was rolled back: heir did not catch up";
    assertThat(scheduler.find(id).orElseThrow())
        .returns(ScheduledSwitchover.State.CALLED_OFF, ScheduledSwitchover::state)
        .returns(why, ScheduledSwitchover::outcome);
    assertThat(events)
        .filteredOn(event -> event.type().equals("cluster.switchover_called_off"))
        .extracting(DomainEvent::reason)
        .containsExactly(why);
  }

  @Test
  void retriesAnExpiredOperationUntilTheWindowEnds() throws SQLException {
    DefaultSwitchoverScheduler scheduler = scheduler((_, _) -> true);
    UUID id = appointment(new ScheduledSwitchoverStore(audited()), -1, 20);
    scheduler.reconcile();
    String expire = "update operation set expires_at = clock_timestamp() - interval '11 s'";
    control.execute(expire);
    lease.renew();
    scheduler.reconcile();
    assertThat(state(scheduler, id)).isEqualTo(ScheduledSwitchover.State.TO_COME);

    time.passed = time.passed.plusSeconds(30);
    lease.renew();
    scheduler.reconcile();
    assertThat(state(scheduler, id)).isEqualTo(ScheduledSwitchover.State.KEPT);
    control.execute(expire, "update appointment set ends_at = clock_timestamp() - interval '1 s'");
    lease.renew();
    scheduler.reconcile();

    assertThat(scheduler.find(id).orElseThrow().outcome())
        .isEqualTo("its window has ended: no leader instance started it");
  }

  @Test
  void cancelsWhenTheRequesterLosesPermission() throws SQLException {
    DefaultSwitchoverScheduler scheduler = scheduler((_, _) -> false);
    UUID id = appointment(new ScheduledSwitchoverStore(audited()), -1, 20);
    String why = "admin scheduled it, but no longer has permission to switch over orders";

    scheduler.reconcile();
    assertThat(scheduler.find(id).orElseThrow().obstacle()).isEqualTo(why);

    time.passed = time.passed.plus(ScheduleDecision.PERMISSION_GRACE);
    scheduler.reconcile();
    assertThat(scheduler.find(id).orElseThrow().outcome()).isEqualTo(why);
    assertThat(orders().page(null, 10)).isEmpty();
  }

  @Test
  void schedulesOneFailbackPerNightEvenIfCanceled() throws SQLException {
    Node home = NodeFixtures.node(heir.id().value(), heir.name(), "home", heir.address());
    Policy policy =
        Policy.FASTEST
            .with(PolicyField.REGION_ORDER, List.of("home"))
            .with(PolicyField.HOME, allDay());
    Cluster away =
        new Cluster(
            new ClusterId(CLUSTER), "orders", policy, List.of(old, home), 0, old.id(), false, 0);
    Observation answer =
        new Observation(
            home.id(),
            "here",
            Instant.EPOCH,
            0,
            new ProbeResult.Answered(FakeLeaderInstance.state(true)));
    NodeObservations streams =
        new NodeObservations(
            home,
            answer,
            answer,
            null,
            null,
            null,
            WriteStatus.UNKNOWN,
            null,
            null,
            null,
            0L,
            null);
    watched =
        List.of(
            new ClusterObserved(
                new ClusterObservations(away, List.of(NodeObservations.none(old), streams)),
                new Diagnosis(Diagnosis.Kind.HEALTHY, old.id(), "as the test says")));
    DefaultSwitchoverScheduler scheduler = scheduler((_, _) -> false);
    time.passed = time.passed.plusMinutes(11);

    lookAtAll(scheduler);
    assertThat(scheduler.all()).as("it could not go now").isEmpty();

    foreseen = DecisionOutcome.SWITCH_OVER;
    lookAtAll(scheduler);
    ScheduledSwitchover set = scheduler.all().getFirst();
    assertThat(set.orderedBy()).isEqualTo(Actor.rule("home"));
    assertThat(set.target()).isEqualTo("heir");

    scheduler.cancel(set.id(), ADMIN, "not tonight");
    lookAtAll(scheduler);
    assertThat(scheduler.all()).extracting(ScheduledSwitchover::id).containsExactly(set.id());
  }

  /** Each cluster has its turn within ten minutes. */
  private void lookAtAll(DefaultSwitchoverScheduler scheduler) throws SQLException {
    for (int turn = 0; turn < 20; turn++) {
      time.passed = time.passed.plusSeconds(30);
      lease.renew();
      scheduler.reconcile();
    }
  }

  /** But for a minute that is far from now. */
  private static String allDay() {
    int hour = Instant.now().atOffset(ZoneOffset.UTC).getHour();
    return hour < 12 ? "18:01-18:00" : "06:01-06:00";
  }

  private static ScheduledSwitchover.State state(DefaultSwitchoverScheduler scheduler, UUID id) {
    return scheduler.find(id).orElseThrow().state();
  }

  private DefaultSwitchoverScheduler scheduler(SwitchoverPermission switchoverPermission) {
    SystemTime time = new SystemTime();
    UuidV7 ids = new UuidV7(time, new SecureRandom());
    EventEmitter emitter = new EventEmitter(events::add, ids, time);
    FakeLeaderInstance nobody = () -> watched;
    MassFailureDetector massFailures = new MassFailureDetector(MassFailureDetector.Limits.DEFAULT);
    SnapshotFactory snapshots =
        new SnapshotFactory(
            nobody,
            new ReadyDatabase(),
            lease,
            new JdbcVoteStore(database, "here"),
            new FailoverCircuitBreaker(massFailures, List::of, lease, emitter, ADMIN, time),
            time);
    return new DefaultSwitchoverScheduler(
        new FixedInventory(known()),
        nobody,
        snapshots,
        new OperationPreview(nobody, snapshots, PreflightChecks.NONE, ManagerClient.NONE),
        ManagerClient.NONE,
        lease,
        orders(),
        switchoverPermission,
        new ScheduledSwitchoverStore(audited()),
        emitter,
        this.time,
        begun::contains);
  }

  /**
   * @param from in minutes from now, as {@code to}
   */
  private UUID appointment(ScheduledSwitchoverStore store, int from, int to) throws SQLException {
    Instant now = new SystemTime().now();
    return store.record(
        new ScheduledSwitchoverStore.Entry(
            new UuidV7(new SystemTime(), new SecureRandom()).next(),
            known(),
            new SwitchoverScheduler.Request(
                "orders",
                "heir",
                now.plus(Duration.ofMinutes(from)),
                Duration.ofMinutes(to - from),
                "a new kernel"),
            new IdempotentRequest(ADMIN, null, "digest"),
            Set.of("admin")),
        told());
  }

  private static DomainEvent told() {
    SystemTime time = new SystemTime();
    return new EventEmitter(event -> {}, new UuidV7(time, new SecureRandom()), time)
        .event("orders", "test.told", ADMIN, "why", Map.of());
  }

  private @Nullable UUID keep(UUID appointment) {
    return orders()
        .submitFor(
            new OperationParent(OperationParent.Type.SCHEDULE, appointment, 1),
            switchover("heir", "a new kernel"),
            ADMIN,
            Set.of("admin"))
        .id();
  }
}
