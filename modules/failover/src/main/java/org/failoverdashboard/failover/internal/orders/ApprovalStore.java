package org.failoverdashboard.failover.internal.orders;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import javax.sql.DataSource;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.common.events.EventStore;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.failover.internal.orders.OperationStore.Risk;
import org.failoverdashboard.failover.internal.repository.ControlSql;
import org.failoverdashboard.regions.api.errors.InventoryConflictException;
import org.failoverdashboard.regions.api.inventory.ClusterId;

/** Stores approvals and denials of operations in the control database. */
public final class ApprovalStore {
  static final String UNANSWERED =
      """
      operation.approval_until is not null and operation.answer is null
        and operation.ended_at is null and operation.expires_at > clock_timestamp()\
      """;

  private static final String RESPONSIBLE =
      "select cluster_id, responsible from operation where id = ? and approval_until is not null";

  /** Succeeds once, and only before the request expires. */
  private static final String APPROVE =
      """
      update operation
      set answer = 'APPROVED', answered_at = clock_timestamp(), answered_by = ?, answer_reason = ?,
          bytes_at_risk = ?, loss = ?, expires_at = clock_timestamp() + ? * interval '1 ms'
      where id = ? and\s
      """
          + UNANSWERED;

  private static final String DENY =
      """
      update operation
      set answer = 'DENIED', answered_at = clock_timestamp(), answered_by = ?, answer_reason = ?,
          ended_at = clock_timestamp(), ended_as = 'DENIED', outcome = ?
      where id = ? and\s
      """
          + UNANSWERED;

  /** Returns each expired request to one caller only. */
  private static final String EXPIRE =
      """
      update operation
      set ended_at = clock_timestamp(), ended_as = 'EXPIRED', outcome = 'the request was not approved in time'
      from cluster
      where cluster.id = operation.cluster_id and approval_until <= clock_timestamp()
        and answer is null and ended_at is null
      returning operation.id, cluster.name
      """;

  private final DataSource database;
  private final EventStore events;

  /** Every change is stored atomically with its event. */
  public ApprovalStore(DataSource database, EventStore events) {
    this.database = database;
    this.events = events;
  }

  /** The cluster and the accountable users of a request. */
  record Asked(ClusterId cluster, Set<String> responsible) {}

  /** A request that expired without a decision. */
  record Expired(UUID id, String cluster) {}

  /** Empty if the operation is unknown or needs no approval. */
  Optional<Asked> asked(UUID id) throws SQLException {
    try (Connection connection = database.getConnection()) {
      return Optional.ofNullable(
          Sql.first(
              connection,
              RESPONSIBLE,
              row ->
                  new Asked(
                      new ClusterId(row.getObject(1, UUID.class)),
                      Set.of((String[]) row.getArray(2).getArray())),
              id));
    }
  }

  /**
   * @throws InventoryConflictException if it is no longer pending, or another operation is running
   */
  void approve(UUID id, ClusterId cluster, String by, String reason, Risk risk, DomainEvent told)
      throws SQLException {
    ControlSql.transaction(
        database,
        connection -> {
          requireFree(connection, cluster);
          long expiry = OperationStore.EXPIRY.toMillis();
          requireOne(
              Sql.update(
                  connection, APPROVE, by, reason, risk.bytes(), risk.sentence(), expiry, id));
          events.append(connection, List.of(told));
          return id;
        });
  }

  private static void requireFree(Connection connection, ClusterId cluster) throws SQLException {
    Sql.call(connection, OperationStore.LOCK, cluster.value());
    UUID busy =
        Sql.first(
            connection, OperationStore.BUSY, row -> row.getObject(1, UUID.class), cluster.value());
    if (busy != null) {
      throw new InventoryConflictException(
          "", "Operation " + busy + " is pending or running. Wait for it to finish.");
    }
  }

  /**
   * @throws InventoryConflictException if it is no longer pending
   */
  void deny(UUID id, String by, String reason, DomainEvent told) throws SQLException {
    ControlSql.transaction(
        database,
        connection -> {
          String outcome = "denied by " + by + ": " + reason;
          requireOne(Sql.update(connection, DENY, by, reason, outcome, id));
          events.append(connection, List.of(told));
          return id;
        });
  }

  /** Expires overdue requests, and returns each event to one caller only. */
  List<DomainEvent> expire(Function<Expired, DomainEvent> telling) throws SQLException {
    return ControlSql.transaction(
        database,
        connection -> {
          List<Expired> expired =
              Sql.list(
                  connection,
                  EXPIRE,
                  row -> new Expired(row.getObject(1, UUID.class), row.getString(2)));
          List<DomainEvent> told = expired.stream().map(telling).toList();
          if (!told.isEmpty()) {
            events.append(connection, told);
          }
          return told;
        });
  }

  private static void requireOne(int rows) {
    if (rows != 1) {
      throw new InventoryConflictException(
          "", "The operation no longer awaits approval: it was approved, denied or has expired.");
    }
  }
}
