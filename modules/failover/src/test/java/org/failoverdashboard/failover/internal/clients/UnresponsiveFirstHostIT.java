package org.failoverdashboard.failover.internal.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.SocketTimeoutException;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.failoverdashboard.common.time.SystemTime;
import org.failoverdashboard.embedded.ControlDatabaseHandle;
import org.failoverdashboard.embedded.DashboardServerSettings;
import org.failoverdashboard.failover.api.ConnectionSetting;
import org.failoverdashboard.fixtures.ControlPostgres;
import org.failoverdashboard.fixtures.Eventually;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.postgresql.ds.PGSimpleDataSource;

/** Connects to a host list whose first host does not respond and whose second is distant. */
@Tag("routing")
final class UnresponsiveFirstHostIT {
  enum Fault {
    DROPS_PACKETS,
    FROZEN
  }

  @TempDir private static Path directory;
  @AutoClose private static ControlPostgres primary;
  private final List<AutoCloseable> sockets = new ArrayList<>();

  @BeforeAll
  static void start() {
    primary = new ControlPostgres(directory);
  }

  @AfterEach
  void closeSockets() throws Exception {
    for (AutoCloseable socket : sockets) {
      socket.close();
    }
  }

  @ParameterizedTest
  @EnumSource
  void controlDatabaseConnectsAtTheFirstAttempt(Fault fault) throws Exception {
    try (Connection connection = controlDatabase(fault, "secret").getConnection()) {
      assertThat(connection.isValid(30)).isTrue();
      assertThat(connection.getNetworkTimeout()).as("the login's timeout is removed").isZero();
    }
  }

  @Test
  void plainDriverTimesOutOnUnresponsiveFirstHost() throws Exception {
    String url = controlDatabase(Fault.DROPS_PACKETS, "secret").getUrl();

    assertThatThrownBy(() -> DriverManager.getConnection(url, "postgres", "secret"))
        .hasRootCauseInstanceOf(SocketTimeoutException.class);
  }

  @Test
  void wrongPasswordIsNotReportedAsAnOutage() {
    assertThatThrownBy(() -> controlDatabase(Fault.DROPS_PACKETS, "wrong").getConnection())
        .hasMessageContaining("password authentication failed");
  }

  @ParameterizedTest
  @EnumSource
  void suggestedJdbcUrlConnectsOnRetry(Fault fault) throws Exception {
    String url =
        ConnectionSetting.jdbcUrl(hosts(fault)).replaceAll("DATABASE|USER", "postgres")
            + "&password=secret&socketFactory="
            + DistantSockets.class.getName();

    Eventually.holds(
        "a connection",
        Eventually.STARTUP_TIMEOUT,
        () -> {
          try (Connection connection = DriverManager.getConnection(url)) {
            return connection.isValid(30);
          } catch (SQLException firstAttemptFailure) {
            return false;
          }
        });
  }

  private PGSimpleDataSource controlDatabase(Fault fault, String password) throws IOException {
    Map<String, String> environment =
        Map.of(
            "FAILOVER_DB_HOST",
            hosts(fault),
            "FAILOVER_DB_NAME",
            "postgres",
            "FAILOVER_DB_USER",
            "postgres",
            "FAILOVER_DB_PASSWORD",
            password);
    var settings = new DashboardServerSettings(directory, directory, 9080, 9443, environment, true);
    var source =
        (PGSimpleDataSource) ControlDatabaseHandle.open(settings, new SystemTime()).dataSource();
    source.setSocketFactory(DistantSockets.class.getName());
    source.setConnectTimeout(2);
    return source;
  }

  /**
   * A listener that never accepts is frozen. Once its backlog is full, the kernel drops further
   * packets.
   */
  private String hosts(Fault fault) throws IOException {
    ServerSocket listener =
        new ServerSocket(0, fault == Fault.FROZEN ? 100 : 1, InetAddress.getLoopbackAddress());
    sockets.add(listener);
    for (int i = 0; fault == Fault.DROPS_PACKETS && i < 3; i++) {
      SocketChannel backlogFiller = SocketChannel.open();
      sockets.add(backlogFiller);
      backlogFiller.configureBlocking(false);
      backlogFiller.connect(listener.getLocalSocketAddress());
    }
    return "127.0.0.1:" + listener.getLocalPort() + "," + primary.server().address();
  }
}
