package org.failoverdashboard.failover.internal.servers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.failoverdashboard.failover.internal.LabServers.awaitQueryResult;
import static org.failoverdashboard.failover.internal.LabServers.execute;
import static org.failoverdashboard.failover.internal.LabServers.queryValue;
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
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;
import java.util.logging.StreamHandler;
import org.failoverdashboard.common.postgres.GatedList;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.common.postgres.SlotSizeLimit;
import org.failoverdashboard.common.postgres.SynchronizedStandbySlots;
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
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Replication slots on real servers that keep no WAL but what a slot makes them keep. {@code
 * -Dpostgres.home=/usr/lib/postgresql/17} has those of another version run.
 */
@Timeout(120)
@Tag("operations")
final class JdbcReplicationSlotsIT {
  private static final Duration TIMEOUT = Duration.ofSeconds(20);
  private static final String SLOT_COLUMN_SQL =
      "select %s from pg_replication_slots where slot_name = '%s'";

  private final Time time = new SystemTime();
  private final Map<NodeId, String> slotNames = new HashMap<>();

  @TempDir private Path directory;
  @AutoClose private LabCluster cluster;
  private LabServers.Connections connections;
  private LabNode oldPrimary;
  private LabNode candidate;
  private LabNode laggingStandby;
  private NodeSql sql;
  private JdbcReplicationSlots slots;

  @BeforeEach
  void start() throws SQLException {
    LabSpec spec =
        LabSpec.asynchronous("orders", directory, "eu-west-1", "us-east-1", "us-west-2")
            .with(Map.of("wal_keep_size", "0", "wal_retrieve_retry_interval", "100ms"));
    String postgresHome = System.getProperty("postgres.home");
    cluster =
        LabCluster.start(
            postgresHome == null ? spec : spec.installedIn(Path.of(postgresHome)), time);
    oldPrimary = cluster.nodes().get(0);
    candidate = cluster.nodes().get(1);
    laggingStandby = cluster.nodes().get(2);
    connections =
        new LabServers.Connections(
            cluster.dashboardRole().user(), cluster.dashboardRole().password());
    sql = new NodeSql(connections, node -> false);
    slots = new JdbcReplicationSlots(sql);
    for (LabNode node : cluster.nodes()) {
      streamFromSlot(node, slotName(node));
    }
  }

  /** Runs before the servers stop. */
  @AfterEach
  void closeConnections() throws SQLException {
    connections.close();
  }

  @Test
  void slotOfAWalConsumerSurvivesAFailover() throws Exception {
    reconcileSlots(oldPrimary);
    execute(oldPrimary, "select pg_create_physical_replication_slot('barman', true)");
    // The third server stands for a consumer outside the cluster.
    streamFromSlot(laggingStandby, "barman");
    awaitTrue(oldPrimary, SLOT_COLUMN_SQL.formatted("active", "barman"));
    reconcileSlots(oldPrimary, 0, oldPrimary, candidate);
    String position = restartLsn(candidate, "failover_copy_of_barman");
    oldPrimary.server().killHost();
    JdbcNodeOperations servers = NodeOperationsFixture.create(connections, time);
    servers.detach(node(candidate), TIMEOUT);
    servers.promote(node(candidate), TIMEOUT);

    reconcileSlots(candidate, 0, candidate);

    assertThat(restartLsn(candidate, "barman")).isEqualTo(position);
  }

  @Test
  void resetsOnlyAManagedSynchronizedStandbySlots() throws Exception {
    String show = "show synchronized_standby_slots";
    for (String value : List.of("", "mine", "managed ", " ")) {
      execute(oldPrimary, "alter system set synchronized_standby_slots = '" + value + "'");
      execute(oldPrimary, "select pg_reload_conf()");
      awaitQueryResult(oldPrimary, show, value);
      boolean managed = value.endsWith(" ");
      assertThat(sql.run(node(oldPrimary), SynchronizedStandbySlots::readIfChangeable))
          .contains(new SynchronizedStandbySlots(managed ? value : null, !managed));

      sql.run(
          node(oldPrimary),
          connection -> {
            SynchronizedStandbySlots.resetIfManaged(connection);
            return true;
          });

      awaitQueryResult(oldPrimary, show, managed ? "" : value);
    }
  }

