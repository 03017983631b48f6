package org.failoverdashboard.failover.internal.servers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.failoverdashboard.failover.internal.LabServers.awaitQueryResult;
import static org.failoverdashboard.failover.internal.LabServers.awaitSetting;
import static org.failoverdashboard.failover.internal.LabServers.execute;
import static org.failoverdashboard.failover.internal.LabServers.queryValue;
import static org.failoverdashboard.fixtures.NodeFixtures.node;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.common.postgres.ManagedStandbyNames;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.common.time.SystemTime;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.core.api.StandbyPosition;
import org.failoverdashboard.core.domain.FencingStandbyNames;
import org.failoverdashboard.core.plan.NodeOperationException;
import org.failoverdashboard.core.plan.NodeOperations;
import org.failoverdashboard.core.plan.NodeOperations.Promoted;
import org.failoverdashboard.core.plan.PromotionTimeoutException;
import org.failoverdashboard.core.supervise.ObservedNodeState;
import org.failoverdashboard.embedded.PostgresServer.StopMode;
import org.failoverdashboard.failover.internal.FakeLeaderInstance;
import org.failoverdashboard.failover.internal.LabServers;
import org.failoverdashboard.lab.LabCluster;
import org.failoverdashboard.lab.LabNode;
import org.failoverdashboard.lab.LabSpec;
import org.failoverdashboard.monitoring.api.observations.ClusterObserved;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.monitoring.api.observations.ReplayProgress;
import org.failoverdashboard.monitoring.api.observations.ServerState;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.policy.Policy;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The steps of a failover on real servers. */
@Timeout(120)
@Tag("core")
final class JdbcNodeOperationsIT {
  private static final Duration TIMEOUT = Duration.ofSeconds(20);
  private static final ClusterId CLUSTER_ID = new ClusterId(new UUID(0, 1));

  private final Time time = new SystemTime();

  @TempDir private Path directory;
  @AutoClose private LabCluster cluster;
  private LabServers.Connections connections;
  private LabNode oldPrimary;
  private LabNode candidate;
  private LabNode other;
  private WalReceiverControl walReceiverControl;
  private JdbcNodeOperations servers;

  @BeforeEach
  void start() {
    cluster =
        LabCluster.start(
            LabSpec.synchronous("orders", directory, "eu-west-1", "us-east-1", "us-west-2"), time);
    oldPrimary = cluster.nodes().get(0);
    candidate = cluster.nodes().get(1);
    other = cluster.nodes().get(2);
    connections =
        new LabServers.Connections(
            cluster.dashboardRole().user(), cluster.dashboardRole().password());
    servers = NodeOperationsFixture.create(connections, time);
    walReceiverControl = servers.walReceiverControl();
  }

  /** Runs before the servers stop. */
  @AfterEach
  void closeConnections() throws SQLException {
    connections.close();
  }

  @Test
  void detachStopsReceiverAndReturnsPosition() throws Exception {
    NodeOperations.Upstream currentUpstream = servers.upstream(node(candidate));
    String upstream = currentUpstream.connection();
    assertThat(upstream).contains("application_name=" + candidate.name());
    assertThat(currentUpstream.database())
        .isEqualTo(
            queryValue(oldPrimary, "select system_identifier::text from pg_control_system()"));

    StandbyPosition standbyPosition = walReceiverControl.detach(node(candidate), TIMEOUT);

    // A receiver that has just begun names the start of its segment, which replay is past.
    String positionSql = "greatest(pg_last_wal_receive_lsn(), pg_last_wal_replay_lsn())::text";
    assertThat(standbyPosition.position())
        .isEqualTo(Lsn.parse(queryValue(candidate, "select " + positionSql)));
    assertThat(standbyPosition.timeline()).isEqualTo(1);
    assertThat(servers.upstream(node(candidate)).connection()).isEmpty();
    assertThat(queryValue(candidate, "select count(*) from pg_stat_wal_receiver")).isEqualTo("0");

    servers.reattach(node(candidate), upstream);
    assertThat(cluster.awaitStreaming(oldPrimary)).isTrue();
  }

