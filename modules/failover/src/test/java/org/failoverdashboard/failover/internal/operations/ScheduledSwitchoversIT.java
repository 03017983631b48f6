package org.failoverdashboard.failover.internal.operations;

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
import org.failoverdashboard.core.plan.FailoverClaim;
import org.failoverdashboard.core.plan.FailoverLogException;
import org.failoverdashboard.core.supervise.PreflightChecks;
import org.failoverdashboard.core.supervise.fleet.SnapshotFactory;
import org.failoverdashboard.core.supervise.incidents.EventEmitter;
import org.failoverdashboard.core.supervise.operations.ManagerClient;
import org.failoverdashboard.failover.api.Operation;
import org.failoverdashboard.failover.api.ScheduledSwitchover;
import org.failoverdashboard.failover.api.SwitchoverPermission;
import org.failoverdashboard.failover.api.SwitchoverScheduler;
import org.failoverdashboard.failover.domain.ScheduleDecision;
import org.failoverdashboard.failover.internal.FakeLeaderInstance;
import org.failoverdashboard.failover.internal.LeaderClusterFixture;
import org.failoverdashboard.failover.internal.PassingTime;
import org.failoverdashboard.failover.internal.repository.IdempotentRequest;
import org.failoverdashboard.fixtures.FixedInventory;
import org.failoverdashboard.fixtures.NodeFixtures;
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
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests scheduled switchovers. */
@Tag("operations")
class ScheduledSwitchoversIT extends LeaderClusterFixture {
  private final PassingTime time = new PassingTime();
  private List<ClusterObserved> observedClusters = List.of();

  @BeforeEach
  void clearObservedClusters() {
    observedClusters = List.of();
  }

  private final Set<UUID> startedOperations = new HashSet<>();

  @Test
  void submitsScheduledSwitchoverOnceWithinItsWindow() throws SQLException {
    ScheduledSwitchoverStore store = new ScheduledSwitchoverStore(auditedDatabase());
    UUID futureId = scheduleSwitchover(store, 10, 20);
    assertThat(store.read(ScheduledSwitchoverStore.PENDING_CLAUSE).getFirst().window())
        .isEqualTo(ScheduleDecision.Window.AHEAD);
    assertThat(submitScheduled(futureId)).isNull();

    control.execute("update appointment set begins_at = clock_timestamp() - interval '1 s'");
    assertThat(store.read(ScheduledSwitchoverStore.PENDING_CLAUSE).getFirst().window())
        .isEqualTo(ScheduleDecision.Window.OPEN);
    UUID operationId = Objects.requireNonNull(submitScheduled(futureId));

    assertThat(submitScheduled(futureId))
        .as("by another leader, who saw it open")
        .isEqualTo(operationId);
    assertThat(store.read(ScheduledSwitchoverStore.PENDING_CLAUSE)).isEmpty();
    assertThat(
            store
                .read(ScheduledSwitchoverStore.BY_ID_CLAUSE, futureId)
                .getFirst()
                .switchover()
                .operation())
        .isEqualTo(operationId);
    assertThat(store.cancel(futureId, ScheduledSwitchover.State.TO_COME, "too late", event()))
        .isFalse();
    control.execute("update operation set ended_at = clock_timestamp(), ended_as = 'REFUSED'");

    UUID expiredId = scheduleSwitchover(store, -10, 0);
    assertThat(store.read(ScheduledSwitchoverStore.PENDING_CLAUSE).getFirst().window())
        .isEqualTo(ScheduleDecision.Window.OVER);
    assertThat(submitScheduled(expiredId)).isNull();
    assertThat(operationService().page(null, 10))
        .extracting(Operation::id)
        .containsExactly(operationId);
  }

  @Test
  void staleReadDoesNotSubmitACanceledSwitchover() throws SQLException {
    ScheduledSwitchoverStore store = new ScheduledSwitchoverStore(auditedDatabase());
    UUID id = scheduleSwitchover(store, -1, 20);
    assertThatThrownBy(() -> scheduleSwitchover(store, 30, 40))
        .isInstanceOf(InventoryConflictException.class)
        .hasMessageContaining("is already scheduled");

    assertThat(store.cancel(id, ScheduledSwitchover.State.TO_COME, "no kernel yet", event()))
        .isTrue();

    assertThat(submitScheduled(id)).isNull();
    assertThat(operationService().page(null, 10)).isEmpty();
  }

