package org.failoverdashboard.failover.internal.operations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import org.failoverdashboard.common.ControlDatabaseException;
import org.failoverdashboard.common.errors.InvalidInputException;
import org.failoverdashboard.common.errors.PreviewOutdatedException;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.core.api.DataLoss;
import org.failoverdashboard.core.api.Decision;
import org.failoverdashboard.core.api.DecisionOutcome;
import org.failoverdashboard.core.plan.FailoverLogException;
import org.failoverdashboard.core.supervise.operations.PendingOperation;
import org.failoverdashboard.failover.api.ApprovalService.Assessment;
import org.failoverdashboard.failover.api.Operation;
import org.failoverdashboard.failover.api.Operation.Kind;
import org.failoverdashboard.failover.api.Operation.State;
import org.failoverdashboard.failover.api.OperationService.Request;
import org.failoverdashboard.failover.internal.LeaderClusterFixture;
import org.failoverdashboard.failover.internal.OneCluster;
import org.failoverdashboard.regions.api.errors.InventoryConflictException;
import org.failoverdashboard.regions.api.errors.NotInInventoryException;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.policy.Policy;
import org.failoverdashboard.regions.api.policy.PolicyField;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests approvals on a real control database. */
@Tag("operations")
class ApprovalServiceIT extends LeaderClusterFixture {
  private static final Actor ANN = Actor.user("ann");
  private static final Actor BOB = Actor.user("bob");
  private static final Policy APPROVAL_POLICY =
      Policy.FASTEST
          .with(PolicyField.APPROVAL_REQUIRED, true)
          .with(PolicyField.APPROVAL_MINUTES, 7);

  private static final Cluster ORDERS_CLUSTER =
      new Cluster(new ClusterId(CLUSTER), "orders", APPROVAL_POLICY, List.of(), 0, null, false, 0);

  private @Nullable DataLoss loss = new DataLoss.AtRisk(1_000, "no quorum");

  @BeforeEach
  void resetState() {
    loss = new DataLoss.AtRisk(1_000, "no quorum");
  }

  @Test
  void approvalIsBoundToTheReviewedDecision() {
    UUID id = submitFailover(ANN);
    String reviewed = approvalService().assess(id, BOB.name()).previewDigest();

    loss = new DataLoss.None();
    assertThatThrownBy(() -> approvalService().approve(id, BOB, 1_000L, "yes", reviewed))
        .isInstanceOf(PreviewOutdatedException.class);
    assertThat(operation(id).state()).isEqualTo(State.AWAITS_APPROVAL);

    loss = new DataLoss.AtRisk(500, "no quorum");
    approvalService().approve(id, BOB, 1_000L, "yes", reviewed);
    assertThat(operation(id).state()).isEqualTo(State.WAITING);
  }

  @Test
  void termThatThisInstanceHasNotSeenFailsThePrecondition() throws Exception {
    Request unbound = new Request("orders", Kind.SWITCHOVER, null, List.of(), "racks");
    String digest = operationService().preview(unbound, ANN).previewDigest();
    Request bound = new Request("orders", Kind.SWITCHOVER, null, List.of(), "racks", digest);
    try (Connection connection = database.getConnection()) {
      Sql.update(connection, "update cluster set term = term + 1");
    }

    assertThatThrownBy(() -> operationService().submit(bound, ANN, null))
        .isInstanceOf(PreviewOutdatedException.class);
    assertThat(pendingOperations()).isEmpty();
  }

