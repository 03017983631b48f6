package org.failoverdashboard.bench.servers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.common.time.SystemTime;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.fixtures.Eventually;
import org.failoverdashboard.monitoring.api.observations.ClusterObserved;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.monitoring.api.views.ClusterView;
import org.failoverdashboard.monitoring.api.views.ClusterViewChanged;
import org.failoverdashboard.monitoring.api.views.NodeState;
import org.failoverdashboard.monitoring.api.views.NodeView;
import org.failoverdashboard.monitoring.domain.ClusterMonitor.MonitoringListener;
import org.failoverdashboard.monitoring.internal.MonitoringAssembly;
import org.failoverdashboard.regions.api.postgres.PrivilegeQueries;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The program's own monitoring, and the driver, take a stand-in for a server. */
@Timeout(60)
class FakePostgresTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  private final Time time = new SystemTime();
  private final FakePostgresServers servers = new FakePostgresServers(List.of(2, 1), time);

  @BeforeEach
  void start() {
    servers.start();
  }

  @AfterEach
  void stop() {
    servers.close();
  }

  @Test
  void appearsAsWritablePrimaryUntilSetReadOnly() throws Exception {
    MonitoringAssembly monitoring =
        new MonitoringAssembly(
            new OneNode(servers.address(0)),
            new Deaf(),
            Thread.ofVirtual().factory(),
            "test",
            time);
    try {
      monitoring.refresh();
      ClusterView first =
          await(monitoring, view -> view.diagnosis().kind() == Diagnosis.Kind.HEALTHY);
      assertThat(node(first).state()).isEqualTo(NodeState.PRIMARY);
      await(monitoring, view -> position(view) > position(first));

      servers.groups().getFirst().readOnly(true);
      await(monitoring, hasState(NodeState.FENCED));
      servers.groups().getFirst().readOnly(false);
      await(monitoring, hasState(NodeState.PRIMARY));
    } finally {
      monitoring.stop();
    }
  }

  @Test
  void everyNodeReachesTheServerOfItsGroup() throws SQLException {
    for (int node = 0; node < 3; node++) {
      try (Connection connection = connect(node)) {
        assertThat(show(connection, "cluster_name")).isEqualTo(node < 2 ? "server-0" : "server-1");
      }
    }
  }

  @Test
  void togglerAffectsOnlyItsGroupAndIsUndoneOnClose() throws SQLException {
    try (Connection toggled = connect(1);
        Connection other = connect(2)) {
      String setting = "default_transaction_read_only";
      try (var _ = ReadOnlyToggler.start(servers.groups().subList(0, 1), time)) {
        Eventually.holds("the group is read-only", () -> show(toggled, setting).equals("on"));
        assertThat(show(other, setting)).isEqualTo("off");
      }
      assertThat(show(toggled, setting)).isEqualTo("off");
    }
  }

  /** Otherwise every readiness inspection fails, and no fake cluster is failed over. */
  @Test
  void grantsEveryPrivilege() throws SQLException {
    try (Connection connection = connect(0)) {
      assertThat(PrivilegeQueries.query(connection)).isNotEmpty().allMatch(it -> it.given());
    }
  }

  @Test
  void rejectsUnknownStatementAndKeepsConnection() throws SQLException {
    try (Connection connection = connect(0);
        Statement statement = connection.createStatement()) {
      connection.setAutoCommit(false);
      assertThatThrownBy(() -> statement.execute("drop table customers"))
          .isInstanceOfSatisfying(
              SQLException.class, error -> assertThat(error.getSQLState()).isEqualTo("0A000"));
      connection.rollback();

      assertThat(show(connection, "default_transaction_read_only")).isEqualTo("off");
      connection.commit();
    }
  }

  private ClusterView await(MonitoringAssembly monitoring, Predicate<ClusterView> condition)
      throws InterruptedException {
    long limit = time.nanoTime() + TIMEOUT.toNanos();
    while (true) {
      ClusterView view = monitoring.liveState().cluster(OneNode.CLUSTER).orElseThrow();
      if (condition.test(view)) {
        return view;
      }
      assertThat(time.nanoTime()).as("in time; now %s", view).isLessThan(limit);
      time.sleep(Duration.ofMillis(5));
    }
  }

  private static Predicate<ClusterView> hasState(NodeState state) {
    return view -> node(view).state() == state;
  }

  private static NodeView node(ClusterView view) {
    return view.nodes().getFirst();
  }

  /** Only a write moves it. */
  private static long position(ClusterView view) {
    Lsn position = node(view).position();
    return position == null ? 0 : position.bytes();
  }

  private Connection connect(int node) throws SQLException {
    return DriverManager.getConnection(
        "jdbc:postgresql://" + servers.address(node) + "/postgres",
        "postgres",
        NodeServers.PASSWORD);
  }

  private static String show(Connection connection, String setting) throws SQLException {
    try (Statement statement = connection.createStatement();
        ResultSet row = statement.executeQuery("SHOW " + setting)) {
      row.next();
      return row.getString(1);
    }
  }

  static final class Deaf implements MonitoringListener {
    @Override
    public void observed(ClusterObserved observed) {}

    @Override
    public void changed(ClusterView before, ClusterViewChanged after) {}
  }
}
