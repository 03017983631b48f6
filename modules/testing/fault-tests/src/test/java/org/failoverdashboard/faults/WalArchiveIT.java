package org.failoverdashboard.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.core.api.Finding;
import org.failoverdashboard.embedded.EmbeddedServerException;
import org.failoverdashboard.embedded.PostgresServer;
import org.failoverdashboard.embedded.ProcessUser;
import org.failoverdashboard.failover.api.Operation;
import org.failoverdashboard.failover.api.OperationService;
import org.failoverdashboard.fixtures.Eventually;
import org.failoverdashboard.lab.LabNode;
import org.failoverdashboard.lab.SqlClient;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Promotions while WAL waits for the archiver, with the privileges of roles.sql. */
@Timeout(240)
@Tag("rejoin")
@Tag("fault")
class WalArchiveIT {
  private static final String ARCHIVER_IDLE_SQL =
      "select count(*) = 0 from pg_ls_archive_statusdir() where name like '%.ready'";

  @TempDir private Path directory;

  @Test
  void pointInTimeRecoveryPastFailoverNeedsArchiveBackfill() throws Exception {
    PgBackRest repository = new PgBackRest(archiveDirectory());
    try (FaultLab lab = start(FaultLab.plan().postgresHome(PgBackRest.POSTGRES_HOME))) {
      LabNode formerPrimary = lab.primary();
      repository.createStanza(formerPrimary);
      lab.cluster.nodes().forEach(node -> setArchiveCommand(node, repository.archiveCommand()));
      repository.backUp(formerPrimary);
      setArchiveCommand(formerPrimary, "sleep 600");
      String first = writeSegment(formerPrimary);
      String last = writeSegment(formerPrimary);
      assertThat(finding(lab, "archiving-stalled")).isEmpty();
      Files.setLastModifiedTime(
          formerPrimary
              .server()
              .dataDirectory()
              .resolve("pg_wal/archive_status/" + first + ".ready"),
          FileTime.from(lab.time.now().minusSeconds(700)));
      assertThat(awaitFinding(lab, "archiving-stalled").consequence()).contains(first);

      LabNode promoted = failOver(lab);
      Finding gap = awaitFinding(lab, "archive-gap");
      assertThat(gap.node()).isEqualTo(promoted.name());
      assertThat(gap.consequence()).contains(" to " + last);
      assertThat(lab.leader().events())
          .filteredOn(event -> event.type().equals("cluster.archive_gap_found"))
          .singleElement()
          .matches(event -> event.incident() != null);
      writeSegment(promoted);
      lab.execute(promoted, "select pg_create_restore_point('target')");
      writeSegment(promoted);
      lab.await(
          "the new timeline is archived", () -> SqlClient.on(promoted).holds(ARCHIVER_IDLE_SQL));
      try (PostgresServer restored = repository.restore(promoted, "before", "target")) {
        assertThatThrownBy(restored::start).isInstanceOf(EmbeddedServerException.class);
        assertThat(restored.settings().log())
            .content()
            .contains("recovery ended before configured recovery target was reached");
      }

      lab.execute(promoted, Objects.requireNonNull(gap.statement()));
      awaitGapClosed(lab);
      try (PostgresServer restored = repository.restore(promoted, "after", "target")) {
        restored.start();
        assertThat(SqlClient.on(restored, "postgres").number("select count(*) from archived"))
            .isEqualTo(3);
      }
    }
  }

  @Test
  void refusedDuplicateWalSegmentBlocksNothingAndNewLeaderCanDismissIt() throws Exception {
    try (FaultLab lab = start(FaultLab.plan())) {
      LabNode formerPrimary = lab.primary();
      for (LabNode standby : lab.standbys()) {
        setArchiveCommand(standby, copyCommand());
      }
      String duplicateSegment = writeSegment(formerPrimary);
      String missingSegment = writeSegment(formerPrimary);
      Files.copy(
          formerPrimary.server().dataDirectory().resolve("pg_wal/" + duplicateSegment),
          archiveDirectory().resolve(duplicateSegment));
      awaitFinding(lab, "archiving-fails");
      LabNode promoted = failOver(lab);
      lab.execute(promoted, Objects.requireNonNull(awaitFinding(lab, "archive-gap").statement()));
      assertThat(archiveDirectory().resolve(missingSegment))
          .hasSameBinaryContentAs(
              formerPrimary.server().dataDirectory().resolve("pg_wal/" + missingSegment));

      InProcessInstance previousLeader = lab.leader();
      InProcessInstance next = lab.addInstance("two");
      previousLeader.instance().setLeadershipDisabled(true);
      lab.await("the new instance leads", () -> next.name().equals(lab.controlDatabase.leader()));
      lab.await(
          "the gap ends at the duplicate",
          () ->
              finding(lab, "archive-gap")
                  .filter(it ->
                      it.consequence().contains(duplicateSegment)
                          && !it.consequence().contains(missingSegment))
                  .isPresent());
      assertThat(SqlClient.on(promoted).holds(ARCHIVER_IDLE_SQL)).isTrue();

      lab.execute(
          promoted,
          "alter system set wal_keep_size = 0",
          "alter system set max_slot_wal_keep_size = 0",
          "select pg_reload_conf()");
      lab.await(
          "a checkpoint removes the WAL",
          () -> {
            lab.execute(promoted, "checkpoint");
            return finding(lab, "archive-gap").isEmpty();
          });
      assertThat(awaitFinding(lab, "archive-gap-permanent").consequence())
          .contains(duplicateSegment, "no longer has");
      next.instance().dismissArchiveGap(FaultLab.CLUSTER, "took a full backup");
      lab.await("the finding ends", () -> finding(lab, "archive-gap-permanent").isEmpty());
      assertThatThrownBy(() -> next.instance().dismissArchiveGap(FaultLab.CLUSTER, "again"))
          .hasMessageContaining("no archive gap");
      assertThat(lab.emittedEvents("cluster.archive_gap_found")).hasSize(1);
    }
  }

