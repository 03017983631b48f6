package org.failoverdashboard.failover.internal.instances;

import static org.failoverdashboard.failover.internal.instances.StatementBatcher.Statement.column;

import jakarta.inject.Inject;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import javax.sql.DataSource;
import org.failoverdashboard.common.SingletonBean;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.common.settings.Setting;
import org.failoverdashboard.core.api.InstanceVote;
import org.failoverdashboard.core.plan.FailoverLogException;
import org.failoverdashboard.core.supervise.fleet.SnapshotFactory;
import org.failoverdashboard.core.supervise.fleet.Voters;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.jspecify.annotations.Nullable;

/** Stores the instances' votes on a primary's health in the control database. */
@SingletonBean
public final class JdbcVoteStore implements Voters {
  /** A vote older than this, by the database's clock, no longer counts. */
  private static final Duration MAX_VOTE_AGE = Duration.ofSeconds(2);

  /**
   * A vote is repeated until it is obsolete, so its commit does not wait for a disk or a standby.
   */
  private static final String CAST_AND_READ_SQL =
      """
      with ballot as (
        select * from unnest(?::text[]::uuid[], ?::text[]::uuid[], ?::text[])
          with ordinality given (cluster_id, about, diagnosis, place)
        where %s is not null),
      cast_now as (
        insert into vote (cluster_id, observer, about, diagnosis)
        select distinct on (cluster_id, about) cluster_id, ?, about, diagnosis
        from ballot order by cluster_id, about, place desc
        on conflict (cluster_id, observer, about) do update
          set diagnosis = excluded.diagnosis, cast_at = clock_timestamp()
        returning cluster_id, about, observer, set_config('synchronous_commit', 'off', true))
      select place, observer, diagnosis from ballot join cast_now using (cluster_id, about)
      union all
      select place, observer, vote.diagnosis from ballot join vote using (cluster_id, about)
      where observer <> ? and cast_at > clock_timestamp() - ? * interval '1 ms'
      """
          .formatted(StatementBatcher.LIMIT_LOCK_WAIT_SQL);

  private static final String SUSPECTED_CLUSTERS_SQL =
      """
      select distinct cluster_id from vote
      where observer <> ? and cast_at > clock_timestamp() - ? * interval '1 ms'
        and diagnosis in (%s)
      """
          .formatted(
              Arrays.stream(Diagnosis.Kind.values())
                  .filter(Diagnosis.Kind::primaryLost)
                  .map(kind -> "'" + kind + "'")
                  .collect(Collectors.joining(", ")));

  /** Instances write a heartbeat every second. */
  private static final String INSTANCES_SQL =
      """
      select name, region, seen_at < clock_timestamp() - interval '3 s' from observer
      """;

  private final DataSource database;
  private final StatementBatcher batcher;
  private final StatementBatcher.Statement<List<InstanceVote>> exchange = this::castAll;
  private final String instanceName;

  @Inject
  public JdbcVoteStore(
      DataSource database,
      StatementBatcher batcher,
      @Setting.Value(Setting.INSTANCE) String instanceName) {
    this.database = database;
    this.batcher = batcher;
    this.instanceName = instanceName;
  }

  @Override
  public List<InstanceVote> castAndRead(ClusterId cluster, NodeId nodeId, Diagnosis diagnosis)
      throws FailoverLogException {
    try {
      return batcher.execute(exchange, cluster.value(), nodeId.value(), diagnosis.kind());
    } catch (SQLException failure) {
      throw unavailableError(failure);
    }
  }

  private List<List<InstanceVote>> castAll(Connection connection, List<@Nullable Object[]> rows)
      throws SQLException {
    List<List<InstanceVote>> votes = new ArrayList<>();
    rows.forEach(_ -> votes.add(new ArrayList<>()));
    Sql.each(
        connection,
        CAST_AND_READ_SQL,
        row ->
            votes
                .get(row.getInt(1) - 1)
                .add(new InstanceVote(row.getString(2), Diagnosis.Kind.valueOf(row.getString(3)))),
        column(rows, 0),
        column(rows, 1),
        column(rows, 2),
        instanceName,
        instanceName,
        MAX_VOTE_AGE.toMillis());
    return votes;
  }

  @Override
  public Set<ClusterId> suspected() throws FailoverLogException {
    try {
      return new HashSet<>(
          Sql.list(
              database,
              SUSPECTED_CLUSTERS_SQL,
              row -> new ClusterId(row.getObject(1, UUID.class)),
              instanceName,
              MAX_VOTE_AGE.toMillis()));
    } catch (SQLException failure) {
      throw unavailableError(failure);
    }
  }

  /** Returns all registered instances, including unresponsive ones. */
  public List<SnapshotFactory.KnownInstance> instances() throws SQLException {
    return Sql.list(
        database,
        INSTANCES_SQL,
        row ->
            new SnapshotFactory.KnownInstance(
                row.getString(1), row.getString(2), row.getBoolean(3)));
  }

  private static FailoverLogException unavailableError(SQLException failure) {
    String message = String.valueOf(failure.getMessage());
    return new FailoverLogException(FailoverLogException.Kind.UNAVAILABLE, message, failure);
  }
}