  @Test
  void newPrimaryRetainsWalForLaggingStandby() throws Exception {
    reconcileSlots(oldPrimary);
    assertThat(cluster.awaitStreaming(oldPrimary)).isTrue();
    assertThat(slotsOf(oldPrimary))
        .containsExactlyInAnyOrder(slotName(candidate), slotName(laggingStandby));
    assertThat(slotsOf(candidate))
        .containsExactlyInAnyOrder(slotName(oldPrimary), slotName(laggingStandby));
    JdbcNodeOperations servers = NodeOperationsFixture.create(connections, time);
    WalReceiverControl walReceiverControl = servers.walReceiverControl();
    String upstream = servers.upstream(node(laggingStandby)).connection();
    walReceiverControl.detach(node(laggingStandby), TIMEOUT);
    recycleWal();
    reconcileSlots(oldPrimary);
    oldPrimary.server().killHost();
    walReceiverControl.detach(node(candidate), TIMEOUT);

    servers.promote(node(candidate), TIMEOUT);
    servers.repoint(node(laggingStandby), upstream, node(candidate), 1, TIMEOUT);

    assertThat(laggingStandby.streamsFrom(candidate)).isTrue();
    assertThat(
            queryValue(
                candidate,
                "select active from pg_replication_slots where slot_name = '"
                    + slotName(laggingStandby)
                    + "'"))
        .isEqualTo("t");
  }

