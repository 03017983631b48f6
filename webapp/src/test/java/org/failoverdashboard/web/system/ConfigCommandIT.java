package org.failoverdashboard.web.system;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import org.failoverdashboard.web.system.DebianHosts.Said;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Changes settings and pg_hba.conf on real hosts. */
@Tag("routine")
@Tag("fault")
@Timeout(900)
final class ConfigCommandIT {
  private static final String CONFIG = "config billing --reason test --yes ";
  private static final String REPORT_RULES_SQL =
      "SELECT count(*) FROM pg_hba_file_rules WHERE user_name = '{report}';";

  @RegisterExtension private final RoutineCluster cluster = new RoutineCluster();

  @Test
  void changesAllNodesWithoutAClientError() throws IOException {
    String entry = "'host postgres report 10.5.0.0/24 scram-sha-256'";
    String change =
        CONFIG
            + "--set work_mem=64MB --set search_path=public,Other --set my.token=secret --add-hba "
            + entry;
    cluster.startWriter();

    assertThat(cluster.run(0, change + " --dry-run"))
        .contains("- work_mem = 4MB", "+ work_mem = 64MB");
    assertThat(cluster.queryAll("SHOW work_mem;")).containsOnly("4MB");
    cluster.run(0, change);

    assertThat(
            cluster.queryAll("SHOW work_mem; SHOW search_path; SHOW my.token;" + REPORT_RULES_SQL))
        .containsOnly("64MB\npublic, \"Other\"\nsecret\n1");
    assertThat(cluster.run(0, change)).contains("Every node already has this configuration.");
    assertThat(cluster.run(0, "events billing --type cluster.job"))
        .contains("Set work_mem = 64MB")
        .doesNotContain("secret");
    cluster.run(
        0, CONFIG + "--reset work_mem --reset search_path --reset my.token --remove-hba " + entry);
    assertThat(cluster.queryAll("SHOW work_mem;" + REPORT_RULES_SQL)).containsOnly("4MB\n0");
    assertThat(cluster.stopWriter().errors()).isZero();
  }

  @Test
  void refusesHarmfulChangesBeforeAnyWrite() throws IOException {
    String files =
        "SELECT md5(pg_read_file('postgresql.auto.conf') || pg_read_file(current_setting('hba_file')));";
    List<String> before = cluster.queryAll(files);
    String session =
        "PGPASSWORD=app psql -h 10.77.0.%d -U app postgres -c 'SELECT pg_sleep(90)' &>/dev/null &";
    cluster.hosts().onApplicationHost(session.formatted(cluster.primary()));

    assertRefused(
        "--add-hba 'host all app 10.77.0.0/24 reject'",
        "would lock out user app on database postgres");
    assertRefused(
        "--add-hba 'host replication all all reject'", "would lock out replication as copier");
    assertRefused(
        "--remove-hba 'local all postgres peer' --remove-hba 'local all all peer'",
        "from a Unix socket");
    assertRefused("--add-hba 'host all all 10.5.0.0/99 md5'", "invalid CIDR mask");
    assertRefused("--set wrok_mem=1MB", "wrok_mem");
    assertRefused("--set work_mem=plenty", "invalid value");
    assertRefused("--set session_preload_libraries=absent", "lacks the library absent");
    assertRefused("--set superuser_reserved_connections=500", "must be less than");
    assertRefused(
        "--set shared_buffers=4TB --set ssl=off --set max_wal_senders=1",
        "host's memory",
        "use TLS",
        "too low");
    assertRefused("--set max_connections=50 --restart on", "--in-place");

    assertThat(cluster.queryAll(files)).isEqualTo(before);
  }

  private void assertRefused(String options, String... causes) throws IOException {
    assertThat(cluster.run(3, CONFIG + options)).contains(causes).contains("Nothing was changed.");
  }

  @Test
  void revertsAChangeThatRejectsNewSessions() throws IOException {
    cluster.startWriter();

    // The file exists, but is not a library.
    String output = cluster.run(1, CONFIG + "--set session_preload_libraries=/etc/hostname");

    assertThat(output)
        .contains("reverted on every node")
        .doesNotContain("Change " + RoutineCluster.name(cluster.primary()));
    assertThat(cluster.queryAll("SHOW session_preload_libraries;")).containsOnly("");
    assertThat(cluster.stopWriter().errors()).isZero();
  }

  @Test
  void restartsForAChangeAndRevertsOneThatKeepsAServerFromStarting() throws IOException {
    int primary = cluster.primary();
    cluster.run(0, CONFIG + "--set max_connections=120 --restart on --switch-back");
    assertThat(cluster.queryAll("SHOW max_connections;")).containsOnly("120");
    assertThat(cluster.primary()).isEqualTo(primary);

    // This host allows one System V segment, and only a real start requests a second.
    int standby = cluster.standbys().getFirst();
    cluster.hosts().asRoot(standby, "echo 1 >/proc/sys/kernel/shmmni");
    String output = cluster.run(1, CONFIG + "--set dynamic_shared_memory_type=sysv --restart on");
    cluster.hosts().asRoot(standby, "echo 4096 >/proc/sys/kernel/shmmni");

    assertThat(output)
        .contains("The change was reverted, and " + RoutineCluster.name(standby) + " runs again.");
    assertThat(cluster.queryAll("SHOW dynamic_shared_memory_type;")).containsOnly("posix");
  }

  @Test
  void continuesAfterAKillAtEachStep() throws IOException {
    String change = CONFIG + "--set temp_buffers=16MB";
    List<Integer> standbys = cluster.standbys();
    cluster.startWriter();

    cluster.killAt(change, "==> Change " + RoutineCluster.name(standbys.getLast()));
    cluster.killAt(change, "==> Test new logins");
    cluster.killAt(change, "==> Change " + RoutineCluster.name(cluster.primary()));
    cluster.run(0, change);

    assertThat(cluster.queryAll("SHOW temp_buffers;")).containsOnly("16MB");
    assertThat(cluster.stopWriter().errors()).isZero();
  }

  @Test
  void signalLeavesAllNodesEqualAndNamesTheResult() throws IOException {
    String output =
        cluster.signalAt(
            CONFIG + "--set random_page_cost=2",
            "==> Change " + RoutineCluster.name(cluster.standbys().getFirst()));

    boolean reverted = output.contains("reverted on every node");
    assertThat(output).contains(reverted ? "Revert the change" : "Every node has the change");
    assertThat(cluster.queryAll("SHOW random_page_cost;")).containsOnly(reverted ? "4" : "2");
  }

  @Test
  void failoverDuringAChangeLosesNoRow() throws IOException {
    String change = CONFIG + "--set maintenance_work_mem=80MB";
    int primary = cluster.primary();
    cluster.startWriter();

    Said result = cluster.run(change, "==> Test new logins", _ -> cluster.crash(primary));
    cluster.awaitReady();

    assertThat(cluster.primary()).isNotEqualTo(primary);
    assertThat(cluster.queryAll("SHOW maintenance_work_mem;"))
        .as(result.text())
        .containsOnly(result.status() == 0 ? "80MB" : "64MB");
    assertThat(cluster.stopWriter().lost()).isZero();
  }
}
