package org.failoverdashboard.failover.internal.servers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.failoverdashboard.failover.internal.servers.Scripts.freePort;
import static org.failoverdashboard.failover.internal.servers.Scripts.run;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import org.failoverdashboard.failover.api.LostRowsSql;
import org.failoverdashboard.failover.api.LostTransactionReport;
import org.failoverdashboard.failover.api.LostTransactionReport.LostChange;
import org.failoverdashboard.failover.internal.losttransactions.ScriptReport;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The script of docs/operations/rejoin.md on Debian's servers; rejoin-trial.sh says what happens to
 * them.
 */
@Timeout(180)
@Tag("rejoin")
class RejoinScriptIT {
  @TempDir private Path directory;

  @ParameterizedTest
  @CsvSource({"debian, copy", "plain, rewind", "plain, namesake", "plain, removed"})
  void formerPrimaryRejoinsWithAlternativeDirectoryLayouts(String layout, String method)
      throws Exception {
    formerPrimaryRejoinsWithItsOwnSettings(layout, method);
  }

  @ParameterizedTest
  @CsvSource({"debian, rewind", "plain, copy"})
  void formerPrimaryRejoinsWithItsOwnSettings(String layout, String method) throws Exception {
    run(asPostgres("bash", directory + "/trial.sh", layout, method, freePort(), freePort()));
  }

  @Test
  void baseBackupReusesOriginalVolumes() throws Exception {
    run(asPostgres("bash", directory + "/trial.sh", "disks", "copy", freePort(), freePort()));
  }

  @Test
  @Tag("smoke")
  void killedRewindIsRepeatedAndReportsLoss() throws Exception {
    ScriptReport.Parts parts = runDivergenceScenario("interrupted");

    ScriptReport script = new ScriptReport("a", parts.summary(), false);
    LostTransactionReport report = script.report(true);
    assertThat(report.transactionCount()).isEqualTo(5);
    assertThat(
            report.transactions().stream().flatMap(transaction -> transaction.changes().stream()))
        .filteredOn(change -> !change.table().contains("pg_catalog."))
        .containsExactly(
            new LostChange("postgres.public.orders", 1, 0, 0),
            new LostChange("postgres.public.orders", 1, 1, 1),
            new LostChange("postgres.public.other", 3, 0, 0),
            new LostChange("-a b.public.T x", 1, 0, 0));
    assertThat(report.tables().stream().mapToLong(table -> table.rows()).sum()).isEqualTo(7);
    assertThat(script.rows(report.tables().getFirst().id(), parts.rows()).orElseThrow().rows())
        .map(row -> row.origin() + " " + row.values())
        .containsExactlyInAnyOrder(
            "INSERTED [10, begun before the fork]",
            "UPDATED [1, null]",
            "REINSERTED [13, it's \"é\"\n\\]");
    assertThat(parts.summary()).doesNotContain("\"gap\"", "begun before", "kept_running");
  }

  @Test
  void commitsAfterARestartCountAsLostAndUniqueDataNeverExpires() throws Exception {
    ScriptReport.Parts parts = runDivergenceScenario("restarted");

    assertThat(new ScriptReport("a", parts.summary(), true).report(true).summary())
        .isEqualTo("1 lost transaction");
  }

  @Test
  void downloadedSqlFilesRestoreEachLostRowOnce() throws Exception {
    ScriptReport.Parts parts = runDivergenceScenario("rows");
    ScriptReport script = new ScriptReport("a", parts.summary(), false);
    assertThat(script.report(true).rowsComplete()).isTrue();
    Files.write(
        directory.resolve("restore.sql"),
        script.report(true).tables().stream()
            .flatMap(table -> script.rows(table.id(), parts.rows()).stream())
            .map(LostRowsSql::script)
            .toList());

    run(asPostgres("bash", directory + "/diverged.sh", "restore", freePort(), freePort()));

    assertThat(directory.resolve("restored"))
        .hasSameTextualContentAs(directory.resolve("expected"));
    assertThat(directory.resolve("output"))
        .content()
        .containsPattern("Updated rows .*: 1\\b")
        .containsPattern("moved between partitions .*: 1\\b")
        .contains("Rows were set aside", "1|replacement", "1|REPLICATED");
  }

  @Test
  void primaryThatWasStoppedDuringCrashRecoveryIsRewound() throws Exception {
    runDivergenceScenario("recovering");

    assertThat(directory.resolve("output")).content().contains("rewinding", "\"lost\"");
  }

  @Test
  void crashDuringTheFirstStartAfterARewindNeedsNoCopy() throws Exception {
    run(asPostgres("bash", directory + "/diverged.sh", "unfinished", freePort(), freePort()));

    assertThat(directory.resolve("output"))
        .content()
        .contains("needs no rewind")
        .doesNotContain("copying");
  }

