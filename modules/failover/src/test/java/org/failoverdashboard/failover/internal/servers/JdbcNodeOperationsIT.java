package org.failoverdashboard.failover.internal.servers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.failoverdashboard.failover.internal.LabServers.ask;
import static org.failoverdashboard.failover.internal.LabServers.awaitAnswer;
import static org.failoverdashboard.failover.internal.LabServers.awaitSetting;
import static org.failoverdashboard.failover.internal.LabServers.execute;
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
@Tag("slow")
final class JdbcNodeOperationsIT {
  private static final Duration TIMEOUT = Duration.ofSeconds(20);
  private static final ClusterId ORDERS = new ClusterId(new UUID(0, 1));

  private final Time time = new SystemTime();

  @TempDir private Path directory;
  private LabCluster cluster;
  private LabServers.Connections connections;
  private LabNode old;
  private LabNode chosen;
  private LabNode other;
  private WalReceiverControl walReceiverControl;
  private JdbcNodeOperations servers;

  @BeforeEach
  void start() {
    cluster =
        LabCluster.start(
            LabSpec.synchronous("orders", directory, "eu-west-1", "us-east-1", "us-west-2"), time);
    old = cluster.nodes().get(0);
    chosen = cluster.nodes().get(1);
    other = cluster.nodes().get(2);
    connections =
        new LabServers.Connections(cluster.observer().user(), cluster.observer().password());
    servers = new JdbcNodeOperations(connections, node -> false, node -> 1, time);
    walReceiverControl = servers.receivers();
  }

  @AfterEach
  void end() throws SQLException {
    connections.close();
    cluster.close();
  }

  @Test
  void detachStopsReceiverAndReturnsPosition() throws Exception {
    NodeOperations.Upstream found = servers.upstream(node(chosen));
    String upstream = found.connection();
    assertThat(upstream).contains("application_name=" + chosen.name());
    assertThat(found.database())
        .isEqualTo(ask(old, "select system_identifier::text from pg_control_system()"));

    StandbyPosition standbyPosition = walReceiverControl.detach(node(chosen), TIMEOUT);

    // A receiver that has just begun names the start of its segment, which replay is past.
    String held = "greatest(pg_last_wal_receive_lsn(), pg_last_wal_replay_lsn())::text";
    assertThat(standbyPosition.position()).isEqualTo(Lsn.parse(ask(chosen, "select " + held)));
    assertThat(standbyPosition.timeline()).isEqualTo(1);
    assertThat(servers.upstream(node(chosen)).connection()).isEmpty();
    assertThat(ask(chosen, "select count(*) from pg_stat_wal_receiver")).isEqualTo("0");

    servers.reattach(node(chosen), upstream);
    assertThat(cluster.awaitStreaming(old)).isTrue();
  }

  /** As Patroni signs in, a moment after it was started; asked over a session from before. */
  @Test
  void detectsOtherManagerWhenReadingUpstream() throws Exception {
    assertThat(servers.upstream(node(chosen)).manager()).isEmpty();

    try (Connection patroni = chosen.server().connect("postgres")) {
      patroni.setClientInfo("ApplicationName", "Patroni heartbeat");
      assertThat(servers.upstream(node(chosen)).manager()).isEqualTo("Patroni");
    }
  }

  /** What is changed in that file weeks later would have no effect otherwise. */
  @Test
  void restoreKeepsUpstreamInOriginalFile() throws Exception {
    String upstream = ask(chosen, "show primary_conninfo");
    Files.writeString(
        Path.of(ask(chosen, "show config_file")),
        "\nprimary_conninfo = '" + upstream.replace("'", "''") + "'\n",
        StandardOpenOption.APPEND);
    execute(chosen, "alter system reset primary_conninfo", "select pg_reload_conf()");
    Path written = Path.of(ask(chosen, "show data_directory")).resolve("postgresql.auto.conf");
    String before = Files.readString(written);

    walReceiverControl.detach(node(chosen), TIMEOUT);
    assertThat(Files.readString(written)).isNotEqualTo(before);
    servers.reattach(node(chosen), upstream);

    assertThat(Files.readString(written)).isEqualTo(before);
    assertThat(cluster.awaitStreaming(old)).isTrue();
  }

