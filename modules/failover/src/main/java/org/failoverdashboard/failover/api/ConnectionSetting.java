package org.failoverdashboard.failover.api;

import java.util.List;
import java.util.stream.Collectors;
import org.failoverdashboard.regions.api.inventory.Cluster;

/**
 * Settings with which a driver or proxy finds a cluster's primary.
 *
 * @param text contains the placeholders DATABASE, USER and DASHBOARD_HOST
 */
public record ConnectionSetting(String client, String text, String note) {

  /** Returns the settings for each supported client; none for a cluster without nodes. */
  public static List<ConnectionSetting> of(Cluster cluster, int agentPort) {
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
    return List.of(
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
        new ConnectionSetting("pgx", uri, fencingNote),
        new ConnectionSetting(
            "HAProxy",
            haproxyConfig(cluster, agentPort),
            "DASHBOARD_HOST is the address at which HAProxy reaches Failover Dashboard."),
        new ConnectionSetting(
            "PgBouncer",
            """
            [databases]
            DATABASE = host=127.0.0.1 port=5432

            [pgbouncer]
            listen_addr = *
            listen_port = 6432
            auth_type = scram-sha-256
            auth_file = /etc/pgbouncer/userlist.txt
            admin_users = failover_pooler
            pool_mode = transaction
            server_login_retry = 1
            ignore_startup_parameters = extra_float_digits
            """,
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

  private static String haproxyConfig(Cluster cluster, int agentPort) {
    return """
    listen %s
      mode tcp
      bind :5432
      timeout connect 5s
      timeout client 1h
      timeout server 1h
      retries 20
      option redispatch 1
      default-server agent-check agent-addr DASHBOARD_HOST agent-port %s agent-inter 500ms on-marked-down shutdown-sessions
    """
            .formatted(cluster.name(), agentPort)
        + cluster.nodes().stream()
            .map(node ->
                "  server %s %s agent-send \"/lb/v1/clusters/%s/nodes/%s/primary\\n\"\n"
                    .formatted(node.name(), node.address(), cluster.name(), node.name()))
            .collect(Collectors.joining());
  }
}
