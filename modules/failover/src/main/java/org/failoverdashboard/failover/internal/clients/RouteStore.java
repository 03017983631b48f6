package org.failoverdashboard.failover.internal.clients;

import jakarta.inject.Inject;
import java.sql.SQLException;
import java.time.Duration;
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

/**
 * Shares the state of routes between instances: what was done to each pooler, and who reaches the
 * client address.
 */
@SingletonBean
public record RouteStore(DataSource dataSource, LeaderLease lease) {
  /** Covers two tests of the client address. */
  static final Duration CONFIRMATION_LIFETIME = Duration.ofSeconds(15);

  /**
   * The recorded state of a pooler.
   *
   * @param primary the node that its server connections were opened to
   * @param paused the databases that must be resumed
   */
  record Route(NodeId primary, List<String> paused) {}

  @Inject
  public RouteStore {}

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

  /** Asks the other instances to confirm the client address, and returns one that recently did. */
  Optional<String> requestConfirmation(ClusterId cluster, NodeId primary, String instance)
      throws SQLException {
    return Sql.list(
            dataSource,
            """
            with request as (
              insert into route_confirmation (cluster_id, primary_node) values (?, ?)
              on conflict (cluster_id, primary_node) do update set requested_at = now()
              returning confirmed_by, confirmed_at)
            select confirmed_by from request
            where confirmed_by <> ? and confirmed_at > now() - ? * interval '1 ms'
            """,
            row -> row.getString(1),
            cluster.value(),
            primary.value(),
            instance,
            CONFIRMATION_LIFETIME.toMillis())
        .stream()
        .findFirst();
  }

  /** Writes nothing unless an instance has asked. */
  void confirm(ClusterId cluster, NodeId primary, String instance) throws SQLException {
    Sql.update(
        dataSource,
        """
        update route_confirmation set confirmed_by = ?, confirmed_at = now()
        where cluster_id = ? and primary_node = ? and requested_at > now() - ? * interval '1 ms'
        """,
        instance,
        cluster.value(),
        primary.value(),
        CONFIRMATION_LIFETIME.toMillis());
  }
}