  /** Before 17.10 and 18.4 a promotion waits for it until TCP gives the old primary up. */
  @Test
  void promotionTerminatesBlockedSlotSyncWorker() throws Exception {
    execute(old, "alter system set wal_level = logical");
    old.server().restart();
    execute(
        old,
        "select pg_create_physical_replication_slot('chosen')",
        "select pg_create_logical_replication_slot('feed', 'pgoutput', false, false, true)");
    String upstream = ask(chosen, "show primary_conninfo") + " dbname=postgres";
    execute(
        chosen,
        "alter system set primary_conninfo = '" + upstream.replace("'", "''") + "'",
        "alter system set primary_slot_name = 'chosen'",
        "alter system set hot_standby_feedback = on",
        "alter system set sync_replication_slots = on",
        "alter system set wal_level = logical");
    chosen.server().restart();
    awaitAnswer(chosen, "select count(*) from pg_replication_slots where slot_name = 'feed'", "1");
    old.server().pause();
    awaitAnswer(
        chosen,
        "select max(wait_event) from pg_stat_activity where backend_type = 'slotsync worker'",
        "LibpqwalreceiverReceive");

    walReceiverControl.detach(node(chosen), TIMEOUT);
    servers.promote(node(chosen), Duration.ofSeconds(5));

    assertThat(chosen.isPrimary()).isTrue();
  }

  /** ALTER SYSTEM changes nothing there: it would go on confirming what the old primary writes. */
  @Test
  void rejectsUpstreamSetOnCommandLine() throws Exception {
    String upstream = ask(chosen, "show primary_conninfo");
    chosen.server().stop(StopMode.FAST);
    chosen.server().start("-c", "primary_conninfo=" + upstream);

    assertThatThrownBy(() -> servers.upstream(node(chosen)))
        .hasMessageContaining("is set on the command line")
        .hasMessageNotContaining(upstream);
  }

  /** It could not be turned towards a new primary, and would stay cut. */
  @Test
  void rejectsUnparsableUpstream() throws Exception {
    execute(chosen, "alter system set primary_conninfo = 'host'", "select pg_reload_conf()");
    awaitSetting(chosen, "primary_conninfo", "host");

    assertThatThrownBy(() -> servers.upstream(node(chosen)))
        .isInstanceOf(NodeOperationException.class)
        .hasMessageContaining("cannot be read");
  }

  @Test
  void promotesDetachedStandbyAndRepointsOther() throws Exception {
    Promoted promoted = replaceThePrimary();

    assertThat(promoted.timeline()).isEqualTo(2);
    assertThat(chosen.isPrimary()).isTrue();
    assertThat(other.streamsFrom(chosen)).isTrue();
  }

  /** An old primary that came back meanwhile is fenced once nothing else is under way. */
  @Test
  void failsImmediatelyForNodeOutOfRecovery() throws Exception {
    String upstream = servers.upstream(node(other)).connection();

    assertThatThrownBy(
            () -> servers.repoint(node(old), upstream, node(chosen), 1, Duration.ofMinutes(20)))
        .hasMessage(old.name() + " is not a standby any more");
  }

  /** Its control file names the timeline before until the next restart point. */
  @Test
  void detachReportsNewTimelineAfterRepointing() throws Exception {
    replaceThePrimary();
    execute(chosen, "create table written_on_the_new_timeline ()");

    StandbyPosition standbyPosition = walReceiverControl.detach(node(other), TIMEOUT);

    assertThat(standbyPosition.timeline()).isEqualTo(2);
  }

