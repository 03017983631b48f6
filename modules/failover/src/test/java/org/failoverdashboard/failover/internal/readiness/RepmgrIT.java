package org.failoverdashboard.failover.internal.readiness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.failoverdashboard.common.time.SystemTime;
import org.failoverdashboard.core.readiness.ServerInspection.Fact;
import org.failoverdashboard.core.readiness.ServerInspection.Kind;
import org.failoverdashboard.embedded.ChildProcess;
import org.failoverdashboard.embedded.PortAllocator;
import org.failoverdashboard.embedded.PostgresServer;
import org.failoverdashboard.embedded.PostgresSettings;
import org.failoverdashboard.embedded.ProcessUser;
import org.failoverdashboard.fixtures.Eventually;
import org.failoverdashboard.fixtures.NodeFixtures;
import org.failoverdashboard.fixtures.PostgresInstallations;
import org.failoverdashboard.lab.SqlClient;
import org.failoverdashboard.regions.api.inventory.Node;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Debian's repmgrd with a server of Debian's. */
@Timeout(120)
@Tag("managers")
class RepmgrIT {
  private static final Path POSTGRES_HOME = PostgresInstallations.ofDistribution();
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  @TempDir private Path directory;

  /** The repmgr manual uses a database named repmgr, but allows any name. */
  @Test
  void detectsRepmgrWithAnyDatabaseName() throws Exception {
    assertTrue(
        Files.exists(POSTGRES_HOME.resolve("lib/repmgr.so")),
        "apt-get install postgresql-" + POSTGRES_HOME.getFileName() + "-repmgr");
    PostgresSettings settings =
        PostgresSettings.of("one", directory.resolve("one"), PortAllocator.shared().next(), "s3c")
            .installedIn(POSTGRES_HOME)
            .with(Map.of("shared_preload_libraries", "repmgr"));
    try (PostgresServer server = new PostgresServer(settings, new SystemTime())) {
      server.start();
      SqlClient.on(server, "postgres").execute("create database ops");
      Path file = directory.resolve("repmgr.conf");
      Files.writeString(
          file,
          """
          node_id=1
          node_name='one'
          conninfo='host=127.0.0.1 port=%d user=postgres password=s3c dbname=ops'
          data_directory='%s'
          pg_bindir='%s'
          failover=automatic
          promote_command='true'
          follow_command='true'
          """
              .formatted(server.port(), server.dataDirectory(), POSTGRES_HOME.resolve("bin")));
      ChildProcess registration = run("repmgr", "-f", file.toString(), "primary", "register");
      assertThat(registration.awaitExit(TIMEOUT)).isTrue();
      assertThat(registration.exitCode()).as(registration.logTail()).isZero();
      SqlClient.on(server, "postgres")
          .execute("create role app login password 'a'", "create database repmgr owner app");
      try (Connection app = server.connect("repmgr", "app", "a");
          Connection superuser = server.connect("repmgr")) {
        app.setClientInfo("ApplicationName", "repmgr");
        superuser.setClientInfo("ApplicationName", "pg_dump");
        assertThat(detectedManagers(server)).isEmpty();
      }

      ChildProcess repmgrd =
          run("repmgrd", "-f", file.toString(), "--daemonize=false", "--no-pid-file");
      try {
        Eventually.holds(repmgrd::logTail, TIMEOUT, () -> !detectedManagers(server).isEmpty());
        assertThat(detectedManagers(server)).as(repmgrd.logTail()).containsExactly("repmgrd");
      } finally {
        repmgrd.killTree();
      }
    }
  }

  private ChildProcess run(String program, String... arguments) throws IOException {
    List<String> command = new ArrayList<>(List.of("/usr/bin/" + program));
    command.addAll(List.of(arguments));
    Map<String, String> environment = Map.of("LC_ALL", "C.UTF-8", "PATH", "/usr/bin:/bin");
    return ChildProcess.start(
        ProcessUser.detect(), command, environment, directory, directory.resolve(program + ".log"));
  }

  private static List<String> detectedManagers(PostgresServer server) throws SQLException {
    Node node = NodeFixtures.node(new UUID(0, 1), "one", "here", server.address());
    try (Connection connection = server.connect("postgres")) {
      return ReadinessQueries.collectFacts(connection, node)
          .all(Kind.MANAGER)
          .map(Fact::name)
          .toList();
    }
  }
}
