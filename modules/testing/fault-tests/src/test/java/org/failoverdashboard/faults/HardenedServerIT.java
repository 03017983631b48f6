package org.failoverdashboard.faults;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.failoverdashboard.core.api.Finding;
import org.failoverdashboard.core.api.Readiness;
import org.failoverdashboard.failover.internal.readiness.ReadinessMonitor;
import org.failoverdashboard.fixtures.Eventually;
import org.failoverdashboard.lab.LabNode;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs the readiness checks with the role of roles.sql on servers that deny it something. */
@Tag("monitoring")
@Tag("fault")
class HardenedServerIT extends DedicatedLab {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  @Override
  FaultLab.Plan plan() {
    return FaultLab.plan().instances("one");
  }

  @BeforeEach
  void awaitEveryServerCheck() {
    Eventually.holds(
        () -> "all checks run: " + readiness(),
        TIMEOUT,
        () -> unverified().isEmpty() && readiness().ready());
  }

  @Test
  void withoutSchemaPublicOnlyTheHostChecksAreUnverified() {
    execute(
        "revoke all on schema public from public",
        "revoke temporary on database postgres from public");

    assertThat(readiness().unverified())
        .singleElement()
        .satisfies(
            it -> assertThat(it.consequence()).contains(lab.primary().name(), "no host access"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          SELECT ON pg_stat_archiver                           | public         | archiving-fails    | true
          SELECT ON pg_extension                               | public         | pgpool             | true
          SELECT ON pg_stat_ssl                                | public         | clients-refused    | true
          SELECT ON pg_stat_gssapi                             | public         | clients-refused    | true
          EXECUTE ON FUNCTION pg_stat_get_archiver()           | public         | archiving-fails    | true
          EXECUTE ON FUNCTION pg_collation_actual_version(oid) | public         | other-locales      | true
          EXECUTE ON FUNCTION pg_ls_waldir()                   | pg_monitor     | wal-gone           | true
          EXECUTE ON FUNCTION pg_ls_archive_statusdir()        | pg_monitor     | archiving-stalled  | true
          SELECT ON pg_hba_file_rules                          | failover_watch | hba-invalid        | true
          EXECUTE ON FUNCTION pg_hba_file_rules()              | failover_watch | standby-refused    | true
          ALTER SYSTEM ON PARAMETER primary_slot_name          | failover_act   | alter-system-fails | true
          SELECT ON pg_file_settings                           | failover_watch | settings-differ    | false
          pg_read_all_stats                                    | pg_monitor     | clients-refused    | false
          pg_monitor                                           | failover_watch | wal-gone           | false
          SELECT ON pg_prepared_xacts                          | public         | all checks         | false
          SELECT ON pg_stat_activity                           | public         | all checks         | false
          SELECT ON pg_proc                                    | public         | all checks         | false
          SELECT (subdbid, subname, subenabled) ON pg_subscription | public     | all checks         | false
          """)
  void missingPrivilegeIsNamedAndItsGrantRestoresTheCheck(
      String privilege, String grantee, String check, boolean mustStayReady) {
    execute("revoke " + privilege + " from " + grantee);
    try {
      Finding finding = awaitUnverified(check);

      assertThat(finding.consequence()).contains(lab.primary().name());
      assertThat(finding.statement()).contains("GRANT " + privilege + " TO failover;");
      Readiness readiness = readiness();
      assertThat(readiness.findings())
          .noneMatch(it -> it.consequence().contains("is unavailable, so"))
          .noneMatch(it -> it.severity() == Finding.Severity.HOLDS_WRITES_UP);
      if (mustStayReady) {
        assertThat(readiness.blockers()).isEmpty();
      }
      grantAndRevoke(finding);
    } finally {
      execute("grant " + privilege + " to " + grantee);
    }
  }

  @Test
  void databaseThatPgHbaRejectsIsNamedOnlyWithoutTheScanFunction() throws IOException {
    String function = "execute on function failover_act.unlogged_databases()";
    Path file = lab.primary().server().dataDirectory().resolve("pg_hba.conf");
    String rules = Files.readString(file);
    Files.writeString(
        file,
        "host postgres failover 127.0.0.1/32 scram-sha-256\nhost all failover all reject\n"
            + rules);
    execute("select pg_reload_conf()");
    try {
      assertThat(unverified()).isEmpty();
      execute("revoke " + function + " from failover_act");
      assertThat(awaitUnverified("unlogged-tables").consequence())
          .contains(lab.primary().name(), "pg_hba.conf", "\"app\"");
    } finally {
      Files.writeString(file, rules);
      execute("select pg_reload_conf()", "grant " + function + " to failover_act");
    }
    awaitEveryServerCheck();
  }

  @Test
  void unreadablePgHbaIsReported() throws IOException {
    LabNode standby = lab.standbys().getFirst();
    Path file = standby.server().dataDirectory().resolve("pg_hba.conf");
    Path moved = Files.move(file, file.resolveSibling("moved"));
    try {
      assertThat(awaitUnverified("hba-invalid").consequence())
          .contains(standby.name(), "could not open");
    } finally {
      Files.move(moved, file);
    }
  }

  @Test
  void restoreProgramIsUnverifiedWithoutFileAccess() {
    LabNode standby = lab.standbys().getFirst();
    lab.execute(
        standby, "alter system set restore_command = '/bin/false'", "select pg_reload_conf()");
    try {
      grantAndRevoke(awaitUnverified("restore-command-missing on " + standby.name()));
    } finally {
      lab.execute(standby, "alter system reset restore_command", "select pg_reload_conf()");
    }
  }

  private void grantAndRevoke(Finding finding) {
    String grants = Objects.requireNonNull(finding.statement());
    execute(grants);
    awaitEveryServerCheck();
    execute(grants.replace("GRANT ", "REVOKE ").replace(" TO ", " FROM "));
  }

  private Finding awaitUnverified(String check) {
    return Eventually.value(
        check + " is not verified",
        TIMEOUT,
        () -> unverified().stream().filter(it -> it.consequence().contains(check)).findFirst());
  }

  /** The lab has no host access. */
  private List<Finding> unverified() {
    return readiness().unverified().stream()
        .filter(it -> !it.check().equals("host-checks"))
        .toList();
  }

  private Readiness readiness() {
    LabInstance instance = lab.firstInstance();
    ReadinessMonitor monitor = (ReadinessMonitor) instance.readinessService();
    ClusterId cluster = instance.cluster(FaultLab.CLUSTER).id();
    monitor.invalidate(cluster);
    try {
      return Eventually.value("a result", TIMEOUT, () -> monitor.now(cluster));
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new AssertionError(interrupted);
    }
  }

  private void execute(String... statements) {
    lab.execute(lab.primary(), statements);
    String replayed =
        "select pg_last_wal_replay_lsn() >= '%s'"
            .formatted(FaultLab.queryText(lab.primary(), "select pg_current_wal_flush_lsn()"));
    lab.await(
        "replay",
        () ->
            lab.standbys().stream()
                .allMatch(it -> FaultLab.queryText(it, replayed).startsWith("t")));
  }
}
