package org.failoverdashboard.monitoring.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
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
import org.junit.jupiter.api.AfterAll;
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

/** Tests the diagnosis of a real cluster, both healthy and failing. */
@TestInstance(Lifecycle.PER_CLASS)
@Tag("fault")
class MonitorRegistryIT {
  private MonitoredLab watched;

  @BeforeAll
  void start(@TempDir Path directory) {
    watched = new MonitoredLab(directory, true);
  }

  @BeforeEach
  void heal() {
    watched.heal();
  }

  @AfterAll
  void stop() {
    watched.close();
  }

  @Test
  void healthyClusterStreamsWithoutLag() {
    watched.execute(watched.primary(), "select pg_logical_emit_message(true, 'test', 'written')");
    watched.await(view -> view.nodes().stream().allMatch(MonitorRegistryIT::hasReplayedAll));

    NodeView primary = watched.view(watched.primary());
    NodeView standby = watched.view(watched.standby());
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
    NodeConnector connector = new NodeConnector(watched.inventory);
    Node node = watched.inventory.clusters().getFirst().nodes().getFirst();
    for (int i = 0; i < 3; i++) {
      connector.open(node).close();
    }

    assertThat(connector.salted().size()).isEqualTo(1);
  }

  /** No periodic warm-up runs here. The sessions are the two probes and the control connection. */
  @Test
  void reopensControlConnectionAfterStandbyRestart() {
    watched.standby().server().restart();

    watched.await(_ -> ownSessions(watched.standby()) == 3);
  }

  @ParameterizedTest
  @EnumSource(PostgresServer.StopMode.class)
  void distinguishesAnOrderlyShutdownFromACrash(PostgresServer.StopMode mode) {
    watched.monitorRegistry.warm();
    watched.await(_ -> ownSessions(watched.primary()) >= 2);
    long stopped = watched.now();
    watched.primary().server().stop(mode);
    watched.awaitDiagnosis(Kind.PRIMARY_DEAD, stopped);

    assertThat(primaryFailure().kind().meaning()).isEqualTo(FailureKind.Meaning.DEAD_AT_ONCE);
    assertThat(primaryFailure().shutdownNanos() != null)
        .isEqualTo(mode != PostgresServer.StopMode.IMMEDIATE);
    assertThat(watched.primary().server().dataDirectory().resolve("postmaster.pid")).doesNotExist();
  }

  /** Only an established session can tell a crash from a firewall that rejects connections. */
  @Test
  void keepsTheProbeSessionWhenAnUnrelatedPolicyFieldChanges() {
    // A probe that times out on a busy machine would also close the session.
    Policy original = watched.inventory.cluster().policy();
    Policy tolerant = original.with(PolicyField.SILENCE_LIMIT_MS, 10_000);
    try {
      assertThat(reconnectsAfterChangeTo(tolerant)).isTrue();
      assertThat(reconnectsAfterChangeTo(tolerant.with(PolicyField.MAX_LOSS_BYTES, 1_000)))
          .isFalse();
    } finally {
      reconnectsAfterChangeTo(original);
    }
  }

  /** The probe session is the only one that keeps running queries. */
  private boolean reconnectsAfterChangeTo(Policy policy) {
    SqlClient primary = SqlClient.on(watched.primary());
    String probeSessionIsNew =
        """
        select backend_start > '%s' from pg_stat_activity
        where application_name = 'failover-dashboard'
          and query_start > greatest(backend_start, '%<s') + interval '1 s'
        """
            .formatted(primary.text("select now()"));
    watched.inventory.setPolicy(policy);
    watched.monitorRegistry.reconcile();
    watched.await(_ -> !primary.texts(probeSessionIsNew).isEmpty());
    return primary.texts(probeSessionIsNew).contains("t");
  }

  @Test
  void resetConnectionsDoNotProveThatThePrimaryStopped() {
    long cut = watched.now();
    watched.primary().clientProxy().fault(LinkFault.CUT);
    watched.awaitDiagnosis(Kind.PRIMARY_UNREACHABLE, cut);

    assertThat(primaryFailure().kind()).isEqualTo(FailureKind.BLOCKED);
  }

  private ProbeResult.Failed primaryFailure() {
    return watched
        .monitorRegistry
        .all()
        .getFirst()
        .observations()
        .primary()
        .orElseThrow()
        .failure()
        .orElseThrow();
  }

  private static long ownSessions(LabNode node) {
    String own =
        "select count(*) from pg_stat_activity where application_name = 'failover-dashboard'";
    return SqlClient.on(node).number(own);
  }

  @RepeatedTest(5)
  void killedPrimaryIsDeadImmediately() {
    watched.pause(Duration.ofMillis(300));
    long killed = watched.now();
    watched.primary().server().killHost();

    watched.awaitDiagnosis(Kind.PRIMARY_DEAD, killed);

    // DOWN shows that a refused connection detected the failure, not a timeout.
    assertThat(watched.view(watched.primary()).state()).isEqualTo(NodeState.DOWN);
  }

  @Test
  void brokenReplicationLinkIsDegradedNotDead() {
    long cut = watched.now();
    watched.primary().replicationProxy().fault(LinkFault.CUT);

    watched.awaitDiagnosis(Kind.DEGRADED, cut);
    watched.await(_ -> watched.view(watched.standby()).state() == NodeState.DISCONNECTED);
    watched.pause(Duration.ofSeconds(1));

    assertThat(watched.diagnoses()).doesNotContain(Kind.PRIMARY_DEAD, Kind.PRIMARY_UNREACHABLE);
  }

