package org.failoverdashboard.failover.api;

import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.failoverdashboard.common.network.HostPort;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterPort;

/**
 * Settings with which a driver or proxy finds a cluster's primary.
 *
 * @param text contains the placeholders DATABASE, USER and DASHBOARD_HOST
 */
public record ConnectionSetting(String client, String text, String note) {

  /** Returns the settings for each supported client; none for a cluster without nodes. */
  public static List<ConnectionSetting> of(
      Cluster cluster, Optional<ClusterPort> port, int agentPort) {
    if (cluster.nodes().isEmpty()) {
      return List.of();
    }
    String hostList =
        cluster.nodes().stream()
            .map(node -> node.address().toString())
            .collect(Collectors.joining(","));
    String uri =
        "postgresql://USER@"
            + hostList
            + "/DATABASE?target_session_attrs=read-write&connect_timeout=2";
    String fencingNote =
        "Keep read-write: target_session_attrs=primary also connects to a fenced former primary.";
    Stream<ConnectionSetting> drivers =
        Stream.of(
            new ConnectionSetting(
                "libpq", uri, "For psql, psycopg and other drivers based on libpq. " + fencingNote),
            new ConnectionSetting(
                "JDBC",
                jdbcUrl(hostList),
                "Use a pool that retries, and keep loadBalanceHosts. Since driver 42.7.11, an attempt fails if it meets"
                    + " an unresponsive host first. In this driver, primary skips a fenced former primary."),
            new ConnectionSetting(
                "Npgsql",
                "Host="
                    + hostList
                    + ";Database=DATABASE;Username=USER;Target Session Attributes=read-write;Timeout=2;Host Recheck Seconds=1",
                "Keep read-write: primary and prefer-primary also connect to a fenced former primary."),
            new ConnectionSetting("pgx", uri, fencingNote));
    return Stream.concat(drivers, port.stream().flatMap(it -> proxies(cluster, it, agentPort)))
        .toList();
  }

  private static Stream<ConnectionSetting> proxies(
      Cluster cluster, ClusterPort port, int agentPort) {
    return Stream.of(
        new ConnectionSetting(
            "HAProxy",
            agentPort == 0
                ? "# HAProxy needs the agent. Set FAILOVER_AGENT_PORT.\n"
                : HaproxyConfiguration.writeSection(
                    cluster, port, new HostPort("DASHBOARD_HOST", agentPort)),
            "One section, for a file that you maintain yourself. DASHBOARD_HOST is the address at which HAProxy reaches Failover Dashboard."),
        new ConnectionSetting(
            "PgBouncer",
            """
            [databases]
            DATABASE = host=127.0.0.1 port=%s

            [pgbouncer]
            listen_addr = *
            listen_port = 6432
            auth_type = scram-sha-256
            auth_file = /etc/pgbouncer/userlist.txt
            admin_users = failover_pooler
            pool_mode = transaction
            server_login_retry = 1
            ignore_startup_parameters = extra_float_digits
            """
                .formatted(port.port()),
            "Connects through HAProxy on the same host. Add it to the cluster's poolers, so that switchovers pause it."));
  }

  /**
   * The random order lets a retry reach the primary before an unresponsive host uses up the shared
   * timeout.
   */
  public static String jdbcUrl(String hosts) {
    return "jdbc:postgresql://"
        + hosts
        + "/DATABASE?user=USER&targetServerType=primary&loadBalanceHosts=true"
        + "&connectTimeout=3&loginTimeout=4&hostRecheckSeconds=10";
  }
}