  @Test
  void changingUpstreamLogsNoPasswordAndKeepsLogLevel() throws Exception {
    String upstream = servers.upstream(node(other)).connection();
    Path configuration = other.server().dataDirectory().resolve("postgresql.conf");
    Files.writeString(
        configuration, "primary_conninfo = '" + upstream + "'\n", StandardOpenOption.APPEND);
    execute(
        other,
        "alter system set log_statement = 'all'",
        "alter system set log_min_messages = 'notice'",
        "select pg_reload_conf()");
    awaitQueryResult(other, "show log_statement", "all");

    servers.attach(node(other), upstream, node(candidate));
    awaitQueryResult(candidate, "select count(*) from pg_stat_replication", "1");
    servers.reattach(node(other), upstream);

    assertThat(cluster.awaitStreaming(oldPrimary)).isTrue();
    awaitQueryResult(other, "show log_min_messages", "notice");
    assertThat(Files.readString(other.server().settings().log()))
        .contains("show log_min_messages")
        .doesNotContain(cluster.dashboardRole().password());
  }

  @Test
  void upstreamChangesWithoutPrivilegeToMuteLog() throws Exception {
    execute(oldPrimary, "revoke all on parameter log_min_messages from failover_act");
    awaitQueryResult(
        other, "select has_parameter_privilege('failover', 'log_min_messages', 'set')", "f");

    servers.attach(node(other), servers.upstream(node(other)).connection(), node(candidate));

    awaitQueryResult(candidate, "select count(*) from pg_stat_replication", "1");
  }

  /** As Patroni signs in, a moment after it was started; asked over a session from before. */
  @Test
  void detectsOtherFailoverManagerWhenReadingUpstream() throws Exception {
    assertThat(servers.upstream(node(candidate)).manager()).isEmpty();

    try (Connection patroniConnection = candidate.server().connect("postgres")) {
      patroniConnection.setClientInfo("ApplicationName", "Patroni heartbeat");
      assertThat(servers.upstream(node(candidate)).manager()).isEqualTo("Patroni");
    }
  }

  @Test
  void ordinaryLoginNamedPatroniIsNoManager() throws Exception {
    try (Connection session =
        candidate
            .server()
            .connect("postgres", cluster.writer().user(), cluster.writer().password())) {
      session.setClientInfo("ApplicationName", "Patroni");
      assertThat(servers.upstream(node(candidate)).manager()).isEmpty();
    }
  }

  /** What is changed in that file weeks later would have no effect otherwise. */
  @Test
  void restoresUpstreamToItsOriginalConfigurationFile() throws Exception {
    String upstream = queryValue(candidate, "show primary_conninfo");
    Files.writeString(
        Path.of(queryValue(candidate, "show config_file")),
        "\nprimary_conninfo = '" + upstream.replace("'", "''") + "'\n",
        StandardOpenOption.APPEND);
    execute(candidate, "alter system reset primary_conninfo", "select pg_reload_conf()");
    Path configFile =
        Path.of(queryValue(candidate, "show data_directory")).resolve("postgresql.auto.conf");
    String before = Files.readString(configFile);

    walReceiverControl.detach(node(candidate), TIMEOUT);
    assertThat(Files.readString(configFile)).isNotEqualTo(before);
    servers.reattach(node(candidate), upstream);

    assertThat(Files.readString(configFile)).isEqualTo(before);
    assertThat(cluster.awaitStreaming(oldPrimary)).isTrue();
  }

