package org.failoverdashboard.failover.internal.repository;

import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.core.plan.FailoverClaim;
import org.failoverdashboard.core.plan.FailoverLogException;
import org.failoverdashboard.core.supervise.FailoverRepository;
import org.failoverdashboard.core.supervise.rejoin.RejoinCandidate;
import org.failoverdashboard.monitoring.api.observations.RejoinFailure;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.Inventory;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.jspecify.annotations.Nullable;

/** The part of the repository that needs no lease: past failovers and the rejoins after them. */
abstract class FailoverQueries implements FailoverRepository {
  private static final String RUNNING_SQL =
      """
      select id, incident_id, cluster_id, term, target,
      %s
      from failover where state = 'RUNNING'
      """
          .formatted(TopologyRowMapper.COLUMNS);

  private static final String FAILING_OVER_SQL =
      "select cluster_id from failover where state = 'RUNNING'";

  /** Ignores end times in the future, which predate a clock correction. */
  private static final String SINCE_LAST_FAILOVER_SQL =
      """
      select cluster_id, (extract(epoch from clock_timestamp() - max(ended_at)) * 1000)::bigint
      from failover where tracked and state = 'COMPLETED' and target is null
        and ended_at <= clock_timestamp() group by cluster_id
      """;

  /**
   * The former primaries and skipped candidates that have not rejoined, and were not replaced
   * again. The offsets keep the planner from scanning whole tables for a join.
   */
  private static final String LEFTOVER_SQL =
      """
      select failover.id, incident_id, cluster_id, node_id, passed_over,
             awaits_standby and not passed_over as awaits_standby
      from failover, lateral (
        select old_primary, false where failover.rejoined_at is null
        union all
        select node_id, true from failover_step
        where failover_id = failover.id and step = 'PROMOTE' and node_id <> new_primary
          and failover_step.rejoined_at is null
        offset 0) node (node_id, passed_over)
      where tracked and state = 'COMPLETED' and not exists (
        select from failover later
        where later.cluster_id = failover.cluster_id and later.term > failover.term
          and later.state = 'COMPLETED' and later.old_primary = node_id offset 0)
      """;

  /**
   * Lists each node once: for its latest failover, or else for its fencing. Skips clusters with a
   * running failover, whose standbys are detached on purpose.
   */
  private static final String REJOIN_CANDIDATES_SQL =
      """
      with leftover as (%s),
      fenced as (
        select distinct cluster_id, node_id from stray_fence
        where rejoined_at is null and (cluster_id, node_id) not in (
          select cluster_id, node_id from leftover)),
      stranded as (
        select * from leftover
        union all
        select null, null, cluster_id, node_id, false, false from fenced)
      select stranded.id, incident_id, cluster_id, cluster.term, node_id, passed_over,
             awaits_standby, cluster.primary_node,
             not passed_over and exists (select from failover
                                         where failover.id = stranded.id and nothing_lost),
             not passed_over and exists (select from failover
                                         where failover.id = stranded.id and target = new_primary)
      from stranded join cluster on cluster.id = cluster_id
      where primary_node is not null and not exists (select from failover running
                        where running.cluster_id = cluster.id and running.state = 'RUNNING')
      """
          .formatted(LEFTOVER_SQL);

  /** The latest automatic failover of a cluster stays tracked for the cool-down. */
  private static final String UNTRACK_SQL =
      """
      update failover set tracked = false
      where tracked and state <> 'RUNNING' and id not in (select id from (%s) leftover)
        and (state = 'ABANDONED' or target is not null or exists (
          select from failover later
          where later.cluster_id = failover.cluster_id and later.term > failover.term
            and later.state = 'COMPLETED' and later.target is null offset 0))
      """
          .formatted(LEFTOVER_SQL);

  private static final String AMBIGUOUS_TIMELINES_SQL =
      """
      select distinct old_timeline + 1
      from failover join failover_step on failover_step.failover_id = failover.id
      where cluster_id = ? and step = 'PROMOTE' and node_id <> new_primary
      """;

