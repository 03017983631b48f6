package org.failoverdashboard.regions.api.postgres;

import java.util.List;
import org.failoverdashboard.common.network.HostPort;
import org.jspecify.annotations.Nullable;

/**
 * A server's replication role and connections, as read during discovery.
 *
 * @param systemIdentifier the same on all servers of a cluster
 * @param startedAt the postmaster start time, which identifies the server
 * @param clusterName the {@code cluster_name} setting; may be empty
 * @param streamsAs the {@code application_name} in {@code primary_conninfo}; null if unset or
 *     unreadable
 * @param sender the upstream server; null if not streaming
 * @param standbys the connected standbys
 */
public record ServerFacts(
    boolean inRecovery,
    String systemIdentifier,
    String startedAt,
    String clusterName,
    @Nullable String streamsAs,
    @Nullable HostPort sender,
    List<Standby> standbys) {

  /**
   * A row of {@code pg_stat_replication}.
   *
   * @param clientAddress null when it comes through a Unix socket
   */
  public record Standby(String applicationName, @Nullable String clientAddress) {}

  public ServerFacts {
    standbys = List.copyOf(standbys);
  }

  /**
   * Returns the server's own name, which may be empty. An unnamed standby streams as {@code
   * walreceiver} (PostgreSQL's walreceiver.c).
   */
  public String ownName() {
    String name = streamsAs == null ? clusterName : streamsAs;
    return name.isBlank() && inRecovery ? "walreceiver" : name;
  }
}