  /** Before 17.10 and 18.4 a promotion waits for it until TCP gives the old primary up. */
  @Test
  void promotionTerminatesBlockedSlotSyncWorker() throws Exception {
    execute(oldPrimary, "alter system set wal_level = logical");
    oldPrimary.server().restart();
    execute(
        oldPrimary,
        "select pg_create_physical_replication_slot('chosen')",
        "select pg_create_logical_replication_slot('feed', 'pgoutput', false, false, true)");
    String upstream = queryValue(candidate, "show primary_conninfo") + " dbname=postgres";
    execute(
        candidate,
        "alter system set primary_conninfo = '" + upstream.replace("'", "''") + "'",
        "alter system set primary_slot_name = 'chosen'",
        "alter system set hot_standby_feedback = on",
        "alter system set sync_replication_slots = on",
        "alter system set wal_level = logical");
    candidate.server().restart();
    awaitQueryResult(
        candidate, "select count(*) from pg_replication_slots where slot_name = 'feed'", "1");
    oldPrimary.server().pause();
    awaitQueryResult(
        candidate,
        "select max(wait_event) from pg_stat_activity where backend_type = 'slotsync worker'",
        "LibpqwalreceiverReceive");

    walReceiverControl.detach(node(candidate), TIMEOUT);
    servers.promote(node(candidate), Duration.ofSeconds(5));

    assertThat(candidate.isPrimary()).isTrue();
  }

  /**
   * ALTER SYSTEM cannot override it, so the standby would keep confirming the former primary's
   * commits.
   */
  @Test
  void rejectsUpstreamSetOnCommandLine() throws Exception {
    String upstream = queryValue(candidate, "show primary_conninfo");
    candidate.server().stop(StopMode.FAST);
    candidate.server().start("-c", "primary_conninfo=" + upstream);

    assertThatThrownBy(() -> servers.upstream(node(candidate)))
        .hasMessageContaining("is set on the command line")
        .hasMessageNotContaining(upstream);
  }

  /** It could not be turned towards a new primary, and would stay cut. */
  @Test
  void rejectsUnparsableUpstream() throws Exception {
    execute(candidate, "alter system set primary_conninfo = 'host'", "select pg_reload_conf()");
    awaitSetting(candidate, "primary_conninfo", "host");

    assertThatThrownBy(() -> servers.upstream(node(candidate)))
        .isInstanceOf(NodeOperationException.class)
        .hasMessageContaining("cannot be read");
  }

  @Test
  void promotesDetachedStandbyAndRepointsOtherStandby() throws Exception {
    Promoted promoted = replacePrimary();

    assertThat(promoted.timeline()).isEqualTo(2);
    assertThat(candidate.isPrimary()).isTrue();
    assertThat(other.streamsFrom(candidate)).isTrue();
  }

  /** A former primary that has returned is fenced only after the running steps end. */
  @Test
  void repointFailsImmediatelyForNodeNotInRecovery() throws Exception {
    String upstream = servers.upstream(node(other)).connection();

    assertThatThrownBy(() ->
            servers.repoint(node(oldPrimary), upstream, node(candidate), 1, Duration.ofMinutes(20)))
        .hasMessage(oldPrimary.name() + " is not a standby any more");
  }

  /** Its control file names the timeline before until the next restart point. */
  @Test
  void detachReportsNewTimelineAfterRepointing() throws Exception {
    replacePrimary();
    execute(candidate, "create table written_on_the_new_timeline ()");

    StandbyPosition standbyPosition = walReceiverControl.detach(node(other), TIMEOUT);

    assertThat(standbyPosition.timeline()).isEqualTo(2);
  }

  /** As a host that went down in the middle of its promotion leaves it. */
  @Test
  void ignoresWalFileWithoutTimelineHistory() throws Exception {
    Path walDirectory = candidate.server().dataDirectory().resolve("pg_wal");
    String file = queryValue(oldPrimary, "select pg_walfile_name(pg_current_wal_lsn())");
    Files.copy(walDirectory.resolve(file), walDirectory.resolve("00000002" + file.substring(8)));

    assertThat(walReceiverControl.detach(node(candidate), TIMEOUT).timeline()).isEqualTo(1);
  }

  @Test
  void querySurvivesRecoveryConflictDuringWait() throws Exception {
    String conflictSql = "do $$ begin raise serialization_failure; end $$";
    try (Connection connection = candidate.server().connect("postgres")) {
      assertThat(
              NodeSql.<Integer>roundTripWaiting(
                  connection, row -> row.getInt(1), List.of(), conflictSql, "select 1"))
          .isEqualTo(1);
    }
  }

