package org.failoverdashboard.failover.internal.operations;

import jakarta.inject.Inject;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.failoverdashboard.common.SingletonBean;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.failover.api.Operation;
import org.failoverdashboard.failover.internal.repository.AuditedDatabase;
import org.failoverdashboard.failover.internal.repository.PendingOperationStore;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.jspecify.annotations.Nullable;

/** Reads operations with their results. A started operation shares its id with its failover. */
@SingletonBean
public record OperationReader(AuditedDatabase database) {
  /** The only definition of an operation's state. Workflows join it to await their operations. */
  public static final String SELECT_SQL =
      """
      select operation.id, cluster.name as cluster, operation.kind, lifts, operation.reason,
             ordered_kind, ordered_by, ordered_at, expires_at,
             coalesce(aim.name, successor.name) as target, heir.name as new_primary,
             case when failover.id is not null then failover.ended_at
                  when lost then %1$s
                  else operation.ended_at end as ended_at,
             coalesce(operation.rule, failover.rule) as rule,
             case when failover.state = 'ABANDONED' then failover.reason
                  when lost then 'it was handed to Patroni or CloudNativePG, and the instance that waited for the'
                    || ' response has stopped; check which node is the primary'
                  else coalesce(operation.outcome, failover.reason) end as outcome,
             coalesce(failover.incident_id, operation.incident_id) as incident_id, failover.term,
             case when failover.state = 'ABANDONED' and operation.ended_as = 'REFUSED' then 'REFUSED'
                  when failover.id is not null then failover.state
                  when operation.ended_as is not null then operation.ended_as
                  when lost then 'ABANDONED'
                  when handed_over then 'RUNNING'
                  when operation.expires_at <= clock_timestamp() then 'EXPIRED'
                  when operation.approval_until is not null and operation.answer is null
                    then 'AWAITS_APPROVAL'
                  else 'WAITING' end as state,
             approval_until, bytes_at_risk, loss, answered_by, answered_at, answer_reason,
             coalesce(failover.started_at, handed_over_at) as started_at, lost
      from operation
        join cluster on cluster.id = operation.cluster_id
        left join failover on failover.id = operation.id
        left join node aim on aim.id = operation.target
        left join cluster successor on successor.id = operation.successor
        left join node heir on heir.id = failover.new_primary
        cross join lateral (
          select handed_over_at is not null
                   and (operation.successor is null or operation.step is not null)
        ) handing(handed_over)
        cross join lateral (select handed_over and operation.ended_at is null
                              and %1$s <= clock_timestamp()) handed(lost)
      """
          .formatted(PendingOperationStore.DEADLINE_SQL);

  /**
   * A switchover records its detach and rollback steps in advance, so only their events show
   * whether and when they ran. Events are stored with a delay and expire, but a promotion also
   * proves the detach.
   */
  private static final String STEPS_SQL =
      """
      select step, node.name, failover_step.observer,
             coalesce(started.at, intended_at) as started_at
      from failover_step
        join node on node.id = failover_step.node_id
        join failover on failover.id = failover_id
        cross join lateral (
          select min(at) as at from event
          where incident = failover.incident_id and type = 'failover.step_intended'
            and payload @> jsonb_build_object('step', step, 'term', failover.term,
                                              'nodes', jsonb_build_array(node.name))) started
      where failover_id = ?
        and (failover.target is null or started.at is not null
             or step not in ('CUT', 'RESTORE', 'RELEASE')
             or step = 'CUT' and failover.new_primary = node.id)
      order by started_at, step, node.name
      """;

  private static final String OUTAGE_SQL =
      """
      select round(min((payload ->> 'expected_outage_ms')::numeric))::bigint,
             round(min(coalesce(payload ->> 'rto_ms', payload ->> 'outage_ms')::numeric))::bigint
      from event
      where incident = ? and type in ('incident.ordered', 'incident.writable', 'incident.restored')
      """;

  /** An incident can span several failovers, so the report must be of this term. */
  private static final String PROGRESS_SQL =
      """
      select reason from (
        select type, reason, payload from event
        where incident = ? and type in ('failover.replay_awaited', 'incident.promoted', 'incident.blocked')
        order by at desc limit 1) latest
      where type = 'failover.replay_awaited' and (payload ->> 'term')::bigint = ?
      """;

  private record Outage(@Nullable Long expectedMs, @Nullable Long measuredMs) {}

  @Inject
  public OperationReader {}

  public Optional<Operation> operation(UUID id) {
    return queryOperations(SELECT_SQL + "where operation.id = ?", id).stream().findFirst();
  }

