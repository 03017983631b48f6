package org.failoverdashboard.faults;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;
import org.failoverdashboard.common.postgres.GatedList;
import org.failoverdashboard.common.postgres.ManagedStandbyNames;
import org.failoverdashboard.embedded.PostgresServer.StopMode;
import org.failoverdashboard.failover.api.MaintenanceJob;
import org.failoverdashboard.failover.api.MaintenanceJob.JobState;
import org.failoverdashboard.failover.api.MaintenanceJobService;
import org.failoverdashboard.failover.api.MaintenanceJobService.JobRequest;
import org.failoverdashboard.failover.api.Operation;
import org.failoverdashboard.lab.LabNode;
import org.failoverdashboard.lab.SqlClient;
import org.failoverdashboard.lab.network.LinkFault;
import org.failoverdashboard.regions.api.policy.Policy;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * The goal {@code bounded}, with a primary, a local standby and the gate's instance in one site,
 * and a standby in another. Each test gets a new lab, because most of them lose a part of it.
 */
@Timeout(300)
@Tag("regions")
@Tag("fault")
class LossLimitIT {
  private static final long LIMIT = 1 << 20;
  private static final Policy POLICY =
      Policies.withShortDelays(
          "synchronous_goal", "bounded", "max_loss_bytes", LIMIT, "on_no_standby", "continue");
  private static final Duration ONE_WAY_DELAY = Duration.ofMillis(45);

  /** Detects stopped commits on a busy machine. The benchmark measures the actual delays. */
  private static final Duration MAX_COMMIT_GAP = Duration.ofSeconds(2);

  @TempDir private Path directory;
  @AutoClose private FaultLab lab;
  private LabNode primary;
  private LabNode local;
  private LabNode distant;
  private InProcessInstance home;

  @BeforeEach
  void start() throws SQLException {
    lab =
        FaultLab.plan()
            .asynchronous()
            .nodes("eu", "eu2", "us")
            .instances("home")
            .enableRejoin()
            .hooks(Map.of("FAILOVER_RESTART_COMMAND", restartCommand()))
            .start(directory);
    primary = lab.cluster.nodes().get(0);
    local = lab.cluster.nodes().get(1);
    distant = lab.cluster.nodes().get(2);
    home = lab.instances().getFirst();
    for (LabNode node : List.of(primary, local)) {
      node.replicationProxy().latency(distant.name(), ONE_WAY_DELAY);
      distant.replicationProxy().latency(node.name(), ONE_WAY_DELAY);
    }
    lab.updateNode(local, "region_code", "eu");
    lab.policy(POLICY);
    awaitGate(primary, list(local, LIMIT, distant));
  }

  @Test
  void gateConfirmsCommitsThatTheDistantStandbyLacksUpToTheLimit() throws SQLException {
    lab.policy(Policies.withFields(POLICY, "on_no_standby", "block"));
    try (WriteBurst burst = new WriteBurst(primary)) {
      lab.await("the limit moves with the standby", () -> burst.acknowledgedBytes() > 2 * LIMIT);

      primary.replicationProxy().fault(distant.name(), LinkFault.SILENT);
      lab.sleep(Duration.ofSeconds(3));

      assertThat(burst.lostBytesOn(distant)).isBetween(LIMIT / 4, LIMIT + WriteBurst.BATCH_BYTES);
      long bytesAtLimit = burst.acknowledgedBytes();
      primary.replicationProxy().heal();
      lab.await("commits resume", () -> burst.acknowledgedBytes() > bytesAtLimit + LIMIT);
    }
    lab.assertNoSplitBrainOrDataLoss();
  }

  @Test
  void changesOfTheGoalAndLimitKeepCommitsRunning() throws SQLException {
    long startNanos = lab.time.nanoTime();

    lab.policy(Policies.withFields(POLICY, "max_loss_bytes", 2 * LIMIT));
    awaitGate(primary, list(local, 2 * LIMIT, distant));
    for (List<LabNode> standbys : List.of(List.of(local, distant), List.of(distant))) {
      String goal = standbys.contains(local) ? "node" : "domain";
      lab.policy(Policies.withFields(POLICY, "synchronous_goal", goal, "max_loss_bytes", 0));
      awaitList(primary, ManagedStandbyNames.of(standbys.stream().map(LabNode::name).toList()));
      lab.await("the gate has disconnected", () -> gatePids(primary).isEmpty());

      lab.policy(POLICY);
      awaitGate(primary, list(local, LIMIT, distant));
    }

    assertCommitsRanSince(startNanos);
    lab.assertNoSplitBrainOrDataLoss();
  }