  /** As a host that went down in the middle of its promotion leaves it. */
  @Test
  void ignoresWalFileWithoutTimelineHistory() throws Exception {
    Path wal = chosen.server().dataDirectory().resolve("pg_wal");
    String file = ask(old, "select pg_walfile_name(pg_current_wal_lsn())");
    Files.copy(wal.resolve(file), wal.resolve("00000002" + file.substring(8)));

    assertThat(walReceiverControl.detach(node(chosen), TIMEOUT).timeline()).isEqualTo(1);
  }

  @Test
  void querySurvivesRecoveryConflictDuringWait() throws Exception {
    String conflict = "do $$ begin raise serialization_failure; end $$";
    try (Connection connection = chosen.server().connect("postgres")) {
      assertThat(
              NodeSql.<Integer>roundTripWaiting(
                  connection, row -> row.getInt(1), List.of(), conflict, "select 1"))
          .isEqualTo(1);
    }
  }

  @Test
  void waitTimesOutWithSlowCondition() throws Exception {
    String wait = NodeSql.waitUntil("false", "perform pg_sleep(0.1)");
    try (Connection connection = chosen.server().connect("postgres")) {
      connection.createStatement().execute("set statement_timeout = '10s'");

      assertThat(
              NodeSql.<Integer>roundTripWaiting(
                  connection, row -> row.getInt(1), List.of(), wait, "select 1"))
          .isEqualTo(1);
    }
  }

  /** It has confirmed more than it shows, until it has replayed that. */
  @Test
  void waitsForRestartedStandbyToReplayLocalWal() throws Exception {
    execute(chosen, "alter system set recovery_min_apply_delay = '10min'");
    execute(chosen, "select pg_reload_conf()");
    awaitSetting(chosen, "recovery_min_apply_delay", "10min");
    execute(old, "create table confirmed ()");
    Lsn confirmed = Lsn.parse(ask(old, "select pg_current_wal_flush_lsn()"));
    old.server().killHost();
    chosen.server().stop(StopMode.FAST);
    chosen.server().start();

    StandbyPosition replaying = walReceiverControl.detach(node(chosen), Duration.ofSeconds(1));
    assertThat(replaying.extent()).isEqualTo(StandbyPosition.Extent.REPLAYING);
    assertThat(replaying.position()).isLessThan(confirmed);
    assertThat(replaying.heldUpBy()).contains("10min");

    execute(chosen, "alter system reset recovery_min_apply_delay");
    StandbyPosition through = walReceiverControl.detach(node(chosen), TIMEOUT);
    assertThat(through.complete()).isTrue();
    assertThat(through.position()).isGreaterThanOrEqualTo(confirmed);
  }

  /** Its disk lost the end of it, say: what is missing may have been acknowledged. */
  @ParameterizedTest
  @CsvSource({"F/0, 0/0", "0/0, F/0"})
  void marksPositionIncompleteWhenStandbyLostWal(String toldUs, String toldItsPrimary)
      throws Exception {
    Lsn confirmed = Lsn.parse(toldItsPrimary);
    ServerState.Sender sender =
        new ServerState.Sender(
            chosen.name(), "streaming", "sync", confirmed, confirmed, confirmed, confirmed, null);
    Node primary = node(old);
    List<Node> nodes = List.of(primary, node(chosen));
    Cluster orders =
        new Cluster(ORDERS, "orders", Policy.FASTEST, nodes, 1, primary.id(), false, 1);
    ClusterObserved seen =
        FakeLeaderInstance.seen(
            orders,
            Diagnosis.Kind.UNKNOWN,
            node ->
                FakeLeaderInstance.answered(
                    node,
                    node.equals(primary)
                        ? state(false, confirmed, List.of(sender))
                        : state(true, Lsn.parse(toldUs), List.of())));
    FakeLeaderInstance watching = () -> List.of(seen);
    JdbcNodeOperations servers =
        new JdbcNodeOperations(
            connections,
            new ObservedNodeState(watching, ORDERS),
            new WalSenderBlocker(connections, Thread.ofVirtual().factory()),
            time);

    assertThat(servers.detach(node(chosen), TIMEOUT).extent())
        .isEqualTo(StandbyPosition.Extent.LESS_THAN_BEFORE);
  }

