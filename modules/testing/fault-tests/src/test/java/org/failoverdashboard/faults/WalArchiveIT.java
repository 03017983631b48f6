package org.failoverdashboard.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.failoverdashboard.common.time.SystemTime;
import org.failoverdashboard.core.api.Finding;
import org.failoverdashboard.embedded.EmbeddedServerException;
import org.failoverdashboard.embedded.PortAllocator;
import org.failoverdashboard.embedded.PostgresServer;
import org.failoverdashboard.embedded.PostgresSettings;
import org.failoverdashboard.embedded.ProcessUser;
import org.failoverdashboard.failover.api.Operation;
import org.failoverdashboard.fixtures.Eventually;
import org.failoverdashboard.lab.LabNode;
import org.failoverdashboard.lab.SqlClient;
import org.failoverdashboard.lab.network.LinkFault;
import org.failoverdashboard.regions.api.policy.Policy;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Promotions while WAL waits for the archiver, with the privileges of roles.sql. */
@Timeout(240)
@Tag("rejoin")
@Tag("fault")
class WalArchiveIT {
  private static final String ARCHIVER_IDLE_SQL =
      "select count(*) = 0 from pg_ls_archive_statusdir() where name like '%.ready'";

  private static final String CLEAR_QUEUE_SQL =
      "copy (select where false) to program 'rm -f pg_wal/archive_status/*.ready'";

  private static final Policy SYNCHRONOUS_POLICY =
      Policies.withShortDelays("synchronous_goal", "node", "on_no_standby", "block");

  @TempDir private Path directory;

  private enum Setup {
    COPY_COMMAND,
    COPY_COMMAND_AS_SUPERUSER,
    PGBACKREST
  }

  /** Neither former primary can reach the archive, and the backlog exceeds the WAL retention. */
  @ParameterizedTest
  @EnumSource
  void backupRestoresEveryAcknowledgedRowAfterTwoFailovers(Setup setup) throws Exception {
    PgBackRest repository = new PgBackRest(archiveDirectory());
    FaultLab.Plan plan =
        FaultLab.plan()
            .postgresHome(PgBackRest.POSTGRES_HOME)
            .asynchronous()
            .nodes("eu", "us", "ap", "sa")
            .policy(SYNCHRONOUS_POLICY);
    try (FaultLab lab = start(plan, "0")) {
      LabNode first = lab.primary();
      if (setup == Setup.COPY_COMMAND_AS_SUPERUSER) {
        dropFunctions(lab);
        lab.cluster.grantSuperuser();
      }
      String command = setup == Setup.PGBACKREST ? repository.archiveCommand() : copyCommand();
      if (setup == Setup.PGBACKREST) {
        repository.createStanza(first);
        setArchiveCommand(first, command);
        repository.backUp(first);
      } else {
        setArchiveCommand(first, command);
        backUp(lab);
      }
      lab.await("the archiver is idle", () -> SqlClient.on(first).holds(ARCHIVER_IDLE_SQL));
      lab.cluster.nodes().forEach(node -> setArchiveCommand(node, "false"));
      String duplicate = writeSegment(first);
      if (setup != Setup.PGBACKREST) {
        copyToArchive(first, duplicate);
        for (LabNode standby : lab.standbys()) {
          lab.execute(standby, "alter system set restore_command = '" + restoreCommand() + "'");
        }
      }
      for (int i = 0; i < 5; i++) {
        writeSegment(first);
      }
      awaitStoredPosition(lab);
      retainTwoSegmentsAndCheckpoint(lab);

      PastForkIT.awaitProtectionWithout(lab, first);
      LabNode second = failOver(lab);
      writeSegment(second);
      writeSegment(second);
      lab.runningStandbys().forEach(node -> setArchiveCommand(node, command));
      PastForkIT.awaitProtectionWithout(lab, first);
      LabNode third = failOver(lab);
      lab.await(
          "the gaps of both timelines are closed",
          () -> lab.emittedEvents("cluster.archive_gap_closed").size() == 2);

      lab.awaitWrite();
      lab.writer.close();
      lab.execute(third, "select pg_create_restore_point('target')");
      writeSegment(third);
      lab.await("the new timeline is archived", () -> SqlClient.on(third).holds(ARCHIVER_IDLE_SQL));
      try (PostgresServer restored =
          setup == Setup.PGBACKREST
              ? repository.restore(third, "restored", "target")
              : restoreBackup(third)) {
        restored.start();
        assertThat(lab.writer.lostRows(new LabNode("restored", "eu", restored, null, null)))
            .isEmpty();
        assertThat(SqlClient.on(restored, "postgres").number("select count(*) from archived"))
            .isGreaterThanOrEqualTo(8);
      }
    }
  }