  @Test
  void oneInstanceAtATimeIsTheGateAndCommitsOutliveAllOfThem() throws SQLException {
    long startNanos = lab.time.nanoTime();
    List<Long> firstGate = gatePids(primary);
    InProcessInstance second = addInstance("second");
    lab.sleep(Duration.ofSeconds(2));
    assertThat(gatePids(primary)).hasSize(1).isEqualTo(firstGate);

    home.network().setNodeLinkFaults(LinkFault.SILENT);
    home.network().controlProxy().fault(LinkFault.SILENT);
    lab.await(
        "the second instance takes over",
        () -> {
          List<Long> gates = gatePids(primary);
          assertThat(gates).hasSizeLessThan(2);
          return !gates.isEmpty() && !gates.equals(firstGate);
        });

    second.instance().close();
    lab.await("the gate has disconnected", () -> gatePids(primary).isEmpty());
    assertCommitsRanSince(startNanos);
    assertThat(standbyNames(primary)).isEqualTo(list(local, LIMIT, distant).setting());
    lab.assertNoSplitBrainOrDataLoss();
  }

  @Test
  @Tag("smoke")
  void isolatedSiteLosesAtMostTheLimitAndRejoins() throws SQLException {
    addInstance("outside");
    try (WriteBurst burst = new WriteBurst(primary)) {
      lab.await("the burst is under way", () -> burst.acknowledgedBytes() > LIMIT);

      home.network().proxyTo(distant).fault(LinkFault.SILENT);
      isolateHomeSite();

      assertDistantStandbyReplacesPrimary();
      assertThat(burst.lostBytesOn(distant)).isBetween(1L, LIMIT + WriteBurst.BATCH_BYTES);
    }
    // Otherwise, the rejoin would discard the acknowledged WAL as if no client had seen it.
    assertThat(lab.controlDatabase.queryTexts("select nothing_lost::text from failover"))
        .containsOnly("false");

    lab.instances().forEach(it -> it.network().heal());
    lab.cluster.nodes().forEach(it -> it.replicationProxy().heal());
    lab.rejoinTarget().open();
    lab.await("the former primary rejoins", () -> primary.streamsFrom(distant));
    // A diverged standby may hold acknowledged rows, so it can need an operator.
    lab.cluster.rejoin(local.name(), distant.name());
    awaitGate(distant, list(null, LIMIT, primary, local));
    assertThat(lab.splitBrainDetector.overlaps()).isEmpty();
  }

  /** Only the failover's wait separates the two primaries here, because the lease is renewed. */
  @Test
  void promotionWaitsForAGateThatStillReachesTheDistantStandby() {
    addInstance("outside");
    long isolatedNanos = lab.time.nanoTime();

    isolateHomeSite();

    assertDistantStandbyReplacesPrimary();
    assertThat(lab.splitBrainDetector.writesSince(primary, isolatedNanos)).isNotEmpty();
  }

  @Test
  void crashLosesNothingWhileBothStandbysRespond() throws SQLException {
    try (WriteBurst burst = new WriteBurst(primary)) {
      lab.await("the burst is under way", () -> burst.acknowledgedBytes() > LIMIT);

      primary.server().killHost();

      assertThat(lab.awaitFailoverFrom(primary)).isEqualTo(local);
      assertThat(burst.lostBytesOn(local)).isZero();
    }
    awaitGate(local, list(null, LIMIT, distant));
    lab.rejoinTarget().open();
    awaitGate(local, list(primary, LIMIT, distant));
    lab.assertNoSplitBrainOrDataLoss();
  }

  @Test
  void commitsContinueWithoutTheLocalStandby() throws SQLException {
    long startNanos = lab.time.nanoTime();

    local.server().killHost();

    awaitGate(primary, list(null, LIMIT, distant));
    assertCommitsRanSince(startNanos);
    lab.assertNoSplitBrainOrDataLoss();
  }

  @Test
  void gateFollowsSwitchoversWithinAndBetweenSites() throws SQLException {
    lab.policy(Policies.withFields(POLICY, "on_no_standby", "block"));
    lab.rejoinTarget().open();

    switchOver(local);
    awaitGate(local, list(primary, LIMIT, distant));
    switchOver(distant);
    awaitGate(distant, list(null, LIMIT, primary, local));
    // On the way back, the only distant standby is the former primary, which rejoins later.
    lab.policy(POLICY);
    switchOver(primary);
    awaitGate(primary, list(local, LIMIT, distant));

    lab.assertNoSplitBrainOrDataLoss();
  }

  @Test
  void rollingRestartNeedsPermissionToCommitWithoutTheDistantStandby() throws SQLException {
    MaintenanceJobService jobs = home.instance().maintenanceJobs();
    JobRequest request = JobRequest.restart("test", null, true, false, false, List.of(), false);
    lab.rejoinTarget().open();
    lab.policy(Policies.withFields(POLICY, "on_no_standby", "block"));
    lab.await(
        "only one blocker is left",
        () -> jobs.plan(FaultLab.CLUSTER, request).blockers().size() == 1);
    assertThat(jobs.plan(FaultLab.CLUSTER, request).blockers().getFirst())
        .contains(distant.name() + " would block commits");

    lab.policy(POLICY);
    lab.await(
        "a restart can start", () -> jobs.plan(FaultLab.CLUSTER, request).blockers().isEmpty());
    UUID id = jobs.start(FaultLab.CLUSTER, request, LabInstance.ADMIN, null, null).id();
    lab.await("the job has ended", () -> jobs.job(FaultLab.CLUSTER, id).endedAt() != null);

    MaintenanceJob job = jobs.job(FaultLab.CLUSTER, id);
    assertThat(job.state())
        .as(() -> job + "\n" + lab.describeState())
        .isEqualTo(JobState.COMPLETED);
    awaitGate(primary, list(local, LIMIT, distant));
    lab.assertNoSplitBrainOrDataLoss();
  }

