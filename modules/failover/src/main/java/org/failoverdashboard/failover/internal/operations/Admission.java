package org.failoverdashboard.failover.internal.operations;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.UUID;
import org.failoverdashboard.common.errors.PreviewOutdatedException;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.failover.api.MaintenanceJob.JobKind;
import org.failoverdashboard.failover.api.Operation;
import org.failoverdashboard.failover.internal.repository.PendingOperationStore;
import org.failoverdashboard.regions.api.errors.InventoryConflictException;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.jspecify.annotations.Nullable;

/** Decides whether a cluster accepts an operation, for clients and workflows alike. */
public final class Admission {
  /** Finds the pending or running operations of a cluster. */
  public static final String BUSY_SQL =
      """
      select operation.id from operation left join failover on failover.id = operation.id
      where operation.cluster_id = ? and operation.ended_at is null
        and (operation.approval_until is null or operation.answer = 'APPROVED')
        and case when failover.id is null then %s > clock_timestamp()
                 else failover.state = 'RUNNING' end
      """
          .formatted(PendingOperationStore.DEADLINE_SQL);

  private Admission() {}

  /**
   * Serializes the requests of one cluster. The holder may wait for the event store, so the lock
   * must not block a claim: {@code for key share} allows non-key updates. It blocks only the
   * deletion or renaming of the cluster (PostgreSQL manual, 13.3.2).
   */
  static void lock(Connection connection, ClusterId cluster) throws SQLException {
    Sql.call(
        connection,
        """
        select pg_advisory_xact_lock(hashtextextended('orders of ' || id, 0))
        from cluster where id = ? for key share
        """,
        cluster.value());
  }

  /**
   * Admits an operation in the transaction that stores it. The caller holds the {@link #lock}.
   *
   * @throws InventoryConflictException with the reason for a rejection
   */
  static void check(Connection connection, OperationStore.Entry entry) throws SQLException {
    Operation.Kind kind = entry.request().kind();
    UUID cluster = entry.cluster().id().value();
    String clusterName = entry.cluster().name();
    OperationParent parent = entry.parent();
    // An adoption is accepted during a failover, whose chosen node may be down.
    rejectIfFound(
        connection,
        "Operation %s of " + clusterName + " is pending or running. Wait for it to finish.",
        kind == Operation.Kind.ADOPT ? BUSY_SQL + " and failover.id is null" : BUSY_SQL,
        cluster);
    // The digest was compared with this instance's copy of the cluster, which can lag. A running
    // failover has already raised the term, and must not prevent an adoption.
    if (entry.request().previewDigest() != null
        && kind != Operation.Kind.ADOPT
        && !Sql.list(
                connection,
                "select from cluster where id = ? and term > ?",
                _ -> true,
                cluster,
                entry.cluster().term())
            .isEmpty()) {
      throw new PreviewOutdatedException("Cluster " + clusterName);
    }
    if (kind == Operation.Kind.SWITCHOVER || kind == Operation.Kind.DRILL) {
      JobKind job =
          Sql.first(
              connection,
              """
              select request ->> 'kind' from maintenance_job
              where cluster_id = ? and ended_at is null and request ->> 'kind' not in ('REBUILD', 'RESTORE')
                and id is distinct from ?::uuid
              """,
              row -> JobKind.valueOf(row.getString(1)),
              cluster,
              parent == null ? null : parent.id());
      if (job != null) {
        throw new InventoryConflictException(
            "",
            "The %s of %s is running. Wait for it, or cancel it."
                .formatted(job.label(), clusterName));
      }
    }
    if (entry.risk() != null) {
      rejectIfFound(
          connection,
          "Operation %s of " + clusterName + " awaits approval. Have it approved or denied first.",
          "select id from operation where cluster_id = ? and " + ApprovalStore.PENDING_CONDITION,
          cluster);
    }
    if (parent != null
        && Sql.list(connection, activeParentSql(parent.type()), _ -> true, parent.id()).isEmpty()) {
      throw new InventoryConflictException(
          "", "Its workflow was paused or canceled, or has ended.");
    }
  }

  /**
   * Returns a statement that finds the parent unless it has been stopped. Stopping a workflow
   * therefore prevents further operations, but lets an admitted one finish. A schedule entry ends
   * with its submission.
   */
  private static String activeParentSql(OperationParent.Type type) {
    return switch (type) {
      case MOVE ->
          "select from region_move where id = ? and ended_at is null and not held for share";
      case JOB -> "select from maintenance_job where id = ? and state = 'RUNNING'";

      case SCHEDULE -> ScheduledSwitchoverStore.SUBMIT_SQL;
      case DRILL -> "select from operation drill where id = ? and " + DrillSwitchback.IS_LATEST_SQL;
    };
  }

  /** Rejects the request if the query returns an id, which replaces {@code %s} in the message. */
  public static void rejectIfFound(
      Connection connection, String message, String sql, @Nullable Object... parameters)
      throws SQLException {
    String id = Sql.first(connection, sql, row -> row.getString(1), parameters);
    if (id != null) {
      throw new InventoryConflictException("", message.replace("%s", id));
    }
  }
}
