package org.failoverdashboard.failover.internal.operations;

import jakarta.inject.Inject;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.failoverdashboard.common.SingletonBean;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.common.text.ReasonValidator;
import org.failoverdashboard.failover.api.ScheduledSwitchover;
import org.failoverdashboard.failover.api.ScheduledSwitchover.State;
import org.failoverdashboard.failover.api.SwitchoverScheduler;
import org.failoverdashboard.failover.domain.ScheduleDecision.Window;
import org.failoverdashboard.failover.internal.repository.AuditedDatabase;
import org.failoverdashboard.failover.internal.repository.IdempotentRequest;
import org.failoverdashboard.regions.api.errors.InventoryConflictException;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.jspecify.annotations.Nullable;

/** Stores scheduled switchovers in the control database, whose clock decides when they are due. */
@SingletonBean
public record ScheduledSwitchoverStore(AuditedDatabase database) {
  static final String BY_ID_CLAUSE = "where appointment.id = ?";
  static final String PENDING_CLAUSE = "where appointment.ended_at is null order by begins_at";

  /** Limits pending and ended rows separately, so that both are listed. */
  static final String ALL_CLAUSE =
      """
      where appointment.id in (
        (select id from appointment where ended_at is null order by begins_at limit 200)
        union all
        (select id from appointment where ended_at is not null order by ended_at desc limit 100))
      order by appointment.ended_at is not null,
        case when appointment.ended_at is null then begins_at end, appointment.id desc
      """;

  /** Finds recently submitted switchovers that started and are known to have failed. */
  static final String ROLLED_BACK_SQL =
      """
      where appointment.ended_as = 'KEPT'
        and appointment.ended_at > clock_timestamp() - interval '2 days'
        and operation.ended_at > clock_timestamp() - interval '1 h'
        and operation.started_at is not null and operation.state <> 'COMPLETED' and not operation.lost
      """;

  private static final String TABLE_NAME = "appointment";

  /** The latest submission that still expires within the window. */
  private static final String LATEST_START_SQL =
      "ends_at - interval '" + OperationStore.EXPIRY.toSeconds() + " s'";

  private static final String SELECT_SQL =
      """
      select appointment.*, cluster.name as cluster, node.name as target_name,
             case when appointment.ended_as = 'KEPT' or operation.started_at is not null
                  then operation.id end as operation,
             operation.outcome as operation_outcome,
             case when begins_at > clock_timestamp() then 'AHEAD'
                  when %s > clock_timestamp() then 'OPEN' else 'OVER' end as its_window
      from appointment
        join cluster on cluster.id = appointment.cluster_id
        left join node on node.id = appointment.target
        left join lateral (
          %s where parent_id = appointment.id and attempt = appointment.attempt) operation on true
      """
          .formatted(LATEST_START_SQL, OperationReader.SELECT_SQL);

  private static final String INSERT_SQL =
      """
      insert into appointment (id, cluster_id, target, reason, ordered_kind, ordered_by, responsible,
                               begins_at, ends_at, idempotency_key, request_digest, overrides)
      values (?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?)
      """;

  private static final String MARK_SUBMITTED_SQL =
      """
      update appointment set ended_at = clock_timestamp(), ended_as = 'KEPT', attempt = attempt + 1
      where id = ? and ended_at is null
      """;

  /** Returns no row if the switchover was canceled, or its window is not open. */
  static final String SUBMIT_SQL =
      MARK_SUBMITTED_SQL
          + "and begins_at <= clock_timestamp() and clock_timestamp() < "
          + LATEST_START_SQL
          + " returning id";

  /**
   * Reopens a switchover whose operation was refused or expired, unless the cluster has a later
   * one. An operation that has just expired may still have been claimed.
   */
  private static final String REOPEN_SQL =
      """
      update appointment set ended_at = null, ended_as = null
      from (%s
        where appointment.ended_as = 'KEPT'
          and appointment.ends_at > clock_timestamp() - interval '1 h'
          and operation.started_at is null
          and (operation.state = 'REFUSED'
               or operation.state = 'EXPIRED'
                 and operation.expires_at < clock_timestamp() - interval '10 s')
          and not exists (select from appointment other
                          where other.cluster_id = appointment.cluster_id
                            and (other.ended_at is null or other.id > appointment.id))) refused
      where (appointment.id, appointment.attempt, appointment.ended_as)
        = (refused.id, refused.attempt, refused.ended_as)
      returning appointment.id, coalesce(operation_outcome, 'no leader instance started it')
      """
          .formatted(SELECT_SQL);

