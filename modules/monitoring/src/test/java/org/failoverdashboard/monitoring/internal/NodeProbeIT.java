package org.failoverdashboard.monitoring.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import org.failoverdashboard.common.time.SystemTime;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.lab.LabCluster;
import org.failoverdashboard.lab.LabNode;
import org.failoverdashboard.lab.LabSpec;
import org.failoverdashboard.lab.SqlClient;
import org.failoverdashboard.monitoring.api.observations.ServerState;
import org.failoverdashboard.monitoring.api.observations.ServerState.Receiver;
import org.failoverdashboard.monitoring.api.sql.ServerSettingsSql;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the probe against real servers, including the shorter statements of repeated probes. */
@Timeout(120)
final class NodeProbeIT {
  private static final Time TIME = new SystemTime();
  private static LabCluster lab;
  private static LabCluster strangers;

  private final NodeProbe probe = new NodeProbe(TIME);

  @BeforeAll
  static void start(@TempDir Path directory, @TempDir Path other) {
    lab = LabCluster.start(LabSpec.synchronous("orders", directory, "eu", "us"), TIME);
    strangers = LabCluster.start(LabSpec.asynchronous("catalog", other, "ap"), TIME);
  }

  @AfterAll
  static void end() {
    lab.close();
    strangers.close();
  }

  @Test
  void repeatedProbeOfPrimaryReturnsSameState() throws SQLException {
    try (Connection connection = connect(lab, 0)) {
      ServerState first = probe.read(connection);
      ServerState again = probe.read(connection);

      assertThat(again.inRecovery()).isFalse();
      assertThat(again.senders()).hasSize(1);
      assertThat(again.synchronousStandbyNames()).isNotEmpty();
      assertThat(still(again)).isEqualTo(still(first));
    }
  }

  @Test
  void detectsFencingBetweenProbes() throws SQLException {
    try (Connection connection = connect(lab, 0);
        Statement fence = connection.createStatement()) {
      probe.read(connection);
      fence.execute("set default_transaction_read_only = on");

      assertThat(probe.read(connection).readOnly()).isTrue();
    }
  }

  /** This setup prevents accidental writes by users while the application writes normally. */
  @Test
  void primaryWithWritableRoleIsNotReadOnly() throws SQLException {
    try (Connection connection = connect(lab, 0);
        Statement statement = connection.createStatement()) {
      statement.execute("create role shop login");
      statement.execute("alter role shop set default_transaction_read_only = off");
      statement.execute("set default_transaction_read_only = on");
      try {
        assertThat(probe.read(connection).readOnly()).isFalse();
      } finally {
        statement.execute("set default_transaction_read_only = off");
        statement.execute("drop role shop");
      }
    }
  }

