package org.failoverdashboard.failover.internal;

import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.UUID;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.common.network.HostPort;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.core.api.DataLoss;
import org.failoverdashboard.core.api.Decision;
import org.failoverdashboard.core.api.DecisionOutcome;
import org.failoverdashboard.core.api.PreFailoverTopology;
import org.failoverdashboard.core.api.SynchronousCommitConfig;
import org.failoverdashboard.fixtures.ControlPostgres;
import org.failoverdashboard.fixtures.NodeFixtures;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.failoverdashboard.regions.api.policy.Policy;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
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
  @AutoClose public ControlPostgres control;
  public PGSimpleDataSource database;

  @BeforeAll
  void start(@TempDir Path directory) {
    control = new ControlPostgres(directory);
    database = control.dataSource();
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

  public Cluster cluster() {
    return new Cluster(
        new ClusterId(CLUSTER),
        "orders",
        Policy.FASTEST,
        List.of(oldPrimary, candidate),
        0,
        oldPrimary.id(),
        false,
        0);
  }

  public PreFailoverTopology topology(long term) {
    Cluster cluster = cluster().withTerm(term, oldPrimary.id());
    var commits = new SynchronousCommitConfig("", "on", List.of());
    return new PreFailoverTopology(
        cluster, oldPrimary.id(), new Lsn(1000), 1, commits, false, null);
  }

  public static Decision decision(
      String rule,
      DecisionOutcome outcome,
      String reason,
      @Nullable NodeId subject,
      @Nullable DataLoss loss) {
    return new Decision(
        rule, outcome, reason, subject, List.of(), loss, List.of(), List.of(), List.of());
  }

  public static Node node(String name, int number) {
    return NodeFixtures.node(new UUID(0, number), name, "here", new HostPort(name, 5432));
  }

  /** The session is killed between the change and its event. */
  public static void killSession(Connection connection, List<DomainEvent> events)
      throws SQLException {
    Sql.execute(connection, "select pg_terminate_backend(pg_backend_pid())");
  }
}
