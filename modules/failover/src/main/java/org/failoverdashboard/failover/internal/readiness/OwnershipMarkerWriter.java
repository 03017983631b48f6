package org.failoverdashboard.failover.internal.readiness;

import static org.failoverdashboard.common.postgres.Sql.execute;

import jakarta.inject.Inject;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import org.failoverdashboard.common.SingletonBean;
import org.failoverdashboard.common.postgres.Transactions;
import org.failoverdashboard.common.settings.Setting;
import org.failoverdashboard.core.plan.FailoverLogException;
import org.failoverdashboard.core.readiness.OwnershipMarker;
import org.failoverdashboard.core.readiness.OwnershipResolver;
import org.failoverdashboard.core.supervise.fleet.Leadership;
import org.failoverdashboard.failover.internal.repository.JdbcFailoverRepository;
import org.failoverdashboard.failover.internal.servers.ManagerDetectionSql;
import org.failoverdashboard.failover.internal.servers.NodeSql;
import org.failoverdashboard.monitoring.api.observations.ClusterObserved;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.monitoring.api.sql.NodeConnections;
import org.failoverdashboard.monitoring.api.sql.ServerSettingsSql;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.Node;

/**
 * Writes the ownership marker, with the installation and the term, on each primary.
 *
 * <p>The marker is the role's own {@code application_name} setting in {@code template0}. Setting it
 * needs no privilege (PostgreSQL manual, ALTER ROLE) and affects no session, because that database
 * allows no connections. Every role can read it, and it survives replication, base backups and
 * rewinds.
 */
@SingletonBean
public final class OwnershipMarkerWriter {
  private static final Logger LOG = System.getLogger(OwnershipMarkerWriter.class.getName());
  private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(2);

  /** Any role can store such a setting, so only those of roles that may promote are markers. */
  static final String MARKERS_SQL =
      """
      select substr(setting, 1 + length('application_name=')) as hold
      from pg_db_role_setting, unnest(setconfig) setting
      where setting like 'application_name=%s%%'
        and setdatabase = (select oid from pg_database where datname = 'template0')
        and setrole <> 0 and (pg_get_userbyid(setrole) = current_user or %s)\
      """
          .formatted(OwnershipMarker.PREFIX, ManagerDetectionSql.mayPromote("setrole"));

  /** Serializes writers across roles. Any login can hold this lock, which must not block them. */
  private static final String LOCK_SQL =
      """
      select pg_advisory_xact_lock(hashtext('failover-dashboard'))
      where not exists (select from pg_locks left join pg_stat_activity using (pid)
        where locktype = 'advisory' and objid = hashtext('failover-dashboard')::oid
          and (usesysid is null or not %s))
      """
          .formatted(ManagerDetectionSql.mayPromote("usesysid"));

  private static final String UNCHANGED_SQL =
      """
      select not %s and not pg_is_in_recovery()
        and coalesce((select string_agg(hold, '\n' order by hold collate "C") from (%s) holds), '') = '%s'
      """;

  private final NodeConnections connections;
  private final JdbcFailoverRepository repository;
  private final Leadership leadership;
  private final String instanceName;

  @Inject
  public OwnershipMarkerWriter(
      NodeConnections connections,
      JdbcFailoverRepository repository,
      Leadership leadership,
      @Setting.Value(Setting.INSTANCE) String instanceName) {
    this.connections = connections;
    this.repository = repository;
    this.leadership = leadership;
    this.instanceName = instanceName;
  }

  /**
   * Reconciles the markers on the servers with the control database. Idempotent.
   *
   * @param ownership the latest inspection
   * @return false if a marker was written and the servers must be inspected again
   */
  public boolean reconcile(ClusterObserved observed, OwnershipResolver ownership) {
    Cluster cluster = observed.observations().cluster();
    if (!leadership.leading()) {
      return true;
    }
    // Also for paused clusters, as all are after a restore: routing depends on it.
    restoreTerm(
        ownership
            .publishedLater(cluster)
            .map(server -> cluster.withTerm(ownership.termOn(server, cluster), server.node().id()))
            .orElse(cluster));
    // A recovery pauses every cluster, but the old members may return at any time.
    if (cluster.paused() && !ownership.hasInheritedMarker()) {
      return true;
    }
    Optional<OwnershipMarker> missingMarker = ownership.markerToWrite(cluster, instanceName);
    Optional<Node> primary =
        observed
            .observations()
            .primary()
            .filter(NodeObservations::acceptsWrites)
            .map(NodeObservations::node)
            .filter(node -> !node.maintenance());
    return missingMarker.isEmpty()
        || primary.isEmpty()
        || !tryWriteMarker(primary.get(), ownership.markersOn(primary.get()), missingMarker.get());
  }

  /** The control database may have lost a term that this instance or a server still knows. */
  private void restoreTerm(Cluster cluster) {
    try {
      repository.restoreTerm(cluster, leadership.token());
    } catch (FailoverLogException failure) {
      LOG.log(
          Level.DEBUG, "term {0} of {1}: {2}", cluster.term(), cluster.name(), failure.reason());
    }
  }

  /** Returns whether the marker may have changed, by this write or a concurrent one. */
  private boolean tryWriteMarker(Node primary, String before, OwnershipMarker ownershipMarker) {
    try {
      connections.withNewConnection(
          primary, QUERY_TIMEOUT, connection -> write(connection, before, ownershipMarker.text()));
      return true;
    } catch (SQLException failure) {
      LOG.log(
          Level.INFO,
          "Could not write the ownership marker on {0}: {1}",
          primary.name(),
          failure.getMessage());
      return false;
    }
  }

  /**
   * Writes as an ordinary client session, so that a switchover ends or awaits it before reading the
   * final WAL position.
   *
   * @return false if the markers changed meanwhile or the server no longer accepts writes
   */
  static boolean write(Connection connection, String before, String marker) throws SQLException {
    execute(connection, "set application_name = 'failover-dashboard: hold'");
    return Transactions.call(
        connection,
        _ -> {
          execute(
              connection,
              "set transaction read write",
              "set local synchronous_commit = local",
              "set local lock_timeout = '2s'",
              LOCK_SQL);
          String markerUnchanged =
              NodeSql.text(
                  connection,
                  UNCHANGED_SQL.formatted(
                      ServerSettingsSql.IS_FENCED_SQL, MARKERS_SQL, before.replace("'", "''")));
          if (!markerUnchanged.equals("t")) {
            return false;
          }
          execute(
              connection,
              "alter role current_user in database template0 set application_name = '%s'"
                  .formatted(marker.replace("'", "''")));
          return true;
        });
  }
}
