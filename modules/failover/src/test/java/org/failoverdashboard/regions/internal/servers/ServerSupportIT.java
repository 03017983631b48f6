package org.failoverdashboard.regions.internal.servers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.failoverdashboard.common.errors.InvalidInputException;
import org.failoverdashboard.common.network.ServerTls;
import org.failoverdashboard.common.time.SystemTime;
import org.failoverdashboard.embedded.ChildProcess;
import org.failoverdashboard.embedded.PortAllocator;
import org.failoverdashboard.embedded.PostgresServer;
import org.failoverdashboard.embedded.PostgresSettings;
import org.failoverdashboard.embedded.ProcessUser;
import org.failoverdashboard.fixtures.Eventually;
import org.failoverdashboard.lab.SqlClient;
import org.failoverdashboard.regions.api.edits.ClusterDiscovery.DiscoveredCluster;
import org.failoverdashboard.regions.api.edits.DiscoveryForm;
import org.failoverdashboard.regions.api.inventory.Inventory;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Discovers a real Pgpool-II, and a PostgreSQL server that imitates managed services. */
@Timeout(120)
@Tag("routing")
class ServerSupportIT {
  private static final String PASSWORD = "secret";
  @TempDir private static Path directory;
  @AutoClose private static PostgresServer server;

  @BeforeAll
  static void start() {
    server =
        new PostgresServer(
            PostgresSettings.of(
                "one", directory.resolve("one"), PortAllocator.shared().next(), PASSWORD),
            new SystemTime());
    server.start();
  }

  @Test
  void discoveryRejectsAuroraServer() {
    SqlClient.on(server, "postgres").execute("create database aurora");
    SqlClient.on(server, "aurora")
        .execute(
            "set allow_system_table_mods = on",
            "alter view pg_stat_wal_receiver rename to original",
            """
            create function unsupported() returns setof original language plpgsql as $$ begin
              raise feature_not_supported using message =
                'Function pg_stat_get_wal_receiver() is currently not supported in Aurora';
            end $$
            """,
            "create view pg_catalog.pg_stat_wal_receiver as select * from unsupported()");

    assertThatThrownBy(() -> discover(server.port(), "aurora", "postgres"))
        .isInstanceOf(InvalidInputException.class)
        .hasMessageContainingAll("Amazon Aurora", "cannot be monitored");
  }

  @Test
  void documentedSetupForManagedServicesNeedsNoSuperuser() throws IOException {
    SqlClient sql = SqlClient.on(server, "postgres");
    sql.execute(
        "create role customer createrole", "grant pg_monitor to customer with admin option");
    String roles = Files.readString(Path.of("../regions/src/main/sql/roles.sql"));
    String documentation =
        Files.readString(Path.of("../../docs/reference/compatibility.md"))
            .split("```(sql)?", -1)[1];

    assertThatThrownBy(() -> sql.execute("set role customer", roles))
        .hasMessageContaining("permission denied");
    sql.execute("set role customer", documentation.replace("'...'", "'" + PASSWORD + "'"));

    assertThat(discover(server.port(), "postgres", "failover").complete()).isTrue();
  }

  @Test
  void discoveryRejectsPgpoolEndpoint() throws IOException {
    int port = PortAllocator.shared().next();
    Path pgpoolDirectory = Files.createDirectory(directory.resolve("pgpool"));
    Files.writeString(pgpoolDirectory.resolve("pcp.conf"), "");
    Files.writeString(pgpoolDirectory.resolve("pool_passwd"), "postgres:TEXT" + PASSWORD + "\n");
    Files.writeString(
        pgpoolDirectory.resolve("pgpool.conf"),
        """
        backend_clustering_mode = 'streaming_replication'
        listen_addresses = '127.0.0.1'
        port = %d
        pcp_listen_addresses = ''
        backend_hostname0 = '127.0.0.1'
        backend_port0 = %d
        backend_weight0 = 1
        sr_check_user = 'postgres'
        num_init_children = 2
        socket_dir = '%3$s'
        pcp_socket_dir = '%3$s'
        logdir = '%3$s'
        pid_file_name = '%3$s/pid'
        """
            .formatted(port, server.port(), pgpoolDirectory));
    ChildProcess pgpool =
        ChildProcess.start(
            new ProcessUser.CurrentOsUser(),
            List.of(
                "/usr/sbin/pgpool",
                "-n",
                "-f",
                pgpoolDirectory + "/pgpool.conf",
                "-F",
                pgpoolDirectory + "/pcp.conf"),
            Map.of(),
            pgpoolDirectory,
            pgpoolDirectory.resolve("log"));
    try {
      Eventually.holds(
          "Pgpool-II listens",
          Duration.ofSeconds(30),
          () -> !pgpool.isAlive() || pgpool.logTail().contains("successfully started"));

      assertThatThrownBy(() -> discover(port, "postgres", "postgres"))
          .as(pgpool.logTail())
          .hasMessageContaining("this is Pgpool-II");
    } finally {
      // An orderly stop releases its shared memory.
      ProcessHandle.of(pgpool.pid()).ifPresent(ProcessHandle::destroy);
      pgpool.awaitExit(Duration.ofSeconds(10));
      pgpool.killTree();
    }
  }

  private static DiscoveredCluster discover(int port, String database, String user) {
    JdbcClusterDiscovery discovery = new JdbcClusterDiscovery();
    discovery.inventory =
        (Inventory)
            Proxy.newProxyInstance(
                Inventory.class.getClassLoader(),
                new Class<?>[] {Inventory.class},
                (_, _, _) -> ServerTls.PREFERRED);
    discovery.addresses = new NodeAddressAllowlist(List.of());
    return discovery.discover(
        new DiscoveryForm(
            "orders", "127.0.0.1", port, database, user, PASSWORD, null, "eu", null, null, false));
  }
}
