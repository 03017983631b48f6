package org.failoverdashboard.failover.internal.repository;

import static org.failoverdashboard.failover.internal.repository.LeaseGuardedStatements.requireOneRow;

import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.core.api.Decision;
import org.failoverdashboard.core.domain.PatroniStandbyConfig;
import org.failoverdashboard.core.domain.SwitchoverRules;
import org.failoverdashboard.core.plan.FailoverLogException;
import org.failoverdashboard.core.supervise.operations.ClusterSwitchover;
import org.failoverdashboard.core.supervise.operations.ClusterSwitchover.Begun;
import org.failoverdashboard.core.supervise.operations.ClusterSwitchover.Step;
import org.failoverdashboard.core.supervise.operations.PendingOperation;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.jspecify.annotations.Nullable;

/** Reads and updates pending operations for the leader instance. */
public final class PendingOperationStore {
  private static final String NOT_STARTED_CONDITION =
      """
      ended_at is null and expires_at > clock_timestamp()
        and (approval_until is null or answer = 'APPROVED') and handed_over_at is null
        and not exists (select from failover where failover.id = operation.id)
      """;

  /**
   * Refuses a switchover without a target if a failover has moved the primary since, and defers it
   * while one is running. End times in the future predate a clock correction. The select does not
   * see the update's changes (PostgreSQL manual, 7.8.4).
   */
  private static final String WAITING_OPERATIONS_SQL =
      """
      with overtaken as (
        update operation
        set ended_at = clock_timestamp(), ended_as = 'REFUSED', rule = 'switchover-vetoed',
            outcome = 'a failover completed after this request; check the current primary and'
              || ' request the switchover again if needed'
        where kind in ('SWITCHOVER', 'DRILL') and target is null and %1$s
          and exists (
            select from failover other
            where other.cluster_id = operation.cluster_id and other.state = 'COMPLETED'
              and other.ended_at > operation.ordered_at and other.ended_at <= clock_timestamp())
        returning id)
      select id, cluster_id, kind, target, lifts, ordered_kind, ordered_by, reason,
             answer is not distinct from 'APPROVED' as approved,
             successor, step, incident_id, step_leader, followed_host, followed_port, followed_slot,
             expires_at <= clock_timestamp() as late,
             (select max_pause_ms from region_move where id = operation.parent_id) as max_pause_ms
      from operation
      where ended_at is null and successor is not null and %2$s > clock_timestamp()
        or %1$s and id not in (select id from overtaken)
        and not (kind in ('SWITCHOVER', 'DRILL') and target is null and exists (
          select from failover running
          where running.cluster_id = operation.cluster_id and running.state = 'RUNNING'))
      order by id
      """
          .formatted(NOT_STARTED_CONDITION, PendingOperationStore.DEADLINE_SQL);

  private static final String RECORD_RESULT_SQL =
      LeaseGuardedStatements.LEASE_HELD_CTE
          + """
          update operation
          set ended_at = clock_timestamp(), ended_as = ?, rule = ?, outcome = ?
          where id = ? and ended_at is null and exists (select from held)
            and (? or not exists (select from failover where failover.id = operation.id))
          """;

  /**
   * An operation's deadline. It is extended while Patroni's response is awaited, and unlimited once
   * a switchover to another cluster has started.
   */
  public static final String DEADLINE_SQL =
      """
      case when operation.successor is not null and operation.step is not null
             then timestamptz 'infinity'
           when operation.successor is not null then operation.expires_at
           else coalesce(operation.handed_over_at + interval '3 minutes', operation.expires_at) end
      """;

  private static final String HAND_TO_PATRONI_SQL =
      LeaseGuardedStatements.LEASE_HELD_CTE
          + """
          update operation
          set handed_over_at = clock_timestamp(), incident_id = ?
          where id = ? and ended_at is null and handed_over_at is null
            and expires_at > clock_timestamp() and exists (select from held)
            and exists (
              select from cluster where cluster.id = operation.cluster_id and not paused for share)
            and not exists (select from failover where failover.id = operation.id)
          """;

  private static final String RECORD_INTENT_SQL =
      LeaseGuardedStatements.LEASE_HELD_CTE
          + """
          update operation
          set step = ?, incident_id = ?, step_leader = ?,
              followed_host = ?, followed_port = ?, followed_slot = ?,
              expires_at = case when step is null then clock_timestamp() + interval '1 hour'
                                else expires_at end
          where id = ? and ended_at is null and step is not distinct from ?
            and %s > clock_timestamp() and exists (select from held)
            and (step is not null or not exists (
              select from cluster
              where cluster.id in (operation.cluster_id, operation.successor) and paused))
          """
              .formatted(DEADLINE_SQL);

