package org.failoverdashboard.failover.internal.repository;

import static org.failoverdashboard.failover.internal.instances.StatementBatcher.Statement.column;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.failover.internal.instances.StatementBatcher;
import org.jspecify.annotations.Nullable;

/**
 * Determines whether a failover or switchover, and not a user, left a standby streaming from
 * another standby. Its parameters are the cluster, the upstream node and the standby.
 */
enum LeftoverCascadeQuery implements StatementBatcher.Statement<Boolean> {
  INSTANCE;

  /** Ids are UUIDv7: a node with a later one was added after that failover. */
  private static final String MISSED_FAILOVER_SQL =
      """
      select from failover missed
      where cluster_id = asked.cluster and state = 'COMPLETED' and old_primary = asked.upstream
        and missed.id > asked.standby
        and not exists (
          select from failover since
          where since.cluster_id = missed.cluster_id and since.term >= missed.term
            and state = 'COMPLETED' and old_primary = asked.standby)
        and not exists (
          select from lost_standby since
          where since.cluster_id = missed.cluster_id and since.term >= missed.term
            and node_id = asked.standby and confirmed)
      """;

  /**
   * A rollback skips unavailable standbys. A leader instance that was suspended can also attach a
   * standby shortly after it was seen following the primary again.
   */
  private static final String ABANDONED_SQL =
      """
      select from failover join failover_step on failover_id = failover.id
      where node_id = asked.standby and cluster_id = asked.cluster
        and (target in (asked.upstream, node_id) or exists (
          select from failover_step promotion
          where promotion.failover_id = failover.id and promotion.step = 'PROMOTE'
            and promotion.node_id = asked.upstream))
        and step = 'REPOINT' and state = 'ABANDONED'
        and (ended_at > clock_timestamp() - interval '10 minutes' or not exists (
          select from lost_standby since
          where since.cluster_id = failover.cluster_id and since.term >= failover.term
            and since.node_id = failover_step.node_id and confirmed))
      """;

  private static final String SQL =
      """
      select exists (%s) or exists (%s)
      from unnest(?::text[]::uuid[], ?::text[]::uuid[], ?::text[]::uuid[])
        with ordinality asked (cluster, upstream, standby, place)
      order by place
      """
          .formatted(MISSED_FAILOVER_SQL, ABANDONED_SQL);

  @Override
  public List<Boolean> execute(Connection connection, List<@Nullable Object[]> rows)
      throws SQLException {
    return Sql.list(
        connection,
        SQL,
        row -> row.getBoolean(1),
        column(rows, 0),
        column(rows, 1),
        column(rows, 2));
  }
}