  @Test
  void restoreFollowsNewPrimaryAlthoughFormerOneArchivesAbandonedWal() throws Exception {
    try (FaultLab lab = start(FaultLab.plan().postgresHome(PgBackRest.POSTGRES_HOME))) {
      for (LabNode node : lab.cluster.nodes()) {
        setArchiveCommand(node, copyCommand());
      }
      LabNode formerPrimary = lab.primary();
      backUp(lab);
      LabNode promoted = failOver(lab);
      lab.await(
          "the first segment of the new timeline is archived",
          () ->
              SqlClient.on(promoted)
                  .holds(
                      "select last_archived_wal ~ '^00000002[0-9A-F]{16}$' from pg_stat_archiver"));

      formerPrimary.clientProxy().fault(LinkFault.CUT);
      lab.setInstanceLinkFault(formerPrimary, LinkFault.CUT);
      formerPrimary.server().start("-c", "synchronous_commit=local");
      String abandoned = writeSegment(formerPrimary);
      Path archived = archiveDirectory().resolve(abandoned);
      lab.await("the abandoned segment is archived", () -> Files.exists(archived));
      try (PostgresServer restored = restoreBackup(promoted)) {
        restored.start();
        SqlClient sql = SqlClient.on(restored, "postgres");
        assertThat(sql.number("select count(*) from archived")).isZero();
      }
    }
  }

  @Test
  void functionsArchiveOnlyEarlierTimelinesAndTestTheFreeSpace() throws Exception {
    try (FaultLab lab = start(FaultLab.plan())) {
      LabNode primary = lab.primary();
      setArchiveCommand(primary, copyCommand());
      String current = FaultLab.queryText(primary, "select pg_walfile_name(pg_current_wal_lsn())");
      lab.execute(
          primary,
          "set role failover_act",
          "select failover_act.archive_wal('{%s, ../PG_VERSION}', false)".formatted(current),
          "select failover_act.require_wal_space(1)");
      assertThat(archiveDirectory().resolve(current)).doesNotExist();
      assertThatThrownBy(
              () -> lab.execute(primary, "select failover_act.require_wal_space(1e15::bigint)"))
          .hasStackTraceContaining("df -Pk");
      assertThatThrownBy(() ->
              lab.execute(
                  primary,
                  "set role failover_watch",
                  "select failover_act.archive_wal('{}', false)"))
          .hasStackTraceContaining("permission denied");
    }
  }

  @Test
  void withoutTheFunctionsRecoveryPastFailoverNeedsTheFindingsSql() throws Exception {
    PgBackRest repository = new PgBackRest(archiveDirectory());
    try (FaultLab lab = start(FaultLab.plan().postgresHome(PgBackRest.POSTGRES_HOME))) {
      dropFunctions(lab);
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
        assertThat(restored.settings().log()).content().contains("recovery ended before");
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
      copyToArchive(formerPrimary, duplicateSegment);
      awaitFinding(lab, "archiving-fails");
      LabNode promoted = failOver(lab);
      awaitFinding(lab, "archive-gap");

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
      assertThat(archiveDirectory().resolve(missingSegment))
          .hasSameBinaryContentAs(
              formerPrimary.server().dataDirectory().resolve("pg_wal/" + missingSegment));
      lab.await("the archiver is idle", () -> SqlClient.on(promoted).holds(ARCHIVER_IDLE_SQL));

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
                .policy(Policies.withShortDelays("automatic_failover", false)))) {
      LabNode formerPrimary = lab.primary();
      dropFunctions(lab);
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
      lab.firstInstance().submit(Operation.Kind.SWITCHOVER, target);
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

  private String restoreCommand() throws IOException {
    return "cp " + archiveDirectory() + "/%f %p";
  }

  private void copyToArchive(LabNode node, String segment) throws IOException {
    Path copy = archiveDirectory().resolve(segment);
    Files.copy(node.server().dataDirectory().resolve("pg_wal/" + segment), copy);
    ProcessUser.detect().chown(copy);
  }

  private void backUp(FaultLab lab) throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(ProcessUser.detect().prefix());
    command.addAll(
        List.of(
            PgBackRest.POSTGRES_HOME.resolve("bin/pg_basebackup").toString(),
            "--checkpoint=fast",
            "--wal-method=none",
            "--no-sync",
            "--pgdata=" + archiveDirectory().resolve("backup"),
            "--dbname=host=127.0.0.1 port=%d user=failover password=%s"
                .formatted(lab.primary().server().port(), lab.cluster.dashboardRole().password())));
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(process.waitFor()).as(output).isZero();
  }

