package org.failoverdashboard.monitoring.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.failoverdashboard.common.time.RoundRobinBatcher;
import org.failoverdashboard.embedded.PostgresServer;
import org.failoverdashboard.lab.LabNode;
import org.failoverdashboard.lab.SqlClient;
import org.failoverdashboard.lab.network.LinkFault;
import org.failoverdashboard.monitoring.api.observations.Diagnosis.Kind;
import org.failoverdashboard.monitoring.api.observations.FailureKind;
import org.failoverdashboard.monitoring.api.observations.ProbeResult;
import org.failoverdashboard.monitoring.api.views.NodeState;
import org.failoverdashboard.monitoring.api.views.NodeView;
import org.failoverdashboard.regions.api.inventory.Credentials;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.policy.Policy;
import org.failoverdashboard.regions.api.policy.PolicyField;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestInstance.Lifecycle;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.postgresql.ds.PGSimpleDataSource;

/** Tests the diagnosis of a real cluster, both healthy and failing. */
@TestInstance(Lifecycle.PER_CLASS)
@Tag("monitoring")
@Tag("fault")
class MonitorRegistryIT {
  @AutoClose private MonitoredLab monitored;

  @BeforeAll
  void start(@TempDir Path directory) {
    monitored = new MonitoredLab(directory, true);
  }

  @BeforeEach
  void heal() {
    monitored.heal();
  }

  @Test
  void healthyClusterStreamsWithoutLag() {
    monitored.execute(
        monitored.primary(), "select pg_logical_emit_message(true, 'test', 'written')");
    monitored.await(view -> view.nodes().stream().allMatch(MonitorRegistryIT::hasReplayedAll));

    NodeView primary = monitored.view(monitored.primary());
    NodeView standby = monitored.view(monitored.standby());
    assertThat(primary.state()).isEqualTo(NodeState.PRIMARY);
    assertThat(primary.roundTrip()).isPositive();
    assertThat(standby.state()).isEqualTo(NodeState.STREAMING);
    assertThat(standby.lagBytes()).isZero();
    assertThat(standby.lagTime()).isZero();
    assertThat(standby.syncState()).isEqualTo("quorum");
    assertThat(standby.timeline()).isEqualTo(primary.timeline());
  }

  @Test
  void derivesSaltedPasswordOnceForRepeatedLogins() throws SQLException {
    NodeConnector connector = new NodeConnector(monitored.inventory);
    Node node = monitored.inventory.clusters().getFirst().nodes().getFirst();
    for (int i = 0; i < 3; i++) {
      connector.open(node).close();
    }

    assertThat(connector.saltedPasswords().size()).isEqualTo(1);
  }

  /** The control database's pools log in this way. */
  @Test
  void derivesSaltedPasswordOnceWithLoginTimeout() throws SQLException {
    ScramProvider.install();
    PGSimpleDataSource source = new PGSimpleDataSource();
    source.setUrl(
        "jdbc:postgresql://127.0.0.1:"
            + monitored.standby().server().port()
            + "/postgres?loginTimeout=20");
    int cachedKeys = SaltedPasswordCache.DRIVER_THREAD_CACHE.size();
    for (int i = 0; i < 3; i++) {
      assertThatThrownBy(() -> source.getConnection("postgres", "not used before"))
          .hasMessageContaining("password authentication failed");
    }

    assertThat(SaltedPasswordCache.DRIVER_THREAD_CACHE.size()).isEqualTo(cachedKeys + 1);
  }

  /** No periodic warm-up runs here. The sessions are the two probes and the control connection. */
  @Test
  void reopensControlConnectionAfterStandbyRestart() {
    monitored.standby().server().restart();

    monitored.await(_ -> countMonitorSessions(monitored.standby()) == 3);
  }

  @ParameterizedTest
  @EnumSource(PostgresServer.StopMode.class)
  void distinguishesAnOrderlyShutdownFromACrash(PostgresServer.StopMode mode) {
    monitored.monitorRegistry.warmConnections(new RoundRobinBatcher(1));
    monitored.await(_ -> countMonitorSessions(monitored.primary()) >= 2);
    long stoppedAt = monitored.resetAndMarkTime();
    monitored.primary().server().stop(mode);
    monitored.awaitDiagnosis(Kind.PRIMARY_DEAD, stoppedAt);

    assertThat(primaryFailure().kind().meaning()).isEqualTo(FailureKind.Meaning.DEAD_AT_ONCE);
    assertThat(primaryFailure().shutdownNanos() != null)
        .isEqualTo(mode != PostgresServer.StopMode.IMMEDIATE);
    assertThat(monitored.primary().server().dataDirectory().resolve("postmaster.pid"))
        .doesNotExist();
  }

