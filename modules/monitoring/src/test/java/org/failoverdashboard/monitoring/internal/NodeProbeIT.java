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
import org.failoverdashboard.common.postgres.ManagedStandbyNames;
import org.failoverdashboard.common.time.SystemTime;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.lab.LabCluster;
import org.failoverdashboard.lab.LabNode;
import org.failoverdashboard.lab.LabSpec;
import org.failoverdashboard.lab.SqlClient;
import org.failoverdashboard.monitoring.api.observations.ServerState;
import org.failoverdashboard.monitoring.api.observations.ServerState.Receiver;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the probe against real servers, including the shorter statements of repeated probes. */
@Timeout(120)
@Tag("core")
final class NodeProbeIT {
  private static final Time TIME = new SystemTime();
  @AutoClose private static LabCluster lab;
  @AutoClose private static LabCluster otherCluster;

  private final NodeProbe probe = new NodeProbe(TIME);

  @BeforeAll
  static void start(@TempDir Path directory, @TempDir Path other) {
    lab = LabCluster.start(LabSpec.synchronous("orders", directory, "eu", "us"), TIME);
    otherCluster = LabCluster.start(LabSpec.asynchronous("catalog", other, "ap"), TIME);
  }

  @Test
  void repeatedProbeOfPrimaryReturnsSameState() throws SQLException {
    try (Connection connection = connect(lab, 0)) {
      ServerState first = probe.read(connection);
      ServerState second = probe.read(connection);

      assertThat(second.inRecovery()).isFalse();
      assertThat(second.senders()).hasSize(1);
      assertThat(second.synchronousStandbyNames()).isNotEmpty();
      assertThat(withoutTimings(second)).isEqualTo(withoutTimings(first));
    }
  }

