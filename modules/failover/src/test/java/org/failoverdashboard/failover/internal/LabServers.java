package org.failoverdashboard.failover.internal;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.failoverdashboard.fixtures.Eventually;
import org.failoverdashboard.lab.LabNode;
import org.failoverdashboard.monitoring.api.sql.NodeConnections;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;

/** Gives tests access to the lab's servers, as inventory nodes and directly as superuser. */
public final class LabServers {
  /** The driver asks for a WAL sender only of servers that it knows to have them. */
  public static final String REPLICATION_URL_PARAMETERS =
      "assumeMinServerVersion=13&replication=database&preferQueryMode=simple";

  private LabServers() {}

  /** The first column of the first row; empty where there is none. */
  public static String queryValue(LabNode node, String query) throws SQLException {
    try (Connection connection = node.server().connect("postgres");
        Statement statement = connection.createStatement();
        ResultSet row = statement.executeQuery(query)) {
      return row.next() ? row.getString(1) : "";
    }
  }

  /** Asks until that is the answer. */
  public static void awaitQueryResult(LabNode node, String query, String expected)
      throws SQLException {
    Eventually.holds(
        "%s on %s to return %s".formatted(query, node.name(), expected),
        () -> expected.equals(queryValue(node, query)));
  }

  public static void awaitSetting(LabNode node, String name, String value) throws SQLException {
    awaitQueryResult(node, "show " + name, value);
  }

  public static void execute(LabNode node, String... commands) throws SQLException {
    try (Connection connection = node.server().connect("postgres");
        Statement statement = connection.createStatement()) {
      // A test timeout cannot interrupt a socket read, such as a commit that waits for a standby.
      connection.setNetworkTimeout(Runnable::run, 120_000);
      for (String command : commands) {
        statement.execute(command);
      }
    }
  }

  /** One connection of that user to each node, kept open. */
  public static class Connections implements NodeConnections, AutoCloseable {
    private final Map<NodeId, Connection> openConnections = new ConcurrentHashMap<>();
    private final String user;
    private final String password;

    public Connections(String user, String password) {
      this.user = user;
      this.password = password;
    }

    @Override
    public <T> T with(Node node, Duration timeout, Work<T> work) throws SQLException {
      Connection connection = openConnections.get(node.id());
      if (connection == null) {
        connection = connect(node);
        openConnections.put(node.id(), connection);
      }
      synchronized (connection) {
        return work.on(connection);
      }
    }

    @Override
    public <T> T withNewConnection(Node node, Duration timeout, Work<T> work) throws SQLException {
      try (Connection connection = connect(node)) {
        connection.setNetworkTimeout(Runnable::run, Math.toIntExact(timeout.toMillis()));
        return work.on(connection);
      }
    }

    @Override
    public <T> T inDatabase(String database, Node node, Duration timeout, Work<T> work)
        throws SQLException {
      String url = "jdbc:postgresql://" + node.address() + "/" + database;
      try (Connection connection = DriverManager.getConnection(url, user, password)) {
        return work.on(connection);
      }
    }

    @Override
    public Connection openReplicationConnection(Node node) throws SQLException {
      return DriverManager.getConnection(
          "jdbc:postgresql://%s/postgres?ApplicationName=failover-dashboard&%s"
              .formatted(node.address(), REPLICATION_URL_PARAMETERS),
          user,
          password);
    }

    public Connection connect(Node node) throws SQLException {
      return DriverManager.getConnection(
          "jdbc:postgresql://" + node.address() + "/postgres?ApplicationName=failover-dashboard",
          user,
          password);
    }

    @Override
    public void close() throws SQLException {
      for (Connection connection : openConnections.values()) {
        connection.close();
      }
    }
  }
}
