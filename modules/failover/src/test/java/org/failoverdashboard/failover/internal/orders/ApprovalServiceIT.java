package org.failoverdashboard.failover.internal.orders;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.security.SecureRandom;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import org.failoverdashboard.common.ControlDatabaseException;
import org.failoverdashboard.common.errors.InvalidInputException;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.common.events.EventStore;
import org.failoverdashboard.common.time.SystemTime;
import org.failoverdashboard.common.time.UuidV7;
import org.failoverdashboard.core.api.DataLoss;
import org.failoverdashboard.core.api.Decision;
import org.failoverdashboard.core.api.DecisionOutcome;
import org.failoverdashboard.core.plan.FailoverLogException;
import org.failoverdashboard.core.supervise.incidents.EventEmitter;
import org.failoverdashboard.core.supervise.orders.PendingOperation;
import org.failoverdashboard.failover.api.ApprovalService.Assessment;
import org.failoverdashboard.failover.api.Operation;
import org.failoverdashboard.failover.api.Operation.Kind;
import org.failoverdashboard.failover.api.Operation.State;
import org.failoverdashboard.failover.api.OperationService.Request;
import org.failoverdashboard.failover.internal.OneCluster;
import org.failoverdashboard.failover.internal.repository.AuditedDatabase;
import org.failoverdashboard.failover.internal.repository.LeaseGuardedStatements;
import org.failoverdashboard.failover.internal.repository.PendingOperationStore;
import org.failoverdashboard.fixtures.FixedInventory;
import org.failoverdashboard.regions.api.errors.InventoryConflictException;
import org.failoverdashboard.regions.api.errors.NotInInventoryException;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.policy.Policy;
import org.failoverdashboard.regions.api.policy.PolicyField;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests approvals on a real control database. */
class ApprovalServiceIT extends OneCluster {
  private static final Actor ANN = Actor.person("ann");
  private static final Actor BOB = Actor.person("bob");
  private static final Policy FOUR_EYES =
      Policy.FASTEST
          .with(PolicyField.APPROVAL_REQUIRED, true)
          .with(PolicyField.APPROVAL_MINUTES, 7);

  private static final Cluster ORDERS =
      new Cluster(new ClusterId(CLUSTER), "orders", FOUR_EYES, List.of(), 0, null, false, 0);

  private final List<DomainEvent> events = new ArrayList<>();
  private EventStore history = (_, _) -> {};
  private @Nullable DataLoss loss = new DataLoss.AtRisk(1_000, "no quorum");

  @BeforeEach
  void nothingOrdered() {
    events.clear();
    history = (_, _) -> {};
    loss = new DataLoss.AtRisk(1_000, "no quorum");
  }

  @Test
  void lossyFailoverWaitsForApproval() throws FailoverLogException {
    UUID id = place(ANN);

    assertThat(operation(id).state()).isEqualTo(State.AWAITS_APPROVAL);
    assertThat(approval(id).bytesAtRisk()).isEqualTo(1_000);
    assertThat(approvals().waiting()).extracting(Operation::id).containsExactly(id);
    assertThat(handedOut()).isEmpty();

    approvals().approve(id, BOB, 1_000L, "ann is right");

    assertThat(operation(id).state()).isEqualTo(State.WAITING);
    assertThat(approval(id).answeredBy()).isEqualTo("bob");
    assertThat(handedOut()).singleElement().matches(PendingOperation::approved);
    assertThat(approvals().waiting()).isEmpty();
    assertThat(types())
        .containsExactly("operation.ordered", "operation.awaits_approval", "operation.approved");
    assertThat(events.getLast().actor()).isEqualTo(BOB);
    assertThat(events.getLast().reason()).isEqualTo("ann is right");
  }

  @Test
  void responseIsAtomicWithItsEvent() {
    UUID id = place(ANN);
    history = OneCluster::kill;

    assertThatThrownBy(() -> approvals().approve(id, BOB, 1_000L, "ann is right"))
        .isInstanceOf(ControlDatabaseException.class);
    assertThatThrownBy(() -> approvals().deny(id, BOB, "ann is wrong"))
        .isInstanceOf(ControlDatabaseException.class);

    assertThat(operation(id).state()).isEqualTo(State.AWAITS_APPROVAL);
    assertThat(types()).containsExactly("operation.ordered", "operation.awaits_approval");
  }

  @Test
  void losslessOrRefusedFailoverNeedsNoApproval() throws FailoverLogException {
    loss = new DataLoss.None();

    UUID id = place(ANN);

    assertThat(operation(id).state()).isEqualTo(State.WAITING);
    assertThat(operation(id).approval()).isNull();
    assertThat(handedOut()).singleElement().matches(ordered -> !ordered.approved());
  }

  @Test
  void requesterCannotApprove() {
    UUID id =
        orders().submit(failover(), new Actor("key", "deploy"), Set.of("deploy", "ann"), null);

    assertThat(assess(id, "ann").yours()).isTrue();
    assertThat(assess(id, "bob").yours()).isFalse();
    assertThatThrownBy(() -> approvals().approve(id, ANN, 1_000L, "I am sure"))
        .isInstanceOf(InventoryConflictException.class)
        .hasMessageContaining("another user");
    assertThat(operation(id).state()).isEqualTo(State.AWAITS_APPROVAL);
  }

