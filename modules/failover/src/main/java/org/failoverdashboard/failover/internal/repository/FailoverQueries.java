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
import org.failoverdashboard.core.plan.FailoverClaim;
import org.failoverdashboard.core.plan.FailoverLogException;
import org.failoverdashboard.core.supervise.rejoin.RejoinCandidate;
import org.failoverdashboard.monitoring.api.observations.RejoinFailure;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.Inventory;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.jspecify.annotations.Nullable;

/** Reads what is recorded of failovers. */
final class FailoverQueries {
  private static final String RUNNING =
      """
      select id, incident_id, cluster_id, term, target,
      %s
      from failover where state = 'RUNNING'
      """
          .formatted(TopologyRowMapper.COLUMNS);

  private static final String FAILING_OVER =
      "select cluster_id from failover where state = 'RUNNING'";

  /** Ignores end times in the future, which predate a clock correction. */
  private static final String SINCE_LAST =
      """
      select cluster_id, (extract(epoch from clock_timestamp() - max(ended_at)) * 1000)::bigint
      from failover where state = 'COMPLETED' and target is null
        and ended_at <= clock_timestamp() group by cluster_id
      """;

  /**
   * Lists each node once: for its latest failover, or else for its fencing. Skips clusters with a
   * running failover, whose standbys are detached on purpose.
   */
  private static final String LEFTOVERS =
      """
      with replaced as (
        select distinct on (cluster_id, old_primary) *
        from failover where state = 'COMPLETED'
        order by cluster_id, old_primary, term desc),
      leftover as (
        select id, incident_id, cluster_id, old_primary as node_id, false as passed_over,
               awaits_standby
        from replaced where rejoined_at is null
        union all
        select failover.id, incident_id, cluster_id, node_id, true, false
        from failover join failover_step on failover_id = failover.id
        where state = 'COMPLETED' and step = 'PROMOTE' and node_id <> new_primary
          and failover_step.rejoined_at is null
          and not exists (select from replaced
                          where replaced.cluster_id = failover.cluster_id
                            and replaced.term > failover.term and old_primary = node_id)),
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
                                         where failover.id = stranded.id and nothing_lost)
      from stranded join cluster on cluster.id = cluster_id
      where primary_node is not null and not exists (select from failover running
                        where running.cluster_id = cluster.id and running.state = 'RUNNING')
      """;

  private static final String AMBIGUOUS_TIMELINES =
      """
      select distinct old_timeline + 1
      from failover join failover_step on failover_step.failover_id = failover.id
      where cluster_id = ? and step = 'PROMOTE' and node_id <> new_primary
      """;

  private static final String TIMELINES_LEFT_WHOLE =
      """
      select old_timeline from failover
      where cluster_id = ? and state = 'COMPLETED' and new_primary is not null
      group by old_timeline having bool_and(nothing_lost)
      """;

  private static final String UNDONE =
      "select 1 from failover where cluster_id = ? and term = ? and state = 'ABANDONED'";

  private static final String PROMOTING =
      """
      select failover.cluster_id, failover_step.node_id
      from failover join failover_step on failover_step.failover_id = failover.id
      where failover.state = 'RUNNING' and failover_step.step = 'PROMOTE'
      order by failover_step.intended_at
      """;

  private static final String FENCED_REJOINED =
      """
      update stray_fence set rejoined_at = clock_timestamp()
      where cluster_id = ? and node_id = ? and rejoined_at is null
      """;

  /** Also closes the fencing rows, which would otherwise list the node again. */
  private static final String WITH_FENCES = "with fenced as (" + FENCED_REJOINED + ")";

  private static final String REJOINED =
      WITH_FENCES
          + """
          update failover set rejoined_at = clock_timestamp()
          where id = ? and old_primary = ? and rejoined_at is null
          """;

  private static final String PASSED_OVER_REJOINED =
      WITH_FENCES
          + """
          update failover_step set rejoined_at = clock_timestamp()
          where failover_id = ? and node_id = ? and step = 'PROMOTE' and rejoined_at is null
          """;

  private static final String RECORD_REJOIN_FAILURE =
      """
      insert into rejoin_failure (node_id, cause) select id, ? from node where id = ?
      on conflict (node_id) do update set cause = excluded.cause, retry_requested = false
      """;

  private final LeaseGuardedStatements statements;
  private final Inventory inventory;

  FailoverQueries(LeaseGuardedStatements statements, Inventory inventory) {
    this.statements = statements;
    this.inventory = inventory;
  }