  @Test
  void clientIdempotencyKeyCannotReplaceAScheduledSwitchover()
      throws SQLException, FailoverLogException {
    DefaultSwitchoverScheduler scheduler = scheduler((_, _) -> true);
    UUID id = scheduleSwitchover(new ScheduledSwitchoverStore(auditedDatabase()), -1, 20);
    operationService()
        .submit(switchoverRequest("heir", "a new kernel"), ADMIN, "appointment " + id);
    control.execute("update operation set ended_at = clock_timestamp(), ended_as = 'REFUSED'");
    assertThat(scheduler.find(id).orElseThrow().operation()).isNull();

    scheduler.reconcile();

    assertThat(scheduler.find(id).orElseThrow().operation())
        .isEqualTo(repository().pendingOperations().getFirst().id());
  }

  @Test
  void submitsSwitchoverWithItsOverrides() throws SQLException, FailoverLogException {
    predictedOutcome = DecisionOutcome.SWITCH_OVER;
    DefaultSwitchoverScheduler scheduler = scheduler((_, _) -> true);
    Instant at = time.now().plusSeconds(3600);
    scheduler.schedule(
        new SwitchoverScheduler.Request(
            "orders", "heir", at, Duration.ofHours(1), "tonight", List.of("unlogged-tables")),
        ADMIN,
        Set.of("admin"),
        null,
        null);
    auditedDatabase().update("update appointment set begins_at = now() - interval '1 minute'");

    scheduler.reconcile();

    assertThat(repository().pendingOperations().getFirst().overrides())
        .containsExactly("unlogged-tables");
  }

  @Test
  void userAndRuleWithSameNameHaveSeparateIdempotencyKeys() {
    predictedOutcome = DecisionOutcome.SWITCH_OVER;
    DefaultSwitchoverScheduler scheduler = scheduler((_, _) -> true);
    SwitchoverScheduler.Request request =
        new SwitchoverScheduler.Request(
            "orders", "heir", time.now().plusSeconds(3600), Duration.ofHours(1), "tonight");
    UUID userScheduleId =
        scheduler.schedule(request, Actor.user("home"), Set.of("home"), "key", null);
    scheduler.cancel(userScheduleId, ADMIN, "not tonight");

    assertThat(scheduler.schedule(request, Actor.rule("home"), Set.of(), "key", null))
        .isNotEqualTo(userScheduleId);
  }

  @Test
  void retriesRefusedSwitchoverWithinItsWindow() throws SQLException, FailoverLogException {
    DefaultSwitchoverScheduler scheduler = scheduler((_, _) -> true);
    UUID id = scheduleSwitchover(new ScheduledSwitchoverStore(auditedDatabase()), -1, 20);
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

    time.elapsed = time.elapsed.plusSeconds(30);
    scheduler.reconcile();
    UUID retryOperationId = repository().pendingOperations().getFirst().id();
    assertThat(scheduler.find(id).orElseThrow().operation()).isEqualTo(retryOperationId);
    complete(claim(retryOperationId));
    scheduler.reconcile();
    assertThat(state(scheduler, id)).as("executed once").isEqualTo(ScheduledSwitchover.State.KEPT);
  }