  private static final String REPLACED_ON_TIMELINE_SQL =
      "select old_primary from failover where cluster_id = ? and old_timeline = ? and state = 'COMPLETED'";

  private static final String LOSSLESS_TIMELINES_SQL =
      """
      select old_timeline from failover
      where cluster_id = ? and state = 'COMPLETED' and new_primary is not null
      group by old_timeline having bool_and(nothing_lost)
      """;

  private static final String ROLLED_BACK_SQL =
      "select 1 from failover where cluster_id = ? and term = ? and state = 'ABANDONED'";

  private static final String PROMOTING_SQL =
      """
      select failover.cluster_id, failover_step.node_id
      from failover join failover_step on failover_step.failover_id = failover.id
      where failover.state = 'RUNNING' and failover_step.step = 'PROMOTE'
      order by failover_step.intended_at
      """;

  private static final String MARK_FENCED_REJOINED_SQL =
      """
      update stray_fence set rejoined_at = clock_timestamp()
      where cluster_id = ? and node_id = ? and rejoined_at is null
      """;

  /** Also closes the fencing rows, which would otherwise list the node again. */
  private static final String FENCED_CTE = "with fenced as (" + MARK_FENCED_REJOINED_SQL + ")";

  private static final String MARK_REJOINED_SQL =
      FENCED_CTE
          + """
          update failover set rejoined_at = clock_timestamp()
          where id = ? and old_primary = ? and rejoined_at is null
          """;

  private static final String MARK_SKIPPED_REJOINED_SQL =
      FENCED_CTE
          + """
          update failover_step set rejoined_at = clock_timestamp()
          where failover_id = ? and node_id = ? and step = 'PROMOTE' and rejoined_at is null
          """;

  private static final String RECORD_REJOIN_FAILURE_SQL =
      """
      insert into rejoin_failure (node_id, cause) select id, ? from node where id = ?
      on conflict (node_id) do update set cause = excluded.cause, retry_requested = false
      """;

  final LeaseGuardedStatements statements;
  final Inventory inventory;

  FailoverQueries(LeaseGuardedStatements statements, Inventory inventory) {
    this.statements = statements;
    this.inventory = inventory;
  }

  List<FailoverClaim> runningClaims(long token) throws FailoverLogException {
    return statements.read(RUNNING_SQL, row -> readClaim(row, token)).stream()
        .flatMap(Optional::stream)
        .toList();
  }

  /** Empty of a cluster that is no longer in the inventory. */
  private Optional<FailoverClaim> readClaim(ResultSet row, long token) throws SQLException {
    UUID failoverId = row.getObject(1, UUID.class);
    UUID incidentId = row.getObject(2, UUID.class);
    long term = row.getLong(4);
    UUID targetNodeId = row.getObject(5, UUID.class);
    Optional<Cluster> cluster = inventory.cluster(new ClusterId(row.getObject(3, UUID.class)));
    if (cluster.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        new FailoverClaim(
            failoverId,
            incidentId,
            term,
            TopologyRowMapper.read(row, cluster.get()),
            token,
            targetNodeId == null ? null : new NodeId(targetNodeId)));
  }

  @Override
  public Set<ClusterId> failingOver() throws FailoverLogException {
    return Set.copyOf(
        statements.read(FAILING_OVER_SQL, row -> new ClusterId(row.getObject(1, UUID.class))));
  }

  @Override
  public Map<ClusterId, NodeId> promoting() throws FailoverLogException {
    return readByCluster(PROMOTING_SQL, row -> new NodeId(row.getObject(2, UUID.class)));
  }

  @Override
  public Map<ClusterId, Duration> timeSinceLastFailover() throws FailoverLogException {
    return readByCluster(
        SINCE_LAST_FAILOVER_SQL, row -> Duration.ofMillis(Math.max(0, row.getLong(2))));
  }