  @Test
  void lossyFailoverWaitsForApproval() throws FailoverLogException {
    UUID id = submitFailover(ANN);

    assertThat(operation(id).state()).isEqualTo(State.AWAITS_APPROVAL);
    assertThat(approval(id).bytesAtRisk()).isEqualTo(1_000);
    assertThat(approvalService().waiting()).extracting(Operation::id).containsExactly(id);
    assertThat(pendingOperations()).isEmpty();

    approvalService().approve(id, BOB, 1_000L, "ann is right", null);

    assertThat(operation(id).state()).isEqualTo(State.WAITING);
    assertThat(approval(id).answeredBy()).isEqualTo("bob");
    assertThat(pendingOperations()).singleElement().matches(PendingOperation::approved);
    assertThat(approvalService().waiting()).isEmpty();
    assertThat(eventTypes())
        .containsExactly("operation.ordered", "operation.awaits_approval", "operation.approved");
    assertThat(events.getLast().actor()).isEqualTo(BOB);
    assertThat(events.getLast().reason()).isEqualTo("ann is right");
  }

  @Test
  void approvalResponseAndItsEventAreStoredAtomically() {
    UUID id = submitFailover(ANN);
    eventStore = OneCluster::killSession;

    assertThatThrownBy(() -> approvalService().approve(id, BOB, 1_000L, "ann is right", null))
        .isInstanceOf(ControlDatabaseException.class);
    assertThatThrownBy(() -> approvalService().deny(id, BOB, "ann is wrong"))
        .isInstanceOf(ControlDatabaseException.class);

    assertThat(operation(id).state()).isEqualTo(State.AWAITS_APPROVAL);
    assertThat(eventTypes()).containsExactly("operation.ordered", "operation.awaits_approval");
  }

  @Test
  void losslessOrRefusedFailoverNeedsNoApproval() throws FailoverLogException {
    loss = new DataLoss.None();

    UUID id = submitFailover(ANN);

    assertThat(operation(id).state()).isEqualTo(State.WAITING);
    assertThat(operation(id).approval()).isNull();
    assertThat(pendingOperations()).singleElement().matches(pending -> !pending.approved());
  }

  @Test
  void requesterCannotApproveOwnRequest() {
    UUID id =
        operationService()
            .submit(failoverRequest(), new Actor("key", "deploy"), Set.of("deploy", "ann"), null);

    assertThat(assess(id, "ann").yours()).isTrue();
    assertThat(assess(id, "bob").yours()).isFalse();
    assertThatThrownBy(() -> approvalService().approve(id, ANN, 1_000L, "I am sure", null))
        .isInstanceOf(InventoryConflictException.class)
        .hasMessageContaining("another user");
    assertThat(operation(id).state()).isEqualTo(State.AWAITS_APPROVAL);
  }

  @Test
  void rejectsApprovalWhenExpectedDataLossHasGrown() {
    UUID id = submitFailover(ANN);
    loss = new DataLoss.AtRisk(5_000, "no quorum");

    assertThat(assess(id, "bob").grown()).isTrue();
    assertThat(assess(id, "bob").bytesAtRisk()).isEqualTo(5_000);
    assertThatThrownBy(() -> approvalService().approve(id, BOB, 1_000L, "yes", null))
        .isInstanceOf(InventoryConflictException.class)
        .hasMessageContaining("has grown")
        .hasMessageContaining("4.9 kB");

    approvalService().approve(id, BOB, 5_000L, "yes, all of it", null);

    assertThat(approval(id).bytesAtRisk()).isEqualTo(5_000);
  }

  @Test
  void unknownLossCountsAsIncreasedLoss() {
    UUID id = submitFailover(ANN);
    loss = null;

    assertThatThrownBy(() -> approvalService().approve(id, BOB, 1_000L, "yes", null))
        .hasMessageContaining("unknown");
    approvalService().approve(id, BOB, null, "whatever it is", null);

    assertThat(approval(id).bytesAtRisk()).isNull();
  }

  @Test
  void deniedOrWithdrawnRequestIsNotExecuted() throws FailoverLogException {
    UUID deniedId = submitFailover(ANN);
    approvalService().deny(deniedId, BOB, "wait for the disk");
    UUID withdrawnId = submitFailover(ANN);
    approvalService().deny(withdrawnId, ANN, "my mistake");

    assertThat(operation(deniedId).state()).isEqualTo(State.DENIED);
    assertThat(operation(deniedId).outcome()).isEqualTo("denied by bob: wait for the disk");
    assertThat(operation(withdrawnId).state()).isEqualTo(State.DENIED);
    assertThat(pendingOperations()).isEmpty();
    assertThat(eventTypes()).contains("operation.denied");
    assertThatThrownBy(() -> approvalService().approve(deniedId, BOB, 1_000L, "after all", null))
        .hasMessageContaining("no longer awaits approval");
  }

