package org.failoverdashboard.failover.internal.orders;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import javax.sql.DataSource;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.common.events.EventStore;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.failover.api.ScheduledSwitchover;
import org.failoverdashboard.failover.api.ScheduledSwitchover.State;
import org.failoverdashboard.failover.domain.ScheduleDecision.Window;
import org.failoverdashboard.failover.internal.repository.ControlSql;
import org.failoverdashboard.failover.internal.repository.ControlSql.IdempotentRequest;
import org.failoverdashboard.regions.api.errors.InventoryConflictException;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.jspecify.annotations.Nullable;

/** Stores scheduled switchovers in the control database, whose clock decides when they are due. */
public final class ScheduledSwitchoverStore {
  static final String ONE = "where appointment.id = ?";
  static final String OPEN = "where appointment.ended_at is null order by begins_at";

  /** Limits pending and ended rows separately, so that both are listed. */
  static final String ALL =
      """
      where appointment.id in (
        (select id from appointment where ended_at is null order by begins_at limit 200)
        union all
        (select id from appointment where ended_at is not null order by ended_at desc limit 100))
      order by appointment.ended_at is not null,
        case when appointment.ended_at is null then begins_at end, appointment.id desc
      """;

  /** Finds recently submitted switchovers that were abandoned. */
  static final String UNDONE =
      """
        left join failover on failover.id = operation.id
      where appointment.ended_as = 'KEPT'
        and appointment.ended_at > clock_timestamp() - interval '2 days'
        and coalesce(failover.ended_at, operation.ended_at) > clock_timestamp() - interval '1 h'
        and (failover.state = 'ABANDONED'
             or operation.handed_over_at is not null and operation.ended_as <> 'COMPLETED')
      """;

  private static final String TABLE = "appointment";

  /** The latest submission that still expires within the window. */
  private static final String LAST =
      "ends_at - interval '" + OperationStore.EXPIRY.toSeconds() + " s'";

  private static final String SELECT =
      """
      select appointment.*, cluster.name as cluster, node.name as target_name,
             operation.id as operation,
             case when begins_at > clock_timestamp() then 'AHEAD'
                  when %s > clock_timestamp() then 'OPEN' else 'OVER' end as its_window
      from appointment
        join cluster on cluster.id = appointment.cluster_id
        left join node on node.id = appointment.target
        left join operation on operation.ordered_by = appointment.ordered_by
          and operation.idempotency_key = 'appointment ' || appointment.id
      """
          .formatted(LAST);

  private static final String INSERT =
      """
      insert into appointment (id, cluster_id, target, reason, ordered_kind, ordered_by, responsible,
                               begins_at, ends_at, idempotency_key, request_digest)
      values (?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?)
      """;

  /** Applies only to a switchover that has not been canceled. */
  private static final String KEEP_AGAIN =
      """
      update appointment set ended_at = clock_timestamp(), ended_as = 'KEPT'
      where id = ? and ended_at is null
      """;

  private static final String KEEP =
      """
      update appointment set ended_at = clock_timestamp(), ended_as = 'KEPT'
      where id = ? and ended_at is null and begins_at <= clock_timestamp()
        and clock_timestamp() <\
      """
          + " "
          + LAST;

  /**
   * Reopens a switchover whose operation was refused or expired, unless the cluster has a later
   * one, and frees its idempotency key. An operation that has just expired may still have been
   * claimed.
   */
  private static final String REOPEN =
      """
      with refused as (
        update operation set idempotency_key = operation.idempotency_key || ' refused ' || operation.id
        from appointment
        where appointment.ended_as = 'KEPT'
          and appointment.ends_at > clock_timestamp() - interval '1 h'
          and operation.ordered_by = appointment.ordered_by
          and operation.idempotency_key = 'appointment ' || appointment.id
          and operation.handed_over_at is null
          and (operation.ended_as = 'REFUSED'
               or operation.ended_at is null
                 and operation.expires_at < clock_timestamp() - interval '10 s'
                 and not exists (select from failover where failover.id = operation.id))
          and not exists (select from appointment other
                          where other.cluster_id = appointment.cluster_id
                            and (other.ended_at is null or other.id > appointment.id))
        returning appointment.id, coalesce(operation.outcome, 'no leader instance started it') as why)
      update appointment set ended_at = null, ended_as = null
      from refused where appointment.id = refused.id
      returning appointment.id, refused.why
      """;

  private static final String CALL_OFF =
      """
      update appointment
      set ended_at = clock_timestamp(), ended_as = 'CALLED_OFF', outcome = ?
      where id = ? and ended_as is not distinct from ?
      """;

  private final DataSource database;
  private final EventStore events;

  public ScheduledSwitchoverStore(DataSource database, EventStore events) {
    this.database = database;
    this.events = events;
  }

  /**
   * One to be recorded.
   *
   * @param digest tells whether a key was used for another request
   */
  record Entry(
      UUID id,
      Cluster cluster,
      @Nullable NodeId target,
      String reason,
      Actor by,
      Set<String> responsible,
      Instant beginsAt,
      Instant endsAt,
      @Nullable String key,
      String digest) {}

  /** One with what is needed to keep it. */
  record Stored(
      ScheduledSwitchover appointment,
      ClusterId cluster,
      @Nullable NodeId target,
      Set<String> responsible,
      Window window) {
    /** Returns the operation's idempotency key. */
    String key() {
      return "appointment " + appointment.id();
    }
  }

