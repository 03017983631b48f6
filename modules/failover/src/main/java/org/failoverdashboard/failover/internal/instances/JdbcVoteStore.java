package org.failoverdashboard.failover.internal.instances;

import jakarta.inject.Inject;
import java.sql.SQLException;
import java.time.Duration;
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
      with cast_now as (
        insert into vote (cluster_id, observer, about, diagnosis) values (?, ?, ?, ?)
        on conflict (cluster_id, observer, about)
          do update set diagnosis = excluded.diagnosis, cast_at = clock_timestamp()
        returning observer, diagnosis, set_config('synchronous_commit', 'off', true))
      select observer, diagnosis from cast_now
      union all
      select observer, diagnosis from vote
      where cluster_id = ? and observer <> ? and about = ?
        and cast_at > clock_timestamp() - ? * interval '1 ms'
      """;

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
  private final String instanceName;

  @Inject
  public JdbcVoteStore(DataSource database, @Setting.Value(Setting.INSTANCE) String instanceName) {
    this.database = database;
    this.instanceName = instanceName;
  }

  @Override
  public List<InstanceVote> castAndRead(ClusterId cluster, NodeId nodeId, Diagnosis diagnosis)
      throws FailoverLogException {
    UUID clusterId = cluster.value();
    try {
      return Sql.list(
          database,
          CAST_AND_READ_SQL,
          row -> new InstanceVote(row.getString(1), Diagnosis.Kind.valueOf(row.getString(2))),
          clusterId,
          instanceName,
          nodeId.value(),
          diagnosis.kind().name(),
          clusterId,
          instanceName,
          nodeId.value(),
          MAX_VOTE_AGE.toMillis());
    } catch (SQLException failure) {
      throw unavailableError(failure);
    }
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
  public List<SnapshotFactory.KnownInstance> observers() throws SQLException {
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