  @Test
  void serverSideWaitTimesOutWhenConditionQueryIsSlow() throws Exception {
    String waitSql = NodeSql.waitUntil("false", "perform pg_sleep(0.1)");
    try (Connection connection = oldPrimary.server().connect("postgres")) {
      connection.createStatement().execute("set statement_timeout = '10s'");

      assertThat(
              NodeSql.<Integer>roundTripWaiting(
                  connection, row -> row.getInt(1), List.of(), waitSql, "select 1"))
          .isEqualTo(1);
    }
  }

  /** It has confirmed more than it shows, until it has replayed that. */
  @Test
  void waitsForRestartedStandbyToReplayLocalWal() throws Exception {
    execute(candidate, "alter system set recovery_min_apply_delay = '10min'");
    execute(candidate, "select pg_reload_conf()");
    awaitSetting(candidate, "recovery_min_apply_delay", "10min");
    execute(oldPrimary, "create table confirmed ()");
    Lsn confirmedLsn = Lsn.parse(queryValue(oldPrimary, "select pg_current_wal_flush_lsn()"));
    oldPrimary.server().killHost();
    candidate.server().stop(StopMode.FAST);
    candidate.server().start();

    StandbyPosition duringReplay =
        walReceiverControl.detach(node(candidate), Duration.ofSeconds(1));
    assertThat(duringReplay.extent()).isEqualTo(StandbyPosition.Extent.REPLAYING);
    assertThat(duringReplay.position()).isLessThan(confirmedLsn);
    assertThat(duringReplay.heldUpBy()).contains("10min");

    execute(candidate, "alter system reset recovery_min_apply_delay");
    StandbyPosition afterReplay = walReceiverControl.detach(node(candidate), TIMEOUT);
    assertThat(afterReplay.complete()).isTrue();
    assertThat(afterReplay.position()).isGreaterThanOrEqualTo(confirmedLsn);
  }

  /** Its disk lost the end of it, say: what is missing may have been acknowledged. */
  @ParameterizedTest
  @CsvSource({"F/0, 0/0", "0/0, F/0"})
  void marksPositionIncompleteWhenStandbyLostWal(
      String standbyReportedLsn, String primaryReportedLsn) throws Exception {
    Lsn confirmedLsn = Lsn.parse(primaryReportedLsn);
    ServerState.Sender sender =
        new ServerState.Sender(
            candidate.name(),
            "streaming",
            "sync",
            confirmedLsn,
            confirmedLsn,
            confirmedLsn,
            confirmedLsn,
            null);
    Node primary = node(oldPrimary);
    List<Node> nodes = List.of(primary, node(candidate));
    Cluster ordersCluster =
        new Cluster(CLUSTER_ID, "orders", Policy.FASTEST, nodes, 1, primary.id(), false, 1);
    ClusterObserved observed =
        FakeLeaderInstance.observedCluster(
            ordersCluster,
            Diagnosis.Kind.UNKNOWN,
            node ->
                FakeLeaderInstance.respondingNode(
                    node,
                    node.equals(primary)
                        ? state(false, confirmedLsn, List.of(sender))
                        : state(true, Lsn.parse(standbyReportedLsn), List.of())));
    FakeLeaderInstance monitoring = () -> List.of(observed);
    JdbcNodeOperations servers =
        new JdbcNodeOperations(
            connections,
            new ObservedNodeState(monitoring, CLUSTER_ID),
            new WalSenderBlocker(connections, Thread.ofVirtual().factory()),
            time);

    assertThat(servers.detach(node(candidate), TIMEOUT).extent())
        .isEqualTo(StandbyPosition.Extent.LESS_THAN_BEFORE);
  }

  private static ServerState state(
      boolean standby, Lsn position, List<ServerState.Sender> senders) {
    return new ServerState(
        standby,
        1,
        position,
        position,
        null,
        senders,
        false,
        "",
        "on",
        false,
        true,
        "db",
        180_006,
        Instant.EPOCH,
        Instant.EPOCH,
        Duration.ZERO,
        null,
        standby ? new ReplayProgress(true, position, null) : null,
        null,
        null);
  }