  private static ServerState state(boolean standby, Lsn held, List<ServerState.Sender> senders) {
    return new ServerState(
        standby,
        1,
        held,
        held,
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
        standby ? new ReplayProgress(true, held, null) : null,
        null,
        null);
  }

  /** Its receiver goes on until the delay is over: nobody waits for that. */
  @Test
  void delayedStandbyReportsRemainingSender() throws Exception {
    execute(other, "alter system set recovery_min_apply_delay = '1h'");
    execute(other, "select pg_reload_conf()");
    awaitSetting(other, "recovery_min_apply_delay", "1h");
    execute(old, "create table replayed_later ()");
    awaitAnswer(other, "select %s like '%%Delay'".formatted(ReplayProgress.STARTUP), "t");

    StandbyPosition sleeping = walReceiverControl.detach(node(other), Duration.ofMinutes(30));

    assertThat(sleeping.receivesFrom()).isEqualTo(node(old).replicationAddress());
    assertThat(sleeping.heldUpBy()).contains("1h");
  }

  /** Nor is it waited for, but its sender can be ended. */
  @Test
  void pausedStandbyStopsReceivingWhenSenderEnds() throws Exception {
    execute(other, "select pg_wal_replay_pause()");
    awaitAnswer(other, "select %s like '%%/RecoveryPause'".formatted(ReplayProgress.STARTUP), "t");
    StandbyPosition paused = walReceiverControl.detach(node(other), Duration.ofMinutes(30));
    assertThat(paused.receivesFrom()).isEqualTo(node(old).replicationAddress());
    String senders = "select string_agg(application_name, ',') from pg_stat_replication";

    assertThat(walReceiverControl.endSenders(node(old), List.of(other.name()))).isEqualTo(1);

    assertThat(ask(old, senders)).isEqualTo(chosen.name());
    awaitAnswer(other, "select count(*) from pg_stat_wal_receiver", "0");
    assertThat(walReceiverControl.endSenders(node(old), List.of(other.name()))).isZero();
  }

  /** With track_activities off no session says that it is in a transaction. */
  @ParameterizedTest
  @ValueSource(strings = {"on", "off"})
  void promotionTerminatesConflictingSessions(String tracked) throws Exception {
    execute(chosen, "alter system set track_activities = " + tracked);
    execute(chosen, "alter system set max_standby_streaming_delay = -1");
    execute(chosen, "select pg_reload_conf()");
    awaitSetting(chosen, "max_standby_streaming_delay", "-1");
    execute(old, "create table seen as select 1 as i", "grant select on seen to writer");
    awaitAnswer(
        chosen, "select count(*) from pg_class where relname = 'seen' and relacl is not null", "1");
    try (Connection report =
        chosen.server().connect("postgres", "writer", cluster.writer().password())) {
      report.setAutoCommit(false);
      report.createStatement().execute("select * from seen");
      execute(old, "drop table seen");
      old.server().killHost();
      walReceiverControl.detach(node(chosen), TIMEOUT);

      servers.promote(node(chosen), Duration.ofSeconds(5));

      assertThat(report.isValid(5)).isFalse();
    }
  }

