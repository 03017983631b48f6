package org.failoverdashboard.web.system;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import org.failoverdashboard.web.Programs;
import org.failoverdashboard.web.system.DebianHosts.Said;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Restores a cluster to a point in time with pgBackRest, and checks the age of its backups. */
@Tag("routine")
@Tag("fault")
@Timeout(900)
final class RestoreClusterIT {
  private static final String RESTORE = "restore-cluster billing --reason test --yes ";
  private static final String ROWS_SQL = "SELECT count(*), max(id) FROM invoice;";

  @RegisterExtension private final RoutineCluster cluster = new RoutineCluster();

  @Test
  void acceptedRestoreHasExactlyTheEarlierRowsAndCanFailOver() throws IOException {
    int primary = cluster.primary();
    int standby = cluster.standbys().getFirst();
    String target = dropInvoicesAfterABackup();
    cluster.run(0, "setup 10.77.0.1 --rotate-passwords --yes");
    cluster.startWriter();

    cluster.run(0, restore(standby, target) + " --dry-run");
    assertThat(cluster.run(0, restore(standby, target)))
        .contains("its last commit is from", "--accept");
    assertThat(cluster.hosts().psql(standby, ROWS_SQL)).isEqualTo("200|200\n");
    assertThat(cluster.stopWriter().errors()).isZero();
    assertThat(cluster.hosts().runCli("./failover readiness billing", "").text())
        .doesNotContain(" on " + RoutineCluster.name(standby) + " (blocks", "login-untested");
    assertThat(cluster.run(0, RESTORE + "--accept")).contains("the previous data is in");

    cluster.awaitReady();
    assertThat(cluster.primary()).isEqualTo(standby);
    assertThat(cluster.queryAll(ROWS_SQL)).containsOnly("200|200");
    assertThat(
            cluster
                .hosts()
                .asRoot(primary, "cat /var/lib/postgresql/*/main.old*/.replaced-by-rejoin"))
        .contains("unique");
    assertThat(cluster.run(0, "show billing")).doesNotContain("recovery_target");
    assertThat(cluster.run(3, RESTORE + "--cancel")).contains("has been accepted");
    cluster.hosts().shell(standby, "pgbackrest --stanza=main check");
    cluster.crash(standby);
    cluster
        .hosts()
        .awaitPrimary(
            RoutineCluster.HOSTS.stream().mapToInt(it -> it).filter(it -> it != standby).toArray());
  }

  @Test
  void failedRestoreLeavesTheStandbyAsItWas() throws IOException {
    int standby = cluster.standbys().getFirst();
    dropInvoicesAfterABackup();

    assertThat(cluster.run(2, restore(standby, "2027-01-04 09:30"))).contains("with an offset");
    assertThat(cluster.run(3, restore(standby, "2999-01-01 00:00+00"))).contains("in the future");
    assertThat(cluster.run(3, restore(cluster.primary(), "2020-01-01 00:00+00")))
        .contains("Choose a standby");
    assertThat(cluster.run(3, RESTORE + "--accept")).contains("No node holds a restore");
    assertThat(cluster.run(1, restore(standby, "2020-01-01 00:00+00")))
        .contains("no backup was restored")
        .doesNotContain("pg_basebackup");

    cluster.awaitReady();
    assertThat(cluster.run(0, RESTORE + "--cancel")).contains("Nothing was rebuilt.");
  }

  @Test
  void crashesOfThePrimaryNeverPromoteTheRestoredNode() throws IOException {
    int primary = cluster.primary();
    List<Integer> standbys = cluster.standbys();
    int restored = standbys.getFirst();
    String target = dropInvoicesAfterABackup();
    cluster.startWriter();

    Said result =
        cluster.run(
            restore(restored, target),
            "Accepted",
            _ -> {
              cluster.hosts().awaitOutput("./failover show billing", "", "restoring a backup");
              cluster.crash(primary);
            });
    cluster
        .hosts()
        .awaitRow(
            standbys.getLast(),
            "SELECT count(*) FROM pg_stat_replication WHERE usename = 'copier'",
            "1");
    if (result.status() != 0) {
      cluster
          .hosts()
          .awaitOutput("./failover " + RESTORE + "--resume", "", "its last commit is from");
    }
    assertThat(cluster.hosts().psql(restored, ROWS_SQL)).isEqualTo("200|200\n");

    result =
        cluster.run(
            RESTORE + "--accept",
            "Accepted",
            _ -> {
              awaitPromotion(restored);
              cluster.crash(standbys.getLast());
            });
    assertThat(result.text()).contains("The restore was not accepted");
    cluster.hosts().awaitPrimary(primary);
    cluster
        .hosts()
        .awaitRow(
            primary, "SELECT count(*) FROM pg_stat_replication WHERE usename = 'copier'", "1");
    cluster.run(0, RESTORE + "--cancel");

    cluster.awaitReady();
    assertThat(cluster.queryAll("SELECT to_regclass('invoice') IS NULL;")).containsOnly("t");
    assertThat(cluster.stopWriter().lost()).isZero();
  }

