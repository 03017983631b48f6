package org.failoverdashboard.monitoring.internal;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Map;
import java.util.Properties;
import org.failoverdashboard.common.network.HostPort;
import org.failoverdashboard.common.postgres.SessionSettings;
import org.failoverdashboard.common.secrets.MissingSecretException;
import org.failoverdashboard.jdbc.PromptCloseSockets;
import org.failoverdashboard.jdbc.ServerSessions;
import org.failoverdashboard.monitoring.api.sql.ServerSettingsSql;
import org.failoverdashboard.regions.api.inventory.Credentials;
import org.failoverdashboard.regions.api.inventory.Inventory;
import org.failoverdashboard.regions.api.inventory.Node;

/** Opens direct, unpooled connections to monitored servers. */
final class NodeConnector {
  private static final String APPLICATION_NAME = "failover-dashboard";

  /** The driver's shortest connect timeout, as it counts in whole seconds. */
  private static final Duration SHORT_TIMEOUT = Duration.ofSeconds(1);

  /**
   * The timeout for non-urgent connections. A busy server finishes abandoned logins, so quick
   * retries would add to its load.
   */
  private static final Duration LONG_TIMEOUT = Duration.ofSeconds(10);

  /**
   * Lets the server detect a vanished client within 20 s instead of two hours (PostgreSQL manual,
   * 19.3.2; tcp(7)).
   */
  private static final String TCP_KEEPALIVE_OPTIONS =
      " -c tcp_keepalives_idle=5 -c tcp_keepalives_interval=5 -c tcp_keepalives_count=3";

  /**
   * Finds where the session can read the server's {@code synchronous_commit}, and disables the
   * session timeouts that newer versions have.
   */
  private static final String COMMIT_SOURCE_SQL =
      """
      select {source},
        case when current_setting('idle_session_timeout', true) <> '0'
          then set_config('idle_session_timeout', '0', false) end,
        case when current_setting('transaction_timeout', true) <> '0'
          then set_config('transaction_timeout', '0', false) end
      """
          .replace("{source}", ServerSettingsSql.COMMIT_SOURCE_SQL);

  private final Inventory inventory;
  private final SaltedPasswordCache salted = new SaltedPasswordCache();

  NodeConnector(Inventory inventory) {
    ScramProvider.install();
    this.inventory = inventory;
  }

  /**
   * @throws SQLException from the driver, or with SQLSTATE 58P01 if the password is unavailable
   */
  Connection open(Node node) throws SQLException {
    return configureSession(connect(node, credentials(node).database(), SHORT_TIMEOUT, Map.of()));
  }

  Connection openIn(String database, Node node) throws SQLException {
    return configureSession(connect(node, database, SHORT_TIMEOUT, Map.of()));
  }

  /**
   * Opens a replication connection, which uses a WAL sender slot. Because it names a database, it
   * matches the same pg_hba.conf line as a normal connection (PostgreSQL manual, 20.1).
   */
  Connection openReplicationConnection(Node node) throws SQLException {
    return openReplicationConnection(node, APPLICATION_NAME);
  }

  Connection openReplicationConnection(Node node, String applicationName) throws SQLException {
    return connect(
        node,
        credentials(node).database(),
        SHORT_TIMEOUT,
        Map.of(
            "ApplicationName",
            applicationName,
            "replication",
            "database",
            "preferQueryMode",
            "simple",
            "options",
            SessionSettings.OPTIONS + TCP_KEEPALIVE_OPTIONS));
  }

  /** Connects with a long timeout, for non-urgent work. */
  Connection openWithLongTimeout(Node node) throws SQLException {
    return configureSession(connect(node, credentials(node).database(), LONG_TIMEOUT, Map.of()));
  }

  private Connection connect(
      Node node, String database, Duration timeout, Map<String, String> extraProperties)
      throws SQLException {
    Properties properties = new Properties();
    properties.putAll(inventory.tls().properties());
    Credentials credentials = credentials(node);
    properties.setProperty("user", credentials.user());
    properties.setProperty("password", credentials.password());
    properties.setProperty("connectTimeout", formatSeconds(SHORT_TIMEOUT));
    properties.setProperty("socketTimeout", formatSeconds(timeout));
    properties.setProperty("socketFactory", PromptCloseSockets.class.getName());
    properties.setProperty("gssEncMode", "disable");
    properties.setProperty("ApplicationName", APPLICATION_NAME);
    properties.setProperty("assumeMinServerVersion", "13");
    properties.setProperty("options", SessionSettings.OPTIONS);
    // Prepare the statement on the server at the first probe instead of the fifth.
    properties.setProperty("prepareThreshold", "1");
    properties.putAll(extraProperties);
    String url =
        "jdbc:postgresql://"
            + node.address()
            + "/"
            + URLEncoder.encode(database, StandardCharsets.UTF_8);
    return salted.runLogin(() -> ServerSessions.open(url, properties));
  }

  private static Connection configureSession(Connection connection) throws SQLException {
    try {
      applyServerCommitLevel(connection);
      return connection;
    } catch (SQLException failure) {
      connection.close();
      throw failure;
    }
  }

  /**
   * Applies the server's {@code synchronous_commit} over any role or database setting, so that test
   * writes wait for the same standbys as a client's writes.
   */
  private static void applyServerCommitLevel(Connection connection) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      String settingSource;
      try (ResultSet row = statement.executeQuery(COMMIT_SOURCE_SQL)) {
        row.next();
        settingSource = row.getString(1);
      }
      if (!settingSource.equals("session")) {
        String commitLevel =
            settingSource.equals("files") ? ServerSettingsSql.SYNCHRONOUS_COMMIT_SQL : "'on'";
        statement.execute("select set_config('synchronous_commit', " + commitLevel + ", false)");
      }
    }
  }

  private static String formatSeconds(Duration duration) {
    return Long.toString(duration.toSeconds());
  }

  /** Returns the cache of SCRAM salted passwords. */
  SaltedPasswordCache saltedPasswords() {
    return salted;
  }

  private Credentials credentials(Node node) throws SQLException {
    try {
      return inventory.credentials(node.id());
    } catch (MissingSecretException missing) {
      requireListening(node);
      throw new SQLException(missing.getMessage(), "58P01", missing);
    }
  }

  /** Checks that the port is open, which needs no password. */
  private static void requireListening(Node node) throws SQLException {
    HostPort address = node.address();
    try (Socket socket = new Socket()) {
      socket.connect(
          new InetSocketAddress(address.host(), address.port()), (int) SHORT_TIMEOUT.toMillis());
    } catch (IOException connectFailure) {
      throw new SQLException("cannot connect to " + address, "08001", connectFailure);
    }
  }
}