  /** It starts a receiver only once it has replayed what it holds. */
  @Test
  void repointTerminatesConflictingSessionsWhenCommitsWait() throws Exception {
    execute(other, "alter system set max_standby_streaming_delay = -1", "select pg_reload_conf()");
    awaitSetting(other, "max_standby_streaming_delay", "-1");
    execute(old, "create table seen as select 1 as i", "grant select on seen to writer");
    awaitAnswer(
        other, "select count(*) from pg_class where relname = 'seen' and relacl is not null", "1");
    String upstream = servers.upstream(node(other)).connection();
    try (Connection report =
            other.server().connect("postgres", "writer", cluster.writer().password());
        ExecutorService clients = Executors.newVirtualThreadPerTaskExecutor()) {
      report.setAutoCommit(false);
      report.createStatement().execute("select * from seen");
      execute(old, "drop table seen");
      awaitAnswer(
          other,
          "select %s ~ '%s'".formatted(ReplayProgress.STARTUP, ReplayProgress.CONFLICT),
          "t");
      old.server().killHost();
      walReceiverControl.detach(node(chosen), TIMEOUT);
      walReceiverControl.detach(node(other), TIMEOUT);
      servers.promote(node(chosen), TIMEOUT);

      assertThatThrownBy(() -> follow(upstream, Duration.ofSeconds(2)))
          .hasMessageContaining("does not stream");
      assertThat(report.isValid(5)).isTrue();

      Future<NodeOperations.WriteDurability> commit =
          clients.submit(() -> servers.verifyWrite(node(chosen), true, TIMEOUT));
      follow(upstream, Duration.ofSeconds(10));
      assertThat(commit.get()).isEqualTo(NodeOperations.WriteDurability.ACKNOWLEDGED);
      assertThat(report.isValid(5)).isFalse();
    }
  }

  private void follow(String upstream, Duration timeout) throws Exception {
    servers.repoint(node(other), upstream, node(chosen), 1, timeout);
  }

  @Test
  void blockedArchiveKeepsStandbyInRecovery() throws Exception {
    execute(chosen, "alter system set restore_command = 'sleep 2; false'");
    execute(chosen, "select pg_reload_conf()");
    awaitSetting(chosen, "restore_command", "sleep 2; false");
    old.server().killHost();

    StandbyPosition standbyPosition = servers.detach(node(chosen), TIMEOUT);
    assertThat(standbyPosition.complete()).isTrue();
    assertThat(standbyPosition.heldUpBy()).isEqualTo("its restore_command is running");
    assertThat(servers.detach(node(other), TIMEOUT).heldUpBy()).isNull();

    assertThatThrownBy(() -> servers.promote(node(chosen), Duration.ofSeconds(1)))
        .isInstanceOf(PromotionTimeoutException.class)
        .hasMessageEndingWith("its restore_command is running");
    assertThat(servers.fenceInRecovery(node(chosen))).isTrue();
    awaitAnswer(chosen, "select pg_is_in_recovery()", "f");
    assertThat(ask(chosen, "show default_transaction_read_only")).isEqualTo("on");
    assertThat(servers.fenceInRecovery(node(chosen))).isFalse();
  }

  /** PostgreSQL has switched the timeline by then (xlog.c, {@code StartupXLOG}). */
  @Test
  void blockedRecoveryEndCommandKeepsNewTimelineInRecovery() throws Exception {
    execute(chosen, "alter system set recovery_end_command = 'sleep 5'", "select pg_reload_conf()");
    awaitSetting(chosen, "recovery_end_command", "sleep 5");
    old.server().killHost();
    servers.detach(node(chosen), TIMEOUT);

    assertThatThrownBy(() -> servers.promote(node(chosen), Duration.ofSeconds(1)))
        .isInstanceOf(PromotionTimeoutException.class)
        .hasMessageEndingWith("its recovery_end_command is running");
    assertThat(servers.detach(node(chosen), TIMEOUT).timeline()).isEqualTo(2);
    assertThat(servers.fenceInRecovery(node(chosen))).isTrue();

    awaitAnswer(chosen, "select pg_is_in_recovery()", "f");
    assertThat(ask(chosen, "show default_transaction_read_only")).isEqualTo("on");
  }