  @Test
  void continuesAfterTheInstanceIsKilledAtEachStep() throws IOException {
    int standby = cluster.standbys().getFirst();
    String target = dropInvoicesAfterABackup();

    cluster.run(0, restore(standby, target) + " --no-wait");
    cluster.hosts().awaitOutput("./failover show billing", "", "restoring a backup");
    cluster.restartInstance();
    cluster
        .hosts()
        .awaitOutput("./failover " + RESTORE + "--resume", "", "its last commit is from");
    cluster.run(0, RESTORE + "--accept --no-wait");
    awaitPromotion(standby);
    cluster.restartInstance();
    cluster
        .hosts()
        .awaitRow(
            standby, "SELECT count(*) > 0 FROM pg_stat_replication WHERE usename = 'copier'", "t");
    cluster.restartInstance();

    cluster.awaitReady();
    assertThat(cluster.queryAll(ROWS_SQL)).containsOnly("200|200");
  }

  @Test
  void readinessReportsAnOldOrUnknownBackup() throws IOException {
    String readiness = "./failover readiness billing";
    cluster.run(0, "policy set billing max_backup_age=1s --yes");
    cluster.hosts().awaitOutput(readiness, "", "BACKUP_TIME is not set");

    cluster.hosts().shell(cluster.primary(), "pgbackrest --stanza=main --type=full backup");
    addHostSetting(2, manualLine("wal-archive.md", "BACKUP_TIME='pgbackrest"));
    cluster.hosts().awaitOutput(readiness, "", "no recent backup: the last one ended at");

    cluster.run(0, "policy set billing max_backup_age=26h --yes");
    assertThat(cluster.run(0, "readiness billing")).doesNotContain("backup-");
    cluster.run(0, "policy set billing max_backup_age_ms=0 --yes");
  }

  /** Returns a time at which the table had 200 rows, half of them from after the backup. */
  private String dropInvoicesAfterABackup() throws IOException {
    for (int host : RoutineCluster.HOSTS) {
      addHostSetting(host, manualLine("restore.md", "RESTORE_TO='pgbackrest"));
      // A real backup takes long enough to be interrupted.
      addHostSetting(host, "RESTORE_TO=\"sleep 8; $RESTORE_TO\"");
    }
    DebianHosts hosts = cluster.hosts();
    int primary = cluster.primary();
    hosts.psql(
        primary,
        "DROP TABLE IF EXISTS invoice; CREATE TABLE invoice AS SELECT generate_series(1, 100) AS id;");
    hosts.shell(primary, "pgbackrest --stanza=main --type=full backup");
    // pgBackRest compares whole seconds.
    hosts.psql(
        primary, "SELECT pg_sleep(1.1); INSERT INTO invoice SELECT generate_series(101, 200);");
    String target = hosts.psql(primary, "SELECT now();").strip();
    hosts.psql(primary, "INSERT INTO invoice VALUES (201); DROP TABLE invoice;");
    return target;
  }

  /** The server restarts right afterward, so a query could miss that moment. */
  private void awaitPromotion(int host) throws IOException {
    cluster
        .hosts()
        .asRoot(
            host,
            "timeout 120 bash -c 'while [ -e /var/lib/postgresql/*/main/standby.signal ]; do sleep 0.05; done'");
  }

  private static String restore(int host, String target) {
    return RESTORE + "--on " + RoutineCluster.name(host) + " --to '" + target + "'";
  }

  private void addHostSetting(int host, String line) throws IOException {
    cluster.hosts().asRoot(host, "cat >>/etc/failover-host/5432.conf <<'END'\n" + line + "\nEND");
  }

  private static String manualLine(String page, String prefix) throws IOException {
    return Files.readAllLines(Programs.REPOSITORY.resolve("docs/operations").resolve(page)).stream()
        .filter(it -> it.startsWith(prefix))
        .findFirst()
        .orElseThrow();
  }
}