  /**
   * Only an established session can distinguish a crash from a firewall that rejects connections.
   */
  @Test
  void keepsTheProbeSessionWhenAnUnrelatedPolicyFieldChanges() {
    // A probe that times out on a busy machine would also close the session.
    Policy originalPolicy = monitored.inventory.cluster().policy();
    Policy tolerantPolicy = originalPolicy.with(PolicyField.SILENCE_LIMIT_MS, 10_000);
    try {
      assertThat(reconnectsAfterChangeTo(tolerantPolicy)).isTrue();
      assertThat(reconnectsAfterChangeTo(tolerantPolicy.with(PolicyField.MAX_LOSS_BYTES, 1_000)))
          .isFalse();
    } finally {
      reconnectsAfterChangeTo(originalPolicy);
    }
  }

  /** The probe session is the only one that keeps running queries. */
  private boolean reconnectsAfterChangeTo(Policy policy) {
    SqlClient primary = SqlClient.on(monitored.primary());
    String newSessionSql =
        """
        select backend_start > '%s' from pg_stat_activity
        where application_name = 'failover-dashboard'
          and query_start > greatest(backend_start, '%<s') + interval '1 s'
        """
            .formatted(primary.text("select now()"));
    monitored.inventory.setPolicy(policy);
    monitored.monitorRegistry.reconcile();
    monitored.await(_ -> !primary.texts(newSessionSql).isEmpty());
    return primary.texts(newSessionSql).contains("t");
  }

  @Test
  void resetConnectionsDoNotProveThatThePrimaryStopped() {
    long cutAt = monitored.resetAndMarkTime();
    monitored.primary().clientProxy().fault(LinkFault.CUT);
    monitored.awaitDiagnosis(Kind.PRIMARY_UNREACHABLE, cutAt);

    assertThat(primaryFailure().kind()).isEqualTo(FailureKind.BLOCKED);
  }

  private ProbeResult.Failed primaryFailure() {
    return monitored
        .monitorRegistry
        .all()
        .getFirst()
        .observations()
        .primary()
        .orElseThrow()
        .failure()
        .orElseThrow();
  }

  private static long countMonitorSessions(LabNode node) {
    String sql =
        "select count(*) from pg_stat_activity where application_name = 'failover-dashboard'";
    return SqlClient.on(node).number(sql);
  }

  @RepeatedTest(5)
  void killedPrimaryIsDiagnosedDeadImmediately() {
    monitored.pause(Duration.ofMillis(300));
    long killedAt = monitored.resetAndMarkTime();
    monitored.primary().server().killHost();

    monitored.awaitDiagnosis(Kind.PRIMARY_DEAD, killedAt);

    // DOWN shows that a refused connection detected the failure, not a timeout.
    assertThat(monitored.view(monitored.primary()).state()).isEqualTo(NodeState.DOWN);
  }

  @Test
  void brokenReplicationLinkIsDegradedNotDead() {
    long cutAt = monitored.resetAndMarkTime();
    monitored.primary().replicationProxy().fault(LinkFault.CUT);

    monitored.awaitDiagnosis(Kind.DEGRADED, cutAt);
    monitored.await(_ -> monitored.view(monitored.standby()).state() == NodeState.DISCONNECTED);
    monitored.pause(Duration.ofSeconds(1));

    assertThat(monitored.diagnoses()).doesNotContain(Kind.PRIMARY_DEAD, Kind.PRIMARY_UNREACHABLE);
  }

  @Test
  void primaryCutOffOnlyFromMonitoringIsDiagnosedUnreachable() {
    long cutAt = monitored.resetAndMarkTime();
    monitored.primary().clientProxy().fault(LinkFault.CUT);

    monitored.awaitDiagnosis(Kind.PRIMARY_UNREACHABLE, cutAt);
    monitored.pause(Duration.ofSeconds(2));

    assertThat(monitored.diagnoses()).doesNotContain(Kind.PRIMARY_DEAD);
    assertThat(monitored.view().diagnosis().evidence())
        .contains("it is still replicating to orders-us, orders-ap");
    assertThat(monitored.view(monitored.primary()).state()).isEqualTo(NodeState.UNREACHABLE);
  }

  @Test
  void primaryWithoutFreeConnectionsIsDiagnosedRejectingNotDead() throws SQLException {
    monitored.monitorRegistry.stopAll();
    List<Connection> connections = new ArrayList<>();
    try {
      exhaustConnections(monitored.primary(), connections);
      long exhaustedAt = monitored.resetAndMarkTime();
      monitored.monitorRegistry.reconcile();

      monitored.awaitDiagnosis(Kind.PRIMARY_REJECTING, exhaustedAt);

      assertThat(monitored.view().diagnosis().evidence()).contains("has no free connection slots");
      assertThat(monitored.diagnoses()).doesNotContain(Kind.PRIMARY_DEAD);
    } finally {
      for (Connection connection : connections) {
        connection.close();
      }
    }
  }