  /** Monitoring roles are often made read-only as a precaution. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void ignoresSettingsOfMonitoringRole(boolean files) throws Exception {
    try (Connection superuser = connect(lab, 0);
        Statement statement = superuser.createStatement()) {
      statement.execute("create role cautious login password 'c'");
      statement.execute("alter role cautious set default_transaction_read_only = on");
      statement.execute("alter role cautious set synchronous_commit = off");
      if (files) {
        statement.execute("grant select on pg_file_settings to cautious");
        statement.execute("grant execute on function pg_show_all_file_settings() to cautious");
      }
      String url = "jdbc:postgresql://" + lab.nodes().getFirst().server().address() + "/postgres";
      try (Connection cautious = DriverManager.getConnection(url, "cautious", "c")) {
        ServerState state = probe.read(cautious);

        assertThat(state.readOnly()).isFalse();
        assertThat(state.synchronousCommit()).isEqualTo(files ? "on" : "unread");
        assertThat(probe.read(cautious).readOnly()).isFalse();
      } finally {
        statement.execute("drop owned by cautious");
        statement.execute("drop role cautious");
      }
    }
  }

  @Test
  void listsSynchronousCommitExemptions() throws SQLException {
    try (Connection connection = connect(lab, 0);
        Statement statement = connection.createStatement()) {
      statement.execute("create role \"the app\" login");
      statement.execute("create role patient login");
      statement.execute("alter role postgres set synchronous_commit = local");
      statement.execute("create role staff");
      statement.execute("alter role staff set synchronous_commit = off");
      statement.execute("alter database template0 set synchronous_commit = off");
      statement.execute("alter role \"the app\" set synchronous_commit = LOCAL");
      statement.execute("alter role patient set synchronous_commit = remote_apply");
      statement.execute(
          "alter role patient in database postgres set synchronous_commit = remote_write");
      statement.execute("alter database template1 set synchronous_commit = off");
      statement.execute(subscription("feed", "off"));
      statement.execute(subscription("safe", "on"));
      try {
        probe.read(connection);

        assertThat(probe.read(connection).exempt())
            .containsExactlyInAnyOrder(
                "ROLE \"the app\"",
                "ROLE postgres",
                "ROLE patient IN DATABASE postgres (remote_write)",
                "DATABASE template1",
                "SUBSCRIPTION feed");
      } finally {
        statement.execute("alter role postgres reset synchronous_commit");
        statement.execute("alter database template0 reset synchronous_commit");
        statement.execute("alter database template1 reset synchronous_commit");
        for (String name : new String[] {"feed", "safe"}) {
          statement.execute("alter subscription " + name + " disable");
          statement.execute("alter subscription " + name + " set (slot_name = none)");
          statement.execute("drop subscription " + name);
        }
        statement.execute("drop role \"the app\", patient, staff");
      }
    }
  }

  /** A remote_write commit also blocks forever on a fenced server. */
  @Test
  void remoteWriteIsNoExemptionOnFencedPrimary() throws Exception {
    try (Connection connection = connect(strangers, 0);
        Statement statement = connection.createStatement()) {
      statement.execute("set synchronous_commit = local");
      statement.execute("create role batch login");
      statement.execute("alter role batch set synchronous_commit = remote_write");
      String names = "alter system set synchronous_standby_names = ";
      statement.execute(names + "'\"failover-dashboard: nobody, fenced\"'");
      statement.execute("select pg_reload_conf()");
      try {
        while (!ServerSettingsSql.isFence(probe.read(connection).synchronousStandbyNames())) {
          TIME.sleep(Duration.ofMillis(10));
        }
        NodeProbe anew = new NodeProbe(TIME);
        anew.read(connection);

        assertThat(anew.read(connection).exempt()).isEmpty();
      } finally {
        statement.execute(names + "''");
        statement.execute("select pg_reload_conf()");
        statement.execute("drop role batch");
      }
    }
  }

  /** As {@code DROP SUBSCRIPTION} does while it waits for a publisher that is gone. */
  @Test
  void skipsExemptionsWhileSubscriptionsAreLocked() throws SQLException {
    try (Connection connection = connect(lab, 0);
        Connection dropping = connect(lab, 0);
        Statement statement = dropping.createStatement()) {
      probe.read(connection);
      dropping.setAutoCommit(false);
      statement.execute("lock table pg_subscription in access exclusive mode");
      try {
        assertThat(probe.read(connection).exempt()).isNull();
      } finally {
        dropping.rollback();
      }
    }
  }

  /** Returns SQL for an enabled subscription without a reachable publisher. */
  private static String subscription(String name, String commit) {
    return """
    create subscription %s connection 'host=/nowhere' publication none_there
      with (connect = false, synchronous_commit = '%s');
    alter subscription %s enable\
    """
        .formatted(name, commit, name);
  }

  @Test
  void repeatedProbeOfStandbyReturnsSameState() throws SQLException {
    try (Connection connection = connect(lab, 1)) {
      ServerState first = probe.read(connection);
      ServerState again = probe.read(connection);

      assertThat(again.inRecovery()).isTrue();
      assertThat(again.receiver()).isNotNull();
      assertThat(again.recovery()).isNotNull();
      assertThat(again.recovery().complete()).isTrue();
      assertThat(again.recovery().heldUpBy()).isNull();
      assertThat(still(again)).isEqualTo(still(first));
    }
  }

  /** The setting contains the name in its escaped form. */
  @Test
  void reportsEffectiveApplicationName() throws Exception {
    try (Connection connection = connect(lab, 1);
        Statement statement = connection.createStatement()) {
      ResultSet row = statement.executeQuery("select current_setting('primary_conninfo')");
      row.next();
      String upstream = row.getString(1).replace("'", "''");
      String name = lab.nodes().get(1).name();

      streamBy(statement, upstream + " application_name=DC1\\ db");
      assertThat(awaitReceiver(connection, "DC1 db")).isEqualTo("DC1 db");

      streamBy(statement, upstream);
      assertThat(awaitReceiver(connection, name)).isEqualTo(name);
    }
  }

