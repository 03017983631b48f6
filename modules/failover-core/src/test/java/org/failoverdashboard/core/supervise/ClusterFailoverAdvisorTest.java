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
  private final TestCluster cluster = TestCluster.deadPrimary();
  private final SupervisorFixture fixture = new SupervisorFixture(cluster);
  private final SnapshotFactory snapshotFactory = fixture.snapshotFactory();
  private final ClusterFailoverAdvisor advisor =
      new ClusterFailoverAdvisor(
          cluster.cluster().id(), fixture.supervisorContext(), snapshotFactory);

  @Test
  void reportsLeadershipOnlyWhileHoldingTheLease() {
    assertThat(advisor.isLeader()).isTrue();

    fixture.repository.leaderToken = 2;

    assertThat(advisor.isLeader()).isFalse();
  }

  @Test
  void freesFailoverQueueSlotOnceNewPrimaryIsWritable() {
    snapshotFactory.queueDelay(cluster.cluster());
    for (int number = 1; number < FailoverQueue.MAX_CONCURRENT; number++) {
      snapshotFactory.queueDelay(FailoverQueueTest.cluster(number, "a%d".formatted(number)));
    }
    Cluster next = FailoverQueueTest.cluster(FailoverQueue.MAX_CONCURRENT, "next");
    assertThat(snapshotFactory.queueDelay(next)).isPositive();

    advisor.onWritable(cluster.node("beta"));

    assertThat(snapshotFactory.queueDelay(next)).isZero();
  }

  @Test
  void promotedNodeIsNotItsOwnWitness() throws InterruptedException {
    cluster.writes("beta", 1100, 2);

    assertThat(advisor.isProvenDead(cluster.node("beta"))).isFalse();

    assertThat(fixture.probes).containsOnly(List.of("gamma"));
  }

  @Test
  void waitsWhenTheClusterIsNotObserved() throws InterruptedException {
    fixture.unobserved = true;
    long startNanos = fixture.nanos;

    advisor.isProvenDead(cluster.node("beta"));

    assertThat(Duration.ofNanos(fixture.nanos - startNanos)).hasSeconds(5);
  }

  @Test
  void probesTheNewPrimary() {
    advisor.onWritable(cluster.node("beta"));

    assertThat(fixture.probes).containsExactly(List.of("beta"));
  }

  @Test
  void registersTheNewUpstreamOfARepointedStandby() {
    advisor.onStreaming(cluster.node("gamma"), cluster.node("beta"));

    assertThat(fixture.registeredUpstreams)
        .containsExactly(
            cluster.node("gamma").id() + " from " + cluster.node("beta").replicationAddress());
  }
}