  /**
   * Returns the clusters that left a degraded region automatically within 24 hours, unless a later
   * switchover has moved them. No policy moves them again.
   */
  public Set<ClusterId> recentlyEvacuated() {
    String sql =
        """
        select cluster_id from (
          select distinct on (failover.cluster_id) failover.cluster_id, parent_type, parent_id
            from failover join operation using (id)
           where failover.state = 'COMPLETED' and failover.ended_at > clock_timestamp() - interval '24 h'
           order by failover.cluster_id, term desc) latest
         where parent_type = 'DEGRADATION' -- written by release 0.2.0
            or parent_id in (select id from region_move where degradation_id is not null)
        """;
    return Set.copyOf(database.list(sql, row -> new ClusterId(row.getObject(1, UUID.class))));
  }

  /** Returns the operations that await a second user's approval, oldest first. */
  List<Operation> awaitingApproval() {
    return queryOperations(
        SELECT_SQL + "where " + ApprovalStore.PENDING_CONDITION + " order by operation.id");
  }

  /** The newest first; ids are in the order of their making. */
  List<Operation> listBefore(UUID id, int limit) {
    return queryOperations(
        SELECT_SQL + "where operation.id < ? order by operation.id desc limit ?", id, limit);
  }

  /** Likewise, of these clusters alone. */
  List<Operation> listForClustersBefore(Set<String> clusters, UUID id, int limit) {
    return queryOperations(
        SELECT_SQL
            + "where cluster.name = any(?::text[]) and operation.id < ?"
            + " order by operation.id desc limit ?",
        clusters.toArray(String[]::new),
        id,
        limit);
  }

  private List<Operation> queryOperations(String sql, Object... parameters) {
    return database.call(connection ->
        Sql.list(
            connection,
            sql,
            row ->
                readOperation(
                    row,
                    loadSteps(connection, row.getObject("id", UUID.class)),
                    loadOutage(connection, row.getObject("incident_id", UUID.class)),
                    loadProgress(connection, row)),
            parameters));
  }

  private static List<Operation.Step> loadSteps(Connection connection, UUID id)
      throws SQLException {
    return Sql.list(
        connection,
        STEPS_SQL,
        row ->
            new Operation.Step(
                row.getString(1),
                row.getString(2),
                row.getString(3),
                Sql.instant(row, "started_at")),
        id);
  }

  private static Outage loadOutage(Connection connection, @Nullable UUID incident)
      throws SQLException {
    return incident == null
        ? new Outage(null, null)
        : Sql.one(
            connection,
            OUTAGE_SQL,
            row -> new Outage(row.getObject(1, Long.class), row.getObject(2, Long.class)),
            incident);
  }

  private static @Nullable String loadProgress(Connection connection, ResultSet operation)
      throws SQLException {
    UUID incident = operation.getObject("incident_id", UUID.class);
    if (incident == null || !Operation.State.RUNNING.name().equals(operation.getString("state"))) {
      return null;
    }
    return Sql.list(
            connection, PROGRESS_SQL, row -> row.getString(1), incident, operation.getLong("term"))
        .stream()
        .findFirst()
        .orElse(null);
  }

  private static Operation readOperation(
      ResultSet row, List<Operation.Step> steps, Outage outage, @Nullable String progress)
      throws SQLException {
    return new Operation(
        row.getObject("id", UUID.class),
        row.getString("cluster"),
        Operation.Kind.valueOf(row.getString("kind")),
        Operation.State.valueOf(row.getString("state")),
        row.getString("target"),
        List.of((String[]) row.getArray("lifts").getArray()),
        row.getString("reason"),
        new Actor(row.getString("ordered_kind"), row.getString("ordered_by")),
        Sql.instant(row, "ordered_at"),
        Sql.instant(row, "expires_at"),
        Sql.instantOrNull(row, "ended_at"),
        row.getString("rule"),
        row.getString("outcome"),
        row.getObject("incident_id", UUID.class),
        row.getObject("term", Long.class),
        row.getString("new_primary"),
        steps,
        readApproval(row),
        outage.expectedMs(),
        outage.measuredMs(),
        progress);
  }

  private static Operation.@Nullable Approval readApproval(ResultSet row) throws SQLException {
    Instant deadline = Sql.instantOrNull(row, "approval_until");
    return deadline == null
        ? null
        : new Operation.Approval(
            deadline,
            row.getObject("bytes_at_risk", Long.class),
            String.valueOf(row.getString("loss")),
            row.getString("answered_by"),
            Sql.instantOrNull(row, "answered_at"),
            row.getString("answer_reason"));
  }
}