  /**
   * Its WAL receiver keeps running until the delay expires, and the detach does not wait for that.
   */
  @Test
  void detachOfDelayedStandbyReportsRemainingWalSender() throws Exception {
    execute(other, "alter system set recovery_min_apply_delay = '1h'");
    execute(other, "select pg_reload_conf()");
    awaitSetting(other, "recovery_min_apply_delay", "1h");
    execute(oldPrimary, "create table replayed_later ()");
    awaitQueryResult(
        other, "select %s like '%%Delay'".formatted(ReplayProgress.STARTUP_WAIT_SQL), "t");

    StandbyPosition delayedPosition =
        walReceiverControl.detach(node(other), Duration.ofMinutes(30));

    assertThat(delayedPosition.receivesFrom()).isEqualTo(node(oldPrimary).replicationAddress());
    assertThat(delayedPosition.heldUpBy()).contains("1h");
  }

  /** Nor is it waited for, but its sender can be ended. */
  @Test
  void pausedStandbyStopsReceivingWhenSenderEnds() throws Exception {
    execute(other, "select pg_wal_replay_pause()");
    awaitQueryResult(
        other, "select %s like '%%/RecoveryPause'".formatted(ReplayProgress.STARTUP_WAIT_SQL), "t");
    StandbyPosition pausedPosition = walReceiverControl.detach(node(other), Duration.ofMinutes(30));
    assertThat(pausedPosition.receivesFrom()).isEqualTo(node(oldPrimary).replicationAddress());
    String sendersSql = "select string_agg(application_name, ',') from pg_stat_replication";

    assertThat(walReceiverControl.terminateSenders(node(oldPrimary), List.of(other.name())))
        .isEqualTo(1);

    assertThat(queryValue(oldPrimary, sendersSql)).isEqualTo(candidate.name());
    awaitQueryResult(other, "select count(*) from pg_stat_wal_receiver", "0");
    assertThat(walReceiverControl.terminateSenders(node(oldPrimary), List.of(other.name())))
        .isZero();
  }

  /** With track_activities off no session says that it is in a transaction. */
  @ParameterizedTest
  @ValueSource(strings = {"on", "off"})
  void promotionTerminatesConflictingSessions(String trackActivities) throws Exception {
    execute(candidate, "alter system set track_activities = " + trackActivities);
    execute(candidate, "alter system set max_standby_streaming_delay = -1");
    execute(candidate, "select pg_reload_conf()");
    awaitSetting(candidate, "max_standby_streaming_delay", "-1");
    execute(oldPrimary, "create table seen as select 1 as i", "grant select on seen to writer");
    awaitQueryResult(
        candidate,
        "select count(*) from pg_class where relname = 'seen' and relacl is not null",
        "1");
    try (Connection report =
        candidate.server().connect("postgres", "writer", cluster.writer().password())) {
      report.setAutoCommit(false);
      report.createStatement().execute("select * from seen");
      execute(oldPrimary, "drop table seen");
      oldPrimary.server().killHost();
      walReceiverControl.detach(node(candidate), TIMEOUT);

      servers.promote(node(candidate), Duration.ofSeconds(5));

      assertThat(report.isValid(5)).isFalse();
    }
  }

  /** It starts a receiver only once it has replayed what it holds. */
  @Test
  void repointTerminatesConflictingSessionsWhenCommitsWait() throws Exception {
    execute(other, "alter system set max_standby_streaming_delay = -1", "select pg_reload_conf()");
    awaitSetting(other, "max_standby_streaming_delay", "-1");
    execute(oldPrimary, "create table seen as select 1 as i", "grant select on seen to writer");
    awaitQueryResult(
        other, "select count(*) from pg_class where relname = 'seen' and relacl is not null", "1");
    String upstream = servers.upstream(node(other)).connection();
    try (Connection report =
            other.server().connect("postgres", "writer", cluster.writer().password());
        ExecutorService clients = Executors.newVirtualThreadPerTaskExecutor()) {
      report.setAutoCommit(false);
      report.createStatement().execute("select * from seen");
      execute(oldPrimary, "drop table seen");
      awaitQueryResult(
          other,
          "select %s ~ '%s'"
              .formatted(ReplayProgress.STARTUP_WAIT_SQL, ReplayProgress.CONFLICT_REGEX),
          "t");
      oldPrimary.server().killHost();
      walReceiverControl.detach(node(candidate), TIMEOUT);
      walReceiverControl.detach(node(other), TIMEOUT);
      servers.promote(node(candidate), TIMEOUT);

      assertThatThrownBy(() -> repointOtherStandby(upstream, Duration.ofSeconds(2)))
          .hasMessageContaining("does not stream");
      assertThat(report.isValid(5)).isTrue();

      Future<NodeOperations.WriteDurability> commit =
          clients.submit(() -> servers.verifyWrite(node(candidate), true, TIMEOUT));
      repointOtherStandby(upstream, Duration.ofSeconds(10));
      assertThat(commit.get()).isEqualTo(NodeOperations.WriteDurability.ACKNOWLEDGED);
      assertThat(report.isValid(5)).isFalse();
    }
  }

