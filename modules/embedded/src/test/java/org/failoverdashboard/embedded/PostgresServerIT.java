package org.failoverdashboard.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Map;
import java.util.stream.Stream;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.common.time.SystemTime;
import org.failoverdashboard.embedded.PostgresServer.StopMode;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

@Tag("storage")
class PostgresServerIT {
  @TempDir private Path directory;

  @BeforeEach
  void makeDirectoryTraversable() throws IOException {
    Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwx--x--x"));
  }

  static Stream<ProcessUser> availableProcessUsers() {
    return switch (ProcessUser.detect()) {
      case ProcessUser.CurrentOsUser currentUser -> Stream.of(currentUser);
      case ProcessUser.UserNamespace namespace ->
          Stream.of(namespace, ProcessUser.UnprivilegedUser.OVERFLOW_USER);
      case ProcessUser.UnprivilegedUser unprivilegedUser -> Stream.of(unprivilegedUser);
    };
  }

  @ParameterizedTest
  @MethodSource("availableProcessUsers")
  void keepsDataAfterHostIsKilled(ProcessUser user) throws SQLException {
    try (PostgresServer server = server(settings().as(user))) {
      server.start();
      Sql.execute(server.dataSource(), "CREATE TABLE kept AS SELECT 42 AS answer");
      server.killHost();
      assertThat(server.isRunning()).isFalse();
      server.start();
      assertThat(query(server, "SELECT answer FROM kept")).isEqualTo("42");
      server.restart();
      assertThat(query(server, "SELECT answer FROM kept")).isEqualTo("42");
    }
  }

  @Test
  void startsOnExistingDataDirectory() throws SQLException {
    PostgresSettings settings = settings();
    try (PostgresServer server = server(settings)) {
      server.start();
      Sql.execute(server.dataSource(), "CREATE TABLE kept AS SELECT 42 AS answer");
    }
    try (PostgresServer server = server(settings.with(Map.of("work_mem", "5MB")))) {
      server.start();
      assertThat(query(server, "SELECT answer FROM kept")).isEqualTo("42");
      assertThat(query(server, "SHOW work_mem")).isEqualTo("5MB");
      server.stop(StopMode.FAST);
      assertThat(server.pid()).isEmpty();
    }
  }

  /** After an upgrade that brings the next major version; the numbers are made up. */
  @Test
  void reportsRemedyForDifferentMajorVersion() throws IOException {
    PostgresSettings settings = settings();
    Path version = settings.dataDirectory().resolve("PG_VERSION");
    try (PostgresServer server = server(settings)) {
      server.initialise();
      String currentVersion = Files.readString(version).strip();
      Files.writeString(version, "12\n");

      assertThatThrownBy(server::start)
          .isInstanceOf(EmbeddedServerException.class)
          .hasMessageContaining(
              "by PostgreSQL 12. This release includes PostgreSQL " + currentVersion)
          .hasMessageContaining("./failover restore FILE --data DIR");
    }
  }

  @Test
  void commitsDurablyAndRequiresPassword() throws SQLException {
    try (PostgresServer server = server(settings())) {
      server.start();
      assertThat(query(server, "SHOW fsync")).isEqualTo("on");
      assertThat(query(server, "SHOW data_checksums")).isEqualTo("on");
      assertThatThrownBy(() -> server.connect("postgres", "postgres", "wrong"))
          .hasMessageContaining("password authentication failed");
    }
  }

  @Test
  void doesNotRespondWhilePaused() throws SQLException {
    try (PostgresServer server = server(settings())) {
      server.start();
      try (Connection connection = server.connect("postgres")) {
        connection.setNetworkTimeout(Runnable::run, 200);
        server.pause();
        assertThatThrownBy(() -> Sql.execute(connection, "SELECT 1"))
            .isInstanceOf(SQLException.class);
      }
      server.resume();
      assertThat(query(server, "SELECT 1")).isEqualTo("1");
    }
  }

  @Test
  void reportsPortInUse() throws IOException {
    PostgresSettings settings = settings();
    try (ServerSocket other =
            new ServerSocket(settings.port(), 1, InetAddress.getLoopbackAddress());
        PostgresServer server = server(settings)) {
      assertThatThrownBy(server::start)
          .isInstanceOf(EmbeddedServerException.class)
          .hasMessageContaining("Port " + other.getLocalPort() + " is in use");
    }
  }

  @Test
  void refusesASecondServerOnTheSameDirectory() {
    PostgresSettings settings = settings();
    try (PostgresServer first = server(settings);
        PostgresServer second = server(settings)) {
      first.start();
      assertThatThrownBy(second::start).hasMessageContaining("is already running");
    }
  }

  /** With it came the other one's postmaster.pid. */
  @Test
  void startsOnDataDirectoryCopiedFromRunningServer() throws Exception {
    PostgresSettings settings = settings();
    PostgresSettings copySettings =
        PostgresSettings.of(
            "copy", directory.resolve("copy"), PortAllocator.shared().next(), "secret");
    try (PostgresServer original = server(settings);
        PostgresServer copy = server(copySettings)) {
      original.start();
      assertThat(
              new ProcessBuilder(
                      "cp",
                      "-a",
                      settings.dataDirectory().toString(),
                      copySettings.dataDirectory().toString())
                  .inheritIO()
                  .start()
                  .waitFor())
          .isZero();

      assertThat(copy.findRunningServerPort()).isEmpty();
      copy.start();
      assertThat(original.isRunning()).isTrue();
    }
  }

  @Test
  void reportsInvalidParameter() {
    try (PostgresServer server = server(settings().with(Map.of("no_such_parameter", "1")))) {
      assertThatThrownBy(server::start)
          .isInstanceOf(EmbeddedServerException.class)
          .hasMessageContaining("no_such_parameter");
    }
  }

  @Test
  void reportsInaccessibleDirectory() throws IOException {
    Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwx------"));
    try (PostgresServer server =
        server(settings().as(ProcessUser.UnprivilegedUser.OVERFLOW_USER))) {
      assertThatThrownBy(server::start)
          .isInstanceOf(EmbeddedServerException.class)
          .hasMessageContaining("cannot access " + directory);
    }
  }

  private PostgresSettings settings() {
    return PostgresSettings.of(
        "test", directory.resolve("data"), PortAllocator.shared().next(), "secret");
  }

  private static PostgresServer server(PostgresSettings settings) {
    return new PostgresServer(settings, new SystemTime());
  }

  private static String query(PostgresServer server, String sql) throws SQLException {
    return Sql.one(server.dataSource(), sql, row -> row.getString(1));
  }
}