  /** Returns a stopped server that will recover to the end of the archive, and then be promoted. */
  private PostgresServer restoreBackup(LabNode source) throws IOException {
    Path data = archiveDirectory().resolve("backup");
    ProcessUser.detect().chown(Files.createFile(data.resolve("recovery.signal")));
    PostgresSettings settings = source.server().settings();
    return new PostgresServer(
        PostgresSettings.of("restored", data, PortAllocator.shared().next(), settings.password())
            .installedIn(PgBackRest.POSTGRES_HOME)
            .with(settings.parameters())
            .with(
                Map.of(
                    "hot_standby",
                    "off",
                    "archive_mode",
                    "off",
                    "restore_command",
                    restoreCommand())),
        new SystemTime());
  }

  /** Leaves the roles as an earlier roles.sql created them. */
  private static void dropFunctions(FaultLab lab) {
    lab.execute(
        lab.primary(),
        "drop function failover_act.archive_wal, failover_act.require_wal_space",
        "revoke execute on function pg_switch_wal() from failover_act");
  }

  /** The restartpoints remove all WAL that the standbys do not retain. */
  private static void retainTwoSegmentsAndCheckpoint(FaultLab lab) {
    SqlClient primary = SqlClient.on(lab.primary());
    long segmentBytes = primary.number("select pg_size_bytes(current_setting('wal_segment_size'))");
    lab.policy(Policies.withFields(SYNCHRONOUS_POLICY, "wal_retention_bytes", 2 * segmentBytes));
    String raisedSql =
        "select pg_size_bytes(current_setting('wal_keep_size')) >= " + 12 * segmentBytes;
    lab.await(
        "the standbys retain the backlog",
        () -> lab.standbys().stream().allMatch(node -> SqlClient.on(node).holds(raisedSql)));
    primary.execute("checkpoint");
    String replayedSql =
        "select pg_last_wal_replay_lsn() >= '%s'"
            .formatted(primary.text("select pg_current_wal_flush_lsn()"));
    for (LabNode standby : lab.standbys()) {
      lab.await("the checkpoint is replayed", () -> SqlClient.on(standby).holds(replayedSql));
      lab.execute(standby, "checkpoint");
    }
  }

  private FaultLab start(FaultLab.Plan plan) throws IOException, SQLException {
    return start(plan, "1GB");
  }

  /** Starts servers whose archivers fail. */
  private FaultLab start(FaultLab.Plan plan, String walKeepSize) throws IOException, SQLException {
    ProcessUser.detect().chown(archiveDirectory());
    return plan.instances("one")
        .parameters(
            Map.of(
                "archive_mode",
                "on",
                "archive_command",
                "false",
                "wal_keep_size",
                walKeepSize,
                "unix_socket_directories",
                archiveDirectory().toString()))
        .setUp(cluster -> {
          SqlClient.on(cluster.primary().orElseThrow()).execute("create table archived (id int)");
          // Unlike a base backup, the lab's copy includes the primary's archive queue.
          cluster.nodes().stream()
              .filter(LabNode::isStandby)
              .forEach(standby -> SqlClient.on(standby).execute(CLEAR_QUEUE_SQL));
        })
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
    return lab.leader().instance().finding(checkName);
  }
}
