package org.failoverdashboard.failover.internal.operations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.failoverdashboard.common.ControlDatabaseException;
import org.failoverdashboard.common.errors.InvalidInputException;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.core.api.DecisionOutcome;
import org.failoverdashboard.core.api.FailoverStep;
import org.failoverdashboard.core.domain.PatroniStandbyConfig;
import org.failoverdashboard.core.plan.FailoverClaim;
import org.failoverdashboard.core.plan.FailoverLogException;
import org.failoverdashboard.core.supervise.operations.ClusterSwitchover;
import org.failoverdashboard.core.supervise.operations.ClusterSwitchover.Begun;
import org.failoverdashboard.core.supervise.operations.PendingOperation;
import org.failoverdashboard.failover.api.Operation;
import org.failoverdashboard.failover.api.Operation.Kind;
import org.failoverdashboard.failover.api.Operation.State;
import org.failoverdashboard.failover.api.OperationService.Request;
import org.failoverdashboard.failover.internal.LeaderClusterFixture;
import org.failoverdashboard.regions.api.errors.InventoryConflictException;
import org.failoverdashboard.regions.api.errors.NotInInventoryException;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that an operation is stored once and executed at most once. */
@Tag("core")
class OperationsIT extends LeaderClusterFixture {
  @Test
  void operationIsPendingUntilTheLeaderClaimsIt() throws FailoverLogException {
    UUID id = operationService().submit(switchoverRequest("heir", "maintenance"), ADMIN, null);

    assertThat(operation(id).state()).isEqualTo(State.WAITING);
    PendingOperation pending = repository().pendingOperations().getFirst();
    assertThat(pending)
        .isEqualTo(
            new PendingOperation(
                id,
                new ClusterId(CLUSTER),
                PendingOperation.Kind.SWITCHOVER,
                candidate.id(),
                Set.of(),
                ADMIN,
                "maintenance"));

    FailoverClaim claim = claim(id);
    repository().recordIntent(claim, Map.of(FailoverStep.QUIESCE, List.of(oldPrimary)));

    assertThat(repository().pendingOperations()).isEmpty();
    assertThat(claim.target()).isEqualTo(candidate.id());
    assertThat(repository().running(lease.token())).containsExactly(claim);
    assertThat(operation(id).state()).isEqualTo(State.RUNNING);
    assertThat(operation(id).steps()).extracting(Operation.Step::step).containsExactly("QUIESCE");

    repository().publish(claim, candidate, true);
    repository().completed(claim);

    assertThat(operation(id).state()).isEqualTo(State.COMPLETED);
    assertThat(operation(id).newPrimary()).isEqualTo("heir");
    assertThat(operation(id).endedAt()).isNotNull();
    assertThat(repository().rejoinCandidates()).singleElement().matches(it -> it.switchedOver());
  }

  @Test
  void stepRecordedInAdvanceIsListedOnceItRuns() throws FailoverLogException, SQLException {
    UUID id = operationService().submit(switchoverRequest("heir", "maintenance"), ADMIN, null);
    FailoverClaim claim = claim(id);
    repository()
        .recordIntent(
            claim,
            Map.of(
                FailoverStep.DETACH,
                List.of(candidate),
                FailoverStep.QUIESCE,
                List.of(oldPrimary),
                FailoverStep.RESTORE,
                List.of(candidate),
                FailoverStep.RELEASE,
                List.of(oldPrimary)));
    assertThat(operation(id).steps()).extracting(Operation.Step::step).containsExactly("QUIESCE");

    Sql.update(
        database,
        """
        insert into event (id, stream, version, type, schema_version, at, actor_kind, actor_name,
                           incident, reason, payload, hash)
        values (gen_random_uuid(), 'cluster:orders', 1, 'failover.step_intended', 1, now(),
                'observer', 'here', ?, '', ?::jsonb, sha256(''))
        """,
        claim.incident(),
        "{\"step\": \"RELEASE\", \"term\": %d, \"nodes\": [\"%s\"]}"
            .formatted(claim.term(), oldPrimary.name()));

    assertThat(operation(id).steps())
        .extracting(Operation.Step::step)
        .containsExactly("QUIESCE", "RELEASE");
  }

