package org.failoverdashboard.monitoring.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.failoverdashboard.common.time.SystemTime;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.fixtures.Eventually;
import org.failoverdashboard.lab.LabCluster;
import org.failoverdashboard.lab.LabNode;
import org.failoverdashboard.lab.LabSpec;
import org.failoverdashboard.lab.SqlClient;
import org.failoverdashboard.monitoring.api.observations.ServerState;
import org.failoverdashboard.monitoring.api.observations.WriteCheck;
import org.failoverdashboard.monitoring.api.sql.ServerSettingsSql;
import org.failoverdashboard.monitoring.domain.WriteProbe;
import org.failoverdashboard.regions.api.inventory.Credentials;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.policy.Policy;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests monitoring of real servers with only the privileges from docs/roles.sql. */
@Timeout(120)
@Tag("monitoring")
final class MonitoringRoleIT {

  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  private final Time time = new SystemTime();

  @TempDir private Path directory;
  @AutoClose private LabCluster cluster;
  private LabNode primary;
  private LabNode standby;

  @BeforeEach
  void start() throws IOException, SQLException {
    cluster =
        LabCluster.start(
            LabSpec.synchronous("orders", directory, "eu-west-1", "us-east-1", "us-west-2"), time);
    primary = cluster.nodes().get(0);
    standby = cluster.nodes().get(1);
    SqlClient.on(primary).execute("create role stranger login password 's'");

    SqlClient.on(primary).execute("create role watcher login password 'w'");
    SqlClient.on(primary).execute("grant failover_watch to watcher");
    SqlClient.on(primary).execute("create role actor login password 'a'");
    SqlClient.on(primary).execute("grant failover_act to actor");
    Eventually.holds("the grant to replicate", () -> hasActingRole(standby));
  }

  @Test
  void monitoringRoleSeesSameStateAsSuperuser() throws SQLException {
    try (Connection monitorConnection = connect(primary, "watcher", "w");
        Connection superuser = primary.server().connect("postgres")) {
      ServerState state = new NodeProbe(time).read(monitorConnection);
      ServerState superuserState = new NodeProbe(time).read(superuser);

      assertThat(state.senders()).hasSize(2).allMatch(sender -> sender.state().equals("streaming"));
      assertThat(senderNames(state))
          .containsExactlyInAnyOrderElementsOf(senderNames(superuserState));
      assertThat(state.timeline()).isEqualTo(1);
      assertThat(state.systemIdentifier()).isEqualTo(superuserState.systemIdentifier());
    }
    try (Connection monitorConnection = connect(standby, "watcher", "w")) {
      ServerState state = new NodeProbe(time).read(monitorConnection);

      assertThat(state.inRecovery()).isTrue();
      assertThat(state.receiver()).isNotNull().matches(ServerState.Receiver::streaming);
    }
  }

  @Test
  void unprivilegedRoleSeesRecoveryStateAndTimeline() throws SQLException {
    try (Connection unprivileged = connect(standby, "stranger", "s")) {
      ServerState state = new NodeProbe(time).read(unprivileged);

      assertThat(state.inRecovery()).isTrue();
      assertThat(state.timeline()).isEqualTo(1);
    }
  }

  private static List<String> senderNames(ServerState state) {
    return state.senders().stream().map(ServerState.Sender::name).toList();
  }

  @Test
  void actingRoleCanTestWritesAndSetReceiverTimeout() throws Exception {
    LabInventory inventory = new LabInventory(cluster, Policy.FASTEST);
    inventory.setCredentials(new Credentials("actor", "a", "postgres"));
    NodeConnector connector = new NodeConnector(inventory);
    ControlConnections control = new ControlConnections(connector);
    WriteProbe.Write write =
        new JdbcWriteProbeConnection(
                Policy.FASTEST,
                connector,
                new ConnectLimiter(),
                control,
                MonitoringRoleIT::start,
                time)
            .write(inventory.cluster().nodes().get(0));

    assertThat(write.endedWithin(TIMEOUT)).isTrue();
    assertThat(write.result()).isInstanceOf(WriteCheck.Accepted.class);

    Node targetNode = inventory.cluster().nodes().get(1);
    JdbcReceiverTimeouts standbys =
        new JdbcReceiverTimeouts(
            control, (id, node, timeout) -> Optional.empty(), MonitoringRoleIT::start);
    assertThat(standbys.timeout(targetNode)).isNull();
    standbys.timeout(targetNode, "900000us");
    assertThat(standbys.timeout(targetNode)).isEqualTo("900000us");
    standbys.timeout(targetNode, null);
    standbys.reload(targetNode);

    control.forget(targetNode.id());
    inventory.setCredentials(new Credentials("watcher", "w", "postgres"));
    assertThatThrownBy(() -> standbys.timeout(targetNode, "900000us"))
        .hasMessageContaining("permission denied");
    control.forget(targetNode.id());
  }