  private Promoted replaceThePrimary() throws Exception {
    String upstream = servers.upstream(node(other)).connection();
    old.server().killHost();
    walReceiverControl.detach(node(chosen), TIMEOUT);
    walReceiverControl.detach(node(other), TIMEOUT);
    Promoted promoted = servers.promote(node(chosen), TIMEOUT);
    servers.repoint(node(other), upstream, node(chosen), 1, TIMEOUT);
    return promoted;
  }

  /**
   * A server takes up a reload when it comes to it, each session by itself. The upstream is a path
   * since a promotion waits for a receiver that waits for a name's resolution.
   */
  @Test
  void promotesBeforeSessionHasReloaded() throws Exception {
    old.server().killHost();
    walReceiverControl.detach(node(chosen), TIMEOUT);
    execute(chosen, "alter system set primary_conninfo = 'host=/nowhere'");
    execute(chosen, "select pg_reload_conf()");
    awaitSetting(chosen, "primary_conninfo", "host=/nowhere");
    execute(chosen, "alter system set primary_conninfo = ''");

    servers.promote(node(chosen), TIMEOUT);

    assertThat(chosen.isPrimary()).isTrue();
  }

  @Test
  void promotionIsIdempotent() throws Exception {
    old.server().killHost();
    walReceiverControl.detach(node(chosen), TIMEOUT);
    Promoted first = servers.promote(node(chosen), TIMEOUT);

    Promoted again = servers.promote(node(chosen), TIMEOUT);

    assertThat(again.timeline()).isEqualTo(first.timeline());
  }

  @Test
  void doesNotPromoteReattachedStandby() throws Exception {
    assertThatThrownBy(() -> servers.promote(node(chosen), TIMEOUT))
        .isInstanceOf(NodeOperationException.class)
        .hasMessageContaining("primary_conninfo is set again");
    assertThat(chosen.isPrimary()).isFalse();
  }

  @Test
  void promotionRemovesEarlierFence() throws Exception {
    assertPromotionRemovesFence();
  }

  private void assertPromotionRemovesFence() throws Exception {
    execute(chosen, "alter system set default_transaction_read_only = on");
    execute(chosen, "select pg_reload_conf()");
    old.server().killHost();
    walReceiverControl.detach(node(chosen), TIMEOUT);

    servers.promote(node(chosen), TIMEOUT);

    assertThat(ask(chosen, "show default_transaction_read_only")).isEqualTo("off");
  }

  /** Its clients were helped by hand, and no commit would ever be acknowledged. */
  @Test
  void promotionRemovesPartialFence() throws Exception {
    String nobody = FencingStandbyNames.encode("", null, OptionalLong.empty());
    execute(chosen, "alter system set synchronous_standby_names = '" + nobody + "'");
    execute(chosen, "select pg_reload_conf()");
    awaitSetting(chosen, "synchronous_standby_names", nobody);
    old.server().killHost();
    walReceiverControl.detach(node(chosen), TIMEOUT);

    servers.promote(node(chosen), TIMEOUT);

    awaitSetting(chosen, "synchronous_standby_names", "");
  }

  /** To the program's own sessions it looks as if it were not fenced. */
  @Test
  void promotionRemovesFenceHiddenByRoleSetting() throws Exception {
    execute(old, "alter role failover set default_transaction_read_only = off");
    awaitAnswer(chosen, "select count(*) from pg_db_role_setting", "1");

    assertPromotionRemovesFence();
  }

  /** Whoever makes a standby's sessions read-only by its file does not think of its promotion. */
  @Test
  void promotionOverridesReadOnlyConfiguration() throws Exception {
    Path file = chosen.server().dataDirectory().resolve("postgresql.conf");
    Files.writeString(file, "\ndefault_transaction_read_only = on\n", StandardOpenOption.APPEND);
    execute(chosen, "select pg_reload_conf()");
    awaitSetting(chosen, "default_transaction_read_only", "on");
    old.server().killHost();
    walReceiverControl.detach(node(chosen), TIMEOUT);

    servers.promote(node(chosen), TIMEOUT);

    assertThat(ask(chosen, "show default_transaction_read_only")).isEqualTo("off");
  }

