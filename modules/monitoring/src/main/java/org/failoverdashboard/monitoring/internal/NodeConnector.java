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
import org.failoverdashboard.monitoring.api.sql.ServerSettings;
import org.failoverdashboard.regions.api.inventory.Credentials;
import org.failoverdashboard.regions.api.inventory.Inventory;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.network.HostPort;
import org.failoverdashboard.regions.api.postgres.SessionSettings;
import org.failoverdashboard.regions.api.secrets.MissingSecretException;
import org.postgresql.Driver;

/** Opens connections to monitored servers: straight to the server, never through a pool. */
final class NodeConnector {
  /** The driver counts whole seconds; one is its shortest patience while connecting. */
  private static final Duration SHORTEST = Duration.ofSeconds(1);

  /**
   * Where nothing hurries. A busy server goes on with signing in whoever gave up, and then has the
   * next attempt to do as well: who is impatient keeps it busy.
   */
  private static final Duration CALM = Duration.ofSeconds(10);

  /**
   * Whoever vanishes without a word, as by a power cut, is noticed by the server within 20 s, and
   * not after two hours (PostgreSQL manual, 19.3.2; tcp(7)).
   */
  private static final String NOTICED_SOON =
      " -c tcp_keepalives_idle=5 -c tcp_keepalives_interval=5 -c tcp_keepalives_count=3";

  /**
   * Where the session has to look for whom commits wait; and it is not ended for waiting, by
   * settings that only later versions have.
   */
  private static final String SOURCE =
      """
      select {source},
        case when current_setting('idle_session_timeout', true) <> '0'
          then set_config('idle_session_timeout', '0', false) end,
        case when current_setting('transaction_timeout', true) <> '0'
          then set_config('transaction_timeout', '0', false) end
      """
          .replace("{source}", ServerSettings.COMMIT_SOURCE);

  private final Inventory inventory;
  private final Driver driver = new Driver();
  private final SaltedPasswords salted = new SaltedPasswords();

  NodeConnector(Inventory inventory) {
    ScramProvider.install();
    this.inventory = inventory;
  }

  /**
   * @throws SQLException as the driver says; SQLSTATE 58P01 when the password cannot be had
   */
  Connection open(Node node) throws SQLException {
    return heeding(connect(node, credentials(node).database(), SHORTEST, Map.of()));
  }

  Connection openIn(String database, Node node) throws SQLException {
    return heeding(connect(node, database, SHORTEST, Map.of()));
  }

  /**
   * Connects as whoever streams: the server gives it the place of a WAL sender. With a database it
   * is let in by the same line of pg_hba.conf as any other (PostgreSQL manual, 20.1).
   */
  Connection openAsReceiver(Node node) throws SQLException {
    return connect(
        node,
        credentials(node).database(),
        SHORTEST,
        Map.of(
            "replication",
            "database",
            "preferQueryMode",
            "simple",
            "options",
            SessionSettings.OPTIONS + NOTICED_SOON));
  }

  /** Connects ahead of need, with patience for a server that is busy. */
  Connection openCalmly(Node node) throws SQLException {
    return heeding(connect(node, credentials(node).database(), CALM, Map.of()));
  }

  private Connection connect(
      Node node, String database, Duration patience, Map<String, String> more) throws SQLException {
    Properties properties = new Properties();
    properties.putAll(inventory.tls().properties());
    Credentials credentials = credentials(node);
    properties.setProperty("user", credentials.user());
    properties.setProperty("password", credentials.password());
    properties.setProperty("connectTimeout", seconds(SHORTEST));
    properties.setProperty("socketTimeout", seconds(patience));
    properties.setProperty("gssEncMode", "disable");
    properties.setProperty("ApplicationName", "failover-dashboard");
    properties.setProperty("assumeMinServerVersion", "13");
    properties.setProperty("options", SessionSettings.OPTIONS);
    // Planned on the server at the first look, not at the fifth.
    properties.setProperty("prepareThreshold", "1");
    properties.putAll(more);
    String url =
        "jdbc:postgresql://"
            + node.address()
            + "/"
            + URLEncoder.encode(database, StandardCharsets.UTF_8);
    Connection connection = salted.during(() -> driver.connect(url, properties));
    if (connection == null) {
      throw new SQLException("not an address of PostgreSQL: " + node.address(), "08001");
    }
    return connection;
  }

  private static Connection heeding(Connection connection) throws SQLException {
    try {
      heedServer(connection);
      return connection;
    } catch (SQLException failure) {
      connection.close();
      throw failure;
    }
  }

  /**
   * What the program's role or its database was told shall not change what its writes prove: they
   * wait for whom a client's would.
   */
  private static void heedServer(Connection connection) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      String source;
      try (ResultSet row = statement.executeQuery(SOURCE)) {
        row.next();
        source = row.getString(1);
      }
      if (!source.equals("session")) {
        String commit = source.equals("files") ? ServerSettings.COMMIT : "'on'";
        statement.execute("select set_config('synchronous_commit', " + commit + ", false)");
      }
    }
  }

  private static String seconds(Duration duration) {
    return Long.toString(duration.toSeconds());
  }

  /** What is remembered of those it signed in with. */
  SaltedPasswords salted() {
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

  /** That nothing listens where a server was is known without its password. */
  private static void requireListening(Node node) throws SQLException {
    HostPort address = node.address();
    try (Socket socket = new Socket()) {
      socket.connect(
          new InetSocketAddress(address.host(), address.port()), (int) SHORTEST.toMillis());
    } catch (IOException gone) {
      throw new SQLException("cannot connect to " + address, "08001", gone);
    }
  }
}