  private void repointOtherStandby(String upstream, Duration timeout) throws Exception {
    servers.repoint(node(other), upstream, node(candidate), 1, timeout);
  }

  @Test
  void blockedArchiveKeepsStandbyInRecovery() throws Exception {
    execute(candidate, "alter system set restore_command = 'sleep 2; false'");
    execute(candidate, "select pg_reload_conf()");
    awaitSetting(candidate, "restore_command", "sleep 2; false");
    oldPrimary.server().killHost();

    StandbyPosition standbyPosition = servers.detach(node(candidate), TIMEOUT);
    assertThat(standbyPosition.complete()).isTrue();
    assertThat(standbyPosition.heldUpBy()).isEqualTo("its restore_command is running");
    assertThat(servers.detach(node(other), TIMEOUT).heldUpBy()).isNull();

    assertThatThrownBy(() -> servers.promote(node(candidate), Duration.ofSeconds(1)))
        .isInstanceOf(PromotionTimeoutException.class)
        .hasMessageEndingWith("its restore_command is running");
    assertThat(servers.fenceInRecovery(node(candidate))).isTrue();
    awaitQueryResult(candidate, "select pg_is_in_recovery()", "f");
    assertThat(queryValue(candidate, "show default_transaction_read_only")).isEqualTo("on");
    assertThat(servers.fenceInRecovery(node(candidate))).isFalse();
  }

  /** PostgreSQL has switched the timeline by then (xlog.c, {@code StartupXLOG}). */
  @Test
  void blockedRecoveryEndCommandKeepsServerInRecoveryOnNewTimeline() throws Exception {
    execute(
        candidate, "alter system set recovery_end_command = 'sleep 5'", "select pg_reload_conf()");
    awaitSetting(candidate, "recovery_end_command", "sleep 5");
    oldPrimary.server().killHost();
    servers.detach(node(candidate), TIMEOUT);

    assertThatThrownBy(() -> servers.promote(node(candidate), Duration.ofSeconds(1)))
        .isInstanceOf(PromotionTimeoutException.class)
        .hasMessageEndingWith("its recovery_end_command is running");
    assertThat(servers.detach(node(candidate), TIMEOUT).timeline()).isEqualTo(2);
    assertThat(servers.fenceInRecovery(node(candidate))).isTrue();

    awaitQueryResult(candidate, "select pg_is_in_recovery()", "f");
    assertThat(queryValue(candidate, "show default_transaction_read_only")).isEqualTo("on");
  }

  private Promoted replacePrimary() throws Exception {
    String upstream = servers.upstream(node(other)).connection();
    oldPrimary.server().killHost();
    walReceiverControl.detach(node(candidate), TIMEOUT);
    walReceiverControl.detach(node(other), TIMEOUT);
    Promoted promoted = servers.promote(node(candidate), TIMEOUT);
    servers.repoint(node(other), upstream, node(candidate), 1, TIMEOUT);
    return promoted;
  }