  @Test
  void worksWithoutPlpgsql() throws Exception {
    execute(old, "drop extension plpgsql");
    assertThat(cluster.awaitStreaming(old)).isTrue();
    old.server().stop(StopMode.FAST);

    walReceiverControl.detach(node(chosen), TIMEOUT);
    servers.promote(node(chosen), TIMEOUT);

    assertThat(chosen.isPrimary()).isTrue();
    assertThat(ask(chosen, "select count(*) from pg_language where lanname = 'plpgsql'"))
        .isEqualTo("0");
  }

  @Test
  void pausesAndReattachesAStandbyThatCannotWriteItsConfiguration() throws Exception {
    String upstream = servers.upstream(node(chosen)).connection();
    Files.createDirectory(Path.of(ask(chosen, "show data_directory"), "postgresql.auto.conf.tmp"));
    old.server().killHost();

    assertThatThrownBy(() -> servers.detach(node(chosen), TIMEOUT))
        .hasMessageContaining("postgresql.auto.conf.tmp");
    StandbyPosition paused = servers.pauseReplication(node(chosen), TIMEOUT);
    assertThat(paused.complete()).isTrue();
    assertThat(paused.replayPaused()).isTrue();
    assertThat(paused.receivesFrom()).isNull();

    servers.reattach(node(chosen), upstream);
    assertThat(ask(chosen, "select pg_is_wal_replay_paused()")).isEqualTo("f");
  }

  @Test
  void promotesAStandbyOnWhichTheFailedPrimaryLeftCatalogsLocked() throws Exception {
    connections.with(
        node(chosen),
        TIMEOUT,
        session -> NodeSql.text(session, "select set_config('lock_timeout', '10s', false)"));
    servers.upstream(node(chosen));
    try (Connection holder = old.server().connect("postgres");
        Connection standby = chosen.server().connect("postgres")) {
      String locks = "select count(*) from pg_locks where mode = 'AccessExclusiveLock'";
      NodeSql.text(standby, locks);
      holder.setAutoCommit(false);
      NodeSql.execute(holder, "lock pg_db_role_setting, pg_authid; select pg_switch_wal()");
      while (!NodeSql.text(standby, locks).equals("2")) {
        time.sleep(Duration.ofMillis(10));
      }
      old.server().killHost();
    }

    assertThat(servers.detach(node(chosen), TIMEOUT).complete()).isTrue();
    assertThat(servers.promote(node(chosen), TIMEOUT).timeline()).isEqualTo(2);
  }

  @Test
  void changingManagedStandbysReleasesWaitingCommits() throws Exception {
    execute(
        chosen,
        "alter system set wal_receiver_status_interval = '1h'",
        "alter system set wal_receiver_timeout = 0",
        "select pg_reload_conf()");
    String before = ManagedStandbyNames.of(List.of("lost"));
    execute(
        old,
        "alter system set wal_sender_timeout = 0",
        "alter system set synchronous_standby_names = '" + before + "'",
        "select pg_reload_conf()");
    awaitAnswer(old, "select count(*) from pg_stat_replication where sync_priority > 0", "0");
    FutureTask<String> commit =
        new FutureTask<>(() -> ask(old, "select pg_logical_emit_message(true, 'test', '')"));
    Thread.ofVirtual().start(commit);
    awaitAnswer(old, "select count(*) from pg_stat_activity where wait_event = 'SyncRep'", "1");
    awaitAnswer(
        old, "select bool_and(replay_lsn = pg_current_wal_lsn()) from pg_stat_replication", "t");

    try (Connection session = connections.connect(node(old))) {
      ManagedStandbyWriter.write(
          session, false, before, ManagedStandbyNames.of(List.of(chosen.name())), () -> {});
    }

    // The background writer logs a record after 15 seconds, which would also release the commit.
    assertThat(commit).succeedsWithin(Duration.ofSeconds(5));
  }
}
