package org.failoverdashboard.failover.internal.servers;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.failoverdashboard.failover.internal.LabServers.awaitQueryResult;
import static org.failoverdashboard.failover.internal.LabServers.awaitSetting;
import static org.failoverdashboard.failover.internal.LabServers.execute;
import static org.failoverdashboard.failover.internal.LabServers.queryValue;
import static org.failoverdashboard.fixtures.NodeFixtures.node;

import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.common.time.SystemTime;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.core.api.StandbyPosition;
import org.failoverdashboard.core.plan.NodeOperationException;
import org.failoverdashboard.core.plan.NodeOperations;
import org.failoverdashboard.core.plan.NodeOperations.Promoted;
import org.failoverdashboard.failover.internal.LabServers;
import org.failoverdashboard.lab.LabCluster;
import org.failoverdashboard.lab.LabNode;
import org.failoverdashboard.lab.LabSpec;
import org.failoverdashboard.monitoring.api.observations.ReplayProgress;
import org.failoverdashboard.regions.api.postgres.PrivilegeQueries;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Every step on real servers by a user who has nothing but the roles of docs/roles.sql. */
@Timeout(120)
@Tag("operations")
final class LeastPrivilegeIT {

  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  private final Time time = new SystemTime();
  private final List<LabServers.Connections> openConnections = new ArrayList<>();

  @TempDir private Path directory;
  private LabCluster cluster;
  private LabNode oldPrimary;
  private LabNode candidate;
  private LabNode other;

  @BeforeEach
  void start() throws Exception {
    cluster =
        LabCluster.start(
            LabSpec.synchronous("orders", directory, "eu-west-1", "us-east-1", "us-west-2"), time);
    oldPrimary = cluster.nodes().get(0);
    candidate = cluster.nodes().get(1);
    other = cluster.nodes().get(2);
    execute(
        oldPrimary,
        "create role watcher login password 'w'",
        "grant failover_watch to watcher",
        "create role actor login password 'a'",
        "grant failover_act to actor");
    for (LabNode standby : new LabNode[] {candidate, other}) {
      awaitRole(standby);
    }
  }

  @AfterEach
  void stop() throws SQLException {
    for (LabServers.Connections connections : openConnections) {
      connections.close();
    }
    cluster.close();
  }

  @Test
  @Tag("smoke")
  void switchoverSucceedsWithMinimalPrivileges() throws Exception {
    JdbcNodeOperations servers = operationsAs("actor", "a");
    String upstream = servers.upstream(node(other)).connection();

    Lsn end = servers.quiesce(node(oldPrimary), 1, TIMEOUT);
    // A quiesced primary still writes some WAL, which must not reach only the other standby.
    Lsn receivedLsn = servers.detach(node(other), TIMEOUT).position();
    servers.catchUp(node(candidate), end.max(receivedLsn), TIMEOUT);
    servers.detach(node(candidate), TIMEOUT);
    Promoted promoted = servers.promote(node(candidate), TIMEOUT);
    servers.verifyWrite(node(candidate), false, TIMEOUT);
    servers.repoint(node(other), upstream, node(candidate), 1, TIMEOUT);

    assertThat(promoted.timeline()).isEqualTo(2);
    assertThat(other.streamsFrom(candidate)).isTrue();
    assertThat(queryValue(oldPrimary, "show default_transaction_read_only")).isEqualTo("on");
  }

  /** He is acknowledged, and the new primary would lack his row. */
  @Test
  void detectsAsynchronousWriterBeforePromotion() throws Exception {
    execute(oldPrimary, "create table seen (i int)", "grant all on seen to watcher");
    JdbcNodeOperations servers = operationsAs("actor", "a");
    Lsn end = servers.quiesce(node(oldPrimary), 1, TIMEOUT);
    try (Connection writerConnection =
        connect(
            oldPrimary.address()
                + "/postgres?options=-c%20default_transaction_read_only=off%20-c%20synchronous_commit=off",
            "watcher",
            "w")) {
      assertThat(writerConnection.createStatement().executeUpdate("insert into seen values (1)"))
          .isEqualTo(1);
      servers.catchUp(node(candidate), end, TIMEOUT);

      assertThatThrownBy(() -> servers.detach(node(candidate), TIMEOUT))
          .isInstanceOf(NodeOperationException.class)
          .hasMessageContaining("a client keeps writing on " + oldPrimary.name())
          .hasMessageContaining("watcher");
    }
  }