  /**
   * A server takes up a reload when it comes to it, each session by itself. The upstream is a path
   * since a promotion waits for a receiver that waits for a name's resolution.
   */
  @Test
  void promotesStandbyBeforeSessionHasReloadedConfiguration() throws Exception {
    oldPrimary.server().killHost();
    walReceiverControl.detach(node(candidate), TIMEOUT);
    execute(candidate, "alter system set primary_conninfo = 'host=/nowhere'");
    execute(candidate, "select pg_reload_conf()");
    awaitSetting(candidate, "primary_conninfo", "host=/nowhere");
    execute(candidate, "alter system set primary_conninfo = ''");

    servers.promote(node(candidate), TIMEOUT);

    assertThat(candidate.isPrimary()).isTrue();
  }

  @Test
  void doesNotPromoteStandbyThatLacksRequiredWal() throws Exception {
    oldPrimary.server().killHost();
    Lsn required = new Lsn(servers.detach(node(candidate), TIMEOUT).position().bytes() + 8);

    assertThatThrownBy(() -> servers.promote(node(candidate), required, Duration.ofSeconds(1)))
        .hasMessageContaining("had WAL up to " + required);
    assertThat(candidate.isPrimary()).isFalse();
  }

  @Test
  void promotionIsIdempotent() throws Exception {
    oldPrimary.server().killHost();
    walReceiverControl.detach(node(candidate), TIMEOUT);
    Promoted first = servers.promote(node(candidate), TIMEOUT);

    Promoted second = servers.promote(node(candidate), TIMEOUT);

    assertThat(second.timeline()).isEqualTo(first.timeline());
  }

  @Test
  void doesNotPromoteReattachedStandby() throws Exception {
    assertThatThrownBy(() -> servers.promote(node(candidate), TIMEOUT))
        .isInstanceOf(NodeOperationException.class)
        .hasMessageContaining("primary_conninfo is set again");
    assertThat(candidate.isPrimary()).isFalse();
  }

  @Test
  void promotionRemovesEarlierFence() throws Exception {
    assertPromotionRemovesFence();
  }

  private void assertPromotionRemovesFence() throws Exception {
    execute(candidate, "alter system set default_transaction_read_only = on");
    execute(candidate, "select pg_reload_conf()");
    oldPrimary.server().killHost();
    walReceiverControl.detach(node(candidate), TIMEOUT);

    servers.promote(node(candidate), TIMEOUT);

    assertThat(queryValue(candidate, "show default_transaction_read_only")).isEqualTo("off");
  }

  /** Its clients were helped by hand, and no commit would ever be acknowledged. */
  @Test
  void promotionRemovesPartialFence() throws Exception {
    String fencingValue = FencingStandbyNames.encode("", null, OptionalLong.empty());
    execute(candidate, "alter system set synchronous_standby_names = '" + fencingValue + "'");
    execute(candidate, "select pg_reload_conf()");
    awaitSetting(candidate, "synchronous_standby_names", fencingValue);
    oldPrimary.server().killHost();
    walReceiverControl.detach(node(candidate), TIMEOUT);

    servers.promote(node(candidate), TIMEOUT);

    awaitSetting(candidate, "synchronous_standby_names", "");
  }

  /** To the program's own sessions it looks as if it were not fenced. */
  @Test
  void promotionRemovesFenceHiddenByRoleSetting() throws Exception {
    execute(oldPrimary, "alter role failover set default_transaction_read_only = off");
    awaitQueryResult(candidate, "select count(*) from pg_db_role_setting", "1");

    assertPromotionRemovesFence();
  }

  /**
   * A standby configured as read-only in postgresql.conf must still accept writes after its
   * promotion.
   */
  @Test
  void promotionOverridesReadOnlyConfiguration() throws Exception {
    Path file = candidate.server().dataDirectory().resolve("postgresql.conf");
    Files.writeString(file, "\ndefault_transaction_read_only = on\n", StandardOpenOption.APPEND);
    execute(candidate, "select pg_reload_conf()");
    awaitSetting(candidate, "default_transaction_read_only", "on");
    oldPrimary.server().killHost();
    walReceiverControl.detach(node(candidate), TIMEOUT);

    servers.promote(node(candidate), TIMEOUT);

    assertThat(queryValue(candidate, "show default_transaction_read_only")).isEqualTo("off");
  }

