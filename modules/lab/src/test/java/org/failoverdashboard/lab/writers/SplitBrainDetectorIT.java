package org.failoverdashboard.lab.writers;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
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
class SplitBrainDetectorIT {
  private final Time time = new SystemTime();

  @TempDir private Path directory;

  @Test
  void detectsTwoNodesAcceptingWrites() {
    LabSpec spec = LabSpec.asynchronous("catalog", directory, "eu-west-1", "us-east-1");
    try (LabCluster cluster = LabCluster.start(spec, time);
        SplitBrainDetector writers = start(cluster)) {
      LabNode oldPrimary = cluster.nodes().getFirst();
      LabNode other = cluster.nodes().getLast();
      assertThat(cluster.await(() -> !commitsOn(writers, oldPrimary).isEmpty())).isTrue();
      assertThat(commitsOn(writers, other)).isEmpty();

      SqlClient.on(other).execute("SELECT pg_promote()");
      assertThat(cluster.await(() -> !commitsOn(writers, other).isEmpty())).isTrue();
      int before = commitsOn(writers, oldPrimary).size();
      // The next write may have been sent before the other node acknowledged its first.
      assertThat(cluster.await(() -> commitsOn(writers, oldPrimary).size() > before + 1)).isTrue();

      assertThat(writers.overlaps()).hasSize(1);
      assertThat(writers.lostWritesOn(other))
          .isNotEmpty()
          .isSubsetOf(commitsOn(writers, oldPrimary));
    }
  }

  @Test
  void isolatedSynchronousPrimaryAcknowledgesNoCommits() {
    LabSpec spec = LabSpec.synchronous("orders", directory, "eu-west-1", "us-east-1");
    try (LabCluster cluster = LabCluster.start(spec, time);
        SplitBrainDetector writers = start(cluster)) {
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

  private SplitBrainDetector start(LabCluster cluster) {
    return SplitBrainDetector.start(cluster.nodes(), cluster.writer(), "", time);
  }

  private static List<Long> commitsOn(SplitBrainDetector writers, LabNode node) {
    return writers.writes().stream()
        .filter(write -> write.node().equals(node.name()))
        .map(SplitBrainDetector.Write::id)
        .toList();
  }

  private static boolean hasWaitingCommits(LabNode node) {
    return countWaitingCommits(node) > 0;
  }

  private static long countWaitingCommits(LabNode node) {
    return SqlClient.on(node)
        .number("SELECT count(*) FROM pg_stat_activity WHERE wait_event = 'SyncRep'");
  }
}