  @Test
  void unansweredRequestExpiresWithOneEvent() throws SQLException {
    UUID id = submitFailover(ANN);
    control.execute("update operation set approval_until = now(), expires_at = now()");

    assertThat(operation(id).state()).isEqualTo(State.EXPIRED);
    assertThatThrownBy(() -> approvalService().approve(id, BOB, 1_000L, "late", null))
        .hasMessageContaining("no longer awaits approval");
    approvalService().expire();
    approvalService().expire();

    assertThat(eventTypes())
        .containsExactly("operation.ordered", "operation.awaits_approval", "operation.expired");
    assertThat(operation(id).state()).isEqualTo(State.EXPIRED);
    assertThat(operation(id).outcome()).contains("not approved in time");
  }

  @Test
  void approvalRequestExpiresAfterThePolicyTimeout() {
    Operation operation = operation(submitFailover(ANN));

    assertThat(Objects.requireNonNull(operation.approval()).until())
        .isEqualTo(operation.expiresAt())
        .isBetween(
            operation.requestedAt().plusSeconds(7 * 60 - 5),
            operation.requestedAt().plusSeconds(7 * 60 + 5));
  }

  @Test
  void pendingApprovalAllowsASwitchoverButNoSecondFailover() {
    UUID first = submitFailover(ANN);
    Request switchoverRequest =
        new Request("orders", Kind.SWITCHOVER, null, List.of(), "it is back");

    assertThatThrownBy(() -> submitFailover(BOB)).hasMessageContaining("awaits approval");
    UUID other = operationService().submit(switchoverRequest, ANN, null);

    assertThat(operation(other).state()).isEqualTo(State.WAITING);
    assertThatThrownBy(() -> approvalService().approve(first, BOB, 1_000L, "now", null))
        .hasMessageContaining("is pending or running");
  }

  @Test
  void approvalResponseRequiresAReasonAndAnExistingOperation() {
    UUID id = submitFailover(ANN);

    assertThatThrownBy(() -> approvalService().approve(id, BOB, 1_000L, " ", null))
        .isInstanceOf(InvalidInputException.class);
    assertThatThrownBy(() -> approvalService().deny(id, BOB, null))
        .isInstanceOf(InvalidInputException.class);
    assertThatThrownBy(() -> approvalService().approve(new UUID(0, 1), BOB, 1L, "yes", null))
        .isInstanceOf(NotInInventoryException.class);
  }

  private UUID submitFailover(Actor actor) {
    return operationService().submit(failoverRequest(), actor, null);
  }

  private static Request failoverRequest() {
    return new Request("orders", Kind.FAILOVER, null, List.of(), "the host burns");
  }

  private Assessment assess(UUID id, String userName) {
    return approvalService().assess(id, userName);
  }

  private Operation.Approval approval(UUID id) {
    return Objects.requireNonNull(operation(id).approval());
  }

  private List<PendingOperation> pendingOperations() throws FailoverLogException {
    return repository().pendingOperations();
  }

  private List<String> eventTypes() {
    return events.stream().map(DomainEvent::type).toList();
  }

  private DefaultApprovalService approvalService() {
    return new DefaultApprovalService(
        operationService(),
        new OperationReader(auditedDatabase()),
        new ApprovalStore(auditedDatabase()),
        emitter(),
        () -> {});
  }

  @Override
  public Decision decision(DecisionOutcome ignored) {
    return decision("a-rule", DecisionOutcome.FAIL_OVER, "because", null, loss);
  }

  @Override
  public Cluster cluster() {
    return ORDERS_CLUSTER;
  }
}