  @Test
  void nodeOperationsWorkWithoutPlpgsql() throws Exception {
    execute(oldPrimary, "drop extension plpgsql cascade");
    assertThat(cluster.awaitStreaming(oldPrimary)).isTrue();
    oldPrimary.server().stop(StopMode.FAST);

    walReceiverControl.detach(node(candidate), TIMEOUT);
    servers.promote(node(candidate), TIMEOUT);

    assertThat(candidate.isPrimary()).isTrue();
    assertThat(queryValue(candidate, "select count(*) from pg_language where lanname = 'plpgsql'"))
        .isEqualTo("0");
  }

  @Test
  void pausesAndReattachesStandbyWithUnwritableConfiguration() throws Exception {
    String upstream = servers.upstream(node(candidate)).connection();
    Files.createDirectory(
        Path.of(queryValue(candidate, "show data_directory"), "postgresql.auto.conf.tmp"));
    oldPrimary.server().killHost();

    assertThatThrownBy(() -> servers.detach(node(candidate), TIMEOUT))
        .hasMessageContaining("postgresql.auto.conf.tmp");
    StandbyPosition pausedPosition = servers.pauseReplication(node(candidate), TIMEOUT);
    assertThat(pausedPosition.complete()).isTrue();
    assertThat(pausedPosition.replayPaused()).isTrue();
    assertThat(pausedPosition.receivesFrom()).isNull();

    servers.reattach(node(candidate), upstream);
    assertThat(queryValue(candidate, "select pg_is_wal_replay_paused()")).isEqualTo("f");
  }

  @Test
  void promotesStandbyWithCatalogsLockedByFailedPrimary() throws Exception {
    connections.with(
        node(candidate),
        TIMEOUT,
        session -> NodeSql.text(session, "select set_config('lock_timeout', '10s', false)"));
    servers.upstream(node(candidate));
    try (Connection lockHolder = oldPrimary.server().connect("postgres");
        Connection standby = candidate.server().connect("postgres")) {
      String lockCountSql = "select count(*) from pg_locks where mode = 'AccessExclusiveLock'";
      NodeSql.text(standby, lockCountSql);
      lockHolder.setAutoCommit(false);
      Sql.execute(lockHolder, "lock pg_db_role_setting, pg_authid; select pg_switch_wal()");
      while (!NodeSql.text(standby, lockCountSql).equals("2")) {
        time.sleep(Duration.ofMillis(10));
      }
      oldPrimary.server().killHost();
    }

    assertThat(servers.detach(node(candidate), TIMEOUT).complete()).isTrue();
    assertThat(servers.promote(node(candidate), TIMEOUT).timeline()).isEqualTo(2);
  }

  @Test
  void changingManagedStandbysReleasesWaitingCommits() throws Exception {
    execute(
        candidate,
        "alter system set wal_receiver_status_interval = '1h'",
        "alter system set wal_receiver_timeout = 0",
        "select pg_reload_conf()");
    String before = ManagedStandbyNames.of(List.of("lost"));
    execute(
        oldPrimary,
        "alter system set wal_sender_timeout = 0",
        "alter system set synchronous_standby_names = '" + before + "'",
        "select pg_reload_conf()");
    awaitQueryResult(
        oldPrimary, "select count(*) from pg_stat_replication where sync_priority > 0", "0");
    FutureTask<String> commit =
        new FutureTask<>(
            () -> queryValue(oldPrimary, "select pg_logical_emit_message(true, 'test', '')"));
    Thread.ofVirtual().start(commit);
    awaitQueryResult(
        oldPrimary, "select count(*) from pg_stat_activity where wait_event = 'SyncRep'", "1");
    awaitQueryResult(
        oldPrimary,
        "select bool_and(replay_lsn = pg_current_wal_lsn()) from pg_stat_replication",
        "t");

    try (Connection session = connections.connect(node(oldPrimary))) {
      ManagedStandbyWriter.write(
          session, false, before, ManagedStandbyNames.of(List.of(candidate.name())), () -> {});
    }

    // The background writer logs a record after 15 seconds, which would also release the commit.
    assertThat(commit).succeedsWithin(Duration.ofSeconds(5));
  }
}
