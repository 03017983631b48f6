package org.failoverdashboard.failover.internal.servers;

import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import org.failoverdashboard.monitoring.api.sql.NodeConnections;
import org.failoverdashboard.regions.api.inventory.Node;

/** Reads how much a base backup of a server would copy. */
public final class DataSize {
  private DataSize() {}

  /** Returns the size in bytes. It is only informative, so any failure gives an empty result. */
  public static Optional<Long> read(NodeConnections connections, Node node) {
    try {
      return Optional.of(
          connections.withNewConnection(
              node,
              Duration.ofSeconds(3),
              session ->
                  Long.parseLong(
                      NodeSql.text(
                          session, "select sum(pg_database_size(oid)) from pg_database"))));
    } catch (SQLException failure) {
      return Optional.empty();
    }
  }
}