  /** PostgreSQL waits until every receiver has confirmed the shutdown checkpoint. */
  @Test
  void gateDoesNotHoldUpAFastShutdown() throws SQLException {
    lab.setClusterPaused(true);
    List<Long> firstGate = gatePids(primary);
    long startNanos = lab.time.nanoTime();

    primary.server().stop(StopMode.FAST);

    assertThat(Duration.ofNanos(lab.time.nanoTime() - startNanos))
        .as("less than the gate's wal_sender_timeout")
        .isLessThan(Duration.ofSeconds(3));
    primary.server().start();
    awaitGate(primary, list(local, LIMIT, distant));
    assertThat(gatePids(primary)).isNotEqualTo(firstGate);
    lab.assertNoSplitBrainOrDataLoss();
  }

  private String restartCommand() {
    return "/bin/bash %s %s {node} - restart"
        .formatted(directory.resolve("rejoin.sh"), FaultLab.CLUSTER);
  }

  private InProcessInstance addInstance(String name) {
    InProcessInstance instance = lab.addInstance(name);
    lab.awaitHealthy();
    return instance;
  }

  /** The site keeps its clients and its gate. */
  private void isolateHomeSite() {
    InstanceNetwork outside = lab.instances().getLast().network();
    home.network().controlProxy().fault(LinkFault.SILENT);
    for (LabNode node : List.of(primary, local)) {
      node.replicationProxy().fault(distant.name(), LinkFault.SILENT);
      distant.replicationProxy().fault(node.name(), LinkFault.SILENT);
      outside.proxyTo(node).fault(LinkFault.SILENT);
    }
  }

  private void assertDistantStandbyReplacesPrimary() {
    lab.await("the distant standby is promoted", distant::isPrimary);
    long promotedNanos = lab.time.nanoTime();
    assertThat(lab.awaitFailoverFrom(primary)).isEqualTo(distant);
    lab.await(
        "it acknowledges a write",
        () -> !lab.splitBrainDetector.writesSince(distant, promotedNanos).isEmpty());

    assertThat(lab.splitBrainDetector.writes())
        .filteredOn(it -> it.node().equals(primary.name()))
        .isNotEmpty()
        .filteredOn(it -> it.acknowledgedNanos() - promotedNanos > 0)
        .as("acknowledged by the former primary after the promotion")
        .isEmpty();
  }

  private void switchOver(LabNode target) {
    lab.awaitHealthy();
    Operation operation =
        lab.awaitEnd(home.instance().submit(Operation.Kind.SWITCHOVER, target.name()));
    assertThat(lab.primary()).as(() -> operation + "\n" + lab.describeState()).isEqualTo(target);
  }

  private void assertCommitsRanSince(long startNanos) {
    lab.awaitWrite();
    assertThat(lab.writer.longestGapSince(startNanos).orElseThrow().length())
        .isLessThan(MAX_COMMIT_GAP);
  }

  /** Waits until the list is guaranteed, and its gate confirms WAL. */
  private void awaitGate(LabNode node, GatedList list) {
    awaitList(node, list.setting());
    String sql =
        "select exists (select from pg_stat_replication where application_name = '%s' and sync_state = 'quorum' and flush_lsn is not null)"
            .formatted(list.gateName());
    lab.await("the gate confirms WAL", () -> SqlClient.on(node).holds(sql));
  }

  private void awaitList(LabNode node, String setting) {
    String recordedSql = "select unnest(quorum_standbys) from cluster where quorum_settled";
    lab.await(
        node.name() + " has the recorded list " + setting,
        () ->
            standbyNames(node).equals(setting)
                && ManagedStandbyNames.of(lab.controlDatabase.queryTexts(recordedSql))
                    .equals(setting));
    lab.refreshInventory();
  }

  private static GatedList list(@Nullable LabNode local, long limitBytes, LabNode... distant) {
    return new GatedList(
        local == null ? null : local.name(),
        Stream.of(distant).map(LabNode::name).toList(),
        limitBytes);
  }

  private static String standbyNames(LabNode node) {
    return FaultLab.queryText(node, "show synchronous_standby_names");
  }

  private static List<Long> gatePids(LabNode node) {
    return SqlClient.on(node)
        .numbers(
            "select pid from pg_stat_replication where state = 'streaming' and starts_with(application_name, '%s')"
                .formatted(GatedList.GATE_PREFIX));
  }
}