  @Test
  void operationAndItsEventAreStoredAtomically() {
    eventStore = LeaderClusterFixture::killSession;

    assertThatThrownBy(
            () -> operationService().submit(switchoverRequest("heir", "maintenance"), ADMIN, null))
        .isInstanceOf(ControlDatabaseException.class);

    assertThat(operationService().page(null, 10)).isEmpty();
    assertThat(events).isEmpty();
  }

  @Test
  void controlDatabaseOutageErrorExplainsManualFailover() {
    eventStore = LeaderClusterFixture::killSession;

    Request failoverRequest =
        new Request("orders", Kind.FAILOVER, "heir", List.of(), "region lost");

    assertThatThrownBy(() -> operationService().submit(failoverRequest, ADMIN, null))
        .isInstanceOf(ControlDatabaseException.class)
        .hasMessageContaining("promote a standby manually");
  }

  /** An instance that freezes while it appends an event delays requests for seconds. */
  @Test
  void requestWaitingForTheEventStoreDoesNotBlockAClaim() {
    List<UUID> claimedIds = new ArrayList<>();
    eventStore =
        (_, _) -> {
          database.setOptions("-c lock_timeout=100ms");
          claimedIds.add(claimOrThrow(new UUID(0, 9)).id());
        };

    operationService().submit(switchoverRequest("heir", "maintenance"), ADMIN, null);

    assertThat(claimedIds).containsExactly(new UUID(0, 9));
  }

  @Test
  void serializesOperationRequestsWithThoseOfThePreviousRelease() {
    eventStore =
        (_, _) -> {
          eventStore = (_, _) -> {};
          database.setOptions("-c lock_timeout=100ms");
          assertThatThrownBy(() ->
                  operationService().submit(switchoverRequest("heir", "another"), ADMIN, null))
              .isInstanceOf(ControlDatabaseException.class)
              .rootCause()
              .hasMessageContaining("lock timeout");
          assertThatThrownBy(() ->
                  control.execute("select from cluster where id = '" + CLUSTER + "' for update"))
              .hasMessageContaining("lock timeout");
        };

    UUID id = operationService().submit(switchoverRequest("heir", "maintenance"), ADMIN, null);

    assertThat(operationService().page(null, 10)).extracting(Operation::id).containsExactly(id);
  }

  private FailoverClaim claimOrThrow(UUID id) throws SQLException {
    try {
      return claim(id);
    } catch (FailoverLogException failure) {
      throw new SQLException(failure);
    }
  }

  @Test
  void abandonedOperationHasAReason() throws FailoverLogException {
    UUID id = operationService().submit(switchoverRequest("heir", "maintenance"), ADMIN, null);

    repository().abandoned(claim(id), "it did not catch up");

    assertThat(operation(id).state()).isEqualTo(State.ABANDONED);
    assertThat(operation(id).outcome()).isEqualTo("it did not catch up");
  }

  @Test
  void operationIsNotExecutedTwice() throws FailoverLogException {
    UUID id = operationService().submit(switchoverRequest("heir", "maintenance"), ADMIN, null);
    complete(claim(id));

    assertThatThrownBy(() -> claim(id)).isInstanceOf(FailoverLogException.class);
    assertThat(repository().pendingOperations()).isEmpty();
  }

  @Test
  void refusedOperationCannotStart() throws FailoverLogException {
    UUID id = operationService().submit(switchoverRequest("heir", "maintenance"), ADMIN, null);

    repository()
        .recordResult(
            repository().pendingOperations().getFirst(),
            decision(DecisionOutcome.REFUSE),
            lease.token());

    assertThat(operation(id).state()).isEqualTo(State.REFUSED);
    assertThat(operation(id).outcome()).isEqualTo("because");
    assertThatThrownBy(() -> claim(id)).isInstanceOf(FailoverLogException.class);
  }

