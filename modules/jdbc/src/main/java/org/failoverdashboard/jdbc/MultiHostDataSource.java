package org.failoverdashboard.jdbc;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import javax.sql.ConnectionPoolDataSource;
import javax.sql.PooledConnection;
import org.jspecify.annotations.Nullable;
import org.postgresql.ds.PGPooledConnection;
import org.postgresql.ds.PGSimpleDataSource;

/**
 * A data source whose timeouts apply to each host. Since 42.7.11 the driver shares one connect
 * timeout among all hosts, so one unresponsive host hides the others (pgjdbc issue 4084).
 *
 * <p>It uses the host of the previous connection while that works. Otherwise it tries all hosts at
 * once.
 */
public final class MultiHostDataSource extends PGSimpleDataSource
    implements ConnectionPoolDataSource {
  private static final long serialVersionUID = 1;
  private static final String URL_PREFIX = "jdbc:postgresql://";

  /** By host list, so that all pools of a process learn of a new primary together. */
  private static final Map<List<String>, String> LAST_CONNECTED_HOSTS = new ConcurrentHashMap<>();

  public MultiHostDataSource() {
    setSocketFactory(PromptCloseSockets.class.getName());
  }

  @Override
  public PooledConnection getPooledConnection() throws SQLException {
    return getPooledConnection(getUser(), getPassword());
  }

  @Override
  public PooledConnection getPooledConnection(@Nullable String user, @Nullable String password)
      throws SQLException {
    return new PGPooledConnection(
        RecentUseValidation.wrap(getConnection(user, password), System::nanoTime), true);
  }

  @Override
  public Connection getConnection(@Nullable String user, @Nullable String password)
      throws SQLException {
    setRequireAuth(PasswordProtection.requiredAuthentication(getSslMode()));
    try {
      return connectToAnyHost(user, password);
    } catch (SQLException failure) {
      throw PasswordProtection.explain(failure, "FAILOVER_DB_TLS");
    }
  }

  private Connection connectToAnyHost(@Nullable String user, @Nullable String password)
      throws SQLException {
    // Liberty sets the whole list as one server name, so only the URL has the separate hosts.
    String[] urlParts = getUrl().substring(URL_PREFIX.length()).split("/", 2);
    List<String> hosts = List.of(urlParts[0].split(",", -1));
    if (hosts.size() == 1) {
      return super.getConnection(user, password);
    }
    HostRace race =
        new HostRace(host -> {
          Connection connection = connect(URL_PREFIX + host + "/" + urlParts[1], user, password);
          LAST_CONNECTED_HOSTS.putIfAbsent(hosts, host);
          return connection;
        });
    List<String> remainingHosts = new ArrayList<>(hosts);
    String lastHost = LAST_CONNECTED_HOSTS.get(hosts);
    if (lastHost != null) {
      Connection connection = race.connectToFirst(List.of(lastHost));
      if (connection != null) {
        return connection;
      }
      LAST_CONNECTED_HOSTS.remove(hosts, lastHost);
      remainingHosts.remove(lastHost);
    }
    Connection connection = race.connectToFirst(remainingHosts);
    if (connection == null) {
      throw race.mostRelevantFailure();
    }
    return connection;
  }

  /**
   * Limits each read during the login. Otherwise every attempt on a frozen host would keep a
   * thread.
   */
  private Connection connect(String url, @Nullable String user, @Nullable String password)
      throws SQLException {
    PGSimpleDataSource hostDataSource = new PGSimpleDataSource();
    hostDataSource.setUrl(url);
    hostDataSource.setSocketTimeout(getConnectTimeout());
    Connection connection = hostDataSource.getConnection(user, password);
    try {
      connection.setNetworkTimeout(Runnable::run, getSocketTimeout() * 1_000);
      return connection;
    } catch (SQLException failure) {
      connection.close();
      throw failure;
    }
  }
}