  /**
   * What was recorded under that key; null when nothing was.
   *
   * @throws InventoryConflictException when it was another request
   */
  @Nullable UUID recorded(Actor by, @Nullable String key, String digest) throws SQLException {
    try (Connection connection = database.getConnection()) {
      return ControlSql.findByIdempotencyKey(
          connection, TABLE, new IdempotentRequest(by, key, digest));
    }
  }

  /**
   * Returns its id, or that of the same request under the same key.
   *
   * @throws InventoryConflictException when the cluster has one already
   */
  UUID record(Entry entry, DomainEvent told) throws SQLException {
    return ControlSql.transaction(
        database,
        connection -> {
          UUID cluster = entry.cluster().id().value();
          Sql.call(connection, OperationStore.LOCK, cluster);
          IdempotentRequest idempotentRequest =
              new IdempotentRequest(entry.by(), entry.key(), entry.digest());
          UUID before = ControlSql.findByIdempotencyKey(connection, TABLE, idempotentRequest);
          if (before != null) {
            return before;
          }
          requireNone(connection, entry.cluster());
          insert(connection, entry);
          events.append(connection, List.of(told));
          return entry.id();
        });
  }

  private static void requireNone(Connection connection, Cluster cluster) throws SQLException {
    UUID there =
        Sql.first(
            connection,
            "select id from appointment where cluster_id = ? and ended_at is null",
            row -> row.getObject(1, UUID.class),
            cluster.id().value());
    if (there != null) {
      throw new InventoryConflictException(
          "", "A switchover of " + cluster.name() + " is already scheduled. Cancel it first.");
    }
  }

  private static void insert(Connection connection, Entry entry) throws SQLException {
    Sql.update(
        connection,
        INSERT,
        entry.id(),
        entry.cluster().id().value(),
        entry.target() == null ? null : entry.target().value(),
        entry.reason(),
        entry.by().kind(),
        entry.by().name(),
        connection.createArrayOf("text", entry.responsible().toArray()),
        entry.beginsAt(),
        entry.endsAt(),
        entry.key(),
        entry.digest());
  }

  /**
   * Marks the switchover as submitted, in the transaction that stores its operation.
   *
   * @throws InventoryConflictException if it was canceled or its window has ended
   */
  static void markSubmitted(Connection connection, UUID id) throws SQLException {
    if (Sql.update(connection, KEEP, id) == 0) {
      throw new InventoryConflictException(
          "", "The switchover was canceled, or its window has ended.");
    }
  }

  /** Marks it as submitted again after the control database lost that change. */
  void restoreSubmitted(UUID id) throws SQLException {
    Sql.update(database, KEEP_AGAIN, id);
  }

  /** Reopens switchovers whose operation changed nothing, and returns the reasons. */
  Map<UUID, String> reopen() throws SQLException {
    Map<UUID, String> reopened = new HashMap<>();
    Sql.each(database, REOPEN, row -> reopened.put(row.getObject(1, UUID.class), row.getString(2)));
    return reopened;
  }

  /** Cancels a pending switchover, and returns whether it was pending. */
  boolean cancel(UUID id, String why, DomainEvent told) throws SQLException {
    return cancel(id, null, why, told);
  }

  /** Cancels a submitted switchover that was abandoned; see {@link #UNDONE}. */
  boolean undone(UUID id, String why, DomainEvent told) throws SQLException {
    return cancel(id, State.KEPT, why, told);
  }

  private boolean cancel(UUID id, @Nullable State ended, String why, DomainEvent told)
      throws SQLException {
    return ControlSql.transaction(
        database,
        connection -> {
          boolean calledOff =
              Sql.update(connection, CALL_OFF, why, id, ended == null ? null : ended.name()) == 1;
          if (calledOff) {
            events.append(connection, List.of(told));
          }
          return calledOff;
        });
  }

  /**
   * @param which {@link #ALL}, {@link #ONE}, {@link #OPEN} or {@link #UNDONE}
   */
  List<Stored> read(String which, Object... parameters) throws SQLException {
    return Sql.list(database, SELECT + which, ScheduledSwitchoverStore::stored, parameters);
  }

  private static Stored stored(ResultSet row) throws SQLException {
    UUID target = row.getObject("target", UUID.class);
    String ended = row.getString("ended_as");
    ScheduledSwitchover scheduledSwitchover =
        new ScheduledSwitchover(
            row.getObject("id", UUID.class),
            row.getString("cluster"),
            ended == null ? State.TO_COME : State.valueOf(ended),
            row.getString("target_name"),
            row.getString("reason"),
            new Actor(row.getString("ordered_kind"), row.getString("ordered_by")),
            Sql.instant(row, "ordered_at"),
            Sql.instant(row, "begins_at"),
            Sql.instant(row, "ends_at"),
            Sql.instantOrNull(row, "ended_at"),
            row.getString("outcome"),
            row.getObject("operation", UUID.class),
            null);
    return new Stored(
        scheduledSwitchover,
        new ClusterId(row.getObject("cluster_id", UUID.class)),
        target == null ? null : new NodeId(target),
        Set.of((String[]) row.getArray("responsible").getArray()),
        Window.valueOf(row.getString("its_window")));
  }
}