  private static final String CANCEL_SQL =
      """
      update appointment
      set ended_at = clock_timestamp(), ended_as = 'CALLED_OFF', outcome = ?
      where id = ? and coalesce(ended_as, 'TO_COME') = ?
      """;

  @Inject
  public ScheduledSwitchoverStore {}

  /** A switchover to store. */
  record Entry(
      UUID id,
      Cluster cluster,
      SwitchoverScheduler.Request request,
      IdempotentRequest sender,
      Set<String> responsible) {}

  /**
   * A stored switchover.
   *
   * @param attempt how often it has been submitted
   */
  record Stored(
      ScheduledSwitchover switchover,
      ClusterId cluster,
      @Nullable NodeId target,
      Set<String> responsible,
      Window window,
      long attempt,
      List<String> overrides) {}

  Optional<UUID> findDuplicate(IdempotentRequest idempotency) {
    return database.call(connection -> idempotency.findIn(connection, TABLE_NAME));
  }

  /**
   * Stores a switchover and its event atomically. Returns the existing id for a repeated request.
   *
   * @throws InventoryConflictException if the cluster has a pending one
   */
  UUID record(Entry entry, DomainEvent event) {
    Cluster cluster = entry.cluster();
    SwitchoverScheduler.Request request = entry.request();
    return database.insertOnce(
        entry.id(),
        List.of(event),
        connection -> {
          Admission.lock(connection, cluster.id());
          Optional<UUID> existingId = entry.sender().findIn(connection, TABLE_NAME);
          if (existingId.isPresent()) {
            return existingId.get();
          }
          Admission.rejectIfFound(
              connection,
              "A switchover of " + cluster.name() + " is already scheduled. Cancel it first.",
              "select id from appointment where cluster_id = ? and ended_at is null",
              cluster.id().value());
          Sql.update(
              connection,
              INSERT_SQL,
              entry.id(),
              cluster.id().value(),
              Optional.ofNullable(request.target())
                  .flatMap(cluster::node)
                  .map(node -> node.id().value())
                  .orElse(null),
              ReasonValidator.stripped(request.reason()),
              entry.sender().by().kind(),
              entry.sender().by().name(),
              entry.responsible().toArray(String[]::new),
              request.at(),
              request.at().plus(request.window()),
              entry.sender().key(),
              entry.sender().digest(),
              request.overrides().toArray(String[]::new));
          return entry.id();
        });
  }

  /** Marks it as submitted again after the control database lost that change. */
  void restoreSubmitted(UUID id) {
    database.update(MARK_SUBMITTED_SQL, id);
  }

  /** Reopens switchovers whose operation changed nothing, and returns the reasons by id. */
  List<Map.Entry<UUID, String>> reopen() {
    return database.list(
        REOPEN_SQL, row -> Map.entry(row.getObject(1, UUID.class), row.getString(2)));
  }

  /** Cancels a switchover, and returns false unless it was in the expected state. */
  boolean cancel(UUID id, State expected, String outcome, DomainEvent event) {
    return database.change(event, CANCEL_SQL, outcome, id, expected.name());
  }

  /**
   * @param clause {@link #ALL_CLAUSE}, {@link #BY_ID_CLAUSE}, {@link #PENDING_CLAUSE} or {@link
   *     #ROLLED_BACK_SQL}
   */
  List<Stored> read(String clause, Object... parameters) {
    return database.list(SELECT_SQL + clause, ScheduledSwitchoverStore::readSwitchover, parameters);
  }

  private static Stored readSwitchover(ResultSet row) throws SQLException {
    UUID targetNodeId = row.getObject("target", UUID.class);
    String endState = row.getString("ended_as");
    ScheduledSwitchover scheduledSwitchover =
        new ScheduledSwitchover(
            row.getObject("id", UUID.class),
            row.getString("cluster"),
            endState == null ? State.TO_COME : State.valueOf(endState),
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
        targetNodeId == null ? null : new NodeId(targetNodeId),
        Set.of((String[]) row.getArray("responsible").getArray()),
        Window.valueOf(row.getString("its_window")),
        row.getLong("attempt"),
        List.of((String[]) row.getArray("overrides").getArray()));
  }
}
