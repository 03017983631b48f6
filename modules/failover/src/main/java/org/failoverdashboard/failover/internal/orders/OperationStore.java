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
import org.failoverdashboard.core.api.Decision;
import org.failoverdashboard.core.api.Loss;
import org.failoverdashboard.failover.api.Operation;
import org.failoverdashboard.failover.internal.ledger.ControlSql;
import org.failoverdashboard.failover.internal.ledger.ControlSql.Sent;
import org.failoverdashboard.failover.internal.ledger.OrderRows;
import org.failoverdashboard.regions.api.errors.InventoryConflictException;
import org.failoverdashboard.regions.api.events.Actor;
import org.failoverdashboard.regions.api.events.DomainEvent;
import org.failoverdashboard.regions.api.events.EventStore;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.failoverdashboard.regions.api.postgres.Sql;
import org.jspecify.annotations.Nullable;

/** Records orders in the control database. */
public final class OperationStore {
  /** After this nobody begins with it: whoever ordered it no longer waits for it. */
  static final Duration EXPIRY = Duration.ofSeconds(60);

  private static final String TABLE = "operation";

  /**
   * Orders of one cluster come one after the other. Whoever holds this may wait for the event store
   * afterwards, so that it must not hold up who claims a term: an update that leaves keys alone
   * goes beside {@code for key share}, and only {@code for update}, by which an observer of the
   * release before takes orders, waits for it (PostgreSQL manual, 13.3.2).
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
          .formatted(OrderRows.UNTIL);

  /** A failover that runs gives way to an order that names the primary, where its own is gone. */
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
   * @param successor the cluster that is to take over; null within the cluster
   * @param digest of the request; tells whether a key was used for another one
   * @param responsible the names of all who stand behind it
   * @param risk null when it needs no approval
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
      Loss loss = decision.loss();
      return loss == null
          ? new Risk(null, "what would be lost is unknown")
          : new Risk(loss.bytes(), loss.sentence());
    }
  }

  /** What is changed together with an order that is recorded. */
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
   * Returns its id, or that of the same order under the same key.
   *
   * @param told what is told of it; recorded together with it, or neither is
   * @throws InventoryConflictException when the key was used for another request, or another order
   *     of the cluster waits or runs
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
      return ControlSql.recorded(connection, TABLE, new Sent(by, key, digest));
    }
  }

  private static UUID record(Connection connection, Entry entry) throws SQLException {
    UUID cluster = entry.cluster().id().value();
    Sql.call(connection, LOCK, cluster);
    Sent sent = new Sent(entry.by(), entry.key(), entry.digest());
    UUID before = ControlSql.recorded(connection, TABLE, sent);
    if (before != null) {
      return before;
    }
    String waits = entry.kind() == Operation.Kind.ADOPT ? BUSY_FOR_ADOPTION : BUSY;
    UUID busy = Sql.first(connection, waits, row -> row.getObject(1, UUID.class), cluster);
    if (busy != null) {
      throw new InventoryConflictException(
          "",
          "Operation %s of %s waits or runs; wait for its end."
              .formatted(busy, entry.cluster().name()));
    }
    if (entry.risk() != null) {
      requireNoneWaits(connection, entry.cluster());
    }
    insert(connection, entry);
    return entry.id();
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
          "Operation %s of %s waits for a second person; have it approved, or denied, first."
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
