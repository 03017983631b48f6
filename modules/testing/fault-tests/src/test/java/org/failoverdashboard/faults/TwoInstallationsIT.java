package org.failoverdashboard.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.failoverdashboard.faults.FaultLab.CLUSTER;

import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.core.api.Readiness;
import org.failoverdashboard.failover.api.Operation;
import org.failoverdashboard.fixtures.NodeFixtures;
import org.failoverdashboard.lab.LabNode;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.policy.Policy;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the ownership and term markers that installations store on the servers. */
@Timeout(360)
@Tag("leader")
@Tag("fault")
class TwoInstallationsIT {
  private static final ClusterId CLUSTER_ID = new ClusterId(NodeFixtures.id(CLUSTER));

  /** Reads the ownership marker on a server. */
  private static final String OWNERSHIP_MARKER_SQL =
      "select coalesce(max(setconfig::text), '') from pg_db_role_setting"
          + " where setconfig::text like '%held by%'";

  @TempDir private Path directory;

  /** As a staging installation with the same inventory. */
  @Test
  void secondInstallationOnlyMonitorsUntilTakeover() throws SQLException {
    try (FaultLab lab = FaultLab.plan().instances("one").start(directory);
        LabControlDatabase controlDatabase = new LabControlDatabase(directory.resolve("copy"))) {
      lab.await(
          "it is held", () -> !FaultLab.queryText(lab.primary(), OWNERSHIP_MARKER_SQL).isEmpty());
      controlDatabase.declareCluster(CLUSTER, lab.cluster.nodes(), Policies.withShortDelays());
      try (InProcessInstance secondInstallation = startSecondInstallation(lab, controlDatabase)) {
        lab.await("the copy only watches", () -> isMonitorOnly(secondInstallation));
        assertThat(killPrimaryAndAwaitFailover(lab, lab.controlDatabase))
            .isNotEqualTo(lab.cluster.nodes().getFirst());
        lab.await(
            "the copy follows",
            () ->
                controlDatabase
                    .publishedPrimary(CLUSTER)
                    .equals(lab.controlDatabase.publishedPrimary(CLUSTER)));
        assertThat(controlDatabase.queryText("select count(*)::text from failover")).isEqualTo("0");
        lab.restoreAndVerify();

        secondInstallation
            .instance()
            .takeoverService()
            .takeOver(
                secondInstallation.instance().cluster(CLUSTER),
                Actor.user("admin"),
                "the other one is retired");
        lab.await("the other one only watches", () -> isMonitorOnly(lab.instances().getFirst()));
        lab.await("the copy has looked anew", () -> readiness(secondInstallation).isPresent());
        assertThat(isMonitorOnly(secondInstallation))
            .as("it waits until that has noticed")
            .isTrue();
        controlDatabase.execute("update take_over set ordered_at = ordered_at - interval '1 hour'");
        lab.await("the copy acts", () -> !isMonitorOnly(secondInstallation));
        killPrimaryAndAwaitFailover(lab, controlDatabase);
        assertThat(controlDatabase.countFailovers(CLUSTER, "COMPLETED")).isEqualTo(1);
        lab.await(
            "the other one follows",
            () ->
                lab.controlDatabase
                    .publishedPrimary(CLUSTER)
                    .equals(controlDatabase.publishedPrimary(CLUSTER)));
        assertThat(lab.controlDatabase.countFailovers(CLUSTER, "COMPLETED")).isEqualTo(1);
        lab.restoreAndVerify();

        // Simulate an installation that was lost during its failover and now returns.
        lab.instances().getFirst().close();
        lab.controlDatabase.execute("update failover set state = 'RUNNING', ended_at = null");
        lab.controlDatabase.expireLease();
        lab.addInstance("returned");
        lab.await(
            "it is given up", () -> lab.controlDatabase.countFailovers(CLUSTER, "ABANDONED") == 1);
        assertThat(
                lab.controlDatabase.queryTexts(
                    "select step from failover_step where observer = 'returned'"))
            .isEmpty();
      }
    }
  }

  @Test
  void returningInstallationOnlyMonitorsAfterARecovery() throws SQLException {
    try (FaultLab lab = FaultLab.plan().instances("one").start(directory);
        LabControlDatabase recovered = new LabControlDatabase(directory.resolve("copy"))) {
      lab.await(
          "the first marker",
          () -> !FaultLab.queryText(lab.primary(), OWNERSHIP_MARKER_SQL).isEmpty());
      lab.instances().getFirst().close();
      recovered.declareCluster(CLUSTER, lab.cluster.nodes(), Policies.withShortDelays());
      recovered.execute("update cluster set paused = true");
      recovered.execute(
          "update installation set predecessors = array[?::uuid]",
          lab.controlDatabase.queryText("select id::text from installation"));
      String newId = recovered.queryText("select id::text from installation");

      try (InProcessInstance successor = startSecondInstallation(lab, recovered)) {
        lab.await(
            "the new marker on the paused cluster",
            () -> FaultLab.queryText(lab.primary(), OWNERSHIP_MARKER_SQL).contains(newId));
        lab.controlDatabase.expireLease();
        lab.addInstance("returned");
        InProcessInstance returned = lab.instances().getLast();
        lab.await("the old installation only monitors", () -> isMonitorOnly(returned));
        assertThat(readiness(returned).orElseThrow().findings())
            .anyMatch(it -> it.consequence().contains("failover group recover"));
        assertThat(isMonitorOnly(successor)).isFalse();

        recovered.execute("update cluster set paused = false, version = version + 1");
        killPrimaryAndAwaitFailover(lab, recovered);

        assertThat(recovered.countFailovers(CLUSTER, "COMPLETED")).isEqualTo(1);
        assertThat(lab.controlDatabase.queryText("select count(*)::text from failover"))
            .isEqualTo("0");
      }
    }
  }