  /** Another instance rolled the switchover back while this instance's host was suspended. */
  @Test
  void doesNotPromoteAfterOldPrimaryIsUnfenced() throws Exception {
    JdbcNodeOperations servers = operationsAs("actor", "a");
    Lsn end = servers.quiesce(node(oldPrimary), 1, TIMEOUT);
    servers.catchUp(node(candidate), end, TIMEOUT);
    operationsAs("actor", "a").release(node(oldPrimary), 1);

    assertThatThrownBy(() -> servers.detach(node(candidate), TIMEOUT))
        .isInstanceOf(NodeOperationException.class)
        .hasMessageContaining("writes were enabled again");
  }

  /** Versions from 18 on show a session before its client has said who it is. */
  @Test
  void authenticatingClientDoesNotBlockSwitchover() throws Exception {
    try (Socket _ = startAuthentication(oldPrimary)) {
      assertThat(operationsAs("actor", "a").quiesce(node(oldPrimary), 1, TIMEOUT)).isNotNull();
    }
  }

  /**
   * That client is also in a transaction. A failure to terminate it must not spare the sessions
   * after it.
   */
  @Test
  void authenticatingClientDoesNotBlockConflictResolution() throws Exception {
    execute(
        candidate, "alter system set max_standby_streaming_delay = -1", "select pg_reload_conf()");
    execute(oldPrimary, "create table seen (i int); grant select on seen to watcher");
    awaitQueryResult(candidate, "select count(*) from pg_class where relname = 'seen'", "1");
    JdbcNodeOperations servers = operationsAs("actor", "a");
    try (Socket _ = startAuthentication(candidate);
        Connection report = connect(candidate, "watcher", "w")) {
      report.setAutoCommit(false);
      report.createStatement().execute("select * from seen");
      execute(oldPrimary, "drop table seen");
      oldPrimary.server().killHost();
      servers.detach(node(candidate), TIMEOUT);

      servers.promote(node(candidate), Duration.ofSeconds(5));

      assertThat(report.isValid(5)).isFalse();
    }
  }

  @Test
  void superuserSessionsOnStandbysBlockNeitherPromotionNorCommits() throws Exception {
    execute(oldPrimary, "create table seen (i int)");
    JdbcNodeOperations servers = operationsAs("actor", "a");
    String upstream = servers.upstream(node(other)).connection();
    try (Connection candidateDump = startDump(candidate);
        Connection otherDump = startDump(other);
        ExecutorService clients = Executors.newVirtualThreadPerTaskExecutor()) {
      execute(
          oldPrimary,
          "alter table seen add note text",
          "insert into seen values (1, 'acknowledged')");
      String end = queryValue(oldPrimary, "select pg_current_wal_flush_lsn()");
      for (LabNode standby : List.of(candidate, other)) {
        awaitQueryResult(
            standby,
            "select pg_last_wal_receive_lsn() >= '%s' and %s ~ '%s'"
                .formatted(end, ReplayProgress.STARTUP_WAIT_SQL, ReplayProgress.CONFLICT_REGEX),
            "t");
      }
      oldPrimary.server().killHost();
      servers.detach(node(candidate), TIMEOUT);
      servers.detach(node(other), TIMEOUT);

      servers.promote(node(candidate), TIMEOUT);
      Future<NodeOperations.WriteDurability> commit =
          clients.submit(() -> servers.verifyWrite(node(candidate), true, TIMEOUT));
      servers.repoint(node(other), upstream, node(candidate), 1, TIMEOUT);

      assertThat(commit.get()).isEqualTo(NodeOperations.WriteDurability.ACKNOWLEDGED);
      assertThat(queryValue(other, "select note from seen")).isEqualTo("acknowledged");
      assertThat(candidateDump.isValid(5)).isFalse();
      assertThat(otherDump.isValid(5)).isFalse();
    }
  }