  /** Clears the published primary, so that no clients are routed to the cluster. */
  private static final String WITHDRAW_PRIMARY_SQL =
      LeaseGuardedStatements.LEASE_HELD_CTE
          + """
          update cluster set primary_node = null, term = term + 1
          where id = ? and primary_node is not null and exists (select from held)
          """;

  private final LeaseGuardedStatements statements;

  public PendingOperationStore(LeaseGuardedStatements statements) {
    this.statements = statements;
  }

  public List<PendingOperation> waiting() throws FailoverLogException {
    return statements.read(WAITING_OPERATIONS_SQL, PendingOperationStore::readOperation);
  }

  void handToPatroni(PendingOperation operation, UUID incident, long token)
      throws FailoverLogException {
    requireOneRow(
        statements.update(HAND_TO_PATRONI_SQL, token, incident, operation.id()),
        "the operation is no longer pending, the cluster is paused, or the leader"
            + " instance has changed");
  }

  void recordIntent(PendingOperation operation, Begun next, long token)
      throws FailoverLogException {
    Begun lastProgress = Objects.requireNonNull(operation.across()).begun();
    requireOneRow(
        statements.update(
            RECORD_INTENT_SQL,
            token,
            next.step().name(),
            next.incident(),
            next.leader().value(),
            next.before().host(),
            next.before().port(),
            next.before().slot(),
            operation.id(),
            lastProgress == null ? null : lastProgress.step().name()),
        "the operation, the cluster or the leader instance has changed");
  }

  void withdrawPrimary(ClusterId cluster, long token) throws FailoverLogException {
    statements.update(WITHDRAW_PRIMARY_SQL, token, cluster.value());
  }

  void recordResult(PendingOperation operation, Decision decision, long token)
      throws FailoverLogException {
    String endState =
        switch (decision.outcome()) {
          case ADOPT, RELEASE, SWITCH_OVER, FAIL_OVER -> "COMPLETED";
          case NOTHING -> "ABANDONED";
          case REFUSE, WATCH, ASK_WITNESSES, FENCE -> "REFUSED";
        };
    requireOneRow(
        statements.update(
            RECORD_RESULT_SQL,
            token,
            endState,
            decision.rule(),
            decision.reason(),
            operation.id(),
            // Poolers are paused last, so their refusal follows the start.
            decision.rule().equals(SwitchoverRules.POOLER_RULE)),
        "the operation is no longer pending, or the leader instance has changed");
  }

  private static PendingOperation readOperation(ResultSet row) throws SQLException {
    UUID targetId = row.getObject("target", UUID.class);
    Long maxPauseMs = row.getObject("max_pause_ms", Long.class);
    return new PendingOperation(
        row.getObject("id", UUID.class),
        new ClusterId(row.getObject("cluster_id", UUID.class)),
        PendingOperation.Kind.valueOf(row.getString("kind")),
        toNodeId(targetId),
        Set.of((String[]) row.getArray("lifts").getArray()),
        new Actor(row.getString("ordered_kind"), row.getString("ordered_by")),
        row.getString("reason"),
        row.getBoolean("approved"),
        readClusterSwitchover(row),
        maxPauseMs == null ? null : Duration.ofMillis(maxPauseMs));
  }

  private static @Nullable ClusterSwitchover readClusterSwitchover(ResultSet row)
      throws SQLException {
    UUID successorId = row.getObject("successor", UUID.class);
    String stepName = row.getString("step");
    if (successorId == null) {
      return null;
    }
    Begun begun =
        stepName == null
            ? null
            : new Begun(
                Step.valueOf(stepName),
                row.getObject("incident_id", UUID.class),
                new NodeId(row.getObject("step_leader", UUID.class)),
                new PatroniStandbyConfig(
                    row.getString("followed_host"),
                    row.getString("followed_port"),
                    row.getString("followed_slot")));
    return new ClusterSwitchover(new ClusterId(successorId), begun, row.getBoolean("late"));
  }

  private static @Nullable NodeId toNodeId(@Nullable UUID id) {
    return id == null ? null : new NodeId(id);
  }
}