  @Test
  void primaryThatDivergedBeforeTimelineSwitchRejoinsByBaseBackup() throws Exception {
    ScriptReport.Parts parts = runDivergenceScenario("snapshot");

    assertThat(directory.resolve("output")).content().contains("pg_rewind cannot detect");
    assertThat(new ScriptReport("a", parts.summary(), false).report(true).transactions())
        .hasSize(2);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "clean_stop",
        "abandoned_stop",
        "prepared_stop",
        "default_retention",
        "stop_first",
        "rebuilds"
      })
  void rejoinScriptRecoversServerWithDefaultSettings(String scenario) throws Exception {
    run(asPostgres("bash", directory + "/recovery.sh", scenario, freePort(), freePort()));
  }

  @Test
  void rebuildRestoresWithPgBackRestAndFallsBackAtAnArchiveGap() throws Exception {
    restoresFromBackupOrFallsBackToBaseBackup("restore_and_gap");
  }

  @ParameterizedTest
  @ValueSource(strings = {"bad_commands", "interrupted", "new_host", "tablespace"})
  void restoresFromBackupOrFallsBackToBaseBackup(String scenario) throws Exception {
    run(asPostgres("bash", directory + "/backup.sh", scenario, freePort(), freePort()));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "shutdown_with_backlog",
        "unfenced_shutdown",
        "archive_mode_always",
        "complete_switchover",
        "switchover_with_broken_stream",
        "killed_during_shutdown",
        "archived_by_successor",
        "queued_by_successor"
      })
  void formerPrimaryArchivesOnlyWalBeforeTheFork(String scenario) throws Exception {
    runRewindScenario(scenario);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "standby_before_fork",
        "standby_past_fork",
        "crashed_standby_past_fork",
        "standby_with_wal_past_fork"
      })
  void standbyFollowsNewTimelineDespiteAbandonedWalInArchive(String scenario) throws Exception {
    runRewindScenario(scenario);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "refused_logins",
        "full_disk",
        "cut_connections",
        "failing_restore_command",
        "lost_segment"
      })
  void failedRewindLeadsToCopyOnlyIfProvedImpossible(String scenario) throws Exception {
    runRewindScenario(scenario);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "empty_lock_files",
        "reused_pid",
        "session_ignores_shutdown",
        "cron_job_on_fenced_primary"
      })
  void staleLockFilesAndStuckProcessesDoNotDelayRejoin(String scenario) throws Exception {
    runRewindScenario(scenario);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "standby_returns_alone",
        "standby_streams_from_fenced_primary",
        "standby_cannot_start",
        "standby_has_not_replayed",
        "unreplayed_rows_are_read",
        "killed_while_reading_standby",
        "source_retains_wal_from_fork"
      })
  void lostSiteReturnsWithoutACopyAndReportsItsLoss(String scenario) throws Exception {
    runRewindScenario(scenario);
  }

  @ParameterizedTest
  @ValueSource(strings = {"outage_outlasts_retention", "standby_without_hint_logging"})
  void standbyThatCannotBeRewoundIsCopiedWithTheReason(String scenario) throws Exception {
    runRewindScenario(scenario);
  }

  @Test
  void commandWaitsForTheEndOfThePreviousRejoin() throws Exception {
    runRewindScenario("command_follows_rejoin");
  }

  private void runRewindScenario(String scenario) throws Exception {
    run(asPostgres("bash", directory + "/rewind.sh", scenario, freePort(), freePort(), freePort()));
  }

  private ScriptReport.Parts runDivergenceScenario(String scenario) throws Exception {
    run(asPostgres("bash", directory + "/diverged.sh", scenario, freePort(), freePort()));
    List<String> reports = new ArrayList<>();
    new RejoinOutput(reports::add).append(Files.readAllBytes(directory.resolve("output")));
    assertThat(reports).hasSize(1);
    return ScriptReport.split(reports.getFirst());
  }

  @BeforeEach
  void copyScripts() throws Exception {
    Files.copy(Path.of(Scripts.REJOIN), directory.resolve("rejoin.sh"));
    Files.copy(Path.of("src/test/resources/rejoin-trial.sh"), directory.resolve("trial.sh"));
    Files.copy(Path.of("src/test/resources/diverged-trial.sh"), directory.resolve("diverged.sh"));
    Files.copy(Path.of("src/test/resources/recovery-trial.sh"), directory.resolve("recovery.sh"));
    Files.copy(Path.of("src/test/resources/rewind-trial.sh"), directory.resolve("rewind.sh"));
    Files.copy(Path.of("src/test/resources/backup-trial.sh"), directory.resolve("backup.sh"));
    Files.copy(Path.of("src/test/resources/lost-rows.sql"), directory.resolve("lost-rows.sql"));
    if (isRoot()) {
      run(List.of("chown", "-R", "postgres", directory.toString()));
    }
    Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
  }

  private static List<String> asPostgres(String... command) {
    List<String> commandLine = new ArrayList<>();
    if (isRoot()) {
      commandLine.addAll(List.of("runuser", "-u", "postgres", "--"));
    }
    commandLine.addAll(List.of(command));
    return commandLine;
  }

  private static boolean isRoot() {
    return System.getProperty("user.name").equals("root");
  }
}