  @Test
  void returningPrimaryFillsArchiveGapLeftByExternalPromotion() throws Exception {
    try (FaultLab lab =
        start(
            FaultLab.plan()
                .nodes("eu", "us")
                .asynchronous()
                .policy(
                    Policies.withFields(
                        Policies.withShortDelays(), "automatic_failover", false)))) {
      LabNode formerPrimary = lab.primary();
      LabNode standby = lab.standbys().getFirst();
      setArchiveCommand(standby, copyCommand());
      String missingSegment = writeSegment(formerPrimary);
      awaitStoredPosition(lab);
      formerPrimary.server().stop(PostgresServer.StopMode.FAST);
      lab.execute(standby, "select pg_promote()");
      lab.awaitFailoverFrom(formerPrimary);
      awaitFinding(lab, "archive-gap");

      formerPrimary.server().start("-c", "archive_command=cp %p " + archiveDirectory());
      awaitGapClosed(lab);
      assertThat(archiveDirectory().resolve(missingSegment)).exists();
    }
  }

  @Test
  void switchoverWithAWorkingArchiverReportsNoGap() throws Exception {
    try (FaultLab lab = start(FaultLab.plan().enableRejoin())) {
      lab.rejoinTarget().open();
      for (LabNode node : lab.cluster.nodes()) {
        setArchiveCommand(node, "cp %p " + archiveDirectory());
      }
      LabNode formerPrimary = lab.primary();
      String target = lab.standbys().getFirst().name();
      awaitStoredPosition(lab);
      writeSegment(formerPrimary);
      lab.await(
          "the segment is archived", () -> SqlClient.on(formerPrimary).holds(ARCHIVER_IDLE_SQL));
      lab.await(
          "no test session blocks a switchover", () -> finding(lab, "superuser-session").isEmpty());
      lab.leader()
          .instance()
          .operationService()
          .submit(
              new OperationService.Request(
                  FaultLab.CLUSTER, Operation.Kind.SWITCHOVER, target, List.of(), "test"),
              Actor.person("admin"),
              null);
      lab.await(
          "the new primary is sampled",
          () ->
              lab.controlDatabase.queryTexts("select node from archive_position").contains(target));
      assertThat(lab.controlDatabase.queryTexts("select node from archive_gap")).isEmpty();
    }
  }

  private Path archiveDirectory() throws IOException {
    return Files.createDirectories(directory.resolve("archive"));
  }

  private String copyCommand() throws IOException {
    return "test ! -f \"DIR/%f\" && cp %p \"DIR/%f\" # 100%%"
        .replace("DIR", archiveDirectory().toString());
  }

  /** Starts servers whose archivers fail. */
  private FaultLab start(FaultLab.Plan plan) throws IOException, SQLException {
    ProcessUser.detect().chown(archiveDirectory());
    return plan.instances("one")
        .parameters(
            Map.of(
                "archive_mode",
                "on",
                "archive_command",
                "false",
                "unix_socket_directories",
                archiveDirectory().toString()))
        .setUp(cluster ->
            SqlClient.on(cluster.primary().orElseThrow()).execute("create table archived (id int)"))
        .start(directory);
  }

  private static void setArchiveCommand(LabNode node, String command) {
    SqlClient sql = SqlClient.on(node);
    sql.execute("alter system set archive_command = '" + command + "'", "select pg_reload_conf()");
    Eventually.holds(
        () -> "the reload",
        FaultLab.TIMEOUT,
        () -> command.equals(sql.text("show archive_command")));
  }

  /** Inserts a row, completes its segment and returns the segment's name. */
  private static String writeSegment(LabNode primary) {
    SqlClient.on(primary).execute("insert into archived values (1)");
    return FaultLab.queryText(primary, "select pg_walfile_name(pg_switch_wal())");
  }

  private static void awaitStoredPosition(FaultLab lab) {
    lab.await(
        "the archive position is stored",
        () -> !lab.controlDatabase.queryTexts("select node from archive_position").isEmpty());
  }

  private static LabNode failOver(FaultLab lab) {
    awaitStoredPosition(lab);
    lab.awaitWrite();
    LabNode formerPrimary = lab.primary();
    formerPrimary.server().killHost();
    return lab.awaitFailoverFrom(formerPrimary);
  }

  private static void awaitGapClosed(FaultLab lab) {
    lab.await(
        "the gap is closed",
        () ->
            !lab.emittedEvents("cluster.archive_gap_closed").isEmpty()
                && finding(lab, "archive-gap").isEmpty());
  }

  private static Finding awaitFinding(FaultLab lab, String checkName) {
    lab.await("the finding " + checkName, () -> finding(lab, checkName).isPresent());
    return finding(lab, checkName).orElseThrow();
  }

  private static Optional<Finding> finding(FaultLab lab, String checkName) {
    InProcessInstance leader = lab.leader();
    try {
      return leader.instance().readinessService().now(leader.view().id()).stream()
          .flatMap(readiness -> readiness.findings().stream())
          .filter(finding -> finding.check().equals(checkName))
          .findFirst();
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(interrupted);
    }
  }
}
