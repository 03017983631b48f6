package org.failoverdashboard.failover.internal.servers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.failoverdashboard.failover.internal.LabServers.ask;
import static org.failoverdashboard.failover.internal.LabServers.awaitAnswer;
import static org.failoverdashboard.failover.internal.LabServers.execute;
import static org.failoverdashboard.fixtures.NodeFixtures.node;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;
import java.util.logging.StreamHandler;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.common.time.SystemTime;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.core.plan.NodeOperations;
import org.failoverdashboard.failover.domain.ReplicationSlot;
import org.failoverdashboard.failover.domain.ServerSlotState;
import org.failoverdashboard.failover.domain.SlotRules;
import org.failoverdashboard.failover.domain.SlotTask;
import org.failoverdashboard.failover.internal.LabServers;
import org.failoverdashboard.fixtures.NodeFixtures;
import org.failoverdashboard.lab.LabCluster;
import org.failoverdashboard.lab.LabNode;
import org.failoverdashboard.lab.LabSpec;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.failoverdashboard.regions.api.policy.Policy;
import org.failoverdashboard.regions.api.policy.PolicyField;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Replication slots on real servers that keep no WAL but what a slot makes them keep. {@code
 * -Dpostgres.home=/usr/lib/postgresql/17} has those of another version run.
 */
@Timeout(120)
@Tag("slow")
final class JdbcReplicationSlotsIT {
  private static final Duration TIMEOUT = Duration.ofSeconds(20);
  private static final String OF_SLOT =
      "select %s from pg_replication_slots where slot_name = '%s'";

  private final Time time = new SystemTime();
  private final Map<NodeId, String> known = new HashMap<>();

  @TempDir private Path directory;
  private LabCluster cluster;
  private LabServers.Connections connections;
  private LabNode old;
  private LabNode chosen;
  private LabNode behind;
  private NodeSql sql;
  private JdbcReplicationSlots slots;

  @BeforeEach
  void start() throws SQLException {
    LabSpec spec =
        LabSpec.asynchronous("orders", directory, "eu-west-1", "us-east-1", "us-west-2")
            .with(Map.of("wal_keep_size", "0", "wal_retrieve_retry_interval", "100ms"));
    String home = System.getProperty("postgres.home");
    cluster = LabCluster.start(home == null ? spec : spec.installedIn(Path.of(home)), time);
    old = cluster.nodes().get(0);
    chosen = cluster.nodes().get(1);
    behind = cluster.nodes().get(2);
    connections =
        new LabServers.Connections(cluster.observer().user(), cluster.observer().password());
    sql = new NodeSql(connections, node -> false);
    slots = new JdbcReplicationSlots(sql);
    for (LabNode node : cluster.nodes()) {
      execute(node, "alter system set primary_slot_name = '" + slot(node) + "'");
      execute(node, "select pg_reload_conf()");
    }
  }

  @AfterEach
  void end() throws SQLException {
    connections.close();
    cluster.close();
  }

  @Test
  void newPrimaryRetainsWalForLaggingStandby() throws Exception {
    tend(old);
    assertThat(cluster.awaitStreaming(old)).isTrue();
    assertThat(slotsOf(old)).containsExactlyInAnyOrder(slot(chosen), slot(behind));
    assertThat(slotsOf(chosen)).containsExactlyInAnyOrder(slot(old), slot(behind));
    JdbcNodeOperations servers =
        new JdbcNodeOperations(connections, node -> false, node -> 1, time);
    WalReceiverControl walReceiverControl = servers.receivers();
    String upstream = servers.upstream(node(behind)).connection();
    walReceiverControl.detach(node(behind), TIMEOUT);
    recycleWal();
    tend(old);
    old.server().killHost();
    walReceiverControl.detach(node(chosen), TIMEOUT);

    servers.promote(node(chosen), TIMEOUT);
    servers.repoint(node(behind), upstream, node(chosen), 1, TIMEOUT);

    assertThat(behind.streamsFrom(chosen)).isTrue();
    assertThat(
            ask(
                chosen,
                "select active from pg_replication_slots where slot_name = '" + slot(behind) + "'"))
        .isEqualTo("t");
  }

