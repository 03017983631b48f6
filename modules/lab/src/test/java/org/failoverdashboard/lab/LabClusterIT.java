package org.failoverdashboard.lab;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.common.time.SystemTime;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.lab.network.RegionLatency;
import org.failoverdashboard.lab.writers.AcknowledgedCommit;
import org.failoverdashboard.lab.writers.CommitGap;
import org.failoverdashboard.lab.writers.LabWriter;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("storage")
class LabClusterIT {
  private static final Duration WRITE_INTERVAL = Duration.ofMillis(10);
  private static final Duration TIMEOUT = Duration.ofSeconds(1);

  private final Time time = new SystemTime();

  @TempDir private Path directory;

  @Test
  void losesNoAcknowledgedRowsAcrossFailoverAndRejoin() throws SQLException {
    try (LabCluster cluster = LabCluster.start(ordersSpec(), time);
        LabWriter writer = LabWriter.start(cluster, WRITE_INTERVAL, TIMEOUT, time)) {
      LabNode oldPrimary = cluster.primary().orElseThrow();
      awaitCommits(cluster, writer, 20);
      oldPrimary.server().killHost();
      LabNode standby = mostAdvancedStandby(cluster, oldPrimary);
      SqlClient.on(standby).execute("SELECT pg_promote()");
      assertThat(cluster.rejoin(oldPrimary.name(), standby.name())).isTrue();
      assertThat(cluster.rejoin(oldPrimary.name(), standby.name())).isFalse();
      int before = writer.acknowledged().size();
      awaitCommits(cluster, writer, before + 20);
      assertThat(writer.latest().orElseThrow().node()).isEqualTo(standby.name());
      assertThat(writer.lostRows(standby)).isEmpty();
      assertThat(writer.longestGap().orElseThrow().after().node()).isEqualTo(standby.name());
    }
  }

  @Test
  void standbysConnectToThePrimaryOnTheFirstAttempt() {
    try (LabCluster cluster = LabCluster.start(ordersSpec(), time)) {
      assertThat(cluster.nodes().subList(1, cluster.nodes().size()))
          .allSatisfy(standby ->
              assertThat(standby.server().settings().log())
                  .content()
                  .contains("started streaming WAL")
                  .doesNotContain("could not connect"));
    }
  }

  @Test
  void reportsWhyNodeCannotRejoin() {
    try (LabCluster cluster = LabCluster.start(ordersSpec(), time)) {
      LabNode primary = cluster.nodes().getFirst();
      LabNode standby = cluster.nodes().getLast();
      assertThatThrownBy(() -> cluster.rejoin(primary.name(), standby.name()))
          .isInstanceOf(LabException.class)
          .hasMessageContaining("is not a running primary");
      assertThatThrownBy(() -> cluster.rejoin("nobody", primary.name()))
          .hasMessageContainingAll("orders", "no node nobody");
      assertThat(primary.isPrimary()).isTrue();
    }
  }

  @Test
  void commitWaitsForNearestOtherRegion() {
    try (LabCluster cluster = LabCluster.start(ordersSpec(), time)) {
      RegionLatency.apply(cluster, "eu-central-1");
      try (LabWriter writer = LabWriter.start(cluster, Duration.ZERO, TIMEOUT, time)) {
        awaitCommits(cluster, writer, 10);
        List<AcknowledgedCommit> commits = writer.acknowledged();
        Duration roundTrip = RegionLatency.oneWay("eu-central-1", "us-east-1").multipliedBy(2);
        for (int i = 1; i < commits.size(); i++) {
          assertThat(new CommitGap(commits.get(i - 1), commits.get(i)).length())
              .isGreaterThanOrEqualTo(roundTrip);
        }
      }
    }
  }

  private LabSpec ordersSpec() {
    return LabSpec.synchronous("orders", directory, "eu-central-1", "us-east-1", "ap-southeast-2");
  }

  private static void awaitCommits(LabCluster cluster, LabWriter writer, int count) {
    assertThat(cluster.await(() -> writer.acknowledged().size() >= count)).isTrue();
  }

  /** Only the standby with most WAL surely holds what ANY 1 of them had acknowledged. */
  private static LabNode mostAdvancedStandby(LabCluster cluster, LabNode oldPrimary)
      throws SQLException {
    List<LabNode> standbys = cluster.nodes().stream().filter(node -> node != oldPrimary).toList();
    assertThat(
            cluster.await(() -> standbys.stream().noneMatch(node -> node.streamsFrom(oldPrimary))))
        .isTrue();
    LabNode mostAdvanced = standbys.getFirst();
    for (LabNode standby : standbys) {
      mostAdvanced =
          receivedLsn(standby).compareTo(receivedLsn(mostAdvanced)) > 0 ? standby : mostAdvanced;
    }
    return mostAdvanced;
  }

  private static Lsn receivedLsn(LabNode node) {
    return Lsn.parse(SqlClient.on(node).text("SELECT pg_last_wal_receive_lsn()::text"));
  }
}