  List<FailoverClaim> running(long token) throws FailoverLogException {
    return statements.read(RUNNING, row -> claim(row, token)).stream()
        .flatMap(Optional::stream)
        .toList();
  }

  /** Empty of a cluster that is no longer in the inventory. */
  private Optional<FailoverClaim> claim(ResultSet row, long token) throws SQLException {
    UUID id = row.getObject(1, UUID.class);
    UUID incident = row.getObject(2, UUID.class);
    long term = row.getLong(4);
    UUID target = row.getObject(5, UUID.class);
    Optional<Cluster> cluster = inventory.cluster(new ClusterId(row.getObject(3, UUID.class)));
    if (cluster.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        new FailoverClaim(
            id,
            incident,
            term,
            TopologyRowMapper.read(row, cluster.get()),
            token,
            target == null ? null : new NodeId(target)));
  }

  Set<ClusterId> failingOver() throws FailoverLogException {
    return Set.copyOf(
        statements.read(FAILING_OVER, row -> new ClusterId(row.getObject(1, UUID.class))));
  }

  Map<ClusterId, NodeId> promoting() throws FailoverLogException {
    Map<ClusterId, NodeId> newest = new HashMap<>();
    statements
        .read(
            PROMOTING,
            row ->
                Map.entry(
                    new ClusterId(row.getObject(1, UUID.class)),
                    new NodeId(row.getObject(2, UUID.class))))
        .forEach(promoting -> newest.put(promoting.getKey(), promoting.getValue()));
    return newest;
  }

  Map<ClusterId, Duration> sinceLast() throws FailoverLogException {
    Map<ClusterId, Duration> since = new HashMap<>();
    statements
        .read(
            SINCE_LAST,
            row ->
                Map.entry(
                    new ClusterId(row.getObject(1, UUID.class)),
                    Duration.ofMillis(Math.max(0, row.getLong(2)))))
        .forEach(ended -> since.put(ended.getKey(), ended.getValue()));
    return since;
  }

  Set<Integer> ambiguousTimelines(ClusterId cluster) throws FailoverLogException {
    return Set.copyOf(statements.read(AMBIGUOUS_TIMELINES, row -> row.getInt(1), cluster.value()));
  }

  Set<Integer> timelinesLeftWhole(ClusterId cluster) throws FailoverLogException {
    return Set.copyOf(statements.read(TIMELINES_LEFT_WHOLE, row -> row.getInt(1), cluster.value()));
  }

  boolean undone(ClusterId cluster, long term) throws FailoverLogException {
    return !statements.read(UNDONE, row -> row.getInt(1), cluster.value(), term).isEmpty();
  }

  List<RejoinCandidate> rejoinCandidates() throws FailoverLogException {
    return statements.read(
        LEFTOVERS,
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
                row.getBoolean(9)));
  }

  boolean rejoined(RejoinCandidate rejoinCandidate) throws FailoverLogException {
    UUID cluster = rejoinCandidate.cluster().value();
    UUID node = rejoinCandidate.node().value();
    if (rejoinCandidate.failover() == null) {
      return change(FENCED_REJOINED, cluster, node);
    }
    String sql = rejoinCandidate.passedOver() ? PASSED_OVER_REJOINED : REJOINED;
    return change(sql, cluster, node, rejoinCandidate.failover(), node);
  }

  boolean markCommitsResumed(UUID failover) throws FailoverLogException {
    return change(
        "update failover set awaits_standby = false where id = ? and awaits_standby", failover);
  }

  List<RejoinFailure> rejoinFailures() throws FailoverLogException {
    return statements.read(
        "select node_id, cause, retry_requested from rejoin_failure",
        row ->
            new RejoinFailure(
                new NodeId(row.getObject(1, UUID.class)), row.getString(2), row.getBoolean(3)));
  }

  void recordRejoinFailure(NodeId node, @Nullable String cause) throws FailoverLogException {
    if (cause == null) {
      change("delete from rejoin_failure where node_id = ?", node.value());
    } else {
      change(RECORD_REJOIN_FAILURE, cause, node.value());
    }
  }

  private boolean change(String sql, Object... parameters) throws FailoverLogException {
    return statements.execute(
        sql,
        statement -> {
          for (int i = 0; i < parameters.length; i++) {
            statement.setObject(i + 1, parameters[i]);
          }
          return statement.executeUpdate() > 0;
        });
  }
}