  private static void streamBy(Statement statement, String upstream) throws SQLException {
    statement.execute("alter system set primary_conninfo = '" + upstream + "'");
    statement.execute("select pg_reload_conf()");
  }

  private String awaitReceiver(Connection connection, String name) throws Exception {
    ServerState seen = probe.read(connection);
    for (int look = 0; look < 200 && !name.equals(seen.receiverName()); look++) {
      TIME.sleep(Duration.ofMillis(50));
      seen = probe.read(connection);
    }
    return String.valueOf(seen.receiverName());
  }

  @ParameterizedTest(name = "{0}: {1}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          host=/nowhere application_name=db_us port=1             | db_us
          fallback_application_name=x application_name = 'db us' | db us
          postgresql://repl@/?host=/nowhere&application_name=us&port=1 | us
          user='r' port='5432' application_name='db-3'            | db-3
          port=1 application_name=DC1\\ db                        | DC1 db
          postgresql://db/?application_name=db%2Dus%20%2f1&port=1 | db-us /1
          postgres://db/?application_name=a+%2541%22%5C%26\\n      | a+%41"\\&\\n
          postgres://db/?application_name=a%FF%00%2               | a%FF%00%2
          postgres://db/?application_name=a&application_name=b    | b
          postgres://db/?fallback_application_name=a              | a copy
          application_name='a' application_name=r&d%2D            | r&d%2D
          host=/nowhere                                           | a copy
          service=orders application_name=us                      | us
          service=orders                                          |
          """)
  void parsesApplicationNameLikePostgresql(String upstream, String name) throws SQLException {
    assertThat(name(Receiver.nameBy("conninfo"), upstream)).isEqualTo(name);
    assertThat(name(Receiver.NAME, upstream)).as("shown after a failover").isEqualTo(name);
  }

  @ParameterizedTest(name = "{0}: {1}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          user=r dbname=replication application_name=db us fallback_application_name=15/main sslmode=prefer | db us
          user=r dbname=replication port=5432 fallback_application_name=15/main sslmode=prefer | 15/main
          """)
  void parsesApplicationNameFromReceiverConninfo(String shown, String name) throws SQLException {
    assertThat(name(Receiver.NAME, shown)).isEqualTo(name);
  }

  private @Nullable String name(String sql, String conninfo) throws SQLException {
    String query =
        "select %s from (values ('%s')) given(conninfo)"
            .formatted(
                sql.replace("current_setting('cluster_name')", "'a copy'"),
                conninfo.replace("'", "''"));
    return new SqlClient(() -> connect(lab, 1)).text(query);
  }

  @Test
  void detectsPromotionBetweenProbes(@TempDir Path directory) throws SQLException {
    try (LabCluster cluster =
            LabCluster.start(LabSpec.asynchronous("fresh", directory, "eu", "us"), TIME);
        Connection connection = connect(cluster, 1);
        Statement promote = connection.createStatement()) {
      assertThat(probe.read(connection).inRecovery()).isTrue();
      promote.execute("select pg_promote(true)");

      for (int look = 0; look < 2; look++) {
        ServerState promoted = probe.read(connection);
        assertThat(promoted.inRecovery()).isFalse();
        assertThat(promoted.timeline()).isEqualTo(2);
        assertThat(promoted.systemIdentifier()).isNotEmpty();
      }
    }
  }

  /** A proxy hands a connection on to another server. */
  @Test
  void detectsDifferentServerBehindSameConnection() throws SQLException {
    try (Connection primary = connect(lab, 0);
        Connection standby = connect(lab, 1);
        Connection stranger = connect(strangers, 0)) {
      Connection[] behind = {primary};
      Connection proxied = proxy(behind);
      String own = probe.read(proxied).systemIdentifier();

      behind[0] = stranger;
      ServerState others = probe.read(proxied);
      behind[0] = standby;
      ServerState standsBy = probe.read(proxied);

      assertThat(others.systemIdentifier()).isNotEqualTo(own);
      assertThat(standsBy.inRecovery()).isTrue();
      assertThat(standsBy.systemIdentifier()).isEqualTo(own);
    }
  }

