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
@Tag("slow")
class LocalWritersIT {
  private static final Duration OFTEN = Duration.ofMillis(10);
  private static final Duration TIMEOUT = Duration.ofMillis(300);

  private final Time time = new SystemTime();

  @TempDir private Path directory;

  @Test
  void showTwoNodesThatAcceptWritesAtOnce() throws SQLException {
    LabSpec spec = LabSpec.asynchronous("catalog", directory, "eu-west-1", "us-east-1");
    try (LabCluster cluster = LabCluster.start(spec, time);
        LocalWriters writers = LocalWriters.start(cluster, OFTEN, TIMEOUT, time)) {
      LabNode old = cluster.nodes().getFirst();
      LabNode other = cluster.nodes().getLast();
      assertThat(cluster.await(() -> !rows(writers, old).isEmpty())).isTrue();
      assertThat(rows(writers, other)).isEmpty();

      SqlClient.on(other).execute("SELECT pg_promote()");
      assertThat(cluster.await(() -> !rows(writers, other).isEmpty())).isTrue();
      int before = rows(writers, old).size();
      assertThat(cluster.await(() -> rows(writers, old).size() > before)).isTrue();

      assertThat(writers.lostRows(other))
          .isNotEmpty()
          .allSatisfy(row -> assertThat(row.node()).isEqualTo(old.name()));
    }
  }

  @Test
  void getNothingAcknowledgedByASynchronousPrimaryThatIsCutOff() {
    LabSpec spec = LabSpec.synchronous("orders", directory, "eu-west-1", "us-east-1");
    try (LabCluster cluster = LabCluster.start(spec, time);
        LocalWriters writers = LocalWriters.start(cluster, OFTEN, TIMEOUT, time)) {
      LabNode primary = cluster.nodes().getFirst();
      assertThat(cluster.await(() -> !rows(writers, primary).isEmpty())).isTrue();

      primary.replicationProxy().fault(LinkFault.SILENT);
      assertThat(cluster.await(() -> commitsWait(primary))).isTrue();
      int before = rows(writers, primary).size();
      // A second one waits: the first was given up without an answer.
      assertThat(cluster.await(() -> waiting(primary) > 1)).isTrue();
      assertThat(rows(writers, primary)).hasSize(before);

      primary.replicationProxy().heal();
      assertThat(cluster.await(() -> rows(writers, primary).size() > before)).isTrue();
    }
  }

  private static List<AcknowledgedCommit> rows(LocalWriters writers, LabNode node) {
    return writers.acknowledged().stream().filter(row -> row.node().equals(node.name())).toList();
  }

  private static boolean commitsWait(LabNode node) {
    return waiting(node) > 0;
  }

  private static long waiting(LabNode node) {
    return SqlClient.on(node)
        .number("SELECT count(*) FROM pg_stat_activity WHERE wait_event = 'SyncRep'");
  }
}
