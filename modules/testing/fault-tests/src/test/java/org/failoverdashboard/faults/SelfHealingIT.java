package org.failoverdashboard.faults;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.sql.Connection;
import java.sql.Statement;
import java.time.Duration;
import java.util.Map;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.failover.api.ClusterAssessment;
import org.failoverdashboard.failover.api.MaintenanceJobService;
import org.failoverdashboard.fixtures.Eventually;
import org.failoverdashboard.lab.LabNode;
import org.failoverdashboard.regions.api.policy.Policy;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Two nodes with managed synchronous replication, remote_apply and the default {@code
 * wal_keep_size}.
 */
@Timeout(180)
@Tag("rejoin")
@Tag("fault")
class SelfHealingIT extends DedicatedLab {
  private static final Actor USER = Actor.user("admin");
  private static final Policy POLICY =
      Policies.withShortDelays(
          "synchronous_goal", "node", "on_no_standby", "continue", "wal_retention_bytes", 1L << 30);

  @Override
  FaultLab.Plan plan() {
    return FaultLab.plan()
        .asynchronous()
        .nodes("eu", "us")
        .instances("one")
        .enableRejoin()
        .parameters(Map.of("wal_keep_size", "0", "synchronous_commit", "remote_apply"))
        .policy(POLICY);
  }

  @BeforeEach
  void awaitSynchronousReplication() {
    lab.await("commits wait for the standby", () -> !standbyNames().isEmpty());
  }

  @Test
  void appliesWalRetentionPolicyOnEveryNode() {
    lab.policy(Policies.withFields(POLICY, "wal_retention_bytes", 2L << 30));

    lab.await(
        "the retention applies",
        () ->
            lab.cluster.nodes().stream()
                .allMatch(node -> FaultLab.queryText(node, "show wal_keep_size").equals("2GB")));
    lab.await(
        "each change is recorded once",
        () ->
            lab.emittedEvents("node.wal_retention_changed").stream()
                    .filter(event -> event.reason().contains((2L << 30) + "B"))
                    .count()
                == 2);
  }

  @Test
  void releasesCommitsWaitingForReplayDespiteConnectionLimit() {
    LabNode standby = lab.standbys().getFirst();
    String limit = "alter role " + lab.cluster.dashboardRole().user() + " connection limit ";
    lab.execute(lab.primary(), limit + 0);
    lab.execute(standby, "select pg_wal_replay_pause()");
    try {
      lab.await("the primary commits alone", () -> standbyNames().isEmpty());
      lab.awaitWrite();
    } finally {
      lab.execute(standby, "select pg_wal_replay_resume()");
      lab.execute(lab.primary(), limit + -1);
    }
    awaitSynchronousReplication();
  }

  @Test
  void dropsAPausedStandbyOnlyOnceASessionWaitsForItsReplay() throws Exception {
    LabNode primary = lab.primary();
    LabNode standby = lab.standbys().getFirst();
    lab.execute(primary, "alter system set synchronous_commit = on", "select pg_reload_conf()");
    lab.awaitWrite();
    lab.awaitWrite();
    lab.execute(standby, "select pg_wal_replay_pause()");
    try (Connection session = primary.server().connect("postgres");
        Statement statement = session.createStatement()) {
      Eventually.keepsHolding(
          "the standby stays listed",
          POLICY.writeStallLimit().plusSeconds(3),
          () -> !standbyNames().isEmpty());

      statement.setQueryTimeout(30);
      statement.execute("set synchronous_commit = remote_apply");
      statement.execute("select pg_logical_emit_message(true, 'test', '')");

      Eventually.keepsHolding(
          "the primary commits alone", Duration.ofSeconds(2), () -> standbyNames().isEmpty());
    } finally {
      lab.execute(standby, "select pg_wal_replay_resume()");
      lab.execute(
          primary, "alter system set synchronous_commit = remote_apply", "select pg_reload_conf()");
    }
    awaitSynchronousReplication();
  }

  @Test
  void showsAFailedRejoinAndAcceptsARetry() {
    lab.await(
        "a failover would be lossless",
        () ->
            lab.leader().instance().predictionService().assessAll().values().stream()
                .allMatch(ClusterAssessment::ready));
    LabNode formerPrimary = lab.primary();
    lab.rejoinTarget().closeAccess();
    formerPrimary.server().killHost();
    LabNode promoted = lab.awaitFailoverFrom(formerPrimary);
    lab.await(
        "readiness has the cause",
        () ->
            lab.leader()
                .instance()
                .predictionService()
                .assessAll()
                .toString()
                .contains("could not rejoin: no route to host"));

    assertThatThrownBy(() -> jobs().retryRejoin(FaultLab.CLUSTER, promoted.name(), USER, "test"))
        .hasMessageContaining("no failed rejoin");
    jobs().retryRejoin(FaultLab.CLUSTER, formerPrimary.name(), USER, "test");
    lab.rejoinTarget().open();
    lab.await("the former primary streams", () -> formerPrimary.streamsFrom(promoted));
    lab.await(
        "the failure is cleared",
        () -> lab.controlDatabase.queryTexts("select cause from rejoin_failure").isEmpty());
  }

  private MaintenanceJobService jobs() {
    return lab.leader().instance().maintenanceJobs();
  }

  private String standbyNames() {
    return FaultLab.queryText(lab.primary(), "show synchronous_standby_names");
  }
}