  @Test
  void detectsFencingBetweenProbes() throws SQLException {
    try (Connection connection = connect(lab, 0);
        Statement statement = connection.createStatement()) {
      probe.read(connection);
      statement.execute("set default_transaction_read_only = on");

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
  void readOnlyCheckIgnoresSettingsOfMonitoringRole(boolean files) throws Exception {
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
      try (Connection restrictedSession = DriverManager.getConnection(url, "cautious", "c")) {
        ServerState state = probe.read(restrictedSession);

        assertThat(state.readOnly()).isFalse();
        assertThat(state.synchronousCommit()).isEqualTo(files ? "on" : "unread");
        assertThat(probe.read(restrictedSession).readOnly()).isFalse();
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
      statement.execute(subscriptionSql("feed", "off"));
      statement.execute(subscriptionSql("safe", "on"));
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
  void remoteWriteIsNotASynchronousCommitExemptionOnFencedPrimary() throws Exception {
    try (Connection connection = connect(otherCluster, 0);
        Statement statement = connection.createStatement()) {
      statement.execute("set synchronous_commit = local");
      statement.execute("create role batch login");
      statement.execute("alter role batch set synchronous_commit = remote_write");
      String names = "alter system set synchronous_standby_names = ";
      statement.execute(names + "'\"failover-dashboard: nobody, fenced\"'");
      statement.execute("select pg_reload_conf()");
      try {
        while (!ManagedStandbyNames.isFence(probe.read(connection).synchronousStandbyNames())) {
          TIME.sleep(Duration.ofMillis(10));
        }
        NodeProbe freshProbe = new NodeProbe(TIME);
        freshProbe.read(connection);

        assertThat(freshProbe.read(connection).exempt()).isEmpty();
      } finally {
        statement.execute(names + "''");
        statement.execute("select pg_reload_conf()");
        statement.execute("drop role batch");
      }
    }
  }

  /** As {@code DROP SUBSCRIPTION} does while it waits for a publisher that is gone. */
  @Test
  void skipsSynchronousCommitExemptionsWhileSubscriptionsAreLocked() throws SQLException {
    try (Connection connection = connect(lab, 0);
        Connection lockHolder = connect(lab, 0);
        Statement statement = lockHolder.createStatement()) {
      probe.read(connection);
      lockHolder.setAutoCommit(false);
      statement.execute("lock table pg_subscription in access exclusive mode");
      try {
        assertThat(probe.read(connection).exempt()).isNull();
      } finally {
        lockHolder.rollback();
      }
    }
  }

  /** Returns SQL for an enabled subscription without a reachable publisher. */
  private static String subscriptionSql(String name, String commitLevel) {
    return """
    create subscription %s connection 'host=/nowhere' publication none_there
      with (connect = false, synchronous_commit = '%s');
    alter subscription %s enable\
    """
        .formatted(name, commitLevel, name);
  }

  @Test
  void repeatedProbeOfStandbyReturnsSameState() throws SQLException {
    try (Connection connection = connect(lab, 1)) {
      ServerState first = probe.read(connection);
      ServerState second = probe.read(connection);

      assertThat(second.inRecovery()).isTrue();
      assertThat(second.receiver()).isNotNull();
      assertThat(second.recovery()).isNotNull();
      assertThat(second.recovery().complete()).isTrue();
      assertThat(second.recovery().heldUpBy()).isNull();
      assertThat(withoutTimings(second)).isEqualTo(withoutTimings(first));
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

      setPrimaryConninfo(statement, upstream + " application_name=DC1\\ db");
      assertThat(awaitReceiver(connection, "DC1 db")).isEqualTo("DC1 db");

      setPrimaryConninfo(statement, upstream);
      assertThat(awaitReceiver(connection, name)).isEqualTo(name);
    }
  }

  private static void setPrimaryConninfo(Statement statement, String upstream) throws SQLException {
    statement.execute("alter system set primary_conninfo = '" + upstream + "'");
    statement.execute("select pg_reload_conf()");
  }

  private String awaitReceiver(Connection connection, String name) throws Exception {
    ServerState state = probe.read(connection);
    for (int attempt = 0; attempt < 200 && !name.equals(state.receiverName()); attempt++) {
      TIME.sleep(Duration.ofMillis(50));
      state = probe.read(connection);
    }
    return String.valueOf(state.receiverName());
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
    assertThat(parseName(Receiver.nameBy("conninfo"), upstream)).isEqualTo(name);
    assertThat(parseName(Receiver.NAME, upstream)).as("shown after a failover").isEqualTo(name);
  }

  @ParameterizedTest(name = "{0}: {1}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          user=r dbname=replication application_name=db us fallback_application_name=15/main sslmode=prefer | db us
          user=r dbname=replication port=5432 fallback_application_name=15/main sslmode=prefer | 15/main
          """)
  void parsesApplicationNameFromReceiverConninfo(String conninfo, String name) throws SQLException {
    assertThat(parseName(Receiver.NAME, conninfo)).isEqualTo(name);
  }

  private @Nullable String parseName(String sql, String conninfo) throws SQLException {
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
        Statement statement = connection.createStatement()) {
      assertThat(probe.read(connection).inRecovery()).isTrue();
      statement.execute("select pg_promote(true)");

      for (int attempt = 0; attempt < 2; attempt++) {
        ServerState promotedState = probe.read(connection);
        assertThat(promotedState.inRecovery()).isFalse();
        assertThat(promotedState.timeline()).isEqualTo(2);
        assertThat(promotedState.systemIdentifier()).isNotEmpty();
      }
    }
  }

  /** A proxy hands a connection on to another server. */
  @Test
  void detectsDifferentServerBehindSameConnection() throws SQLException {
    try (Connection primary = connect(lab, 0);
        Connection standby = connect(lab, 1);
        Connection otherServer = connect(otherCluster, 0)) {
      Connection[] delegate = {primary};
      Connection proxied = proxy(delegate);
      String originalId = probe.read(proxied).systemIdentifier();

      delegate[0] = otherServer;
      ServerState otherState = probe.read(proxied);
      delegate[0] = standby;
      ServerState standbyState = probe.read(proxied);

      assertThat(otherState.systemIdentifier()).isNotEqualTo(originalId);
      assertThat(standbyState.inRecovery()).isTrue();
      assertThat(standbyState.systemIdentifier()).isEqualTo(originalId);
    }
  }

  private static Connection connect(LabCluster cluster, int node) throws SQLException {
    LabNode server = cluster.nodes().get(node);
    return server.server().connect("postgres");
  }

  private static Connection proxy(Connection[] delegate) {
    return (Connection)
        Proxy.newProxyInstance(
            NodeProbeIT.class.getClassLoader(),
            new Class<?>[] {Connection.class},
            (proxy, method, arguments) ->
                switch (method.getName()) {
                  case "hashCode" -> System.identityHashCode(proxy);
                  case "equals" -> proxy == arguments[0];
                  default -> forward(delegate[0], method, arguments);
                });
  }

  private static Object forward(Connection to, Method method, Object[] arguments) throws Throwable {
    try {
      return method.invoke(to, arguments);
    } catch (InvocationTargetException failure) {
      throw failure.getCause();
    }
  }

  /** Returns a copy without the time-dependent values. */
  private static ServerState withoutTimings(ServerState state) {
    return new ServerState(
        state.inRecovery(),
        state.timeline(),
        state.position(),
        state.replayed(),
        null,
        state.senders().stream().map(NodeProbeIT::withoutTimings).toList(),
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

  private static ServerState.Sender withoutTimings(ServerState.Sender sender) {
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
        Statement lockHolder = primary.createStatement();
        Statement lockQuery = standby.createStatement()) {
      String locksReplayedSql =
          "select from pg_locks where mode = 'AccessExclusiveLock' having count(*) = 2";
      lockQuery.execute(locksReplayedSql);
      probe.read(standby);
      primary.setAutoCommit(false);
      lockHolder.execute("lock pg_db_role_setting, pg_authid; select pg_switch_wal()");
      while (!lockQuery.executeQuery(locksReplayedSql).next()) {
        TIME.sleep(Duration.ofMillis(10));
      }

      assertThat(probe.read(standby).inRecovery()).isTrue();
    }
  }

  /** A function earlier in the search path returns the row that PostgreSQL 19 shows. */
  @Test
  void receiverConnectionAttemptDoesNotCountAsContactWithPrimary() throws SQLException {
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
  void probeNeedsOnlyThePgMonitorRole() throws SQLException {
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
