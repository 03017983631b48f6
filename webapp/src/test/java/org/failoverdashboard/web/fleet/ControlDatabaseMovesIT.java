package org.failoverdashboard.web.fleet;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.failoverdashboard.common.network.HostPort;
import org.failoverdashboard.common.time.SystemTime;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.embedded.InstallationSecrets;
import org.failoverdashboard.embedded.LibertyServer;
import org.failoverdashboard.embedded.LibertySettings;
import org.failoverdashboard.embedded.PortAllocator;
import org.failoverdashboard.fixtures.Eventually;
import org.failoverdashboard.lab.network.FaultProxy;
import org.failoverdashboard.web.Programs;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The control database is failed over by turning its name to a promoted copy, and nobody stops the
 * old server, which goes on taking writes.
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

  @TempDir private Path directory;
  private final Time time = new SystemTime();

  @Test
  void instanceFollowsControlDatabaseToNewServer() throws IOException {
    Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwx--x--x"));
    InstallationSecrets secrets = InstallationSecrets.in(directory);
    int port = PortAllocator.shared().next();
    try (FleetControlDatabase oldDatabase = FleetControlDatabase.start(directory, secrets, time);
        FleetControlDatabase standby =
            oldDatabase.startStandby(directory.resolve("standby"), time);
        FaultProxy _ = proxyAt(OLD_ADDRESS, port, oldDatabase);
        FaultProxy _ = proxyAt(NEW_ADDRESS, port, standby);
        LibertyServer instance = createInstance(oldDatabase, secrets, port)) {
      pointHostNameAt(OLD_ADDRESS);
      instance.start();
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
    return FaultProxy.forClientsAt(new HostPort(address, port), database.server().address(), time);
  }

  private void pointHostNameAt(String address) throws IOException {
    Files.write(
        directory.resolve("hosts"),
        List.of(
            "127.0.0.1 localhost " + InetAddress.getLocalHost().getHostName(),
            address + " control.lab"));
  }

  /** Without a Redis, which no decision reads. */
  private LibertyServer createInstance(
      FleetControlDatabase database, InstallationSecrets secrets, int port) {
    Map<String, String> environment = new HashMap<>(database.environment());
    environment.put("FAILOVER_OBSERVER", "one");
    environment.put("FAILOVER_ADMIN_PASSWORD", secrets.adminPassword());
    environment.put("FAILOVER_SECRET_KEY", secrets.secretKey());
    environment.put("FAILOVER_DB_HOST", "control.lab");
    environment.put("FAILOVER_DB_PORT", Integer.toString(port));
    environment.put("FAILOVER_REDIS_URL", "redis://127.0.0.1:" + PortAllocator.shared().next());
    PortAllocator ports = PortAllocator.shared();
    LibertySettings buildSettings =
        LibertySettings.ofBuild(
            Programs.REPOSITORY, directory.resolve("one"), ports.next(), ports.next());
    return new LibertyServer(
        new LibertySettings(
            buildSettings.home(),
            buildSettings.userDirectory(),
            buildSettings.outputDirectory(),
            buildSettings.httpPort(),
            buildSettings.httpsPort(),
            environment,
            List.of(
                "-XX:TieredStopAtLevel=1",
                "-Djdk.net.hosts.file=" + directory.resolve("hosts"),
                "-Dsun.net.inetaddr.ttl=1")),
        time);
  }
}