  private static Connection connect(LabCluster cluster, int node) throws SQLException {
    LabNode server = cluster.nodes().get(node);
    return server.server().connect("postgres");
  }

  private static Connection proxy(Connection[] behind) {
    return (Connection)
        Proxy.newProxyInstance(
            NodeProbeIT.class.getClassLoader(),
            new Class<?>[] {Connection.class},
            (self, method, arguments) ->
                switch (method.getName()) {
                  case "hashCode" -> System.identityHashCode(self);
                  case "equals" -> self == arguments[0];
                  default -> handOn(behind[0], method, arguments);
                });
  }

  private static Object handOn(Connection to, Method method, Object[] arguments) throws Throwable {
    try {
      return method.invoke(to, arguments);
    } catch (InvocationTargetException failed) {
      throw failed.getCause();
    }
  }

  /** Returns a copy without the time-dependent values. */
  private static ServerState still(ServerState state) {
    return new ServerState(
        state.inRecovery(),
        state.timeline(),
        state.position(),
        state.replayed(),
        null,
        state.senders().stream().map(NodeProbeIT::still).toList(),
        state.readOnly(),
        state.synchronousStandbyNames(),
        state.synchronousCommit(),
        state.replayPaused(),
        state.hasUpstream(),
        state.systemIdentifier(),
        state.versionNumber(),
        Instant.EPOCH,
        state.startedAt(),
        Duration.ZERO,
        state.receiverName(),
        state.recovery(),
        null,
        null);
  }

  private static ServerState.Sender still(ServerState.Sender sender) {
    return new ServerState.Sender(
        sender.name(),
        sender.state(),
        sender.syncState(),
        sender.sent(),
        sender.written(),
        sender.flushed(),
        sender.replayed(),
        null);
  }

  @Test
  void probesAStandbyWhileThePrimaryHoldsCatalogLocks() throws Exception {
    try (Connection primary = connect(lab, 0);
        Connection standby = connect(lab, 1);
        Statement holder = primary.createStatement();
        Statement locks = standby.createStatement()) {
      String replayed =
          "select from pg_locks where mode = 'AccessExclusiveLock' having count(*) = 2";
      locks.execute(replayed);
      probe.read(standby);
      primary.setAutoCommit(false);
      holder.execute("lock pg_db_role_setting, pg_authid; select pg_switch_wal()");
      while (!locks.executeQuery(replayed).next()) {
        TIME.sleep(Duration.ofMillis(10));
      }

      assertThat(probe.read(standby).inRecovery()).isTrue();
    }
  }

  /** A function earlier in the search path returns the row that PostgreSQL 19 shows. */
  @Test
  void connectionAttemptIsNotAMessageFromThePrimary() throws SQLException {
    SqlClient.on(lab.nodes().getFirst())
        .execute(
            "set synchronous_commit = remote_apply",
            "create schema version19",
            """
            create function version19.pg_stat_get_wal_receiver() returns pg_stat_wal_receiver
            return jsonb_populate_record(null::pg_stat_wal_receiver,
              jsonb_build_object('pid', 1, 'status', 'connecting', 'last_msg_receipt_time', now()))
            """);
    try (Connection standby = connect(lab, 1);
        Statement statement = standby.createStatement()) {
      statement.execute("set search_path = version19, pg_catalog");

      assertThat(probe.read(standby).receiver()).isEqualTo(ServerState.Receiver.connecting());
    }
  }

  /** Managed services grant no more than this. */
  @Test
  void probesWithOnlyPgMonitor() throws SQLException {
    SqlClient.on(lab.nodes().getFirst())
        .execute("set synchronous_commit = remote_apply", "create role managed in role pg_monitor");
    for (int node = 0; node < 2; node++) {
      try (Connection connection = connect(lab, node);
          Statement statement = connection.createStatement()) {
        statement.execute("set session authorization managed");
        probe.read(connection);
        ServerState state = probe.read(connection);

        assertThat(state.inRecovery()).isEqualTo(node == 1);
        assertThat(state.senders()).hasSize(1 - node);
      }
    }
  }
}
