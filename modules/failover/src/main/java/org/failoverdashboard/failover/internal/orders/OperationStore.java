package org.failoverdashboard.failover.internal.orders;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Types;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import javax.sql.DataSource;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.common.events.EventStore;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.core.api.DataLoss;
import org.failoverdashboard.core.api.Decision;
import org.failoverdashboard.failover.api.Operation;
import org.failoverdashboard.failover.internal.repository.ControlSql;
import org.failoverdashboard.failover.internal.repository.ControlSql.IdempotentRequest;
import org.failoverdashboard.failover.internal.repository.PendingOperationStore;
import org.failoverdashboard.regions.api.errors.InventoryConflictException;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.jspecify.annotations.Nullable;

/** Stores requested operations in the control database. */
public final class OperationStore {
  /** An operation that has not started by then is never started. */
  static final Duration EXPIRY = Duration.ofSeconds(60);

  private static final String TABLE = "operation";

  /**
   * Serializes the requests of one cluster. The holder may wait for the event store, so the lock
   * must not block a claim: {@code for key share} allows non-key updates. It blocks only {@code for
   * update}, which the previous release uses for requests (PostgreSQL manual, 13.3.2).
   */
  static final String LOCK =
      """
      select pg_advisory_xact_lock(hashtextextended('orders of ' || id, 0))
      from cluster where id = ? for key share
      """;

  public static final String BUSY =
      """
      select operation.id from operation left join failover on failover.id = operation.id
      where operation.cluster_id = ? and operation.ended_at is null
        and (operation.approval_until is null or operation.answer = 'APPROVED')
        and case when failover.id is null then %s > clock_timestamp()
                 else failover.state = 'RUNNING' end
      """
          .formatted(PendingOperationStore.UNTIL);

  /** An adoption is accepted during a failover, whose chosen node may be down. */
  private static final String BUSY_FOR_ADOPTION = BUSY + " and failover.id is null";

  private static final String INSERT =
      """
      insert into operation (id, cluster_id, kind, target, lifts, reason, ordered_kind, ordered_by,
                             expires_at, idempotency_key, request_digest, responsible,
                             approval_until, bytes_at_risk, loss, successor, handed_over_at)
      select ?, ?, ?, ?, ?, ?, ?, ?, now.at + ? * interval '1 ms', ?, ?, ?,
             case when ? then now.at + ? * interval '1 ms' end, ?, ?,
             ?, case when ? then now.at end
        from clock_timestamp() as now(at)
      """;

  /**
   * An operation to store.
   *
   * @param successor the target cluster; null within one cluster
   * @param digest detects a key that is reused for another request
   * @param responsible the accountable users
   * @param risk null if no approval is required
   */
  record Entry(
      UUID id,
      Cluster cluster,
      Operation.Kind kind,
      @Nullable NodeId target,
      @Nullable ClusterId successor,
      List<String> lifts,
      String reason,
      Actor by,
      @Nullable String key,
      String digest,
      Set<String> responsible,
      @Nullable Risk risk) {
    Duration expiry() {
      return risk == null ? EXPIRY : cluster.policy().approval();
    }
  }

  /**
   * What can be lost.
   *
   * @param bytes null when it is unknown
   */
  record Risk(@Nullable Long bytes, String sentence) {
    static Risk of(Decision decision) {
      DataLoss loss = decision.loss();
      return loss == null
          ? new Risk(null, "the possible data loss is unknown")
          : new Risk(loss.bytes(), loss.describe());
    }
  }

  /** Additional work in the transaction that stores an operation. */
  @FunctionalInterface
  interface Beside {
    void in(Connection connection) throws SQLException;
  }

  private final DataSource database;
  private final EventStore events;

  public OperationStore(DataSource database, EventStore events) {
    this.database = database;
    this.events = events;
  }

  /**
   * Stores an operation and its events atomically. Returns the existing id for a repeated request.
   *
   * @throws InventoryConflictException if the key was used for another request, or another
   *     operation is pending or running
   */
  UUID record(Entry entry, List<DomainEvent> told, Beside beside) throws SQLException {
    return ControlSql.transaction(
        database,
        connection -> {
          UUID recorded = record(connection, entry);
          if (recorded.equals(entry.id())) {
            beside.in(connection);
            events.append(connection, told);
          }
          return recorded;
        });
  }

