package org.failoverdashboard.web.system;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.failoverdashboard.embedded.DashboardServer;
import org.failoverdashboard.embedded.InstallationSecrets;
import org.failoverdashboard.embedded.PortAllocator;
import org.failoverdashboard.embedded.PostgresServer;
import org.failoverdashboard.embedded.PostgresServer.StopMode;
import org.failoverdashboard.embedded.PostgresSettings;
import org.failoverdashboard.web.Programs;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The program with a real standby of its control database: what it says of what it read where. */
@Tag("storage")
class ReadReplicaIT {
  private static final String HEADER = "Failover-Read-From";

  private final RunningSystem system = RunningSystem.get();
  private final Path directory = system.directory("with-replica");
  private final int port = PortAllocator.shared().next();

  @Test
  void reportsShowReadSourceAndLag() throws Exception {
    DashboardServer dashboardServer = start();
    PostgresServer standby = null;
    try {
      dashboardServer.awaitReady();
      AdminRestClient adminRestClient = new AdminRestClient(dashboardServer);
      assertThat(adminRestClient.get("/audit").header(HEADER)).isEqualTo("primary");

      standby = standby(Objects.requireNonNull(dashboardServer.database()));
      system.await(
          "answers from the replica", () -> readSource(adminRestClient, "replica; behind-ms="));
      assertThat(adminRestClient.get("/reliability").header(HEADER)).startsWith("replica");
      assertThat(adminRestClient.get("/regions").header(HEADER)).isEmpty();
      assertThat(auditPage(adminRestClient)).contains("Read from the replica, at most ");

      standby.killHost();
      assertThat(adminRestClient.get("/audit").status()).isEqualTo(200);
      system.await("answers from the primary", () -> readSource(adminRestClient, "primary"));
      assertThat(auditPage(adminRestClient))
          .contains("Read from the primary: the replica cannot be used");
    } finally {
      if (standby != null) {
        standby.close();
      }
      dashboardServer.kill();
    }
  }

  private static Optional<String> readSource(AdminRestClient adminRestClient, String prefix) {
    try {
      return Optional.of(adminRestClient.get("/audit").header(HEADER))
          .filter(header -> header.startsWith(prefix));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new AssertionError(e);
    }
  }

  private static String auditPage(AdminRestClient adminRestClient)
      throws IOException, InterruptedException {
    return adminRestClient.page("/audit").text();
  }

  private DashboardServer start() {
    return DashboardServer.start(
        Programs.freshSettings(
            directory,
            Map.of(
                "FAILOVER_REPLICA_HOST",
                "127.0.0.1",
                "FAILOVER_REPLICA_PORT",
                Integer.toString(port))),
        system.time());
  }

  /** Made from a copy of the stopped primary. */
  private PostgresServer standby(PostgresServer primary) throws IOException {
    String password = InstallationSecrets.in(directory).controlPassword();
    PostgresServer standby =
        new PostgresServer(
            PostgresSettings.of("replica", directory.resolve("replica"), port, password),
            system.time());
    primary.stop(StopMode.FAST);
    try (Stream<Path> files = Files.walk(primary.dataDirectory())) {
      for (Path file : files.toList()) {
        Files.copy(
            file,
            standby.dataDirectory().resolve(primary.dataDirectory().relativize(file)),
            StandardCopyOption.COPY_ATTRIBUTES);
      }
    }
    standby.markStandby(
        "host=127.0.0.1 port=%d user=postgres password=%s".formatted(primary.port(), password));
    primary.start();
    standby.start();
    return standby;
  }
}
