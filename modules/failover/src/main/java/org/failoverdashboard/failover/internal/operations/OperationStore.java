package org.failoverdashboard.failover.internal.operations;

import jakarta.inject.Inject;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.failoverdashboard.common.SingletonBean;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.core.api.DataLoss;
import org.failoverdashboard.core.api.Decision;
import org.failoverdashboard.failover.api.OperationService;
import org.failoverdashboard.failover.internal.repository.AuditedDatabase;
import org.failoverdashboard.failover.internal.repository.IdempotentRequest;
import org.failoverdashboard.regions.api.errors.InventoryConflictException;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.jspecify.annotations.Nullable;

/** Stores requested operations in the control database. */
@SingletonBean
public record OperationStore(AuditedDatabase database) {
  /** An operation that has not started by then is never started. */
  static final Duration EXPIRY = Duration.ofSeconds(60);

  private static final String INSERT_SQL =
      """
      insert into operation (id, cluster_id, kind, target, lifts, reason, ordered_kind, ordered_by,
                             idempotency_key, request_digest, responsible, expires_at,
                             approval_until, bytes_at_risk, loss, successor, handed_over_at,
                             parent_type, parent_id, attempt, needs_link)
      select ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, deadline,
             case when ? then deadline end, ?::bigint, ?, ?, case when ? then now end,
             ?, ?, ?::bigint, false
      from clock_timestamp() as now, lateral (select now + ? * interval '1 ms') expiry(deadline)
      """;

  /**
   * An operation to store.
   *
   * @param responsible the accountable users
   * @param parent null for a client's request
   * @param risk null if no approval is required
   */
  record Entry(
      UUID id,
      Cluster cluster,
      OperationService.Request request,
      OperationValidator.Checked checked,
      IdempotentRequest sender,
      Set<String> responsible,
      @Nullable OperationParent parent,
      @Nullable Risk risk) {}

  /**
   * What can be lost.
   *
   * @param bytes null when it is unknown
   */
  record Risk(@Nullable Long bytes, String sentence) {
    static Risk fromDecision(Decision decision) {
      DataLoss loss = decision.loss();
      return loss == null
          ? new Risk(null, "the possible data loss is unknown")
          : new Risk(loss.bytes(), loss.describe());
    }
  }

  @Inject
  public OperationStore {}

  /**
   * Stores an operation and its events atomically. Returns the existing id for a repeated request.
   *
   * @throws InventoryConflictException if the key was used for another request, or {@link
   *     Admission} rejects it
   */
  UUID record(Entry entry, List<DomainEvent> events) {
    return database.insertOnce(
        entry.id(),
        events,
        connection -> {
          Admission.lock(connection, entry.cluster().id());
          Optional<UUID> existingId =
              findDuplicate(connection, entry.request(), entry.sender(), entry.parent());
          if (existingId.isPresent()) {
            return existingId.get();
          }
          Admission.check(connection, entry);
          insertOperation(connection, entry);
          return entry.id();
        });
  }

  Optional<UUID> findDuplicate(
      OperationService.Request request,
      IdempotentRequest idempotency,
      @Nullable OperationParent parent) {
    return parent == null && idempotency.key() == null
        ? Optional.empty()
        : database.call(connection -> findDuplicate(connection, request, idempotency, parent));
  }

  private static Optional<UUID> findDuplicate(
      Connection connection,
      OperationService.Request request,
      IdempotentRequest idempotency,
      @Nullable OperationParent parent)
      throws SQLException {
    return parent == null
        ? idempotency.findIn(connection, "operation")
        : Optional.ofNullable(
            Sql.first(
                connection,
                """
                select operation.id from operation join cluster on cluster.id = cluster_id
                where parent_id = ? and cluster.name = ? and attempt = ?
                """,
                row -> row.getObject(1, UUID.class),
                parent.id(),
                request.cluster(),
                parent.attempt()));
  }

  private static void insertOperation(Connection connection, Entry entry) throws SQLException {
    Risk risk = entry.risk();
    Cluster successorCluster = entry.checked().successor();
    OperationParent parent = entry.parent();
    Sql.update(
        connection,
        INSERT_SQL,
        entry.id(),
        entry.cluster().id().value(),
        entry.request().kind().name(),
        entry.checked().target().map(node -> node.id().value()).orElse(null),
        entry.request().overrides().toArray(String[]::new),
        entry.checked().reason(),
        entry.sender().by().kind(),
        entry.sender().by().name(),
        entry.sender().key(),
        entry.sender().digest(),
        entry.responsible().toArray(String[]::new),
        risk != null,
        risk == null ? null : risk.bytes(),
        risk == null ? null : risk.sentence(),
        successorCluster == null ? null : successorCluster.id().value(),
        successorCluster != null,
        parent == null ? null : parent.type().name(),
        parent == null ? null : parent.id(),
        parent == null ? null : parent.attempt(),
        (risk == null ? EXPIRY : entry.cluster().policy().approval()).toMillis());
  }
}