  /** A second leader that asked again would send the primary back. */
  @Test
  void handsAnOperationToPatroniOnce() throws SQLException, FailoverLogException {
    UUID id = operationService().submit(switchoverRequest("heir", "maintenance"), ADMIN, null);
    PendingOperation pending = repository().pendingOperations().getFirst();
    UUID incident = new UUID(0, 8);

    Instant expiresAt = operation(id).expiresAt();

    repository().handToPatroni(pending, incident, lease.token());

    assertThat(operation(id).expiresAt())
        .as("the release before would offer it for longer")
        .isEqualTo(expiresAt);
    assertThat(repository().pendingOperations()).isEmpty();
    assertThat(operation(id).state()).isEqualTo(State.RUNNING);
    assertThat(operation(id).incident()).isEqualTo(incident);
    assertThatThrownBy(() -> repository().handToPatroni(pending, incident, lease.token()))
        .isInstanceOf(FailoverLogException.class);
    assertThatThrownBy(
            () -> operationService().submit(switchoverRequest("heir", "again"), ADMIN, null))
        .isInstanceOf(InventoryConflictException.class);

    control.execute("update operation set expires_at = clock_timestamp()");
    assertThat(operation(id).state()).isEqualTo(State.RUNNING);
    assertThatThrownBy(
            () -> operationService().submit(switchoverRequest("heir", "again"), ADMIN, null))
        .isInstanceOf(InventoryConflictException.class);

    control.execute("update operation set handed_over_at = handed_over_at - interval '3 minutes'");
    assertThat(operation(id).state()).isEqualTo(State.ABANDONED);
    assertThat(operation(id).outcome()).contains("check which node is the primary");

    repository().recordResult(pending, decision(DecisionOutcome.SWITCH_OVER), lease.token());
    assertThat(operation(id).state()).isEqualTo(State.COMPLETED);
    assertThat(operation(id).outcome()).isEqualTo("because");
  }

  /** The leader resumes it at the last recorded step, never at an earlier one. */
  @Test
  void startedClusterSwitchoverDoesNotExpire() throws SQLException, FailoverLogException {
    UUID id = operationService().submit(switchoverRequest(null, "maintenance"), ADMIN, null);
    ClusterId westClusterId = new ClusterId(new UUID(0, 77));
    control.execute(
        "insert into cluster (id, name, policy, term) values ('%s', 'west', '{}', 1)"
            .formatted(westClusterId.value()));
    control.execute(
        "update operation set handed_over_at = clock_timestamp(), successor = '%s'"
            .formatted(westClusterId.value()));
    PendingOperation pending = repository().pendingOperations().getFirst();
    assertThat(pending.across()).isEqualTo(new ClusterSwitchover(westClusterId, null));
    assertThat(operation(id).state()).isEqualTo(State.WAITING);
    assertThat(operation(id).target()).isEqualTo("west");

    PatroniStandbyConfig before = new PatroniStandbyConfig("vip", "5432", null);
    Begun aimedStep =
        new Begun(ClusterSwitchover.Step.AIMED, new UUID(0, 8), oldPrimary.id(), before);
    repository().intend(pending, aimedStep, lease.token());
    control.execute("update cluster set paused = true");
    PendingOperation runningOperation = repository().pendingOperations().getFirst();
    assertThat(runningOperation.across())
        .isEqualTo(new ClusterSwitchover(westClusterId, aimedStep));
    assertThat(operation(id).state()).isEqualTo(State.RUNNING);
    assertThat(operation(id).incident()).isEqualTo(aimedStep.incident());

    Begun promotedStep =
        new Begun(ClusterSwitchover.Step.PROMOTED, aimedStep.incident(), oldPrimary.id(), before);
    repository().intend(runningOperation, promotedStep, lease.token());
    assertThatThrownBy(() -> repository().intend(runningOperation, aimedStep, lease.token()))
        .isInstanceOf(FailoverLogException.class);
    assertThatThrownBy(
            () -> operationService().submit(switchoverRequest("heir", "again"), ADMIN, null))
        .isInstanceOf(InventoryConflictException.class);

    assertThatThrownBy(() -> control.execute("delete from cluster where name = 'west'"))
        .hasMessageContaining("west takes part in a switchover");
    assertThatThrownBy(() ->
            control.execute("delete from node where id = '%s'".formatted(oldPrimary.id().value())))
        .hasMessageContaining("takes part in a switchover");

    control.execute("update operation set expires_at = clock_timestamp()");
    PendingOperation overdueOperation = repository().pendingOperations().getFirst();
    assertThat(overdueOperation.across())
        .isEqualTo(new ClusterSwitchover(westClusterId, promotedStep, true));
    assertThat(operation(id).state()).isEqualTo(State.RUNNING);
    repository().recordResult(overdueOperation, decision(DecisionOutcome.NOTHING), lease.token());
    assertThat(repository().pendingOperations()).isEmpty();
    assertThat(operation(id).state()).isEqualTo(State.ABANDONED);
    control.execute("delete from cluster where name = 'west'");
    assertThat(operation(id).target()).isNull();
  }

