package org.failoverdashboard.web.system;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.failoverdashboard.web.system.DebianHosts.Said;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Rotates the passwords of a cluster's roles on real hosts. */
@Tag("routine")
@Tag("fault")
@Timeout(900)
final class NodePasswordRotationIT {
  private static final String ROTATE = "setup 10.77.0.1 --rotate-passwords --yes";
  private static final String HASHES_SQL =
      "SELECT rolpassword FROM pg_authid WHERE rolname IN ('failover', 'failover_rewind', 'copier');";

  @RegisterExtension private final RoutineCluster cluster = new RoutineCluster();
  @TempDir private Path directory;

  @Test
  void changesEveryPasswordWithoutInterruptingClientsOrReplication() throws IOException {
    String sendersSql = "SELECT pid FROM pg_stat_replication WHERE usename = 'copier' ORDER BY 1;";
    List<String> senders = cluster.queryAll(sendersSql);
    List<String> hashes = hashes();
    cluster.startWriter();

    assertThat(cluster.run(0, ROTATE + " --dry-run")).contains("copier is your own role");
    assertThat(hashes()).isEqualTo(hashes);
    cluster.run(0, rotateAll("new: p\\äss'word"));

    assertThat(hashes()).hasSize(3).doesNotContainAnyElementsOf(hashes);
    assertThat(cluster.queryAll(sendersSql)).isEqualTo(senders);
    assertThat(cluster.stopWriter().errors()).isZero();
    assertThat(cluster.run(0, "setup 10.77.0.1 --check")).contains("Nothing to change.");
    assertThat(cluster.run(0, "events billing --type cluster.job"))
        .contains("Change the passwords of copier, failover, failover_rewind");
  }

  @Test
  void finishesAfterAKillAtEachStep() throws IOException {
    String rotate = rotateAll("after-kills");
    List<String> hashes = hashes();
    cluster.startWriter();

    cluster.killAt(rotate, "==> Save the new passwords");
    cluster.killAt(rotate, "==> Change the roles");
    cluster.killAt(rotate, "==> Update the inventory");
    assertThat(cluster.run(0, rotate)).contains("has changed the roles");

    assertThat(hashes()).doesNotContainAnyElementsOf(hashes);
    assertThat(cluster.stopWriter().errors()).isZero();
    cluster.awaitReady();
  }

  @Test
  void finishesByItselfAfterASignal() throws IOException {
    List<String> hashes = hashes();

    String output = cluster.signalAt(rotateAll("after-signal"), "==> Update the inventory");

    assertThat(output).contains("Every node has the change");
    assertThat(hashes()).doesNotContainAnyElementsOf(hashes);
    cluster.awaitReady();
    assertThat(cluster.run(0, "setup 10.77.0.1 --check")).contains("Nothing to change.");
  }

  @Test
  void primaryThatCrashesAfterTheChangeIsReplaced() throws IOException {
    String rotate = rotateAll("after-crash");
    int primary = cluster.primary();
    List<Integer> standbys = cluster.standbys();
    cluster.startWriter();

    Said result = cluster.run(rotate, "==> Update the inventory", _ -> cluster.crash(primary));
    int successor = cluster.hosts().awaitPrimary(standbys.getFirst(), standbys.getLast());
    cluster
        .hosts()
        .awaitRow(
            successor,
            "SELECT count(*) FROM pg_stat_replication WHERE usename = 'copier' AND state = 'streaming'",
            "2");
    if (result.status() != 0) {
      cluster.run(0, rotate);
    }

    cluster.awaitReady();
    assertThat(cluster.stopWriter().lost()).isZero();
  }

  @Test
  void refusesWhileAStandbyDoesNotReplay() throws IOException {
    int standby = cluster.standbys().getFirst();
    cluster.hosts().psql(standby, "SELECT pg_wal_replay_pause();");
    try {
      assertThat(cluster.run(3, ROTATE)).contains("its replay is paused", "Nothing was changed.");
    } finally {
      cluster.hosts().psql(standby, "SELECT pg_wal_replay_resume();");
    }
  }

  private String rotateAll(String replicationPassword) throws IOException {
    return ROTATE
        + " --password-file "
        + Files.writeString(
            directory.resolve("passwords"), "copier:" + replicationPassword + "\r\n");
  }

  private List<String> hashes() throws IOException {
    return cluster.hosts().psql(cluster.primary(), HASHES_SQL).lines().toList();
  }
}
