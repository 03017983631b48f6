package org.failoverdashboard.lab;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.Objects;
import java.util.stream.Stream;
import org.failoverdashboard.common.network.HostPort;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.embedded.PostgresServer;
import org.failoverdashboard.lab.network.FaultProxy;
import org.jspecify.annotations.Nullable;

/**
 * One PostgreSQL server of a lab cluster, with its network proxies.
 *
 * @param name the name under which it streams
 * @param region the code of its region
 * @param clientProxy the proxy for instances and clients; null if they connect directly
 * @param replicationProxy the proxy for the other nodes; null if they connect directly
 */
public record LabNode(
    String name,
    String region,
    PostgresServer server,
    @Nullable FaultProxy clientProxy,
    @Nullable FaultProxy replicationProxy)
    implements AutoCloseable {

  /** Returns the address for instances and clients. */
  public HostPort address() {
    return addressVia(clientProxy);
  }

  /** Where the other nodes reach it. */
  public HostPort replicationAddress() {
    return addressVia(replicationProxy);
  }

  /**
   * Returns the proxy for instances and clients.
   *
   * @throws LabException if the lab was started without proxies
   */
  @Override
  public FaultProxy clientProxy() {
    return requireProxy(clientProxy);
  }

  /**
   * Between it and the other nodes.
   *
   * @throws LabException where the lab was started without proxies
   */
  @Override
  public FaultProxy replicationProxy() {
    return requireProxy(replicationProxy);
  }

  /** Whether it runs and says that it is not a standby; asked of the server itself. */
  public boolean isPrimary() {
    return queryBoolean("SELECT NOT pg_is_in_recovery()");
  }

  /** False if it cannot be queried, like {@link #isPrimary}. */
  public boolean isStandby() {
    return queryBoolean("SELECT pg_is_in_recovery()");
  }

  /** Whether it runs and receives WAL from where the others reach that node. */
  public boolean streamsFrom(LabNode primary) {
    return queryBoolean(
        "SELECT count(*) = 1 FROM pg_stat_wal_receiver WHERE status = 'streaming' AND sender_port = "
            + primary.replicationAddress().port());
  }

  /** How this node reaches its primary; contains the password. */
  String conninfo(LabNode primary, String user, String password) {
    HostPort primaryAddress = primary.replicationAddress();
    return "host=%s port=%d user=%s password=%s application_name=%s sslmode=disable gssencmode=disable"
        .formatted(primaryAddress.host(), primaryAddress.port(), user, password, name);
  }

  @Override
  public void close() {
    Stream.of(clientProxy, replicationProxy).filter(Objects::nonNull).forEach(FaultProxy::close);
    server.close();
  }

  private HostPort addressVia(@Nullable FaultProxy proxy) {
    return proxy == null ? server.address() : proxy.address();
  }

  private FaultProxy requireProxy(@Nullable FaultProxy proxy) {
    if (proxy == null) {
      throw new LabException(
          "The links of " + name + " have no proxies, so faults cannot be injected.");
    }
    return proxy;
  }

  private boolean queryBoolean(String sql) {
    if (!server.isRunning()) {
      return false;
    }
    try (Connection connection = server.connect("postgres")) {
      return Sql.one(connection, sql, row -> row.getBoolean(1));
    } catch (SQLException e) {
      return false;
    }
  }
}