  /** The first commit waits for a standby, which waits for its slot. */
  @Test
  void createsSlotWhileNewPrimaryAwaitsStandby() throws Exception {
    // The other standby cannot follow if it has received more WAL than the promoted one.
    execute(
        oldPrimary, "select pg_create_physical_replication_slot('" + slotName(candidate) + "')");
    String flushLsn = queryValue(oldPrimary, "select pg_current_wal_flush_lsn()");
    awaitQueryResult(candidate, "select pg_last_wal_receive_lsn() >= '" + flushLsn + "'", "t");
    execute(candidate, "alter system set synchronous_standby_names = '*'");
    execute(candidate, "select pg_reload_conf()");
    JdbcNodeOperations servers = NodeOperationsFixture.create(connections, time);
    WalReceiverControl walReceiverControl = servers.walReceiverControl();
    String upstream = servers.upstream(node(laggingStandby)).connection();
    oldPrimary.server().killHost();
    walReceiverControl.detach(node(laggingStandby), TIMEOUT);
    walReceiverControl.detach(node(candidate), TIMEOUT);
    servers.promote(node(candidate), TIMEOUT);
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      Future<NodeOperations.WriteDurability> writeCheck =
          threads.submit(() -> servers.verifyWrite(node(candidate), true, TIMEOUT));
      awaitQueryResult(
          candidate, "select count(*) from pg_stat_activity where wait_event = 'SyncRep'", "1");

      servers.repoint(node(laggingStandby), upstream, node(candidate), 1, TIMEOUT);

      assertThat(writeCheck.get()).isEqualTo(NodeOperations.WriteDurability.ACKNOWLEDGED);
    }
  }

  @Test
  void advancesStandbySlotAndDropsDeadNodeSlotAtLimit() throws Exception {
    reconcileSlots(oldPrimary);
    assertThat(cluster.awaitStreaming(oldPrimary)).isTrue();
    String before = restartLsn(candidate, slotName(laggingStandby));
    recycleWal();
    reconcileSlots(oldPrimary);
    assertThat(restartLsn(candidate, slotName(laggingStandby))).isNotEqualTo(before);

    laggingStandby.server().killHost();
    recycleWal();
    reconcileSlots(oldPrimary, 2L << 20, oldPrimary, candidate);

    assertThat(slotsOf(oldPrimary)).containsExactly(slotName(candidate));
    assertThat(slotsOf(candidate)).containsExactly(slotName(oldPrimary));
  }

  @Test
  void advancesSlotOfCascadingStandbyOnPrimary() throws Exception {
    reconcileSlots(oldPrimary);
    assertThat(cluster.awaitStreaming(oldPrimary)).isTrue();
    repointLaggingStandby(candidate);
    recycleWal();
    String end = queryValue(oldPrimary, "select pg_current_wal_flush_lsn()::text");
    awaitTrue(laggingStandby, "select pg_last_wal_replay_lsn() >= '" + end + "'::pg_lsn");

    reconcileSlots(oldPrimary);

    assertThat(Lsn.parse(restartLsn(oldPrimary, slotName(laggingStandby))))
        .isGreaterThanOrEqualTo(Lsn.parse(end));
  }

  /**
   * Only Failover Dashboard advances that slot, and the cascade would pass its xmin to the primary.
   */
  @Test
  void abandonedCascadingStandbySlotHoldsNoXmin() throws Exception {
    String hasXminSql =
        "select xmin is not null from pg_replication_slots where slot_name = '"
            + slotName(laggingStandby)
            + "'";
    execute(laggingStandby, "alter system set hot_standby_feedback = on");
    reconcileSlots(oldPrimary);
    repointLaggingStandby(candidate);
    awaitQueryResult(candidate, hasXminSql, "t");
    repointLaggingStandby(oldPrimary);
    assertThat(queryValue(candidate, hasXminSql)).isEqualTo("t");

    reconcileSlots(oldPrimary);

    assertThat(queryValue(candidate, hasXminSql)).isEqualTo("f");
  }

  private void repointLaggingStandby(LabNode upstream) throws Exception {
    PrimaryConninfoEditor conninfoEditor =
        new PrimaryConninfoEditor(
            sql, new WalReceiverControl(sql, _ -> Optional.empty(), _ -> Lsn.ZERO, time), time);
    conninfoEditor.repoint(
        node(laggingStandby),
        conninfoEditor.upstream(node(laggingStandby)).connection(),
        node(upstream),
        0,
        TIMEOUT);
    awaitQueryResult(
        laggingStandby, "select sender_port::text from pg_stat_wal_receiver", port(upstream));
  }

  /** A promoted server keeps reporting the position at which its replay ended. */
  @Test
  void advancesSlotOnPromotedServer() throws Exception {
    execute(candidate, "select pg_promote()");
    execute(candidate, "select pg_create_physical_replication_slot('away', true)");
    execute(candidate, "select pg_logical_emit_message(true, 'test', 'more')");
    String end = queryValue(candidate, "select pg_current_wal_flush_lsn()::text");

    slots.execute(new SlotTask.Advance(node(candidate), "away", Lsn.parse(end)));

    assertThat(restartLsn(candidate, "away")).isEqualTo(end);
  }

  @Test
  void standbyStreamsWithoutSlotWhenSlotsAreExhausted() throws Exception {
    PrimaryConninfoEditor conninfoEditor =
        new PrimaryConninfoEditor(
            sql, new WalReceiverControl(sql, _ -> Optional.empty(), _ -> Lsn.ZERO, time), time);
    String upstream = conninfoEditor.upstream(node(laggingStandby)).connection();
    new WalReceiverControl(sql, _ -> Optional.empty(), _ -> Lsn.ZERO, time)
        .detach(node(laggingStandby), TIMEOUT);
    execute(candidate, "select pg_promote()");
    execute(
        candidate,
        "select pg_create_physical_replication_slot('full_' || i)"
            + " from generate_series(1, current_setting('max_replication_slots')::int) i");

    conninfoEditor.repoint(node(laggingStandby), upstream, node(candidate), 1, TIMEOUT);

    // One that streams already begins anew where the slot's name changes only then.
    awaitQueryResult(
        laggingStandby, "select sender_port::text from pg_stat_wal_receiver", port(candidate));
    assertThat(queryValue(laggingStandby, "select current_setting('primary_slot_name')")).isEmpty();
  }

  /** Each streamed from a server of its own until then. */
  @Test
  void secondStandbyWithSameSlotNameStreamsWithoutSlot() throws Exception {
    reconcileSlots(oldPrimary);
    awaitTrue(oldPrimary, SLOT_COLUMN_SQL.formatted("active", slotName(candidate)));
    assertThat(cluster.awaitStreaming(oldPrimary)).isTrue();
    PrimaryConninfoEditor conninfoEditor =
        new PrimaryConninfoEditor(
            sql, new WalReceiverControl(sql, _ -> Optional.empty(), _ -> Lsn.ZERO, time), time);
    String upstream = conninfoEditor.upstream(node(laggingStandby)).connection();
    new WalReceiverControl(sql, _ -> Optional.empty(), _ -> Lsn.ZERO, time)
        .detach(node(laggingStandby), TIMEOUT);
    streamFromSlot(laggingStandby, slotName(candidate));
    ByteArrayOutputStream output = new ByteArrayOutputStream();
    StreamHandler log = new StreamHandler(output, new SimpleFormatter());
    Logger logger = Logger.getLogger(PrimaryConninfoEditor.class.getName());
    logger.addHandler(log);

    conninfoEditor.repoint(node(laggingStandby), upstream, node(oldPrimary), 0, TIMEOUT);

    logger.removeHandler(log);
    log.flush();
    assertThat(laggingStandby.streamsFrom(oldPrimary)).isTrue();
    assertThat(queryValue(laggingStandby, "select current_setting('primary_slot_name')")).isEmpty();
    assertThat(queryValue(candidate, "select slot_name from pg_stat_wal_receiver"))
        .isEqualTo(slotName(candidate));
    assertThat(output.toString(StandardCharsets.UTF_8))
        .contains(laggingStandby.name() + " streams without its slot " + slotName(candidate))
        .contains("is using it on " + oldPrimary.name());
  }

  /** Since PostgreSQL 18, an invalidated slot can be neither used for streaming nor advanced. */
  @Test
  void recreatesInvalidatedSlotBeforeRepointing() throws Exception {
    String status = "select wal_status from pg_replication_slots where slot_name = 'away'";
    execute(oldPrimary, "alter system set max_slot_wal_keep_size = '1MB'");
    execute(oldPrimary, "select pg_reload_conf()");
    execute(oldPrimary, "select pg_create_physical_replication_slot('away', true)");
    recyclePrimaryWal();
    assertThat(queryValue(oldPrimary, status)).isEqualTo("lost");

    boolean created =
        sql.run(
            node(oldPrimary), connection -> JdbcReplicationSlots.ensureSlot(connection, "away"));

    assertThat(created).isTrue();
    assertThat(queryValue(oldPrimary, status)).isEqualTo("reserved");
  }

  /** On 16 and 17 it streams by the old one again, which keeps nothing for its next absence. */
  @Test
  void recreatesInvalidatedSlotInUse() throws Exception {
    reconcileSlots(oldPrimary);
    assertThat(cluster.awaitStreaming(oldPrimary)).isTrue();
    streamFromSlot(laggingStandby, "");
    awaitTrue(oldPrimary, SLOT_COLUMN_SQL.formatted("not active", slotName(laggingStandby)));
    execute(oldPrimary, "alter system set max_slot_wal_keep_size = '1MB'");
    execute(oldPrimary, "select pg_reload_conf()");
    recyclePrimaryWal(candidate, laggingStandby);
    assertThat(
            queryValue(
                oldPrimary,
                SLOT_COLUMN_SQL.formatted("invalidation_reason", slotName(laggingStandby))))
        .isEqualTo("wal_removed");
    streamFromSlot(laggingStandby, slotName(laggingStandby));
    if (queryValue(oldPrimary, "select current_setting('server_version_num')").startsWith("17")) {
      // It confirms what it has, and is shown as unreserved from then on.
      awaitQueryResult(
          oldPrimary,
          SLOT_COLUMN_SQL.formatted("wal_status", slotName(laggingStandby)),
          "unreserved");
      setSynchronousStandby('"' + laggingStandby.name() + '"');
      reconcileSlots(oldPrimary);
      assertThat(
              queryValue(
                  oldPrimary,
                  SLOT_COLUMN_SQL.formatted("invalidation_reason", slotName(laggingStandby))))
          .as("no other standby could confirm commits in the meantime")
          .isEqualTo("wal_removed");
      setSynchronousStandby("");
    }

    reconcileSlots(oldPrimary);

    awaitQueryResult(
        oldPrimary,
        SLOT_COLUMN_SQL.formatted(
            "active and invalidation_reason is null", slotName(laggingStandby)),
        "t");
    assertThat(slots.read(node(oldPrimary)).slots())
        .allSatisfy(slot -> assertThat(slot.restart()).isNotNull())
        .noneMatch(ReplicationSlot::lost);
  }

  /** A standby under the gate's name stands in for it, because the query sees only the name. */
  @Test
  void leaseGateDoesNotReleaseLogicalConsumers() throws Exception {
    reconcileSlots(oldPrimary);
    GatedList list = new GatedList(null, List.of(candidate.name()), 1024);
    String upstream = queryValue(laggingStandby, "show primary_conninfo");
    execute(
        laggingStandby,
        "alter system set primary_conninfo = $$%s application_name='%s'$$"
            .formatted(upstream, list.gateName()),
        "select pg_reload_conf()");
    execute(
        oldPrimary,
        "alter system set synchronous_standby_names = '%s'".formatted(list.setting()),
        "select pg_reload_conf()");
    awaitTrue(
        oldPrimary, "select count(*) = 2 from pg_stat_replication where sync_state = 'quorum'");

    assertThat(commitsWaitOnlyFor(slotName(candidate))).isTrue();
    assertThat(commitsWaitOnlyFor("another_slot")).isFalse();
  }

  private boolean commitsWaitOnlyFor(String slot) throws Exception {
    return sql.run(
        node(oldPrimary),
        it -> NodeSql.returnsRow(it, ConsumerProtectionReconciler.COMMITS_WAIT_SQL, slot));
  }

  private void setSynchronousStandby(String name) throws SQLException {
    execute(oldPrimary, "alter system set synchronous_standby_names = '%s'".formatted(name));
    execute(oldPrimary, "select pg_reload_conf()");
    awaitQueryResult(
        oldPrimary,
        "select count(*) from pg_stat_replication where sync_state = 'sync'",
        name.isEmpty() ? "0" : "1");
  }

  private static void streamFromSlot(LabNode standby, String slot) throws SQLException {
    execute(standby, "alter system set primary_slot_name = '" + slot + "'");
    execute(standby, "select pg_reload_conf()");
    awaitQueryResult(standby, "select current_setting('primary_slot_name')", slot);
  }

  /** As it is without {@code immediately_reserve}. */
  @Test
  void manuallyCreatedStandbySlotStartsRetainingWal() throws Exception {
    execute(
        candidate,
        "select pg_create_physical_replication_slot('" + slotName(laggingStandby) + "')");
    assertThat(restartLsn(candidate, slotName(laggingStandby))).isNull();

    reconcileSlots(oldPrimary);

    assertThat(restartLsn(candidate, slotName(laggingStandby))).contains("/");
  }

  /** Fills segment after segment, and has every server forget what no slot keeps. */
  private void recycleWal() throws SQLException {
    recyclePrimaryWal();
    String end = queryValue(oldPrimary, "select pg_current_wal_lsn()::text");
    for (LabNode standby : cluster.nodes()) {
      if (standby != oldPrimary && standby.streamsFrom(oldPrimary)) {
        awaitTrue(standby, "select pg_last_wal_replay_lsn() >= '" + end + "'::pg_lsn");
        execute(standby, "checkpoint");
      }
    }
  }

  /** Removes old WAL once the given standbys have replayed it, so that they can keep streaming. */
  @Test
  void standbyInvalidatesACopyThatNoInstanceAdvances() throws Exception {
    reconcileSlots(oldPrimary);
    assertThat(cluster.awaitStreaming(oldPrimary)).isTrue();
    assertThat(applySizeLimit(candidate)).isTrue();
    assertThat(applySizeLimit(candidate)).isFalse();
    assertThat(applySizeLimit(oldPrimary)).isFalse();
    awaitQueryResult(candidate, "show max_slot_wal_keep_size", "1MB");

    recyclePrimaryWal(candidate);
    recyclePrimaryWal(candidate);
    execute(candidate, "checkpoint");

    awaitQueryResult(
        candidate, SLOT_COLUMN_SQL.formatted("wal_status", slotName(laggingStandby)), "lost");
    execute(candidate, "select pg_promote()");
    assertThat(applySizeLimit(candidate)).isTrue();
    awaitQueryResult(candidate, "show max_slot_wal_keep_size", "-1");
  }

  @ParameterizedTest
  @ValueSource(strings = {"-1", "1GB"})
  void keepsTheSizeLimitOfAUser(String value) throws Exception {
    reconcileSlots(oldPrimary);
    execute(
        candidate,
        "alter system set max_slot_wal_keep_size = '" + value + "'",
        "select pg_reload_conf()");

    assertThat(applySizeLimit(candidate)).isFalse();
    assertThat(sql.run(node(candidate), SlotSizeLimit::resetIfManaged)).isFalse();
    awaitQueryResult(candidate, "show max_slot_wal_keep_size", value);
  }

  @Test
  void resetsOnlyWithTheGrantForTheSizeLimit() throws Exception {
    reconcileSlots(oldPrimary);
    assertThat(cluster.awaitStreaming(oldPrimary)).isTrue();
    assertThat(applySizeLimit(candidate)).isTrue();
    assertThat(applySizeLimit(laggingStandby)).isTrue();
    assertThat(sql.run(node(candidate), SlotSizeLimit::resetIfManaged)).isTrue();
    awaitQueryResult(candidate, "show max_slot_wal_keep_size", "-1");

    execute(oldPrimary, "revoke all on parameter max_slot_wal_keep_size from failover_act");
    recyclePrimaryWal(candidate, laggingStandby);

    assertThat(applySizeLimit(candidate)).isFalse();
    assertThat(sql.run(node(laggingStandby), SlotSizeLimit::resetIfManaged)).isFalse();
  }

  private boolean applySizeLimit(LabNode server) throws Exception {
    Cluster limited = clusterOf(oldPrimary, 1 << 20);
    Optional<Long> bytes =
        slots
            .readLimit(node(server))
            .flatMap(it -> it.change(limited, node(server), Set.copyOf(slotNames.values())));
    if (bytes.isPresent()) {
      slots.writeLimit(node(server), bytes.get());
    }
    return bytes.isPresent();
  }

  private void recyclePrimaryWal(LabNode... standbys) throws SQLException {
    for (int i = 0; i < 4; i++) {
      execute(oldPrimary, "select pg_logical_emit_message(true, 'test', 'a segment')");
      execute(oldPrimary, "select pg_switch_wal()");
    }
    for (LabNode standby : standbys) {
      String end = queryValue(oldPrimary, "select pg_logical_emit_message(true, 'test', 'end')");
      awaitTrue(standby, "select pg_last_wal_replay_lsn() >= '" + end + "'");
    }
    execute(oldPrimary, "checkpoint");
  }

  private void awaitTrue(LabNode node, String condition) throws SQLException {
    awaitQueryResult(node, condition, "t");
  }

  private void reconcileSlots(LabNode primary) throws Exception {
    reconcileSlots(primary, 0, cluster.nodes().toArray(LabNode[]::new));
  }

  private void reconcileSlots(LabNode primary, long limit, LabNode... respondingNodes)
      throws Exception {
    List<ServerSlotState> servers = new ArrayList<>();
    for (LabNode node : respondingNodes) {
      servers.add(slots.read(node(node)));
    }
    servers.forEach(server -> slotNames.put(server.node().id(), server.ownSlot()));
    for (SlotTask task : SlotRules.tasks(clusterOf(primary, limit), servers, slotNames)) {
      slots.execute(task);
    }
  }

  private Cluster clusterOf(LabNode primary, long limit) {
    Policy policy = Policy.FASTEST.with(PolicyField.SLOT_LIMIT_BYTES, limit);
    return NodeFixtures.cluster(new ClusterId(new UUID(0, 1)), cluster, policy, primary);
  }

  private List<String> slotsOf(LabNode node) throws SQLException {
    String names =
        queryValue(
            node, "select coalesce(string_agg(slot_name, ','), '') from pg_replication_slots");
    return names.isEmpty() ? List.of() : List.of(names.split(",", -1));
  }

  private String restartLsn(LabNode node, String slot) throws SQLException {
    return queryValue(
        node,
        "select restart_lsn::text from pg_replication_slots where slot_name = '" + slot + "'");
  }

  private static String port(LabNode node) {
    return Integer.toString(node.replicationAddress().port());
  }

  private static String slotName(LabNode node) {
    return node.name().replace('-', '_');
  }
}