  @Test
  void primaryLostOnlyByMonitoringIsUnreachable() {
    long cut = watched.now();
    watched.primary().clientProxy().fault(LinkFault.CUT);

    watched.awaitDiagnosis(Kind.PRIMARY_UNREACHABLE, cut);
    watched.pause(Duration.ofSeconds(2));

    assertThat(watched.diagnoses()).doesNotContain(Kind.PRIMARY_DEAD);
    assertThat(watched.view().diagnosis().evidence())
        .contains("it is still replicating to orders-us, orders-ap");
    assertThat(watched.view(watched.primary()).state()).isEqualTo(NodeState.UNREACHABLE);
  }

  @Test
  void primaryWithoutFreeSlotsIsRejectingNotDead() throws SQLException {
    watched.monitorRegistry.stopAll();
    List<Connection> all = new ArrayList<>();
    try {
      fill(watched.primary(), all);
      long full = watched.now();
      watched.monitorRegistry.reconcile();

      watched.awaitDiagnosis(Kind.PRIMARY_REJECTING, full);

      assertThat(watched.view().diagnosis().evidence()).contains("has no free connection slots");
      assertThat(watched.diagnoses()).doesNotContain(Kind.PRIMARY_DEAD);
    } finally {
      for (Connection one : all) {
        one.close();
      }
    }
  }

  @Test
  void wrongPasswordIsRejectingNotDead() {
    Credentials right = watched.lab.observer();
    long begin = watched.now();
    watched.inventory.signInAs(new Credentials(right.user(), "wrong", right.database()));
    watched.restartMonitoring();

    watched.awaitDiagnosis(Kind.PRIMARY_REJECTING, begin);

    assertThat(watched.view().diagnosis().evidence())
        .contains("rejects the monitoring role's login");
    watched.await(_ -> watched.view(watched.standby()).state() == NodeState.REJECTING);
    assertThat(watched.diagnoses()).doesNotContain(Kind.PRIMARY_DEAD);
    assertThat(watched.view().toString()).doesNotContain(right.password());
  }

  @Test
  void primaryRunningOutOfSlotsIsNeverDead() throws SQLException {
    List<Connection> all = new ArrayList<>();
    try {
      fill(watched.primary(), all);
      long full = watched.now();
      watched.pause(Duration.ofSeconds(1));
      assertThat(watched.diagnoses()).as("over the open connection").containsOnly(Kind.HEALTHY);

      takeTheSlotsOfObserver(all);
      watched.awaitDiagnosis(Kind.PRIMARY_REJECTING, full);

      assertThat(watched.diagnoses()).doesNotContain(Kind.PRIMARY_DEAD);
    } finally {
      for (Connection one : all) {
        one.close();
      }
    }
  }

  /** Retries, because the monitor reconnects immediately and may win the slot. */
  private void takeTheSlotsOfObserver(List<Connection> all) throws SQLException {
    for (int i = 0; i < 50 && !watched.diagnoses().contains(Kind.PRIMARY_REJECTING); i++) {
      endSessionsOfObserver(all.getFirst());
      fill(watched.primary(), all);
      watched.pause(Duration.ofMillis(300));
    }
  }

  @Test
  void changedPasswordIsRejectingAfterReconnect() throws SQLException {
    Credentials observer = watched.lab.observer();
    try (Connection admin = watched.primary().server().connect("postgres")) {
      setPassword(admin, observer.user(), "changed");
      try {
        long changed = watched.now();
        watched.pause(Duration.ofSeconds(1));
        assertThat(watched.diagnoses()).as("over the open connection").containsOnly(Kind.HEALTHY);

        endSessionsOfObserver(admin);
        watched.awaitDiagnosis(Kind.PRIMARY_REJECTING, changed);

        assertThat(watched.view().diagnosis().evidence())
            .contains("rejects the monitoring role's login");
        assertThat(watched.diagnoses()).doesNotContain(Kind.PRIMARY_DEAD);
      } finally {
        setPassword(admin, observer.user(), observer.password());
      }
    }
  }

  @Test
  void serverInCrashRecoveryIsNotDead() throws SQLException, IOException {
    for (int i = 0; i < 3; i++) {
      long crashed = watched.now();
      crashOneSession(watched.primary());

      watched.pause(Duration.ofMillis(500));
      watched.awaitDiagnosis(Kind.HEALTHY, crashed);
      assertThat(watched.diagnoses()).doesNotContain(Kind.PRIMARY_DEAD);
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

  private static void endSessionsOfObserver(Connection admin) throws SQLException {
    try (Statement statement = admin.createStatement()) {
      statement.execute(
          "select pg_terminate_backend(pid) from pg_stat_activity"
              + " where application_name = 'failover-dashboard'");
    }
  }

  private static void fill(LabNode node, List<Connection> all) throws SQLException {
    while (true) {
      try {
        all.add(node.server().connect("postgres"));
      } catch (SQLException full) {
        assertThat(full.getSQLState()).isEqualTo("53300");
        return;
      }
    }
  }

  private static boolean hasReplayedAll(NodeView node) {
    return node.role().equals("primary") || (node.lagBytes() != null && node.lagBytes() == 0);
  }
}
