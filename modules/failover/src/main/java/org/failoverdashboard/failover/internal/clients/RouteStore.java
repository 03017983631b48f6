package org.failoverdashboard.failover.internal.clients;

import jakarta.inject.Inject;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import javax.sql.DataSource;
import org.failoverdashboard.common.SingletonBean;
import org.failoverdashboard.common.network.HostPort;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.failover.internal.instances.LeaderLease;
import org.failoverdashboard.failover.internal.repository.LeaseGuardedStatements;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.NodeId;

/** Records what was done to each pooler, so that the next leader instance can finish it. */
@SingletonBean
public final class RouteStore {
  /**
   * The recorded state of a pooler.
   *
   * @param primary the node that its server connections were opened to
   * @param paused the databases that must be resumed
   */
  record Route(NodeId primary, List<String> paused) {}

  private final DataSource dataSource;
  private final LeaderLease lease;

  @Inject
  public RouteStore(DataSource dataSource, LeaderLease lease) {
    this.dataSource = dataSource;
    this.lease = lease;
  }

  /**
   * Whether this instance holds the lease and the node is the published primary. The cached
   * inventory may be older.
   */
  boolean isCurrent(ClusterId cluster, NodeId primary) throws SQLException {
    return Sql.one(
        dataSource,
        LeaseGuardedStatements.LEASE_HELD_CTE
            + "select exists (select from held, cluster where id = ? and primary_node = ?)",
        row -> row.getBoolean(1),
        LeaderLease.NAME,
        lease.holder(),
        lease.token(),
        cluster.value(),
        primary.value());
  }

  Optional<Route> read(ClusterId cluster, HostPort pooler) throws SQLException {
    return Sql.list(
            dataSource,
            "select primary_node, paused from pooler_route where cluster_id = ? and pooler = ?",
            row ->
                new Route(
                    new NodeId(row.getObject(1, UUID.class)),
                    List.of((String[]) row.getArray(2).getArray())),
            cluster.value(),
            pooler.toString())
        .stream()
        .findFirst();
  }

  void write(ClusterId cluster, HostPort pooler, Route route) throws SQLException {
    int updatedRows =
        Sql.update(
            dataSource,
            LeaseGuardedStatements.LEASE_HELD_CTE
                + """
                insert into pooler_route (cluster_id, pooler, primary_node, paused)
                select ?, ?, ?, string_to_array(?, ',') from held
                on conflict (cluster_id, pooler) do update
                  set primary_node = excluded.primary_node, paused = excluded.paused
                """,
            LeaderLease.NAME,
            lease.holder(),
            lease.token(),
            cluster.value(),
            pooler.toString(),
            route.primary().value(),
            String.join(",", route.paused()));
    if (updatedRows != 1) {
      throw new SQLException("this instance is no longer the leader");
    }
  }

  /**
   * Forgets a removed pooler, so that adding it after a later failover does not disconnect its
   * clients.
   */
  void delete(ClusterId cluster, HostPort pooler) throws SQLException {
    Sql.update(
        dataSource,
        "delete from pooler_route where cluster_id = ? and pooler = ? and paused = '{}'",
        cluster.value(),
        pooler.toString());
  }
}
