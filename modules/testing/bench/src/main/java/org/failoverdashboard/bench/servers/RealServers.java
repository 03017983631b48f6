package org.failoverdashboard.bench.servers;

import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.failoverdashboard.common.postgres.AlterSystem;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.embedded.PortAllocator;
import org.failoverdashboard.embedded.PostgresServer;
import org.failoverdashboard.embedded.PostgresSettings;
import org.failoverdashboard.launcher.LauncherException;

/** Provides real PostgreSQL servers for a load benchmark. */
final class RealServers implements NodeServers {
  /** A node takes one connection to watch it, one to act on it, one to try a write. */
  private static final int CONNECTIONS_PER_NODE = 3;

  private static final int SPARE_CONNECTIONS = 40;

  private final List<RealGroup> groups = new ArrayList<>();

  private record RealGroup(PostgresServer server, int from, int count) implements Group {
    @Override
    public int port() {
      return server.port();
    }

    @Override
    public void readOnly(boolean enabled) {
      try (Connection connection = server.connect("postgres")) {
        Sql.execute(connection, "SET default_transaction_read_only = off");
        AlterSystem.writeAndReload(
            connection, "default_transaction_read_only", String.valueOf(enabled));
      } catch (SQLException e) {
        throw new LauncherException("Cannot change a server: " + e.getMessage(), e);
      }
    }
  }

  /** Those of groups of these sizes, in nodes; none runs yet. */
  RealServers(List<Integer> groupSizes, Path directory, Time time) {
    int firstNodeIndex = 0;
    for (int size : groupSizes) {
      PostgresServer server = new PostgresServer(settings(groups.size(), size, directory), time);
      groups.add(new RealGroup(server, firstNodeIndex, size));
      firstNodeIndex += size;
    }
  }

  @Override
  public void start() {
    groups.forEach(group -> group.server().start());
  }

  private static PostgresSettings settings(int number, int nodeCount, Path directory) {
    String serverName = "server-" + number;
    return PostgresSettings.of(
            serverName, directory.resolve(serverName), PortAllocator.shared().next(), PASSWORD)
        .with(
            Map.of(
                // Only 127.0.0.1 may sign in (pg_hba.conf), from where the host reaches all of
                // 127/8.
                "listen_addresses", "0.0.0.0",
                "max_connections",
                    Integer.toString(nodeCount * CONNECTIONS_PER_NODE + SPARE_CONNECTIONS),
                "shared_buffers", "16MB",
                "autovacuum", "off",
                "fsync", "off"));
  }

  @Override
  public List<Group> groups() {
    return List.copyOf(groups);
  }

  @Override
  public void close() {
    groups.forEach(group -> group.server().close());
  }
}
