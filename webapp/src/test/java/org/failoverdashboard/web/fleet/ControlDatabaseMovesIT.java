package org.failoverdashboard.web.fleet;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.failoverdashboard.common.network.HostPort;
import org.failoverdashboard.embedded.LibertyServer;
import org.failoverdashboard.embedded.PostgresServer;
import org.failoverdashboard.fixtures.Eventually;
import org.failoverdashboard.fixtures.deployment.Deployment;
import org.failoverdashboard.lab.network.FaultProxy;
import org.failoverdashboard.web.Programs;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The control database fails over by pointing its host name to a promoted copy. The former server
 * keeps running and accepting writes.
 */
@Tag("control-plane")
@Tag("fault")
final class ControlDatabaseMovesIT {
  private static final String OLD_ADDRESS = "127.0.201.1";
  private static final String NEW_ADDRESS = "127.0.202.1";
  private static final Duration START_TIMEOUT = Duration.ofMinutes(4);

  /** Far less than the ten minutes for which the pool keeps a session. */
  private static final Duration SWITCH_TIMEOUT = Duration.ofSeconds(40);

  private static final String SESSIONS_SQL =
      "select pid from pg_stat_activity where application_name = 'failover-dashboard'";

  @AutoClose private final Deployment deployment = Deployment.temporary(Programs.REPOSITORY);
  private final Path hosts = deployment.directory().resolve("hosts");

  @Test
  void instanceFollowsControlDatabaseToNewServer() throws IOException {
    int port = Deployment.freePort();
    PostgresServer primary = deployment.startControlDatabase();
    try (FleetControlDatabase oldDatabase = new FleetControlDatabase(primary);
        FleetControlDatabase standby =
            new FleetControlDatabase(deployment.startStandby(primary, Deployment.freePort()));
        FaultProxy _ = proxyAt(OLD_ADDRESS, port, oldDatabase);
        FaultProxy _ = proxyAt(NEW_ADDRESS, port, standby)) {
      pointHostNameAt(OLD_ADDRESS);
      LibertyServer instance = startInstance(port);
      Eventually.holds(
          "it has its tables", START_TIMEOUT, () -> hasLease(oldDatabase) && hasLease(standby));
      Eventually.holds("it leads", START_TIMEOUT, () -> oldDatabase.leader().isPresent());

      assertThat(standby.queryColumn("select pg_promote()")).containsExactly("t");
      Eventually.holds("the copied lease has run out", () -> standby.leader().isEmpty());
      assertThat(oldDatabase.leader()).as("while the name leads there").contains("one");
      pointHostNameAt(NEW_ADDRESS);

      Eventually.holds(
          "it leads on the new server", SWITCH_TIMEOUT, () -> standby.leader().isPresent());
      Eventually.holds(
          "it has left the old one",
          SWITCH_TIMEOUT,
          () -> oldDatabase.leader().isEmpty() && oldDatabase.queryColumn(SESSIONS_SQL).isEmpty());
      assertThat(instance.log()).content().containsOnlyOnce("The control database has failed over");
    }
  }

  private static boolean hasLease(FleetControlDatabase database) {
    return !database.queryColumn("select 1 from pg_tables where tablename = 'lease'").isEmpty();
  }

  private FaultProxy proxyAt(String address, int port, FleetControlDatabase database) {
    return FaultProxy.forClientsAt(
        new HostPort(address, port), database.server().address(), deployment.time());
  }

  private void pointHostNameAt(String address) throws IOException {
    Files.write(
        hosts,
        List.of(
            "127.0.0.1 localhost " + InetAddress.getLocalHost().getHostName(),
            address + " control.lab"));
  }

  /** Without a Redis, which no decision reads. */
  private LibertyServer startInstance(int port) {
    HostPort noRedis = new HostPort("127.0.0.1", Deployment.freePort());
    return deployment.startLiberty(
        "one",
        Programs.REPOSITORY,
        Deployment.instanceSettings("one", new HostPort("control.lab", port), noRedis),
        List.of(
            "-XX:TieredStopAtLevel=1",
            "-Djdk.net.hosts.file=" + hosts,
            "-Dsun.net.inetaddr.ttl=1"));
  }
}