  @Test
  void unblockReplayNeedsAConflictTheFailoverRoleAndATrustedOwner() throws Exception {
    String callSql = "select failover_act.unblock_replay()";
    execute(oldPrimary, "create table seen (i int)");
    for (LabNode server : List.of(oldPrimary, other)) {
      try (Connection dump = startDump(server);
          Connection actor = connect(server, "actor", "a");
          Connection monitor = connect(server, "watcher", "w")) {
        assertThat(NodeSql.text(actor, callSql)).isEqualTo("0");
        assertThat(dump.isValid(5)).isTrue();
        assertThatThrownBy(() -> NodeSql.text(monitor, callSql))
            .hasMessageContaining("permission denied");
      }
    }
    execute(oldPrimary, "alter schema failover_act owner to watcher");
    assertThat(queryValue(oldPrimary, "select " + PrivilegeQueries.CAN_UNBLOCK_REPLAY_SQL))
        .isEqualTo("f");
  }

  /** Opens a superuser session that holds a table lock, as pg_dump does. */
  private Connection startDump(LabNode server) throws Exception {
    execute(server, "alter system set max_standby_streaming_delay = -1", "select pg_reload_conf()");
    awaitQueryResult(server, "show max_standby_streaming_delay", "-1");
    awaitQueryResult(server, "select count(*) from pg_class where relname = 'seen'", "1");
    Connection dump = server.server().connect("postgres");
    dump.setAutoCommit(false);
    dump.createStatement().execute("lock seen in access share mode");
    return dump;
  }

  /** A client that was asked for its password, and has not answered yet. */
  private static Socket startAuthentication(LabNode node) throws Exception {
    Path hbaFile = Path.of(queryValue(node, "show hba_file"));
    Files.writeString(hbaFile, "host all watcher all scram-sha-256\n" + Files.readString(hbaFile));
    execute(node, "select pg_reload_conf()");
    Socket client = new Socket("127.0.0.1", node.server().port());
    client.setSoTimeout((int) TIMEOUT.toMillis());
    byte[] startupParameters = "user\0watcher\0database\0postgres\0\0".getBytes(UTF_8);
    client
        .getOutputStream()
        .write(
            ByteBuffer.allocate(8 + startupParameters.length)
                .putInt(8 + startupParameters.length)
                .putInt(3 << 16)
                .put(startupParameters)
                .array());
    assertThat(client.getInputStream().read()).as("asked for its password").isEqualTo('R');
    return client;
  }

  /** The standby is already detached at that point, and its position would not be read again. */
  @Test
  void readsStandbyPositionWithoutFileListingPrivilege() throws Exception {
    execute(oldPrimary, "revoke execute on function pg_ls_waldir() from pg_monitor");
    awaitQueryResult(
        candidate, "select has_function_privilege('actor', 'pg_ls_waldir()', 'execute')", "f");

    StandbyPosition standbyPosition = operationsAs("actor", "a").detach(node(candidate), TIMEOUT);

    assertThat(standbyPosition.timeline()).isEqualTo(1);
    assertThat(standbyPosition.position()).isGreaterThan(Lsn.ZERO);
  }

  /** PostgreSQL allows only superusers to terminate a superuser's session. */
  @Test
  void onlySuperuserSessionsSurviveFencing() throws Exception {
    JdbcNodeOperations servers = operationsAs("actor", "a");
    try (Connection owner = oldPrimary.server().connect("postgres");
        Connection client = connect(oldPrimary, "watcher", "w")) {
      assertThat(servers.fence(node(oldPrimary))).isPositive();

      assertThat(owner.isValid(5)).isTrue();
      assertThat(client.isValid(5)).isFalse();
    }
    servers.unfence(node(oldPrimary));
    awaitSetting(oldPrimary, "default_transaction_read_only", "off");
  }

  @Test
  void managingSlotsRequiresReplicationAttribute() throws Exception {
    String createSlotSql = "select pg_create_physical_replication_slot('kept', true)";
    assertThatThrownBy(() -> executeAs("actor", "a", createSlotSql))
        .hasMessageContaining("replication slots");

    execute(oldPrimary, "alter role actor replication");

    executeAs("actor", "a", createSlotSql);
    assertThat(
            queryValue(
                oldPrimary, "select count(*) from pg_replication_slots where slot_name = 'kept'"))
        .isEqualTo("1");
  }

