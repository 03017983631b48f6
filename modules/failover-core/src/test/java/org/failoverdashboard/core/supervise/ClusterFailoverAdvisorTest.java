package org.failoverdashboard.core.supervise;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.failoverdashboard.core.TestCluster;
import org.failoverdashboard.core.supervise.fleet.FailoverQueue;
import org.failoverdashboard.core.supervise.fleet.FailoverQueueTest;
import org.failoverdashboard.core.supervise.fleet.SnapshotFactory;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.junit.jupiter.api.Test;

/** {@code beta} was promoted, and {@code gamma} follows it. */
class ClusterFailoverAdvisorTest {
  private final TestCluster cluster = TestCluster.dead();
  private final SupervisorFixture room = new SupervisorFixture(cluster);
  private final SnapshotFactory snapshotFactory = room.situation();
  private final ClusterFailoverAdvisor counsel =
      new ClusterFailoverAdvisor(cluster.cluster().id(), room.means(), snapshotFactory);

  @Test
  void reportsLeadershipOnlyWhileHoldingTheLease() {
    assertThat(counsel.isLeader()).isTrue();

    room.records.leads = 2;

    assertThat(counsel.isLeader()).isFalse();
  }

  @Test
  void freesTheQueueSlotOnceWritable() {
    snapshotFactory.queueDelay(cluster.cluster());
    for (int number = 1; number < FailoverQueue.MAX_CONCURRENT; number++) {
      snapshotFactory.queueDelay(FailoverQueueTest.cluster(number, "a%d".formatted(number)));
    }
    Cluster next = FailoverQueueTest.cluster(FailoverQueue.MAX_CONCURRENT, "next");
    assertThat(snapshotFactory.queueDelay(next)).isPositive();

    counsel.onWritable(cluster.node("beta"));

    assertThat(snapshotFactory.queueDelay(next)).isZero();
  }

  @Test
  void promotedNodeIsNotItsOwnWitness() throws InterruptedException {
    cluster.writes("beta", 1100, 2);

    assertThat(counsel.isProvenDead(cluster.node("beta"))).isFalse();

    assertThat(room.probed).containsOnly(List.of("gamma"));
  }

  @Test
  void waitsWhenTheClusterIsNotObserved() throws InterruptedException {
    room.blind = true;
    long asked = room.nanos;

    counsel.isProvenDead(cluster.node("beta"));

    assertThat(Duration.ofNanos(room.nanos - asked)).hasSeconds(5);
  }

  @Test
  void probesTheNewPrimary() {
    counsel.onWritable(cluster.node("beta"));

    assertThat(room.probed).containsExactly(List.of("beta"));
  }

  @Test
  void registersTheNewUpstreamOfARepointedStandby() {
    counsel.onStreaming(cluster.node("gamma"), cluster.node("beta"));

    assertThat(room.streaming)
        .containsExactly(
            cluster.node("gamma").id() + " from " + cluster.node("beta").replicationAddress());
  }
}
