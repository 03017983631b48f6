package org.failoverdashboard.failover.internal;

import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.UUID;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.common.network.HostPort;
import org.failoverdashboard.fixtures.ControlPostgres;
import org.failoverdashboard.fixtures.NodeFixtures;
import org.failoverdashboard.regions.api.inventory.Node;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.postgresql.ds.PGSimpleDataSource;

/** A real control database with a cluster of a primary {@code old} and a standby {@code heir}. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
public abstract class OneCluster {
  public static final UUID CLUSTER = new UUID(0, 100);

  public final Node oldPrimary = node("old", 1);
  public final Node candidate = node("heir", 2);
  public ControlPostgres control;
  public PGSimpleDataSource database;

  @BeforeAll
  void start(@TempDir Path directory) {
    control = new ControlPostgres(directory);
    database = control.dataSource();
  }

  @AfterAll
  void stop() {
    control.close();
  }

  @BeforeEach
  void resetCluster() throws SQLException {
    database.setOptions(null);
    control.execute(
        "truncate lease, failover, failover_step, operation, vote, open_incident, stray_fence,"
            + " cluster, node, region, storm_brake_release cascade",
        "insert into region values ('here', 'Here', 0, 0, 'here', 0)",
        "insert into cluster (id, name, policy) values ('" + CLUSTER + "', 'orders', '{}')");
    for (Node node : List.of(oldPrimary, candidate)) {
      control.execute(
          "insert into node (id, cluster_id, name, region_code, host, port, promotion, db_user,"
              + " db_name, password_reference) values ('%s', '%s', '%s', 'here', '%s', 5432,"
                  .formatted(node.id(), CLUSTER, node.name(), node.name())
              + " 'ALLOWED', 'u', 'd', 'env:X')");
    }
  }

  public static Node node(String name, int number) {
    return NodeFixtures.node(new UUID(0, number), name, "here", new HostPort(name, 5432));
  }

  /** The session is killed between the change and its event. */
  public static void killSession(Connection connection, List<DomainEvent> events)
      throws SQLException {
    try (Statement statement = connection.createStatement()) {
      statement.execute("select pg_terminate_backend(pg_backend_pid())");
    }
  }
}
