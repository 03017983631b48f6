package org.failoverdashboard.regions.internal.servers;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URLEncoder;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Properties;
import org.failoverdashboard.common.errors.InvalidInputException;
import org.failoverdashboard.common.network.HostPort;
import org.failoverdashboard.common.network.ServerTls;
import org.failoverdashboard.common.postgres.SessionSettings;
import org.failoverdashboard.jdbc.ServerSessions;
import org.failoverdashboard.regions.api.inventory.Credentials;
import org.failoverdashboard.regions.api.inventory.Inventory;
import org.failoverdashboard.regions.api.inventory.Node;

/** Opens short-lived JDBC connections to nodes for discovery, validation and setup. */
final class ServerConnector {
  private static final String TIMEOUT_SECONDS = "3";

  /**
   * @throws SQLException if the connection fails
   */
  Connection open(HostPort address, Credentials credentials, ServerTls tls) throws SQLException {
    Properties properties = new Properties();
    properties.putAll(tls.properties());
    properties.setProperty("user", credentials.user());
    properties.setProperty("password", credentials.password());
    properties.setProperty("connectTimeout", TIMEOUT_SECONDS);
    properties.setProperty("socketTimeout", TIMEOUT_SECONDS);
    properties.setProperty("loginTimeout", TIMEOUT_SECONDS);
    properties.setProperty("gssEncMode", "disable");
    properties.setProperty("ApplicationName", "failover-dashboard");
    properties.setProperty("options", SessionSettings.OPTIONS);
    // Skips a driver query, so that an unsupported server can still report its version.
    properties.setProperty("assumeMinServerVersion", "9.0");
    // Pgpool-II answers its own SHOW commands only over the simple query protocol.
    properties.setProperty("preferQueryMode", "extendedForPrepared");
    String url =
        "jdbc:postgresql://" + address + "/" + URLEncoder.encode(credentials.database(), UTF_8);
    return ServerSessions.open(url, properties);
  }

  /**
   * Runs work on a new connection to a node.
   *
   * @throws InvalidInputException naming the node field that caused the failure
   */
  <T> T runOn(Node node, Inventory inventory, Work<T> work) {
    Credentials credentials = inventory.credentials(node.id());
    try (Connection connection = open(node.address(), credentials, inventory.tls())) {
      return work.on(connection);
    } catch (SQLException failure) {
      throw new InvalidInputException(
          List.of(ConnectionErrorTranslator.translate(failure, node.address(), credentials)));
    }
  }

  interface Work<T> {
    T on(Connection connection) throws SQLException;
  }
}