  /** It failed over without its last second, to a standby that was behind. */
  @Test
  void doesNotRepeatSwitchoverAfterControlDatabaseLosesItsRecord()
      throws SQLException, FailoverLogException {
    DefaultSwitchoverScheduler scheduler = scheduler((_, _) -> true);
    UUID id = scheduleSwitchover(new ScheduledSwitchoverStore(auditedDatabase()), -1, 20);
    scheduler.reconcile();
    startedOperations.add(repository().pendingOperations().getFirst().id());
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
    UUID id = scheduleSwitchover(new ScheduledSwitchoverStore(auditedDatabase()), -1, 20);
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
  void cancelsScheduledSwitchoverAfterItIsRolledBack() throws SQLException, FailoverLogException {
    DefaultSwitchoverScheduler scheduler = scheduler((_, _) -> true);
    UUID id = scheduleSwitchover(new ScheduledSwitchoverStore(auditedDatabase()), -1, 20);
    scheduler.reconcile();
    lease.renew();
    FailoverClaim claim = claim(repository().pendingOperations().getFirst().id());
    scheduler.reconcile();
    assertThat(state(scheduler, id)).as("under way").isEqualTo(ScheduledSwitchover.State.KEPT);
    repository().abandoned(claim, "heir did not catch up");
    lease.renew();

    scheduler.reconcile();
    scheduler.reconcile();

    String reason = "it started and was rolled back: heir did not catch up";
    assertThat(scheduler.find(id).orElseThrow())
        .returns(ScheduledSwitchover.State.CALLED_OFF, ScheduledSwitchover::state)
        .returns(reason, ScheduledSwitchover::outcome);
    assertThat(events)
        .filteredOn(event -> event.type().equals("cluster.switchover_called_off"))
        .extracting(DomainEvent::reason)
        .containsExactly(reason);
  }

  @Test
  void retriesAnExpiredOperationUntilTheWindowEnds() throws SQLException {
    DefaultSwitchoverScheduler scheduler = scheduler((_, _) -> true);
    UUID id = scheduleSwitchover(new ScheduledSwitchoverStore(auditedDatabase()), -1, 20);
    scheduler.reconcile();
    String expireSql = "update operation set expires_at = clock_timestamp() - interval '11 s'";
    control.execute(expireSql);
    lease.renew();
    scheduler.reconcile();
    assertThat(state(scheduler, id)).isEqualTo(ScheduledSwitchover.State.TO_COME);

    time.elapsed = time.elapsed.plusSeconds(30);
    lease.renew();
    scheduler.reconcile();
    assertThat(state(scheduler, id)).isEqualTo(ScheduledSwitchover.State.KEPT);
    control.execute(
        expireSql, "update appointment set ends_at = clock_timestamp() - interval '1 s'");
    lease.renew();
    scheduler.reconcile();

    assertThat(scheduler.find(id).orElseThrow().outcome())
        .isEqualTo("its window has ended: no leader instance started it");
  }

  @Test
  void cancelsSwitchoverWhenTheRequesterLosesPermission() throws SQLException {
    DefaultSwitchoverScheduler scheduler = scheduler((_, _) -> false);
    UUID id = scheduleSwitchover(new ScheduledSwitchoverStore(auditedDatabase()), -1, 20);
    String reason = "admin scheduled it, but no longer has permission to switch over orders";

    scheduler.reconcile();
    assertThat(scheduler.find(id).orElseThrow().obstacle()).isEqualTo(reason);

    time.elapsed = time.elapsed.plus(ScheduleDecision.PERMISSION_GRACE);
    scheduler.reconcile();
    assertThat(scheduler.find(id).orElseThrow().outcome()).isEqualTo(reason);
    assertThat(operationService().page(null, 10)).isEmpty();
  }

  @Test
  void schedulesOneFailbackPerNightEvenIfCanceled() throws SQLException {
    Node homeNode =
        NodeFixtures.node(candidate.id().value(), candidate.name(), "home", candidate.address());
    Policy policy =
        Policy.FASTEST
            .with(PolicyField.REGION_ORDER, List.of("home"))
            .with(PolicyField.HOME, allDayWindow());
    Cluster displacedCluster =
        new Cluster(
            new ClusterId(CLUSTER),
            "orders",
            policy,
            List.of(oldPrimary, homeNode),
            0,
            oldPrimary.id(),
            false,
            0);
    Observation observation =
        new Observation(
            homeNode.id(),
            "here",
            Instant.EPOCH,
            0,
            new ProbeResult.Answered(FakeLeaderInstance.state(true)));
    NodeObservations streamingStandby =
        new NodeObservations(
            homeNode,
            observation,
            observation,
            null,
            null,
            null,
            WriteStatus.UNKNOWN,
            null,
            null,
            null,
            0L,
            null);
    observedClusters =
        List.of(
            new ClusterObserved(
                new ClusterObservations(
                    displacedCluster, List.of(NodeObservations.none(oldPrimary), streamingStandby)),
                new Diagnosis(Diagnosis.Kind.HEALTHY, oldPrimary.id(), "as the test says")));
    DefaultSwitchoverScheduler scheduler = scheduler((_, _) -> false);
    time.elapsed = time.elapsed.plusMinutes(11);

    runFullCycle(scheduler);
    assertThat(scheduler.all()).as("it could not go now").isEmpty();

    predictedOutcome = DecisionOutcome.SWITCH_OVER;
    runFullCycle(scheduler);
    ScheduledSwitchover scheduled = scheduler.all().getFirst();
    assertThat(scheduled.requestedBy()).isEqualTo(Actor.rule("home"));
    assertThat(scheduled.target()).isEqualTo("heir");

    scheduler.cancel(scheduled.id(), ADMIN, "not tonight");
    runFullCycle(scheduler);
    assertThat(scheduler.all()).extracting(ScheduledSwitchover::id).containsExactly(scheduled.id());
  }

  /** Each cluster has its turn within ten minutes. */
  private void runFullCycle(DefaultSwitchoverScheduler scheduler) throws SQLException {
    for (int round = 0; round < 20; round++) {
      time.elapsed = time.elapsed.plusSeconds(30);
      lease.renew();
      scheduler.reconcile();
    }
  }

  /** But for a minute that is far from now. */
  private static String allDayWindow() {
    int hour = Instant.now().atOffset(ZoneOffset.UTC).getHour();
    return hour < 12 ? "18:01-18:00" : "06:01-06:00";
  }

  private static ScheduledSwitchover.State state(DefaultSwitchoverScheduler scheduler, UUID id) {
    return scheduler.find(id).orElseThrow().state();
  }

  private DefaultSwitchoverScheduler scheduler(SwitchoverPermission switchoverPermission) {
    EventEmitter emitter = emitter();
    FakeLeaderInstance monitoring = () -> observedClusters;
    SnapshotFactory snapshots =
        monitoring.snapshotFactory(database, lease, List::of, emitter, new SystemTime());
    return new DefaultSwitchoverScheduler(
        new FixedInventory(cluster()),
        monitoring,
        snapshots,
        new OperationPreview(monitoring, snapshots, PreflightChecks.NONE, ManagerClient.NONE),
        ManagerClient.NONE,
        lease,
        operationService(),
        switchoverPermission,
        new ScheduledSwitchoverStore(auditedDatabase()),
        emitter,
        time,
        startedOperations::contains);
  }

  /**
   * @param from in minutes from now, as {@code to}
   */
  private UUID scheduleSwitchover(ScheduledSwitchoverStore store, int from, int to)
      throws SQLException {
    Instant now = new SystemTime().now();
    return store.record(
        new ScheduledSwitchoverStore.Entry(
            new UuidV7(new SystemTime(), new SecureRandom()).next(),
            cluster(),
            new SwitchoverScheduler.Request(
                "orders",
                "heir",
                now.plus(Duration.ofMinutes(from)),
                Duration.ofMinutes(to - from),
                "a new kernel"),
            new IdempotentRequest(ADMIN, null, "digest"),
            Set.of("admin")),
        event());
  }

  private static DomainEvent event() {
    SystemTime time = new SystemTime();
    return new EventEmitter(event -> {}, new UuidV7(time, new SecureRandom()), time)
        .event("orders", "test.told", ADMIN, "why", Map.of());
  }

  private @Nullable UUID submitScheduled(UUID scheduleId) {
    return operationService()
        .submitFor(
            new OperationParent(OperationParent.Type.SCHEDULE, scheduleId, 1),
            switchoverRequest("heir", "a new kernel"),
            ADMIN,
            Set.of("admin"))
        .id();
  }
}