  @Test
  void doesNotHandOperationToPatroniWhenExpiredOrPaused()
      throws SQLException, FailoverLogException {
    operationService().submit(switchoverRequest("heir", "maintenance"), ADMIN, null);
    PendingOperation pending = repository().pendingOperations().getFirst();

    control.execute("update cluster set paused = true");
    assertThatThrownBy(() -> repository().handToPatroni(pending, CLUSTER, lease.token()))
        .isInstanceOf(FailoverLogException.class);

    control.execute("update cluster set paused = false");
    control.execute("update operation set expires_at = clock_timestamp()");
    assertThatThrownBy(() -> repository().handToPatroni(pending, CLUSTER, lease.token()))
        .isInstanceOf(FailoverLogException.class);
  }

  @Test
  void expiredOperationCannotStart() throws SQLException, FailoverLogException {
    UUID id = operationService().submit(switchoverRequest("heir", "maintenance"), ADMIN, null);

    control.execute("update operation set expires_at = clock_timestamp()");

    assertThat(operation(id).state()).isEqualTo(State.EXPIRED);
    assertThat(repository().pendingOperations()).isEmpty();
    assertThatThrownBy(() -> claim(id)).isInstanceOf(FailoverLogException.class);
  }

  /** It would leave the node that has just taken over. */
  @Test
  void refusesAnUntargetedSwitchoverAfterAFailover() throws FailoverLogException {
    FailoverClaim failover = claim(new UUID(0, 9));
    UUID untargetedId =
        operationService().submit(switchoverRequest(null, "maintenance"), ADMIN, null);
    repository().publish(failover, candidate, true);
    repository().completed(failover);

    assertThat(repository().pendingOperations()).isEmpty();

    assertThat(operation(untargetedId).state()).isEqualTo(State.REFUSED);
    assertThat(operation(untargetedId).outcome())
        .startsWith("a failover completed after this request");
    UUID resubmittedId =
        operationService().submit(switchoverRequest(null, "maintenance"), ADMIN, null);
    assertThat(repository().pendingOperations())
        .extracting(PendingOperation::id)
        .containsExactly(resubmittedId);
  }

  @Test
  void untargetedSwitchoverProceedsAfterAnAbandonedFailover() throws FailoverLogException {
    FailoverClaim failover = claim(new UUID(0, 9));
    UUID untargetedId =
        operationService().submit(switchoverRequest(null, "maintenance"), ADMIN, null);
    assertThat(repository().pendingOperations()).isEmpty();

    repository().abandoned(failover, "the primary is back");

    assertThat(repository().pendingOperations())
        .extracting(PendingOperation::id)
        .containsExactly(untargetedId);
  }

  @Test
  void targetedSwitchoverSurvivesAFailover() throws FailoverLogException {
    FailoverClaim failover = claim(new UUID(0, 9));
    UUID targetedId =
        operationService().submit(switchoverRequest("heir", "maintenance"), ADMIN, null);
    complete(failover);

    assertThat(repository().pendingOperations())
        .extracting(PendingOperation::id)
        .containsExactly(targetedId);
  }

