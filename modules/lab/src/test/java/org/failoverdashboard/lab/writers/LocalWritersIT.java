package org.failoverdashboard.lab.writers;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import org.failoverdashboard.common.time.SystemTime;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.lab.LabCluster;
import org.failoverdashboard.lab.LabNode;
import org.failoverdashboard.lab.LabSpec;
import org.failoverdashboard.lab.SqlClient;
import org.failoverdashboard.lab.network.LinkFault;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
@Tag("storage")
class LocalWritersIT {
  private static final Duration WRITE_INTERVAL = Duration.ofMillis(10);
  private static final Duration TIMEOUT = Duration.ofMillis(300);

  private final Time time = new SystemTime();

  @TempDir private Path directory;

  @Test
  void detectsTwoNodesAcceptingWrites() throws SQLException {
    LabSpec spec = LabSpec.asynchronous("catalog", directory, "eu-west-1", "us-east-1");
    try (LabCluster cluster = LabCluster.start(spec, time);
        LocalWriters writers = LocalWriters.start(cluster, WRITE_INTERVAL, TIMEOUT, time)) {
      LabNode oldPrimary = cluster.nodes().getFirst();
      LabNode other = cluster.nodes().getLast();
      assertThat(cluster.await(() -> !commitsOn(writers, oldPrimary).isEmpty())).isTrue();
      assertThat(commitsOn(writers, other)).isEmpty();

      SqlClient.on(other).execute("SELECT pg_promote()");
      assertThat(cluster.await(() -> !commitsOn(writers, other).isEmpty())).isTrue();
      int before = commitsOn(writers, oldPrimary).size();
      assertThat(cluster.await(() -> commitsOn(writers, oldPrimary).size() > before)).isTrue();

      assertThat(writers.lostRows(other))
          .isNotEmpty()
          .allSatisfy(row -> assertThat(row.node()).isEqualTo(oldPrimary.name()));
    }
  }

  @Test
  void isolatedSynchronousPrimaryAcknowledgesNoCommits() {
    LabSpec spec = LabSpec.synchronous("orders", directory, "eu-west-1", "us-east-1");
    try (LabCluster cluster = LabCluster.start(spec, time);
        LocalWriters writers = LocalWriters.start(cluster, WRITE_INTERVAL, TIMEOUT, time)) {
      LabNode primary = cluster.nodes().getFirst();
      assertThat(cluster.await(() -> !commitsOn(writers, primary).isEmpty())).isTrue();

      primary.replicationProxy().fault(LinkFault.SILENT);
      assertThat(cluster.await(() -> hasWaitingCommits(primary))).isTrue();
      int before = commitsOn(writers, primary).size();
      // A second one waits: the first was given up without an answer.
      assertThat(cluster.await(() -> countWaitingCommits(primary) > 1)).isTrue();
      assertThat(commitsOn(writers, primary)).hasSize(before);

      primary.replicationProxy().heal();
      assertThat(cluster.await(() -> commitsOn(writers, primary).size() > before)).isTrue();
    }
  }

  private static List<AcknowledgedCommit> commitsOn(LocalWriters writers, LabNode node) {
    return writers.acknowledged().stream().filter(row -> row.node().equals(node.name())).toList();
  }

  private static boolean hasWaitingCommits(LabNode node) {
    return countWaitingCommits(node) > 0;
  }

  private static long countWaitingCommits(LabNode node) {
    return SqlClient.on(node)
        .number("SELECT count(*) FROM pg_stat_activity WHERE wait_event = 'SyncRep'");
  }
}