  /** The first commit waits for a standby, which waits for its slot. */
  @Test
  void createsSlotWhileNewPrimaryAwaitsStandby() throws Exception {
    // The other standby cannot follow if it has received more WAL than the promoted one.
    execute(old, "select pg_create_physical_replication_slot('" + slot(chosen) + "')");
    String written = ask(old, "select pg_current_wal_flush_lsn()");
    awaitAnswer(chosen, "select pg_last_wal_receive_lsn() >= '" + written + "'", "t");
    execute(chosen, "alter system set synchronous_standby_names = '*'");
    execute(chosen, "select pg_reload_conf()");
    JdbcNodeOperations servers =
        new JdbcNodeOperations(connections, node -> false, node -> 1, time);
    WalReceiverControl walReceiverControl = servers.receivers();
    String upstream = servers.upstream(node(behind)).connection();
    old.server().killHost();
    walReceiverControl.detach(node(behind), TIMEOUT);
    walReceiverControl.detach(node(chosen), TIMEOUT);
    servers.promote(node(chosen), TIMEOUT);
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      Future<NodeOperations.WriteDurability> proof =
          threads.submit(() -> servers.verifyWrite(node(chosen), true, TIMEOUT));
      awaitAnswer(
          chosen, "select count(*) from pg_stat_activity where wait_event = 'SyncRep'", "1");

      servers.repoint(node(behind), upstream, node(chosen), 1, TIMEOUT);

      assertThat(proof.get()).isEqualTo(NodeOperations.WriteDurability.ACKNOWLEDGED);
    }
  }

  @Test
  void advancesStandbySlotAndDropsDeadNodeSlotAtLimit() throws Exception {
    tend(old);
    assertThat(cluster.awaitStreaming(old)).isTrue();
    String before = restart(chosen, slot(behind));
    recycleWal();
    tend(old);
    assertThat(restart(chosen, slot(behind))).isNotEqualTo(before);

    behind.server().killHost();
    recycleWal();
    tend(old, 2L << 20, old, chosen);

    assertThat(slotsOf(old)).containsExactly(slot(chosen));
    assertThat(slotsOf(chosen)).containsExactly(slot(old));
  }

  @Test
  void advancesSlotOfCascadingStandbyOnPrimary() throws Exception {
    tend(old);
    assertThat(cluster.awaitStreaming(old)).isTrue();
    turnBehindTo(chosen);
    recycleWal();
    String end = ask(old, "select pg_current_wal_flush_lsn()::text");
    await(behind, "select pg_last_wal_replay_lsn() >= '" + end + "'::pg_lsn");

    tend(old);

    assertThat(Lsn.parse(restart(old, slot(behind)))).isGreaterThanOrEqualTo(Lsn.parse(end));
  }

  /** Nobody but this program moves that on there, and the cascade passes it to the primary. */
  @Test
  void abandonedCascadeSlotRetainsNoRows() throws Exception {
    String keepsRows =
        "select xmin is not null from pg_replication_slots where slot_name = '"
            + slot(behind)
            + "'";
    execute(behind, "alter system set hot_standby_feedback = on");
    tend(old);
    turnBehindTo(chosen);
    awaitAnswer(chosen, keepsRows, "t");
    turnBehindTo(old);
    assertThat(ask(chosen, keepsRows)).isEqualTo("t");

    tend(old);

    assertThat(ask(chosen, keepsRows)).isEqualTo("f");
  }

  private void turnBehindTo(LabNode upstream) throws Exception {
    PrimaryConninfoEditor conninfoEditor =
        new PrimaryConninfoEditor(sql, new WalReceiverControl(sql, _ -> 1, time), time);
    conninfoEditor.repoint(
        node(behind),
        conninfoEditor.upstream(node(behind)).connection(),
        node(upstream),
        0,
        TIMEOUT);
    awaitAnswer(behind, "select sender_port::text from pg_stat_wal_receiver", port(upstream));
  }

  /** It tells for ever where its replay ended. */
  @Test
  void advancesSlotOnPromotedServer() throws Exception {
    execute(chosen, "select pg_promote()");
    execute(chosen, "select pg_create_physical_replication_slot('away', true)");
    execute(chosen, "select pg_logical_emit_message(true, 'test', 'more')");
    String end = ask(chosen, "select pg_current_wal_flush_lsn()::text");

    slots.execute(new SlotTask.Advance(node(chosen), "away", Lsn.parse(end)));

    assertThat(restart(chosen, "away")).isEqualTo(end);
  }

  @Test
  void streamsWithoutSlotWhenSlotsAreExhausted() throws Exception {
    PrimaryConninfoEditor conninfoEditor =
        new PrimaryConninfoEditor(sql, new WalReceiverControl(sql, _ -> 1, time), time);
    String upstream = conninfoEditor.upstream(node(behind)).connection();
    new WalReceiverControl(sql, node -> 1, time).detach(node(behind), TIMEOUT);
    execute(chosen, "select pg_promote()");
    execute(
        chosen,
        "select pg_create_physical_replication_slot('full_' || i)"
            + " from generate_series(1, current_setting('max_replication_slots')::int) i");

    conninfoEditor.repoint(node(behind), upstream, node(chosen), 1, TIMEOUT);

    // One that streams already begins anew where the slot's name changes only then.
    awaitAnswer(behind, "select sender_port::text from pg_stat_wal_receiver", port(chosen));
    assertThat(ask(behind, "select current_setting('primary_slot_name')")).isEmpty();
  }

  /** Each streamed from a server of its own until then. */
  @Test
  void secondStandbyWithSameSlotNameStreamsWithoutSlot() throws Exception {
    tend(old);
    assertThat(cluster.awaitStreaming(old)).isTrue();
    PrimaryConninfoEditor conninfoEditor =
        new PrimaryConninfoEditor(sql, new WalReceiverControl(sql, _ -> 1, time), time);
    String upstream = conninfoEditor.upstream(node(behind)).connection();
    new WalReceiverControl(sql, node -> 1, time).detach(node(behind), TIMEOUT);
    execute(behind, "alter system set primary_slot_name = '" + slot(chosen) + "'");
    execute(behind, "select pg_reload_conf()");
    ByteArrayOutputStream said = new ByteArrayOutputStream();
    StreamHandler log = new StreamHandler(said, new SimpleFormatter());
    Logger logger = Logger.getLogger(PrimaryConninfoEditor.class.getName());
    logger.addHandler(log);

    conninfoEditor.repoint(node(behind), upstream, node(old), 0, TIMEOUT);

    logger.removeHandler(log);
    log.flush();
    assertThat(behind.streamsFrom(old)).isTrue();
    assertThat(ask(behind, "select current_setting('primary_slot_name')")).isEmpty();
    assertThat(ask(chosen, "select slot_name from pg_stat_wal_receiver")).isEqualTo(slot(chosen));
    assertThat(said.toString(StandardCharsets.UTF_8))
        .contains(behind.name() + " streams without its slot " + slot(chosen))
        .contains("is using it on " + old.name());
  }

  /** From 18 on nobody can stream by one that was invalidated, nor can it be moved on. */
  @Test
  void recreatesInvalidatedSlotBeforeRepointing() throws Exception {
    String status = "select wal_status from pg_replication_slots where slot_name = 'away'";
    execute(old, "alter system set max_slot_wal_keep_size = '1MB'");
    execute(old, "select pg_reload_conf()");
    execute(old, "select pg_create_physical_replication_slot('away', true)");
    recycleWalOfThePrimary();
    assertThat(ask(old, status)).isEqualTo("lost");

    boolean made = sql.on(node(old), connection -> JdbcReplicationSlots.ensure(connection, "away"));

    assertThat(made).isTrue();
    assertThat(ask(old, status)).isEqualTo("reserved");
  }

  /** On 16 and 17 it streams by the old one again, which keeps nothing for its next absence. */
  @Test
  void recreatesInvalidatedSlotInUse() throws Exception {
    tend(old);
    assertThat(cluster.awaitStreaming(old)).isTrue();
    streamBySlot(behind, "");
    await(old, OF_SLOT.formatted("not active", slot(behind)));
    execute(old, "alter system set max_slot_wal_keep_size = '1MB'");
    execute(old, "select pg_reload_conf()");
    recycleWalOfThePrimary(chosen, behind);
    assertThat(ask(old, OF_SLOT.formatted("invalidation_reason", slot(behind))))
        .isEqualTo("wal_removed");
    streamBySlot(behind, slot(behind));
    if (ask(old, "select current_setting('server_version_num')").startsWith("17")) {
      // It confirms what it has, and is shown as unreserved from then on.
      awaitAnswer(old, OF_SLOT.formatted("wal_status", slot(behind)), "unreserved");
      commitsWaitFor('"' + behind.name() + '"');
      tend(old);
      assertThat(ask(old, OF_SLOT.formatted("invalidation_reason", slot(behind))))
          .as("nobody else could confirm commits meanwhile")
          .isEqualTo("wal_removed");
      commitsWaitFor("");
    }

    tend(old);

    awaitAnswer(
        old, OF_SLOT.formatted("active and invalidation_reason is null", slot(behind)), "t");
    assertThat(slots.read(node(old)).slots())
        .allSatisfy(slot -> assertThat(slot.restart()).isNotNull())
        .noneMatch(ReplicationSlot::lost);
  }

  private void commitsWaitFor(String name) throws SQLException {
    execute(old, "alter system set synchronous_standby_names = '%s'".formatted(name));
    execute(old, "select pg_reload_conf()");
    awaitAnswer(
        old,
        "select count(*) from pg_stat_replication where sync_state = 'sync'",
        name.isEmpty() ? "0" : "1");
  }

  private static void streamBySlot(LabNode standby, String slot) throws SQLException {
    execute(standby, "alter system set primary_slot_name = '" + slot + "'");
    execute(standby, "select pg_reload_conf()");
    awaitAnswer(standby, "select current_setting('primary_slot_name')", slot);
  }

  /** As it is without {@code immediately_reserve}. */
  @Test
  void manuallyCreatedStandbySlotStartsRetainingWal() throws Exception {
    execute(chosen, "select pg_create_physical_replication_slot('" + slot(behind) + "')");
    assertThat(restart(chosen, slot(behind))).isNull();

    tend(old);

    assertThat(restart(chosen, slot(behind))).contains("/");
  }

  /** Fills segment after segment, and has every server forget what no slot keeps. */
  private void recycleWal() throws SQLException {
    recycleWalOfThePrimary();
    String end = ask(old, "select pg_current_wal_lsn()::text");
    for (LabNode standby : cluster.nodes()) {
      if (standby != old && standby.streamsFrom(old)) {
        await(standby, "select pg_last_wal_replay_lsn() >= '" + end + "'::pg_lsn");
        execute(standby, "checkpoint");
      }
    }
  }

  /** Removes old WAL once the given standbys have replayed it, so that they can keep streaming. */
  private void recycleWalOfThePrimary(LabNode... standbys) throws SQLException {
    for (int i = 0; i < 4; i++) {
      execute(old, "select pg_logical_emit_message(true, 'test', 'a segment')");
      execute(old, "select pg_switch_wal()");
    }
    for (LabNode standby : standbys) {
      String end = ask(old, "select pg_logical_emit_message(true, 'test', 'end')");
      await(standby, "select pg_last_wal_replay_lsn() >= '" + end + "'");
    }
    execute(old, "checkpoint");
  }

  private void await(LabNode node, String condition) throws SQLException {
    awaitAnswer(node, condition, "t");
  }

  private void tend(LabNode primary) throws Exception {
    tend(primary, 0, cluster.nodes().toArray(LabNode[]::new));
  }

  private void tend(LabNode primary, long limit, LabNode... answering) throws Exception {
    List<ServerSlotState> servers = new ArrayList<>();
    for (LabNode node : answering) {
      servers.add(slots.read(node(node)));
    }
    servers.forEach(server -> known.put(server.node().id(), server.ownSlot()));
    for (SlotTask task : SlotRules.tasks(clusterOf(primary, limit), servers, known)) {
      slots.execute(task);
    }
  }

  private Cluster clusterOf(LabNode primary, long limit) {
    Policy policy = Policy.FASTEST.with(PolicyField.SLOT_LIMIT_BYTES, limit);
    return NodeFixtures.cluster(new ClusterId(new UUID(0, 1)), cluster, policy, primary);
  }

  private List<String> slotsOf(LabNode node) throws SQLException {
    String names =
        ask(node, "select coalesce(string_agg(slot_name, ','), '') from pg_replication_slots");
    return names.isEmpty() ? List.of() : List.of(names.split(",", -1));
  }

  private String restart(LabNode node, String slot) throws SQLException {
    return ask(
        node,
        "select restart_lsn::text from pg_replication_slots where slot_name = '" + slot + "'");
  }

  private static String port(LabNode node) {
    return Integer.toString(node.replicationAddress().port());
  }

  private static String slot(LabNode node) {
    return node.name().replace('-', '_');
  }
}