  @Test
  void clientIdempotencyKeyDoesNotBypassTheRollingRestartLock() throws SQLException {
    String key = insertRollingRestart() + "/2026-01-01T00:00:00Z";

    assertThatThrownBy(
            () -> operationService().submit(switchoverRequest("heir", "maintenance"), ADMIN, key))
        .isInstanceOf(InventoryConflictException.class)
        .hasMessageContaining("rolling restart of orders is running");
  }

  @Test
  void acceptsRollingRestartSwitchoverOnceAndNotAfterCancellation() throws SQLException {
    UUID job = insertRollingRestart();
    UUID first = submitFor(job, 1).id();
    assertThat(first).isNotNull();
    control.execute(
        "update operation set ended_at = clock_timestamp(), ended_as = 'REFUSED'",
        "update maintenance_job set state = 'CANCELING'");

    assertThat(submitFor(job, 1).id()).isEqualTo(first);
    assertThat(submitFor(job, 2).rejection()).contains("paused or canceled");
    assertThat(operationService().page(null, 10)).extracting(Operation::id).containsExactly(first);
  }

  private Submission submitFor(UUID job, int attempt) {
    return operationService()
        .submitFor(
            new OperationParent(OperationParent.Type.JOB, job, attempt),
            switchoverRequest("heir", "maintenance"),
            ADMIN,
            Set.of());
  }

  @Test
  void sameIdempotencyKeyReturnsTheSameOperation() {
    UUID first =
        operationService().submit(switchoverRequest("heir", "maintenance"), ADMIN, "key-1");
    UUID resubmittedId =
        operationService().submit(switchoverRequest("heir", "maintenance"), ADMIN, "key-1");

    assertThat(resubmittedId).isEqualTo(first);
    assertThat(events).extracting(DomainEvent::type).containsExactly("operation.ordered");
    assertThatThrownBy(
            () -> operationService().submit(switchoverRequest(null, "maintenance"), ADMIN, "key-1"))
        .isInstanceOf(InventoryConflictException.class)
        .hasMessageContaining("used for another request");
  }

  @Test
  void allowsOnePendingOperationPerCluster() {
    UUID first = operationService().submit(switchoverRequest("heir", "maintenance"), ADMIN, null);

    assertThatThrownBy(
            () -> operationService().submit(switchoverRequest("heir", "again"), ADMIN, null))
        .isInstanceOf(InventoryConflictException.class)
        .hasMessageContaining(first.toString());
  }

  @Test
  void reportsAllValidationErrorsAtOnce() {
    Request invalidRequest =
        new Request("orders", Kind.SWITCHOVER, "nobody", List.of("cool-down"), " ");

    assertThatThrownBy(() -> operationService().submit(invalidRequest, ADMIN, null))
        .isInstanceOfSatisfying(
            InvalidInputException.class,
            invalid ->
                assertThat(invalid.violations())
                    .extracting(InvalidInputException.Violation::field)
                    .containsExactly("reason", "target", "override[0]"));
    assertThatThrownBy(
            () -> operationService().submit(switchoverRequest("old", "why"), ADMIN, null))
        .hasMessageContaining("is already the primary");
    assertThatThrownBy(() ->
            operationService()
                .submit(
                    new Request("nowhere", Kind.SWITCHOVER, null, List.of(), "why"), ADMIN, null))
        .isInstanceOf(NotInInventoryException.class);
    assertThat(operationService().page(null, 10)).isEmpty();
  }

  @Test
  void listsOperationsNewestFirst() throws FailoverLogException {
    UUID first = operationService().submit(switchoverRequest("heir", "one"), ADMIN, null);
    repository()
        .recordResult(
            repository().pendingOperations().getFirst(),
            decision(DecisionOutcome.REFUSE),
            lease.token());
    UUID second = operationService().submit(switchoverRequest("heir", "two"), ADMIN, null);

    assertThat(operationService().page(null, 10))
        .extracting(Operation::id)
        .containsExactly(second, first);
    assertThat(operationService().page(second, 10))
        .extracting(Operation::id)
        .containsExactly(first);
  }
}