  @Test
  void rejectsApprovalWhenTheLossHasGrown() {
    UUID id = place(ANN);
    loss = new DataLoss.AtRisk(5_000, "no quorum");

    assertThat(assess(id, "bob").grown()).isTrue();
    assertThat(assess(id, "bob").bytesAtRisk()).isEqualTo(5_000);
    assertThatThrownBy(() -> approvals().approve(id, BOB, 1_000L, "yes"))
        .isInstanceOf(InventoryConflictException.class)
        .hasMessageContaining("has grown")
        .hasMessageContaining("4.9 kB");

    approvals().approve(id, BOB, 5_000L, "yes, all of it");

    assertThat(approval(id).bytesAtRisk()).isEqualTo(5_000);
  }

  @Test
  void unknownLossCountsAsGrown() {
    UUID id = place(ANN);
    loss = null;

    assertThatThrownBy(() -> approvals().approve(id, BOB, 1_000L, "yes"))
        .hasMessageContaining("unknown");
    approvals().approve(id, BOB, null, "whatever it is");

    assertThat(approval(id).bytesAtRisk()).isNull();
  }

  @Test
  void deniedOrWithdrawnRequestIsNotExecuted() throws FailoverLogException {
    UUID denied = place(ANN);
    approvals().deny(denied, BOB, "wait for the disk");
    UUID taken = place(ANN);
    approvals().deny(taken, ANN, "my mistake");

    assertThat(operation(denied).state()).isEqualTo(State.DENIED);
    assertThat(operation(denied).outcome()).isEqualTo("denied by bob: wait for the disk");
    assertThat(operation(taken).state()).isEqualTo(State.DENIED);
    assertThat(handedOut()).isEmpty();
    assertThat(types()).contains("operation.denied");
    assertThatThrownBy(() -> approvals().approve(denied, BOB, 1_000L, "after all"))
        .hasMessageContaining("no longer awaits approval");
  }

  @Test
  void unansweredRequestExpiresWithOneEvent() throws SQLException {
    UUID id = place(ANN);
    control.execute("update operation set approval_until = now(), expires_at = now()");

    assertThat(operation(id).state()).isEqualTo(State.EXPIRED);
    assertThatThrownBy(() -> approvals().approve(id, BOB, 1_000L, "late"))
        .hasMessageContaining("no longer awaits approval");
    approvals().expire();
    approvals().expire();

    assertThat(types())
        .containsExactly("operation.ordered", "operation.awaits_approval", "operation.expired");
    assertThat(operation(id).state()).isEqualTo(State.EXPIRED);
    assertThat(operation(id).outcome()).contains("not approved in time");
  }

  @Test
  void expiryFollowsThePolicy() {
    Operation operation = operation(place(ANN));

    assertThat(Objects.requireNonNull(operation.approval()).until())
        .isEqualTo(operation.expiresAt())
        .isBetween(
            operation.orderedAt().plusSeconds(7 * 60 - 5),
            operation.orderedAt().plusSeconds(7 * 60 + 5));
  }

  @Test
  void pendingApprovalAllowsASwitchoverButNoSecondFailover() {
    UUID first = place(ANN);
    Request switchover = new Request("orders", Kind.SWITCHOVER, null, List.of(), "it is back");

    assertThatThrownBy(() -> place(BOB)).hasMessageContaining("awaits approval");
    UUID other = orders().submit(switchover, ANN, null);

    assertThat(operation(other).state()).isEqualTo(State.WAITING);
    assertThatThrownBy(() -> approvals().approve(first, BOB, 1_000L, "now"))
        .hasMessageContaining("is pending or running");
  }

  @Test
  void responseRequiresAReasonAndAnExistingOperation() {
    UUID id = place(ANN);

    assertThatThrownBy(() -> approvals().approve(id, BOB, 1_000L, " "))
        .isInstanceOf(InvalidInputException.class);
    assertThatThrownBy(() -> approvals().deny(id, BOB, null))
        .isInstanceOf(InvalidInputException.class);
    assertThatThrownBy(() -> approvals().approve(new UUID(0, 1), BOB, 1L, "yes"))
        .isInstanceOf(NotInInventoryException.class);
  }

  private UUID place(Actor by) {
    return orders().submit(failover(), by, null);
  }

  private static Request failover() {
    return new Request("orders", Kind.FAILOVER, null, List.of(), "the host burns");
  }

  private Assessment assess(UUID id, String who) {
    return approvals().assess(id, who);
  }

  private Operation.Approval approval(UUID id) {
    return Objects.requireNonNull(operation(id).approval());
  }

  private Operation operation(UUID id) {
    return orders().operation(id).orElseThrow();
  }

  private List<PendingOperation> handedOut() throws FailoverLogException {
    return new PendingOperationStore(new LeaseGuardedStatements(database, "here")).waiting();
  }

  private List<String> types() {
    return events.stream().map(DomainEvent::type).toList();
  }

  private DefaultApprovalService approvals() {
    return new DefaultApprovalService(
        orders(),
        new OperationReader(audited()),
        new ApprovalStore(audited()),
        emitter(),
        () -> {});
  }

  private DefaultOperationService orders() {
    return new DefaultOperationService(
        new FixedInventory(ORDERS),
        new OperationValidator(Set.of("cool-down")),
        (cluster, request, checked, by) -> decision(),
        new OperationStore(audited()),
        new OperationReader(audited()),
        emitter(),
        () -> {});
  }

  private AuditedDatabase audited() {
    return new AuditedDatabase(database, history, emitter());
  }

  private EventEmitter emitter() {
    SystemTime time = new SystemTime();
    return new EventEmitter(events::add, new UuidV7(time, new SecureRandom()), time);
  }

  private Decision decision() {
    return new Decision(
        "a-rule",
        DecisionOutcome.FAIL_OVER,
        "because",
        null,
        List.of(),
        loss,
        List.of(),
        List.of(),
        List.of());
  }
}