  /** A canceled wait for standbys is recognizable only by its warning. */
  @Test
  void monitoringSessionOverridesRoleSettings() throws Exception {
    SqlClient.on(primary).execute("alter role actor set client_min_messages = error");
    SqlClient.on(primary).execute("alter role actor set statement_timeout = 100");
    SqlClient.on(primary).execute("alter role actor set synchronous_commit = off");
    LabInventory inventory = new LabInventory(cluster, Policy.FASTEST);
    inventory.setCredentials(new Credentials("actor", "a", "postgres"));

    try (Connection connection =
            new NodeConnector(inventory).open(inventory.cluster().nodes().get(0));
        Statement statement = connection.createStatement();
        ResultSet row =
            statement.executeQuery(
                """
                select current_setting('client_min_messages'), current_setting('statement_timeout'),
                  current_setting('synchronous_commit')
                """)) {
      row.next();
      assertThat(List.of(row.getString(1), row.getString(2), row.getString(3)))
          .containsExactly("notice", "0", "on");
    }
  }

  /** A guessed value could wrongly rule out data loss. */
  @Test
  void reportsServerLevelSynchronousCommitOrMarksItUnreadable() throws Exception {
    SqlClient.on(primary).execute("alter system set synchronous_commit = off");
    SqlClient.on(primary).execute("select pg_reload_conf()");
    SqlClient.on(primary).execute("alter role stranger set default_transaction_read_only = on");
    LabInventory inventory = new LabInventory(cluster, Policy.FASTEST);
    inventory.setCredentials(new Credentials("stranger", "s", "postgres"));

    assertThat(probeSynchronousCommit(inventory)).isEqualTo("off");

    SqlClient.on(primary).execute("alter role stranger set synchronous_commit = on");
    assertThat(probeSynchronousCommit(inventory)).isEqualTo(ServerSettingsSql.UNREADABLE_VALUE);
  }

  private String probeSynchronousCommit(LabInventory inventory) throws SQLException {
    Node node = inventory.cluster().nodes().getFirst();
    try (Connection connection = new NodeConnector(inventory).open(node)) {
      return new NodeProbe(time).read(connection).synchronousCommit();
    }
  }

  /** Serializable isolation makes every query on a standby fail (PostgreSQL manual, 26.4.5). */
  @Test
  void monitoringSessionOverridesServerDefaults() throws Exception {
    String[] defaults = {
      "default_transaction_isolation = serializable",
      "client_min_messages = error",
      "statement_timeout = 100",
      "idle_session_timeout = '1min'",
      "standard_conforming_strings = off"
    };
    for (String setting : defaults) {
      SqlClient.on(standby).execute("alter system set " + setting);
    }
    SqlClient.on(standby).execute("select pg_reload_conf()");
    Eventually.holds("the reload", () -> isolationOf(standby).equals("serializable"));
    LabInventory inventory = new LabInventory(cluster, Policy.FASTEST);

    try (Connection connection =
            new NodeConnector(inventory).open(inventory.cluster().nodes().get(1));
        Statement statement = connection.createStatement();
        ResultSet row =
            statement.executeQuery(
                """
                select string_agg(name || ' ' || setting, ', ' order by name) from pg_settings
                where name in ('client_min_messages', 'statement_timeout', 'idle_session_timeout',
                  'standard_conforming_strings')
                """)) {
      row.next();
      assertThat(row.getString(1))
          .isEqualTo(
              "client_min_messages notice, idle_session_timeout 0, standard_conforming_strings on,"
                  + " statement_timeout 0");
    }
  }

  private static String isolationOf(LabNode node) {
    return new SqlClient(() -> node.server().connect("postgres", "stranger", "s"))
        .text("show default_transaction_isolation");
  }

  /** An instance that loses power would otherwise keep its WAL sender slot. */
  @Test
  void replicationConnectionUsesShortTcpKeepalives() throws Exception {
    SqlClient.on(primary).execute("alter role actor replication");
    LabInventory inventory = new LabInventory(cluster, Policy.FASTEST);
    inventory.setCredentials(new Credentials("actor", "a", "postgres"));

    try (Connection replication =
            new NodeConnector(inventory)
                .openReplicationConnection(inventory.cluster().nodes().get(0));
        Statement statement = replication.createStatement()) {
      for (String setting : List.of("idle=5", "interval=5", "count=3")) {
        String[] expected = setting.split("=", -1);
        try (ResultSet row = statement.executeQuery("show tcp_keepalives_" + expected[0])) {
          row.next();
          assertThat(row.getString(1)).isEqualTo(expected[1]);
        }
      }
    }
  }

  private static void start(String name, Runnable task) {
    Thread.ofVirtual().name(name).start(task);
  }

  private static Connection connect(LabNode node, String user, String password)
      throws SQLException {
    String url = "jdbc:postgresql://" + node.address() + "/postgres";
    return DriverManager.getConnection(url, user, password);
  }

  private static boolean hasActingRole(LabNode node) {
    String sql =
        "select count(*) from pg_auth_members m join pg_roles r on r.oid = m.member"
            + " where r.rolname = 'actor'";
    return SqlClient.on(node).number(sql) > 0;
  }
}