  /**
   * What was recorded under that key; null when nothing was.
   *
   * @throws InventoryConflictException when it was another request
   */
  @Nullable UUID recorded(Actor by, String key, String digest) throws SQLException {
    try (Connection connection = database.getConnection()) {
      return ControlSql.findByIdempotencyKey(
          connection, TABLE, new IdempotentRequest(by, key, digest));
    }
  }

  private static UUID record(Connection connection, Entry entry) throws SQLException {
    UUID cluster = entry.cluster().id().value();
    Sql.call(connection, LOCK, cluster);
    IdempotentRequest idempotentRequest =
        new IdempotentRequest(entry.by(), entry.key(), entry.digest());
    UUID before = ControlSql.findByIdempotencyKey(connection, TABLE, idempotentRequest);
    if (before != null) {
      return before;
    }
    String waits = entry.kind() == Operation.Kind.ADOPT ? BUSY_FOR_ADOPTION : BUSY;
    UUID busy = Sql.first(connection, waits, row -> row.getObject(1, UUID.class), cluster);
    if (busy != null) {
      throw new InventoryConflictException(
          "",
          "Operation %s of %s is pending or running. Wait for it to finish."
              .formatted(busy, entry.cluster().name()));
    }
    if (entry.kind() == Operation.Kind.SWITCHOVER || entry.kind() == Operation.Kind.DRILL) {
      requireNoRollingRestart(connection, entry);
    }
    if (entry.risk() != null) {
      requireNoneWaits(connection, entry.cluster());
    }
    insert(connection, entry);
    return entry.id();
  }

  /** The keys of a restart's own switchovers start with its id. */
  private static void requireNoRollingRestart(Connection connection, Entry entry)
      throws SQLException {
    String job =
        Sql.first(
            connection,
            "select id from maintenance_job where cluster_id = ? and ended_at is null and request ->> 'kind' = 'RESTART'",
            row -> row.getString(1),
            entry.cluster().id().value());
    if (job != null && !String.valueOf(entry.key()).startsWith(job)) {
      throw new InventoryConflictException(
          "",
          "A rolling restart of "
              + entry.cluster().name()
              + " is running. Wait for it, or cancel it.");
    }
  }

  private static void requireNoneWaits(Connection connection, Cluster cluster) throws SQLException {
    UUID waits =
        Sql.first(
            connection,
            "select id from operation where cluster_id = ? and " + ApprovalStore.UNANSWERED,
            row -> row.getObject(1, UUID.class),
            cluster.id().value());
    if (waits != null) {
      throw new InventoryConflictException(
          "",
          "Operation %s of %s awaits approval. Have it approved or denied first."
              .formatted(waits, cluster.name()));
    }
  }

  private static void insert(Connection connection, Entry entry) throws SQLException {
    try (PreparedStatement statement = connection.prepareStatement(INSERT)) {
      statement.setObject(1, entry.id());
      statement.setObject(2, entry.cluster().id().value());
      statement.setString(3, entry.kind().name());
      statement.setObject(4, entry.target() == null ? null : entry.target().value());
      statement.setArray(5, connection.createArrayOf("text", entry.lifts().toArray()));
      statement.setString(6, entry.reason());
      statement.setString(7, entry.by().kind());
      statement.setString(8, entry.by().name());
      Risk risk = entry.risk();
      statement.setLong(9, entry.expiry().toMillis());
      statement.setString(10, entry.key());
      statement.setString(11, entry.digest());
      statement.setArray(12, connection.createArrayOf("text", entry.responsible().toArray()));
      statement.setBoolean(13, risk != null);
      statement.setLong(14, entry.expiry().toMillis());
      statement.setObject(15, risk == null ? null : risk.bytes(), Types.BIGINT);
      statement.setString(16, risk == null ? null : risk.sentence());
      statement.setObject(17, entry.successor() == null ? null : entry.successor().value());
      statement.setBoolean(18, entry.successor() != null);
      statement.executeUpdate();
    }
  }
}
