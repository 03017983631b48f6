package org.failoverdashboard.failover.internal.operations;

import jakarta.inject.Inject;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import org.failoverdashboard.common.SingletonBean;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.failover.internal.operations.OperationStore.Risk;
import org.failoverdashboard.failover.internal.repository.AuditedDatabase;
import org.failoverdashboard.regions.api.errors.InventoryConflictException;
import org.failoverdashboard.regions.api.inventory.ClusterId;

/** Stores approvals and denials of operations in the control database. */
@SingletonBean
public record ApprovalStore(AuditedDatabase database) {
  static final String PENDING_CONDITION =
      """
      operation.approval_until is not null and operation.answer is null
        and operation.ended_at is null and operation.expires_at > clock_timestamp()\
      """;

  private static final String RESPONSIBLE_SQL =
      "select cluster_id, responsible from operation where id = ? and approval_until is not null";

  /** Succeeds once, and only before the request expires. */
  private static final String APPROVE_SQL =
      """
      update operation
      set answer = 'APPROVED', answered_at = clock_timestamp(), answered_by = ?, answer_reason = ?,
          bytes_at_risk = ?, loss = ?, expires_at = clock_timestamp() + ? * interval '1 ms'
      where id = ? and\s
      """
          + PENDING_CONDITION;

  private static final String DENY_SQL =
      """
      update operation
      set answer = 'DENIED', answered_at = clock_timestamp(), answered_by = ?, answer_reason = ?,
          ended_at = clock_timestamp(), ended_as = 'DENIED', outcome = ?
      where id = ? and\s
      """
          + PENDING_CONDITION;

  /** Returns each expired request to one caller only. */
  private static final String EXPIRE_SQL =
      """
      update operation
      set ended_at = clock_timestamp(), ended_as = 'EXPIRED', outcome = 'the request was not approved in time'
      from cluster
      where cluster.id = operation.cluster_id and approval_until <= clock_timestamp()
        and answer is null and ended_at is null
      returning operation.id, cluster.name
      """;

  @Inject
  public ApprovalStore {}

  /** The cluster and the accountable users of a request. */
  record Asked(ClusterId cluster, Set<String> responsible) {}

  /** A request that expired without a decision. */
  record Expired(UUID id, String cluster) {}

  /** Empty if the operation is unknown or needs no approval. */
  Optional<Asked> findRequest(UUID id) {
    return database
        .list(
            RESPONSIBLE_SQL,
            row ->
                new Asked(
                    new ClusterId(row.getObject(1, UUID.class)),
                    Set.of((String[]) row.getArray(2).getArray())),
            id)
        .stream()
        .findFirst();
  }

  /**
   * @throws InventoryConflictException if it is no longer pending, or another operation is running
   */
  void approve(
      UUID id, ClusterId cluster, String approver, String reason, Risk risk, DomainEvent event) {
    database.commit(
        connection -> {
          Admission.lock(connection, cluster);
          Admission.rejectIfFound(
              connection,
              "Operation %s is pending or running. Wait for it to finish.",
              Admission.BUSY_SQL,
              cluster.value());
          long expiryMillis = OperationStore.EXPIRY.toMillis();
          requireChanged(
              Sql.update(
                      connection,
                      APPROVE_SQL,
                      approver,
                      reason,
                      risk.bytes(),
                      risk.sentence(),
                      expiryMillis,
                      id)
                  == 1);
          return id;
        },
        _ -> List.of(event));
  }

  /**
   * @throws InventoryConflictException if it is no longer pending
   */
  void deny(UUID id, String userName, String reason, DomainEvent event) {
    requireChanged(
        database.change(
            event, DENY_SQL, userName, reason, "denied by " + userName + ": " + reason, id));
  }

  /** Expires overdue requests, each with one event. */
  void expire(Function<Expired, DomainEvent> eventFactory) {
    database.commit(
        connection ->
            Sql.list(
                connection,
                EXPIRE_SQL,
                row -> new Expired(row.getObject(1, UUID.class), row.getString(2))),
        expired -> expired.stream().map(eventFactory).toList());
  }

  private static void requireChanged(boolean changed) {
    if (!changed) {
      throw new InventoryConflictException(
          "", "The operation no longer awaits approval: it was approved, denied or has expired.");
    }
  }
}