  /** Neither acts by itself, as every cluster begins that is added. */
  @Test
  void onlyInstallationThatReceivedSwitchoverExecutesIt() throws SQLException {
    Policy manualPolicy = Policies.withShortDelays("automatic_failover", false);
    try (FaultLab lab = FaultLab.plan().instances("one").policy(manualPolicy).start(directory);
        LabControlDatabase controlDatabase = new LabControlDatabase(directory.resolve("copy"))) {
      controlDatabase.declareCluster(CLUSTER, lab.cluster.nodes(), manualPolicy);
      try (InProcessInstance secondInstallation = startSecondInstallation(lab, controlDatabase)) {
        lab.await("the copy has looked", () -> readiness(secondInstallation).isPresent());
        lab.await("the copy leads its own", () -> controlDatabase.leader().equals("copy"));
        assertThat(isMonitorOnly(secondInstallation)).as("no other installation owns it").isFalse();
        LabNode oldPrimary = lab.primary();

        try (FailoverBreakpoint promotionBreakpoint =
            new FailoverBreakpoint(lab.controlDatabase, "one", FailoverBreakpoint.Moment.PROMOTE)) {
          lab.firstInstance().submit(Operation.Kind.SWITCHOVER, null);
          lab.await("it has no writers", promotionBreakpoint::isReached);
          // A record that takes longer gives the primary its writers back.
          lab.sleep(Duration.ofSeconds(1));
          assertThat(FaultLab.queryText(oldPrimary, "show default_transaction_read_only"))
              .isEqualTo("on");
        }

        lab.awaitFailoverFrom(oldPrimary);
        lab.await("the copy only watches", () -> isMonitorOnly(secondInstallation));
        lab.restoreAndVerify();
      }
    }
  }

  /**
   * The control database was restored, or lost its last seconds in a failover, and the former
   * primary has returned. With two nodes, no other standby shows which one is the primary. Clients
   * must be routed to it even while the cluster is paused, as after a restore.
   */
  @Test
  void identifiesPrimaryFromNodesAfterTermRecordIsLost() throws SQLException {
    try (FaultLab lab =
        FaultLab.plan()
            .asynchronous()
            .nodes("eu", "us")
            .instances("one")
            .policy(Policies.withShortDelays("max_loss_bytes", 16_000_000))
            .start(directory)) {
      LabNode oldPrimary = lab.primary();
      oldPrimary.server().killHost();
      LabNode newPrimary = lab.awaitFailoverFrom(oldPrimary);
      long term = lab.term();
      lab.await("its term stands there", () -> hasTerm(newPrimary, term));
      lab.instances().getFirst().close();
      lab.controlDatabase.execute("delete from failover");
      lab.controlDatabase.execute(
          "update cluster set term = ?, primary_node = ?, paused = true",
          term - 1,
          NodeFixtures.id(oldPrimary.name()));
      lab.controlDatabase.expireLease();
      oldPrimary.server().start();

      lab.addInstance("two");

      lab.await("the term is known again", () -> lab.term() >= term);
      lab.assertPrimary(newPrimary);
      lab.setClusterPaused(false);
      lab.awaitEvent("cluster.stray_primary_fenced");
      assertThat(FaultLab.queryText(newPrimary, "show default_transaction_read_only"))
          .isEqualTo("off");
    }
  }

  private static boolean hasTerm(LabNode node, long term) {
    return FaultLab.queryText(node, OWNERSHIP_MARKER_SQL).contains("term " + term + ",");
  }

  private static InProcessInstance startSecondInstallation(
      FaultLab lab, LabControlDatabase controlDatabase) {
    InstanceNetwork network = new InstanceNetwork(lab.cluster, controlDatabase, lab.time);
    return new InProcessInstance(
        new LabInstanceSettings(
            "copy", network.controlAddress(), network.addresses(), lab.cluster.dashboardRole()),
        network);
  }

  private static boolean isMonitorOnly(InProcessInstance inProcessInstance) {
    return readiness(inProcessInstance).filter(Readiness::monitorOnly).isPresent();
  }

  private static Optional<Readiness> readiness(InProcessInstance inProcessInstance) {
    return inProcessInstance.instance().readinessService().latest(CLUSTER_ID);
  }

  /** Kills the primary and waits until the installation with this control database replaces it. */
  private static LabNode killPrimaryAndAwaitFailover(
      FaultLab lab, LabControlDatabase controlDatabase) {
    LabNode oldPrimary = lab.primary();
    oldPrimary.server().killHost();
    lab.await(
        "another primary is published",
        () -> !controlDatabase.publishedPrimary(CLUSTER).equals(oldPrimary.name()));
    lab.await(
        "the failover has ended", () -> controlDatabase.countFailovers(CLUSTER, "RUNNING") == 0);
    return lab.cluster.node(controlDatabase.publishedPrimary(CLUSTER));
  }
}