  /** The first column is the cluster's id. The last row of each cluster counts. */
  private <T> Map<ClusterId, T> readByCluster(String sql, Sql.RowMapper<T> mapper)
      throws FailoverLogException {
    Map<ClusterId, T> valuesByCluster = new HashMap<>();
    statements
        .read(sql, row -> Map.entry(row.getObject(1, UUID.class), mapper.from(row)))
        .forEach(entry -> valuesByCluster.put(new ClusterId(entry.getKey()), entry.getValue()));
    return valuesByCluster;
  }

  @Override
  public Set<Integer> ambiguousTimelines(ClusterId cluster) throws FailoverLogException {
    return Set.copyOf(
        statements.read(AMBIGUOUS_TIMELINES_SQL, row -> row.getInt(1), cluster.value()));
  }

  @Override
  public Set<NodeId> primariesReplacedOn(ClusterId cluster, int timeline)
      throws FailoverLogException {
    return Set.copyOf(
        statements.read(
            REPLACED_ON_TIMELINE_SQL,
            row -> new NodeId(row.getObject(1, UUID.class)),
            cluster.value(),
            timeline));
  }

  @Override
  public Set<Integer> losslessTimelines(ClusterId cluster) throws FailoverLogException {
    return Set.copyOf(
        statements.read(LOSSLESS_TIMELINES_SQL, row -> row.getInt(1), cluster.value()));
  }

  @Override
  public boolean wasRolledBack(ClusterId cluster, long term) throws FailoverLogException {
    return !statements.read(ROLLED_BACK_SQL, row -> row.getInt(1), cluster.value(), term).isEmpty();
  }

  @Override
  public List<RejoinCandidate> rejoinCandidates() throws FailoverLogException {
    return statements.read(
        REJOIN_CANDIDATES_SQL,
        row ->
            new RejoinCandidate(
                row.getObject(1, UUID.class),
                row.getObject(2, UUID.class),
                new ClusterId(row.getObject(3, UUID.class)),
                row.getLong(4),
                new NodeId(row.getObject(8, UUID.class)),
                new NodeId(row.getObject(5, UUID.class)),
                row.getBoolean(6),
                row.getBoolean(7),
                row.getBoolean(9),
                row.getBoolean(10)));
  }

  /** Excludes the failovers that affect nothing any more from the queries that run every second. */
  public void untrackFinished() throws FailoverLogException {
    updateAnyRows(UNTRACK_SQL);
  }

  @Override
  public boolean markRejoined(RejoinCandidate rejoinCandidate) throws FailoverLogException {
    UUID cluster = rejoinCandidate.cluster().value();
    UUID node = rejoinCandidate.node().value();
    if (rejoinCandidate.failover() == null) {
      return updateAnyRows(MARK_FENCED_REJOINED_SQL, cluster, node);
    }
    String sql = rejoinCandidate.passedOver() ? MARK_SKIPPED_REJOINED_SQL : MARK_REJOINED_SQL;
    return updateAnyRows(sql, cluster, node, rejoinCandidate.failover(), node);
  }

  @Override
  public boolean markCommitsResumed(UUID failoverId) throws FailoverLogException {
    return updateAnyRows(
        "update failover set awaits_standby = false where id = ? and awaits_standby", failoverId);
  }

  @Override
  public List<RejoinFailure> rejoinFailures() throws FailoverLogException {
    return statements.read(
        "select node_id, cause, retry_requested from rejoin_failure",
        row ->
            new RejoinFailure(
                new NodeId(row.getObject(1, UUID.class)), row.getString(2), row.getBoolean(3)));
  }

  @Override
  public void recordRejoinFailure(NodeId node, @Nullable String cause) throws FailoverLogException {
    if (cause == null) {
      updateAnyRows("delete from rejoin_failure where node_id = ?", node.value());
    } else {
      updateAnyRows(RECORD_REJOIN_FAILURE_SQL, cause, node.value());
    }
  }

  private boolean updateAnyRows(String sql, Object... parameters) throws FailoverLogException {
    return statements.updateWithoutLease(sql, parameters) > 0;
  }
}