  /** Clients or other instances have used all other connection slots on the new primary. */
  @Test
  void createsSlotWhenConnectionsAreExhausted() throws Exception {
    execute(oldPrimary, "alter role actor replication connection limit 1");
    awaitQueryResult(candidate, "select rolconnlimit from pg_roles where rolname = 'actor'", "1");

    replacePrimaryWithSlot();

    assertThat(queryValue(candidate, "select slot_name from pg_replication_slots where active"))
        .isEqualTo("kept");
  }

  /** Commits would wait for a standby that waits for its slot. */
  @Test
  void standbyStreamsWithoutSlotWhenSlotCreationFails() throws Exception {
    replacePrimaryWithSlot();

    assertThat(queryValue(other, "show primary_slot_name")).isEmpty();
  }

  private void replacePrimaryWithSlot() throws Exception {
    execute(oldPrimary, "select pg_create_physical_replication_slot('kept')");
    execute(other, "alter system set primary_slot_name = 'kept'", "select pg_reload_conf()");
    JdbcNodeOperations servers = operationsAs("actor", "a");
    String upstream = servers.upstream(node(other)).connection();
    servers.catchUp(node(candidate), servers.detach(node(other), TIMEOUT).position(), TIMEOUT);
    oldPrimary.server().killHost();
    servers.detach(node(candidate), TIMEOUT);
    servers.promote(node(candidate), TIMEOUT);

    servers.repoint(node(other), upstream, node(candidate), 1, TIMEOUT);

    assertThat(other.streamsFrom(candidate)).isTrue();
  }

  @Test
  void monitoringRoleCannotChangeServers() {
    JdbcNodeOperations servers = operationsAs("watcher", "w");

    assertThatThrownBy(() -> servers.detach(node(candidate), TIMEOUT))
        .isInstanceOf(NodeOperationException.class)
        .hasMessageContaining("permission denied");
    assertThatThrownBy(() -> servers.promote(node(candidate), TIMEOUT))
        .isInstanceOf(NodeOperationException.class)
        .hasMessageContaining("permission denied");
    assertThatThrownBy(() -> servers.fence(node(oldPrimary)))
        .isInstanceOf(NodeOperationException.class)
        .hasMessageContaining("permission denied");
  }

  @Test
  void rolesHaveNoExtraPrivileges() {
    List<String> commands =
        List.of(
            "alter system set shared_preload_libraries = 'evil'",
            "alter system set archive_command = 'evil'",
            "alter role postgres password 'taken'",
            "create role another",
            "create table public.anything (id int)",
            "select pg_read_file('global/pg_filenode.map', 0, 10, true)",
            "copy (select 1) to program 'true'",
            "select count(*) from pg_authid");
    assertThat(commands)
        .allSatisfy(command ->
            assertThatThrownBy(() -> executeAs("actor", "a", command))
                .hasMessageContaining("permission denied"));
  }

  private JdbcNodeOperations operationsAs(String user, String password) {
    LabServers.Connections connections = new LabServers.Connections(user, password);
    openConnections.add(connections);
    return NodeOperationsFixture.create(connections, time);
  }

  private void executeAs(String user, String password, String command) throws SQLException {
    try (Connection connection = connect(oldPrimary, user, password);
        Statement statement = connection.createStatement()) {
      statement.execute(command);
    }
  }

  private static Connection connect(LabNode node, String user, String password)
      throws SQLException {
    return connect(node.address() + "/postgres", user, password);
  }

  private static Connection connect(String address, String user, String password)
      throws SQLException {
    return DriverManager.getConnection("jdbc:postgresql://" + address, user, password);
  }

  private void awaitRole(LabNode standby) throws SQLException {
    awaitQueryResult(
        standby, "select count(*) from pg_roles where rolname in ('watcher', 'actor')", "2");
    awaitQueryResult(standby, "select pg_has_role('actor', 'failover_act', 'usage')", "t");
  }
}