  @Test
  void primaryRefusingPasswordIsDiagnosedRejectingNotDead() {
    Credentials right = monitored.lab.dashboardRole();
    long startedAt = monitored.resetAndMarkTime();
    monitored.inventory.setCredentials(new Credentials(right.user(), "wrong", right.database()));
    monitored.restartMonitoring();

    monitored.awaitDiagnosis(Kind.PRIMARY_REJECTING, startedAt);

    assertThat(monitored.view().diagnosis().evidence())
        .contains("rejects the monitoring role's login");
    monitored.await(_ -> monitored.view(monitored.standby()).state() == NodeState.REJECTING);
    assertThat(monitored.diagnoses()).doesNotContain(Kind.PRIMARY_DEAD);
    assertThat(monitored.view().toString()).doesNotContain(right.password());
  }

  @Test
  void primaryRunningOutOfConnectionsIsNeverDiagnosedDead() throws SQLException {
    List<Connection> connections = new ArrayList<>();
    try {
      exhaustConnections(monitored.primary(), connections);
      long exhaustedAt = monitored.resetAndMarkTime();
      monitored.pause(Duration.ofSeconds(1));
      assertThat(monitored.diagnoses()).as("over the open connection").containsOnly(Kind.HEALTHY);

      occupyMonitorSlots(connections);
      monitored.awaitDiagnosis(Kind.PRIMARY_REJECTING, exhaustedAt);

      assertThat(monitored.diagnoses()).doesNotContain(Kind.PRIMARY_DEAD);
    } finally {
      for (Connection connection : connections) {
        connection.close();
      }
    }
  }

  /** Retries, because the monitor reconnects immediately and may win the slot. */
  private void occupyMonitorSlots(List<Connection> connections) throws SQLException {
    for (int i = 0; i < 50 && !monitored.diagnoses().contains(Kind.PRIMARY_REJECTING); i++) {
      terminateMonitorSessions(connections.getFirst());
      exhaustConnections(monitored.primary(), connections);
      monitored.pause(Duration.ofMillis(300));
    }
  }

  @Test
  void primaryWithChangedPasswordIsDiagnosedRejectingAfterReconnect() throws SQLException {
    Credentials credentials = monitored.lab.dashboardRole();
    try (Connection admin = monitored.primary().server().connect("postgres")) {
      setPassword(admin, credentials.user(), "changed");
      try {
        long changedAt = monitored.resetAndMarkTime();
        monitored.pause(Duration.ofSeconds(1));
        assertThat(monitored.diagnoses()).as("over the open connection").containsOnly(Kind.HEALTHY);

        terminateMonitorSessions(admin);
        monitored.awaitDiagnosis(Kind.PRIMARY_REJECTING, changedAt);

        assertThat(monitored.view().diagnosis().evidence())
            .contains("rejects the monitoring role's login");
        assertThat(monitored.diagnoses()).doesNotContain(Kind.PRIMARY_DEAD);
      } finally {
        setPassword(admin, credentials.user(), credentials.password());
      }
    }
  }

  @Test
  void serverInCrashRecoveryIsNotDead() throws SQLException, IOException {
    for (int i = 0; i < 3; i++) {
      long crashedAt = monitored.resetAndMarkTime();
      crashOneSession(monitored.primary());

      monitored.pause(Duration.ofMillis(500));
      monitored.awaitDiagnosis(Kind.HEALTHY, crashedAt);
      assertThat(monitored.diagnoses()).doesNotContain(Kind.PRIMARY_DEAD);
    }
  }

  /** Any session that ends by a signal makes the server end all of them and recover. */
  private static void crashOneSession(LabNode node) throws SQLException, IOException {
    try (Connection session = node.server().connect("postgres");
        Statement statement = session.createStatement();
        ResultSet row = statement.executeQuery("select pg_backend_pid()")) {
      row.next();
      new ProcessBuilder("kill", "-KILL", row.getString(1)).start();
    }
  }

  private static void setPassword(Connection admin, String user, String password)
      throws SQLException {
    try (Statement statement = admin.createStatement()) {
      statement.execute("set synchronous_commit = local");
      statement.execute("alter role \"%s\" password '%s'".formatted(user, password));
    }
  }

  private static void terminateMonitorSessions(Connection admin) throws SQLException {
    try (Statement statement = admin.createStatement()) {
      statement.execute(
          "select pg_terminate_backend(pid) from pg_stat_activity"
              + " where application_name = 'failover-dashboard'");
    }
  }

  private static void exhaustConnections(LabNode node, List<Connection> connections)
      throws SQLException {
    while (true) {
      try {
        connections.add(node.server().connect("postgres"));
      } catch (SQLException tooManyConnections) {
        assertThat(tooManyConnections.getSQLState()).isEqualTo("53300");
        return;
      }
    }
  }

  private static boolean hasReplayedAll(NodeView node) {
    return node.role().equals("primary") || (node.lagBytes() != null && node.lagBytes() == 0);
  }
}
